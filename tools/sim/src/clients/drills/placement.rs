//! Moves, pins, drains and rebalances, and requires that every node reports their effect.

use anyhow::{Context as _, Result, bail, ensure};
use earlybird_proto::v1::apply_rebalance_response::Event;
use earlybird_proto::v1::cluster_node::State;
use earlybird_proto::{Reason, names, v1};

use super::Client;
use crate::methods::message;
use crate::process::name_node;

impl Client {
    pub(super) async fn drill_placement(&self) -> Result<()> {
        let live: Vec<String> =
            self.list_live_nodes().into_iter().map(|node| names::of_node(name_node(node))).collect();
        let is_whole = |view: &v1::ClusterView| {
            let active = view.nodes.iter().filter(|node| node.state() == State::Active && !node.suspected);
            active.map(|node| &node.name).eq(&live) && view.buckets_unowned == 0
        };
        self.demand_soon(v1::GetClusterRequest {}, is_whole).await?;
        if let [only] = &*live {
            return self
                .demand_refusal(message!(DrainNodeRequest { name: only.clone() }), Reason::LastNode)
                .await
                .map(drop);
        }
        self.require_one_coordinator().await?;
        if self.sale.profile.rebalances {
            return self
                .demand_soon(v1::PlanRebalanceRequest { max_moves: 0 }, |plan| plan.moves.is_empty())
                .await
                .map(drop);
        }
        let performance = self.target();
        let before = self.demand(v1::GetRoutingRequest { performance: performance.clone() }).await?;
        let node =
            self.dice.pick(&live.iter().filter(|node| **node != before.node).cloned().collect::<Vec<_>>());
        let pin = v1::PinPerformanceRequest { performance: performance.clone(), node: node.clone() };
        self.demand_such(pin, |routing| routing.node == node && routing.epoch > before.epoch).await?;
        self.rebalance().await?;
        self.require_pinned(&node).await?;
        self.drain(&node).await?;
        self.demand_refusal(
            v1::MovePerformanceRequest { performance: performance.clone(), node: node.clone() },
            Reason::NodeNotActive,
        )
        .await?;
        self.demand_such(v1::UndrainNodeRequest { name: node.clone() }, |told| told.state() == State::Active)
            .await?;
        self.rebalance().await?;
        self.require_pinned(&node).await?;
        self.demand_such(v1::UnpinPerformanceRequest { performance }, |routing| routing.node == node)
            .await
            .map(drop)
    }

    async fn require_one_coordinator(&self) -> Result<()> {
        let first = self
            .demand_soon(v1::GetClusterRequest {}, |view| {
                !view.coordinator.is_empty() || !self.sale.profile.rebalances
            })
            .await?;
        for node in self.list_live_nodes() {
            let view = self.demand_all(Some(node), v1::GetClusterRequest {}).await?.pop().unwrap_or_default();
            ensure!(
                view.answered_by == names::of_node(name_node(node)),
                "node-{node} answers as {}",
                view.answered_by
            );
            ensure!(
                view.coordinator == first.coordinator || !self.sale.profile.rebalances,
                "node-{node} has the coordinator {:?}, and another node {:?}",
                view.coordinator,
                first.coordinator
            );
        }
        Ok(())
    }

    /// The owner has the performance in memory after a read, unless it puts performances to rest at once.
    async fn require_pinned(&self, node: &str) -> Result<()> {
        self.demand(v1::ListHoldsRequest { parent: self.target(), buyer_id: "ann".into() }).await?;
        let may_rest = self.sale.profile.passivates;
        let is_there = |listed: &v1::Placement| {
            listed.performance == self.target() && listed.pinned_to == node && (listed.active || may_rest)
        };
        let fits = |list: &v1::ListPlacementsResponse| {
            list.placements.iter().all(|listed| listed.node == node) && list.placements.iter().any(is_there)
        };
        self.demand_soon(message!(ListPlacementsRequest { node: node.into() }), fits).await?;
        let is_loaded = |told: &v1::ClusterNode| {
            told.performances_active > 0 && told.seats >= u64::from(self.sale.hall.capacity())
        };
        self.demand_soon(v1::GetClusterRequest {}, |view| {
            view.nodes.iter().any(|told| told.name == node && (is_loaded(told) || may_rest))
        })
        .await
        .map(drop)
    }

    /// Afterwards each node has about its share of the load.
    async fn rebalance(&self) -> Result<()> {
        // The node of the last rebalance may have stopped being the coordinator by then.
        self.pause(0..=10_000).await;
        let responses =
            self.demand_all(None, v1::ApplyRebalanceRequest { max_moves: 0, concurrency: 64 }).await?;
        let events: Vec<Event> = responses.into_iter().filter_map(|response| response.event).collect();
        let [Event::Plan(plan), progress @ .., Event::Summary(summary)] = &*events else {
            bail!("a rebalance tells {events:?}")
        };
        let total = plan.moves.len() as u32;
        let is_counted = (1..).zip(progress).all(|(done, event)| matches!(event, Event::Progress(told) if (told.done, told.failed, told.total) == (done, 0, total)));
        ensure!(
            is_counted && (progress.len() as u32, summary.moved, summary.failed) == (total, total, 0),
            "a plan of {total} moves ends as {summary:?}"
        );
        let is_as_planned = |view: &v1::ClusterView| {
            let (live, weight) = (
                || view.nodes.iter().filter(|node| node.state() == State::Active),
                |node: &v1::ClusterNode| f64::from(node.weight),
            );
            let mean = live().map(|node| node.load).sum::<f64>() / live().map(weight).sum::<f64>();
            let is_planned = |node: &v1::ClusterNode| {
                plan.nodes
                    .iter()
                    .any(|planned| planned.node == node.name && planned.buckets_after == node.buckets)
            };
            live().all(|node| is_planned(node) && node.buckets > 0 && node.load <= 2.0 * mean * weight(node))
        };
        self.demand_soon(v1::GetClusterRequest {}, is_as_planned).await.map(drop)
    }

    async fn drain(&self, name: &str) -> Result<()> {
        let find = |view: &v1::ClusterView| {
            view.nodes.iter().find(|node| node.name == name).map(|node| (node.state(), node.buckets))
        };
        let (_, buckets) =
            find(&self.demand(v1::GetClusterRequest {}).await?).context("the node is not listed")?;
        let has_moved_all = |last: &v1::DrainNodeResponse| matches!(&last.event, Some(v1::drain_node_response::Event::Summary(summary)) if (summary.moved, summary.failed) == (buckets, 0));
        self.demand_such(v1::DrainNodeRequest { name: name.into(), concurrency: 64 }, has_moved_all).await?;
        self.demand_soon(v1::GetClusterRequest {}, |view| {
            find(view) == Some((State::Draining, 0)) && view.buckets_unowned == 0
        })
        .await
        .map(drop)
    }
}
