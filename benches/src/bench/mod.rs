//! The benchmarks, in the order of the table.

mod birthday;
mod churn;
mod claims;
mod drain;
pub(crate) mod engine;
mod engine_beside_older;
mod expiry;
mod failover;
mod forward;
mod handoff;
mod light_load;
mod memory;
mod overload;
mod passive;
mod payments;
mod readers;
mod recovery;
mod search;
mod seat_map;
mod session;
mod unary;
mod viewers;
mod waiting_room;
mod watchers;

use std::time::Duration;

use anyhow::{Context, bail, ensure};
use futures::future::LocalBoxFuture;

use crate::load::Span;
use crate::row::{Figure, Goal, Row};
use crate::world::World;

/// Longest that one benchmark may take.
const TIMEOUT: Duration = Duration::from_secs(900);
/// No rate may be lower than an older release's.
const TIMES_OLD: Goal = Goal::TimesPeer(1.0);
/// No wait may be longer than an older release's.
const WAIT_TIMES_OLD: Goal = Goal::AtMostTimesPeer(1.0);
const OLDER_RELEASE: &str = "the older release";
const TURNS_PER_ROUND: usize = 8;
const TURN: Span = Span { warm_up: Duration::from_millis(150), measured: Duration::from_millis(500) };

type Run = for<'w> fn(&'w World) -> LocalBoxFuture<'w, anyhow::Result<Vec<Row>>>;

/// All benchmarks by name.
const ALL: [(&str, Run); 26] = [
    ("engine", |world| Box::pin(engine_beside_older::run(world))),
    ("memory", |world| Box::pin(memory::run(world))),
    ("session", |world| Box::pin(session::run(world))),
    ("unary", |world| Box::pin(unary::run(world))),
    ("json", |world| Box::pin(unary::run_json(world))),
    ("light-load", |world| Box::pin(light_load::run(world))),
    ("churn", |world| Box::pin(churn::run(world))),
    ("expiry", |world| Box::pin(expiry::run(world))),
    ("seat-map", |world| Box::pin(seat_map::run(world))),
    ("search", |world| Box::pin(search::run(world))),
    ("watchers", |world| Box::pin(watchers::run(world))),
    ("viewers", |world| Box::pin(viewers::run(world))),
    ("viewers-apart", |world| Box::pin(viewers::run_apart(world))),
    ("readers", |world| Box::pin(readers::run(world))),
    ("recovery", |world| Box::pin(recovery::run(world))),
    ("payments", |world| Box::pin(payments::run(world))),
    ("overload", |world| Box::pin(overload::run(world))),
    ("birthday", |world| Box::pin(birthday::run(world))),
    ("claims", |world| Box::pin(claims::run(world))),
    ("crowd", |world| Box::pin(waiting_room::run_crowd(world))),
    ("entering", |world| Box::pin(waiting_room::run_entering(world))),
    ("handoff", |world| Box::pin(handoff::run(world))),
    ("drain", |world| Box::pin(drain::run(world))),
    ("failover", |world| Box::pin(failover::run(world))),
    ("forward", |world| Box::pin(forward::run(world))),
    ("passive", |world| Box::pin(passive::run(world))),
];

/// What a run came to.
#[derive(Debug, Default)]
pub struct Measured {
    /// What was measured.
    pub rows: Vec<Row>,
    /// Benchmarks that failed.
    failed: Vec<&'static str>,
}

impl Measured {
    /// An error when a benchmark failed, as opposed to one that missed its target.
    ///
    /// # Errors
    /// The names of those that failed.
    pub fn into_result(self) -> anyhow::Result<()> {
        ensure!(self.failed.is_empty(), "not measured: {}", self.failed.join(", "));
        Ok(())
    }
}

/// Runs the benchmarks named, or all. One that fails is told on standard error and does not keep the others.
///
/// # Errors
/// When there is none of a name.
pub async fn run(world: &World, only: &[String]) -> anyhow::Result<Measured> {
    let is_known = |name: &&String| ALL.iter().any(|(known, _)| known == name);
    if let Some(unknown) = only.iter().find(|name| !is_known(name)) {
        let names = ALL.map(|(name, _)| name).join(", ");
        bail!("there is no benchmark {unknown:?}; there are {names}");
    }
    let mut measured = Measured::default();
    for (name, run) in ALL {
        if !only.is_empty() && !only.iter().any(|wanted| wanted == name) {
            continue;
        }
        eprintln!("{name}");
        let rows = tokio::time::timeout(TIMEOUT, run(world)).await;
        match rows.with_context(|| format!("took longer than {TIMEOUT:?}")).flatten() {
            Ok(rows) => measured.rows.extend(rows),
            Err(error) => {
                eprintln!("error: {name}: {error:#}");
                measured.failed.push(name);
            }
        }
    }
    Ok(measured)
}

/// A rate beside that of an older release.
async fn beside_older<N>(
    world: &World,
    what: &str,
    mut nodes: [N; 2],
    measure: impl AsyncFn(&mut N, Span) -> anyhow::Result<f64>,
) -> anyhow::Result<Row> {
    let [ours, old] = take_turns(world, async |which| measure(&mut nodes[which], TURN).await).await?;
    Ok(Row::new(what, ours, TIMES_OLD).against(OLDER_RELEASE, old))
}

/// [`take_turns_of`] two.
async fn take_turns(
    world: &World,
    measure: impl AsyncFnMut(usize) -> anyhow::Result<f64>,
) -> anyhow::Result<[Figure; 2]> {
    let rates = take_turns_of(world, 2, measure).await?;
    Ok([rates[0], rates[1]])
}

/// The mean rates of `count` parties, which `measure` knows by their positions. A machine changes its speed within seconds, and a later
/// party finds it warmer. So the parties take many short turns, and every other turn is in reverse order.
async fn take_turns_of(
    world: &World,
    count: usize,
    mut measure: impl AsyncFnMut(usize) -> anyhow::Result<f64>,
) -> anyhow::Result<Vec<Figure>> {
    let turns = world.rounds() * TURNS_PER_ROUND;
    let mut rates = vec![0.0; count];
    let mut order: Vec<usize> = (0..count).collect();
    for _ in 0..turns {
        for &which in &order {
            rates[which] += measure(which).await? / turns as f64;
        }
        order.reverse();
    }
    Ok(rates.into_iter().map(Figure::per_second).collect())
}

/// The middle one; of two, the better.
fn median(mut values: Vec<f64>) -> f64 {
    values.sort_unstable_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or(0.0)
}

/// Microseconds of a histogram as milliseconds.
fn quantile_ms(latency: &hdrhistogram::Histogram<u64>, share: f64) -> f64 {
    latency.value_at_quantile(share) as f64 / 1_000.0
}
