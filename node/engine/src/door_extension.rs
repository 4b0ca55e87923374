//! Tagged fields of scans and scanners, from format 10 on. The body of a record stores these types by position, so their
//! extensions are collected in the extension of the entry or snapshot.

use std::collections::BTreeMap;

use prost::Message;
use serde::Serialize;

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
}

impl DoorExtensions {
    pub(crate) fn is_empty(&self) -> bool {
        self.scans.is_empty() && self.scanners.is_empty()
    }
}
