//! The group commit on SQLite.
//!
//! ```text
//! BEGIN ─► owners match? ─► heads match? ─► rows ─► seats, orders, coupons, codes, performances ─► COMMIT
//! ```
//!
//! The checks are statements of their own, and still no check before the write: the file is locked for this process and
//! this connection is its only one, so nothing comes between a check and the rows.

use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;

use serde_json::{Value, json};
use sqlx::{Connection, SqliteConnection};

use crate::base::error::AppendError;
use crate::base::ids::{Bucket, Epoch, Incarnation, OrderId, PerformanceId, Seat, Sequence};
use crate::catalog::PerformanceChangesRow;
use crate::coupons::rows::changes;
use crate::journal::coupon_changes::CouponPlan;
use crate::journal::plan::{Plan, head_conflict};
use crate::journal::plan_seats::SeatPlan;
use crate::journal::rows::{RowPlan, continue_chain};
use crate::orders::OrderRow;

use super::commits::next_commit;
use super::errors::{at_commit, before_commit};

/// The chain of the last row of each performance that has one.
type Chains<'a> = HashMap<&'a PerformanceId, Vec<u8>>;

/// Rows per INSERT, largest first. Few sizes, so that every statement stays prepared.
const ROWS_PER_INSERT: [usize; 4] = [128, 32, 8, 1];

static INSERTS: LazyLock<HashMap<usize, String>> = LazyLock::new(|| {
    inserts(include_str!("../../sql/sqlite/append_journal.sql"), "(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")
});

static INSERTS_OF_NAMES: LazyLock<HashMap<usize, String>> =
    LazyLock::new(|| inserts(include_str!("../../sql/sqlite/append_names.sql"), "(?, ?, ?)"));

/// The statement for each number of rows.
fn inserts(start: &str, row: &str) -> HashMap<usize, String> {
    let insert = |rows: usize| (rows, format!("{} {}", start.trim_end(), vec![row; rows].join(", ")));
    ROWS_PER_INSERT.into_iter().map(insert).collect()
}

pub(super) async fn append(connection: &mut SqliteConnection, plan: &Plan<'_>) -> Result<(), AppendError> {
    let mut transaction = connection.begin().await.map_err(before_commit)?;
    check_owners(&mut transaction, plan).await?;
    let chains = check_heads(&mut transaction, plan).await?;
    let commit = next_commit(&mut transaction).await.map_err(before_commit)?;
    insert_journal(&mut transaction, &plan.rows, &chains, commit).await.map_err(before_commit)?;
    if !plan.is_journal_only() {
        change_seats(&mut transaction, &plan.seats).await?;
        put_orders(&mut transaction, &plan.orders).await.map_err(before_commit)?;
        change_coupons(&mut transaction, &plan.coupons).await.map_err(before_commit)?;
        change_reservations(&mut transaction, &plan.reservations).await.map_err(before_commit)?;
        put_performance_changes(&mut transaction, &plan.performances).await.map_err(before_commit)?;
    }
    transaction.commit().await.map_err(at_commit)
}

/// The epochs of these buckets, as far as this run of a node owns them.
pub(super) async fn owners(
    connection: &mut SqliteConnection,
    buckets: impl Iterator<Item = Bucket>,
    run: Incarnation,
) -> Result<BTreeMap<Bucket, Epoch>, sqlx::Error> {
    let asked: Vec<u16> = buckets.map(Bucket::number).collect();
    let rows: Vec<(i32, i64)> = sqlx::query_as(include_str!("../../sql/sqlite/owners.sql"))
        .bind(serde_json::Value::from(asked).to_string())
        .bind(run.0.cast_signed())
        .fetch_all(connection)
        .await?;
    let owned = rows.into_iter().filter_map(|(bucket, epoch)| {
        Some((Bucket::new(u16::try_from(bucket).ok()?)?, Epoch(u64::try_from(epoch).ok()?)))
    });
    Ok(owned.collect())
}

/// The last sequence of each, and the chain of the last row, in the order asked for.
pub(super) async fn heads(
    connection: &mut SqliteConnection,
    performances: Vec<&str>,
) -> Result<Vec<(Sequence, Option<Vec<u8>>)>, sqlx::Error> {
    let heads: Vec<(i64, Option<Vec<u8>>)> = sqlx::query_as(include_str!("../../sql/sqlite/heads.sql"))
        .bind(serde_json::Value::from(performances).to_string())
        .fetch_all(connection)
        .await?;
    Ok(heads.into_iter().map(|(head, chain)| (Sequence(head.cast_unsigned()), chain)).collect())
}

async fn check_owners(connection: &mut SqliteConnection, plan: &Plan<'_>) -> Result<(), AppendError> {
    let claimed = plan.claims.iter().map(|(bucket, _)| *bucket);
    let owned = owners(connection, claimed, plan.writer).await.map_err(before_commit)?;
    let buckets = plan.fenced(&owned);
    if buckets.is_empty() { Ok(()) } else { Err(AppendError::Fenced { buckets }) }
}

/// Returns the chains that the batch continues.
async fn check_heads<'a>(
    connection: &mut SqliteConnection,
    plan: &Plan<'a>,
) -> Result<Chains<'a>, AppendError> {
    let performances = plan.runs.iter().map(|run| run.performance.as_str()).collect();
    let heads = heads(connection, performances).await.map_err(before_commit)?;
    let mut chains = Chains::new();
    for (run, (head, chain)) in plan.runs.iter().zip(heads) {
        if run.predecessor() != head {
            return Err(head_conflict(run, head));
        }
        chains.extend(chain.map(|chain| (run.performance, chain)));
    }
    Ok(chains)
}

async fn insert_journal(
    connection: &mut SqliteConnection,
    rows: &[RowPlan<'_>],
    chains: &Chains<'_>,
    commit: i64,
) -> Result<(), sqlx::Error> {
    let mut left = rows;
    for size in ROWS_PER_INSERT {
        while left.len() >= size {
            let (rows, rest) = left.split_at(size);
            insert_rows(connection, rows, chains, commit).await?;
            left = rest;
        }
    }
    let named: Vec<_> = rows.iter().filter(|row| row.kept_names.is_some()).collect();
    let mut left = &named[..];
    for size in ROWS_PER_INSERT {
        while left.len() >= size {
            let (rows, rest) = left.split_at(size);
            insert_names(connection, rows).await?;
            left = rest;
        }
    }
    Ok(())
}

async fn insert_names(connection: &mut SqliteConnection, rows: &[&RowPlan<'_>]) -> Result<(), sqlx::Error> {
    let mut query = sqlx::query(INSERTS_OF_NAMES[&rows.len()].as_str());
    for row in rows {
        query = query
            .bind(row.performance.as_str())
            .bind(row.first.0.cast_signed())
            .bind(row.kept_names.as_deref());
    }
    query.execute(connection).await?;
    Ok(())
}

async fn insert_rows(
    connection: &mut SqliteConnection,
    rows: &[RowPlan<'_>],
    chains: &Chains<'_>,
    commit: i64,
) -> Result<(), sqlx::Error> {
    let mut query = sqlx::query(INSERTS[&rows.len()].as_str());
    for row in rows {
        let before = chains.get(row.performance).map(Vec::as_slice);
        let chain = continue_chain(before, &row.checksum);
        query = query
            .bind(row.performance.as_str())
            .bind(row.first.0.cast_signed())
            .bind(row.epoch.0.cast_signed())
            .bind(row.at.0.cast_signed())
            .bind("")
            .bind(&*row.body)
            .bind(row.entries.cast_signed())
            .bind(row.checksum.as_bytes())
            .bind(chain.into_bytes())
            .bind(commit)
            .bind(commit);
    }
    query.execute(connection).await?;
    Ok(())
}

/// Writes what the batch does to seats. A statement for all of them: one for each would cost a thread switch each.
async fn change_seats(connection: &mut SqliteConnection, plans: &[SeatPlan<'_>]) -> Result<(), AppendError> {
    let asked: Value = plans.iter().map(|plan| json!([plan.performance.as_str(), plan.seat.0])).collect();
    let holders: Vec<Option<i64>> = sqlx::query_scalar(include_str!("../../sql/sqlite/seat_holders.sql"))
        .bind(asked.to_string())
        .fetch_all(&mut *connection)
        .await
        .map_err(before_commit)?;
    let (mut taken, mut freed) = (Vec::new(), Vec::new());
    for (plan, holder) in plans.iter().zip(holders) {
        let holder = holder.map(|order| OrderId(order.cast_unsigned()));
        if let Some(holder) = holder.filter(|holder| !plan.allows(*holder)) {
            return Err(plan.conflict(holder));
        }
        let (performance, seat) = (plan.performance.as_str(), plan.seat.0);
        match plan.owner {
            Some(owner) => taken.push(json!([performance, seat, owner.0])),
            // Another order's seat stays its own: freeing what one does not have changes nothing.
            None if holder.is_some_and(|holder| plan.replaces.contains(&holder)) => {
                freed.push(json!([performance, seat]));
            }
            None => {}
        }
    }
    let freeing = (include_str!("../../sql/sqlite/free_seats.sql"), freed);
    let taking = (include_str!("../../sql/sqlite/take_seats.sql"), taken);
    for (statement, rows) in [freeing, taking] {
        write_rows(connection, statement, rows).await.map_err(before_commit)?;
    }
    Ok(())
}

async fn put_orders(connection: &mut SqliteConnection, orders: &[&OrderRow]) -> Result<(), sqlx::Error> {
    let rows = orders.iter().map(|row| {
        json!([
            row.performance.as_str(),
            row.order.0,
            row.buyer.as_str(),
            row.state,
            row.amount_minor,
            row.refunded_minor,
            row.currency,
            seats_json(&row.seats),
            row.payment_key,
            row.created_at.0,
            row.updated_at.0,
            row.sequence.0,
            row.hold.0,
            seats_json(&row.seats_left),
            row.decline_reason,
            row.details.to_json(),
            row.reference,
        ])
    });
    write_rows(connection, include_str!("../../sql/sqlite/put_orders.sql"), rows.collect()).await
}

async fn change_coupons(
    connection: &mut SqliteConnection,
    plans: &[CouponPlan<'_>],
) -> Result<(), sqlx::Error> {
    if !plans.is_empty() {
        let statement = sqlx::query(include_str!("../../sql/sqlite/change_coupons.sql"));
        statement.bind(changes(plans)).execute(connection).await?;
    }
    Ok(())
}

async fn change_reservations(
    connection: &mut SqliteConnection,
    reservations: &BTreeMap<i64, i64>,
) -> Result<(), sqlx::Error> {
    let (mut confirmed, mut ended) = (Vec::new(), Vec::new());
    for (id, tickets) in reservations {
        match tickets {
            0 => ended.push(json!(id)),
            _ => confirmed.push(json!([id, tickets])),
        }
    }
    write_rows(connection, include_str!("../../sql/sqlite/confirm_code_reservations.sql"), confirmed).await?;
    write_rows(connection, include_str!("../../sql/sqlite/end_code_reservations.sql"), ended).await
}

/// A statement for each: there is hardly ever more than one.
async fn put_performance_changes(
    connection: &mut SqliteConnection,
    performances: &[&PerformanceChangesRow],
) -> Result<(), sqlx::Error> {
    for row in performances {
        sqlx::query(include_str!("../../sql/sqlite/put_performance_changes.sql"))
            .bind(row.performance.as_str())
            .bind(&row.body[..])
            .execute(&mut *connection)
            .await?;
    }
    Ok(())
}

/// Runs a statement on rows that it takes as one JSON array; on none, not at all.
async fn write_rows(
    connection: &mut SqliteConnection,
    statement: &'static str,
    rows: Vec<Value>,
) -> Result<(), sqlx::Error> {
    if !rows.is_empty() {
        sqlx::query(statement).bind(Value::from(rows).to_string()).execute(connection).await?;
    }
    Ok(())
}

fn seats_json(seats: &[Seat]) -> String {
    serde_json::Value::from(seats.iter().map(|seat| seat.0).collect::<Vec<u32>>()).to_string()
}
