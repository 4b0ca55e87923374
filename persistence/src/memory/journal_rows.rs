//! The rows of all journals, with the bytes, checksums and chains that the real stores have.

use std::collections::BTreeMap;
use std::ops::Bound::{Excluded, Unbounded};

use bytes::Bytes;

use crate::base::error::StoreError;
use crate::base::ids::{Epoch, PerformanceId, Sequence, UnixMillis};
use crate::commits::CommitPlace;
use crate::journal::batch::JournalRecord;
use crate::journal::hashes::Hash;
use crate::journal::rows::{JournalColumns, RowPlan, continue_chain, read_rows};

#[derive(Clone, Default)]
pub(super) struct JournalTables {
    /// By performance and first entry.
    pub(super) rows: BTreeMap<(PerformanceId, Sequence), StoredRow>,
    /// The places of all rows, in order.
    pub(super) commit_order: Vec<CommitPlace>,
    /// The outbox takes numbers of commits too.
    last_commit: u64,
}

/// A row of a journal. `journal/rows.rs` explains the columns.
#[derive(Clone)]
pub(super) struct StoredRow {
    pub(super) place: CommitPlace,
    pub(super) epoch: Epoch,
    pub(super) at: UnixMillis,
    pub(super) body: Bytes,
    pub(super) entries: u64,
    pub(super) checksum: Hash,
    pub(super) chain: Hash,
    pub(super) names: Option<Vec<u8>>,
    /// The chain of the row before it.
    previous_chain: Option<Hash>,
}

impl StoredRow {
    /// The number of its last entry.
    pub(super) fn last(&self) -> Sequence {
        Sequence(self.place.first.0 + self.entries - 1)
    }

    pub(super) fn to_columns(&self) -> JournalColumns {
        let bytes = |hash: &Hash| hash.as_bytes().to_vec();
        (
            self.place.first.0.cast_signed(),
            self.epoch.0.cast_signed(),
            self.at.0.cast_signed(),
            String::new(),
            self.body.to_vec(),
            self.entries.cast_signed(),
            Some(bytes(&self.checksum)),
            Some(bytes(&self.chain)),
            None,
            None,
            self.previous_chain.as_ref().map(bytes),
            self.names.clone(),
        )
    }
}

impl JournalTables {
    pub(super) fn next_commit(&self) -> u64 {
        self.last_commit + 1
    }

    pub(super) fn begin_commit(&mut self) -> u64 {
        self.last_commit += 1;
        self.last_commit
    }

    pub(super) fn last_row(&self, performance: &PerformanceId) -> Option<&StoredRow> {
        self.last_row_up_to(performance, Sequence(u64::MAX))
    }

    pub(super) fn head(&self, performance: &PerformanceId) -> Sequence {
        self.last_row(performance).map_or(Sequence::NONE, StoredRow::last)
    }

    pub(super) fn row_ending_with(&self, performance: &PerformanceId, last: Sequence) -> Option<&StoredRow> {
        self.last_row_up_to(performance, last).filter(|row| row.last() == last)
    }

    /// The rows of all journals that begin after this entry of a performance.
    pub(super) fn rows_after(
        &self,
        (performance, sequence): (&PerformanceId, Sequence),
    ) -> impl Iterator<Item = &StoredRow> {
        self.rows.range((Excluded((performance.clone(), sequence)), Unbounded)).map(|(_, row)| row)
    }

    fn last_row_up_to(&self, performance: &PerformanceId, first: Sequence) -> Option<&StoredRow> {
        let (_, row) = self.rows.range(..=(performance.clone(), first)).next_back()?;
        (row.place.performance == *performance).then_some(row)
    }

    /// Adds the rows of a batch as the commit with this number.
    pub(super) fn commit(&mut self, commit: u64, rows: &[RowPlan<'_>]) {
        let known = self.commit_order.len();
        for row in rows {
            let place = CommitPlace { commit, performance: row.performance.clone(), first: row.first };
            let previous_chain = self.last_row(row.performance).map(|previous| previous.chain.clone());
            let chain = continue_chain(previous_chain.as_ref().map(Hash::as_bytes), &row.checksum);
            let stored = StoredRow {
                place: place.clone(),
                epoch: row.epoch,
                at: row.at,
                body: Bytes::copy_from_slice(&row.body),
                entries: row.entries,
                checksum: row.checksum.clone(),
                chain,
                names: row.kept_names.clone(),
                previous_chain,
            };
            self.rows.insert((row.performance.clone(), row.first), stored);
            self.commit_order.push(place);
        }
        self.commit_order[known..].sort_unstable();
    }

    /// The entries after a place. As in `journal.sql`, the page ends with the first row that begins beyond the limit.
    pub(super) fn read(
        &self,
        performance: &PerformanceId,
        after: Sequence,
        limit: u64,
    ) -> Result<Vec<JournalRecord>, StoreError> {
        let begun = self.last_row_up_to(performance, after).filter(|row| row.last() > after);
        let later = self.rows_after((performance, after));
        let mut page = Vec::new();
        for row in begun.into_iter().chain(later).take_while(|row| row.place.performance == *performance) {
            page.push(row.to_columns());
            if row.place.first.0 > after.0.saturating_add(limit) {
                break;
            }
        }
        read_rows(page, performance, after)
    }
}
