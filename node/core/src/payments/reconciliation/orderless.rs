//! Payments that no order has. How much of the money is there comes from the provider's record of the payment: the transactions of a
//! window may lack a part of it.

use futures::StreamExt as _;

use super::batch::review_each;
use super::{Finding, ReconcileError, Reconciliation, Summary};
use crate::payments::compare::{Difference, DifferenceKind};
use crate::payments::review::REVIEW_MAX;
use crate::payments::{GatewayError, PaymentName, PaymentState};

impl Reconciliation {
    pub(super) async fn review_orderless_payments(
        &self,
        orderless: Vec<PaymentName>,
        keeps: bool,
        summary: &mut Summary,
    ) -> Result<(), ReconcileError> {
        summary.asked += orderless.len() as u64;
        let review = |payment: PaymentName| async move { self.compare_orderless(&payment).await };
        let mut reviews = review_each(orderless, REVIEW_MAX, review);
        while let Some((payment, compared)) = reviews.next().await {
            let difference = match compared {
                Ok(None) => continue,
                Ok(Some(difference)) => {
                    if keeps {
                        self.payments.keep_difference(None, &payment, &difference).await?;
                    }
                    difference
                }
                Err(error) => {
                    tracing::warn!(?payment, %error, "cannot compare a payment without an order");
                    summary.count_unanswered(1);
                    if keeps {
                        self.payments.keep_not_compared(None, &payment).await?;
                    }
                    Difference::not_compared()
                }
            };
            summary.add_finding(Finding { order: None, payment, difference, is_repaired: false });
        }
        Ok(())
    }

    /// What the provider has of the money of a payment that no order has; none if it has nothing.
    ///
    /// # Errors
    /// The provider gave no definite answer, or does not know the payment: the merchant account may be another one.
    pub(super) async fn compare_orderless(
        &self,
        payment: &PaymentName,
    ) -> Result<Option<Difference>, GatewayError> {
        let record = self.payments.call_provider(self.payments.accounts.search_payment(payment)).await?;
        let record = record
            .ok_or_else(|| GatewayError::from_indefinite_answer("the provider does not know the payment"))?;
        let is_there = record.state == PaymentState::Captured && record.balance_minor > 0;
        Ok(is_there.then(|| Difference {
            kind: DifferenceKind::CapturedWithoutOrder,
            ours_minor: 0,
            theirs_minor: record.balance_minor,
            provider_code: Box::default(),
        }))
    }
}
