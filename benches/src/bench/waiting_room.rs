//! A crowd with and without a waiting room, and a million buyers who enter one.
//!
//! `crowd`: The crowd of a rehearsal: 100,000 buyers for 10,000 seats, 20 times faster than in life, with a waiting room and
//! without. The rows say so if the machine did not keep up. A number given twice or a hold without an admission fails the
//! benchmark.
//!
//! `entering`: 1,000,000 buyers with UUIDs enter a waiting room before its draw, in four concurrent calls of 1,000. The peer is
//! the rate of `churn`, measured again just before. Memory is the growth of the node's `RssAnon`. The node is then killed, and a
//! lost buyer fails the benchmark.

use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use rush::crowd::terms::{Production, SaleTerms};
use rush::crowd::{self, CrowdOptions, CrowdOutcome, queue};
use rush::house::until_reachable;

use super::churn;
use crate::row::{Figure, Goal, Row};
use crate::usage::memory_bytes;
use crate::world::World;

const WITHOUT_ROOM: &str = "without a room";
const BUYERS_PER_SEAT: u32 = 10;
const RESTART_WAIT_MAX: Duration = Duration::from_secs(60);

pub(super) async fn run_crowd(world: &World) -> anyhow::Result<Vec<Row>> {
    let seats = if world.quick { 1_000 } else { 10_000 };
    let node = world.node(&[]).await?;
    let terms = SaleTerms::import_hall(&node.dialer.channel(0), seats).await?;
    let options = CrowdOptions::new(seats * BUYERS_PER_SEAT);
    let comparison = crowd::compare(&node.dialer, &terms, options, &|line| eprintln!("  {line}")).await?;
    eprintln!("{comparison}");
    ensure!(comparison.faults().is_empty(), "{}", comparison.faults().join("; "));
    let (with, without) = (&comparison.with_room, &comparison.without_room);
    let note = if with.is_saturated || without.is_saturated { ", MACHINE SATURATED" } else { "" };
    let crowd = format!(
        "waiting room, {} buyers for {seats} seats, {}× faster{note}",
        options.buyers, comparison.compress
    );
    let row = |what: &str, figure: fn(&CrowdOutcome) -> Figure, goal| {
        Row::new(format!("{crowd}: {what}"), figure(with), goal).against(WITHOUT_ROOM, figure(without))
    };
    ensure!(without.sold_95_percent_s.is_some(), "95% was never sold {WITHOUT_ROOM}");
    Ok(vec![
        row("holds that succeed", |sale| Figure::percent(sale.success_percent()), Goal::AtLeast(60.0)),
        row(
            "admitted buyers who find nothing",
            |sale| Figure::percent(sale.found_nothing_percent()),
            Goal::AtMost(3.0),
        ),
        row(
            "sale time until 95% is sold",
            |sale| Figure::minutes(sale.sold_95_percent_s.unwrap_or(f64::INFINITY) / 60.0),
            Goal::AtMostTimesPeer(1.4),
        ),
    ])
}

pub(super) async fn run_entering(world: &World) -> anyhow::Result<Vec<Row>> {
    let buyers = if world.quick { 100_000 } else { 1_000_000 };
    let churn = churn::measure_rate(world).await?;
    let database = world.make_database().await?;
    let mut node = world.node_on(&database, &[]).await?;
    let wire = node.dialer.channel(0);
    let terms = SaleTerms::import_hall(&wire, 10_000).await?;
    let room = Production::create(&wire, &terms, 1.0, true).await?.room.context("there is no room")?;

    let (bytes_before, began) = (memory_bytes(node.id())?, Instant::now());
    let random_id = |_| uuid::Builder::from_random_bytes(rand::random()).into_uuid().to_string();
    let arrivals = queue::enter_all(&wire, &room, buyers, random_id, |entrant| entrant.arrival).await?;
    let rate = f64::from(buyers) / began.elapsed().as_secs_f64();
    let growth = memory_bytes(node.id())? as f64 - bytes_before as f64;
    if let Some(fault) = queue::check_numbers(&arrivals) {
        bail!(fault);
    }

    node.kill();
    let node = world.node_on(&database, &[]).await?;
    let wire = node.dialer.channel(0);
    let status = until_reachable(RESTART_WAIT_MAX, || queue::read_status(wire.clone(), room.clone())).await?;
    ensure!(status.entered == buyers, "{} of {buyers} buyers are in the room after a crash", status.entered);

    let what = format!(
        "{buyers} buyers enter a waiting room, {} a call, durable on PostgreSQL",
        queue::BUYERS_PER_CALL
    );
    Ok(vec![
        Row::new(&what, Figure::per_second(rate), Goal::TimesPeer(0.1))
            .against("durable churn", Figure::per_second(churn)),
        Row::new(format!("{what}: growth of the node's memory"), Figure::bytes(growth), Goal::AtMost(100e6)),
    ])
}
