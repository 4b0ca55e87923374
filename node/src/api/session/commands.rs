//! Reads commands and submits them to their shards in batches.
//!
//! ```text
//!  poll_commands ──► accept_command ──► route_command ──► batch_command ──► submit_batch ──► shard
//!  reads up to         │ not owned by     │ the owner is    │ needs the        │ certain to be
//!  256 messages        │ this node:       │ not known yet:  │ buyer's grade:   │ rejected:
//!                      ▼ forwarded        ▼ waits           ▼ awaiting_grade   ▼ error reply
//! ```
//!
//! While seats are mostly taken, `taken_holds.rs` answers holds before they are decoded.

use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use earlybird_core::runtime::traces::{Part, Span, draw_call, is_recording};
use earlybird_core::sale::reply::{ReplyTicket, ReplyTo, Unavailable};
use earlybird_core::sale::shard::QueuedCommand;
use earlybird_engine::{Rejection, RequestId, Urgency};
use earlybird_proto::v1;
use earlybird_proto::v1::session_request::Command;
use tokio::time::Instant;
use tonic::Status;

use super::RouteIndex;
use super::Session;
use super::awaiting_grade::CommandAwaitingGrade;
use super::background;
use super::decode::decode_request;
use super::in_flight::{CommandStage, InFlightCommand};
use super::routes::{
    DeferredHold, ReadyCommand, RouteState, WaitingCommand, is_settled_later, may_overtake_holds,
};
use super::wire;
use crate::api::commands::check_session_command;
use crate::api::errors::{Problem, Reason};
use crate::api::grade::{GradeLookup, GradeQuery};
use crate::api::metrics::CommandKind;
use crate::api::request::CheckedRequest;
use crate::api::share::ShareLookup;
use crate::api::wire::deadline;
use crate::api::wire::fingerprint::Fingerprinter;

/// A command as the client sent it.
pub(super) struct ReceivedCommand {
    pub(super) tag: u64,
    pub(super) timeout_ms: u32,
    pub(super) message: Bytes,
    pub(super) now: Instant,
    /// Whether its latency is measured.
    pub(super) timed: bool,
    /// Of its decision, if another node has sent it here.
    pub(super) span: Span,
}

/// Most commands that are read before they are submitted: as many as a shard takes in one wake-up.
const BATCH_MAX: usize = 256;

/// After so many holds in a row that may succeed, the rest of a batch is not previewed: each would be decided twice.
const PASSES_BEFORE_SKIPPING: usize = 16;

/// The longest command. One with 1,000 seats has 5 kilobytes.
pub(super) const COMMAND_BYTES_MAX: usize = 64 * 1024;

/// Most bytes of commands that a session keeps until another node has answered. Beyond it no further ones are read.
const KEPT_BYTES_MAX: usize = 512 * 1024;

/// About what a command takes until its reply, beside the message that is kept.
const COMMAND_BYTES: usize = 512;
/// In which steps these count as memory of the client.
const COUNTED_STEP_BYTES: usize = 64 * 1024;

impl Session {
    /// Reads up to [`BATCH_MAX`] commands of the client and submits them. Returns whether more may be ready to be read.
    pub(super) fn poll_commands(&mut self, context: &mut Context<'_>) -> bool {
        let now = Instant::now();
        // 1. A client with too many commands in flight is not read from: HTTP/2 flow control then makes it wait.
        let limit = self.in_flight_max().saturating_sub(self.count_unanswered()).min(BATCH_MAX);
        let mut touched = std::mem::take(&mut self.touched);
        // 2. Each command joins the batch of its performance; `touched` lists the routes whose batches have commands.
        let mut read = 0;
        while read < limit && self.in_flight.message_bytes() < KEPT_BYTES_MAX {
            let Some(commands) = self.commands.as_mut() else { break };
            match commands.poll_command(context) {
                Poll::Pending => break,
                Poll::Ready(Some(message)) => {
                    let timed = read == 0;
                    let accepted =
                        message.and_then(|message| match self.defer_hold(message, timed, &mut touched) {
                            Some(message) => self.accept_command(message, now, timed, &mut touched),
                            None => Ok(()),
                        });
                    if let Err(status) = accepted {
                        // The connection broke, or the client does not speak the protocol. Commands in flight still get
                        // replies.
                        self.commands = None;
                        self.ending.get_or_insert(status);
                    }
                    read += 1;
                }
                Poll::Ready(None) => self.commands = None,
            }
        }
        // 3. One submission for each performance, however many commands it got: a shard is woken once.
        for route in touched.drain(..) {
            self.resolve_deferred_holds(route, now);
            self.submit_batch(route);
        }
        self.touched = touched;
        self.count_memory();
        read == limit && limit > 0
    }

    /// How many commands may be in flight. While clients have taken all memory that they may, it is one after the other.
    fn in_flight_max(&self) -> usize {
        let is_used_up = self.call.as_ref().is_some_and(|call| call.has_used_up_memory());
        if is_used_up { 1 } else { self.api.config.session_in_flight_max }
    }

    /// Counts the commands in flight as memory of the client, in large steps, since most sessions have few.
    fn count_memory(&mut self) {
        let Some(call) = &self.call else { return };
        let bytes = self.in_flight.message_bytes() + self.in_flight.len() * COMMAND_BYTES;
        let bytes = bytes / COUNTED_STEP_BYTES * COUNTED_STEP_BYTES;
        if bytes != self.counted_bytes {
            call.replace_bytes(self.counted_bytes, bytes);
            self.counted_bytes = bytes;
        }
    }

    /// Decodes and checks one command, and puts it on its way. `timed` is set for the first command of a batch alone:
    /// it has waited longest, and reading the clock for each command would cost too much.
    ///
    /// # Errors
    /// The message is too long, or has no readable tag, so no error reply can name it. The session then ends.
    fn accept_command(
        &mut self,
        message: Bytes,
        now: Instant,
        timed: bool,
        touched: &mut Vec<RouteIndex>,
    ) -> Result<(), Status> {
        let max = COMMAND_BYTES_MAX;
        if self.origin.may_forward && message.len() > max {
            // The transport accepts a few bytes more, for the fields that nodes add to forwarded commands. A client
            // gets the transport's own message.
            let length = message.len();
            let problem =
                format!("decoded message length too large: found {length} bytes, the limit is: {max} bytes");
            return Err(Status::out_of_range(problem));
        }
        // 1. A command of a performance that this node is not known to own is not decoded: its owner does that.
        let may_leave_session =
            self.origin.may_forward || (self.refund_calls.is_some() && wire::may_be_refund(&message));
        if may_leave_session
            && let Some(header) = wire::CommandHeader::read_from(&message)
            && (self.accept_admin_refund(header, &message, now)
                || self.accept_for_peer(header, &message, now, timed))
        {
            return Ok(());
        }
        // 2. A message that cannot be decoded gets an error reply, as long as its tag can be read.
        let request = match decode_request(&message) {
            Ok(request) => request,
            Err(problem) => {
                let tag = wire::tag_of(&message).ok_or_else(|| Status::from(problem.clone()))?;
                self.send_error(tag, None, CommandKind::INVALID, problem);
                return Ok(());
            }
        };
        // 3. A checked command takes a slot, under which its reply will come back, and goes to its route.
        match self.check_command(request.command) {
            Ok(checked) => {
                let route = self.routes.find_or_insert(checked.performance());
                if self.origin.is_forwarded
                    && let Some(route) = self.routes.get_mut(route)
                {
                    route.enter_round(wire::round_of(&message));
                }
                let span = self.begin_forwarded_span(&message, &checked);
                let (tag, timeout_ms) = (request.tag, request.timeout_ms);
                let received = ReceivedCommand { tag, timeout_ms, message, now, timed, span };
                let slot = self.take_slot(received, route, checked.kind());
                self.route_command(route, slot, checked, now, touched);
            }
            Err(problem) => self.send_error(request.tag, None, CommandKind::INVALID, problem),
        }
        Ok(())
    }

    /// Answers the deferred holds of a route whose seats are taken. The others join its batch in the order in which they were read.
    fn resolve_deferred_holds(&mut self, index: RouteIndex, now: Instant) {
        if self.routes.get(index).is_none_or(|route| route.deferred.is_empty()) {
            return;
        }
        self.reject_taken_holds(index, now);
        let Some(route) = self.routes.get_mut(index).filter(|route| !route.deferred.is_empty()) else {
            return;
        };
        let mut deferred = std::mem::take(&mut route.deferred);
        let mut others = route.batch.split_off(deferred[0].position).into_iter();
        let mut position = deferred[0].position;
        for hold in deferred.drain(..) {
            if let Some(route) = self.routes.get_mut(index) {
                route.batch.extend(others.by_ref().take(hold.position - position));
            }
            position = hold.position;
            let tag = hold.tag;
            if let Err(problem) = self.batch_deferred_hold(index, hold, now) {
                self.send_error(tag, None, CommandKind::INVALID, problem);
            }
        }
        if let Some(route) = self.routes.get_mut(index) {
            route.batch.extend(others);
            route.deferred = deferred;
        }
    }

    fn batch_deferred_hold(
        &mut self,
        index: RouteIndex,
        hold: DeferredHold,
        now: Instant,
    ) -> Result<(), Problem> {
        let DeferredHold { tag, message, number, timed, .. } = hold;
        let v1::SessionRequest { timeout_ms, command, .. } = decode_request(&message)?;
        let checked = self.check_command(command)?;
        let received = ReceivedCommand { tag, timeout_ms, message, now, timed, span: Span::default() };
        let slot = self.take_slot(received, index, checked.kind());
        if let (Some(route), Some(command)) = (self.routes.get_mut(index), self.in_flight.get_mut(slot)) {
            (command.number, command.stage) = (number, CommandStage::AtShard);
            route.add_undecided(command.kind);
            let expires_at = command.expires_at;
            self.batch_complete_command(index, slot, checked, expires_at);
        }
        Ok(())
    }

    /// Stores a command as in flight, and returns its slot.
    pub(super) fn take_slot(
        &mut self,
        received: ReceivedCommand,
        route: RouteIndex,
        kind: CommandKind,
    ) -> u32 {
        let ReceivedCommand { tag, timeout_ms, message, now, timed, span } = received;
        self.commands_read += 1;
        self.routes.count_sent(route, kind);
        self.in_flight.insert(InFlightCommand {
            tag,
            route,
            kind,
            timed_since: timed.then_some(now),
            expires_at: deadline::of_command(now, timeout_ms, self.api.config.request_timeout),
            number: self.commands_read,
            message: self.origin.may_forward.then_some(message),
            stage: CommandStage::InQueue,
            is_timed_out: false,
            may_be_executed: false,
            span,
            reservation: None,
            claim: None,
            buyer: None,
        })
    }

    /// Begins the span of a command that another node has sent here, which says whether it is recorded.
    fn begin_forwarded_span(&self, message: &[u8], checked: &CheckedRequest) -> Span {
        if !self.origin.is_forwarded {
            return Span::default();
        }
        let above = if is_recording() { wire::span_above(message) } else { None };
        begin_span(checked.kind(), checked.request_id(), above)
    }

    fn check_command(&mut self, command: Option<Command>) -> Result<CheckedRequest, Problem> {
        let mut checked = check_session_command(command, &mut self.fingerprinter)?;
        checked
            .authorise_caller(&self.origin.caller)
            .map_err(|status| Problem::from_caller_check(&status))?;
        if checked.buyer().is_none() {
            // `accept_admin_refund` has taken every well-formed one. This one would not be recorded.
            return Err(Problem::invalid_field(
                "buyer_id",
                "required in a message that contains several commands",
            ));
        }
        if checked.coupon.is_some() {
            // Reserving a coupon waits for the store, as writing down an account does. In a session that would hold up the
            // commands behind it.
            return Err(Problem::invalid_field(
                "coupon",
                "is accepted only in a unary PayHold call; leave it out in a Session",
            ));
        }
        if checked.refund_account().is_some() {
            return Err(Problem::invalid_field(
                "refund_account",
                "is accepted only in a unary RefundOrder call; a Session cannot refund a deposit",
            ));
        }
        self.api.route_payment(&mut checked)?;
        Ok(checked)
    }

    /// Puts a command into the batch of its shard, or into the queue of a performance whose owner is being searched.
    fn route_command(
        &mut self,
        index: RouteIndex,
        slot: u32,
        checked: CheckedRequest,
        now: Instant,
        touched: &mut Vec<RouteIndex>,
    ) {
        let Some(command) = self.in_flight.get(slot) else { return };
        let (number, expires_at) = (command.number, command.expires_at);
        let Some(route) = self.routes.get_mut(index) else { return };
        if matches!(route.state, RouteState::Peer(_)) {
            // `accept_for_peer` could not read its performance without decoding it.
            return self.forward_or_queue(index, slot, now, None);
        }
        // 1. The first command of a batch makes sure that the route has an open shard. The others rely on that: the
        //    look at the shard takes a lock.
        let is_first = !route.has_batch();
        if is_first && (matches!(route.state, RouteState::Unknown) || route.is_stale()) {
            // A new shard is used at once only when no command is undecided: the closed shard may still refuse earlier
            // commands, which are then submitted again and must come first.
            let active = self.api.node.directory.active_shard(route.id()).filter(|_| route.is_all_decided());
            match active {
                Some(shard) => route.use_shard(shard),
                None => {
                    let api = Arc::clone(&self.api);
                    let may_forward = self.origin.may_forward;
                    self.background.push(background::find_owner(api, index, route.id(), may_forward, None));
                    route.search_owner();
                }
            }
        }
        // 2. Without a shard the command waits in the route; `end_owner_search` takes it from there.
        if let RouteState::Searching(search) = &mut route.state {
            self.deadline_timer.add_deadline(expires_at);
            return search.push(WaitingCommand { slot, number, checked: Some(checked), expires_at });
        }
        // 3. With one it joins the batch, which `poll_commands` submits.
        if is_first {
            touched.push(index);
        }
        self.batch_command(index, slot, checked, expires_at);
    }

    /// Adds a command that waited for its shard to the batch.
    pub(super) fn batch_waiting_command(&mut self, index: RouteIndex, command: WaitingCommand) {
        let WaitingCommand { slot, checked, expires_at, .. } = command;
        let checked = checked.map_or_else(|| self.check_stored_message(slot), Ok);
        match checked {
            Ok(checked) => self.batch_command(index, slot, checked, expires_at),
            Err(problem) => self.send_result(slot, Err(problem)),
        }
    }

    /// Checks a command that was stored undecoded, because another node seemed to own its performance.
    fn check_stored_message(&mut self, slot: u32) -> Result<CheckedRequest, Problem> {
        let message = self.in_flight.get(slot).and_then(|command| command.message.clone());
        let lost = || Problem::new(Reason::Internal, "internal error: the command was not kept");
        self.check_command(decode_request(&message.ok_or_else(lost)?)?.command)
    }

    /// Adds a command to the batch of its shard, after a look-up of the buyer's grade or mailbox if it matters.
    fn batch_command(
        &mut self,
        index: RouteIndex,
        slot: u32,
        mut checked: CheckedRequest,
        expires_at: Instant,
    ) {
        let (Some(route), Some(command)) = (self.routes.get_mut(index), self.in_flight.get_mut(slot)) else {
            return;
        };
        command.stage = CommandStage::AtShard;
        route.add_undecided(command.kind);
        let kind = command.kind;
        let Some(shard) = route.shard.as_ref() else { return };
        let needs_grade = matches!(self.api.fill_grade(&mut checked, shard), GradeLookup::Needed);
        let share = ShareLookup::of_request(&checked, shard);
        let is_ready = !needs_grade && share.is_none();
        if is_ready && (route.awaiting_grade.is_empty() || may_overtake_holds(kind)) {
            return self.batch_complete_command(index, slot, checked, expires_at);
        }
        if !is_ready {
            let (api, grade) =
                (Arc::clone(&self.api), needs_grade.then(|| GradeQuery::new(&checked, shard)).flatten());
            self.background.push(background::look_up_facts(api, (index, slot), grade, share, expires_at));
        }
        route.awaiting_grade.push(CommandAwaitingGrade { slot, checked, expires_at, is_ready });
    }

    /// Adds a command to the batch of its shard, with the names of category and zone resolved by the layout.
    pub(super) fn batch_complete_command(
        &mut self,
        index: RouteIndex,
        slot: u32,
        checked: CheckedRequest,
        expires_at: Instant,
    ) {
        let Some(route) = self.routes.get_mut(index) else { return };
        if route.is_round_refused() {
            return self.send_result(slot, Err(Unavailable::NotOwner.into()));
        }
        let Some(shard) = &route.shard else { return };
        match checked.into_command(&shard.performance().layout) {
            Ok(command) => {
                shard.figures().count_requests(&command.action);
                route.batch.push(ReadyCommand { slot, command, expires_at });
            }
            Err(rejection) => {
                let problem = Problem::from_rejection(rejection, &shard.performance().name);
                self.send_result(slot, Err(problem));
            }
        }
    }

    /// Submits the batch of a route to its shard.
    pub(super) fn submit_batch(&mut self, index: RouteIndex) {
        let Some(route) = self.routes.get_mut(index).filter(|route| !route.batch.is_empty()) else { return };
        let Some(shard) = route.shard.clone() else { return };
        // 1. In a rush most holds are for seats that are taken. The preview rejects them on this task, so that the shard's
        //    queue is left to commands that change something. Holds of seats that an undecided command may free are left to the
        //    shard, but not all others with them: in a burst, each session always has some release in flight.
        let requests = route.batch.iter().filter_map(|ready| ready.command.request.map(|stamp| stamp.id));
        let is_normal = |ready: &ReadyCommand| ready.command.action.urgency() == Urgency::Normal;
        let mut preview =
            (route.batch.iter().any(is_normal) && shard.is_open()).then(|| shard.preview_holds(requests));
        if !route.may_look_ahead() {
            let actions = route.batch.iter().map(|ready| &ready.command.action);
            preview = preview.and_then(|preview| preview.allow_for_returns(actions));
        }
        let mut rejected = std::mem::take(&mut self.rejected);
        let is_forwarded = self.origin.is_forwarded;
        if let Some(preview) = preview {
            // The preview holds a lock on the state, which the shard needs. It is dropped at the end of this block.
            let mut passed = 0;
            route.batch.retain(|ready| {
                if passed >= PASSES_BEFORE_SKIPPING {
                    return true;
                }
                let Some(rejection) = preview.find_rejection(&ready.command) else {
                    passed += usize::from(is_normal(ready));
                    return true;
                };
                passed = 0;
                rejected.push((ready.slot, rejection));
                false
            });
        }
        for ReadyCommand { slot, command, expires_at } in route.batch.drain(..) {
            let reply = ReplyTo::Port(ReplyTicket::new(self.reply_queue.clone(), slot.into()));
            if let Some(in_flight) = self.in_flight.get_mut(slot) {
                in_flight.buyer = command.action.buyer().cloned();
            }
            let span = match command.request {
                Some(request) if !is_forwarded => {
                    let kind = self.in_flight.get(slot).map_or(CommandKind::INVALID, |command| command.kind);
                    begin_span(kind, request.id, draw_call().then_some(0))
                }
                _ => self.in_flight.take_span(slot),
            };
            route.jobs.push(QueuedCommand { command, expires_at: Some(expires_at), reply, span });
        }
        // 2. The shard gets the others in one go. Its replies come back through `reply_queue`, under the slots as tags.
        if !route.jobs.is_empty() {
            shard.submit_commands(&mut route.jobs);
        }
        // 3. Rejections are sent last: sending a reply borrows the whole session.
        for (slot, rejection) in rejected.drain(..) {
            self.expects_taken_seats |= matches!(rejection, Rejection::SeatTaken(_));
            self.send_result(slot, Err(Problem::from_rejection(rejection, &shard.performance().name)));
        }
        self.rejected = rejected;
    }
}

/// Begins the span of a command's decision, if it needs one: some are recorded, and the log names the trace of those that the
/// payment provider is asked about. A command has no headers, so its trace has the id of its request, which its client knows. `above`
/// is the span that it comes below, and 0 if there is none; without it, nothing is recorded.
fn begin_span(kind: CommandKind, request: RequestId, above: Option<u64>) -> Span {
    if above.is_none() && !is_settled_later(kind) {
        return Span::default();
    }
    Span::of_request(Part::Decision, request.0, above)
}

/// The id of the request of an encoded command; none if it has no valid one.
pub(super) fn read_request_id(message: &[u8]) -> Option<RequestId> {
    let request = decode_request(message).ok()?;
    let checked = check_session_command(request.command, &mut Fingerprinter::default()).ok()?;
    Some(checked.request_id())
}
