//! A database that fails over to an asynchronous standby, which has not heard of the last change of owner.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Action, Command, HoldId, OrderId, RefundBy, RefundId, Seats};
use earlybird_persistence::Bucket;
use earlybird_proto::cluster::PrepareRequest;
use earlybird_proto::cluster::peer_server::Peer as _;
use tokio::time::Instant;
use tonic::Request;

use super::peer_service::PeerService;
use super::tests::Database;
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, pay, provider, until};
use crate::payments::{PaymentOutcome, RefundOutcome};
use crate::sale::directory::ActivateError;
use crate::sale::reply::{Failure, Unavailable};
use crate::sale::shard::Shard;

/// After a fault every bucket has an owner again within this time (L1).
const OWNED_WITHIN: Duration = Duration::from_secs(10);
/// How long a call is repeated that fails.
const RETRIED_FOR: Duration = Duration::from_secs(30);

/// A performance that has gone from one node to another, and a copy of the database from before.
struct Moved {
    database: Database,
    copy: String,
    old: Arc<Node>,
    new: Arc<Node>,
    shard: Arc<Shard>,
}

impl Moved {
    async fn new() -> Option<Self> {
        let database = Database::new().await?;
        let mut house = House::new();
        // Holds are acknowledged before the store could refuse them.
        house.hold_ack_memory = true;
        let carmen = house.create(&*database.open().await, "carmen").await;
        let old = database.start("a").await;
        let shard = until_ok(async || old.directory.get_shard(&carmen).await).await;
        until_held(&shard, hold(1, "ann", 1)).await;
        until("it is written", || shard.durable_sequence() == shard.read_state(|state| state.sequence()))
            .await;
        let new = database.start("b").await;
        let copy = database.postgres.copy_database(&database.url).await.expect("a copy");

        // A handoff, as the store sees it.
        let bucket = shard.performance().bucket;
        let from = (old.cluster.incarnation(), old.directory.epoch(bucket).expect("it owns everything"));
        let transferred = until_ok(async || old.store.transfer(bucket, from, new.cluster.node()).await).await;
        transferred.expect("it is the owner");
        until("both know", || old.directory.epoch(bucket).is_none() && new.directory.epoch(bucket).is_some())
            .await;
        let shard = until_ok(async || new.directory.get_shard(&carmen).await).await;
        until_held(&shard, hold(2, "ben", 2)).await;
        Some(Self { database, copy, old, new, shard })
    }

    async fn fail_over(&self) {
        let Self { database, copy, .. } = self;
        database.postgres.replace_database(&database.url, copy).await.expect("the standby takes over");
    }

    /// One of the nodes serves the performance, and the activation from before the failover is over.
    async fn assert_one_owner(&self, nodes: [&Arc<Node>; 2]) {
        let (bucket, carmen) = (self.shard.performance().bucket, &self.shard.performance().id);
        let is_settled = || self.shard.is_closed() && owners(nodes, bucket).len() == 1;
        let settling = until("one node owns the bucket, and the store agrees", is_settled);
        tokio::time::timeout(OWNED_WITHIN, settling).await.expect("L1");
        let reply = self.shard.submit_and_wait(hold(3, "cleo", 5), None).await;
        assert_eq!(reply, Err(Failure::Unavailable(Unavailable::NotOwner)));
        let [owner] = owners(nodes, bucket)[..] else { panic!("it has changed again") };
        let shard = until_ok(async || owner.directory.get_shard(carmen).await).await;
        until_held(&shard, hold(4, "dan", 5)).await;
        until("it is written", || shard.durable_sequence() == shard.read_state(|state| state.sequence()))
            .await;
        for other in nodes.into_iter().filter(|node| !Arc::ptr_eq(node, owner)) {
            until_ok(async || match other.directory.get_shard(carmen).await {
                Err(ActivateError::Unavailable(Unavailable::NotOwner)) => Ok(()),
                Err(without_store) => Err(without_store),
                Ok(_) => panic!("two nodes serve it"),
            })
            .await;
        }
    }
}

fn owners(nodes: [&Arc<Node>; 2], bucket: Bucket) -> Vec<&Arc<Node>> {
    nodes.into_iter().filter(|node| node.directory.epoch(bucket).is_some()).collect()
}

/// Repeats a call that needs the store, whose connections were cut.
async fn until_ok<T, E: Debug>(mut call: impl AsyncFnMut() -> Result<T, E>) -> T {
    let deadline = Instant::now() + RETRIED_FOR;
    loop {
        match call().await {
            Ok(answer) => return answer,
            Err(error) => assert!(Instant::now() < deadline, "the store is there, and still: {error:?}"),
        }
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// Asks again only while the store is away: a refusal fails the test.
async fn until_held(shard: &Shard, command: Command) -> HoldId {
    let ask = async || match shard.submit_and_wait(command.clone(), None).await {
        Err(error) if !matches!(error, Failure::Rejected(_)) => Err(error),
        answer => Ok(answer),
    };
    held(until_ok(ask).await)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_goes_back_to_the_owner_that_the_store_names() {
    let Some(moved) = Moved::new().await else { return };
    moved.fail_over().await;
    moved.assert_one_owner([&moved.old, &moved.new]).await;
}

/// The store takes the bucket for free, and gives the epoch that its owner has to another node, or to the same one once more.
#[tokio::test(flavor = "multi_thread")]
async fn an_epoch_that_is_given_twice_has_one_owner() {
    let Some(moved) = Moved::new().await else { return };
    let epoch = moved.shard.epoch();
    moved.fail_over().await;
    let again = moved.database.start("a").await;
    moved.assert_one_owner([&again, &moved.new]).await;
    let [owner] = owners([&again, &moved.new], moved.shard.performance().bucket)[..] else {
        panic!("it has changed again")
    };
    assert_eq!(owner.directory.epoch(moved.shard.performance().bucket), Some(epoch));
}

/// The old owner hands the bucket over once more, before the new one has noticed that it was lost.
#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_left_of_a_lost_owner_when_the_bucket_comes_back() {
    let Some(moved) = Moved::new().await else { return };
    moved.fail_over().await;
    let service = PeerService::new(
        Arc::clone(&moved.new.cluster),
        Arc::clone(&moved.new.directory),
        moved.new.waiting_rooms.clone(),
    );
    let bucket = u32::from(moved.shard.performance().bucket.number());
    let request = || Request::new(PrepareRequest { bucket, performances: Vec::new() });
    until_ok(async || service.prepare(request()).await).await;
    assert!(!moved.shard.is_open());
}

/// The next owner has read entries ahead that the standby does not have, and others are in their place.
#[tokio::test(flavor = "multi_thread")]
async fn what_was_read_ahead_is_compared_with_the_journal() {
    let Some(database) = Database::new().await else { return };
    let carmen = House::new().create(&*database.open().await, "carmen").await;
    let (old, new) = (database.start("a").await, database.start("b").await);
    let shard = until_ok(async || old.directory.get_shard(&carmen).await).await;
    until_held(&shard, hold(1, "ann", 1)).await;
    let copy = database.postgres.copy_database(&database.url).await.expect("a copy");
    until_held(&shard, hold(2, "ben", 2)).await;
    let bucket = shard.performance().bucket;
    until_ok(async || new.store.view().await).await;
    new.directory.read_bucket_ahead(bucket, std::slice::from_ref(&carmen)).await;

    database.postgres.replace_database(&database.url, &copy).await.expect("the standby takes over");
    // On a busy machine the second node may have declared the first one dead.
    let hold_again = async || {
        let owner = owners([&old, &new], bucket).into_iter().next().ok_or("nobody owns the bucket")?;
        let shard = owner.directory.get_shard(&carmen).await.map_err(|_| "it cannot be loaded yet")?;
        shard.submit_and_wait(hold(3, "cleo", 3), None).await.map_err(|_| "the hold is refused")
    };
    until_ok(hold_again).await;
    let hand_over = async || {
        let Some(epoch) = old.directory.epoch(bucket) else { return Ok(()) };
        let transfer = old.store.transfer(bucket, (old.cluster.incarnation(), epoch), new.cluster.node());
        transfer.await.ok().flatten().map(drop).ok_or("it is not the owner any more")
    };
    until_ok(hand_over).await;
    until_ok(async || new.directory.get_shard(&carmen).await).await;
    let report = until_ok(async || new.audit_performance(&carmen).await).await;
    assert!(report.clean, "I12: {report:?}");
}

/// The payment provider knows holds by their numbers, and takes none of them twice.
#[tokio::test(flavor = "multi_thread")]
async fn numbers_of_lost_holds_are_not_given_again() {
    let Some(database) = Database::new().await else { return };
    let carmen = House::new().create(&*database.open().await, "carmen").await;
    let node = database.start("a").await;
    let shard = until_ok(async || node.directory.get_shard(&carmen).await).await;
    until_held(&shard, hold(1, "ann", 1)).await;
    let copy = database.postgres.copy_database(&database.url).await.expect("a copy");
    let lost = until_held(&shard, hold(2, "ben", 2)).await;

    database.postgres.replace_database(&database.url, &copy).await.expect("the standby takes over");
    let hold_again = async || {
        let shard = node.directory.get_shard(&carmen).await.map_err(|_| "it cannot be loaded yet")?;
        shard.submit_and_wait(hold(3, "cleo", 3), None).await.map_err(|_| "the hold is refused")
    };
    let next = held(Ok(until_ok(hold_again).await));
    assert!(next > lost, "{next} after {lost}");
}

#[tokio::test(flavor = "multi_thread")]
async fn payment_of_a_lost_order_does_not_pay_the_next_order_with_its_number() {
    let Some(database) = Database::new().await else { return };
    let carmen = House::new().create(&*database.open().await, "carmen").await;
    let (_simulator, config) = provider().await;
    let node = Node::start_for_tests(&config, database.open().await).await.expect("the node starts");
    let before = until_ok(async || node.directory.get_shard(&carmen).await).await;
    let (ann, ben) =
        (until_held(&before, hold(1, "ann", 1)).await, until_held(&before, hold(2, "ben", 2)).await);
    let copy = database.postgres.copy_database(&database.url).await.expect("a copy");
    until_ok(async || before.submit_and_wait(pay(3, "ann", ann, "sim.delay-8000.1"), None).await).await;

    database.postgres.replace_database(&database.url, &copy).await.expect("the standby takes over");
    let pay_with_bad_card = async || {
        let shard = node.directory.get_shard(&carmen).await.map_err(|_| "it cannot be loaded yet")?;
        let begun = shard.submit_and_wait(pay(4, "ben", ben, "sim.REJECT_CARD_PAYMENT.2"), None).await;
        begun.map(|_| shard).map_err(|_| "the payment is refused")
    };
    let after = until_ok(pay_with_bad_card).await;
    let declined = PaymentOutcome::Declined { reason: "REJECT_CARD_PAYMENT".to_owned() };
    assert_eq!(node.payments.settle_payment(&after, OrderId(1)).await, declined);
    assert_eq!(node.payments.settle_payment(&before, OrderId(1)).await, PaymentOutcome::Lost, "told to ann");
}

#[tokio::test(flavor = "multi_thread")]
async fn lost_refund_does_not_complete_the_next_refund_with_its_number() {
    let Some(database) = Database::new().await else { return };
    let carmen = House::new().create(&*database.open().await, "carmen").await;
    let (_simulator, config) = provider().await;
    let node = Node::start_for_tests(&config, database.open().await).await.expect("the node starts");
    let before = until_ok(async || node.directory.get_shard(&carmen).await).await;
    let (slow, never_refunded) = ("sim.delay-6000.1", "sim.cancel-EXCEED_MAX_REFUND_DUE.2");
    for (number, buyer, key) in [(1, "ann", slow), (2, "ben", never_refunded)] {
        let id = until_held(&before, hold(number, buyer, number.into())).await;
        until_ok(async || before.submit_and_wait(pay(10 + number, buyer, id, key), None).await).await;
        assert_eq!(node.payments.settle_payment(&before, OrderId(number.into())).await, PaymentOutcome::Paid);
    }
    let refund = |number, order| {
        let (by, seats, note) = (RefundBy::Admin { fee_minor: 0 }, Seats::new(), "".into());
        command(
            number,
            Action::BeginRefund {
                by,
                order: OrderId(order),
                seats,
                note,
                to_account: false,
                confirmed_minor: None,
            },
        )
    };
    let copy = database.postgres.copy_database(&database.url).await.expect("a copy");
    until_ok(async || before.submit_and_wait(refund(21, 1), None).await).await;

    database.postgres.replace_database(&database.url, &copy).await.expect("the standby takes over");
    let refund_ben = async || {
        let shard = node.directory.get_shard(&carmen).await.map_err(|_| "it cannot be loaded yet")?;
        let begun = shard.submit_and_wait(refund(22, 2), None).await;
        begun.map(|_| shard).map_err(|_| "the refund is refused")
    };
    let after = until_ok(refund_ben).await;
    let failed = RefundOutcome::Failed { reason: "EXCEED_MAX_REFUND_DUE".to_owned() };
    assert_eq!(node.payments.settle_refund(&after, RefundId(1)).await, failed);
    assert_eq!(
        node.payments.settle_refund(&before, RefundId(1)).await,
        RefundOutcome::Unknown,
        "told to ann"
    );
}
