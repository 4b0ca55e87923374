//! Decides the steps of transfer and resale that no caller asks for, such as the return of unsold seats.

use std::sync::Arc;

use earlybird_engine::{Action, Chance, Command, Decision, decide};
use tokio::time::Instant;

use super::offers::makes_offer;
use super::{ActorState, BATCH_COMMANDS_MAX};

impl ActorState {
    /// It runs at each tick and before each batch of commands. A step that cannot be written now stays due for the next tick.
    #[inline]
    pub(super) fn run_due_follow_ups(&mut self) {
        if self.is_follow_up_due() {
            self.run_follow_ups();
        }
    }

    fn is_follow_up_due(&self) -> bool {
        self.follow_up_at.is_some_and(|due| due <= self.shard.now())
    }

    fn run_follow_ups(&mut self) {
        let shard = Arc::clone(&self.shard);
        let mut state = shard.state.write();
        if self.refusal_reason().is_some() || !self.lane.has_room() {
            return;
        }
        let mut decided = Vec::new();
        while decided.len() < BATCH_COMMANDS_MAX && self.is_follow_up_due() {
            let (now, chance) = (shard.now(), Chance(shard.machine().draw_u64()));
            let command = Command { chance, clock_lead: shard.clock_lead(), ..Action::FollowUp.into() };
            let Ok(Decision::Commit(entry)) = decide(&state, now, &command) else {
                // At the closing time, every listed seat may be held.
                self.follow_up_at = state.next_follow_up(now);
                break;
            };
            // The time of an offer would run while its buyer cannot hear of it.
            if makes_offer(&entry) && self.lane.is_failing() {
                break;
            }
            decided.push(self.apply_entry(&mut state, &entry, Instant::now()).0);
        }
        self.push_to_lane(&state, decided);
    }
}
