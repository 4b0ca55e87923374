//! The holders of transferred tickets, and the indexes of resale. A performance has none of it before its first transfer or listing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::State;
use super::slots::BuyerSlot;
use crate::{OrderId, ResaleStage, SeatIndex};

#[derive(Clone, Debug, Default)]
pub(crate) struct Handovers {
    pub(crate) holders: BTreeMap<(OrderId, SeatIndex), BuyerSlot>,
    /// The same by holder.
    received: BTreeSet<(BuyerSlot, OrderId, SeatIndex)>,
    /// The orders with a refunded line that still counts for its holder.
    pub(crate) with_void_transfers: BTreeSet<OrderId>,
    /// The lines in the stage `Listed`.
    pub(crate) listed: BTreeMap<SeatIndex, OrderId>,
    /// The orders with a line in the stage `Sold`.
    pub(crate) with_queued_payouts: BTreeSet<OrderId>,
}

impl Handovers {
    pub(crate) fn received_by(&self, slot: BuyerSlot) -> impl Iterator<Item = (OrderId, SeatIndex)> {
        let from_first = self.received.range((slot, OrderId(0), SeatIndex(0))..);
        from_first.take_while(move |(holder, ..)| *holder == slot).map(|&(_, order, seat)| (order, seat))
    }

    pub(crate) fn add_holder(&mut self, order: OrderId, seat: SeatIndex, slot: BuyerSlot) {
        self.holders.insert((order, seat), slot);
        self.received.insert((slot, order, seat));
    }

    pub(crate) fn remove_holder(&mut self, order: OrderId, seat: SeatIndex) -> Option<BuyerSlot> {
        let slot = self.holders.remove(&(order, seat))?;
        self.received.remove(&(slot, order, seat));
        Some(slot)
    }
}

impl State {
    pub(crate) fn handovers_mut(&mut self) -> &mut Handovers {
        Arc::make_mut(self.handovers.get_or_insert_default())
    }

    /// Brings the indexes up to date with an order. Returns whether the listed seats have changed.
    pub(crate) fn index_handovers(&mut self, id: OrderId) -> bool {
        let Some(order) = self.orders.find(id) else { return false };
        let has_void = self.recipients_of(id).any(|(seat, _)| !order.seats_left.contains(&seat));
        let handovers = Arc::make_mut(self.handovers.get_or_insert_default());
        let mut has_changed = false;
        for &seat in &order.seats {
            let is_listed = order.resale_of(seat).is_some_and(|line| line.stage() == ResaleStage::Listed);
            if is_listed != (handovers.listed.get(&seat) == Some(&id)) {
                has_changed = true;
                if is_listed {
                    handovers.listed.insert(seat, id)
                } else {
                    handovers.listed.remove(&seat)
                };
            }
        }
        let has_queued = order.seats_in(&[ResaleStage::Sold]).next().is_some();
        for (index, is_in) in
            [(&mut handovers.with_void_transfers, has_void), (&mut handovers.with_queued_payouts, has_queued)]
        {
            if is_in {
                index.insert(id)
            } else {
                index.remove(&id)
            };
        }
        has_changed
    }
}
