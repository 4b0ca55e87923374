//! The rate limit for buyers who leave and rejoin. It exists only in memory. A buyer whose admission has ended needs no limit, since
//! each such rejoin takes a whole turn.

use std::collections::BTreeMap;

use earlybird_engine::{Millis, Timestamp};

/// A buyer may leave and rejoin so many times within [`WINDOW_TICKS`].
pub(super) const REJOINS_MAX: u32 = 10;
const WINDOW_TICKS: u64 = 600;

#[derive(Clone, Copy, Debug)]
struct RejoinWindow {
    ends_at: Timestamp,
    rejoins: u32,
}

/// The windows by the buyer's latest arrival, so that erasure has no id to remove here.
#[derive(Debug, Default)]
pub(super) struct RejoinLimiter(BTreeMap<u32, RejoinWindow>);

impl RejoinLimiter {
    /// How long the buyer of an arrival must wait to rejoin; none below the limit.
    pub(super) fn find_wait(&self, now: Timestamp, arrival: u32) -> Option<Millis> {
        let window =
            self.0.get(&arrival).filter(|window| window.rejoins >= REJOINS_MAX && now < window.ends_at)?;
        Some(window.ends_at.since(now))
    }

    pub(super) fn count_rejoin(&mut self, now: Timestamp, tick_ms: u64, old_arrival: u32, new_arrival: u32) {
        let open = self.0.remove(&old_arrival).filter(|window| now < window.ends_at);
        let window =
            open.unwrap_or(RejoinWindow { ends_at: now.plus(Millis(WINDOW_TICKS * tick_ms)), rejoins: 0 });
        self.0.insert(new_arrival, RejoinWindow { rejoins: window.rejoins + 1, ..window });
    }

    pub(super) fn forget_ended(&mut self, now: Timestamp) {
        self.0.retain(|_, window| now < window.ends_at);
    }
}
