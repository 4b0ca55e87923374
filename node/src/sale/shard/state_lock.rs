//! The lock of the state, for others than the actor who need it alone.

use std::time::Duration;

use earlybird_engine::State;
use parking_lot::RwLockWriteGuard;

use super::Shard;
use crate::runtime::blocking::block_here;

impl Shard {
    /// Copies the state. The lock that this takes is held for less than a millisecond, however large the state is.
    #[must_use]
    pub fn copy_state(&self) -> State {
        self.lock_state().fork()
    }

    /// Waits for the lock. The actor may have it for a command that takes long.
    pub(in crate::sale) fn lock_state(&self) -> RwLockWriteGuard<'_, State> {
        self.state
            .try_write_for(Duration::from_millis(1))
            .unwrap_or_else(|| block_here(|| self.state.write()))
    }
}
