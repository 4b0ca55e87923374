//! The cluster: which nodes there are, which of them owns a bucket, and where a performance is to stay.
//!
//! ```text
//! join ──► ACTIVE ⇄ DRAINING ──leave, or another says that it does not renew its lease──► DEAD ──join──► the next run
//!             └─renew, renew, …
//! ```
//!
//! **Architecture invariant:** a run that is over never comes back. It was declared dead, left, or was followed by another
//! run of its name; whatever it owned may be taken by any live run.
//!
//! A failover to an asynchronous standby may take back changes of owner, and runs. Then an epoch is given a second time, but to another
//! run: so the fence compares both, see [`Incarnation::starts`].

pub(crate) mod queries;
pub(crate) mod rows;

use std::fmt::Debug;
use std::time::Duration;

use async_trait::async_trait;
use strum::{EnumString, IntoStaticStr};

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, Incarnation, NodeId, PerformanceId, ViewVersion};

/// A node that starts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewNode {
    /// Its name, 1 to [`NewNode::ID_BYTES_MAX`] bytes. A node that starts again has the same.
    pub id: NodeId,
    /// By which clients and other nodes reach it: `http://host:port`, 1 to [`NewNode::ADDRESS_BYTES_MAX`] bytes.
    pub address: String,
    /// Its share of the load relative to other nodes, 1 to [`NewNode::WEIGHT_MAX`].
    pub weight: u32,
}

impl NewNode {
    /// The longest name.
    pub const ID_BYTES_MAX: usize = 63;
    /// The longest address.
    pub const ADDRESS_BYTES_MAX: usize = 512;
    /// The largest weight.
    pub const WEIGHT_MAX: u32 = 1_000_000;
}

/// The longest lease. The shortest is a millisecond.
pub const LEASE_MAX: Duration = Duration::from_secs(600);

/// Where a node stands.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, EnumString, IntoStaticStr)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum NodeState {
    /// It owns buckets and is given more.
    Active,
    /// It is to own no more: it is given none, and its own are moved away.
    Draining,
    /// Its last run is over.
    Dead,
}

/// A node, by its last run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NodeRow {
    /// Its name.
    pub id: NodeId,
    /// Which run that is.
    pub incarnation: Incarnation,
    /// By which it is reached.
    pub address: String,
    /// Its share of the load, relative to other nodes.
    pub weight: u32,
    /// Where it stands.
    pub state: NodeState,
    /// How much of its lease is left, in milliseconds; negative when it is over for so long.
    pub lease_left_ms: i64,
    /// The run is dead, but its lease may still be valid; see [`ClusterStore::declare_crashed`].
    pub has_crashed: bool,
}

/// The last renewal of a live run's lease. When two of a node differ, it has renewed in between.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Renewal {
    pub node: NodeId,
    pub incarnation: Incarnation,
    /// How often this run has renewed.
    pub count: u64,
    /// The end of the lease by the database's clock. It only tells renewals apart, because that clock may be set.
    pub lease_until_ms: i64,
    pub lease: Duration,
}

/// Who coordinates the cluster, by the last renewal of its lead. When two differ, there was a renewal in between.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Leader {
    pub node: NodeId,
    pub incarnation: Incarnation,
    /// As that of a [`Renewal`].
    pub lease_until_ms: i64,
}

/// The last renewal of each run that may have a lease, at one moment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Renewals {
    pub view_version: ViewVersion,
    pub last: Vec<Renewal>,
    /// The live runs that have lost their lock; see [`ClusterStore::renew`]. Always empty on SQLite.
    pub unlocked: Vec<NodeId>,
}

/// Who owns a bucket.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OwnerRow {
    pub bucket: Bucket,
    /// The node that owns it.
    pub node: NodeId,
    /// The run of it; 0 when it was claimed without one.
    pub incarnation: Incarnation,
    /// The epoch that fences it.
    pub epoch: Epoch,
}

/// A performance whose bucket is to stay on one node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PinRow {
    pub performance: PerformanceId,
    pub bucket: Bucket,
    pub node: NodeId,
}

/// What became of a pin.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum PinOutcome {
    /// It is there now, in place of an earlier one of the same performance.
    Pinned,
    /// This one keeps the bucket on another node.
    Conflict(PinRow),
    /// No node of that name has ever joined.
    NoSuchNode,
}

/// The whole cluster at one moment.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClusterView {
    pub version: ViewVersion,
    /// Every node that ever joined, by name.
    pub nodes: Vec<NodeRow>,
    /// The buckets that have an owner, dead or alive, in order.
    pub owners: Vec<OwnerRow>,
    /// The pins, by performance.
    pub pins: Vec<PinRow>,
}

/// The cluster in the store: the truth about who owns what. On PostgreSQL every change is one statement, so that a node which
/// freezes in the middle of one holds no lock for long.
///
/// A run is *live* until it is over. The store does not measure leases: its clock may be set. Each node looks at the renewals of the
/// others, measures the time between two of them by its own clock, and declares dead who does not renew.
#[async_trait]
pub trait ClusterStore: Debug + Send + Sync {
    /// Registers a run of a node with a lease, active. An earlier run of the same name is over at once: its renewals answer
    /// None, its buckets may be claimed.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: join again, which is another run. [`StoreError::Invalid`] names the field.
    async fn join(&self, node: &NewNode, lease: Duration) -> Result<Incarnation, StoreError>;

    /// Renews the lease of a live run. Returns the version of the view; None when the run is over.
    ///
    /// On PostgreSQL, renewals have a connection of their own. It takes the run's lock, and holds it for as long as it is open.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated. [`StoreError::Invalid`], [`StoreError::Corrupt`].
    async fn renew(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        lease: Duration,
    ) -> Result<Option<ViewVersion>, StoreError>;

    /// Everything, of one moment.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn view(&self) -> Result<ClusterView, StoreError>;

    /// Who has renewed. Small, so that it can be read several times a second.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn renewals(&self) -> Result<Renewals, StoreError>;

    /// Declares a run dead before its lease has ended, unless it has renewed since this renewal or is over already. The run stays
    /// among the [`renewals`](ClusterStore::renewals) until [`declare_dead`](ClusterStore::declare_dead) ends its lease too.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn declare_crashed(&self, last: &Renewal) -> Result<bool, StoreError>;

    /// Declares a run dead that has not renewed its lease since this renewal. Returns false if it has, or has no lease any more.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn declare_dead(&self, last: &Renewal) -> Result<bool, StoreError>;

    /// Takes those of the buckets that no live run owns for this run, if it is live. Each epoch grows by one (I9). Waits for
    /// appends that are being committed.
    /// Returns what it took, in the order of the buckets: all that is free, or after an error all or nothing.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: they may have been taken all the same; the view tells. An append that does not end within
    /// the lock time-out fails the whole claim: claim in parts then.
    async fn claim_free(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        buckets: &[Bucket],
    ) -> Result<Vec<(Bucket, Epoch)>, StoreError>;

    /// Gives a bucket to the run of another node that is active, if the run `from` still owns it under that epoch. Returns the new
    /// epoch; None when nothing changed. Waits for appends that are being committed.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may have been given all the same; the view tells.
    async fn transfer(
        &self,
        bucket: Bucket,
        from: (Incarnation, Epoch),
        to: &NodeId,
    ) -> Result<Option<Epoch>, StoreError>;

    /// Ends a run for good. One that is over already stays so.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn leave(&self, node: &NodeId, incarnation: Incarnation) -> Result<(), StoreError>;

    /// Sets a live node draining, or active again. Its next run is active. Returns false when there is no such live node.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn set_draining(&self, node: &NodeId, draining: bool) -> Result<bool, StoreError>;

    /// Pins a performance's bucket to a node that has joined at some time; it need not be live. Replaces an earlier pin of
    /// the same performance.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated. [`StoreError::Corrupt`].
    async fn pin(&self, pin: &PinRow) -> Result<PinOutcome, StoreError>;

    /// Takes a performance's pin away. Returns whether there was one.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn unpin(&self, performance: &PerformanceId) -> Result<bool, StoreError>;

    /// Makes a live run the coordinator, or renews its lead. False when this run is over, or another live one leads, unless that has
    /// not renewed its lead since it was the `lapsed` one. Not a change of the view.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may lead all the same. [`StoreError::Invalid`].
    async fn lead(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        lease: Duration,
        lapsed: Option<&Leader>,
    ) -> Result<bool, StoreError>;

    /// Who was made the coordinator last.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn leader(&self) -> Result<Option<Leader>, StoreError>;
}
