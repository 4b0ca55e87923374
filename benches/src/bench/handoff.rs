//! A performance that changes its owner in the middle of its on-sale, to and fro.
//!
//! A performance moves between two nodes 500 times. A new one replaces it every ten moves, so that its state does not grow during
//! the run. Each move counts with the longest wait from 20 ms before it until 100 ms after it. The peer is a control window of
//! 130 ms before each move.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context, ensure};
use earlybird_cluster::bucket_of;
use tokio::time::Instant;

use super::quantile_ms;
use crate::house;
use crate::load::{Answered, Churn, Line, Logged, Mix, Script, Timing, latencies, open};
use crate::peers::cluster::Cluster;
use crate::row::{Figure, Goal, Row};
use crate::world::World;

const SEATS: u32 = 10_000;
/// Of those, what is taken before the on-sale of the mission's mix.
const SEATS_TAKEN: u32 = 9_000;
/// Two at each of the two nodes.
const SESSIONS: u32 = 4;
const PER_SECOND: f64 = 5_000.0;
const PAUSE_MS_MAX: f64 = 50.0;
const MOVES: usize = 500;
/// Request ids make a state grow with every command. A new performance after so many moves keeps it the same throughout the run.
const MOVES_PER_PERFORMANCE: u32 = 10;
/// The time that the load allows for one move and its control window.
const MOVE_EVERY: Duration = Duration::from_millis(350);
const WARM_UP: Duration = Duration::from_millis(500);
/// A move may keep commands waiting that were to be sent so long before it began, or after it was reported done.
const BEFORE: Duration = Duration::from_millis(20);
const AFTER: Duration = Duration::from_millis(100);
/// Each move follows a window of this length in which nothing moves. It shows how long the machine alone makes commands wait.
const CONTROL: Duration = Duration::from_millis(130);
/// Only the benchmark moves anything.
const BY_HAND: [(&str, &str); 1] = [("EARLYBIRD_CLUSTER__REBALANCE", "manual")];

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let churn = async |_: &Cluster, performance: &str| {
        let share = SEATS / SESSIONS;
        Ok((0..SESSIONS)
            .map(|session| Churn::new(performance, session * share..(session + 1) * share))
            .collect())
    };
    let mix = async |cluster: &Cluster, performance: &str| {
        house::fill(&cluster.node(0).dialer, performance, 0..SEATS_TAKEN).await?;
        let share = (SEATS - SEATS_TAKEN) / SESSIONS;
        let free = |session| SEATS_TAKEN + session * share..SEATS_TAKEN + (session + 1) * share;
        Ok((0..SESSIONS).map(|session| Mix::new(performance, 0..SEATS_TAKEN, free(session))).collect())
    };
    let mut rows = measure_moves(world, "hold and release", churn).await?;
    rows.extend(measure_moves(world, "99.5% rejected", mix).await?);
    Ok(rows)
}

/// A move, from when it was asked for until it was reported done.
struct Move {
    began: Instant,
    ended: Instant,
}

async fn measure_moves<S: Script>(
    world: &World,
    commands: &str,
    prepare: impl AsyncFn(&Cluster, &str) -> anyhow::Result<Vec<S>>,
) -> anyhow::Result<Vec<Row>> {
    let cluster = world.cluster(2, &BY_HAND).await?;
    let dialer = cluster.dialer(&[0, 1])?;
    let venue = house::import(&dialer, "hall", SEATS).await?;
    let wanted = if world.quick { 20 } else { MOVES };
    let timing =
        Timing { per_second: PER_SECOND, warm_up: WARM_UP, measured: MOVE_EVERY * MOVES_PER_PERFORMANCE };
    let (mut around, mut between, mut failed) = (latencies()?, latencies()?, 0);
    // An earlier performance in the same bucket would move along.
    let mut buckets = BTreeSet::new();
    for id in (0..).map(|number| format!("gala-{number}")).filter(|id| buckets.insert(bucket_of(id))) {
        let count_max = (wanted - around.len() as usize).min(MOVES_PER_PERFORMANCE as usize);
        if count_max == 0 {
            break;
        }
        let performance = house::perform(&dialer, &venue, &id, Duration::from_secs(3_600)).await?;
        let scripts = prepare(&cluster, &performance).await?.into_iter().map(Logged::new).collect();
        let ((_, tally, scripts), moves) =
            tokio::try_join!(open(&dialer, scripts, timing), to_and_fro(&cluster, &performance, count_max))?;
        failed += tally.failed;
        scripts.iter().for_each(Logged::tell_failures);
        let log: Vec<Line> = scripts.into_iter().flat_map(|script| script.log).collect();
        for of in moves {
            let began = of.began - BEFORE;
            let longest_us = |from, to| {
                longest(&log, from, to).map(|wait| wait.as_micros() as u64).context("no command was sent")
            };
            around.saturating_record(longest_us(began, of.ended + AFTER)?);
            between.saturating_record(longest_us(began - CONTROL, began)?);
        }
    }
    let count = around.len();
    let own_ms = own_pauses_ms(&cluster, count).await?;
    let what = format!("{SEATS} seats moved {count} times at {PER_SECOND:.0} commands/s, {commands}");
    let row = |share: f64, name: &str, goal| {
        Row::new(
            format!("{what}: longest wait around a move, {name}"),
            Figure::milliseconds(quantile_ms(&around, share)),
            goal,
        )
        .against("when nothing moves", Figure::milliseconds(quantile_ms(&between, share)))
    };
    Ok(vec![
        row(0.99, "p99", Goal::AtMost(PAUSE_MS_MAX)),
        row(0.5, "p50", Goal::None),
        Row::new(
            format!("{what}: pause in the nodes' metric, upper bound of p99"),
            Figure::milliseconds(own_ms),
            Goal::AtMost(PAUSE_MS_MAX),
        ),
        Row::new(format!("{what}: failed calls"), Figure::count(failed as f64), Goal::AtMost(0.0)),
    ])
}

/// Moves the performance so many times, beginning a while after the load has; less often if moves take so long that the load would end first.
async fn to_and_fro(cluster: &Cluster, performance: &str, count_max: usize) -> anyhow::Result<Vec<Move>> {
    let last_at = Instant::now() + WARM_UP + MOVE_EVERY * MOVES_PER_PERFORMANCE - AFTER;
    let mut owner = cluster.find_owner(0, performance).await?;
    let (mut moves, mut epoch) = (Vec::new(), 0);
    tokio::time::sleep(WARM_UP).await;
    loop {
        tokio::time::sleep(AFTER + CONTROL + BEFORE).await;
        let began = Instant::now();
        if began > last_at || moves.len() == count_max {
            return Ok(moves);
        }
        owner = 1 - owner;
        let routing = cluster.bring_performance(performance, owner).await?;
        moves.push(Move { began, ended: Instant::now() });
        ensure!(routing.epoch > epoch, "it did not move: {routing:?}");
        epoch = routing.epoch;
    }
}

/// The longest wait of the commands that were to be sent within a span; none when there were none.
fn longest(log: &[Line], from: Instant, to: Instant) -> Option<Duration> {
    let within = log.iter().filter(|line| (from..to).contains(&line.intended));
    let answered = within.filter(|line| line.answered != Answered::Failed);
    answered.map(|line| line.answered_at - line.intended).max()
}

/// The bound that 99% of the pauses did not exceed, as the nodes counted them in buckets.
async fn own_pauses_ms(cluster: &Cluster, expected: u64) -> anyhow::Result<f64> {
    let mut buckets: Vec<(f64, u64)> = Vec::new();
    for node in cluster.nodes() {
        for (bound_s, count) in handoff_buckets(&node.read_metrics().await?) {
            match buckets.iter_mut().find(|(known, _)| *known == bound_s) {
                Some((_, sum)) => *sum += count,
                None => buckets.push((bound_s, count)),
            }
        }
    }
    let all = buckets.iter().map(|(_, count)| *count).max().unwrap_or_default();
    ensure!(all == expected, "{expected} moves, but the nodes counted {all}");
    let enough = (all as f64 * 0.99).ceil() as u64;
    let bounds = buckets.iter().filter(|(_, count)| *count >= enough).map(|(bound_s, _)| *bound_s);
    Ok(bounds.fold(f64::INFINITY, f64::min) * 1_000.0)
}

/// Upper bounds in seconds, and how many handoffs took no longer.
fn handoff_buckets(metrics: &str) -> Vec<(f64, u64)> {
    let of_line = |line: &str| {
        let (bound, count) =
            line.strip_prefix("earlybird_cluster_handoff_seconds_bucket{le=\"")?.split_once("\"} ")?;
        Some((bound.parse().ok()?, count.parse().ok()?))
    };
    metrics.lines().filter_map(of_line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buckets_are_read() {
        let metrics = "# TYPE earlybird_cluster_handoff_seconds histogram\n\
            earlybird_cluster_handoff_seconds_bucket{le=\"0.05\"} 7\n\
            earlybird_cluster_handoff_seconds_bucket{le=\"+Inf\"} 8\n\
            earlybird_cluster_handoff_seconds_sum 1.5\n";
        assert_eq!(handoff_buckets(metrics), [(0.05, 7), (f64::INFINITY, 8)]);
    }
}
