//! A shard that is suspended: its state stays as it is, and its callers wait.

use super::Shard;
use crate::sale::reply::{Failure, Unavailable};

impl Shard {
    /// Lets commands wait, and stops the actor from changing the state, until [`Shard::reopen_shard`]. A batch that is being decided is
    /// finished, and its entries are with the lane, when this returns.
    pub(in crate::sale) fn suspend_shard(&self) {
        // Before the state is sealed: the actor refuses what it takes out afterwards.
        self.inbox.suspend_callers();
        self.seal_state();
    }

    /// Refuses the commands that wait, and new ones, until [`Shard::reopen_shard`].
    pub(in crate::sale) fn end_waiting(&self, reason: Unavailable) {
        self.refuse_commands(reason);
        for job in self.inbox.take_waiting() {
            job.reply.send_reply(Err(Failure::Unavailable(reason)));
        }
    }
}
