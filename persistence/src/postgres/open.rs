//! Checks the server and brings the schema up to date.

use std::time::Duration;

use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions, Connection, Executor, PgConnection};

use crate::base::error::{Cause, OpenError};
use crate::base::form::POSTGRES_ADDITIONS;
use crate::base::ids::Form;
use crate::base::options::StoreOptions;
use crate::base::wait::answer_within;

use super::{indexes, pooler};

/// Numbered from 1, applied in order, never edited. What came after them is an addition: see `form.rs`.
const MIGRATIONS: &[&str] = &[
    include_str!("../../migrations/postgres/0001_initial.sql"),
    include_str!("../../migrations/postgres/0002_order_details.sql"),
    include_str!("../../migrations/postgres/0004_people.sql"),
    include_str!("../../migrations/postgres/0005_payments.sql"),
    include_str!("../../migrations/postgres/0006_order_money.sql"),
    include_str!("../../migrations/postgres/0008_cluster.sql"),
    include_str!("../../migrations/postgres/0009_cancellation.sql"),
    include_str!("../../migrations/postgres/0010_refund_accounts.sql"),
    include_str!("../../migrations/postgres/0011_webhooks_by_order.sql"),
];

const CREATE_ADDITIONS: &str = "CREATE TABLE IF NOT EXISTS earlybird_addition (
    name text NOT NULL PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now())";

/// One node at a time migrates a database; the number is this project's choice ("earlybrd" in ASCII).
const MIGRATION_LOCK: i64 = 0x6561_726c_7962_7264;

/// How long an addition waits for a table that somebody reads, such as a backup: while it waits, nobody else gets it either.
const ADDITION_LOCK_TIMEOUT: &str = "SET LOCAL lock_timeout = '1s'";

/// How long a node waits for another one's migration, and its own may take.
const MIGRATION_TIMEOUT: Duration = Duration::from_secs(120);

/// How long a start waits for the index of the commits. The server goes on building it.
const INDEX_WAIT: Duration = Duration::from_secs(30);
const SEARCH_INDEX_WAIT: Duration = Duration::from_secs(3_600);

/// The oldest server that has what the statements use (`pg_terminate_backend` with a time-out).
const SERVER_VERSION_MIN: i64 = 140_000;

async fn connect(address: &PgConnectOptions, options: &StoreOptions) -> Result<PgConnection, Cause> {
    Ok(answer_within(options.connect_timeout, address.connect()).await??)
}

/// Whether a pooler shares the session of this connection with other clients.
async fn is_shared(
    connection: &mut PgConnection,
    address: &PgConnectOptions,
    options: &StoreOptions,
) -> Result<bool, Cause> {
    let mut second = connect(address, options).await?;
    let is_shared =
        answer_within(options.call_timeout, pooler::shares_sessions(connection, &mut second)).await??;
    // Best effort: the server notices a closed socket as well.
    let _ = answer_within(options.connect_timeout, second.close()).await;
    Ok(is_shared)
}

/// Makes the checks of [`migrate`] without changing the database. Returns the server's major version.
pub(crate) async fn inspect(address: &PgConnectOptions, options: &StoreOptions) -> Result<i64, OpenError> {
    let unavailable = |source| OpenError::Unavailable { source };
    let mut connection = connect(address, options).await.map_err(unavailable)?;
    if is_shared(&mut connection, address, options).await.map_err(unavailable)? {
        return Err(OpenError::SharedSessions);
    }
    let read = async {
        let sql = "SELECT current_setting('server_version_num')::bigint, to_regclass('earlybird_schema') IS NOT NULL,
            coalesce(has_schema_privilege(current_schema(), 'CREATE'), false) AND NOT pg_is_in_recovery()";
        let (server, has_schema, can_create): (i64, bool, bool) =
            sqlx::query_as(sql).fetch_one(&mut connection).await?;
        let sql = if has_schema {
            "SELECT coalesce(max(version), 0) FROM earlybird_schema"
        } else {
            "SELECT 0::bigint"
        };
        let schema: i64 = sqlx::query_scalar(sql).fetch_one(&mut connection).await?;
        Ok((server, Form::of_schema(schema), can_create))
    };
    let read = answer_within(options.call_timeout, read).await.map_err(unavailable)?;
    let (server, found, can_create) = read.map_err(Cause::Database).map_err(unavailable)?;
    let _ = answer_within(options.connect_timeout, connection.close()).await;
    require_usable(server, found, options.form_max)?;
    if !can_create {
        let what = "the user cannot create tables there; use the primary server, and make the user the database's owner";
        return Err(OpenError::Option { option: "url", what: what.to_owned() });
    }
    Ok(server / 10_000)
}

fn require_usable(server: i64, found: Form, known: Form) -> Result<(), OpenError> {
    if server < SERVER_VERSION_MIN {
        return Err(OpenError::ServerTooOld { found: server / 10_000, oldest: SERVER_VERSION_MIN / 10_000 });
    }
    if found > known {
        return Err(OpenError::TooNew { found, known });
    }
    Ok(())
}

/// Returns the era of the numbers of commits, see `commit_copies.sql`.
pub(super) async fn migrate(address: &PgConnectOptions, options: &StoreOptions) -> Result<u64, OpenError> {
    let unavailable = |source| OpenError::Unavailable { source };
    let mut connection = connect(address, options).await.map_err(unavailable)?;
    if is_shared(&mut connection, address, options).await.map_err(unavailable)? {
        return Err(OpenError::SharedSessions);
    }
    let known = options.form_max;
    let migrated = answer_within(MIGRATION_TIMEOUT, migrate_locked(&mut connection, known))
        .await
        .map_err(unavailable)?;
    let (server, found) = migrated.map_err(Cause::Database).map_err(unavailable)?;
    require_usable(server, found, known)?;
    let era = sqlx::query_scalar("SELECT era FROM commit_era").fetch_one(&mut connection);
    let era = answer_within(options.call_timeout, era).await.map_err(unavailable)?;
    let era: i64 = era.map_err(Cause::Database).map_err(unavailable)?;
    match answer_within(INDEX_WAIT, indexes::build_indexes(&mut connection, &indexes::INDEXES)).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => {
            tracing::warn!(%error, "cannot build an index yet: changes or orders are read slowly")
        }
        Err(_) => {
            tracing::info!("the database still builds an index: until then changes or orders are read slowly")
        }
    }
    // Best effort: the server notices a closed socket as well.
    let _ = answer_within(options.connect_timeout, connection.close()).await;
    Ok(era.cast_unsigned())
}

/// Builds the indexes of the search, on a connection without the timeouts of the others.
pub(super) async fn build_search_indexes(
    options: &StoreOptions,
    address: &PgConnectOptions,
) -> Result<(), Cause> {
    let mut connection = connect(address, options).await?;
    answer_within(SEARCH_INDEX_WAIT, indexes::build_indexes(&mut connection, &indexes::SEARCH_INDEXES))
        .await??;
    Ok(answer_within(options.connect_timeout, connection.close()).await??)
}

/// Returns the server's version and the form that the database is in. An old server and a database in a newer form than `known`
/// are left as they are.
async fn migrate_locked(connection: &mut PgConnection, known: Form) -> Result<(i64, Form), sqlx::Error> {
    let sql = "SELECT current_setting('server_version_num')::bigint";
    let server: i64 = sqlx::query_scalar(sql).fetch_one(&mut *connection).await?;
    if server < SERVER_VERSION_MIN {
        return Ok((server, Form::FIRST));
    }
    let mut transaction = connection.begin().await?;
    sqlx::query("SELECT pg_advisory_xact_lock($1)").bind(MIGRATION_LOCK).execute(&mut *transaction).await?;
    let create = "CREATE TABLE IF NOT EXISTS earlybird_schema (
        version bigint NOT NULL PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now())";
    transaction.execute(create).await?;
    let sql = "SELECT coalesce(max(version), 0) FROM earlybird_schema";
    let found: i64 = sqlx::query_scalar(sql).fetch_one(&mut *transaction).await?;
    for (index, migration) in MIGRATIONS.iter().enumerate().skip(usize::try_from(found).unwrap_or(0)) {
        transaction.execute(*migration).await?;
        let sql = "INSERT INTO earlybird_schema (version) VALUES ($1)";
        sqlx::query(sql).bind(index as i64 + 1).execute(&mut *transaction).await?;
    }
    transaction.execute(CREATE_ADDITIONS).await?;
    transaction.commit().await?;
    let form = Form::of_schema(found);
    if form <= known {
        for (name, sql) in POSTGRES_ADDITIONS {
            add(connection, name, sql).await?;
        }
    }
    Ok((server, form))
}

/// Makes an addition, unless it was made before. Each has a transaction of its own, so that nodes which serve wait for one only.
async fn add(connection: &mut PgConnection, name: &str, sql: &'static str) -> Result<(), sqlx::Error> {
    let mut transaction = connection.begin().await?;
    sqlx::query("SELECT pg_advisory_xact_lock($1)").bind(MIGRATION_LOCK).execute(&mut *transaction).await?;
    let note = "INSERT INTO earlybird_addition (name) VALUES ($1) ON CONFLICT DO NOTHING";
    let noted = sqlx::query(note).bind(name).execute(&mut *transaction).await?;
    if noted.rows_affected() > 0 {
        transaction.execute(ADDITION_LOCK_TIMEOUT).await?;
        transaction.execute(sql).await?;
    }
    transaction.commit().await
}
