//! What cannot be read or gets no answer keeps no other order from being compared, and is tried again until it was compared itself.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Action, BuyerId, HoldId, Millis, OrderId, OrderStateName, Timestamp};
use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_persistence::{AppendBatch, Bucket, JournalRow, OrderRow, PerformanceId, Sequence};
use tokio::time::timeout;

use super::Window;
use crate::config::{Config, PaymentsConfig};
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, provider, until};
use crate::payments::{Cancellation, Charge, PaymentName, PaymentOutcome, order_reference};
use crate::sale::directory::ActivateError;
use crate::sale::shard::Shard;

/// The provider says no, and takes the money all the same.
const LATE_KEY: &str = "sim.done-REJECT_CARD_PAYMENT.1";

/// An order whose money is captured after the provider has declined.
async fn declined_and_captured(node: &Node, shard: &Arc<Shard>, payment_key: &str) -> OrderRow {
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let payment = Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold: id,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: payment_key.into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, payment), None).await.expect("the payment begins");
    let settled = node.payments.settle_payment(shard, OrderId(1)).await;
    assert!(matches!(settled, PaymentOutcome::Declined { .. }), "{settled:?}");
    let row = node.store.order(&shard.performance().id, earlybird_persistence::OrderId(1)).await;
    row.expect("the store answers").expect("it is there")
}

/// The last hour, and what comes while a test runs.
fn hour(node: &Node) -> Window {
    let now = node.clock.now();
    Window { from: Timestamp(now.0 - 3_600_000), to: now.plus(Millis(60_000)) }
}

/// The payment key, the kind, and what the provider has of the money.
async fn open_differences(node: &Node) -> Vec<(String, String, i64)> {
    let open = node.store.list_differences(false, None, 10).await.expect("the store answers");
    open.into_iter().map(|it| (it.payment_key.into(), it.kind.into(), it.theirs_minor)).collect()
}

/// Gives a performance a paid order, and a journal entry that nobody can decode.
async fn damage(node: &Node, performance: &PerformanceId, order: &OrderRow) {
    let bucket = Bucket::new(earlybird_cluster::bucket_of(performance.as_str())).expect("a bucket");
    let entry = JournalRow {
        performance: performance.clone(),
        bucket,
        epoch: node.directory.epoch(bucket).expect("it is this node's"),
        sequence: Sequence(1),
        at: order.created_at,
        body: b"damaged".as_slice().into(),
    };
    let order = OrderRow {
        performance: performance.clone(),
        state: "PAID".into(),
        payment_key: Some("key".into()),
        sequence: Sequence(1),
        ..order.clone()
    };
    let writer = node.cluster.incarnation();
    let batch = AppendBatch { writer, entries: vec![entry], orders: vec![order], ..AppendBatch::default() };
    node.store.append(&batch).await.expect("the store takes any bytes");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_performance_that_cannot_be_read_is_counted_and_the_rest_is_compared() {
    let house = House::new();
    let (_simulator, config) = provider().await;
    let (node, shard) = house.start(&config).await;
    let order = declined_and_captured(&node, &shard, LATE_KEY).await;
    let aida = house.create(&*node.store, "aida").await;
    damage(&node, &aida, &order).await;

    let comparison =
        timeout(Duration::from_secs(20), node.reconciliation.reconcile_window(hour(&node), true, &|_| {}))
            .await;
    let summary = comparison.expect("it ends").expect("it is compared");
    assert_eq!((summary.orders, summary.repaired), (2, 1), "{summary:?}");
    assert_eq!((summary.unreadable, summary.left), (1, 1), "{summary:?}");
    assert_eq!(node.directory.count_unreadable(), 1);
    let error = node.directory.get_shard(&aida).await.err();
    assert!(matches!(error, Some(ActivateError::Corrupt(_))), "{error:?}");
    // It stays open, as often as it is looked at.
    node.reconciliation.review_differences(node.clock.now()).await.expect("the store answers");
    assert_eq!(open_differences(&node).await, [("key".to_owned(), "NOT_COMPARED".to_owned(), 0)]);
    node.drain().await;
}

/// Nobody can ask about its orders, and those of others are compared.
#[tokio::test(flavor = "multi_thread")]
async fn an_organiser_with_a_wrong_key_is_named_and_the_rest_is_compared() {
    let (house, key_folder) = (House::new(), tempfile::tempdir().expect("a folder"));
    let key_file = key_folder.path().join("blue");
    std::fs::write(&key_file, "test_sk_another").expect("a file");
    let (_simulator, mut config) = provider().await;
    config.payments.toss.organiser_key_files = [("blue".to_owned(), key_file)].into();
    let (node, shard) = house.start(&config).await;
    let order = declined_and_captured(&node, &shard, LATE_KEY).await;
    let aida = house.create(&*node.store, "blue--aida").await;
    damage(&node, &aida, &order).await;

    let summary =
        node.reconciliation.reconcile_window(hour(&node), true, &|_| {}).await.expect("it is compared");
    assert_eq!((summary.orders, summary.repaired), (2, 1), "{summary:?}");
    assert_eq!(summary.refused_accounts, ["blue"]);
    assert_eq!((summary.unanswered, summary.left), (1, 2), "an order, and the account: {summary:?}");
    node.drain().await;
}

/// The runs after it look at other hours.
#[tokio::test(flavor = "multi_thread")]
async fn an_order_without_an_answer_stays_open_until_it_was_compared() {
    let house = House::new();
    let (_simulator, config) = provider().await;
    // The node's own runs are busy with the last weeks.
    let reconcile_every = Duration::from_secs(7 * 86_400);
    let payments = PaymentsConfig { reconcile_every, ..config.payments };
    let (node, shard) = house.start(&Config { payments, ..config }).await;
    let key = "sim.done-REJECT_CARD_PAYMENT.find-PROVIDER_ERROR-2.1";
    declined_and_captured(&node, &shard, key).await;

    let summary =
        node.reconciliation.reconcile_window(hour(&node), true, &|_| {}).await.expect("it is compared");
    assert_eq!((summary.unanswered, summary.left, summary.findings.len()), (1, 1, 1), "{summary:?}");
    let open = [(key.to_owned(), "NOT_COMPARED".to_owned(), 0)];
    assert_eq!(open_differences(&node).await, open);
    node.reconciliation.review_differences(node.clock.now()).await.expect("the store answers");
    assert_eq!(open_differences(&node).await, open, "no answer again");
    node.reconciliation.review_differences(node.clock.now()).await.expect("the store answers");
    assert_eq!(open_differences(&node).await, []);
    let state = shard.read_state(|state| state.order(OrderId(1)).map(|order| order.state));
    assert_eq!(state, Some(OrderStateName::Paid));
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_row_is_named_and_the_rest_is_compared() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let server = TempPostgres::shared().expect("PostgreSQL; `make setup` installs it");
    let url = server.new_database().await.expect("a database");
    let store = earlybird_persistence::open(&url).await.expect("the store opens");
    let (_simulator, config) = provider().await;
    let (node, shard) = House::new().start_on(store, &config).await;
    declined_and_captured(&node, &shard, LATE_KEY).await;
    let row = "UPDATE orders SET details = '{\"refunds\": 7}'";
    server.execute(&url, row).await.expect("it is damaged");

    let summary =
        node.reconciliation.reconcile_window(hour(&node), true, &|_| {}).await.expect("it is compared");
    assert_eq!(summary.damaged, [(PerformanceId::from("carmen"), OrderId(1))]);
    assert_eq!((summary.repaired, summary.left), (1, 1), "{summary:?}");
    node.drain().await;
}

/// The window ends between the payment and a refund that somebody made by hand.
#[tokio::test(flavor = "multi_thread")]
async fn a_payment_without_an_order_has_the_balance_of_its_record() {
    let (_simulator, config) = provider().await;
    let house = House::new();
    let (node, _) = house.start(&config).await;
    let payment = PaymentName {
        order_reference: order_reference(&"carmen".into(), None, HoldId(999)),
        payment_key: "lost".into(),
    };
    let (currency, idempotency_key) = ("KRW".to_owned(), "a".to_owned());
    let charge = Charge {
        route: Default::default(),
        payment: payment.clone(),
        amount_minor: 500,
        currency: currency.clone(),
        idempotency_key,
    };
    node.payments.accounts.confirm_charge(&charge).await.expect("it is captured");
    // The provider's books have whole seconds.
    let second = |node: &Node| node.clock.now().0 / 1_000;
    let captured_in = second(&node);
    until("the next second begins", || second(&node) > captured_in + 1).await;
    let window = Window { to: Timestamp(second(&node) * 1_000), ..hour(&node) };
    let cancellation = Cancellation {
        can_wait: false,
        route: Default::default(),
        payment,
        amount_minor: Some(200),
        tax_free_minor: 0,
        if_balance_minor: None,
        unfunded_attempts: 0,
        currency,
        reason: "by hand".into(),
        idempotency_key: "b".into(),
        refund_account: None,
    };
    node.payments.accounts.cancel_payment(&cancellation).await.expect("some goes back");

    let summary = node.reconciliation.reconcile_window(window, true, &|_| {}).await.expect("it is compared");
    assert_eq!((summary.captured_minor, summary.cancelled_minor), (500, 0));
    let open = [("lost".to_owned(), "CAPTURED_WITHOUT_ORDER".to_owned(), 300)];
    assert_eq!(open_differences(&node).await, open);
    node.reconciliation.review_differences(node.clock.now()).await.expect("the store answers");
    assert_eq!(open_differences(&node).await, open);
    node.drain().await;
}
