//! A node on a real store, without gRPC: activation, restart, supervision, rest, bounds and the fence.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    Action, Answer, BuyerId, Command, Millis, OrderId, Rejection, SeatIndex, SeatStatus, Timestamp,
};
use earlybird_persistence::PerformanceId;
use tokio::time::Instant;
use toss_sim::{Behaviour, SECRET_KEY, Simulator};

use super::Node;
pub(crate) use super::house_for_tests::*;
use crate::config::{ClusterConfig, Config, Gateway, PaymentsConfig, ShardConfig, TossConfig};
use crate::payments::{PaymentOutcome, Window};
use crate::sale::directory::ActivateError;
use crate::sale::reply::{Failure, Unavailable};
use crate::sale::shard::{OfferNews, QueuedCommand, SeatMapUpdate, Shard, ShardMessage};

/// A payment provider, and the configuration of a node that pays through it.
pub(crate) async fn provider() -> (Simulator, Config) {
    let behaviour = Behaviour { latency_median_ms: 50.0, ..Behaviour::default() };
    let options = toss_sim::Options { behaviour, ..toss_sim::Options::default() };
    let simulator = Simulator::start(options).await.expect("a free port");
    let toss = TossConfig {
        base_url: simulator.url(),
        secret_key: Some(SECRET_KEY.into()),
        ..TossConfig::default()
    };
    let payments = PaymentsConfig { gateway: Gateway::Toss, toss, ..PaymentsConfig::default() };
    (simulator, Config { payments, ..Config::default() })
}

/// For a node that must still answer after it is replaced. The next renewal would stop that node.
fn without_renewals(config: &Config) -> Config {
    let cluster = ClusterConfig { lease: Duration::from_secs(600), ..ClusterConfig::default() };
    Config { cluster, ..config.clone() }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_acknowledged_is_there_after_a_restart() {
    let house = House::new();
    let (_simulator, config) = provider().await;
    let (node, shard) = house.start(&config).await;
    let first = shard.submit_and_wait(hold(1, "ann", 7), None).await;
    let id = held(first.clone());
    assert_eq!(shard.durable_sequence(), shard.read_state(|state| state.sequence()));
    let payment = Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold: id,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: "key".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    assert_eq!(
        shard.submit_and_wait(command(2, payment), None).await,
        Ok(Answer::PaymentBegun { order: OrderId(1), amount_minor: 1_000 })
    );
    assert_eq!(node.payments.settle_payment(&shard, OrderId(1)).await, PaymentOutcome::Paid);
    let before = shard.read_state(|state| state.snapshot());
    node.drain().await;
    drop((node, shard));

    let (node, shard) = house.start(&config).await;
    assert!(before == shard.read_state(|state| state.snapshot()), "I12: the state is rebuilt as it was");
    assert_eq!(shard.read_state(|state| state.seat_status(SeatIndex(7))), Some(SeatStatus::Sold));
    assert_eq!(shard.submit_and_wait(hold(1, "ann", 7), None).await, first, "I8: the first answer again");
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_payment_under_way_is_taken_up_after_a_restart() {
    let house = House::new();
    let (_simulator, config) = provider().await;
    let (node, shard) = house.start(&config).await;
    let id = held(shard.submit_and_wait(hold(1, "ann", 3), None).await);
    let payment = Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold: id,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: "key".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, payment), None).await.expect("the payment begins");
    node.drain().await;
    drop((node, shard));

    let (node, shard) = house.start(&config).await;
    until("the order is paid without anybody asking", || {
        shard.read_state(|state| state.seat_status(SeatIndex(3))) == Some(SeatStatus::Sold)
    })
    .await;
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn holds_lapse_and_watchers_hear_of_it() {
    let mut house = House::new();
    house.limits.hold_ttl_ms = Millis(60_000);
    house.limits.offer_ttl_ms = Millis(60_000);
    let (node, shard) = house.start(&Config::default()).await;
    let mut watch = shard.watch_seat_map(None);
    assert!(matches!(watch.next().await, Some(SeatMapUpdate::Snapshot(_))));
    let id = held(shard.submit_and_wait(hold(1, "ann", 5), None).await);
    let join = Action::JoinWaitlist { buyer: BuyerId::from("bob"), grade: None, seat: SeatIndex(5) };
    shard.submit_and_wait(command(2, join), None).await.expect("bob queues");
    let mut offers = shard.watch_offers(&BuyerId::from("bob"), std::iter::empty());

    node.clock.advance(Duration::from_secs(61));
    let offered = offers.next().await;
    let Some(OfferNews::Offered { hold: offer, seat: SeatIndex(5), .. }) = offered else {
        panic!("expected an offer, got {offered:?}")
    };
    assert!(offer > id);
    node.clock.advance(Duration::from_secs(61));
    assert_eq!(offers.next().await, Some(OfferNews::Lapsed { hold: offer, seat: SeatIndex(5) }));
    let mut last = None;
    while last != Some(SeatStatus::Free as u8) {
        let Some(SeatMapUpdate::Delta(delta)) = watch.next().await else { panic!("expected a delta") };
        let changes: Vec<(u32, u8)> = earlybird_proto::SeatChanges::new(delta.changes.clone()).collect();
        let [(5, state)] = changes[..] else { panic!("only seat 5 changes, got {changes:?}") };
        last = Some(state);
    }
    node.drain().await;
}

/// Thousands of holds may share a deadline: the next beat of the ticker would be too late for the last of them.
#[tokio::test(flavor = "multi_thread")]
async fn one_tick_expires_all_that_is_due() {
    let mut house = House::new();
    house.plan = ARENA;
    house.limits.hold_ttl_ms = Millis(500);
    let shard = ShardConfig { tick: Duration::from_secs(3_600), ..ShardConfig::default() };
    let (node, shard) = house.start(&Config { shard, ..Config::default() }).await;
    let calls = (0..3_000).map(|seat| {
        let (buyer, seats) =
            (BuyerId(format!("buyer-{seat}").into()), [SeatIndex(seat)].into_iter().collect());
        let action = Action::Hold { buyer, grade: None, seats };
        shard.submit_and_wait(Command::from(action), None)
    });
    futures::future::join_all(calls).await.into_iter().for_each(|reply| {
        held(reply);
    });
    let last =
        shard.read_state(|state| state.holds().map(|hold| hold.deadline).max()).expect("there are holds");
    // The wheel turns in units of ten milliseconds.
    until("all are due", || node.clock.now() > last.plus(Millis(20))).await;
    assert_eq!(shard.read_state(|state| state.counts().held), 3_000);
    shard.send_to_actor(ShardMessage::Tick);
    until("all have lapsed", || shard.read_state(|state| state.counts().held) == 0).await;
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_idle_performance_rests_and_wakes_on_demand() {
    let mut house = House::new();
    house.limits.over_time.hold_again_after_ms = Millis(3_600_000);
    let shard = ShardConfig { passivate_after: Duration::from_millis(50), ..ShardConfig::default() };
    let (node, shard) = house.start(&Config { shard, ..Config::default() }).await;
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let release = Action::ReleaseHold { buyer: BuyerId::from("ann"), hold: id };
    shard.submit_and_wait(command(2, release), None).await.expect("ann releases");
    until("the performance rests", || !shard.is_open() && node.directory.active_shards().is_empty()).await;
    assert_eq!(
        shard.submit_and_wait(hold(3, "bob", 1), None).await,
        Err(Failure::Unavailable(Unavailable::ShardRestarted)),
        "a handle from before says that it is void"
    );
    let again = node.directory.get_shard(&PerformanceId::from("carmen")).await.expect("it wakes");
    let refused = again.submit_and_wait(hold(4, "ann", 1), None).await;
    assert!(
        matches!(refused, Err(Failure::Rejected(Rejection::SeatGivenBack { .. }))),
        "it remembers that ann gave the seat back: {refused:?}"
    );
    held(again.submit_and_wait(hold(3, "bob", 1), None).await);
    assert!(!Arc::ptr_eq(&shard, &again));
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_inbox_and_a_past_deadline_change_nothing() {
    let house = House::new();
    let shard = ShardConfig { inbox_capacity: 4, ..ShardConfig::default() };
    let (node, shard) = house.start(&Config { shard, ..Config::default() }).await;
    // The actor cannot take a batch while the state is being looked at, so the queue fills.
    let (replies, overloaded) = shard.read_state(|_| {
        let mut replies = Vec::new();
        for number in 0..40 {
            let (sender, receiver) = tokio::sync::oneshot::channel();
            let reply = crate::sale::reply::ReplyTo::Unary(sender);
            shard.submit_command(QueuedCommand::new(hold(number, "ann", u32::from(number)), None, reply));
            replies.push(receiver);
        }
        let mut overloaded = Vec::new();
        replies.retain_mut(|reply| reply.try_recv().map(|reply| overloaded.push(reply)).is_err());
        (replies, overloaded)
    });
    // At most one batch of a full queue is with the actor, and one full queue behind it.
    assert!(overloaded.len() >= 40 - 2 * 4, "{} were turned away", overloaded.len());
    assert!(overloaded.iter().all(|reply| matches!(reply, Err(Failure::Overloaded { .. }))));
    let mut accepted = 0;
    for reply in replies {
        accepted += usize::from(reply.await.is_ok_and(|reply| reply.is_ok()));
    }
    assert_eq!(shard.read_state(|state| state.counts().held) as usize, accepted);

    let late = Instant::now().checked_sub(Duration::from_millis(1)).expect("the machine is up");
    assert_eq!(shard.submit_and_wait(hold(100, "bob", 50), Some(late)).await, Err(Failure::DeadlineExceeded));
    assert_eq!(shard.read_state(|state| state.seat_status(SeatIndex(50))), Some(SeatStatus::Free));
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_lost_its_buckets_writes_nothing_and_says_so() {
    let house = House::new();
    let (old, shard) = house.start(&without_renewals(&Config::default())).await;
    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let new =
        Node::start_for_tests(&Config::default(), Arc::clone(&old.store)).await.expect("the next run starts");
    assert_eq!(
        shard.submit_and_wait(hold(2, "bob", 2), None).await,
        Err(Failure::Unavailable(Unavailable::NotOwner)),
        "I9: nothing is committed under a stale epoch"
    );
    let id = PerformanceId::from("carmen");
    assert_eq!(
        old.directory.get_shard(&id).await.err(),
        Some(ActivateError::Unavailable(Unavailable::NotOwner))
    );
    let taken = new.directory.get_shard(&id).await.expect("the new owner serves");
    let statuses = taken.read_state(|state| [1, 2].map(|seat| state.seat_status(SeatIndex(seat))));
    assert_eq!(statuses, [Some(SeatStatus::Held), Some(SeatStatus::Free)]);
    drop(old);
    new.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_attempt_to_move_a_bucket_does_not_open_it() {
    let (node, shard) = House::new().start(&Config::default()).await;
    let bucket = shard.performance().bucket;
    let moving = node.directory.begin_bucket_move(bucket).expect("it stays where it is so far");
    moving.seal_bucket().await;
    for _ in 0..2 {
        assert!(node.directory.begin_bucket_move(bucket).is_none(), "it is on its way");
        assert!(shard.is_sealed() && !shard.is_open());
    }
    drop(moving);
    assert!(shard.is_open(), "it was not handed over");
    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn orders_of_a_performance_that_another_node_owns_are_left_to_it() {
    let house = House::new();
    let (_simulator, config) = provider().await;
    let (old, shard) = house.start(&without_renewals(&config)).await;
    let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let payment = Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold: id,
        tickets: Box::default(),
        amount_minor: 1_000,
        // The provider says no, and takes the money all the same.
        payment_key: "sim.done-REJECT_CARD_PAYMENT.1".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, payment), None).await.expect("the payment begins");
    let settled = old.payments.settle_payment(&shard, OrderId(1)).await;
    assert!(matches!(settled, PaymentOutcome::Declined { .. }), "{settled:?}");

    let new = Node::start_for_tests(&config, Arc::clone(&old.store)).await.expect("the next run starts");
    old.cluster.refresh_view().await.expect("the store answers");
    assert_eq!(old.directory.buckets_owned(), 0);
    let now = old.clock.now();
    let window = Window { from: Timestamp(now.0 - 3_600_000), to: now.plus(Millis(60_000)) };
    for repairs in [false, true] {
        let summary =
            old.reconciliation.reconcile_window(window, repairs, &|_| {}).await.expect("it is compared");
        assert_eq!((summary.elsewhere, summary.left, summary.repaired), (1, 1, 0), "{summary:?}");
        assert_eq!(summary.findings, []);
    }
    let shard = new.directory.get_shard(&PerformanceId::from("carmen")).await.expect("it is the new node's");
    until("its owner sets it right", || {
        shard.read_state(|state| state.seat_status(SeatIndex(1))) == Some(SeatStatus::Sold)
    })
    .await;
    drop(old);
    new.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_drains_answers_what_it_took_and_takes_no_more() {
    let mut house = House::new();
    house.hold_ack_memory = true;
    let (node, shard) = house.start(&Config::default()).await;
    let calls: Vec<_> = (0..50)
        .map(|number| {
            let shard = Arc::clone(&shard);
            let buyer = format!("buyer-{number}");
            tokio::spawn(
                async move { shard.submit_and_wait(hold(number, &buyer, u32::from(number)), None).await },
            )
        })
        .collect();
    node.drain().await;
    let mut acknowledged = 0;
    for call in calls {
        match call.await.expect("no panic") {
            Ok(Answer::Held { .. }) => acknowledged += 1,
            Err(Failure::Unavailable(Unavailable::Draining)) => {}
            other => panic!("unexpected {other:?}"),
        }
    }
    drop((node, shard));
    let (node, shard) = house.start(&Config::default()).await;
    assert_eq!(shard.read_state(|state| state.counts().held), acknowledged);
    node.drain().await;
}

/// Waits until the store has a snapshot of this entry, or of a later one.
pub(crate) async fn until_snapshot(node: &Node, shard: &Shard, entry: u64) {
    let latest =
        async || node.store.latest_snapshot(&shard.performance().id).await.expect("the store answers");
    let stored = async {
        while latest().await.is_none_or(|snapshot| snapshot.sequence.0 < entry) {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(20), stored).await.expect("a snapshot is made");
}
