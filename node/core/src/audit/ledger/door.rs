//! Tickets (I18) and their scans (I19).

use earlybird_engine::{
    Conflict, Direction, DoorCounts, Event, Form, Millis, OrderId, Presence, Reading, RefundId, RefundReason,
    RequestId, Scan, Scanner, SeatIndex, Timestamp, Verdict,
};
use hashbrown::HashMap;

use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug, Default)]
pub(super) struct DoorBook {
    /// One for each sold seat.
    tickets: HashMap<SeatIndex, SoldTicket>,
    /// The issue time of the last ticket that a seat has lost, from format 9 on.
    ended: HashMap<SeatIndex, Timestamp>,
    scans: HashMap<RequestId, Scan>,
    scanners: Vec<Scanner>,
    /// For a code that an exchange or a reissue has issued from format 10 on: the first code of its line.
    first_codes: HashMap<ScannedCode, ScannedCode>,
    /// By the first code of a line, in the order of the journal. Scans that name no ticket are under none.
    scans_of_lines: HashMap<Option<ScannedCode>, Vec<RequestId>>,
}

/// A seat and an issue time.
type ScannedCode = (SeatIndex, Timestamp);

impl DoorBook {
    fn first_code(&self, code: ScannedCode) -> ScannedCode {
        self.first_codes.get(&code).copied().unwrap_or(code)
    }
}

#[derive(Debug)]
struct SoldTicket {
    order: OrderId,
    issued_at: Timestamp,
    is_refunding: bool,
    /// The scans that let it pass and were not undone. They are entries and exits in turns.
    passages: Vec<RequestId>,
}

impl SoldTicket {
    fn presence(&self) -> Presence {
        match self.passages.len() {
            0 => Presence::NotEntered,
            count if count.is_multiple_of(2) => Presence::Exited,
            _ => Presence::Inside,
        }
    }
}

impl Ledger {
    /// Follows an event that the other books have applied.
    pub(super) fn follow_tickets(&mut self, event: &Event, findings: &mut Findings) {
        match event {
            Event::PaymentConfirmed { order, .. } | Event::LateSold { order, .. } => {
                let seats = self.order(*order).map(|order| order.seats_left.clone()).unwrap_or_default();
                self.issue_tickets(*order, &seats, findings);
                self.resales.review_seats(&seats);
            }
            Event::SeatsExchanged { order, old_seats, new_seats, is_box_office } => {
                if !is_box_office {
                    self.require_unused(old_seats, findings);
                }
                let old_tickets = self.end_tickets(old_seats);
                self.issue_tickets(*order, new_seats, findings);
                for ((&old_seat, old), &seat) in old_seats.iter().zip(old_tickets).zip(new_seats) {
                    if let Some(old) = old {
                        self.continue_line((old_seat, old.issued_at), seat, old.passages);
                    }
                }
            }
            Event::RefundBegun { refund, seats, reason, .. } => {
                if *reason == RefundReason::Buyer {
                    self.require_unused(seats, findings);
                }
                self.mark_refund(*refund, true);
            }
            Event::RefundFailed { refund, .. } => self.mark_refund(*refund, false),
            Event::Refunded { refund, .. } => {
                let seats = self.find_seats_with_tickets(*refund);
                self.end_tickets(&seats);
            }
            _ => {}
        }
    }

    fn issue_tickets(&mut self, order: OrderId, seats: &[SeatIndex], findings: &mut Findings) {
        for &seat in seats {
            let issued_at =
                self.door.ended.get(&seat).map_or(self.at, |last| self.at.max(last.plus(Millis(1))));
            let ticket = SoldTicket { order, issued_at, is_refunding: false, passages: Vec::new() };
            let is_only = self.door.tickets.insert(seat, ticket).is_none();
            let is_sold = self.seats.owner(seat) == Some(SeatOwner::Order(order));
            findings.require(Rule::Tickets, is_only && is_sold, || {
                format!("order {order} gets a ticket for seat {seat}, which has one or is not sold to it")
            });
        }
    }

    /// Returns the ticket that each seat had.
    fn end_tickets(&mut self, seats: &[SeatIndex]) -> Vec<Option<SoldTicket>> {
        let end_ticket = |seat: &SeatIndex| {
            let ticket = self.door.tickets.remove(seat)?;
            if self.form >= Form::V9 {
                self.door.ended.insert(*seat, ticket.issued_at);
            }
            Some(ticket)
        };
        seats.iter().map(end_ticket).collect()
    }

    /// From format 10 on, the new ticket of a seat belongs to the line of the code that it replaces.
    fn continue_line(&mut self, old: ScannedCode, seat: SeatIndex, passages: Vec<RequestId>) {
        let first = self.door.first_code(old);
        if let Some(ticket) = self.door.tickets.get_mut(&seat).filter(|_| self.form >= Form::V10) {
            ticket.passages = passages;
            self.door.first_codes.insert((seat, ticket.issued_at), first);
        }
    }

    /// Whether any code of a sold seat's line has let a person in, by the node's verdict or by that of an offline scanner.
    pub(in crate::audit) fn has_entered(&self, seat: SeatIndex) -> bool {
        let Some(ticket) = self.door.tickets.get(&seat) else { return false };
        let ids = self.door.scans_of_lines.get(&Some(self.door.first_code((seat, ticket.issued_at))));
        ids.into_iter().flatten().filter_map(|id| self.door.scans.get(id)).any(|scan| {
            let is_admitted_offline = scan.offline_verdict == Some(Verdict::Valid)
                && scan.conflict != Some(Conflict::RevokedScanner);
            scan.direction == Direction::Entry && !scan.is_undone && (scan.has_passed || is_admitted_offline)
        })
    }

    fn mark_refund(&mut self, refund: RefundId, is_refunding: bool) {
        for seat in self.find_seats_with_tickets(refund) {
            self.door.tickets.entry(seat).and_modify(|ticket| ticket.is_refunding = is_refunding);
        }
    }

    /// The seats of a refund without the resold ones, whose tickets belong to other orders.
    fn find_seats_with_tickets(&mut self, refund: RefundId) -> Vec<SeatIndex> {
        let Some((order, seats)) = self.refund_mut(refund).map(|refund| (refund.order, refund.seats.clone()))
        else {
            return Vec::new();
        };
        seats
            .into_iter()
            .filter(|seat| self.door.tickets.get(seat).is_some_and(|ticket| ticket.order == order))
            .collect()
    }

    /// Ends the tickets of listed seats, and returns their issue times.
    pub(super) fn void_codes(&mut self, seats: &[SeatIndex]) -> Vec<Timestamp> {
        self.end_tickets(seats)
            .into_iter()
            .map(|ticket| ticket.map_or(self.at, |ticket| ticket.issued_at))
            .collect()
    }

    /// Gives a seat that returns to its seller a new ticket in the line of the `old` code.
    pub(super) fn renew_code(&mut self, order: OrderId, old: ScannedCode, findings: &mut Findings) {
        self.issue_tickets(order, &[old.0], findings);
        self.continue_line(old, old.0, Vec::new());
    }

    pub(super) fn require_unused(&self, seats: &[SeatIndex], findings: &mut Findings) {
        findings.require(Rule::CheckIns, seats.iter().all(|&seat| self.is_unused(seat)), || {
            format!("a buyer gives back {seats:?}, with a ticket that has entered")
        });
    }

    pub(super) fn is_unused(&self, seat: SeatIndex) -> bool {
        self.door.tickets.get(&seat).is_none_or(|ticket| ticket.passages.is_empty())
            && (self.form < Form::V10 || !self.has_entered(seat))
    }

    pub(super) fn reissue_ticket(
        &mut self,
        (order, seat): (OrderId, SeatIndex),
        issued_at: Timestamp,
        findings: &mut Findings,
    ) {
        self.transfers.without_new_code.retain(|other| *other != seat);
        let is_later =
            |old: &SoldTicket| old.order == order && issued_at > old.issued_at && issued_at >= self.at;
        // A correction of the address also replaces the code of a seat that is being refunded.
        let sold = self.door.tickets.get(&seat).filter(|_| !self.cancelled);
        let is_refunding = sold.is_some_and(|old| old.is_refunding);
        if findings.require(Rule::Tickets, sold.is_some_and(is_later), || {
            format!("seat {seat} is reissued, and has no earlier valid ticket of order {order}")
        }) {
            let ticket = SoldTicket { order, issued_at, is_refunding, passages: Vec::new() };
            if let Some(old) = self.door.tickets.insert(seat, ticket) {
                self.continue_line((seat, old.issued_at), seat, Vec::new());
            }
        }
    }

    pub(super) fn record_scan(&mut self, scan: &Scan, findings: &mut Findings) {
        let is_new = self.door.scans.insert(scan.id, *scan).is_none();
        findings.require(Rule::CheckIns, is_new, || format!("{scan:?} is recorded twice"));
        let scanner = self.door.scanners.iter().find(|scanner| scanner.number == scan.scanner);
        let is_revoked = scanner.is_some_and(|scanner| scanner.is_revoked);
        let is_active =
            scanner.map_or(scan.scanner == 0, |scanner| !is_revoked && self.at < scanner.expires_at);
        findings.require(Rule::CheckIns, is_active || scan.offline_verdict.is_some(), || {
            format!("scanner {} gets a verdict, and is not active", scan.scanner)
        });
        let verdict = self.expect_verdict(scan, scanner);
        let conflict = match scan.offline_verdict {
            Some(Verdict::Valid) if is_revoked => Some(Conflict::RevokedScanner),
            shown => expect_conflict(verdict, shown),
        };
        let has_passed = verdict == Verdict::Valid && conflict.is_none();
        let is_right = (scan.verdict, scan.conflict, scan.has_passed) == (verdict, conflict, has_passed);
        findings.require(Rule::CheckIns, is_right && !scan.is_undone, || {
            format!("{scan:?} should be {verdict:?}, with the conflict {conflict:?}")
        });
        if let Some(scanner) = self.door.scanners.iter_mut().find(|scanner| scanner.number == scan.scanner) {
            scanner.scans = scanner.scans.saturating_add(1);
        }
        let code = match scan.reading {
            Reading::Code { seat, issued_at } => Some((seat, issued_at)),
            Reading::ByHand { seat } => self.valid_ticket(seat).map(|ticket| (seat, ticket.issued_at)),
            Reading::OtherPerformance | Reading::NotATicket => None,
        };
        let line = code.map(|code| self.door.first_code(code));
        self.door.scans_of_lines.entry(line).or_default().push(scan.id);
        if let Some(seat) = scan.reading.seat().filter(|_| has_passed) {
            self.door.tickets.entry(seat).and_modify(|ticket| ticket.passages.push(scan.id));
        }
    }

    fn expect_verdict(&self, scan: &Scan, scanner: Option<&Scanner>) -> Verdict {
        let (seat, issued_at) = match scan.reading {
            Reading::NotATicket => return Verdict::NotATicket,
            Reading::OtherPerformance => return Verdict::OtherPerformance,
            Reading::Code { seat, issued_at } => (seat, Some(issued_at)),
            Reading::ByHand { seat } => (seat, None),
        };
        let ticket =
            self.valid_ticket(seat).filter(|ticket| issued_at.is_none_or(|at| at == ticket.issued_at));
        let Some(ticket) = ticket else { return Verdict::Void };
        let zone =
            self.layout.seats.get(seat.as_usize()).map(|place| self.layout.rows[place.row.0 as usize].zone);
        let zones = scanner.map_or(&[][..], |scanner| &scanner.zones);
        let is_served = zones.is_empty() || zone.is_some_and(|zone| zones.contains(&zone));
        match (scan.direction, ticket.presence() == Presence::Inside) {
            (Direction::Entry, _) if !is_served => Verdict::OtherZone,
            (Direction::Entry, true) => Verdict::AlreadyInside,
            (Direction::Exit, false) => Verdict::NotInside,
            (Direction::Entry, false) | (Direction::Exit, true) => Verdict::Valid,
        }
    }

    pub(super) fn amend_scan(&mut self, scan: &Scan, findings: &mut Findings) {
        let before = self.door.scans.insert(scan.id, *scan);
        let is_right = before == Some(Scan { offline_verdict: None, conflict: None, ..*scan })
            && scan.conflict == expect_conflict(scan.verdict, scan.offline_verdict);
        findings.require(Rule::CheckIns, is_right, || format!("{before:?} is amended to {scan:?}"));
    }

    pub(super) fn undo_scan(&mut self, scan: &Scan, findings: &mut Findings) {
        let before = self.door.scans.insert(scan.id, *scan);
        // An exchange may have moved the ticket to any seat.
        let mut tickets = self.door.tickets.values_mut();
        let was_last = tickets.any(|ticket| ticket.passages.pop_if(|last| *last == scan.id).is_some());
        let is_passed_conflict =
            self.form >= Form::V10 && !scan.has_passed && scan.offline_verdict == Some(Verdict::Valid);
        let is_right = (was_last || is_passed_conflict)
            && scan.is_undone
            && before == Some(Scan { is_undone: false, ..*scan });
        findings.require(Rule::CheckIns, is_right, || {
            format!("{scan:?} is undone, and is not the last passage of its ticket")
        });
    }

    pub(super) fn add_scanner(&mut self, scanner: &Scanner) {
        self.door.scanners.push(scanner.clone());
    }

    pub(super) fn revoke_scanner(&mut self, number: u32, findings: &mut Findings) {
        let scanner = self.door.scanners.iter_mut().find(|scanner| scanner.number == number);
        let is_known = scanner.map(|scanner| scanner.is_revoked = true).is_some();
        findings
            .require(Rule::CheckIns, is_known, || format!("scanner {number} is revoked, and does not exist"));
    }

    fn valid_ticket(&self, seat: SeatIndex) -> Option<&SoldTicket> {
        self.door.tickets.get(&seat).filter(|ticket| !ticket.is_refunding && !self.cancelled)
    }

    /// The order, issue time and presence of a seat's valid ticket.
    pub(in crate::audit) fn ticket(&self, seat: SeatIndex) -> Option<(OrderId, Timestamp, Presence)> {
        self.valid_ticket(seat).map(|ticket| (ticket.order, ticket.issued_at, ticket.presence()))
    }

    pub(in crate::audit) fn scan(&self, id: RequestId) -> Option<&Scan> {
        self.door.scans.get(&id)
    }

    pub(in crate::audit) fn scanners(&self) -> &[Scanner] {
        &self.door.scanners
    }

    pub(in crate::audit) fn door_counts(&self) -> DoorCounts {
        let valid = || self.door.tickets.keys().filter_map(|&seat| self.valid_ticket(seat));
        let count = |presence| valid().filter(|ticket| ticket.presence() == presence).count() as u32;
        DoorCounts {
            tickets: valid().count() as u32,
            inside: count(Presence::Inside),
            exited: count(Presence::Exited),
            scans: self.door.scans.len() as u32,
            conflicts: self.door.scans.values().filter(|scan| scan.conflict.is_some()).count() as u32,
            people_inside: self.door.scans_of_lines.values().map(|ids| self.count_people(ids)).sum(),
        }
    }

    /// The people inside after the scans of one line, taken in the order in which they were made.
    fn count_people(&self, ids: &[RequestId]) -> u32 {
        let mut scans: Vec<&Scan> = ids.iter().filter_map(|id| self.door.scans.get(id)).collect();
        scans.retain(|scan| !scan.is_undone);
        scans.sort_by_key(|scan| match (scan.offline_verdict, scan.scanned_at) {
            (Some(_), Some(at)) if at < scan.recorded_at => at,
            _ => scan.recorded_at,
        });
        scans.iter().fold(0, |people, scan| match (scan.direction, scan.offline_verdict, scan.verdict) {
            (Direction::Exit, ..) => people.saturating_sub(1),
            (_, Some(Verdict::Valid), _) | (_, None, Verdict::Valid) => people + 1,
            _ => people,
        })
    }
}

fn expect_conflict(verdict: Verdict, shown: Option<Verdict>) -> Option<Conflict> {
    let was_admitted = shown? == Verdict::Valid;
    (was_admitted != (verdict == Verdict::Valid)).then_some(match verdict {
        Verdict::Valid => Conflict::WronglyRefused,
        Verdict::AlreadyInside => Conflict::DoubleEntry,
        _ => Conflict::WronglyAdmitted,
    })
}
