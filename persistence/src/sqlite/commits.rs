//! The order of commits on SQLite.

use async_trait::async_trait;
use sqlx::SqliteConnection;

use super::SqliteStore;
use crate::commit_queries::sqlite as queries;
use crate::commits::{CommitPlace, CommitStore, CommittedRow};
use crate::error::StoreError;
use crate::ids::{PerformanceId, Sequence};
use crate::queries::store_error;
use crate::rows::unsigned;

/// The number of the transaction that writes next.
pub(super) async fn next_commit(connection: &mut SqliteConnection) -> Result<i64, sqlx::Error> {
    sqlx::query_scalar(include_str!("../../sql/sqlite/next_commit.sql")).fetch_one(connection).await
}

#[async_trait]
impl CommitStore for SqliteStore {
    async fn next_commit(&self) -> Result<u64, StoreError> {
        let mut connection = self.reader().await?;
        let call = async { next_commit(&mut connection).await.map_err(store_error) };
        unsigned(self.answer(call).await?, "the next commit")
    }

    async fn behind_last_commit(&self) -> Result<u64, StoreError> {
        self.next_commit().await
    }

    async fn committed_rows(
        &self,
        after: &CommitPlace,
        before: u64,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::committed_rows(&mut connection, after, before)).await
    }

    async fn past_rows(
        &self,
        after: (&PerformanceId, Sequence),
        before: u64,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::past_rows(&mut connection, after, before)).await
    }

    async fn committed_row(&self, place: &CommitPlace) -> Result<Option<CommittedRow>, StoreError> {
        let mut connection = self.reader().await?;
        self.answer(queries::committed_row(&mut connection, place)).await
    }
}
