//! On-sales whose nodes are killed, frozen, restarted or cut off.

use std::time::Duration;

use earlybird_persistence::testing::skips_postgres;
use earlybird_proto::Reason;

use super::RESTARTS;
use crate::chaos::cluster::burst::{MISSED, check_shared, kill_owner};
use crate::chaos::cluster::faults::{Fault, Victim};
use crate::chaos::cluster::network::{Others, skips_networks};
use crate::chaos::eventually;
use crate::chaos::house::reason;
use crate::chaos::proxy::Cut;

/// The ways in which a network is cut, and the performances that are sold meanwhile.
const WAYS: [(&str, Cut); 3] = [("both", Cut::Both), ("answers", Cut::Answers), ("requests", Cut::Requests)];

/// For how long a node stands still: much longer than its lease.
const FROZEN: Duration = Duration::from_secs(10);
/// How long a network is cut: longer than a lease.
const CUT: Duration = Duration::from_secs(5);

#[tokio::test(flavor = "multi_thread")]
async fn an_on_sale_outlives_its_nodes() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let mut victim = Victim::on_one_network().await;
    victim.start().await;
    check_shared(&mut victim, "killed", MISSED, kill_owner).await;
    check_shared(&mut victim, "frozen", FROZEN, async |sale| sale.replace(Fault::Freeze, FROZEN).await).await;
    check_shared(&mut victim, "restarted", RESTARTS, async |sale| {
        sale.begin(Fault::RollingRestart).await;
        // A node tells the routing by its own view, which may be late.
        let epoch = async || sale.cluster().routing(0, sale.sold).await.epoch;
        eventually("it was handed over", async || (epoch().await > sale.before.epoch).then_some(())).await;
    })
    .await;
    victim.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_on_sale_outlives_networks_between_nodes_that_are_cut() {
    if skips_postgres().expect("PostgreSQL may be left out") || skips_networks() {
        return;
    }
    let mut victim = Victim::on_networks().await;
    victim.start().await;
    for (name, cut) in WAYS {
        let fault = Fault::CutOff(Others::Nodes, cut);
        check_shared(&mut victim, name, CUT, async |sale| {
            sale.begin(fault).await;
            let asked = sale.cluster().client(sale.other());
            let lost = asked.seat_map(sale.sold).await.expect_err("its owner cannot be reached");
            assert_eq!(reason(&lost), Reason::OwnerLost);
            sale.last(CUT).await;
            sale.victim.end(fault, sale.owner).await;
            assert!(sale.victim.is_whole(), "nobody was taken for dead");
        })
        .await;
    }
    victim.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_on_sale_outlives_networks_to_the_database_that_are_cut() {
    if skips_postgres().expect("PostgreSQL may be left out") || skips_networks() {
        return;
    }
    let mut victim = Victim::on_networks().await;
    victim.start().await;
    for (name, cut) in WAYS {
        let fault = Fault::CutOff(Others::Database, cut);
        check_shared(&mut victim, name, CUT, async |sale| sale.replace(fault, CUT).await).await;
    }
    victim.stop().await;
}
