//! What a lane hands to the store at a time, and what it takes for durable.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::testing::{TempPostgres, execute_on_file, skips_postgres};
use earlybird_persistence::{AppendBatch, Bucket, Epoch, StoreOptions, UnixMillis};
use futures::FutureExt as _;
use tokio::time::Instant;

use super::{Committer, CommitterHooks, DecidedCommand, Lane, ShardBatch};
use crate::config::{Config, LaneConfig};
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, pay, provider, until};
use crate::runtime::real_machine::RealMachine;
use crate::runtime::traces::Span;
use crate::sale::DueSettlement;
use crate::sale::reply::{Failure, Unavailable};
use crate::sale::shard::Shard;

/// A batch of the first so many entries of a performance. Nobody reads them.
fn batch(shard: &Arc<Shard>, entries: u64) -> ShardBatch {
    let command = |sequence| DecidedCommand {
        row: Some(earlybird_persistence::JournalRow {
            performance: shard.performance().id.clone(),
            bucket: shard.performance().bucket,
            epoch: shard.epoch(),
            sequence: earlybird_persistence::Sequence(sequence),
            at: UnixMillis(1),
            body: bytes::Bytes::new(),
        }),
        projection: None,
        reply: None,
        news: Vec::new(),
        queued_at: Instant::now(),
        span: Span::default(),
    };
    ShardBatch { shard: Arc::clone(shard), commands: (1..=entries).map(command).collect(), holds_accepted: 0 }
}

/// Nobody acts on what the committer tells.
struct NoHooks;

impl CommitterHooks for NoHooks {
    fn buckets_lost(&self, _buckets: &[(Bucket, Epoch)]) {}
    fn shard_invalidated(&self, _shard: &Arc<Shard>) {}
    fn snapshot_due(&self, _shard: &Arc<Shard>) {}
    fn settlement_due(&self, _shard: &Arc<Shard>, _due: DueSettlement) {}
}

/// Commits batches in one append, as far as the store takes them so. Returns the last entries of their journals.
async fn commit(node: &Node, batches: Vec<ShardBatch>) -> Vec<u64> {
    let names: Vec<_> = batches.iter().map(|batch| batch.shard.performance().id.clone()).collect();
    let config = LaneConfig { flush_entries_max: 10_000, ..LaneConfig::default() };
    settle(node, &Arc::new(Lane::new(config)), batches).await;
    let heads = node.store.heads(&names).await.expect("the store answers");
    heads.into_iter().map(|(_, head)| head.0).collect()
}

/// Commits batches on a lane of their own.
async fn settle(node: &Node, lane: &Arc<Lane>, batches: Vec<ShardBatch>) {
    batches.into_iter().for_each(|batch| lane.push(batch));
    let store = Arc::clone(&node.store);
    let hooks = Arc::new(NoHooks);
    let (lane_of_it, writer) = (Arc::clone(lane), node.cluster.incarnation());
    let committer = Committer {
        lane: lane_of_it,
        store,
        machine: RealMachine::shared(),
        writer,
        hooks,
        snapshot_every_entries: 50_000,
    };
    tokio::select! {
        () = committer.commit_until_dropped() => unreachable!("it goes on until it is dropped"),
        () = lane.wait_until_settled() => {}
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn commits_are_spaced_only_while_nearly_all_holds_are_rejected() {
    let (node, shard) = House::new().start(&Config::default()).await;
    let is_rush_after = |rejections, entries| {
        shard.figures().count_commands(Some(earlybird_proto::Reason::SeatTaken), rejections);
        super::committer::is_rush(&[batch(&shard, entries)])
    };
    assert!(is_rush_after(400, 2));
    assert!(!is_rush_after(0, 1), "earlier rejections count once");
    assert!(!is_rush_after(400, 40));
    node.drain().await;
}

/// What an actor decides in one go may be more than the store takes at once.
#[tokio::test(flavor = "multi_thread")]
async fn what_is_too_large_is_committed_in_parts() {
    let (node, shard) = House::new().start(&Config::default()).await;
    let entries = AppendBatch::ENTRIES_MAX as u64 + 1;
    assert_eq!(commit(&node, vec![batch(&shard, entries)]).await, [entries]);
    assert!(shard.is_open());
    node.drain().await;
}

/// One entry that can never be stored takes back itself and what follows from it, and nothing else.
#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_entry_undoes_only_what_follows_from_it() {
    let house = House::new();
    let (node, carmen) = house.start(&Config::default()).await;
    let tosca = house.create(&*node.store, "tosca").await;
    let tosca = node.directory.get_shard(&tosca).await.expect("the performance activates");
    let mut damaged = batch(&carmen, 10);
    damaged.commands[6].row.as_mut().expect("an entry").at = UnixMillis(u64::MAX);
    assert_eq!(commit(&node, vec![damaged, batch(&tosca, 10)]).await, [6, 10]);
    assert!(!carmen.is_open() && tosca.is_open());
    node.drain().await;
}

/// An append whose answer was lost is looked for in the journals. All performances of the lane would wait for one that cannot be read.
#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_row_keeps_no_lane_waiting() {
    let house = House::new();
    let (node, shard) = house.start(&Config::default()).await;
    assert_eq!(commit(&node, vec![batch(&shard, 3)]).await, [3]);
    let writer = node.cluster.incarnation();
    node.drain().await;
    let last = batch(&shard, 3).commands.pop().and_then(|command| command.row).expect("an entry");
    for (damage, written) in [("epoch = epoch", 1), ("epoch = epoch + 1", 0)] {
        execute_on_file(&house.file(), &format!("UPDATE journal SET {damage}")).await.expect("a column");
        let (lane, store, hooks) =
            (Arc::new(Lane::new(LaneConfig::default())), house.open().await, Arc::new(NoHooks));
        let committer = Committer {
            lane,
            store: store.clone(),
            machine: RealMachine::shared(),
            writer,
            hooks,
            snapshot_every_entries: 50_000,
        };
        assert_eq!(committer.count_written(&[&last]).await.expect("an answer"), written, "{damage}");
        store.close().await;
    }
}

/// With the largest `flush_entries_max`, an append was larger than the store takes, and the performance was thrown away.
#[tokio::test(flavor = "multi_thread")]
async fn an_append_is_never_larger_than_the_store_takes() {
    let (node, shard) = House::new().start(&Config::default()).await;
    let lane = Lane::new(LaneConfig { flush_entries_max: 10_000, ..LaneConfig::default() });
    for _ in 0..40 {
        lane.push(batch(&shard, 256));
    }
    let taken: usize = lane.next_batches().await.iter().map(|batch| batch.commands.len()).sum();
    assert_eq!(taken, AppendBatch::ENTRIES_MAX);
    node.drain().await;
}

/// Its handoff would keep buyers waiting for an on-sale that they do not take part in.
#[tokio::test(flavor = "multi_thread")]
async fn a_quiet_performance_does_not_wait_for_others() {
    let house = House::new();
    let (node, carmen) = house.start(&Config::default()).await;
    let tosca = house.create(&*node.store, "tosca").await;
    let tosca = node.directory.get_shard(&tosca).await.expect("the performance activates");
    // Nobody commits what is in this one.
    let lane = Lane::new(LaneConfig::default());
    let is_settled = || lane.wait_until_bucket_settled(carmen.performance().bucket).now_or_never().is_some();
    lane.push(batch(&tosca, 1));
    assert!(is_settled());
    lane.push(batch(&carmen, 1));
    lane.push(batch(&tosca, 1));
    assert!(!is_settled());
    // The first two are in the append under way, for all that anybody knows.
    drop(lane.queue.lock().drain(..2));
    assert!(!is_settled());
    lane.mark_settled(2, 2);
    assert!(is_settled());
    node.drain().await;
}

/// The commit is on the primary and can be read, but a failover would lose it.
#[tokio::test(flavor = "multi_thread")]
async fn what_no_synchronous_standby_has_is_not_acknowledged() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let postgres = TempPostgres::start_new().expect("PostgreSQL; `make setup` installs it");
    let store = earlybird_persistence::open(&postgres.url()).await.expect("the store opens");
    // Longer than the store waits for an answer, so that the append is read back while the caller still waits.
    let ack_timeout = Duration::from_secs(12);
    let config = Config { lane: LaneConfig { ack_timeout, ..LaneConfig::default() }, ..Config::default() };
    let (node, shard) = House::new().start_on(store, &config).await;
    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);

    postgres.set_synchronous_standby("elsewhere").await.expect("the server answers");
    let reply = shard.submit_and_wait(hold(2, "bob", 2), None).await;
    assert_eq!(reply, Err(Failure::Unavailable(Unavailable::Store)));

    postgres.set_synchronous_standby("").await.expect("the server answers");
    until("it is durable after all", || {
        shard.durable_sequence() == shard.read_state(|state| state.sequence())
    })
    .await;
    held(shard.submit_and_wait(hold(3, "cleo", 3), None).await);
    node.drain().await;
}

/// An actor has asked with this append whether the store takes something. It asks only once, and offers nothing before.
#[tokio::test(flavor = "multi_thread")]
async fn an_append_that_is_found_by_a_read_back_tells_that_the_store_is_there() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let postgres = TempPostgres::start_new().expect("PostgreSQL; `make setup` installs it");
    let (call_timeout, short) = (Duration::from_millis(1_000), Duration::from_millis(900));
    let options = StoreOptions {
        url: postgres.url(),
        call_timeout,
        statement_timeout: short,
        lock_timeout: short,
        ..Default::default()
    };
    let store = earlybird_persistence::open_with(options).await.expect("it opens");
    let (node, shard) = House::new().start_on(store, &Config::default()).await;
    let lane = Arc::new(Lane::new(LaneConfig::default()));
    let question = ShardBatch { shard: Arc::clone(&shard), commands: Vec::new(), holds_accepted: 0 };
    let asked_at = Instant::now();

    postgres.set_synchronous_standby("elsewhere").await.expect("the server answers");
    let answer = async {
        // The first answer is lost by then, and the entry is there.
        let id = [shard.performance().id.clone()];
        while !matches!(node.store.heads(&id).await, Ok(heads) if heads[0].1.0 == 1) {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        postgres.set_synchronous_standby("").await.expect("the server answers");
    };
    tokio::join!(settle(&node, &lane, vec![batch(&shard, 1), question]), answer);
    assert!(lane.has_taken_since(asked_at));
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn overloaded_lane_refuses_new_holds_and_finishes_sales() {
    use std::sync::atomic::Ordering;

    use earlybird_engine::{Action, OrderId, OrderStateName, Rejection};

    let (_simulator, config) = provider().await;
    let (node, shard) = House::new().start(&config).await;
    let paid = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let released = held(shard.submit_and_wait(hold(2, "ben", 2), None).await);
    let lane = node.directory.lane(shard.performance().bucket);
    // Stands for the entries of other performances.
    let backlog = lane.config.outbox_entries_max * 9 / 10;
    lane.depth.fetch_add(backlog, Ordering::Relaxed);
    lane.wait_until_settled().await;
    (0..10).for_each(|_| lane.record_commit_time(Duration::from_millis(100)));

    let send = |command| shard.submit_and_wait(command, None);
    assert!(matches!(send(hold(3, "cleo", 3)).await, Err(Failure::Overloaded { .. })));
    assert!(matches!(send(hold(4, "dan", 1)).await, Err(Failure::Rejected(Rejection::SeatTaken(_)))));
    assert_eq!(held(send(hold(1, "ann", 1)).await), paid, "a retry gets its first answer");
    let release = send(command(5, Action::ReleaseHold { buyer: "ben".into(), hold: released }));
    let (release, behind) = tokio::join!(biased; release, send(hold(7, "eve", 2)));
    assert!(release.is_ok() && !matches!(behind, Err(Failure::Rejected(_))), "{release:?} {behind:?}");
    send(pay(6, "ann", paid, "key")).await.expect("the payment begins");
    let state = || shard.read_state(|state| state.order(OrderId(1)).map(|order| order.state));
    until("the order is paid", || state() == Some(OrderStateName::Paid)).await;

    lane.depth.fetch_sub(backlog, Ordering::Relaxed);
    held(send(hold(3, "cleo", 3)).await);
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn sale_does_not_run_on_the_runtime_of_its_first_caller() {
    let house = House::new();
    let (node, _) = house.start(&Config::default()).await;
    let id = house.create(&*node.store, "aida").await;
    let callers = tokio::runtime::Builder::new_multi_thread().enable_all().build().unwrap();
    let directory = Arc::clone(&node.directory);
    let shard = callers.spawn(async move { directory.get_shard(&id).await }).await.unwrap().unwrap();
    // The callers' tasks make no progress from here on.
    let ended = callers.spawn(std::future::pending::<()>());
    callers.shutdown_background();
    ended.await.unwrap_err();
    let reply = tokio::time::timeout(Duration::from_secs(30), shard.submit_and_wait(hold(1, "ann", 1), None));
    held(reply.await.expect("the actor runs"));
    node.drain().await;
}
