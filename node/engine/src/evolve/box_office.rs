//! Origins of orders, their corrections, and exchanges into state.

use super::Application;
use crate::state::seats::Claim;
use crate::{
    Answer, ChannelCorrection, Entry, Event, Exchange, OrderId, OrderOrigin, SalesChannel, SeatIndex, State,
};

/// Gives the order that an entry has begun its origin. Returns the answer to the entry's request: that of the order, even
/// where the first event is a hold.
pub(super) fn record_origin(state: &mut State, entry: &Entry, origin: &OrderOrigin) -> Answer {
    let begun = entry.events.iter().find_map(|event| match event {
        Event::PaymentBegun { order, amount_minor, .. } => Some((*order, *amount_minor)),
        _ => None,
    });
    let (order, amount_minor) = begun.expect("an origin comes with its order");
    let extras = state.orders.get_mut(order).extras.get_or_insert_default();
    extras.origin = Some(origin.clone());
    if origin.channel() != SalesChannel::Online {
        extras.remember_request(entry.request);
    }
    Answer::PaymentBegun { order, amount_minor }
}

impl Application<'_> {
    pub(super) fn correct_channel(&mut self, correction: &ChannelCorrection) -> Answer {
        let extras = self.change_order(correction.order_id()).extras.as_mut();
        let origin = extras.and_then(|extras| extras.origin.as_mut());
        origin.expect("a sale at the counter has an origin").channel = correction.channel;
        Answer::Done
    }

    /// The buyer's claims stay as many.
    pub(super) fn exchange_seats(
        &mut self,
        id: OrderId,
        old_seats: &[SeatIndex],
        new_seats: &[SeatIndex],
        is_box_office: bool,
    ) -> Answer {
        assert_eq!(old_seats.len(), new_seats.len(), "I17: each old seat has a new one");
        let old_tickets: Vec<_> = old_seats.iter().map(|&seat| self.read_outgoing_ticket(seat)).collect();
        self.end_tickets(old_seats);
        self.end_links(id, old_seats);
        self.claim_all(new_seats, Claim::Free, Claim::Sold(id.into()));
        self.claim_all(old_seats, Claim::Sold(id.into()), Claim::Free);
        let (at, request) = (self.at, *self.request);
        let order = self.change_order(id);
        for seat in order.seats.iter_mut().chain(&mut order.seats_left) {
            *seat = old_seats.iter().position(|old| old == seat).map_or(*seat, |place| new_seats[place]);
        }
        let [old, new] = [old_seats, new_seats].map(|seats| seats.iter().map(|seat| seat.0).collect());
        let extras = order.extras.get_or_insert_default();
        extras.exchanges.push(Exchange { old_seats: old, new_seats: new, at_ms: at.0, is_box_office });
        extras.remember_request(request);
        let buyer = order.buyer;
        for (old, &seat) in old_tickets.into_iter().zip(new_seats) {
            self.continue_line(old, seat);
        }
        self.move_holders(id, old_seats, new_seats);
        if !is_box_office {
            self.bar_seats(buyer, old_seats);
        }
        Answer::Done
    }
}
