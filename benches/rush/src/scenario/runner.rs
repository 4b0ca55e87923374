//! One session of a loop.

use std::ops::Range;

use anyhow::bail;
use earlybird_proto::Reason;
use earlybird_proto::v1::SessionRequest;
use tokio::time::Instant;

use super::deck::{Deck, Wish};
use crate::answer::{Answer, Cause};
use crate::command::{Action, Command, Names};
use crate::driver::{Schedule, Workload, drive};
use crate::ids::{Buyer, HoldId, Seat, Seats, Serial};
use crate::slab::{Key, Slab};
use crate::stats::{Outcome, Stats};
use crate::transport::{Received, Transport};

/// How long the server may take for one command.
const TIMEOUT_MS: u32 = 10_000;
/// Buyers of a loop: many, so that limits per buyer are never met.
const BUYERS: u32 = 1 << 20;

#[derive(Clone, Copy)]
struct PendingCommand {
    intended: Instant,
    command: Command,
    seat: Seat,
    /// Whether the seat goes back to the deck when it is free.
    churns: bool,
}

pub(super) struct Runner {
    names: Names,
    deck: Deck,
    pending: Slab<PendingCommand>,
    serial: u64,
    step: u64,
    /// The kept seats that are still to be taken before the run.
    to_keep: Vec<Seat>,
    refusal: Option<(Seat, Answer)>,
    /// None before the run.
    counted: Option<Range<Instant>>,
    stats: Stats,
}

impl Runner {
    pub(super) fn new(names: Names, deck: Deck, index: usize, sessions: usize) -> Runner {
        Runner {
            names,
            to_keep: deck.kept().to_vec(),
            deck,
            pending: Slab::new(),
            serial: index as u64,
            step: sessions as u64,
            refusal: None,
            counted: None,
            stats: Stats::default(),
        }
    }

    /// Connects, and takes the seats that are kept.
    pub(super) async fn prepare(
        &mut self,
        transport: &mut Transport,
        in_flight_max: usize,
    ) -> anyhow::Result<()> {
        transport.open();
        while !transport.is_ready() {
            if transport.receive(&mut Vec::new()).await == Received::Lost {
                bail!("no session could be opened");
            }
        }
        drive(transport, self, Schedule::closed(in_flight_max)).await?;
        match &self.refusal {
            Some((seat, answer)) => bail!("seat {} cannot be taken: {answer:?}", seat.0),
            None => Ok(()),
        }
    }

    pub(super) async fn run(
        mut self,
        mut transport: Transport,
        schedule: Schedule,
        counted: Range<Instant>,
    ) -> anyhow::Result<Stats> {
        self.counted = Some(counted);
        drive(&mut transport, &mut self, schedule).await?;
        Ok(self.stats)
    }

    fn hold_seat(&mut self, seat: Seat, churns: bool, intended: Instant) -> SessionRequest {
        let buyer = Buyer((self.serial % u64::from(BUYERS)) as u32);
        self.write_command(buyer, Action::Hold(Seats::of(&[seat.0])), seat, churns, intended)
    }

    fn release_hold(&mut self, held: &PendingCommand, hold: HoldId, now: Instant) -> SessionRequest {
        self.write_command(held.command.buyer, Action::Release(hold), held.seat, true, now)
    }

    fn write_command(
        &mut self,
        buyer: Buyer,
        action: Action,
        seat: Seat,
        churns: bool,
        intended: Instant,
    ) -> SessionRequest {
        let command = Command { serial: Serial(self.serial), buyer, action };
        self.serial += self.step;
        let key = self.pending.insert(PendingCommand { intended, command, seat, churns });
        self.names.session_request(key.0, TIMEOUT_MS, &command)
    }

    fn count_answer(&mut self, pending: &PendingCommand, answer: Answer, now: Instant) {
        let kind = pending.command.kind();
        let (outcome, cause) = match answer {
            Answer::Refused(cause, _) if cause.is_ordinary() => (Outcome::Rejected, Some(cause)),
            Answer::Refused(cause, _) | Answer::Unknown(cause) => (Outcome::Error, Some(cause)),
            Answer::Busy(_) => (Outcome::Rejected, Some(Cause::Told(Reason::Overloaded))),
            _ => (Outcome::Ok, None),
        };
        self.stats.count_request(kind, outcome, now - pending.intended);
        if let Some(cause) = cause {
            self.stats.count_cause(kind, cause);
        }
    }
}

impl Workload<(u64, Answer)> for Runner {
    fn next_command(&mut self, intended: Instant) -> Option<SessionRequest> {
        let wish = match &self.counted {
            None => Wish::Kept(self.to_keep.pop()?),
            // A rate that the server cannot reach must not make the run longer.
            Some(counted) if Instant::now() >= counted.end => return None,
            Some(_) => self.deck.draw()?,
        };
        Some(match wish {
            Wish::Kept(seat) => self.hold_seat(seat, false, intended),
            Wish::Free(seat) => self.hold_seat(seat, true, intended),
        })
    }

    fn take_reply(&mut self, (tag, answer): (u64, Answer)) -> Option<SessionRequest> {
        let pending = self.pending.remove(Key(tag))?;
        let Some(counted) = self.counted.clone() else {
            match answer {
                Answer::Hold(_) | Answer::Refused(Cause::Told(Reason::SeatTaken), _) => {}
                Answer::Busy(_) => self.to_keep.push(pending.seat),
                other => self.refusal = Some((pending.seat, other)),
            }
            return None;
        };
        let now = Instant::now();
        if counted.contains(&now) {
            self.count_answer(&pending, answer, now);
        }
        match (answer, pending.command.action) {
            (Answer::Hold(ack), Action::Hold(_)) if pending.churns => {
                return Some(self.release_hold(&pending, ack.hold, now));
            }
            // A release that came to nothing is tried again, or the seat would be lost to the loop.
            (Answer::Busy(_) | Answer::Unknown(_), Action::Release(hold)) if now < counted.end => {
                return Some(self.release_hold(&pending, hold, now));
            }
            _ if pending.churns => self.deck.put_back(pending.seat),
            _ => {}
        }
        None
    }
}
