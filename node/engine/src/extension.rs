//! Extensions, from format 9 on: tagged fields behind the body of an entry, a snapshot, terms or a venue.
//!
//! ```text
//! format 8    body (postcard, positional, frozen)
//! format 9    body                                  extension (protobuf, optional)
//! ```
//!
//! A record without an extension has the bytes of format 8, apart from the format number. A new field gets the next
//! tag of its message here; `docs/internals/formats.md` has the steps. An extension must not contain a buyer's id,
//! because erasure replaces only the ids at the start of a body. `Serialize` gives the golden files their field names.

use std::collections::BTreeMap;

use prost::Message;
use serde::Serialize;

use crate::{
    Allotment, BallotLock, CouponMinimum, DoorExtensions, HoldOrigin, OrderExtras, OrderOrigin, PaymentFacts,
    ResalePolicy, TaxTerms, TicketRules, TransferPolicy,
};

/// Fields of a journal entry and of its events.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct EntryExtension {
    /// The sale is over, so the entry leaves a seat free that a waiter would have been offered.
    #[prost(bool, tag = "1")]
    pub withholds_offers: bool,
    /// By how much the entry's time was ahead of the true time. Set only if the sale is over by the first and open by the second,
    /// or if a phase has a waiting room.
    #[prost(uint64, tag = "2")]
    pub clock_lead_ms: u64,
    /// How long the time of holds has stood still in the current pause. Set for offers, extensions and the end of the pause, because
    /// the change feed reads each entry without the state.
    #[prost(uint64, tag = "3")]
    pub holds_waited_ms: u64,
    /// The shop's own reference for the order that the entry's first event, `PaymentBegun`, creates.
    #[prost(string, optional, tag = "4")]
    pub reference: Option<String>,
    /// How the hold was made that the entry's first event, `Held`, creates.
    #[prost(message, optional, tag = "5")]
    pub hold_origin: Option<HoldOrigin>,
    /// The origin of the order that the entry's `PaymentBegun` creates. None for an online order from the public sale.
    #[prost(message, optional, boxed, tag = "10")]
    pub origin: Option<Box<OrderOrigin>>,
    /// From format 10 on. Only the codec sets it: in a decoded entry, each scan and scanner has its own extension.
    #[prost(message, optional, boxed, tag = "11")]
    pub door_extensions: Option<Box<DoorExtensions>>,
    /// The minimum spend of the coupon of the entry's first event, `PaymentBegun`. From format 10 on.
    #[prost(message, optional, boxed, tag = "40")]
    pub coupon_minimum: Option<Box<CouponMinimum>>,
    /// The route and the tax of the order that the entry's `PaymentBegun` creates. From format 10 on.
    #[prost(message, optional, boxed, tag = "41")]
    pub payment: Option<Box<PaymentFacts>>,
}

/// Fields of a snapshot.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SnapshotExtension {
    /// Whether an entry has withheld offers since the terms last changed.
    #[prost(bool, tag = "1")]
    pub has_withheld_offers: bool,
    /// The orders whose deposits were cancelled, ascending.
    #[prost(uint64, repeated, tag = "2")]
    pub cancelled_deposits: Vec<u64>,
    /// The shop's own references, by order.
    #[prost(btree_map = "uint64, string", tag = "3")]
    pub references: BTreeMap<u64, String>,
    /// How holds were made outside the public sale, by hold.
    #[prost(btree_map = "uint64, message", tag = "5")]
    pub hold_origins: BTreeMap<u64, HoldOrigin>,
    /// When allotments were released, by id.
    #[prost(btree_map = "string, uint64", tag = "6")]
    pub released_allotments: BTreeMap<String, u64>,
    /// Origins and exchanges, by order.
    #[prost(btree_map = "uint64, message", tag = "10")]
    pub order_extras: BTreeMap<u64, OrderExtras>,
    /// All scanners and then all scans, as two lists in the postcard encoding of their events. Empty if there are none.
    #[prost(bytes = "vec", tag = "25")]
    pub door: Vec<u8>,
    /// Lower bounds for the issue times of tickets, by seat.
    #[prost(btree_map = "uint32, uint64", tag = "26")]
    pub earliest_issue_ms: BTreeMap<u32, u64>,
    /// The extensions of the scanners and scans in `door`. From format 10 on.
    #[prost(message, optional, tag = "27")]
    pub door_extensions: Option<DoorExtensions>,
    /// Admissions by waiting rooms, oldest first.
    #[prost(message, repeated, tag = "31")]
    pub admissions: Vec<SnapshotAdmission>,
    /// The number of holds that admitted buyers have made.
    #[prost(uint64, tag = "32")]
    pub admitted_holds: u64,
    /// The number of seats in those holds.
    #[prost(uint64, tag = "33")]
    pub admitted_held_seats: u64,
    /// None until a group has joined. From format 10 on.
    #[prost(message, optional, tag = "40")]
    pub groups: Option<SnapshotGroups>,
    /// By order and seat. From format 10 on.
    #[prost(message, repeated, tag = "41")]
    pub holders: Vec<SnapshotHolder>,
    /// Oldest first. From format 10 on.
    #[prost(message, repeated, tag = "42")]
    pub ballot_locks: Vec<BallotLock>,
}

/// The recipient of a transferred ticket in a snapshot.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SnapshotHolder {
    /// The position of the buyer's id at the start of the body.
    #[prost(uint32, tag = "1")]
    pub buyer: u32,
    #[prost(uint64, tag = "2")]
    pub order: u64,
    #[prost(uint32, tag = "3")]
    pub seat: u32,
}

/// The queues of groups in a snapshot.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SnapshotGroups {
    /// The number of the last group that has joined.
    #[prost(uint64, tag = "1")]
    pub joined: u64,
    /// By category and count, and then in the order of joining.
    #[prost(message, repeated, tag = "2")]
    pub waiting: Vec<SnapshotGroup>,
    /// For each waiter of a seat, in the order of the body: the number of the last group before it.
    #[prost(uint64, repeated, tag = "3")]
    pub groups_before: Vec<u64>,
}

/// A waiting group in a snapshot.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SnapshotGroup {
    /// The position of the buyer's id at the start of the body.
    #[prost(uint32, tag = "1")]
    pub buyer: u32,
    #[prost(uint32, tag = "2")]
    pub category: u32,
    #[prost(uint32, tag = "3")]
    pub count: u32,
    #[prost(uint64, tag = "4")]
    pub number: u64,
}

/// An admission in a snapshot.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SnapshotAdmission {
    /// The position of the buyer's id at the start of the body.
    #[prost(uint32, tag = "1")]
    pub buyer: u32,
    #[prost(string, tag = "2")]
    pub room: String,
    #[prost(uint64, tag = "3")]
    pub admitted_at_ms: u64,
    #[prost(uint64, tag = "4")]
    pub deadline_ms: u64,
    #[prost(bool, tag = "5")]
    pub has_held: bool,
}

/// Fields of [`crate::Settings`], in every record that stores them.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct TermsExtension {
    #[prost(message, repeated, tag = "5")]
    pub allotments: Vec<Allotment>,
    /// From when on companion seats are sold like other seats; none for never.
    #[prost(uint64, optional, tag = "6")]
    pub companion_release_ms: Option<u64>,
    /// How often a buyer may exchange seats of one order.
    #[prost(uint32, tag = "7")]
    pub exchanges_max: u32,
    /// The rules of ticket types, by name. A type with the default rules is left out.
    #[prost(btree_map = "string, message", tag = "15")]
    pub ticket_rules: BTreeMap<String, TicketRules>,
    /// How long before the start buyers get the codes of their tickets; none for at once.
    #[prost(uint64, optional, tag = "30")]
    pub reveal_before_start_ms: Option<u64>,
    /// The ids of waiting rooms, without `waitingRooms/`, by the position of their phase in [`crate::Settings::phases`].
    #[prost(btree_map = "uint32, string", tag = "31")]
    pub waiting_rooms: BTreeMap<u32, String>,
    /// Whether a buyer may keep only seats that could be bought without those that go back. From format 10 on.
    #[prost(bool, tag = "40")]
    pub remaining_seats_must_qualify: bool,
    /// None if orders record no tax. From format 10 on.
    #[prost(message, optional, tag = "41")]
    pub tax: Option<TaxTerms>,
    /// Earlier start times, the oldest first. From format 10 on.
    #[prost(message, repeated, tag = "42")]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub former_starts: Vec<FormerStart>,
    /// For how many hours after the payment a refund step fits, by the position of the step. From format 10 on.
    #[prost(btree_map = "uint32, uint32", tag = "43")]
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub refund_step_hours: BTreeMap<u32, u32>,
    /// From format 10 on.
    #[prost(message, optional, tag = "44")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub transfer_policy: Option<TransferPolicy>,
    /// From format 10 on.
    #[prost(message, optional, tag = "45")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resale_policy: Option<ResalePolicy>,
    /// From format 11 on.
    #[prost(message, optional, tag = "46")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub long_offers: Option<LongOffers>,
    /// Shops enforce it, because the engine knows only buyer ids. From format 11 on.
    #[prost(bool, tag = "47")]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub sign_in_required: bool,
    /// From format 11 on.
    #[prost(bool, tag = "48")]
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_draft: bool,
    /// Only the API reads them. Decisions use the absolute times, so a replay needs no calendar. From format 11 on.
    #[prost(message, repeated, tag = "49")]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub relative_times: Vec<RelativeTime>,
    /// No decision reads them. From format 12 on.
    #[prost(message, repeated, tag = "50")]
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub seat_notes: Vec<SeatNote>,
    /// The random part of the performance's order ids at the payment provider. It never changes. From format 12 on.
    #[prost(fixed32, optional, tag = "51")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub order_id_salt: Option<u32>,
}

/// A remark for the buyers of some seats, such as "Restricted view".
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct SeatNote {
    /// Ascending.
    #[prost(uint32, repeated, tag = "1")]
    pub seats: Vec<u32>,
    #[prost(string, tag = "2")]
    pub text: String,
}

/// A time of the terms that follows the start.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct RelativeTime {
    /// The path of the time in the API's `Performance`.
    #[prost(string, tag = "1")]
    pub field: String,
    #[prost(sint32, tag = "2")]
    pub days: i32,
    #[prost(sint64, tag = "3")]
    pub offset_ms: i64,
}

/// Lets an offer last one hour for each day until the start.
#[derive(Clone, Copy, PartialEq, Eq, Message, Serialize)]
pub struct LongOffers {
    #[prost(uint64, tag = "1")]
    pub ttl_ms_max: u64,
    /// None while the performance has no start. Offers are short then.
    #[prost(uint64, optional, tag = "2")]
    pub start_ms: Option<u64>,
}

/// A start time that later terms have replaced.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct FormerStart {
    #[prost(uint64, tag = "1")]
    pub start_ms: u64,
    #[prost(uint64, tag = "2")]
    pub changed_at_ms: u64,
    /// None if an ordinary update has replaced it.
    #[prost(message, optional, tag = "3")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub postponement: Option<Postponement>,
}

/// The facts of a postponement.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct Postponement {
    #[prost(uint64, tag = "1")]
    pub new_start_ms: u64,
    /// In words for buyers.
    #[prost(string, tag = "2")]
    pub reason: String,
    /// Until then, orders from before the postponement are refunded in full.
    #[prost(uint64, tag = "3")]
    pub full_refunds_until_ms: u64,
}
