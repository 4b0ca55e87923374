//! The money that an order's buyer is owed and has not got yet.

use earlybird_persistence::{ChargeDetails, OrderDetails, OrderRow, RefundDetails};

/// The pending refunds, the payouts of resold seats, and the failed refunds of a cancellation or of late money. `seats` are all seats
/// of the order.
pub fn sum_owed(details: &OrderDetails, seats: impl Iterator<Item = u32>) -> i64 {
    let has_failed = |refund: &RefundDetails| refund.state == "FAILED";
    let is_booking = |refund: &RefundDetails| matches!(&*refund.reason, "PAID_OUTSIDE" | "PAID_BY_PROVIDER");
    let pending = details.refunds.iter().filter(|refund| refund.state == "PENDING" && !is_booking(refund));
    let late = details
        .refunds
        .last()
        .filter(|last| has_failed(last) && last.reason == "LATE_CAPTURE" && details.paid_at_ms.is_none());
    let find_debt = |(seat, charge): (u32, &ChargeDetails)| {
        let mut refunds = details.refunds.iter().filter(|refund| refund.seats.contains(&seat));
        match details.resales.iter().find(|line| line.seat == seat && line.resold) {
            _ if !refunds.clone().all(has_failed) => 0,
            Some(resold) => resold.payout_minor,
            None if refunds.any(|refund| refund.reason == "PERFORMANCE_CANCELLED") => {
                charge.price_minor.saturating_add(charge.fee_minor).saturating_sub(charge.discount_minor)
            }
            None => 0,
        }
    };
    let debts = seats.zip(&details.charges).map(find_debt);
    pending.chain(late).map(|refund| refund.amount_minor).chain(debts).fold(0, i64::saturating_add)
}

pub(super) fn sum_owed_in_row(row: &OrderRow) -> i128 {
    sum_owed(&row.details, row.seats.iter().map(|seat| seat.0)).into()
}
