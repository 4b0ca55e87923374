//! Payments outside: a service of the business moves the money, and says what became of it. The provider is never asked.
//!
//! ```text
//!  BeginPayment ──► order, with a deadline ──SettlePayment──► paid or declined
//!                      │ deadline: the actor declines the order, and its seats are free
//!                      └──SettlePayment: paid after all──► CaptureLate: seats or refund
//!  RefundOrder, CaptureLate, a cancelled performance ──► refund ──SettleRefund──► done or failed
//! ```
//!
//! The service may be killed at any moment and say everything again. So what it says is compared with what the order says: the same once
//! more changes nothing, however late it comes.

use earlybird_engine::{Action, Command, OrderId, OrderStateName, Receipt, RefundId, RefundState, Rejection};
use earlybird_engine::{HoldId, RequestStamp, State};
use earlybird_persistence::PerformanceId;

use super::journal::{JournalOutcome, OutOfReach};
use super::reference::order_reference;
use super::refunds::refund::Repayment;
use super::settlement::read_pending_refund;
use super::{PaymentName, Payments};
use crate::sale::reply::{Failure, Unavailable};
use crate::sale::shard::Shard;

/// Orders that are named whose refunds the service has not settled.
const AWAITED_NAMED_MAX: usize = 5;

impl Payments {
    /// Writes to the journal what became of the money of an order: a receipt, or why there is none. `by` is the caller. Goes on until that
    /// is durable.
    ///
    /// # Errors
    /// There is no such order, it has ended otherwise, or this node does not own it any more.
    pub async fn settle_outside_payment(
        &self,
        shard: &Shard,
        order: OrderId,
        by: &str,
        outcome: &Result<Receipt, Box<str>>,
    ) -> Result<(), Failure> {
        let performance = &shard.performance().id;
        let look = |state: &State| state.order(order).map(|order| (order.state, order.captured_late));
        loop {
            let seen = self.read_state(performance, look).await.map_err(out_of_reach)?;
            let (state, captured_late) = seen.ok_or(Failure::Rejected(Rejection::OrderNotFound))?;
            let written = match (outcome, state) {
                // The money came late, and will not go back: both was said before. Another refund would be refused as well, and so on.
                (Ok(_), OrderStateName::Declined) if captured_late => return Ok(()),
                (Ok(receipt), OrderStateName::Declined) => {
                    self.capture_late(performance, order, by, receipt).await
                }
                (Ok(receipt), _) => {
                    let receipt = receipt.clone();
                    let confirm = Action::ConfirmPayment { order, receipt };
                    self.write_to_journal(performance, said_by(by, confirm)).await
                }
                (Err(reason), _) => {
                    let reason = reason.clone();
                    let decline = Action::DeclinePayment { order, reason };
                    self.write_to_journal(performance, said_by(by, decline)).await
                }
            };
            // The engine refuses whatever does not fit the order, and says what that is by now.
            match (written, outcome) {
                (JournalOutcome::Written, _)
                | (JournalOutcome::Rejected(Rejection::OrderState(OrderStateName::Declined)), Err(_)) => {
                    return Ok(());
                }
                // Its deadline came after the look at the order.
                (JournalOutcome::Rejected(Rejection::OrderState(OrderStateName::Declined)), Ok(_)) => {}
                (JournalOutcome::Rejected(Rejection::OrderState(_)), Ok(_)) => return Ok(()),
                (JournalOutcome::Rejected(rejection), _) => return Err(Failure::Rejected(rejection)),
                (JournalOutcome::OutOfReach(why), _) => return Err(out_of_reach(why)),
            }
        }
    }

    /// Writes to the journal whether a refund was paid back, or why it will not be. What the house owes all the same is kept for people until
    /// it is paid. With a `stamp`, only that request can repeat the outcome.
    ///
    /// # Errors
    /// As [`Payments::settle_outside_payment`].
    pub async fn settle_outside_refund(
        &self,
        shard: &Shard,
        refund: RefundId,
        by: &str,
        stamp: Option<RequestStamp>,
        outcome: &Result<(), Box<str>>,
    ) -> Result<(), Failure> {
        let performance = &shard.performance().id;
        let action = match outcome {
            Ok(()) => Action::CompleteRefund { refund },
            Err(reason) => {
                // Before the refund ends: after a crash in between, the service says it again.
                let look = |state: &State| read_owed(performance, state, refund);
                if let Some(owed) = self.read_state(performance, look).await.map_err(out_of_reach)? {
                    self.keep_refusal(&owed, reason).await;
                }
                Action::FailRefund { refund, reason: reason.clone() }
            }
        };
        match self.write_to_journal(performance, Command { request: stamp, ..said_by(by, action) }).await {
            JournalOutcome::Written => {}
            JournalOutcome::OutOfReach(why) => return Err(out_of_reach(why)),
            JournalOutcome::Rejected(rejection) => {
                // It is settled already: was that said of it before?
                let look =
                    |state: &State| Some(matches!(state.refund(refund)?.state, RefundState::Completed));
                let is_paid = self.read_state(performance, look).await.map_err(out_of_reach)?;
                if stamp.is_some() || is_paid != Some(outcome.is_ok()) {
                    return Err(Failure::Rejected(rejection));
                }
            }
        }
        match shard.read_state(|state| state.refund(refund).map(|refund| refund.order)) {
            Some(order) if outcome.is_ok() => {
                self.forget_paid_debt(performance, order).await.map_err(out_of_reach)
            }
            _ => Ok(()),
        }
    }

    /// Forgets that the service has refused a refund of an order, if all of its money is back by now, by whichever way.
    pub(super) async fn forget_paid_debt(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<(), OutOfReach> {
        let look = |state: &State| read_paid_back(performance, state, order);
        if let Some(payment) = self.read_state(performance, look).await? {
            self.forget_difference(&payment).await;
        }
        Ok(())
    }
}

/// Which refunds the service still has to settle, as the end of a sentence; empty if none.
pub(super) fn describe_awaited_refunds(state: &State) -> String {
    let orders = state.pending_refunds().filter_map(|refund| state.order(refund.order));
    let mut awaited =
        orders.filter(|order| order.route.provider().is_none()).map(|order| order.order.to_string());
    let named: Vec<String> = awaited.by_ref().take(AWAITED_NAMED_MAX).collect();
    if named.is_empty() {
        return String::new();
    }
    let more = if awaited.next().is_some() { " and others" } else { "" };
    format!("; SettleRefund is awaited for the orders {}{more}", named.join(", "))
}

/// A pending refund, if the house owes it: the money came late, or was paid for a performance that is cancelled.
fn read_owed(performance: &PerformanceId, state: &State, refund: RefundId) -> Option<Repayment> {
    let mut owed = read_pending_refund(performance, state, refund)?;
    let hold = state.order(owed.order)?.hold;
    owed.cancellation.payment = name_payment(performance, state, owed.order, hold);
    (!owed.is_asked_for || state.cancelled_at().is_some()).then_some(owed)
}

/// The payment of an order that the service settles, if all of it is back.
fn read_paid_back(performance: &PerformanceId, state: &State, order: OrderId) -> Option<PaymentName> {
    let order = state.order(order).filter(|order| order.route.provider().is_none())?;
    let is_back = order.state == OrderStateName::Refunded;
    is_back.then(|| name_payment(performance, state, order.order, order.hold))
}

/// What a difference calls the payment of an order. The service's own key may be that of other orders as well, or of a payment at the
/// provider, and one key has one difference.
fn name_payment(performance: &PerformanceId, state: &State, order: OrderId, hold: HoldId) -> PaymentName {
    PaymentName {
        order_reference: order_reference(performance, state.settings().order_id_salt(), hold),
        payment_key: format!("performances/{performance}/orders/{order}"),
    }
}

fn said_by(by: &str, action: Action) -> Command {
    Command { by: by.into(), ..action.into() }
}

fn out_of_reach(_: OutOfReach) -> Failure {
    Failure::Unavailable(Unavailable::NotOwner)
}
