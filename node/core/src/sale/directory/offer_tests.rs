//! Offers that the last owner of a performance has left behind.

use std::sync::Arc;

use earlybird_engine::{
    Action, BuyerId, Decision, Entry, HoldId, Millis, SeatIndex, State, Timestamp, decide, encode_entry,
    evolve,
};
use earlybird_persistence::{AppendBatch, JournalRow};

use crate::config::Config;
use crate::node::node_tests::{House, command, hold, until};
use crate::runtime::time::to_store;

/// The last owner was lost while the store did not answer. The store has taken the offer all the same, but ben was never told.
#[tokio::test(flavor = "multi_thread")]
async fn an_offer_that_lapsed_long_before_an_activation_begins_anew() {
    let house = House::new();
    let (node, _) = house.start(&Config::default()).await;
    let id = house.create(&*node.store, "tosca").await;
    let info = node.catalog.performance(&id).await.expect("the store answers").expect("it is there");

    // Two offers to ben: one has lapsed an hour ago, the other during the failover. Cleo is next for both seats.
    let mut state = State::new(Arc::clone(&info.layout), Arc::clone(&info.settings));
    let mut entries: Vec<Entry> = Vec::new();
    let now = node.clock.now();
    for (number, lapsed_ago) in [(1, Millis(3_600_000)), (2, Millis(1_000))] {
        let at = Timestamp(now.0 - info.settings.limits.offer_ttl_ms.0 - lapsed_ago.0);
        let seat = SeatIndex(u32::from(number));
        let join = |buyer| Action::JoinWaitlist { buyer: BuyerId::from(buyer), grade: None, seat };
        let held = HoldId(u64::from(number) * 2 - 1);
        let release = Action::ReleaseHold { buyer: BuyerId::from("ann"), hold: held };
        let commands = [
            hold(10 * number, "ann", seat.0),
            command(10 * number + 1, join("ben")),
            command(10 * number + 2, join("cleo")),
            command(10 * number + 3, release),
        ];
        for command in commands {
            let Ok(Decision::Commit(entry)) = decide(&state, at, &command) else {
                panic!("{command:?} is accepted")
            };
            evolve(&mut state, &entry, &mut Vec::new());
            entries.push(entry);
        }
    }
    let epoch = node.directory.epoch(info.bucket).expect("the node owns everything");
    let row = |entry: &Entry| JournalRow {
        performance: id.clone(),
        bucket: info.bucket,
        epoch,
        sequence: earlybird_persistence::Sequence(entry.sequence.0),
        at: to_store(entry.at),
        body: encode_entry(entry).into(),
    };
    let writer = node.cluster.incarnation();
    let batch = AppendBatch { writer, entries: entries.iter().map(row).collect(), ..AppendBatch::default() };
    node.store.append(&batch).await.expect("the last owner has written it");

    let shard = node.directory.get_shard(&id).await.expect("it is active");
    until("the one that ben has heard of is over", || {
        shard.read_state(|state| state.hold(HoldId(4)).is_none())
    })
    .await;
    let anew =
        shard.read_state(|state| state.hold(HoldId(2)).map(|hold| (hold.buyer.clone(), hold.deadline)));
    let (buyer, deadline) = anew.expect("the other is not over");
    assert!(buyer == BuyerId::from("ben") && deadline > shard.now(), "it has its time again: {deadline:?}");
    node.drain().await;
}
