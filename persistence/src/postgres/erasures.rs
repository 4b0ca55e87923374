//! Erases buyers on PostgreSQL.

use async_trait::async_trait;

use super::{PostgresStore, on};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, JobId, PerformanceId, Sequence};
use crate::base::wait::answer_within;
use crate::erasures::queries::postgres as queries;
use crate::erasures::{Erasure, ErasureStore, NamingRows};

#[async_trait]
impl ErasureStore for PostgresStore {
    async fn rows_of_buyer(
        &self,
        buyer: &BuyerId,
        after: (&PerformanceId, Sequence),
    ) -> Result<NamingRows, StoreError> {
        on!(self.readers, |connection| queries::rows_of_buyer(connection, buyer, after))
    }

    async fn erase_buyer(&self, erasure: &Erasure) -> Result<bool, StoreError> {
        let unavailable = |source| StoreError::Unavailable { source };
        // A connection whose lost statements are ended by whoever reads back.
        let mut lane = self.writers.acquire().await.map_err(unavailable)?;
        let connection = lane.connection().map_err(unavailable)?;
        let limit = erasure.time_limit(self.options.call_timeout);
        let answered = answer_within(limit, queries::erase_buyer(connection, erasure)).await;
        lane.settle(answered.map_err(unavailable).flatten())
    }

    async fn erasures(&self, performance: &PerformanceId) -> Result<u64, StoreError> {
        on!(self.readers, |connection| queries::erasures(connection, performance))
    }

    async fn erase_person(&self, person: &BuyerId, alias: &BuyerId, job: &JobId) -> Result<(), StoreError> {
        on!(self.workers, |connection| queries::erase_person(connection, person, alias, job))?;
        self.catch_up_index().await.map(drop)
    }
}
