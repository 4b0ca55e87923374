//! Runs the tasks of payments and refunds, and the review of an order.
//!
//! A task may end with a review, and a review repairs a difference by starting a task. This recursion is confined to this file:
//! the steps in `settlement.rs` and `review.rs` return their results, and call neither each other nor the runner.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{OrderId, RefundId};
use earlybird_persistence::PerformanceId;
use tokio::sync::watch;
use tokio::time::timeout;

use super::Payments;
use super::compare::{Comparison, DifferenceKind};
use super::review::{ReviewError, ReviewOutcome};
use super::settlement::RefundEnd;
use super::tasks::{Task, TaskGuard, TaskStage};
use crate::runtime::traces;

/// How long a review waits for the repair that it has started.
const REPAIR_MAX: Duration = Duration::from_secs(20);

impl Payments {
    /// Starts a task unless it is under way, and waits until it has ended or is parked.
    pub(super) async fn wait_for_task(self: &Arc<Self>, task: Task) {
        let mut stage = self.start_task(task, true);
        drop(stage.wait_for(|stage| *stage == TaskStage::Parked).await);
    }

    /// Starts a settlement unless it is under way. It runs in a tokio task of its own, so that it outlives its callers.
    pub(super) fn start_task(self: &Arc<Self>, task: Task, asks_first: bool) -> watch::Receiver<TaskStage> {
        let (stage, guard) = self.tasks.join_or_begin(task);
        if let Some(guard) = guard {
            let payments = Arc::clone(self);
            self.runtime.spawn(traces::follow(async move {
                let lost = guard.lost.clone();
                tokio::select! {
                    biased;
                    () = lost.cancelled() => {}
                    () = payments.run_task(asks_first, guard) => {}
                }
            }));
        }
        stage
    }

    /// Starts the task of an order or refund that a newly loaded state has as open. A task that is under way may have written its
    /// outcome already, to a database that has since lost it. It therefore runs once more, which does nothing if all is settled.
    pub(super) fn resume_task(self: &Arc<Self>, task: Task) {
        let runs_again = self.tasks.mark_to_run_again(&task);
        tracing::debug!(?task, runs_again, "resuming an open settlement");
        let mut stage = self.start_task(task.clone(), true);
        if runs_again {
            let payments = Arc::clone(self);
            tokio::spawn(async move {
                while stage.changed().await.is_ok() {}
                payments.start_task(task, true);
            });
        }
    }

    async fn run_task(self: &Arc<Self>, asks_first: bool, guard: TaskGuard) {
        match guard.task() {
            Task::Payment(performance, order) => {
                self.pay_and_review(performance, *order, asks_first, &guard).await;
            }
            Task::Refund(performance, refund) => {
                let (performance, refund) = (performance.clone(), *refund);
                self.refund_and_review(performance, refund, asks_first, guard).await;
            }
            Task::Reversion(performance, order) => {
                self.run_reversion(performance, *order, &guard).await;
            }
            Task::WrongAmount(performance, order) => {
                self.run_wrong_amount(performance, *order, &guard).await;
            }
            Task::LateCapture(performance, order) => {
                self.run_late_capture(performance, *order, &guard).await;
            }
        }
    }

    /// Has the payment of an order read the order again, if it is parked.
    pub(super) fn wake_payment(
        self: &Arc<Self>,
        performance: &PerformanceId,
        order: OrderId,
    ) -> watch::Receiver<TaskStage> {
        let task = Task::Payment(performance.clone(), order);
        self.tasks.wake_task(&task);
        self.start_task(task, true)
    }

    async fn pay_and_review(
        self: &Arc<Self>,
        performance: &PerformanceId,
        order: OrderId,
        asks_first: bool,
        guard: &TaskGuard,
    ) {
        let Some(settled) = self.run_payment(performance, order, asks_first, guard).await else { return };
        if settled.is_late {
            drop(self.review_order(performance, order, true).await);
        }
        // Compare the order with the provider's record once more where the money may still need a decision: the wrong
        // amount may be the price of another order with the same payment key. A difference that an earlier run has
        // listed is removed by that, too.
        if settled.is_wrong_amount || (asks_first && self.may_have_difference(&settled.payment).await) {
            drop(self.review_order(performance, order, true).await);
        }
        self.clock.machine().pass_failpoint("pay-noted");
    }

    async fn refund_and_review(
        self: &Arc<Self>,
        performance: PerformanceId,
        refund: RefundId,
        asks_first: bool,
        guard: TaskGuard,
    ) {
        match self.run_refund(&performance, refund, asks_first, &guard).await {
            None => {}
            Some(RefundEnd::Settled { order, needs_review }) => {
                if needs_review {
                    drop(self.review_order(&performance, order, true).await);
                }
                self.clock.machine().pass_failpoint("refund-noted");
            }
            Some(RefundEnd::AwaitsAccount(order)) => {
                // A request that named an account while this task ran has started no other. So look once more after its end.
                drop(guard);
                if self.read_account(&performance, order).await.is_some() {
                    drop(self.start_task(Task::Refund(performance, refund), true));
                }
            }
        }
    }

    /// Compares an order with the provider's record, and with `repairs` also repairs the difference if the node can.
    pub(super) async fn review_order(
        self: &Arc<Self>,
        performance: &PerformanceId,
        order: OrderId,
        repairs: bool,
    ) -> Result<ReviewOutcome, ReviewError> {
        // 1. Compare the order with the provider's record. One that a service of the business settles has none.
        if repairs {
            self.forget_paid_debt(performance, order).await.map_err(ReviewError::OutOfReach)?;
        }
        let mut compared = self.compare_with_provider(performance, order).await?;
        // A refund that waits for an account has no task, which would see that somebody has made it in the provider's console.
        if repairs && compared.has_unbooked_refund && self.awaits_account(performance, compared.order) {
            drop(timeout(REPAIR_MAX, self.wait_for_refund_of(performance, compared.order)).await);
            compared = self.compare_with_provider(performance, order).await?;
        }
        if repairs && self.book_lost_fees(performance, &compared).await {
            compared = self.compare_with_provider(performance, order).await?;
        }
        // The provider may have paid a refund that has waited for funds.
        if compared.comparison == Comparison::Agree
            && let Ok(Some(refund)) =
                self.read_state(performance, |state| state.pending_refund_of(compared.order)).await
        {
            self.tasks.wake_task(&Task::Refund(performance.clone(), refund));
        }

        // 2. Set it right, if that is wanted and there is only one way, and compare once more.
        let repaired = match &compared.comparison {
            Comparison::Differ(found) if repairs && found.kind.is_repairable() => Some(found.clone()),
            _ => None,
        };
        if let Some(found) = &repaired {
            let (order, kind) = (compared.order, found.kind);
            metrics::counter!("earlybird_payments_repaired_total", "kind" => kind.as_str()).increment(1);
            tracing::info!(%performance, %order, %kind, "setting an order right");
            // The journal has no entry for the refund of a forgotten order. So it is kept as a difference first: if the node crashes or the
            // provider refuses, the next run tries again.
            if let (DifferenceKind::CapturedOtherwise, true, Some(facts)) =
                (kind, compared.is_forgotten, &compared.facts)
            {
                let of = Some((performance.clone(), order));
                self.retry_store(|| self.keep_difference(of.clone(), &facts.payment, found)).await;
            }
            // The repair is a task of its own and goes on after this time-out.
            drop(timeout(REPAIR_MAX, self.repair_order(performance, order, kind)).await);
            compared = self.compare_with_provider(performance, order).await?;
        }
        // 3. Keep for people what is left.
        if repairs {
            self.record_comparison(performance, &compared).await;
            if matches!(&compared.comparison, Comparison::Differ(found) if found.kind == DifferenceKind::Disputed)
            {
                self.withdraw_disputed_listing(performance, compared.order).await;
            }
        }
        Ok(match (compared.comparison, repaired) {
            (Comparison::Agree, None) => ReviewOutcome::Agrees,
            (Comparison::Agree, Some(found)) => ReviewOutcome::Repaired(compared.order, found),
            (Comparison::Differ(difference), _) => ReviewOutcome::Differs(compared.order, difference),
        })
    }

    async fn repair_order(
        self: &Arc<Self>,
        performance: &PerformanceId,
        order: OrderId,
        kind: DifferenceKind,
    ) {
        match kind {
            DifferenceKind::Unsettled => {
                // It may be parked until a deposit comes, which it has: only the end of the task tells that it has seen it.
                let mut stage = self.wake_payment(performance, order);
                while stage.changed().await.is_ok() {}
            }
            DifferenceKind::CapturedLate => {
                self.wait_for_task(Task::LateCapture(performance.clone(), order)).await;
                self.wait_for_refund_of(performance, order).await;
            }
            DifferenceKind::CapturedOtherwise => {
                self.wait_for_task(Task::WrongAmount(performance.clone(), order)).await;
            }
            DifferenceKind::DepositReverted => {
                self.wait_for_task(Task::Reversion(performance.clone(), order)).await;
            }
            _ => {}
        }
    }

    /// Waits for the pending refund of an order, if there is one.
    async fn wait_for_refund_of(self: &Arc<Self>, performance: &PerformanceId, order: OrderId) {
        if let Ok(Some(refund)) = self.read_state(performance, |state| state.pending_refund_of(order)).await {
            self.wait_for_task(Task::Refund(performance.clone(), refund)).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_engine::OrderStateName;

    use super::*;
    use crate::node::node_tests::{House, held, hold, pay, provider, until};

    #[tokio::test(flavor = "multi_thread")]
    async fn task_that_ends_after_a_reload_runs_again() {
        let (_simulator, config) = provider().await;
        let house = House::new();
        let (node, shard) = house.start(&config).await;
        let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        // Stands for a task whose outcome a failover has lost.
        let (_, ending) =
            node.payments.tasks.join_or_begin(Task::Payment(shard.performance().id.clone(), OrderId(1)));
        shard.submit_and_wait(pay(2, "ann", id, "key"), None).await.expect("the payment begins");
        node.payments.resume_tasks(&shard);
        drop(ending);
        let state = || shard.read_state(|state| state.order(OrderId(1)).map(|order| order.state));
        until("the order is paid", || state() == Some(OrderStateName::Paid)).await;
        node.drain().await;
    }
}
