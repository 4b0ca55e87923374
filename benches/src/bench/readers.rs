//! Ten systems follow what happens while a hall sells: what that costs the sale, and how soon they hear of it.
//!
//! Ten `ReadChanges` streams beside busy sessions. A missed or repeated change fails the benchmark.

use std::collections::HashMap;
use std::time::Duration;

use anyhow::{Context, ensure};
use rush::connect::Dialer;

use super::{TURN, quantile_ms, take_turns};
use crate::house;
use crate::load::{Acknowledged, Mix, Readers, Timing, closed, latencies, open};
use crate::row::{Figure, Goal, Row};
use crate::world::World;

const READERS: usize = 10;
const SEATS: u32 = 200_000;
const SEATS_TAKEN: u32 = 10_000;
/// Sessions, and the commands in flight of each when they go as fast as they can.
const SESSIONS: u32 = 4;
const IN_FLIGHT: usize = 64;
/// How much of the throughput without readers must be left.
const LEFT: f64 = 0.95;
/// The burst in which it is measured when they hear of a hold.
const PER_SECOND: f64 = 40_000.0;
const HEARD_MS_MAX: f64 = 100.0;

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let node = world.node(&[]).await?;
    let venue = house::import(&node.dialer, "hall", SEATS).await?;
    let mut scripts = put_on_sale(&node.dialer, &venue, "gala").await?;
    let measure = async |which: usize| {
        let _readers = Readers::open(&node.dialer, [0, READERS][which]).await?;
        let (rate, _, same) = closed(&node.dialer, std::mem::take(&mut scripts), IN_FLIGHT, TURN).await?;
        scripts = same;
        ensure!(!scripts.iter().any(Mix::is_sold_out), "no seat is free any more");
        Ok(rate)
    };
    let [alone, followed] = take_turns(world, measure).await?;

    let buyers = put_on_sale(&node.dialer, &venue, "encore").await?;
    let readers = Readers::open(&node.dialer, READERS).await?;
    let span = world.span();
    let timing = Timing { per_second: PER_SECOND, warm_up: span.warm_up, measured: span.measured * 2 };
    let buyers = buyers.into_iter().map(Acknowledged::new).collect();
    let (_, tally, buyers) = open(&node.dialer, buyers, timing).await?;
    ensure!(tally.failed == 0, "commands failed: {tally:?}");
    let acknowledged: HashMap<_, _> = buyers.into_iter().flat_map(|buyer| buyer.holds).collect();
    let mut waited = latencies()?;
    for (hold, heard_at) in readers.take(acknowledged.len() * READERS).await? {
        let at = acknowledged.get(&hold).with_context(|| format!("{hold:?} was not acknowledged"))?;
        let micros = heard_at.saturating_duration_since(*at).as_micros();
        waited.saturating_record(u64::try_from(micros).unwrap_or(u64::MAX));
    }

    let what = format!("session, 99.5% rejected, with {READERS} readers of changes");
    let heard =
        format!("{PER_SECOND:.0} requests/s: from the reply to a hold until a reader receives it, p99");
    Ok(vec![
        Row::new(what, followed, Goal::TimesPeer(LEFT)).against("without readers", alone),
        Row::new(heard, Figure::milliseconds(quantile_ms(&waited, 0.99)), Goal::AtMost(HEARD_MS_MAX)),
    ])
}

/// A performance of which some seats are taken, and sessions that ask for those, and now and then for a free one.
async fn put_on_sale(dialer: &Dialer, venue: &str, id: &str) -> anyhow::Result<Vec<Mix>> {
    let performance = house::perform(dialer, venue, id, Duration::from_secs(3_600)).await?;
    house::fill(dialer, &performance, 0..SEATS_TAKEN).await?;
    let share = (SEATS - SEATS_TAKEN) / SESSIONS;
    let free = |session| SEATS_TAKEN + session * share..SEATS_TAKEN + (session + 1) * share;
    Ok((0..SESSIONS).map(|session| Mix::new(&performance, 0..SEATS_TAKEN, free(session))).collect())
}
