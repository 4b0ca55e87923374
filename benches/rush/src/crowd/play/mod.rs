//! The event loop of one sale: a heap of the buyers' next steps, one session for holds, and unary calls for the rest.
//!
//! Times are seconds of the sale from its opening, before compression. They are negative before the opening.

mod checkout;
mod payment_queue;
mod room;
mod seats;

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::time::{Duration, SystemTime};

use anyhow::{Context, bail};
use earlybird_proto::Reason;
use earlybird_proto::v1::{
    Entrant, WaitingRoomStatus, WatchSeatMapRequest, WatchSeatMapResponse, session_request,
};
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use hdrhistogram::Histogram;
use rand::SeedableRng as _;
use rand::rngs::SmallRng;
use tokio::time::Instant;
use tonic::{Status, Streaming};

use self::payment_queue::PaymentQueue;
use super::hall::{Choice, SeatView};
use super::outcome::CrowdOutcome;
use super::people::{CLICK_S, Fan, draw_time_s};
use super::queue::CALL_TIMEOUT;
use super::terms::{Production, SaleTerms};
use crate::answer::{Answer, Cause};
use crate::command::{Action, Command};
use crate::connect::{Dialer, Wire, seating};
use crate::ids::{Buyer, HoldId, OrderId, Serial};
use crate::limits::{ANSWERS_PER_WAKE_MAX, SENDS_PER_WAKE_MAX, VIOLATIONS_LISTED_MAX};
use crate::session::SessionClient;

/// Real time between the announcement of the opening and the opening.
const LEAD: Duration = Duration::from_millis(1_500);
/// A sale ends when every seat has been free or sold for this long.
const QUIET_S: f64 = 300.0;
const HOUSEKEEPING_EVERY_S: f64 = 5.0;
const PROGRESS_EVERY_S: f64 = 120.0;
/// Delays that add up to a click's time change who gets the seats.
const DELAY_MAX_S: f64 = CLICK_S;

/// The inputs that both sales of a comparison share.
#[derive(Clone, Copy)]
pub(super) struct Script<'a> {
    pub(super) people: &'a [Fan],
    pub(super) terms: &'a SaleTerms,
    pub(super) compress: f64,
    pub(super) until: Duration,
    pub(super) payment_rate: Option<u32>,
    pub(super) seed: u64,
    pub(super) say: &'a (dyn Fn(&str) + Sync),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Cue {
    PollStatus,
    Housekeeping,
    TakeTurn(Buyer),
    Look(Buyer),
    Hold(Buyer),
    Pay(Buyer),
    /// The provider takes a payment that has queued.
    Settle(Buyer, u64),
    Release(Buyer),
    Expire(Buyer),
}

/// The reply to a unary call.
enum UnaryReply {
    Status(Result<Box<WaitingRoomStatus>, Status>),
    Turn(Buyer, Result<Entrant, Status>),
    /// With the time of the payment's turn.
    Queued(Buyer, OrderId, f64),
    Sale(Buyer, Result<(), Status>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Miss {
    FoundNothing,
    Declined,
}

#[derive(Clone, Copy, Debug, Default)]
struct OwnHold {
    id: HoldId,
    amount_minor: i64,
}

/// One buyer's progress.
#[derive(Clone, Copy, Debug, Default)]
struct Visit {
    admitted_until_s: f64,
    sent_s: f64,
    tries: u8,
    /// The seats that the buyer wants, and later holds.
    choice: Option<Choice>,
    /// Stays set after the hold has ended.
    hold: Option<OwnHold>,
    /// The first time that the buyer went without seats.
    miss: Option<(Miss, f64)>,
}

pub(super) struct Play<'a> {
    script: Script<'a>,
    production: &'a Production,
    view: SeatView,
    /// By buyer; empty without a room.
    numbers: &'a [u32],
    /// The buyers in the order of their numbers.
    queue: Vec<Buyer>,
    visits: Vec<Visit>,
    opening: Instant,
    cues: BinaryHeap<Reverse<(Instant, Cue)>>,
    rng: SmallRng,
    serial: u64,
    session: SessionClient,
    map: Streaming<WatchSeatMapResponse>,
    /// Turns have a connection of their own, so that they do not delay the status and the payments.
    turn_wire: Wire,
    wire: Wire,
    calls: FuturesUnordered<BoxFuture<'static, UnaryReply>>,
    payments: PaymentQueue,
    called: u32,
    /// Each new lowest `unlikely_from`, with its time.
    warnings: Vec<(u32, f64)>,
    /// The last time at which a seat was held.
    busy_s: f64,
    next_progress_s: f64,
    late_ms: Histogram<u64>,
    reply_ms: Histogram<u64>,
    outcome: CrowdOutcome,
}

impl<'a> Play<'a> {
    /// Connects, and sets the opening of the sale to a moment from now.
    pub(super) async fn open(
        dialer: &Dialer,
        script: Script<'a>,
        production: &'a Production,
        view: SeatView,
        numbers: &'a [u32],
    ) -> anyhow::Result<Self> {
        let mut queue: Vec<Buyer> = (0..numbers.len() as u32).map(Buyer).collect();
        queue.sort_unstable_by_key(|buyer| numbers[buyer.0 as usize]);
        let wire = dialer.channel(0);
        let session =
            SessionClient::open_batched(&dialer.channel(0)).await.context("cannot open a session")?;
        let request =
            WatchSeatMapRequest { performance: production.names.performance().into(), ..Default::default() };
        let map =
            seating(&wire).watch_seat_map(request).await.context("cannot watch the seat map")?.into_inner();
        let opening = Instant::now() + LEAD;
        production.move_opening(&wire, SystemTime::now() + LEAD).await?;
        Ok(Self {
            script,
            production,
            view,
            numbers,
            queue,
            visits: vec![Visit::default(); script.people.len()],
            opening,
            cues: BinaryHeap::new(),
            rng: SmallRng::seed_from_u64(!script.seed),
            serial: 0,
            session,
            map,
            turn_wire: dialer.channel(0),
            wire,
            calls: FuturesUnordered::new(),
            payments: PaymentQueue::default(),
            called: 0,
            warnings: Vec::new(),
            busy_s: 0.0,
            next_progress_s: PROGRESS_EVERY_S,
            late_ms: Histogram::new(2)?,
            reply_ms: Histogram::new(2)?,
            outcome: CrowdOutcome::default(),
        })
    }

    pub(super) async fn run(mut self) -> anyhow::Result<CrowdOutcome> {
        self.schedule_at(HOUSEKEEPING_EVERY_S, Cue::Housekeeping);
        if self.production.room.is_some() {
            self.schedule_in(0.0, Cue::PollStatus);
        } else {
            for (buyer, _) in (0..).zip(self.script.people).filter(|(_, person)| person.shows_up()) {
                self.admit(Buyer(buyer), 0.0, f64::INFINITY);
            }
        }
        let mut answers = Vec::new();
        while !self.is_over() {
            let next = self.play_due_cues();
            self.session.flush();
            // A timer that is due would still wait for the next millisecond.
            let wait = async {
                if next > Instant::now() {
                    tokio::time::sleep_until(next).await
                } else {
                    tokio::task::yield_now().await
                }
            };
            tokio::select! {
                received = self.session.receive(ANSWERS_PER_WAKE_MAX, |reply| answers.push(Answer::of_session(reply))) => {
                    received.context("the session has ended")?;
                }
                Some(reply) = self.calls.next() => self.on_unary_reply(reply),
                message = self.map.message() => {
                    let Some(message) = message.context("the seat map stream failed")? else { bail!("the seat map stream has ended") };
                    message.update.into_iter().for_each(|update| self.view.apply(update));
                }
                () = wait => {}
            }
            answers.drain(..).for_each(|(tag, answer)| self.on_answer(tag, answer));
            while let Some(Some(reply)) = self.calls.next().now_or_never() {
                self.on_unary_reply(reply);
            }
        }
        Ok(self.sum_up())
    }

    fn is_over(&self) -> bool {
        let end_s = self.script.until.as_secs_f64().min(self.busy_s + QUIET_S);
        self.outcome.sold_out_s.is_some() || self.now_s() >= end_s
    }

    fn now_s(&self) -> f64 {
        let now = Instant::now();
        ((now - self.opening).as_secs_f64() - (self.opening - now).as_secs_f64()) * self.script.compress
    }

    fn schedule_at(&mut self, time_s: f64, cue: Cue) {
        let offset = Duration::from_secs_f64(time_s.abs() / self.script.compress);
        self.cues
            .push(Reverse((if time_s < 0.0 { self.opening - offset } else { self.opening + offset }, cue)));
    }

    fn schedule_in(&mut self, delay_s: f64, cue: Cue) {
        self.schedule_at(self.now_s() + delay_s, cue);
    }

    fn schedule_around(&mut self, median_s: f64, cue: Cue) {
        let delay_s = draw_time_s(median_s, &mut self.rng);
        self.schedule_in(delay_s, cue);
    }

    /// Returns when the next cue is due.
    fn play_due_cues(&mut self) -> Instant {
        let now = Instant::now();
        for _ in 0..SENDS_PER_WAKE_MAX {
            let Some(&Reverse((due, cue))) = self.cues.peek() else { break };
            if due > now {
                return due;
            }
            self.cues.pop();
            record_seconds(&mut self.late_ms, (now - due).as_secs_f64() * self.script.compress);
            match cue {
                Cue::PollStatus => self.poll_status(),
                Cue::Housekeeping => self.keep_house(),
                Cue::TakeTurn(buyer) => self.take_turn(buyer),
                Cue::Look(buyer) => self.look(buyer),
                Cue::Hold(buyer) => self.hold(buyer),
                Cue::Pay(buyer) => self.pay(buyer),
                Cue::Settle(buyer, order) => self.settle(buyer, OrderId(order)),
                Cue::Release(buyer) => self.release(buyer),
                Cue::Expire(buyer) => self.give_up_seats(buyer),
            }
        }
        now
    }

    fn visit(&mut self, buyer: Buyer) -> &mut Visit {
        &mut self.visits[buyer.0 as usize]
    }

    fn person(&self, buyer: Buyer) -> Fan {
        self.script.people[buyer.0 as usize]
    }

    fn on_unary_reply(&mut self, reply: UnaryReply) {
        match reply {
            UnaryReply::Status(status) => {
                match status {
                    Ok(status) => self.on_status(&status),
                    Err(status) => self.count_error(Answer::of_status(&status)),
                }
                self.schedule_at(self.now_s().floor() + 1.0, Cue::PollStatus);
            }
            UnaryReply::Turn(buyer, Ok(entrant)) => self.on_turn(buyer, &entrant),
            UnaryReply::Turn(buyer, Err(status)) => {
                self.count_error(Answer::of_status(&status));
                self.schedule_in(1.0, Cue::TakeTurn(buyer));
            }
            UnaryReply::Queued(buyer, order, turn_s) => {
                self.schedule_at(turn_s.max(self.now_s()), Cue::Settle(buyer, order.0));
            }
            UnaryReply::Sale(buyer, Ok(())) => self.on_sale(buyer),
            UnaryReply::Sale(buyer, Err(status)) => {
                self.count_error(Answer::of_status(&status));
                self.give_up_seats(buyer);
            }
        }
    }

    fn count_error(&mut self, answer: Answer) {
        let cause = match answer {
            Answer::Refused(cause, _) | Answer::Unknown(cause) => cause,
            Answer::Busy(_) => Cause::Told(Reason::Overloaded),
            _ => Cause::Other,
        };
        self.outcome.is_saturated |= matches!(cause, Cause::TimedOut | Cause::Told(Reason::Overloaded));
        *self.outcome.errors.entry(cause.name()).or_default() += 1;
    }

    fn record_fault(&mut self, fault: String) {
        if self.outcome.faults.len() < VIOLATIONS_LISTED_MAX {
            self.outcome.faults.push(fault);
        }
    }

    fn record_reply_time(&mut self, buyer: Buyer) {
        let reply_s = self.now_s() - self.visit(buyer).sent_s;
        record_seconds(&mut self.reply_ms, reply_s);
    }

    fn keep_house(&mut self) {
        let now_s = self.now_s();
        self.schedule_in(HOUSEKEEPING_EVERY_S, Cue::Housekeeping);
        let CrowdOutcome { admitted, seats_sold, .. } = self.outcome;
        let held = self.view.capacity().saturating_sub(self.view.free() + seats_sold);
        if held > 0 {
            self.busy_s = now_s;
        }
        if self.production.room.is_some() {
            self.probe_without_admission();
        }
        if now_s >= self.next_progress_s {
            self.next_progress_s += PROGRESS_EVERY_S;
            let mut line = format!(
                "  minute {:2.0}: {seats_sold} seats sold, {held} held; {admitted} buyers admitted",
                now_s / 60.0
            );
            if self.production.room.is_some() {
                line += &format!(", {} numbers called", self.called);
            }
            if let Some((from, _)) = self.warnings.last() {
                line += &format!(", warned from number {from} on");
            }
            (self.script.say)(&line);
        }
    }

    fn next_serial(&mut self) -> Serial {
        self.serial += 1;
        Serial(self.serial)
    }

    /// `tier` limits a request for the best available seats.
    fn send(&mut self, tag: u64, buyer: Buyer, action: Action, tier: Option<usize>) {
        let command = Command { serial: self.next_serial(), buyer, action };
        let mut request =
            self.production.names.session_request(tag, CALL_TIMEOUT.as_millis() as u32, &command);
        if let (Some(session_request::Command::HoldBestAvailable(best)), Some(tier)) =
            (&mut request.command, tier)
        {
            best.category.clone_from(&self.view.tier(tier).category);
            best.zone.clone_from(&self.view.tier(tier).standing_zone);
        }
        self.session.push(request);
    }

    fn sum_up(self) -> CrowdOutcome {
        let end_s = self.now_s();
        let mut outcome = CrowdOutcome { end_s, ..self.outcome };
        (outcome.payments_per_second_peak, outcome.payment_wait_max_s) =
            (self.payments.peak_per_second, self.payments.wait_max_s);
        let mut told_s = Vec::new();
        for (buyer, visit) in
            self.visits.iter().enumerate().filter(|&(buyer, _)| self.script.people[buyer].shows_up())
        {
            let first_warning = self
                .numbers
                .get(buyer)
                .map(|&number| self.warnings.partition_point(|&(from, _)| from > number));
            let warned_s =
                first_warning.and_then(|index| self.warnings.get(index)).map(|&(_, time_s)| time_s);
            if visit.hold.is_some() {
                outcome.warned_wrongly += u32::from(warned_s.is_some());
                continue;
            }
            match visit.miss {
                Some((Miss::FoundNothing, _)) => outcome.found_nothing += 1,
                Some((Miss::Declined, _)) => outcome.declined += 1,
                None => {}
            }
            told_s.push(
                [warned_s, visit.miss.map(|(_, time_s)| time_s)].into_iter().flatten().fold(end_s, f64::min),
            );
        }
        told_s.sort_unstable_by(f64::total_cmp);
        outcome.hopeless_told_s = told_s.get(told_s.len() * 9 / 10).copied();
        outcome.late_p99_s = self.late_ms.value_at_quantile(0.99) as f64 / 1e3;
        outcome.reply_p99_s = self.reply_ms.value_at_quantile(0.99) as f64 / 1e3;
        outcome.is_saturated |= outcome.late_p99_s + outcome.reply_p99_s > DELAY_MAX_S;
        outcome
    }
}

fn record_seconds(histogram: &mut Histogram<u64>, seconds: f64) {
    // The histogram grows as needed, so this cannot fail.
    let _ = histogram.record((seconds * 1e3) as u64);
}
