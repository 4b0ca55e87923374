//! The cluster: statements, for both databases.
//!
//! A change of the view and the growth of its version are one: on PostgreSQL one statement, which is put together here
//! from the change and what follows every change; on SQLite a transaction of the only connection.

use crate::base::ids::Bucket;

/// The numbers of distinct buckets, in order.
fn distinct(buckets: &[Bucket]) -> Vec<i32> {
    let mut numbers: Vec<i32> = buckets.iter().map(|bucket| i32::from(bucket.number())).collect();
    numbers.sort_unstable();
    numbers.dedup();
    numbers
}

macro_rules! postgres_change {
    ($($file:literal),+) => {
        concat!(
            "WITH changed AS (\n",
            include_str!(concat!("../../sql/", $($file),+)),
            include_str!("../../sql/postgres/grow_view.sql")
        )
    };
}

macro_rules! sqlite_change {
    ($($file:literal),+) => {
        include_str!(concat!("../../sql/", $($file),+))
    };
}

macro_rules! cluster_queries {
    ($connection:ty, $dialect:literal, $change:ident) => {
        use std::time::Duration;

        use $crate::base::columns::{claims, saturating, store_error, unsigned};
        use $crate::base::error::StoreError;
        use $crate::base::ids::{Bucket, Epoch, Incarnation, NodeId, PerformanceId, ViewVersion};
        use $crate::cluster::rows;
        use $crate::cluster::{
            ClusterView, Leader, NewNode, NodeState, PinOutcome, PinRow, Renewal, Renewals,
        };

        pub(crate) async fn join(
            connection: &mut $connection,
            node: &NewNode,
            lease: Duration,
        ) -> Result<Incarnation, StoreError> {
            rows::check_node(node)?;
            let query = sqlx::query_as($change!("shared/join_node.sql"))
                .bind(node.id.as_str())
                .bind(node.address.as_str())
                .bind(i64::from(node.weight))
                .bind(rows::lease_ms(lease)?)
                .bind(i64::from(node.form_max.0))
                .bind(Incarnation::random_part());
            let joined: Vec<(i64,)> = changed(connection, query).await?;
            let (incarnation,) = joined.first().ok_or(sqlx::Error::RowNotFound).map_err(store_error)?;
            unsigned(*incarnation, node.id.as_str()).map(Incarnation)
        }

        pub(crate) async fn renew(
            connection: &mut $connection,
            node: &NodeId,
            incarnation: Incarnation,
            lease: Duration,
        ) -> Result<Option<ViewVersion>, StoreError> {
            let query = sqlx::query_scalar(include_str!(concat!("../../sql/", $dialect, "/renew_node.sql")))
                .bind(node.as_str())
                .bind(saturating(incarnation.0))
                .bind(rows::lease_ms(lease)?);
            query.fetch_optional(connection).await.map_err(store_error)?.map(rows::version).transpose()
        }

        pub(crate) async fn view(connection: &mut $connection) -> Result<ClusterView, StoreError> {
            let query = sqlx::query_as(include_str!(concat!("../../sql/", $dialect, "/cluster_view.sql")));
            rows::view(query.fetch_one(connection).await.map_err(store_error)?)
        }

        pub(crate) async fn renewals(connection: &mut $connection) -> Result<Renewals, StoreError> {
            let query = sqlx::query_as(include_str!(concat!("../../sql/", $dialect, "/renewals.sql")));
            rows::renewals(query.fetch_all(connection).await.map_err(store_error)?)
        }

        pub(crate) async fn declare_dead(
            connection: &mut $connection,
            last: &Renewal,
        ) -> Result<bool, StoreError> {
            end_run(connection, $change!("shared/declare_dead.sql"), last).await
        }

        pub(crate) async fn declare_crashed(
            connection: &mut $connection,
            last: &Renewal,
        ) -> Result<bool, StoreError> {
            end_run(connection, $change!("shared/declare_crashed.sql"), last).await
        }

        async fn end_run(
            connection: &mut $connection,
            statement: &str,
            last: &Renewal,
        ) -> Result<bool, StoreError> {
            let query = sqlx::query_as(statement)
                .bind(last.node.as_str())
                .bind(saturating(last.incarnation.0))
                .bind(saturating(last.count))
                .bind(last.lease_until_ms);
            Ok(!changed::<(String,)>(connection, query).await?.is_empty())
        }

        pub(crate) async fn claim_free(
            connection: &mut $connection,
            node: &NodeId,
            incarnation: Incarnation,
            buckets: &[Bucket],
        ) -> Result<Vec<(Bucket, Epoch)>, StoreError> {
            let query = sqlx::query_as($change!($dialect, "/claim_free.sql"))
                .bind(numbers(buckets))
                .bind(node.as_str())
                .bind(saturating(incarnation.0));
            claims(changed(connection, query).await?)
        }

        pub(crate) async fn transfer(
            connection: &mut $connection,
            bucket: Bucket,
            (from, epoch): (Incarnation, Epoch),
            to: &NodeId,
        ) -> Result<Option<Epoch>, StoreError> {
            let query = sqlx::query_as($change!("shared/transfer_bucket.sql"))
                .bind(i64::from(bucket.number()))
                .bind(saturating(epoch.0))
                .bind(to.as_str())
                .bind(saturating(from.0));
            let given: Vec<(i64,)> = changed(connection, query).await?;
            given.first().map(|(epoch,)| unsigned(*epoch, "bucket_owner").map(Epoch)).transpose()
        }

        pub(crate) async fn leave(
            connection: &mut $connection,
            node: &NodeId,
            incarnation: Incarnation,
        ) -> Result<(), StoreError> {
            let query = sqlx::query_as($change!("shared/leave_node.sql"))
                .bind(node.as_str())
                .bind(saturating(incarnation.0));
            changed::<(String,)>(connection, query).await.map(drop)
        }

        pub(crate) async fn set_draining(
            connection: &mut $connection,
            node: &NodeId,
            draining: bool,
        ) -> Result<bool, StoreError> {
            let state = if draining { NodeState::Draining } else { NodeState::Active };
            let query = sqlx::query_as($change!("shared/set_node_state.sql"))
                .bind(node.as_str())
                .bind(rows::state_column(state));
            Ok(!changed::<(String,)>(connection, query).await?.is_empty())
        }

        /// Judges, then writes if the view is still the one that was judged by. Ends with the call's time-out at the latest.
        pub(crate) async fn pin(
            connection: &mut $connection,
            pin: &PinRow,
        ) -> Result<PinOutcome, StoreError> {
            loop {
                let query = sqlx::query_as(include_str!("../../sql/shared/judge_pin.sql"))
                    .bind(pin.performance.as_str())
                    .bind(i64::from(pin.bucket.number()))
                    .bind(pin.node.as_str());
                let columns: rows::PinColumns =
                    query.fetch_one(&mut *connection).await.map_err(store_error)?;
                let (version, has_joined, other_performance, other_node) = columns;
                if let Some((performance, node)) = other_performance.zip(other_node) {
                    let (performance, node) = (performance.into(), node.into());
                    return Ok(PinOutcome::Conflict(PinRow { performance, bucket: pin.bucket, node }));
                }
                if !has_joined {
                    return Ok(PinOutcome::NoSuchNode);
                }
                let put = sqlx::query_as(include_str!(concat!("../../sql/", $dialect, "/put_pin.sql")))
                    .bind(pin.performance.as_str())
                    .bind(i64::from(pin.bucket.number()))
                    .bind(pin.node.as_str())
                    .bind(version);
                if !changed::<(String,)>(connection, put).await?.is_empty() {
                    return Ok(PinOutcome::Pinned);
                }
            }
        }

        pub(crate) async fn unpin(
            connection: &mut $connection,
            performance: &PerformanceId,
        ) -> Result<bool, StoreError> {
            let query = sqlx::query_as(include_str!(concat!("../../sql/", $dialect, "/unpin.sql")))
                .bind(performance.as_str());
            Ok(!changed::<(String,)>(connection, query).await?.is_empty())
        }

        pub(crate) async fn lead(
            connection: &mut $connection,
            node: &NodeId,
            incarnation: Incarnation,
            lease: Duration,
            lapsed: Option<&Leader>,
        ) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/lead.sql"))
                .bind(node.as_str())
                .bind(saturating(incarnation.0))
                .bind(rows::lease_ms(lease)?)
                .bind(lapsed.map(|lapsed| lapsed.node.as_str()))
                .bind(lapsed.map(|lapsed| saturating(lapsed.incarnation.0)))
                .bind(lapsed.map(|lapsed| lapsed.lease_until_ms));
            Ok(query.execute(connection).await.map_err(store_error)?.rows_affected() > 0)
        }

        pub(crate) async fn leader(connection: &mut $connection) -> Result<Option<Leader>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/leader.sql"));
            query.fetch_optional(connection).await.map_err(store_error)?.map(rows::leader).transpose()
        }
    };
}

/// The cluster in PostgreSQL.
pub(crate) mod postgres {
    use sqlx::FromRow;
    use sqlx::postgres::{PgArguments, PgRow, Postgres};
    use sqlx::query::QueryAs;

    use super::distinct as numbers;
    use crate::base::ids::Form;

    cluster_queries!(sqlx::PgConnection, "postgres", postgres_change);

    pub(crate) async fn begin_form(
        connection: &mut sqlx::PgConnection,
        form: Form,
    ) -> Result<(), StoreError> {
        let sql =
            format!(include_str!("../../sql/postgres/begin_form.sql"), schema = form.schema(), form = form);
        sqlx::Executor::execute(connection, &*sql).await.map(drop).map_err(store_error)
    }

    /// Runs a change, which makes the version grow itself. Returns what it changed.
    async fn changed<T: for<'r> FromRow<'r, PgRow> + Send + Unpin>(
        connection: &mut sqlx::PgConnection,
        change: QueryAs<'_, Postgres, T, PgArguments>,
    ) -> Result<Vec<T>, StoreError> {
        // All rows, not one: only the end of the answer comes after the commit.
        change.fetch_all(connection).await.map_err(store_error)
    }
}

pub(crate) mod sqlite {
    use sqlx::query::QueryAs;
    use sqlx::sqlite::{Sqlite, SqliteArguments, SqliteRow};
    use sqlx::{Connection, Executor, FromRow};

    use crate::base::ids::Form;

    cluster_queries!(sqlx::SqliteConnection, "sqlite", sqlite_change);

    fn numbers(buckets: &[Bucket]) -> String {
        serde_json::Value::from(super::distinct(buckets)).to_string()
    }

    pub(crate) async fn begin_form(
        connection: &mut sqlx::SqliteConnection,
        form: Form,
    ) -> Result<(), StoreError> {
        let mut transaction = connection.begin().await.map_err(store_error)?;
        let old = sqlx::query_scalar(include_str!("../../sql/sqlite/count_old_nodes.sql")).bind(form.0);
        let old: i64 = old.fetch_one(&mut *transaction).await.map_err(store_error)?;
        let schema = sqlx::query_scalar("PRAGMA user_version").fetch_one(&mut *transaction);
        let schema: i64 = schema.await.map_err(store_error)?;
        if old == 0 && schema < form.schema() {
            // A pragma takes no parameters.
            let begin = format!("PRAGMA user_version = {}", form.schema());
            transaction.execute(&*begin).await.map_err(store_error)?;
            let grow = sqlx::query(include_str!("../../sql/sqlite/grow_view.sql"));
            grow.execute(&mut *transaction).await.map_err(store_error)?;
        }
        transaction.commit().await.map_err(store_error)
    }

    /// Runs a change; if it changed something, the version grows. Returns what it changed.
    async fn changed<'q, T: for<'r> FromRow<'r, SqliteRow> + Send + Unpin>(
        connection: &mut sqlx::SqliteConnection,
        change: QueryAs<'q, Sqlite, T, SqliteArguments<'q>>,
    ) -> Result<Vec<T>, StoreError> {
        let mut transaction = connection.begin().await.map_err(store_error)?;
        let rows = change.fetch_all(&mut *transaction).await.map_err(store_error)?;
        if !rows.is_empty() {
            let grow = sqlx::query(include_str!("../../sql/sqlite/grow_view.sql"));
            grow.execute(&mut *transaction).await.map_err(store_error)?;
        }
        transaction.commit().await.map_err(store_error)?;
        Ok(rows)
    }
}
