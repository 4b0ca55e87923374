//! Typed identifiers. All are local to one performance unless they say otherwise.

use std::fmt;

use compact_str::CompactString;
use serde::{Deserialize, Serialize};

/// Seats of an event.
pub type Seats = smallvec::SmallVec<SeatIndex, 4>;

macro_rules! number_id {
    ($(#[$doc:meta])* $name:ident($inner:ty)) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub struct $name(pub $inner);

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(formatter)
            }
        }
    };
}

number_id!(
    /// Dense index of a seat within its performance: `0..capacity`.
    SeatIndex(u32)
);
number_id!(
    /// A hold, numbered from 1 in the order of acceptance.
    HoldId(u64)
);
number_id!(
    /// An order, numbered from 1 in the order in which payments began.
    OrderId(u64)
);
number_id!(
    /// A refund of an order, numbered from 1 in the order in which refunds began.
    RefundId(u64)
);
number_id!(
    /// Position of an entry in the journal: 1, 2, 3, … without gaps.
    #[derive(Default)]
    Sequence(u64)
);
number_id!(
    /// Index into [`crate::Layout::categories`].
    CategoryIndex(u16)
);
number_id!(
    /// Index into [`crate::Layout::zones`].
    ZoneIndex(u16)
);
number_id!(
    /// Index into [`crate::Layout::rows`].
    RowIndex(u32)
);

impl SeatIndex {
    /// The index as a position in a slice of all seats.
    #[must_use]
    pub fn as_usize(self) -> usize {
        self.0 as usize
    }
}

/// The longest name of a buyer, in bytes.
pub const BUYER_BYTES_MAX: usize = 64;

/// Who buys: an opaque identifier that the frontend chose; 1..=[`BUYER_BYTES_MAX`] bytes, checked at the edge.
///
/// Up to 24 bytes need no allocation: a hold copies the name twice, and each look-up would have to follow a pointer to it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct BuyerId(pub CompactString);

impl BuyerId {
    /// Who has the seats that rest: a name that no buyer can have.
    #[must_use]
    pub fn nobody() -> Self {
        Self(CompactString::default())
    }

    #[must_use]
    pub fn is_nobody(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether it stands for somebody who was erased: the store makes aliases longer than any name that a buyer can have.
    #[must_use]
    pub fn is_alias(&self) -> bool {
        self.0.len() > BUYER_BYTES_MAX
    }
}

impl From<&str> for BuyerId {
    fn from(text: &str) -> Self {
        Self(text.into())
    }
}

/// The key that makes a retry harmless (I8): a UUID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RequestId(pub [u8; 16]);

/// A member grade such as `vip`, checked at the edge. A presale admits every spelling of its grades.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Grade(pub Box<str>);

impl AsRef<str> for Grade {
    fn as_ref(&self) -> &str {
        &self.0
    }
}
