//! The trait that the node is written against.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::admin_calls::AdminCallRow;
use crate::admin_changes::AdminChangeStore;
use crate::batch::{
    AppendBatch, DamagedOrder, JournalRecord, OrderCursor, OrderFilter, OrderPage, OrderRow, SnapshotRow,
};
use crate::catalog::{
    AwakePerformances, CancellationRow, CreateOutcome, NewPerformance, NewVenue, PerformanceChangesRow,
    PerformanceRow, VenueRow,
};
use crate::cluster::ClusterStore;
use crate::commits::CommitStore;
use crate::coupons::CouponStore;
use crate::differences::DifferenceStore;
use crate::erasures::ErasureStore;
use crate::error::{AppendError, StoreError};
use crate::hashes::StateHash;
use crate::ids::{Bucket, Incarnation, OrderId, PerformanceId, Sequence, UnixMillis, VenueId};
use crate::jobs::JobStore;
use crate::members::MemberStore;
use crate::payments::PaymentStore;
use crate::receivers::ReceiverStore;
use crate::seals::SealStore;
use crate::shows::ShowStore;

/// The most rows of one page: a larger limit is cut to it.
pub const PAGE_ROWS_MAX: usize = 10_000;

/// The truth that everything else is derived from.
///
/// Every call ends within the time-outs of [`StoreOptions`](crate::StoreOptions), also when the database hangs.
/// Dropping a call's future is allowed; a write dropped so may or may not have happened.
#[async_trait]
pub trait Store:
    MemberStore
    + CouponStore
    + JobStore
    + PaymentStore
    + DifferenceStore
    + AdminChangeStore
    + ClusterStore
    + SealStore
    + CommitStore
    + ErasureStore
    + ShowStore
    + ReceiverStore
    + Send
    + Sync
    + Debug
{
    /// The database's clock.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn now(&self) -> Result<UnixMillis, StoreError>;

    /// Creates a venue, once per request id (I8).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request id. [`StoreError::Invalid`].
    async fn create_venue(&self, venue: &NewVenue) -> Result<CreateOutcome<VenueRow>, StoreError>;

    /// The venue of that name.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn venue(&self, id: &VenueId) -> Result<Option<VenueRow>, StoreError>;

    /// Keeps what lists tell of a venue, in place of an earlier summary. It is opaque to the store.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]. [`StoreError::Invalid`] when the venue does not exist.
    async fn put_venue_summary(&self, id: &VenueId, body: &[u8]) -> Result<(), StoreError>;

    /// The summary of a venue, if one was kept.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn venue_summary(&self, id: &VenueId) -> Result<Option<Vec<u8>>, StoreError>;

    /// Up to `limit` venues by id, those after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_venues(&self, after: Option<&VenueId>, limit: usize) -> Result<Vec<VenueId>, StoreError>;

    /// Creates a performance, once per request id (I8).
    ///
    /// # Errors
    /// [`StoreError::Invalid`] when its venue does not exist, or was deleted; otherwise as [`Store::create_venue`].
    async fn create_performance(
        &self,
        performance: &NewPerformance,
    ) -> Result<CreateOutcome<PerformanceRow>, StoreError>;

    /// The performance of that name.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn performance(&self, id: &PerformanceId) -> Result<Option<PerformanceRow>, StoreError>;

    /// Up to `limit` performances by id, those after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_performances(
        &self,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceRow>, StoreError>;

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

    /// Notes that a performance was cancelled. What was noted first stays.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn note_cancellation(&self, row: &CancellationRow) -> Result<(), StoreError>;

    /// Those of the performances from `first` to `last` that were cancelled, by id, at most [`PAGE_ROWS_MAX`].
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn cancellations(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<CancellationRow>, StoreError>;

    /// What has changed of the performances from `first` to `last` since they were created, by id, at most [`PAGE_ROWS_MAX`]. It is
    /// written by [`Store::append`].
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn performance_changes(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<PerformanceChangesRow>, StoreError>;

    /// Records what an administrator has changed.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be there.
    async fn add_admin_call(&self, call: &AdminCallRow) -> Result<(), StoreError>;

    /// Up to `limit` of these records with their numbers, the latest first, those before the given number.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_admin_calls(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<(u64, AdminCallRow)>, StoreError>;

    /// The group commit: all of the batch, under the fence, or nothing.
    ///
    /// Batches of different performances may be in flight at once. Two of the same performance must not: the second
    /// is a conflict until the first is committed.
    ///
    /// # Errors
    /// See [`AppendError`]; after [`AppendError::Unknown`], call [`Store::heads`] before anything else.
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
    /// call is as durable as what [`Store::append`] has acknowledged: an append that was cut off while it waited for a
    /// synchronous standby can be read although no standby has it.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: nothing is known; ask again.
    async fn confirm_commits(&self) -> Result<(), StoreError>;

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

    /// The latest state of an order.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn order(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<OrderRow>, StoreError>;

    /// Up to `limit` orders, those behind the cursor. Where they are in a list never changes: pages have every order once that there was
    /// when the first of them was read.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_orders(
        &self,
        filter: &OrderFilter,
        after: Option<&OrderCursor>,
        limit: usize,
    ) -> Result<OrderPage, StoreError>;

    /// Up to `limit` orders, of one performance or of all, that changed at `since` or later, by performance and number, those behind `after`. A damaged one does not
    /// keep the others from being listed.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn changed_orders(
        &self,
        of: Option<&PerformanceId>,
        since: UnixMillis,
        after: Option<&(PerformanceId, OrderId)>,
        limit: usize,
    ) -> Result<Vec<Result<OrderRow, DamagedOrder>>, StoreError>;

    /// Closes the connections, after the calls that are under way. Calls after it are refused.
    async fn close(&self);
}
