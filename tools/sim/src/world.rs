//! The state that all parts of one run share: its seed, its time, its history and its faults.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use earlybird_core::runtime::transport::Transport;
use earlybird_engine::Entry;
use parking_lot::Mutex;
use rand::SeedableRng as _;
use rand::rngs::StdRng;

use crate::situations::Situation;
use crate::tally::Tally;
use crate::traps::Traps;

pub(crate) const NODES_MAX: usize = 7;
/// A run has one of these numbers of nodes.
const NODE_COUNTS: [usize; 20] = [1, 1, 1, 1, 2, 2, 2, 2, 2, 2, 3, 3, 3, 3, 3, 3, 4, 5, 6, NODES_MAX];
pub(crate) const DAY_MS: u64 = 86_400_000;
/// The nodes' `cluster.lease`.
pub(crate) const LEASE: Duration = Duration::from_secs(1);
/// The store's time at the start of every run: 2027-01-15T08:00:00Z.
const START_UNIX_MS: i64 = 1_800_000_000_000;

/// A point in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Moment {
    /// Grows with every moment that is taken, so it tells exactly which of two things happened first.
    pub order: u64,
    /// True milliseconds since the start, which no fault changes. A host's own clock may be up to one step (10 ms) ahead.
    pub ms: u64,
}

/// A fault, as far as the checks must allow for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultKind {
    /// The node's process ends at once, and starts again at the end of the span.
    Crash { node: usize },
    /// The node stops running. If its clock stops too, as in a paused virtual machine, its reads and refusals may be stale for up to
    /// a lease afterwards.
    Freeze { node: usize, stops_clock: bool },
    /// Both witnesses of a crash are wrong about the node. Its reads and refusals may be stale for up to a lease afterwards.
    FalseCrash { node: usize },
    /// Messages between two nodes, or between a node and the buyers, are held up in one direction or both.
    Partition,
    /// The store is unreachable, frozen or lossy, for one node or all.
    StoreOutage,
    /// The writes of journal entries are slow. Leases are not affected.
    SlowCommits,
    /// The store fails over to a copy from the beginning of the span. It loses every commit of the span, acknowledged or not.
    StoreFailover,
    /// The store's clock steps. The nodes follow within 10 s plus ten times the step.
    ClockStep { ms: i64 },
    /// The node's clock runs too fast or too slow.
    ClockDrift { node: usize, parts_per_million: i64 },
    /// An operator moves a performance, or stops a node in order.
    Move,
    /// Calls to the store other than commits and renewals are slow, or fail.
    SlowCalls,
    /// The provider acts, but its answers are late or lost.
    ProviderSilence,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct FaultSpan {
    pub kind: FaultKind,
    pub from: Moment,
    pub until: Moment,
}

/// Opens a connection from the buyers' host to a node.
pub(crate) type Dialer = Box<dyn Fn(usize) -> Transport + Send + Sync>;

#[derive(Clone)]
pub(crate) struct World(Arc<Shared>);

struct Shared {
    seed: u64,
    order: AtomicU64,
    ms: AtomicU64,
    store_lead_ms: AtomicI64,
    /// None unless the run is replayed, since formatting would slow down a long search.
    history: Option<Mutex<Vec<String>>>,
    tally: Mutex<Tally>,
    traps: Traps,
    faults: Mutex<Vec<FaultSpan>>,
    dialer: OnceLock<Dialer>,
    violations: Mutex<Vec<String>>,
    answered_methods: Mutex<BTreeSet<&'static str>>,
}

impl World {
    pub(crate) fn new(seed: u64, keeps_history: bool) -> Self {
        Self(Arc::new(Shared {
            seed,
            order: AtomicU64::new(0),
            ms: AtomicU64::new(0),
            store_lead_ms: AtomicI64::new(0),
            history: keeps_history.then(Mutex::default),
            tally: Mutex::default(),
            traps: Traps::default(),
            faults: Mutex::default(),
            dialer: OnceLock::new(),
            violations: Mutex::default(),
            answered_methods: Mutex::default(),
        }))
    }

    /// A random stream that depends only on the seed and on `name`, so that a change in one part leaves the draws of the others alone.
    pub(crate) fn rng(&self, name: &str) -> StdRng {
        StdRng::seed_from_u64(self.hash(name))
    }

    pub(crate) fn seed(&self) -> u64 {
        self.0.seed
    }

    pub(crate) fn hash(&self, name: &str) -> u64 {
        let mut hasher = DefaultHasher::new();
        (self.0.seed, name).hash(&mut hasher);
        hasher.finish()
    }

    pub(crate) fn nodes(&self) -> usize {
        NODE_COUNTS[self.hash("nodes") as usize % NODE_COUNTS.len()]
    }

    /// As `now().ms`, without taking a moment.
    pub(crate) fn elapsed_ms(&self) -> u64 {
        self.0.ms.load(Ordering::Relaxed)
    }

    pub(crate) fn now(&self) -> Moment {
        Moment { order: self.0.order.fetch_add(1, Ordering::Relaxed), ms: self.0.ms.load(Ordering::Relaxed) }
    }

    pub(crate) fn advance(&self, ms: u64) {
        self.0.ms.fetch_add(ms, Ordering::Relaxed);
    }

    /// The true Unix time in milliseconds, which the provider has.
    pub(crate) fn unix_ms(&self) -> i64 {
        START_UNIX_MS + self.0.ms.load(Ordering::Relaxed).cast_signed()
    }

    /// The store's clock in Unix milliseconds. It equals the true time until it steps.
    pub(crate) fn store_unix_ms(&self) -> i64 {
        self.unix_ms() + self.0.store_lead_ms.load(Ordering::Relaxed)
    }

    pub(crate) fn step_store_clock(&self, ms: i64) {
        self.0.store_lead_ms.fetch_add(ms, Ordering::Relaxed);
    }

    /// Adds a line to the history. Pass `format_args!`, which costs nothing unless the run is replayed.
    pub(crate) fn note(&self, actor: impl Display, text: impl Display) {
        if let Some(history) = &self.0.history {
            let ms = self.0.ms.load(Ordering::Relaxed);
            let line = format!("{:3}.{:03}  {:<9} {text}", ms / 1_000, ms % 1_000, actor.to_string());
            history.lock().push(line);
        }
    }

    pub(crate) fn take_history(&self) -> Vec<String> {
        self.0.history.as_ref().map(|history| std::mem::take(&mut *history.lock())).unwrap_or_default()
    }

    pub(crate) fn traps(&self) -> &Traps {
        &self.0.traps
    }

    pub(crate) fn count(&self, situation: Situation) {
        self.count_at(situation.describe(), self.elapsed_ms());
    }

    /// Counts a recovery path or a situation, by its description.
    pub(crate) fn count_at(&self, description: &'static str, ms: u64) {
        self.0.tally.lock().add_event(description, ms);
    }

    /// The same for a journal entry. After a step of the store's clock, its time can be wrong by that step.
    pub(crate) fn count_entry(&self, description: &'static str, entry: &Entry) {
        self.count_at(description, entry.at.0.saturating_sub(START_UNIX_MS.cast_unsigned()));
    }

    /// Records that a client has waited for an answer from `sent` until now.
    pub(crate) fn count_attempt(&self, client: &str, sent: Moment) {
        self.0.tally.lock().add_attempt(client, sent.ms..self.elapsed_ms());
    }

    /// See [`Tally::list_reached`].
    pub(crate) fn list_reached(&self) -> BTreeMap<String, bool> {
        self.0.tally.lock().list_reached()
    }

    /// Records a violation that a client sees by itself.
    pub(crate) fn report(&self, violation: String) {
        self.note("VIOLATION", &violation);
        self.0.violations.lock().push(violation);
    }

    pub(crate) fn take_violations(&self) -> Vec<String> {
        std::mem::take(&mut self.0.violations.lock())
    }

    pub(crate) fn count_answered(&self, method: &'static str) {
        self.0.answered_methods.lock().insert(method);
    }

    /// The methods that have succeeded at least once.
    pub(crate) fn answered_methods(&self) -> BTreeSet<&'static str> {
        self.0.answered_methods.lock().clone()
    }

    /// Records a fault that began at `from` and ends now.
    pub(crate) fn record_fault(&self, kind: FaultKind, from: Moment) {
        self.0.faults.lock().push(FaultSpan { kind, from, until: self.now() });
    }

    /// The faults that have ended.
    pub(crate) fn faults(&self) -> Vec<FaultSpan> {
        self.0.faults.lock().clone()
    }

    pub(crate) fn set_dialer(&self, dialer: Dialer) {
        assert!(self.0.dialer.set(dialer).is_ok(), "a run has one network");
    }

    /// The way from the buyers to the API of a node, from 0 to `nodes() - 1`. A call fails with a
    /// transport error if the node is down or crashes, or after two seconds of a partition or a freeze. The nodes' ids are `node-0` and so
    /// on.
    pub(crate) fn connect(&self, node: usize) -> Transport {
        self.0.dialer.get().expect("the network is set up first")(node)
    }
}
