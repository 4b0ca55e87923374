//! What every connection is told first, and how the server process of a lost one is ended.

use std::time::Duration;

use sqlx::{Executor as _, PgConnection, Row as _};

use crate::base::columns::saturating;
use crate::base::error::StoreError;
use crate::base::options::{StoreOptions, whole_ms};

/// What a connection is for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Role {
    /// Appends, claims, joins and creations.
    Writer,
    /// Other reads.
    Reader,
    /// Members, coupons, jobs, pins and leases.
    Worker,
}

/// A server process, named so that it is never mistaken for a later one of the same number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Backend {
    pub(super) pid: i32,
    /// When it started, in microseconds since 1970.
    pub(super) started_us: i64,
    /// The key of an advisory lock that the session holds. A pooler releases the lock before it gives the process to another client.
    pub(super) lock_key: i32,
}

/// Sets time-outs and the planner's choices; returns the connection's backend. Any new connection may be the first one to
/// another server, so it also runs `adopt_server.sql` before the connection can write.
pub(super) async fn prepare(
    connection: &mut PgConnection,
    role: Role,
    options: &StoreOptions,
) -> Result<Backend, sqlx::Error> {
    let ms = |duration: Duration| whole_ms(duration).to_string();
    let mut settings = vec![
        ("statement_timeout", ms(options.statement_timeout)),
        ("lock_timeout", ms(options.lock_timeout)),
        ("idle_in_transaction_session_timeout", ms(options.idle_in_transaction_timeout)),
        // Compiling a statement takes longer than any of these runs.
        ("jit", "off".to_owned()),
    ];
    if role != Role::Reader {
        // The plan does not depend on the arrays, so it is made once per connection, not once per batch. It is made
        // when the tables may still be empty, and must not be one that reads them from end to end later on.
        settings.push(("plan_cache_mode", "force_generic_plan".to_owned()));
        settings.push(("enable_seqscan", "off".to_owned()));
    } else {
        // A bitmap that outgrows this keeps only pages, and a search would compute the grams of all their rows.
        settings.push(("work_mem", "32MB".to_owned()));
        // Lists of keys are short. At the default, the planner reads tables of thousands of rows whole for them.
        settings.push(("random_page_cost", "1.1".to_owned()));
    }
    let (names, values): (Vec<&str>, Vec<String>) = settings.into_iter().unzip();
    let lock_key = (uuid::Uuid::new_v4().as_fields().0 >> 1).cast_signed();
    let (pid, started_us): (i32, i64) = sqlx::query_as(include_str!("../../sql/postgres/session.sql"))
        .bind(names)
        .bind(values)
        .bind(lock_key)
        .persistent(false)
        .fetch_one(&mut *connection)
        .await?;
    connection.execute(include_str!("../../sql/postgres/adopt_server.sql")).await?;
    Ok(Backend { pid, started_us, lock_key })
}

/// Records a promotion that has made this server the primary, and returns the count of all. Fails on a standby.
pub(super) async fn count_promotions(connection: &mut PgConnection) -> Result<u64, sqlx::Error> {
    connection.execute(include_str!("../../sql/postgres/count_promotions.sql")).await?;
    let count: i64 = connection.fetch_one("SELECT count FROM promotion").await?.try_get(0)?;
    Ok(count.max(0).cast_unsigned())
}

/// Ends server processes and waits for their end. Returns how many are left.
pub(super) async fn end_backends(
    connection: &mut PgConnection,
    lost: &[Backend],
    wait: Duration,
) -> Result<i64, StoreError> {
    sqlx::query_scalar(include_str!("../../sql/postgres/end_backends.sql"))
        .bind(lost.iter().map(|backend| backend.pid).collect::<Vec<_>>())
        .bind(lost.iter().map(|backend| backend.started_us).collect::<Vec<_>>())
        .bind(saturating(whole_ms(wait)))
        .bind(lost.iter().map(|backend| backend.lock_key).collect::<Vec<_>>())
        .fetch_one(connection)
        .await
        .map_err(StoreError::from)
}
