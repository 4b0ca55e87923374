//! Seals on SQLite.

use async_trait::async_trait;

use super::{SqliteStore, on};
use crate::error::StoreError;
use crate::hashes::Hash;
use crate::ids::{PerformanceId, Sequence, UnixMillis};
use crate::seal_queries::sqlite as queries;
use crate::seals::{JournalHead, JournalHeads, Seal, SealStore};

#[async_trait]
impl SealStore for SqliteStore {
    async fn journal_heads(
        &self,
        since: UnixMillis,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<JournalHeads, StoreError> {
        on!(self, |connection| queries::journal_heads(connection, since, after, limit))
    }

    async fn journal_hash(
        &self,
        performance: &PerformanceId,
        last: Sequence,
    ) -> Result<Option<Hash>, StoreError> {
        on!(self, |connection| queries::journal_hash(connection, performance, last))
    }

    async fn add_seal(&self, seal: &Seal, heads: &[JournalHead]) -> Result<bool, StoreError> {
        on!(self, |connection| queries::add_seal(connection, seal, heads))
    }

    async fn last_seal(&self) -> Result<Option<Seal>, StoreError> {
        on!(self, |connection| queries::last_seal(connection))
    }

    async fn seals(&self, after: u64, limit: usize) -> Result<Vec<(Seal, Vec<JournalHead>)>, StoreError> {
        on!(self, |connection| queries::seals(connection, after, limit))
    }
}
