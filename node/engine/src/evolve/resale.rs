//! Listings into state.

use super::Application;
use crate::state::seats::Claim;
use crate::ticket_id::TicketId;
use crate::{Answer, Listing, OrderId, ResaleLine, ResaleStage, SeatIndex, Timestamp};

impl Application<'_> {
    /// SOLD → FREE. The seller's claims stay as many.
    pub(super) fn list_seats(&mut self, listing: &Listing) -> Answer {
        let (id, seats) = (listing.order_id(), listing.seat_indexes());
        let describe = |(&seat, &payout_minor): (&SeatIndex, &i64)| {
            let issued_ms = self.state.issue_time(seat).expect("a listed seat was sold").0;
            ResaleLine { seat: seat.0, payout_minor, issued_ms, ..ResaleLine::default() }
        };
        let lines: Vec<_> = seats.iter().zip(&listing.payouts_minor).map(describe).collect();
        self.end_tickets(&seats);
        self.end_links(id, &seats);
        self.claim_all(&seats, Claim::Sold(id.into()), Claim::Free);
        let order = self.change_order(id);
        order.seats_left.retain(|seat| !seats.contains(seat));
        let extras = order.extras.get_or_insert_default();
        extras.resales.extend(lines);
        extras.handovers += 1;
        self.follow_order(id);
        Answer::Done
    }

    /// FREE, or in its resale delay → SOLD, with a new code.
    pub(super) fn end_listing(&mut self, listing: &Listing) -> Answer {
        let id = listing.order_id();
        for seat in listing.seat_indexes() {
            self.end_rest_of(seat);
            self.claim_all(&[seat], Claim::Free, Claim::Sold(id.into()));
            let order = self.change_order(id);
            let issued_at = Timestamp(order.resale_of(seat).expect("a listing ends once").issued_ms);
            order.extras.get_or_insert_default().resales.retain(|line| line.seat != seat.0);
            let is_left = |other: &SeatIndex| *other == seat || order.seats_left.contains(other);
            order.seats_left = order.seats.iter().copied().filter(is_left).collect();

            let door = &mut self.state.door;
            let earliest_ms = door.earliest_issue_ms.get_mut().entry(seat.0).or_default();
            *earliest_ms = self.at.0.max(*earliest_ms).max(issued_at.0 + 1);
            // An offline scanner may have let the old code in, which counts for the line.
            let new = TicketId { seat, issued_at: Timestamp(*earliest_ms) };
            door.lines.replace_ticket(TicketId { seat, issued_at }, new);
        }
        self.follow_order(id);
        Answer::Done
    }

    /// Frees one seat of a resale delay. The others keep their deadline.
    fn end_rest_of(&mut self, seat: SeatIndex) {
        let Claim::Held(slot) = self.state.seats.claim(seat) else { return };
        let rest = self.state.holds.get_mut(slot);
        if rest.seats.len() == 1 {
            return self.free_hold(slot);
        }
        rest.seats.retain(|other| *other != seat);
        let nobody = rest.buyer;
        self.claim_all(&[seat], Claim::Held(slot), Claim::Free);
        self.give_up_claims(nobody, 1);
    }

    pub(super) fn recall_listing(&mut self, listing: &Listing) -> Answer {
        self.change_resales(listing.order_id(), &listing.seat_indexes(), |line| line.is_recalled = true)
    }

    pub(super) fn resell_seats(&mut self, listing: &Listing) -> Answer {
        self.change_resales(listing.order_id(), &listing.seat_indexes(), |line| {
            line.set_stage(ResaleStage::Sold)
        })
    }

    pub(super) fn change_resales(
        &mut self,
        id: OrderId,
        seats: &[SeatIndex],
        change: fn(&mut ResaleLine),
    ) -> Answer {
        let lines = self.change_order(id).extras.iter_mut().flat_map(|extras| &mut extras.resales);
        lines.filter(|line| seats.contains(&SeatIndex(line.seat))).for_each(change);
        self.follow_order(id);
        Answer::Done
    }

    /// Updates the indexes after a change of an order's lines. A seat is in no allotment while it is listed.
    pub(super) fn follow_order(&mut self, id: OrderId) {
        if self.state.index_handovers(id) && !self.state.settings().allotments().is_empty() {
            self.state.update_tags(self.changed);
        }
    }
}
