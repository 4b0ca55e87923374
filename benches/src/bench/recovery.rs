//! From nothing to the first answer, with a journal of many entries in between; and what such a journal takes on disk.
//!
//! The process is killed. The time runs from its restart to the first seat map, without a snapshot. The history of a seat reads
//! the whole journal. Disk space is from a burst with hundreds of entries in each commit, and similar buyer ids, which PostgreSQL
//! compresses well.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use earlybird_proto::v1::{GetSeatMapRequest, ListHistoryRequest, SeatCounts, SessionRequest};
use rush::connect::{Dialer, Wire, seating};

use super::median;
use crate::house;
use crate::load::{Commands, send_all};
use crate::peers::earlybird::Earlybird;
use crate::row::{Figure, Goal, Row};
use crate::world::World;

/// Each seat is held, and a third of them given back: a hundred thousand entries, and a state that is not trivial.
const SEATS: u32 = 75_000;
const RELEASED: u32 = 25_000;
/// How often all seats are held and given back before, and how long the recovery may take then: with the second, of a million entries.
const JOURNALS: [(u32, f64); 2] = [(0, 1_000.0), (6, 1_500.0)];
/// No snapshot is made: all of the journal is read.
const WITHOUT_SNAPSHOTS: [(&str, &str); 1] = [("EARLYBIRD_SHARD__SNAPSHOT_EVERY_ENTRIES", "100000000")];
/// The most bytes on disk, beside an older release. The size of a commit varies between runs, and so does the compression.
const TIMES_OLD: f64 = 1.05;

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let mut rows = Vec::new();
    let journals = if world.quick { &JOURNALS[..1] } else { &JOURNALS };
    for (cycles, ms_max) in journals {
        let file = world.make_folder()?.join("recovery.db");
        let stores = [
            ("PostgreSQL", world.make_database().await?),
            ("SQLite", format!("sqlite://{}", file.display())),
        ];
        let entries = 2 * cycles * SEATS + SEATS + RELEASED;
        for (name, url) in stores {
            let (took, history) = of_store(world, &url, *cycles).await.with_context(|| name.to_owned())?;
            eprintln!("  {name}, {entries} entries: {took:?}");
            let what = format!("recovery of {entries} entries, {name}, process start to first answer");
            let took_ms = Figure::milliseconds(took.as_secs_f64() * 1_000.0);
            rows.push(Row::new(what, took_ms, Goal::AtMost(*ms_max)));
            let what = format!("history of a seat in {entries} entries, {name}");
            rows.push(Row::new(what, Figure::milliseconds(history.as_secs_f64() * 1_000.0), Goal::None));
        }
    }
    if let Some(old) = &world.old {
        for store in ["PostgreSQL", "SQLite"] {
            let ours = measure_growth(world, &world.program().await?, store).await?;
            let older = measure_growth(world, old, store).await.context("the older release")?;
            let what = format!("disk space of {} entries, {store}", SEATS + RELEASED);
            let row = Row::new(what, Figure::bytes(ours), Goal::AtMostTimesPeer(TIMES_OLD));
            rows.push(row.against("the older release", Figure::bytes(older)));
        }
    }
    Ok(rows)
}

/// How long a recovery takes, and the history of a seat.
async fn of_store(world: &World, url: &str, cycles: u32) -> anyhow::Result<(Duration, Duration)> {
    let mut node = world.node_on(url, &WITHOUT_SNAPSHOTS).await?;
    let performance = put_on_sale(&node.dialer).await?;
    sell(&node.dialer, &performance, cycles).await?;
    let mut times = Vec::new();
    for _ in 0..world.rounds() {
        node.kill();
        let began = Instant::now();
        node = world.node_on(url, &WITHOUT_SNAPSHOTS).await?;
        let request = GetSeatMapRequest { performance: performance.clone() };
        let map = seating(&node.dialer.channel(0)).get_seat_map(request).await?.into_inner();
        times.push(began.elapsed().as_secs_f64());
        let expected = SeatCounts { free: RELEASED, held: SEATS - RELEASED, ..SeatCounts::default() };
        ensure!(map.counts == Some(expected), "{expected:?} was written, {:?} came back", map.counts);
    }
    let began = Instant::now();
    let request = ListHistoryRequest { parent: performance, seat: Some(0), ..ListHistoryRequest::default() };
    let history = ChangesClient::new(node.dialer.channel(0)).list_history(request).await?.into_inner();
    ensure!(history.changes.len() == 2 * (cycles as usize + 1), "the history is {history:?}");
    Ok((Duration::from_secs_f64(median(times)), began.elapsed()))
}

/// The bytes by which a store grows when the shorter journal is written: the venue is there before. Each size is taken while no node runs.
async fn measure_growth(world: &World, program: &Path, store: &str) -> anyhow::Result<f64> {
    let folder = world.make_folder()?;
    let file = folder.join("sale.db");
    let is_file = store == "SQLite";
    let url = if is_file { format!("sqlite://{}", file.display()) } else { world.make_database().await? };
    let measure = async |mut node: Earlybird| -> anyhow::Result<u64> {
        node.terminate().await?;
        Ok(if is_file {
            std::fs::metadata(&file)?.len()
        } else {
            world.postgres()?.database_bytes(&url).await?
        })
    };
    let node = Earlybird::start(program, &folder, &url, &WITHOUT_SNAPSHOTS).await?;
    let performance = put_on_sale(&node.dialer).await?;
    let before = measure(node).await?;
    let node = Earlybird::start(program, &folder, &url, &WITHOUT_SNAPSHOTS).await?;
    sell(&node.dialer, &performance, 0).await?;
    Ok(measure(node).await?.saturating_sub(before) as f64)
}

/// Returns the name of the performance.
async fn put_on_sale(dialer: &Dialer) -> anyhow::Result<String> {
    let venue = house::import(dialer, "hall", SEATS).await?;
    house::perform(dialer, &venue, "gala", Duration::from_secs(3_600)).await
}

/// Writes the journal of a performance.
async fn sell(dialer: &Dialer, performance: &str, cycles: u32) -> anyhow::Result<()> {
    let (wire, mut commands) = (dialer.channel(0), Commands::new(performance));
    for _ in 0..cycles {
        hold_and_release(&wire, &mut commands, SEATS).await?;
    }
    hold_and_release(&wire, &mut commands, RELEASED).await
}

/// Holds each seat, and gives so many back.
async fn hold_and_release(wire: &Wire, commands: &mut Commands, released: u32) -> anyhow::Result<()> {
    let request = |command| SessionRequest { tag: 0, timeout_ms: 0, command: Some(command) };
    let holds = (0..SEATS).map(|seat| request(Command::HoldSeats(commands.hold(vec![seat]))));
    let held = send_all(wire, holds).await?;
    let releases = held.into_iter().take(released as usize).filter_map(|response| match response.result {
        Some(Reply::Hold(hold)) => {
            Some(request(Command::ReleaseHold(commands.release(&hold.name, &hold.buyer_id))))
        }
        _ => None,
    });
    send_all(wire, releases).await.map(drop)
}
