//! Time-outs of commands that wait for their owner.
//!
//! A shard enforces the deadlines of its own commands. A peer that is frozen or cut off does not, so the session that
//! forwarded a command sends the time-out itself. One timer serves all commands: it is set to the earliest deadline.

use std::pin::Pin;
use std::task::Context;
use std::time::Duration;

use tokio::time::{Instant, Sleep};

use super::Session;
use super::in_flight::CommandStage;
use super::routes::{RouteState, is_settled_later};
use crate::api::errors::Problem;

/// How long after a deadline the session sends a time-out: the owner's reply, which says more, may be on its way.
/// Deadlines within this time of each other are handled in one go.
const GRACE: Duration = Duration::from_millis(10);

/// A timer for the earliest deadline of a session.
#[derive(Default)]
pub(super) struct DeadlineTimer {
    /// None while no command needs the timer.
    sleep: Option<Pin<Box<Sleep>>>,
}

impl DeadlineTimer {
    /// Makes the timer fire at `expires_at` or earlier. It must be polled afterwards, or it wakes nobody.
    pub(super) fn add_deadline(&mut self, expires_at: Instant) {
        let ring_at = expires_at + GRACE;
        match &mut self.sleep {
            Some(sleep) if sleep.deadline() <= ring_at => {}
            Some(sleep) => sleep.as_mut().reset(ring_at),
            None => self.sleep = Some(Box::pin(tokio::time::sleep_until(ring_at))),
        }
    }

    /// Whether the timer has fired; then it is off until it is set again.
    fn poll_fired(&mut self, context: &mut Context<'_>) -> bool {
        let rings = self.sleep.as_mut().is_some_and(|sleep| sleep.as_mut().poll(context).is_ready());
        if rings {
            self.sleep = None;
        }
        rings
    }
}

impl Session {
    /// Sends a time-out for each command that is past its deadline.
    pub(super) fn poll_deadlines(&mut self, context: &mut Context<'_>) {
        while self.deadline_timer.poll_fired(context) {
            let now = Instant::now();
            for slot in self.in_flight.overdue_slots(now) {
                self.expire_command(slot);
            }
            if let Some(next) = self.in_flight.next_deadline() {
                self.deadline_timer.add_deadline(next);
            }
        }
    }

    /// Sends the time-out of one command.
    pub(super) fn expire_command(&mut self, slot: u32) {
        let Some(command) = self.in_flight.get_mut(slot) else { return };
        if command.stage == CommandStage::InQueue {
            let (route, number, kind) = (command.route, command.number, command.kind);
            if let Some(RouteState::Searching(search)) =
                self.routes.get_mut(route).map(|route| &mut route.state)
            {
                search.remove(number);
            }
            // A payment or refund that waits here may have been begun at a previous owner.
            let is_unknown = is_settled_later(kind);
            let problem = if is_unknown { Problem::owner_silent() } else { Problem::deadline_exceeded() };
            return self.send_result(slot, Err(problem));
        }
        // The slot stays taken until the peer replies: a late reply must not be taken for that of another command.
        command.is_timed_out = true;
        let (tag, route, kind) = (command.tag, command.route, command.kind);
        self.send_error(tag, Some(route), kind, Problem::owner_silent());
    }
}
