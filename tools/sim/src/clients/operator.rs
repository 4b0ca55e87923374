//! The operator of the cluster: placement, reconciliation, erasure and the receiver of webhooks.

use earlybird_proto::v1::delivery::State as DeliveryState;
use earlybird_proto::{Reason, names, v1};

use super::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::model::{wire_span, wire_time};
use crate::process::name_node;
use crate::receiver::{SIGNING_KEYS, write_secret};
use crate::world::FaultKind;

#[derive(Clone, Copy, Debug)]
enum ClusterChore {
    Place,
    LookAtCluster,
    Reconcile,
    Erase,
    TendReceiver,
    Audit,
}

impl Client {
    pub(super) async fn operate(&self) -> Step {
        use ClusterChore::*;
        let chores =
            [(Place, 14), (LookAtCluster, 8), (Reconcile, 12), (Erase, 25), (TendReceiver, 30), (Audit, 5)];
        match self.dice.pick_habit(&chores).ok_or(Gone)? {
            Place if self.sale.profile.has_faults => {
                let from = self.world().now();
                let placed = self.place().await;
                self.world().record_fault(FaultKind::Move, from);
                placed
            }
            Place | LookAtCluster => self.look_at_cluster().await,
            Reconcile => self.compare_books().await,
            Erase => {
                // Buyers who came early are most likely done.
                let calls = self.told.lock().calls.iter().map(|call| call.client.clone()).collect::<Vec<_>>();
                let buyers: Vec<_> = calls
                    .into_iter()
                    .filter(|name| ["buyer-", "guest-", "hasty-"].iter().any(|role| name.starts_with(role)))
                    .collect();
                let arguments =
                    [("buyer".to_owned(), self.dice.pick_any(&buyers[..buyers.len() / 2]).ok_or(Gone)?)]
                        .into();
                self.insist(v1::StartJobRequest {
                    kind: "buyer-erasure".into(),
                    arguments,
                    request_id: self.dice.uuid(),
                })
                .await
                .map(drop)
            }
            TendReceiver => self.tend_receiver().await,
            Audit => self.ask(v1::AuditPerformanceRequest { name: self.target() }).await.map(drop),
        }
    }

    async fn place(&self) -> Step {
        let (performance, node) =
            (self.target(), names::of_node(name_node(self.dice.index(self.world().nodes()))));
        match self.dice.below(5) {
            0 | 1 => {
                let routing =
                    self.obtain(v1::PinPerformanceRequest { performance: performance.clone(), node }).await?;
                self.expect(routing.performance == performance, || {
                    format!("placement: a pin returns {routing:?}")
                });
                self.pause(0..=2_000).await;
                self.insist(v1::UnpinPerformanceRequest { performance }).await?.ok();
            }
            2 => drop(self.ask(v1::MovePerformanceRequest { performance, node }).await?),
            3 => drop(
                self.ask(v1::ApplyRebalanceRequest { max_moves: 6, concurrency: self.dice.below(3) }).await?,
            ),
            _ => {
                self.ask(v1::DrainNodeRequest { name: node.clone(), concurrency: 64 }).await?.ok();
                // A cluster whose only active node is lost serves nothing, so this call must get through.
                self.hire("operator", 0).undrain(node).await;
            }
        }
        Ok(())
    }

    async fn undrain(&self, name: String) {
        for _ in 0..20 {
            match self.ask(v1::UndrainNodeRequest { name: name.clone() }).await {
                Ok(Err(failure))
                    if !matches!(failure.reason, Reason::NodeNotActive | Reason::NodeNotFound) =>
                {
                    self.pause(200..=300).await
                }
                _ => return,
            }
        }
    }

    pub(super) async fn look_at_cluster(&self) -> Step {
        let view = self.obtain(v1::GetClusterRequest {}).await?;
        let owned: u32 = view
            .nodes
            .iter()
            .filter(|node| node.state() != v1::cluster_node::State::Dead)
            .map(|node| node.buckets)
            .sum();
        self.expect(owned + view.buckets_unowned == view.buckets, || {
            format!("placement: the buckets do not add up: {view:?}")
        });
        let placements = self.obtain(message!(ListPlacementsRequest {})).await?.placements;
        self.expect(placements.iter().any(|placement| placement.performance == self.target()), || {
            format!("placement: the list is {placements:?}")
        });
        self.ask(v1::GetRoutingRequest { performance: self.target() }).await?.ok();
        self.ask(v1::PlanRebalanceRequest { max_moves: 3 }).await?.ok();
        self.ask(v1::GetSaleFiguresRequest { performance: self.target(), show_requests: true }).await?.ok();
        self.ask(message!(ListJobsRequest { page_size: 3 })).await?.ok();
        self.ask(message!(ListAdminCallsRequest { page_size: 3 })).await.map(drop)
    }

    /// From the start of the run until now.
    pub(super) fn draft_reconciliation(&self, repair: bool) -> v1::ReconcileRequest {
        let from_time = wire_time(self.now_ms() - self.world().elapsed_ms() - 10_000);
        v1::ReconcileRequest { from_time, to_time: wire_time(self.now_ms()), repair }
    }

    async fn compare_books(&self) -> Step {
        self.ask(self.draft_reconciliation(self.dice.roll(0.7))).await?.ok();
        let differences = self
            .obtain(message!(ListDifferencesRequest { show_closed: self.dice.roll(0.3) }))
            .await?
            .differences;
        let v1::PaymentDifference { payment_key, kind, .. } = self.dice.pick_any(&differences).ok_or(Gone)?;
        let closed = self.obtain(v1::CloseDifferenceRequest { payment_key, reason: "known".into() }).await?;
        // A difference of another kind opens the row again.
        self.expect(
            closed.close_time.is_some() && closed.close_reason == "known" || closed.kind != kind,
            || format!("reports: a closed difference is {closed:?}"),
        );
        Ok(())
    }

    async fn tend_receiver(&self) -> Step {
        let receiver = self.sale.receiver.clone().ok_or(Gone)?;
        let name = receiver.name.clone();
        let list = |state: DeliveryState| {
            message!(ListDeliveriesRequest { parent: name.clone(), state: state.into(), page_size: 5 })
        };
        match self.dice.below(8) {
            0 => drop(self.insist(v1::TestReceiverRequest { name }).await?),
            1 | 2 => {
                if self.dice.roll(0.6) {
                    self.obtain(v1::DisableReceiverRequest { name, reason: "repairs".into() }).await?;
                    self.pause(0..=1_500).await;
                }
                let receiver =
                    Some(v1::Receiver { secret: write_secret(self.dice.pick(&SIGNING_KEYS)), ..receiver });
                self.obtain(v1::PutReceiverRequest { receiver, previous_secret_ttl: wire_span(2_000) })
                    .await?;
            }
            3 | 4 => {
                let change = self
                    .obtain(list(self.dice.pick(&[DeliveryState::Delivered, DeliveryState::Skipped])))
                    .await?
                    .deliveries
                    .pop()
                    .ok_or(Gone)?
                    .change;
                self.ask(v1::ReplayDeliveryRequest { name, change }).await?.ok();
            }
            _ => {
                self.ask(v1::ListReceiversRequest {}).await?.ok();
                let change =
                    self.obtain(list(DeliveryState::Failed)).await?.deliveries.pop().ok_or(Gone)?.change;
                self.ask(v1::SkipDeliveryRequest { name, change }).await?.ok();
            }
        }
        Ok(())
    }
}
