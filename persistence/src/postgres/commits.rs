//! The order of commits on PostgreSQL.

use async_trait::async_trait;

use super::{PostgresStore, on};
use crate::base::columns::unsigned;
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, Sequence};
use crate::base::wait::run;
use crate::commits::queries::postgres as queries;
use crate::commits::{CommitPlace, CommitStore, CommittedRow};

impl PostgresStore {
    /// A row with the mark that it has in this era.
    fn mark_era(&self, row: CommittedRow) -> CommittedRow {
        CommittedRow { mark: row.mark.map(|mark| mark ^ self.commit_era), ..row }
    }

    /// Returns rows once they are durable. Without synchronous standbys all that can be read is.
    async fn confirm_rows(&self, rows: Vec<CommittedRow>) -> Result<Vec<CommittedRow>, StoreError> {
        if rows.is_empty() {
            return Ok(rows);
        }
        let query = sqlx::query_scalar("SELECT current_setting('synchronous_standby_names') <> ''");
        let has_standbys: bool = run!(self.readers, query.fetch_one)?;
        if has_standbys {
            // With a connection of the workers: whoever reads takes no place of an append.
            let query = sqlx::query(include_str!("../../sql/postgres/confirm_commits.sql"));
            run!(self.workers, query.execute).map(drop)?;
        }
        Ok(rows.into_iter().map(|row| self.mark_era(row)).collect())
    }
}

#[async_trait]
impl CommitStore for PostgresStore {
    async fn next_commit(&self) -> Result<u64, StoreError> {
        let query = sqlx::query_scalar(include_str!("../../sql/postgres/next_commit.sql"));
        let next = run!(self.readers, query.fetch_one)?;
        unsigned(next, "the next commit")
    }

    async fn behind_last_commit(&self) -> Result<u64, StoreError> {
        let query = sqlx::query_scalar(include_str!("../../sql/postgres/behind_last_commit.sql"));
        let behind = run!(self.readers, query.fetch_one)?;
        unsigned(behind, "the last commit")
    }

    async fn committed_rows(
        &self,
        after: &CommitPlace,
        before: u64,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        let rows = on!(self.readers, |connection| queries::committed_rows(connection, after, before))?;
        self.confirm_rows(rows).await
    }

    async fn past_rows(
        &self,
        after: (&PerformanceId, Sequence),
        before: u64,
    ) -> Result<Vec<CommittedRow>, StoreError> {
        let rows = on!(self.readers, |connection| queries::past_rows(connection, after, before))?;
        self.confirm_rows(rows).await
    }

    async fn committed_row(&self, place: &CommitPlace) -> Result<Option<CommittedRow>, StoreError> {
        let row = on!(self.readers, |connection| queries::committed_row(connection, place))?;
        Ok(row.map(|row| self.mark_era(row)))
    }
}
