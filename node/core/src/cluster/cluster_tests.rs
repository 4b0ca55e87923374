//! Nodes that come and go, some on one PostgreSQL whose clock is set.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_persistence::{Bucket, Epoch, Renewal, Store};
use earlybird_proto::cluster::HandOverRequest;
use earlybird_proto::cluster::peer_server::Peer as _;
use tonic::Request;

use super::peer_service::PeerService;
use crate::config::{ClusterConfig, Config, NodeConfig};
use crate::node::Node;
use crate::node::node_tests::{House, until};
use crate::sale::ownership::View;

/// Half a lease must be enough to reconnect, also on a busy machine.
const LEASE: Duration = Duration::from_secs(3);

/// Every use of `clock_timestamp()` in a database is shifted by this table.
const MOVABLE_CLOCK: &str = "
    CREATE TABLE shift (ms bigint NOT NULL);
    INSERT INTO shift VALUES (0);
    CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE sql VOLATILE AS
        'SELECT pg_catalog.clock_timestamp() + (SELECT ms FROM public.shift) * interval ''1 millisecond''';
    DO $$ BEGIN
        EXECUTE format('ALTER DATABASE %I SET search_path = public, pg_catalog', current_database());
    END $$";

/// Makes the table of nodes read-only.
const REFUSE_RENEWALS: &str = "
    CREATE OR REPLACE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS
        'BEGIN RAISE EXCEPTION ''read-only'' USING ERRCODE = ''25006''; END';
    CREATE TRIGGER refuse BEFORE UPDATE ON node EXECUTE FUNCTION refuse()";

pub(super) struct Database {
    pub(super) postgres: &'static TempPostgres,
    pub(super) url: String,
}

impl Database {
    /// None where tests go without PostgreSQL.
    pub(super) async fn new() -> Option<Self> {
        if skips_postgres().expect("PostgreSQL may be left out") {
            return None;
        }
        let postgres = TempPostgres::shared().expect("a server");
        let url = postgres.new_database().await.expect("a database");
        let database = Self { postgres, url };
        database.run(MOVABLE_CLOCK).await;
        Some(database)
    }

    async fn run(&self, statements: &str) {
        self.postgres.execute(&self.url, statements).await.expect("it runs");
    }

    /// Sets the clock this much ahead of the right time.
    async fn set_clock(&self, ahead: i64) {
        self.run(&format!("UPDATE shift SET ms = {ahead} * 1000")).await;
    }

    pub(super) async fn open(&self) -> Arc<dyn Store> {
        earlybird_persistence::open(&self.url).await.expect("the store opens")
    }

    /// A node that others do not reach, so each owns what it claims.
    pub(super) async fn start(&self, name: &str) -> Arc<Node> {
        let cluster = ClusterConfig {
            address: format!("http://{name}.invalid"),
            lease: LEASE,
            ..ClusterConfig::default()
        };
        let config = Config { node: NodeConfig { id: name.into() }, cluster, ..Config::default() };
        Node::start_for_tests(&config, self.open().await).await.expect("the node starts")
    }
}

fn have_ended(nodes: &[Arc<Node>]) -> usize {
    nodes.iter().filter(|node| node.cluster.run_ended().is_cancelled()).count()
}

/// Waits until each of the nodes has renewed its lease so often, or one of them has ended.
async fn until_renewed(store: &dyn Store, nodes: &[Arc<Node>], times: u32) {
    let mut renewed: HashMap<String, (Option<Renewal>, u32)> = HashMap::new();
    while have_ended(nodes) == 0 {
        for renewal in store.renewals().await.expect("the store answers").last {
            let (last, count) = renewed.entry(renewal.node.to_string()).or_default();
            *count += u32::from(last.as_ref() != Some(&renewal));
            *last = Some(renewal);
        }
        if renewed.values().filter(|(_, count)| *count > times).count() == nodes.len() {
            return;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn no_step_of_the_stores_clock_decides_who_lives() {
    let Some(database) = Database::new().await else { return };
    let mut nodes = Vec::new();
    for name in ["a", "b", "c"] {
        nodes.push(database.start(name).await);
    }
    let store = database.open().await;
    let everything = Bucket::all().count();
    assert_eq!(nodes[0].directory.buckets_owned(), everything, "the first has claimed all");
    // Within the span of two leases all would have been declared dead.
    for ahead_s in [5, 3_600, -3_600] {
        database.set_clock(ahead_s).await;
        until_renewed(&*store, &nodes, 8).await;
        assert_eq!(have_ended(&nodes), 0, "the clock is {ahead_s} s ahead");
    }

    // What a dead node owned is taken over, although its lease ends in an hour by the clock.
    drop(nodes.remove(0));
    database.set_clock(-7_200).await;
    let owned = || nodes.iter().map(|node| node.directory.buckets_owned()).sum::<usize>();
    until("the others have taken over", || owned() == everything).await;
    assert_eq!(have_ended(&nodes), 0);
}

/// A standby before its promotion, or a full disk, takes no renewals. When it does again, the first node to renew must not declare
/// the others dead.
#[tokio::test(flavor = "multi_thread")]
async fn a_store_that_can_only_be_read_ends_nobody() {
    let Some(database) = Database::new().await else { return };
    let mut nodes = Vec::new();
    for name in ["a", "b", "c"] {
        nodes.push(database.start(name).await);
    }
    let store = database.open().await;
    until_renewed(&*store, &nodes, 2).await;
    for _ in 0..3 {
        database.run(REFUSE_RENEWALS).await;
        let is_silent = |node: &Arc<Node>| node.cluster.store_contact().silence() > 2 * LEASE;
        until("nobody has renewed for two leases", || nodes.iter().all(is_silent)).await;
        database.run("DROP TRIGGER refuse ON node").await;
        until_renewed(&*store, &nodes, 8).await;
        assert_eq!(have_ended(&nodes), 0);
    }
}

/// The node that has asked for the moves counts those that failed by their reason.
#[tokio::test(flavor = "multi_thread")]
async fn a_refused_move_has_the_same_reason_for_each_bucket() {
    let (node, _) = House::new().start(&Config::default()).await;
    let peer =
        PeerService::new(Arc::clone(&node.cluster), Arc::clone(&node.directory), node.waiting_rooms.clone());
    let mut reasons = Vec::new();
    for number in [1, 2] {
        let bucket = Bucket::new(number).expect("a bucket");
        node.directory.drop_buckets(&[(bucket, Epoch(u64::MAX))]);
        let request = HandOverRequest { bucket: number.into(), to: "b".into() };
        let refused = peer.hand_over(Request::new(request)).await.expect_err("another node owns it");
        reasons.push(refused.message().to_owned());
    }
    assert_eq!(reasons[0], reasons[1]);
    node.drain().await;
}

/// Callers were sent back to the old owner, and waited for the next view.
#[tokio::test(flavor = "multi_thread")]
async fn a_view_that_is_read_during_a_handoff_does_not_undo_it() {
    let (node, shard) = House::new().start(&Config::default()).await;
    let (cluster, bucket) = (&node.cluster, shard.performance().bucket);
    let no_other_refresh = cluster.refresh_lock.lock().await;
    let known_epoch = || cluster.view().owner(bucket).map(|owner| owner.epoch);
    let before = cluster.view();
    let read = Arc::new(View::new(cluster.store.view().await.expect("the store answers")));
    let next = Epoch(shard.epoch().0 + 1);
    cluster.record_owner(bucket, cluster.node(), next);
    cluster.publish_view(Arc::clone(&read), &before);
    assert_eq!(known_epoch(), Some(next));
    // One that is read later counts as it is: a failover of the database may have lost the handoff.
    cluster.publish_view(read, &cluster.view());
    assert_eq!(known_epoch(), Some(shard.epoch()));
    drop(no_other_refresh);
    node.drain().await;
}
