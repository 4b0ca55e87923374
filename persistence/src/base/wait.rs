//! Every wait has a deadline (I13).

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use crate::base::error::Cause;
use crate::base::options::whole_ms;

/// A future that is compiled once. An unboxed one is compiled again as a part of each of the stores' hundreds of methods.
pub(crate) type BoxFuture<'f, T> = Pin<Box<dyn Future<Output = T> + Send + 'f>>;

/// The answer, or [`Cause::TimedOut`] when it takes longer. The future is dropped then.
pub(crate) fn answer_within<'f, T: 'f>(
    limit: Duration,
    future: impl Future<Output = T> + Send + 'f,
) -> BoxFuture<'f, Result<T, Cause>> {
    Box::pin(await_answer(limit, Box::pin(future)))
}

async fn await_answer<T>(limit: Duration, future: BoxFuture<'_, T>) -> Result<T, Cause> {
    let timed_out = |_| Cause::TimedOut { waited_ms: whole_ms(limit) };
    tokio::time::timeout(limit, future).await.map_err(timed_out)
}

/// A connection, or [`Cause::Busy`] when none gets free in time.
pub(crate) async fn free_within<T>(limit: Duration, future: impl Future<Output = T>) -> Result<T, Cause> {
    let busy = |_| Cause::Busy { waited_ms: whole_ms(limit) };
    tokio::time::timeout(limit, future).await.map_err(busy)
}

/// Runs one statement, such as with `fetch_all`, on the named connections.
macro_rules! run {
    ($store:ident.$lanes:ident, $query:ident.$fetch:ident) => {
        on!($store.$lanes, |connection| async { $query.$fetch(connection).await.map_err(StoreError::from) })
    };
}

pub(crate) use run;
