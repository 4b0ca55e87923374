//! Members: statements and rows, for both databases. Rows go in as one array per column on PostgreSQL, and as one JSON
//! array on SQLite.

use std::collections::HashMap;

use crate::account_changes::AccountSubject;
use crate::base::error::StoreError;
use crate::base::ids::BuyerId;
use crate::members::{MEMBERS_MAX, MemberRow};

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

/// An id that is an e-mail address in lower case, as both databases write it.
pub(crate) fn fold_address(id: &BuyerId) -> Option<String> {
    id.as_str().contains('@').then(|| id.as_str().to_ascii_lowercase())
}

pub(crate) fn check_count(count: usize) -> Result<(), StoreError> {
    if count > MEMBERS_MAX {
        return Err(StoreError::Invalid { what: format!("{count} members, the most is {MEMBERS_MAX}") });
    }
    Ok(())
}

macro_rules! define_commit {
    ($connection:ty, $database:ty) => {
        /// Commits a statement that changes members. If it changes any, the session tokens of `subject` are outdated.
        pub(crate) async fn commit_members<'q>(
            connection: &mut $connection,
            query: sqlx::query::Query<'q, $database, impl sqlx::IntoArguments<$database> + 'q>,
            by: &str,
            subject: AccountSubject,
        ) -> Result<u64, StoreError> {
            let mut transaction = sqlx::Connection::begin(connection).await?;
            let changed = execute_with_cause(&mut transaction, query, by).await?;
            if changed > 0 {
                add_account_changes(&mut transaction, &[subject]).await?;
            }
            transaction.commit().await?;
            Ok(changed)
        }
    };
}

pub(crate) mod postgres {
    use sqlx::postgres::{PgArguments, Postgres};
    use sqlx::query::Query;

    use super::*;
    use crate::account_changes::queries::postgres::add_account_changes;
    use crate::base::columns::saturating;
    use crate::base::error::Cause;
    use crate::commits::queries::postgres::execute_with_cause;

    define_commit!(sqlx::PgConnection, Postgres);

    pub(crate) async fn put_members(
        connection: &mut sqlx::PgConnection,
        members: &[MemberRow],
        by: &str,
    ) -> Result<u64, StoreError> {
        let rows = keep_last_rows(members)?;
        // `ON CONFLICT` looks each row up and confirms it in the write-ahead log. A first import needs neither.
        if are_all_new(connection, &rows).await? {
            let add = bind_columns(include_str!("../../sql/postgres/add_members.sql"), &rows);
            match commit_members(connection, add, by, AccountSubject::EVERYBODY).await {
                // Another import has added one of them since. Nothing was written.
                Err(error) if is_unique_violation(&error) => {}
                added => return added,
            }
        }
        let put = bind_columns(include_str!("../../sql/postgres/put_members.sql"), &rows);
        commit_members(connection, put, by, AccountSubject::EVERYBODY).await
    }

    async fn are_all_new(
        connection: &mut sqlx::PgConnection,
        rows: &[&MemberRow],
    ) -> Result<bool, StoreError> {
        let ids: Vec<&str> = rows.iter().map(|row| row.id.as_str()).collect();
        let query = sqlx::query(include_str!("../../sql/postgres/first_known_member.sql")).bind(ids);
        Ok(query.fetch_optional(connection).await?.is_none())
    }

    fn is_unique_violation(error: &StoreError) -> bool {
        matches!(
            error,
            StoreError::Unavailable { source: Cause::Database(sqlx::Error::Database(refusal)) }
                if refusal.is_unique_violation()
        )
    }

    fn bind_columns<'q>(sql: &'static str, rows: &[&'q MemberRow]) -> Query<'q, Postgres, PgArguments> {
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
    use super::*;
    use crate::account_changes::queries::sqlite::add_account_changes;
    use crate::commits::queries::sqlite::execute_with_cause;

    define_commit!(sqlx::SqliteConnection, sqlx::Sqlite);

    pub(crate) async fn put_members(
        connection: &mut sqlx::SqliteConnection,
        members: &[MemberRow],
        by: &str,
    ) -> Result<u64, StoreError> {
        let rows = keep_last_rows(members)?.into_iter().map(|member| {
            let (year, day) = member.birth.map(|birth| (birth.year, birth.day.column())).unzip();
            (member.id.as_str(), member.grade.as_deref(), year, day, member.updated_at.0)
        });
        let json = serde_json::to_string(&rows.collect::<Vec<_>>()).expect("JSON has texts and numbers");
        let put = sqlx::query(include_str!("../../sql/sqlite/put_members.sql")).bind(json);
        commit_members(connection, put, by, AccountSubject::EVERYBODY).await
    }
}
