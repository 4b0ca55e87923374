//! The group commit on PostgreSQL: one statement in autocommit, one round trip.
//!
//! It writes every row or none, so a batch of which nothing was written needs no rollback; what was wrong with it is
//! asked afterwards, off the path that matters.

use std::collections::BTreeMap;

use sqlx::PgConnection;

use crate::base::columns as rows;
use crate::base::error::{AppendError, Cause};
use crate::base::ids::{Bucket, OrderId, Sequence};
use crate::coupons::rows::changes;
use crate::journal::plan::{Plan, head_conflict};

use super::columns::{bind_journal, bind_names, bind_orders, bind_performances, bind_references, bind_seats};
use super::errors::append_error;

pub(super) async fn append(connection: &mut PgConnection, plan: &Plan<'_>) -> Result<(), AppendError> {
    let statement = if plan.is_journal_only() {
        bind_journal(sqlx::query(include_str!("../../sql/postgres/append_journal.sql")), plan)
    } else {
        let statement = sqlx::query(include_str!("../../sql/postgres/append_with_orders.sql"));
        let statement = bind_orders(bind_seats(bind_journal(statement, plan), &plan.seats), &plan.orders);
        bind_performances(statement.bind(changes(&plan.coupons)), &plan.performances)
    };
    let mut statement = bind_names(statement, plan);
    if !plan.is_journal_only() {
        let (reservations, tickets): (Vec<i64>, Vec<i64>) = plan.reservations.iter().unzip();
        statement = bind_references(statement, &plan.orders).bind(reservations).bind(tickets);
    }
    // `execute` reads on until the server is ready again. That matters: the row count comes before the commit.
    let written = statement.execute(&mut *connection).await.map_err(append_error)?.rows_affected();
    if written == plan.rows.len() as u64 {
        return Ok(());
    }
    if written > 0 {
        let what = format!("{written} of {} rows were written", plan.rows.len());
        return Err(AppendError::Unknown { source: Cause::Database(sqlx::Error::Protocol(what)) });
    }
    // Nothing was written, also if the reason cannot be read.
    let refusal = why(connection, plan).await;
    Err(refusal.unwrap_or_else(|error| AppendError::Unavailable { source: Cause::Database(error) }))
}

/// Why a batch was refused. A stale epoch stays stale, so the answer for a fence is final.
async fn why(connection: &mut PgConnection, plan: &Plan<'_>) -> Result<AppendError, sqlx::Error> {
    let buckets = fenced_buckets(connection, plan).await?;
    if !buckets.is_empty() {
        return Ok(AppendError::Fenced { buckets });
    }
    let performances = plan.runs.iter().map(|run| run.performance.as_str()).collect();
    let heads = heads(connection, performances).await?;
    if let Some((run, head)) = plan.runs.iter().zip(heads).find(|(run, head)| run.predecessor() != *head) {
        return Ok(head_conflict(run, head));
    }
    let holders: Vec<Option<i64>> = sqlx::query_scalar(include_str!("../../sql/postgres/seat_holders.sql"))
        .bind(plan.seats.iter().map(|seat| seat.performance.as_str()).collect::<Vec<_>>())
        .bind(plan.seats.iter().map(|seat| seat.seat.0.cast_signed()).collect::<Vec<_>>())
        .fetch_all(connection)
        .await?;
    let holders = holders.into_iter().map(|holder| holder.map(|order| OrderId(order.cast_unsigned())));
    for (seat, holder) in plan.seats.iter().zip(holders) {
        if let Some(holder) = holder.filter(|holder| !seat.allows(*holder)) {
            return Ok(seat.conflict(holder));
        }
    }
    Ok(AppendError::Conflict { what: "something else was appended at the same time".to_owned() })
}

async fn fenced_buckets(connection: &mut PgConnection, plan: &Plan<'_>) -> Result<Vec<Bucket>, sqlx::Error> {
    let owners: Vec<(i32, i64)> = sqlx::query_as(include_str!("../../sql/postgres/owners.sql"))
        .bind(plan.claims.iter().map(|(bucket, _)| i32::from(bucket.number())).collect::<Vec<_>>())
        .bind(plan.writer.0.cast_signed())
        .fetch_all(connection)
        .await?;
    // A row that cannot be read counts as no owner, which fences.
    let owned: BTreeMap<_, _> = owners.into_iter().filter_map(|columns| rows::claim(columns).ok()).collect();
    Ok(plan.fenced(&owned))
}

/// The last sequence of each, in the order asked for.
pub(super) async fn heads(
    connection: &mut PgConnection,
    performances: Vec<&str>,
) -> Result<Vec<Sequence>, sqlx::Error> {
    let heads: Vec<i64> = sqlx::query_scalar(include_str!("../../sql/postgres/heads.sql"))
        .bind(performances)
        .fetch_all(connection)
        .await?;
    Ok(heads.into_iter().map(|head| Sequence(head.cast_unsigned())).collect())
}
