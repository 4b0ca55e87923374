//! Accounts for refunds on a node with a store: one at a time, and none that is left behind.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{BuyerId, OrderId, Receipt, RefundBy, Seats};
use earlybird_persistence::RefundAccount;

use super::*;
use crate::config::Config;
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, provider, until};

/// Has ann pay for a seat.
async fn buy(node: &Node, shard: &Arc<Shard>) {
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let (buyer, amount_minor, payment_key) = (BuyerId::from("ann"), 1_000, "key".into());
    let pay = Action::BeginPayment {
        buyer,
        hold: id,
        tickets: Box::default(),
        amount_minor,
        payment_key,
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, pay), None).await.expect("the payment begins");
    if node.payments.is_off() {
        let paid = Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() };
        shard.submit_and_wait(Command::from(paid), None).await.expect("it is paid");
    } else {
        node.payments.settle_payment(shard, OrderId(1)).await;
    }
}

/// Has the house refund the order, which nobody has asked for.
async fn cancel(shard: &Shard) {
    let action = refund_by(RefundBy::Cancellation, false);
    for action in [Action::CancelPerformance, action] {
        shard.submit_and_wait(Command::from(action), None).await.expect("it is accepted");
    }
}

fn refund_by(by: RefundBy, to_account: bool) -> Action {
    Action::BeginRefund {
        by,
        order: OrderId(1),
        seats: Seats::new(),
        note: "".into(),
        to_account,
        confirmed_minor: None,
    }
}

fn account(number: u8) -> RefundAccount {
    RefundAccount {
        bank_code: "20".into(),
        account_number: number.to_string().into(),
        holder_name: "ann".into(),
    }
}

/// Ann asks for her money, to the account of that number.
async fn ask(node: &Node, shard: &Shard, number: u8) -> Reply {
    let action = refund_by(RefundBy::Buyer("ann".into()), true);
    let expires_at = Instant::now() + Duration::from_secs(20);
    let begun = node.payments.refund_to_account(shard, command(number, action), account(number), expires_at);
    begun.await.expect("the store answers")
}

async fn kept(node: &Node, shard: &Shard) -> Option<RefundAccount> {
    let kept = node.store.refund_account(&shard.performance().id, store::OrderId(1)).await;
    kept.expect("the store answers")
}

/// The money of a later cancellation went to the account of a request that had been told that nothing was done.
#[tokio::test(flavor = "multi_thread")]
async fn the_account_of_a_refund_that_was_one_too_many_is_not_kept() {
    let (node, shard) = House::new().start(&Config::default()).await;
    buy(&node, &shard).await;
    shard.refuse_commands(Unavailable::OutboxFull);
    assert_eq!(ask(&node, &shard, 3).await, Err(Failure::Unavailable(Unavailable::OutboxFull)));
    assert_eq!(kept(&node, &shard).await, None);
    node.drain().await;
}

/// Both accounts were stored, and the money went to that of the request that was refused.
#[tokio::test(flavor = "multi_thread")]
async fn of_two_refunds_at_once_the_account_of_the_accepted_one_is_kept() {
    // Without a provider the refund stays under way.
    let (node, shard) = House::new().start(&Config::default()).await;
    buy(&node, &shard).await;
    let (third, fourth) = tokio::join!(ask(&node, &shard, 3), ask(&node, &shard, 4));
    assert!(third.is_ok() != fourth.is_ok(), "one is accepted: {third:?}, {fourth:?}");
    assert_eq!(kept(&node, &shard).await, Some(account(if third.is_ok() { 3 } else { 4 })));
    node.drain().await;
}

/// The second account was accepted, and the money went to the first.
#[tokio::test(flavor = "multi_thread")]
async fn a_refund_on_its_way_to_an_account_takes_no_other() {
    let (node, shard) = House::new().start(&Config::default()).await;
    buy(&node, &shard).await;
    cancel(&shard).await;
    ask(&node, &shard, 3).await.expect("it needs one");
    ask(&node, &shard, 3).await.expect("the same again");
    let refunding = Failure::Rejected(Rejection::OrderState(OrderStateName::Refunding));
    assert_eq!(ask(&node, &shard, 4).await, Err(refunding));
    assert_eq!(kept(&node, &shard).await, Some(account(3)));
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_that_comes_too_late_is_not_kept() {
    let (_simulator, config) = provider().await;
    let (node, shard) = House::new().start(&config).await;
    buy(&node, &shard).await;
    cancel(&shard).await;
    // The card's money goes back by itself, and is on its way.
    ask(&node, &shard, 3).await.expect("the refund is pending");
    assert_eq!(kept(&node, &shard).await, Some(account(3)));
    until("the money is back", || shard.read_state(|state| state.pending_refunds().count() == 0)).await;
    assert_eq!(kept(&node, &shard).await, None);
    node.drain().await;
}
