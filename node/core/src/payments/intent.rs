//! Charges an order at a provider with intents, and waits for the buyer if the provider asks for an action.
//!
//! ```text
//!  create the intent ──► IntentCreated, durable ──► confirm ──succeeded──► captured
//!                                                      ├─ needs an action ──► parked ──webhook, caller, a minute──► read it again
//!                                                      └─ failed, deadline, given up ──► cancel ──done──► declined
//!                                                                                          └ refused, time-out ──► read it again
//! ```
//!
//! Invariants: an intent is confirmed only after its id is durable, so an order without one can be declined at any time. An order with
//! one is declined only after the provider has cancelled it, because the buyer can complete an action without this server.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    ACTION_NOT_COMPLETED, Action, Millis, OrderId, OrderStateName, PaymentIntent, State, Timestamp,
};
use earlybird_persistence::PerformanceId;

use super::bill::Bill;
use super::declines::{ALREADY_PAID, KEY_REFUSED, PROVIDER_UNAVAILABLE};
use super::journal::JournalOutcome;
use super::provider::intents::{IntentGateway, IntentState};
use super::provider_answer::{ChargeAnswer, ProviderAnswer, interpret_record};
use super::tasks::{TaskGuard, TaskStage};
use super::{GatewayError, Payments};
use crate::runtime::clock::{millis, time_left};
use crate::sale::shard::Shard;

/// How often the provider is asked about an action without a webhook, since webhooks can be lost.
const ASK_EVERY: Duration = Duration::from_secs(60);
/// Errors of a confirmation after which the intent is cancelled. The provider repeats an error to the same key, and another key is unsafe.
const CONFIRM_ERRORS_MAX: u32 = 3;
/// How long the task waits for the commit of the intent before it looks for the shard again.
const COMMIT_PATIENCE: Duration = Duration::from_secs(5);

/// The store is not asked for lost payments of a younger hold that this run of the node has made, which spares an on-sale the reads.
const FRESH_HOLD_MAX: Millis = Millis(20 * 60_000);

/// The progress of one run.
#[derive(Default)]
struct IntentRun {
    /// The state of the intent, if the last call has told it.
    known: Option<IntentState>,
    confirm_errors: u32,
    /// Set once the intent is to be cancelled.
    decline_reason: Option<String>,
}

impl Payments {
    /// Returns the provider's definite answer; none when the payment is no longer this node's task.
    pub(super) async fn charge_by_intent(
        &self,
        performance: &PerformanceId,
        bill: &mut Bill,
        guard: &TaskGuard,
    ) -> Option<ChargeAnswer> {
        let mut run = IntentRun::default();
        if bill.charge.route.intent.is_none() {
            match self.create_intent(performance, bill, guard).await? {
                Ok(is_new) => run.known = is_new.then_some(IntentState::Unconfirmed),
                // The performance may have been at another node meanwhile, and that one may have confirmed an intent.
                Err(_) if self.has_intent(performance, bill.order).await? => {}
                Err(reason) => return Some(ChargeAnswer::Declined(reason)),
            }
        }
        let intent = self.read_durable_intent(performance, bill.order).await?;
        bill.charge.route.intent = Some(intent.clone());
        self.clock.machine().pass_failpoint("intent-recorded");
        let Some(gateway) = self.accounts.find_intent_gateway(&bill.charge.route) else {
            return self.wait_for_account(performance, bill, guard).await;
        };
        let mut backoff = self.provider_backoff();
        loop {
            let state = match run.known.take() {
                Some(known) => Ok(Some(known)),
                None => self.watch_provider(gateway.read_intent(&intent.id)).await,
            };
            let answer = match state {
                Ok(Some(state)) => {
                    self.advance_intent(gateway, (bill, &intent), state, &mut run, guard).await?
                }
                Ok(None) => self
                    .decline_if_given_up(performance, bill)
                    .await
                    .map_or(IntentStep::Retry, IntentStep::End),
                Err(_) => IntentStep::Retry,
            };
            match answer {
                IntentStep::End(answer) => return Some(answer),
                IntentStep::GoOn => {}
                IntentStep::Retry => self.pause_task(guard, &mut backoff).await?,
            }
        }
    }

    /// Does what the state of the intent calls for.
    async fn advance_intent(
        &self,
        gateway: &dyn IntentGateway,
        (bill, intent): (&Bill, &PaymentIntent),
        state: IntentState,
        run: &mut IntentRun,
        guard: &TaskGuard,
    ) -> Option<IntentStep> {
        guard.show_action(None);
        let deadline = self
            .read_state(guard.task().performance(), |state| find_action_deadline(state, bill.order))
            .await
            .ok()??;
        let left = time_left(self.clock.now(), deadline);
        let stop_reason = self.find_stop_reason(bill.order, guard).await?;
        let reason = match state {
            IntentState::Succeeded(record) => {
                return Some(match interpret_record(&bill.charge, *record) {
                    Ok(ProviderAnswer::Definite(answer)) => IntentStep::End(answer),
                    _ => IntentStep::Retry,
                });
            }
            IntentState::Cancelled => {
                let reason = run.decline_reason.take().or(stop_reason);
                let otherwise = if left.is_zero() { ACTION_NOT_COMPLETED } else { "CANCELED" };
                return Some(IntentStep::End(ChargeAnswer::Declined(
                    reason.unwrap_or_else(|| otherwise.to_owned()),
                )));
            }
            IntentState::Processing => return Some(IntentStep::Retry),
            IntentState::Failed(reason) => reason,
            _ if let Some(reason) = run.decline_reason.take().or(stop_reason) => reason,
            IntentState::NeedsAction(_) if left.is_zero() => ACTION_NOT_COMPLETED.to_owned(),
            IntentState::NeedsAction(action) => {
                guard.show_action(Some(action));
                guard.leave_backlog();
                guard.set_stage(TaskStage::Parked);
                guard.wait_for_news(left.min(ASK_EVERY)).await;
                guard.set_stage(TaskStage::Working);
                return Some(IntentStep::GoOn);
            }
            IntentState::Unconfirmed if left.is_zero() || run.confirm_errors >= CONFIRM_ERRORS_MAX => {
                PROVIDER_UNAVAILABLE.to_owned()
            }
            IntentState::Unconfirmed => return Some(self.confirm_intent(gateway, (bill, intent), run).await),
        };
        let reason = run.decline_reason.get_or_insert(reason).clone();
        self.clock.machine().pass_failpoint("intent-cancelling");
        let cancelled = self.watch_provider(gateway.cancel_intent(&intent.id)).await;
        tracing::debug!(order = %bill.order, ?cancelled, "tried to cancel an intent");
        Some(match cancelled {
            Ok(()) => IntentStep::End(ChargeAnswer::Declined(reason)),
            Err(_) => IntentStep::Retry,
        })
    }

    async fn confirm_intent(
        &self,
        gateway: &dyn IntentGateway,
        (bill, intent): (&Bill, &PaymentIntent),
        run: &mut IntentRun,
    ) -> IntentStep {
        let confirmed = self.watch_provider(gateway.confirm_intent(&intent.id, &bill.charge)).await;
        self.clock.machine().pass_failpoint("intent-confirmed");
        match confirmed {
            Ok(IntentState::Unconfirmed) | Err(GatewayError::Unknown { is_answered: true, .. }) => {
                run.confirm_errors += 1
            }
            Ok(state) => {
                run.known = Some(state);
                return IntentStep::GoOn;
            }
            Err(_) => {}
        }
        tracing::debug!(order = %bill.order, "the outcome of a confirmation is unknown");
        metrics::counter!("earlybird_payments_unknown_total").increment(1);
        IntentStep::Retry
    }

    /// Creates the intent and writes it to the journal. Returns whether the order has this intent and not an earlier one, or why the order
    /// is to be declined.
    async fn create_intent(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
        guard: &TaskGuard,
    ) -> Option<Result<bool, String>> {
        if self.has_lost_payment(performance, bill).await? {
            return Some(Err(ALREADY_PAID.to_owned()));
        }
        let description = self.describe_order(performance, bill.order).await?;
        let (mut attempt, mut backoff) = (1, self.provider_backoff());
        let (id, timeout) = loop {
            if let Some(reason) = self.find_stop_reason(bill.order, guard).await? {
                return Some(Err(reason));
            }
            let create = async {
                let gateway = self.accounts.require_intent_gateway(&bill.charge.route)?;
                Ok((
                    gateway.create_intent(&bill.charge, &description, attempt).await?,
                    gateway.action_timeout(),
                ))
            };
            match self.watch_provider(create).await {
                Ok(created) => break created,
                Err(GatewayError::Declined(reason)) => return Some(Err(reason)),
                Err(GatewayError::Unknown { is_answered, .. }) => attempt += u32::from(is_answered),
                // Another node may have the key that this one lacks.
                Err(GatewayError::Misconfigured(_))
                    if self.accounts.lacks_account(&bill.charge.route) || self.is_off() => {}
                Err(GatewayError::Misconfigured(_)) => return Some(Err(KEY_REFUSED.to_owned())),
            }
            tracing::debug!(order = %bill.order, attempt, "cannot create an intent yet");
            let now = self.clock.now();
            let has_time = |state: &State| {
                Some(state.hold_time(now) < state.hold(state.order(bill.order)?.hold)?.deadline)
            };
            if !self.read_state(performance, has_time).await.ok()?? {
                return Some(Err(PROVIDER_UNAVAILABLE.to_owned()));
            }
            self.pause_task(guard, &mut backoff).await?;
        };
        self.clock.machine().pass_failpoint("intent-created");
        let deadline_ms = self.clock.now().plus(Millis(millis(timeout))).0;
        let intent = Box::new(PaymentIntent { order: bill.order.0, id, deadline_ms });
        Some(Ok(
            self.write_to_journal(performance, Action::RecordIntent(intent)).await == JournalOutcome::Written
        ))
    }

    /// Whether reconciliation has found money for the hold whose order a restore or a failover has lost.
    async fn has_lost_payment(&self, performance: &PerformanceId, bill: &Bill) -> Option<bool> {
        let is_old = |state: &State| {
            let created_at = state.hold(state.order(bill.order)?.hold)?.created_at;
            Some(created_at <= self.started_at || self.clock.now().since(created_at) > FRESH_HOLD_MAX)
        };
        if !self.read_state(performance, is_old).await.ok()?? {
            return Some(false);
        }
        let payment = &bill.charge.payment;
        let lost = self.retry_store(|| self.store.orderless_payments(&payment.order_reference)).await;
        Some(lost.iter().any(|key| *key != payment.payment_key))
    }

    /// The title and the booking reference, for the provider's dashboard and receipt.
    async fn describe_order(&self, performance: &PerformanceId, order: OrderId) -> Option<String> {
        let read = |shard: &Arc<Shard>| {
            let changed = shard.read_state(|state| Some(state.terms()?.display_name.clone()));
            let began_at = shard.read_state(|state| Some(state.order(order)?.began_at))?;
            Some((changed.unwrap_or_else(|| shard.performance().spec.display_name.clone()), began_at))
        };
        let (title, began_at) = self.read_shard(performance, read).await.ok()??;
        let references = self.retry_store(|| self.contacts.booking_references(performance)).await;
        Some(format!("{title} ({})", references.write(order.0, began_at)))
    }

    async fn has_intent(&self, performance: &PerformanceId, order: OrderId) -> Option<bool> {
        let look = |state: &State| Some(state.order(order)?.route.provider()?.intent.is_some());
        self.read_state(performance, look).await.ok()?
    }

    /// The intent of an order that is being paid, once no crash can lose it.
    async fn read_durable_intent(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Option<PaymentIntent> {
        let look = |shard: &Arc<Shard>| {
            shard.read_state(|state| {
                let view = state.order(order).filter(|view| view.state == OrderStateName::Paying)?;
                Some((Arc::clone(shard), view.route.provider()?.intent.clone()?, view.last_sequence))
            })
        };
        let mut backoff = self.provider_backoff();
        loop {
            let (shard, intent, sequence) = self.read_shard(performance, look).await.ok()??;
            if shard.wait_until_durable(sequence, COMMIT_PATIENCE).await.is_ok() {
                return Some(intent);
            }
            backoff.wait().await;
        }
    }

    /// Why a payment is to end before its deadline, if it is. The outer none means that it is no longer this node's task.
    async fn find_stop_reason(&self, order: OrderId, guard: &TaskGuard) -> Option<Option<String>> {
        let look = |state: &State| {
            state.order(order).filter(|view| view.state == OrderStateName::Paying)?;
            Some(state.cancelled_at().map(|_| "PERFORMANCE_CANCELLED".to_owned()))
        };
        Some(self.read_state(guard.task().performance(), look).await.ok()??.or_else(|| guard.ended_because()))
    }
}

pub(super) fn find_action_deadline(state: &State, order: OrderId) -> Option<Timestamp> {
    Some(state.order(order)?.route.provider()?.intent.as_ref()?.deadline().min(state.payment_cutoff(order)?))
}

enum IntentStep {
    End(ChargeAnswer),
    /// Go on at once.
    GoOn,
    /// Pause, and read the intent again.
    Retry,
}
