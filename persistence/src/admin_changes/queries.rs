//! The steps of an administrator's change, which several subjects share.
//!
//! ```text
//! begin ─► note the request ─┬─► change what stands as it was read ─► commit, or roll back if nothing does
//!                            └─ it was noted before ─► roll back: the outcome of then counts
//! ```

macro_rules! admin_change_queries {
    ($connection:ty, $database:ty) => {
        pub(crate) async fn earlier_change(
            connection: &mut $connection,
            request: &ChangeRequest,
        ) -> Result<Option<ChangeOutcome>, StoreError> {
            let query = sqlx::query_scalar::<_, i64>(include_str!("../../sql/shared/change_request.sql"))
                .bind(&request.id.0[..]);
            let noted = query.fetch_optional(connection).await?;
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
            query.bind(&request.0[..]).fetch_optional(connection).await.map_err(StoreError::from)
        }

        pub(crate) async fn put_change_answer(
            connection: &mut $connection,
            request: RequestId,
            answer: &[u8],
        ) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/put_change_answer.sql"));
            query
                .bind(&request.0[..])
                .bind(answer)
                .execute(connection)
                .await
                .map(drop)
                .map_err(StoreError::from)
        }

        /// Begins the transaction of a change, unless its request was noted before.
        pub(crate) async fn begin_change<'c>(
            connection: &'c mut $connection,
            request: &ChangeRequest,
        ) -> Result<Result<Transaction<'c, $database>, ChangeOutcome>, StoreError> {
            let mut transaction = connection.begin().await?;
            let noted = sqlx::query(include_str!("../../sql/shared/note_change_request.sql"))
                .bind(&request.id.0[..])
                .bind(request.fingerprint.0.cast_signed())
                .bind(saturating(request.at.0))
                .execute(&mut *transaction)
                .await?;
            if noted.rows_affected() == 1 {
                return Ok(Ok(transaction));
            }
            let earlier = earlier_change(&mut transaction, request).await?;
            transaction.rollback().await?;
            Ok(Err(earlier.unwrap_or(ChangeOutcome::Outdated)))
        }

        /// Commits a change that has changed a row.
        pub(crate) async fn end_change(
            transaction: Transaction<'_, $database>,
            rows_changed: u64,
        ) -> Result<ChangeOutcome, StoreError> {
            if rows_changed == 0 {
                // Also the request: it may come again when everything was read anew.
                transaction.rollback().await?;
                return Ok(ChangeOutcome::Outdated);
            }
            transaction.commit().await?;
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
            let found = query.fetch_all(connection).await?;
            found.into_iter().map(super::venue_changes).collect()
        }
    };
}

use crate::admin_changes::{ChangeOutcome, ChangeRequest, VenueChangesRow};
use crate::base::columns::{PAGE_ROWS_MAX, page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::VenueId;
use crate::base::requests::RequestId;

fn venue_changes(
    (venue, revision, display_name, time_zone, is_deleted, hints, address): (
        String,
        i64,
        String,
        String,
        bool,
        Option<Vec<u8>>,
        String,
    ),
) -> Result<VenueChangesRow, StoreError> {
    Ok(VenueChangesRow {
        revision: unsigned(revision, &venue)?,
        venue: venue.into(),
        display_name: display_name.into(),
        time_zone: time_zone.into(),
        address: address.into(),
        is_deleted,
        hints,
    })
}

/// Over a connection of PostgreSQL.
pub(crate) mod postgres {
    use sqlx::{Connection as _, Transaction};

    use super::*;
    pub(crate) use crate::commits::queries::postgres::execute_with_cause;

    admin_change_queries!(sqlx::PgConnection, sqlx::Postgres);
}

/// Over a connection of SQLite.
pub(crate) mod sqlite {
    use sqlx::{Connection as _, Transaction};

    use super::*;
    pub(crate) use crate::commits::queries::sqlite::execute_with_cause;

    admin_change_queries!(sqlx::SqliteConnection, sqlx::Sqlite);
}
