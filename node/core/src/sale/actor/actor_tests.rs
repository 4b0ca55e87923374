//! What an actor remembers.

use earlybird_engine::Action;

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
        news: Vec::new(),
        queued_at: Instant::now(),
        span: Span::default(),
    };
    lane.push(ShardBatch { shard: Arc::clone(&shard), commands: vec![waiting], holds_accepted: 0 });
    let mut actor = ActorState::new(ShardActorArguments {
        shard,
        lane,
        hold_ack_memory: false,
        backlog: Arc::new(DueBacklog::new(1)),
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
    let (state, old) = change_beside_readers(shard.machine(), lock.write(), |copy| {
        let Ok(Decision::Commit(entry)) = decide(copy, shard.now(), &Action::CancelPerformance.into()) else {
            panic!("it is on sale")
        };
        evolve(copy, &entry, &mut Vec::new());
        assert_eq!(lock.try_read().map(|state| state.counts().held), Some(1));
        assert!(lock.try_write().is_none());
    });
    assert_eq!((state.counts().held, old.counts().held), (0, 1));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_sale_goes_on_from_the_copy() {
    let (node, shard) = House::new().start(&Config::default()).await;
    held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    let join = |number| Action::JoinWaitlist {
        buyer: format!("b{number}").as_str().into(),
        grade: None,
        seat: SeatIndex(1),
    };
    let joins = (0..=FEW_RECORDS_MAX).map(|number| shard.submit_and_wait(join(number).into(), None));
    assert!(futures::future::join_all(joins).await.iter().all(Result::is_ok));
    let pause = Action::PauseSale { reason: "".into(), holds_wait: true };
    for action in [pause, Action::ResumeSale, hold(2, "ben", 2).action, Action::CancelPerformance] {
        shard.submit_and_wait(action.into(), None).await.expect("it is accepted");
    }
    assert_eq!(shard.read_state(|state| (state.counts().held, state.counts().waiters)), (0, 0));
    assert!(node.audit_performance(&shard.performance().id).await.expect("it is audited").clean);
    node.drain().await;
}
