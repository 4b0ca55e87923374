//! An upgrade to a new format in the middle of an on-sale.
//!
//! `make test-upgrade` runs these tests with the nodes of an older release. In `make test`, today's nodes play them.

use std::time::{Duration, Instant};

use earlybird_persistence::testing::skips_postgres;
use tokio::net::TcpStream;

use super::burst::{OnSale, check_shared};
use super::faults::Victim;
use crate::chaos::eventually;
use crate::chaos::server::{ChaosServer, Release};

/// About how long the upgrade takes.
const UPGRADE: Duration = Duration::from_secs(15);
/// Definite answers that buyers get in each stage.
const ANSWERS: u64 = 100;

fn has_old_program() -> bool {
    std::env::var_os("EARLYBIRD_OLD_PROGRAM").is_some()
}

async fn start_older_cluster() -> Victim {
    let mut victim = Victim::on_one_network().await;
    if has_old_program() {
        victim.cluster.sites.iter_mut().for_each(|site| site.release = Release::Old);
    }
    victim.start().await;
    if !has_old_program() {
        // A running node never reads the format again.
        victim.run_in_database("DELETE FROM earlybird_schema WHERE version > 18").await;
    }
    victim
}

impl OnSale<'_> {
    async fn stop_node(&mut self, node: usize) {
        let (status, _) = self.victim.servers[node].take().expect("it runs").terminate().await;
        assert!(status.success(), "it ends in order: {status}");
    }

    fn spawn_new_node(&mut self, node: usize) -> ChaosServer {
        let site = &mut self.victim.cluster.sites[node];
        site.release = Release::New;
        site.begin_start("")
    }

    /// Replaces nodes 0 and 1. The new ones wait, and node 2 goes on selling.
    async fn replace_all_but_the_last(&mut self) {
        for node in [0, 1] {
            self.stop_node(node).await;
            let new = self.spawn_new_node(node);
            let is_waiting = async || new.log().contains("waiting to upgrade the database").then_some(());
            eventually("the new node says that it waits", is_waiting).await;
            assert_eq!((new.get("/healthz").await.0, new.get("/readyz").await.0), (200, 503));
            let connected = TcpStream::connect(self.cluster().sites[node].grpc()).await;
            assert!(connected.is_err(), "clients are sent on to another node");
            self.victim.servers[node] = Some(new);
        }
        self.answered(ANSWERS).await;
    }

    /// Prints how long it was from `stopped` until a new node has taken a hold.
    async fn see_new_nodes_serve(&mut self, stopped: Instant) {
        for node in [0, 1] {
            let server = self.victim.servers[node].as_mut().expect("it runs");
            self.victim.cluster.sites[node].wait_until_ready(server).await;
        }
        let client = self.cluster().client(0);
        let hold = async || client.hold(super::PERFORMANCES[0], "ann", &[0], UPGRADE).await.ok();
        eventually("a new node takes a hold", hold).await;
        println!("the pause took {:?}", stopped.elapsed());
    }

    async fn start_last_node(&mut self) {
        let mut new = self.spawn_new_node(2);
        self.cluster().sites[2].wait_until_ready(&mut new).await;
        self.victim.servers[2] = Some(new);
        self.answered(ANSWERS).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_on_sale_outlives_an_upgrade() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let mut victim = start_older_cluster().await;
    check_shared(&mut victim, "upgraded", UPGRADE, async |sale| {
        sale.replace_all_but_the_last().await;
        let stopped = Instant::now();
        sale.stop_node(2).await;
        sale.see_new_nodes_serve(stopped).await;
        sale.victim.allow_outage(stopped.elapsed());
        sale.start_last_node().await;
    })
    .await;
    if has_old_program() {
        victim.servers[0].take().expect("it runs").terminate().await;
        victim.cluster.sites[0].release = Release::Old;
        let (status, said) = victim.cluster.sites[0].start_in_vain().await;
        assert!(
            !status.success() && said.lines().last().is_some_and(|line| line.contains("newer")),
            "{said}"
        );
    }
    victim.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_older_node_that_wakes_after_the_upgrade_exits() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let mut victim = start_older_cluster().await;
    check_shared(&mut victim, "upgraded", UPGRADE, async |sale| {
        sale.replace_all_but_the_last().await;
        let mut frozen = sale.victim.servers[2].take().expect("it runs");
        frozen.freeze();
        let stopped = Instant::now();
        sale.see_new_nodes_serve(stopped).await;
        sale.victim.allow_outage(stopped.elapsed());
        frozen.thaw();
        assert!(!frozen.ended().await.success());
        assert!(frozen.log().contains("this run of the node is over"), "it says why");
        sale.start_last_node().await;
    })
    .await;
    victim.stop().await;
}
