//! Wrong amounts: the provider captured another amount or currency than the order costs. If another order with the same
//! payment key costs just that, the money is that order's. Otherwise all of it goes back to the buyer.
//!
//! ```text
//!  order being paid ──► does another order cost it? ──yes──► DeclinePayment here, CaptureLate there
//!                              │ no
//!                              ▼
//!                          cancel the whole payment ──► DeclinePayment
//!
//!  declined order ──► is its hold gone? ──yes──► cancel the whole payment
//!                              └ no: wait, since the buyer may still pay the hold with this money
//! ```
//!
//! Invariant: while money goes back, no order can be paid with it. While an order is being paid, its hold takes no second
//! order; and once the hold is gone, no further order comes.

use earlybird_engine::{OrderId, OrderStateName, State};
use earlybird_persistence::PerformanceId;

use super::attempt_number::AttemptNumber;
use super::bill::{Bill, is_unclaimed_for_good, read_bill};
use super::provider_answer::{ANOTHER_AMOUNT, ChargeAnswer, ProviderAnswer};
use super::reference::return_key;
use super::repeated_refusal::RepeatedRefusal;
use super::tasks::TaskGuard;
use super::{GatewayError, PaymentRecord, Payments};

/// The reason that the provider's books show for the cancellation.
const MARK: &str = "another amount";

impl Payments {
    /// Leaves a wrong amount to the order that it belongs to, or gives it back. Then the order is to be declined. Returns
    /// none when the payment is no longer this node's task.
    pub(super) async fn settle_wrong_amount(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
        record: &PaymentRecord,
        guard: &TaskGuard,
    ) -> Option<ChargeAnswer> {
        tracing::warn!(%performance, order = %bill.order, ?record, "captured, and not what the order costs");
        let look = |state: &State| Some(is_of_another_order(state, bill.order, record));
        if self.read_state(performance, look).await.ok()?? {
            // The other order is looked at after this one is declined. A row in the store remembers that over a crash, since
            // the journal says nothing of the captured money.
            self.retry_store(|| self.leave_to_owner(performance, bill.order)).await;
        } else {
            self.return_money(bill, is_other_amount, guard).await?;
        }
        self.clock.machine().pass_failpoint("return-answered");
        Some(ChargeAnswer::Declined(ANOTHER_AMOUNT.to_owned()))
    }

    /// Gives back what was captured for a declined order, once no order can be paid with it any more.
    pub(super) async fn run_wrong_amount(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        guard: &TaskGuard,
    ) {
        let look = |state: &State| {
            guard.remember_start(state);
            let bill = read_bill(performance, state, order, OrderStateName::Declined);
            bill.filter(|_| is_unclaimed_for_good(state, order))
        };
        if let Ok(Some(bill)) = self.read_state(performance, look).await {
            self.return_money(&bill, is_other_amount, guard).await;
        } else if let Ok(Some(bill)) = self.read_forgotten_bill(performance, order).await {
            let is_captured = |answer: &ChargeAnswer| {
                matches!(answer, ChargeAnswer::Captured(_)) || is_other_amount(answer)
            };
            self.return_money(&bill, is_captured, guard).await;
        }
    }

    /// Cancels the whole payment for as long as the provider's record says something that `goes_back`. Returns none when that is no longer
    /// this node's task.
    async fn return_money(
        &self,
        bill: &Bill,
        goes_back: fn(&ChargeAnswer) -> bool,
        guard: &TaskGuard,
    ) -> Option<()> {
        let payment = &bill.charge.payment;
        let (began_at, mut attempt) = (self.clock.now(), AttemptNumber::default());
        let mut refusal = RepeatedRefusal::default();
        let mut backoff = self.provider_backoff();
        loop {
            // The record is read before every attempt: only money that is still captured is sent back.
            match self.ask_about_charge(&bill.charge).await {
                // The next owner may have sold the seats and refunded some, which looks like a wrong amount here.
                Ok(ProviderAnswer::Definite(answer))
                    if goes_back(&answer) && !matches!(self.has_paid_order(payment).await, Ok(false)) => {}
                Ok(ProviderAnswer::Definite(answer)) if goes_back(&answer) => {
                    let key = return_key(&payment.order_reference, bill.order, began_at, attempt.get());
                    match self.send_cancellation(&bill.cancel_whole(MARK, key)).await {
                        Ok(()) => return Some(()),
                        Err(GatewayError::Declined(reason)) => {
                            tracing::error!(
                                ?payment,
                                reason,
                                "the provider refuses to refund a payment that belongs to no order"
                            );
                            return Some(());
                        }
                        Err(GatewayError::Unknown { is_answered, code, .. }) => {
                            attempt.count_attempt(is_answered);
                            refusal.count_refusal(code, self.clock.now());
                            // The order must come to an end. The comparison with the provider's books reports the money.
                            if refusal.is_for_good(self.clock.now()) {
                                tracing::error!(
                                    ?payment,
                                    "the provider does not refund a payment that belongs to no order"
                                );
                                return Some(());
                            }
                        }
                        Err(GatewayError::Misconfigured(_)) => {}
                    }
                }
                // The money went back, or was never captured.
                Ok(ProviderAnswer::Definite(_)) => return Some(()),
                Ok(ProviderAnswer::Open | ProviderAnswer::NotFound) | Err(_) => {}
            }
            self.pause_task(guard, &mut backoff).await?;
        }
    }
}

fn is_other_amount(answer: &ChargeAnswer) -> bool {
    matches!(answer, ChargeAnswer::CapturedOtherwise(_))
}

/// Whether the captured money belongs to another order: one that was paid with it, or a declined one that costs just that.
fn is_of_another_order(state: &State, order: OrderId, record: &PaymentRecord) -> bool {
    let currency = &state.settings().currency;
    state.orders_of_payment(order).any(|twin| {
        let is_of_sum = record.has_whole_sum(twin.amount_minor, currency);
        twin.order != order && (twin.state != OrderStateName::Declined || is_of_sum)
    })
}

#[cfg(test)]
#[path = "wrong_amount_tests.rs"]
mod tests;
