//! Members: statements and rows, for both databases. Rows go in as one array per column on PostgreSQL, and as one JSON
//! array on SQLite.

use std::collections::HashMap;

use earlybird_text::names::{Matching, comparison_key};

use crate::base::columns::{corrupt, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};
use crate::members::{BirthDate, MEMBERS_MAX, MemberRow, MonthDay};

/// How many distinct grades are searched for other spellings of a grade. An import of the wrong column can store a
/// million, and appends to an SQLite file wait for the search.
const GRADES_SEARCHED_MAX: usize = 1_000;

type MemberColumns = (String, Option<String>, Option<i64>, Option<i64>, i64);

fn member((id, grade, year, month_day, updated_at): MemberColumns) -> Result<MemberRow, StoreError> {
    let birth = year.zip(month_day).map(|(year, month_day)| {
        let read = || {
            let day = MonthDay {
                month: u8::try_from(month_day / 100).ok()?,
                day: u8::try_from(month_day % 100).ok()?,
            };
            Some(BirthDate { year: u16::try_from(year).ok()?, day })
        };
        read().ok_or_else(|| corrupt(&id, format_args!("was born in {year} on {month_day}")))
    });
    Ok(MemberRow {
        grade: grade.map(Into::into),
        birth: birth.transpose()?,
        updated_at: UnixMillis(unsigned(updated_at, &id)?),
        id: id.into(),
    })
}

/// One row for each id, the last that was sent: a statement changes a row once.
pub(crate) fn keep_last_rows(members: &[MemberRow]) -> Result<Vec<&MemberRow>, StoreError> {
    check_count(members.len())?;
    let mut last: HashMap<&BuyerId, usize> = HashMap::with_capacity(members.len());
    for (place, member) in members.iter().enumerate() {
        last.insert(&member.id, place);
    }
    let rows = members.iter().enumerate().filter(|(place, member)| last[&member.id] == *place);
    Ok(rows.map(|(_, member)| member).collect())
}

/// The distinct texts that mean `grade`, given the grades that are stored.
fn select_spellings(grade: &str, mut stored: Vec<String>) -> Vec<String> {
    let key = comparison_key(grade, Matching::Name);
    stored.retain(|spelling| comparison_key(spelling, Matching::Name) == key);
    stored.extend([grade.to_owned(), key]);
    stored.sort_unstable();
    stored.dedup();
    stored
}

pub(crate) fn check_count(count: usize) -> Result<(), StoreError> {
    if count > MEMBERS_MAX {
        return Err(StoreError::Invalid { what: format!("{count} members, the most is {MEMBERS_MAX}") });
    }
    Ok(())
}

macro_rules! member_queries {
    ($connection:ty, $dialect:literal) => {
        use $crate::base::columns::{page_limit, store_error, unsigned};
        use $crate::base::error::StoreError;
        use $crate::base::ids::BuyerId;
        use $crate::members::{MemberFilter, MemberRow};

        pub(crate) async fn member(
            connection: &mut $connection,
            id: &BuyerId,
        ) -> Result<Option<MemberRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/member.sql")).bind(id.as_str());
            query.fetch_optional(connection).await.map_err(store_error)?.map(super::member).transpose()
        }

        pub(crate) async fn grades_of(
            connection: &mut $connection,
            ids: &[BuyerId],
        ) -> Result<Vec<(BuyerId, Option<Box<str>>)>, StoreError> {
            super::check_count(ids.len())?;
            let asked = serde_json::Value::from_iter(ids.iter().map(BuyerId::as_str)).to_string();
            let sql = include_str!(concat!("../../sql/", $dialect, "/grades_of_members.sql"));
            let found: Vec<(String, Option<String>)> =
                sqlx::query_as(sql).bind(asked).fetch_all(connection).await.map_err(store_error)?;
            Ok(found.into_iter().map(|(id, grade)| (id.into(), grade.map(Into::into))).collect())
        }

        /// Older releases stored grades with their spaces, in any normal form, and with capitals outside ASCII.
        async fn find_spellings(
            connection: &mut $connection,
            grade: &str,
        ) -> Result<Vec<String>, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/member_grades.sql"))
                .bind(page_limit(super::GRADES_SEARCHED_MAX));
            Ok(super::select_spellings(grade, query.fetch_all(connection).await.map_err(store_error)?))
        }

        pub(crate) async fn list_members(
            connection: &mut $connection,
            filter: &MemberFilter,
            after: Option<&BuyerId>,
            limit: usize,
        ) -> Result<Vec<MemberRow>, StoreError> {
            // One statement per filter and spelling, so that each has the plan of its own index.
            let after = after.map_or("", BuyerId::as_str);
            let page = |sql| sqlx::query_as(sql).bind(after).bind(page_limit(limit));
            let queries = match filter {
                MemberFilter::All => vec![page(include_str!("../../sql/shared/list_members.sql"))],
                MemberFilter::Grade(grade) => {
                    let sql = include_str!("../../sql/shared/list_members_of_grade.sql");
                    let spellings = find_spellings(connection, grade).await?;
                    spellings.into_iter().map(|spelling| page(sql).bind(spelling)).collect()
                }
                MemberFilter::Birthday(day) => {
                    vec![
                        page(include_str!("../../sql/shared/list_members_of_birthday.sql"))
                            .bind(day.column()),
                    ]
                }
            };
            let mut found: Vec<super::MemberColumns> = Vec::new();
            for query in queries {
                found.extend(query.fetch_all(&mut *connection).await.map_err(store_error)?);
            }
            found.sort_by(|left, right| left.0.cmp(&right.0));
            // An import between two statements can move a member to another spelling.
            found.dedup_by(|left, right| left.0 == right.0);
            found
                .into_iter()
                .take(limit.min($crate::base::columns::PAGE_ROWS_MAX))
                .map(super::member)
                .collect()
        }

        pub(crate) async fn count_members(
            connection: &mut $connection,
            filter: &MemberFilter,
        ) -> Result<u64, StoreError> {
            let queries = match filter {
                MemberFilter::All => {
                    vec![sqlx::query_scalar(include_str!("../../sql/shared/count_members.sql"))]
                }
                MemberFilter::Grade(grade) => {
                    let sql = include_str!("../../sql/shared/count_members_of_grade.sql");
                    let spellings = find_spellings(connection, grade).await?;
                    spellings.into_iter().map(|spelling| sqlx::query_scalar(sql).bind(spelling)).collect()
                }
                MemberFilter::Birthday(day) => {
                    let sql = include_str!("../../sql/shared/count_members_of_birthday.sql");
                    vec![sqlx::query_scalar(sql).bind(day.column())]
                }
            };
            let mut count = 0;
            for query in queries {
                count += unsigned(query.fetch_one(&mut *connection).await.map_err(store_error)?, "member")?;
            }
            Ok(count)
        }

        pub(crate) async fn delete_member(
            connection: &mut $connection,
            id: &BuyerId,
            by: &str,
        ) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/delete_member.sql")).bind(id.as_str());
            Ok(commit_with_cause(connection, query, by).await? > 0)
        }
    };
}

pub(crate) mod postgres {
    use sqlx::postgres::{PgArguments, Postgres};
    use sqlx::query::Query;

    use crate::base::columns::saturating;
    use crate::base::error::Cause;
    use crate::commits::queries::postgres::commit_with_cause;

    member_queries!(sqlx::PgConnection, "postgres");

    pub(crate) async fn put_members(
        connection: &mut sqlx::PgConnection,
        members: &[MemberRow],
        by: &str,
    ) -> Result<u64, StoreError> {
        let rows = super::keep_last_rows(members)?;
        // `ON CONFLICT` looks each row up and confirms it in the write-ahead log. A first import needs neither.
        if are_all_new(connection, &rows).await? {
            let add = bind_columns(include_str!("../../sql/postgres/add_members.sql"), &rows);
            match commit_with_cause(connection, add, by).await {
                // Another import has added one of them since. Nothing was written.
                Err(error) if is_unique_violation(&error) => {}
                added => return added,
            }
        }
        let put = bind_columns(include_str!("../../sql/postgres/put_members.sql"), &rows);
        commit_with_cause(connection, put, by).await
    }

    async fn are_all_new(
        connection: &mut sqlx::PgConnection,
        rows: &[&MemberRow],
    ) -> Result<bool, StoreError> {
        let ids: Vec<&str> = rows.iter().map(|row| row.id.as_str()).collect();
        let query = sqlx::query(include_str!("../../sql/postgres/first_known_member.sql")).bind(ids);
        Ok(query.fetch_optional(connection).await.map_err(store_error)?.is_none())
    }

    fn is_unique_violation(error: &StoreError) -> bool {
        matches!(
            error,
            StoreError::Unavailable { source: Cause::Database(sqlx::Error::Database(refusal)) }
                if refusal.is_unique_violation()
        )
    }

    fn bind_columns<'q>(sql: &'q str, rows: &[&'q MemberRow]) -> Query<'q, Postgres, PgArguments> {
        let births = rows.iter().map(|row| row.birth);
        let (years, days): (Vec<Option<i64>>, Vec<Option<i64>>) = births
            .map(|birth| birth.map(|birth| (i64::from(birth.year), birth.day.column())).unzip())
            .unzip();
        sqlx::query(sql)
            .bind(rows.iter().map(|row| row.id.as_str()).collect::<Vec<_>>())
            .bind(rows.iter().map(|row| row.grade.as_deref()).collect::<Vec<_>>())
            .bind(years)
            .bind(days)
            .bind(rows.iter().map(|row| saturating(row.updated_at.0)).collect::<Vec<_>>())
    }
}

pub(crate) mod sqlite {
    use crate::commits::queries::sqlite::commit_with_cause;

    member_queries!(sqlx::SqliteConnection, "sqlite");

    pub(crate) async fn put_members(
        connection: &mut sqlx::SqliteConnection,
        members: &[MemberRow],
        by: &str,
    ) -> Result<u64, StoreError> {
        let rows = super::keep_last_rows(members)?.into_iter().map(|member| {
            let (year, day) = member.birth.map(|birth| (birth.year, birth.day.column())).unzip();
            (member.id.as_str(), member.grade.as_deref(), year, day, member.updated_at.0)
        });
        let json = serde_json::to_string(&rows.collect::<Vec<_>>()).expect("JSON has texts and numbers");
        let put = sqlx::query(include_str!("../../sql/sqlite/put_members.sql")).bind(json);
        commit_with_cause(connection, put, by).await
    }
}
