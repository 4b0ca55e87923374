//! The time of one performance: that of the node, unless its journal has entries from the future.
//!
//! That happens when the store's clock was ahead and has been set right. New entries must not be older than the last one. So the
//! performance starts with a lead over the node's clock, and its time runs slower until the lead is gone. It never stands still,
//! since holds would not lapse, and other performances are not affected.
//!
//! A lead of a day takes ten days to lose. So what is announced for a moment goes by the node's clock all the while: sales open and close
//! by it.

use std::sync::Arc;

use earlybird_engine::{Millis, Timestamp};

use super::Shard;
use crate::runtime::clock::Clock;
use crate::runtime::machine::Machine;

/// While it has a lead, the clock loses one millisecond of it in so many.
const MS_PER_LOST_MS: u64 = 10;

#[derive(Debug)]
pub(crate) struct ShardClock {
    pub(super) node: Arc<Clock>,
    /// By how much it was ahead of the node's clock at `started_at`.
    lead_ms: u64,
    started_at: Timestamp,
}

impl ShardClock {
    /// A clock that never returns a time before `at`.
    pub(crate) fn not_before(at: Timestamp, node: Arc<Clock>) -> Self {
        let started_at = node.now();
        Self { node, lead_ms: at.0.saturating_sub(started_at.0), started_at }
    }

    pub(crate) fn now(&self) -> Timestamp {
        self.convert_node_time(self.node.now())
    }

    /// The performance's time at this time of the node.
    pub(crate) fn convert_node_time(&self, node: Timestamp) -> Timestamp {
        let passed_ms = node.0.saturating_sub(self.started_at.0);
        Timestamp(node.0 + self.lead_ms.saturating_sub(passed_ms / MS_PER_LOST_MS))
    }

    /// By how much it is ahead of the node's clock now. Each command asks: without a lead, it looks at no clock.
    #[inline]
    pub(crate) fn lead(&self) -> Millis {
        if self.lead_ms == 0 {
            return Millis(0);
        }
        let node = self.node.now();
        self.convert_node_time(node).since(node)
    }
}

impl Shard {
    pub(in crate::sale) fn machine(&self) -> &Arc<dyn Machine> {
        self.clock.node.machine()
    }

    /// By how much [`Shard::now`] is ahead of the true time.
    #[inline]
    #[must_use]
    pub fn clock_lead(&self) -> Millis {
        self.clock.lead()
    }

    /// The time by which sales open and close.
    pub(in crate::sale) fn true_time(&self) -> Timestamp {
        self.clock.node.now()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_runs_with_a_lead_and_loses_it_in_ten_times_its_length() {
        let node = Arc::new(Clock::unsynchronised());
        let last_entry = Timestamp(node.now().0 + 120_000);
        let clock = ShardClock::not_before(last_entry, node);
        let after = |ms| clock.convert_node_time(Timestamp(clock.started_at.0 + ms)).0 - clock.started_at.0;
        assert_eq!([0, 1_000, 600_000].map(after), [120_000, 120_900, 660_000]);
        assert_eq!([1_200_000, 2_000_000].map(after), [1_200_000, 2_000_000], "the lead is gone");
        assert!((0..100).all(|ms| after(ms) <= after(ms + 1)), "it never goes back");
        assert!((100_000..=120_000).contains(&clock.lead().0), "{:?}", clock.lead());
    }

    #[test]
    fn without_entries_from_the_future_it_is_the_nodes() {
        let node = Arc::new(Clock::unsynchronised());
        let clock = ShardClock::not_before(Timestamp(1), node);
        assert_eq!(clock.convert_node_time(Timestamp(7_000_000_000)), Timestamp(7_000_000_000));
        assert_eq!(clock.lead(), Millis(0));
    }
}
