//! Opens the file for this process alone, and brings its schema up to date.

use std::path::Path;
use std::time::Duration;

use rustix::fs::{Access, access};
use rustix::io::Errno;
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqliteLockingMode, SqliteSynchronous};
use sqlx::{AssertSqlSafe, Connection, Executor, SqliteConnection};

use crate::base::error::{Cause, OpenError};
use crate::base::form::{SQLITE_ADDITIONS, SQLITE_MIGRATIONS, require_newest};
use crate::base::ids::Form;

use super::copy::copy_beside;
use super::privacy::{create_privately, restrict_access};

/// How large the write-ahead log grows before it is folded into the file, in pages of 4 KiB. Four times SQLite's own
/// choice: each fold costs two more syncs, and the log is read in one sweep at the next start.
const CHECKPOINT_PAGES: &str = "4000";

/// Opens a file of the newest format, or makes one.
pub(super) async fn open(path: &Path) -> Result<SqliteConnection, OpenError> {
    let (mut connection, schema) = connect(path).await?;
    let migrated = async {
        require_newest(schema)?;
        migrate(&mut connection, schema).await.map_err(|error| open_error(path, error))
    };
    match migrated.await {
        Ok(()) => Ok(connection),
        Err(error) => {
            // Dropped, the connection would keep the file for a moment.
            drop(connection.close().await);
            Err(error)
        }
    }
}

/// Copies a file of an older format, and migrates it.
pub(crate) async fn upgrade(path: &Path) -> Result<(), OpenError> {
    let (mut connection, schema) = connect(path).await?;
    let upgraded = async {
        if schema == 0 {
            return Err(OpenError::Empty);
        }
        let Err(OpenError::TooOld { found }) = require_newest(schema) else { return Ok(()) };
        copy_beside(&mut connection, path, found).await?;
        migrate(&mut connection, schema).await.map_err(|error| open_error(path, error))?;
        tracing::info!(
            "raised the database from format {found} to {}; older releases cannot open it",
            Form::NEWEST
        );
        Ok(())
    };
    let upgraded = upgraded.await;
    drop(connection.close().await);
    upgraded
}

/// Locks the file for this connection. Also returns the version of its schema.
async fn connect(path: &Path) -> Result<(SqliteConnection, i64), OpenError> {
    check_writable(path)?;
    create_privately(path);
    let options = SqliteConnectOptions::new()
        .filename(path)
        .create_if_missing(true)
        // Exclusive: one process per file. A second one learns at once that it is in use, instead of fencing the first.
        .locking_mode(SqliteLockingMode::Exclusive)
        .journal_mode(SqliteJournalMode::Wal)
        // Full: in WAL mode, NORMAL may lose acknowledged commits with the power.
        .synchronous(SqliteSynchronous::Full)
        .busy_timeout(Duration::ZERO)
        .pragma("wal_autocheckpoint", CHECKPOINT_PAGES)
        // Writes over what is deleted, so that nothing is left of who was erased. FAST would leave the pages that become free, which old
        // snapshots are full of. Journals are never deleted, so a sale has little more to write.
        .pragma("secure_delete", "ON")
        .statement_cache_capacity(64);
    let opened = async {
        let mut connection = SqliteConnection::connect_with(&options).await?;
        let mut locking = connection.begin_with("BEGIN EXCLUSIVE").await?;
        let schema = sqlx::query_scalar("PRAGMA user_version").fetch_one(&mut *locking).await?;
        locking.commit().await?;
        restrict_access(path);
        Ok((connection, schema))
    };
    opened.await.map_err(|error| open_error(path, error))
}

/// SQLite opens a read-only file without complaint, and then fails with "disk I/O error". The folder must be writable
/// too, because SQLite creates the write-ahead log in it.
///
/// This does not open the file: closing any descriptor of it would release the lock of a store in this process.
fn check_writable(file: &Path) -> Result<(), OpenError> {
    let mut log = file.as_os_str().to_owned();
    log.push("-wal");
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    for path in [file, Path::new(&log), folder] {
        if let Err(errno @ (Errno::ACCESS | Errno::PERM | Errno::ROFS)) = access(path, Access::WRITE_OK) {
            return Err(OpenError::NotWritable { path: path.display().to_string(), reason: errno.into() });
        }
    }
    Ok(())
}

/// Brings the file from this version of the schema to the newest format. It is one transaction, so a failure leaves the
/// file as the older release knows it. It always writes, since only a write takes the file's lock for certain.
async fn migrate(connection: &mut SqliteConnection, schema: i64) -> Result<(), sqlx::Error> {
    let mut transaction = connection.begin_with("BEGIN IMMEDIATE").await?;
    let is_new = schema == 0;
    if is_new {
        for migration in SQLITE_MIGRATIONS {
            transaction.execute(*migration).await?;
        }
    }
    transaction
        .execute("CREATE TABLE IF NOT EXISTS earlybird_addition (name TEXT NOT NULL PRIMARY KEY) STRICT")
        .await?;
    for (name, sql) in SQLITE_ADDITIONS {
        let note = sqlx::query("INSERT INTO earlybird_addition (name) VALUES ($1) ON CONFLICT DO NOTHING");
        if note.bind(name).execute(&mut *transaction).await?.rows_affected() > 0 {
            if !is_new {
                tracing::info!(step = name, "migrating the database");
            }
            transaction.execute(*sql).await?;
        }
    }
    // A pragma takes no parameters.
    transaction.execute(AssertSqlSafe(format!("PRAGMA user_version = {}", Form::NEWEST.schema()))).await?;
    transaction.commit().await
}

fn open_error(path: &Path, error: sqlx::Error) -> OpenError {
    if super::errors::primary_code(&error) == Some(super::errors::SQLITE_BUSY) {
        return OpenError::InUse { file: path.display().to_string() };
    }
    OpenError::Unavailable { source: Cause::Database(error) }
}
