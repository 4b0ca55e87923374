//! What a node that runs again on its store knows of the runs before.

use earlybird_engine::{HoldId, Millis, SeatIndex, SeatStatus};

use super::Node;
use super::node_tests::{House, held, hold, until, until_snapshot};
use crate::config::{Config, LaneConfig, ShardConfig};

/// It is of the journal alone, without the numbers that the new run skips. When it is due follows from the size of the one before it.
#[tokio::test(flavor = "multi_thread")]
async fn a_start_that_has_replayed_much_leaves_a_snapshot() {
    let mut house = House::new();
    house.hold_ack_memory = true;
    for requests in [1..=1, 2..=5] {
        let (node, shard) = house.start(&Config::default()).await;
        for request in requests {
            held(
                shard.submit_and_wait(hold(request, &format!("buyer-{request}"), request.into()), None).await,
            );
        }
        let last = shard.read_state(|state| state.sequence().0);
        node.drain().await;
        drop((node, shard));

        let shard = ShardConfig { snapshot_every_entries: 1, ..ShardConfig::default() };
        let (node, shard) = house.start(&Config { shard, ..Config::default() }).await;
        let id = &shard.performance().id;
        until_snapshot(&node, &shard, last).await;
        let report = node.audit_performance(id).await.expect("the journal is read");
        assert!(report.clean, "{report:?}");
        node.drain().await;
    }
}

/// A hold that was acknowledged from memory and lost is HOLD_NOT_FOUND for ever: its number never means another hold.
#[tokio::test(flavor = "multi_thread")]
async fn numbers_of_holds_that_may_be_lost_are_not_given_again() {
    for hold_ack_memory in [false, true] {
        let mut house = House::new();
        house.hold_ack_memory = hold_ack_memory;
        let (node, shard) = house.start(&Config::default()).await;
        let HoldId(first) = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        node.drain().await;
        drop((node, shard));
        let lane = LaneConfig { outbox_entries_max: 1_000, ..LaneConfig::default() };
        let (node, shard) = house.start(&Config { lane, ..Config::default() }).await;
        let HoldId(second) = held(shard.submit_and_wait(hold(2, "ben", 2), None).await);
        let lost_max = if hold_ack_memory { 1_000 } else { 0 };
        assert!(second > first + lost_max, "{first}, then {second}");
        node.drain().await;
        drop((node, shard));
        let (node, shard) = house.start(&Config::default()).await;
        assert!(
            shard.read_state(|state| state.hold(HoldId(second)).is_some()),
            "I12: a gap is replayed as it was"
        );
        let report = node.audit_performance(&shard.performance().id).await.expect("the journal is read");
        assert!(report.clean, "{report:?}");
        node.drain().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn holds_from_memory_are_numbered_above_the_first_number() {
    let mut house = House::new();
    house.hold_ack_memory = true;
    let shard = ShardConfig { first_number: 1_000_000_000, ..ShardConfig::default() };
    let (node, shard) = house.start(&Config { shard, ..Config::default() }).await;
    let HoldId(number) = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    assert!(number > 1_000_001_000, "{number}");
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restarted_node_goes_on_although_nobody_asks() {
    let mut house = House::new();
    house.limits.hold_ttl_ms = Millis(500);
    let (node, shard) = house.start(&Config::default()).await;
    held(shard.submit_and_wait(hold(1, "ann", 5), None).await);
    node.drain().await;
    drop((node, shard));

    let node = Node::start_for_tests(&Config::default(), house.open().await).await.expect("the node starts");
    let lapsed = || {
        let shard = node.directory.active_shard("carmen");
        shard.is_some_and(|shard| {
            shard.read_state(|state| state.seat_status(SeatIndex(5))) == Some(SeatStatus::Free)
        })
    };
    until("the hold of the run before lapses", lapsed).await;
    node.drain().await;
}
