//! Performances at rest: a start loads those with something due, and no others, however many there are.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    Action, BuyerId, Command, HoldId, Millis, OrderId, RefundBy, RequestId, RequestStamp, SeatIndex,
    SeatStatus, Seats, Timestamp,
};
use earlybird_persistence::testing::execute_on_file;
use earlybird_persistence::{Bucket, PerformanceId, Sequence, SnapshotRow, Store};
use metrics_exporter_prometheus::PrometheusBuilder;

use super::activation::TURNS;
use super::bucket_of;
use crate::config::{Config, ShardConfig};
use crate::node::Node;
use crate::node::node_tests::{ARENA, House, command, held, hold, provider, until};
use crate::sale::reply::Failure;
use crate::sale::shard::{Shard, ShardMessage};

/// Performances that were sold from long ago.
const OLD_PERFORMANCES: u32 = 10_000;

/// Holds and offers live for an hour, seats may be held again at once, and performances rest after a tenth of a second.
fn quiet_house() -> (House, ShardConfig) {
    let mut house = House::new();
    house.limits.hold_ttl_ms = Millis(3_600_000);
    house.limits.offer_ttl_ms = Millis(3_600_000);
    house.limits.over_time.hold_again_after_ms = Millis(0);
    (house, ShardConfig { passivate_after: Duration::from_millis(100), ..ShardConfig::default() })
}

async fn release(shard: &Shard, number: u8, hold: HoldId) {
    let release = Action::ReleaseHold { buyer: BuyerId::from("ann"), hold };
    shard.submit_and_wait(command(number, release), None).await.expect("ann releases");
}

/// The performances that the store takes for awake.
async fn awake(store: &dyn Store) -> Vec<PerformanceId> {
    let buckets: Vec<Bucket> = Bucket::all().collect();
    store.awake_performances(&buckets, None, 10_000).await.expect("the store answers").awake
}

async fn wait_until_at_rest(store: &dyn Store) {
    let waiting = async {
        while !awake(store).await.is_empty() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(20), waiting).await.expect("all go to rest");
}

/// The performances that a start has loaded, once it has loaded all that it will.
async fn loaded(node: &Node) -> Vec<PerformanceId> {
    let is_read = |bucket| !node.directory.is_unread(bucket);
    until("all buckets are read", || Bucket::all().all(is_read)).await;
    node.directory.active_shards().iter().map(|shard| shard.performance().id.clone()).collect()
}

async fn start_again(house: &House, config: &Config) -> Arc<Node> {
    Node::start_for_tests(config, house.open().await).await.expect("the node starts")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_start_loads_only_what_has_something_due() {
    let (house, shard) = quiet_house();
    let (node, carmen) = house.start(&Config { shard, ..Config::default() }).await;
    let (carmen, tosca) = (carmen.performance().id.clone(), house.create(&*node.store, "tosca").await);
    for id in [&carmen, &tosca] {
        let shard = node.directory.get_shard(id).await.expect("it is active");
        let hold = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        release(&shard, 2, hold).await;
    }
    wait_until_at_rest(&*node.store).await;
    // A hold after the rest wakes the performance again.
    let shard = node.directory.get_shard(&tosca).await.expect("it wakes");
    held(shard.submit_and_wait(hold(3, "ann", 2), None).await);
    assert_eq!(awake(&*node.store).await, std::slice::from_ref(&tosca));
    node.drain().await;

    let node = start_again(&house, &Config::default()).await;
    assert_eq!(loaded(&node).await, [tosca]);
    let shard = node.directory.get_shard(&carmen).await.expect("it is there when somebody asks for it");
    assert_eq!(shard.read_state(|state| state.sequence().0), 2);
    node.drain().await;
}

/// Its last snapshot had them for good, up to a million, and whoever looked at the seat map loaded them.
#[tokio::test(flavor = "multi_thread")]
async fn a_sale_that_is_over_rests_without_its_requests() {
    let (mut house, shard) = quiet_house();
    house.plan = ARENA;
    house.limits.request_memory_ms = Millis(2_000);
    let (node, carmen) = house.start(&Config { shard, ..Config::default() }).await;
    let requests = (0..1_200_u32).map(|number| {
        let block = Action::Block { seats: [SeatIndex(number)].into_iter().collect() };
        let id = RequestId(u128::from(number).to_le_bytes());
        let command = Command { request: Some(RequestStamp { id, fingerprint: 1 }), ..block.into() };
        carmen.submit_and_wait(command, None)
    });
    for reply in futures::future::join_all(requests).await {
        reply.expect("the seat is blocked");
    }
    wait_until_at_rest(&*node.store).await;
    until("it has left the memory", || node.directory.active_shards().is_empty()).await;
    let carmen = node.directory.get_shard(&carmen.performance().id).await.expect("it wakes");
    assert_eq!(carmen.read_state(|state| (state.counts().blocked, state.records())), (1_200, 0));
    let report = node.audit_performance(&carmen.performance().id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
}

/// The release before made a snapshot of the last entry, and did not say that nothing is due after it.
#[tokio::test(flavor = "multi_thread")]
async fn a_sale_of_the_release_before_goes_to_rest() {
    let (house, shard) = quiet_house();
    let config = Config { shard, ..Config::default() };
    let (node, carmen) = house.start(&config).await;
    let first = held(carmen.submit_and_wait(hold(1, "ann", 1), None).await);
    release(&carmen, 2, first).await;
    wait_until_at_rest(&*node.store).await;
    let carmen = &carmen.performance().id;
    let last = node.store.latest_snapshot(carmen).await.expect("the store answers").expect("the last one");
    let owners = node.store.view().await.expect("the view").owners;
    let owner = owners.iter().find(|owner| owner.bucket == last.bucket).expect("all have an owner");
    let silent = SnapshotRow { rests: false, ..last };
    node.store.put_snapshot(&silent, owner.incarnation).await.expect("it is kept in place of the other");
    node.drain().await;

    // At once, not after five minutes: there may be years of them.
    let node = start_again(&house, &Config::default()).await;
    wait_until_at_rest(&*node.store).await;
    until("it has left the memory", || node.directory.active_shards().is_empty()).await;
    node.drain().await;
}

/// The last snapshot is made while the next hold is.
#[tokio::test(flavor = "multi_thread")]
async fn what_changes_on_its_way_to_rest_is_loaded() {
    let (house, shard) = quiet_house();
    let config = Config { shard, ..Config::default() };
    let (mut node, mut shard) = house.start(&config).await;
    let carmen = shard.performance().id.clone();
    for round in 0..10 {
        let first = held(shard.submit_and_wait(hold(3 * round, "ann", 1), None).await);
        release(&shard, 3 * round + 1, first).await;
        shard.send_to_actor(ShardMessage::Rest);
        tokio::time::sleep(Duration::from_micros(u64::from(round) * 300)).await;
        let last = loop {
            // The shard may have closed, and then the performance wakes.
            shard = node.directory.get_shard(&carmen).await.expect("it is active");
            if let Ok(reply) = shard.submit_and_wait(hold(3 * round + 2, "ann", 2), None).await {
                break held(Ok(reply));
            }
        };
        node.drain().await;
        node = start_again(&house, &config).await;
        assert_eq!(loaded(&node).await, std::slice::from_ref(&carmen), "round {round}");
        shard = node.directory.get_shard(&carmen).await.expect("it is active");
        release(&shard, 100 + round, last).await;
    }
    node.drain().await;
}

/// A new run of the node takes over from one that is still there, as after a crash. The last one was asked to put the performance to rest.
async fn take_over(config: &Config, old: Arc<Node>, shard: Arc<Shard>) -> (Arc<Node>, Arc<Shard>) {
    shard.send_to_actor(ShardMessage::Rest);
    let nothing = Action::ReleaseHold { buyer: BuyerId::from("eve"), hold: HoldId(1_000) };
    let answer = shard.submit_and_wait(command(255, nothing), None).await;
    assert!(matches!(answer, Err(Failure::Rejected(_))), "it does not rest: {answer:?}");
    let node = Node::start_for_tests(config, Arc::clone(&old.store)).await.expect("the next run starts");
    let carmen = shard.performance().id.clone();
    assert_eq!(loaded(&node).await, std::slice::from_ref(&carmen));
    let shard = node.directory.get_shard(&carmen).await.expect("it is active");
    (node, shard)
}

/// A payment, a refund, and the offer that follows from it. Nobody calls after the node was lost.
#[tokio::test(flavor = "multi_thread")]
async fn money_under_way_keeps_a_performance_awake() {
    let (house, shard) = quiet_house();
    let (simulator, config) = provider().await;
    // Every entry has its snapshot, which says whether something is due.
    let config = Config { shard: ShardConfig { snapshot_every_entries: 1, ..shard }, ..config };
    let (node, shard) = house.start(&config).await;
    let (carmen, seat) = (shard.performance().id.clone(), SeatIndex(3));
    let outage =
        || simulator.provider().set_down(Some(std::time::Instant::now() + Duration::from_secs(3_600)));
    let has_status =
        |shard: &Shard, status| shard.read_state(|state| state.seat_status(seat)) == Some(status);

    let hold = held(shard.submit_and_wait(hold(1, "ann", seat.0), None).await);
    outage();
    let payment = Action::BeginPayment {
        buyer: BuyerId::from("ann"),
        hold,
        tickets: Box::default(),
        amount_minor: 1_000,
        payment_key: "key".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    shard.submit_and_wait(command(2, payment), None).await.expect("the payment begins");
    let (node, shard) = take_over(&config, node, shard).await;
    simulator.provider().set_down(None);
    until("the order is paid", || has_status(&shard, SeatStatus::Sold)).await;

    // Who waits for a sold seat waits for a refund, and that wakes the performance.
    let join = Action::JoinWaitlist { buyer: BuyerId::from("bob"), grade: None, seat };
    shard.submit_and_wait(command(3, join), None).await.expect("bob queues");
    wait_until_at_rest(&*node.store).await;
    let shard = node.directory.get_shard(&carmen).await.expect("it wakes");
    outage();
    let refund = Action::BeginRefund {
        by: RefundBy::Admin { fee_minor: 0 },
        order: OrderId(1),
        seats: Seats::new(),
        note: "".into(),
        to_account: false,
        confirmed_minor: None,
    };
    shard.submit_and_wait(command(4, refund), None).await.expect("the refund begins");
    let (node, shard) = take_over(&config, node, shard).await;
    simulator.provider().set_down(None);
    until("bob is offered the seat", || has_status(&shard, SeatStatus::Held)).await;
    let (node, _) = take_over(&config, node, shard).await;
    node.drain().await;
}

/// Nothing happens by itself when a sale opens.
#[tokio::test(flavor = "multi_thread")]
async fn a_sale_opens_while_its_performance_rests() {
    let (mut house, shard) = quiet_house();
    let config = Config { shard, ..Config::default() };
    let (node, _) = house.start(&config).await;
    house.opens_at = node.clock.now().plus(Millis(2_000));
    let tosca = house.create(&*node.store, "tosca").await;
    let shard = node.directory.get_shard(&tosca).await.expect("it is active");
    let block = Action::Block { seats: [SeatIndex(1)].into_iter().collect() };
    shard.submit_and_wait(command(1, block), None).await.expect("the seat is blocked");
    wait_until_at_rest(&*node.store).await;
    node.drain().await;

    let node = start_again(&house, &Config::default()).await;
    assert_eq!(loaded(&node).await, []);
    until("the sale is open", || node.clock.now() >= house.opens_at).await;
    let shard = node.directory.get_shard(&tosca).await.expect("it wakes");
    held(shard.submit_and_wait(hold(2, "ann", 2), None).await);
    node.drain().await;
}

/// Copies a performance that has gone to rest, while no node runs, as one of an old form: those entries have rows of their own. To sell
/// from each would take minutes.
async fn copy_performance(house: &House, original: &PerformanceId, count: u32) {
    let store = house.open().await;
    let records = store.journal(original, Sequence::NONE, 10).await.expect("the store answers");
    store.close().await;
    let entries = records.iter().map(|record| {
        let body: String = record.body.iter().map(|byte| format!("{byte:02x}")).collect();
        format!(
            "INSERT INTO journal (performance_id, sequence, epoch, at_ms, kind, body)
            SELECT id, {}, {}, {}, '', x'{body}' FROM copies;",
            record.sequence, record.epoch, record.at
        )
    });
    let entries: String = entries.collect();
    let copies = (0..count).map(|number| {
        let id = PerformanceId::from(format!("old-{number}"));
        let bucket = bucket_of(&id).expect("a bucket").number();
        format!("('{id}', {bucket})")
    });
    let copies = copies.collect::<Vec<_>>().join(", ");
    let statements = format!(
        "BEGIN;
        CREATE TEMP TABLE copies (id TEXT, in_bucket INTEGER);
        INSERT INTO copies VALUES {copies};
        INSERT INTO performance (performance_id, bucket, venue_id, request_id, fingerprint, body, created_at_ms)
            SELECT id, in_bucket, venue_id, randomblob(16), fingerprint, body, created_at_ms
            FROM copies, performance WHERE performance_id = '{original}';
        {entries}
        INSERT INTO snapshot (performance_id, sequence, bucket, epoch, at_ms, body, rests, names_hash)
            SELECT id, sequence, in_bucket, epoch, at_ms, body, rests, names_hash
            FROM copies, snapshot WHERE performance_id = '{original}';
        INSERT INTO state_hash (performance_id, sequence, hash, made_by)
            SELECT id, sequence, hash, made_by FROM copies, state_hash WHERE performance_id = '{original}';
        COMMIT"
    );
    execute_on_file(&house.file(), &statements).await.expect("they are stored");
}

/// How many performances a start loads, also those that rest again at once. By the node's own metrics, so all of it must run in the
/// thread of the test.
async fn count_loaded(house: &House) -> String {
    let recorder = PrometheusBuilder::new().build_recorder();
    let _recording = metrics::set_default_local_recorder(&recorder);
    let node = start_again(house, &Config::default()).await;
    loaded(&node).await;
    node.drain().await;
    let shown = recorder.handle().render();
    let count = shown.lines().find_map(|line| line.strip_prefix("earlybird_activation_seconds_count "));
    count.expect("the node counts them").to_owned()
}

#[tokio::test]
async fn a_start_loads_nothing_of_long_ago() {
    let (house, shard) = quiet_house();
    let (node, carmen) = house.start(&Config { shard, ..Config::default() }).await;
    let first = held(carmen.submit_and_wait(hold(1, "ann", 1), None).await);
    release(&carmen, 2, first).await;
    wait_until_at_rest(&*node.store).await;
    let tosca = house.create(&*node.store, "tosca").await;
    let tosca = node.directory.get_shard(&tosca).await.expect("it is active");
    held(tosca.submit_and_wait(hold(1, "ann", 1), None).await);
    node.drain().await;

    assert_eq!(count_loaded(&house).await, "1");
    copy_performance(&house, &carmen.performance().id, OLD_PERFORMANCES).await;
    assert_eq!(count_loaded(&house).await, "1");
    let node = start_again(&house, &Config::default()).await;
    let old = node.directory.get_shard(&"old-7".into()).await.expect("it is there when somebody asks for it");
    assert_eq!(old.read_state(|state| state.sequence().0), 2);
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn buyers_who_have_left_are_forgotten_while_the_sale_goes_on() {
    let (house, _) = quiet_house();
    let (node, carmen) = house.start(&Config::default()).await;
    held(carmen.submit_and_wait(hold(1, "ann", 1), None).await);
    let watch = carmen.watch_offers(&BuyerId::from("ann"), std::iter::empty());
    node.directory.put_to_rest(Timestamp(0), usize::MAX);
    assert!(carmen.is_watched());
    drop(watch);
    node.directory.put_to_rest(Timestamp(0), usize::MAX);
    assert!(!carmen.is_watched() && carmen.is_open());
    node.drain().await;
}

/// Nobody seems to want a performance that was just loaded, until whoever asked for it goes on.
#[tokio::test(flavor = "multi_thread")]
async fn what_rests_before_its_first_command_is_loaded_again() {
    let (house, _) = quiet_house();
    let (node, _) = house.start(&Config::default()).await;
    let (tosca, directory) = (house.create(&*node.store, "tosca").await, &node.directory);
    // With a turn free, it might be loaded before the first poll is over.
    let others = directory.turns.acquire_many(TURNS as u32).await.expect("it stays open");
    let mut asking = Box::pin(directory.get_shard(&tosca));
    assert!(futures::poll!(&mut asking).is_pending());
    drop(others);
    let mut loaded = None;
    let is_loaded = || {
        loaded = directory.active_shards().into_iter().find(|shard| shard.performance().id == tosca);
        loaded.is_some()
    };
    until("tosca is loaded", is_loaded).await;
    let loaded = loaded.expect("it is loaded");
    let rests = || {
        directory.put_to_rest(Timestamp(1), usize::MAX);
        loaded.is_closed()
    };
    until("tosca rests", rests).await;
    let shard = asking.await.expect("it is loaded again");
    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    node.drain().await;
}

/// A buyer may have every performance loaded that was ever sold, by looking at its seat map.
#[tokio::test(flavor = "multi_thread")]
async fn idle_performances_share_the_memory() {
    let (house, _) = quiet_house();
    let (node, carmen) = house.start(&Config::default()).await;
    let mut shards = vec![carmen];
    for name in ["tosca", "aida"] {
        let id = house.create(&*node.store, name).await;
        shards.push(node.directory.get_shard(&id).await.expect("it is active"));
    }
    for shard in &shards {
        let hold = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        release(shard, 2, hold).await;
        until("the next one is used later", || shard.now() > shard.used_at()).await;
    }
    let records = shards[0].read_state(|state| state.records());
    // Those of the longest ago rest although somebody watches.
    let mut watch = shards[0].watch_seat_map(None);
    // As each second: one that has changes to publish does not rest yet.
    let first_rests = || {
        node.directory.put_to_rest(Timestamp(0), 2 * records);
        shards[0].is_closed()
    };
    until("the first one rests", first_rests).await;
    assert!(shards[1].is_open() && shards[2].is_open());
    while watch.next().await.is_some() {}
    assert!(watch.shard().is_at_rest());
    node.drain().await;
}

/// Whoever looks at the seat maps of all that were ever sold, and at once, would fill the memory with those that are being read.
#[tokio::test(flavor = "multi_thread")]
async fn a_few_are_loaded_at_a_time_because_somebody_asks() {
    let (house, _) = quiet_house();
    let (node, carmen) = house.start(&Config::default()).await;
    let (tosca, directory) = (house.create(&*node.store, "tosca").await, &node.directory);
    until("carmen needs no turn any more", || directory.turns.available_permits() == TURNS).await;
    let others = directory.turns.acquire_many(TURNS as u32).await.expect("it stays open");
    let mut asking = Box::pin(directory.get_shard(&tosca));
    assert!(futures::poll!(&mut asking).is_pending());
    assert!(!directory.is_activating(&tosca), "it waits for its turn");
    directory.get_shard(&carmen.performance().id).await.expect("what is loaded is there");
    directory.activate_with_retries(&tosca).await.expect("what may have something due does not wait");
    drop(others);
    asking.await.expect("it was loaded meanwhile");
    until("all turns are free again", || directory.turns.available_permits() == TURNS).await;
    node.drain().await;
}

/// As a stream whose client does not read.
#[tokio::test(flavor = "multi_thread")]
async fn who_asks_and_is_not_polled_keeps_no_turn() {
    let (house, _) = quiet_house();
    let (node, _) = house.start(&Config::default()).await;
    let [tosca, aida] = [house.create(&*node.store, "tosca").await, house.create(&*node.store, "aida").await];
    let directory = &node.directory;
    until("carmen needs no turn any more", || directory.turns.available_permits() == TURNS).await;
    let others = directory.turns.acquire_many(TURNS as u32).await.expect("it stays open");
    let mut unpolled: Vec<_> = (0..TURNS).map(|_| Box::pin(directory.get_shard(&tosca))).collect();
    for asking in &mut unpolled {
        assert!(futures::poll!(asking).is_pending());
    }
    drop(others);
    directory.get_shard(&aida).await.expect("it is loaded after tosca");
    drop(unpolled);
    node.drain().await;
}
