//! What an actor remembers.

use earlybird_engine::Form;

use super::*;
use crate::config::{Config, LaneConfig};
use crate::node::node_tests::{House, held, hold};

/// The audit excused a mass lapse that was late because of the node.
#[tokio::test(flavor = "multi_thread")]
async fn a_full_lane_is_no_outage_of_the_store() {
    let (node, shard) = House::new().start(&Config::default()).await;
    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    // Nobody commits what is in this lane, and it has no room for an expiry.
    let lane = Arc::new(Lane::new(LaneConfig { outbox_entries_max: 1, ..LaneConfig::default() }));
    let waiting = DecidedCommand {
        row: None,
        projection: None,
        reply: None,
        news: smallvec::SmallVec::new(),
        queued_at: Instant::now(),
        span: Span::default(),
    };
    lane.push(ShardBatch { shard: Arc::clone(&shard), commands: vec![waiting], holds_accepted: 0 });
    let mut actor = ActorState::new(ShardActorArguments {
        shard,
        lane,
        hold_ack_memory: false,
        journal_form: Arc::new(JournalForm::new(Form::NEWEST)),
        snapshots: mpsc::channel(1).0,
        rest: Sequence(0),
    });
    node.clock.advance(Duration::from_secs(3_600));
    actor.expire_due_holds();
    assert_eq!((actor.due_holds.len(), actor.store_away_since), (1, None));
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cancellation_keeps_no_reader_waiting() {
    let (node, shard) = House::new().start(&Config::default()).await;
    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let lock = parking_lot::RwLock::new(shard.state.write().fork());
    node.drain().await;
    let (state, old) = change_beside_readers(lock.write(), |copy| {
        let Ok(Decision::Commit(entry)) = decide(copy, shard.now(), &Action::CancelPerformance.into()) else {
            panic!("it is on sale")
        };
        evolve(copy, &entry, &mut Vec::new());
        assert_eq!(lock.try_read().map(|state| state.counts().held), Some(1));
        assert!(lock.try_write().is_none());
    });
    assert_eq!((state.counts().held, old.counts().held), (0, 1));
}
