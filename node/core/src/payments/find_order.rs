//! Finds the orders that a payment at the provider belongs to, and reads their rows.

use earlybird_engine::{OrderId, RefundReason};
use earlybird_persistence::{self as store, OrderRow, PerformanceId, StoreError};

use super::changed_account::CAPTURED_STATES;
use super::compare::OrderFacts;
use super::reference::{order_reference_prefix, payment_name, read_route, split_order_reference};
use super::{PaymentName, Payments, paid_outside};
use crate::sale::shard::{read_order_state, refund_reason_name};

/// Most orders with one payment key and hold number that are searched. Hold numbers are unique only within a performance,
/// but it would take a thousand performances or declined attempts to exceed this.
const ORDERS_MAX: usize = 1_000;
/// Most orders with one payment key and hold number that are read.
const ROWS_MAX: usize = 100;

impl Payments {
    /// Finds the newest order of a payment.
    pub(super) async fn find_order(
        &self,
        payment: &PaymentName,
    ) -> Result<Option<(PerformanceId, OrderId)>, StoreError> {
        let newest = self.list_orders_of(payment, ORDERS_MAX).await?.into_iter().next();
        Ok(newest.map(|(performance, order)| (performance, OrderId(order.0))))
    }

    /// Reads the orders of a payment, the oldest first.
    pub(super) async fn read_rows_of(&self, payment: &PaymentName) -> Result<Vec<OrderRow>, StoreError> {
        let mut orders = self.list_orders_of(payment, ROWS_MAX).await?;
        orders.sort_unstable();
        let mut rows = Vec::new();
        for (performance, order) in orders {
            let row = self.store.order(&performance, order).await?;
            rows.extend(
                row.filter(|row| row.details.settle_by_ms.is_none() && payment_name(row) == *payment),
            );
        }
        Ok(rows)
    }

    /// Whether the store has an order that was paid with this payment. A former owner that has not learnt of its end sees none in
    /// its own state.
    pub(super) async fn has_paid_order(&self, payment: &PaymentName) -> Result<bool, StoreError> {
        Ok(self.read_rows_of(payment).await?.iter().any(|row| CAPTURED_STATES.contains(&&*row.state)))
    }

    /// Lists the orders of a payment, the newest first. Both ids are compared: payment keys come from buyers, and a buyer who
    /// sends another buyer's key must not hide the order that the payment belongs to.
    async fn list_orders_of(
        &self,
        payment: &PaymentName,
        limit: usize,
    ) -> Result<Vec<(PerformanceId, store::OrderId)>, StoreError> {
        let Some((prefix, hold)) = split_order_reference(&payment.order_reference) else {
            return Ok(Vec::new());
        };
        let mut orders =
            self.store.orders_of_payment(&payment.payment_key, store::HoldId(hold.0), limit).await?;
        orders.retain(|(performance, _)| order_reference_prefix(performance, None) == prefix);
        Ok(orders)
    }
}

pub(super) fn read_all_facts(rows: &[OrderRow]) -> Vec<(OrderId, OrderFacts)> {
    rows.iter().map(|row| (OrderId(row.order.0), read_facts(row))).collect()
}

fn read_facts(row: &OrderRow) -> OrderFacts {
    let refund_for = |reason: RefundReason| {
        row.details.refunds.iter().rfind(|refund| refund.reason == refund_reason_name(reason))
    };
    // What was refused to buyers of cancelled performances is left out: there both sides have the same amounts.
    let last_late = refund_for(RefundReason::LateCapture);
    let has_failed = |seat: &u32| {
        row.details.refunds.iter().any(|refund| refund.state == "FAILED" && refund.seats.contains(seat))
    };
    let debts = row.details.resales.iter().filter(|line| line.resold && has_failed(&line.seat));
    let resale_debt_minor = debts.map(|line| line.payout_minor).sum();
    let last_failed =
        row.details.refunds.iter().rfind(|refund| refund.state == "FAILED" && resale_debt_minor > 0);
    OrderFacts {
        resale_debt_minor,
        payment: payment_name(row),
        route: read_route(row),
        state: read_order_state(row),
        amount_minor: row.amount_minor,
        refunded_minor: row.refunded_minor,
        outside_minor: paid_outside::sum_in_row(row),
        fees_minor: row.details.fees_minor,
        currency: row.currency.to_string(),
        is_deposit: row.details.deposit_deadline_ms.is_some(),
        is_reverted: refund_for(RefundReason::DepositReverted).is_some(),
        refusal: last_late.or(last_failed).map(|refund| refund.failure.clone()).unwrap_or_default(),
    }
}
