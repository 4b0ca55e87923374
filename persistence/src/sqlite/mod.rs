//! The store of one machine: a file, and one connection that does everything.
//!
//! One connection, because the file is locked exclusively. Reads share it with the appends, so each of them is short:
//! a long journal is read in chunks, and an append may come in between two.

mod append;
mod commits;
mod connection;
mod copy;
mod errors;
pub(crate) mod open;
mod privacy;
mod snapshots;

use std::path::{Path, PathBuf};

use async_trait::async_trait;

use crate::base::columns::{PAGE_ROWS_MAX, unsigned};
use crate::base::error::{AppendError, OpenError, StoreError};
use crate::base::ids::{Bucket, Epoch, Incarnation, PerformanceId, RoomLogId, Sequence, UnixMillis};
use crate::base::options::StoreOptions;
use crate::base::wait::{answer_within, run};
use crate::catalog::AwakePerformances;
use crate::clock::ClockStore;
use crate::journal::JournalStore;
use crate::journal::batch::{AppendBatch, JournalRecord, SnapshotRow};
use crate::journal::hashes::StateHash;
use crate::journal::plan::Plan;
use crate::journal::queries::sqlite as queries;
use crate::members::ImportTurn;
use crate::store::Store;
use crate::waiting_rooms::RoomBatch;
use crate::waiting_rooms::queries::sqlite as rooms;

use self::connection::SharedConnection;

/// About how many entries of a journal are read before others get the connection.
const JOURNAL_CHUNK_ENTRIES: usize = 512;

/// A [`Store`] in one SQLite file.
#[derive(Debug)]
pub struct SqliteStore {
    file: PathBuf,
    pub(crate) options: StoreOptions,
    pub(crate) connection: SharedConnection,
}

/// Runs a call on the connection. A macro, because a closure that lends the connection to a future cannot say that the
/// future may move between threads.
macro_rules! on {
    // Code for both stores names the connections that PostgreSQL uses for the call.
    ($store:ident.$lanes:ident, |$connection:ident| $call:expr) => {
        on!($store, |$connection| $call)
    };
    ($store:ident, |$connection:ident| $call:expr) => {
        on!($store.connection, $store.options.call_timeout, |$connection| $call)
    };
    ($store:ident.$lanes:ident, $limit:expr, |$connection:ident| $call:expr) => {{
        let unavailable = |source| StoreError::Unavailable { source };
        let mut borrowed = $store.connection.acquire(&$store.options).await.map_err(unavailable)?;
        let $connection = borrowed.connection();
        let answered: Result<Result<_, StoreError>, _> =
            $crate::base::wait::answer_within($limit, $call).await;
        borrowed.settle(answered).await.map_err(unavailable).flatten()
    }};
}

pub(crate) use on;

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
        let connection = SharedConnection::new(open::open(&file).await?).await;
        let connection = connection.map_err(|error| OpenError::Unavailable { source: error.into() })?;
        Ok(Self { file, options, connection })
    }

    /// The write-ahead log has the pages as they were, until others are written over them.
    pub(crate) async fn empty_log(&self) -> Result<(), StoreError> {
        let query = sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)");
        run!(self.workers, query.execute).map(drop)
    }

    /// A file has one node.
    pub(crate) async fn take_import_lock(&self) -> Result<ImportTurn, StoreError> {
        Ok(Box::new(()))
    }

    /// FTS5 is filled together with its table, so nothing is left to build.
    pub(crate) async fn build_search_indexes(&self) -> Result<(), StoreError> {
        Ok(())
    }

    pub(crate) async fn write_room_batch(
        &self,
        log: RoomLogId,
        owner: (Bucket, Epoch, Incarnation),
        batch: &RoomBatch,
    ) -> Result<(), AppendError> {
        // The statement includes its commit.
        fenced!(self, |connection| rooms::append_room_batch(connection, log, owner, batch, errors::at_commit))
            .map(drop)
    }

    /// Nothing to do: the only connection finishes a lost statement before it runs the next one.
    pub(crate) async fn end_lost(&self) -> Result<(), StoreError> {
        Ok(())
    }
}

#[async_trait]
impl ClockStore for SqliteStore {
    async fn now(&self) -> Result<UnixMillis, StoreError> {
        let query = sqlx::query_scalar(include_str!("../../sql/sqlite/now.sql"));
        let now = run!(self.readers, query.fetch_one)?;
        Ok(UnixMillis(unsigned(now, "the clock")?))
    }
}

#[async_trait]
impl JournalStore for SqliteStore {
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
        let heads = on!(self, |connection| async {
            append::heads(connection, asked).await.map_err(StoreError::from)
        })?;
        Ok(performances.iter().cloned().zip(heads.into_iter().map(|(head, _)| head)).collect())
    }

    /// Nothing to do: what can be read is in the file.
    async fn confirm_commits(&self) -> Result<(), StoreError> {
        Ok(())
    }

    fn promotions(&self) -> u64 {
        0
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

    async fn awake_performances(
        &self,
        buckets: &[Bucket],
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<AwakePerformances, StoreError> {
        on!(self, |connection| queries::awake_performances(connection, buckets, after, limit))
    }
}

#[async_trait]
impl Store for SqliteStore {
    async fn close(&self) {
        if let Err(error) = self.connection.close().await {
            tracing::warn!(%error, file = %self.file.display(), "closing the store failed");
        }
    }
}
