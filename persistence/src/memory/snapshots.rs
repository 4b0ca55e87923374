//! Snapshots, and the hashes of their states.

use std::collections::BTreeMap;

use crate::base::error::AppendError;
use crate::base::ids::{Incarnation, PerformanceId, Sequence};
use crate::journal::batch::SnapshotRow;
use crate::journal::bodies::erase_in_snapshot;
use crate::journal::hashes::StateHash;

use super::Tables;

/// The snapshots of one performance.
#[derive(Clone, Default)]
pub(super) struct StoredSnapshots {
    pub(super) rows: BTreeMap<Sequence, SnapshotRow>,
    /// A hash outlives its snapshot.
    hashes: BTreeMap<Sequence, StateHash>,
    /// How often a buyer was erased in the performance.
    pub(super) erasures: u64,
}

impl StoredSnapshots {
    pub(super) fn latest(&self) -> Option<SnapshotRow> {
        self.rows.values().next_back().map(|row| SnapshotRow { erasures: self.erasures, ..row.clone() })
    }

    /// The last entry after which the performance was passivated.
    pub(super) fn last_rest(&self) -> Option<Sequence> {
        self.rows.values().rfind(|row| row.rests).map(|row| row.sequence)
    }

    pub(super) fn hashes_between(&self, after: Sequence, last: Sequence) -> Vec<(Sequence, StateHash)> {
        let wanted = self.hashes.range(..=last).filter(|(sequence, _)| **sequence > after);
        wanted.map(|(sequence, hash)| (*sequence, StateHash { names: None, ..hash.clone() })).collect()
    }

    pub(super) fn erase_name(&mut self, name: &str, alias: &str) {
        self.erasures += 1;
        for row in self.rows.values_mut() {
            let Some(erased) = erase_in_snapshot(&row.body, name, alias) else { continue };
            if let Some(hash) = &mut row.state_hash {
                hash.names = StateHash::new(&erased, "").names;
            }
            row.body = erased.into();
        }
    }

    fn keep(&mut self, row: &SnapshotRow) {
        let previous = self.rows.range(..row.sequence).next_back().map(|(sequence, _)| *sequence);
        let oldest_kept = previous.filter(|_| !row.rests).unwrap_or(row.sequence);
        self.rows.retain(|sequence, _| *sequence >= oldest_kept);
        self.rows.insert(row.sequence, row.clone());
        if let Some(hash) = &row.state_hash {
            self.hashes.insert(row.sequence, hash.clone());
        }
    }
}

impl Tables {
    pub(super) fn put_snapshot(&mut self, row: &SnapshotRow, writer: Incarnation) -> Result<(), AppendError> {
        if !self.cluster.is_owner((row.bucket, row.epoch, writer)) {
            return Err(AppendError::Fenced { buckets: vec![row.bucket] });
        }
        let last_entry = self.journals.row_ending_with(&row.performance, row.sequence);
        let is_in_journal = last_entry.is_some_and(|last| last.at == row.at);
        let stored = self.snapshots.entry(row.performance.clone()).or_default();
        let is_newest = stored.rows.keys().all(|sequence| *sequence <= row.sequence);
        if is_in_journal && is_newest && stored.erasures == row.erasures {
            stored.keep(row);
        }
        Ok(())
    }

    /// Whether the performance may have something due.
    pub(super) fn is_awake(&self, performance: &PerformanceId) -> bool {
        let rest = self.snapshots.get(performance).and_then(StoredSnapshots::last_rest);
        self.journals.head(performance) > rest.unwrap_or(Sequence::NONE)
    }
}
