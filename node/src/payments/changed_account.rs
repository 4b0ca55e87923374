//! A payment that an earlier run has begun, and that the provider does not find. Either nothing was captured, or this node has the key of
//! another merchant account: by mistake, or since the business has changed its account.
//!
//! ```text
//!  not found ──► the payment captured last before it ──is found, or there is none──► declined
//!                       │ is not found either
//!                       ▼
//!                stays under way, listed as a difference ──┬─ the old key is back ──► settled as it was
//!                                                          └─ CloseDifference ──────► declined
//! ```

use earlybird_persistence::{self as store, OrderCursor, OrderFilter, OrderRow, PerformanceId, StoreError};
use earlybird_proto::names::{organiser_of, organiser_prefix};

use super::bill::Bill;
use super::compare::Difference;
use super::reconcile::payment_name;
use super::{PaymentName, Payments};
use crate::runtime::time::to_store;

/// Stands in the difference in the place of a code of the provider.
const ANOTHER_ACCOUNT: &str = "ANOTHER_MERCHANT_ACCOUNT";
/// States of orders whose money was captured, as their rows name them.
const CAPTURED_STATES: [&str; 4] = ["PAID", "PARTIALLY_REFUNDED", "REFUNDING", "REFUNDED"];
/// How far each search for a captured payment goes.
const PAGES_MAX: usize = 10;
const PAGE_ORDERS: usize = 100;

impl Payments {
    /// Whether "not found" says that nothing of this charge was captured. False while the store or the provider does not answer.
    pub(super) async fn believes_not_found(&self, performance: &PerformanceId, bill: &Bill) -> bool {
        let neighbour = match self.find_captured_neighbour(performance, bill).await {
            Ok(Some(neighbour)) => neighbour,
            Ok(None) => return true,
            Err(_) => return false,
        };
        match self.call_provider(self.gateway.find_payment(&neighbour)).await {
            Ok(Some(_)) => true,
            Ok(None) => self.leave_to_people(performance, bill).await.unwrap_or(false),
            Err(_) => false,
        }
    }

    /// Lists the payment as a difference. Returns whether somebody has closed that.
    async fn leave_to_people(&self, performance: &PerformanceId, bill: &Bill) -> Result<bool, StoreError> {
        let known = self.store.difference(&bill.charge.payment.payment_key).await?;
        let is_closed = known.as_ref().is_some_and(|known| known.closure.is_some());
        if is_closed && known.as_ref().is_some_and(|known| &*known.provider_code == ANOTHER_ACCOUNT) {
            return Ok(true);
        }
        metrics::counter!("earlybird_payments_misconfigured_total").increment(1);
        // Payment keys come from buyers, and this order must not hide the open difference of another one.
        let reference = &bill.charge.payment.order_reference;
        if is_closed || known.is_none_or(|known| *known.order_reference == **reference) {
            tracing::error!(%performance, order = %bill.order, "the provider knows neither this payment nor the one before it: is the key that of another merchant account?");
            let difference =
                Difference { provider_code: ANOTHER_ACCOUNT.into(), ..Difference::not_compared() };
            self.keep_difference(Some((performance.clone(), bill.order)), &bill.charge.payment, &difference)
                .await?;
        }
        Ok(false)
    }

    /// A payment that was captured into the account that this order was to be paid into: the last one before it, else the next one.
    async fn find_captured_neighbour(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
    ) -> Result<Option<PaymentName>, StoreError> {
        let order = store::OrderId(bill.order.0);
        let created_at = match self.store.order(performance, order).await {
            Ok(Some(row)) => row.created_at,
            Ok(None) | Err(StoreError::Corrupt { .. }) => to_store(self.clock.now()),
            Err(error) => return Err(error),
        };
        let place = OrderCursor { created_at, performance: performance.clone(), order };
        let organiser = organiser_of(performance.as_str());
        let earlier = OrderFilter {
            performance_prefix: organiser.map(|organiser| organiser_prefix(organiser).into()),
            states: CAPTURED_STATES.into(),
            ..OrderFilter::default()
        };
        // Sales of other organisers may fill the pages of the first search.
        let of_performance = OrderFilter { performance: Some(performance.clone()), ..earlier.clone() };
        let later = OrderFilter { oldest_first: true, ..earlier.clone() };
        let is_neighbour = |row: &OrderRow| {
            let is_captured_by_provider = row.amount_minor > 0 && row.details.settle_by_ms.is_none();
            is_captured_by_provider && organiser_of(row.performance.as_str()) == organiser
        };
        for filter in [earlier, of_performance, later] {
            let mut after = place.clone();
            for _ in 0..PAGES_MAX {
                let page = self.store.list_orders(&filter, Some(&after), PAGE_ORDERS).await?;
                if let Some(row) = page.orders.into_iter().flatten().find(is_neighbour) {
                    return Ok(Some(payment_name(&row)));
                }
                let Some(next) = page.next else { break };
                after = next;
            }
        }
        Ok(None)
    }
}

#[cfg(test)]
#[path = "changed_account_tests.rs"]
mod tests;
