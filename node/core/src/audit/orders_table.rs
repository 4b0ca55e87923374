//! Compares the orders table, which other systems query, with the journal (I12).

use std::collections::HashMap;

use earlybird_engine::{OrderStateName, SeatCharge, SeatIndex, last_exchange_time, seats_before_exchanges};
use earlybird_persistence::{
    AuditStore, ChargeDetails, DamagedOrder, OrderCursor, OrderDetails, OrderFilter, OrderRow, RefundDetails,
    Seat, Sequence, StoreError,
};

use super::findings::Findings;
use super::ledger::{Ledger, OrderRecord, RefundProgress, RefundRecord, is_tax_of};
use super::replay::Replay;
use super::report::{AuditError, PAGE_ROWS};
use super::rule::Rule;
use crate::catalog::PerformanceInfo;
use crate::sale::shard::{refund_reason_name, stored_channel, tax_details};

/// Compares all rows of a performance.
pub(super) async fn compare_orders(
    store: &dyn AuditStore,
    info: &PerformanceInfo,
    replay: &mut Replay,
    kept_by_reports: Option<fn(&OrderRow) -> i128>,
) -> Result<(), AuditError> {
    let Replay { ledger, findings, entries, .. } = replay;
    let mut table = OrdersTable::new(ledger, &info.settings.currency, *entries);
    table.kept_by_reports = kept_by_reports;
    let filter = OrderFilter { performance: Some(info.id.clone()), ..OrderFilter::default() };
    let mut after: Option<OrderCursor> = None;
    loop {
        let page = store.list_orders(&filter, after.as_ref(), PAGE_ROWS).await?;
        for listed in &page.orders {
            match listed {
                Ok(row) => table.compare_row(row, findings),
                Err(damaged) => table.report_damaged(damaged, findings),
            }
        }
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    let newest = table.newest_sequence;
    table.report_missing(findings);
    if newest > *entries {
        require_entry(store, info, newest, findings).await?;
    }
    Ok(())
}

/// Checks that the journal has the entry that changed an order after the last replayed entry.
async fn require_entry(
    store: &dyn AuditStore,
    info: &PerformanceInfo,
    sequence: u64,
    findings: &mut Findings,
) -> Result<(), AuditError> {
    let entries = match store.journal(&info.id, Sequence(sequence - 1), 1).await {
        Err(StoreError::Corrupt { what }) => {
            findings.add_violation(Rule::Journal, || what);
            return Ok(());
        }
        read => read?,
    };
    findings.require(Rule::OrdersTable, !entries.is_empty(), || {
        format!("an order changed by entry {sequence}, which the journal does not have")
    });
    Ok(())
}

/// The comparison of the orders table with the ledger.
pub(super) struct OrdersTable<'l> {
    ledger: &'l Ledger,
    /// The orders without a row so far, by number.
    missing: HashMap<u64, OrderRecord<'l>>,
    /// The refunds of each order that has any, by number.
    refunds: HashMap<u64, Vec<RefundRecord<'l>>>,
    currency: &'l str,
    /// The last entry in the ledger. The table may be ahead of it.
    last_sequence: u64,
    /// The latest entry that changed a row.
    pub(super) newest_sequence: u64,
    /// See [`super::AuditOptions::kept_by_reports`].
    pub(super) kept_by_reports: Option<fn(&OrderRow) -> i128>,
}

impl<'l> OrdersTable<'l> {
    /// Begins the comparison with a ledger that ends with entry `last_sequence`.
    pub(super) fn new(ledger: &'l Ledger, currency: &'l str, last_sequence: u64) -> Self {
        let mut refunds: HashMap<u64, Vec<_>> = HashMap::new();
        for refund in ledger.refunds() {
            refunds.entry(refund.order.0).or_default().push(refund);
        }
        let missing = ledger.orders().map(|record| (record.order.0, record)).collect();
        Self { ledger, missing, refunds, currency, last_sequence, newest_sequence: 0, kept_by_reports: None }
    }

    /// Compares one row. A row that changed after the last entry in the ledger cannot be compared.
    pub(super) fn compare_row(&mut self, row: &OrderRow, findings: &mut Findings) {
        self.newest_sequence = self.newest_sequence.max(row.sequence.0);
        let record = self.missing.remove(&row.order.0);
        if row.sequence.0 > self.last_sequence {
            return;
        }
        if let (Some(record), Some(kept_by_reports)) = (&record, self.kept_by_reports) {
            let (reported, kept) = (kept_by_reports(row), self.ledger.sum_kept_minor(record.order));
            findings.require(Rule::OrdersTable, reported == kept, || {
                format!("reports count {reported} as kept of order {}, and the journal {kept}", row.order)
            });
        }
        let agree = record.as_ref().is_some_and(|record| {
            is_row(record, row, self.currency)
                && self.has_handovers(record, row)
                && self.has_details(record, row)
        });
        findings.require(Rule::OrdersTable, agree, || match record {
            Some(record) => {
                format!("order {} is {record:?} by the journal, and {row:?} in the table", row.order)
            }
            None => format!("order {} of entry {} is in the table alone", row.order, row.sequence),
        });
    }

    fn report_damaged(&mut self, damaged: &DamagedOrder, findings: &mut Findings) {
        self.missing.remove(&damaged.place.order.0);
        findings.add_violation(Rule::OrdersTable, || StoreError::from(damaged.clone()).to_string());
    }

    /// Reports the orders without a row, after the last one.
    pub(super) fn report_missing(self, findings: &mut Findings) {
        for order in self.missing.into_keys() {
            findings.add_violation(Rule::OrdersTable, || format!("order {order} is not in the table"));
        }
    }

    /// Whether the row's document agrees with the ledger. Reports are made of it.
    fn has_details(&self, record: &OrderRecord<'_>, row: &OrderRow) -> bool {
        let details = &row.details;
        let refunds = self.refunds.get(&row.order.0).map_or(&[][..], Vec::as_slice);
        details.coupon.as_deref() == record.coupon.map(|coupon| &*coupon.coupon)
            && details.discount_minor == record.coupon.map_or(0, |coupon| coupon.discount_minor)
            && details.fees_minor == record.fees_minor
            && details.deposit_deadline_ms == record.deposit_deadline.map(|deadline| deadline.0)
            && details.settle_by_ms == record.settle_by.map(|settle_by| settle_by.0)
            && details.captured_late == record.captured_late
            && self.has_charges(record, details)
            && has_origin(record, details)
            && has_route(record, details)
            && details.order_id_salt == self.ledger.settings().order_id_salt()
            && details.taxes == tax_details(record.taxes)
            && refunds
                .iter()
                .zip(&details.refunds)
                .all(|(refund, row)| returns_right_tax(record, refund, row))
            && self.has_exchanges(record, details)
            && details.refunds.len() == refunds.len()
            && refunds.iter().zip(&details.refunds).all(|(record, refund)| is_refund(record, refund))
    }

    fn has_handovers(&self, record: &OrderRecord<'_>, row: &OrderRow) -> bool {
        let mut resales: Vec<_> =
            row.details.resales.iter().map(|line| (line.seat, line.payout_minor, line.resold)).collect();
        resales.sort_unstable();
        let transferred = self.ledger.recipients_of(record.order).map(|(seat, _)| seat.0);
        resales == self.ledger.resales_of(record.order)
            && transferred.eq(row.details.transferred_seats.iter().copied())
    }

    /// Whether the row has the exchanges of the journal, and knows for each charge the seat that it was paid for.
    fn has_exchanges(&self, record: &OrderRecord<'_>, details: &OrderDetails) -> bool {
        let journalled =
            record.exchanges.iter().map(|it| (&it.old_seats, &it.new_seats, it.at_ms, it.is_box_office));
        let stored =
            details.exchanges.iter().map(|it| (&it.old_seats, &it.new_seats, it.at_ms, it.box_office));
        let seats = record.seats.iter().zip(seats_before_exchanges(record.seats, record.exchanges));
        journalled.eq(stored)
            && seats.zip(&details.charges).all(|((seat, sold), charge)| {
                let at = last_exchange_time(*seat, record.exchanges);
                let stored =
                    charge.exchanged.as_ref().map(|it| (it.sold_seat, Some(&*it.sold_category), it.at_ms));
                stored == at.map(|at| (sold.0, self.ledger.category_of(sold), at.0))
            })
    }

    /// Whether the row says as the journal does when the order was paid, and what for. Releases of form 2 wrote neither.
    fn has_charges(&self, record: &OrderRecord<'_>, details: &OrderDetails) -> bool {
        if details.charges.is_empty() && details.paid_at_ms.is_none() {
            return true;
        }
        let categories = record.seats.iter().map(|seat| self.ledger.category_of(*seat));
        details.paid_at_ms == record.paid_at.map(|at| at.0)
            && details.charges.iter().map(|charge| Some(&*charge.category)).eq(categories)
            && paid_minor(details) == i128::from(record.amount_minor)
            // An entry of form 2 tells only what all seats cost together.
            && record.charges.iter().zip(&details.charges).all(|(record, charge)| is_charge(record, charge))
    }
}

fn is_row(record: &OrderRecord<'_>, row: &OrderRow, currency: &str) -> bool {
    let seats = |seats: &[SeatIndex]| -> Vec<Seat> { seats.iter().map(|seat| Seat(seat.0)).collect() };
    row.buyer.as_str() == &*record.buyer.0
        && row.state == order_state_name(record, row.details.resales.len())
        && row.amount_minor == record.amount_minor
        && row.refunded_minor == record.refunded_minor
        && row.currency == currency
        && row.seats == seats(record.seats)
        && row.payment_key.as_deref() == Some(record.payment_key)
        && row.reference.as_deref() == record.reference
        && row.created_at.0 == record.began_at.0
        && row.updated_at.0 == record.changed_at.0
        && row.sequence.0 == record.changed_by.0
        && row.hold.0 == record.hold.0
        && row.seats_left == seats(record.seats_left)
        && row.decline_reason.as_deref() == record.decline_reason
}

fn has_origin(record: &OrderRecord<'_>, details: &OrderDetails) -> bool {
    let origin = record.origin.cloned().unwrap_or_default();
    details.channel.as_deref() == stored_channel(origin.channel())
        && *details.allotment == origin.allotment
        && *details.note == origin.note
}

fn has_route(record: &OrderRecord<'_>, details: &OrderDetails) -> bool {
    let route = record.route.cloned().unwrap_or_default();
    *details.provider == route.provider
        && *details.provider_account == route.account
        && *details.payment_intent == route.intent.unwrap_or_default().id
}

/// Whether the row of a refund returns the tax of its lines, less the tax in the fee that is kept.
fn returns_right_tax(order: &OrderRecord<'_>, refund: &RefundRecord<'_>, row: &RefundDetails) -> bool {
    if refund.fee_minor < 0 {
        let gross_minor: i128 = row.taxes.iter().map(|tax| i128::from(tax.gross_minor)).sum();
        return order.taxes.is_empty() || gross_minor == i128::from(refund.amount_minor);
    }
    let is_returned =
        |line: u32| order.seats.get(line as usize).is_some_and(|seat| refund.seats.contains(seat));
    let has_failed = refund.outcome == RefundProgress::Failed;
    let sold: Vec<_> = order.taxes.iter().filter(|tax| is_returned(tax.line) && !has_failed).collect();
    let mut kept_minor = 0;
    let are_parts_right = sold.iter().zip(&row.taxes).all(|(sold, back)| {
        let kept = i128::from(sold.gross_minor) - i128::from(back.gross_minor);
        kept_minor += kept;
        (sold.line, &*sold.rate, sold.basis_points, sold.basis_point_tenths)
            == (back.line, &*back.rate, back.basis_points, back.basis_point_tenths)
            && (0..=sold.gross_minor).contains(&back.gross_minor)
            && is_tax_of(
                kept,
                (sold.basis_points, sold.basis_point_tenths),
                i128::from(sold.tax_minor) - i128::from(back.tax_minor),
            )
    });
    sold.len() == row.taxes.len()
        && are_parts_right
        && (sold.is_empty() || kept_minor == i128::from(refund.fee_minor))
}

fn is_charge(record: &SeatCharge, charge: &ChargeDetails) -> bool {
    record.ticket_type == charge.ticket_type
        && record.price_minor == charge.price_minor
        && record.fee_minor == charge.fee_minor
        && record.discount_minor == charge.discount_minor
}

fn is_refund(record: &RefundRecord<'_>, refund: &RefundDetails) -> bool {
    let state = match record.outcome {
        RefundProgress::Pending => "PENDING",
        RefundProgress::Completed => "COMPLETED",
        RefundProgress::Failed => "FAILED",
    };
    // Snapshots of form 1 did not keep when a refund was settled.
    let is_unknown = refund.settled_at_ms.is_none() && record.outcome != RefundProgress::Pending;
    refund.refund == record.refund.0
        && refund.state == state
        && refund.seats.iter().copied().eq(record.seats.iter().map(|seat| seat.0))
        && refund.amount_minor == record.amount_minor
        && refund.fee_minor == record.fee_minor
        && refund.reason == refund_reason_name(record.reason)
        && refund.began_at_ms == record.began_at.0
        && (is_unknown || refund.settled_at_ms == record.settled_at.map(|at| at.0))
}

/// What the seats were paid with together.
fn paid_minor(details: &OrderDetails) -> i128 {
    let paid = |charge: &ChargeDetails| {
        i128::from(charge.price_minor) + i128::from(charge.fee_minor) - i128::from(charge.discount_minor)
    };
    details.charges.iter().map(paid).sum()
}

/// The API's name of an order's state, derived from the ledger.
fn order_state_name(record: &OrderRecord<'_>, resales: usize) -> &'static str {
    match record.state {
        OrderStateName::Paying if record.deposit_deadline.is_some() => "AWAITING_DEPOSIT",
        OrderStateName::Paying => "PAYING",
        OrderStateName::Paid if record.seats_left.len() + resales == record.seats.len() => "PAID",
        OrderStateName::Paid => "PARTIALLY_REFUNDED",
        OrderStateName::Declined => "DECLINED",
        OrderStateName::Refunding => "REFUNDING",
        OrderStateName::Refunded => "REFUNDED",
    }
}
