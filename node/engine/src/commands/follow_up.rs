//! The steps of transfer and resale that no caller asks for. Each is an entry of its own, which the actor decides as soon as it is due.

use super::begin_refund::refund;
use super::transfer::return_tickets;
use crate::event::Events;
use crate::promote::give_back;
use crate::state::holds::Hold;
use crate::state::orders::Order;
use crate::state::seats::Claim;
use crate::ticket_id::TicketId;
use crate::{
    Chance, Event, OrderId, RefundQuote, RefundReason, Rejection, ResaleStage, SeatIndex, Seats, State,
    Timestamp,
};

/// The most seats that one entry returns to their sellers.
const RETURNED_PER_ENTRY_MAX: usize = 256;

impl State {
    /// When [`crate::Action::FollowUp`] is due next.
    #[inline]
    #[must_use]
    pub fn next_follow_up(&self, now: Timestamp) -> Option<Timestamp> {
        let handovers = self.handovers.as_ref()?;
        if self.find_queued_payout().is_some() || self.find_void_transfer().is_some() {
            return Some(Timestamp(0));
        }
        if self.find_entered_listing().is_some() || self.find_overdue_hold(now).is_some() {
            return Some(Timestamp(0));
        }
        let closes_at = self.settings().resale_closes_at();
        let is_ahead = !handovers.listed.is_empty() && self.cancelled_at.is_none() && now < closes_at;
        (is_ahead || self.list_unsold(now).next().is_some()).then_some(closes_at)
    }

    fn find_queued_payout(&self) -> Option<(OrderId, &Order)> {
        let orders = self.handovers.as_ref()?.with_queued_payouts.iter();
        orders.filter_map(|&id| Some((id, self.orders.find(id)?))).find(|(_, order)| self.takes_refund(order))
    }

    /// An order with a void ticket that another buyer holds.
    fn find_void_transfer(&self) -> Option<OrderId> {
        let handovers = self.handovers.as_ref()?;
        match self.cancelled_at {
            Some(_) => handovers.holders.keys().next().map(|(order, _)| *order),
            None => handovers.with_void_transfers.first().copied(),
        }
    }

    /// A listed seat whose seller has entered. Only an offline scanner admits the void code, and its upload is a conflict.
    fn find_entered_listing(&self) -> Option<(OrderId, SeatIndex)> {
        let listed = &self
            .handovers
            .as_ref()
            .filter(|_| self.door.conflicts > 0 && self.cancelled_at.is_none())?
            .listed;
        listed.iter().find_map(|(&seat, &id)| {
            let line = self.orders.find(id)?.resale_of(seat).filter(|line| !line.is_recalled)?;
            self.door
                .lines
                .has_entered(TicketId { seat, issued_at: Timestamp(line.issued_ms) })
                .then_some((id, seat))
        })
    }

    /// A hold of a listed seat that a pause keeps alive after the close of resale.
    fn find_overdue_hold(&self, now: Timestamp) -> Option<&Hold> {
        let is_due = self.pause.as_ref().is_some_and(|pause| pause.holds_wait)
            && self.settings().resale_closes_at() <= now;
        self.listed_seats().take_while(|_| is_due).find_map(|seat| match self.seats.claim(seat) {
            Claim::Held(slot) if !self.is_with_nobody(seat) => Some(self.holds.get(slot)),
            _ => None,
        })
    }

    /// The listed seats that return to their sellers now.
    fn list_unsold(&self, now: Timestamp) -> impl Iterator<Item = SeatIndex> {
        let is_closed = self.cancelled_at.is_none() && self.settings().resale_closes_at() <= now;
        self.listed_seats().take_while(move |_| is_closed).filter(|&seat| self.is_with_nobody(seat))
    }
}

pub(super) fn decide(state: &State, now: Timestamp, chance: Chance) -> Result<Events, Rejection> {
    if let Some((id, order)) = state.find_queued_payout() {
        let seats: Seats = order.seats_in(&[ResaleStage::Sold]).collect();
        let (paid_minor, fee_minor) = (order.paid_for(&seats).unwrap_or(0), order.sum_resale_fees(&seats));
        let quote = RefundQuote {
            seats,
            paid_minor,
            fee_minor,
            amount_minor: paid_minor - fee_minor,
            reason: RefundReason::Resale,
        };
        return Ok(refund(state, now, chance, id, order, quote, ""));
    }
    if let Some(id) = state.find_void_transfer() {
        let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
        let void = || {
            state
                .recipients_of(id)
                .filter(|(seat, _)| state.cancelled_at.is_some() || !order.seats_left.contains(seat))
        };
        let (_, holder) = void().next().ok_or(Rejection::NotDue)?;
        let seats: Seats = void().filter(|(_, other)| *other == holder).map(|(seat, _)| seat).collect();
        return Ok(return_tickets(state, now, chance, holder, (id, &seats), true));
    }
    if let Some((id, seat)) = state.find_entered_listing() {
        return super::resale::withdraw(state, None, id, &[seat]);
    }
    if let Some(hold) = state.find_overdue_hold(now) {
        return Ok(give_back(state, now, chance, Event::Expired { hold: hold.id }, &hold.seats, hold.buyer));
    }
    let unsold: Vec<_> = state.list_unsold(now).take(RETURNED_PER_ENTRY_MAX).collect();
    let ended: Events = state
        .group_by_seller(&unsold)
        .into_iter()
        .map(|listing| Event::ListingEnded(Box::new(listing)))
        .collect();
    if ended.is_empty() { Err(Rejection::NotDue) } else { Ok(ended) }
}
