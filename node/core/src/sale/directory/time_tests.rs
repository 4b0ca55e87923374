//! Time goes on when the store's clock was ahead and has been set right.

use std::sync::Arc;

use earlybird_engine::{
    Action, Decision, Millis, Rejection, SeatIndex, SeatStatus, State, decide, encode_entry,
};
use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_persistence::{AppendBatch, JournalRow};

use crate::config::Config;
use crate::node::Node;
use crate::node::node_tests::{House, held, hold, until};
use crate::runtime::time::to_store;
use crate::sale::reply::Failure;

/// Makes `clock_timestamp()` in the database late or early by `public.shift`.
const SHIFTED_CLOCK: &str = "
    CREATE TABLE public.shift (ms bigint NOT NULL);
    INSERT INTO public.shift VALUES (120000);
    CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE sql VOLATILE AS $$
        SELECT pg_catalog.clock_timestamp() + (SELECT ms FROM public.shift) * interval '1 millisecond'
    $$;
    DO $$ BEGIN
        EXECUTE format('ALTER DATABASE %I SET search_path = public, pg_catalog', current_database());
    END $$;";

#[tokio::test(flavor = "multi_thread")]
async fn holds_lapse_after_the_stores_clock_was_set_back() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let postgres = TempPostgres::shared().expect("PostgreSQL; `make setup` installs it");
    let url = postgres.new_database().await.expect("a database");
    postgres.execute(&url, SHIFTED_CLOCK).await.expect("the clock is two minutes ahead");
    let mut house = House::new();
    house.limits.hold_ttl_ms = Millis(1_000);
    let start = async || {
        let store = earlybird_persistence::open(&url).await.expect("the store opens");
        Node::start_for_tests(&Config::default(), Arc::clone(&store)).await.expect("the node starts")
    };

    let node = start().await;
    let carmen = house.create(&*node.store, "carmen").await;
    let shard = node.directory.get_shard(&carmen).await.expect("the performance activates");
    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    node.drain().await;

    postgres.execute(&url, "UPDATE public.shift SET ms = 0").await.expect("the clock is set right");
    let node = start().await;
    let shard = node.directory.get_shard(&carmen).await.expect("the performance activates");
    held(shard.submit_and_wait(hold(2, "bob", 2), None).await);
    let is_free = || shard.read_state(|state| state.seat_status(SeatIndex(2)) == Some(SeatStatus::Free));
    until("bob's hold has lapsed", is_free).await;
    let ahead_ms = shard.now().0.saturating_sub(node.clock.now().0);
    assert!((60_000..=120_000).contains(&ahead_ms), "only the performance is ahead: {ahead_ms} ms");
    node.drain().await;
}

/// The performance is two minutes ahead, and its sale opens in one.
#[tokio::test(flavor = "multi_thread")]
async fn a_sale_opens_in_time_where_the_performance_is_ahead() {
    let mut house = House::new();
    let (node, _) = house.start(&Config::default()).await;
    let now = node.clock.now();
    house.opens_at = now.plus(Millis(60_000));
    let id = house.create(&*node.store, "tosca").await;
    let info = node.catalog.performance(&id).await.expect("the store answers").expect("it is there");
    let state = State::new(Arc::clone(&info.layout), Arc::clone(&info.settings));
    let block = Action::Block { seats: [SeatIndex(7)].into_iter().collect() };
    let Ok(Decision::Commit(entry)) = decide(&state, now.plus(Millis(120_000)), &block.into()) else {
        panic!("seat 7 is free")
    };
    let row = JournalRow {
        performance: id.clone(),
        bucket: info.bucket,
        epoch: node.directory.epoch(info.bucket).expect("the node owns everything"),
        sequence: earlybird_persistence::Sequence(1),
        at: to_store(entry.at),
        body: encode_entry(&entry).into(),
    };
    let writer = node.cluster.incarnation();
    let batch = AppendBatch { writer, entries: vec![row], ..AppendBatch::default() };
    node.store.append(&batch).await.expect("it is written");

    let shard = node.directory.get_shard(&id).await.expect("it is active");
    assert!(shard.now() > house.opens_at, "by its own time the sale is open");
    let closed = Rejection::SaleNotOpen { opens_at: Some(house.opens_at) };
    let wish = hold(1, "ann", 1);
    let previewed = shard.preview_holds(std::iter::empty()).find_rejection(&wish);
    assert_eq!(previewed.as_ref(), Some(&closed));
    assert_eq!(shard.submit_and_wait(wish, None).await, Err(Failure::Rejected(closed)));
    node.drain().await;
}
