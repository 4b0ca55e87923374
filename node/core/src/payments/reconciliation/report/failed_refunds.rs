//! The refunds that did not reach the buyer's bank. Their orders count as refunded, so only the open differences know
//! that this money is owed.

use std::collections::BTreeMap;

use earlybird_persistence::{
    DifferenceCursor, DifferenceStore, OrderId, OrderRow, PerformanceId, StoreError,
};

use crate::payments::compare::DifferenceKind;

const PAGE_DIFFERENCES: usize = 1_000;

/// The sum that each order is owed.
#[derive(Default)]
pub struct FailedRefunds(BTreeMap<(PerformanceId, OrderId), i64>);

impl FailedRefunds {
    /// # Errors
    /// The store does not answer.
    pub async fn read(store: &dyn DifferenceStore) -> Result<Self, StoreError> {
        let (mut failed, mut after) = (Self::default(), None);
        loop {
            let page = store.list_differences(false, after.as_ref(), PAGE_DIFFERENCES).await?;
            after = page.get(PAGE_DIFFERENCES - 1).map(|last| DifferenceCursor {
                found_at: last.found_at,
                payment_key: last.payment_key.clone(),
            });
            for row in page.into_iter().filter(|row| &*row.kind == DifferenceKind::BankRefundFailed.as_str())
            {
                let owed_minor = row.theirs_minor.saturating_sub(row.ours_minor).max(0);
                failed.0.extend(row.order.map(|order| (order, owed_minor)));
            }
            if after.is_none() {
                return Ok(failed);
            }
        }
    }

    pub(super) fn find_owed(&self, order: &OrderRow) -> i64 {
        self.0.get(&(order.performance.clone(), order.order)).copied().unwrap_or(0)
    }

    pub(super) fn list_orders(&self) -> impl Iterator<Item = &(PerformanceId, OrderId)> {
        self.0.keys()
    }
}
