//! The money that an order's buyer is owed and has not got yet.

use earlybird_persistence::{ChargeDetails, OrderDetails, OrderRow, RefundDetails};

/// The pending refunds, the payouts of resold seats, and the failed refunds of a cancellation or of late money. `seats` are all seats
/// of the order.
pub fn sum_owed(details: &OrderDetails, seats: impl Iterator<Item = u32>) -> i64 {
    let refunds = list_owed_refunds(details).map(|refund| refund.amount_minor);
    refunds.chain(list_seat_debts(details, seats)).fold(0, i64::saturating_add)
}

pub(super) fn sum_owed_in_row(row: &OrderRow) -> i128 {
    sum_owed(&row.details, row.seats.iter().map(|seat| seat.0)).into()
}

/// Divides the same sum among the seats of an order, in their order. `paid` has what was paid for each of them.
/// `failed_minor` is the sum that did not reach the buyer's bank, and goes to the seats of the last completed refund.
pub(super) fn split_owed(row: &OrderRow, paid: &[i64], failed_minor: i64) -> Vec<i128> {
    let debts = list_seat_debts(&row.details, row.seats.iter().map(|seat| seat.0));
    let mut owed: Vec<i128> = debts.map(i128::from).collect();
    owed.resize(row.seats.len(), 0);
    let pending = list_owed_refunds(&row.details).map(|refund| (refund, refund.amount_minor));
    let completed = row.details.refunds.iter().rfind(|refund| refund.state == "COMPLETED");
    for (refund, amount_minor) in pending.chain(completed.map(|refund| (refund, failed_minor))) {
        // A refund of late money names no seats.
        let has_seat = |line: &usize| refund.seats.is_empty() || refund.seats.contains(&row.seats[*line].0);
        let lines: Vec<usize> = (0..owed.len()).filter(has_seat).collect();
        let is_unpriced = lines.iter().all(|&line| paid[line] <= 0);
        let weigh = |line: usize| if is_unpriced { 1 } else { i128::from(paid[line].max(0)) };
        let mut weight_left: i128 = lines.iter().map(|&line| weigh(line)).sum();
        let mut amount_left = i128::from(amount_minor);
        for line in lines {
            let share = (amount_left * weigh(line)).checked_div(weight_left).unwrap_or(0);
            owed[line] += share;
            (amount_left, weight_left) = (amount_left - share, weight_left - weigh(line));
        }
    }
    owed
}

fn has_failed(refund: &RefundDetails) -> bool {
    refund.state == "FAILED"
}

/// The pending refunds, and a failed refund of late money.
fn list_owed_refunds(details: &OrderDetails) -> impl Iterator<Item = &RefundDetails> {
    let is_booking = |refund: &RefundDetails| matches!(&*refund.reason, "PAID_OUTSIDE" | "PAID_BY_PROVIDER");
    let pending = details.refunds.iter().filter(|refund| refund.state == "PENDING");
    let late = details
        .refunds
        .last()
        .filter(|last| has_failed(last) && last.reason == "LATE_CAPTURE" && details.paid_at_ms.is_none());
    pending.filter(move |refund| !is_booking(refund)).chain(late)
}

/// For each seat, the payout or the refund of a cancellation that is owed without a pending refund.
fn list_seat_debts(details: &OrderDetails, seats: impl Iterator<Item = u32>) -> impl Iterator<Item = i64> {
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
    seats.zip(&details.charges).map(find_debt)
}
