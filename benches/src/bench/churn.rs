//! Holds and releases that all succeed, each acknowledged once it is on disk.
//!
//! Holds and releases on four performances, committed before the reply. In the latency rows, a shed hold counts with the time
//! until its refusal. The long row covers a snapshot of each performance, with a million idempotency records in each. Before the
//! latency rows, PostgreSQL creates 48 WAL files, so that it recycles them as a long-running database does.

use std::time::Duration;

use anyhow::{Context, ensure};

use super::{OLDER_RELEASE, TIMES_OLD, median, quantile_ms};
use crate::house;
use crate::load::{Churn, Tally, Timing, closed, open};
use crate::peers::earlybird::Earlybird;
use crate::peers::plain_writer::PlainWriter;
use crate::row::{Figure, Goal, Row};
use crate::world::World;

/// Performances on sale, each with a session of its own.
const PERFORMANCES: u32 = 4;
const SEATS: u32 = 10_000;
/// Commands in flight of each session when it goes as fast as it can.
const IN_FLIGHT: usize = 1_024;
const WITHOUT_NODE: &str = "PostgreSQL alone";
/// From one snapshot of a performance to the next, once it remembers its million requests.
const ENTRIES_BETWEEN_SNAPSHOTS: f64 = 2_000_000.0;
/// However fast entries come, a node leaves time between its snapshots.
const LONG_SECONDS_MIN: f64 = 90.0;
/// Files of 16 MiB that PostgreSQL's log takes from one such snapshot of each performance to the next.
const LOG_FILES: usize = 48;

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let database = world.make_database().await?;
    let node = world.node_on(&database, &[]).await?;
    let old_node = world.old_node().await?;
    let (performances, mut scripts) = put_on_sale(&node).await?;
    let mut old_scripts = match &old_node {
        Some(old_node) => put_on_sale(old_node).await?.1,
        None => Vec::new(),
    };
    let (mut rates, mut old_rates) = (Vec::new(), Vec::new());
    for _ in 0..world.rounds() {
        if let Some(old_node) = &old_node {
            let (rate, _, same) = closed(&old_node.dialer, old_scripts, IN_FLIGHT, world.span()).await?;
            old_scripts = same;
            old_rates.push(rate);
        }
        let (rate, tally, same) = closed(&node.dialer, scripts, IN_FLIGHT, world.span()).await?;
        scripts = same;
        eprintln!("  {rate:.0}/s, {tally:?}; {:.0?}/s of an older release", old_rates.last());
        rates.push(rate);
    }
    drop(old_node);
    let entries = entries_per_commit(&node.read_metrics().await?).context("the node tells no commits")?;
    let most = median(rates);
    let in_flight = IN_FLIGHT * PERFORMANCES as usize;
    let what = format!("churn (hold, release), durable on PostgreSQL, {in_flight} in flight");
    let row = |goal| Row::new(&what, Figure::per_second(most), goal);
    let mut rows = Vec::new();
    if !old_rates.is_empty() {
        let old = Figure::per_second(median(old_rates));
        rows.push(row(TIMES_OLD).against(OLDER_RELEASE, old));
    }
    make_log_files(world, &database).await?;
    let (span, per_second) = (world.span(), most / 2.0);
    let timing = Timing { per_second, warm_up: span.warm_up, measured: span.measured * 2 };
    let (latency, tally, scripts) = open(&node.dialer, scripts, timing).await?;
    let mut tallies = vec![tally];
    // After the short runs, which it would disturb: it needs both cores.
    let mut writer = PlainWriter::open(&database, &world.make_database().await?, &performances).await?;
    let alone = writer.measure_rate(entries).await?;
    let peer = format!("{WITHOUT_NODE}, {entries} a commit");
    rows.insert(0, row(Goal::None).against(peer, Figure::per_second(alone)));
    let alone = writer.measure_latency(timing, entries).await?;
    for (name, share) in [("p50", 0.5), ("p99", 0.99)] {
        let [ours, alone] = [&latency, &alone].map(|each| Figure::milliseconds(quantile_ms(each, share)));
        let what = format!("churn at {:.0}/s, latency: {name}", timing.per_second);
        rows.push(Row::new(what, ours, Goal::None).against(WITHOUT_NODE, alone));
    }
    if !world.quick {
        world.postgres()?.execute(&database, "CHECKPOINT").await?;
        let seconds =
            (ENTRIES_BETWEEN_SNAPSHOTS * f64::from(PERFORMANCES) / per_second).max(LONG_SECONDS_MIN);
        let timing =
            Timing { per_second, warm_up: world.span().warm_up, measured: Duration::from_secs_f64(seconds) };
        let (row, tally) = measure_with_snapshots(&node, scripts, timing).await?;
        tallies.push(tally);
        // The node stays, idle: a disk may pause while the system takes its memory back.
        world.postgres()?.execute(&database, "CHECKPOINT").await?;
        let alone = quantile_ms(&writer.measure_latency(timing, entries).await?, 0.99);
        rows.push(row.against(WITHOUT_NODE, Figure::milliseconds(alone)));
    }
    writer.close().await;
    rows.push(count_shed(per_second, &tallies)?);
    Ok(rows)
}

/// Holds that the node sheds while its commits are behind are a result. Any other failure is an error.
fn count_shed(per_second: f64, tallies: &[Tally]) -> anyhow::Result<Row> {
    ensure!(
        tallies.iter().all(|tally| tally.failed == tally.shed),
        "commands failed at {per_second:.0}/s: {tallies:?}"
    );
    let all: u64 = tallies.iter().map(Tally::all).sum();
    let shed: u64 = tallies.iter().map(|tally| tally.shed).sum();
    let what = format!("churn at {per_second:.0}/s: OVERLOADED, of {all} commands");
    Ok(Row::new(what, Figure::count(shed as f64), Goal::AtMost(0.0)))
}

/// The rate of the first row alone, on a node of its own.
pub(super) async fn measure_rate(world: &World) -> anyhow::Result<f64> {
    let node = world.node(&[]).await?;
    let (mut scripts, mut rates) = (put_on_sale(&node).await?.1, Vec::new());
    for _ in 0..world.rounds() {
        let (rate, _, same) = closed(&node.dialer, scripts, IN_FLIGHT, world.span()).await?;
        scripts = same;
        rates.push(rate);
    }
    Ok(median(rates))
}

/// A database that has run for a while uses the files of its log again. A new one makes each of them while a commit waits.
async fn make_log_files(world: &World, database: &str) -> anyhow::Result<()> {
    let files = if world.quick { 0 } else { LOG_FILES };
    let next_file = "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal();";
    Ok(world.postgres()?.execute(database, &(next_file.repeat(files) + "CHECKPOINT")).await?)
}

/// The p99 over so long a time that each performance has its largest snapshot in it: some seconds may have none, or all of them.
async fn measure_with_snapshots(
    node: &Earlybird,
    scripts: Vec<Churn>,
    timing: Timing,
) -> anyhow::Result<(Row, Tally)> {
    let Timing { per_second, measured, .. } = timing;
    let count = async || anyhow::Ok(read_metric(&node.read_metrics().await?, "earlybird_snapshots_total"));
    let before = count().await?.unwrap_or_default();
    let (latency, tally, _) = open(&node.dialer, scripts, timing).await?;
    let snapshots = count().await?.unwrap_or_default() - before;
    ensure!(snapshots >= f64::from(PERFORMANCES), "only {snapshots} snapshots were made in {measured:.0?}");
    let what = format!("churn at {per_second:.0}/s for {measured:.0?}, with {snapshots} snapshots: p99");
    Ok((Row::new(what, Figure::milliseconds(quantile_ms(&latency, 0.99)), Goal::None), tally))
}

fn read_metric(metrics: &str, name: &str) -> Option<f64> {
    metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '))?.parse().ok()
}

/// Performances by their whole names, and who buys.
pub(super) async fn put_on_sale(node: &Earlybird) -> anyhow::Result<(Vec<String>, Vec<Churn>)> {
    let venue = house::import(&node.dialer, "hall", SEATS).await?;
    let mut performances = Vec::new();
    for number in 0..PERFORMANCES {
        let id = format!("gala-{number}");
        performances.push(house::perform(&node.dialer, &venue, &id, Duration::from_secs(3_600)).await?);
    }
    let scripts = performances.iter().map(|performance| Churn::new(performance, 0..SEATS)).collect();
    Ok((performances, scripts))
}

/// How many entries a commit of a node has on average.
fn entries_per_commit(metrics: &str) -> Option<usize> {
    let read = |name| read_metric(metrics, name);
    let average = read("earlybird_commit_entries_sum")? / read("earlybird_commit_entries_count")?;
    (average >= 1.0).then_some(average.round() as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shed_holds_are_a_result_and_other_failures_an_error() {
        let shed = Tally { accepted: 7, rejected: 0, failed: 3, shed: 3 };
        assert!(count_shed(10.0, &[shed, shed]).unwrap().what.ends_with("of 20 commands"));
        assert!(count_shed(10.0, &[shed, Tally { shed: 2, ..shed }]).is_err());
    }

    #[test]
    fn commits_are_counted() {
        let metrics = "earlybird_commit_entries_bucket{le=\"+Inf\"} 4\n\
            earlybird_commit_entries_sum 1030\nearlybird_commit_entries_count 4\n";
        assert_eq!(entries_per_commit(metrics), Some(258));
        assert_eq!(
            entries_per_commit("earlybird_commit_entries_sum 0\nearlybird_commit_entries_count 0\n"),
            None
        );
    }
}
