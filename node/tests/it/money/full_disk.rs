//! The store's disk fills up or fails under a running node. Every test restarts the node before it looks for the
//! acknowledged changes.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::testing::{DiskFault, FaultyDisk, TempPostgres, skips_postgres};
use earlybird_proto::Reason;
use earlybird_proto::v1::order::State;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rustix::process::{Resource, Rlimit, prlimit};
use tokio_util::task::AbortOnDropHandle;

use super::buyers::Buyer;
use super::shop::{MoneyShop, number};
use crate::chaos::crowd::{self, Crowd};
use crate::chaos::house::reason;
use crate::chaos::server::{ChaosServer, Site};
use crate::chaos::{PATIENCE, chance, eventually};

const HOLD_TTL: Duration = Duration::from_secs(600);
/// Runs on each store, unless `EARLYBIRD_CHAOS_ROUNDS` asks for more.
const ROUNDS: u64 = 3;

async fn wait_for_readiness(server: &ChaosServer, status: u16, text: &str) {
    let is_reported = async || {
        let found = server.get("/readyz").await;
        (found.0 == status && found.1.contains(text)).then_some(())
    };
    eventually(&format!("/readyz says {text}"), is_reported).await;
}

/// A shop whose SQLite file and log are on the faulty disk.
async fn shop_on(disk: &FaultyDisk) -> MoneyShop {
    let mut site = Site::on_sqlite();
    for (name, value) in disk.environment(site.folder()) {
        site = site.with_variable(name, &value);
    }
    MoneyShop::at(site).await
}

#[tokio::test(flavor = "multi_thread")]
async fn order_paid_after_a_file_size_limit_survives_a_restart() {
    let shop = MoneyShop::at(Site::on_sqlite().with("LANE__ACK_TIMEOUT", "1s")).await;
    let server = shop.begin(HOLD_TTL).await;
    let buyer = Buyer::new(&shop.site.endpoint(), "carmen", "ann");
    buyer.hold(&[0]).await;

    let limit_files =
        |current| prlimit(Some(server.process()), Resource::Fsize, Rlimit { current, maximum: None });
    let log_bytes = std::fs::metadata(shop.site.folder().join("house.db-wal")).expect("SQLite's log").len();
    limit_files(Some(log_bytes)).expect("the limit is set");
    let refused =
        shop.client().hold("carmen", "bob", &[1], PATIENCE).await.expect_err("nothing can be written");
    assert_eq!(reason(&refused), Reason::StoreUnavailable.as_str_name());
    let is_failing = async || (server.metric("earlybird_lanes_failing").await > 0.0).then_some(());
    eventually("the metric of EarlybirdStoreFailing rises", is_failing).await;
    limit_files(None).expect("the limit is lifted");

    let order = buyer.pay(&buyer.hold(&[2]).await, "key").await.expect("the payment succeeds");
    assert!(server.terminate().await.0.success());
    let server = shop.site.start().await;
    shop.until_order(number(&order.name), |order| order.state() == State::Paid).await;
    let log = server.log();
    assert!(log.contains("the database cannot use its disk"), "{log}");
    shop.close(server).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn idle_node_reports_a_full_disk_and_recovers() {
    let disk = FaultyDisk::new().expect("a disk");
    let mut site = Site::on_sqlite();
    // The name is a prefix of the store's files alone, so the log stays writable.
    for (name, value) in disk.environment(&site.folder().join("house.db")) {
        site = site.with_variable(name, &value);
    }
    let server = site.start().await;
    disk.switch().fail(DiskFault::Full, 0, i32::MAX).expect("the disk fills");
    wait_for_readiness(&server, 503, "the database's disk is full").await;
    let is_logged = async || server.log().contains("the database's disk is full").then_some(());
    eventually("the log names the cause", is_logged).await;
    assert_eq!(server.get("/healthz").await.0, 200);
    disk.switch().heal().expect("the disk has room");
    wait_for_readiness(&server, 200, "ready").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn read_only_file_is_reported_once() {
    use std::os::unix::fs::PermissionsExt as _;

    let site = Site::on_sqlite();
    assert!(site.start().await.terminate().await.0.success());
    let file = site.folder().join("house.db");
    for (path, mode) in [(&*file, 0o444), (site.folder(), 0o555)] {
        let before = std::fs::metadata(path).expect("it is there").permissions();
        std::fs::set_permissions(path, std::fs::Permissions::from_mode(mode)).expect("it is read-only");
        let said = serve_without_privileges(site.store()).await;
        std::fs::set_permissions(path, before).expect("it is writable again");
        assert_eq!(said.matches(&format!("{} is not writable", path.display())).count(), 1, "{said}");
        assert!(!said.contains("disk I/O error"), "{said}");
    }
    assert!(site.start().await.terminate().await.0.success());
}

/// Returns the error output. Root ignores file permissions unless it gives that capability up.
async fn serve_without_privileges(store: &str) -> String {
    let program = crate::support::path_of_program("earlybird");
    let is_root = rustix::process::geteuid().is_root();
    let mut command = tokio::process::Command::new(if is_root { Path::new("setpriv") } else { &program });
    if is_root {
        command.args(["--bounding-set=-dac_override", "--inh-caps=-dac_override"]).arg(&program);
    }
    command.args(["serve", "--store", store, "--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0"]);
    let output = tokio::time::timeout(PATIENCE, command.kill_on_drop(true).output()).await;
    let output = output.expect("the node exits").expect("the node starts");
    assert!(!output.status.success());
    String::from_utf8(output.stderr).expect("text")
}

fn rounds() -> u64 {
    std::env::var("EARLYBIRD_CHAOS_ROUNDS").map_or(ROUNDS, |text| text.parse().expect("a number of rounds"))
}

#[tokio::test(flavor = "multi_thread")]
async fn random_disk_faults_lose_nothing_on_sqlite() {
    let mut rng = chance("random_disk_faults_lose_nothing_on_sqlite", 3_401);
    let disk = FaultyDisk::new().expect("a disk");
    for _ in 0..rounds() {
        sell_through_faults(shop_on(&disk).await, &disk, &DiskFault::ALL, &mut rng).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn random_disk_faults_lose_nothing_on_postgres() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let mut rng = chance("random_disk_faults_lose_nothing_on_postgres", 3_402);
    let disk = FaultyDisk::new().expect("a disk");
    let postgres = Arc::new(TempPostgres::start_on_disk(&disk).expect("a server"));
    let _supervisor = AbortOnDropHandle::new(tokio::spawn(restart_after_exits(Arc::clone(&postgres))));
    for _ in 0..rounds() {
        let shop = MoneyShop::at(Site::on(&postgres.new_database().await.expect("a database"))).await;
        // PostgreSQL exits when the other faults last. The store's own suite covers them.
        sell_through_faults(shop, &disk, &[DiskFault::Full], &mut rng).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn node_sells_again_after_postgres_exits_on_a_full_disk() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let disk = FaultyDisk::new().expect("a disk");
    let postgres = Arc::new(TempPostgres::start_on_disk(&disk).expect("a server"));
    let shop = MoneyShop::at(Site::on(&postgres.new_database().await.expect("a database"))).await;
    let (server, endpoint) = (shop.begin(HOLD_TTL).await, shop.site.endpoint());
    let ann = Buyer::new(&endpoint, "carmen", "ann");
    let order = ann.pay(&ann.hold(&[0]).await, "key-ann").await.expect("the payment succeeds");

    disk.switch().fail(DiskFault::Full, 0, i32::MAX).expect("the disk fills");
    let is_down = async || {
        // The next write then needs a new file of the log. The statement itself may meet the crash.
        drop(postgres.execute(&postgres.url(), "SELECT pg_switch_wal(); CHECKPOINT").await);
        has_exited(&postgres).then_some(())
    };
    eventually("PostgreSQL exits", is_down).await;
    disk.switch().heal().expect("the disk has room");
    let _supervisor = AbortOnDropHandle::new(tokio::spawn(restart_after_exits(Arc::clone(&postgres))));

    let bob = Buyer::new(&endpoint, "carmen", "bob");
    bob.pay(&bob.hold(&[1]).await, "key-bob").await.expect("the payment succeeds");
    server.kill().await;
    let server = shop.site.start().await;
    shop.until_order(number(&order.name), |order| order.state() == State::Paid).await;
    shop.close(server).await;
}

fn has_exited(postgres: &TempPostgres) -> bool {
    !postgres.directory().join("data/postmaster.pid").exists()
}

/// Does the job of systemd. PostgreSQL crashes if it cannot create a file of its log, and exits if its recovery also
/// finds the disk full.
async fn restart_after_exits(postgres: Arc<TempPostgres>) {
    loop {
        if has_exited(&postgres) {
            tokio::task::block_in_place(|| {
                postgres.crash();
                // This fails while the disk is full, and is then repeated.
                drop(postgres.start());
            });
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Buyers hold, release and pay while the disk fails and heals. Then the node is killed or stopped.
async fn sell_through_faults(shop: MoneyShop, disk: &FaultyDisk, faults: &[DiskFault], rng: &mut StdRng) {
    let shop = MoneyShop { site: shop.site.with("SHARD__SNAPSHOT_EVERY_ENTRIES", "100"), ..shop };
    let (server, endpoint, disk) = (shop.begin(HOLD_TTL).await, shop.site.endpoint(), disk.switch());
    let crowd = Crowd::gather(&endpoint, "carmen", 900, 6);
    let mut orders = Vec::new();
    for seat in 900..900 + rng.random_range(1..=3) {
        let fault = *faults.choose(rng).expect("a fault");
        let (to_spare, to_fail) = (rng.random_range(0..40), rng.random_range(1..12));
        disk.fail(fault, if faults.len() == 1 { to_spare / 10 } else { to_spare }, to_fail)
            .expect("the disk fails");
        let buyer = Buyer::new(&endpoint, "carmen", &format!("payer-{seat}"));
        let order = buyer.pay(&buyer.hold(&[seat]).await, &format!("key-{seat}")).await;
        orders.push(order.expect("the payment succeeds"));
        let has_failed = async || {
            crowd.keep_fast();
            (disk.failed_operations().expect("a count") > 0).then_some(())
        };
        eventually(&format!("the node meets {fault:?}"), has_failed).await;
        crowd.until_acknowledged(crowd.acknowledged() + 3).await;
        disk.heal().expect("the disk heals");
    }
    if rng.random() {
        server.kill().await;
    } else {
        assert!(server.terminate().await.0.success());
    }
    let holds = crowd.disperse().await.acknowledged;

    let server = shop.site.start().await;
    crowd::assert_held(&endpoint, &holds).await;
    for order in orders {
        shop.until_order(number(&order.name), |order| order.state() == State::Paid).await;
    }
    shop.close(server).await;
}
