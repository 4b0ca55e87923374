//! Venues and performances.

use async_trait::async_trait;
use sqlx::Row as _;

use crate::base::columns::{page_limit, saturating, store_error};
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, UnixMillis, VenueId};
use crate::base::json_rows::encode_rows;
use crate::base::requests::CreateOutcome;
use crate::catalog::{
    CancellationRow, CatalogStore, CurrentPerformance, NewPerformance, NewVenue, PerformanceChangesRow,
    PerformanceEnd, PerformanceRow, VenueRow, rows,
};
use crate::shared::replays::confirm_earlier;

/// A performance is created under the lock of its venue, which is taken by the statements that change venues.
mod queries {
    pub(super) mod postgres {
        pub(crate) use crate::admin_changes::queries::postgres::create_performance_at_venue;
        pub(crate) use crate::catalog::queries::postgres::*;
    }
    pub(super) mod sqlite {
        pub(crate) use crate::admin_changes::queries::sqlite::create_performance_at_venue;
        pub(crate) use crate::catalog::queries::sqlite::*;
    }
}

for_both_stores!(
    #[async_trait]
    impl CatalogStore for SqlStore {
        async fn create_venue(&self, venue: &NewVenue) -> Result<CreateOutcome<VenueRow>, StoreError> {
            let outcome = on!(self.writers, |connection| queries::create_venue(connection, venue))?;
            confirm_earlier(self, outcome).await
        }

        async fn venue(&self, id: &VenueId) -> Result<Option<VenueRow>, StoreError> {
            on!(self.readers, |connection| queries::venue(connection, id))
        }

        async fn put_venue_summary(&self, id: &VenueId, body: &[u8]) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::put_venue_summary(connection, id, body))
        }

        async fn venue_summary(&self, id: &VenueId) -> Result<Option<Vec<u8>>, StoreError> {
            on!(self.readers, |connection| queries::venue_summary(connection, id))
        }

        async fn list_venues(
            &self,
            after: Option<&VenueId>,
            limit: usize,
        ) -> Result<Vec<VenueId>, StoreError> {
            on!(self.readers, |connection| queries::list_venues(connection, after, limit))
        }

        async fn create_performance(
            &self,
            performance: &NewPerformance,
        ) -> Result<CreateOutcome<PerformanceRow>, StoreError> {
            let outcome = on!(self.writers, |connection| queries::create_performance_at_venue(
                connection,
                performance
            ))?;
            confirm_earlier(self, outcome).await
        }

        async fn performance(&self, id: &PerformanceId) -> Result<Option<PerformanceRow>, StoreError> {
            on!(self.readers, |connection| queries::performance(connection, id))
        }

        async fn list_performances(
            &self,
            after: Option<&PerformanceId>,
            limit: usize,
        ) -> Result<Vec<PerformanceRow>, StoreError> {
            on!(self.readers, |connection| queries::list_performances(connection, after, limit))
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
                let number = |column: &str| row.try_get(column).map(i64::unsigned_abs).map_err(store_error);
                Ok(CurrentPerformance {
                    row: rows::performance(sqlx::FromRow::from_row(&row).map_err(store_error)?)?,
                    changes: row
                        .try_get::<Option<Vec<u8>>, _>("changes")
                        .map_err(store_error)?
                        .map(Into::into),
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
            let query = sqlx::query(&sql).bind(encode_rows(
                ends.iter().map(|(id, end)| (id.as_str(), end.revision, saturating(end.at.0))),
            ));
            run!(self.workers, query.execute).map(drop)
        }

        async fn note_cancellation(&self, row: &CancellationRow) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::note_cancellation(connection, row))
        }

        async fn cancellations(
            &self,
            first: &PerformanceId,
            last: &PerformanceId,
        ) -> Result<Vec<CancellationRow>, StoreError> {
            on!(self.readers, |connection| queries::cancellations(connection, first, last))
        }

        async fn performance_changes(
            &self,
            first: &PerformanceId,
            last: &PerformanceId,
        ) -> Result<Vec<PerformanceChangesRow>, StoreError> {
            on!(self.readers, |connection| queries::performance_changes(connection, first, last))
        }
    }
);
