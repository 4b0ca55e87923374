//! Waiting rooms on a real node.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{BuyerId, PerformanceId};
use earlybird_proto::v1::entrant::State;
use earlybird_proto::{time, v1};

use super::{WaitingRoomError, bucket_of_room};
use crate::config::Config;
use crate::node::Node;
use crate::node::house_for_tests::{House, held, hold};
use crate::sale::entrant_erasure::EntrantMemory as _;
use crate::sale::reply::Unavailable;
use crate::sale::shard::Shard;

const ROOM: &str = "tour";

fn house() -> House {
    let mut house = House::new();
    house.waiting_room = Some(ROOM);
    house
}

fn carmen() -> PerformanceId {
    "carmen".into()
}

async fn start(house: &House) -> (Arc<Node>, Arc<Shard>) {
    let (node, shard) = house.start(&Config::default()).await;
    let settings = v1::WaitingRoom { tick: Some(time::duration(10)), ..Default::default() };
    node.waiting_rooms.create_room(ROOM, settings).await.unwrap();
    node.store.join_waiting_room(&ROOM.into(), &carmen(), "").await.unwrap();
    (node, shard)
}

async fn enter(node: &Node, buyers: &[&str], rejoin: bool) -> Vec<(u32, State)> {
    let buyers = buyers.iter().copied().map(BuyerId::from).collect();
    let entrants = node.waiting_rooms.enter(ROOM, buyers, rejoin, None).await.unwrap();
    entrants.iter().map(|entrant| (entrant.number, entrant.state())).collect()
}

async fn wait_for_admission(node: &Node, buyer: &str) {
    let poll = async {
        while node.waiting_rooms.take_turn(ROOM, buyer.into(), carmen()).await.unwrap().state()
            != State::Admitted
        {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(20), poll).await.expect("the buyer is admitted");
}

#[tokio::test(flavor = "multi_thread")]
async fn numbers_and_turns_survive_a_restart() {
    let house = house();
    let (node, shard) = start(&house).await;
    let waiting = |number| (number, State::Waiting);
    assert_eq!(enter(&node, &["ann", "bob", "ann", "cem"], false).await, [1, 2, 1, 3].map(waiting));
    wait_for_admission(&node, "bob").await;
    node.waiting_rooms.leave(ROOM, "cem".into()).await.unwrap();
    node.drain().await;
    drop((node, shard));

    let (node, shard) = start(&house).await;
    let entrants = enter(&node, &["ann", "bob", "cem", "dan"], false).await;
    assert_eq!(entrants, [waiting(1), (2, State::Admitted), (3, State::Over), waiting(4)]);
    held(shard.submit_and_wait(hold(1, "bob", 1), None).await);
    assert!(shard.submit_and_wait(hold(2, "ann", 2), None).await.is_err());
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_rejoins_only_after_the_admission_has_ended() {
    let house = house();
    let (node, _) = start(&house).await;
    node.waiting_rooms.admit_buyer(ROOM, "ann".into(), carmen()).await.unwrap();
    assert_eq!(enter(&node, &["ann"], true).await, [(1, State::Admitted)]);
    node.clock.advance(Duration::from_secs(601));
    assert_eq!(enter(&node, &["ann"], false).await, [(1, State::Over)]);
    assert_eq!(enter(&node, &["ann", "ann"], true).await, [(2, State::Waiting); 2]);
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_erased_buyer_is_unknown_and_the_number_stays_unused() {
    let house = house();
    let (node, _) = start(&house).await;
    enter(&node, &["ann"], false).await;
    node.waiting_rooms.forget_entrant(&"ann".into()).await.unwrap();
    assert_eq!(node.waiting_rooms.leave(ROOM, "ann".into()).await, Err(WaitingRoomError::EntrantNotFound));
    assert_eq!(enter(&node, &["bob"], false).await, [(2, State::Waiting)]);
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_room_answers_no_call_during_a_handoff() {
    let house = house();
    let (node, _) = start(&house).await;
    enter(&node, &["ann"], false).await;
    let bucket = bucket_of_room(ROOM);
    let _moving = node.directory.begin_bucket_move(bucket).unwrap();
    let not_owner = Some(WaitingRoomError::Unavailable(Unavailable::NotOwner));
    assert_eq!(node.waiting_rooms.get_status(ROOM).await.err(), not_owner);
    assert_eq!(node.waiting_rooms.leave(ROOM, "ann".into()).await.err(), not_owner);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_room_is_deleted_a_week_after_its_sale() {
    const DAY: Duration = Duration::from_secs(24 * 3_600);
    let mut house = house();
    let store = house.open().await;
    house.closes_at.0 = store.now().await.unwrap().0 + 3_600_000;
    store.close().await;
    drop(store);
    let (node, _) = start(&house).await;
    enter(&node, &["ann"], false).await;
    assert!(matches!(node.waiting_rooms.delete_room(ROOM).await, Err(WaitingRoomError::InUse { .. })));
    for (span, is_kept) in [(7 * DAY, true), (DAY, false)] {
        node.clock.advance(span);
        node.waiting_rooms.delete_expired_rooms().await.unwrap();
        assert_eq!(node.waiting_rooms.get_room(ROOM).await.is_ok(), is_kept);
    }
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_room_that_is_created_again_has_an_empty_queue() {
    let house = House::new();
    let (node, _) = start(&house).await;
    enter(&node, &["ann"], false).await;
    node.waiting_rooms.delete_room(ROOM).await.unwrap();
    assert_eq!(node.waiting_rooms.get_status(ROOM).await.err(), Some(WaitingRoomError::NotFound));
    node.waiting_rooms.create_room(ROOM, v1::WaitingRoom::default()).await.unwrap();
    assert_eq!(enter(&node, &["bob"], false).await, [(1, State::Waiting)]);
    node.drain().await;
}
