//! Rejects holds that cannot succeed before they are queued.

use earlybird_engine::{Action, Command, Millis, Rejection, RequestId, State, Timestamp, decide};
use parking_lot::RwLockReadGuard;

use super::Shard;

/// The state under a read lock, for a batch of commands. Must be dropped soon, since the actor waits.
///
/// At an on-sale nearly every hold is rejected. A rejection changes nothing and is not recorded, so sessions can decide it
/// themselves, on all cores at once. Only holds that may succeed go to the one actor, which decides them again.
pub struct HoldPreview<'s> {
    pub(super) shard: &'s Shard,
    pub(super) state: RwLockReadGuard<'s, State>,
    pub(super) now: Timestamp,
    /// Requests of the batch that were sent before and are undecided. An earlier attempt may succeed in its turn, and one request
    /// gets one answer (I8).
    pub(super) waiting: Vec<RequestId>,
}

impl HoldPreview<'_> {
    /// Whether all releases and refunds that were submitted before are decided. The actor takes commands under the lock of the state, so
    /// each is in the state or still in the inbox.
    #[must_use]
    pub fn knows_all_returns(&self) -> bool {
        !self.shard.inbox.has_urgent()
    }

    /// Why a hold of named seats is rejected now. None if the actor has to answer it, and for all other commands.
    ///
    /// Commands that the same caller sent before may still be undecided. Only those that give seats back could turn a rejection
    /// into a success, so the caller must not ask while one of them is waiting.
    #[must_use]
    pub fn find_rejection(&self, command: &Command) -> Option<Rejection> {
        let Action::Hold { .. } = command.action else { return None };
        if command.request.is_some_and(|stamp| self.waiting.contains(&stamp.id)) {
            return None;
        }
        let rejection = match self.shard.clock_lead() {
            Millis(0) => decide(&self.state, self.now, command),
            clock_lead => decide(&self.state, self.now, &Command { clock_lead, ..command.clone() }),
        };
        let rejection = rejection.err()?;
        self.shard.may_be_told(&self.state, &rejection).then_some(rejection)
    }
}
