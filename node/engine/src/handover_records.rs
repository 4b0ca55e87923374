//! Groups, transfers and listings as events, terms and snapshots store them. The types are protobuf messages.

use prost::{Enumeration, Message};
use serde::Serialize;

use crate::{CategoryIndex, HoldId, OrderId, SeatIndex, Seats, Timestamp};

/// The wish of a group, as events store it.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct GroupWish {
    #[prost(uint32, tag = "1")]
    pub category: u32,
    /// For the change feed, which reads entries without the layout.
    #[prost(string, tag = "2")]
    pub category_name: String,
    #[prost(uint32, tag = "3")]
    pub count: u32,
}

impl GroupWish {
    #[must_use]
    pub fn category_index(&self) -> CategoryIndex {
        CategoryIndex(self.category as u16)
    }
}

/// One hold for a whole group, which leaves its queue by it.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct GroupOffer {
    #[prost(uint64, tag = "1")]
    pub hold: u64,
    #[prost(uint32, repeated, tag = "2")]
    pub seats: Vec<u32>,
    #[prost(uint64, tag = "3")]
    pub deadline_ms: u64,
    /// False if the order of joining has decided.
    #[prost(bool, tag = "4")]
    pub is_drawn: bool,
}

impl GroupOffer {
    #[must_use]
    pub fn hold_id(&self) -> HoldId {
        HoldId(self.hold)
    }

    #[must_use]
    pub fn seat_indexes(&self) -> Seats {
        self.seats.iter().copied().map(SeatIndex).collect()
    }

    #[must_use]
    pub fn deadline(&self) -> Timestamp {
        Timestamp(self.deadline_ms)
    }
}

/// Terms that allow transfers.
#[derive(Clone, Copy, PartialEq, Eq, Message, Serialize)]
pub struct TransferPolicy {
    #[prost(uint64, tag = "1")]
    pub close_before_start_ms: u64,
    /// None for a performance without a start time.
    #[prost(uint64, optional, tag = "2")]
    pub closes_at_ms: Option<u64>,
}

/// Tickets of one order that change their holder.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct Transfer {
    #[prost(uint64, tag = "1")]
    pub order: u64,
    #[prost(uint32, repeated, tag = "2")]
    pub seats: Vec<u32>,
    /// Any buyer who knows it can accept. Empty on the way back.
    #[prost(string, tag = "3")]
    pub secret: String,
    /// 0 on the way back.
    #[prost(uint64, tag = "4")]
    pub deadline_ms: u64,
    /// Whether the tickets go back because they were refunded or the performance is cancelled.
    #[prost(bool, tag = "5")]
    pub is_void: bool,
}

impl Transfer {
    #[must_use]
    pub fn order_id(&self) -> OrderId {
        OrderId(self.order)
    }

    #[must_use]
    pub fn seat_indexes(&self) -> Seats {
        self.seats.iter().copied().map(SeatIndex).collect()
    }
}

/// Terms that allow resale.
#[derive(Clone, Copy, PartialEq, Eq, Message, Serialize)]
pub struct ResalePolicy {
    #[prost(uint64, tag = "1")]
    pub close_before_start_ms: u64,
    /// None for a performance without a start time.
    #[prost(uint64, optional, tag = "2")]
    pub closes_at_ms: Option<u64>,
    #[prost(bool, tag = "3")]
    pub only_when_sold_out: bool,
    /// Of a seat's price after its discount.
    #[prost(uint32, tag = "4")]
    pub fee_basis_points: u32,
    #[prost(int64, tag = "5")]
    pub fee_per_seat_minor: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Enumeration)]
#[repr(i32)]
pub enum ResaleStage {
    Listed = 0,
    /// The next buyer has paid. The payout waits for another refund of the order.
    Sold = 1,
    /// The payout has begun. It is pending, or has failed and is a debt.
    Owed = 2,
}

/// A line of an order that has given up its seat and is not refunded yet.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ResaleLine {
    #[prost(uint32, tag = "1")]
    pub seat: u32,
    #[prost(int64, tag = "2")]
    pub payout_minor: i64,
    #[prost(enumeration = "ResaleStage", tag = "3")]
    pub stage: i32,
    /// The issue time of the code that the listing has voided.
    #[prost(uint64, tag = "4")]
    pub issued_ms: u64,
    /// Whether the seat returns to its seller as soon as the present hold ends unpaid.
    #[prost(bool, tag = "5")]
    pub is_recalled: bool,
}

/// Seats of one seller's order, as events store them.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct Listing {
    #[prost(uint64, tag = "1")]
    pub order: u64,
    #[prost(uint32, repeated, tag = "2")]
    pub seats: Vec<u32>,
    /// For each seat. Only `Listed` and `Resold` have them.
    #[prost(int64, repeated, tag = "3")]
    pub payouts_minor: Vec<i64>,
}

impl Listing {
    #[must_use]
    pub fn order_id(&self) -> OrderId {
        OrderId(self.order)
    }

    #[must_use]
    pub fn seat_indexes(&self) -> Seats {
        self.seats.iter().copied().map(SeatIndex).collect()
    }
}
