//! Changes of venues, campaigns and coupons: statements for both databases.
//!
//! ```text
//! begin ─► note the request ─┬─► change what stands as it was read ─► commit, or roll back if nothing does
//!                            └─ it was noted before ─► roll back: the outcome of then counts
//! ```

macro_rules! admin_change_queries {
    ($connection:ty, $database:ty, $dialect:literal) => {
        pub(crate) async fn earlier_change(
            connection: &mut $connection,
            request: &ChangeRequest,
        ) -> Result<Option<ChangeOutcome>, StoreError> {
            let query = sqlx::query_scalar::<_, i64>(include_str!("../../sql/shared/change_request.sql"))
                .bind(&request.id.0[..]);
            let noted = query.fetch_optional(connection).await.map_err(store_error)?;
            let outcome = |fingerprint: i64| match fingerprint == request.fingerprint.0.cast_signed() {
                true => ChangeOutcome::Repeated,
                false => ChangeOutcome::RequestIdReused,
            };
            Ok(noted.map(outcome))
        }

        pub(crate) async fn change_answer(
            connection: &mut $connection,
            request: RequestId,
        ) -> Result<Option<Vec<u8>>, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/change_answer.sql"));
            query.bind(&request.0[..]).fetch_optional(connection).await.map_err(store_error)
        }

        pub(crate) async fn put_change_answer(
            connection: &mut $connection,
            request: RequestId,
            answer: &[u8],
        ) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/put_change_answer.sql"));
            query.bind(&request.0[..]).bind(answer).execute(connection).await.map(drop).map_err(store_error)
        }

        pub(crate) async fn keep_change_answer(
            connection: &mut $connection,
            request: RequestId,
            answer: &[u8],
        ) -> Result<(), StoreError> {
            put_change_answer(connection, request, answer).await?;
            let query = sqlx::query(include_str!("../../sql/shared/put_show_answer.sql"));
            query.bind(&request.0[..]).bind(answer).execute(connection).await.map(drop).map_err(store_error)
        }

        /// Begins the transaction of a change, unless its request was noted before.
        pub(crate) async fn begin_change<'c>(
            connection: &'c mut $connection,
            request: &ChangeRequest,
        ) -> Result<Result<Transaction<'c, $database>, ChangeOutcome>, StoreError> {
            let mut transaction = connection.begin().await.map_err(store_error)?;
            let noted = sqlx::query(include_str!("../../sql/shared/note_change_request.sql"))
                .bind(&request.id.0[..])
                .bind(request.fingerprint.0.cast_signed())
                .bind(saturating(request.at.0))
                .execute(&mut *transaction)
                .await
                .map_err(store_error)?;
            if noted.rows_affected() == 1 {
                return Ok(Ok(transaction));
            }
            let earlier = earlier_change(&mut transaction, request).await?;
            transaction.rollback().await.map_err(store_error)?;
            Ok(Err(earlier.unwrap_or(ChangeOutcome::Outdated)))
        }

        /// Commits a change that has changed a row.
        pub(crate) async fn end_change(
            transaction: Transaction<'_, $database>,
            rows_changed: u64,
        ) -> Result<ChangeOutcome, StoreError> {
            if rows_changed == 0 {
                // Also the request: it may come again when everything was read anew.
                transaction.rollback().await.map_err(store_error)?;
                return Ok(ChangeOutcome::Outdated);
            }
            transaction.commit().await.map_err(store_error)?;
            Ok(ChangeOutcome::Made)
        }

        pub(crate) async fn venue_changes(
            connection: &mut $connection,
            first: &VenueId,
            last: &VenueId,
        ) -> Result<Vec<VenueChangesRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/venue_changes.sql"))
                .bind(first.as_str())
                .bind(last.as_str())
                .bind(page_limit(PAGE_ROWS_MAX));
            let found = query.fetch_all(connection).await.map_err(store_error)?;
            found.into_iter().map(super::venue_changes).collect()
        }

        async fn put_venue_changes(
            connection: &mut $connection,
            venue: &VenueChangesRow,
        ) -> Result<u64, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/put_venue_changes.sql"))
                .bind(venue.venue.as_str())
                .bind(saturating(venue.revision))
                .bind(&*venue.display_name)
                .bind(&*venue.time_zone)
                .bind(venue.is_deleted)
                .bind(venue.hints.as_deref());
            Ok(query.execute(connection).await.map_err(store_error)?.rows_affected())
        }

        pub(crate) async fn change_venue(
            connection: &mut $connection,
            request: &ChangeRequest,
            venue: &VenueChangesRow,
        ) -> Result<ChangeOutcome, StoreError> {
            let mut transaction = match begin_change(connection, request).await? {
                Ok(transaction) => transaction,
                Err(outcome) => return Ok(outcome),
            };
            let changed = put_venue_changes(&mut transaction, venue).await?;
            end_change(transaction, changed).await
        }

        pub(crate) async fn performances_of_venue(
            connection: &mut $connection,
            venue: &VenueId,
            after: Option<&PerformanceId>,
            limit: usize,
        ) -> Result<Vec<PerformanceId>, StoreError> {
            let sql = include_str!("../../sql/shared/performances_of_venue.sql");
            let query = sqlx::query_scalar::<_, String>(sql)
                .bind(venue.as_str())
                .bind(after.map_or("", PerformanceId::as_str))
                .bind(page_limit(limit));
            Ok(query.fetch_all(connection).await.map_err(store_error)?.into_iter().map(Into::into).collect())
        }

        pub(crate) async fn delete_venue(
            connection: &mut $connection,
            request: &ChangeRequest,
            venue: &VenueChangesRow,
            performances: usize,
        ) -> Result<ChangeOutcome, StoreError> {
            let mut transaction = match begin_change(connection, request).await? {
                Ok(transaction) => transaction,
                Err(outcome) => return Ok(outcome),
            };
            let lock = include_str!(concat!("../../sql/", $dialect, "/lock_venue.sql"));
            let lock = sqlx::query(lock).bind(venue.venue.as_str());
            lock.execute(&mut *transaction).await.map_err(store_error)?;
            let count = include_str!("../../sql/shared/count_performances_of_venue.sql");
            let count = sqlx::query_scalar::<_, i64>(count).bind(venue.venue.as_str());
            let found = count.fetch_one(&mut *transaction).await.map_err(store_error)?;
            let changed = if usize::try_from(found) == Ok(performances) {
                put_venue_changes(&mut transaction, venue).await?
            } else {
                0
            };
            end_change(transaction, changed).await
        }

        /// Creates a performance, unless its venue was deleted.
        pub(crate) async fn create_performance_at_venue(
            connection: &mut $connection,
            new: &NewPerformance,
        ) -> Result<CreateOutcome<PerformanceRow>, StoreError> {
            let mut transaction = connection.begin().await.map_err(store_error)?;
            let outcome = create_performance(&mut transaction, new).await?;
            // The new row holds its venue. Who deletes that has done so before, which is seen here, or waits, and finds the performance.
            let changes = venue_changes(&mut transaction, &new.venue, &new.venue).await?;
            if outcome == CreateOutcome::Created && changes.iter().any(|venue| venue.is_deleted) {
                transaction.rollback().await.map_err(store_error)?;
                return Err(StoreError::Invalid { what: "the venue was deleted".into() });
            }
            transaction.commit().await.map_err(store_error)?;
            Ok(outcome)
        }

        pub(crate) async fn update_campaign(
            connection: &mut $connection,
            request: &ChangeRequest,
            row: &CampaignRow,
            read_at: UnixMillis,
            answer: &[u8],
        ) -> Result<ChangeOutcome, StoreError> {
            let mut transaction = match begin_change(connection, request).await? {
                Ok(transaction) => transaction,
                Err(outcome) => return Ok(outcome),
            };
            let campaign = &row.campaign;
            let changed = sqlx::query(include_str!("../../sql/shared/update_campaign.sql"))
                .bind(campaign.id.as_str())
                .bind(&*campaign.display_name)
                .bind(&campaign.terms[..])
                .bind(campaign.stock.map(saturating))
                .bind(campaign.per_member_max.map(i64::from))
                .bind(saturating(campaign.opens_at.0))
                .bind(campaign.ends_at.map(|at| saturating(at.0)))
                .bind(saturating(row.updated_at.0))
                .bind(saturating(read_at.0))
                .bind(campaign.promo_key.as_deref())
                .execute(&mut *transaction)
                .await;
            let rows_changed = match changed {
                // Another campaign has the promo key.
                Err(sqlx::Error::Database(refusal)) if refusal.is_unique_violation() => 0,
                changed => changed.map_err(store_error)?.rows_affected(),
            };
            if rows_changed > 0 {
                put_change_answer(&mut transaction, request.id, answer).await?;
            }
            end_change(transaction, rows_changed).await
        }

        pub(crate) async fn revoke_coupon(
            connection: &mut $connection,
            request: &ChangeRequest,
            coupon: CouponId,
            by: &str,
        ) -> Result<ChangeOutcome, StoreError> {
            let mut transaction = match begin_change(connection, request).await? {
                Ok(transaction) => transaction,
                Err(outcome) => return Ok(outcome),
            };
            let revoke = sqlx::query(include_str!("../../sql/shared/revoke_coupon.sql"))
                .bind(saturating(coupon.0))
                .bind(saturating(request.at.0));
            let changed = execute_with_cause(&mut transaction, revoke, by).await?;
            end_change(transaction, changed).await
        }
    };
}

use crate::admin_changes::{ChangeOutcome, ChangeRequest, VenueChangesRow};
use crate::base::columns::{PAGE_ROWS_MAX, page_limit, saturating, store_error, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{CouponId, PerformanceId, UnixMillis, VenueId};
use crate::base::requests::{CreateOutcome, RequestId};
use crate::catalog::{NewPerformance, PerformanceRow};
use crate::coupons::CampaignRow;

fn venue_changes(
    (venue, revision, display_name, time_zone, is_deleted, hints): (
        String,
        i64,
        String,
        String,
        bool,
        Option<Vec<u8>>,
    ),
) -> Result<VenueChangesRow, StoreError> {
    Ok(VenueChangesRow {
        revision: unsigned(revision, &venue)?,
        venue: venue.into(),
        display_name: display_name.into(),
        time_zone: time_zone.into(),
        is_deleted,
        hints,
    })
}

/// Over a connection of PostgreSQL.
pub(crate) mod postgres {
    use sqlx::{Connection as _, Transaction};

    use super::*;
    use crate::catalog::queries::postgres::create_performance;
    use crate::commits::queries::postgres::execute_with_cause;

    admin_change_queries!(sqlx::PgConnection, sqlx::Postgres, "postgres");
}

/// Over a connection of SQLite.
pub(crate) mod sqlite {
    use sqlx::{Connection as _, Transaction};

    use super::*;
    use crate::catalog::queries::sqlite::create_performance;
    use crate::commits::queries::sqlite::execute_with_cause;

    admin_change_queries!(sqlx::SqliteConnection, sqlx::Sqlite, "sqlite");
}
