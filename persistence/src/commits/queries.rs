//! Statements about the order of commits, which both databases read the same way.

use sqlx::{FromRow, Row as _};

use crate::base::columns::{saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{CouponId, PerformanceId, Sequence, UnixMillis};
use crate::commits::{CommitPlace, CommittedRow, PEOPLE, PersonChange};
use crate::journal::hashes::Hash;
use crate::journal::rows::{JournalColumns, read_row};

/// In the order of `outbox_row.sql`.
pub(crate) type OutboxColumns = (i64, i64, i64, String, String, Option<i64>, Option<i64>, String, bool);

/// As many as `outbox_rows.sql` returns at most.
const OUTBOX_PAGE_ROWS: usize = 500;

pub(crate) fn read_committed(
    commit: i64,
    performance: &str,
    row: JournalColumns,
) -> Result<CommittedRow, StoreError> {
    let (first, _, _, _, body, _, sum, _, rewritten, ..) = &row;
    let (commit, sequence) = (unsigned(commit, performance)?, Sequence(unsigned(*first, performance)?));
    let place = CommitPlace { commit, performance: performance.into(), first: sequence };
    let has_mark = sum.is_some() || rewritten.is_none();
    let mark = has_mark.then(|| mark_of(sum.as_deref(), body));
    let mut entries = Vec::new();
    let entries = match read_row(row, &place.performance, Sequence::NONE, &mut entries) {
        Ok(()) => Ok(entries),
        Err(StoreError::Corrupt { what }) => Err(what.into()),
        Err(error) => return Err(error),
    };
    Ok(CommittedRow { place, mark, entries, person: None })
}

pub(crate) fn read_outbox(columns: OutboxColumns) -> Result<CommittedRow, StoreError> {
    let (commit, number, at, kind, member, coupon, expires_at, by, is_damaged) = columns;
    // Without the name, which may be erased.
    let mark = Some(mark_of(None, &[number, at].map(i64::to_be_bytes).concat()));
    let commit = if is_damaged { commit.max(0) } else { commit };
    let (commit, first) = (unsigned(commit, PEOPLE)?, Sequence(unsigned(number, PEOPLE)?));
    let place = CommitPlace { commit, performance: PEOPLE.into(), first };
    if is_damaged {
        let what = format!("the outbox of members and coupons has a damaged row, with the number {number}");
        return Ok(CommittedRow { place, mark, entries: Err(what.into()), person: None });
    }
    let optional = |number: Option<i64>| number.map(|number| unsigned(number, PEOPLE)).transpose();
    let person = PersonChange {
        at: UnixMillis(unsigned(at, PEOPLE)?),
        kind: kind.into(),
        member: member.into(),
        coupon: optional(coupon)?.map(CouponId),
        expires_at: optional(expires_at)?.map(UnixMillis),
        by: by.into(),
    };
    Ok(CommittedRow { place, mark, entries: Ok(Vec::new()), person: Some(person) })
}

/// Puts rows of the outbox among those of journals. There may be more of both than were read, so nothing comes behind the first page that ends.
pub(crate) fn merge_rows(mut rows: Vec<CommittedRow>, told: Vec<CommittedRow>) -> Vec<CommittedRow> {
    let last_told = told.last().filter(|_| told.len() >= OUTBOX_PAGE_ROWS);
    let end = rows.last().into_iter().chain(last_told).map(|row| row.place.clone()).min();
    rows.extend(told);
    rows.retain(|row| end.as_ref().is_none_or(|end| row.place <= *end));
    rows.sort_by_cached_key(|row| row.place.clone());
    rows
}

/// The beginning of the row's checksum. Those of the outbox, and of form 2 and 3, have none, so it is made of what one
/// sees of them. Stored cursors have these marks.
fn mark_of(checksum: Option<&[u8]>, seen: &[u8]) -> u64 {
    let hash = checksum.map_or_else(|| Hash::of(&[seen]), |checksum| Hash::from_column(checksum.to_vec()));
    let mut mark = [0; 8];
    mark.iter_mut().zip(hash.as_bytes()).for_each(|(to, from)| *to = *from);
    u64::from_be_bytes(mark)
}

macro_rules! commit_queries {
    ($connection:ty, $database:ty, $row:ty) => {
        fn read_journal_row(row: &$row) -> Result<CommittedRow, StoreError> {
            read_committed(
                row.try_get("commit_number")?,
                row.try_get("performance_id")?,
                FromRow::from_row(row)?,
            )
        }

        /// Commits a statement that changes members or coupons, and says who has caused that. Returns how many it has changed.
        pub(crate) async fn commit_with_cause<'q>(
            connection: &mut $connection,
            query: sqlx::query::Query<'q, $database, impl sqlx::IntoArguments<$database> + 'q>,
            by: &str,
        ) -> Result<u64, StoreError> {
            let mut transaction = sqlx::Connection::begin(connection).await?;
            let changed = execute_with_cause(&mut transaction, query, by).await?;
            transaction.commit().await?;
            Ok(changed)
        }

        pub(crate) async fn committed_rows(
            connection: &mut $connection,
            after: &CommitPlace,
            before: u64,
        ) -> Result<Vec<CommittedRow>, StoreError> {
            // 1. Rows of journals. Behind one of the outbox there is none of the same commit.
            let is_told = after.performance.as_str() == PEOPLE;
            let next = CommitPlace::before(after.commit.saturating_add(1));
            let sold_after = if is_told { &next } else { after };
            let query = sqlx::query(include_str!("../../sql/shared/committed_rows.sql"))
                .bind(saturating(sold_after.commit))
                .bind(sold_after.performance.as_str())
                .bind(saturating(sold_after.first.0))
                .bind(saturating(before));
            let sold = query.fetch_all(&mut *connection).await?;
            let sold = sold.iter().map(read_journal_row).collect::<Result<Vec<_>, _>>()?;

            // 2. Rows of the outbox. Those without the number of a commit are of the past.
            let query = sqlx::query_as(include_str!("../../sql/shared/outbox_rows.sql"))
                .bind(saturating(after.commit.max(1)))
                .bind(if is_told { saturating(after.first.0) } else { 0 })
                .bind(saturating(before));
            let told = query.fetch_all(&mut *connection).await?;
            if told.is_empty() && !is_told {
                return Ok(sold);
            }

            // 3. None if the row is gone behind which they are. For rows of journals the first statement has looked, unless it found nothing.
            let is_row = !after.performance.as_str().is_empty();
            let is_known = !is_row || (!is_told && !sold.is_empty());
            if !is_known && committed_row(connection, after).await?.is_none() {
                return Ok(Vec::new());
            }
            let told = told.into_iter().map(read_outbox).collect::<Result<_, _>>()?;
            Ok(merge_rows(sold, told))
        }

        pub(crate) async fn past_rows(
            connection: &mut $connection,
            (performance, sequence): (&PerformanceId, Sequence),
            before: u64,
        ) -> Result<Vec<CommittedRow>, StoreError> {
            let is_told = performance.as_str() == PEOPLE;
            if !is_told {
                let query = sqlx::query(include_str!("../../sql/shared/past_rows.sql"))
                    .bind(performance.as_str())
                    .bind(saturating(sequence.0))
                    .bind(saturating(before));
                let rows = query.fetch_all(&mut *connection).await?;
                if !rows.is_empty() {
                    return rows.iter().map(read_journal_row).collect();
                }
            }
            // A damaged number may be below zero.
            let query = sqlx::query_as(include_str!("../../sql/shared/past_outbox_rows.sql"))
                .bind(if is_told && sequence.0 > 0 { saturating(sequence.0) } else { i64::MIN })
                .bind(saturating(before));
            query.fetch_all(connection).await?.into_iter().map(read_outbox).collect()
        }

        pub(crate) async fn committed_row(
            connection: &mut $connection,
            place: &CommitPlace,
        ) -> Result<Option<CommittedRow>, StoreError> {
            let (commit, first) = (saturating(place.commit), saturating(place.first.0));
            if place.performance.as_str() == PEOPLE {
                let query =
                    sqlx::query_as(include_str!("../../sql/shared/outbox_row.sql")).bind(commit).bind(first);
                return query.fetch_optional(connection).await?.map(read_outbox).transpose();
            }
            let query = sqlx::query(include_str!("../../sql/shared/committed_row.sql"))
                .bind(commit)
                .bind(place.performance.as_str())
                .bind(first);
            query.fetch_optional(connection).await?.as_ref().map(read_journal_row).transpose()
        }
    };
}

/// Over a connection of PostgreSQL.
pub(crate) mod postgres {
    use super::*;

    commit_queries!(sqlx::PgConnection, sqlx::Postgres, sqlx::postgres::PgRow);

    /// As [`commit_with_cause`], in a transaction that has begun.
    pub(crate) async fn execute_with_cause<'q>(
        transaction: &mut sqlx::PgConnection,
        query: sqlx::query::Query<'q, sqlx::Postgres, impl sqlx::IntoArguments<sqlx::Postgres> + 'q>,
        by: &str,
    ) -> Result<u64, StoreError> {
        let cause = sqlx::query(include_str!("../../sql/postgres/name_cause.sql")).bind(by);
        cause.execute(&mut *transaction).await?;
        Ok(query.execute(transaction).await?.rows_affected())
    }
}

/// Over a connection of SQLite.
pub(crate) mod sqlite {
    use super::*;

    commit_queries!(sqlx::SqliteConnection, sqlx::Sqlite, sqlx::sqlite::SqliteRow);

    /// As [`commit_with_cause`], in a transaction that has begun.
    pub(crate) async fn execute_with_cause<'q>(
        transaction: &mut sqlx::SqliteConnection,
        query: sqlx::query::Query<'q, sqlx::Sqlite, impl sqlx::IntoArguments<sqlx::Sqlite> + 'q>,
        by: &str,
    ) -> Result<u64, StoreError> {
        let changed = query.execute(&mut *transaction).await?.rows_affected();
        let cause =
            sqlx::query(include_str!("../../sql/sqlite/name_cause.sql")).bind(by).bind(saturating(changed));
        cause.execute(transaction).await?;
        Ok(changed)
    }
}
