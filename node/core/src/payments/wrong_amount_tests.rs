//! A wrong amount that the provider does not give back keeps no seats for ever, and is asked for again.

use std::time::Duration;

use earlybird_engine::{Action, BuyerId, OrderId, OrderStateName};

use crate::config::{Config, PaymentsConfig};
use crate::node::node_tests::{House, command, held, hold, pay, provider, until};
use crate::payments::bill::read_bill;
use crate::payments::tasks::Task;
use crate::payments::{Charge, PaymentName, PaymentOutcome, order_reference};

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_amount_that_was_refused_for_a_day_goes_back_later() {
    let (simulator, config) = provider().await;
    let payments = PaymentsConfig { retry_after: Duration::from_millis(1), ..config.payments };
    let house = House::new();
    let (node, shard) = house.start(&Config { payments, ..config }).await;
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let key = "sim.cancel-PROVIDER_ERROR-5.1";
    let charge = Charge {
        route: Default::default(),
        payment: PaymentName {
            order_reference: order_reference(&shard.performance().id, None, id),
            payment_key: key.into(),
        },
        amount_minor: 500,
        currency: "KRW".into(),
        idempotency_key: "by hand".into(),
    };
    node.payments.accounts.confirm_charge(&charge).await.expect("it is captured");
    let payment = Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold: id,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: key.into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, payment), None).await.expect("the payment begins");
    let state = || shard.read_state(|state| state.order(OrderId(1)).map(|order| order.state));
    let calls = |name: &str| simulator.provider().counts().get(name).copied().unwrap_or(0);
    // The node asks a second time once it has heard the first refusal.
    until("the provider has refused", || calls("cancel") >= 2).await;
    node.clock.advance(Duration::from_secs(25 * 3_600));
    until("the order ends", || state() == Some(OrderStateName::Declined)).await;

    // The hold may have expired.
    let release = Action::ReleaseHold { buyer: BuyerId::from("ann"), hold: id };
    drop(shard.submit_and_wait(command(3, release), None).await);
    let performance = &shard.performance().id;
    node.payments.review_order(performance, OrderId(1), true).await.expect("the provider answers");
    let refunded = || simulator.provider().read(toss_sim::ledger::Ledger::totals).refunded_amount;
    until("the money went back", || refunded() == 500).await;
    assert_eq!(calls("replay"), 0, "the provider repeats its refusals to the old keys");
    node.drain().await;
}

/// A former owner still has the order as being paid, and takes a partly refunded payment for a wrong amount.
#[tokio::test(flavor = "multi_thread")]
async fn payment_of_a_paid_order_does_not_go_back() {
    let (simulator, config) = provider().await;
    let house = House::new();
    let (node, shard) = house.start(&config).await;
    let (id, performance) =
        (held(shard.submit_and_wait(hold(1, "ann", 1), None).await), &shard.performance().id);
    shard.submit_and_wait(pay(2, "ann", id, "key"), None).await.expect("the payment begins");
    assert_eq!(node.payments.settle_payment(&shard, OrderId(1)).await, PaymentOutcome::Paid);
    let bill = shard.read_state(|state| read_bill(performance, state, OrderId(1), OrderStateName::Paid));
    let (_, guard) = node.payments.tasks.join_or_begin(Task::WrongAmount(performance.clone(), OrderId(1)));
    node.payments.return_money(&bill.expect("it is paid"), |_| true, &guard.expect("no task runs")).await;
    assert_eq!(simulator.provider().read(toss_sim::ledger::Ledger::totals).refunded_amount, 0);
    node.drain().await;
}
