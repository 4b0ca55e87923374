//! Machines that disagree about the time of day, and a store whose clock is set. Nothing compares the machines' clocks: the store's
//! counts for holds, and none for leases.

use std::time::Duration;

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_proto::v1::Hold;
use jiff::Timestamp;

use super::{Cluster, PERFORMANCES, disperse, until_acknowledged};
use crate::chaos::eventually;
use crate::chaos::server::ChaosServer;
pub(super) use crate::faketime::library;

/// By how much each node's clock is ahead.
const AHEAD_S: [i64; 3] = [300, 0, -300];
/// Life of a hold: shorter than clocks are apart, longer than the test lasts.
const HOLD_TTL: Duration = Duration::from_secs(120);
/// Shifts every use of `clock_timestamp()` in a database by this table.
const MOVABLE_CLOCK: &str = "
    CREATE TABLE public.shift (ms bigint NOT NULL);
    INSERT INTO public.shift VALUES (0);
    CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE sql VOLATILE AS $$
        SELECT pg_catalog.clock_timestamp() + (SELECT ms FROM public.shift) * interval '1 millisecond'
    $$;
    DO $$ BEGIN
        EXECUTE format('ALTER DATABASE %I SET search_path = public, pg_catalog', current_database());
    END $$";

impl Cluster {
    /// Lets a test set the store's clock. The nodes must not have started yet.
    pub(super) async fn make_clock_movable(&self) {
        let postgres = TempPostgres::shared().expect("a server");
        postgres.execute(&self.url, MOVABLE_CLOCK).await.expect("the clock can be set");
    }

    pub(super) async fn set_clock_ahead(&self, ahead: Duration) {
        let postgres = TempPostgres::shared().expect("a server");
        let set = format!("UPDATE public.shift SET ms = {}", ahead.as_millis());
        postgres.execute(&self.url, &set).await.expect("it is set");
    }
}

/// By how much the node's clock is ahead of this process's, as the first line of its log shows.
fn ahead_s(server: &ChaosServer) -> i64 {
    let log = server.log();
    let first: Timestamp = log.split(' ').next().and_then(|time| time.parse().ok()).expect("a time");
    first.as_second() - Timestamp::now().as_second()
}

/// Sets the nodes' clocks apart.
pub(super) fn set_apart(cluster: Cluster, library: &str) -> Cluster {
    let mut ahead = AHEAD_S.iter();
    cluster.map(|site| {
        let offset = format!("{:+}s", ahead.next().expect("one for each node"));
        site.with_variable("LD_PRELOAD", library)
            .with_variable("FAKETIME", &offset)
            .with_variable("FAKETIME_DONT_FAKE_MONOTONIC", "1")
    })
}

/// The nodes believe in the times that they were given.
pub(super) fn assert_apart<'a>(servers: impl IntoIterator<Item = &'a ChaosServer>) {
    for (server, expected) in servers.into_iter().zip(AHEAD_S) {
        let ahead = ahead_s(server);
        assert!((ahead - expected).abs() < 60, "{ahead} s instead of {expected}");
    }
}

/// By how much a hold outlasts this moment, by this process's clock, which is the store's.
fn left_s(hold: &Hold) -> i64 {
    hold.expire_time.expect("it has a deadline").seconds - Timestamp::now().as_second()
}

#[tokio::test(flavor = "multi_thread")]
async fn clocks_five_minutes_apart_do_not_matter() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let Some(library) = library() else { return };
    let cluster = set_apart(Cluster::of(AHEAD_S.len()).await, library).manual();
    let mut servers = cluster.start_dealt().await;
    assert_apart(&servers);
    let crowds = cluster.crowds("", &[0, 1]);
    cluster.client(0).create("short", HOLD_TTL).await;
    let mut held = Vec::new();
    for owner in 0..AHEAD_S.len() {
        cluster.move_to(0, "short", owner).await.expect("it is brought there");
        let hold =
            cluster.client(owner).hold("short", "ann", &[owner as u32], HOLD_TTL).await.expect("a hold");
        assert!((100..=125).contains(&left_s(&hold)), "{} s by the clock of node {owner}", left_s(&hold));
        held.push(hold);
        for hold in &held {
            let shown = cluster.client(owner).get_hold(&hold.name, "ann").await.expect("it has not lapsed");
            assert_eq!(shown.expire_time, hold.expire_time, "at node {owner}");
        }
    }
    until_acknowledged(&crowds, 10).await;
    assert!(servers.iter_mut().all(ChaosServer::is_alive), "no lease is over");

    servers.remove(2).kill().await;
    cluster.recovers(&crowds).await;
    for hold in &held {
        let shown = cluster.client(0).get_hold(&hold.name, "ann").await.expect("it has not lapsed");
        assert_eq!(shown.expire_time, hold.expire_time, "at its next owner");
    }
    let done = disperse(crowds).await;
    servers.push(cluster.sites[2].start().await);
    cluster.judge(servers, done).await;
}

/// Nodes that were started before and after the step refused each other's calls for hours, and no performance could move.
#[tokio::test(flavor = "multi_thread")]
async fn a_step_of_the_stores_clock_parts_no_nodes() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let cluster = Cluster::of(2).await.manual();
    cluster.make_clock_movable().await;
    let mut servers = cluster.start_dealt().await;
    let (status, _) = servers.remove(1).terminate().await;
    assert!(status.success(), "it ends in order: {status}");
    cluster.set_clock_ahead(Duration::from_secs(3_600)).await;
    servers.push(cluster.sites[1].start().await);
    for to in [1, 0] {
        // The other node reads the store's clock every ten seconds.
        let moved = async || cluster.move_to(to, PERFORMANCES[0], to).await.ok();
        eventually("the performance is brought there", moved).await;
    }
    cluster.judge(servers, Vec::new()).await;
}
