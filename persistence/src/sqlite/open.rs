//! Opens the file for this process alone, and brings its schema up to date.

use std::path::Path;
use std::time::Duration;

use rustix::fs::{Access, access};
use rustix::io::Errno;
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqliteLockingMode, SqliteSynchronous};
use sqlx::{AssertSqlSafe, Connection, Executor, SqliteConnection};

use crate::base::error::{Cause, OpenError};
use crate::base::form::SQLITE_ADDITIONS;
use crate::base::ids::Form;

/// Numbered from 1, applied in order, never edited. What came after them is an addition: see `form.rs`.
const MIGRATIONS: &[&str] = &[
    include_str!("../../migrations/sqlite/0001_initial.sql"),
    include_str!("../../migrations/sqlite/0002_order_details.sql"),
    include_str!("../../migrations/sqlite/0004_people.sql"),
    include_str!("../../migrations/sqlite/0005_payments.sql"),
    include_str!("../../migrations/sqlite/0006_order_money.sql"),
    include_str!("../../migrations/sqlite/0008_cluster.sql"),
    include_str!("../../migrations/sqlite/0009_cancellation.sql"),
    include_str!("../../migrations/sqlite/0010_refund_accounts.sql"),
    include_str!("../../migrations/sqlite/0011_webhooks_by_order.sql"),
];

/// How large the write-ahead log grows before it is folded into the file, in pages of 4 KiB. Four times SQLite's own
/// choice: each fold costs two more syncs, and the log is read in one sweep at the next start.
const CHECKPOINT_PAGES: &str = "4000";

pub(super) async fn open(path: &Path, known: Form) -> Result<SqliteConnection, OpenError> {
    check_writable(path)?;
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
        let found = migrate(&mut connection, known).await?;
        Ok((connection, found))
    };
    let (connection, found) = opened.await.map_err(|error| open_error(path, error))?;
    if found > known {
        // Dropped, it would keep the file for a moment. It was only read.
        drop(connection.close().await);
        return Err(OpenError::TooNew { found, known });
    }
    Ok(connection)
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

/// Returns the form that the file is in; in a newer form than `known` it is left as it is. Always writes, since only a write takes
/// the file's lock for certain.
async fn migrate(connection: &mut SqliteConnection, known: Form) -> Result<Form, sqlx::Error> {
    let mut transaction = connection.begin_with("BEGIN IMMEDIATE").await?;
    let found: i64 = sqlx::query_scalar("PRAGMA user_version").fetch_one(&mut *transaction).await?;
    let applied = usize::try_from(found).unwrap_or(0);
    for migration in MIGRATIONS.iter().skip(applied) {
        transaction.execute(*migration).await?;
    }
    let form = Form::of_schema(found);
    if form <= known {
        transaction
            .execute("CREATE TABLE IF NOT EXISTS earlybird_addition (name TEXT NOT NULL PRIMARY KEY) STRICT")
            .await?;
        for (name, sql) in SQLITE_ADDITIONS {
            let note =
                sqlx::query("INSERT INTO earlybird_addition (name) VALUES ($1) ON CONFLICT DO NOTHING");
            if note.bind(name).execute(&mut *transaction).await?.rows_affected() > 0 {
                transaction.execute(*sql).await?;
            }
        }
    }
    let version = found.max(MIGRATIONS.len() as i64);
    // A pragma takes no parameters.
    transaction.execute(AssertSqlSafe(format!("PRAGMA user_version = {version}"))).await?;
    transaction.commit().await?;
    Ok(form)
}

fn open_error(path: &Path, error: sqlx::Error) -> OpenError {
    if super::errors::primary_code(&error) == Some(super::errors::SQLITE_BUSY) {
        return OpenError::InUse { file: path.display().to_string() };
    }
    OpenError::Unavailable { source: Cause::Database(error) }
}
