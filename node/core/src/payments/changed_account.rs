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

use earlybird_engine::{OrderId, ProviderRoute};
use earlybird_persistence::{
    self as store, OrderCursor, OrderFilter, OrderRow, PerformanceId, StoreError, UnixMillis,
};
use earlybird_proto::names::{organiser_of, organiser_prefix};

use super::bill::Bill;
use super::compare::Difference;
use super::deposit::NO_DEADLINE;
use super::provider::accounts::has_intents;
use super::provider_answer::ChargeAnswer;
use super::reference::payment_name;
use super::tasks::TaskGuard;
use super::{PaymentName, Payments};
use crate::config::Gateway;
use crate::runtime::time::to_store;

/// The `provider_code` of such a difference. It is ours, not the provider's.
const ANOTHER_ACCOUNT: &str = "ANOTHER_MERCHANT_ACCOUNT";
/// The decline reason of an order whose payment the provider does not have.
pub(super) const NOT_FOUND: &str = "NOT_FOUND_PAYMENT";
/// States of orders whose money was captured, as their rows name them.
pub(super) const CAPTURED_STATES: [&str; 4] = ["PAID", "PARTIALLY_REFUNDED", "REFUNDING", "REFUNDED"];
/// How far each search for a captured payment goes.
const PAGES_MAX: usize = 10;
const PAGE_ORDERS: usize = 100;

impl Payments {
    /// Keeps a payment open whose account this node has no key for. Returns none when it is no longer this node's task.
    pub(super) async fn wait_for_account(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
        guard: &TaskGuard,
    ) -> Option<ChargeAnswer> {
        let mut backoff = self.provider_backoff();
        loop {
            if !self.is_off()
                && let Some(answer) = self.decline_if_given_up(performance, bill).await
            {
                return Some(answer);
            }
            self.pause_task(guard, &mut backoff).await?;
        }
    }

    /// Lists a payment that the node cannot see as a difference, and declines it once somebody has closed that.
    pub(super) async fn decline_if_given_up(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
    ) -> Option<ChargeAnswer> {
        self.believes_not_found(performance, bill).await.then(|| ChargeAnswer::Declined(NOT_FOUND.to_owned()))
    }

    /// Whether "not found" says that nothing of this charge was captured. False while the store or the provider does not answer.
    pub(super) async fn believes_not_found(&self, performance: &PerformanceId, bill: &Bill) -> bool {
        let Ok(account) = self.store.deposit_account(performance, store::OrderId(bill.order.0)).await else {
            return false;
        };
        // A payment with a virtual account or an intent needs no neighbour: with the right key the provider would have found it.
        let route = &bill.charge.route;
        if account.is_none() && !has_intents(route) && !self.accounts.lacks_account(route) {
            let Ok(neighbour) = self.find_captured_neighbour(performance, bill).await else { return false };
            let Some(neighbour) = neighbour else { return true };
            match self.find_record(&neighbour, &ProviderRoute::default()).await {
                Ok(None) => {}
                found => return found.is_ok(),
            }
        }
        let deadline = account.map(|account| account.deadline).filter(|deadline| deadline.0 < NO_DEADLINE.0);
        self.leave_to_people(performance, bill, deadline.unwrap_or(UnixMillis(0))).await.unwrap_or(false)
    }

    /// Lists the payment as a difference, and returns whether somebody has closed it. Money can be paid in until `open_until`, so a difference
    /// that was closed before then is opened again.
    async fn leave_to_people(
        &self,
        performance: &PerformanceId,
        bill: &Bill,
        open_until: UnixMillis,
    ) -> Result<bool, StoreError> {
        let (payment, now) = (&bill.charge.payment, to_store(self.clock.now()));
        let known = self.store.difference(&payment.payment_key).await?;
        match known.filter(|known| &*known.provider_code == ANOTHER_ACCOUNT).and_then(|known| known.closure) {
            Some(closure) if closure.closed_at >= open_until => return Ok(true),
            Some(_) if now < open_until => {}
            Some(_) => self.store.reopen_difference(&payment.payment_key, open_until, now).await?,
            None => self.report_another_account((performance.clone(), bill.order), payment).await?,
        }
        Ok(false)
    }

    /// Tells people that the provider does not know a payment which it should.
    ///
    /// # Errors
    /// The store does not answer.
    pub(super) async fn report_another_account(
        &self,
        (performance, order): (PerformanceId, OrderId),
        payment: &PaymentName,
    ) -> Result<(), StoreError> {
        metrics::counter!("earlybird_payments_misconfigured_total").increment(1);
        tracing::error!(%performance, %order, "the provider does not find the payment: is the key that of another merchant account?");
        let difference = Difference { provider_code: ANOTHER_ACCOUNT.into(), ..Difference::not_compared() };
        self.keep_difference_without_record(Some((performance, order)), payment, &difference).await
    }

    /// The organiser whose own merchant account a performance is paid into; none for the house's.
    fn find_account_owner<'p>(&self, performance: &'p PerformanceId) -> Option<&'p str> {
        let organiser = organiser_of(performance.as_str());
        organiser.filter(|organiser| self.config.has_organiser_key(Gateway::OF_DEFAULT_ROUTE, organiser))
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
        let organiser = self.find_account_owner(performance);
        let earlier = OrderFilter {
            performance_prefix: organiser.map(|organiser| organiser_prefix(organiser).into()),
            states: CAPTURED_STATES.into(),
            ..OrderFilter::default()
        };
        // Sales into other accounts may fill the pages of the first search.
        let of_performance = OrderFilter { performance: Some(performance.clone()), ..earlier.clone() };
        let later = OrderFilter { oldest_first: true, ..earlier.clone() };
        let is_neighbour = |row: &OrderRow| {
            let is_captured_by_provider = row.amount_minor > 0 && row.details.settle_by_ms.is_none();
            is_captured_by_provider
                && row.details.provider.is_empty()
                && self.find_account_owner(&row.performance) == organiser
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
