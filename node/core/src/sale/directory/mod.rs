//! The performances that this node has in memory. They are loaded on demand, closed when idle, and loaded again after a failure.
//!
//! ```text
//!  absent ──shard()──► activating ──► active ──idle──► closed ──shard()──► activating …
//!                          │             └──panic, or its entries cannot be written──► closed ──at once──► activating …
//!                          └──not found, unreadable, or the store is away──► absent, and the callers get an error
//! ```
//!
//! Invariants: a performance has at most one activation at a time, and each reads every entry of the one before.

mod activation;
mod bucket_move;
mod buckets;
mod claims;
mod crashed_leases;
mod numbers;
mod read_ahead;
pub(crate) mod recovery;
mod room_calls;
pub mod snapshots;
mod supervisor;
mod suspension;
mod unreadable;

pub use self::claims::list_waitlist_entries;

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use earlybird_engine::{HoldId, State, Timestamp};
use earlybird_persistence::{Bucket, Epoch, PerformanceId, SaleStore};
use hashbrown::HashMap;
use parking_lot::{Mutex, RwLock};
use ractor::ActorRef;
use tokio::sync::{Notify, Semaphore, mpsc, watch};
use tokio::time::Instant;

use super::lane::Lane;
use super::ownership::{Epochs, Lease};
use super::reply::Unavailable;
use super::shard::{Shard, ShardMessage, SnapshotRequest};
use crate::catalog::Catalog;
use crate::config::ShardConfig;
use crate::runtime::backoff::Backoff;
use crate::runtime::clock::{Clock, millis};
use crate::runtime::machine::Machine;
use activation::TURNS;
pub(crate) use bucket_move::SealedBucket;
pub(crate) use claims::ClaimsOfBuckets;
pub(crate) use read_ahead::READ_AHEAD_MAX;
use read_ahead::ReadAheadStates;
pub(crate) use room_calls::ROOM_CALL_MAX;
use supervisor::SupervisorMessage;
use unreadable::UnreadablePerformances;

/// Pauses before performances that could not be loaded, or listed, are tried again.
const RETRY_BACKOFF: Backoff = Backoff::new(Duration::from_millis(50), Duration::from_secs(5));

/// Records of idle performances in memory, of about 100 bytes each. Beyond it those rest early that were used longest ago: whoever
/// may look at a seat map can have every performance loaded that was ever sold.
const IDLE_RECORDS_MAX: usize = 4_000_000;

/// Why a performance cannot be reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ActivateError {
    NotFound,
    /// It can be loaded later, or on another node.
    Unavailable(Unavailable),
    /// The journal or a snapshot cannot be decoded.
    Corrupt(String),
}

fn bucket_of(performance: &PerformanceId) -> Option<Bucket> {
    Bucket::new(earlybird_cluster::bucket_of(performance.as_str()))
}

type Activation = Result<Arc<Shard>, ActivateError>;

enum PerformanceSlot {
    Active(Arc<Shard>),
    Activating(watch::Receiver<Option<Activation>>),
}

pub(crate) type ActivationHook = Box<dyn Fn(&Arc<Shard>) + Send + Sync>;

pub(crate) struct DirectoryParts {
    pub store: Arc<dyn SaleStore>,
    pub catalog: Arc<Catalog>,
    pub clock: Arc<Clock>,
    pub lanes: Vec<Arc<Lane>>,
    pub lease: Arc<Lease>,
    pub(crate) backlog: Arc<super::DueBacklog>,
    /// Takes performances that want a snapshot.
    pub snapshots: mpsc::Sender<SnapshotRequest>,
    pub config: ShardConfig,
    /// Called with each performance that has become active, to continue the payments and refunds that have begun.
    pub(crate) on_activation: ActivationHook,
}

pub struct Directory {
    parts: DirectoryParts,
    slots: RwLock<HashMap<PerformanceId, PerformanceSlot>>,
    /// The flag of the last activation of each performance, while a shard or a watch has it: the next activation clears it.
    rest_flags: Mutex<HashMap<PerformanceId, Weak<AtomicBool>>>,
    /// Taken by activations that somebody asked for.
    turns: Arc<Semaphore>,
    supervisors: Mutex<HashMap<Bucket, ActorRef<SupervisorMessage>>>,
    /// Epochs of the buckets that this node owns.
    epochs: RwLock<Epochs>,
    /// Buckets that arrived, until each of their performances that may have something due was activated once. Loads of one bucket
    /// can overlap, so each is counted.
    unread: Mutex<HashMap<Bucket, usize>>,
    /// Buckets whose last owner was declared crashed, until its lease has ended.
    leased_by_crash: watch::Sender<BTreeSet<Bucket>>,
    /// The bucket of each performance that failed and is not active again yet.
    failed: Mutex<Vec<Bucket>>,
    /// The next number of a hold, of performances whose last entries may be lost.
    next_holds: Mutex<HashMap<PerformanceId, HoldId>>,
    /// When this run of the node got each bucket, and under which epoch.
    owned_since: Mutex<HashMap<Bucket, (Epoch, Timestamp)>>,
    /// Buckets that are being handed over to another node, and those that stay here meanwhile because this performance is suspended.
    moving: RwLock<HashMap<Bucket, Option<PerformanceId>>>,
    /// Buckets that another node is about to hand over, and when it announced them.
    expected: Mutex<HashMap<Bucket, Instant>>,
    /// Wakes activations that wait for an announced bucket.
    has_arrived: Notify,
    ahead: ReadAheadStates,
    unreadable: UnreadablePerformances,
    draining: AtomicBool,
    /// The last generation of a seat map, without the bits of the epoch.
    generation: AtomicU64,
    itself: Weak<Self>,
    /// The runtime that started the node. Actors run there, also if a task of the API asked for them first.
    runtime: tokio::runtime::Handle,
    /// When buckets were handed over to this node, by the clock of the node that had them.
    handed_over_at: Mutex<HashMap<Bucket, Timestamp>>,
}

impl Directory {
    /// A directory that owns no buckets yet.
    pub(crate) fn new(parts: DirectoryParts) -> Arc<Self> {
        Arc::new_cyclic(|itself| Self {
            parts,
            runtime: tokio::runtime::Handle::current(),
            slots: RwLock::default(),
            rest_flags: Mutex::default(),
            turns: Arc::new(Semaphore::new(TURNS)),
            supervisors: Mutex::default(),
            epochs: RwLock::default(),
            unread: Mutex::default(),
            leased_by_crash: watch::Sender::default(),
            failed: Mutex::default(),
            next_holds: Mutex::default(),
            owned_since: Mutex::default(),
            moving: RwLock::default(),
            expected: Mutex::default(),
            handed_over_at: Mutex::default(),
            has_arrived: Notify::new(),
            ahead: ReadAheadStates::default(),
            unreadable: UnreadablePerformances::default(),
            draining: AtomicBool::new(false),
            generation: AtomicU64::new(0),
            itself: Weak::clone(itself),
        })
    }

    /// The shard of a performance if it is active. Never waits.
    #[must_use]
    pub fn active_shard(&self, id: &str) -> Option<Arc<Shard>> {
        // Every command comes by here: looking up a `str` needs no allocation.
        match self.slots.read().get(id)? {
            PerformanceSlot::Active(shard) if shard.keep_open() => {
                shard.record_interest();
                Some(Arc::clone(shard))
            }
            _ => None,
        }
    }

    /// Whether this node owns a performance and does not have it in memory.
    pub fn is_at_rest(&self, id: &PerformanceId) -> bool {
        self.active_shard(id.as_str()).is_none()
            && bucket_of(id).is_some_and(|bucket| self.serves_bucket(bucket))
    }

    /// Lets the watches of the activation before know that it is no longer the last one, however late they look.
    fn end_rest(&self, id: &PerformanceId, shard: &Shard) {
        let before = self.rest_flags.lock().insert(id.clone(), Arc::downgrade(shard.rest_flag()));
        if let Some(flag) = before.as_ref().and_then(Weak::upgrade) {
            flag.store(false, Ordering::Release);
        }
    }

    pub(crate) fn machine(&self) -> &Arc<dyn Machine> {
        self.parts.clock.machine()
    }

    pub(in crate::sale) fn lane(&self, bucket: Bucket) -> &Arc<Lane> {
        let lanes = &self.parts.lanes;
        &lanes[usize::from(bucket.number()) % lanes.len()]
    }

    /// Sorted by performance, so that the order of the work on them does not depend on the seed of a hash map.
    #[must_use]
    pub fn active_shards(&self) -> Vec<Arc<Shard>> {
        self.select_shards(|_| true)
    }

    fn select_shards(&self, is_selected: impl Fn(&Shard) -> bool) -> Vec<Arc<Shard>> {
        let select = |slot: &PerformanceSlot| match slot {
            PerformanceSlot::Active(shard) if is_selected(shard) => Some(Arc::clone(shard)),
            _ => None,
        };
        let mut shards: Vec<_> = self.slots.read().values().filter_map(select).collect();
        shards.sort_unstable_by(|one, other| one.performance().id.cmp(&other.performance().id));
        shards
    }

    /// Wakes each shard that has a deadline or a publication due.
    pub(crate) fn tick_shards(&self, now: Timestamp) {
        for shard in self.select_shards(|shard| shard.take_due_tick(now)) {
            shard.send_to_actor(ShardMessage::Tick);
        }
    }

    /// Puts performances to rest that have been idle for long, and more of them if together they are large. Drops closed ones, and
    /// states that were read ahead for a bucket that never came.
    pub(crate) fn passivate_idle_shards(&self, now: Timestamp) {
        self.ahead.drop_outdated(self.machine());
        self.rest_flags.lock().retain(|_, flag| flag.strong_count() > 0);
        let since = Timestamp(now.0.saturating_sub(millis(self.parts.config.passivate_after)));
        let is_closed =
            |slot: &PerformanceSlot| matches!(slot, PerformanceSlot::Active(shard) if shard.is_closed());
        let closed: Vec<_> = self.slots.write().extract_if(|_, slot| is_closed(slot)).collect();
        if !closed.is_empty() {
            self.machine().drop_in_background(Box::new(closed));
        }
        self.put_to_rest(since, IDLE_RECORDS_MAX);
    }

    /// Puts performances to rest that nobody has used since then or watches, and those used longest ago while they all have more records.
    fn put_to_rest(&self, since: Timestamp, records_max: usize) {
        let mut idle = self.active_shards();
        // Also of busy ones: every buyer who ever looked at a sale would be kept until its end.
        for shard in &idle {
            shard.drop_closed_watchers();
        }
        idle.retain(|shard| !shard.read_state(State::has_deadlines));
        idle.sort_by_key(|shard| Reverse(shard.used_at()));
        let is_over = |shard: &Shard| {
            // Until then the requests of its on-sale may be repeated.
            let outdated_at = shard.read_state(State::requests_outdated_at);
            shard.used_at() < since
                && !shard.is_watched()
                && outdated_at.is_none_or(|outdated_at| outdated_at <= shard.now())
        };
        let mut records = 0;
        for shard in idle {
            records += shard.read_state(State::records);
            // A caller that has just found the shard may not have sent its command yet.
            let is_wanted = shard.forget_interest();
            if records > records_max || !is_wanted && is_over(&shard) {
                shard.send_to_actor(ShardMessage::Rest);
            }
        }
    }

    fn is_draining(&self) -> bool {
        self.draining.load(Ordering::Acquire)
    }

    /// Refuses new commands of callers. Outcomes of payments are accepted until [`Directory::close_shards`].
    pub(crate) fn refuse_commands(&self) {
        self.draining.store(true, Ordering::Release);
        for shard in self.active_shards() {
            shard.refuse_commands(Unavailable::Draining);
        }
    }

    /// Waits until each decided command is durable and answered. Returns whether no command was waiting to be decided.
    pub(crate) async fn flush_lanes(&self) -> bool {
        let waiting: usize = self.active_shards().iter().map(|shard| shard.count_undecided()).sum();
        for lane in &self.parts.lanes {
            lane.wait_until_settled().await;
        }
        waiting == 0
    }

    /// Closes every shard. What still waits is answered with an error.
    pub(crate) fn close_shards(&self) {
        for shard in self.active_shards() {
            shard.close_shard(Unavailable::Draining);
        }
    }
}

#[cfg(test)]
mod bucket_move_tests;
#[cfg(test)]
mod offer_tests;
#[cfg(test)]
mod rest_tests;
#[cfg(test)]
mod time_tests;
