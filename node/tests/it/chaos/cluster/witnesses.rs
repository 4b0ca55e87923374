//! Crashes are noticed at once, and nothing else is taken for one. All nodes reach the database through PgBouncer.

use std::fs::File;
use std::io::Write as _;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use earlybird_persistence::testing::{TempPgBouncer, TempPostgres, skips_postgres};
use earlybird_proto::Reason;

use super::{Cluster, disperse, until_acknowledged};
use crate::chaos::server::{ChaosServer, Site};

/// Without the second setting, PgBouncer lets clients wait for 15 seconds after a restart of the server.
const POOL: &str = "default_pool_size = 60\nmax_client_conn = 200\nserver_login_retry = 1";
const SHORT_LEASE: &str = "1200ms";
/// How long the buyers buy between two restarts, on a saturated machine.
const ROUND: Duration = Duration::from_secs(60);

async fn behind(pooler: &TempPgBouncer, postgres: &TempPostgres) -> Cluster {
    let url = postgres.new_database().await.expect("a database");
    let detour = pooler.detour(&url).expect("an address");
    Cluster::at(url, (0..3).map(|_| Site::on(detour.as_str())).collect())
}

async fn start_database() -> Option<(TempPostgres, TempPgBouncer)> {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return None;
    }
    let postgres = TempPostgres::start_new().expect("a server");
    let pooler = TempPgBouncer::start(&postgres, POOL).await.expect("a pooler")?;
    Some((postgres, pooler))
}

async fn restart(round: u64, postgres: &TempPostgres, pooler: &mut TempPgBouncer) {
    match round % 3 {
        0 => pooler.restart().await.expect("the pooler starts again"),
        1 => tokio::task::block_in_place(|| postgres.stop()),
        _ => tokio::task::block_in_place(|| postgres.crash()),
    }
    tokio::task::block_in_place(|| postgres.start()).expect("the server runs");
}

#[tokio::test(flavor = "multi_thread")]
async fn restarts_end_no_node_and_a_killed_node_is_replaced_before_its_lease_ends() {
    let Some((postgres, mut pooler)) = start_database().await else { return };
    let cluster = behind(&pooler, &postgres).await.manual();
    let mut servers = cluster.start_dealt().await;
    let crowds = cluster.crowds("", &[0, 2]);
    for round in 0..2 {
        restart(round, &postgres, &mut pooler).await;
        cluster.recovers(&crowds).await;
    }
    assert!(servers.iter_mut().all(ChaosServer::is_alive));

    // This run's lease outlasts the test.
    servers.remove(1).terminate().await;
    let mut cluster = cluster;
    let site = cluster.sites.remove(1).with("CLUSTER__LEASE", "10m");
    let killed = site.start().await;
    cluster.sites.insert(1, site);
    cluster.move_to(1, "carmen", 1).await.expect("it is brought there");
    killed.kill().await;
    cluster.recovers(&crowds).await;
    assert!(servers.iter().any(|server| server.log().contains("the node has crashed")));
    let done = disperse(crowds).await;
    servers.insert(1, cluster.sites[1].start().await);
    cluster.judge(servers, done).await;
}

/// Keeps every core busy, and the disk of `folder` too, until the result is dropped.
fn saturate(folder: &Path) -> Arc<()> {
    let wanted = Arc::new(());
    for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
        let wanted = Arc::downgrade(&wanted);
        std::thread::spawn(move || while std::hint::black_box(&wanted).strong_count() > 0 {});
    }
    for writer in 0..2 {
        let (wanted, path, block) =
            (Arc::downgrade(&wanted), folder.join(format!("load-{writer}")), vec![7; 1 << 20]);
        std::thread::spawn(move || {
            while let (1.., Ok(mut file)) = (wanted.strong_count(), File::create(&path)) {
                (0..256)
                    .try_for_each(|_| file.write_all(&block))
                    .and_then(|()| file.sync_all())
                    .expect("room");
            }
        });
    }
    wanted
}

/// Run by `make soak-failover`. One cluster has the default lease, and one the short lease.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "it saturates the machine for EARLYBIRD_CHAOS_MINUTES"]
async fn saturated_machine_causes_no_failover() {
    let minutes = std::env::var("EARLYBIRD_CHAOS_MINUTES").map_or(30, |text| text.parse().expect("a number"));
    let Some((postgres, mut pooler)) = start_database().await else { return };
    let usual = behind(&pooler, &postgres).await;
    let short = behind(&pooler, &postgres).await.with("CLUSTER__LEASE", SHORT_LEASE);
    let clusters = [("the default lease", usual), (SHORT_LEASE, short)];
    let mut servers = [clusters[0].1.start().await, clusters[1].1.start().await];
    let (mut failovers, mut refusals, mut changes, mut round) = ([0; 2], [0; 2], [0; 2], 0);
    let _load = saturate(postgres.directory());
    let began = Instant::now();
    while began.elapsed() < Duration::from_secs(60 * minutes) {
        let (run, mut crowds) = (format!("-{round}"), Vec::new());
        for (_, cluster) in &clusters {
            cluster.sell(&run).await;
            crowds.push(cluster.crowds(&run, &[0, 1, 2]));
        }
        tokio::time::sleep(ROUND).await;
        let mut acknowledged = Vec::new();
        for (index, crowds) in crowds.into_iter().enumerate() {
            let done = disperse(crowds).await;
            refusals[index] += done.iter().map(|done| done.refused(Reason::StoreUnavailable)).sum::<usize>();
            changes[index] += done.iter().map(|done| done.changes).sum::<usize>();
            acknowledged.push(done.into_iter().flat_map(|done| done.acknowledged).collect::<Vec<_>>());
        }
        restart(round, &postgres, &mut pooler).await;
        // A node that was wrongly declared dead exits at its next renewal.
        tokio::time::sleep(Duration::from_secs(10)).await;
        for (index, (lease, cluster)) in clusters.iter().enumerate() {
            for (server, site) in servers[index].iter_mut().zip(&cluster.sites) {
                if !server.is_alive() {
                    failovers[index] += 1;
                    *server = site.start().await;
                }
            }
            let crowds = cluster.crowds("", &[0, 1, 2]);
            until_acknowledged(&crowds, 1).await;
            disperse(crowds).await;
            crate::chaos::crowd::assert_held(&cluster.sites[0].endpoint(), &acknowledged[index]).await;
            println!(
                "{:.0?}, {lease}: {} false failovers, {} changes, {} refusals without a restart",
                began.elapsed(),
                failovers[index],
                changes[index],
                refusals[index]
            );
        }
        round += 1;
    }
    assert_eq!(failovers, [0, 0]);
}
