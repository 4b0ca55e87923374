//! Seals: once a day, one hash over the last rows of all journals. Whoever keeps it elsewhere sees a year later that nothing before it
//! was rewritten, not even by somebody who changed all rows of a journal, and their hashes, together.
//!
//! ```text
//! journals ──chains of their last rows──► heads ─┐
//!                             the seal before ───┴─► SHA-256 ──► the seal
//! ```

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, Sequence, UnixMillis};
use crate::journal::hashes::Hash;

/// Where a journal ends.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JournalHead {
    pub performance: PerformanceId,
    /// The last entry.
    pub last: Sequence,
    /// The hash over all rows up to it.
    pub chain: Hash,
}

/// The ends of some journals.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct JournalHeads {
    /// By performance.
    pub heads: Vec<JournalHead>,
    /// The last performance that was looked at; none if there was none.
    pub last: Option<PerformanceId>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Seal {
    /// From 1 on, without a gap.
    pub number: u64,
    pub sealed_at: UnixMillis,
    pub hash: Hash,
}

impl Seal {
    /// Seals the ends of journals. `before` is the last seal, if there is one.
    #[must_use]
    pub fn new(before: Option<&Self>, sealed_at: UnixMillis, heads: &[JournalHead]) -> Self {
        let number = before.map_or(1, |before| before.number + 1);
        let numbers = [number, sealed_at.0].map(u64::to_be_bytes).concat();
        let before = before.map_or(&[][..], |before| before.hash.as_bytes());
        Self { number, sealed_at, hash: Hash::of(&[&numbers, before, &encode_heads(heads)]) }
    }
}

/// The bytes that are stored and hashed.
pub(crate) fn encode_heads(heads: &[JournalHead]) -> Vec<u8> {
    let columns: Vec<(&str, u64, &[u8])> =
        heads.iter().map(|head| (head.performance.as_str(), head.last.0, head.chain.as_bytes())).collect();
    postcard::to_vec(&columns).expect("a vector takes texts and numbers")
}

/// None for bytes that are damaged.
pub(crate) fn decode_heads(bytes: &[u8]) -> Option<Vec<JournalHead>> {
    let columns: Vec<(String, u64, Vec<u8>)> = postcard::from_bytes(bytes).ok()?;
    let head = |(performance, last, chain): (String, u64, Vec<u8>)| JournalHead {
        performance: performance.into(),
        last: Sequence(last),
        chain: Hash::from_column(chain),
    };
    Some(columns.into_iter().map(head).collect())
}

#[async_trait]
pub trait SealStore: Debug + Send + Sync {
    /// Looks at up to `limit` performances by id, those after the given one (exclusive), and returns the ends of journals whose last
    /// entry was decided at `since` or later. Those of old forms have no hash, and are left out.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn journal_heads(
        &self,
        since: UnixMillis,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<JournalHeads, StoreError>;

    /// The hash over a journal up to this entry. None if no row ends with it, or if that is of an old form.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn journal_hash(
        &self,
        performance: &PerformanceId,
        last: Sequence,
    ) -> Result<Option<Hash>, StoreError>;

    /// Keeps a seal with what it is over. Returns false if there is one of that number already.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be there.
    async fn add_seal(&self, seal: &Seal, heads: &[JournalHead]) -> Result<bool, StoreError>;

    /// The seal with the highest number.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn last_seal(&self) -> Result<Option<Seal>, StoreError>;

    /// Up to `limit` seals by number, those after the given one (exclusive), each with what it is over.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn seals(&self, after: u64, limit: usize) -> Result<Vec<(Seal, Vec<JournalHead>)>, StoreError>;
}
