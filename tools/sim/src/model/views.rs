//! The replies that reads must give in a state.

use earlybird_proto::v1::issued_ticket::Presence;
use earlybird_proto::v1::recorded_scan::Conflict;
use earlybird_proto::{names, v1};

use super::prices::{Checkout, sum_charges};
use super::taxes::sum_taxes;
use super::{Claim, Outside, SaleModel, parse_number, to_ms, wire_span, wire_time};
use crate::methods::message;

impl SaleModel {
    /// `now` is the reply's `server_time`.
    pub(crate) fn show_hold(&self, number: u64, now: u64) -> Option<v1::Hold> {
        let hold = self.holds.get(&number)?;
        let expires_at = hold.deadline + now - self.hold_time(now);
        let entry_numbers: Vec<u32> = hold.seats.iter().map(|seat| self.hall.entry_number(*seat)).collect();
        Some(message!(Hold {
            name: names::of_hold(self.name(), number),
            buyer_id: hold.buyer.clone(),
            seats: hold.seats.clone(),
            state: if hold.order.is_some() { v1::hold::State::Paying } else { v1::hold::State::Active }
                .into(),
            expire_time: wire_time(expires_at),
            server_time: wire_time(now),
            remaining: wire_span(expires_at.saturating_sub(now)),
            amount_minor: sum_charges(&self.price_hold(hold, &[]).ok()?),
            offer: hold.is_offer,
            entry_numbers: if entry_numbers.iter().all(|number| *number == 0) {
                Vec::new()
            } else {
                entry_numbers
            },
        }))
    }

    pub(crate) fn show_position(&self, buyer: &str, seat: u32) -> Option<v1::WaitlistEntry> {
        let (performance, position) = (self.name().to_owned(), self.find_position(buyer, seat)?);
        Some(message!(WaitlistEntry {
            performance,
            seat: self.hall.waitlist_of(seat),
            buyer_id: buyer.to_owned(),
            position,
        }))
    }

    /// Without its code.
    pub(crate) fn show_ticket(&self, seat: u32) -> Option<v1::IssuedTicket> {
        let (number, line) = self.find_ticket(seat)?;
        let order = &self.orders[&number];
        Some(message!(IssuedTicket {
            order: order.wire.name.clone(),
            buyer_id: order.holder_of(seat).to_owned(),
            transferred: order.recipients.contains_key(&seat),
            seat,
            seat_label: self.hall.label(seat),
            entry_number: self.hall.entry_number(seat),
            ticket_type: order
                .wire
                .charges
                .get(line)
                .map(|charge| charge.ticket_type.clone())
                .unwrap_or_default(),
            issue_time: wire_time(order.issued_at[line]),
            presence: self.find_presence((number, line)).into(),
            reference: order.wire.reference.clone(),
        }))
    }

    pub(crate) fn show_tickets(&self) -> Vec<v1::IssuedTicket> {
        self.claims.keys().filter_map(|seat| self.show_ticket(*seat)).collect()
    }

    pub(crate) fn show_seat_states(&self) -> Vec<u8> {
        let mut states = vec![v1::SeatState::Free as u8; self.hall.seats.len()];
        for allotment in
            self.terms.wire.allotments.iter().filter(|allotment| !self.released.contains(&allotment.id))
        {
            allotment.seats.iter().for_each(|seat| states[*seat as usize] = v1::SeatState::Blocked as u8);
        }
        self.sellers.keys().for_each(|seat| states[*seat as usize] = v1::SeatState::Free as u8);
        for (seat, claim) in &self.claims {
            states[*seat as usize] = match claim {
                Claim::Hold(hold) if self.holds[hold].order.is_some() => v1::SeatState::Paying,
                Claim::Hold(_) => v1::SeatState::Held,
                Claim::Order(_) => v1::SeatState::Sold,
                Claim::Blocked => v1::SeatState::Blocked,
            } as u8;
        }
        states
    }

    /// Without versions, and without the figures that follow from the states.
    pub(crate) fn show_seat_map(&self) -> v1::SeatMap {
        message!(SeatMap {
            performance: self.name().to_owned(),
            states: self.show_seat_states().into(),
            pause: self.pause.clone(),
            performance_etag: self.terms.revision.to_string(),
            phases: self.terms.wire.phases.clone(),
            cancelled: self.cancelled_at.is_some(),
        })
    }

    /// All allotments, or with a grade those that it may use.
    pub(crate) fn show_allotments(&self, grade: Option<&String>) -> Vec<v1::AllotmentStatus> {
        let show = |allotment: &v1::Allotment| {
            let released = self.released.contains(&allotment.id);
            let status = message!(AllotmentStatus {
                id: allotment.id.clone(),
                display_name: allotment.display_name.clone(),
                capacity: allotment.seats.len() as u32,
                free_seats: allotment
                    .seats
                    .iter()
                    .copied()
                    .filter(|seat| !released && self.is_free(*seat) && self.find_seller(*seat).is_none())
                    .collect(),
                open_time: self.terms.find_opening(allotment),
                release_time: allotment.release_time.filter(|_| !released),
                released,
            });
            grade.is_none_or(|grade| !released && allotment.grades.contains(grade)).then_some(status)
        };
        self.terms.wire.allotments.iter().filter_map(show).collect()
    }

    pub(crate) fn show_door(&self) -> v1::DoorStatus {
        let tickets = self.show_tickets();
        let count = |presence| tickets.iter().filter(|ticket| ticket.presence() == presence).count() as u32;
        message!(DoorStatus {
            tickets: tickets.len() as u32,
            inside: count(Presence::Inside),
            exited: count(Presence::Exited),
            scans: self.door.scans.len() as u32,
            conflicts: self
                .door
                .scans
                .iter()
                .filter(|scan| scan.wire.conflict() != Conflict::Unspecified)
                .count() as u32,
            scanners: self.door.scanners.clone(),
        })
    }

    /// Without the list of ticket types.
    pub(crate) fn show_quote(&self, outside: &Outside<'_>, sent: &Checkout<'_>) -> Option<v1::PriceQuote> {
        let hold = self.holds.get(&parse_number(sent.hold))?;
        let mut charges = self.price_hold(hold, sent.tickets).ok()?;
        let amount_minor = sum_charges(&charges);
        if let Some(campaign) = outside.find_campaign(sent.coupon) {
            self.discount(&mut charges, campaign);
        }
        hold.terms.add_taxes(&mut charges);
        let taxes = sum_taxes(&charges);
        let tax_free_minor =
            taxes.iter().filter(|tax| tax.basis_points == 0).map(|tax| tax.gross_minor).sum();
        let (payable_minor, currency_code) = (sum_charges(&charges), self.terms.wire.currency_code.clone());
        Some(message!(PriceQuote {
            amount_minor,
            discount_minor: amount_minor - payable_minor,
            payable_minor,
            currency_code,
            charges,
            taxes,
            tax_free_minor
        }))
    }

    /// Without the fields that no request has set.
    pub(crate) fn show_performance(&self) -> v1::Performance {
        let cancellation =
            self.cancelled_at.map(|at| message!(PerformanceCancellation { cancel_time: wire_time(at) }));
        let policy = self.terms.return_policy();
        let return_policy = (policy.draw || to_ms(policy.rest_max) > 0).then_some(policy);
        let (capacity, etag, pause) =
            (self.hall.capacity(), self.terms.revision.to_string(), self.pause.clone());
        v1::Performance { capacity, etag, pause, cancellation, return_policy, ..self.terms.complete() }
    }
}
