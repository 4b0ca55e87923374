//! Reading the seat map of a large house.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use anyhow::ensure;
use earlybird_proto::v1::GetSeatMapRequest;
use rush::connect::{Wire, seating};

use super::{beside_older, median};
use crate::house;
use crate::load::Span;
use crate::peers::earlybird::Earlybird;
use crate::row::{Figure, Goal, Row};
use crate::world::World;

const SEATS: u32 = 50_000;
const CONNECTIONS: usize = 4;
const IN_FLIGHT: usize = 32;

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let node = world.node(&[]).await?;
    let (performance, wires) = sell_half(&node).await?;
    let mut rates = Vec::new();
    for _ in 0..world.rounds() {
        rates.push(measure_reads(&wires, &performance, world.span()).await?);
        eprintln!("  {:.0?}/s", rates.last());
    }
    let what = format!("GetSeatMap of {SEATS} seats, unary, {IN_FLIGHT} in flight");
    let mut rows = vec![Row::new(&what, Figure::per_second(median(rates)), Goal::AtLeast(2_000.0))];
    if let Some(old) = world.old_node().await? {
        let (_, old_wires) = sell_half(&old).await?;
        let measure = async |wires: &mut Vec<Wire>, span| measure_reads(wires, &performance, span).await;
        rows.push(beside_older(world, &what, [wires, old_wires], measure).await?);
    }
    Ok(rows)
}

/// A performance of which half of the seats are taken, and connections to its node.
async fn sell_half(node: &Earlybird) -> anyhow::Result<(String, Vec<Wire>)> {
    let venue = house::import(&node.dialer, "hall", SEATS).await?;
    let performance = house::perform(&node.dialer, &venue, "gala", Duration::from_secs(3_600)).await?;
    house::fill(&node.dialer, &performance, 0..SEATS / 2).await?;
    Ok((performance, (0..CONNECTIONS).map(|number| node.dialer.channel(number)).collect()))
}

/// Maps read a second.
async fn measure_reads(wires: &[Wire], performance: &str, span: Span) -> anyhow::Result<f64> {
    let counted = Arc::new((AtomicU64::new(0), AtomicBool::new(false)));
    let mut readers = tokio::task::JoinSet::new();
    for number in 0..IN_FLIGHT {
        let mut client = seating(&wires[number % wires.len()]);
        let (performance, counted) = (performance.to_owned(), Arc::clone(&counted));
        readers.spawn(async move {
            while !counted.1.load(Ordering::Relaxed) {
                let request = GetSeatMapRequest { performance: performance.clone() };
                let map = client.get_seat_map(request).await?.into_inner();
                ensure!(map.states.len() == SEATS as usize, "a map of {} seats", map.states.len());
                counted.0.fetch_add(1, Ordering::Relaxed);
            }
            Ok(())
        });
    }
    tokio::time::sleep(span.warm_up).await;
    let (before, since) = (counted.0.load(Ordering::Relaxed), Instant::now());
    tokio::time::sleep(span.measured).await;
    let rate = (counted.0.load(Ordering::Relaxed) - before) as f64 / since.elapsed().as_secs_f64();
    counted.1.store(true, Ordering::Relaxed);
    while let Some(reader) = readers.join_next().await {
        reader??;
    }
    Ok(rate)
}
