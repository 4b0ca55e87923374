//! Draws the faults of a run, and injects each for its span.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use earlybird_proto::v1::MovePerformanceRequest;
use earlybird_proto::v1::cluster_client::ClusterClient;
use rand::Rng as _;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use tokio::time::{sleep, timeout};

use crate::conditions::{Conditions, NodeConditions, OUTSIDE};
use crate::node::Surroundings;
use crate::process::{Process, name_node};
use crate::world::{FAULTS_END, FaultKind, NODES};

/// Prefixes of the failpoints in the core.
const FAILPOINTS: [&str; 6] =
    ["lane-committed", "lane-decided", "pay-begun", "pay-answered", "pay-noted", "refund-"];
/// The store's calls whose lost answer is rare by chance.
const RARE_CALLS: [&str; 4] = ["append", "append_room_batch", "claim_free", "declare_dead"];
/// The share of runs that may have a failover of the store. It excuses lost changes, so most runs go without.
const FAILOVER_SHARE: f64 = 0.15;

#[derive(Clone, Debug)]
enum Fault {
    Crash {
        node: usize,
    },
    CrashAtFailpoint {
        failpoint: &'static str,
    },
    Freeze {
        node: usize,
        stops_clock: bool,
    },
    Partition {
        from: usize,
        to: usize,
        is_two_way: bool,
    },
    /// Cuts a node off from the other nodes and the store, but not from the buyers.
    Isolate {
        node: usize,
    },
    Congestion,
    StoreDown {
        nodes: Range<usize>,
    },
    StoreFrozen {
        nodes: Range<usize>,
    },
    StoreLossy {
        nodes: Range<usize>,
    },
    LoseAnswer {
        call: &'static str,
    },
    StoreFailover,
    ClockStep {
        ms: i64,
    },
    ClockDrift {
        node: usize,
        parts_per_million: i64,
    },
    Move {
        performance: String,
        to: usize,
        via: usize,
        loses_answer: bool,
    },
    Drain {
        node: usize,
    },
    ProviderSilence,
}

/// Injects the run's faults, and returns at `FAULTS_END`, when none is left.
pub(crate) async fn inject_faults(around: &Surroundings, performances: &[String]) {
    let plan = draw_plan(&mut around.world.rng("faults"), performances);
    let injected = plan.into_iter().map(async |(start, length, fault)| {
        sleep(start).await;
        around.world.note("FAULT", format_args!("{fault:?} for {length:?}"));
        let from = around.world.now();
        if let Some(kind) = inject(around, &fault, length).await {
            around.world.record_fault(kind, from);
        }
        around.world.note("fault", format_args!("{fault:?} ends"));
    });
    tokio::join!(futures::future::join_all(injected), sleep(FAULTS_END));
    around.provider.calm_down();
    around.world.note("fault", "all faults have ended");
}

/// Each run uses only some kinds of fault, so that those meet each other more often than in an even mix.
fn draw_plan(rng: &mut StdRng, performances: &[String]) -> Vec<(Duration, Duration, Fault)> {
    let kinds = 0..if rng.random_bool(FAILOVER_SHARE) { 18 } else { 16 };
    let kinds: Vec<u8> = (0..rng.random_range(2..=7)).map(|_| rng.random_range(kinds.clone())).collect();
    let end_ms = FAULTS_END.as_millis() as u64;
    let mut start_ms = 0;
    let count = rng.random_range(4..=14);
    let draw_one = |_| {
        let kind = *kinds.choose(rng).expect("there are kinds");
        let fault = draw_fault(rng, kind, performances);
        let length_ms =
            if rng.random_bool(0.4) { rng.random_range(50..600) } else { rng.random_range(600..3_000) };
        // Some faults strike while the cluster still recovers from the one before.
        start_ms = if rng.random_bool(0.4) {
            start_ms + rng.random_range(0..1_500)
        } else {
            rng.random_range(0..end_ms)
        };
        start_ms = start_ms.min(end_ms - length_ms);
        (Duration::from_millis(start_ms), Duration::from_millis(length_ms), fault)
    };
    (0..count).map(draw_one).collect()
}

fn draw_fault(rng: &mut StdRng, kind: u8, performances: &[String]) -> Fault {
    let node = rng.random_range(0..NODES);
    let nodes = if rng.random_bool(0.5) { 0..NODES } else { node..node + 1 };
    match kind {
        0 => Fault::Crash { node },
        1 => Fault::CrashAtFailpoint { failpoint: FAILPOINTS[rng.random_range(0..FAILPOINTS.len())] },
        2 => Fault::Freeze { node, stops_clock: rng.random_bool(0.4) },
        3 => {
            let other = (node + rng.random_range(1..=NODES)) % (OUTSIDE + 1);
            let (from, to) = if rng.random_bool(0.5) { (node, other) } else { (other, node) };
            Fault::Partition { from, to, is_two_way: rng.random_bool(0.5) }
        }
        4 => Fault::Isolate { node },
        5 => Fault::Congestion,
        6 => Fault::StoreDown { nodes },
        7 => Fault::StoreFrozen { nodes },
        8 => Fault::StoreLossy { nodes },
        9 => Fault::LoseAnswer { call: RARE_CALLS[rng.random_range(0..RARE_CALLS.len())] },
        10 if rng.random_bool(0.5) => Fault::ClockStep { ms: rng.random_range(-1_500..=1_500) },
        10 => Fault::ClockDrift { node, parts_per_million: rng.random_range(-20_000..=20_000) },
        11..=13 => Fault::Move {
            performance: performances.choose(rng).expect("a sale has performances").clone(),
            to: node,
            via: rng.random_range(0..NODES),
            loses_answer: rng.random_bool(0.3),
        },
        14 => Fault::Drain { node },
        15 => Fault::ProviderSilence,
        _ => Fault::StoreFailover,
    }
}

/// Returns the kind under which the checks must know the fault. The supervisors record crashes themselves.
async fn inject(around: &Surroundings, fault: &Fault, length: Duration) -> Option<FaultKind> {
    let process_of = |node: usize| around.conditions.lock().nodes[node].process.clone();
    match *fault {
        Fault::Crash { node } => {
            process_of(node).inspect(|process| process.end("CRASHES"));
            raise(around, length, |all| vec![&mut all.nodes[node].kept_down]).await;
            None
        }
        Fault::CrashAtFailpoint { failpoint } => {
            let processes: Vec<Arc<Process>> = (0..NODES).filter_map(process_of).collect();
            processes.iter().for_each(|process| process.crash_at(Some(failpoint)));
            sleep(length).await;
            processes.iter().for_each(|process| process.crash_at(None));
            None
        }
        Fault::Freeze { node, stops_clock } => {
            raise(around, length, |all| {
                let NodeConditions { frozen, clock_stopped, .. } = &mut all.nodes[node];
                if stops_clock { vec![frozen, clock_stopped] } else { vec![frozen] }
            })
            .await;
            Some(FaultKind::Freeze { node, stops_clock })
        }
        Fault::Partition { from, to, is_two_way } => {
            raise(around, length, |all| {
                pick_cuts(&mut all.cuts, |a, b| (a, b) == (from, to) || is_two_way && (b, a) == (from, to))
            })
            .await;
            Some(FaultKind::Partition)
        }
        Fault::Isolate { node } => {
            let from = around.world.now();
            raise(around, length, |all| {
                let mut counters =
                    pick_cuts(&mut all.cuts, |a, b| (a == node) != (b == node) && a.max(b) < OUTSIDE);
                counters.push(&mut all.nodes[node].store_frozen);
                counters
            })
            .await;
            around.world.record_fault(FaultKind::Partition, from);
            Some(FaultKind::StoreOutage)
        }
        Fault::Congestion => {
            raise(around, length, |all| vec![&mut all.congestion]).await;
            Some(FaultKind::StoreOutage)
        }
        Fault::StoreDown { ref nodes } => {
            raise_on_nodes(around, length, nodes, |node| &mut node.store_down).await
        }
        Fault::StoreFrozen { ref nodes } => {
            raise_on_nodes(around, length, nodes, |node| &mut node.store_frozen).await
        }
        Fault::StoreLossy { ref nodes } => {
            raise_on_nodes(around, length, nodes, |node| &mut node.store_lossy).await
        }
        Fault::LoseAnswer { call } => {
            around.conditions.lock().doomed_call = Some(call);
            sleep(length).await;
            around.conditions.lock().doomed_call = None;
            Some(FaultKind::StoreOutage)
        }
        Fault::StoreFailover => {
            fail_over(around, length).await;
            None
        }
        Fault::ClockStep { ms } => {
            around.world.step_store_clock(ms);
            Some(FaultKind::ClockStep { ms })
        }
        Fault::ClockDrift { node, parts_per_million } => {
            around.conditions.lock().nodes[node].drift_parts_per_million += parts_per_million;
            sleep(length).await;
            around.conditions.lock().nodes[node].drift_parts_per_million -= parts_per_million;
            Some(FaultKind::ClockDrift { node, parts_per_million })
        }
        Fault::Move { ref performance, to, via, loses_answer } => {
            around.conditions.lock().doomed_call = loses_answer.then_some("transfer");
            let request = MovePerformanceRequest {
                performance: performance.clone(),
                node: format!("nodes/{}", name_node(to)),
            };
            let moved =
                timeout(length, ClusterClient::new(around.world.connect(via)).move_performance(request))
                    .await;
            if let Ok(Err(status)) = moved {
                around.world.note("operator", format_args!("the move fails: {}", status.message()));
            }
            around.conditions.lock().doomed_call = None;
            Some(FaultKind::Move)
        }
        Fault::Drain { node } => {
            process_of(node)?.terminate.cancel();
            sleep(length).await;
            Some(FaultKind::Move)
        }
        Fault::ProviderSilence => {
            around.provider.set_silent(true);
            sleep(length).await;
            around.provider.set_silent(false);
            Some(FaultKind::ProviderSilence)
        }
    }
}

/// The standby stops receiving for half of `length`. The primary then dies, and the standby serves after the other half.
async fn fail_over(around: &Surroundings, length: Duration) {
    let (from, generation) = (around.world.now(), around.conditions.lock().store_generation);
    let copy = around.database.copy();
    sleep(length / 2).await;
    // After another failover, this copy is of a history that no longer exists.
    if around.conditions.lock().store_generation != generation {
        return;
    }
    around.world.note("store", "FAILS OVER, and loses the commits since the fault began");
    around.database.fail_over(copy);
    around.conditions.lock().store_generation += 1;
    around.world.record_fault(FaultKind::StoreFailover, from);
    let from = around.world.now();
    raise_on_nodes(around, length / 2, &(0..NODES), |node| &mut node.store_down).await;
    around.world.record_fault(FaultKind::StoreOutage, from);
}

/// Raises some counters of the conditions for `length`.
async fn raise(around: &Surroundings, length: Duration, pick: impl Fn(&mut Conditions) -> Vec<&mut u32>) {
    pick(&mut around.conditions.lock()).into_iter().for_each(|counter| *counter += 1);
    sleep(length).await;
    pick(&mut around.conditions.lock()).into_iter().for_each(|counter| *counter -= 1);
}

/// Raises one condition of the store's link for some nodes.
async fn raise_on_nodes(
    around: &Surroundings,
    length: Duration,
    nodes: &Range<usize>,
    pick: fn(&mut NodeConditions) -> &mut u32,
) -> Option<FaultKind> {
    raise(around, length, |all| all.nodes[nodes.clone()].iter_mut().map(pick).collect()).await;
    Some(FaultKind::StoreOutage)
}

fn pick_cuts(
    cuts: &mut [[u32; NODES + 1]; NODES + 1],
    is_cut: impl Fn(usize, usize) -> bool,
) -> Vec<&mut u32> {
    let links = cuts
        .iter_mut()
        .enumerate()
        .flat_map(|(from, row)| row.iter_mut().enumerate().map(move |(to, cut)| (from, to, cut)));
    links.filter(|(from, to, _)| is_cut(*from, *to)).map(|(_, _, cut)| cut).collect()
}
