//! Releases allotments at their release time.

use std::sync::Arc;

use earlybird_engine::{Action, Chance, Command, Decision, State, Timestamp, decide};
use tokio::time::Instant;

use super::ActorState;
use super::long_commands::{FEW_RECORDS_MAX, change_beside_readers};
use super::offers::makes_offer;
use crate::sale::lane::DecidedCommand;

impl ActorState {
    /// Releases every allotment whose time has come. It runs at each tick, and before each batch of commands, so that a command after the
    /// release time finds the seats public. A release that cannot be written now stays due for the next tick.
    pub(super) fn release_due_allotments(&mut self) {
        while self.release_at.is_some_and(|release_at| release_at <= self.shard.true_time()) {
            let shard = Arc::clone(&self.shard);
            let mut state = shard.state.write();
            if self.refusal_reason().is_some() || !self.lane.has_room() {
                return;
            }
            let (now, mut decided, mut replaced) = (shard.now(), None, None);
            if state.records() > FEW_RECORDS_MAX {
                let release = |copy: &mut State| decided = self.release_next(copy, now);
                let (locked, old) = change_beside_readers(shard.machine(), state, release);
                (state, replaced) = (locked, Some(old));
            } else {
                decided = self.release_next(&mut state, now);
            }
            let is_released = decided.is_some();
            self.push_to_lane(&state, decided.into_iter().collect());
            drop(state);
            if let Some(old) = replaced {
                shard.machine().block_here(|| drop(old));
            }
            if !is_released {
                return;
            }
        }
    }

    fn release_next(&mut self, state: &mut State, now: Timestamp) -> Option<DecidedCommand> {
        let id = state.next_release()?.1.id.as_str().into();
        let (chance, clock_lead) = (Chance(self.shard.machine().draw_u64()), self.shard.clock_lead());
        let command = Command { chance, clock_lead, ..Action::ReleaseAllotment { id }.into() };
        let Ok(Decision::Commit(entry)) = decide(state, now, &command) else { return None };
        // The time of an offer would run while its buyer cannot hear of it.
        if makes_offer(&entry) && self.lane.is_failing() {
            return None;
        }
        Some(self.apply_entry(state, &entry, Instant::now()).0)
    }
}
