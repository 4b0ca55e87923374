//! The two witnesses of a crash. The crashed node's lease outlasts the test, so only they can end it.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{Bucket, Incarnation, LEASE_MAX, NewNode, NodeId, Renewal, Store};
use http::Request;
use tonic::body::Body;
use tower::ServiceExt as _;

use super::tests::Database;
use super::{Cluster, has_not_connected};
use crate::config::Config;
use crate::node::Node;
use crate::node::network_for_tests::PlainNetwork;
use crate::node::node_tests::{House, until};
use crate::runtime::clock::Clock;
use crate::sale::directory::ActivateError;
use crate::sale::reply::Unavailable;

/// See `PlainNetwork`.
const REFUSING: &str = "http://refusing.invalid";
const SILENT: &str = "http://silent.invalid";

/// A run that owns all free buckets and holds its lock until its store is closed.
async fn join(database: &Database, name: &str, address: &str) -> Arc<dyn Store> {
    let (store, id) = (database.open().await, NodeId::from(name));
    let node = NewNode { id: id.clone(), address: address.to_owned(), weight: 100 };
    let run = store.join(&node, LEASE_MAX).await.expect("it joins");
    store.renew(&id, run, LEASE_MAX).await.expect("it renews");
    store.claim_free(&id, run, &Bucket::all().collect::<Vec<_>>()).await.expect("it claims");
    store
}

async fn last_renewal(node: &Node, name: &str) -> Renewal {
    let last = node.store.renewals().await.expect("the store answers").last;
    last.into_iter().find(|renewal| renewal.node.as_str() == name).expect("it may have a lease")
}

/// Lets the node judge the present evidence, as if its own lock had never broken. Returns whether `name` is still live.
async fn survives(node: &Node, name: &str) -> bool {
    let mut renewals = node.store.renewals().await.expect("the store answers");
    renewals.unlocked.retain(|unlocked| unlocked != node.cluster.node());
    renewals.last.retain(|last| &last.node != node.cluster.node());
    *node.cluster.lock_broken_at.lock() = None;
    node.cluster.declare_crashes(&renewals).await;
    node.cluster.refresh_view().await.expect("the store answers");
    node.cluster.view().live_node(name).is_some()
}

async fn close_and_wait(store: &dyn Store, observer: &Node, name: &str) {
    store.close().await;
    let is_unlocked = async || {
        let renewals = observer.store.renewals().await.expect("the store answers");
        renewals.unlocked.contains(&name.into())
    };
    while !is_unlocked().await {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_witness_is_not_enough() {
    let Some(database) = Database::new().await else { return };
    let _locked = join(&database, "locked", REFUSING).await;
    let unlocked = join(&database, "unlocked", SILENT).await;
    let node = database.start("a").await;
    close_and_wait(&*unlocked, &node, "unlocked").await;
    assert!(survives(&node, "locked").await && survives(&node, "unlocked").await);
}

#[tokio::test(flavor = "multi_thread")]
async fn node_without_its_own_lock_trusts_no_other_lock() {
    let Some(database) = Database::new().await else { return };
    let _peer = join(&database, "b", REFUSING).await;
    let node = database.start("a").await;
    let mut after_restart = node.store.renewals().await.expect("the store answers");
    after_restart.unlocked = vec!["a".into(), "b".into()];
    node.cluster.declare_crashes(&after_restart).await;
    assert!(survives(&node, "b").await);
}

#[tokio::test]
async fn short_lease_is_prolonged_after_a_broken_connection() {
    let (house, clock) = (House::new(), Arc::new(Clock::unsynchronised()));
    let cluster =
        Cluster::join(&Config::default(), Arc::new(PlainNetwork), house.open().await, Arc::clone(&clock))
            .await;
    let cluster = cluster.expect("it joins");
    let lease = Duration::from_millis(1_200);
    let last = Renewal { node: "b".into(), incarnation: Incarnation(1), count: 1, lease_until_ms: 0, lease };
    let count_silent =
        || cluster.find_silent_nodes(vec![last.clone()], clock.uptime() + Duration::from_millis(1_300)).len();
    assert_eq!(count_silent(), 1);
    cluster.record_broken_lock();
    assert_eq!(count_silent(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn durable_performance_is_served_at_once_and_memory_after_the_lease() {
    let Some(database) = Database::new().await else { return };
    let crashing = join(&database, "b", REFUSING).await;
    let mut house = House::new();
    let durable = house.create(&*crashing, "durable").await;
    house.hold_ack_memory = true;
    let memory = house.create(&*crashing, "memory").await;
    let node = database.start("a").await;
    crashing.close().await;
    until("the buckets are taken over", || node.directory.buckets_owned() > 0).await;
    node.directory.get_shard(&durable).await.expect("it is served");
    let refused = node.directory.get_shard(&memory).await.err();
    assert_eq!(refused, Some(ActivateError::Unavailable(Unavailable::NotOwner)));

    node.store.declare_dead(&last_renewal(&node, "b").await).await.expect("its lease ends");
    node.cluster.refresh_view().await.expect("the store answers");
    node.directory.get_shard(&memory).await.expect("it is served");
}

#[tokio::test(flavor = "multi_thread")]
async fn call_to_a_frozen_node_ends_when_it_is_declared_dead() {
    let Some(database) = Database::new().await else { return };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = format!("http://{}", listener.local_addr().expect("an address"));
    let _frozen = join(&database, "b", &address).await;
    let node = database.start("a").await;
    let channel = node.cluster.peer_channel(&address).expect("an address");
    let lost = channel.lost();
    let call = tokio::spawn(channel.oneshot(Request::new(Body::empty())));
    let _connection = listener.accept().await.expect("the node connects");
    assert!(!lost.is_cancelled());

    node.store.declare_dead(&last_renewal(&node, "b").await).await.expect("the store answers");
    let error = call.await.expect("no panic").expect_err("nobody has answered");
    assert!(lost.is_cancelled() && !has_not_connected(&error), "the outcome is unknown: {error}");
}
