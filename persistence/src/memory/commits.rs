//! The order of commits. Each commit is visible at once.

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, Sequence};
use crate::commits::queries::{merge_rows, read_committed};
use crate::commits::{CommitPlace, CommitStore, CommittedRow, PEOPLE};

use super::journal_rows::{JournalTables, StoredRow};
use super::{MemoryStore, Tables};

/// The limits of a page, as in `committed_rows.sql`.
const COMMITTED_ROWS_MAX: usize = 500;
const COMMITTED_BYTES_MAX: usize = 256 << 10;

impl JournalTables {
    fn row_at(&self, place: &CommitPlace) -> Option<&StoredRow> {
        self.rows.get(&(place.performance.clone(), place.first)).filter(|row| row.place == *place)
    }
}

impl Tables {
    fn find_committed(&self, place: &CommitPlace) -> Result<Option<CommittedRow>, StoreError> {
        if place.performance.as_str() != PEOPLE {
            return self.journals.row_at(place).map(to_committed).transpose();
        }
        let page = self
            .outbox
            .read_page(Sequence(place.first.0.saturating_sub(1)), |commit| commit == place.commit)?;
        Ok(page.into_iter().find(|row| row.place == *place))
    }
}

fn to_committed(row: &StoredRow) -> Result<CommittedRow, StoreError> {
    read_committed(row.place.commit.cast_signed(), row.place.performance.as_str(), row.to_columns())
}

fn read_page<'r>(rows: impl Iterator<Item = &'r StoredRow>) -> Result<Vec<CommittedRow>, StoreError> {
    let mut bytes = 0;
    let fits = |row: &&StoredRow| {
        let has_room = bytes < COMMITTED_BYTES_MAX;
        bytes += row.body.len();
        has_room
    };
    rows.take(COMMITTED_ROWS_MAX).take_while(fits).map(to_committed).collect()
}

#[async_trait]
impl CommitStore for MemoryStore {
    async fn next_commit(&self) -> Result<u64, StoreError> {
        self.read("next_commit", |tables, _| Ok(tables.journals.next_commit())).await
    }

    async fn behind_last_commit(&self) -> Result<u64, StoreError> {
        self.read("behind_last_commit", |tables, _| Ok(tables.journals.next_commit())).await
    }

    async fn committed_rows(
        &self,
        after: &CommitPlace,
        before: u64,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        self.read("committed_rows", |tables, _| {
            let journals = &tables.journals;
            // A failover may have lost the row, and given its number again.
            if !after.performance.as_str().is_empty() && tables.find_committed(after)?.is_none() {
                return Ok(Vec::new());
            }
            let start = journals.commit_order.partition_point(|place| place <= after);
            let places = journals.commit_order[start..].iter().take_while(|place| place.commit < before);
            let sold = read_page(places.filter_map(|place| journals.row_at(place)))?;
            let number = if after.performance.as_str() == PEOPLE { after.first } else { Sequence::NONE };
            let people =
                tables.outbox.read_page(number, |commit| (after.commit..before).contains(&commit))?;
            Ok(merge_rows(sold, people))
        })
        .await
    }

    async fn past_rows(
        &self,
        after: (&PerformanceId, Sequence),
        before: u64,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        self.read("past_rows", |tables, _| {
            let sold = read_page(tables.journals.rows_after(after).filter(|row| row.place.commit < before))?;
            if !sold.is_empty() {
                return Ok(sold);
            }
            let number = if after.0.as_str() == PEOPLE { after.1 } else { Sequence::NONE };
            tables.outbox.read_page(number, |commit| commit < before)
        })
        .await
    }

    async fn committed_row(&self, place: &CommitPlace) -> Result<Option<CommittedRow>, StoreError> {
        self.read("committed_row", |tables, _| tables.find_committed(place)).await
    }
}
