//! What is sent to the thread that makes snapshots, and when.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use earlybird_engine::{Sequence, State, Timestamp};
use earlybird_persistence::Epoch;

use super::Shard;
use crate::catalog::PerformanceInfo;

/// Asks for a snapshot of a performance. Thousands may wait, so only the first of them may keep a state in memory.
pub(crate) struct SnapshotRequest {
    pub(crate) performance: Arc<PerformanceInfo>,
    pub(crate) epoch: Epoch,
    /// Gone when the performance has gone to rest.
    pub(crate) shard: Weak<Shard>,
    /// What an activation has just replayed. Without it the journal is read.
    pub(crate) replayed: Option<Box<ReplayedState>>,
}

/// A state that follows from the store alone.
pub(crate) struct ReplayedState {
    pub(crate) state: State,
    /// Time of its last entry.
    pub(crate) last_at: Timestamp,
    /// How often names had been erased before it was read.
    pub(crate) erasures: u64,
}

impl From<&Arc<Shard>> for SnapshotRequest {
    fn from(shard: &Arc<Shard>) -> Self {
        let (performance, epoch) = (Arc::clone(&shard.performance), shard.epoch);
        Self { performance, epoch, shard: Arc::downgrade(shard), replayed: None }
    }
}

/// Whether a snapshot is due so many entries after the last one. It is due after `every_entries`, or later for a large state: after twice as
/// many entries as the last one had records. To make a snapshot costs as much for each record as to replay two entries, and the sale shares its
/// cores and its database with that.
pub(crate) fn is_snapshot_due(entries: u64, records: u64, every_entries: u64) -> bool {
    entries >= every_entries.max(records.saturating_mul(2))
}

/// Tells when the next snapshot of a performance is due.
pub(super) struct SnapshotPace {
    /// The last entry when a snapshot was last requested.
    requested: AtomicU64,
    /// Number of records in the newest snapshot.
    records: AtomicU64,
}

impl SnapshotPace {
    pub(super) fn new(state: &State) -> Self {
        Self {
            requested: AtomicU64::new(state.sequence().0),
            records: AtomicU64::new(state.records() as u64),
        }
    }

    /// Whether a snapshot is due at this entry, which then counts as requested.
    pub(super) fn request_if_due(&self, sequence: Sequence, every_entries: u64) -> bool {
        let entries = sequence.0.saturating_sub(self.requested.load(Ordering::Relaxed));
        let is_due = is_snapshot_due(entries, self.records.load(Ordering::Relaxed), every_entries);
        if is_due {
            self.set_sequence(sequence);
        }
        is_due
    }

    pub(super) fn set_sequence(&self, sequence: Sequence) {
        self.requested.store(sequence.0, Ordering::Relaxed);
    }

    pub(super) fn set_records(&self, records: usize) {
        self.records.store(records as u64, Ordering::Relaxed);
    }
}
