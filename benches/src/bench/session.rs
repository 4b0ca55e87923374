//! `Session` with the mission's mix, beside an echo stream of the same shape and a Redis hold script.

use std::time::Duration;

use anyhow::{Context, ensure};
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::{SessionRequest, SessionResponse};
use rush::connect::Dialer;
use rush::session::SessionClient;

use super::{beside_older, median};
use crate::house;
use crate::load::{Answered, Commands, Method, Mix, Span, closed, closed_over, meaning};
use crate::peers::earlybird::Earlybird;
use crate::peers::echo::Echo;
use crate::peers::redis::{Pipeline, Redis};
use crate::row::{Figure, Goal, Row};
use crate::world::World;

/// Seats of the house, and those of them that are taken before the run.
const SEATS: u32 = 200_000;
const SEATS_TAKEN: u32 = 10_000;
/// Sessions, each on a connection of its own: as many as a frontend of a few processes has.
const SESSIONS: usize = 4;
/// The two ways in which Redis is driven; earlybird has the same number in flight.
const PIPELINES: [Pipeline; 2] =
    [Pipeline { connections: 50, depth: 16 }, Pipeline { connections: 256, depth: 1 }];
/// About two seconds of Redis at its best.
const REDIS_COMMANDS_PER_SECOND: u64 = 80_000;
/// Commands in flight of a session that is kept busy: what shows the cost of a message, not of waiting for it.
const BUSY_IN_FLIGHT: usize = 4_096;

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let mut stage = Stage::prepare(world).await?;
    let mut rows = stage.beside_echo(world, BUSY_IN_FLIGHT, None).await?;
    for pipeline in PIPELINES {
        let in_flight = pipeline.connections * pipeline.depth;
        rows.extend(stage.beside_echo(world, in_flight, Some(pipeline)).await?);
    }
    Ok(rows)
}

/// The servers.
struct Stage {
    ours: Seller,
    old: Option<Seller>,
    echo: Echo,
    /// The fastest of them counts.
    redis: Vec<Redis>,
}

/// A node, and who buys from it.
struct Seller {
    node: Earlybird,
    venue: String,
    performance: String,
    /// They know which seats are still free.
    scripts: Vec<Mix>,
}

impl Seller {
    async fn open(node: Earlybird) -> anyhow::Result<Self> {
        let venue = house::import(&node.dialer, "hall", SEATS).await?;
        let mut seller = Self { node, venue, performance: String::new(), scripts: Vec::new() };
        seller.turn_to("gala").await?;
        Ok(seller)
    }

    /// Goes on with a performance whose free seats are all still free.
    async fn turn_to(&mut self, id: &str) -> anyhow::Result<()> {
        self.performance =
            house::perform(&self.node.dialer, &self.venue, id, Duration::from_secs(3_600)).await?;
        house::fill(&self.node.dialer, &self.performance, 0..SEATS_TAKEN).await?;
        self.scripts = scripts(&self.performance);
        Ok(())
    }

    /// Messages a second of the node.
    async fn measure_mix(&mut self, method: Method, in_flight: usize, span: Span) -> anyhow::Result<f64> {
        let scripts = std::mem::take(&mut self.scripts);
        let (rate, _, scripts) =
            closed_over(method, &self.node.dialer, scripts, in_flight / SESSIONS, span).await?;
        self.scripts = scripts;
        let is_sold_out = self.scripts.iter().any(Mix::is_sold_out);
        ensure!(!is_sold_out, "no seat is free any more: the holds were not the mission's mix");
        Ok(rate)
    }
}

impl Stage {
    async fn prepare(world: &World) -> anyhow::Result<Self> {
        let ours = Seller::open(world.node(&[]).await?).await?;
        let old = match world.old_node().await? {
            Some(node) => Some(Seller::open(node).await?),
            None => None,
        };
        let echo = world.echo(&a_rejection(&ours.node.dialer, &ours.performance).await?).await?;
        Ok(Self { ours, old, echo, redis: world.redis().await? })
    }

    /// Lets the servers take turns with so many commands in flight.
    async fn beside_echo(
        &mut self,
        world: &World,
        in_flight: usize,
        pipeline: Option<Pipeline>,
    ) -> anyhow::Result<Vec<Row>> {
        let (mut ours, mut batched, mut echoed) = (Vec::new(), Vec::new(), Vec::new());
        let mut redis = vec![Vec::new(); self.redis.len()];
        for round in 0..world.rounds() {
            self.ours.turn_to(&format!("gala-{in_flight}-{round}")).await?;
            echoed.push(self.measure_echo(world, in_flight).await?);
            ours.push(self.ours.measure_mix(Method::Session, in_flight, world.span()).await?);
            batched.push(self.ours.measure_mix(Method::BatchSession, in_flight, world.span()).await?);
            eprintln!(
                "  {in_flight} in flight: {:.0}/s, batched {:.0}/s; echo {:.0}/s",
                ours[round], batched[round], echoed[round]
            );
            let Some(pipeline) = pipeline else { continue };
            for (server, rates) in self.redis.iter().zip(&mut redis) {
                let count = REDIS_COMMANDS_PER_SECOND * world.span().measured.as_secs();
                let (rate, accepted) = server.measure_holds(pipeline, count).await?;
                eprintln!("  {}: {rate:.0}/s, {:.2}% accepted", server.name, accepted * 100.0);
                rates.push(rate);
            }
        }
        let figure = |rates| Figure::per_second(median(rates));
        let ours = figure(ours);
        let what = format!("session, 99.5% rejected, {in_flight} in flight");
        let goal = match in_flight {
            BUSY_IN_FLIGHT => Goal::TimesPeer(0.95),
            256 => Goal::TimesPeer(0.7),
            _ => Goal::None,
        };
        let mut rows = vec![Row::new(&what, ours, goal).against("echo stream", figure(echoed))];
        if let Some(old) = &mut self.old {
            for seller in [&mut self.ours, &mut *old] {
                seller.turn_to(&format!("turns-{in_flight}")).await?;
            }
            let measure = async |seller: &mut &mut Seller, span| {
                seller.measure_mix(Method::Session, in_flight, span).await
            };
            rows.push(beside_older(world, &what, [&mut self.ours, old], measure).await?);
        }
        let batch = Row::new(format!("batch {what}"), figure(batched), Goal::None);
        let Some(Pipeline { connections, depth }) = pipeline else {
            rows.push(batch);
            return Ok(rows);
        };
        let peers = self.redis.iter().zip(redis.into_iter().map(median));
        let (server, rate) = peers.max_by(|one, other| one.1.total_cmp(&other.1)).context("no peer")?;
        let (peer, rate) =
            (format!("{}, -c {connections} -P {depth}", server.name), Figure::per_second(rate));
        rows.push(Row::new(&what, ours, Goal::TimesPeer(3.0)).against(peer, rate));
        rows.push(batch);
        Ok(rows)
    }

    /// Messages a second of the echo.
    async fn measure_echo(&self, world: &World, in_flight: usize) -> anyhow::Result<f64> {
        let scripts = scripts(&self.ours.performance);
        let (rate, ..) = closed(&self.echo.dialer, scripts, in_flight / SESSIONS, world.span()).await?;
        Ok(rate)
    }
}

/// A script for each session, with free seats of its own.
fn scripts(performance: &str) -> Vec<Mix> {
    let share = (SEATS - SEATS_TAKEN) / SESSIONS as u32;
    let free = |session| SEATS_TAKEN + session * share..SEATS_TAKEN + (session + 1) * share;
    (0..SESSIONS as u32).map(|session| Mix::new(performance, 0..SEATS_TAKEN, free(session))).collect()
}

/// What the node says to a hold of a seat that is taken: the echo says the same.
async fn a_rejection(dialer: &Dialer, performance: &str) -> anyhow::Result<SessionResponse> {
    let hold = Commands::new(performance).hold(vec![SEATS_TAKEN - 1]);
    let mut session = SessionClient::open(&dialer.channel(0)).await?;
    session.push(SessionRequest { tag: 1, timeout_ms: 0, command: Some(Command::HoldSeats(hold)) });
    session.flush();
    let mut rejection = None;
    session.receive(1, |response| rejection = Some(response)).await?;
    let rejection = rejection.context("no reply")?;
    ensure!(meaning(rejection.result.as_ref()) == Answered::Rejected, "not a rejection: {rejection:?}");
    Ok(rejection)
}
