//! The moves of `ApplyRebalance` and `DrainNode`.

use std::pin::Pin;
use std::sync::Arc;

use earlybird_cluster::placement::{self, Move};
use earlybird_core::cluster::{
    FORWARDED, FinishedMove, RebalanceError, buckets_with_loads, carry_out_moves, placement_candidates,
};
use earlybird_core::runtime::traces;
use earlybird_core::sale::ownership::View;
use earlybird_persistence::NodeState;
use earlybird_proto::v1::cluster_client::ClusterClient;
use earlybird_proto::v1::{self, apply_rebalance_response, drain_node_response};
use futures::stream::BoxStream;
use futures::{Stream, StreamExt as _};
use hashbrown::HashMap;
use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_stream::wrappers::UnboundedReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::metadata::MetadataValue;
use tonic::{Request, Status};

use super::{Api, bounded_concurrency};
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

/// The moves of a rebalance, and the loads that they are based on.
pub(super) struct Planned {
    pub(super) wire: v1::RebalancePlan,
    moves: Vec<Move>,
    buckets: Vec<placement::Bucket>,
}

/// A message about a series of moves.
enum TransferEvent {
    Progress(v1::TransferProgress),
    Summary(v1::TransferSummary),
}

impl Api {
    pub(super) async fn plan_moves(&self, max_moves: u32) -> Result<Planned, Problem> {
        let cluster = &self.node.cluster;
        cluster.refresh_view().await?;
        let (view, loads) = (cluster.view(), cluster.collect_loads().await);
        let buckets = buckets_with_loads(&view, &loads);
        let mut moves = cluster.plan_moves(&view, &loads);
        // Buckets without an owner are claimed, not moved.
        moves.retain(|planned| planned.from.is_some());
        let wanted = moves.len();
        moves.truncate(if max_moves == 0 { wanted } else { max_moves as usize });
        let left_out = wanted - moves.len();
        let wire = v1::RebalancePlan {
            view_version: view.version.0,
            moves: moves.iter().map(|planned| wire_move(planned, &buckets)).collect(),
            nodes: node_loads(&view, &buckets, &moves),
            moves_left_out: u32::try_from(left_out).unwrap_or(u32::MAX),
        };
        Ok(Planned { wire, moves, buckets })
    }

    pub(in crate::api::services) async fn apply_rebalance(
        self: &Arc<Self>,
        _: &Caller,
        request: Request<v1::ApplyRebalanceRequest>,
    ) -> Result<BoxStream<'static, Result<v1::ApplyRebalanceResponse, Status>>, Status> {
        let in_progress = |why: RebalanceError| Problem::new(Reason::RebalanceInProgress, why.to_string());
        let one_at_a_time = match self.node.cluster.begin_rebalance().await {
            Ok(rebalancing) => rebalancing,
            Err(RebalanceError::NotCoordinator) if !request.metadata().contains_key(FORWARDED) => {
                return self.apply_at_coordinator(request).await;
            }
            Err(RebalanceError::Store(error)) => return Err(Problem::from(error).into()),
            Err(why) => return Err(in_progress(why).into()),
        };
        let request = request.into_inner();
        let Planned { wire, moves, buckets } = self.plan_moves(request.max_moves).await?;
        let event = |event| Ok(v1::ApplyRebalanceResponse { event: Some(event) });
        let first = futures::stream::iter([event(apply_rebalance_response::Event::Plan(wire))]);
        let stop = one_at_a_time.coordinator_lost().clone();
        let rest =
            stream_moves(self, moves, buckets, bounded_concurrency(request.concurrency), stop, one_at_a_time);
        let rest = rest.map(move |news| {
            event(match news? {
                TransferEvent::Progress(progress) => apply_rebalance_response::Event::Progress(progress),
                TransferEvent::Summary(summary) => apply_rebalance_response::Event::Summary(summary),
            })
        });
        Ok(first.chain(rest).boxed())
    }

    /// Forwards the call to the coordinator, the node that rebalances the cluster.
    async fn apply_at_coordinator(
        &self,
        mut request: Request<v1::ApplyRebalanceRequest>,
    ) -> Result<BoxStream<'static, Result<v1::ApplyRebalanceResponse, Status>>, Status> {
        let cluster = &self.node.cluster;
        // With manual rebalancing, the store still names the node of the last rebalance when its time as the coordinator is over.
        let coordinator = match cluster.find_coordinator().await {
            None => self.node.store.leader().await.map_err(Problem::from)?.map(|leader| leader.node),
            found => found,
        };
        let view = cluster.view();
        let row = coordinator.as_ref().and_then(|node| view.live_node(node.as_str()));
        let channel = row.and_then(|row| cluster.peer_channel(&row.address).ok());
        let unknown = || Problem::new(Reason::RebalanceInProgress, "another node is the coordinator");
        let channel = channel.ok_or_else(unknown)?;
        request.metadata_mut().insert(FORWARDED, MetadataValue::from_static("1"));
        Ok(ClusterClient::new(channel).apply_rebalance(request).await?.into_inner().boxed())
    }

    pub(in crate::api::services) async fn drain_node(
        self: &Arc<Self>,
        _: &Caller,
        request: v1::DrainNodeRequest,
    ) -> Result<BoxStream<'static, Result<v1::DrainNodeResponse, Status>>, Problem> {
        let cluster = &self.node.cluster;
        cluster.refresh_view().await?;
        let row = self.node_row("name", &request.name)?;
        if row.state == NodeState::Dead {
            return Err(Problem::new(Reason::NodeNotActive, "the node is dead"));
        }
        if !cluster.view().candidates().any(|other| other.id != row.id) {
            return Err(Problem::new(
                Reason::LastNode,
                "no other node is available to take over its buckets",
            ));
        }
        if !self.node.store.set_draining(&row.id, true).await? {
            return Err(Problem::new(Reason::NodeNotActive, "the node is dead"));
        }
        cluster.refresh_view().await?;
        let (view, loads) = (cluster.view(), cluster.collect_loads().await);
        let buckets = buckets_with_loads(&view, &loads);
        let mut moves = placement::place_orphans(&placement_candidates(&view), &buckets);
        moves.retain(|planned| planned.from.as_deref() == Some(row.id.as_str()));
        let never = CancellationToken::new();
        let news = stream_moves(self, moves, buckets, bounded_concurrency(request.concurrency), never, ());
        let event = |news| v1::DrainNodeResponse {
            event: Some(match news {
                TransferEvent::Progress(progress) => drain_node_response::Event::Progress(progress),
                TransferEvent::Summary(summary) => drain_node_response::Event::Summary(summary),
            }),
        };
        Ok(news.map(move |news| Ok(event(news?))).boxed())
    }

    pub(in crate::api::services) async fn undrain_node(
        &self,
        _: &Caller,
        request: v1::UndrainNodeRequest,
    ) -> Result<v1::ClusterNode, Problem> {
        let name = &request.name;
        let cluster = &self.node.cluster;
        cluster.refresh_view().await?;
        let id = self.node_row("name", name)?.id.clone();
        if !self.node.store.set_draining(&id, false).await? {
            return Err(Problem::new(Reason::NodeNotActive, "the node is dead"));
        }
        cluster.refresh_view().await?;
        let row = self.node_row("name", name)?;
        Ok(self.wire_node(&row, &cluster.view(), &cluster.collect_loads().await))
    }
}

/// Carries out moves in a task of its own, and returns its messages. The task finishes the moves in progress and ends
/// early when the caller goes away, or with an error when `stop` is cancelled. It drops `held`, such as a lock, just
/// before its last message: a caller who has read that message may ask for the lock again at once.
fn stream_moves(
    api: &Arc<Api>,
    moves: Vec<Move>,
    buckets: Vec<placement::Bucket>,
    concurrency: usize,
    stop: CancellationToken,
    held: impl Send + 'static,
) -> Pin<Box<dyn Stream<Item = Result<TransferEvent, Problem>> + Send>> {
    // The queue has no limit, so that a slow client delays no move. It gets at most one message for each.
    let (sender, receiver) = mpsc::unbounded_channel();
    let api = Arc::clone(api);
    tokio::spawn(traces::follow(async move {
        let (began, total) = (Instant::now(), u32::try_from(moves.len()).unwrap_or(u32::MAX));
        let mut made = Vec::new();
        let (mut done, mut failed) = (0, 0);
        // In portions: after each, the task checks whether the caller is still there.
        for portion in moves.chunks(concurrency) {
            carry_out_moves(
                &api.node.cluster,
                portion.to_vec(),
                concurrency,
                &stop,
                |finished: &FinishedMove| {
                    done += 1;
                    let error = finished.outcome.as_ref().err().map(ToString::to_string);
                    failed += u32::from(error.is_some());
                    if error.is_none() {
                        made.push(finished.planned.clone());
                    }
                    // If the caller has gone away, the check after this portion ends the task.
                    drop(sender.send(Ok(TransferEvent::Progress(v1::TransferProgress {
                        r#move: Some(wire_move(&finished.planned, &buckets)),
                        error: error.unwrap_or_default(),
                        done,
                        failed,
                        total,
                    }))));
                },
            )
            .await;
            if sender.is_closed() {
                return;
            }
            if stop.is_cancelled() && done < total {
                drop(held);
                drop(sender.send(Err(coordinator_changed(done, total))));
                return;
            }
        }
        if let Err(error) = api.node.cluster.refresh_view().await {
            tracing::debug!(%error, "cannot read the view after moves");
        }
        let summary = v1::TransferSummary {
            moved: u32::try_from(made.len()).unwrap_or(u32::MAX),
            failed,
            elapsed: prost_types::Duration::try_from(began.elapsed()).ok(),
            nodes: node_loads(&api.node.cluster.view(), &buckets, &made),
        };
        drop(held);
        drop(sender.send(Ok(TransferEvent::Summary(summary))));
    }));
    UnboundedReceiverStream::new(receiver).boxed()
}

fn coordinator_changed(done: u32, total: u32) -> Problem {
    let message = format!(
        "another node is the coordinator, or may be: stopped after {done} of {total} moves; what was moved stays there"
    );
    Problem::new(Reason::CoordinatorChanged, message)
}

fn wire_move(planned: &Move, buckets: &[placement::Bucket]) -> v1::BucketMove {
    let load =
        buckets.iter().find(|bucket| bucket.number == planned.bucket).map_or(0.0, |bucket| bucket.load);
    v1::BucketMove {
        bucket: planned.bucket.into(),
        from: planned.from.as_deref().map(names::of_node).unwrap_or_default(),
        to: names::of_node(&planned.to),
        load,
    }
}

/// The load of each living node before and after the moves, with the loads of `buckets`.
fn node_loads(view: &View, buckets: &[placement::Bucket], moves: &[Move]) -> Vec<v1::NodeLoad> {
    let to: HashMap<u16, &str> = moves.iter().map(|planned| (planned.bucket, &*planned.to)).collect();
    let alive = view.nodes.iter().filter(|node| node.state != NodeState::Dead);
    let load = |node: &Arc<earlybird_persistence::NodeRow>| {
        let mut sums = v1::NodeLoad { node: names::of_node(&node.id), ..v1::NodeLoad::default() };
        for bucket in buckets {
            let before = bucket.owner.as_deref();
            if before == Some(node.id.as_str()) {
                sums.buckets_before += 1;
                sums.load_before += bucket.load;
            }
            if to.get(&bucket.number).copied().or(before) == Some(node.id.as_str()) {
                sums.buckets_after += 1;
                sums.load_after += bucket.load;
            }
        }
        sums
    };
    alive.map(load).collect()
}
