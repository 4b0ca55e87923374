//! Several orders may share one payment key: a buyer whose payment was declined pays the same hold again with the same key.
//! To the provider they are one payment; this picks the order that the captured money belongs to.

use earlybird_engine::{OrderId, OrderStateName};

use super::PaymentRecord;
use super::compare::OrderFacts;

/// The order whose route leads to the payment: one that was not declined, else the newest with an intent, else the newest.
pub(super) fn find_routed(orders: &[(OrderId, OrderFacts)]) -> Option<&OrderFacts> {
    let rank = |facts: &&OrderFacts| (facts.state != OrderStateName::Declined, facts.route.intent.is_some());
    orders.iter().map(|(_, facts)| facts).max_by_key(rank)
}

/// The order to compare with the provider's record: the one that was paid; else the one that is being paid; else the newest
/// declined one that costs what was captured; else the newest.
pub(super) fn find_owner(
    mut orders: Vec<(OrderId, OrderFacts)>,
    record: Option<&PaymentRecord>,
) -> Option<(OrderId, OrderFacts)> {
    let costs_what_was_captured =
        |facts: &OrderFacts| record.is_some_and(|record| facts.is_all_captured(record));
    // Of equals, `max_by_key` returns the last, which is the newest order.
    let best = (0..orders.len()).max_by_key(|&place| {
        let (_, facts) = &orders[place];
        match facts.state {
            OrderStateName::Paid | OrderStateName::Refunding | OrderStateName::Refunded => 3,
            OrderStateName::Paying => 2,
            OrderStateName::Declined => u8::from(costs_what_was_captured(facts)),
        }
    })?;
    Some(orders.swap_remove(best))
}

#[cfg(test)]
mod tests {
    use OrderStateName::{Declined, Paid, Paying, Refunded, Refunding};
    use earlybird_engine::Receipt;

    use super::*;
    use crate::payments::{BankRefund, PaymentName, PaymentState};

    /// The orders are numbered from 1; the record is of 150.
    #[track_caller]
    fn check(orders: &[(OrderStateName, i64)], expected: u64) {
        let payment = PaymentName { order_reference: "order-1".into(), payment_key: "key".into() };
        let facts = |&(state, amount_minor): &(OrderStateName, i64)| OrderFacts {
            route: Default::default(),
            payment: payment.clone(),
            state,
            amount_minor,
            refunded_minor: 0,
            outside_minor: 0,
            fees_minor: 0,
            currency: "KRW".into(),
            is_deposit: false,
            is_reverted: false,
            refusal: Box::default(),
            resale_debt_minor: 0,
        };
        let record = PaymentRecord {
            dispute: None,
            payment: payment.clone(),
            state: PaymentState::Captured,
            amount_minor: 150,
            balance_minor: 150,
            currency: "KRW".into(),
            receipt: Receipt::default(),
            cancels: Vec::new(),
            tax_free_minor: 0,
            bank_refund: BankRefund::NoResult,
            refund_window: Default::default(),
        };
        let orders = (1..).map(OrderId).zip(orders.iter().map(facts)).collect();
        assert_eq!(find_owner(orders, Some(&record)).map(|(order, _)| order), Some(OrderId(expected)));
    }

    #[test]
    fn the_money_is_whose_who_has_it_or_whose_sum_it_is() {
        check(&[(Declined, 200)], 1);
        check(&[(Declined, 150), (Declined, 200)], 1);
        check(&[(Declined, 150), (Declined, 150), (Declined, 200)], 2);
        check(&[(Declined, 200), (Declined, 300)], 2);
        check(&[(Declined, 150), (Paying, 200)], 2);
        for state in [Paid, Refunding, Refunded] {
            check(&[(state, 150), (Declined, 150)], 1);
            check(&[(state, 150), (Paying, 150)], 1);
        }
    }

    #[test]
    fn without_an_order_there_is_none() {
        assert_eq!(find_owner(Vec::new(), None), None);
    }
}
