//! Forwards the commands of a session to the nodes that own their performances, and handles their replies.

use std::sync::Arc;

use bytes::Bytes;
use earlybird_core::runtime::traces::{Part, Span, draw_call};
use tokio::time::Instant;

use super::RouteIndex;
use super::commands::{ReceivedCommand, read_request_id};
use super::in_flight::CommandStage;
use super::peer_links::LinkEvent;
use super::routes::{Route, RouteState, WaitingCommand};
use super::wire::{CommandHeader, ForwardedCommand, PeerReply};
use super::{Session, background, wire};
use crate::api::errors::{Problem, Reason};
use crate::api::owner::PeerOwner;
use crate::api::response::FOREIGN_ANSWER;
use crate::api::wire::names;

/// Begins the span of a command's way to another node, if it is recorded.
fn begin_span(message: &[u8]) -> Span {
    let request = if draw_call() { read_request_id(message) } else { None };
    request.map_or_else(Span::default, |request| Span::of_request(Part::Forward, request.0, Some(0)))
}

impl Session {
    /// Forwards a command without decoding it, or queues it until the owner is known. Returns false for a command that
    /// this node decides, and for one whose performance cannot be read: the caller decodes those.
    pub(super) fn accept_for_peer(
        &mut self,
        header: CommandHeader<'_>,
        message: &Bytes,
        now: Instant,
        timed: bool,
    ) -> bool {
        if !self.origin.may_forward {
            return false;
        }
        let CommandHeader { tag, timeout_ms, kind, name } = header;
        let Some(id) = names::performance_in(name) else { return false };
        let route = self.routes.find_or_insert(id);
        let is_here = self
            .routes
            .get(route)
            .is_some_and(|route| matches!(route.state, RouteState::ThisNode) && !route.is_stale());
        if !is_here {
            let (message, span) = (message.clone(), Span::default());
            let received = ReceivedCommand { tag, timeout_ms, message, now, timed, span };
            let slot = self.take_slot(received, route, kind);
            self.forward_or_queue(route, slot, now, None);
        }
        !is_here
    }

    /// Forwards a command to its owner, or queues it until the owner is known. `refused_by` is the address of a node
    /// that has just refused it because it is not the owner.
    pub(super) fn forward_or_queue(
        &mut self,
        index: RouteIndex,
        slot: u32,
        now: Instant,
        refused_by: Option<Arc<str>>,
    ) {
        let Some(route) = self.routes.get_mut(index) else { return };
        let is_known = |peer: &PeerOwner| peer.version == self.api.node.cluster.view_version();
        if let RouteState::Peer(peer) = &route.state
            && is_known(peer)
        {
            let address = Arc::clone(&peer.address);
            return self.forward_command(index, &address, slot, now);
        }
        let Some(command) = self.in_flight.get(slot) else { return };
        let (number, expires_at) = (command.number, command.expires_at);
        if !matches!(route.state, RouteState::Searching(_)) {
            let api = Arc::clone(&self.api);
            self.background.push(background::find_owner(api, index, route.id(), true, refused_by));
            route.search_owner();
        }
        if let RouteState::Searching(search) = &mut route.state {
            search.push(WaitingCommand { slot, number, checked: None, expires_at });
            self.deadline_timer.add_deadline(expires_at);
        }
    }

    /// Forwards a command to the node at `address`.
    pub(super) fn forward_command(&mut self, index: RouteIndex, address: &Arc<str>, slot: u32, now: Instant) {
        let (cluster, origin) = (&self.api.node.cluster, &self.origin);
        let connect = |address: &str| Some((cluster.peer_channel(address).ok()?, origin.peer_metadata()));
        let Some(command) = self.in_flight.get_mut(slot) else { return };
        // The time that is left, and at least 1 ms: 0 would mean the longest time-out.
        let left = command.expires_at.saturating_duration_since(now);
        let timeout_ms = u32::try_from(left.as_millis()).unwrap_or(u32::MAX).max(1);
        let way = command.message.as_deref().map_or_else(Span::default, begin_span);
        let (message, span) = (command.message.clone(), way.id());
        let round = self.routes.get(index).map_or(0, Route::round);
        let forwarded =
            message.map(|command| ForwardedCommand { command, tag: slot, timeout_ms, round, span });
        let sent = forwarded.and_then(|forwarded| self.links.send_command(address, forwarded, connect));
        match sent {
            Some(link) => {
                command.stage = CommandStage::AtPeer(link);
                command.span = way;
                self.deadline_timer.add_deadline(command.expires_at);
                let kind = command.kind;
                if let Some(route) = self.routes.get_mut(index) {
                    route.add_undecided(kind);
                }
            }
            // The link has just ended, and its last event has not been handled yet.
            None if self.requeue_for_new_owner(slot) => {}
            None => self.send_result(slot, Err(Problem::between_owners())),
        }
    }

    /// Handles the replies of other nodes, and the ends of links to them.
    pub(super) fn handle_link_events(&mut self) {
        for event in self.links.take_events() {
            match event {
                LinkEvent::Reply(reply) => self.handle_peer_reply(reply),
                LinkEvent::Ended { link, is_drained } => {
                    self.api.node.cluster.request_refresh();
                    self.links.close_link(link);
                    for slot in self.in_flight.at_peer(link) {
                        // A node that has shut down in order has replied to every command that it had read. The others
                        // were not executed, so they go to the next owner.
                        if !(is_drained && self.requeue_for_new_owner(slot)) {
                            if let Some(command) = self.in_flight.get(slot) {
                                command.span.fail();
                            }
                            self.send_result(slot, Err(Problem::owner_lost()));
                        }
                    }
                }
            }
        }
    }

    fn handle_peer_reply(&mut self, reply: Bytes) {
        match wire::read_peer_reply(&reply) {
            Some((slot, PeerReply::OtherOwner)) if self.requeue_for_new_owner(slot) => {}
            Some((slot, PeerReply::OtherOwner | PeerReply::Decided)) => self.pass_peer_reply(slot, reply),
            Some((slot, PeerReply::Empty)) => {
                self.send_result(slot, Err(Problem::new(Reason::Internal, FOREIGN_ANSWER)))
            }
            // Without a tag the command is unknown; it gets a time-out at its deadline.
            None => tracing::warn!("another node's reply cannot be read"),
        }
    }

    /// Queues a command again that a node has refused because it is not the owner. Returns false if that cannot be
    /// done: the message was not kept, or the client has stopped waiting.
    pub(super) fn requeue_for_new_owner(&mut self, slot: u32) -> bool {
        let Some(command) = self.in_flight.get_mut(slot) else { return false };
        let now = Instant::now();
        if command.is_timed_out || command.message.is_none() || now >= command.expires_at {
            return false;
        }
        // 1. The command counts as not sent.
        tracing::debug!("a command of a session waits for its new owner");
        let (index, kind) = (command.route, command.kind);
        command.span = Span::default();
        let had_gone = std::mem::replace(&mut command.stage, CommandStage::InQueue) != CommandStage::InQueue;
        // 2. The view that named this owner is out of date, or soon will be: the cluster reads it again.
        self.api.node.cluster.request_refresh();
        let mut refused_by = None;
        if let Some(route) = self.routes.get_mut(index) {
            if had_gone {
                route.remove_undecided(kind);
            }
            if let RouteState::Peer(peer) = &route.state {
                refused_by = Some(Arc::clone(&peer.address));
                route.state = RouteState::Unknown;
            }
        }
        // 3. It waits at its old position among the commands of the performance. If it was the last undecided one, and
        //    the new owner is known by now, all of them go there.
        self.forward_or_queue(index, slot, now, refused_by);
        if let Some(Route { state: RouteState::Searching(search), .. }) = self.routes.get_mut(index) {
            search.record_refusal();
        }
        self.resume_waiting(index);
        true
    }
}
