//! The provider's ledger and the orders agree on every payment (I3).

use std::collections::{BTreeMap, BTreeSet};

use earlybird_engine::{OrderId, OrderStateName};
use earlybird_proto::names;
use toss_sim::ledger::Line;

use super::allowances::Allowances;
use super::evidence::{first_sent, is_acknowledged};
use super::journal::{SaleJournal, parse_number};
use crate::told::{Call, Request, Told};

/// Both sides of one payment key. Each pair has the captured and the refunded amount.
#[derive(Default)]
struct PaymentSides {
    provider_minor: (i64, i64),
    orders_minor: (i64, i64),
    orders: Vec<String>,
}

pub(super) fn check_money(
    journals: &[SaleJournal],
    ledger: &[Line],
    told: &Told,
    allowances: &Allowances,
) -> Vec<String> {
    let mut payments: BTreeMap<&str, PaymentSides> = BTreeMap::new();
    for line in ledger {
        payments.entry(line.payment_key.as_str()).or_default().provider_minor =
            (line.captured_amount, line.refunded_amount);
    }
    for journal in journals {
        for order in journal.last_state().orders() {
            let sides = payments.entry(order.payment_key).or_default();
            sides.orders.push(format!(
                "{} of {}, {}",
                names::of_order(&journal.name, order.order),
                order.buyer.0,
                order.state
            ));
            if !matches!(order.state, OrderStateName::Paying | OrderStateName::Declined) {
                sides.orders_minor.0 += order.amount_minor;
                sides.orders_minor.1 += order.refunded_minor;
            }
        }
    }

    // A failover leaves the two differences that `docs/operations/backup.md` lists: a lost order and a lost refund.
    let (mut lost_payments, mut lost_refunds) = (BTreeSet::new(), BTreeSet::new());
    for call in told.calls.iter().filter(|call| may_be_lost(call, allowances)) {
        match &call.request {
            Request::PayHold(request) => {
                lost_payments.insert(request.payment_key.as_str());
            }
            Request::RefundOrder(request) => {
                let order =
                    journals[call.performance].last_state().order(OrderId(parse_number(&request.name)));
                lost_refunds.extend(order.map(|order| order.payment_key));
            }
            _ => {}
        }
    }

    let mut violations = Vec::new();
    for (
        key,
        PaymentSides { provider_minor: (captured, returned), orders_minor: (sold, refunded), orders },
    ) in payments
    {
        let is_lost = lost_payments.contains(key);
        let fault = if captured < sold {
            "seats were sold without their capture"
        } else if captured > sold && !is_lost {
            "money was captured without a sale"
        } else if returned < refunded {
            "a refund was booked but not paid"
        } else if returned > refunded && !is_lost && !lost_refunds.contains(key) {
            "more was paid back than was booked"
        } else {
            continue;
        };
        violations.push(format!(
            "I3: {fault}: for payment {key} the provider captured {captured} and refunded {returned}, but its orders [{}] have \
             {sold} and {refunded}",
            orders.join("; ")
        ));
    }
    violations
}

/// Whether the entry of a call may have been committed in the span of a failover.
fn may_be_lost(call: &Call, allowances: &Allowances) -> bool {
    allowances.failovers().any(|fault| {
        first_sent(call) < fault.until
            && !call.attempts.iter().any(|attempt| is_acknowledged(attempt) && attempt.ended < fault.from)
    })
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{Event, Receipt};
    use earlybird_proto::{Reason, v1};
    use toss_sim::payment::Status;

    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one, failure};
    use crate::told::Outcome;
    use crate::world::FaultKind;

    fn compare(scene: &Scene, captured_amount: i64, refunded_amount: i64) -> Vec<String> {
        let line = Line {
            order_id: "p-1".into(),
            payment_key: "key".into(),
            status: Status::Done,
            captured_amount,
            refunded_amount,
        };
        check_money(std::slice::from_ref(&scene.journal), &[line], &scene.told, &scene.allowances)
    }

    #[test]
    fn sale_must_match_the_ledger() {
        let mut scene = Scene::new();
        scene.begin_payment();
        assert_one(&compare(&scene, 100, 0), "captured without a sale");
        scene.commit(None, Event::PaymentConfirmed { order: OrderId(1), receipt: Receipt::default() });
        assert_eq!(compare(&scene, 100, 0), [""; 0]);
        assert_one(&compare(&scene, 0, 0), "sold without their capture");
        assert_one(&compare(&scene, 100, 50), "more was paid back");
    }

    #[test]
    fn only_a_failover_may_lose_an_order() {
        let mut scene = Scene::new();
        let request =
            Request::PayHold(v1::PayHoldRequest { payment_key: "key".into(), ..Default::default() });
        scene.call("kim", request, 100, Outcome::Unknown(failure(Reason::PaymentUnknown)));
        assert_one(&compare(&scene, 100, 0), "captured without a sale");
        scene.fault(FaultKind::StoreFailover, 50, 200);
        assert_eq!(compare(&scene, 100, 0), [""; 0]);
    }
}
