//! Two releases side by side, on the way to the new one and back.

use std::time::Duration;

use earlybird_persistence::testing::skips_postgres;
use earlybird_persistence::{self as store, Form, PerformanceId, Sequence};
use earlybird_proto::v1::admin_client::AdminClient;

use super::Cluster;
use super::burst::check_shared;
use super::faults::Victim;
use crate::chaos::eventually;
use crate::chaos::house::{connect, request_id};
use crate::chaos::server::Release;
use crate::chaos::terms::rename;

/// About how long nine restarts take.
const UPGRADES: Duration = Duration::from_secs(35);
/// Definite answers that buyers are given in the new form.
const ANSWERS_AFTER: u64 = 200;

impl Victim {
    /// Restarts these nodes, one after the other, as other releases.
    async fn change_releases(&mut self, changes: [(usize, Release); 3]) {
        for (node, release) in changes {
            self.cluster.sites[node].release = release;
            self.restart(node).await;
            println!("node {node} is {release:?}");
        }
    }
}

impl Cluster {
    /// The form that has begun.
    pub(super) async fn form(&self) -> Form {
        let store = store::open(&self.url).await.expect("the store opens");
        let form = store.view().await.expect("the view").form;
        store.close().await;
        form
    }

    /// The form of each entry of a performance.
    async fn forms_of(&self, performance: &str) -> Vec<u8> {
        let store = store::open(&self.url).await.expect("the store opens");
        let rows = store.journal(&PerformanceId::from(performance), Sequence::NONE, 100_000).await;
        store.close().await;
        rows.expect("the journal").iter().map(|row| row.body[0]).collect()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_on_sale_outlives_an_upgrade_and_the_way_back() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let mut victim = Victim::on_one_network().await;
    victim.cluster.sites.iter_mut().for_each(|site| site.release = Release::Old);
    victim.start().await;
    let old = victim.cluster.form().await;
    check_shared(&mut victim, "upgraded", UPGRADES, async |sale| {
        // While one node is held, or old, there is a way back.
        sale.victim.change_releases([(0, Release::Held(old)), (1, Release::New), (2, Release::New)]).await;
        sale.victim.change_releases([2, 1, 0].map(|node| (node, Release::Old))).await;
        assert_eq!(sale.cluster().form().await, old);
        sale.victim.change_releases([0, 1, 2].map(|node| (node, Release::New))).await;
        let begun = async || (sale.cluster().form().await == Form::NEWEST).then_some(());
        eventually("the new form begins", begun).await;
        sale.answered(ANSWERS_AFTER).await;
    })
    .await;
    // Buyers write nothing more if the house was sold out before the new form began.
    let admin = AdminClient::new(connect(&victim.cluster.sites[0].endpoint()));
    let newest = Some(&Form::NEWEST.0);
    let forms = eventually("a change is written in the new form", async || {
        admin.clone().update_performance(rename("performances/upgraded", &request_id())).await.ok()?;
        Some(victim.cluster.forms_of("upgraded").await).filter(|forms| forms.last() == newest)
    })
    .await;
    assert!(forms.is_sorted() && forms.first() < newest, "{forms:?}");

    // There is no way back any more, and who tries is told so.
    victim.servers[0].take().expect("it runs").terminate().await;
    for release in [Release::Old, Release::Held(old)] {
        victim.cluster.sites[0].release = release;
        let (status, said) = victim.cluster.sites[0].start_in_vain().await;
        assert!(
            !status.success() && said.lines().last().is_some_and(|line| line.contains("newer")),
            "{said}"
        );
    }
    victim.stop().await;
}
