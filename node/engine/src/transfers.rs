//! Transfers: the payer of an order gives tickets to another buyer, who can only give them back. From format 10 on.

use crate::state::orders::Order;
use crate::{
    BuyerId, Millis, OrderId, Rejection, SeatIndex, SeatList, Settings, State, Timestamp, Transfer,
    TransferPolicy, TransferRefusal,
};

/// The longest time for which a transfer can be accepted.
pub const TRANSFER_TTL: Millis = Millis(72 * 3_600_000);

impl Settings {
    /// None if tickets cannot be transferred.
    #[must_use]
    pub fn transfer_policy(&self) -> Option<TransferPolicy> {
        self.extension.as_ref()?.transfer_policy
    }
}

impl State {
    /// The buyer who has received the ticket of an order's seat. None while it is with the payer.
    #[must_use]
    pub fn recipient_of(&self, order: OrderId, seat: SeatIndex) -> Option<&BuyerId> {
        Some(&self.buyers.get(*self.handovers.as_ref()?.holders.get(&(order, seat))?).name)
    }

    /// The seats of an order that are with other buyers, ascending, each with its holder.
    pub fn recipients_of(&self, order: OrderId) -> impl Iterator<Item = (SeatIndex, &BuyerId)> {
        let range = (order, SeatIndex(0))..=(order, SeatIndex(u32::MAX));
        let holders = self.handovers.as_ref().map(|handovers| handovers.holders.range(range));
        holders.into_iter().flatten().map(|((_, seat), slot)| (*seat, &self.buyers.get(*slot).name))
    }

    /// The seats that a buyer has received, by order.
    pub fn received_by(&self, buyer: &BuyerId) -> impl Iterator<Item = (OrderId, SeatIndex)> {
        let found = self.handovers.as_ref().zip(self.buyers.slot_of(buyer));
        found.into_iter().flat_map(|(handovers, slot)| handovers.received_by(slot))
    }

    /// The transfers of an order that can be accepted at `now`.
    pub fn open_transfers(&self, now: Timestamp, order: OrderId) -> impl Iterator<Item = &Transfer> {
        self.orders.find(order).into_iter().flat_map(move |record| {
            record.transfers().iter().filter(move |transfer| self.check_link(now, record, transfer).is_ok())
        })
    }

    /// Why no buyer can accept a transfer now.
    pub(crate) fn check_link(
        &self,
        now: Timestamp,
        order: &Order,
        transfer: &Transfer,
    ) -> Result<(), Rejection> {
        if self.cancelled_at.is_some() {
            return Err(Rejection::PerformanceCancelled);
        }
        if transfer.deadline_ms <= now.0 {
            return Err(Rejection::TransferNotAllowed(TransferRefusal::Expired));
        }
        require_open_policy(self, now)?;
        let seats = transfer.seat_indexes();
        self.require_unused_tickets(order, &seats)?;
        let is_valid = |&seat| self.ticket(seat).is_some_and(|ticket| ticket.order == transfer.order_id());
        if seats.iter().all(is_valid) { Ok(()) } else { Err(Rejection::TransferNotFound) }
    }

    /// Rejects seats that an open transfer offers, and with `or_given` also those that another buyer has received.
    pub(crate) fn require_untransferred(
        &self,
        now: Timestamp,
        (id, order): (OrderId, &Order),
        seats: &[SeatIndex],
        or_given: bool,
    ) -> Result<(), Rejection> {
        let binds = |link: &Transfer| self.check_link(now, order, link).is_ok();
        let is_offered = |seat: &SeatIndex| {
            order.transfers().iter().any(|link| link.seats.contains(&seat.0) && binds(link))
        };
        let is_away =
            |seat: &SeatIndex| is_offered(seat) || (or_given && self.recipient_of(id, *seat).is_some());
        let away: SeatList = seats.iter().copied().filter(is_away).collect();
        if away.is_empty() { Ok(()) } else { Err(Rejection::TicketsTransferred(away)) }
    }
}

/// Returns the closing time.
pub(crate) fn require_open_policy(state: &State, now: Timestamp) -> Result<Timestamp, Rejection> {
    let policy =
        state.settings().transfer_policy().ok_or(Rejection::TransferNotAllowed(TransferRefusal::Disabled))?;
    match Timestamp(policy.closes_at_ms.unwrap_or(u64::MAX)) {
        closed_at if closed_at <= now => {
            Err(Rejection::TransferNotAllowed(TransferRefusal::Closed { closed_at }))
        }
        closes_at => Ok(closes_at),
    }
}
