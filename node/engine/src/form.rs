//! The forms that entries and snapshots have had.

use serde::{Deserialize, Serialize};

/// How an entry or a snapshot is written: its first byte.
///
/// New entries have the newest form. A journal keeps its older entries, and [`crate::evolve`] does for each of them
/// exactly what the release that wrote it did. `docs/internals/formats.md` tells how an entry gets something new.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Form(u8);

impl Form {
    /// Before callers, outages of the store and charges by place.
    pub const V2: Self = Self(2);
    pub const V3: Self = Self(3);
    pub const V4: Self = Self(4);
    pub const V5: Self = Self(5);
    pub const V6: Self = Self(6);
    pub const V7: Self = Self(7);
    pub const V8: Self = Self(8);
    /// The body of format 8, and an optional extension: see `extension.rs`.
    pub const V9: Self = Self(9);
    /// As format 9, with further tags. Scans, scanners and the records of waiting rooms have extensions too.
    pub const V10: Self = Self(10);
    /// As format 10, with further tags.
    pub const V11: Self = Self(11);
    /// As format 11, with further tags.
    pub const V12: Self = Self(12);

    /// The oldest that a journal can have.
    pub const OLDEST: Self = Self::V2;
    /// The oldest that a snapshot can have. It has room for all that older entries say.
    pub const OLDEST_SNAPSHOT: Self = Self::V5;
    /// The form of every new entry.
    pub const NEWEST: Self = Self::V12;

    /// The form of this number, if this program reads it.
    #[must_use]
    pub fn new(number: u8) -> Option<Self> {
        Some(Self(number)).filter(|form| (Self::OLDEST..=Self::NEWEST).contains(form))
    }

    #[must_use]
    pub const fn number(self) -> u8 {
        self.0
    }
}
