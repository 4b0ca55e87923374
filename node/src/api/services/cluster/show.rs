//! Writes the messages of nodes, placements and routes.

use earlybird_core::cluster::{Loads, buckets_with_loads};
use earlybird_core::sale::ownership::View;
use earlybird_persistence::{Bucket, NodeRow, NodeState};
use earlybird_proto::cluster::PerformanceLoad;
use earlybird_proto::time::duration;
use earlybird_proto::v1;
use hashbrown::HashMap;

use super::{Api, bucket_of};
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;
use crate::api::wire::page::Listing;

const PLACEMENTS: Listing = Listing { name: "placements", size_default: 50, size_max: 1_000 };

impl Api {
    /// The nodes of the cluster, after the view has been read again.
    pub(in crate::api::services) async fn get_cluster(
        &self,
        _: &Caller,
        _: v1::GetClusterRequest,
    ) -> Result<v1::ClusterView, Problem> {
        let cluster = &self.node.cluster;
        cluster.refresh_view().await?;
        let (view, loads) = (cluster.view(), cluster.collect_loads().await);
        let coordinator = loads.iter().find(|(_, load)| load.leads).map(|(node, _)| names::of_node(node));
        let is_owned = |bucket: &Bucket| view.owner(*bucket).is_some_and(|owner| owner.node.is_some());
        let owned = Bucket::all().filter(is_owned).count();
        Ok(v1::ClusterView {
            view_version: view.version.0,
            coordinator: coordinator.unwrap_or_default(),
            answered_by: names::of_node(cluster.node()),
            nodes: view.nodes.iter().map(|node| self.wire_node(node, &view, &loads)).collect(),
            buckets: u32::from(Bucket::COUNT),
            buckets_unowned: u32::from(Bucket::COUNT) - u32::try_from(owned).unwrap_or_default(),
        })
    }

    pub(super) fn wire_node(&self, node: &NodeRow, view: &View, loads: &Loads) -> v1::ClusterNode {
        let cluster = &self.node.cluster;
        let none = Vec::new();
        let performances = loads.get(&node.id).map_or(&none, |load| &load.performances);
        let is_own =
            |bucket: &earlybird_cluster::placement::Bucket| bucket.owner.as_deref() == Some(node.id.as_str());
        let own: Vec<_> = buckets_with_loads(view, loads).into_iter().filter(is_own).collect();
        let epochs = view.owned_by(&node.id, node.incarnation);
        let state = match node.state {
            NodeState::Active => v1::cluster_node::State::Active,
            NodeState::Draining => v1::cluster_node::State::Draining,
            NodeState::Dead => v1::cluster_node::State::Dead,
        };
        v1::ClusterNode {
            name: names::of_node(&node.id),
            incarnation: node.incarnation.starts(),
            address: node.address.clone(),
            state: state.into(),
            lease_remaining: Some(duration(cluster.lease_left_ms(&node.id).unwrap_or(node.lease_left_ms))),
            suspected: !node.has_crashed && cluster.is_suspected(&node.id),
            weight: node.weight,
            buckets: u32::try_from(own.len()).unwrap_or_default(),
            performances_active: u32::try_from(performances.len()).unwrap_or(u32::MAX),
            commands_per_s: performances.iter().map(|load| load.commands_per_second).sum(),
            seats: performances.iter().map(|load| u64::from(load.seats)).sum(),
            load: own.iter().map(|bucket| bucket.load).sum(),
            epoch_max: epochs.into_iter().map(|(_, epoch)| epoch.0).max().unwrap_or_default(),
        }
    }

    pub(in crate::api::services) async fn list_placements(
        &self,
        _: &Caller,
        request: v1::ListPlacementsRequest,
    ) -> Result<v1::ListPlacementsResponse, Problem> {
        let (size, mut after) =
            PLACEMENTS.check_page(&request.node, request.page_size, &request.page_token)?;
        self.node.cluster.refresh_view().await?;
        let node = match request.node.as_str() {
            "" => None,
            name => Some(self.node_row("node", name)?.id.clone()),
        };
        let (view, loads) = (self.node.cluster.view(), self.node.cluster.collect_loads().await);
        let by_name: HashMap<&str, &PerformanceLoad> = loads
            .values()
            .flat_map(|load| &load.performances)
            .map(|load| (load.performance.as_str(), load))
            .collect();
        let mut placements: Vec<v1::Placement> = Vec::new();
        // One placement more than fits shows whether there is a next page.
        while placements.len() <= size {
            let last = after.as_deref().map(Into::into);
            let rows = self.node.store.list_performances(last.as_ref(), size + 1).await?;
            let Some(last) = rows.last() else { break };
            after = Some(last.id.to_string());
            let shown = rows
                .iter()
                .map(|row| wire_placement(row.id.as_str(), &view, by_name.get(row.id.as_str()).copied()));
            let is_wanted = |placement: &v1::Placement| {
                node.as_ref().is_none_or(|node| placement.node == names::of_node(node))
            };
            placements.extend(shown.filter(is_wanted));
        }
        let last = |placement: &v1::Placement| placement.performance.replacen("performances/", "", 1);
        let next_page_token = PLACEMENTS.cut_page(&request.node, &mut placements, size, last);
        Ok(v1::ListPlacementsResponse { placements, next_page_token })
    }

    /// The owner of a performance in `bucket`.
    pub(super) fn wire_routing(&self, performance: String, bucket: Bucket) -> v1::Routing {
        let view = self.node.cluster.view();
        let owner = view.owner(bucket);
        let node = owner.and_then(|owner| owner.node.as_ref());
        v1::Routing {
            performance,
            bucket: bucket.number().into(),
            node: node.map(|node| names::of_node(&node.id)).unwrap_or_default(),
            address: node.map(|node| node.address.clone()).unwrap_or_default(),
            epoch: owner.map_or(0, |owner| owner.epoch.0),
        }
    }
}

fn wire_placement(id: &str, view: &View, load: Option<&PerformanceLoad>) -> v1::Placement {
    let bucket = Bucket::new(bucket_of(id));
    let owner = bucket.and_then(|bucket| view.owner(bucket));
    let node = owner.and_then(|owner| owner.node.as_ref());
    let pin = view.pins.iter().find(|pin| pin.performance.as_str() == id);
    v1::Placement {
        performance: names::of_performance(id),
        bucket: bucket.map_or(0, |bucket| bucket.number().into()),
        node: node.map(|node| names::of_node(&node.id)).unwrap_or_default(),
        epoch: owner.map_or(0, |owner| owner.epoch.0),
        pinned_to: pin.map(|pin| names::of_node(&pin.node)).unwrap_or_default(),
        active: load.is_some(),
        commands_per_s: load.map_or(0.0, |load| load.commands_per_second),
        waiters: load.map_or(0, |load| load.waiters.into()),
        journal_lag: load.map_or(0, |load| load.entries_behind),
    }
}
