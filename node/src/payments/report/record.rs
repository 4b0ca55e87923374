//! Compares a payment's orders, as the table has them, with the provider's record of it.

use earlybird_engine::{OrderId, RefundReason};
use earlybird_persistence::{OrderRow, StoreError};

use crate::payments::compare::{Comparison, OrderFacts};
use crate::payments::reconcile::payment_name;
use crate::payments::reference::{hold_of, order_reference};
use crate::payments::{PaymentName, Payments, paid_outside, repeated_key};
use crate::sale::shard::{read_order_state, refund_reason_name};

/// Most orders with one payment key and hold number that are read.
const ORDERS_MAX: usize = 100;

impl Payments {
    /// Whether both sides say the same of a payment by now, or somebody has closed the difference.
    pub(super) async fn agrees_with_record(&self, payment: &PaymentName) -> bool {
        let Ok(orders) = self.read_orders_of(payment).await else { return false };
        let Ok(record) = self.call_provider(self.gateway.find_payment(payment)).await else { return false };
        let Some((_, facts)) = repeated_key::find_owner(orders, record.as_ref()) else { return false };
        let Comparison::Differ(difference) = facts.compare_with_record(record.as_ref()) else { return true };
        let known = self.store.difference(&payment.payment_key).await.ok().flatten();
        known.is_some_and(|known| {
            known.closure.is_some()
                && *known.kind == *difference.kind.as_str()
                && (known.ours_minor, known.theirs_minor) == (difference.ours_minor, difference.theirs_minor)
        })
    }

    /// Reads the orders of a payment, the oldest first.
    pub(in crate::payments) async fn read_orders_of(
        &self,
        payment: &PaymentName,
    ) -> Result<Vec<(OrderId, OrderFacts)>, StoreError> {
        let Some(hold) = hold_of(&payment.order_reference) else { return Ok(Vec::new()) };
        let number = earlybird_persistence::HoldId(hold.0);
        let mut orders = self.store.orders_of_payment(&payment.payment_key, number, ORDERS_MAX).await?;
        orders.retain(|(performance, _)| order_reference(performance, hold) == payment.order_reference);
        orders.sort_unstable();
        let mut facts = Vec::new();
        for (performance, order) in orders {
            let row = self.store.order(&performance, order).await?;
            let sent = row.filter(|row| row.details.settle_by_ms.is_none());
            facts.extend(sent.map(|row| (OrderId(order.0), read_facts(&row))));
        }
        Ok(facts)
    }
}

fn read_facts(row: &OrderRow) -> OrderFacts {
    let refund_for = |reason: RefundReason| {
        row.details.refunds.iter().rfind(|refund| refund.reason == refund_reason_name(reason))
    };
    // What was refused to buyers of cancelled performances is left out: there both sides have the same amounts.
    let last_late = refund_for(RefundReason::LateCapture);
    OrderFacts {
        payment: payment_name(row),
        state: read_order_state(row),
        amount_minor: row.amount_minor,
        refunded_minor: row.refunded_minor,
        outside_minor: paid_outside::sum_in_row(row),
        fees_minor: row.details.fees_minor,
        currency: row.currency.to_string(),
        is_deposit: row.details.deposit_deadline_ms.is_some(),
        is_reverted: refund_for(RefundReason::DepositReverted).is_some(),
        refusal: last_late.map(|refund| refund.failure.clone()).unwrap_or_default(),
    }
}
