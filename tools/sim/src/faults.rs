//! Injects each fault of the plan for its span.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use earlybird_cluster::bucket_of;
use earlybird_proto::v1::MovePerformanceRequest;
use earlybird_proto::v1::cluster_client::ClusterClient;
use tokio::time::{sleep, timeout};

use crate::conditions::{Conditions, NodeConditions, OUTSIDE};
use crate::node::Surroundings;
use crate::plan::{Fault, Lie, Round};
use crate::process::{Process, name_node};
use crate::sale::Sale;
use crate::situations::Situation;
use crate::world::{FaultKind, NODES_MAX};

/// Injects the planned faults of a round, and returns at its end.
pub(crate) async fn inject_faults(around: &Surroundings, sale: &Sale, round: &Round) {
    let injected = round.faults.iter().map(async |planned| {
        sleep(planned.start).await;
        let performance = &sale.performances[planned.performance % sale.performances.len()].name;
        let owner = if planned.strikes_owner { find_owner(around, performance).await } else { None };
        strike(around, &planned.draw_fault(performance, owner, &around.world), planned.length).await;
    });
    tokio::join!(futures::future::join_all(injected), sleep(round.length));
}

/// Injects one fault, and records it for the checks.
pub(crate) async fn strike(around: &Surroundings, fault: &Fault, length: Duration) {
    around.world.note("FAULT", format_args!("{fault:?} for {length:?}"));
    let from = around.world.now();
    if let Some(kind) = inject(around, fault, length).await {
        around.world.record_fault(kind, from);
    }
    around.world.note("fault", format_args!("{fault:?} ends"));
}

/// Lets time pass at once for all hosts, as if they had been suspended.
pub(crate) async fn leap(around: &Surroundings, ms: u64) {
    around.world.note("FAULT", format_args!("{ms} ms pass at once"));
    let from = around.world.now();
    around.conditions.lock().leap_ms = ms;
    sleep(Duration::from_millis(ms)).await;
    around.world.record_fault(FaultKind::Freeze { node: 0, stops_clock: false }, from);
}

pub(crate) async fn find_owner(around: &Surroundings, performance: &str) -> Option<usize> {
    let bucket = bucket_of(performance.rsplit('/').next()?);
    let view = around.database.connect_directly().view().await.ok()?;
    let owner = view.owners.iter().find(|owner| owner.bucket.number() == bucket)?;
    (0..NODES_MAX).find(|node| owner.node.as_str() == name_node(*node))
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
            let processes: Vec<Arc<Process>> = (0..NODES_MAX).filter_map(process_of).collect();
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
            around.conditions.lock().nodes[nodes.clone()].iter_mut().for_each(|node| node.store_session += 1);
            raise_on_nodes(around, length, nodes, |node| &mut node.store_down).await
        }
        Fault::StoreFrozen { ref nodes } => {
            raise_on_nodes(around, length, nodes, |node| &mut node.store_frozen).await
        }
        Fault::StoreLossy { ref nodes } => {
            raise_on_nodes(around, length, nodes, |node| &mut node.store_lossy).await
        }
        Fault::SlowCommits => {
            raise(around, length, |all| vec![&mut all.slow_commits]).await;
            Some(FaultKind::SlowCommits)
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
            let from = around.world.now();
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
            if loses_answer {
                around.world.record_fault(FaultKind::StoreOutage, from);
            }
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
        Fault::LateAnswers => {
            around.provider.delay_answers(length);
            sleep(length).await;
            Some(FaultKind::ProviderSilence)
        }
        Fault::FailingCall { call } => {
            around.conditions.lock().failing_calls.push(call);
            sleep(length).await;
            let calls = &mut around.conditions.lock().failing_calls;
            calls.remove(calls.iter().position(|failing| *failing == call)?);
            Some(if call == "append" { FaultKind::StoreOutage } else { FaultKind::SlowCalls })
        }
        Fault::SlowCalls => {
            raise(around, length, |all| vec![&mut all.slow_calls]).await;
            Some(FaultKind::SlowCalls)
        }
        Fault::FlakyCalls => {
            raise(around, length, |all| vec![&mut all.flaky_calls]).await;
            Some(FaultKind::StoreOutage)
        }
        Fault::CrashAfterWrite => {
            around.conditions.lock().crashes_after_write = true;
            sleep(length).await;
            around.conditions.lock().crashes_after_write = false;
            None
        }
        Fault::Loss { node } => {
            let others_remain = around.conditions.lock().list_remaining_nodes(around.world.nodes()).len() > 1;
            around.conditions.lock().nodes[node].is_lost |= others_remain;
            process_of(node).inspect(|process| process.end("CRASHES"));
            around.world.count(Situation::NodeLost);
            sleep(length).await;
            Some(FaultKind::Crash { node })
        }
        Fault::FalseWitness { node, lie } => {
            around.conditions.lock().nodes[node].store_session += u32::from(!matches!(lie, Lie::Port));
            raise(around, length, |all| {
                let NodeConditions { lock_hidden, port_hidden, store_down, .. } = &mut all.nodes[node];
                match lie {
                    Lie::Lock => vec![lock_hidden],
                    Lie::Port => vec![port_hidden],
                    Lie::Both => vec![port_hidden, store_down],
                }
            })
            .await;
            // One false witness excuses nothing.
            matches!(lie, Lie::Both).then_some(FaultKind::StoreOutage)
        }
        Fault::ReceiverDown => {
            raise(around, length, |all| vec![&mut all.receiver_down]).await;
            None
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
    raise_on_nodes(around, length / 2, &(0..NODES_MAX), |node| &mut node.store_down).await;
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
    cuts: &mut [[u32; NODES_MAX + 1]; NODES_MAX + 1],
    is_cut: impl Fn(usize, usize) -> bool,
) -> Vec<&mut u32> {
    let links = cuts
        .iter_mut()
        .enumerate()
        .flat_map(|(from, row)| row.iter_mut().enumerate().map(move |(to, cut)| (from, to, cut)));
    links.filter(|(from, to, _)| is_cut(*from, *to)).map(|(_, _, cut)| cut).collect()
}
