//! Calls to the provider: how many run at a time, and the pauses between the attempts of a task.

use std::time::Duration;

use earlybird_engine::{OrderId, OrderStateName, ProviderRoute, RefundState, State};
use earlybird_proto::names::organiser_of;
use tokio::sync::Semaphore;
use tokio::time::Instant;

use super::bill::is_unclaimed_for_good;
use super::provider::accounts::has_intents;
use super::provider_answer::{ProviderAnswer, interpret_record};
use super::tasks::{Task, TaskGuard};
use super::{Cancellation, Charge, GatewayError, PaymentName, PaymentRecord, Payments};
use crate::runtime::backoff::Backoff;

/// Longest pause between two questions to the provider.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(30);

impl Payments {
    /// Waits before the next call, and returns none if the task is no longer due on this node. During a pause the performance
    /// may have moved to another node, been settled there, and even come back.
    pub(super) async fn pause_task(&self, guard: &TaskGuard, backoff: &mut Backoff) -> Option<()> {
        guard.wait_for_news(backoff.next_pause()).await;
        let task = guard.task();
        let is_due = |state: &State| match task {
            Task::Payment(_, order) => is_in(state, *order, OrderStateName::Paying),
            Task::LateCapture(_, order) => is_in(state, *order, OrderStateName::Declined),
            Task::Reversion(_, order) => is_in(state, *order, OrderStateName::Paid),
            Task::WrongAmount(_, order) => {
                is_unclaimed_for_good(state, *order) || state.has_forgotten(*order)
            }
            Task::Refund(_, refund) => {
                state.refund(*refund).is_some_and(|refund| *refund.state == RefundState::Pending)
            }
        };
        self.read_state(task.performance(), |state| is_due(state).then_some(())).await.ok()?
    }

    /// Pauses between calls to the provider.
    pub(super) fn provider_backoff(&self) -> Backoff {
        Backoff::new(self.config.retry_after, RETRY_AFTER_MAX)
    }

    /// Reads the provider's record of a charge.
    pub(super) async fn ask_about_charge(&self, charge: &Charge) -> Result<ProviderAnswer, GatewayError> {
        let record = self.find_record(&charge.payment, &charge.route).await?;
        record.map_or(Ok(ProviderAnswer::NotFound), |record| interpret_record(charge, record))
    }

    /// Reads the provider's record of a payment; none if it has no such payment.
    pub(super) async fn find_record(
        &self,
        payment: &PaymentName,
        route: &ProviderRoute,
    ) -> Result<Option<PaymentRecord>, GatewayError> {
        self.call_within_share(payment, route, self.accounts.find_payment(payment, route)).await
    }

    /// Has the provider refund a payment, or close its virtual account.
    pub(super) async fn send_cancellation(&self, cancellation: &Cancellation) -> Result<(), GatewayError> {
        self.call_within_share(
            &cancellation.payment,
            &cancellation.route,
            self.accounts.cancel_payment(cancellation),
        )
        .await
    }

    /// Runs a call about a payment within its organiser's share: half of `concurrency_max`. Reviews call the provider directly, since a
    /// review that waited here would hold up the reviews of all organisers.
    pub(super) async fn call_within_share<T>(
        &self,
        payment: &PaymentName,
        route: &ProviderRoute,
        call: impl Future<Output = Result<T, GatewayError>>,
    ) -> Result<T, GatewayError> {
        if has_intents(route) {
            return self.watch_provider(call).await;
        }
        let Some(organiser) = organiser_of(&payment.order_reference) else {
            return self.call_provider(call).await;
        };
        let half = self.config.concurrency_max.div_ceil(2);
        let permits = self.organiser_permits.find_or_make(organiser, || Semaphore::new(half));
        let _permit = permits.acquire().await.ok();
        self.call_provider(call).await
    }

    /// Runs a call to the provider once fewer than `concurrency_max` are under way, and measures it.
    pub(super) async fn call_provider<T>(
        &self,
        call: impl Future<Output = Result<T, GatewayError>>,
    ) -> Result<T, GatewayError> {
        // The semaphore is never closed; without a permit the call is merely not counted.
        let _permit = self.permits.acquire().await.ok();
        let started = Instant::now();
        let outcome = self.watch_provider(call).await;
        metrics::histogram!("earlybird_provider_seconds").record(started.elapsed());
        outcome
    }

    /// Runs a call without a permit. An account with intents limits and measures its own calls: those that wait for its rate must not
    /// keep the permits of other accounts.
    pub(super) async fn watch_provider<T>(
        &self,
        call: impl Future<Output = Result<T, GatewayError>>,
    ) -> Result<T, GatewayError> {
        let outcome = call.await;
        self.health.record_call(&outcome);
        outcome
    }
}

fn is_in(state: &State, order: OrderId, wanted: OrderStateName) -> bool {
    state.order(order).is_some_and(|order| order.state == wanted)
}
