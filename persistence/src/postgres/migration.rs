//! Makes the tables. Each step is one transaction, so the next start resumes an interrupted migration.

use std::time::Duration;

use sqlx::{Connection, Executor, PgConnection, Postgres, Transaction};

use crate::base::form::{POSTGRES_ADDITIONS, POSTGRES_MIGRATIONS};
use crate::base::ids::Form;

/// One node at a time migrates a database; the number is this project's choice ("earlybrd" in ASCII).
const MIGRATION_LOCK: i64 = 0x6561_726c_7962_7264;

/// How long a step waits for a table that somebody reads, such as a backup. Meanwhile nobody else gets it either.
pub(super) const STEP_LOCK_TIMEOUT: &str = "SET LOCAL lock_timeout = '1s'";
const LOCKED_TABLE_PAUSE: Duration = Duration::from_secs(3);
const LOCK_NOT_AVAILABLE: &str = "55P03";

const CREATE_BOOKKEEPING: &str = "CREATE TABLE IF NOT EXISTS earlybird_schema (
        version bigint NOT NULL PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now());
    CREATE TABLE IF NOT EXISTS earlybird_addition (
        name text NOT NULL PRIMARY KEY, applied_at timestamptz NOT NULL DEFAULT now())";

/// The version of the schema; 0 for an empty database.
pub(super) async fn read_schema(connection: &mut PgConnection) -> Result<i64, sqlx::Error> {
    let sql = "SELECT to_regclass('earlybird_schema') IS NOT NULL";
    if !sqlx::query_scalar::<_, bool>(sql).fetch_one(&mut *connection).await? {
        return Ok(0);
    }
    sqlx::query_scalar("SELECT coalesce(max(version), 0) FROM earlybird_schema").fetch_one(connection).await
}

/// Begins a step, once no other node is in one.
pub(super) async fn begin_step(
    connection: &mut PgConnection,
) -> Result<Transaction<'_, Postgres>, sqlx::Error> {
    let mut step = connection.begin().await?;
    // Without the second setting, each step would log that the tables of the bookkeeping exist.
    step.execute("SET LOCAL statement_timeout = 0; SET LOCAL client_min_messages = warning").await?;
    sqlx::query("SELECT pg_advisory_xact_lock($1)").bind(MIGRATION_LOCK).execute(&mut *step).await?;
    step.execute(CREATE_BOOKKEEPING).await?;
    Ok(step)
}

/// Gives the database the newest format. Older releases refuse it from then on.
pub(super) async fn raise_format(step: &mut PgConnection) -> Result<(), sqlx::Error> {
    let sql = "INSERT INTO earlybird_schema (version)
        SELECT generate_series(coalesce((SELECT max(version) FROM earlybird_schema), 0) + 1, $1)";
    sqlx::query(sql).bind(Form::NEWEST.schema()).execute(step).await.map(drop)
}

/// Makes the first tables of an empty database, unless another node was faster.
pub(super) async fn create_tables(connection: &mut PgConnection) -> Result<(), sqlx::Error> {
    let mut step = begin_step(connection).await?;
    if read_schema(&mut step).await? == 0 {
        for migration in POSTGRES_MIGRATIONS {
            step.execute(*migration).await?;
        }
        raise_format(&mut step).await?;
    }
    step.commit().await
}

/// Makes the additions that the database lacks. Those of a new database are not worth a line in the log.
pub(super) async fn make_additions(connection: &mut PgConnection, is_new: bool) -> Result<(), sqlx::Error> {
    let made: Vec<String> =
        sqlx::query_scalar("SELECT name FROM earlybird_addition").fetch_all(&mut *connection).await?;
    for addition @ (name, _) in
        POSTGRES_ADDITIONS.iter().filter(|(name, _)| !made.iter().any(|it| it == name))
    {
        if !is_new {
            tracing::info!(step = name, "migrating the database");
        }
        while let Err(error) = make_addition(connection, addition).await {
            wait_for_locked_table(name, error).await?;
        }
    }
    Ok(())
}

/// Pauses before the next try of a step that did not get a table. Returns any other error.
pub(super) async fn wait_for_locked_table(step: &str, error: sqlx::Error) -> Result<(), sqlx::Error> {
    if error.as_database_error().and_then(|error| error.code()).is_none_or(|code| code != LOCK_NOT_AVAILABLE)
    {
        return Err(error);
    }
    tracing::warn!(
        step,
        "the migration waits until another session ends its transaction, such as a running pg_dump"
    );
    tokio::time::sleep(LOCKED_TABLE_PAUSE).await;
    Ok(())
}

async fn make_addition(
    connection: &mut PgConnection,
    addition: &'static (&str, &str),
) -> Result<(), sqlx::Error> {
    let mut step = begin_step(connection).await?;
    step.execute(STEP_LOCK_TIMEOUT).await?;
    add_once(&mut step, addition).await?;
    step.commit().await
}

/// Runs the statements of an addition, unless it was made before.
pub(super) async fn add_once(
    step: &mut PgConnection,
    &(name, statements): &'static (&str, &str),
) -> Result<(), sqlx::Error> {
    let note = "INSERT INTO earlybird_addition (name) VALUES ($1) ON CONFLICT DO NOTHING";
    if sqlx::query(note).bind(name).execute(&mut *step).await?.rows_affected() > 0 {
        step.execute(statements).await?;
    }
    Ok(())
}
