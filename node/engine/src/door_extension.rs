//! Tagged fields of scans and scanners, from format 10 on. The body of a record stores these types by position, so their
//! extensions are collected in the extension of the entry or snapshot.

use std::collections::BTreeMap;

use prost::Message;
use serde::Serialize;

use crate::ticket_id::TicketId;
use crate::{SeatIndex, Timestamp};

/// Fields of a [`crate::Scan`] that format 9 does not have. Use only fields of a fixed size, because scans are copied.
#[derive(Clone, Copy, PartialEq, Eq, Message, Serialize)]
pub struct ScanExtension {}

/// Fields of a [`crate::Scanner`] that format 9 does not have.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct ScannerExtension {}

/// The extensions of a record's scans and scanners. The key is the position of the event in an entry, or the position in
/// its list in a snapshot.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct DoorExtensions {
    #[prost(btree_map = "uint32, message", tag = "1")]
    pub(crate) scans: BTreeMap<u32, ScanExtension>,
    #[prost(btree_map = "uint32, message", tag = "2")]
    pub(crate) scanners: BTreeMap<u32, ScannerExtension>,
    /// Only in a snapshot, ascending by the old ticket.
    #[prost(message, repeated, tag = "3")]
    pub(crate) replacements: Vec<TicketReplacement>,
}

/// An exchange or a reissue has given a line of an order a new ticket.
#[derive(Clone, Copy, PartialEq, Eq, Message, Serialize)]
pub(crate) struct TicketReplacement {
    #[prost(uint32, tag = "1")]
    old_seat: u32,
    #[prost(uint64, tag = "2")]
    old_issued_ms: u64,
    #[prost(uint32, tag = "3")]
    new_seat: u32,
    #[prost(uint64, tag = "4")]
    new_issued_ms: u64,
}

impl TicketReplacement {
    pub(crate) fn new(old: TicketId, new: TicketId) -> Self {
        let (old_issued_ms, new_issued_ms) = (old.issued_at.0, new.issued_at.0);
        Self { old_seat: old.seat.0, old_issued_ms, new_seat: new.seat.0, new_issued_ms }
    }

    /// The old ticket and the new one.
    pub(crate) fn tickets(self) -> [TicketId; 2] {
        [(self.old_seat, self.old_issued_ms), (self.new_seat, self.new_issued_ms)]
            .map(|(seat, issued_ms)| TicketId { seat: SeatIndex(seat), issued_at: Timestamp(issued_ms) })
    }
}

impl DoorExtensions {
    pub(crate) fn is_empty(&self) -> bool {
        self.scans.is_empty() && self.scanners.is_empty() && self.replacements.is_empty()
    }
}
