//! A refund that the provider refuses with a code that says nothing definite: it goes on for a day, and people hear of it.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    Action, BuyerId, HoldId, OrderId, OrderStateName, RefundBy, RefundId, RefundState, Seats,
};
use earlybird_persistence::{DifferenceClosure, UnixMillis};
use toss_sim::Simulator;

use crate::config::{Config, PaymentsConfig};
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, pay, provider, until};
use crate::payments::compare::{Difference, DifferenceKind};
use crate::payments::refunds::refund::Repayment;
use crate::payments::settlement::read_pending_refund;
use crate::payments::tasks::{RunningTasks, Task};
use crate::payments::{Cancellation, PaymentName, RefundOutcome, order_reference};
use crate::runtime::time::to_store;
use crate::sale::DueBacklog;
use crate::sale::shard::Shard;

const NEVER_REFUNDED: &str = "sim.cancel-COMMON_ERROR-always.1";

async fn refund(shard: &Shard, request: u8) {
    let (by, seats) = (RefundBy::Admin { fee_minor: 0 }, Seats::new());
    let refund = Action::BeginRefund {
        by,
        order: OrderId(1),
        seats,
        note: "".into(),
        to_account: false,
        confirmed_minor: None,
    };
    shard.submit_and_wait(command(request, refund), None).await.expect("the order is paid");
}

fn state(shard: &Shard) -> Option<OrderStateName> {
    shard.read_state(|state| state.order(OrderId(1)).map(|order| order.state))
}

#[tokio::test(flavor = "multi_thread")]
async fn each_refund_is_tried_for_a_day() {
    let (simulator, config) = provider().await;
    // The nodes' own comparisons are busy with the last weeks.
    let (retry_after, reconcile_every) = (Duration::from_millis(1), Duration::from_secs(7 * 86_400));
    let payments = PaymentsConfig { retry_after, reconcile_every, ..config.payments };
    let config = Config { payments, ..config };
    let house = House::new();
    let (old, shard) = house.start(&config).await;
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let (buyer, payment_key) = (BuyerId::from("ann"), NEVER_REFUNDED.into());
    let (tickets, amount_minor, coupon) = (Box::default(), 1_000, None);
    let payment = Action::BeginPayment {
        buyer,
        hold: id,
        tickets,
        amount_minor,
        payment_key,
        coupon,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, payment), None).await.expect("the payment begins");
    old.payments.settle_payment(&shard, OrderId(1)).await;
    let refusals = || count_refusals(&simulator);
    refund(&shard, 3).await;
    // The fifth is kept for people before there is a sixth.
    until("the refusals are reported", || refusals() >= 6).await;

    // Another node goes on with the refund, until a day is over.
    let node = Node::start_for_tests(&config, Arc::clone(&old.store)).await.expect("the next run starts");
    old.cluster.refresh_view().await.expect("the store answers");
    let shard = node.directory.get_shard(&shard.performance().id).await.expect("it is the new node's");
    node.clock.advance(Duration::from_secs(25 * 3_600));
    until("the refund ends", || state(&shard) == Some(OrderStateName::Paid)).await;
    let outcome = shard.read_state(|state| state.refund(RefundId(1)).map(|refund| refund.state.clone()));
    assert_eq!(outcome, Some(RefundState::Failed("COMMON_ERROR".into())));

    // Somebody closes the difference that it leaves. The next refund has a day of its own, and people hear of it as well.
    let closure =
        DifferenceClosure { closed_at: UnixMillis(1), closed_by: "ops".into(), note: "wait".into() };
    assert!(node.store.close_difference(NEVER_REFUNDED, &closure).await.expect("the store answers"));
    let before = refusals();
    refund(&shard, 4).await;
    until("the next is refused as often", || refusals() >= before + 7).await;
    assert_eq!(state(&shard), Some(OrderStateName::Refunding));
    let open = node.store.list_differences(false, None, 10).await.expect("the store answers");
    assert_eq!(open.len(), 1, "{open:?}");
    node.payments.end_refund(&shard, OrderId(1), "a test").await.expect("it is under way");
    drop(old);
    node.drain().await;
}

/// A node whose only order is paid with this key.
async fn sell(house: &House, key: &str) -> (Simulator, Arc<Node>, Arc<Shard>) {
    let (simulator, mut config) = provider().await;
    config.payments.retry_after = Duration::from_millis(1);
    config.payments.reconcile_every = Duration::from_secs(7 * 86_400);
    let (node, shard) = house.start(&config).await;
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    shard.submit_and_wait(pay(2, "ann", id, key), None).await.expect("the payment begins");
    node.payments.settle_payment(&shard, OrderId(1)).await;
    (simulator, node, shard)
}

fn count_refusals(simulator: &Simulator) -> u64 {
    simulator.provider().counts().get("cancel").copied().unwrap_or(0)
}

async fn wait_for_refusals(simulator: &Simulator, shard: &Shard, count: u64) {
    until("it is refused", || {
        count_refusals(simulator) >= count || state(shard) != Some(OrderStateName::Refunding)
    })
    .await;
}

/// Lists the payment as refunded in the provider's console.
async fn list_refund_by_hand(node: &Node, shard: &Shard, key: &str) {
    let performance = shard.performance().id.clone();
    let payment = PaymentName {
        order_reference: order_reference(&performance, None, HoldId(1)),
        payment_key: key.into(),
    };
    let difference = Difference { kind: DifferenceKind::RefundUnknownToUs, ..Difference::not_compared() };
    node.payments
        .keep_difference(Some((performance, OrderId(1))), &payment, &difference)
        .await
        .expect("it is kept");
}

async fn read_open(node: &Node) -> Vec<String> {
    let open = node.store.list_differences(false, None, 10).await.expect("the store answers");
    open.iter().map(|open| format!("{} {}", open.kind, open.provider_code)).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_outdated_difference_keeps_no_refund_from_ending() {
    let house = House::new();
    let (simulator, node, shard) = sell(&house, NEVER_REFUNDED).await;
    refund(&shard, 3).await;
    list_refund_by_hand(&node, &shard, NEVER_REFUNDED).await;
    wait_for_refusals(&simulator, &shard, count_refusals(&simulator).max(5) + 2).await;
    assert_eq!(read_open(&node).await, ["REFUND_REFUSED COMMON_ERROR"]);
    node.clock.advance(Duration::from_secs(25 * 3_600));
    until("the refund ends", || state(&shard) == Some(OrderStateName::Paid)).await;
    node.drain().await;
}

/// It may have been made with the key of another account, and the buyer would have both seat and money.
#[tokio::test(flavor = "multi_thread")]
async fn a_refund_of_a_payment_that_is_not_found_is_left_to_people() {
    let house = House::new();
    let key = "sim.find-NOT_FOUND_PAYMENT-always.cancel-NOT_FOUND_PAYMENT-always.1";
    let (simulator, node, shard) = sell(&house, key).await;
    refund(&shard, 3).await;
    wait_for_refusals(&simulator, &shard, 6).await;
    let closure = DifferenceClosure {
        closed_at: to_store(node.clock.now()),
        closed_by: "ops".into(),
        note: "seen".into(),
    };
    assert!(node.store.close_difference(key, &closure).await.expect("the store answers"));
    node.clock.advance(Duration::from_secs(25 * 3_600));
    wait_for_refusals(&simulator, &shard, count_refusals(&simulator) + 2).await;
    assert_eq!(state(&shard), Some(OrderStateName::Refunding));
    assert_eq!(read_open(&node).await, ["NOT_COMPARED ANOTHER_MERCHANT_ACCOUNT"]);
    node.payments.end_refund(&shard, OrderId(1), "a test").await.expect("it is under way");
    assert_eq!(state(&shard), Some(OrderStateName::Paid));
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refund_by_hand_stays_known_when_the_payment_is_not_found() {
    let house = House::new();
    let key = "sim.find-NOT_FOUND_PAYMENT-always.1";
    let (_simulator, node, shard) = sell(&house, key).await;
    list_refund_by_hand(&node, &shard, key).await;
    node.reconciliation.review_differences(node.clock.now()).await.expect("the store answers");
    assert_eq!(read_open(&node).await, ["REFUND_UNKNOWN_TO_US "]);
    node.drain().await;
}

/// Begins a refund of 400, which the node is still sending when this returns.
async fn begin_slow_partial_refund(house: &House) -> (Simulator, Arc<Node>, Arc<Shard>, Repayment) {
    let (simulator, node, shard) = sell(house, "sim.delay-1500.1").await;
    let (by, seats) = (RefundBy::Admin { fee_minor: 600 }, Seats::new());
    let refund = Action::BeginRefund {
        by,
        order: OrderId(1),
        seats,
        note: "".into(),
        to_account: false,
        confirmed_minor: None,
    };
    shard.submit_and_wait(command(3, refund), None).await.expect("the order is paid");
    let pending = shard.read_state(|state| read_pending_refund(&shard.performance().id, state, RefundId(1)));
    (simulator, node, shard, pending.expect("the provider is slow"))
}

#[tokio::test(flavor = "multi_thread")]
async fn partial_refund_that_two_owners_send_is_paid_once() {
    let house = House::new();
    let (simulator, node, shard, mut again) = begin_slow_partial_refund(&house).await;
    // This changes the idempotency key, so the provider processes both calls.
    again.began_at.0 += 1;
    let other_node = Arc::new(RunningTasks::new(DueBacklog::new(1)));
    let (_, guard) = other_node.join_or_begin(Task::Refund(shard.performance().id.clone(), RefundId(1)));
    node.payments.refund_until_definite(&mut again, true, &guard.expect("it is the only task")).await;

    assert_eq!(node.payments.settle_refund(&shard, RefundId(1)).await, RefundOutcome::Refunded);
    assert_eq!(simulator.provider().read(|ledger| ledger.lines()[0].refunded_amount), 400);
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn refund_by_hand_just_before_a_partial_refund_is_not_taken_for_it() {
    let house = House::new();
    let (simulator, node, shard, ours) = begin_slow_partial_refund(&house).await;
    let (reason, idempotency_key) = ("by hand".to_owned(), "by hand".to_owned());
    let by_hand = Cancellation { reason, idempotency_key, ..ours.cancellation };
    node.payments.send_cancellation(&by_hand).await.expect("the payment has the money");

    let failed = RefundOutcome::Failed { reason: "PAID_BACK_BY_HAND".to_owned() };
    assert_eq!(node.payments.settle_refund(&shard, RefundId(1)).await, failed);
    assert_eq!(simulator.provider().read(|ledger| ledger.lines()[0].refunded_amount), 400);
    node.drain().await;
}
