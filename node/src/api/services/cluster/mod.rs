//! The `Cluster` service, with which operators look at the nodes and move performances between them.
//!
//! ```text
//!  GetCluster, ListPlacements, GetRouting ──► the current view, and the load that each node reports
//!  PlanRebalance ─────────────────────────► the moves that would balance the load; nothing is changed
//!  ApplyRebalance, DrainNode ─────────────► moves, a few at a time, with a message for each
//!  Pin, Unpin, Move ──────────────────────► at most one move, and the pin in the store
//! ```

mod moves;
mod show;

use earlybird_cluster::bucket_of;
use earlybird_core::cluster::HandoffError;
use earlybird_persistence::{Bucket, NodeId, NodeState, PerformanceId, PinOutcome, PinRow};
use earlybird_proto::v1;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

/// Moves at a time if the caller does not ask for a number, and the most that it can ask for.
const CONCURRENCY_DEFAULT: u32 = 4;
const CONCURRENCY_MAX: u32 = 64;

fn bounded_concurrency(asked: u32) -> usize {
    let asked = if asked == 0 { CONCURRENCY_DEFAULT } else { asked };
    asked.min(CONCURRENCY_MAX) as usize
}

impl From<HandoffError> for Problem {
    fn from(error: HandoffError) -> Self {
        match error {
            HandoffError::Store(error) => error.into(),
            HandoffError::NoSuchNode(_) => Self::new(Reason::NodeNotActive, error.to_string()),
            _ => Self::new(Reason::MoveFailed, error.to_string()),
        }
    }
}

impl Api {
    /// Finds a node by the resource name in a request.
    fn node_row(
        &self,
        field: &'static str,
        name: &str,
    ) -> Result<std::sync::Arc<earlybird_persistence::NodeRow>, Problem> {
        let id = names::node(field, name)?;
        let view = self.node.cluster.view();
        let found = view.nodes.iter().find(|node| node.id.as_str() == id);
        found.cloned().ok_or_else(|| Problem::new(Reason::NodeNotFound, "no such node"))
    }

    /// Finds a node that can take over buckets.
    fn active_node(&self, field: &'static str, name: &str) -> Result<NodeId, Problem> {
        let row = self.node_row(field, name)?;
        match row.state {
            NodeState::Active => Ok(row.id.clone()),
            NodeState::Draining => Err(Problem::new(Reason::NodeNotActive, "the node is draining")),
            NodeState::Dead => Err(Problem::new(Reason::NodeNotActive, "the node is dead")),
        }
    }

    /// Finds a performance by its resource name, and its bucket.
    async fn find_placement(
        &self,
        field: &'static str,
        name: &str,
    ) -> Result<(PerformanceId, Bucket), Problem> {
        let id = PerformanceId::from(names::performance(field, name)?);
        let known = self.node.catalog.performance(&id).await?;
        let bucket = known.and_then(|_| Bucket::new(bucket_of(id.as_str())));
        let bucket =
            bucket.ok_or_else(|| Problem::new(Reason::PerformanceNotFound, "no such performance"))?;
        Ok((id, bucket))
    }

    /// Moves a bucket to a node that does not own it yet.
    async fn move_bucket_to(&self, bucket: Bucket, to: &NodeId) -> Result<(), Problem> {
        let cluster = &self.node.cluster;
        cluster.refresh_view().await?;
        let view = cluster.view();
        let owner = view.owner(bucket).and_then(|owner| owner.node.as_ref());
        let owner = owner.ok_or_else(|| {
            Problem::new(Reason::MoveFailed, "the performance has no owner node at the moment")
        })?;
        if owner.id != *to {
            cluster.move_bucket(bucket, &owner.id, to).await?;
            cluster.refresh_view().await?;
        }
        Ok(())
    }
}

fn pinned_elsewhere(other: &PinRow) -> Problem {
    Problem::new(Reason::PinConflict, "another performance of its bucket is pinned to another node")
        .with_fact("performance", names::of_performance(&other.performance))
        .with_fact("node", names::of_node(&other.node))
}

impl Api {
    pub(super) async fn get_routing(
        &self,
        _: &Caller,
        request: v1::GetRoutingRequest,
    ) -> Result<v1::Routing, Problem> {
        let name = request.performance;
        let (_, bucket) = self.find_placement("performance", &name).await?;
        Ok(self.wire_routing(name, bucket))
    }

    pub(super) async fn plan_rebalance(
        &self,
        _: &Caller,
        request: v1::PlanRebalanceRequest,
    ) -> Result<v1::RebalancePlan, Problem> {
        Ok(self.plan_moves(request.max_moves).await?.wire)
    }

    pub(super) async fn pin_performance(
        &self,
        _: &Caller,
        request: v1::PinPerformanceRequest,
    ) -> Result<v1::Routing, Problem> {
        let (performance, bucket) = self.find_placement("performance", &request.performance).await?;
        self.node.cluster.refresh_view().await?;
        let node = if request.node.is_empty() {
            let view = self.node.cluster.view();
            let owner = view.owner(bucket).and_then(|owner| owner.node.as_ref());
            owner
                .ok_or_else(|| {
                    Problem::new(Reason::MoveFailed, "the performance has no owner node at the moment")
                })?
                .id
                .clone()
        } else {
            self.active_node("node", &request.node)?
        };
        let view = self.node.cluster.view();
        let is_against =
            |pin: &&PinRow| pin.bucket == bucket && pin.performance != performance && pin.node != node;
        if let Some(other) = view.pins.iter().find(is_against) {
            return Err(pinned_elsewhere(other));
        }
        // Moved first: a performance that cannot be moved must not be pinned either.
        self.move_bucket_to(bucket, &node).await?;
        match self.node.store.pin(&PinRow { performance, bucket, node }).await? {
            PinOutcome::Pinned => Ok(self.wire_routing(request.performance, bucket)),
            PinOutcome::NoSuchNode => Err(Problem::new(Reason::NodeNotFound, "no such node")),
            PinOutcome::Conflict(other) => Err(pinned_elsewhere(&other)),
        }
    }

    pub(super) async fn unpin_performance(
        &self,
        _: &Caller,
        request: v1::UnpinPerformanceRequest,
    ) -> Result<v1::Routing, Problem> {
        let name = request.performance;
        let (performance, bucket) = self.find_placement("performance", &name).await?;
        self.node.store.unpin(&performance).await?;
        self.node.cluster.refresh_view().await?;
        Ok(self.wire_routing(name, bucket))
    }

    pub(super) async fn move_performance(
        &self,
        _: &Caller,
        request: v1::MovePerformanceRequest,
    ) -> Result<v1::Routing, Problem> {
        let (_, bucket) = self.find_placement("performance", &request.performance).await?;
        self.node.cluster.refresh_view().await?;
        let node = self.active_node("node", &request.node)?;
        self.move_bucket_to(bucket, &node).await?;
        Ok(self.wire_routing(request.performance, bucket))
    }
}
