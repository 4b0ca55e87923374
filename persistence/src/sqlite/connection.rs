//! Hands out the file's only connection, and guarantees that a call which reports success has committed.
//!
//! sqlx can hide a failed commit in two ways. Both are closed here, so a query needs no care of its own.
//!
//! 1. After a full disk or an I/O error, the `ROLLBACK` of a dropped transaction can fail, and the transaction stays
//!    open. Later transactions would be savepoints, and their commits would write nothing.
//!    [`SharedConnection::acquire`] ends such a transaction first.
//! 2. `fetch_one` and `fetch_optional` reset a statement after its first row, and ignore the result. Outside a
//!    transaction, that reset is the commit of an `UPDATE … RETURNING`. [`BorrowedConnection::settle`] fails a call
//!    in which SQLite began a commit and then rolled back.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use sqlx::{Connection, Executor, SqliteConnection};
use tokio::sync::{MappedMutexGuard, Mutex, MutexGuard};

use crate::base::error::Cause;
use crate::base::options::StoreOptions;
use crate::base::wait::{BoxFuture, answer_within, free_within};

/// The events that SQLite's hooks have reported during the current call.
#[derive(Debug, Default)]
struct CommitWatch {
    has_begun: AtomicBool,
    has_failed: AtomicBool,
}

#[derive(Debug)]
struct WatchedConnection {
    connection: SqliteConnection,
    commit: Arc<CommitWatch>,
    /// False after a call was dropped or timed out: its statements may still run on the connection's thread.
    is_settled: bool,
}

/// The connection, used by one call at a time. The lock is fair, so an append waits for one read at most.
#[derive(Debug)]
pub(crate) struct SharedConnection(Mutex<Option<WatchedConnection>>);

/// The connection while one call uses it.
pub(crate) struct BorrowedConnection<'a>(MappedMutexGuard<'a, WatchedConnection>);

impl SharedConnection {
    pub(super) async fn new(mut connection: SqliteConnection) -> Result<Self, sqlx::Error> {
        let commit = Arc::new(CommitWatch::default());
        let (at_commit, at_rollback) = (Arc::clone(&commit), Arc::clone(&commit));
        let mut handle = connection.lock_handle().await?;
        handle.set_commit_hook(move || {
            at_commit.has_begun.store(true, Ordering::SeqCst);
            true
        });
        handle.set_rollback_hook(move || {
            at_rollback.has_failed.fetch_or(at_rollback.has_begun.load(Ordering::SeqCst), Ordering::SeqCst);
        });
        drop(handle);
        Ok(Self(Mutex::new(Some(WatchedConnection { connection, commit, is_settled: true }))))
    }

    /// Waits for the connection, and returns it outside any transaction.
    pub(crate) fn acquire<'c>(
        &'c self,
        options: &'c StoreOptions,
    ) -> BoxFuture<'c, Result<BorrowedConnection<'c>, Cause>> {
        Box::pin(self.wait_for_connection(options))
    }

    async fn wait_for_connection(&self, options: &StoreOptions) -> Result<BorrowedConnection<'_>, Cause> {
        let guard = free_within(options.acquire_timeout, self.0.lock()).await?;
        let mut watched = MutexGuard::try_map(guard, Option::as_mut).map_err(|_| Cause::Closed)?;
        let was_settled = std::mem::replace(&mut watched.is_settled, false);
        if !was_settled || watched.connection.is_in_transaction() {
            answer_within(options.call_timeout, end_transactions(&mut watched.connection)).await??;
        }
        watched.commit.has_begun.store(false, Ordering::SeqCst);
        watched.commit.has_failed.store(false, Ordering::SeqCst);
        Ok(BorrowedConnection(watched))
    }

    /// Waits for the call under way, and for the file's last checkpoint: both are bounded by the disk alone.
    pub(super) async fn close(&self) -> Result<(), sqlx::Error> {
        match self.0.lock().await.take() {
            Some(watched) => watched.connection.close().await,
            None => Ok(()),
        }
    }
}

impl BorrowedConnection<'_> {
    pub(crate) fn connection(&mut self) -> &mut SqliteConnection {
        &mut self.0.connection
    }

    /// Ends the call. Returns the outer error if the call timed out, or reports success although its commit failed.
    pub(crate) async fn settle<T, E>(
        mut self,
        answered: Result<Result<T, E>, Cause>,
    ) -> Result<Result<T, E>, Cause> {
        let answer = answered?;
        self.0.is_settled = true;
        if answer.is_ok() && self.0.commit.has_failed.load(Ordering::SeqCst) {
            return Err(self.explain_rollback().await);
        }
        Ok(answer)
    }

    fn explain_rollback(&mut self) -> BoxFuture<'_, Cause> {
        Box::pin(async {
            match self.0.connection.lock_handle().await {
                Ok(mut handle) => {
                    handle.last_error().map_or(Cause::RolledBack, |error| Cause::Database(error.into()))
                }
                Err(error) => error.into(),
            }
        })
    }
}

/// Waits for the statements of earlier calls, and rolls back until neither SQLite nor sqlx has a transaction.
///
/// Reopening the file would do the same, but it would release the file's lock and need room on the disk.
async fn end_transactions(connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    connection.ping().await?;
    if connection.is_in_transaction() {
        // Outside a transaction, SAVEPOINT begins one. So there is always something to roll back.
        connection.execute("SAVEPOINT ending; ROLLBACK").await?;
        // sqlx corrects its count when it begins a transaction and finds that SQLite has none.
        connection.begin().await?.rollback().await?;
    }
    Ok(())
}
