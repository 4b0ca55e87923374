//! `Session` with the mission's mix, beside an echo stream of the same shape and a Redis hold script.
//!
//! Holds over `Session` and `BatchSession`. 99.5% ask for a taken seat; 0.5% succeed and are committed before the reply. The echo
//! sends rejections of the same size.

use std::time::Duration;

use anyhow::{Context, ensure};
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::{SessionRequest, SessionResponse};
use rush::connect::Dialer;
use rush::session::SessionClient;

use super::{OLDER_RELEASE, TIMES_OLD, TURN, take_turns_of};
use crate::house;
use crate::load::{Answered, Commands, Method, Mix, closed, closed_over, meaning};
use crate::peers::earlybird::Earlybird;
use crate::peers::echo::Echo;
use crate::peers::redis::{Pipeline, Redis};
use crate::row::{Goal, Row};
use crate::world::World;

/// Seats of the house, and those of them that are taken before the run.
const SEATS: u32 = 200_000;
const SEATS_TAKEN: u32 = 10_000;
/// Sessions, each on a connection of its own: as many as a frontend of a few processes has.
const SESSIONS: usize = 4;
/// The two ways in which Redis is driven; earlybird has the same number in flight.
const PIPELINES: [Pipeline; 2] =
    [Pipeline { connections: 50, depth: 16 }, Pipeline { connections: 256, depth: 1 }];
/// About half a second of Redis at its best.
const REDIS_COMMANDS_PER_TURN: u64 = 80_000;
/// The free seats of a performance last for so many turns, at up to four million commands a second.
const TURNS_PER_PERFORMANCE: u32 = 12;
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

/// One of those that take turns.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Party {
    Ours(Method),
    /// Our node with only rejected holds, and so without commits.
    OnlyRejected,
    Old,
    Echo,
    /// By its position in [`Stage::redis`].
    Redis(usize, Pipeline),
}

/// A node, and who buys from it.
struct Seller {
    node: Earlybird,
    venue: String,
    performance: String,
    /// They know which seats are still free.
    scripts: Vec<Mix>,
    turns: u32,
}

impl Seller {
    async fn open(node: Earlybird) -> anyhow::Result<Self> {
        let venue = house::import(&node.dialer, "hall", SEATS).await?;
        let mut seller = Self { node, venue, performance: String::new(), scripts: Vec::new(), turns: 0 };
        seller.turn_to_next().await?;
        Ok(seller)
    }

    /// Goes on with a performance whose free seats are all still free.
    async fn turn_to_next(&mut self) -> anyhow::Result<()> {
        let id = format!("gala-{}", self.turns);
        self.performance =
            house::perform(&self.node.dialer, &self.venue, &id, Duration::from_secs(3_600)).await?;
        house::fill(&self.node.dialer, &self.performance, 0..SEATS_TAKEN).await?;
        self.scripts = scripts(&self.performance);
        Ok(())
    }

    /// Messages a second of the node.
    async fn measure_mix(&mut self, method: Method, in_flight: usize) -> anyhow::Result<f64> {
        self.turns += 1;
        if self.turns.is_multiple_of(TURNS_PER_PERFORMANCE) {
            self.turn_to_next().await?;
        }
        let scripts = std::mem::take(&mut self.scripts);
        let (rate, _, scripts) =
            closed_over(method, &self.node.dialer, scripts, in_flight / SESSIONS, TURN).await?;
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
        let mut parties = vec![Party::Ours(Method::Session), Party::Echo, Party::Ours(Method::BatchSession)];
        parties.extend(self.old.is_some().then_some(Party::Old));
        match pipeline {
            Some(pipeline) => parties.extend((0..self.redis.len()).map(|at| Party::Redis(at, pipeline))),
            None => parties.push(Party::OnlyRejected),
        }
        let measure = async |which: usize| self.measure(parties[which], in_flight).await;
        let rates = take_turns_of(world, parties.len(), measure).await?;
        let rate_of = |party| parties.iter().position(|other| *other == party).map(|at| rates[at]);
        let (ours, echo, batched) = (rates[0], rates[1], rates[2]);

        let what = format!("session, 99.5% rejected, {in_flight} in flight");
        let goal = match in_flight {
            BUSY_IN_FLIGHT => Goal::TimesPeer(0.95),
            256 => Goal::TimesPeer(0.7),
            _ => Goal::None,
        };
        let mut rows = vec![Row::new(&what, ours, goal).against("echo stream", echo)];
        rows.extend(
            rate_of(Party::Old).map(|old| Row::new(&what, ours, TIMES_OLD).against(OLDER_RELEASE, old)),
        );
        if let Some(pipeline @ Pipeline { connections, depth }) = pipeline {
            let peers = self.redis.iter().enumerate();
            let peers = peers.filter_map(|(at, server)| Some((server, rate_of(Party::Redis(at, pipeline))?)));
            let (server, rate) =
                peers.max_by(|one, other| one.1.value.total_cmp(&other.1.value)).context("no peer")?;
            let peer = format!("{}, -c {connections} -P {depth}", server.name);
            rows.push(Row::new(&what, ours, Goal::TimesPeer(3.0)).against(peer, rate));
        }
        if let Some(rate) = rate_of(Party::OnlyRejected) {
            let what = format!("session, all rejected, {in_flight} in flight");
            rows.push(Row::new(what, rate, Goal::None).against("echo stream", echo));
        }
        rows.push(Row::new(format!("batch {what}"), batched, Goal::None));
        Ok(rows)
    }

    /// Messages a second in one turn.
    async fn measure(&mut self, party: Party, in_flight: usize) -> anyhow::Result<f64> {
        let performance = &self.ours.performance;
        let (dialer, scripts) = match party {
            Party::Ours(method) => return self.ours.measure_mix(method, in_flight).await,
            Party::Old => {
                let old = self.old.as_mut().context("no older release")?;
                return old.measure_mix(Method::Session, in_flight).await;
            }
            Party::Redis(at, pipeline) => {
                let (rate, accepted) =
                    self.redis[at].measure_holds(pipeline, REDIS_COMMANDS_PER_TURN).await?;
                ensure!((0.003..0.007).contains(&accepted), "the peer accepted {accepted} of the holds");
                return Ok(rate);
            }
            Party::OnlyRejected => {
                let scripts = (0..SESSIONS).map(|_| Mix::new(performance, 0..SEATS_TAKEN, 0..0));
                (&self.ours.node.dialer, scripts.collect())
            }
            Party::Echo => (&self.echo.dialer, scripts(performance)),
        };
        Ok(closed(dialer, scripts, in_flight / SESSIONS, TURN).await?.0)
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
