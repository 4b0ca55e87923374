//! Venues and performances.

use async_trait::async_trait;
use sqlx::{AssertSqlSafe, Connection as _, Row as _};

use crate::admin_changes::creations as queries;
use crate::base::columns::{PAGE_ROWS_MAX, page_limit, saturating};
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, UnixMillis, VenueId};
use crate::base::json_rows::encode_rows;
use crate::base::requests::{CreateOutcome, RequestId};
use crate::catalog::{
    CancellationRow, CatalogStore, CurrentPerformance, NewPerformance, NewVenue, PerformanceChangesRow,
    PerformanceEnd, PerformanceFacts, PerformanceRow, VenueRow, check_batch_size, rows,
};
use crate::journal::JournalStore as _;
use crate::shared::replays::confirm_earlier;

for_both_stores!(
    #[async_trait]
    impl CatalogStore for SqlStore {
        async fn create_venue(&self, new: &NewVenue) -> Result<CreateOutcome<VenueRow>, StoreError> {
            let outcome = on!(self.writers, |connection| async {
                let done = sqlx::query(include_str!("../../sql/shared/create_venue.sql"))
                    .bind(new.id.as_str())
                    .bind(&new.request_id.0[..])
                    .bind(new.fingerprint.0.cast_signed())
                    .bind(&*new.display_name)
                    .bind(&new.body[..])
                    .bind(&new.areas[..])
                    .bind(saturating(new.created_at.0))
                    .execute(&mut *connection)
                    .await?;
                if done.rows_affected() == 1 {
                    return Ok(CreateOutcome::Created);
                }
                let RequestId(request_id) = new.request_id;
                let sql = include_str!("../../sql/shared/venue_by_request.sql");
                let earlier = sqlx::query_as(sql).bind(&request_id[..]).fetch_optional(connection).await?;
                let earlier = earlier.map(rows::venue).transpose()?;
                Ok(CreateOutcome::of_conflict(earlier, |row| row.fingerprint == new.fingerprint))
            })?;
            confirm_earlier(self, outcome).await
        }

        async fn venue(&self, id: &VenueId) -> Result<Option<VenueRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/venue.sql")).bind(id.as_str());
            run!(self.readers, query.fetch_optional)?.map(rows::venue).transpose()
        }

        async fn put_venue_summary(&self, id: &VenueId, body: &[u8]) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/put_venue_summary.sql"))
                .bind(id.as_str())
                .bind(body);
            run!(self.workers, query.execute).map(drop)
        }

        async fn venue_summary(&self, id: &VenueId) -> Result<Option<Vec<u8>>, StoreError> {
            let query =
                sqlx::query_scalar(include_str!("../../sql/shared/venue_summary.sql")).bind(id.as_str());
            run!(self.readers, query.fetch_optional)
        }

        async fn list_venues(
            &self,
            after: Option<&VenueId>,
            limit: usize,
        ) -> Result<Vec<VenueId>, StoreError> {
            let query = sqlx::query_scalar::<_, String>(include_str!("../../sql/shared/list_venues.sql"))
                .bind(after.map_or("", VenueId::as_str))
                .bind(page_limit(limit));
            Ok(run!(self.readers, query.fetch_all)?.into_iter().map(Into::into).collect())
        }

        async fn create_performances(
            &self,
            performances: &[NewPerformance],
        ) -> Result<Vec<CreateOutcome<PerformanceRow>>, StoreError> {
            check_batch_size(performances)?;
            let outcomes = on!(self.writers, |connection| async {
                let mut transaction = connection.begin().await?;
                let outcomes = queries::create_performances(&mut transaction, performances).await;
                if outcomes.is_ok() {
                    transaction.commit().await?;
                } else {
                    transaction.rollback().await?;
                }
                outcomes
            })?;
            if outcomes.iter().any(|outcome| matches!(outcome, CreateOutcome::Replayed(_))) {
                self.confirm_commits().await?;
            }
            Ok(outcomes)
        }

        async fn performance(&self, id: &PerformanceId) -> Result<Option<PerformanceRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/performance.sql")).bind(id.as_str());
            run!(self.readers, query.fetch_optional)?.map(rows::performance).transpose()
        }

        async fn find_performances(
            &self,
            ids: &[PerformanceId],
        ) -> Result<Vec<PerformanceFacts>, StoreError> {
            let query =
                sqlx::query(include_str!(concat!("../../sql/", dialect!(), "/find_performances.sql")))
                    .bind(encode_rows(ids.iter().map(PerformanceId::as_str)));
            let read = |row: SqlRow| {
                Ok(PerformanceFacts {
                    row: rows::performance(sqlx::FromRow::from_row(&row)?)?,
                    changes: row.try_get::<Option<Vec<u8>>, _>("changes")?.map(Into::into),
                    is_cancelled: row.try_get("is_cancelled")?,
                    ordered_seats: row.try_get("ordered_seats").map(i64::unsigned_abs)?,
                })
            };
            run!(self.readers, query.fetch_all)?.into_iter().map(read).collect()
        }

        async fn list_performances(
            &self,
            after: Option<&PerformanceId>,
            limit: usize,
        ) -> Result<Vec<PerformanceRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/list_performances.sql"))
                .bind(after.map_or("", PerformanceId::as_str))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(rows::performance).collect()
        }

        async fn list_current_performances(
            &self,
            from: UnixMillis,
            after: Option<&PerformanceId>,
            limit: usize,
        ) -> Result<Vec<CurrentPerformance>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/current_performances.sql"))
                .bind(saturating(from.0))
                .bind(after.map_or("", PerformanceId::as_str))
                .bind(page_limit(limit));
            let read = |row: SqlRow| {
                let number =
                    |column: &str| row.try_get(column).map(i64::unsigned_abs).map_err(StoreError::from);
                Ok(CurrentPerformance {
                    row: rows::performance(sqlx::FromRow::from_row(&row)?)?,
                    changes: row.try_get::<Option<Vec<u8>>, _>("changes")?.map(Into::into),
                    end: PerformanceEnd {
                        at: UnixMillis(number("ends_at_ms")?),
                        revision: number("revision")?,
                    },
                })
            };
            run!(self.readers, query.fetch_all)?.into_iter().map(read).collect()
        }

        async fn note_performance_ends(
            &self,
            ends: &[(PerformanceId, PerformanceEnd)],
        ) -> Result<(), StoreError> {
            let sql = with_rows(include_str!("../../sql/shared/note_performance_ends.sql"));
            let query = sqlx::query(AssertSqlSafe(sql)).bind(encode_rows(
                ends.iter().map(|(id, end)| (id.as_str(), end.revision, saturating(end.at.0))),
            ));
            run!(self.workers, query.execute).map(drop)
        }

        async fn note_cancellation(&self, row: &CancellationRow) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/note_cancellation.sql"))
                .bind(row.performance.as_str())
                .bind(saturating(row.cancelled_at.0))
                .bind(&*row.cancelled_by)
                .bind(&*row.reason);
            run!(self.workers, query.execute).map(drop)
        }

        async fn cancellations(
            &self,
            first: &PerformanceId,
            last: &PerformanceId,
        ) -> Result<Vec<CancellationRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/cancellations.sql"))
                .bind(first.as_str())
                .bind(last.as_str())
                .bind(page_limit(PAGE_ROWS_MAX));
            run!(self.readers, query.fetch_all)?.into_iter().map(rows::cancellation).collect()
        }

        async fn performance_changes(
            &self,
            first: &PerformanceId,
            last: &PerformanceId,
        ) -> Result<Vec<PerformanceChangesRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/performance_changes.sql"))
                .bind(first.as_str())
                .bind(last.as_str())
                .bind(page_limit(PAGE_ROWS_MAX));
            let found = run!(self.readers, query.fetch_all)?;
            Ok(found.into_iter().map(rows::performance_changes).collect())
        }
    }
);
