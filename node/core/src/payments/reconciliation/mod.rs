//! Reconciliation: compares the orders of a window with the provider's books, and repairs or reports every difference.
//!
//! ```text
//!  provider: transactions ──► sums by payment ─┐   equal ──► agrees
//!                                              ├─► different ──► review: read its record ──► agrees, repaired, differs
//!  store: orders, newest first ────────────────┘   │                       └ time-out: `NOT_COMPARED`, tried again by every run
//!                                                  └► payment without an order ──► reported, unless it is another shop's
//! ```
//!
//! The sums only save calls: they show which payments need a look. What is reported comes from a payment's own record.

mod bank_refunds;
mod batch;
mod job;
mod open_differences;
mod orderless;
pub mod report;
mod tally;

use std::collections::HashSet;
use std::sync::Arc;

use earlybird_engine::{HoldId, OrderId, OrderStateName, Timestamp};
use earlybird_persistence::{DamagedOrder, OrderFilter, OrderRow, PerformanceId, StoreError};
use earlybird_proto::names::organiser_of;
use futures::StreamExt as _;

use self::batch::review_each;
pub(crate) use self::job::ReconciliationJob;
use self::tally::{ListedTransaction, PaymentTallies};
use super::compare::{Difference, DifferenceKind};
use super::journal::OutOfReach;
use super::reference::{name_payment, payment_name};
use super::review::{REVIEW_MAX, ReviewError, ReviewOutcome};
use super::{GatewayError, PaymentName, Payments, Window, paid_outside};
use crate::catalog::PerformanceSpec;
use crate::runtime::time::to_store;
use crate::sale::shard::read_order_state;

pub const WINDOW_MS_MAX: u64 = 31 * 24 * 3_600 * 1_000;
/// Differences that are listed; further ones are only counted.
const FINDINGS_MAX: usize = 10_000;
const PAGE_ROWS: usize = 1_000;

#[derive(Debug, thiserror::Error)]
pub enum ReconcileError {
    #[error(transparent)]
    Provider(#[from] GatewayError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("more than {0} transactions: choose a shorter window")]
    TooMany(usize),
}

/// One order or payment that differed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The order, if there is one.
    pub order: Option<(PerformanceId, OrderId)>,
    pub payment: PaymentName,
    pub difference: Difference,
    pub is_repaired: bool,
}

/// Counts and findings of a reconciliation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Summary {
    /// Orders of the window.
    pub orders: u64,
    /// Payments of the window at the provider.
    pub payments: u64,
    /// Payments whose record was read.
    pub asked: u64,
    pub repaired: u64,
    /// Differences that are left, and orders that could not be compared.
    pub left: u64,
    /// Of those left, orders about which the provider gave no definite answer.
    pub unanswered: u64,
    /// Of those left, orders whose performance another node owns. If differences are repaired, that node reviews them.
    pub elsewhere: u64,
    /// Of those left, orders of performances that cannot be read.
    pub unreadable: u64,
    /// Of those left, orders whose rows in the store are damaged. They are compared all the same: their journals tell what they are.
    pub damaged: Vec<(PerformanceId, OrderId)>,
    /// Of those left, organisers whose merchant accounts were not compared, since their secret keys are missing or the provider did not list them.
    pub refused_accounts: Vec<String>,
    /// Captured in the window, in minor units, all currencies added up.
    pub captured_minor: i128,
    /// Refunded in the window, in minor units, all currencies added up.
    pub cancelled_minor: i128,
    /// At most 10,000.
    pub findings: Vec<Finding>,
}

/// Is called with the number of orders compared so far.
pub type TellProgress<'a> = &'a (dyn Fn(u64) + Send + Sync);

/// Compares many orders with the provider's books: on request, as a periodic job, and for reports. [`Payments`] reviews and
/// repairs each order, and never calls back.
#[derive(Clone)]
pub struct Reconciliation {
    payments: Arc<Payments>,
}

impl Reconciliation {
    pub(crate) fn new(payments: Arc<Payments>) -> Self {
        Self { payments }
    }

    /// The row of an order has the salt too, unless it is damaged.
    async fn read_order_id_salt(&self, performance: &PerformanceId) -> Result<Option<u32>, ReconcileError> {
        let row = self.payments.store.performance(performance).await?;
        Ok(row.and_then(|row| PerformanceSpec::decode(&row.body).ok()?.settings.order_id_salt()))
    }

    /// Compares the orders that were created in the window, and the payments that had transactions in it. With `repairs`,
    /// also repairs the differences that the node can.
    ///
    /// # Errors
    /// The store or the provider does not answer, or the window has too many payments.
    pub async fn reconcile_window(
        &self,
        window: Window,
        repairs: bool,
        progress: TellProgress<'_>,
    ) -> Result<Summary, ReconcileError> {
        // 1. Sum the provider's transactions by payment.
        let (mut tallies, refused_accounts) = self.sum_transactions(window).await?;
        let (captured_minor, cancelled_minor) = tallies.sums();
        let (payments, left) = (tallies.len() as u64, refused_accounts.len() as u64);
        let mut summary = Summary {
            payments,
            left,
            refused_accounts,
            captured_minor,
            cancelled_minor,
            ..Summary::default()
        };
        // 2. Go through the orders, newest first. One whose payment has the sums that it should have needs no call; all
        //    others are reviewed. Each order takes its payment's sums out of the tallies.
        let mut seen = HashSet::new();
        let (from, before) = (Some(to_store(window.from)), Some(to_store(window.to)));
        let (filter, mut after) = (OrderFilter { from, before, ..OrderFilter::default() }, None);
        loop {
            let page = self.payments.store.list_orders(&filter, after.as_ref(), PAGE_ROWS).await?;
            summary.orders += page.orders.len() as u64;
            let mut suspects = Vec::new();
            for listed in &page.orders {
                match listed {
                    Ok(row) if is_suspect(row, &mut tallies, &mut seen) => {
                        suspects.push((row.performance.clone(), OrderId(row.order.0), payment_name(row)));
                    }
                    Ok(_) => {}
                    Err(damaged) => {
                        let (performance, order) = summary.add_damaged(damaged);
                        let payment = name_payment(
                            &performance,
                            self.read_order_id_salt(&performance).await?,
                            HoldId(damaged.hold.0),
                            damaged.payment_key.as_deref(),
                        );
                        tallies.take_tally(&payment);
                        if !payment.payment_key.is_empty() && seen.insert(payment.clone()) {
                            suspects.push((performance, order, payment));
                        }
                    }
                }
            }
            summary.leave_out_refused(&mut suspects);
            self.review_orders(suspects, repairs, &mut summary).await?;
            progress(summary.orders);
            after = page.next;
            if after.is_none() {
                break;
            }
        }
        // 3. What is left in the tallies are payments of older orders, or of none.
        self.review_remaining_payments(tallies, repairs, &mut summary).await?;
        Ok(summary)
    }

    async fn review_orders(
        &self,
        suspects: Vec<(PerformanceId, OrderId, PaymentName)>,
        repairs: bool,
        summary: &mut Summary,
    ) -> Result<(), ReconcileError> {
        summary.asked += suspects.len() as u64;
        let review = |(performance, order, _): (PerformanceId, OrderId, PaymentName)| async move {
            self.payments.review_order(&performance, order, repairs).await
        };
        let mut reviews = review_each(suspects, REVIEW_MAX, review);
        while let Some(((performance, order, payment), reviewed)) = reviews.next().await {
            let (order, difference, is_repaired) = match reviewed {
                Ok(ReviewOutcome::Agrees) => continue,
                Ok(ReviewOutcome::Repaired(order, difference)) => (order, difference, true),
                Ok(ReviewOutcome::Differs(order, difference)) => (order, difference, false),
                Err(ReviewError::OutOfReach(OutOfReach::NotOwner)) => {
                    if repairs {
                        self.payments.leave_to_owner(&performance, order).await?;
                    }
                    summary.elsewhere += 1;
                    summary.left += 1;
                    continue;
                }
                Err(ReviewError::OutOfReach(OutOfReach::Unreadable)) => {
                    summary.unreadable += 1;
                    (order, Difference::not_compared(), false)
                }
                Err(ReviewError::Provider(error)) => {
                    tracing::warn!(%performance, %order, %error, "cannot compare an order");
                    summary.count_unanswered(1);
                    (order, Difference::not_compared(), false)
                }
            };
            if repairs && difference.kind == DifferenceKind::NotCompared {
                self.payments.keep_not_compared(Some((performance.clone(), order)), &payment).await?;
            }
            summary.add_finding(Finding {
                order: Some((performance, order)),
                payment,
                difference,
                is_repaired,
            });
        }
        Ok(())
    }

    /// Reviews the orders of payments that had transactions in the window and whose order is older, and reports payments
    /// without an order.
    async fn review_remaining_payments(
        &self,
        tallies: PaymentTallies,
        repairs: bool,
        summary: &mut Summary,
    ) -> Result<(), ReconcileError> {
        let (mut earlier, mut orderless) = (Vec::new(), Vec::new());
        for payment in tallies.into_remaining() {
            match self.payments.find_order(&payment).await? {
                Some((performance, order)) => earlier.push((performance, order, payment)),
                None => orderless.push(payment),
            }
        }
        self.review_orders(earlier, repairs, summary).await?;
        self.review_orderless_payments(orderless, repairs, summary).await
    }
}

impl Summary {
    fn add_finding(&mut self, finding: Finding) {
        if finding.is_repaired {
            self.repaired += 1;
        } else {
            let kind = finding.difference.kind.as_str();
            metrics::counter!("earlybird_reconcile_differences_total", "kind" => kind).increment(1);
            self.left += 1;
        }
        if self.findings.len() < FINDINGS_MAX {
            self.findings.push(finding);
        }
    }

    /// Counts and names an order whose row is damaged.
    fn add_damaged(&mut self, damaged: &DamagedOrder) -> (PerformanceId, OrderId) {
        let (performance, order) = (damaged.place.performance.clone(), OrderId(damaged.place.order.0));
        tracing::error!(%performance, %order, what = &*damaged.what, "the row of an order is damaged");
        self.left += 1;
        if self.damaged.len() < FINDINGS_MAX {
            self.damaged.push((performance.clone(), order));
        }
        (performance, order)
    }

    fn count_unanswered(&mut self, orders: u64) {
        metrics::counter!("earlybird_reconcile_unanswered_total").increment(orders);
        self.unanswered += orders;
    }

    /// Leaves out the orders whose merchant accounts the provider does not open: it would refuse every question.
    fn leave_out_refused(&mut self, suspects: &mut Vec<(PerformanceId, OrderId, PaymentName)>) {
        let before = suspects.len();
        suspects.retain(|(performance, ..)| {
            let organiser = organiser_of(performance.as_str());
            !self.refused_accounts.iter().any(|refused| organiser == Some(refused.as_str()))
        });
        let left_out = (before - suspects.len()) as u64;
        self.count_unanswered(left_out);
        self.left += left_out;
    }
}

/// Whether an order must be reviewed, since the sums of its payment are not what they should be. Removes them from the
/// tallies. Of several orders with one payment key, a single review finds the one that has the money, so only the first is a
/// suspect.
fn is_suspect(row: &OrderRow, tallies: &mut PaymentTallies, seen: &mut HashSet<PaymentName>) -> bool {
    if row.details.settle_by_ms.is_some() {
        // The provider knows nothing of it.
        return false;
    }
    let payment = payment_name(row);
    let tally = tallies.take_tally(&payment);
    if payment.payment_key.is_empty() || row.amount_minor == 0 || !seen.insert(payment) {
        return false;
    }
    match read_order_state(row) {
        // The transactions do not show whether a bank transfer failed.
        _ if bank_refunds::has_bank_refund(row) => true,
        // Nor do they show a refund that the provider holds back.
        OrderStateName::Refunding => true,
        OrderStateName::Paid | OrderStateName::Refunded => !tally.is_some_and(|tally| {
            !tally.lacks_some
                && tally.currency == row.currency
                && tally.captured_minor == row.amount_minor
                && tally.cancelled_minor == row.refunded_minor.saturating_sub(paid_outside::sum_in_row(row))
        }),
        // An order that was not paid is worth a call only if its payment had transactions.
        _ => tally.is_some(),
    }
}

/// Checks the bounds of a window that a caller gives.
///
/// # Errors
/// What is wrong with `from`, as the end of a sentence that names the field.
pub fn check_window(from: Timestamp, to: Timestamp) -> Result<Window, String> {
    if from >= to {
        return Err("must be before to_time".to_owned());
    }
    if to.0 - from.0 > WINDOW_MS_MAX {
        return Err("must be at most 31 days before to_time".to_owned());
    }
    Ok(Window { from, to })
}

#[cfg(test)]
mod unreadable_tests;
