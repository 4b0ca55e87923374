//! Transfers: the payer of an order gives tickets to another buyer, who can only give them back. From format 10 on.

use crate::state::orders::Order;
use crate::{
    BuyerId, Millis, OrderId, Rejection, SeatIndex, SeatList, Settings, State, Timestamp, Transfer,
    TransferPolicy,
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
        let offered = self.orders.find(order).map_or(&[][..], Order::transfers);
        offered.iter().filter(move |transfer| {
            let is_valid = |&seat| self.ticket(SeatIndex(seat)).is_some_and(|ticket| ticket.order == order);
            now.0 < transfer.deadline_ms && transfer.seats.iter().all(is_valid)
        })
    }

    /// Rejects seats that an open transfer offers, and with `or_given` also those that another buyer has received.
    pub(crate) fn require_untransferred(
        &self,
        now: Timestamp,
        (id, order): (OrderId, &Order),
        seats: &[SeatIndex],
        or_given: bool,
    ) -> Result<(), Rejection> {
        let is_offered = |seat: &SeatIndex| {
            order.transfers().iter().any(|open| now.0 < open.deadline_ms && open.seats.contains(&seat.0))
        };
        let is_away =
            |seat: &SeatIndex| is_offered(seat) || (or_given && self.recipient_of(id, *seat).is_some());
        let away: SeatList = seats.iter().copied().filter(is_away).collect();
        if away.is_empty() { Ok(()) } else { Err(Rejection::TicketsTransferred(away)) }
    }
}
