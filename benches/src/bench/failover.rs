//! A node is killed, frozen or cut off in the middle of an on-sale, and others take over what it owned.
//!
//! One of three nodes gets SIGKILL or SIGSTOP, or a relay stops its traffic from clients and nodes and to the database. Two
//! clients of the TypeScript SDK with default options hold and release seats of that node's performances. The figure is their
//! longest call, with its retries. After this and `drain`, a lost hold or a seat held twice fails the benchmark.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::Context;
use futures::{StreamExt as _, TryStreamExt as _};

use super::{OLDER_RELEASE, WAIT_TIMES_OLD, median};
use crate::house;
use crate::load::{Kept, Rivals, Timing, open};
use crate::outside;
use crate::peers::cable::Cable;
use crate::peers::cluster::Cluster;
use crate::process::{Process, ready_file};
use crate::row::{Figure, Goal, Row};
use crate::world::World;

/// Seats of each performance: more than are asked for in all rounds together.
pub(super) const SEATS: u32 = 2_000;
/// The SDK's two clients use this seat and the next.
const SDK_SEAT: u32 = SEATS - 2;
const SDK_CLIENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../sdk/typescript/tests/gaps.mjs");
/// Performances made at a time.
const MADE_AT_ONCE: usize = 16;
/// The node that fails, of three.
const FAILING: usize = 1;
const OTHERS: [usize; 2] = [0, 2];
/// Performances that it owns at first, at least.
const OWNED: usize = 20;
const PER_SECOND: f64 = 3_000.0;
const BEFORE: Duration = Duration::from_secs(4);
const AFTER: Duration = Duration::from_secs(5);
const SHORT_LEASE: [(&str, &str); 1] = [("EARLYBIRD_CLUSTER__LEASE", "1200ms")];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Fault {
    Kill,
    Freeze,
    Partition,
}

/// A cluster of one release in an on-sale.
struct OnSale {
    cluster: Cluster,
    cables: Option<[Cable; 2]>,
    performances: Vec<String>,
    kept: Vec<Kept>,
    /// For each round, the longest call of a client that was connected to another node, and of one connected to the failing node.
    gaps_ms: Vec<[f64; 2]>,
}

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let (mut rows, mut acknowledged) = (Vec::new(), 0);
    for (fault, what, settings) in [
        (Fault::Kill, "killed", &[][..]),
        (Fault::Freeze, "frozen, lease of 1.2 s", &SHORT_LEASE),
        (Fault::Partition, "cut off, lease of 1.2 s", &SHORT_LEASE),
    ] {
        let mut sales = vec![OnSale::start(world, &world.program().await?, settings, fault).await?];
        if let Some(old) = &world.old {
            sales.push(OnSale::start(world, old, settings, fault).await?);
        }
        for _ in 0..world.rounds() {
            for sale in &mut sales {
                sale.fail_node(world, fault).await.with_context(|| format!("a node is {what}"))?;
            }
        }
        acknowledged += sales[0].kept.len();
        for (client, place) in ["another node", "that node"].into_iter().enumerate() {
            let gap = |sale: &OnSale| {
                Figure::milliseconds(median(sale.gaps_ms.iter().map(|gaps| gaps[client]).collect()))
            };
            let what = format!("one of three nodes {what}: longest call of an SDK client of {place}");
            rows.push(match sales.get(1) {
                Some(old) => Row::new(what, gap(&sales[0]), WAIT_TIMES_OLD).against(OLDER_RELEASE, gap(old)),
                None => Row::new(what, gap(&sales[0]), Goal::None),
            });
        }
    }
    // A lost hold would have been an error.
    let what = format!("{PER_SECOND:.0} holds/s during those faults: lost of {acknowledged} acknowledged");
    rows.push(Row::new(what, Figure::count(0.0), Goal::AtMost(0.0)));
    Ok(rows)
}

impl OnSale {
    async fn start(
        world: &World,
        program: &Path,
        settings: &[(&str, &str)],
        fault: Fault,
    ) -> anyhow::Result<Self> {
        let mut cluster = world.cluster_of(program, 3, settings).await?;
        // A relay accepts connections for a killed node, so only a partition gets one.
        let cables = if fault == Fault::Partition {
            Some(cluster.restart_behind_cables(FAILING).await?)
        } else {
            None
        };
        cluster.wait_until_shared_out().await?;
        let performances = on_sale(&cluster, FAILING, OWNED).await?;
        Ok(Self { cluster, cables, performances, kept: Vec::new(), gaps_ms: Vec::new() })
    }

    /// One round: the node fails under load, and is replaced by a new process afterwards.
    async fn fail_node(&mut self, world: &World, fault: Fault) -> anyhow::Result<()> {
        let folder = world.make_folder()?;
        let gaps = folder.join("gaps.json");
        let mut sdk = self.start_sdk(&folder, &gaps).await?;
        let (dialer, share) = (self.cluster.dialer(&OTHERS)?, SDK_SEAT / world.rounds() as u32);
        let first = self.gaps_ms.len() as u32 * share;
        let scripts = OTHERS.iter().map(|_| Rivals::new(&self.performances, first..first + share)).collect();
        let timing = Timing { per_second: PER_SECOND, warm_up: BEFORE, measured: AFTER };
        let strike = async {
            tokio::time::sleep(BEFORE).await;
            match fault {
                Fault::Kill => self.cluster.node_mut(FAILING).kill(),
                Fault::Freeze => self.cluster.node(FAILING).freeze()?,
                Fault::Partition => self.cables.iter().flatten().for_each(|cable| cable.set_cut(true)),
            }
            Ok(())
        };
        let ((_, _, scripts), ()) = tokio::try_join!(open(&dialer, scripts, timing), strike)?;
        sdk.close_input();
        let gaps_ms = sdk.wait_until(|| ready_file(&gaps)).await?;
        eprintln!("  longest calls: {gaps_ms:.0?} ms");
        self.gaps_ms.push(gaps_ms);
        self.kept.extend(scripts.into_iter().flat_map(Rivals::into_kept));
        outside::check(&dialer, &self.kept).await.context("after the failover")?;

        self.cluster.node_mut(FAILING).kill();
        self.cables.iter().flatten().for_each(|cable| cable.set_cut(false));
        self.cluster.restart(FAILING).await?;
        self.cluster.wait_until_shared_out().await?;
        outside::check(&self.cluster.dialer(&[FAILING])?, &self.kept)
            .await
            .context("after the node came back")
    }

    /// Starts the SDK's clients on the performances that the failing node owns.
    async fn start_sdk(&self, folder: &Path, gaps: &Path) -> anyhow::Result<Process> {
        let mut command = Command::new("node");
        let others = OTHERS.map(|node| self.cluster.address(node)).join(",");
        command.arg(SDK_CLIENT).arg(gaps).args([
            self.cluster.address(FAILING),
            &others,
            &SDK_SEAT.to_string(),
        ]);
        for performance in &self.performances {
            if self.cluster.find_owner(0, performance).await? == FAILING {
                command.arg(performance);
            }
        }
        Process::start("the SDK's client", &mut command, folder.join("sdk.log"))
    }
}

/// Makes performances until a node owns so many of them. Returns the names of all.
pub(super) async fn on_sale(cluster: &Cluster, node: usize, owned: usize) -> anyhow::Result<Vec<String>> {
    let dialer = &cluster.node(0).dialer;
    let venue = house::import(dialer, "hall", SEATS).await?;
    let (mut names, mut of_node) = (Vec::new(), 0);
    while of_node < owned {
        let ids = (names.len()..names.len() + MADE_AT_ONCE).map(|number| format!("gala-{number}"));
        let made = ids.map(|id| {
            let venue = &venue;
            async move {
                let name = house::perform(dialer, venue, &id, Duration::from_secs(3_600)).await?;
                let owner = cluster.find_owner(0, &name).await?;
                anyhow::Ok((name, owner))
            }
        });
        let made: Vec<_> = futures::stream::iter(made).buffer_unordered(MADE_AT_ONCE).try_collect().await?;
        of_node += made.iter().filter(|(_, owner)| *owner == node).count();
        names.extend(made.into_iter().map(|(name, _)| name));
    }
    Ok(names)
}
