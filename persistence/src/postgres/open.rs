//! Checks the server and brings the schema up to date.

use std::time::Duration;

use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions, Connection, PgConnection};

use crate::base::error::{Cause, OpenError};
use crate::base::form::require_newest;
use crate::base::ids::Form;
use crate::base::options::StoreOptions;
use crate::base::report::StoreReport;
use crate::base::wait::answer_within;

use super::address::explain_tls_failure;
use super::{indexes, migration, pooler, upgrade};

/// How long the steps of a migration may take. Some rewrite a table, and the cluster cannot start without them.
const MIGRATION_TIMEOUT: Duration = Duration::from_secs(6 * 3_600);

/// How long a start waits for the index of the commits. The server goes on building it.
const INDEX_WAIT: Duration = Duration::from_secs(30);
const SEARCH_INDEX_WAIT: Duration = Duration::from_secs(3_600);

/// The oldest server that has what the statements use (`pg_terminate_backend` with a time-out).
const SERVER_VERSION_MIN: i64 = 140_000;

pub(super) async fn connect(
    address: &PgConnectOptions,
    options: &StoreOptions,
) -> Result<PgConnection, Cause> {
    let connected = answer_within(options.connect_timeout, address.connect()).await?;
    Ok(connected.map_err(|error| explain_tls_failure(address, error))?)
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

/// A connection to a usable server, and the state of its database.
struct Database {
    connection: PgConnection,
    server_version: i64,
    schema: i64,
    can_create_tables: bool,
}

fn unavailable(source: Cause) -> OpenError {
    OpenError::Unavailable { source }
}

async fn ask_within<T: Send>(
    limit: Duration,
    call: impl Future<Output = sqlx::Result<T>> + Send,
) -> Result<T, OpenError> {
    answer_within(limit, call).await.map_err(unavailable)?.map_err(Cause::Database).map_err(unavailable)
}

async fn find_database(address: &PgConnectOptions, options: &StoreOptions) -> Result<Database, OpenError> {
    let mut connection = connect(address, options).await.map_err(unavailable)?;
    if is_shared(&mut connection, address, options).await.map_err(unavailable)? {
        return Err(OpenError::SharedSessions);
    }
    let sql = "SELECT current_setting('server_version_num')::bigint,
        coalesce(has_schema_privilege(current_schema(), 'CREATE'), false) AND NOT pg_is_in_recovery()";
    let (server_version, can_create_tables): (i64, bool) =
        ask_within(options.call_timeout, sqlx::query_as(sql).fetch_one(&mut connection)).await?;
    if server_version < SERVER_VERSION_MIN {
        return Err(OpenError::ServerTooOld {
            found: server_version / 10_000,
            oldest: SERVER_VERSION_MIN / 10_000,
        });
    }
    let schema = ask_within(options.call_timeout, migration::read_schema(&mut connection)).await?;
    Ok(Database { connection, server_version, schema, can_create_tables })
}

impl Database {
    fn require_writable(&self) -> Result<(), OpenError> {
        if self.can_create_tables {
            return Ok(());
        }
        let what = "the user cannot create tables there; use the primary server, and make the user the database's owner";
        Err(OpenError::Option { option: "url", what: what.to_owned() })
    }
}

/// Describes a database that a node could open, without changing it.
pub(crate) async fn inspect(
    address: &PgConnectOptions,
    options: &StoreOptions,
) -> Result<StoreReport, OpenError> {
    let mut database = find_database(address, options).await?;
    let upgrade = match require_newest(database.schema) {
        Err(OpenError::TooOld { found }) => {
            format!(", in format {found}, which a node upgrades to {}", Form::NEWEST)
        }
        checked => checked.map(|()| String::new())?,
    };
    database.require_writable()?;
    let archiver = sqlx::query_as(include_str!("../../sql/postgres/archiver.sql"));
    let (archives_log, unarchived_file): (bool, Option<String>) =
        ask_within(options.call_timeout, archiver.fetch_one(&mut database.connection)).await?;
    let _ = answer_within(options.connect_timeout, database.connection.close()).await;
    let description = format!("PostgreSQL {}{upgrade}", database.server_version / 10_000);
    Ok(StoreReport { description, archives_log, unarchived_file: unarchived_file.filter(|_| archives_log) })
}

/// Raises an older format, once the older nodes have stopped. [`migrate`] makes the remaining steps.
pub(crate) async fn upgrade(
    address: &PgConnectOptions,
    options: &StoreOptions,
    default_lease: Duration,
) -> Result<(), OpenError> {
    let mut database = find_database(address, options).await?;
    if database.schema == 0 {
        return Err(OpenError::Empty);
    }
    database.require_writable()?;
    upgrade::take_over(&mut database.connection, options, default_lease).await.map_err(unavailable)?;
    let _ = answer_within(options.connect_timeout, database.connection.close()).await;
    Ok(())
}

/// Makes the tables of an empty database, or the missing ones of the newest format. Returns the era of the numbers of
/// commits, see `commit_copies.sql`.
pub(super) async fn migrate(address: &PgConnectOptions, options: &StoreOptions) -> Result<u64, OpenError> {
    let database = find_database(address, options).await?;
    require_newest(database.schema)?;
    database.require_writable()?;
    let (mut connection, is_new) = (database.connection, database.schema == 0);
    if is_new {
        ask_within(MIGRATION_TIMEOUT, migration::create_tables(&mut connection)).await?;
        // A node of another release may have been faster.
        require_newest(ask_within(options.call_timeout, migration::read_schema(&mut connection)).await?)?;
    }
    ask_within(MIGRATION_TIMEOUT, migration::make_additions(&mut connection, is_new)).await?;
    let era = sqlx::query_scalar("SELECT era FROM commit_era").fetch_one(&mut connection);
    let era: i64 = ask_within(options.call_timeout, era).await?;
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
