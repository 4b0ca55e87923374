//! Ballots, their applications and their wins.

use async_trait::async_trait;
use sqlx::AssertSqlSafe;

use crate::ballots::{ApplicationRow, BallotRow, BallotStore, WinPlace, WinRow};
use crate::base::columns::{corrupt, page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};
use crate::base::json_rows::encode_rows;

const WINS: &str = include_str!("../../sql/shared/wins.sql");

type ApplicationColumns = (i64, Option<String>, i64, String);
type WinColumns = (String, i64, i64, i64, i64, String, Option<String>, i64);

fn narrow<T: TryFrom<i64>>(number: i64) -> Result<T, StoreError> {
    T::try_from(number).map_err(|_| corrupt("a row of a ballot", format_args!("has the number {number}")))
}

fn read_ballot(
    (id, version, is_open, due_at, body): (String, i64, i64, Option<i64>, Vec<u8>),
) -> Result<BallotRow, StoreError> {
    let due_at = due_at.map(|ms| unsigned(ms, &id).map(UnixMillis)).transpose()?;
    Ok(BallotRow { version: unsigned(version, &id)?, id, is_open: is_open == 1, due_at, body })
}

fn read_application(
    (receipt, buyer, seats, choices): ApplicationColumns,
) -> Result<ApplicationRow, StoreError> {
    let choices = serde_json::from_str(&choices)
        .map_err(|_| corrupt("an application", format_args!("has the choices {choices}")))?;
    Ok(ApplicationRow {
        receipt: narrow(receipt)?,
        buyer: buyer.map(Into::into),
        seats: narrow(seats)?,
        choices,
    })
}

fn read_win(
    (ballot, round, position, receipt, option, performance, buyer, seats): WinColumns,
) -> Result<WinRow, StoreError> {
    let (place, buyer) = ((ballot, narrow(round)?, narrow(position)?), buyer.map(Into::into));
    Ok(WinRow {
        place,
        receipt: narrow(receipt)?,
        option: narrow(option)?,
        performance,
        buyer,
        seats: narrow(seats)?,
    })
}

with_own_statements!(
    #[async_trait]
    impl BallotStore for SqlStore {
        async fn put_ballot(&self, ballot: &BallotRow) -> Result<bool, StoreError> {
            let sql = match ballot.version {
                1 => {
                    "INSERT INTO ballot (ballot_id, version, is_open, due_at_ms, body) VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING"
                }
                _ => {
                    "UPDATE ballot SET version = $2, is_open = $3, due_at_ms = $4, body = $5 WHERE ballot_id = $1 AND version = $2 - 1"
                }
            };
            let query = sqlx::query(sql)
                .bind(&ballot.id)
                .bind(saturating(ballot.version))
                .bind(i64::from(ballot.is_open))
                .bind(ballot.due_at.map(|at| saturating(at.0)))
                .bind(&ballot.body);
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }

        async fn ballots(
            &self,
            first: &str,
            due_by: Option<UnixMillis>,
            limit: usize,
        ) -> Result<Vec<BallotRow>, StoreError> {
            let condition = if due_by.is_some() { "due_at_ms <= $2" } else { "$2 = 0" };
            let sql = format!(
                "SELECT ballot_id, version, is_open, due_at_ms, body FROM ballot WHERE ballot_id >= $1 AND {condition} ORDER BY ballot_id LIMIT $3"
            );
            let query = sqlx::query_as(AssertSqlSafe(sql))
                .bind(first)
                .bind(due_by.map_or(0, |at| saturating(at.0)))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_ballot).collect()
        }

        async fn put_applications(
            &self,
            ballot: &str,
            applications: &[ApplicationRow],
        ) -> Result<Vec<(BuyerId, u64)>, StoreError> {
            let rows = applications.iter().map(|row| {
                (row.receipt, row.buyer.as_ref().map(BuyerId::as_str), row.seats, encode_rows(&row.choices))
            });
            let sql = with_rows(include_str!("../../sql/shared/put_applications.sql"));
            let query = sqlx::query_as(AssertSqlSafe(sql)).bind(encode_rows(rows)).bind(ballot);
            let read = |(receipt, buyer): (i64, String)| Ok((buyer.into(), narrow(receipt)?));
            run!(self.workers, query.fetch_all)?.into_iter().map(read).collect()
        }

        async fn applications(
            &self,
            ballot: &str,
            after: u64,
            limit: usize,
        ) -> Result<Vec<ApplicationRow>, StoreError> {
            let sql = "SELECT receipt, buyer_id, seats, choices FROM ballot_application WHERE ballot_id = $1 AND receipt > $2 ORDER BY receipt LIMIT $3";
            let query = sqlx::query_as(sql).bind(ballot).bind(saturating(after)).bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_application).collect()
        }

        async fn applications_of(
            &self,
            buyer: &BuyerId,
            first: &str,
            limit: usize,
        ) -> Result<Vec<(String, ApplicationRow)>, StoreError> {
            let sql = "SELECT ballot_id, receipt, seats, choices FROM ballot_application WHERE buyer_id = $1 AND ballot_id >= $2 ORDER BY ballot_id LIMIT $3";
            let query = sqlx::query_as(sql).bind(buyer.as_str()).bind(first).bind(page_limit(limit));
            let read = |(ballot, receipt, seats, choices)| {
                Ok((ballot, read_application((receipt, Some(buyer.to_string()), seats, choices))?))
            };
            run!(self.readers, query.fetch_all)?.into_iter().map(read).collect()
        }

        async fn put_wins(&self, wins: &[WinRow]) -> Result<(), StoreError> {
            let rows = wins.iter().map(|win| {
                (&win.place.0, win.place.1, win.place.2, win.receipt, win.option, &win.performance)
            });
            let sql = with_rows(include_str!("../../sql/shared/put_wins.sql"));
            let query = sqlx::query(AssertSqlSafe(sql)).bind(encode_rows(rows));
            run!(self.workers, query.execute).map(drop)
        }

        async fn wins(
            &self,
            performance: Option<&str>,
            (ballot, round, position): &WinPlace,
            limit: usize,
        ) -> Result<Vec<WinRow>, StoreError> {
            // Two statements, so that each has the plan of its own index.
            let condition = if performance.is_some() { "win.performance_id = $1" } else { "$1 = ''" };
            let place = "win.ballot_id, win.round, win.place";
            let sql =
                format!("{WINS} WHERE {condition} AND ({place}) > ($2, $3, $4) ORDER BY {place} LIMIT $5");
            let query = sqlx::query_as(AssertSqlSafe(sql))
                .bind(performance.unwrap_or_default())
                .bind(ballot)
                .bind(i64::from(*round))
                .bind(i64::from(*position))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_win).collect()
        }

        async fn wins_of(&self, ballot: &str, first: u64, last: u64) -> Result<Vec<WinRow>, StoreError> {
            let sql = format!(
                "{WINS} WHERE win.ballot_id = $1 AND win.receipt BETWEEN $2 AND $3 ORDER BY win.receipt, win.round"
            );
            let query = sqlx::query_as(AssertSqlSafe(sql))
                .bind(ballot)
                .bind(saturating(first))
                .bind(saturating(last));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_win).collect()
        }
    }
);
