//! Settles one payment or one refund: reads it from the journal, has the provider carry it out, and writes the outcome to the
//! journal.

use earlybird_engine::{
    Action, OrderId, OrderStateName, RefundId, RefundReason, RefundState, State, sum_tax_free_minor,
};
use earlybird_persistence::{HoldId, HoldToken, PerformanceId};

use super::bill::{Bill, read_bill};
use super::deposit::DEPOSIT_CANCELLED;
use super::journal::JournalOutcome;
use super::provider::accounts::has_intents;
use super::provider_answer::{ANOTHER_AMOUNT, ChargeAnswer};
use super::reference::{REVERSION_MARK, payment_name_of, refund_mark};
use super::refunds::refund::{DEPOSIT_REVERTED, RefundAnswer, Repayment};
use super::resale::has_later_payout;
use super::tasks::TaskGuard;
use super::{Cancellation, PaymentName, Payments, paid_outside};

/// The facts about a finished settlement that decide whether its order needs a review.
pub(super) struct SettledPayment {
    pub(super) payment: PaymentName,
    /// Another node owned the performance for a while and declined the order, so the capture is late.
    pub(super) is_late: bool,
    pub(super) is_wrong_amount: bool,
}

pub(super) enum RefundEnd {
    Settled {
        order: OrderId,
        needs_review: bool,
    },
    /// The refund of this order stays pending until a request names a bank account.
    AwaitsAccount(OrderId),
}

impl Payments {
    /// Settles the payment of an order whose `BeginPayment` is durable. With `asks_first`, an earlier run may have charged
    /// it. Returns none when the payment is no longer this node's task.
    pub(super) async fn run_payment(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        asks_first: bool,
        guard: &TaskGuard,
    ) -> Option<SettledPayment> {
        // 1. Read from the order what is to be charged. An order that is not being paid any more needs nothing.
        let look = |state: &State| {
            guard.remember_start(state);
            let bill = read_bill(performance, state, order, OrderStateName::Paying)?;
            Some((bill, state.is_payment_returned(order), state.is_deposit_cancelled(order)))
        };
        let (mut bill, is_returned, is_cancelled) = self.read_state(performance, look).await.ok()??;
        self.clock.machine().pass_failpoint("pay-begun");
        // 2. Charge it, until the provider's answer is definite.
        let first = if is_returned {
            // An earlier order with this payment key is being refunded. The provider's record may still say "captured".
            ChargeAnswer::Declined("PAYMENT_RETURNED".to_owned())
        } else if has_intents(&bill.charge.route) {
            self.charge_by_intent(performance, &mut bill, guard).await?
        } else if self.accounts.lacks_account(&bill.charge.route) {
            self.wait_for_account(performance, &bill, guard).await?
        } else {
            self.charge_until_definite(&mut bill, asks_first, guard).await?
        };
        let is_captured_at_once = matches!(first, ChargeAnswer::Captured(_));
        // 3. Two answers are definite and do not end the payment: the buyer has an account to pay into, which may take days,
        //    or another amount was captured than the order costs.
        let answer = self.resolve_answer(performance, &bill, first, guard).await?;
        // A webhook since the last question may tell of a late capture, or of a deposit that the bank took back. It has
        // been acknowledged, so it must be durable before the outcome is: a restart asks no more about a settled order.
        if !is_captured_at_once && guard.stop_taking_news() {
            self.keep_unanswered_webhook(performance, order).await;
        }
        self.clock.machine().pass_failpoint("pay-answered");
        let is_wrong_amount = matches!(&answer, ChargeAnswer::Declined(reason) if reason == ANOTHER_AMOUNT);
        // 4. Write the outcome to the journal: the seats are sold, or the hold goes on without a payment. Callers who wait
        //    for the payment are answered once this entry is durable (I3).
        let is_late = match answer {
            ChargeAnswer::Captured(receipt) => {
                let written =
                    self.write_to_journal(performance, Action::ConfirmPayment { order, receipt }).await;
                tracing::debug!(%performance, %order, ?written, "a payment is captured");
                matches!(written, JournalOutcome::Rejected(_))
            }
            ChargeAnswer::Declined(reason) => {
                // After a restart the account may be closed already, and the provider's record does not say why.
                let reason =
                    if is_cancelled && !is_wrong_amount { DEPOSIT_CANCELLED.into() } else { reason.into() };
                self.write_to_journal(performance, Action::DeclinePayment { order, reason }).await;
                false
            }
            // Step 3 ends with neither. Should it, the order stays as it is, and its next activation settles it.
            ChargeAnswer::AwaitingDeposit(_) | ChargeAnswer::CapturedOtherwise(_) => return None,
        };
        Some(SettledPayment { payment: bill.charge.payment, is_late, is_wrong_amount })
    }

    /// Turns the first definite answer into one that ends the payment. Returns none when the payment is no longer this node's
    /// task.
    async fn resolve_answer(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
        first: ChargeAnswer,
        guard: &TaskGuard,
    ) -> Option<ChargeAnswer> {
        let answer = match first {
            ChargeAnswer::AwaitingDeposit(deposit) => {
                self.wait_for_deposit(performance, bill, deposit, guard).await?
            }
            answer => answer,
        };
        match answer {
            ChargeAnswer::CapturedOtherwise(record) => {
                self.settle_wrong_amount(performance, bill, &record, guard).await
            }
            answer => Some(answer),
        }
    }

    /// Settles a refund whose `BeginRefund` is durable. Returns none when the refund is no longer this node's task.
    pub(super) async fn run_refund(
        &self,
        performance: &PerformanceId,
        refund: RefundId,
        asks_first: bool,
        guard: &TaskGuard,
    ) -> Option<RefundEnd> {
        self.wait_for_earlier_refunds(refund, guard).await?;

        // 1. Read from the journalled state what goes back, and from the store the account that it goes to, if one was named.
        let look = |state: &State| read_pending_refund(performance, state, refund);
        let Ok(Some(mut repayment)) = self.read_state(performance, look).await else { return None };
        let order = repayment.order;
        if !repayment.is_asked_for {
            // Those of a cancelled performance may be thousands, and must not keep buyers of others from theirs.
            guard.leave_backlog();
        }
        repayment.cancellation.refund_account = self.find_account(performance, order).await;
        self.clock.machine().pass_failpoint("refund-begun");
        // 2. Have the provider pay it back, until its answer is definite.
        let answer = self.refund_and_close_account(performance, &mut repayment, asks_first, guard).await?;
        self.clock.machine().pass_failpoint("refund-answered");
        // 3. A refund that lacks an account stays pending, without a task. One that the provider has refused is of no use.
        let is_reverted = answer == RefundAnswer::Reverted && repayment.rests_on_deposit();
        let mut is_in_doubt = answer.doubts_balance();
        let action = match answer {
            RefundAnswer::Reverted if is_reverted => {
                Action::FailRefund { refund, reason: DEPOSIT_REVERTED.into() }
            }
            RefundAnswer::Done | RefundAnswer::Reverted => Action::CompleteRefund { refund },
            RefundAnswer::Refused(reason) => {
                if is_in_doubt {
                    // Until step 5 has found out what the provider has.
                    let (of, payment) = (Some((performance.clone(), order)), &repayment.cancellation.payment);
                    self.retry_store(|| self.keep_not_compared(of.clone(), payment)).await;
                } else if self.is_owed_by_house(performance, &repayment).await {
                    self.keep_refusal(&repayment, &reason).await;
                    // The provider may refuse because somebody has paid a part back by hand.
                    is_in_doubt = true;
                }
                Action::FailRefund { refund, reason: reason.into() }
            }
            RefundAnswer::AccountNeeded => {
                if let Some(account) = &repayment.cancellation.refund_account {
                    self.forget_account(performance, order, account).await;
                }
                self.mark_awaiting_account(performance, order);
                return Some(RefundEnd::AwaitsAccount(order));
            }
        };
        // 4. Delete the account, also one that was named too late to be used, and write the outcome to the journal. No request
        //    may name another in between, since nobody would delete it. A seller's account stays for later payouts.
        let hold_lock = self.coupons.lock_hold(&repayment.hold).await;
        let is_needed =
            |state: &State| state.refund(refund).map(|view| has_later_payout(state, order, view.seats));
        if (repayment.cancellation.refund_account.is_some() || !repayment.is_asked_for)
            && !matches!(self.read_state(performance, is_needed).await, Ok(Some(true)))
            && let Some(account) = self.read_account(performance, order).await
        {
            self.forget_account(performance, order, &account).await;
        }
        let is_done = matches!(action, Action::CompleteRefund { .. });
        let written = self.write_to_journal(performance, action).await;
        tracing::debug!(%performance, %order, is_done, ?written, "a refund has ended");
        drop(hold_lock);
        // 5. Ask for a review if something was known to differ. It may do so still: somebody gave back more by hand. The review
        //    also frees all seats of a deposit that is gone.
        let payment = &repayment.cancellation.payment;
        let is_booking = is_done && repayment.reason == RefundReason::PaidByProvider;
        let needs_review = is_reverted
            || is_booking
            || repayment.was_held
            || is_in_doubt
            || (is_done && self.may_have_difference(payment).await);
        Some(RefundEnd::Settled { order, needs_review })
    }

    /// Whether the money has to go back although the provider refuses: nobody asked for the refund, or the performance was cancelled.
    async fn is_owed_by_house(&self, performance: &PerformanceId, repayment: &Repayment) -> bool {
        !repayment.is_asked_for
            || matches!(self.read_state(performance, State::cancelled_at).await, Ok(Some(_)))
    }

    /// Refunds until the provider's answer is definite. If the bank has taken a deposit back, there is nothing to refund,
    /// but the buyer could pay into the virtual account again: it is closed before the refund completes.
    async fn refund_and_close_account(
        &self,
        performance: &PerformanceId,
        repayment: &mut Repayment,
        asks_first: bool,
        guard: &TaskGuard,
    ) -> Option<RefundAnswer> {
        let mut answer = self.refund_until_definite(repayment, asks_first, guard).await?;
        let order = repayment.order;
        while answer == RefundAnswer::Reverted {
            let look = |state: &State| read_bill(performance, state, order, OrderStateName::Refunding);
            let Ok(Some(bill)) = self.read_state(performance, look).await else { return None };
            match self.close_account(&bill, REVERSION_MARK, guard).await? {
                // The buyer has paid into it again, so there is money to refund.
                ChargeAnswer::Captured(_) | ChargeAnswer::CapturedOtherwise(_) => {
                    answer = self.refund_until_definite(repayment, true, guard).await?;
                }
                ChargeAnswer::Declined(_) | ChargeAnswer::AwaitingDeposit(_) => return Some(answer),
            }
        }
        Some(answer)
    }
}

/// What a pending refund is to give back, whoever has the money.
pub(super) fn read_pending_refund(
    performance: &PerformanceId,
    state: &State,
    refund: RefundId,
) -> Option<Repayment> {
    let view = state.refund(refund).filter(|view| *view.state == RefundState::Pending)?;
    let order = state.order(view.order)?;
    let by_provider_minor =
        order.refunded_minor.saturating_sub(paid_outside::sum_in_state(state, view.order));
    let balance_before_minor = order.amount_minor.saturating_sub(by_provider_minor);
    let balance_after_minor = balance_before_minor.saturating_sub(view.amount_minor);
    let is_asked_for = view.reason.is_asked_for();
    // A refund without seats returns a late capture as a whole.
    let taxes = if view.seats.is_empty() { order.taxes.to_vec() } else { order.taxes_of_refund(&view) };
    let exact_tax_free_minor = (!taxes.is_empty()).then(|| sum_tax_free_minor(&taxes));
    let cancellation = Cancellation {
        payment: payment_name_of(performance, state, &order),
        route: order.route.provider().cloned().unwrap_or_default(),
        can_wait: !is_asked_for,
        amount_minor: Some(view.amount_minor),
        tax_free_minor: exact_tax_free_minor.unwrap_or(0),
        if_balance_minor: (balance_after_minor > 0).then_some(balance_before_minor),
        unfunded_attempts: 0,
        currency: state.settings().currency.to_string(),
        reason: refund_mark(refund, view.began_at),
        idempotency_key: String::new(),
        refund_account: None,
    };
    Some(Repayment {
        refund,
        began_at: view.began_at,
        hold: HoldToken { performance: performance.clone(), hold: HoldId(order.hold.0) },
        order: view.order,
        changed_by: order.last_sequence,
        cancellation,
        needs_account: order.deposit_deadline.is_some(),
        is_asked_for,
        exact_tax_free_minor,
        reason: view.reason,
        balance_after_minor,
        was_held: false,
    })
}
