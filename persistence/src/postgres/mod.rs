//! The store of a cluster.
//!
//! ```text
//! append, claim, join, create ─► writers ───┐
//! changes of owner ────────────► transfers ─┤
//! logs of waiting rooms ───────► rooms ─────┤
//! members, coupons, jobs, pins ► workers ───┼─► PostgreSQL
//! the cluster's view ──────────► leases ────┤
//! this node's lease and lock ──► renewals ──┤
//! everything else, all reading ► readers ───┘
//! ```
//!
//! It needs connections of its own: directly, or through a pooler in session mode.

pub(crate) mod address;
mod append;
mod columns;
mod commits;
mod errors;
mod import_lock;
mod indexes;
mod lanes;
mod migration;
pub(crate) mod open;
mod pooler;
mod session;
mod snapshots;
mod upgrade;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use async_trait::async_trait;

use self::lanes::Lanes;
use self::session::Role;
use crate::base::columns::unsigned;
use crate::base::error::{AppendError, Cause, OpenError, StoreError};
use crate::base::ids::{Bucket, Epoch, Incarnation, PerformanceId, RoomLogId, Sequence, UnixMillis};
use crate::base::options::{StoreOptions, whole_ms};
use crate::base::wait::{answer_within, run};
use crate::catalog::AwakePerformances;
use crate::clock::ClockStore;
use crate::journal::JournalStore;
use crate::journal::batch::{AppendBatch, JournalRecord, SnapshotRow};
use crate::journal::hashes::StateHash;
use crate::journal::plan::{Plan, check_snapshot};
use crate::journal::queries::postgres as queries;
use crate::store::Store;
use crate::waiting_rooms::RoomBatch;
use crate::waiting_rooms::queries::{RoomAppend, postgres as rooms};

/// Connections for the leases of other nodes and the view of the cluster. Their own, so that no failover waits for an append or an import.
const LEASE_CONNECTIONS: usize = 2;

/// Connections for changes of owner: while one is under way its performances answer nobody, so none waits for an append.
const TRANSFER_CONNECTIONS: usize = 2;

/// Connections for the logs of waiting rooms, so that a crowd that enters delays no commit of a sale.
const ROOM_CONNECTIONS: usize = 2;

/// A [`Store`] in a PostgreSQL database.
#[derive(derive_more::Debug)]
#[debug("PostgresStore {{ .. }}")] // Without the address, which may hold a password.
pub struct PostgresStore {
    pub(crate) options: StoreOptions,
    pub(crate) writers: Lanes,
    pub(crate) transfers: Lanes,
    rooms: Lanes,
    pub(crate) readers: Lanes,
    pub(crate) workers: Lanes,
    pub(crate) leases: Lanes,
    /// One connection, which holds the lock of this run.
    pub(crate) renewals: Lanes,
    /// The highest count that any connection has seen.
    promotions: Arc<AtomicU64>,
    /// Part of the marks of all rows. Only older releases changed it, on a server with lower transaction ids.
    commit_era: u64,
}

/// Runs a call on a connection of the given lanes. A macro, since a closure that lends a connection to a future cannot
/// say that the future may move between threads.
macro_rules! on {
    ($store:ident.$lanes:ident, |$connection:ident| $call:expr) => {
        on!($store.$lanes, $store.options.call_timeout, |$connection| $call)
    };
    ($store:ident.$lanes:ident, $limit:expr, |$connection:ident| $call:expr) => {{
        let unavailable = |source| StoreError::Unavailable { source };
        let mut lane = $store.$lanes.acquire().await.map_err(unavailable)?;
        let $connection = lane.connection().map_err(unavailable)?;
        let answered: Result<Result<_, StoreError>, _> =
            $crate::base::wait::answer_within($limit, $call).await;
        lane.settle(answered.map_err(unavailable).flatten())
    }};
}

pub(crate) use on;

/// Runs a fenced write. Out of time or out of sight, it may still be committed.
macro_rules! fenced {
    ($store:ident, |$connection:ident| $call:expr) => {
        fenced!($store.writers, |$connection| $call)
    };
    ($store:ident.$lanes:ident, |$connection:ident| $call:expr) => {{
        let unavailable = |source| AppendError::Unavailable { source };
        let mut lane = $store.$lanes.acquire().await.map_err(unavailable)?;
        let $connection = lane.connection().map_err(unavailable)?;
        let answered = answer_within($store.options.call_timeout, $call).await;
        lane.settle(answered.map_err(|source| AppendError::Unknown { source }).flatten())
    }};
}

use fenced;

impl PostgresStore {
    /// Opens the database and brings its schema up to date. Safe when several nodes do so at once.
    ///
    /// # Errors
    /// See [`OpenError`]; none of them shows the address, which may hold a password.
    pub async fn open(options: StoreOptions) -> Result<Self, OpenError> {
        options.validate()?;
        let address = address::read_address(&options.url)?;
        let commit_era = open::migrate(&address, &options).await?;
        let promotions = Arc::new(AtomicU64::new(0));
        let lanes =
            |role, count| Lanes::new(address.clone(), role, count, options.clone(), Arc::clone(&promotions));
        Ok(Self {
            writers: lanes(Role::Writer, options.lanes),
            transfers: lanes(Role::Writer, TRANSFER_CONNECTIONS),
            rooms: lanes(Role::Writer, ROOM_CONNECTIONS),
            readers: lanes(Role::Reader, options.readers),
            workers: lanes(Role::Worker, options.workers),
            leases: lanes(Role::Worker, LEASE_CONNECTIONS),
            renewals: lanes(Role::Worker, 1),
            options,
            promotions,
            commit_era,
        })
    }

    /// The server manages its own write-ahead log.
    pub(crate) async fn empty_log(&self) -> Result<(), StoreError> {
        Ok(())
    }

    pub(crate) async fn build_search_indexes(&self) -> Result<(), StoreError> {
        open::build_search_indexes(&self.options, &self.workers.address)
            .await
            .map_err(|source| StoreError::Unavailable { source })
    }

    pub(crate) async fn write_room_batch(
        &self,
        log: RoomLogId,
        owner: (Bucket, Epoch, Incarnation),
        batch: &RoomBatch,
    ) -> Result<(), AppendError> {
        // An earlier attempt may still wait for a standby, and would block this one.
        if !self.rooms.lost().is_empty()
            && let Err(StoreError::Unavailable { source }) = self.end_lost().await
        {
            return Err(AppendError::Unavailable { source });
        }
        let appended = fenced!(self.rooms, |connection| rooms::append_room_batch(
            connection,
            log,
            owner,
            batch,
            errors::append_error
        ))?;
        if appended == RoomAppend::Repeated {
            // The first attempt is committed on the primary, but a synchronous standby may not have it yet.
            if let Err(StoreError::Unavailable { source }) = self.confirm_commits().await {
                return Err(AppendError::Unknown { source });
            }
        }
        Ok(())
    }

    /// Sees to it that no statement whose answer was lost is committed from here on.
    pub(crate) async fn end_lost(&self) -> Result<(), StoreError> {
        for lanes in [&self.writers, &self.transfers, &self.rooms] {
            let lost = lanes.lost();
            if lost.is_empty() {
                continue;
            }
            let wait = self.options.lock_timeout;
            let left = on!(self.readers, |connection| session::end_backends(connection, &lost, wait))?;
            if left > 0 {
                return Err(StoreError::Unavailable {
                    source: Cause::TimedOut { waited_ms: whole_ms(wait) },
                });
            }
            lanes.forget_lost(&lost);
        }
        Ok(())
    }
}

#[async_trait]
impl ClockStore for PostgresStore {
    async fn now(&self) -> Result<UnixMillis, StoreError> {
        let query = sqlx::query_scalar(include_str!("../../sql/postgres/now.sql"));
        let now = run!(self.readers, query.fetch_one)?;
        Ok(UnixMillis(unsigned(now, "the clock")?))
    }
}

#[async_trait]
impl JournalStore for PostgresStore {
    async fn append(&self, batch: &AppendBatch) -> Result<(), AppendError> {
        let plan = Plan::of(batch)?;
        if plan.rows.is_empty() {
            return Ok(());
        }
        fenced!(self, |connection| append::append(connection, &plan))
    }

    async fn heads(
        &self,
        performances: &[PerformanceId],
    ) -> Result<Vec<(PerformanceId, Sequence)>, StoreError> {
        self.end_lost().await?;
        let asked = performances.iter().map(PerformanceId::as_str).collect();
        let heads = on!(self.readers, |connection| async {
            append::heads(connection, asked).await.map_err(StoreError::from)
        })?;
        Ok(performances.iter().cloned().zip(heads).collect())
    }

    async fn confirm_commits(&self) -> Result<(), StoreError> {
        // A call before this one may still wait for its standby: it would keep a server process for ever.
        self.end_lost().await?;
        let query = sqlx::query(include_str!("../../sql/postgres/confirm_commits.sql"));
        run!(self.writers, query.execute).map(drop)
    }

    fn promotions(&self) -> u64 {
        self.promotions.load(Ordering::Acquire)
    }

    async fn journal(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        limit: usize,
    ) -> Result<Vec<JournalRecord>, StoreError> {
        on!(self.readers, |connection| queries::journal(connection, performance, after, limit))
    }

    async fn put_snapshot(&self, snapshot: &SnapshotRow, writer: Incarnation) -> Result<(), AppendError> {
        check_snapshot(snapshot)?;
        self.write_snapshot(snapshot, writer).await
    }

    async fn state_hashes(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        last: Sequence,
    ) -> Result<Vec<(Sequence, StateHash)>, StoreError> {
        on!(self.readers, |connection| queries::state_hashes(connection, performance, after, last))
    }

    async fn latest_snapshot(&self, performance: &PerformanceId) -> Result<Option<SnapshotRow>, StoreError> {
        self.read_snapshot(performance).await
    }

    async fn awake_performances(
        &self,
        buckets: &[Bucket],
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<AwakePerformances, StoreError> {
        on!(self.readers, |connection| queries::awake_performances(connection, buckets, after, limit))
    }
}

#[async_trait]
impl Store for PostgresStore {
    async fn close(&self) {
        self.writers.close(self.options.lanes).await;
        self.transfers.close(TRANSFER_CONNECTIONS).await;
        self.rooms.close(ROOM_CONNECTIONS).await;
        self.workers.close(self.options.workers).await;
        self.leases.close(LEASE_CONNECTIONS).await;
        self.renewals.close(1).await;
        self.readers.close(self.options.readers).await;
    }
}
