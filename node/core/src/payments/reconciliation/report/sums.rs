//! The sales and refunds of a period, by performance, category, sales channel and allotment.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::Range;

use earlybird_engine::{OrderStateName, RefundReason};
use earlybird_persistence::{ChargeDetails, OrderRow, PerformanceId, RefundDetails};

use crate::sale::shard::{read_order_state, refund_reason_name};

/// What was sold and given back of one category, in minor units.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CategorySums {
    pub seats_sold: u64,
    pub seats_returned: u64,
    /// The prices of the sold seats.
    pub prices_minor: i128,
    /// Booking fees on top of them.
    pub fees_minor: i128,
    /// What coupons took off.
    pub discounts_minor: i128,
    /// What went back to buyers, or was taken back by their banks.
    pub refunded_minor: i128,
    /// What was kept of the returned seats, as a fee.
    pub refund_fees_minor: i128,
}

impl CategorySums {
    pub fn kept_minor(&self) -> i128 {
        self.prices_minor + self.fees_minor - self.discounts_minor - self.refunded_minor
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.seats_sold += other.seats_sold;
        self.seats_returned += other.seats_returned;
        self.prices_minor += other.prices_minor;
        self.fees_minor += other.fees_minor;
        self.discounts_minor += other.discounts_minor;
        self.refunded_minor += other.refunded_minor;
        self.refund_fees_minor += other.refund_fees_minor;
    }
}

/// The key of a line of a report. Lines are sorted by its fields.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReportLine {
    pub performance: PerformanceId,
    pub currency: Box<str>,
    /// The category at the time of the sale. An exchange moves no money, so it changes no report.
    pub category: Box<str>,
    /// In the API's words; none for `ONLINE`.
    pub channel: Option<Cow<'static, str>>,
    /// Empty for the public sale.
    pub allotment: Box<str>,
}

/// Money that moved at one moment: positive from the buyer, negative back.
pub(super) struct Movement {
    pub(super) at_ms: u64,
    pub(super) amount_minor: i128,
}

/// The sale or the refund of one seat.
pub(super) struct SeatMovement<'o> {
    pub(super) charge: &'o ChargeDetails,
    pub(super) at_ms: u64,
    /// The number of the refund; none for the sale.
    pub(super) refund: Option<u64>,
    pub(super) sums: CategorySums,
}

impl SeatMovement<'_> {
    /// The category at the time of the sale.
    pub(super) fn category(&self) -> Box<str> {
        sold_category(self.charge)
    }

    /// Its line in a report.
    pub(super) fn line(&self, order: &OrderRow) -> ReportLine {
        ReportLine {
            performance: order.performance.clone(),
            currency: order.currency.as_ref().into(),
            category: self.category(),
            channel: order.details.channel.clone(),
            allotment: order.details.allotment.clone(),
        }
    }
}

pub(super) fn sold_category(charge: &ChargeDetails) -> Box<str> {
    charge.exchanged.as_ref().map_or(&charge.category, |seat| &seat.sold_category).clone()
}

/// Adds an order to the sums of its categories, as far as its money moved within the period. Returns what that adds to the money that
/// is kept.
pub(super) fn add_order(
    lines: &mut BTreeMap<ReportLine, CategorySums>,
    order: &OrderRow,
    period: &Range<u64>,
) -> i128 {
    let mut kept = 0;
    visit_seats(order, period, |moved| {
        kept += moved.sums.kept_minor();
        lines.entry(moved.line(order)).or_default().add(&moved.sums);
    });
    kept
}

/// Calls `visit` for each seat of an order that was sold or given back within the period. Reports and sheets all add these up.
pub(super) fn visit_seats(order: &OrderRow, period: &Range<u64>, mut visit: impl FnMut(SeatMovement<'_>)) {
    let charges = charges_of(order);
    if let Some(at_ms) = paid_at(order).filter(|at| period.contains(at)) {
        for charge in &charges {
            let sums = CategorySums {
                seats_sold: 1,
                prices_minor: charge.price_minor.into(),
                fees_minor: charge.fee_minor.into(),
                discounts_minor: charge.discount_minor.into(),
                ..CategorySums::default()
            };
            visit(SeatMovement { charge, at_ms, refund: None, sums });
        }
    }
    for refund in completed_refunds(order).filter(|refund| period.contains(&settled_at(refund))) {
        // Lost fees belong to the seats whose refunds had kept them.
        let is_lost_fee = refund.fee_minor < 0;
        let has_kept =
            |earlier: &&RefundDetails| is_lost_fee && earlier.fee_minor > 0 && earlier.refund < refund.refund;
        let sources = || completed_refunds(order).filter(has_kept).chain([refund]);
        let returned = order
            .seats
            .iter()
            .zip(&charges)
            .filter(|(seat, _)| sources().any(|source| source.seats.contains(&seat.0)));
        let mut returned: Vec<_> =
            returned.map(|(_, charge)| (charge, i128::from(paid_for(charge)))).collect();
        let back = returned_minor(order, refund, &returned);
        // An order of form 2 does not tell what was paid for them: then it was as much for each.
        if returned.iter().all(|(_, paid)| *paid == 0) {
            returned.iter_mut().for_each(|(_, paid)| *paid = 1);
        }
        // What went back and what was kept are spread over the seats by what was paid for them, to the last unit.
        let paid: i128 = returned.iter().map(|(_, paid)| paid).sum();
        let mut paid_so_far: i128 = 0;
        for (charge, paid_for_seat) in &returned {
            let (before, by_now) = (paid_so_far, paid_so_far + paid_for_seat);
            paid_so_far = by_now;
            let share = |sum: i128| sum * by_now / paid - sum * before / paid;
            let sums = CategorySums {
                seats_returned: u64::from(!is_lost_fee),
                refunded_minor: share(back),
                refund_fees_minor: share(refund.fee_minor.into()),
                ..CategorySums::default()
            };
            visit(SeatMovement { charge, at_ms: settled_at(refund), refund: Some(refund.refund), sums });
        }
    }
}

/// The money that all reports together count as kept of an order.
pub fn kept_by_reports(order: &OrderRow) -> i128 {
    add_order(&mut BTreeMap::new(), order, &(0..u64::MAX))
}

/// All movements of an order's money at the provider, as the order has them. What came too late and went back is among them.
pub(super) fn list_movements(order: &OrderRow) -> Vec<Movement> {
    let received = paid_at(order).map(|at_ms| Movement { at_ms, amount_minor: order.amount_minor.into() });
    let back = completed_refunds(order).flat_map(|refund| {
        let amount_minor = i128::from(refund.amount_minor);
        let came_late = is_for(refund, RefundReason::LateCapture)
            .then_some(Movement { at_ms: refund.began_at_ms, amount_minor });
        // What was paid by another way is not in the provider's books.
        let went = (!is_for(refund, RefundReason::PaidOutside))
            .then_some(Movement { at_ms: settled_at(refund), amount_minor: -amount_minor });
        came_late.into_iter().chain(went)
    });
    received.into_iter().chain(back).collect()
}

/// What goes back by a refund, or was taken back by the bank.
fn returned_minor(order: &OrderRow, refund: &RefundDetails, returned: &[(&ChargeDetails, i128)]) -> i128 {
    if !is_for(refund, RefundReason::DepositReverted) {
        refund.amount_minor.into()
    } else if order.details.charges.is_empty() {
        // An order of format 2 has no price for each seat. The bank takes all that earlier refunds have left.
        i128::from(order.amount_minor)
            - i128::from(order.refunded_minor)
            - i128::from(order.details.fees_minor)
    } else {
        returned.iter().map(|(_, paid)| paid).sum()
    }
}

pub(super) fn is_for(refund: &RefundDetails, reason: RefundReason) -> bool {
    refund.reason == refund_reason_name(reason)
}

pub(super) fn paid_for(charge: &ChargeDetails) -> i64 {
    charge.price_minor.saturating_add(charge.fee_minor).saturating_sub(charge.discount_minor)
}

/// When an order was paid. Releases of form 2 did not note it.
pub(super) fn paid_at(order: &OrderRow) -> Option<u64> {
    let is_paid = !matches!(read_order_state(order), OrderStateName::Paying | OrderStateName::Declined);
    // Money that came late and went back has bought nothing.
    let went_back = order.details.refunds.iter().any(|refund| is_for(refund, RefundReason::LateCapture));
    order.details.paid_at_ms.or((is_paid && !went_back).then_some(order.created_at.0))
}

pub(super) fn completed_refunds(order: &OrderRow) -> impl Iterator<Item = &RefundDetails> {
    order.details.refunds.iter().filter(|refund| refund.state == "COMPLETED")
}

pub(super) fn settled_at(refund: &RefundDetails) -> u64 {
    refund.settled_at_ms.unwrap_or(refund.began_at_ms)
}

/// What each seat was sold for. An order of form 2 tells only what all of them cost together: its first seat has it all.
pub(super) fn charges_of(order: &OrderRow) -> Vec<ChargeDetails> {
    if order.details.charges.len() == order.seats.len() {
        return order.details.charges.clone();
    }
    let discount_minor = order.details.discount_minor;
    let all = ChargeDetails {
        category: "".into(),
        entry_number: None,
        ticket_type: "".into(),
        price_minor: order.amount_minor.saturating_add(discount_minor),
        fee_minor: 0,
        discount_minor,
        exchanged: None,
    };
    let nothing = ChargeDetails { price_minor: 0, discount_minor: 0, ..all.clone() };
    let others = order.seats.len().saturating_sub(1);
    std::iter::once(all).chain(std::iter::repeat_n(nothing, others)).take(order.seats.len()).collect()
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::{ExchangedSeat, HoldId, OrderDetails, OrderId, Seat, Sequence, UnixMillis};

    use super::*;

    fn charge(category: &str, price_minor: i64, discount_minor: i64) -> ChargeDetails {
        ChargeDetails {
            category: category.into(),
            entry_number: None,
            ticket_type: "".into(),
            price_minor,
            fee_minor: 10,
            discount_minor,
            exchanged: None,
        }
    }

    fn refund(seats: &[u32], amount_minor: i64, reason: &'static str, settled_at_ms: u64) -> RefundDetails {
        RefundDetails {
            refund: 1,
            seats: seats.into(),
            amount_minor,
            fee_minor: 0,
            reason: reason.into(),
            note: "".into(),
            state: "COMPLETED".into(),
            failure: "".into(),
            began_at_ms: settled_at_ms,
            settled_at_ms: Some(settled_at_ms),
            taxes: Vec::new(),
        }
    }

    /// Three seats for 250 in all, paid at 5.
    fn order(refunds: Vec<RefundDetails>) -> OrderRow {
        let charges = vec![charge("vip", 150, 30), charge("stalls", 60, 0), charge("stalls", 50, 10)];
        OrderRow {
            performance: "carmen".into(),
            order: OrderId(1),
            buyer: "ann".into(),
            state: "PAID".into(),
            amount_minor: 250,
            refunded_minor: refunds.iter().map(|refund| refund.amount_minor).sum(),
            currency: "KRW".into(),
            seats: vec![Seat(1), Seat(2), Seat(3)],
            payment_key: Some("key".into()),
            created_at: UnixMillis(4),
            updated_at: UnixMillis(9),
            sequence: Sequence(1),
            hold: HoldId(1),
            seats_left: Vec::new(),
            decline_reason: None,
            reference: None,
            details: OrderDetails { paid_at_ms: Some(5), charges, refunds, ..OrderDetails::default() },
        }
    }

    fn sums(order: &OrderRow, period: Range<u64>) -> Vec<(String, u64, u64, i128, i128)> {
        let mut lines = BTreeMap::new();
        let kept = add_order(&mut lines, order, &period);
        assert_eq!(kept, lines.values().map(CategorySums::kept_minor).sum::<i128>());
        let line = |(ReportLine { category, .. }, sums): (ReportLine, CategorySums)| {
            let (sold, returned, kept) = (sums.seats_sold, sums.seats_returned, sums.kept_minor());
            (category.into(), sold, returned, sums.refunded_minor, kept)
        };
        lines.into_iter().map(line).collect()
    }

    #[test]
    fn money_counts_when_it_moves() {
        let order = order(vec![refund(&[1, 2], 150, "BUYER", 8)]);
        let sold = [("stalls".into(), 2, 0, 0, 120), ("vip".into(), 1, 0, 0, 130)];
        assert_eq!(sums(&order, 5..8), sold);
        // 200 were paid for the two seats, and 50 are kept: 32.5 and 17.5 of them.
        let returned = [("stalls".into(), 0, 1, 53, -53), ("vip".into(), 0, 1, 97, -97)];
        assert_eq!(sums(&order, 8..9), returned);
        assert_eq!(sums(&order, 0..5), []);
        let kept: i128 = sums(&order, 0..9).iter().map(|(.., kept)| kept).sum();
        assert_eq!(kept, 100);
        let moved: i128 = list_movements(&order).iter().map(|movement| movement.amount_minor).sum();
        assert_eq!(moved, 100);
    }

    #[test]
    fn fees_of_refunds_are_shown_with_their_categories() {
        let order = order(vec![RefundDetails { fee_minor: 50, ..refund(&[1, 2], 150, "BUYER", 8) }]);
        let mut lines = BTreeMap::new();
        add_order(&mut lines, &order, &(8..9));
        let fees = lines.iter().map(|(line, sums)| (&*line.category, sums.refund_fees_minor));
        assert_eq!(fees.collect::<Vec<_>>(), [("stalls", 18), ("vip", 32)]);
    }

    #[test]
    fn exchanged_seat_is_sold_and_refunded_in_its_first_category() {
        let plain = order(vec![refund(&[1], 130, "BUYER", 8)]);
        let mut moved = order(vec![refund(&[9], 130, "BUYER", 8)]);
        moved.seats[0] = Seat(9);
        moved.details.charges[0].category = "circle".into();
        moved.details.charges[0].exchanged =
            Some(ExchangedSeat { sold_seat: 1, sold_category: "vip".into(), at_ms: 6 });
        for period in [5..6, 6..8, 8..9] {
            assert_eq!(sums(&moved, period.clone()), sums(&plain, period));
        }
    }

    #[test]
    fn what_the_bank_took_back_is_gone() {
        let order = order(vec![refund(&[1, 2, 3], 0, "DEPOSIT_REVERTED", 8)]);
        assert_eq!(sums(&order, 0..9).iter().map(|(.., kept)| kept).sum::<i128>(), 0);
    }

    #[test]
    fn an_order_that_tells_nothing_of_its_seats_counts_all_the_same() {
        let mut order = order(vec![refund(&[1, 2, 3], 250, "ADMIN", 8)]);
        order.details.charges.clear();
        assert_eq!(sums(&order, 0..8), [(String::new(), 3, 0, 0, 250)]);
        assert_eq!(sums(&order, 0..9), [(String::new(), 3, 3, 250, 0)]);
        order.details.refunds = vec![refund(&[3], 40, "BUYER", 8), refund(&[1, 2], 210, "BUYER", 8)];
        assert_eq!(sums(&order, 0..9), [(String::new(), 3, 3, 250, 0)]);
    }

    #[test]
    fn format_2_order_that_was_captured_late_and_kept_its_seats_is_counted() {
        let mut late = order(Vec::new());
        late.details = OrderDetails { captured_late: true, ..OrderDetails::default() };
        assert_eq!(sums(&late, 0..9), [(String::new(), 3, 0, 0, 250)]);
        assert_eq!(list_movements(&late).iter().map(|movement| movement.amount_minor).sum::<i128>(), 250);
    }

    #[test]
    fn format_2_deposit_that_is_reverted_after_a_refund_keeps_nothing() {
        let mut order = order(vec![refund(&[3], 40, "BUYER", 7), refund(&[1, 2], 0, "DEPOSIT_REVERTED", 8)]);
        order.details.charges.clear();
        assert_eq!(kept_by_reports(&order), 0);
    }

    #[test]
    fn what_never_was_a_sale_is_none() {
        let mut late = order(vec![refund(&[], 250, "LATE_CAPTURE", 8)]);
        late.state = "REFUNDED".into();
        late.details = OrderDetails { paid_at_ms: None, captured_late: true, ..late.details };
        assert_eq!(sums(&late, 0..9), []);
        assert_eq!(list_movements(&late).iter().map(|movement| movement.amount_minor).sum::<i128>(), 0);
        let outside = order(vec![refund(&[1], 130, "PAID_OUTSIDE", 8)]);
        assert_eq!(list_movements(&outside).iter().map(|movement| movement.amount_minor).sum::<i128>(), 250);
    }
}
