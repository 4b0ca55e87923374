//! Ten thousand people look at one hall while it sells: how long after a seat was asked for they see it taken.
//!
//! `viewers`: Seat map streams over gRPC, not gRPC-Web, on shared connections as behind a proxy. The time runs from sending a
//! hold until a viewer sees the seat taken.
//!
//! `viewers-apart`: The same with one connection for each viewer, as browsers have.

use std::time::Duration;

use anyhow::ensure;

use super::quantile_ms;
use crate::house;
use crate::load::{Churn, Marker, Mix, Timing, Watchers, open};
use crate::row::{Figure, Goal, Row};
use crate::world::World;

const SEATS: u32 = 10_000;
/// Commands a second: most ask for a seat that is taken, and each of the others changes one.
const REJECTED_PER_SECOND: f64 = 4_500.0;
const CHANGES_PER_SECOND: f64 = 500.0;
/// The first seat is the marker's, and these are taken before the measurement.
const TAKEN: std::ops::Range<u32> = 1..101;
const SEEN_MS_MAX: f64 = 300.0;
const HOLD_MS_MAX: f64 = 50.0;

/// Viewers who come through a proxy or a frontend, and share its connections.
pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    measure(world, 100).await
}

/// Viewers with a connection each, as browsers have. The node and this program need a file for every one.
pub(super) async fn run_apart(world: &World) -> anyhow::Result<Vec<Row>> {
    measure(world, 1).await
}

async fn measure(world: &World, per_connection: usize) -> anyhow::Result<Vec<Row>> {
    let count = if world.quick { 1_000 } else { 10_000 };
    let node = world.node(&[("EARLYBIRD_GRPC__CONNECTIONS_MAX", "20000")]).await?;
    let venue = house::import(&node.dialer, "hall", SEATS).await?;
    let performance = house::perform(&node.dialer, &venue, "gala", Duration::from_secs(3_600)).await?;
    house::fill(&node.dialer, &performance, TAKEN).await?;
    let mut watchers = Watchers::open(&node.dialer, &performance, count, per_connection).await?;
    let span = world.span();
    let marker = Marker::start(&node.dialer, &performance, watchers.sight(), span.warm_up);
    let timing = |per_second| Timing { per_second, warm_up: span.warm_up, measured: span.measured * 2 };
    let mixes = vec![Mix::new(&performance, TAKEN, 0..0), Mix::new(&performance, TAKEN, 0..0)];
    let churns = vec![Churn::new(&performance, TAKEN.end..SEATS)];
    let ((refusals, refused, _), (changes, changed, _)) = tokio::try_join!(
        open(&node.dialer, mixes, timing(REJECTED_PER_SECOND)),
        open(&node.dialer, churns, timing(CHANGES_PER_SECOND)),
    )?;
    let seen = marker.stop().await?;
    ensure!(refused.failed + changed.failed == 0, "commands failed: {refused:?}, {changed:?}");
    ensure!(
        watchers.open_streams() == count,
        "streams ended: {} of {count} are left",
        watchers.open_streams()
    );
    ensure!(watchers.take_deltas().1 > 0, "a stream got no delta");
    let connections = count / per_connection;
    let what = format!(
        "{count} viewers of one performance on {connections} connections, 5000 commands/s, 500 changes/s"
    );
    let row = |name: &str, latency, share, goal| {
        Row::new(format!("{what}: {name}"), Figure::milliseconds(quantile_ms(latency, share)), goal)
    };
    Ok(vec![
        row("a seat is seen taken, p50", &seen, 0.5, Goal::None),
        row("a seat is seen taken, p95", &seen, 0.95, Goal::AtMost(SEEN_MS_MAX)),
        row("rejected holds meanwhile, p99", &refusals, 0.99, Goal::AtMost(HOLD_MS_MAX)),
        row("durable holds and releases meanwhile, p99", &changes, 0.99, Goal::None),
    ])
}
