//! List seats for resale, withdraw them, and begin the payout when they are sold.

use super::exchange_seats::find_order_with;
use super::{BOX_OFFICE_SEATS_MAX, shape};
use crate::event::Events;
use crate::promote::give_back_listed;
use crate::rejection::require_holder;
use crate::state::orders::Order;
use crate::{
    BuyerId, Chance, Event, Listing, OrderId, RefundId, RefundReason, Rejection, ResaleRefusal, ResaleStage,
    SalesChannel, SeatIndex, SeatList, Seats, State, Timestamp,
};

impl State {
    /// The listing that [`crate::Action::ListForResale`] would make now, with the payout of each seat.
    ///
    /// # Errors
    /// Why the seats cannot be listed.
    pub fn quote_resale(
        &self,
        now: Timestamp,
        buyer: &BuyerId,
        id: OrderId,
        seats: &[SeatIndex],
    ) -> Result<Listing, Rejection> {
        let refuse = |why| Err(Rejection::ResaleNotAllowed(why));
        shape::check_named(self, seats, BOX_OFFICE_SEATS_MAX)?;
        let order = find_order_with(self, Some(buyer), id, seats)?;
        let Some(policy) = self.settings().resale_policy() else { return refuse(ResaleRefusal::Disabled) };
        let closed_at = self.settings().resale_closes_at();
        if closed_at <= now || self.has_withheld_offers {
            return refuse(ResaleRefusal::Closed { closed_at });
        }
        if order.origin().is_some_and(|origin| origin.channel() == SalesChannel::Complimentary) {
            return refuse(ResaleRefusal::Complimentary);
        }
        if !has_exact_charges(order) {
            return refuse(ResaleRefusal::NoCharges);
        }
        self.require_untransferred(now, (id, order), seats, true)?;
        self.require_unused_tickets(order, seats)?;
        self.require_qualified_rest(now, (id, order), seats)?;
        order.require_handover_left()?;
        if policy.only_when_sold_out && self.has_unsold_seats_like(seats) {
            return refuse(ResaleRefusal::NotSoldOut);
        }
        let lines = order.seats.iter().zip(&order.charges).filter(|(seat, _)| seats.contains(seat));
        let (seats, payouts_minor) =
            lines.map(|(seat, charge)| (seat.0, policy.compute_payout(charge))).unzip();
        Ok(Listing { order: id.0, seats, payouts_minor })
    }

    /// Whether the organiser has a free public seat in the category of one of `seats`. Wheelchair places and companion seats do not count.
    fn has_unsold_seats_like(&self, seats: &[SeatIndex]) -> bool {
        let mut categories: Vec<_> = seats.iter().map(|&seat| self.layout.category_of(seat)).collect();
        categories.sort_unstable();
        categories.dedup();
        let mut free = categories.into_iter().flat_map(|category| self.list_free_seats(category));
        free.any(|seat| {
            self.is_free_for_public(seat) && self.layout.suits_groups(seat) && self.seller_of(seat).is_none()
        })
    }
}

/// False for an order of format 2, and after a refund of format 3, which divided the payment in another way.
fn has_exact_charges(order: &Order) -> bool {
    let is_open = |seat: &SeatIndex| order.seats_left.contains(seat) || order.resale_of(*seat).is_some();
    let open = order.seats.iter().zip(&order.charges).filter(|(seat, _)| is_open(seat));
    !order.charges.is_empty()
        && open.map(|(_, charge)| charge.paid_minor()).sum::<i64>()
            == order.amount_minor - order.refunded_minor - order.fees_minor
}

pub(super) fn list(
    state: &State,
    now: Timestamp,
    chance: Chance,
    buyer: &BuyerId,
    (id, seats, to_account): (OrderId, &[SeatIndex], bool),
    confirmed_minor: Option<i64>,
) -> Result<Events, Rejection> {
    let listing = state.quote_resale(now, buyer, id, seats)?;
    state.require_confirmed_sum(confirmed_minor, listing.payouts_minor.iter().sum())?;
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    if order.deposit_deadline.is_some()
        && !to_account
        && listing.payouts_minor.iter().any(|payout| *payout > 0)
    {
        return Err(Rejection::RefundAccountRequired);
    }
    let seats = listing.seat_indexes();
    Ok(give_back_listed(state, now, chance, Event::Listed(Box::new(listing)), &seats, order.buyer))
}

/// No seats stand for all listed ones. A seller cannot withdraw a seat that another buyer holds. Without a `buyer`, such a seat is
/// recalled instead.
pub(super) fn withdraw(
    state: &State,
    buyer: Option<&BuyerId>,
    id: OrderId,
    named: &[SeatIndex],
) -> Result<Events, Rejection> {
    shape::check_distinct(named)?;
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    buyer.map_or(Ok(()), |buyer| require_holder(&state.buyers.get(order.buyer).name, buyer))?;
    if state.cancelled_at.is_some() {
        return Err(Rejection::PerformanceCancelled);
    }
    let listed: Seats = order.seats_in(&[ResaleStage::Listed]).collect();
    if listed.is_empty() || named.iter().any(|seat| !listed.contains(seat)) {
        return Err(Rejection::ResaleNotAllowed(ResaleRefusal::NotListed));
    }
    let seats = if named.is_empty() { &listed[..] } else { named };
    let (free, held): (SeatList, SeatList) =
        seats.iter().copied().partition(|&seat| state.is_with_nobody(seat));
    if buyer.is_some() && !held.is_empty() {
        return Err(Rejection::SeatTaken(held));
    }
    let ended =
        state.group_by_seller(&free).into_iter().map(|listing| Event::ListingEnded(Box::new(listing)));
    let recalled =
        state.group_by_seller(&held).into_iter().map(|listing| Event::ListingRecalled(Box::new(listing)));
    Ok(ended.chain(recalled).collect())
}

/// Adds the sellers' part to an entry that sells listed seats (I23). A payout that must wait for another refund of its order, or that is
/// zero, is left to `follow_up.rs`.
#[cold]
pub(super) fn pay_sellers(state: &State, events: &mut Events) {
    let hold_of = |id: OrderId| {
        events.iter().find_map(|event| match event {
            Event::PaymentBegun { order, hold, .. } if *order == id => state.holds.find(*hold),
            _ => None,
        })
    };
    let sold = events.iter().find_map(|event| match event {
        Event::PaymentConfirmed { order, .. } | Event::LateSold { order, .. } => {
            state.orders.find(*order).map(|order| &order.seats).or_else(|| Some(&hold_of(*order)?.seats))
        }
        _ => None,
    });
    // After a cancellation, the new order is refunded, and the seller gets everything back.
    let Some(seats) = sold.filter(|_| state.cancelled_at.is_none()) else { return };
    let mut refund = state.next_refund();
    for mut listing in state.group_by_seller(seats) {
        let (id, seats) = (listing.order_id(), listing.seat_indexes());
        let order = state.orders.find(id).expect("a listing has its order");
        listing.payouts_minor =
            seats.iter().filter_map(|&seat| Some(order.resale_of(seat)?.payout_minor)).collect();
        let amount_minor: i64 = listing.payouts_minor.iter().sum();
        events.push(Event::Resold(Box::new(listing)));
        if state.takes_refund(order) && amount_minor > 0 {
            let fee_minor = order.paid_for(&seats).expect("a listed line has a charge") - amount_minor;
            let (reason, note) = (RefundReason::Resale, Box::default());
            events.push(Event::RefundBegun {
                refund,
                order: id,
                seats,
                amount_minor,
                fee_minor,
                reason,
                note,
            });
            refund = RefundId(refund.0 + 1);
        }
    }
}

#[cfg(test)]
#[path = "resale_tests.rs"]
mod tests;
