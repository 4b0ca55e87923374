//! Erases buyers on SQLite.

use async_trait::async_trait;

use super::{SqliteStore, on};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, JobId, PerformanceId, Sequence};
use crate::erasures::queries::sqlite as queries;
use crate::erasures::{Erasure, ErasureStore, NamingRows};

#[async_trait]
impl ErasureStore for SqliteStore {
    async fn rows_of_buyer(
        &self,
        buyer: &BuyerId,
        after: (&PerformanceId, Sequence),
    ) -> Result<NamingRows, StoreError> {
        on!(self, |connection| queries::rows_of_buyer(connection, buyer, after))
    }

    async fn erase_buyer(&self, erasure: &Erasure) -> Result<bool, StoreError> {
        let limit = erasure.time_limit(self.options.call_timeout);
        on!(self, limit, |connection| queries::erase_buyer(connection, erasure))
    }

    async fn erasures(&self, performance: &PerformanceId) -> Result<u64, StoreError> {
        on!(self, |connection| queries::erasures(connection, performance))
    }

    async fn erase_person(&self, person: &BuyerId, alias: &BuyerId, job: &JobId) -> Result<(), StoreError> {
        on!(self, |connection| queries::erase_person(connection, person, alias, job))?;
        self.catch_up_index().await?;
        on!(self, |connection| async {
            // The write-ahead log has the pages as they were, until others are written over them.
            let empty_log = sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)");
            empty_log.execute(&mut *connection).await.map(drop).map_err(StoreError::from)
        })
    }
}
