//! Offer tickets to another buyer, accept or cancel that offer, and give the tickets back.

use super::exchange_seats::find_order_with;
use super::hold::require_buyer_quota;
use super::{BOX_OFFICE_SEATS_MAX, reissue_ticket, shape};
use crate::event::Events;
use crate::promote::lower_claims;
use crate::rejection::require_holder;
use crate::state::orders::Order;
use crate::transfers::require_open_policy;
use crate::{
    BuyerId, Chance, Event, OrderId, Rejection, SeatIndex, SeatList, Seats, State, TRANSFER_TTL, Timestamp,
    Transfer, TransferRefusal,
};

/// A request about the tickets of an order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TransferRequest {
    /// Only an administrator's cancellation has none.
    pub buyer: Option<BuyerId>,
    pub order: OrderId,
    pub step: TransferStep,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TransferStep {
    /// The caller draws the secret at random.
    Offer {
        seats: Seats,
        secret: Box<str>,
    },
    Accept {
        secret: Box<str>,
    },
    Cancel {
        secret: Box<str>,
    },
    /// No seats stand for all that the buyer has of the order.
    GiveBack {
        seats: Seats,
    },
}

pub(super) fn decide(
    state: &State,
    now: Timestamp,
    chance: Chance,
    request: &TransferRequest,
) -> Result<Events, Rejection> {
    let (id, buyer) = (request.order, request.buyer.as_ref());
    let named = || buyer.ok_or(Rejection::NotHolder);
    match &request.step {
        TransferStep::Offer { seats, secret } => offer(state, now, named()?, id, (seats, secret)),
        TransferStep::Accept { secret } => accept(state, now, named()?, id, secret),
        TransferStep::GiveBack { seats } => give_back(state, now, chance, named()?, (id, seats)),
        TransferStep::Cancel { secret } => {
            let (order, transfer) = find_transfer(state, id, secret)?;
            buyer.map_or(Ok(()), |buyer| require_holder(&state.buyers.get(order.buyer).name, buyer))?;
            Ok([Event::TransferCancelled(Box::new(transfer.clone()))].into())
        }
    }
}

pub(super) fn offer(
    state: &State,
    now: Timestamp,
    buyer: &BuyerId,
    id: OrderId,
    (seats, secret): (&[SeatIndex], &str),
) -> Result<Events, Rejection> {
    shape::check_named(state, seats, BOX_OFFICE_SEATS_MAX)?;
    let order = find_order_with(state, Some(buyer), id, seats)?;
    let closes_at = require_open_policy(state, now)?;
    state.require_untransferred(now, (id, order), seats, true)?;
    require_movable(state, now, buyer, order, seats)?;
    order.require_handover_left()?;
    let transfer = Transfer {
        order: id.0,
        seats: seats.iter().map(|seat| seat.0).collect(),
        secret: secret.to_owned(),
        deadline_ms: closes_at.min(now.plus(TRANSFER_TTL)).0,
        is_void: false,
    };
    Ok([Event::TransferOffered(Box::new(transfer))].into())
}

impl State {
    /// The transfer with this secret, if it can be accepted at `now`.
    ///
    /// # Errors
    /// Why no buyer can accept it.
    pub fn find_open_transfer(
        &self,
        now: Timestamp,
        id: OrderId,
        secret: &str,
    ) -> Result<&Transfer, Rejection> {
        let (order, transfer) = find_transfer(self, id, secret)?;
        self.check_link(now, order, transfer).map(|()| transfer)
    }
}

fn accept(
    state: &State,
    now: Timestamp,
    buyer: &BuyerId,
    id: OrderId,
    secret: &str,
) -> Result<Events, Rejection> {
    let transfer = state.find_open_transfer(now, id, secret)?;
    if state.order(id).is_some_and(|order| order.buyer == buyer) {
        return Err(Rejection::TransferNotAllowed(TransferRefusal::OwnTickets));
    }
    require_buyer_quota(state, state.buyers.find(buyer), transfer.seats.len() as u32)?;
    let accepted = Event::TransferAccepted { buyer: buyer.clone(), transfer: Box::new(transfer.clone()) };
    add_new_codes(state, now, [accepted].into(), &transfer.seat_indexes())
}

fn give_back(
    state: &State,
    now: Timestamp,
    chance: Chance,
    buyer: &BuyerId,
    (id, named): (OrderId, &[SeatIndex]),
) -> Result<Events, Rejection> {
    shape::check_distinct(named)?;
    let own: Seats =
        state.received_by(buyer).filter(|(order, _)| *order == id).map(|(_, seat)| seat).collect();
    let order = state.orders.find(id).filter(|_| !own.is_empty()).ok_or(Rejection::NotHolder)?;
    let foreign: SeatList = named.iter().copied().filter(|seat| !own.contains(seat)).collect();
    if !foreign.is_empty() {
        return Err(Rejection::SeatNotInOrder(foreign));
    }
    let seats = if named.is_empty() { &own[..] } else { named };
    if let Some(&void) =
        seats.iter().find(|&&seat| state.ticket(seat).is_none_or(|ticket| ticket.order != id))
    {
        return Err(Rejection::TicketNotFound(void));
    }
    // Tickets that were given can go back also after the policy was removed.
    if state.settings().transfer_policy().is_some() {
        require_open_policy(state, now)?;
    }
    require_movable(state, now, buyer, order, seats)?;
    add_new_codes(state, now, return_tickets(state, now, chance, buyer, (id, seats), false), seats)
}

/// The events by which a holder loses tickets, and may then be offered other seats.
pub(super) fn return_tickets(
    state: &State,
    now: Timestamp,
    chance: Chance,
    holder: &BuyerId,
    (id, seats): (OrderId, &[SeatIndex]),
    is_void: bool,
) -> Events {
    let transfer = Transfer {
        order: id.0,
        seats: seats.iter().map(|seat| seat.0).collect(),
        is_void,
        ..Transfer::default()
    };
    let returned = Event::TransferReturned { buyer: holder.clone(), transfer: Box::new(transfer) };
    let slot = state.buyers.slot_of(holder).expect("a holder has a record");
    lower_claims(state, now, chance, returned, (slot, seats.len() as u32))
}

fn add_new_codes(
    state: &State,
    now: Timestamp,
    mut events: Events,
    seats: &[SeatIndex],
) -> Result<Events, Rejection> {
    for &seat in seats {
        events.extend(reissue_ticket::decide(state, now, seat)?);
    }
    Ok(events)
}

fn find_transfer<'s>(
    state: &'s State,
    id: OrderId,
    secret: &str,
) -> Result<(&'s Order, &'s Transfer), Rejection> {
    let order = state.orders.find(id).ok_or(Rejection::TransferNotFound)?;
    let transfer = order.transfers().iter().find(|transfer| transfer.secret == secret);
    Ok((order, transfer.ok_or(Rejection::TransferNotFound)?))
}

/// Rejects tickets that have entered, and those that would part a holder's wheelchair place from its companion seat.
fn require_movable(
    state: &State,
    now: Timestamp,
    holder: &BuyerId,
    order: &Order,
    seats: &[SeatIndex],
) -> Result<(), Rejection> {
    state.require_unused_tickets(order, seats)?;
    // A listed seat has no ticket, but its seller can withdraw it.
    let seller_of = |seat| Some(state.order(state.seller_of(seat)?)?.buyer);
    let is_own =
        |seat| state.ticket(seat).map(|ticket| ticket.buyer).or_else(|| seller_of(seat)) == Some(holder);
    let is_parted = |&(seat, place): &(SeatIndex, SeatIndex)| {
        seats.contains(&seat) != seats.contains(&place) && is_own(seat) && is_own(place)
    };
    let parted: Box<[_]> = state.layout.companions.iter().copied().filter(is_parted).collect();
    if parted.is_empty() || !state.settings().binds_companions(now) {
        Ok(())
    } else {
        Err(Rejection::CompanionAlone(parted))
    }
}

#[cfg(test)]
#[path = "transfer_tests.rs"]
mod tests;
