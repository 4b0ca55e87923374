//! The nodes of the cluster, the owners of the buckets, and pins.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use async_trait::async_trait;

use crate::base::columns::saturating;
use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, Incarnation, NodeId, PerformanceId, UnixMillis, ViewVersion};
use crate::cluster::rows::{check_node, lease_ms};
use crate::cluster::{
    ClusterStore, ClusterView, Leader, NewNode, NodeRow, NodeState, OwnerRow, PinOutcome, PinRow, Renewal,
    Renewals,
};

use super::MemoryStore;

#[derive(Clone)]
pub(super) struct ClusterTables {
    version: ViewVersion,
    nodes: BTreeMap<NodeId, StoredNode>,
    owners: BTreeMap<Bucket, OwnerRow>,
    pins: BTreeMap<PerformanceId, PinRow>,
    leader: Option<Leader>,
}

/// The last run of a node.
#[derive(Clone)]
struct StoredNode {
    joined: NewNode,
    state: NodeState,
    renewal: Renewal,
    has_crashed: bool,
}

impl Default for ClusterTables {
    fn default() -> Self {
        Self {
            version: ViewVersion(1),
            nodes: BTreeMap::new(),
            owners: BTreeMap::new(),
            pins: BTreeMap::new(),
            leader: None,
        }
    }
}

impl ClusterTables {
    /// The fence: whether this run owns the bucket under this epoch.
    pub(super) fn is_owner(&self, (bucket, epoch, writer): (Bucket, Epoch, Incarnation)) -> bool {
        self.owners.get(&bucket).is_some_and(|owner| (owner.epoch, owner.incarnation) == (epoch, writer))
    }

    pub(super) fn is_live(&self, node: &NodeId, incarnation: Incarnation) -> bool {
        self.nodes.get(node).is_some_and(|node| node.is_live_run(incarnation))
    }

    fn live_run(&mut self, node: &NodeId, incarnation: Incarnation) -> Option<&mut StoredNode> {
        self.nodes.get_mut(node).filter(|node| node.is_live_run(incarnation))
    }

    fn live_nodes(&self) -> impl Iterator<Item = &StoredNode> {
        self.nodes.values().filter(|node| node.state != NodeState::Dead)
    }

    /// Raises the version if the view has changed. Returns `has_changed`.
    fn note_change(&mut self, has_changed: bool) -> bool {
        self.version.0 += u64::from(has_changed);
        has_changed
    }

    fn join(&mut self, node: &NewNode, lease: Duration, now: UnixMillis) -> Result<Incarnation, StoreError> {
        check_node(node)?;
        let lease_until_ms = lease_end(now, lease)?;
        let earlier = self.nodes.get(&node.id).map(|earlier| &earlier.renewal);
        let starts = earlier.map_or(0, |earlier| earlier.incarnation.starts()) + 1;
        let incarnation = Incarnation((starts << 32) + Incarnation::random_part().cast_unsigned());
        let renewal = Renewal { node: node.id.clone(), incarnation, count: 0, lease_until_ms, lease };
        self.nodes.insert(
            node.id.clone(),
            StoredNode { joined: node.clone(), state: NodeState::Active, renewal, has_crashed: false },
        );
        self.note_change(true);
        Ok(incarnation)
    }

    fn view(&self, now: UnixMillis) -> ClusterView {
        let row = |StoredNode { joined, state, renewal, has_crashed }: &StoredNode| NodeRow {
            id: joined.id.clone(),
            incarnation: renewal.incarnation,
            address: joined.address.clone(),
            weight: joined.weight,
            state: *state,
            lease_left_ms: renewal.lease_until_ms - saturating(now.0),
            has_crashed: *has_crashed,
        };
        ClusterView {
            version: self.version,
            nodes: self.nodes.values().map(row).collect(),
            owners: self.owners.values().cloned().collect(),
            pins: self.pins.values().cloned().collect(),
        }
    }

    fn claim_free(
        &mut self,
        node: &NodeId,
        incarnation: Incarnation,
        buckets: BTreeSet<Bucket>,
    ) -> Vec<(Bucket, Epoch)> {
        let mut claims = Vec::new();
        if !self.is_live(node, incarnation) {
            return claims;
        }
        for bucket in buckets {
            let owner = self.owners.get(&bucket);
            if owner.is_some_and(|owner| self.is_live(&owner.node, owner.incarnation)) {
                continue;
            }
            let epoch = Epoch(owner.map_or(0, |owner| owner.epoch.0) + 1);
            self.owners.insert(bucket, OwnerRow { bucket, node: node.clone(), incarnation, epoch });
            claims.push((bucket, epoch));
        }
        self.note_change(!claims.is_empty());
        claims
    }

    fn end_run(&mut self, last: &Renewal, has_crashed: bool) -> bool {
        let key = |renewal: &Renewal| (renewal.incarnation, renewal.count, renewal.lease_until_ms);
        let Some(node) = self.nodes.get_mut(&last.node) else { return false };
        let is_ended =
            node.may_have_lease() && key(&node.renewal) == key(last) && !(has_crashed && node.has_crashed);
        if is_ended {
            (node.state, node.has_crashed) = (NodeState::Dead, has_crashed);
        }
        self.note_change(is_ended)
    }

    fn transfer(&mut self, bucket: Bucket, from: (Incarnation, Epoch), to: NodeId) -> Option<Epoch> {
        let incarnation = self.nodes.get(&to).filter(|to| to.state == NodeState::Active)?.renewal.incarnation;
        let owner = self.owners.get_mut(&bucket).filter(|owner| (owner.incarnation, owner.epoch) == from)?;
        if (&owner.node, owner.incarnation) == (&to, incarnation) {
            return None;
        }
        let epoch = Epoch(owner.epoch.0 + 1);
        *owner = OwnerRow { bucket, node: to, incarnation, epoch };
        self.note_change(true);
        Some(epoch)
    }

    fn pin(&mut self, pin: &PinRow) -> PinOutcome {
        let is_in_the_way = |other: &&PinRow| {
            other.bucket == pin.bucket && other.node != pin.node && other.performance != pin.performance
        };
        if let Some(other) = self.pins.values().find(is_in_the_way) {
            return PinOutcome::Conflict(other.clone());
        }
        if !self.nodes.contains_key(&pin.node) {
            return PinOutcome::NoSuchNode;
        }
        self.pins.insert(pin.performance.clone(), pin.clone());
        self.note_change(true);
        PinOutcome::Pinned
    }

    fn lead(&mut self, candidate: Leader, lapsed: Option<&Leader>) -> bool {
        let yields = |leader: &Leader| {
            (&leader.node, leader.incarnation) == (&candidate.node, candidate.incarnation)
                || Some(leader) == lapsed
                || !self.is_live(&leader.node, leader.incarnation)
        };
        let leads = self.is_live(&candidate.node, candidate.incarnation) && self.leader.iter().all(yields);
        if leads {
            self.leader = Some(candidate);
        }
        leads
    }
}

impl StoredNode {
    fn may_have_lease(&self) -> bool {
        self.state != NodeState::Dead || self.has_crashed
    }

    fn is_live_run(&self, incarnation: Incarnation) -> bool {
        self.renewal.incarnation == incarnation && self.state != NodeState::Dead
    }
}

fn lease_end(now: UnixMillis, lease: Duration) -> Result<i64, StoreError> {
    Ok(saturating(now.0) + lease_ms(lease)?)
}

#[async_trait]
impl ClusterStore for MemoryStore {
    async fn join(&self, node: &NewNode, lease: Duration) -> Result<Incarnation, StoreError> {
        self.write("join", |tables, now| tables.cluster.join(node, lease, now)).await
    }

    async fn renew(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        lease: Duration,
    ) -> Result<Option<ViewVersion>, StoreError> {
        self.write_or_refuse("renew", Option::is_none, |tables, now| {
            let lease_until_ms = lease_end(now, lease)?;
            let Some(StoredNode { renewal, .. }) = tables.cluster.live_run(node, incarnation) else {
                return Ok(None);
            };
            self.database.locks.take(incarnation, self);
            renewal.count += 1;
            (renewal.lease_until_ms, renewal.lease) = (lease_until_ms, lease);
            Ok(Some(tables.cluster.version))
        })
        .await
    }

    async fn view(&self) -> Result<ClusterView, StoreError> {
        self.read("view", |tables, now| Ok(tables.cluster.view(now))).await
    }

    async fn renewals(&self) -> Result<Renewals, StoreError> {
        self.read("renewals", |tables, _| {
            let leased = tables.cluster.nodes.values().filter(|node| node.may_have_lease());
            let last = leased.map(|node| node.renewal.clone()).collect();
            let is_unlocked = |node: &&StoredNode| {
                node.renewal.count > 0 && !self.database.locks.is_held(node.renewal.incarnation)
            };
            let unlocked =
                tables.cluster.live_nodes().filter(is_unlocked).map(|node| node.joined.id.clone()).collect();
            Ok(Renewals { view_version: tables.cluster.version, last, unlocked })
        })
        .await
    }

    async fn declare_crashed(&self, last: &Renewal) -> Result<bool, StoreError> {
        self.write("declare_crashed", |tables, _| Ok(tables.cluster.end_run(last, true))).await
    }

    async fn declare_dead(&self, last: &Renewal) -> Result<bool, StoreError> {
        self.write("declare_dead", |tables, _| Ok(tables.cluster.end_run(last, false))).await
    }

    async fn claim_free(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        buckets: &[Bucket],
    ) -> Result<Vec<(Bucket, Epoch)>, StoreError> {
        let (node, buckets) = (node.clone(), buckets.iter().copied().collect());
        self.write_maybe_late("claim_free", Vec::is_empty, move |tables, _| {
            Ok(tables.cluster.claim_free(&node, incarnation, buckets))
        })
        .await
    }

    async fn transfer(
        &self,
        bucket: Bucket,
        from: (Incarnation, Epoch),
        to: &NodeId,
    ) -> Result<Option<Epoch>, StoreError> {
        let to = to.clone();
        self.write_maybe_late("transfer", Option::is_none, move |tables, _| {
            Ok(tables.cluster.transfer(bucket, from, to))
        })
        .await
    }

    async fn leave(&self, node: &NodeId, incarnation: Incarnation) -> Result<(), StoreError> {
        self.write("leave", |tables, now| {
            if let Some(node) = tables.cluster.live_run(node, incarnation) {
                (node.state, node.renewal.lease_until_ms) = (NodeState::Dead, saturating(now.0));
                tables.cluster.note_change(true);
            }
            Ok(())
        })
        .await
    }

    async fn set_draining(&self, node: &NodeId, draining: bool) -> Result<bool, StoreError> {
        self.write("set_draining", |tables, _| {
            let live = tables.cluster.nodes.get_mut(node).filter(|node| node.state != NodeState::Dead);
            let Some(node) = live else { return Ok(false) };
            node.state = if draining { NodeState::Draining } else { NodeState::Active };
            Ok(tables.cluster.note_change(true))
        })
        .await
    }

    async fn pin(&self, pin: &PinRow) -> Result<PinOutcome, StoreError> {
        self.write("pin", |tables, _| Ok(tables.cluster.pin(pin))).await
    }

    async fn unpin(&self, performance: &PerformanceId) -> Result<bool, StoreError> {
        self.write("unpin", |tables, _| {
            let was_pinned = tables.cluster.pins.remove(performance).is_some();
            Ok(tables.cluster.note_change(was_pinned))
        })
        .await
    }

    async fn lead(
        &self,
        node: &NodeId,
        incarnation: Incarnation,
        lease: Duration,
        lapsed: Option<&Leader>,
    ) -> Result<bool, StoreError> {
        self.write("lead", |tables, now| {
            let candidate =
                Leader { node: node.clone(), incarnation, lease_until_ms: lease_end(now, lease)? };
            Ok(tables.cluster.lead(candidate, lapsed))
        })
        .await
    }

    async fn leader(&self) -> Result<Option<Leader>, StoreError> {
        self.read("leader", |tables, _| Ok(tables.cluster.leader.clone())).await
    }
}
