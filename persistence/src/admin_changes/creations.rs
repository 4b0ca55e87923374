//! Creates performances, in a transaction of their own or in one that also changes their shows.

use std::collections::BTreeSet;

use crate::base::columns::saturating;
use crate::base::error::StoreError;
use crate::base::requests::{CreateOutcome, RequestId};
use crate::catalog::{NewPerformance, PerformanceRow, rows};

macro_rules! creation_queries {
    ($connection:ty) => {
        /// Creates performances, unless the venue of a new one was deleted.
        pub(crate) async fn create_performances(
            connection: &mut $connection,
            performances: &[NewPerformance],
        ) -> Result<Vec<CreateOutcome<PerformanceRow>>, StoreError> {
            let mut outcomes = Vec::with_capacity(performances.len());
            let mut venues = BTreeSet::new();
            for new in performances {
                let outcome = create_performance(connection, new).await?;
                if outcome == CreateOutcome::Created {
                    venues.insert(&new.venue);
                }
                outcomes.push(outcome);
            }
            // A new row locks its venue. A deletion has ended before, and is seen here, or it waits and then finds
            // the row.
            for venue in venues {
                let changes = venue_changes(connection, venue, venue).await?;
                if changes.iter().any(|venue| venue.is_deleted) {
                    return Err(StoreError::Invalid { what: "the venue was deleted".into() });
                }
            }
            Ok(outcomes)
        }

        async fn create_performance(
            connection: &mut $connection,
            new: &NewPerformance,
        ) -> Result<CreateOutcome<PerformanceRow>, StoreError> {
            let done = sqlx::query(include_str!("../../sql/shared/create_performance.sql"))
                .bind(new.id.as_str())
                .bind(i32::from(new.bucket.number()))
                .bind(new.venue.as_str())
                .bind(&new.request_id.0[..])
                .bind(new.fingerprint.0.cast_signed())
                .bind(&new.body[..])
                .bind(saturating(new.created_at.0))
                .execute(&mut *connection)
                .await?;
            if done.rows_affected() == 1 {
                return Ok(CreateOutcome::Created);
            }
            let RequestId(request_id) = new.request_id;
            let sql = include_str!("../../sql/shared/performance_by_request.sql");
            let earlier = sqlx::query_as(sql).bind(&request_id[..]).fetch_optional(connection).await?;
            let earlier = earlier.map(rows::performance).transpose()?;
            Ok(CreateOutcome::of_conflict(earlier, |row| row.fingerprint == new.fingerprint))
        }
    };
}

pub(crate) mod postgres {
    use super::*;
    use crate::admin_changes::queries::postgres::venue_changes;

    creation_queries!(sqlx::PgConnection);
}

pub(crate) mod sqlite {
    use super::*;
    use crate::admin_changes::queries::sqlite::venue_changes;

    creation_queries!(sqlx::SqliteConnection);
}
