//! Statements that read journals and snapshots, for both databases.

use super::snapshot_rows;
use crate::base::columns::{page_limit, saturating};
use crate::base::error::StoreError;
use crate::base::ids::{Bucket, PerformanceId, Sequence};
use crate::catalog::AwakePerformances;
use crate::journal::batch::{JournalRecord, SnapshotRow};
use crate::journal::hashes::StateHash;
use crate::journal::rows::read_rows;

macro_rules! journal_queries {
    ($connection:ty) => {
        pub(crate) async fn journal(
            connection: &mut $connection,
            performance: &PerformanceId,
            after: Sequence,
            limit: usize,
        ) -> Result<Vec<JournalRecord>, StoreError> {
            let first = after.0.saturating_add(1);
            let found = sqlx::query_as(include_str!("../../sql/shared/journal.sql"))
                .bind(performance.as_str())
                .bind(saturating(first))
                .bind(saturating(first).saturating_add(page_limit(limit)))
                .fetch_all(connection)
                .await?;
            read_rows(found, performance, after)
        }

        pub(crate) async fn state_hashes(
            connection: &mut $connection,
            performance: &PerformanceId,
            after: Sequence,
            last: Sequence,
        ) -> Result<Vec<(Sequence, StateHash)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/state_hashes.sql"))
                .bind(performance.as_str())
                .bind(saturating(after.0))
                .bind(saturating(last.0));
            let found = query.fetch_all(connection).await?;
            found.into_iter().map(|columns| snapshot_rows::state_hash(columns, performance)).collect()
        }

        pub(crate) async fn latest_snapshot(
            connection: &mut $connection,
            performance: &PerformanceId,
        ) -> Result<Option<SnapshotRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/latest_snapshot.sql"))
                .bind(performance.as_str());
            query.fetch_optional(connection).await?.map(snapshot_rows::snapshot).transpose()
        }

        pub(crate) async fn awake_performances(
            connection: &mut $connection,
            buckets: &[Bucket],
            after: Option<&PerformanceId>,
            limit: usize,
        ) -> Result<AwakePerformances, StoreError> {
            let wanted: Vec<u8> = Bucket::all().map(|bucket| u8::from(buckets.contains(&bucket))).collect();
            let query = sqlx::query_as(include_str!("../../sql/shared/awake_performances.sql"))
                .bind(after.map_or("", PerformanceId::as_str))
                .bind(page_limit(limit))
                .bind(wanted)
                .bind(vec![1_u8]);
            Ok(snapshot_rows::awake_performances(query.fetch_all(connection).await?))
        }
    };
}

pub(crate) mod postgres {
    use super::*;

    journal_queries!(sqlx::PgConnection);
}

pub(crate) mod sqlite {
    use super::*;

    journal_queries!(sqlx::SqliteConnection);
}
