//! The holders of transferred tickets in a snapshot. Open transfers and listings are among the extras of their orders.

use super::{BuyerNumber, BuyerNumbers, CorruptSnapshot, Restoration, ensure};
use crate::{OrderId, SeatIndex, SnapshotHolder, State};

pub(super) fn write(state: &State, buyers: &mut BuyerNumbers<'_>) -> Vec<SnapshotHolder> {
    let holders = state.handovers.iter().flat_map(|handovers| &handovers.holders);
    holders
        .map(|((order, seat), slot)| SnapshotHolder {
            buyer: buyers.number_of(*slot).0,
            order: order.0,
            seat: seat.0,
        })
        .collect()
}

impl Restoration {
    /// Comes after the extras of the order.
    pub(super) fn add_resales(&mut self, id: OrderId) {
        let order = self.state.orders.get_mut(id);
        let (seller, count) = (order.buyer, order.resales().len() as u32);
        if count > 0 {
            self.state.buyers.get_mut(seller).claims += count;
            self.state.index_handovers(id);
        }
    }

    /// Comes after the groups.
    pub(super) fn add_holders(&mut self, holders: &[SnapshotHolder]) -> Result<(), CorruptSnapshot> {
        ensure(
            holders.is_sorted_by(|a, b| (a.order, a.seat) < (b.order, b.seat)),
            "holders are not in order",
        )?;
        for holder in holders {
            let (slot, id, seat) =
                (self.buyer(BuyerNumber(holder.buyer))?, OrderId(holder.order), SeatIndex(holder.seat));
            ensure(
                self.state.orders.find(id).is_some_and(|order| order.seats.contains(&seat)),
                "a holder has no line",
            )?;
            self.state.handovers_mut().add_holder(id, seat, slot);
            self.state.buyers.get_mut(slot).claims += 1;
            self.state.sort_lots_of(slot);
            self.state.index_handovers(id);
        }
        Ok(())
    }
}
