//! Tickets and scans, from `docs/api/check-in.md`. The model decides each scan by itself, from the scan's input.

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_engine::{Entry, Event, Reading, Scan, Sequence};
use earlybird_proto::v1;
use earlybird_proto::v1::issued_ticket::Presence;
use earlybird_proto::v1::recorded_scan::Conflict;
use earlybird_proto::v1::scan::{Direction, Verdict};
use uuid::Uuid;

use super::apply::Applied;
use super::{Claim, SaleModel, to_ms, to_time, wire_time};
use crate::methods::{Request, message};

/// An order's number, and a position among its seats.
pub(crate) type OrderLine = (u64, usize);

#[derive(Clone, Default)]
pub(crate) struct DoorModel {
    pub scans: Vec<Arc<DecidedScan>>,
    pub scanners: Vec<v1::Scanner>,
    /// Every ticket that was ever issued, by its seat and issue time.
    tickets: BTreeMap<(u32, u64), OrderLine>,
    /// The scans that have let a line pass since its last reissue, as indexes into `scans`.
    passages: BTreeMap<OrderLine, Vec<usize>>,
}

#[derive(Clone)]
pub(crate) struct DecidedScan {
    pub wire: v1::RecordedScan,
    /// The line of its ticket, also if that is void.
    line: Option<OrderLine>,
    pub has_passed: bool,
    /// The entry that has brought its offline verdict afterwards. The other scans of that entry are decided without it.
    amended_in: Option<Sequence>,
}

impl DecidedScan {
    /// Whether a person went through, with or without the node's consent.
    fn has_let_through(&self) -> bool {
        self.has_passed || self.wire.offline_verdict() == Verdict::Valid
    }
}

impl SaleModel {
    /// The line of a seat's valid ticket.
    pub(crate) fn find_ticket(&self, seat: u32) -> Option<OrderLine> {
        let Some(&Claim::Order(number)) = self.claims.get(&seat).filter(|_| self.cancelled_at.is_none())
        else {
            return None;
        };
        let order = &self.orders[&number];

        (!order.is_refunding(seat)).then_some((number, order.find_line(seat)?))
    }

    pub(crate) fn find_last_issue(&self, seat: u32) -> Option<u64> {
        self.door
            .tickets
            .range((seat, 0)..=(seat, u64::MAX))
            .next_back()
            .map(|((_, issued_at), _)| *issued_at)
    }

    pub(super) fn issue_ticket(&mut self, number: u64, line: usize, at: u64) {
        let seat = self.orders[&number].wire.seats[line];
        let issued_at = self.find_last_issue(seat).map_or(at, |last| at.max(last + 1));
        Arc::make_mut(&mut self.door).tickets.insert((seat, issued_at), (number, line));
        self.orders.entry(number).and_modify(|order| Arc::make_mut(order).issued_at[line] = issued_at);
    }

    fn find_last_passage(&self, line: OrderLine) -> Option<&v1::RecordedScan> {
        Some(&self.door.scans[*self.door.passages.get(&line)?.last()?].wire)
    }

    pub(crate) fn find_presence(&self, line: OrderLine) -> Presence {
        match self.find_last_passage(line).map(v1::RecordedScan::direction) {
            None => Presence::NotEntered,
            Some(Direction::Exit) => Presence::Exited,
            Some(_) => Presence::Inside,
        }
    }

    pub(crate) fn has_entered(&self, line: OrderLine) -> bool {
        let mut entries = self
            .door
            .scans
            .iter()
            .filter(|scan| scan.line == Some(line) && scan.wire.direction() == Direction::Entry);
        entries.any(|scan| {
            scan.has_let_through() && !scan.wire.undone && scan.wire.conflict() != Conflict::RevokedScanner
        })
    }

    /// The least and the most. The times of offline scans decide which exits count.
    pub(crate) fn count_people_inside(&self) -> std::ops::RangeInclusive<u32> {
        let counted = || self.door.scans.iter().filter(|scan| !scan.wire.undone);
        let entries = counted().filter(|scan| scan.wire.direction() == Direction::Entry);
        let was_shown_valid = |scan: &&Arc<DecidedScan>| {
            scan.wire.offline_verdict() == Verdict::Valid
                || scan.has_passed && scan.wire.offline_verdict() == Verdict::Unspecified
        };
        let (entered, maybe) = (
            entries.clone().filter(was_shown_valid).count() as u32,
            entries.filter(|scan| scan.has_let_through()).count() as u32,
        );
        entered
            .saturating_sub(counted().filter(|scan| scan.wire.direction() == Direction::Exit).count() as u32)
            ..=maybe
    }

    pub(crate) fn find_scan(&self, id: &str) -> Option<&DecidedScan> {
        self.door.scans.iter().map(|scan| &**scan).find(|scan| scan.wire.id == id)
    }

    pub(crate) fn find_scanner(&self, number: u32) -> Option<&v1::Scanner> {
        self.door.scanners.iter().find(|scanner| scanner.number == number)
    }

    pub(crate) fn is_undoable(&self, scan: &DecidedScan) -> bool {
        let is_last = scan
            .line
            .and_then(|line| self.find_last_passage(line))
            .is_some_and(|last| last.id == scan.wire.id);
        is_last || !scan.has_passed && scan.has_let_through()
    }

    pub(crate) fn has_valid_ticket(&self, scan: &DecidedScan) -> bool {
        scan.line.is_some_and(|line| self.find_ticket(self.orders[&line.0].wire.seats[line.1]) == Some(line))
    }

    pub(super) fn apply_at_door(
        &mut self,
        entry: &Entry,
        event: &Event,
        request: Option<&Request>,
    ) -> Applied {
        let at = entry.at.0;
        match event {
            Event::TicketReissued { seat, .. } => {
                let line = self
                    .find_ticket(seat.0)
                    .ok_or_else(|| format!("I18: seat {seat} has no ticket to reissue"))?;
                self.issue_ticket(line.0, line.1, at);
                Arc::make_mut(&mut self.door).passages.remove(&line);
            }
            Event::Scanned { scan } => {
                let (decided, door) =
                    (self.decide_scan(scan, at, entry.sequence), Arc::make_mut(&mut self.door));
                if let Some(line) = decided.line.filter(|_| decided.has_passed) {
                    door.passages.entry(line).or_default().push(door.scans.len());
                }
                door.scanners
                    .iter_mut()
                    .filter(|scanner| scanner.number == scan.scanner)
                    .for_each(|scanner| scanner.scans += 1);
                door.scans.push(Arc::new(decided));
            }
            Event::ScanAmended { scan } | Event::ScanUndone { scan } => {
                let (id, door) = (name_scan(scan), Arc::make_mut(&mut self.door));
                let index = door
                    .scans
                    .iter()
                    .position(|known| known.wire.id == id)
                    .ok_or_else(|| format!("I19: scan {id} is unknown"))?;
                let DecidedScan { wire, amended_in, .. } = Arc::make_mut(&mut door.scans[index]);
                if matches!(event, Event::ScanUndone { .. }) {
                    wire.undone = true;
                    door.passages.values_mut().for_each(|passages| passages.retain(|other| *other != index));
                } else {
                    wire.offline_verdict = scan.offline_verdict.map(name_verdict).unwrap_or_default().into();
                    *amended_in = Some(entry.sequence);
                    wire.set_conflict(find_conflict(wire.verdict(), wire.offline_verdict()));
                }
            }
            Event::ScannerCreated { .. } => {
                let Some(Request::CreateScanner(sent)) = request else {
                    return Err("I8: a scanner appears without a request".into());
                };
                let scanners = &mut Arc::make_mut(&mut self.door).scanners;
                let (number, expire_time) = (scanners.len() as u32 + 1, wire_time(at + to_ms(sent.ttl)));
                scanners.push(v1::Scanner {
                    number,
                    expire_time,
                    ..sent.scanner.clone().unwrap_or_default()
                });
            }
            Event::ScannerRevoked { number } => {
                let scanners = Arc::make_mut(&mut self.door).scanners.iter_mut();
                scanners
                    .filter(|scanner| scanner.number == *number)
                    .for_each(|scanner| scanner.revoked = true);
            }
            _ => {}
        }
        Ok(())
    }

    fn decide_scan(&self, input: &Scan, at: u64, sequence: Sequence) -> DecidedScan {
        let (seat, scanner) = (input.reading.seat().map(|seat| seat.0), self.find_scanner(input.scanner));
        let present = seat.and_then(|seat| self.find_ticket(seat));
        let (line, valid) = match input.reading {
            Reading::Code { seat, issued_at } => {
                let is_latest = |line: &OrderLine| self.orders[&line.0].issued_at[line.1] == issued_at.0;
                (self.door.tickets.get(&(seat.0, issued_at.0)).copied(), present.filter(is_latest))
            }
            _ => (present, present),
        };
        let is_entry = input.direction == earlybird_engine::Direction::Entry;
        let entered = valid
            .and_then(|line| self.find_last_passage(line))
            .filter(|last| last.direction() == Direction::Entry);
        let serves = |seat: u32| {
            scanner.is_none_or(|scanner| {
                scanner.zones.is_empty() || scanner.zones.contains(&self.hall.seat(seat).zone)
            })
        };
        let verdict = match input.reading {
            Reading::NotATicket => Verdict::NotATicket,
            Reading::OtherPerformance => Verdict::OtherPerformance,
            _ if valid.is_none() => Verdict::Void,
            _ if is_entry && !seat.is_some_and(serves) => Verdict::OtherZone,
            _ if is_entry && entered.is_some() => Verdict::AlreadyInside,
            _ if !is_entry && entered.is_none() => Verdict::NotInside,
            _ => Verdict::Valid,
        };
        let shown = input.offline_verdict.map(name_verdict).unwrap_or_default();
        let is_revoked = shown == Verdict::Valid && scanner.is_some_and(|scanner| scanner.revoked);
        let conflict = if is_revoked { Conflict::RevokedScanner } else { find_conflict(verdict, shown) };
        let entered = entered.filter(|_| verdict == Verdict::AlreadyInside);
        let wire = message!(RecordedScan {
            id: name_scan(input),
            verdict: verdict.into(),
            direction: if is_entry { Direction::Entry } else { Direction::Exit }.into(),
            seat,
            seat_label: seat.map(|seat| self.hall.label(seat)).unwrap_or_default(),
            entry_number: seat.map_or(0, |seat| self.hall.entry_number(seat)),
            scanner: input.scanner,
            record_time: wire_time(at),
            scan_time: input.scanned_at.and_then(|at| wire_time(at.0)),
            offline_verdict: shown.into(),
            conflict: conflict.into(),
            by_hand: matches!(input.reading, Reading::ByHand { .. }),
            entry_time: entered.and_then(|entry| {
                let is_just_amended = self.find_scan(&entry.id)?.amended_in == Some(sequence);
                if is_just_amended { entry.record_time } else { wire_time(find_passage_time(entry)) }
            }),
            entry_scanner: entered.map_or(0, |entry| entry.scanner),
        });
        DecidedScan {
            amended_in: None,
            wire,
            line,
            has_passed: verdict == Verdict::Valid && conflict == Conflict::Unspecified,
        }
    }
}

/// An offline scan passed at its own time, but no later than its upload.
fn find_passage_time(scan: &v1::RecordedScan) -> u64 {
    let recorded_at = to_time(scan.record_time).unwrap_or_default();
    to_time(scan.scan_time)
        .filter(|_| scan.offline_verdict() != Verdict::Unspecified)
        .map_or(recorded_at, |at| at.min(recorded_at))
}

fn find_conflict(verdict: Verdict, shown: Verdict) -> Conflict {
    match (shown, verdict) {
        (Verdict::Unspecified, _) | (Verdict::Valid, Verdict::Valid) => Conflict::Unspecified,
        (Verdict::Valid, Verdict::AlreadyInside) => Conflict::DoubleEntry,
        (Verdict::Valid, _) => Conflict::WronglyAdmitted,
        (_, Verdict::Valid) => Conflict::WronglyRefused,
        _ => Conflict::Unspecified,
    }
}

pub(crate) fn name_scan(scan: &Scan) -> String {
    Uuid::from_bytes(scan.id.0).to_string()
}

pub(crate) fn name_verdict(verdict: earlybird_engine::Verdict) -> Verdict {
    use earlybird_engine::Verdict as Recorded;
    match verdict {
        Recorded::Valid => Verdict::Valid,
        Recorded::AlreadyInside => Verdict::AlreadyInside,
        Recorded::NotInside => Verdict::NotInside,
        Recorded::Void => Verdict::Void,
        Recorded::OtherPerformance => Verdict::OtherPerformance,
        Recorded::OtherZone => Verdict::OtherZone,
        Recorded::NotATicket => Verdict::NotATicket,
    }
}
