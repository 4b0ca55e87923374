//! Numbers of records, so that records name each other in four bytes.

use std::num::NonZeroU32;

use crate::OrderId;

/// A buyer's record, so that holds and waitlists store four bytes rather than a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct BuyerSlot(pub(crate) u32);

/// Where a hold is stored, so that a seat names its hold in four bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct HoldSlot(pub(crate) u32);

/// Where the track record of a buyer is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TrackRecordSlot(pub(crate) u32);

/// An order in four bytes, also when there may be none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct OrderSlot(NonZeroU32);

impl OrderSlot {
    pub(crate) fn number(self) -> u32 {
        self.0.get()
    }
}

impl From<OrderId> for OrderSlot {
    fn from(order: OrderId) -> Self {
        let number = u32::try_from(order.0).ok().and_then(NonZeroU32::new);
        Self(number.expect("orders are numbered from 1, and one performance has far fewer than 2^32"))
    }
}

impl From<OrderSlot> for OrderId {
    fn from(order: OrderSlot) -> Self {
        Self(u64::from(order.0.get()))
    }
}
