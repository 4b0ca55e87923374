//! The way of a performance to rest, once nothing waits or is due.

use std::sync::Arc;

use earlybird_engine::{Action, Command, Decision, decide};
use ractor::ActorRef;
use tokio::time::Instant;

use super::ActorState;
use crate::sale::reply::Unavailable;
use crate::sale::shard::{ShardMessage, SnapshotRequest};

impl ActorState {
    /// Stops the actor if nothing waits or is due. The store is told so with a last snapshot, and no start loads the performance then.
    pub(super) fn rest_if_idle(&mut self, myself: &ActorRef<ShardMessage>) {
        // Timers may still be armed for holds that are gone, so the state itself is asked.
        let (last, has_deadlines) = self.shard.read_state(|state| (state.sequence(), state.has_deadlines()));
        if has_deadlines || self.has_news() || self.forget_requests() {
            return;
        }
        if self.rest != last {
            // A snapshot has durable entries alone. Until the last one is, or while the queue is full, the next second is tried.
            if self.shard.durable_sequence() < last
                || self.snapshots.try_send(SnapshotRequest::from(&self.shard)).is_err()
            {
                return;
            }
            self.rest = last;
        }
        if self.shard.inbox.close_if_empty(Unavailable::ShardRestarted) {
            self.shard.rest_feeds();
            myself.stop(None);
        }
    }

    /// Forgets the requests of an on-sale if they are outdated: the last snapshot would have them for good. Returns whether there is a
    /// new entry, which must be durable before the performance rests.
    fn forget_requests(&mut self) -> bool {
        let (shard, now) = (Arc::clone(&self.shard), self.shard.now());
        if shard.read_state(|state| state.requests_outdated_at()).is_none() {
            return false;
        }
        let mut state = shard.state.write();
        let command = Command::from(Action::ForgetRequests);
        let Ok(Decision::Commit(entry)) = decide(&state, now, &command) else { return false };
        if shard.is_sealed() {
            // The next owner does it.
            return false;
        }
        let (decided, _) = self.apply_entry(&mut state, &entry, Instant::now());
        self.push_to_lane(&state, vec![decided]);
        true
    }
}
