//! Refunds that wait for days: for the seller's balance at the provider, or behind such a refund of the same order. Their tasks are
//! parked, so that no caller and no drain waits for them.

use std::time::Duration;

use earlybird_engine::{RefundId, RefundState, State};

use crate::payments::compare::{Difference, DifferenceKind};
use crate::payments::tasks::{TaskGuard, TaskStage};
use crate::payments::{Cancellation, Payments};
use crate::runtime::backoff::Backoff;

/// The pauses between questions to the provider. A webhook or a reconciliation ends a pause.
pub(super) const FUNDS_BACKOFF: Backoff = Backoff::new(Duration::from_secs(30), Duration::from_secs(3_600));
const TURN_PAUSE: Duration = Duration::from_millis(500);

impl Payments {
    /// Waits until the earlier refunds of the order are settled, because each one is checked against the payment's balance. Returns none
    /// when the refund is no longer this node's task.
    pub(crate) async fn wait_for_earlier_refunds(&self, refund: RefundId, guard: &TaskGuard) -> Option<()> {
        let is_first = |state: &State| {
            guard.remember_start(state);
            let order = state.refund(refund).filter(|view| *view.state == RefundState::Pending)?.order;
            state.order(order)?.route.provider()?;
            Some(state.pending_refund_of(order) == Some(refund))
        };
        while !self.read_state(guard.task().performance(), is_first).await.ok()?? {
            guard.leave_backlog();
            guard.set_stage(TaskStage::Parked);
            guard.wait_for_news(TURN_PAUSE).await;
        }
        guard.set_stage(TaskStage::Working);
        Some(())
    }

    /// Lists the refund as a difference, and waits until the provider no longer holds it. A refund that the provider
    /// has refused instead waits for one pause. Returns none as the function above does.
    pub(super) async fn wait_for_funds(
        &self,
        order: earlybird_engine::OrderId,
        (refund, balance_after_minor): (&Cancellation, i64),
        backoff: &mut Backoff,
        guard: &TaskGuard,
    ) -> Option<()> {
        let (performance, amount_minor) = (guard.task().performance(), refund.amount_minor.unwrap_or(0));
        if self.funds_warnings.is_due() {
            tracing::warn!(%performance, %order, "refunds wait for funds at the payment provider; `earlybirdctl differences` shows the sum to top up");
        }
        let difference = Difference {
            kind: DifferenceKind::RefundAwaitsFunds,
            ours_minor: balance_after_minor,
            theirs_minor: balance_after_minor.saturating_add(amount_minor),
            provider_code: Box::default(),
        };
        // A payment has one difference, and a dispute has a deadline.
        let known = self.retry_store(|| self.store.difference(&refund.payment.payment_key)).await;
        if known
            .is_none_or(|known| known.closure.is_some() || &*known.kind != DifferenceKind::Disputed.as_str())
        {
            self.retry_store(|| {
                self.keep_difference(Some((performance.clone(), order)), &refund.payment, &difference)
            })
            .await;
        }
        guard.leave_backlog();
        guard.set_stage(TaskStage::Parked);
        loop {
            self.pause_task(guard, backoff).await?;
            // Thousands may wait, and buyers' payments share the account's rate.
            let _turn = self.funds_questions.lock().await;
            if let Ok(record) = self.find_record(&refund.payment, &refund.route).await
                && record.as_ref().is_none_or(|record| record.sum_unfunded() == 0)
            {
                guard.set_stage(TaskStage::Working);
                return Some(());
            }
        }
    }
}
