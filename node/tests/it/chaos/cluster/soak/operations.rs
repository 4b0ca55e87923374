//! On-sales that meet a failing database, operators and wrong clocks.

use std::time::Duration;

use earlybird_persistence::testing::skips_postgres;
use earlybird_proto::v1::{PlanRebalanceRequest, UndrainNodeRequest};

use super::RESTARTS;
use crate::chaos::cluster::Cluster;
use crate::chaos::cluster::burst::{HOLD_TTL, MISSED, check, check_shared, kill_owner};
use crate::chaos::cluster::clocks;
use crate::chaos::cluster::faults::{Fault, Victim};
use crate::chaos::cluster::moves::finished;
use crate::chaos::eventually;

/// How often connections to the database are cut, and definite answers in between.
const CUTS: u64 = 5;
const ANSWERS_BETWEEN_CUTS: u64 = 500;
/// About how long a rebalance takes.
const REBALANCE: Duration = Duration::from_secs(8);
/// Performances from which one is chosen that a rebalance moves.
const CANDIDATES: usize = 6;

#[tokio::test(flavor = "multi_thread")]
async fn an_on_sale_outlives_its_database() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let mut victim = Victim::on_one_network().await;
    victim.start().await;
    check_shared(&mut victim, "crashed", RESTARTS, async |sale| {
        sale.begin(Fault::DatabaseCrash).await;
        println!("the database was away for {:?}", sale.began.elapsed());
    })
    .await;
    check_shared(&mut victim, "cut", Duration::ZERO, async |sale| {
        for _ in 0..CUTS {
            let cut = async || Some(sale.victim.cut_connections().await).filter(|cut| *cut > 0);
            println!("{} connections cut", eventually("there are some to cut", cut).await);
            sale.answered(ANSWERS_BETWEEN_CUTS).await;
        }
    })
    .await;
    assert!(victim.is_whole(), "no node ended for it");
    victim.stop().await;
}

/// A new performance that a rebalance is about to move.
async fn about_to_move(cluster: &Cluster) -> String {
    let plan = cluster.operator(0).plan_rebalance(PlanRebalanceRequest::default()).await;
    let moves = plan.expect("a plan").into_inner().moves;
    for number in 0..CANDIDATES {
        let name = format!("rebalanced-{number}");
        cluster.client(0).create(&name, HOLD_TTL).await;
        let bucket = cluster.routing(0, &name).await.bucket;
        if moves.iter().any(|planned| planned.bucket == bucket) {
            return name;
        }
    }
    panic!("two thirds of the buckets are to be moved, and none of {CANDIDATES} is among them")
}

#[tokio::test(flavor = "multi_thread")]
async fn an_on_sale_outlives_its_operators() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let mut victim = Victim::on_one_network().await.with(Cluster::manual);
    victim.start_uneven().await;
    let sold = about_to_move(&victim.cluster).await;
    check(&mut victim, &sold, REBALANCE, async |sale| {
        let mut moved = 0;
        // Moves that fail, where the machine is too busy to make them in time, are tried again by the next rebalance.
        eventually("nothing is left to move", async || {
            let begun = sale.cluster().begin_rebalance(sale.other(), 4).await.ok()?;
            let summary = finished(begun).await;
            moved += summary.moved;
            (summary.failed == 0).then_some(())
        })
        .await;
        println!("{moved} moved in {:?}", sale.began.elapsed());
        assert!(moved > 500, "two thirds of the buckets were elsewhere");
        sale.until_elsewhere().await;
    })
    .await;

    for name in ["nodes/node-1", "nodes/node-2"] {
        victim.cluster.drain(name).await.expect("others take what it has");
        let undrain = UndrainNodeRequest { name: name.to_owned() };
        victim.cluster.operator(0).undrain_node(undrain).await.expect("it is there");
    }
    victim.cluster.client(0).create("contested", HOLD_TTL).await;
    check(&mut victim, "contested", REBALANCE, async |sale| {
        let (_, begun) = sale.cluster().rebalance_twice().await;
        sale.cluster().move_both_ways(&[sale.sold]).await;
        let summary = finished(begun).await;
        println!("{} moved, {} failed, in {:?}", summary.moved, summary.failed, sale.began.elapsed());
        assert!(summary.moved > 100, "buckets were elsewhere");
        let after = sale.cluster().routing(0, sale.sold).await;
        assert!(after.epoch > sale.before.epoch, "it was moved");
    })
    .await;
    assert!(victim.is_whole(), "no node ended for it");
    victim.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_on_sale_outlives_a_node_where_clocks_are_five_minutes_apart() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let Some(library) = clocks::library() else { return };
    let mut victim = Victim::on_one_network().await.with(|cluster| clocks::set_apart(cluster, library));
    victim.start().await;
    clocks::assert_apart(victim.servers.iter().flatten());
    check_shared(&mut victim, "apart", MISSED, kill_owner).await;
    victim.stop().await;
}
