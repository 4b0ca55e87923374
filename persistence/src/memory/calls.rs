//! Runs a call through the link, and reports its faults as the PostgreSQL store does.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use crate::base::error::{AppendError, Cause, StoreError};
use crate::base::ids::UnixMillis;
use crate::base::wait::answer_within;

use super::link::{Delivery, LateWrite, StoreCall};
use super::{MemoryStore, Tables};

/// The calls before which the PostgreSQL store ends its lost statements (`end_lost`).
const CALLS_THAT_END_LATE_WRITES: [&str; 7] = [
    "append_room_batch",
    "claim_free",
    "confirm_commits",
    "heads",
    "join",
    "put_refund_account",
    "room_batches",
];

/// The error of a call that got no answer.
pub(super) trait CallError: Send {
    fn not_sent(source: Cause) -> Self;
    fn unanswered(source: Cause) -> Self;
}

impl CallError for StoreError {
    fn not_sent(source: Cause) -> Self {
        Self::Unavailable { source }
    }

    fn unanswered(source: Cause) -> Self {
        Self::Unavailable { source }
    }
}

impl CallError for AppendError {
    fn not_sent(source: Cause) -> Self {
        Self::Unavailable { source }
    }

    fn unanswered(source: Cause) -> Self {
        Self::Unknown { source }
    }
}

/// Each statement gets the tables and the database's time. `name` is that of the trait method.
impl MemoryStore {
    pub(super) async fn read<T: Send>(
        &self,
        name: &'static str,
        statement: impl FnOnce(&Tables, UnixMillis) -> Result<T, StoreError> + Send,
    ) -> Result<T, StoreError> {
        let call = StoreCall { name, is_write: false };
        self.run(call, |tables: &mut Tables, now| statement(tables, now), |_| None, |_| false).await
    }

    pub(super) async fn write<T: Send, E: CallError>(
        &self,
        name: &'static str,
        statement: impl FnOnce(&mut Tables, UnixMillis) -> Result<T, E> + Send,
    ) -> Result<T, E> {
        self.write_or_refuse(name, |_| false, statement).await
    }

    /// A write that needs no time and cannot fail in the database.
    pub(super) async fn change<T: Send>(
        &self,
        name: &'static str,
        statement: impl FnOnce(&mut Tables) -> T + Send,
    ) -> Result<T, StoreError> {
        self.write(name, |tables, _| Ok(statement(tables))).await
    }

    /// A write that can say no without an error. `is_refusal` recognises that answer.
    pub(super) async fn write_or_refuse<T: Send, E: CallError>(
        &self,
        name: &'static str,
        is_refusal: fn(&T) -> bool,
        statement: impl FnOnce(&mut Tables, UnixMillis) -> Result<T, E> + Send,
    ) -> Result<T, E> {
        self.run(StoreCall { name, is_write: true }, statement, |_| None, is_refusal).await
    }

    /// A write that the link may run after the call has ended, so the statement owns its arguments.
    pub(super) async fn write_maybe_late<T: Send, E: CallError>(
        &self,
        name: &'static str,
        is_refusal: fn(&T) -> bool,
        statement: impl FnOnce(&mut Tables, UnixMillis) -> Result<T, E> + Send + 'static,
    ) -> Result<T, E> {
        let call = StoreCall { name, is_write: true };
        self.run(call, statement, |statement| Some(self.defer(statement)), is_refusal).await
    }

    fn defer<R>(&self, statement: impl FnOnce(&mut Tables, UnixMillis) -> R + Send + 'static) -> LateWrite {
        let number = self.late_writes.fetch_add(1, Relaxed) + 1;
        let (database, ended) = (self.database.clone(), Arc::clone(&self.late_writes_ended));
        Box::new(move || {
            if number > ended.load(Relaxed) {
                let now = (database.clock)();
                statement(&mut database.tables.lock(), now);
            }
        })
    }

    async fn run<T: Send, E: CallError, S: FnOnce(&mut Tables, UnixMillis) -> Result<T, E> + Send>(
        &self,
        call: StoreCall,
        statement: S,
        defer: impl FnOnce(S) -> Option<LateWrite> + Send,
        is_refusal: fn(&T) -> bool,
    ) -> Result<T, E> {
        if self.is_closed.load(Relaxed) {
            return Err(E::not_sent(Cause::Closed));
        }
        let earlier_late_writes = self.late_writes.load(Relaxed);
        let reach_database = || {
            if CALLS_THAT_END_LATE_WRITES.contains(&call.name) {
                self.late_writes_ended.fetch_max(earlier_late_writes, Relaxed);
            }
        };
        let execute = |statement: S| {
            let now = (self.database.clock)();
            let mut tables = self.database.tables.lock();
            self.promotions.store(tables.promotions, Relaxed);
            statement(&mut tables, now)
        };
        let Some(link) = &self.link else { return execute(statement) };
        let reset = || E::unanswered(broken_connection(io::ErrorKind::ConnectionReset));
        let exchange = async {
            match link.send(&call).await {
                Delivery::Now => reach_database(),
                Delivery::Refused => {
                    return Err(E::not_sent(broken_connection(io::ErrorKind::ConnectionRefused)));
                }
                Delivery::Lost => return Err(reset()),
                Delivery::Late(keep) => {
                    if let Some(write) = defer(statement) {
                        reach_database();
                        keep(write);
                    }
                    return Err(reset());
                }
            }
            let answer = execute(statement);
            let is_refused = answer.as_ref().map_or(true, is_refusal);
            if link.receive(&call, is_refused).await { answer } else { Err(reset()) }
        };
        answer_within(self.options.call_timeout, exchange).await.map_err(E::unanswered).flatten()
    }
}

fn broken_connection(kind: io::ErrorKind) -> Cause {
    Cause::Database(sqlx::Error::Io(kind.into()))
}
