//! The journal of each performance: batches, their rows and hashes, and snapshots.

pub(crate) mod batch;
pub(crate) mod bodies;
pub(crate) mod coupon_changes;
#[cfg(any(test, feature = "fuzzing"))]
pub(crate) mod fuzz;
pub(crate) mod hashes;
pub(crate) mod names;
mod packing;
pub(crate) mod plan;
pub(crate) mod plan_seats;
pub(crate) mod queries;
pub(crate) mod rows;
mod snapshot_rows;

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::{AppendError, StoreError};
use crate::base::ids::{Bucket, Incarnation, PerformanceId, Sequence};
use crate::catalog::AwakePerformances;
use crate::journal::batch::{AppendBatch, JournalRecord, SnapshotRow};
use crate::journal::hashes::StateHash;

/// Journals and their snapshots.
#[async_trait]
pub trait JournalStore: Debug + Send + Sync {
    /// The group commit: all of the batch, under the fence, or nothing.
    ///
    /// Batches of different performances may be in flight at once. Two of the same performance must not: the second
    /// is a conflict until the first is committed.
    ///
    /// # Errors
    /// See [`AppendError`]; after [`AppendError::Unknown`], call [`JournalStore::heads`] before anything else.
    async fn append(&self, batch: &AppendBatch) -> Result<(), AppendError>;

    /// The last sequence of each performance, [`Sequence::NONE`] without a journal, in the order asked for.
    ///
    /// First ends every append of this store whose outcome is unknown, so that none of them commits after the answer.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn heads(
        &self,
        performances: &[PerformanceId],
    ) -> Result<Vec<(PerformanceId, Sequence)>, StoreError>;

    /// Writes something and waits for its commit as for that of an append. When it returns, all that could be read before the
    /// call is as durable as what [`JournalStore::append`] has acknowledged: an append that was cut off while it waited for a
    /// synchronous standby can be read although no standby has it.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: nothing is known; ask again.
    async fn confirm_commits(&self) -> Result<(), StoreError>;

    /// How many times a standby has been promoted, each of which may have lost commits. No call has read or written on a server
    /// before this count includes that server's promotion.
    fn promotions(&self) -> u64;

    /// The entries after the given place (exclusive), in order: less than `limit` only at the end of the journal, or before a gap that
    /// shows in their numbers. What was committed together is not parted, so they may be thousands more than `limit`.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn journal(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        limit: usize,
    ) -> Result<Vec<JournalRecord>, StoreError>;

    /// Keeps a snapshot that this run of a node has made, under the same fence as an append, and drops all but the newest two of
    /// the performance, or all others if it `rests`. One that is older than the newest is not kept, nor one whose last entry is not in
    /// the journal.
    ///
    /// # Errors
    /// See [`AppendError`]; it may be repeated after any of them but [`AppendError::Fenced`].
    async fn put_snapshot(&self, snapshot: &SnapshotRow, writer: Incarnation) -> Result<(), AppendError>;

    /// The hashes of a performance's state after entries of which a snapshot was made: those behind `after`, up to `last`.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn state_hashes(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        last: Sequence,
    ) -> Result<Vec<(Sequence, StateHash)>, StoreError>;

    /// The newest snapshot of a performance.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn latest_snapshot(&self, performance: &PerformanceId) -> Result<Option<SnapshotRow>, StoreError>;

    /// Looks at up to `limit` performances of these buckets by id, those after the given one (exclusive), and returns those that may
    /// have something due: their journal has an entry, and it is not the last one of a snapshot that `rests`.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn awake_performances(
        &self,
        buckets: &[Bucket],
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<AwakePerformances, StoreError>;
}
