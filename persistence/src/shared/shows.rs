//! Shows.
//!
//! Each change takes the next number of `listing_change` first, so changes follow one another. One that comes to nothing is rolled back at
//! once: the next ones wait for it.

use async_trait::async_trait;
use bytes::Bytes;
use sqlx::Connection as _;

use crate::admin_changes::ChangeOutcome;
use crate::base::columns::{page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, Sequence, ShowId, UnixMillis};
use crate::base::requests::CreateOutcome;
use crate::catalog::{NewPerformance, PerformanceRow};
use crate::journal::JournalStore as _;
use crate::shared::replays::confirm_change;
use crate::shows::{LISTED_SALES_MAX, queries};
use crate::shows::{ListedSaleRow, ListingCursor, ShowChange, ShowRow, ShowStore};

type ShowColumns = (i64, String, i64, Vec<u8>, i64);
type SaleColumns = (i64, String, i64, Vec<u8>);

fn show_of(columns: ShowColumns) -> Result<(ListingCursor, ShowRow), StoreError> {
    let (change, id, revision, body, created_at) = columns;
    let row = ShowRow {
        revision: unsigned(revision, &id)?,
        body: Bytes::from(body),
        created_at: UnixMillis(unsigned(created_at, &id)?),
        id: id.as_str().into(),
    };
    Ok((ListingCursor { change: unsigned(change, &id)?, name: id.into() }, row))
}

fn sale_of(columns: SaleColumns) -> Result<(ListingCursor, ListedSaleRow), StoreError> {
    let (change, id, sequence, body) = columns;
    let row = ListedSaleRow {
        performance: id.as_str().into(),
        sequence: Sequence(unsigned(sequence, &id)?),
        body: Bytes::from(body),
    };
    Ok((ListingCursor { change: unsigned(change, &id)?, name: id.into() }, row))
}

/// How long the id of a request is known, in milliseconds.
const REQUEST_KNOWN_MS: u64 = 24 * 3_600_000;

for_both_stores!(
    #[async_trait]
    impl ShowStore for SqlStore {
        async fn change_show(&self, change: &ShowChange) -> Result<ChangeOutcome, StoreError> {
            let outcome = on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                let outcome = write_change(&mut transaction, change).await;
                if matches!(outcome, Ok(ChangeOutcome::Made)) {
                    transaction.commit().await?;
                } else {
                    transaction.rollback().await?;
                }
                outcome
            })?;
            confirm_change(self, outcome).await
        }

        async fn create_date_of_shows(
            &self,
            date: &NewPerformance,
            shows: &[ShowChange],
        ) -> Result<Option<CreateOutcome<PerformanceRow>>, StoreError> {
            let outcome = on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                let outcome = write_date(&mut transaction, date, shows).await;
                if matches!(outcome, Ok(Some(CreateOutcome::Created))) {
                    transaction.commit().await?;
                } else {
                    transaction.rollback().await?;
                }
                outcome
            })?;
            if matches!(outcome, Some(CreateOutcome::Replayed(_))) {
                self.confirm_commits().await?;
            }
            Ok(outcome)
        }

        async fn show(&self, id: &ShowId) -> Result<Option<ShowRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/show.sql")).bind(id.as_str());
            let found = run!(self.readers, query.fetch_optional)?;
            let row = found.map(show_of).transpose()?.map(|(_, row)| row);
            Ok(row.filter(|row| !row.body.is_empty()))
        }

        async fn is_show_id_taken(&self, id: &ShowId) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/show.sql")).bind(id.as_str());
            Ok(run!(self.readers, query.fetch_optional)?.is_some())
        }

        async fn put_listed_sales(&self, sales: &[ListedSaleRow], at: UnixMillis) -> Result<(), StoreError> {
            on!(self.workers, |connection| async {
                if sales.len() > LISTED_SALES_MAX {
                    let what = format!("{} sales; at most {LISTED_SALES_MAX} are taken at once", sales.len());
                    return Err(StoreError::Invalid { what });
                }
                let mut transaction = connection.begin().await?;
                grow_change(&mut transaction, at).await?;
                queries::write_sales(&mut transaction, sales).await?;
                transaction.commit().await.map_err(StoreError::from)
            })
        }

        async fn last_listing_change(&self) -> Result<u64, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/listing_change.sql"));
            let number: i64 = run!(self.readers, query.fetch_one)?;
            unsigned(number, "listing_change")
        }

        async fn count_venue_changes(&self) -> Result<u64, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/count_venue_changes.sql"));
            let count: i64 = run!(self.readers, query.fetch_one)?;
            unsigned(count, "venue_changes")
        }

        async fn changed_shows(
            &self,
            after: &ListingCursor,
            limit: usize,
        ) -> Result<Vec<(ListingCursor, ShowRow)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/changed_shows.sql"))
                .bind(saturating(after.change))
                .bind(&*after.name)
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(show_of).collect()
        }

        async fn changed_sales(
            &self,
            after: &ListingCursor,
            limit: usize,
        ) -> Result<Vec<(ListingCursor, ListedSaleRow)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/changed_sales.sql"))
                .bind(saturating(after.change))
                .bind(&*after.name)
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(sale_of).collect()
        }

        async fn count_seats_of_orders(&self, performance: &PerformanceId) -> Result<u64, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/count_seats_of_orders.sql"))
                .bind(performance.as_str());
            let count: i64 = run!(self.readers, query.fetch_one)?;
            unsigned(count, performance.as_str())
        }
    }

    async fn write_date(
        connection: &mut SqlConnection,
        date: &NewPerformance,
        shows: &[ShowChange],
    ) -> Result<Option<CreateOutcome<PerformanceRow>>, StoreError> {
        let outcome = queries::create_performances(connection, std::slice::from_ref(date)).await?.pop();
        if outcome == Some(CreateOutcome::Created) {
            for change in shows {
                if write_change(connection, change).await? != ChangeOutcome::Made {
                    return Ok(None);
                }
            }
        }
        Ok(outcome)
    }

    async fn write_change(
        connection: &mut SqlConnection,
        change: &ShowChange,
    ) -> Result<ChangeOutcome, StoreError> {
        // 1. Wait for earlier changes, and take the next number.
        let request = &change.request;
        grow_change(connection, request.at).await?;

        // 2. Note the request, or find out what it was.
        let noted = sqlx::query(include_str!("../../sql/shared/add_show_request.sql"))
            .bind(&request.id.0[..])
            .bind(request.fingerprint.0.cast_signed())
            .bind(saturating(request.at.0));
        if noted.execute(&mut *connection).await?.rows_affected() == 0 {
            let earlier = queries::earlier_change(connection, request).await?;
            return Ok(earlier.unwrap_or(ChangeOutcome::Outdated));
        }

        // 3. Write the show, if it is as the request expects it.
        let written = match change.follows {
            None => sqlx::query(include_str!("../../sql/shared/create_show.sql"))
                .bind(change.id.as_str())
                .bind(&change.body[..])
                .bind(saturating(request.at.0)),
            Some(revision) => sqlx::query(include_str!("../../sql/shared/update_show.sql"))
                .bind(change.id.as_str())
                .bind(saturating(revision))
                .bind(&change.body[..]),
        };
        if written.execute(&mut *connection).await?.rows_affected() == 0 {
            return Ok(ChangeOutcome::Outdated);
        }

        // 4. Forget requests that nobody repeats any more.
        let forget = sqlx::query(include_str!("../../sql/shared/forget_show_requests.sql"))
            .bind(saturating(request.at.0.saturating_sub(REQUEST_KNOWN_MS)));
        forget.execute(connection).await?;
        Ok(ChangeOutcome::Made)
    }

    /// Waits for earlier changes, and takes the next number.
    async fn grow_change(connection: &mut SqlConnection, at: UnixMillis) -> Result<(), StoreError> {
        let grow = sqlx::query(include_str!("../../sql/shared/grow_listing_change.sql"));
        grow.bind(saturating(at.0)).execute(connection).await.map(drop).map_err(StoreError::from)
    }
);
