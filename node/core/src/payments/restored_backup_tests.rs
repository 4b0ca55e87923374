//! A database that was restored from a backup gives numbers out again that the provider knows.

use std::sync::Arc;

use earlybird_engine::{Action, Answer, BuyerId, HoldId, OrderId};

use crate::config::{Config, ShardConfig};
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, provider};
use crate::payments::PaymentOutcome;
use crate::sale::shard::Shard;

/// Holds a seat, and begins to pay it.
async fn begin(shard: &Shard, buyer: &str, seat: u32, payment_key: &str) -> (HoldId, OrderId) {
    let request = u8::try_from(seat).expect("a small hall") * 2;
    let id = held(shard.submit_and_wait(hold(request, buyer, seat), None).await);
    let payment = Action::BeginPayment {
        buyer: BuyerId::from(buyer),
        hold: id,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: payment_key.into(),
        coupon: None,
        reference: None,
        route: None,
    };
    match shard.submit_and_wait(command(request + 1, payment), None).await {
        Ok(Answer::PaymentBegun { order, .. }) => (id, order),
        other => panic!("{other:?}"),
    }
}

async fn pay(node: &Node, shard: &Arc<Shard>, buyer: &str, payment_key: &str) -> (HoldId, PaymentOutcome) {
    let (hold, order) = begin(shard, buyer, 1, payment_key).await;
    (hold, node.payments.settle_payment(shard, order).await)
}

/// The order of ben has the number that ann's had, and the provider repeated to him how ann was declined.
#[tokio::test(flavor = "multi_thread")]
async fn a_new_buyer_does_not_get_the_answer_of_a_forgotten_order() {
    let (_simulator, config) = provider().await;
    let house = House::new();
    let (node, shard) = house.start(&config).await;
    node.drain().await;
    node.store.close().await;
    drop((node, shard));
    let backup = house.copy();

    let (node, shard) = house.start(&config).await;
    let (first, declined) = pay(&node, &shard, "ann", "sim.REJECT_CARD_PAYMENT.1").await;
    assert!(matches!(declined, PaymentOutcome::Declined { .. }), "{declined:?}");
    node.drain().await;

    let (node, shard) = backup.start(&config).await;
    let (second, outcome) = pay(&node, &shard, "ben", "key").await;
    assert_eq!((second > first, outcome), (true, PaymentOutcome::Paid));
    node.drain().await;
    node.store.close().await;
    drop((node, shard));

    // A setting leaves the numbers of orders out as well.
    let shard = ShardConfig { first_number: 1_000, ..ShardConfig::default() };
    let (node, shard) = backup.start(&Config { shard, ..config }).await;
    assert_eq!(begin(&shard, "eve", 2, "another").await.1, OrderId(1_000));
    node.drain().await;
}
