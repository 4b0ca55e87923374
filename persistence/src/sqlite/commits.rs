//! The order of commits on SQLite.

use async_trait::async_trait;
use sqlx::SqliteConnection;

use super::{SqliteStore, on};
use crate::base::columns::unsigned;
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, Sequence};
use crate::commits::queries::sqlite as queries;
use crate::commits::{CommitPlace, CommitStore, CommittedRow};

/// The number of the transaction that writes next.
pub(super) async fn next_commit(connection: &mut SqliteConnection) -> Result<i64, sqlx::Error> {
    sqlx::query_scalar(include_str!("../../sql/sqlite/next_commit.sql")).fetch_one(connection).await
}

#[async_trait]
impl CommitStore for SqliteStore {
    async fn next_commit(&self) -> Result<u64, StoreError> {
        let next = on!(self, |connection| async { next_commit(connection).await.map_err(StoreError::from) })?;
        unsigned(next, "the next commit")
    }

    async fn behind_last_commit(&self) -> Result<u64, StoreError> {
        self.next_commit().await
    }

    async fn committed_rows(
        &self,
        after: &CommitPlace,
        before: u64,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        on!(self, |connection| queries::committed_rows(connection, after, before))
    }

    async fn past_rows(
        &self,
        after: (&PerformanceId, Sequence),
        before: u64,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        on!(self, |connection| queries::past_rows(connection, after, before))
    }

    async fn committed_row(&self, place: &CommitPlace) -> Result<Option<CommittedRow>, StoreError> {
        on!(self, |connection| queries::committed_row(connection, place))
    }
}
