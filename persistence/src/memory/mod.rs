//! A store in memory, for the simulation. It behaves as the PostgreSQL store does, and passes the same suite.
//!
//! ```text
//! node ──► MemoryStore ──► StoreLink (delays and loses calls) ──► MemoryDatabase, shared by all nodes
//! ```
//!
//! Each subject has a file with its tables and its trait. A call runs at once under one lock, so it is atomic. There is no
//! rollback: a write checks everything before it changes anything. All maps are ordered, so that a simulation repeats.

mod absent;
mod admin_changes;
mod admin_log;
mod calls;
mod catalog;
mod cluster;
mod differences;
mod jobs;
mod link;
mod members;
mod pages;
mod payments;
mod ticket_keys;
mod waiting_rooms;

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64};

use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;

use crate::admin_log::AdminCallRow;
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, JobId, OrderId, PerformanceId, UnixMillis};
use crate::base::options::StoreOptions;
use crate::clock::ClockStore;
use crate::differences::DifferenceRow;
use crate::jobs::JobRow;
use crate::members::MemberRow;
use crate::orders::OrderRow;
use crate::store::Store;
use crate::ticket_keys::TicketKeyRow;

pub use self::link::{Delivery, LateWrite, StoreCall, StoreLink};

/// Everything that the database stores, by subject.
#[derive(Clone, Default)]
struct Tables {
    cluster: cluster::ClusterTables,
    orders: BTreeMap<(PerformanceId, OrderId), OrderRow>,
    performance_changes: BTreeMap<PerformanceId, Bytes>,
    catalog: catalog::CatalogTables,
    change_requests: admin_changes::ChangeRequests,
    payments: payments::PaymentTables,
    /// By payment key.
    differences: BTreeMap<Box<str>, DifferenceRow>,
    rooms: waiting_rooms::RoomTables,
    members: BTreeMap<BuyerId, MemberRow>,
    jobs: BTreeMap<JobId, JobRow>,
    ticket_keys: BTreeMap<u8, TicketKeyRow>,
    admin_calls: BTreeMap<u64, AdminCallRow>,
}

/// A database in memory. Clones share the tables.
#[derive(Clone)]
pub struct MemoryDatabase {
    tables: Arc<Mutex<Tables>>,
    clock: Arc<dyn Fn() -> UnixMillis + Send + Sync>,
}

/// All tables of a [`MemoryDatabase`] at one moment, as an asynchronous standby has them.
#[derive(Clone)]
pub struct DatabaseCopy(Tables);

/// One client's connections to a [`MemoryDatabase`].
struct MemoryStore {
    database: MemoryDatabase,
    link: Option<Arc<dyn StoreLink>>,
    options: StoreOptions,
    is_closed: AtomicBool,
    /// How many late writes the link has taken from this client.
    late_writes: AtomicU64,
    /// Late writes up to this number no longer run.
    late_writes_ended: Arc<AtomicU64>,
}

impl MemoryDatabase {
    /// An empty database with the given clock.
    #[must_use]
    pub fn new(clock: Arc<dyn Fn() -> UnixMillis + Send + Sync>) -> Self {
        Self { tables: Arc::default(), clock }
    }

    /// A store whose calls pass through `link`.
    #[must_use]
    pub fn connect(&self, link: Arc<dyn StoreLink>, options: &StoreOptions) -> Arc<dyn Store> {
        self.open(Some(link), options.clone())
    }

    /// A store whose calls are answered at once.
    #[must_use]
    pub fn connect_directly(&self) -> Arc<dyn Store> {
        self.open(None, StoreOptions::default())
    }

    /// Copies all tables.
    #[must_use]
    pub fn copy(&self) -> DatabaseCopy {
        DatabaseCopy(self.tables.lock().clone())
    }

    /// Replaces all tables with the copy, as a failover to a standby that missed the last commits does.
    pub fn fail_over(&self, copy: DatabaseCopy) {
        *self.tables.lock() = copy.0;
    }

    fn open(&self, link: Option<Arc<dyn StoreLink>>, options: StoreOptions) -> Arc<dyn Store> {
        let _store = Arc::new(MemoryStore {
            database: self.clone(),
            link,
            options,
            is_closed: AtomicBool::new(false),
            late_writes: AtomicU64::new(0),
            late_writes_ended: Arc::default(),
        });
        unreachable!("journal wires this once every trait is there")
    }
}

impl fmt::Debug for MemoryStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MemoryStore").finish_non_exhaustive()
    }
}

#[async_trait]
impl ClockStore for MemoryStore {
    async fn now(&self) -> Result<UnixMillis, StoreError> {
        self.read("now", |_, now| Ok(now)).await
    }
}
