//! The client of one buyer. It picks nodes, times out, retries, repeats, and records every attempt.

use std::ops::RangeInclusive;
use std::time::Duration;

use earlybird_proto::v1::session_request::Command;
use rand::Rng as _;
use rand::rngs::StdRng;
use rand::seq::IteratorRandom as _;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tonic::Status;

use super::lines::describe_attempt;
use super::rare::count_situations;
use super::wire::{SessionStream, no_answer, send_unary, to_command};
use crate::told::{Attempt, Call, Outcome, Request};
use crate::world::{NODES, World};

const ATTEMPTS_MAX: usize = 8;
/// Retries may start for this long after the last new request. With a time-out, that is at most ten seconds.
const RETRIES_END: Duration = Duration::from_secs(6);
const TIMEOUT_MS: RangeInclusive<u64> = 1_000..=4_000;
/// Some attempts time out while a healthy node works on them, so that the retry meets the first attempt.
const SHORT_TIMEOUT_MS: RangeInclusive<u64> = 5..=60;
/// A hasty buyer does not wait for a node that hangs, except during a payment.
const HASTY_TIMEOUT_MS: RangeInclusive<u64> = 120..=350;

/// The buyer makes no further call: the time is over, or the buyer has vanished.
pub(super) struct Gone;

pub(super) struct Caller {
    pub buyer: String,
    /// An index into `Sale::performances`.
    pub performance: usize,
    pub calls: Vec<Call>,
    /// Whether the buyer never retries, and soon gives up waiting.
    pub is_hasty: bool,
    /// The node of the next attempt, instead of a random one. An open session takes precedence.
    pub next_node: Option<usize>,
    world: World,
    rng: StdRng,
    /// No new request starts from this time on.
    end: Instant,
    uses_session: bool,
    /// An idle session, with its node.
    session: Option<(usize, SessionStream)>,
}

impl Caller {
    pub(super) fn new(world: &World, buyer: String, performance: usize, end: Instant) -> Self {
        let mut rng = world.rng(&format!("calls of {buyer}"));
        let uses_session = rng.random_bool(0.3);
        Self {
            buyer,
            performance,
            calls: Vec::new(),
            is_hasty: false,
            next_node: None,
            world: world.clone(),
            rng,
            end,
            uses_session,
            session: None,
        }
    }

    pub(super) async fn pause(&mut self, ms: RangeInclusive<u64>) {
        let pause = Duration::from_millis(self.rng.random_range(ms));
        sleep_until(self.end.min(Instant::now() + pause)).await;
    }

    /// Sends a request once.
    pub(super) async fn ask(&mut self, request: Request) -> Result<Outcome, Gone> {
        if self.rng.random_bool(0.08) {
            self.repeat_answered_request().await;
        }
        if Instant::now() >= self.end {
            return Err(Gone);
        }
        let (buyer, performance) = (self.buyer.clone(), self.performance);
        self.calls.push(Call { buyer, performance, request, attempts: Vec::new() });
        Ok(self.attempt(self.calls.len() - 1).await)
    }

    /// Sends a request until it has a reply or a final refusal.
    pub(super) async fn insist(&mut self, request: Request) -> Result<Outcome, Gone> {
        let mut outcome = self.ask(request).await?;
        let index = self.calls.len() - 1;
        while needs_retry(&outcome) && !self.is_hasty {
            let attempts = self.calls[index].attempts.len();
            let pause = Duration::from_millis(self.rng.random_range(0..=300 * attempts as u64));
            let is_late = Instant::now() + pause >= self.end + RETRIES_END;
            // Only a buyer who stops here shows whether "nothing changed" was true.
            let is_told_undone = self.calls[index]
                .attempts
                .iter()
                .all(|attempt| matches!(attempt.outcome, Outcome::Refused(_)));
            if is_late
                || attempts == ATTEMPTS_MAX
                || self.rng.random_bool(if is_told_undone { 0.6 } else { 0.04 })
            {
                self.world.note(&self.buyer, "gives up");
                return Err(Gone);
            }
            sleep(pause).await;
            outcome = self.attempt(index).await;
        }
        Ok(outcome)
    }

    /// Sends an earlier mutation again, as a double click or a proxy would.
    async fn repeat_answered_request(&mut self) {
        let is_answered = |call: &Call| {
            call.request.id().is_some()
                && call.attempts.iter().any(|attempt| matches!(attempt.outcome, Outcome::Replied(_)))
        };
        let answered = (0..self.calls.len()).filter(|&index| is_answered(&self.calls[index]));
        if let Some(index) = answered.choose(&mut self.rng)
            && Instant::now() < self.end
        {
            self.attempt(index).await;
        }
    }

    async fn attempt(&mut self, index: usize) -> Outcome {
        let request = self.calls[index].request.clone();
        let command = if self.uses_session { to_command(&request) } else { None };
        let in_session = command.is_some();
        let node = match &self.session {
            Some((node, _)) if in_session => *node,
            _ => self.next_node.take().unwrap_or_else(|| self.rng.random_range(0..NODES)),
        };
        let is_impatient = request.id().is_some() && self.rng.random_bool(0.1);
        let patience_ms = if is_impatient {
            SHORT_TIMEOUT_MS
        } else if self.is_hasty && !matches!(request, Request::PayHold(_)) {
            HASTY_TIMEOUT_MS
        } else {
            TIMEOUT_MS
        };
        let patience = Duration::from_millis(self.rng.random_range(patience_ms));
        // A deadline before the time-out lets the buyer hear the node's own answer to it.
        let deadline = self.rng.random_bool(0.5).then(|| patience * 4 / 5);

        let sent = self.world.now();
        let answer = timeout(patience, async {
            let Some(command) = command else {
                return send_unary(self.world.connect(node), request, deadline).await;
            };
            let answer = self.send_in_session(node, command, deadline).await;
            answer.unwrap_or_else(|broken| Outcome::Unknown(no_answer(broken.message())))
        });
        let outcome = answer.await.unwrap_or_else(|_| Outcome::Unknown(no_answer("timed out")));

        let attempt = Attempt { node, in_session, sent, ended: self.world.now(), outcome: outcome.clone() };
        let call = &mut self.calls[index];
        self.world.note(&self.buyer, describe_attempt(call, &attempt));
        count_situations(&self.world, call, &attempt);
        call.attempts.push(attempt);
        outcome
    }

    /// The session is kept only after a final answer, so that a retry can go to another node.
    async fn send_in_session(
        &mut self,
        node: usize,
        command: Command,
        deadline: Option<Duration>,
    ) -> Result<Outcome, Status> {
        let mut stream = match self.session.take() {
            Some((_, stream)) => stream,
            None => SessionStream::open(self.world.connect(node)).await?,
        };
        let outcome = stream.send(command, deadline).await?;
        if !needs_retry(&outcome) {
            self.session = Some((node, stream));
        }
        Ok(outcome)
    }
}

fn needs_retry(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Replied(_) => false,
        Outcome::Refused(failure) => failure.is_temporary(),
        Outcome::Unknown(_) => true,
    }
}
