//! Deposits: the buyer pays into a virtual account, within hours or days or not at all.
//!
//! ```text
//!  provider issues an account ──► row in the store ──► AwaitDeposit, durable ──► parked
//!      parked ──webhook, an hour, the deadline──► read the record ──paid──► ConfirmPayment
//!                                                  │ dead, closed ──► DeclinePayment
//!                                                  │ deadline passed, order or performance cancelled ──► close the account, read again
//!                                                  └ still waiting, time-out ──► parked
//!
//!  the bank takes a deposit back ──► close the account ──closed──► RevertDeposit
//!                                          └ paid again ──► the order stays paid
//! ```
//!
//! Invariant: the account is closed before its order is declined or loses its seats. Otherwise the buyer could pay for seats
//! that belong to somebody else.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Action, OrderId, OrderStateName, Rejection, State, Timestamp};
use earlybird_persistence as store;
use earlybird_persistence::{DepositAccountRow, PerformanceId};

use super::attempt_number::AttemptNumber;
use super::bill::{Bill, read_bill};
use super::journal::JournalOutcome;
use super::provider_answer::{ChargeAnswer, ProviderAnswer};
use super::reference::{REVERSION_MARK, deposit_close_key};
use super::tasks::{TaskGuard, TaskStage};
use super::{Deposit, GatewayError, Payments};
use crate::runtime::clock::time_left;
use crate::runtime::time::to_store;
use crate::sale::shard::Shard;

/// How often the provider is asked about an account without a webhook, since webhooks can be lost.
const ASK_EVERY: Duration = Duration::from_secs(3_600);
/// Deadline of an account for which the provider gives none: the performance's own deadline applies.
pub(super) const NO_DEADLINE: Timestamp = Timestamp(i64::MAX as u64);
/// The decline reason of an order that `CancelDeposit` has ended.
pub(super) const DEPOSIT_CANCELLED: &str = "DEPOSIT_CANCELLED";

/// The engine's answer to an issued account.
enum AwaitOutcome {
    /// The order waits for the deposit.
    Waiting,
    /// The performance accepts no virtual accounts.
    NotAllowed,
    /// The order is not being paid any more, or another node owns it.
    Over,
}

/// By when the deposit of an order must be paid: the deadline that it was given, or the start if that was brought forward since.
pub fn read_deposit_deadline(shard: &Shard, order: OrderId) -> Option<Timestamp> {
    shard.read_state(|state| Some(state.order(order)?.deposit_deadline?.min(state.payment_cutoff(order)?)))
}

impl Payments {
    /// Waits for the deposit until the provider's answer is definite. Returns none when the order is no longer this node's
    /// task.
    pub(super) async fn wait_for_deposit(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
        deposit: Deposit,
        guard: &TaskGuard,
    ) -> Option<ChargeAnswer> {
        self.clock.machine().pass_failpoint("deposit-issued");
        // 1. Store the account and its deadline, so that the buyer can be shown where to pay.
        match self.await_deposit(performance, bill, deposit).await {
            AwaitOutcome::Waiting => {}
            AwaitOutcome::NotAllowed => {
                return self.close_account(bill, "VIRTUAL_ACCOUNT_NOT_ALLOWED", guard).await;
            }
            AwaitOutcome::Over => return None,
        }
        self.clock.machine().pass_failpoint("deposit-awaited");
        // 2. Answer the callers, who are not to wait for days.
        guard.leave_backlog();
        guard.set_stage(TaskStage::Parked);
        let (mut pause, mut backoff) = (ASK_EVERY, self.provider_backoff());
        loop {
            // 3. Close the account once its deadline has passed or the order or the performance was cancelled.
            let (deadline, reason) = self.deposit_deadline(performance, bill).await?;
            let left = time_left(self.clock.now(), deadline);
            if left.is_zero() {
                guard.set_stage(TaskStage::Working);
                return self.close_account(bill, reason, guard).await;
            }
            // 4. Wait for a webhook, and ask the provider then: what a webhook says is not believed.
            guard.wait_for_news(left.min(pause)).await;
            match self.ask_about_charge(&bill.charge).await {
                Ok(
                    ProviderAnswer::Definite(ChargeAnswer::AwaitingDeposit(_))
                    | ProviderAnswer::Open
                    | ProviderAnswer::NotFound,
                ) => {
                    (pause, backoff) = (ASK_EVERY, self.provider_backoff());
                }
                // The webhook that led to this question comes only once, so the question is repeated soon.
                Err(_) => pause = backoff.next_pause(),
                Ok(ProviderAnswer::Definite(answer)) => {
                    guard.set_stage(TaskStage::Working);
                    return Some(answer);
                }
            }
        }
    }

    /// Stores the account, and has the order wait for its deposit.
    async fn await_deposit(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
        deposit: Deposit,
    ) -> AwaitOutcome {
        let look = |shard: &Arc<Shard>| shard.start_time();
        let Ok(starts_at) = self.read_shard(performance, look).await else { return AwaitOutcome::Over };
        // A buyer who paid after the start would miss the show, and get nothing back. A start that has passed says nothing: the sale goes on
        // at the door.
        let starts_at = starts_at.filter(|starts_at| *starts_at > self.clock.now());
        let deadline = deposit.deadline.unwrap_or(NO_DEADLINE).min(starts_at.unwrap_or(NO_DEADLINE));
        self.store_deposit_account(performance, bill, deposit).await;
        match self.write_to_journal(performance, Action::AwaitDeposit { order: bill.order, deadline }).await {
            JournalOutcome::Rejected(Rejection::VirtualAccountNotAllowed) => AwaitOutcome::NotAllowed,
            JournalOutcome::Written | JournalOutcome::Rejected(Rejection::DepositAwaited { .. }) => {
                AwaitOutcome::Waiting
            }
            JournalOutcome::Rejected(_) | JournalOutcome::OutOfReach(_) => AwaitOutcome::Over,
        }
    }

    /// The deadline of the deposit, and the decline reason after it. None when the order is no longer this node's task.
    async fn deposit_deadline(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
    ) -> Option<(Timestamp, &'static str)> {
        let look = |shard: &Arc<Shard>| {
            let deadline = read_deposit_deadline(shard, bill.order)?;
            shard.read_state(|state| {
                Some(match state.cancelled_at() {
                    _ if state.is_deposit_cancelled(bill.order) => (Timestamp(0), DEPOSIT_CANCELLED),
                    Some(_) => (Timestamp(0), "PERFORMANCE_CANCELLED"),
                    None => (deadline, "DEPOSIT_NOT_PAID"),
                })
            })
        };
        self.read_shard(performance, look).await.ok().flatten()
    }

    async fn store_deposit_account(&self, performance: &PerformanceId, bill: &Bill, deposit: Deposit) {
        let row = DepositAccountRow {
            performance: performance.clone(),
            order: store::OrderId(bill.order.0),
            order_reference: bill.charge.payment.order_reference.as_str().into(),
            bank_code: deposit.bank_code.into(),
            account_number: deposit.account_number.into(),
            secret: deposit.secret.into(),
            deadline: to_store(deposit.deadline.unwrap_or(NO_DEADLINE)),
        };
        self.retry_store(|| self.store.put_deposit_account(&row)).await;
    }

    /// Closes the account of a deposit that the bank took back, and then frees the order's seats.
    pub(super) async fn run_reversion(&self, performance: &PerformanceId, order: OrderId, guard: &TaskGuard) {
        let look = |state: &State| {
            guard.remember_start(state);
            read_bill(performance, state, order, OrderStateName::Paid)
        };
        let Ok(Some(bill)) = self.read_state(performance, look).await else { return };
        match self.close_account(&bill, REVERSION_MARK, guard).await {
            None | Some(ChargeAnswer::Captured(_) | ChargeAnswer::CapturedOtherwise(_)) => return,
            Some(ChargeAnswer::Declined(_) | ChargeAnswer::AwaitingDeposit(_)) => {}
        }
        self.clock.machine().pass_failpoint("reversion-closed");
        let note = "the bank took the deposit back".into();
        self.write_to_journal(performance, Action::RevertDeposit { order, note }).await;
        self.clock.machine().pass_failpoint("reversion-noted");
    }

    /// Closes the account at the provider, until that is definite. A deposit that comes at the last moment counts, and is
    /// returned. Returns none when the task is no longer this node's.
    pub(super) async fn close_account(
        &self,
        bill: &Bill,
        reason: &str,
        guard: &TaskGuard,
    ) -> Option<ChargeAnswer> {
        let mut attempt = AttemptNumber::default();
        let mut backoff = self.provider_backoff();
        loop {
            let key = deposit_close_key(&bill.charge.payment.order_reference, bill.order, attempt.get());
            // The record is read before every attempt, since closing an account that was paid into would refund the deposit.
            match self.ask_about_charge(&bill.charge).await {
                Ok(ProviderAnswer::Definite(ChargeAnswer::Declined(_))) => {
                    return Some(ChargeAnswer::Declined(reason.to_owned()));
                }
                Ok(ProviderAnswer::Definite(
                    answer @ (ChargeAnswer::Captured(_) | ChargeAnswer::CapturedOtherwise(_)),
                )) => return Some(answer),
                Ok(
                    ProviderAnswer::Definite(ChargeAnswer::AwaitingDeposit(_))
                    | ProviderAnswer::Open
                    | ProviderAnswer::NotFound,
                ) => match self.send_cancellation(&bill.cancel_whole(reason, key)).await {
                    Ok(()) => return Some(ChargeAnswer::Declined(reason.to_owned())),
                    Err(GatewayError::Unknown { is_answered, .. }) => attempt.count_attempt(is_answered),
                    Err(_) => attempt.count_attempt(true),
                },
                Err(_) => {}
            }
            tracing::debug!(order = %bill.order, "cannot close a virtual account yet");
            self.pause_task(guard, &mut backoff).await?;
        }
    }
}
