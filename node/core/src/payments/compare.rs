//! Compares an order with the provider's record of its payment.
//!
//! | order | provider's record | result |
//! |---|---|---|
//! | being paid | captured | `UNSETTLED`: the settlement takes it up |
//! | declined | captured, just what the order costs | `CAPTURED_LATE`: seats or refund |
//! | declined | captured, another amount | `CAPTURED_OTHERWISE`: refund |
//! | paid by deposit | waits for a deposit, or closed without money | `DEPOSIT_REVERTED`: the seats are freed |
//! | declined, or paid for a cancelled performance | captured, and a refund of it was refused | `REFUND_REFUSED` |
//! | paid, refunded | nothing captured | `ORDER_WITHOUT_CAPTURE` |
//! | paid, refunded | another amount captured | `AMOUNT` |
//! | paid, refunded | more refunded than here, or less | `REFUND_UNKNOWN_TO_US`, `REFUND_UNKNOWN_TO_PROVIDER` |
//! | any | a refund failed after it was accepted | `BANK_REFUND_FAILED` |
//! | any | a dispute is open, or is lost and not booked | `DISPUTED` |
//! | any | a refund waits for the seller's balance | `REFUND_AWAITS_FUNDS` |
//!
//! Everything else agrees. The node repairs the first four by itself.

use earlybird_engine::{OrderStateName, ProviderRoute};
use strum::{Display, IntoStaticStr, VariantArray};

use super::reference::REVERSION_MARK;
use super::{BankRefund, PaymentName, PaymentRecord, PaymentState};

/// What an order says of its payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct OrderFacts {
    pub(super) payment: PaymentName,
    pub(super) route: ProviderRoute,
    pub(super) state: OrderStateName,
    pub(super) amount_minor: i64,
    pub(super) refunded_minor: i64,
    /// How much of that went back past the provider.
    pub(super) outside_minor: i64,
    /// What was kept of seats that were given back.
    pub(super) fees_minor: i64,
    pub(super) currency: String,
    /// Whether it was paid, or is to be paid, into a virtual account.
    pub(super) is_deposit: bool,
    /// Whether the bank took the deposit back, so that none of the money is ours.
    pub(super) is_reverted: bool,
    /// The provider's code if it has refused a refund that the house owes: the money came late, or the performance was cancelled.
    /// Else empty.
    pub(super) refusal: Box<str>,
    /// The payouts for resold seats that have failed, unless the whole order is owed.
    pub(super) resale_debt_minor: i64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Comparison {
    /// Both say the same, or the settlement under way will make them do so.
    Agree,
    Differ(Difference),
}

/// How an order and the provider's record differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    pub kind: DifferenceKind,
    /// What the provider should still have of the money by our order, in minor units.
    pub ours_minor: i64,
    /// What it has by its own record, in minor units.
    pub theirs_minor: i64,
    /// Why the provider refuses, where that is the difference; else empty.
    pub provider_code: Box<str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Display, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum DifferenceKind {
    /// Captured, and the order is still being paid: its settlement goes on.
    Unsettled,
    /// Captured after the order was declined: it gets its seats after all, or a refund.
    CapturedLate,
    /// Captured for a declined order, but not what it costs, or partly refunded since, or found after more than a day: the rest is refunded.
    CapturedOtherwise,
    /// The bank took back the deposit of a paid order: its seats are freed.
    DepositReverted,
    /// Captured, and no order has that payment.
    CapturedWithoutOrder,
    /// The order is paid, and nothing was captured.
    OrderWithoutCapture,
    /// The order is paid, and another amount or currency was captured than it costs.
    Amount,
    /// The provider refunded more than the order says.
    RefundUnknownToUs,
    /// The provider refunded less than the order says.
    RefundUnknownToProvider,
    /// The provider refuses a refund again and again, or has refused to give back money that came too late, or that was paid for a
    /// cancelled performance.
    RefundRefused,
    /// The provider gave no definite answer, or the order cannot be read. Every run tries again.
    NotCompared,
    /// The provider accepted the refund of a deposit, and the bank transfer failed later. The buyer must name another account.
    BankRefundFailed,
    /// The buyer disputes the payment, or has won the dispute and the order does not show that.
    Disputed,
    /// The provider holds a refund until the seller's balance covers it.
    RefundAwaitsFunds,
}

impl Difference {
    /// Of a payment about which nothing is known so far.
    pub(super) fn not_compared() -> Self {
        Self {
            kind: DifferenceKind::NotCompared,
            ours_minor: 0,
            theirs_minor: 0,
            provider_code: Box::default(),
        }
    }

    /// The difference if the record shows a failed bank transfer. `expected_minor` is the balance according to the order.
    pub(super) fn of_failed_bank_refund(record: &PaymentRecord, expected_minor: i64) -> Option<Self> {
        // The provider does not document whether a failed transfer returns to the balance.
        let is_in_balance = record.balance_minor > expected_minor;
        let status = match &record.bank_refund {
            BankRefund::Failed(status) => status,
            BankRefund::Returned(reason) if is_in_balance => reason,
            _ => return None,
        };
        let failed = record.cancels.last().filter(|_| !is_in_balance);
        Some(Self {
            kind: DifferenceKind::BankRefundFailed,
            ours_minor: expected_minor.min(record.balance_minor),
            theirs_minor: record.balance_minor.saturating_add(failed.map_or(0, |cancel| cancel.amount_minor)),
            provider_code: status.as_str().into(),
        })
    }
}

impl DifferenceKind {
    pub const ALL: &[Self] = Self::VARIANTS;

    /// The name in reports and metrics.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    /// Whether the node can repair it by itself. For the others a person has to find out which side is wrong.
    #[must_use]
    pub fn is_repairable(self) -> bool {
        matches!(self, Self::Unsettled | Self::CapturedLate | Self::CapturedOtherwise | Self::DepositReverted)
    }
}

impl OrderFacts {
    /// What the provider should still have of the money, in minor units.
    pub(super) fn balance_minor(&self) -> i64 {
        match self.state {
            OrderStateName::Paying | OrderStateName::Declined => 0,
            // What was paid back in cash before is lost, unless people get it back.
            _ if self.is_reverted => self.outside_minor,
            OrderStateName::Paid | OrderStateName::Refunding | OrderStateName::Refunded => {
                self.amount_minor.saturating_sub(self.refunded_minor).saturating_add(self.outside_minor)
            }
        }
    }

    /// Whether the provider has paid back more than the order has booked.
    pub(super) fn has_unbooked_refund(&self, record: &PaymentRecord) -> bool {
        record.payment == self.payment && record.balance_minor < self.balance_minor()
    }

    /// Compares the order with the provider's record, which is none when the provider has no such payment.
    pub(super) fn compare_with_record(&self, record: Option<&PaymentRecord>) -> Comparison {
        let record = record.filter(|record| record.payment == self.payment);
        let comparison = self.compare_books(record);
        if let Some(disputed) = record.and_then(|record| self.find_dispute(record, &comparison)) {
            return Comparison::Differ(disputed);
        }
        match comparison {
            Comparison::Agree if let Some(record) = record.filter(|record| record.sum_unfunded() > 0) => {
                Comparison::Differ(Difference {
                    kind: DifferenceKind::RefundAwaitsFunds,
                    ours_minor: record.balance_minor,
                    theirs_minor: record.balance_minor.saturating_add(record.sum_unfunded()),
                    provider_code: Box::default(),
                })
            }
            // A payment has one difference. A failed transfer explains missing refunds, but hides no other kind.
            Comparison::Differ(other) if other.kind != DifferenceKind::RefundUnknownToProvider => {
                Comparison::Differ(other)
            }
            comparison => record
                .and_then(|record| Difference::of_failed_bank_refund(record, self.balance_minor()))
                .map_or(comparison, Comparison::Differ),
        }
    }

    /// A dispute explains every difference that the node cannot repair. A lost one is over once the books agree.
    fn find_dispute(&self, record: &PaymentRecord, books: &Comparison) -> Option<Difference> {
        let dispute = record.dispute.as_ref().filter(|dispute| match books {
            Comparison::Agree => {
                dispute.open_minor > 0 || record.sum_unfunded() > 0 && dispute.status == "lost"
            }
            Comparison::Differ(other) => !other.kind.is_repairable(),
        })?;
        Some(Difference {
            kind: DifferenceKind::Disputed,
            ours_minor: self.balance_minor(),
            theirs_minor: record.balance_minor.saturating_sub(dispute.open_minor),
            provider_code: dispute.status.as_str().into(),
        })
    }

    fn compare_books(&self, record: Option<&PaymentRecord>) -> Comparison {
        let theirs_minor = match record {
            Some(record) if record.state == PaymentState::Captured => record.balance_minor,
            _ => 0,
        };
        let differ = |kind| {
            let (ours_minor, provider_code) = match kind {
                DifferenceKind::RefundRefused if self.resale_debt_minor > 0 => {
                    (self.balance_minor().saturating_sub(self.resale_debt_minor), self.refusal.clone())
                }
                // All of it should be gone but for the fees of earlier refunds, and what those paid back past the provider.
                DifferenceKind::RefundRefused => {
                    (self.fees_minor.saturating_add(self.outside_minor), self.refusal.clone())
                }
                _ => (self.balance_minor(), Box::default()),
            };
            Comparison::Differ(Difference { kind, ours_minor, theirs_minor, provider_code })
        };
        let is_captured = theirs_minor > 0;
        // By the order's state: one without money agrees unless something was captured; one with money is compared in detail.
        match self.state {
            OrderStateName::Paying if is_captured => differ(DifferenceKind::Unsettled),
            // The same refund would be refused again.
            OrderStateName::Declined if is_captured && !self.refusal.is_empty() => {
                differ(DifferenceKind::RefundRefused)
            }
            OrderStateName::Declined if record.is_some_and(|record| self.is_all_captured(record)) => {
                differ(DifferenceKind::CapturedLate)
            }
            // Seats may be sold late only for what they cost.
            OrderStateName::Declined if is_captured => differ(DifferenceKind::CapturedOtherwise),
            OrderStateName::Paying | OrderStateName::Declined => Comparison::Agree,
            // An order that cost nothing has no record. One that is being refunded is left to the refund's own settlement.
            _ if self.amount_minor == 0 || self.state == OrderStateName::Refunding => Comparison::Agree,
            OrderStateName::Paid | OrderStateName::Refunded | OrderStateName::Refunding => {
                let is_owed = self.state == OrderStateName::Paid && !self.refusal.is_empty();
                let kind = self.compare_paid(record, theirs_minor);
                kind.or(is_owed.then_some(DifferenceKind::RefundRefused)).map_or(Comparison::Agree, differ)
            }
        }
    }

    /// Compares an order that was paid, whether or not it was refunded since.
    fn compare_paid(&self, record: Option<&PaymentRecord>, theirs_minor: i64) -> Option<DifferenceKind> {
        let is_paid = self.state == OrderStateName::Paid;
        match record {
            // 1. A paid deposit is missing: the bank took it back. The account waits for money again, or is closed without
            // any.
            Some(PaymentRecord { state: PaymentState::AwaitingDeposit(_), .. }) if is_paid => {
                Some(DifferenceKind::DepositReverted)
            }
            // An order does not know that it is a deposit if the money was there before a node first saw the account.
            Some(record)
                if is_paid && is_closed_empty(record) && (self.is_deposit || !record.cancels.is_empty()) =>
            {
                Some(DifferenceKind::DepositReverted)
            }
            // 2. Money was captured, and some or all of it may have been refunded: compare the amounts.
            Some(PaymentRecord { state: PaymentState::Captured | PaymentState::Cancelled, .. }) => {
                self.compare_captured(record?, theirs_minor)
            }
            // 3. No money was captured. That is right only where the order says that the bank took it back.
            _ if self.is_reverted && self.outside_minor == 0 => None,
            _ => Some(DifferenceKind::OrderWithoutCapture),
        }
    }

    /// Whether the provider captured just what the order costs, and has refunded nothing.
    pub(super) fn is_all_captured(&self, record: &PaymentRecord) -> bool {
        record.has_whole_sum(self.amount_minor, &self.currency)
    }

    pub(super) fn is_of_amount(&self, record: &PaymentRecord) -> bool {
        record.amount_minor == self.amount_minor && record.currency == self.currency
    }

    fn compare_captured(&self, record: &PaymentRecord, theirs_minor: i64) -> Option<DifferenceKind> {
        if !self.is_of_amount(record) {
            return Some(DifferenceKind::Amount);
        }
        match theirs_minor.cmp(&self.balance_minor()) {
            std::cmp::Ordering::Equal => None,
            std::cmp::Ordering::Less => Some(DifferenceKind::RefundUnknownToUs),
            std::cmp::Ordering::Greater => Some(DifferenceKind::RefundUnknownToProvider),
        }
    }
}

/// Whether a virtual account is empty and closed: its deadline passed, or this node closed it after the bank had taken the
/// deposit back.
fn is_closed_empty(record: &PaymentRecord) -> bool {
    match record.state {
        PaymentState::Dead(_) => true,
        PaymentState::Cancelled => record.cancels.iter().all(|cancel| cancel.reason == REVERSION_MARK),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::{CancelRecord, CancelState, Deposit};
    use earlybird_engine::Receipt;

    fn facts(state: OrderStateName, refunded_minor: i64) -> OrderFacts {
        OrderFacts {
            route: Default::default(),
            payment: PaymentName { order_reference: "order-1".into(), payment_key: "key".into() },
            state,
            amount_minor: 1_000,
            refunded_minor,
            outside_minor: 0,
            fees_minor: 0,
            currency: "KRW".into(),
            is_deposit: false,
            is_reverted: false,
            refusal: Box::default(),
            resale_debt_minor: 0,
        }
    }

    fn record(state: PaymentState, balance_minor: i64) -> PaymentRecord {
        PaymentRecord {
            dispute: None,
            payment: facts(OrderStateName::Paid, 0).payment,
            state,
            amount_minor: 1_000,
            balance_minor,
            currency: "KRW".into(),
            receipt: Receipt::default(),
            cancels: Vec::new(),
            tax_free_minor: 0,
            bank_refund: BankRefund::NoResult,
            refund_window: Default::default(),
        }
    }

    fn awaiting() -> PaymentRecord {
        let (bank_code, account_number, secret) = Default::default();
        record(
            PaymentState::AwaitingDeposit(Deposit { deadline: None, bank_code, account_number, secret }),
            1_000,
        )
    }

    #[track_caller]
    fn check(facts: &OrderFacts, record: impl Into<Option<PaymentRecord>>, expected: Option<DifferenceKind>) {
        let record = record.into();
        let found = match facts.compare_with_record(record.as_ref()) {
            Comparison::Agree => None,
            Comparison::Differ(difference) => Some(difference.kind),
        };
        assert_eq!(found, expected, "{facts:?} {record:?}");
    }

    #[test]
    fn orders_without_money_agree_unless_it_was_captured() {
        let captured = || Some(record(PaymentState::Captured, 1_000));
        for (state, kind, otherwise) in [
            (OrderStateName::Paying, DifferenceKind::Unsettled, DifferenceKind::Unsettled),
            (OrderStateName::Declined, DifferenceKind::CapturedLate, DifferenceKind::CapturedOtherwise),
        ] {
            check(&facts(state, 0), captured(), Some(kind));
            let more = PaymentRecord { amount_minor: 1_001, ..record(PaymentState::Captured, 1_001) };
            check(&facts(state, 0), more, Some(otherwise));
            let dollars = PaymentRecord { currency: "USD".into(), ..record(PaymentState::Captured, 1_000) };
            check(&facts(state, 0), dollars, Some(otherwise));
            // Some of it went back already.
            check(&facts(state, 0), Some(record(PaymentState::Captured, 400)), Some(otherwise));
            check(&facts(state, 0), None, None);
            check(&facts(state, 0), Some(record(PaymentState::Open, 1_000)), None);
            check(&facts(state, 0), Some(record(PaymentState::Cancelled, 0)), None);
            check(&facts(state, 0), Some(awaiting()), None);
        }
    }

    #[test]
    fn paid_orders_agree_to_the_last_unit() {
        let paid = |refunded_minor| facts(OrderStateName::Paid, refunded_minor);
        let captured = |balance_minor| Some(record(PaymentState::Captured, balance_minor));
        check(&paid(0), captured(1_000), None);
        check(&paid(300), captured(700), None);
        check(&paid(300), captured(1_000), Some(DifferenceKind::RefundUnknownToProvider));
        check(&paid(0), captured(999), Some(DifferenceKind::RefundUnknownToUs));
        check(&paid(0), Some(record(PaymentState::Cancelled, 0)), Some(DifferenceKind::RefundUnknownToUs));
        check(&paid(0), None, Some(DifferenceKind::OrderWithoutCapture));
        check(
            &paid(0),
            Some(record(PaymentState::Dead("EXPIRED".into()), 0)),
            Some(DifferenceKind::OrderWithoutCapture),
        );
        check(&paid(0), Some(awaiting()), Some(DifferenceKind::DepositReverted));
        let dollars = PaymentRecord { currency: "USD".into(), ..record(PaymentState::Captured, 1_000) };
        check(&paid(0), Some(dollars), Some(DifferenceKind::Amount));
        check(&OrderFacts { amount_minor: 0, ..paid(0) }, None, None);
    }

    #[test]
    fn the_provider_keeps_what_was_paid_back_past_it() {
        let in_cash = OrderFacts { outside_minor: 300, ..facts(OrderStateName::Paid, 300) };
        check(&in_cash, record(PaymentState::Captured, 1_000), None);
        check(&in_cash, record(PaymentState::Captured, 700), Some(DifferenceKind::RefundUnknownToUs));
    }

    #[test]
    fn refunded_orders_agree_when_nothing_is_left() {
        let refunded = facts(OrderStateName::Refunded, 1_000);
        check(&refunded, Some(record(PaymentState::Cancelled, 0)), None);
        check(
            &refunded,
            Some(record(PaymentState::Captured, 400)),
            Some(DifferenceKind::RefundUnknownToProvider),
        );
        // A fee was kept.
        let with_fee = facts(OrderStateName::Refunded, 900);
        check(&with_fee, Some(record(PaymentState::Captured, 100)), None);
    }

    /// The buyer of a cancelled performance is owed the money until it is back, whatever the amounts say.
    #[test]
    fn what_the_house_owes_and_the_provider_refuses_differs() {
        let refused = |state| OrderFacts { refusal: "NO".into(), ..facts(state, 0) };
        for state in [OrderStateName::Paid, OrderStateName::Declined] {
            let captured = record(PaymentState::Captured, 1_000);
            let expected = Difference {
                kind: DifferenceKind::RefundRefused,
                ours_minor: 0,
                theirs_minor: 1_000,
                provider_code: "NO".into(),
            };
            assert_eq!(refused(state).compare_with_record(Some(&captured)), Comparison::Differ(expected));
        }
        let back = record(PaymentState::Cancelled, 0);
        check(&refused(OrderStateName::Paid), back.clone(), Some(DifferenceKind::RefundUnknownToUs));
        // The second attempt was not refused.
        check(&OrderFacts { refunded_minor: 1_000, ..refused(OrderStateName::Refunded) }, back, None);
    }

    /// As a refund says it that is refused: otherwise a difference that somebody has closed would be open again.
    #[test]
    fn fees_of_earlier_refunds_are_not_owed() {
        let refusal = "NO".into();
        let partly = OrderFacts { fees_minor: 50, refusal, ..facts(OrderStateName::Paid, 450) };
        let Comparison::Differ(found) =
            partly.compare_with_record(Some(&record(PaymentState::Captured, 550)))
        else {
            panic!("500 are owed")
        };
        assert_eq!(
            (found.kind, found.ours_minor, found.theirs_minor),
            (DifferenceKind::RefundRefused, 50, 550)
        );
    }

    #[test]
    fn a_reverted_deposit_is_nobodys_money_here() {
        let reverted = OrderFacts { is_reverted: true, ..facts(OrderStateName::Refunded, 0) };
        check(&reverted, Some(awaiting()), None);
        let with_cash = OrderFacts { refunded_minor: 300, outside_minor: 300, ..reverted.clone() };
        check(&with_cash, awaiting(), Some(DifferenceKind::OrderWithoutCapture));
        check(&reverted, Some(record(PaymentState::Dead("EXPIRED".into()), 0)), None);
        check(
            &reverted,
            Some(record(PaymentState::Captured, 1_000)),
            Some(DifferenceKind::RefundUnknownToProvider),
        );
    }

    /// The account is closed before the order is told, so a crash may come between the two.
    #[test]
    fn an_account_that_was_closed_after_the_bank_took_its_deposit_is_reverted() {
        let closed = |reason: &str| PaymentRecord {
            cancels: vec![CancelRecord {
                transaction_key: "t".into(),
                amount_minor: 1_000,
                reason: reason.into(),
                state: CancelState::Done,
            }],
            ..record(PaymentState::Cancelled, 0)
        };
        let paid = OrderFacts { is_deposit: true, ..facts(OrderStateName::Paid, 0) };
        check(&paid, closed(REVERSION_MARK), Some(DifferenceKind::DepositReverted));
        check(&paid, closed("by hand"), Some(DifferenceKind::RefundUnknownToUs));
        let paid_at_once = facts(OrderStateName::Paid, 0);
        check(&paid_at_once, closed(REVERSION_MARK), Some(DifferenceKind::DepositReverted));
        let expired = record(PaymentState::Dead("EXPIRED".into()), 0);
        check(&paid, expired, Some(DifferenceKind::DepositReverted));
        let reverted =
            OrderFacts { is_reverted: true, ..OrderFacts { state: OrderStateName::Refunded, ..paid } };
        check(&reverted, closed(REVERSION_MARK), None);
    }

    #[test]
    fn failed_bank_refund_differs_whether_or_not_the_balance_has_it_again() {
        let cancel = CancelRecord {
            transaction_key: "t".into(),
            amount_minor: 300,
            reason: String::new(),
            state: CancelState::Done,
        };
        let failed = |balance_minor| PaymentRecord {
            cancels: vec![cancel.clone()],
            bank_refund: BankRefund::Failed("PARTIAL_FAILED".into()),
            ..record(PaymentState::Captured, balance_minor)
        };
        let paid = facts(OrderStateName::Paid, 300);
        for balance_minor in [700, 1_000] {
            let expected = Difference {
                kind: DifferenceKind::BankRefundFailed,
                ours_minor: 700,
                theirs_minor: 1_000,
                provider_code: "PARTIAL_FAILED".into(),
            };
            assert_eq!(paid.compare_with_record(Some(&failed(balance_minor))), Comparison::Differ(expected));
        }
        check(&paid, failed(400), Some(DifferenceKind::RefundUnknownToUs));
    }

    #[test]
    fn a_record_of_another_payment_is_none() {
        let mut other = record(PaymentState::Captured, 1_000);
        other.payment.payment_key = "another".into();
        check(&facts(OrderStateName::Declined, 0), Some(other), None);
    }
}
