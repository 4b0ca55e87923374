//! A copy of the cluster's nodes, owners and pins, as the store had them at one moment.

use std::sync::Arc;

use earlybird_cluster::bucket_of;
use earlybird_persistence::{
    Bucket, ClusterView, Epoch, Incarnation, NodeId, NodeRow, NodeState, PinRow, ViewVersion,
};

#[derive(Debug, Default)]
pub struct View {
    pub version: ViewVersion,
    /// In the order of their names.
    pub nodes: Vec<Arc<NodeRow>>,
    /// Indexed by the number of the bucket.
    owners: Vec<Option<BucketOwner>>,
    pub pins: Vec<PinRow>,
}

#[derive(Clone, Debug)]
pub struct BucketOwner {
    /// None when the run that owns the bucket is dead.
    pub node: Option<Arc<NodeRow>>,
    pub epoch: Epoch,
}

impl BucketOwner {
    /// Whether this run of a node is the owner.
    pub(crate) fn is_run(&self, id: &NodeId, incarnation: Incarnation) -> bool {
        self.node.as_ref().is_some_and(|node| node.id == *id && node.incarnation == incarnation)
    }
}

impl View {
    pub fn new(rows: ClusterView) -> Self {
        let ClusterView { version, nodes, owners: rows, pins } = rows;
        let nodes: Vec<Arc<NodeRow>> = nodes.into_iter().map(Arc::new).collect();
        let mut owners = vec![None; Bucket::all().count()];
        for row in rows {
            let is_owner = |node: &&Arc<NodeRow>| node.id == row.node && node.incarnation == row.incarnation;
            let node = nodes.iter().find(is_owner).filter(|node| is_alive(node)).cloned();
            owners[usize::from(row.bucket.number())] = Some(BucketOwner { node, epoch: row.epoch });
        }
        Self { version, nodes, owners, pins }
    }

    /// Whether nothing has changed from one view to the other. The version alone does not tell: a failover of the database may have
    /// lost changes, after which others get their versions.
    pub(crate) fn says_same_as(&self, other: &Self) -> bool {
        let run = |node: &Arc<NodeRow>| (node.id.clone(), node.incarnation, node.state, node.has_crashed);
        let owner = |owner: &Option<BucketOwner>| {
            owner.as_ref().map(|owner| (owner.epoch, owner.node.as_ref().map(|node| node.incarnation)))
        };
        (self.version, &self.pins) == (other.version, &other.pins)
            && self.nodes.iter().map(run).eq(other.nodes.iter().map(run))
            && self.owners.iter().map(owner).eq(other.owners.iter().map(owner))
    }

    /// This view with another owner of a bucket: a handoff is known before the next view is read.
    pub(crate) fn with_owner(&self, bucket: Bucket, id: &NodeId, epoch: Epoch) -> Self {
        let mut owners = self.owners.clone();
        if let Some(owner) = owners.get_mut(usize::from(bucket.number())) {
            *owner = Some(BucketOwner { node: self.live_node(id.as_str()).cloned(), epoch });
        }
        let (nodes, pins) = (self.nodes.clone(), self.pins.clone());
        Self { version: self.version, nodes, owners, pins }
    }

    /// This view with the handoffs that were recorded while it was read, since it may be from before them: `known` was `before` when the
    /// reading began.
    pub(crate) fn with_news(self: Arc<Self>, before: &Arc<Self>, known: &Arc<Self>) -> Arc<Self> {
        if Arc::ptr_eq(before, known) {
            return self;
        }
        let epoch = |view: &Self, bucket| view.owner(bucket).map(|owner| owner.epoch);
        let is_news = |bucket: &Bucket| {
            let now = epoch(known, *bucket);
            now > epoch(before, *bucket) && now > epoch(&self, *bucket)
        };
        let news = Bucket::all().filter(is_news).filter_map(|bucket| Some((bucket, known.owner(bucket)?)));
        news.fold(Arc::clone(&self), |view, (bucket, owner)| match &owner.node {
            Some(node) => Arc::new(view.with_owner(bucket, &node.id, owner.epoch)),
            None => view,
        })
    }

    pub fn owner(&self, bucket: Bucket) -> Option<&BucketOwner> {
        self.owners.get(usize::from(bucket.number()))?.as_ref()
    }

    /// The owner of the bucket of a performance, by the id of the performance.
    pub fn owner_of(&self, performance: &str) -> Option<&BucketOwner> {
        self.owner(Bucket::new(bucket_of(performance))?)
    }

    /// The buckets that a run of a node owns, each with its epoch.
    pub fn owned_by(&self, id: &NodeId, incarnation: Incarnation) -> Vec<(Bucket, Epoch)> {
        let is_own = |owner: &&BucketOwner| owner.is_run(id, incarnation);
        let own = |bucket| self.owner(bucket).filter(is_own).map(|owner| (bucket, owner.epoch));
        Bucket::all().filter_map(own).collect()
    }

    /// The row of a node, unless it is dead.
    pub fn live_node(&self, id: &str) -> Option<&Arc<NodeRow>> {
        self.nodes.iter().find(|node| node.id.as_str() == id && is_alive(node))
    }

    /// Whether a run was declared dead before the end of its lease, which may still be valid.
    pub(crate) fn has_crashed_run(&self) -> bool {
        self.nodes.iter().any(|node| node.has_crashed)
    }

    /// The buckets without a live owner.
    pub(crate) fn unowned_buckets(&self) -> impl Iterator<Item = Bucket> {
        Bucket::all().filter(|bucket| self.owner(*bucket).is_none_or(|owner| owner.node.is_none()))
    }

    /// Nodes that may be given buckets: the active ones, or the draining ones if there are no others.
    pub fn candidates(&self) -> impl Iterator<Item = &Arc<NodeRow>> {
        let has_active = self.nodes.iter().any(|node| node.state == NodeState::Active);
        let wanted = if has_active { NodeState::Active } else { NodeState::Draining };
        self.nodes.iter().filter(move |node| node.state == wanted)
    }

    pub fn pinned_to(&self, bucket: Bucket) -> Option<&NodeId> {
        self.pins.iter().find(|pin| pin.bucket == bucket).map(|pin| &pin.node)
    }
}

fn is_alive(node: &NodeRow) -> bool {
    node.state != NodeState::Dead
}

#[cfg(test)]
mod tests {
    use super::*;

    fn candidates(states: &[NodeState]) -> Vec<usize> {
        let row = |(number, state): (usize, &NodeState)| NodeRow {
            id: NodeId::from(number.to_string()),
            incarnation: Incarnation(1),
            address: String::new(),
            weight: 1,
            state: *state,
            lease_left_ms: 1_000,
            has_crashed: false,
        };
        let nodes = states.iter().enumerate().map(row).collect();
        let view =
            View::new(ClusterView { version: ViewVersion(1), nodes, owners: Vec::new(), pins: Vec::new() });
        view.candidates().map(|node| node.id.as_str().parse().expect("a number")).collect()
    }

    #[test]
    fn a_node_that_drains_is_given_buckets_only_when_no_other_lives() {
        use NodeState::{Active, Dead, Draining};
        assert_eq!(candidates(&[Active, Draining, Active, Dead]), [0, 2]);
        assert_eq!(candidates(&[Dead, Draining]), [1]);
        assert!(candidates(&[Dead]).is_empty());
    }
}
