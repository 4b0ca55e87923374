//! The facts of an order that most orders lack: a sales channel, an allotment, exchanges, a route and tax. From format 9 on.
//!
//! The types are protobuf messages, because the extensions of entries and snapshots store them as they are.

use prost::{Enumeration, Message};
use serde::Serialize;
use smallvec::SmallVec;

use crate::{LineTax, OrderId, ProviderRoute, RequestStamp, ResaleLine, SeatIndex, Timestamp, Transfer};

/// The most transfers and listings of one order together. Without it, a buyer could fill the journal by beginning and withdrawing them.
pub const HANDOVERS_PER_ORDER_MAX: u32 = 100;

/// How an order was sold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Enumeration)]
#[repr(i32)]
pub enum SalesChannel {
    Online = 0,
    BoxOfficeCash = 1,
    BoxOfficeCard = 2,
    Complimentary = 3,
}

impl SalesChannel {
    /// Whether staff have taken money for the order, in cash or at a card terminal.
    #[must_use]
    pub fn is_paid_at_counter(self) -> bool {
        matches!(self, Self::BoxOfficeCash | Self::BoxOfficeCard)
    }
}

/// The right channel of a sale at the counter. From format 12 on.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct ChannelCorrection {
    #[prost(uint64, tag = "1")]
    pub order: u64,
    #[prost(enumeration = "SalesChannel", tag = "2")]
    pub channel: i32,
    /// The reason, in the caller's words.
    #[prost(string, tag = "3")]
    pub note: String,
}

impl ChannelCorrection {
    #[must_use]
    pub fn order_id(&self) -> OrderId {
        OrderId(self.order)
    }
}

/// How an order was sold, and from which seats.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct OrderOrigin {
    #[prost(enumeration = "SalesChannel", tag = "1")]
    pub channel: i32,
    /// The id of the allotment of the order's hold; empty for the public sale.
    #[prost(string, tag = "2")]
    pub allotment: String,
    /// The reason for a complimentary order.
    #[prost(string, tag = "3")]
    pub note: String,
    /// The reservations under which its seats count towards access codes: its hold's, and one for its ticket types. From format 10 on.
    #[prost(fixed64, repeated, tag = "20")]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub code_reservations: Vec<u64>,
}

/// One exchange of seats within an order.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct Exchange {
    /// The seats that were given back.
    #[prost(uint32, repeated, tag = "1")]
    pub old_seats: Vec<u32>,
    /// The seats that replaced them, in the same order.
    #[prost(uint32, repeated, tag = "2")]
    pub new_seats: Vec<u32>,
    /// The time of its entry.
    #[prost(uint64, tag = "3")]
    pub at_ms: u64,
    /// If so, it does not count against the buyer's limit.
    #[prost(bool, tag = "4")]
    pub is_box_office: bool,
}

/// The minimum spend of an order's coupon. Positions are those of the order's lines, which an exchange keeps.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct CouponMinimum {
    /// In minor units, without booking fees.
    #[prost(int64, tag = "1")]
    pub spend_minor: i64,
    /// The positions whose prices count towards it.
    #[prost(uint32, repeated, tag = "2")]
    pub counted: Vec<u32>,
    /// The positions that the coupon made cheaper.
    #[prost(uint32, repeated, tag = "3")]
    pub discounted: Vec<u32>,
}

/// The route and the tax of an order, as they are fixed when its payment begins.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct PaymentFacts {
    /// None for the default route, and where no provider is asked.
    #[prost(message, optional, tag = "1")]
    pub route: Option<ProviderRoute>,
    /// In the order of the lines. Empty if no tax is recorded.
    #[prost(message, repeated, tag = "2")]
    pub taxes: Vec<LineTax>,
}

/// All such facts of one order.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct OrderExtras {
    /// None for an online order from the public sale.
    #[prost(message, optional, tag = "1")]
    pub origin: Option<OrderOrigin>,
    /// The oldest first.
    #[prost(message, repeated, tag = "2")]
    pub exchanges: Vec<Exchange>,
    /// The hashed stamps of the requests that sold the order at the box office or exchanged its seats. They outlive the
    /// idempotency records, so a late retry has no second effect (I8).
    #[prost(bytes = "vec", repeated, tag = "3")]
    pub requests: Vec<Vec<u8>>,
    /// None unless the order's coupon has a minimum spend. From format 10 on.
    #[prost(message, optional, tag = "40")]
    pub coupon_minimum: Option<CouponMinimum>,
    /// From format 10 on.
    #[prost(message, optional, boxed, tag = "41")]
    pub payment: Option<Box<PaymentFacts>>,
    /// The transfers that were offered and neither accepted nor cancelled. From format 10 on, as are the fields below.
    #[prost(message, repeated, tag = "42")]
    pub transfers: Vec<Transfer>,
    #[prost(message, repeated, tag = "43")]
    pub resales: Vec<ResaleLine>,
    /// The number of transfers and listings that were begun.
    #[prost(uint32, tag = "44")]
    pub handovers: u32,
}

impl OrderExtras {
    pub(crate) fn remember_request(&mut self, stamp: Option<RequestStamp>) {
        self.requests.extend(stamp.map(encode_stamp));
    }

    /// `stamp` is as an entry has it.
    pub(crate) fn has_request(&self, stamp: RequestStamp) -> bool {
        self.requests.contains(&encode_stamp(stamp))
    }
}

fn encode_stamp(stamp: RequestStamp) -> Vec<u8> {
    [&stamp.id.0[..], &stamp.fingerprint.to_le_bytes()].concat()
}

/// The seats that an order was sold with, given its present seats. Each has the position of the seat that replaces it.
#[must_use]
pub fn seats_before_exchanges(seats: &[SeatIndex], exchanges: &[Exchange]) -> SmallVec<SeatIndex, 4> {
    let undo = |seat: u32, exchange: &Exchange| {
        let mut pairs = exchange.new_seats.iter().zip(&exchange.old_seats);
        pairs.find(|(new, _)| **new == seat).map_or(seat, |(_, old)| *old)
    };
    seats.iter().map(|seat| SeatIndex(exchanges.iter().rfold(seat.0, undo))).collect()
}

/// When a present seat of an order came into it by an exchange. None if the order has had the seat since its sale.
#[must_use]
pub fn last_exchange_time(seat: SeatIndex, exchanges: &[Exchange]) -> Option<Timestamp> {
    let last = exchanges.iter().rfind(|exchange| exchange.new_seats.contains(&seat.0));
    last.map(|exchange| Timestamp(exchange.at_ms))
}
