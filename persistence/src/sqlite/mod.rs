//! The store of one machine: a file, and one connection that does everything.
//!
//! One connection, because the file is locked exclusively. Reads share it with the appends, so each of them is short:
//! a long journal is read in chunks, and an append may come in between two.

mod admin_changes;
mod append;
mod cluster;
mod commits;
mod connection;
mod differences;
mod erasures;
mod errors;
mod open;
mod payments;
mod people;
mod receivers;
mod seals;
mod shows;
mod snapshots;

use std::path::{Path, PathBuf};

use async_trait::async_trait;

use crate::admin_calls::AdminCallRow;
use crate::admin_change_queries::sqlite::create_performance_at_venue;
use crate::batch::{
    AppendBatch, DamagedOrder, JournalRecord, OrderCursor, OrderFilter, OrderPage, OrderRow, SnapshotRow,
};
use crate::catalog::{
    AwakePerformances, CancellationRow, CreateOutcome, NewPerformance, NewVenue, PerformanceChangesRow,
    PerformanceRow, VenueRow,
};
use crate::error::{AppendError, OpenError, StoreError};
use crate::hashes::StateHash;
use crate::ids::{Bucket, Incarnation, OrderId, PerformanceId, Sequence, UnixMillis, VenueId};
use crate::options::StoreOptions;
use crate::plan::Plan;
use crate::queries::{sqlite as queries, store_error};
use crate::rows;
use crate::store::{PAGE_ROWS_MAX, Store};
use crate::wait::answer_within;

use self::connection::SharedConnection;

/// About how many entries of a journal are read before others get the connection.
const JOURNAL_CHUNK_ENTRIES: usize = 512;

/// A [`Store`] in one SQLite file.
#[derive(Debug)]
pub struct SqliteStore {
    file: PathBuf,
    options: StoreOptions,
    connection: SharedConnection,
}

/// Runs a call on the connection. A macro, because a closure that lends the connection to a future cannot say that the
/// future may move between threads.
macro_rules! on {
    ($store:ident, |$connection:ident| $call:expr) => {
        on!($store, $store.options.call_timeout, |$connection| $call)
    };
    ($store:ident, $limit:expr, |$connection:ident| $call:expr) => {{
        let unavailable = |source| StoreError::Unavailable { source };
        let mut borrowed = $store.connection.acquire(&$store.options).await.map_err(unavailable)?;
        let $connection = borrowed.connection();
        let answered = $crate::wait::answer_within($limit, $call).await;
        borrowed.settle(answered).await.map_err(unavailable).flatten()
    }};
}

use on;

/// Runs a fenced write. After a timeout it may still be committed.
macro_rules! fenced {
    ($store:ident, |$connection:ident| $call:expr) => {{
        let unavailable = |source| AppendError::Unavailable { source };
        let mut borrowed = $store.connection.acquire(&$store.options).await.map_err(unavailable)?;
        let $connection = borrowed.connection();
        let answered = answer_within($store.options.call_timeout, $call).await;
        borrowed.settle(answered).await.map_err(|source| AppendError::Unknown { source }).flatten()
    }};
}

impl SqliteStore {
    /// Opens the file, or creates it, for this process alone.
    ///
    /// # Errors
    /// [`OpenError::InUse`] at once when another process has it; see [`OpenError`] for the rest.
    pub async fn open(file: impl AsRef<Path>, options: StoreOptions) -> Result<Self, OpenError> {
        options.validate()?;
        let file = file.as_ref().to_owned();
        let connection = SharedConnection::new(open::open(&file, options.form_max).await?).await;
        let connection = connection.map_err(|error| OpenError::Unavailable { source: error.into() })?;
        Ok(Self { file, options, connection })
    }
}

#[async_trait]
impl Store for SqliteStore {
    async fn now(&self) -> Result<UnixMillis, StoreError> {
        let query = sqlx::query_scalar(include_str!("../../sql/sqlite/now.sql"));
        let now = on!(self, |connection| async { query.fetch_one(connection).await.map_err(store_error) })?;
        Ok(UnixMillis(rows::unsigned(now, "the clock")?))
    }

    async fn create_venue(&self, venue: &NewVenue) -> Result<CreateOutcome<VenueRow>, StoreError> {
        on!(self, |connection| queries::create_venue(connection, venue))
    }

    async fn venue(&self, id: &VenueId) -> Result<Option<VenueRow>, StoreError> {
        on!(self, |connection| queries::venue(connection, id))
    }

    async fn put_venue_summary(&self, id: &VenueId, body: &[u8]) -> Result<(), StoreError> {
        on!(self, |connection| queries::put_venue_summary(connection, id, body))
    }

    async fn venue_summary(&self, id: &VenueId) -> Result<Option<Vec<u8>>, StoreError> {
        on!(self, |connection| queries::venue_summary(connection, id))
    }

    async fn list_venues(&self, after: Option<&VenueId>, limit: usize) -> Result<Vec<VenueId>, StoreError> {
        on!(self, |connection| queries::list_venues(connection, after, limit))
    }

    async fn create_performance(
        &self,
        performance: &NewPerformance,
    ) -> Result<CreateOutcome<PerformanceRow>, StoreError> {
        on!(self, |connection| create_performance_at_venue(connection, performance))
    }

    async fn performance(&self, id: &PerformanceId) -> Result<Option<PerformanceRow>, StoreError> {
        on!(self, |connection| queries::performance(connection, id))
    }

    async fn list_performances(
        &self,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceRow>, StoreError> {
        on!(self, |connection| queries::list_performances(connection, after, limit))
    }

    async fn awake_performances(
        &self,
        buckets: &[Bucket],
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<AwakePerformances, StoreError> {
        on!(self, |connection| queries::awake_performances(connection, buckets, after, limit))
    }

    async fn note_cancellation(&self, row: &CancellationRow) -> Result<(), StoreError> {
        on!(self, |connection| queries::note_cancellation(connection, row))
    }

    async fn cancellations(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<CancellationRow>, StoreError> {
        on!(self, |connection| queries::cancellations(connection, first, last))
    }

    async fn performance_changes(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<PerformanceChangesRow>, StoreError> {
        on!(self, |connection| queries::performance_changes(connection, first, last))
    }

    async fn add_admin_call(&self, call: &AdminCallRow) -> Result<(), StoreError> {
        on!(self, |connection| queries::add_admin_call(connection, call))
    }

    async fn list_admin_calls(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<(u64, AdminCallRow)>, StoreError> {
        on!(self, |connection| queries::list_admin_calls(connection, before, limit))
    }

    async fn append(&self, batch: &AppendBatch) -> Result<(), AppendError> {
        let plan = Plan::of(batch)?;
        if plan.rows.is_empty() {
            return Ok(());
        }
        fenced!(self, |connection| append::append(connection, &plan))
    }

    /// An append out of time holds the connection's thread until it is decided, so the answer comes after it.
    async fn heads(
        &self,
        performances: &[PerformanceId],
    ) -> Result<Vec<(PerformanceId, Sequence)>, StoreError> {
        let asked = performances.iter().map(PerformanceId::as_str).collect();
        let heads =
            on!(self, |connection| async { append::heads(connection, asked).await.map_err(store_error) })?;
        Ok(performances.iter().cloned().zip(heads.into_iter().map(|(head, _)| head)).collect())
    }

    /// Nothing to do: what can be read is in the file.
    async fn confirm_commits(&self) -> Result<(), StoreError> {
        Ok(())
    }

    async fn journal(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        limit: usize,
    ) -> Result<Vec<JournalRecord>, StoreError> {
        let limit = limit.min(PAGE_ROWS_MAX);
        let mut records: Vec<JournalRecord> = Vec::new();
        while records.len() < limit {
            let after = records.last().map_or(after, |record| record.sequence);
            let chunk_entries = JOURNAL_CHUNK_ENTRIES.min(limit - records.len());
            let chunk =
                on!(self, |connection| queries::journal(connection, performance, after, chunk_entries))?;
            let is_last = chunk.len() < chunk_entries;
            records.extend(chunk);
            if is_last {
                break;
            }
        }
        Ok(records)
    }

    async fn put_snapshot(&self, snapshot: &SnapshotRow, writer: Incarnation) -> Result<(), AppendError> {
        fenced!(self, |connection| snapshots::put(connection, snapshot, writer))
    }

    async fn state_hashes(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        last: Sequence,
    ) -> Result<Vec<(Sequence, StateHash)>, StoreError> {
        on!(self, |connection| queries::state_hashes(connection, performance, after, last))
    }

    async fn latest_snapshot(&self, performance: &PerformanceId) -> Result<Option<SnapshotRow>, StoreError> {
        on!(self, |connection| queries::latest_snapshot(connection, performance))
    }

    async fn order(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<OrderRow>, StoreError> {
        on!(self, |connection| queries::order(connection, performance, order))
    }

    async fn changed_orders(
        &self,
        of: Option<&PerformanceId>,
        since: UnixMillis,
        after: Option<&(PerformanceId, OrderId)>,
        limit: usize,
    ) -> Result<Vec<Result<OrderRow, DamagedOrder>>, StoreError> {
        on!(self, |connection| queries::changed_orders(connection, of, since, after, limit))
    }

    async fn list_orders(
        &self,
        filter: &OrderFilter,
        after: Option<&OrderCursor>,
        limit: usize,
    ) -> Result<OrderPage, StoreError> {
        on!(self, |connection| queries::list_orders(connection, filter, after, limit))
    }

    async fn close(&self) {
        if let Err(error) = self.connection.close().await {
            tracing::warn!(%error, file = %self.file.display(), "closing the store failed");
        }
    }
}
