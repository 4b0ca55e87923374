//! The cluster: the statements that differ between the databases.
//!
//! A change of the view and the growth of its version are one: on PostgreSQL one statement, which is put together here
//! from the change and what follows every change; on SQLite a transaction of the only connection.

use crate::base::error::StoreError;
use crate::base::ids::Bucket;

/// The numbers of distinct buckets, in order.
pub(crate) fn distinct(buckets: &[Bucket]) -> Vec<i32> {
    let mut numbers: Vec<i32> = buckets.iter().map(|bucket| i32::from(bucket.number())).collect();
    numbers.sort_unstable();
    numbers.dedup();
    numbers
}

macro_rules! postgres_change {
    ($($file:expr),+) => {
        concat!(
            "WITH changed AS (\n",
            include_str!(concat!("../../sql/", $($file),+)),
            include_str!("../../sql/postgres/grow_view.sql")
        )
    };
}

macro_rules! sqlite_change {
    ($($file:expr),+) => {
        include_str!(concat!("../../sql/", $($file),+))
    };
}

/// The cluster in PostgreSQL.
pub(crate) mod postgres {
    use sqlx::FromRow;
    use sqlx::postgres::{PgArguments, PgRow, Postgres};
    use sqlx::query::QueryAs;

    pub(crate) use postgres_change as change;

    pub(crate) use super::distinct as numbers;
    use super::*;

    /// Runs a change, which makes the version grow itself. Returns what it changed.
    pub(crate) async fn changed<T: for<'r> FromRow<'r, PgRow> + Send + Unpin>(
        connection: &mut sqlx::PgConnection,
        change: QueryAs<'_, Postgres, T, PgArguments>,
    ) -> Result<Vec<T>, StoreError> {
        // All rows, not one: only the end of the answer comes after the commit.
        change.fetch_all(connection).await.map_err(StoreError::from)
    }
}

pub(crate) mod sqlite {
    use sqlx::query::QueryAs;
    use sqlx::sqlite::{Sqlite, SqliteArguments, SqliteRow};
    use sqlx::{Connection, FromRow};

    pub(crate) use sqlite_change as change;

    use super::*;

    pub(crate) fn numbers(buckets: &[Bucket]) -> String {
        serde_json::Value::from(super::distinct(buckets)).to_string()
    }

    /// Runs a change; if it changed something, the version grows. Returns what it changed.
    pub(crate) async fn changed<'q, T: for<'r> FromRow<'r, SqliteRow> + Send + Unpin>(
        connection: &mut sqlx::SqliteConnection,
        change: QueryAs<'q, Sqlite, T, SqliteArguments>,
    ) -> Result<Vec<T>, StoreError> {
        let mut transaction = connection.begin().await?;
        let rows = change.fetch_all(&mut *transaction).await?;
        if !rows.is_empty() {
            let grow = sqlx::query(include_str!("../../sql/sqlite/grow_view.sql"));
            grow.execute(&mut *transaction).await?;
        }
        transaction.commit().await?;
        Ok(rows)
    }
}
