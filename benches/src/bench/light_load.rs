//! The latency of durable commands at a rate that leaves the machine mostly idle.
//!
//! The commands of `churn` on a new node, in five rounds in turns with PostgreSQL alone. One stall of the machine decides the p99
//! of a round, on either side, so only the median of the rounds counts. The node also writes snapshots, and the peer does not.

use anyhow::ensure;

use super::churn::put_on_sale;
use super::{median, quantile_ms};
use crate::load::{Timing, open};
use crate::peers::plain_writer::PlainWriter;
use crate::row::{Figure, Goal, Row};
use crate::world::World;

const PER_SECOND: f64 = 15_000.0;
const ROUNDS: usize = 5;
/// `lane.flush_entries_max`.
const ENTRIES_PER_COMMIT_MAX: usize = 1_024;

/// The node is new, and takes turns with its peer. After a heavy load, the snapshots and the checkpoint of that load would be
/// measured instead.
pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let database = world.make_database().await?;
    let node = world.node_on(&database, &[]).await?;
    let (performances, scripts) = put_on_sale(&node).await?;
    let span = world.span();
    let timing = Timing { per_second: PER_SECOND, warm_up: span.warm_up, measured: span.measured };
    // The peer writes the entries of this first run again.
    let mut scripts = open(&node.dialer, scripts, Timing { measured: span.warm_up, ..timing }).await?.2;
    let mut writer = PlainWriter::open(&database, &world.make_database().await?, &performances).await?;
    world.postgres()?.execute(&database, "CHECKPOINT").await?;
    let mut rounds = Vec::new();
    for _ in 0..if world.quick { 1 } else { ROUNDS } {
        let (ours, tally, same) = open(&node.dialer, scripts, timing).await?;
        scripts = same;
        ensure!(tally.failed == 0, "commands failed: {tally:?}");
        let alone = writer.measure_latency(timing, ENTRIES_PER_COMMIT_MAX).await?;
        eprintln!("  p99 {:.2} ms; alone {:.2} ms", quantile_ms(&ours, 0.99), quantile_ms(&alone, 0.99));
        rounds.push([ours, alone]);
    }
    writer.close().await;
    let row = |name: &str, share: f64, goal| {
        let [ours, alone] = [0, 1].map(|which| {
            Figure::milliseconds(median(
                rounds.iter().map(|round| quantile_ms(&round[which], share)).collect(),
            ))
        });
        Row::new(format!("churn at {PER_SECOND:.0}/s, latency: {name}"), ours, goal)
            .against("PostgreSQL alone", alone)
    };
    Ok(vec![row("p50", 0.5, Goal::None), row("p99", 0.99, Goal::AtMostTimesPeer(2.0))])
}
