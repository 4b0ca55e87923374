use futures::future::join_all;

use super::*;
use crate::node::house_for_tests::House;

/// The calls run on one thread, so they join the queue in the order of the list.
#[tokio::test]
async fn calls_that_can_wait_let_the_others_pass() {
    let house = House::new();
    let (queue, passed) =
        (RateQueue::new("undo".into(), 500, house.open().await), parking_lot::Mutex::new(String::new()));
    let call = async |name: char| {
        queue.wait_for_turn(name.is_lowercase()).await;
        passed.lock().push(name);
    };
    join_all("abcdXYZ".chars().map(call)).await;
    assert_eq!(passed.into_inner(), "aXYZbcd");
}

#[tokio::test]
async fn a_node_waits_for_the_time_that_another_has_reserved() {
    let house = House::new();
    let store = house.open().await;
    store.reserve_provider_time("create", 3_600_000, WAIT_MS_MAX).await.unwrap();
    let queue = RateQueue::new("create".into(), 25, store);
    let turns = queue.reserve_turns(Instant::now()).await;
    assert!(turns.next_at > Instant::now() + Duration::from_secs(2));
    assert_eq!(turns.ends_at - turns.next_at, Duration::from_millis(40));
}
