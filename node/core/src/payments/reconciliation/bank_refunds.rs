//! Reviews the orders whose refund is a bank transfer that may still fail.

use std::time::Duration;

use earlybird_engine::{OrderId, Timestamp};
use earlybird_persistence::OrderRow;

use super::report::changed_orders::visit_orders;
use super::{PAGE_ROWS, ReconcileError, Reconciliation, Summary};
use crate::payments::paid_outside;
use crate::payments::reference::payment_name;

/// Without this limit, a silent provider would hold the daily check of bank refunds for hours.
const BANK_REFUNDS_TIME_MAX: Duration = Duration::from_secs(600);
/// How long a refund is checked. A transfer takes a few business days, and public holidays can add more than a week.
const WATCHED_MS: u64 = 14 * 24 * 3_600 * 1_000;

/// Whether the provider has accepted a refund of this order to a bank account.
pub(super) fn has_bank_refund(row: &OrderRow) -> bool {
    row.details.deposit_deadline_ms.is_some() && row.refunded_minor > paid_outside::sum_in_row(row)
}

impl Reconciliation {
    /// Reviews the deposits with refunds whose orders changed in the 14 days before `end`. A failed transfer makes no transaction, so no
    /// later window would show it. Returns the number of orders without a definite answer.
    pub(super) async fn review_bank_refunds(&self, end: Timestamp) -> Result<u64, ReconcileError> {
        let mut summary = Summary::default();
        match tokio::time::timeout(BANK_REFUNDS_TIME_MAX, self.review_watched_orders(end, &mut summary)).await
        {
            Ok(reviewed) => reviewed?,
            Err(_) => tracing::warn!("the daily check of bank refunds did not finish in time"),
        }
        Ok(summary.unanswered)
    }

    async fn review_watched_orders(
        &self,
        end: Timestamp,
        summary: &mut Summary,
    ) -> Result<(), ReconcileError> {
        let mut suspects = Vec::new();
        let note = |row: &OrderRow| {
            if row.updated_at.0 < end.0 && has_bank_refund(row) {
                suspects.push((row.performance.clone(), OrderId(row.order.0), payment_name(row)));
            }
        };
        visit_orders(&*self.payments.store, None, end.0.saturating_sub(WATCHED_MS)..end.0, note).await?;
        for page in suspects.chunks(PAGE_ROWS) {
            self.review_orders(page.to_vec(), true, summary).await?;
        }
        Ok(())
    }
}
