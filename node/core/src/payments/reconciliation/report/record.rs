//! Compares a payment's orders, as the table has them, with the provider's record of it.

use earlybird_engine::OrderStateName;

use crate::payments::compare::{Comparison, DifferenceKind};
use crate::payments::find_order::read_all_facts;
use crate::payments::reconciliation::Reconciliation;
use crate::payments::{PaymentName, PaymentState, repeated_key};

impl Reconciliation {
    /// Whether both sides say the same of a payment by now, or will when what is under way has ended, or somebody has closed the difference.
    pub(super) async fn agrees_with_record(&self, payment: &PaymentName) -> bool {
        let Ok(rows) = self.payments.read_rows_of(payment).await else { return false };
        let difference = if rows.is_empty() {
            let Ok(difference) = self.compare_orderless(payment).await else { return false };
            difference
        } else {
            let orders = read_all_facts(&rows);
            let Some(routed) = repeated_key::find_routed(&orders) else { return false };
            let Ok(record) = self
                .payments
                .call_provider(self.payments.accounts.find_payment(payment, &routed.route))
                .await
            else {
                return false;
            };
            let Some((order, facts)) = repeated_key::find_owner(orders, record.as_ref()) else {
                return false;
            };
            if facts.state == OrderStateName::Refunding {
                let row = rows.iter().find(|row| row.order.0 == order.0);
                let pending_minor = row
                    .and_then(|row| row.details.refunds.iter().find(|refund| refund.state == "PENDING"))
                    .map_or(0, |refund| refund.amount_minor);
                let balances = [facts.balance_minor(), facts.balance_minor().saturating_sub(pending_minor)];
                return record.is_some_and(|record| {
                    record.payment == *payment
                        && matches!(record.state, PaymentState::Captured | PaymentState::Cancelled)
                        && facts.is_of_amount(&record)
                        && balances.contains(&record.balance_minor)
                });
            }
            match facts.compare_with_record(record.as_ref()) {
                Comparison::Agree => None,
                Comparison::Differ(found)
                    if found.kind == DifferenceKind::Unsettled
                        && found.theirs_minor == facts.amount_minor =>
                {
                    None
                }
                Comparison::Differ(found) => Some(found),
            }
        };
        let Some(difference) = difference else { return true };
        let known = self.payments.store.difference(&payment.payment_key).await.ok().flatten();
        known.is_some_and(|known| {
            known.closure.is_some()
                && *known.kind == *difference.kind.as_str()
                && (known.ours_minor, known.theirs_minor) == (difference.ours_minor, difference.theirs_minor)
        })
    }
}
