//! The fenced append to a room's log, for both databases. It is a single statement, as all writes of waiting rooms are.

use crate::base::columns::saturating;
use crate::base::error::{AppendError, Cause};
use crate::base::ids::{Bucket, Epoch, Incarnation, RoomLogId};
use crate::waiting_rooms::RoomBatch;
use crate::waiting_rooms::batches::{RoomBatchColumns, encode_buyers, is_repeat, read_batch};

/// Whether an append has written its batch, or found it stored by an earlier attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RoomAppend {
    Written,
    Repeated,
}

macro_rules! waiting_room_queries {
    ($connection:ty, $dialect:literal) => {
        use super::*;

        pub(crate) async fn fetch_batches(
            connection: &mut $connection,
            log: i64,
            after: i64,
            last: i64,
        ) -> Result<Vec<RoomBatchColumns>, sqlx::Error> {
            let query = sqlx::query_as(include_str!("../../sql/shared/room_batches.sql"));
            query.bind(log).bind(after).bind(last).fetch_all(connection).await
        }

        pub(crate) async fn append_room_batch(
            connection: &mut $connection,
            log: RoomLogId,
            (bucket, epoch, run): (Bucket, Epoch, Incarnation),
            batch: &RoomBatch,
            classify: fn(sqlx::Error) -> AppendError,
        ) -> Result<RoomAppend, AppendError> {
            let sequence = saturating(batch.sequence.0);
            let insert = sqlx::query(include_str!(concat!("../../sql/", $dialect, "/append_room_batch.sql")))
                .bind(i32::from(bucket.number()))
                .bind(saturating(epoch.0))
                .bind(saturating(run.0))
                .bind(saturating(log.0))
                .bind(sequence)
                .bind(encode_buyers(batch)?)
                .bind(&*batch.body);
            if insert.execute(&mut *connection).await.map_err(classify)?.rows_affected() == 1 {
                return Ok(RoomAppend::Written);
            }

            // Nothing was written. A repeat counts before the fence, because `Fenced` says that the batch is not stored.
            let unavailable = |error| AppendError::Unavailable { source: Cause::Database(error) };
            let owned = sqlx::query(include_str!(concat!("../../sql/", $dialect, "/lock_owner.sql")))
                .bind(i32::from(bucket.number()))
                .bind(saturating(epoch.0))
                .bind(saturating(run.0));
            let is_owner = !owned.fetch_all(&mut *connection).await.map_err(unavailable)?.is_empty();
            let stored = fetch_batches(connection, saturating(log.0), sequence - 1, sequence).await;
            let stored = stored.map_err(unavailable)?.pop();
            let is_taken = stored.is_some();
            let own = stored.filter(|columns| columns.1 == saturating(epoch.0));
            if own.is_some_and(|own| read_batch(log, own).is_ok_and(|own| is_repeat(&own, batch))) {
                return Ok(RoomAppend::Repeated);
            }
            if !is_owner {
                return Err(AppendError::Fenced { buckets: vec![bucket] });
            }
            let what = match is_taken {
                true => format!("room log {log} has another batch {sequence}"),
                false => format!("batch {sequence} leaves a gap in room log {log}, or the room is deleted"),
            };
            Err(AppendError::Conflict { what })
        }
    };
}

pub(crate) mod postgres {
    waiting_room_queries!(sqlx::PgConnection, "postgres");
}

pub(crate) mod sqlite {
    waiting_room_queries!(sqlx::SqliteConnection, "sqlite");
}
