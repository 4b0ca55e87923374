//! Exchanges of seats within an order (I17).

use earlybird_engine::{Exchange, OrderId, SeatIndex};

use super::orders::Order;
use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

impl Ledger {
    pub(super) fn exchange_seats(
        &mut self,
        id: OrderId,
        (old_seats, new_seats): (&[SeatIndex], &[SeatIndex]),
        is_box_office: bool,
        findings: &mut Findings,
    ) {
        self.require_open(findings);
        if let Some(order) = self.order(id).filter(|_| !is_box_office) {
            self.require_no_pause(findings);
            self.require_untransferred(id, old_seats, findings);
            self.require_no_lone_companion(id, old_seats, findings);
            self.require_bought_places(order.buyer, new_seats, findings);
            findings.require(Rule::Exchanges, self.may_buyer_exchange(order, old_seats, new_seats), || {
                format!("the buyer of order {id} may not exchange {old_seats:?} for {new_seats:?}")
            });
        }
        self.require_unlisted(new_seats, findings);
        self.move_holders(id, old_seats, new_seats);
        self.end_links(id, old_seats);
        let paid = self.find_usable_state(id, old_seats);
        let Some(order) = self.change_order(id, paid, paid, Rule::Exchanges, findings) else { return };
        let is_one_for_one = old_seats.len() == new_seats.len()
            && old_seats.iter().all(|seat| order.seats_left.contains(seat))
            && new_seats.iter().all(|seat| !order.seats.contains(seat));
        findings.require(Rule::Exchanges, is_one_for_one, || {
            format!("order {id} has {:?}, and exchanges {old_seats:?} for {new_seats:?}", order.seats_left)
        });
        for (old, new) in old_seats.iter().zip(new_seats) {
            let seats = order.seats.iter_mut().chain(&mut order.seats_left);
            seats.filter(|seat| *seat == old).for_each(|seat| *seat = *new);
        }
        let [old, new] = [old_seats, new_seats].map(|seats| seats.iter().map(|seat| seat.0).collect());
        let at_ms = order.changed_at.0;
        order.exchanges.push(Exchange { old_seats: old, new_seats: new, at_ms, is_box_office });
        let buyer = order.buyer;
        self.seats.transfer_all(new_seats, SeatOwner::Nobody, SeatOwner::Order(id), findings);
        self.claims += new_seats.len() as u64;
        self.buyers.get_mut(buyer).claims += new_seats.len() as u32;
        self.seats.transfer_all(old_seats, SeatOwner::Order(id), SeatOwner::Nobody, findings);
        self.count_returned_seats(buyer, old_seats);
        if !is_box_office {
            self.record_places_given_back(buyer, old_seats);
        }
    }

    /// A buyer has a limited number of exchanges, and only for seats of the same price.
    fn may_buyer_exchange(&self, order: &Order, old_seats: &[SeatIndex], new_seats: &[SeatIndex]) -> bool {
        let made = order.exchanges.iter().filter(|exchange| !exchange.is_box_office).count();
        let price = |seat: &SeatIndex| self.ticket_price(&self.settings, *seat, "");
        made < self.settings.exchanges_max() as usize
            && old_seats.iter().map(price).eq(new_seats.iter().map(price))
    }
}
