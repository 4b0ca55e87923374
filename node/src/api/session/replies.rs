//! Turns the engine's answers, peers' replies and errors into the replies that the client gets.

use std::sync::Arc;

use bytes::Bytes;
use earlybird_core::sale::reply::{Failure, SessionReply, Unavailable};
use earlybird_engine::Answer;
use earlybird_proto::v1;
use earlybird_proto::v1::session_response::Result as Message;
use tokio::time::Instant;

use super::in_flight::{CommandStage, InFlightCommand};
use super::reply_queue::QueuedReply;
use super::wire::ClientReply;
use super::{RouteIndex, Session, background};
use crate::api::errors::{Problem, Reason, denies_execution, is_owner_change};
use crate::api::metrics::{CommandKind, CommandOutcome};
use crate::api::response::{FOREIGN_ANSWER, write_hold, write_waitlist_entry};

/// What the reply needs of a command that was in flight.
struct AnsweredCommand {
    tag: u64,
    route: RouteIndex,
    kind: CommandKind,
    timed_since: Option<Instant>,
}

/// Whether a peer's reply says that nothing changed.
fn is_denial(reply: &[u8]) -> bool {
    let result = <v1::SessionResponse as prost::Message>::decode(reply).ok().and_then(|reply| reply.result);
    matches!(result, Some(Message::Error(error)) if denies_execution(&error.reason))
}

/// The slot of a command that was submitted with it as the tag, so it always fits.
fn slot_of(tag: u64) -> u32 {
    tag as u32
}

impl Session {
    /// Handles the replies that shards have put into the queue.
    pub(super) fn handle_replies(&mut self) {
        let mut delivered = std::mem::take(&mut self.delivered);
        self.reply_queue.drain_into(&mut delivered);
        if !delivered.is_empty() {
            for delivered in delivered.drain(..) {
                match delivered {
                    QueuedReply::Reply(SessionReply { tag, reply: Ok(answer) }) => {
                        self.reply_or_settle(slot_of(tag), answer);
                    }
                    QueuedReply::Reply(SessionReply { tag, reply: Err(Failure::Unavailable(reason)) })
                        if matches!(reason, Unavailable::NotOwner | Unavailable::Draining)
                            && self.requeue_for_new_owner(slot_of(tag)) => {}
                    QueuedReply::Reply(SessionReply { tag, reply: Err(failure) }) => {
                        let problem = Problem::from_failure(failure, self.performance_of(slot_of(tag)));
                        self.send_result(slot_of(tag), Err(problem));
                    }
                    QueuedReply::Lost { tag } => {
                        self.send_result(slot_of(tag), Err(Unavailable::ShardRestarted.into()))
                    }
                }
            }
        }
        self.delivered = delivered;
    }

    /// The full name of the performance of a command in flight.
    fn performance_of(&self, slot: u32) -> &str {
        let route = self.in_flight.get(slot).and_then(|command| self.routes.get(command.route));
        route.and_then(|route| route.shard.as_ref()).map_or("", |shard| &shard.performance().name)
    }

    /// Sends the reply to a command that the engine accepted. A payment or refund is settled first, in the background.
    fn reply_or_settle(&mut self, slot: u32, answer: Answer) {
        let Some(command) = self.in_flight.get_mut(slot) else { return };
        let (expires_at, buyer) = (command.expires_at, command.buyer.take());
        let Some(shard) = self.routes.get(command.route).and_then(|route| route.shard.as_ref()) else {
            return;
        };
        let message = match answer {
            Answer::WaitlistJoined { .. } | Answer::GroupJoined { .. } => {
                Ok(Message::WaitlistEntry(write_waitlist_entry(shard, buyer, &answer).unwrap_or_default()))
            }
            Answer::WaitlistLeft { .. } | Answer::GroupLeft => {
                Ok(Message::Left(v1::LeaveWaitlistResponse {}))
            }
            Answer::PaymentBegun { order, .. } => {
                let (api, shard) = (Arc::clone(&self.api), Arc::clone(shard));
                let settling = async move { api.settle_payment(&shard, order, expires_at).await };
                return self.background.push(background::settle_order(slot, settling));
            }
            Answer::RefundBegun { refund, order, .. } => {
                let (api, shard) = (Arc::clone(&self.api), Arc::clone(shard));
                let settling = async move { api.settle_refund(&shard, refund, order, expires_at).await };
                return self.background.push(background::settle_order(slot, settling));
            }
            answer => write_hold(shard, buyer, answer)
                .map(Message::Hold)
                .ok_or_else(|| Problem::new(Reason::Internal, FOREIGN_ANSWER)),
        };
        self.send_result(slot, message);
    }

    /// Frees the slot of a command that gets its reply. Commands that waited for its decision are sent. None if the client has heard of
    /// a time-out instead.
    fn free_slot(&mut self, slot: u32) -> Option<AnsweredCommand> {
        let &InFlightCommand {
            tag,
            route,
            kind,
            timed_since,
            stage,
            is_timed_out,
            ref reservation,
            ref claim,
            ..
        } = self.in_flight.get(slot)?;
        if let Some(pending) = reservation {
            self.api.settle_reservation(pending);
        }
        if let Some(claim) = claim {
            claim.end();
        }
        self.in_flight.remove(slot);
        self.routes.count_answered(route, kind);
        if stage != CommandStage::InQueue
            && let Some(found) = self.routes.get_mut(route)
        {
            found.remove_undecided(kind);
            self.resume_waiting(route);
        }
        (!is_timed_out).then_some(AnsweredCommand { tag, route, kind, timed_since })
    }

    /// Passes the reply of another node on to the client. That node has counted the command in its metrics.
    pub(super) fn pass_peer_reply(&mut self, slot: u32, reply: Bytes) {
        if self.may_be_executed(slot) && is_denial(&reply) {
            return self.send_result(slot, Err(Problem::owner_lost()));
        }
        let Some(command) = self.free_slot(slot) else {
            return tracing::debug!("the reply of another node comes after its time-out");
        };
        self.ready.push_back(ClientReply::FromPeer { tag: command.tag, reply });
    }

    fn may_be_executed(&self, slot: u32) -> bool {
        self.in_flight.get(slot).is_some_and(|command| command.may_be_executed)
    }

    /// Ends a command in flight: counts it, and sends its result or error.
    pub(super) fn send_result(&mut self, slot: u32, message: Result<Message, Problem>) {
        let message = match message {
            Err(problem) if self.may_be_executed(slot) => Err(problem.after_execution()),
            message => message,
        };
        // Before the slot is freed, which lets waiting commands go on.
        if self.origin.is_forwarded
            && message.as_ref().is_err_and(|problem| is_owner_change(problem.reason.as_str_name()))
            && let Some(route) =
                self.in_flight.get(slot).and_then(|command| self.routes.get_mut(command.route))
        {
            route.refuse_round();
        }
        let Some(command) = self.free_slot(slot) else { return };
        if let Some(since) = command.timed_since {
            let time = since.elapsed();
            self.api.meters.record_latency(command.kind, time);
            if let Some(shard) = self.routes.get(command.route).and_then(|route| route.shard.as_ref()) {
                shard.figures().count_answer(time);
            }
        }
        match message {
            Ok(message) => {
                self.count_command(Some(command.route), command.kind, None);
                self.ready.push_back(ClientReply::of_result(command.tag, message));
            }
            Err(problem) => self.send_error(command.tag, Some(command.route), command.kind, problem),
        }
    }

    /// Sends the error of a command. `route` is none if the message names no performance.
    pub(super) fn send_error(
        &mut self,
        tag: u64,
        route: Option<RouteIndex>,
        kind: CommandKind,
        problem: Problem,
    ) {
        if let Some(call) = &self.call {
            call.count_refusal(problem.reason.code(), &problem.message);
        }
        self.count_command(route, kind, Some(problem.reason));
        self.ready.push_back(ClientReply::of_problem(tag, problem));
    }

    /// Counts the end of a command for this poll.
    fn count_command(&mut self, route: Option<RouteIndex>, kind: CommandKind, outcome: CommandOutcome) {
        if let Some(index) = route
            && let Some(route) = self.routes.get_mut(index)
        {
            if route.tally.is_empty() {
                self.counted.push(index);
            }
            route.tally.count_command(kind, outcome);
        } else {
            self.tally.count_command(kind, outcome);
        }
    }
}
