//! This node in its cluster: its lease, its buckets, and the owners of the other buckets.
//!
//! ```text
//!  join ──► renew the lease, six times in its span ───the view has changed──► refresh_view
//!             │ another run of the node has begun,                              ├─ own buckets ─────────────────► serve them
//!             │ or this one was declared dead                                   ├─ buckets of other nodes ──────► drop them
//!             └──► the process ends                                             └─ free buckets, placed here ───► claim them
//!  every 50 ms: declare dead the nodes that have not renewed for a lease (`membership.rs`) or have crashed (`crashes.rs`)
//! ```
//!
//! The store decides who owns a bucket; the view here is a copy that may be late. A late copy does no harm, since every change of
//! owner compares the epoch in the store, and so does every write (I9). A node without peers runs the same code.

mod claims;
mod crashes;
mod drain;
pub(crate) mod entrants;
mod handoff;
mod key;
mod membership;
pub mod peer_service;
mod peers;
mod rebalance;
mod renewal;
mod seen_calls;
mod store_contact;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use anyhow::Context;
use earlybird_cluster::placement::{self, Candidate, Move};
use earlybird_persistence::{
    Bucket, Epoch, Incarnation, Leader, NewNode, NodeId, NodeState, OwnershipStore, Renewal, StoreError,
    ViewVersion,
};
use parking_lot::Mutex;
use tokio::sync::{Notify, Semaphore, watch};
use tokio_util::sync::CancellationToken;

pub use handoff::HandoffError;
pub use key::ClusterKey;
pub use peers::{PeerChannel, Peers, has_not_connected};
pub use rebalance::{FinishedMove, Loads, RebalanceError, buckets_with_loads, carry_out_moves};

pub use store_contact::StoreContact;

use crate::config::{ClusterConfig, Config};
use crate::runtime::clock::Clock;
use crate::runtime::last_changes::LastChanges;
use crate::sale::directory::Directory;
use crate::sale::ownership::{Lease, View};

/// Metadata of a call that another node has forwarded. It must not be forwarded again.
pub const FORWARDED: &str = "earlybird-forwarded";

/// How long a command waits for a performance that is between two owners. Long enough for a handoff, but not for a failover:
/// then the caller is told to retry, so that waiting commands do not fill the node.
pub const OWNER_WAIT_MAX: Duration = Duration::from_secs(2);

/// Pause between look-ups of the owner by a waiting command.
pub const OWNER_LOOK_EVERY: Duration = Duration::from_millis(25);

/// This run of the node in its cluster.
pub struct Cluster {
    node: NodeId,
    incarnation: Incarnation,
    config: ClusterConfig,
    key: Option<ClusterKey>,
    store: Arc<dyn OwnershipStore>,
    clock: Arc<Clock>,
    lease: Arc<Lease>,
    view: watch::Sender<Arc<View>>,
    peers: Arc<dyn Peers>,
    /// The live runs of the last view, by address.
    peer_runs: Mutex<BTreeMap<Arc<str>, peers::PeerRun>>,
    directory: OnceLock<Weak<Directory>>,
    /// The machine's uptime when this node last had a reason to doubt that it holds its lock.
    lock_broken_at: Mutex<Option<Duration>>,
    /// The store's count of promotions when the performances were last loaded again.
    followed_promotions: AtomicU64,
    /// The last renewals of all live nodes, by which this one measures their leases.
    renewals: Mutex<LastChanges<NodeId, Renewal>>,
    /// Held while a view is read and applied, so that views are applied in their order.
    refresh_lock: tokio::sync::Mutex<()>,
    /// Limits how many buckets are sealed at a time. Sealed buckets answer nobody.
    seal_permits: Semaphore,
    /// When this node last transferred a bucket in the store.
    last_transfer: Mutex<Option<tokio::time::Instant>>,
    /// Held by a rebalance.
    rebalance_lock: Arc<tokio::sync::Mutex<()>>,
    /// The machine's uptime until which this node is the coordinator; none if it is not.
    coordinator_until: Mutex<Option<Duration>>,
    /// The last renewal of another coordinator's lead.
    other_coordinator: Mutex<LastChanges<(), Leader>>,
    /// Wakes the task that reads the view.
    refresh_requested: Notify,
    store_contact: Arc<StoreContact>,
    run_ended: CancellationToken,
}

impl Cluster {
    /// Registers this run. It ends an earlier run of the same name.
    ///
    /// # Errors
    /// When the store does not answer.
    pub async fn join(
        config: &Config,
        peers: Arc<dyn Peers>,
        store: Arc<dyn OwnershipStore>,
        clock: Arc<Clock>,
    ) -> anyhow::Result<Arc<Self>> {
        let node = NodeId::from(config.node.id.as_str());
        let address = config.node_address();
        let config = config.cluster.clone();
        let key = match config.key.as_deref() {
            Some(key) => {
                Some(ClusterKey::new(&key.into(), &address, Arc::clone(&clock)).map_err(anyhow::Error::msg)?)
            }
            None => {
                config.key_file.as_deref().map(|path| ClusterKey::read(path, &address, &clock)).transpose()?
            }
        };
        let row = NewNode { id: node.clone(), address: address.clone(), weight: config.weight };
        let sent = clock.uptime();
        let incarnation =
            store.join(&row, config.lease).await.context("cannot register the node in the store")?;
        let lease = Arc::new(Lease::new(incarnation, Arc::clone(&clock), config.has_peers()));
        lease.record_renewal(sent, config.lease);
        tracing::info!(%node, %incarnation, %address, "joined");
        Ok(Arc::new(Self {
            node,
            incarnation,
            config,
            key,
            followed_promotions: AtomicU64::new(store.promotions()),
            store,
            clock,
            lease,
            view: watch::Sender::default(),
            peers,
            peer_runs: Mutex::default(),
            directory: OnceLock::new(),
            lock_broken_at: Mutex::default(),
            renewals: Mutex::default(),
            refresh_lock: tokio::sync::Mutex::default(),
            seal_permits: Semaphore::new(handoff::SEALED_MAX),
            last_transfer: Mutex::default(),
            rebalance_lock: Arc::default(),
            coordinator_until: Mutex::default(),
            other_coordinator: Mutex::default(),
            refresh_requested: Notify::new(),
            store_contact: Arc::default(),
            run_ended: CancellationToken::new(),
        }))
    }

    /// Sets the directory that serves this node's buckets, and claims the first ones.
    ///
    /// # Errors
    /// When the store does not answer.
    pub(crate) async fn start_owning(&self, directory: &Arc<Directory>) -> anyhow::Result<()> {
        // Called once, when the node starts.
        drop(self.directory.set(Arc::downgrade(directory)));
        if !self.refresh_view().await.context("cannot claim the buckets")? {
            self.request_refresh();
        }
        Ok(())
    }

    pub fn lease(&self) -> Arc<Lease> {
        Arc::clone(&self.lease)
    }

    pub fn view(&self) -> Arc<View> {
        Arc::clone(&self.view.borrow())
    }

    pub fn view_version(&self) -> ViewVersion {
        self.view.borrow().version
    }

    pub fn subscribe_views(&self) -> watch::Receiver<Arc<View>> {
        self.view.subscribe()
    }

    /// Whether there may be other nodes.
    pub fn has_peers(&self) -> bool {
        self.config.has_peers()
    }

    /// The name of this node.
    #[must_use]
    pub fn node(&self) -> &NodeId {
        &self.node
    }

    /// The number of this run: it grows with each start of the node.
    #[must_use]
    pub fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// Cancelled when this run was declared dead, when another run of the node has begun, or after a drain.
    #[must_use]
    pub fn run_ended(&self) -> CancellationToken {
        self.run_ended.clone()
    }

    #[must_use]
    pub fn store_contact(&self) -> Arc<StoreContact> {
        Arc::clone(&self.store_contact)
    }

    /// Makes the node read the view soon, because it may have changed.
    pub fn request_refresh(&self) {
        self.refresh_requested.notify_one();
    }

    /// Has the view read again, and waits for a newer one than `views` has seen. The wait is short, because the owner can also
    /// change its answer under the same view: it may still be loading the state, or have given up a move.
    pub async fn wait_for_owner_change(&self, views: &mut watch::Receiver<Arc<View>>) {
        self.request_refresh();
        drop(tokio::time::timeout(OWNER_LOOK_EVERY, views.changed()).await);
    }

    /// Reads the view and applies it: drops lost buckets, serves new ones, and claims free ones that are placed here. Returns
    /// false if free buckets are left that could not be claimed yet.
    ///
    /// # Errors
    /// When the store does not answer.
    pub async fn refresh_view(&self) -> Result<bool, StoreError> {
        let _one_at_a_time = self.refresh_lock.lock().await;
        let Some(directory) = self.directory() else { return Ok(true) };
        loop {
            let (read, before) = (directory.moment(), self.view());
            let promotions = self.store.promotions();
            let view = Arc::new(View::new(self.store.view().await?));
            if self.has_peers() {
                directory.follow_crashes(&view);
            }
            directory.apply_view(&view, &self.node, self.incarnation, read);
            if promotions != self.followed_promotions.load(Ordering::Acquire) {
                directory.reload_after_promotion();
                self.followed_promotions.store(promotions, Ordering::Release);
            }
            self.adapt_peers_to(&view);
            self.publish_view(Arc::clone(&view), &before);
            let orphans = self.claimable_buckets(&view);
            if orphans.is_empty() {
                return Ok(true);
            }
            if !self.lease.is_valid() {
                // A node that does not reach the store in time is no better owner than none.
                return Ok(false);
            }
            let claimed = self.store.claim_free(&self.node, self.incarnation, &orphans).await?;
            if claimed.is_empty() {
                // Another node was faster, which the next view will show.
                return Ok(false);
            }
            tracing::info!(buckets = claimed.len(), "took buckets that nobody owned");
            directory.add_buckets(&claimed);
        }
    }

    /// Replaces the view that calls are forwarded by. `before` is the one from before the new one was read.
    fn publish_view(&self, view: Arc<View>, before: &Arc<View>) {
        self.view.send_if_modified(|known| {
            let view = view.with_news(before, known);
            // The same view again would wake those who wait for a change.
            let is_new = !known.says_same_as(&view);
            if is_new {
                *known = view;
            }
            is_new
        });
    }

    /// Records the new owner of a bucket after a handoff, before the next view is read. Older epochs are ignored.
    pub(crate) fn record_owner(&self, bucket: Bucket, node: &NodeId, epoch: Epoch) {
        self.view.send_if_modified(|view| {
            let is_news = view.owner(bucket).is_none_or(|owner| owner.epoch < epoch);
            if is_news {
                *view = Arc::new(view.with_owner(bucket, node, epoch));
            }
            is_news
        });
    }

    /// Buckets without a living owner that placement gives to this node.
    fn claimable_buckets(&self, view: &View) -> Vec<Bucket> {
        if view.unowned_buckets().next().is_none() {
            return Vec::new();
        }
        // Buckets of a draining node are planned to move, too, but they still have an owner.
        let mine = |planned: &Move| {
            (planned.from.is_none() && *planned.to == *self.node.as_str()).then_some(planned.bucket)
        };
        place_orphans(view).iter().filter_map(mine).filter_map(Bucket::new).collect()
    }

    fn directory(&self) -> Option<Arc<Directory>> {
        self.directory.get()?.upgrade()
    }

    pub fn key(&self) -> Option<&ClusterKey> {
        self.key.as_ref()
    }

    /// Whether this node is handing its buckets over because it is about to stop.
    pub(crate) fn is_draining(&self) -> bool {
        self.view().live_node(self.node.as_str()).is_none_or(|node| node.state == NodeState::Draining)
    }

    /// Ends this run after a drain, so that other nodes need not wait until its lease runs out.
    pub(crate) async fn leave_cluster(&self) {
        self.run_ended.cancel();
        if let Err(error) = self.store.leave(&self.node, self.incarnation).await {
            tracing::debug!(%error, "could not say goodbye: the lease will run out");
        }
    }
}

/// The nodes that may be given buckets, for the placement algorithm.
pub fn placement_candidates(view: &View) -> Vec<Candidate> {
    let candidate = |node: &Arc<earlybird_persistence::NodeRow>| Candidate {
        id: node.id.as_str().into(),
        weight: node.weight,
    };
    view.candidates().map(candidate).collect()
}

/// The moves that give an owner to each bucket that is free or on a draining node.
pub fn place_orphans(view: &View) -> Vec<Move> {
    placement::place_orphans(&placement_candidates(view), &placement_buckets(view, |_| 0.0))
}

/// The buckets with their living owners, for the placement algorithm. Each has a load of 1, and `load` on top.
pub(crate) fn placement_buckets(view: &View, load: impl Fn(Bucket) -> f64) -> Vec<placement::Bucket> {
    let state = |bucket: Bucket| placement::Bucket {
        number: bucket.number(),
        owner: view.owner(bucket).and_then(|owner| Some(owner.node.as_ref()?.id.as_str().into())),
        load: 1.0 + load(bucket),
        pinned_to: view.pinned_to(bucket).map(|node| node.as_str().into()),
    };
    Bucket::all().map(state).collect()
}

#[cfg(test)]
mod crash_tests;
#[cfg(test)]
mod failover_tests;
#[cfg(test)]
#[path = "cluster_tests.rs"]
mod tests;
