//! Replace seats of a paid order with free seats, all or none (I17). No money moves.

use super::hold::require_available;
use super::leave_waitlist::leave_for_seats;
use super::over_time::Past;
use super::{BOX_OFFICE_SEATS_MAX, shape};
use crate::companions::require_wheelchair_places;
use crate::event::Events;
use crate::promote::give_back_in_exchange;
use crate::rejection::require_holder;
use crate::state::orders::Order;
use crate::{
    AllotmentRefusal, BuyerId, Chance, Event, ExchangeRefusal, Grade, OrderId, OrderLines, Rejection,
    SeatIndex, SeatList, Seats, State, Timestamp,
};

/// A request for an exchange.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeatSwap {
    /// The owner of the order; none for the box office.
    pub buyer: Option<BuyerId>,
    /// The buyer's member grade, if any.
    pub grade: Option<Grade>,
    pub order: OrderId,
    /// Each old seat with the seat that replaces it.
    pub pairs: Vec<(SeatIndex, SeatIndex)>,
}

pub(super) fn decide(
    state: &State,
    now: Timestamp,
    true_time: Timestamp,
    chance: Chance,
    swap: &SeatSwap,
) -> Result<Events, Rejection> {
    let order = check(state, now, true_time, swap)?;
    let (old_seats, new_seats): (Seats, Seats) = swap.pairs.iter().copied().unzip();
    let exchanged = Event::SeatsExchanged {
        order: swap.order,
        old_seats: old_seats.as_slice().into(),
        new_seats: new_seats.as_slice().into(),
        is_box_office: swap.buyer.is_none(),
    };
    let mut events = give_back_in_exchange(state, now, chance, exchanged, &old_seats, order.buyer);
    events.extend(leave_for_seats(state, &state.buyers.get(order.buyer).name, &new_seats));
    Ok(events)
}

/// The checks that do not depend on the new seats.
pub(super) fn check_old_seats<'s>(
    state: &'s State,
    now: Timestamp,
    buyer: Option<&BuyerId>,
    id: OrderId,
    seats: &[SeatIndex],
) -> Result<&'s Order, Rejection> {
    let order = find_order_with(state, buyer, id, seats)?;
    if order.charges.is_empty() {
        return Err(Rejection::ExchangeNotAllowed(ExchangeRefusal::NoCharges));
    }
    state.require_untransferred(now, (id, order), seats, buyer.is_some())?;
    if buyer.is_some() {
        state.require_unused_tickets(order, seats)?;
        require_exchange_left(state, order)?;
    }
    Ok(order)
}

pub(super) fn check<'s>(
    state: &'s State,
    now: Timestamp,
    true_time: Timestamp,
    swap: &SeatSwap,
) -> Result<&'s Order, Rejection> {
    let (old_seats, new_seats): (Seats, Seats) = swap.pairs.iter().copied().unzip();
    shape::check_named(state, &old_seats, BOX_OFFICE_SEATS_MAX)?;
    shape::check_named(state, &new_seats, BOX_OFFICE_SEATS_MAX)?;
    let order = check_old_seats(state, now, swap.buyer.as_ref(), swap.order, &old_seats)?;
    let owner = state.buyers.get(order.buyer);
    if swap.buyer.is_some() {
        require_open_sale(state, true_time, swap)?;
        require_available(state, &new_seats, |seat| may_buyer_have(state, swap, seat))?;
        require_same_prices(state, order, swap)?;
        require_wheelchair_places(state, now, &owner.name, &new_seats, &old_seats)?;
        state.require_qualified_exchange(now, (swap.order, order), &old_seats)?;
        state.require_bought_places(now, order.buyer, &new_seats)?;
        let past = Past::of(state, now, Some(owner));
        past.require_within_limits()?;
        past.require_none_barred(&new_seats)?;
    } else {
        require_available(state, &new_seats, |_| true)?;
    }
    state.require_unlisted(&new_seats)?;
    state.require_unlocked_seats(&new_seats)?;
    if let Some(&seat) = new_seats.iter().find(|seat| order.seats.contains(seat)) {
        return Err(Rejection::ExchangeNotAllowed(ExchangeRefusal::SeatRefunded(seat)));
    }
    Ok(order)
}

/// The order, if the caller may change it now and it has the seats. `buyer` is none for the box office.
pub(super) fn find_order_with<'s>(
    state: &'s State,
    buyer: Option<&BuyerId>,
    id: OrderId,
    seats: &[SeatIndex],
) -> Result<&'s Order, Rejection> {
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    if let Some(buyer) = buyer {
        require_holder(&state.buyers.get(order.buyer).name, buyer)?;
    }
    if state.cancelled_at.is_some() {
        return Err(Rejection::PerformanceCancelled);
    }
    state.require_unbound(order, seats)?;
    let listed: SeatList = seats.iter().copied().filter(|&seat| order.resale_of(seat).is_some()).collect();
    if !listed.is_empty() {
        return Err(Rejection::SeatsListed(listed));
    }
    let foreign: SeatList = seats.iter().copied().filter(|seat| !order.seats_left.contains(seat)).collect();
    if !foreign.is_empty() {
        return Err(Rejection::SeatNotInOrder(foreign));
    }
    Ok(order)
}

/// Returns the number of exchanges that are left.
pub(super) fn require_exchange_left(state: &State, order: &Order) -> Result<u32, Rejection> {
    let made = order.exchanges().iter().filter(|exchange| !exchange.is_box_office).count();
    match state.settings().exchanges_max() {
        0 => Err(Rejection::ExchangeNotAllowed(ExchangeRefusal::Disabled)),
        max if made >= max as usize => {
            Err(Rejection::ExchangeNotAllowed(ExchangeRefusal::LimitReached { max }))
        }
        max => Ok(max - made as u32),
    }
}

/// A move within an allotment follows that allotment's opening time, and every other move follows the phases.
fn require_open_sale(state: &State, true_time: Timestamp, swap: &SeatSwap) -> Result<(), Rejection> {
    let settings = state.settings();
    for &(old, new) in &swap.pairs {
        let is_within = state.seats.tags().of(old) == state.seats.tags().of(new);
        let Some(allotment) = state.allotment_of(new).filter(|_| is_within) else {
            state.require_open_phase(true_time, swap.grade.as_ref())?;
            continue;
        };
        state.require_running_sale()?;
        if settings.is_sale_over(true_time) {
            return Err(Rejection::SaleNotOpen { opens_at: None });
        }
        let opens_at = settings.opening_of(allotment);
        if true_time < opens_at {
            return Err(Rejection::AllotmentClosed(AllotmentRefusal::NotOpen { opens_at }));
        }
    }
    Ok(())
}

/// Whether a new seat is public, or in the allotment of the seat that it replaces.
fn may_buyer_have(state: &State, swap: &SeatSwap, seat: SeatIndex) -> bool {
    let tags = state.seats.tags();
    tags.of(seat).is_none()
        || swap.pairs.iter().any(|&(old, new)| new == seat && tags.of(old) == tags.of(new))
}

/// Compares present prices, so that a change of all prices does not end exchanges. The ordinary price counts besides that of the ticket's
/// type: otherwise a type with one price for the whole house would be a free upgrade.
fn require_same_prices(state: &State, order: &Order, swap: &SeatSwap) -> Result<(), Rejection> {
    for line in OrderLines::new(state, order).iter() {
        let Some(&(old, new)) = swap.pairs.iter().find(|(old, _)| *old == line.seat) else { continue };
        let prices = |seat| {
            ["", line.ticket_type()]
                .map(|name| state.settings().seat_price(seat, state.layout.category_of(seat), name))
        };
        if prices(old) != prices(new) {
            return Err(Rejection::ExchangeNotAllowed(ExchangeRefusal::OtherPrice(new)));
        }
    }
    Ok(())
}

#[cfg(test)]
#[path = "exchange_seats_tests.rs"]
mod tests;
