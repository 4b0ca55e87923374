//! The provider's ledger and the orders agree on every payment, and the shop's own payments follow its reports (I3).

use std::collections::{BTreeMap, BTreeSet};

use earlybird_proto::v1;
use earlybird_proto::v1::refund::{Reason as Cause, State as RefundState};

use super::allowances::Allowances;
use super::records::Records;
use crate::methods::Request;
use crate::model::orders::Purchase;
use crate::model::parse_number;
use crate::told::Call;

/// Both sides of one payment key. Each pair has the captured and the refunded amount.
#[derive(Default)]
struct PaymentSides {
    provider_minor: (i64, i64),
    orders_minor: (i64, i64),
    orders: Vec<String>,
}

pub(super) fn check_money(records: &Records<'_>, allowances: &Allowances) -> Vec<String> {
    let (mut payments, mut violations) = (BTreeMap::<&str, PaymentSides>::new(), Vec::new());
    for line in &records.ledger {
        let (captured, returned) = &mut payments.entry(&line.payment_key).or_default().provider_minor;
        (*captured, *returned) = (*captured + line.captured_amount, *returned + line.refunded_amount);
        // The buyer could still complete it.
        let is_open = line.status == "requires_action";
        if is_open && !records.sale().may_lose_commits {
            violations.push(format!("progress: the intent of {} is never cancelled", line.payment_key));
        }
    }
    for order in records.journals.iter().flat_map(|journal| journal.last_state().orders.values()) {
        if order.is_outside() {
            violations.extend(check_own_payment(records, order));
            continue;
        }
        if is_declined_unasked(order) && !records.sale().may_lose_commits {
            violations.push(format!(
                "I3: {} was declined, although the provider has only captured it",
                order.wire.name
            ));
        }
        let sides = payments.entry(&order.wire.payment_key).or_default();
        sides.orders.push(format!("{}, {}", order.wire.name, order.wire.state().as_str_name()));
        let completed = order.wire.refunds.iter().filter(|refund| refund.state() == RefundState::Completed);
        if completed.clone().any(|refund| refund.reason() == Cause::DepositReverted) {
            continue;
        }
        if order.wire.pay_time.is_some() || order.wire.captured_late {
            sides.orders_minor.0 += order.wire.amount_minor;
            sides.orders_minor.1 += completed
                .filter(|refund| refund.reason() != Cause::PaidOutside)
                .map(|refund| refund.amount_minor)
                .sum::<i64>();
        }
    }

    // A failover leaves the two differences that `docs/operations/backup.md` lists: a lost order and a lost refund.
    let (mut lost_payments, mut lost_refunds) =
        (BTreeSet::new(), BTreeSet::from_iter(records.told.refunded_by_hand.iter().map(String::as_str)));
    // The provider may still pay a refund that an operator has ended.
    let orders = records.journals.iter().flat_map(|journal| journal.last_state().orders.values());
    let is_ended = |refund: &v1::Refund| refund.failure.starts_with("ENDED_BY_HAND");
    lost_refunds.extend(
        orders.filter(|order| order.wire.refunds.iter().any(is_ended)).map(|order| &*order.wire.payment_key),
    );
    // A lost purchase of a listed seat takes the payout to its seller with it.
    for call in records
        .told
        .calls
        .iter()
        .filter(|call| allowances.failovers().any(|fault| call.first_sent < fault.until))
    {
        if let (Request::ListForResale(sent), Some(index)) = (&*call.request, call.performance) {
            let order = records.journals[index].last_state().orders.get(&parse_number(&sent.name));
            lost_refunds
                .extend(order.filter(|_| call.may_be_executed()).map(|order| &*order.wire.payment_key));
        }
    }
    for call in records.told.calls.iter().filter(|call| may_be_lost(call, allowances)) {
        let state = call.performance.map(|index| records.journals[index].last_state());
        match &*call.request {
            Request::PayHold(sent) => _ = lost_payments.insert(sent.payment_key.as_str()),
            Request::RefundOrder(sent) => lost_refunds.extend(
                state
                    .and_then(|state| state.orders.get(&parse_number(&sent.name)))
                    .map(|order| &*order.wire.payment_key),
            ),
            Request::CancelPerformance(_) => lost_refunds.extend(
                state
                    .into_iter()
                    .flat_map(|state| state.orders.values())
                    .map(|order| &*order.wire.payment_key),
            ),
            _ => {}
        }
    }

    for (
        key,
        PaymentSides { provider_minor: (captured, returned), orders_minor: (sold, refunded), orders },
    ) in payments
    {
        let is_lost = lost_payments.contains(key);
        // Money that does not fit its order goes back without a refund in the journal.
        let is_returned = sold == 0 && captured == returned;
        // A refund that finds its deposit taken back by the bank is booked as paid, so that both sums cancel out.
        // An order that was refunded before that, with a fee, or that waits for a refund account, keeps its books.
        let is_given_back = orders.iter().all(|order| order.contains(", REFUND"));
        // A former owner can close the account just after the bank has taken the deposit back. People must then be told.
        let is_reverted = key.contains("virtual-account")
            && captured == 0
            && (sold == refunded || is_given_back || records.differing_keys.contains(key));
        let fault = if is_returned || is_reverted {
            continue;
        } else if captured < sold {
            "seats were sold without their capture"
        } else if captured > sold && !is_lost {
            "money was captured without a sale"
        } else if returned < refunded && !is_listed_debt(records, key) {
            "a refund was booked but not paid"
        } else if returned > refunded && !is_lost && !lost_refunds.contains(key) {
            "more was paid back than was booked"
        } else {
            continue;
        };
        violations.push(format!("I3: {fault}: for payment {key} the provider captured {captured} and refunded {returned}, but its orders {orders:?} have {sold} and {refunded}"));
    }
    violations
}

/// A refund that fails after it has succeeded must be a listed difference.
fn is_listed_debt(records: &Records<'_>, key: &str) -> bool {
    key.contains("refund-fails") && records.differing_keys.contains(key)
}

/// Only these cards are captured in spite of a refusal. A payment that is not found for a minute is declined too.
fn is_declined_unasked(order: &Purchase) -> bool {
    let may_be_late = ["REJECT", "virtual-account", "JPY", "pays-cancelled"]
        .iter()
        .any(|card| order.wire.payment_key.contains(card));
    order.wire.captured_late && !may_be_late && order.wire.decline_reason != "NOT_FOUND_PAYMENT"
}

/// The money of such an order moves only when the shop says so.
fn check_own_payment(records: &Records<'_>, order: &Purchase) -> Option<String> {
    let wire = &order.wire;
    let has_moved = |refund: Option<u64>| {
        records.told.calls.iter().filter(|call| call.may_be_executed()).any(|call| match &*call.request {
            Request::SettlePayment(sent) => {
                refund.is_none() && sent.name == wire.name && sent.outcome() == v1::MoneyOutcome::Moved
            }
            Request::SettleRefund(sent) => {
                refund.is_some_and(|refund| sent.refund <= refund)
                    && sent.name == wire.name
                    && sent.outcome() == v1::MoneyOutcome::Moved
            }
            _ => false,
        })
    };
    let is_paid_unasked = wire.pay_time.is_some()
        && wire.amount_minor > 0
        && wire.channel() == v1::SalesChannel::Online
        && !has_moved(None);
    let mut completed = wire
        .refunds
        .iter()
        .filter(|refund| refund.state() == RefundState::Completed && refund.amount_minor > 0);
    let is_refunded_unasked =
        completed.any(|refund| refund.reason() != Cause::PaidOutside && !has_moved(Some(refund.number)));
    (is_paid_unasked || is_refunded_unasked)
        .then(|| format!("I3: money of {} has moved without a report of the shop", wire.name))
}

/// Whether the entry of a call may have been committed in the span of a failover.
fn may_be_lost(call: &Call, allowances: &Allowances) -> bool {
    allowances.failovers().any(|fault| {
        call.first_sent < fault.until
            && !call.attempts.iter().any(|attempt| attempt.is_acknowledged() && attempt.ended < fault.from)
    })
}
