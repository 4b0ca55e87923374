//! Differences between orders and the provider's books that are for people. They are kept in the store until both sides agree, or
//! somebody closes them.
//!
//! ```text
//!  review ──differs──► open ──CloseDifference──► closed ──differs in another way, or a later refund is refused──► open
//!     ▲                  │
//!     └─ every run ──────┴──both sides agree──► deleted
//! ```

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use earlybird_engine::OrderId;
use earlybird_persistence as store;
use earlybird_persistence::{DifferenceRow, PerformanceId, StoreError, WebhookRow};

use super::compare::{Difference, DifferenceKind};
use super::{PaymentName, Payments};
use crate::runtime::time::to_store;

const COUNT_EVERY: Duration = Duration::from_secs(60);

impl Payments {
    /// Keeps a difference until both sides agree. One that is known already, and has not changed, stays as it is.
    ///
    /// # Errors
    /// The store does not answer.
    pub(super) async fn keep_difference(
        &self,
        order: Option<(PerformanceId, OrderId)>,
        payment: &PaymentName,
        difference: &Difference,
    ) -> Result<(), StoreError> {
        let row = DifferenceRow {
            payment_key: payment.payment_key.as_str().into(),
            order_reference: payment.order_reference.as_str().into(),
            order: order.map(|(performance, order)| (performance, store::OrderId(order.0))),
            kind: difference.kind.as_str().into(),
            ours_minor: difference.ours_minor,
            theirs_minor: difference.theirs_minor,
            provider_code: difference.provider_code.clone(),
            found_at: to_store(self.clock.now()),
            closure: None,
        };
        self.has_differences.store(true, Ordering::Relaxed);
        self.store.put_difference(&row).await
    }

    /// Keeps a difference that does not rest on the provider's record of the payment. It replaces no open one of another order with the same
    /// key, nor one that tells of a refund by hand: while that is known, the same money is not booked in cash.
    ///
    /// # Errors
    /// The store does not answer.
    pub(super) async fn keep_difference_without_record(
        &self,
        order: Option<(PerformanceId, OrderId)>,
        payment: &PaymentName,
        difference: &Difference,
    ) -> Result<(), StoreError> {
        let open = self.store.difference(&payment.payment_key).await?.filter(|known| known.closure.is_none());
        let says_more = |open: DifferenceRow| {
            &*open.kind == DifferenceKind::RefundUnknownToUs.as_str()
                || *open.order_reference != payment.order_reference
        };
        if open.is_some_and(says_more) {
            return Ok(());
        }
        self.keep_difference(order, payment, difference).await
    }

    /// Keeps a payment that could not be compared, so that every run tries it again. A difference that is known already says more,
    /// and stays closed if somebody has closed it.
    ///
    /// # Errors
    /// The store does not answer.
    pub(super) async fn keep_not_compared(
        &self,
        order: Option<(PerformanceId, OrderId)>,
        payment: &PaymentName,
    ) -> Result<(), StoreError> {
        if self.store.difference(&payment.payment_key).await?.is_some() {
            return Ok(());
        }
        self.keep_difference(order, payment, &Difference::not_compared()).await
    }

    /// Whether a difference about a payment may be kept, open or closed.
    pub(super) async fn may_have_difference(&self, payment: &PaymentName) -> bool {
        self.has_differences.load(Ordering::Relaxed)
            && !matches!(self.store.difference(&payment.payment_key).await, Ok(None))
    }

    pub(super) async fn forget_difference(&self, payment: &PaymentName) {
        self.retry_store(|| self.store.forget_difference(&payment.payment_key, &payment.order_reference))
            .await;
    }

    /// Has the owner of the performance review an order, by storing a row as for a webhook. It outlives a crash.
    ///
    /// # Errors
    /// The store does not answer.
    pub(super) async fn leave_to_owner(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<(), StoreError> {
        let received_at = to_store(self.clock.now());
        let transmission_id = format!("review:{performance}:{order}:{}", received_at.0).into();
        let (performance, order) = (performance.clone(), store::OrderId(order.0));
        let row = WebhookRow { transmission_id, performance, order, received_at };
        self.store.take_webhook(&row).await.map(drop)
    }

    /// Counts the open differences of each kind for the metrics, until it is dropped.
    pub(crate) async fn count_differences(self: Arc<Self>) {
        loop {
            match self.store.count_differences().await {
                Ok(counts) => {
                    self.has_differences.store(!counts.is_empty(), Ordering::Relaxed);
                    for kind in DifferenceKind::ALL.iter().map(|kind| kind.as_str()) {
                        let count = counts
                            .iter()
                            .find(|(counted, _)| &**counted == kind)
                            .map_or(0, |(_, count)| *count);
                        metrics::gauge!("earlybird_payment_differences", "kind" => kind).set(count as f64);
                    }
                }
                Err(error) => {
                    tracing::debug!(%error, "cannot count the differences with the provider's books")
                }
            }
            tokio::time::sleep(COUNT_EVERY).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::{DifferenceClosure, UnixMillis};

    use super::*;
    use crate::config::Config;
    use crate::node::node_tests::House;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_closed_difference_stays_closed_when_the_provider_does_not_answer() {
        let house = House::new();
        let (node, _shard) = house.start(&Config::default()).await;
        let payment = PaymentName { order_reference: "r-1".into(), payment_key: "key".into() };
        let difference = Difference { kind: DifferenceKind::Amount, ..Difference::not_compared() };
        node.payments.keep_difference(None, &payment, &difference).await.expect("it is kept");
        let closure =
            DifferenceClosure { closed_at: UnixMillis(1), closed_by: "ops".into(), note: "booked".into() };
        assert!(node.store.close_difference("key", &closure).await.expect("the store answers"));
        node.payments.keep_not_compared(None, &payment).await.expect("the store answers");
        let known = node.store.difference("key").await.expect("the store answers");
        assert_eq!(known.and_then(|known| known.closure), Some(closure));
        node.drain().await;
    }
}
