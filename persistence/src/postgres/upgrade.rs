//! Takes a database over from the nodes of an older format.
//!
//! ```text
//! watch their renewals ──each has left, or was silent for its lease──► lock the table of nodes
//!      ▲                                                                  │
//!      └──────────────────────── one has renewed or joined ───────────────┤
//!                                                                         ▼
//!                                        one commit: end their runs, fence their writes, raise the format
//! ```
//!
//! Until that commit the database is unchanged, so the older nodes go on selling and the new one can be stopped.

use std::collections::HashMap;
use std::time::Duration;

use sqlx::{Executor, PgConnection};
use tokio::time::Instant;

use crate::base::error::Cause;
use crate::base::form::POSTGRES_ADDITIONS;
use crate::base::ids::Form;
use crate::base::options::StoreOptions;
use crate::base::wait::answer_within;

use super::migration::{
    STEP_LOCK_TIMEOUT, add_once, begin_step, raise_format, read_schema, wait_for_locked_table,
};

const LOOK_EVERY: Duration = Duration::from_millis(50);
const REPORT_EVERY: Duration = Duration::from_secs(30);
/// The lock-out waits for the migration of another new node.
const LOCK_OUT_TIMEOUT: Duration = Duration::from_secs(3_600);

/// The additions with the trigger that refuses an older node, and with the columns that the lock-out sets.
const NEEDED_ADDITIONS: [&str; 2] = ["forms", "crashes"];

/// A run of a node that may have a lease.
#[derive(Clone, PartialEq, Eq, Hash)]
struct OlderRun {
    node: String,
    /// Changes with each renewal.
    row: String,
    lease_ms: Option<i64>,
}

/// Returns when the database has the newest format. `default_lease` is that of a node which does not tell its own.
pub(super) async fn take_over(
    connection: &mut PgConnection,
    options: &StoreOptions,
    default_lease: Duration,
) -> Result<(), Cause> {
    let mut silent_since: HashMap<OlderRun, Instant> = HashMap::new();
    let mut next_report = Instant::now();
    loop {
        let asked = Instant::now();
        let Some(runs) = answer_within(options.call_timeout, read_older_runs(connection)).await?? else {
            return Ok(());
        };
        silent_since.retain(|run, _| runs.contains(run));
        let mut live = Vec::new();
        for run in &runs {
            let since = *silent_since.entry(run.clone()).or_insert_with(Instant::now);
            let lease = run.lease_ms.map_or(default_lease, |ms| Duration::from_millis(ms.unsigned_abs()));
            if asked < since + lease {
                live.push(run.node.as_str());
            }
        }
        if live.is_empty() {
            if let Err(error) = answer_within(LOCK_OUT_TIMEOUT, lock_out(connection, &runs)).await? {
                wait_for_locked_table("format", error).await?;
            }
            continue;
        }
        if asked >= next_report {
            tracing::warn!(
                nodes = live.join(", "),
                "waiting to upgrade the database to format {}, until the nodes of the older release stop renewing \
                 their leases in it",
                Form::NEWEST
            );
            next_report = asked + REPORT_EVERY;
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

/// None if the format is no longer an older one.
async fn read_older_runs(connection: &mut PgConnection) -> Result<Option<Vec<OlderRun>>, sqlx::Error> {
    if Form::of_schema(read_schema(connection).await?) >= Form::NEWEST {
        return Ok(None);
    }
    let rows =
        sqlx::query_as(include_str!("../../sql/postgres/older_nodes.sql")).fetch_all(connection).await?;
    Ok(Some(rows.into_iter().map(|(node, row, lease_ms)| OlderRun { node, row, lease_ms }).collect()))
}

/// Changes nothing unless the runs are still the silent ones.
async fn lock_out(connection: &mut PgConnection, silent: &[OlderRun]) -> Result<(), sqlx::Error> {
    let mut step = begin_step(connection).await?;
    let from = Form::of_schema(read_schema(&mut step).await?);
    if from >= Form::NEWEST {
        return step.rollback().await;
    }
    step.execute(STEP_LOCK_TIMEOUT).await?;
    // This waits for renewals and joins that are under way, and holds later ones back.
    step.execute("LOCK TABLE node IN EXCLUSIVE MODE").await?;
    // A dump locks every table, and would hold up the later steps when there is no way back.
    step.execute("LOCK TABLE earlybird_schema IN ACCESS EXCLUSIVE MODE").await?;
    if read_older_runs(&mut step).await?.as_deref() != Some(silent) {
        return step.rollback().await;
    }
    tracing::info!(step = "format", "migrating the database");
    for addition in POSTGRES_ADDITIONS.iter().filter(|(name, _)| NEEDED_ADDITIONS.contains(name)) {
        add_once(&mut step, addition).await?;
    }
    step.execute(include_str!("../../sql/postgres/lock_out_nodes.sql")).await?;
    raise_format(&mut step).await?;
    step.commit().await?;
    tracing::info!(
        "raised the database from format {from} to {}; older releases cannot open it",
        Form::NEWEST
    );
    Ok(())
}
