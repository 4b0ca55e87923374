//! The store of one machine: a file, and one connection that does everything.
//!
//! One connection, because the file is locked exclusively. Reads share it with the appends, so each of them is short:
//! a long journal is read in chunks, and an append may come in between two.

mod admin_changes;
mod append;
mod cluster;
mod commits;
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

use std::future::Future;
use std::path::{Path, PathBuf};

use async_trait::async_trait;
use sqlx::{Connection, SqliteConnection};
use tokio::sync::{MappedMutexGuard, Mutex, MutexGuard};

use crate::admin_calls::AdminCallRow;
use crate::admin_change_queries::sqlite::create_performance_at_venue;
use crate::batch::{
    AppendBatch, DamagedOrder, JournalRecord, OrderCursor, OrderFilter, OrderPage, OrderRow, SnapshotRow,
};
use crate::catalog::{
    AwakePerformances, CancellationRow, CreateOutcome, NewPerformance, NewVenue, PerformanceChangesRow,
    PerformanceRow, VenueRow,
};
use crate::error::{AppendError, Cause, OpenError, StoreError};
use crate::hashes::StateHash;
use crate::ids::{Bucket, Incarnation, OrderId, PerformanceId, Sequence, UnixMillis, VenueId};
use crate::options::StoreOptions;
use crate::plan::Plan;
use crate::queries::{sqlite as queries, store_error};
use crate::rows;
use crate::store::{PAGE_ROWS_MAX, Store};
use crate::wait::{answer_within, free_within};

/// About how many entries of a journal are read before others get the connection.
const JOURNAL_CHUNK_ENTRIES: usize = 512;

/// A [`Store`] in one SQLite file.
#[derive(Debug)]
pub struct SqliteStore {
    file: PathBuf,
    options: StoreOptions,
    /// Fair, so that an append waits for one read at most. None once closed.
    connection: Mutex<Option<SqliteConnection>>,
}

impl SqliteStore {
    /// Opens the file, or creates it, for this process alone.
    ///
    /// # Errors
    /// [`OpenError::InUse`] at once when another process has it; see [`OpenError`] for the rest.
    pub async fn open(file: impl AsRef<Path>, options: StoreOptions) -> Result<Self, OpenError> {
        options.validate()?;
        let file = file.as_ref().to_owned();
        let connection = Mutex::new(Some(open::open(&file, options.form_max).await?));
        Ok(Self { file, options, connection })
    }

    async fn connection(&self) -> Result<MappedMutexGuard<'_, SqliteConnection>, Cause> {
        let guard = free_within(self.options.acquire_timeout, self.connection.lock()).await?;
        MutexGuard::try_map(guard, Option::as_mut).map_err(|_| Cause::Closed)
    }

    async fn reader(&self) -> Result<MappedMutexGuard<'_, SqliteConnection>, StoreError> {
        self.connection().await.map_err(|source| StoreError::Unavailable { source })
    }

    async fn writer(&self) -> Result<MappedMutexGuard<'_, SqliteConnection>, AppendError> {
        self.connection().await.map_err(|source| AppendError::Unavailable { source })
    }

    async fn answer<T>(&self, call: impl Future<Output = Result<T, StoreError>>) -> Result<T, StoreError> {
        let answered = answer_within(self.options.call_timeout, call).await;
        answered.map_err(|source| StoreError::Unavailable { source })?
    }

    /// Out of time while it runs, a write may still be committed.
    async fn outcome(&self, write: impl Future<Output = Result<(), AppendError>>) -> Result<(), AppendError> {
        let answered = answer_within(self.options.call_timeout, write).await;
        answered.map_err(|source| AppendError::Unknown { source })?
    }
}

#[async_trait]
impl Store for SqliteStore {
    async fn now(&self) -> Result<UnixMillis, StoreError> {
        let mut connection = self.reader().await?;
        let query = sqlx::query_scalar(include_str!("../../sql/sqlite/now.sql"));
        let call = async { query.fetch_one(&mut *connection).await.map_err(store_error) };
        Ok(UnixMillis(rows::unsigned(self.answer(call).await?, "the clock")?))
    }

    async fn create_venue(&self, venue: &NewVenue) -> Result<CreateOutcome<VenueRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::create_venue(&mut connection, venue)).await
    }

    async fn venue(&self, id: &VenueId) -> Result<Option<VenueRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::venue(&mut connection, id)).await
    }

    async fn put_venue_summary(&self, id: &VenueId, body: &[u8]) -> Result<(), StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::put_venue_summary(&mut connection, id, body)).await
    }

    async fn venue_summary(&self, id: &VenueId) -> Result<Option<Vec<u8>>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::venue_summary(&mut connection, id)).await
    }

    async fn list_venues(&self, after: Option<&VenueId>, limit: usize) -> Result<Vec<VenueId>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::list_venues(&mut connection, after, limit)).await
    }

    async fn create_performance(
        &self,
        performance: &NewPerformance,
    ) -> Result<CreateOutcome<PerformanceRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(create_performance_at_venue(&mut connection, performance)).await
    }

    async fn performance(&self, id: &PerformanceId) -> Result<Option<PerformanceRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::performance(&mut connection, id)).await
    }

    async fn list_performances(
        &self,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::list_performances(&mut connection, after, limit)).await
    }

    async fn awake_performances(
        &self,
        buckets: &[Bucket],
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<AwakePerformances, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::awake_performances(&mut connection, buckets, after, limit)).await
    }

    async fn note_cancellation(&self, row: &CancellationRow) -> Result<(), StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::note_cancellation(&mut connection, row)).await
    }

    async fn cancellations(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<CancellationRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::cancellations(&mut connection, first, last)).await
    }

    async fn performance_changes(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<PerformanceChangesRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::performance_changes(&mut connection, first, last)).await
    }

    async fn add_admin_call(&self, call: &AdminCallRow) -> Result<(), StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::add_admin_call(&mut connection, call)).await
    }

    async fn list_admin_calls(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<(u64, AdminCallRow)>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::list_admin_calls(&mut connection, before, limit)).await
    }

    async fn append(&self, batch: &AppendBatch) -> Result<(), AppendError> {
        let plan = Plan::of(batch)?;
        if plan.rows.is_empty() {
            return Ok(());
        }
        let mut connection = self.writer().await?;
        self.outcome(append::append(&mut connection, &plan)).await
    }

    /// An append out of time holds the connection's thread until it is decided, so the answer comes after it.
    async fn heads(
        &self,
        performances: &[PerformanceId],
    ) -> Result<Vec<(PerformanceId, Sequence)>, StoreError> {
        let mut connection = self.reader().await?;
        let asked = performances.iter().map(PerformanceId::as_str).collect();
        let call = async { append::heads(&mut connection, asked).await.map_err(store_error) };
        let heads = self.answer(call).await?.into_iter().map(|(head, _)| head);
        Ok(performances.iter().cloned().zip(heads).collect())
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
            let mut connection = self.reader().await?;
            let call = queries::journal(&mut connection, performance, after, chunk_entries);
            let chunk = self.answer(call).await?;
            let is_last = chunk.len() < chunk_entries;
            records.extend(chunk);
            if is_last {
                break;
            }
        }
        Ok(records)
    }

    async fn put_snapshot(&self, snapshot: &SnapshotRow, writer: Incarnation) -> Result<(), AppendError> {
        let mut connection = self.writer().await?;
        self.outcome(snapshots::put(&mut connection, snapshot, writer)).await
    }

    async fn state_hashes(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        last: Sequence,
    ) -> Result<Vec<(Sequence, StateHash)>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::state_hashes(&mut connection, performance, after, last)).await
    }

    async fn latest_snapshot(&self, performance: &PerformanceId) -> Result<Option<SnapshotRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::latest_snapshot(&mut connection, performance)).await
    }

    async fn order(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<OrderRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::order(&mut connection, performance, order)).await
    }

    async fn changed_orders(
        &self,
        of: Option<&PerformanceId>,
        since: UnixMillis,
        after: Option<&(PerformanceId, OrderId)>,
        limit: usize,
    ) -> Result<Vec<Result<OrderRow, DamagedOrder>>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::changed_orders(&mut connection, of, since, after, limit)).await
    }

    async fn list_orders(
        &self,
        filter: &OrderFilter,
        after: Option<&OrderCursor>,
        limit: usize,
    ) -> Result<OrderPage, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::list_orders(&mut connection, filter, after, limit)).await
    }

    async fn close(&self) {
        // Waits for the call under way, and for the file's last checkpoint: both are bounded by the disk alone.
        if let Some(connection) = self.connection.lock().await.take()
            && let Err(error) = connection.close().await
        {
            tracing::warn!(%error, file = %self.file.display(), "closing the store failed");
        }
    }
}
