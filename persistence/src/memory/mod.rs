//! A store in memory, for the simulation. It behaves as the PostgreSQL store does, and passes the same suite.
//!
//! ```text
//! node ──► MemoryStore ──► StoreLink (delays and loses calls) ──► MemoryDatabase, shared by all nodes
//! ```
//!
//! Each subject has a file with its tables and its trait. A call runs at once under one lock, so it is atomic. There is no
//! rollback: a write checks everything before it changes anything. All maps are ordered, so that a simulation repeats.

mod access_codes;
mod account_changes;
mod admin_changes;
mod admin_log;
mod api_keys;
mod ballots;
mod calls;
mod campaigns;
mod catalog;
mod cluster;
mod code_reservations;
mod commits;
mod contacts;
mod coupons;
mod differences;
mod erasures;
mod hall_claims;
mod jobs;
mod journal;
mod journal_rows;
mod link;
mod locks;
mod mail;
mod members;
mod order_contacts;
mod orders;
mod outbox;
mod pages;
mod payments;
mod receivers;
mod seals;
mod sellers;
mod show_plans;
mod shows;
mod snapshots;
mod staff;
mod ticket_keys;
mod waiting_rooms;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;

use crate::admin_log::AdminCallRow;
use crate::api_keys::{ApiKeyRow, PairingRow};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, JobId, OrderId, PerformanceId, ReceiverId, Seat, Sequence, UnixMillis};
use crate::base::options::StoreOptions;
use crate::clock::ClockStore;
use crate::differences::DifferenceRow;
use crate::jobs::JobRow;
use crate::journal::batch::SnapshotRow;
use crate::members::MemberRow;
use crate::orders::OrderRow;
use crate::seals::{JournalHead, Seal};
use crate::sellers::{PictureRow, SellerRow};
use crate::staff::StaffRow;
use crate::store::Store;
use crate::ticket_keys::TicketKeyRow;

pub use self::link::{Delivery, LateWrite, StoreCall, StoreLink};

/// Everything that the database stores, by subject.
#[derive(Clone, Default)]
struct Tables {
    cluster: cluster::ClusterTables,
    journals: journal_rows::JournalTables,
    snapshots: BTreeMap<PerformanceId, snapshots::StoredSnapshots>,
    orders: BTreeMap<(PerformanceId, OrderId), OrderRow>,
    /// The seat guard: the order that has each seat.
    order_seats: BTreeMap<(PerformanceId, Seat), OrderId>,
    performance_changes: BTreeMap<PerformanceId, Bytes>,
    catalog: catalog::CatalogTables,
    hall_claims: hall_claims::HallClaims,
    change_requests: admin_changes::ChangeRequests,
    payments: payments::PaymentTables,
    /// By payment key.
    differences: BTreeMap<Box<str>, DifferenceRow>,
    rooms: waiting_rooms::RoomTables,
    members: BTreeMap<BuyerId, MemberRow>,
    jobs: BTreeMap<JobId, JobRow>,
    ticket_keys: BTreeMap<u8, TicketKeyRow>,
    admin_calls: BTreeMap<u64, AdminCallRow>,
    outbox: outbox::Outbox,
    campaigns: campaigns::Campaigns,
    coupons: coupons::CouponTables,
    codes: access_codes::CodeTables,
    receivers: BTreeMap<ReceiverId, receivers::StoredReceiver>,
    seals: BTreeMap<u64, (Seal, Vec<JournalHead>)>,
    shows: shows::ShowTables,
    show_plans: show_plans::ShowPlanTables,
    api_keys: BTreeMap<String, ApiKeyRow>,
    pairings: BTreeMap<(PerformanceId, u32), PairingRow>,
    staff: BTreeMap<String, StaffRow>,
    ended_staff_tokens: BTreeSet<(String, UnixMillis)>,
    sellers: BTreeMap<String, SellerRow>,
    pictures: BTreeMap<String, PictureRow>,
    ballots: ballots::BallotTables,
    contacts: contacts::ContactTables,
    account_changes: account_changes::AccountChanges,
    mail: mail::MailTables,
    promotions: u64,
}

/// A database in memory. Clones share the tables.
#[derive(Clone)]
pub struct MemoryDatabase {
    tables: Arc<Mutex<Tables>>,
    locks: Arc<locks::RunLocks>,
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
    is_closed: Arc<AtomicBool>,
    /// The count of promotions at this client's last call.
    promotions: AtomicU64,
    /// How many late writes the link has taken from this client.
    late_writes: AtomicU64,
    /// Late writes up to this number no longer run.
    late_writes_ended: Arc<AtomicU64>,
}

impl MemoryDatabase {
    /// An empty database with the given clock.
    #[must_use]
    pub fn new(clock: Arc<dyn Fn() -> UnixMillis + Send + Sync>) -> Self {
        Self { tables: Arc::default(), locks: Arc::default(), clock }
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
        let mut tables = self.tables.lock();
        *tables = Tables { promotions: tables.promotions + 1, ..copy.0 };
        tables.coupons.last_number += tables.promotions * 1_000_000;
    }

    /// Another database with the same tables, except that `change` has edited a performance's orders and its newest snapshot.
    pub fn tamper<T>(
        &self,
        performance: &PerformanceId,
        change: impl FnOnce(&mut Vec<OrderRow>, Option<&mut SnapshotRow>) -> T,
    ) -> (Self, T) {
        let mut tables = self.copy().0;
        let rows = tables.orders.extract_if(.., |(of, _), _| of == performance);
        let mut orders = rows.map(|(_, row)| row).collect();
        let snapshots = tables.snapshots.get_mut(performance);
        let result = change(&mut orders, snapshots.and_then(|stored| stored.rows.values_mut().next_back()));
        tables.orders.extend(orders.into_iter().map(|row| ((performance.clone(), row.order), row)));
        (Self { tables: Arc::new(Mutex::new(tables)), ..Self::new(Arc::clone(&self.clock)) }, result)
    }

    /// The last entry of each snapshot that is kept of a performance, for tests. A store shows only the newest.
    #[must_use]
    pub fn snapshot_sequences(&self, performance: &PerformanceId) -> Vec<Sequence> {
        let tables = self.tables.lock();
        tables.snapshots.get(performance).into_iter().flat_map(|stored| stored.rows.keys().copied()).collect()
    }

    fn open(&self, link: Option<Arc<dyn StoreLink>>, options: StoreOptions) -> Arc<dyn Store> {
        Arc::new(MemoryStore {
            database: self.clone(),
            link,
            options,
            is_closed: Arc::default(),
            promotions: AtomicU64::new(0),
            late_writes: AtomicU64::new(0),
            late_writes_ended: Arc::default(),
        })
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

#[async_trait]
impl Store for MemoryStore {
    async fn close(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
    }
}
