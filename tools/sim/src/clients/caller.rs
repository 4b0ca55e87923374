//! One client. It picks nodes, times out, retries, and records every attempt.

use std::ops::{Deref, RangeInclusive};
use std::sync::Arc;
use std::time::Duration;

use earlybird_proto::v1;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::Crowd;
use super::board::Board;
use super::rare::count_situations;
use super::submission::write_checkout;
use crate::describe::describe_attempt;
use crate::dice::Dice;
use crate::methods::{Request, Rpc};
use crate::told::{Attempt, Call, Failure, Outcome};
use crate::wire::{Headers, SessionStream, no_answer, send, to_command};
use crate::world::{Moment, World};

const ATTEMPTS_MAX: u64 = 8;
/// Retries may start for this long after the last new request.
const RETRIES_END: Duration = Duration::from_secs(4);
const TIMEOUT_MS: RangeInclusive<u64> = 1_200..=4_000;
/// Some attempts time out while a healthy node works on them, so that the retry meets the first attempt.
const SHORT_TIMEOUT_MS: RangeInclusive<u64> = 5..=60;
/// A hasty buyer does not wait for a node that hangs, except during a payment.
const HASTY_TIMEOUT_MS: RangeInclusive<u64> = 120..=350;
/// L1.
const RECOVERS_WITHIN: Duration = Duration::from_secs(10);
/// An attempt that began in the last moments of a fault may hang, although a new one would succeed.
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
const PROBE_PAUSE: Duration = Duration::from_millis(200);

/// The client makes no further call in this piece of work: the time is over, or it has given up.
pub(super) struct Gone;

pub(super) type Step<T = ()> = Result<T, Gone>;
pub(super) type Answered<R> = Result<<R as Rpc>::Reply, Failure>;

pub(crate) struct Client {
    crowd: Crowd,
    /// For a buyer, the buyer's id.
    pub name: String,
    pub dice: Dice,
    /// An index into `Sale::performances`.
    pub(super) performance: usize,
    /// No new request starts from this time on.
    pub(super) end: Instant,
    /// Whether it never retries, and soon gives up waiting.
    pub(super) is_hasty: bool,
    /// The scanner whose token its next request carries.
    pub(super) scanner: Mutex<Option<v1::Scanner>>,
    /// Set once the buyer has signed in at the shop.
    pub(super) visitor: Mutex<Option<v1::Visitor>>,
    /// Whether it sends commands through a session, and whether that is a `BatchSession`.
    session_kind: Option<bool>,
    /// An idle session, with its node.
    session: Mutex<Option<(usize, SessionStream)>>,
}

impl Deref for Client {
    type Target = Crowd;

    fn deref(&self) -> &Crowd {
        &self.crowd
    }
}

impl Client {
    pub(super) fn new(crowd: Crowd, name: String, performance: usize) -> Self {
        let dice = Dice::new(&crowd.around.world, &name);
        let session_kind = dice.has_habit("sessions", 0.3).then(|| dice.roll(0.5));
        let end = Instant::now() + Duration::from_secs(3_600);
        Self {
            crowd,
            name,
            dice,
            performance,
            end,
            is_hasty: false,
            scanner: Mutex::default(),
            visitor: Mutex::default(),
            session_kind,
            session: Mutex::default(),
        }
    }

    pub(super) fn world(&self) -> &World {
        &self.around.world
    }

    pub(super) fn now_ms(&self) -> u64 {
        self.world().store_unix_ms().cast_unsigned()
    }

    /// The name of its performance.
    pub(super) fn target(&self) -> String {
        self.sale.performances[self.performance].name.clone()
    }

    /// One of the things of its performance on the board, most likely a recent one.
    pub(super) fn recall<T: Clone>(&self, list: impl Fn(&Board) -> &Vec<(usize, T)>) -> Step<T> {
        let board = self.board.lock();
        let own = list(&board).iter().rev().filter(|(index, _)| *index == self.performance);
        let recent: Vec<&T> = own.take(self.dice.pick(&[2, 6, 100])).map(|(_, thing)| thing).collect();
        self.dice.pick_any(&recent).cloned().ok_or(Gone)
    }

    pub(super) fn draw_node(&self) -> usize {
        let nodes = self.around.conditions.lock().list_remaining_nodes(self.world().nodes());
        if self.dice.roll(0.05) { self.dice.index(self.world().nodes()) } else { self.dice.pick(&nodes) }
    }

    pub(super) async fn pause(&self, ms: RangeInclusive<u64>) {
        sleep_until(self.end.min(Instant::now() + Duration::from_millis(self.dice.between(ms)))).await;
    }

    /// Reports a violation unless the condition holds, or a failover of the store may have undone what it rests on.
    pub(super) fn expect(&self, holds: bool, violation: impl FnOnce() -> String) {
        if !holds && !self.sale.may_lose_commits {
            self.world().report(violation());
        }
    }

    /// Sends a request once.
    pub(super) async fn ask<R: Rpc>(&self, request: R) -> Step<Answered<R>> {
        self.ask_node(None, request).await
    }

    pub(super) async fn ask_node<R: Rpc>(&self, node: Option<usize>, request: R) -> Step<Answered<R>> {
        let (index, sent) = self.begin_call(request.into())?;
        Ok(self.attempt(index, sent, node).await.read())
    }

    /// Sends a request until it has a reply or a final refusal.
    pub(super) async fn insist<R: Rpc>(&self, request: R) -> Step<Answered<R>> {
        Ok(self.send_until_answered(request.into()).await?.read())
    }

    /// As `insist`, for work that ends with a refusal.
    pub(super) async fn obtain<R: Rpc>(&self, request: R) -> Step<R::Reply> {
        self.insist(request).await?.map_err(|_| Gone)
    }

    /// Sends new requests until one has a reply, for at most ten seconds. Returns the last error otherwise.
    pub(crate) async fn probe<R: Rpc>(
        &self,
        node: Option<usize>,
        make_request: impl Fn() -> R,
    ) -> Result<R::Reply, String> {
        let deadline = Instant::now() + RECOVERS_WITHIN;
        loop {
            let (index, sent) = self.add_call(make_request().into(), self.world().now());
            let patience = PROBE_TIMEOUT.min(deadline - Instant::now());
            let outcome = self.attempt_within(index, sent, node.or(Some(self.draw_node())), patience).await;
            match outcome.read() {
                Err(failure) if Instant::now() + PROBE_PAUSE >= deadline => return Err(failure.message),
                Err(_) => sleep(PROBE_PAUSE).await,
                Ok(reply) => return Ok(reply),
            }
        }
    }

    /// Sends a request without recording it: a page of a list, or one that must be refused.
    pub(super) async fn peek<R: Rpc>(&self, request: R) -> Answered<R> {
        let (to, request) = (self.world().connect(self.draw_node()), request.into());
        let outcome = timeout(PROBE_TIMEOUT, send(to, &request, Headers::default())).await;
        outcome.map_err(|_| no_answer("timed out"))?.read()
    }

    /// Records a reply that the client has put together from pages or from a stream.
    pub(super) fn record<R: Rpc>(&self, request: R, sent: Moment, reply: &R::Reply) {
        let (index, _) = self.add_call(request.into(), sent);
        self.end_attempt(
            index,
            Attempt {
                node: 0,
                position: None,
                sent,
                ended: self.world().now(),
                outcome: Outcome::of_reply(reply),
            },
        );
    }

    async fn send_until_answered(&self, request: Request) -> Step<Outcome> {
        let (index, sent) = self.begin_call(request)?;
        let mut outcome = self.attempt(index, sent, None).await;
        for attempts in 1..=ATTEMPTS_MAX {
            if !outcome.needs_retry() || self.is_hasty {
                return Ok(outcome);
            }
            let pause = Duration::from_millis(self.dice.between(0..=300 * attempts));
            // Only a client who stops here shows whether "nothing changed" was true.
            let is_told_undone = !self.told.lock().calls[index].may_be_executed();
            if attempts == ATTEMPTS_MAX
                || Instant::now() + pause >= self.end + RETRIES_END
                || self.dice.roll(if is_told_undone { 0.4 } else { 0.04 })
            {
                break;
            }
            sleep(pause).await;
            outcome = self.attempt(index, self.world().now(), None).await;
        }
        self.world().note(&self.name, "gives up");
        Err(Gone)
    }

    fn begin_call(&self, request: Request) -> Step<(usize, Moment)> {
        if Instant::now() >= self.end { Err(Gone) } else { Ok(self.add_call(request, self.world().now())) }
    }

    pub(super) fn add_call(&self, request: Request, first_sent: Moment) -> (usize, Moment) {
        let encoded = request.encode();
        let is_named = |name: &str| encoded.windows(name.len()).any(|part| part == name.as_bytes());
        let performance = self.sale.performances.iter().position(|terms| is_named(&terms.name));
        let checkout =
            self.visitor.lock().as_ref().and_then(|visitor| write_checkout(&request, visitor)).map(Arc::new);
        let (request, scanner, calls) =
            (Arc::new(request), self.scanner.lock().take().map(Arc::new), &mut self.told.lock().calls);
        calls.push(Call {
            client: self.name.clone(),
            performance,
            request,
            scanner,
            checkout,
            first_sent,
            attempts: Vec::new(),
        });
        (calls.len() - 1, first_sent)
    }

    pub(super) async fn attempt(&self, index: usize, sent: Moment, node: Option<usize>) -> Outcome {
        let request = Arc::clone(&self.told.lock().calls[index].request);
        let patience_ms = if request.id().is_some() && self.dice.has_habit("impatience", 0.08) {
            SHORT_TIMEOUT_MS
        } else if self.is_hasty && !request.asks_provider() {
            HASTY_TIMEOUT_MS
        } else {
            TIMEOUT_MS
        };
        let patience = Duration::from_millis(self.dice.between(patience_ms));
        let outcome = self.attempt_within(index, sent, node, patience).await;
        self.world().count_attempt(&self.name, sent);
        outcome
    }

    pub(super) async fn attempt_within(
        &self,
        index: usize,
        sent: Moment,
        node: Option<usize>,
        patience: Duration,
    ) -> Outcome {
        let (request, scanner, checkout) = {
            let call = &self.told.lock().calls[index];
            (Arc::clone(&call.request), call.scanner.clone(), call.checkout.clone())
        };
        let command = self.session_kind.zip(to_command(&request)).filter(|_| checkout.is_none());
        let session = if command.is_some() { self.session.lock().take() } else { None };
        let node = session.as_ref().map(|(node, _)| *node).or(node).unwrap_or_else(|| self.draw_node());
        // A deadline before the time-out lets the client hear the node's own answer to it.
        let deadline = self.dice.roll(0.5).then(|| patience * 4 / 5);
        let answer = timeout(patience, async {
            let Some((is_batched, command)) = command else {
                let headers = Headers { deadline, token: scanner.as_ref().map(|scanner| &*scanner.token) };
                let Some(checkout) = checkout else {
                    return Ok(send(self.world().connect(node), &request, headers).await);
                };
                let checkout = Request::from(v1::SubmitCheckoutRequest::clone(&checkout));
                let outcome = send(self.world().connect(node), &checkout, headers).await;
                let Ok(mut paid) = outcome.read::<v1::Checkout>() else { return Ok(outcome) };
                self.world().count_answered(checkout.method());
                return Ok(Outcome::of_reply(
                    &paid.parts.pop().and_then(|part| part.order).unwrap_or_default(),
                ));
            };
            let mut stream = match session {
                Some((_, stream)) => stream,
                None => SessionStream::open(self.world().connect(node), is_batched).await?,
            };
            let timeout_ms = deadline.map_or(0, |deadline| deadline.as_millis() as u32);
            stream.send(vec![v1::SessionRequest { tag: sent.order, timeout_ms, command: Some(command) }]);
            let mut answers = stream.receive().await?;
            assert!(
                matches!(*answers, [(tag, _)] if tag == sent.order),
                "a session answers each command once, with its tag"
            );
            let (_, outcome) = answers.remove(0);
            self.world().count_answered(SessionStream::name_method(is_batched));
            // The session is kept only after a final answer, so that a retry can go to another node.
            *self.session.lock() = (!outcome.needs_retry()).then_some((node, stream));
            Ok::<_, tonic::Status>(outcome)
        });
        let outcome = match answer.await {
            Ok(answer) => answer.unwrap_or_else(|broken| Outcome::Unknown(no_answer(broken.message()))),
            Err(_) => Outcome::Unknown(no_answer("timed out")),
        };
        self.end_attempt(
            index,
            Attempt { node, position: None, sent, ended: self.world().now(), outcome: outcome.clone() },
        );
        outcome
    }

    pub(super) fn end_attempt(&self, index: usize, attempt: Attempt) {
        let call = &mut self.told.lock().calls[index];
        self.world().note(&self.name, describe_attempt(call, &attempt));
        count_situations(self.world(), call, &attempt);
        self.board.lock().learn(call, &attempt);
        call.attempts.push(attempt);
    }
}
