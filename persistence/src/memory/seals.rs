//! The daily digests over the ends of all journals.

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, Sequence, UnixMillis};
use crate::journal::hashes::Hash;
use crate::seals::{JournalHead, JournalHeads, Seal, SealStore};

use super::MemoryStore;
use super::pages::{rows_after, take_page};

#[async_trait]
impl SealStore for MemoryStore {
    async fn journal_heads(
        &self,
        since: UnixMillis,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<JournalHeads, StoreError> {
        self.read("journal_heads", |tables, _| {
            let page = take_page(rows_after(&tables.catalog.performances, after).map(|row| &row.id), limit);
            let find_head = |&performance: &&PerformanceId| {
                let row = tables.journals.last_row(performance).filter(|row| row.at >= since)?;
                Some(JournalHead {
                    performance: performance.clone(),
                    last: row.last(),
                    chain: row.chain.clone(),
                })
            };
            Ok(JournalHeads {
                heads: page.iter().filter_map(find_head).collect(),
                last: page.last().copied().cloned(),
            })
        })
        .await
    }

    async fn journal_hash(
        &self,
        performance: &PerformanceId,
        last: Sequence,
    ) -> Result<Option<Hash>, StoreError> {
        self.read("journal_hash", |tables, _| {
            Ok(tables.journals.row_ending_with(performance, last).map(|row| row.chain.clone()))
        })
        .await
    }

    async fn add_seal(&self, seal: &Seal, heads: &[JournalHead]) -> Result<bool, StoreError> {
        self.write("add_seal", |tables, _| {
            let is_new = !tables.seals.contains_key(&seal.number);
            tables.seals.entry(seal.number).or_insert_with(|| (seal.clone(), heads.to_vec()));
            Ok(is_new)
        })
        .await
    }

    async fn last_seal(&self) -> Result<Option<Seal>, StoreError> {
        self.read("last_seal", |tables, _| {
            Ok(tables.seals.values().next_back().map(|(seal, _)| seal.clone()))
        })
        .await
    }

    async fn seals(&self, after: u64, limit: usize) -> Result<Vec<(Seal, Vec<JournalHead>)>, StoreError> {
        self.read("seals", |tables, _| Ok(take_page(rows_after(&tables.seals, Some(&after)).cloned(), limit)))
            .await
    }
}
