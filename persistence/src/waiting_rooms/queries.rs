//! Waiting rooms: statements and rows, for both databases.
//!
//! Every write is a single statement. In a transaction, a node that freezes would keep its lock on the bucket's owner, and delay the
//! takeover.

use crate::base::columns::{corrupt, page_limit, saturating, store_error, unsigned};
use crate::base::error::{AppendError, Cause, StoreError};
use crate::base::ids::{
    Bucket, BuyerId, Epoch, Incarnation, PerformanceId, RoomLogId, Sequence, UnixMillis, WaitingRoomId,
};
use crate::waiting_rooms::batches::{
    RoomBatchColumns, blank_buyer, encode_buyers, is_repeat, read_batch, read_page,
};
use crate::waiting_rooms::{
    NewWaitingRoom, ROOM_PERFORMANCES_MAX, RoomBatch, RoomJoinOutcome, RoomLogCursor, RoomUpdateOutcome,
    WaitingRoomRow,
};

/// Id, log, organiser, settings, version, performances and the time of creation.
type WaitingRoomColumns = (String, i64, String, Vec<u8>, i64, String, i64);

fn read_room(columns: WaitingRoomColumns) -> Result<WaitingRoomRow, StoreError> {
    let (id, log, organiser, settings, version, performances, created_at) = columns;
    let performances: Vec<String> = serde_json::from_str(&performances)
        .map_err(|_| corrupt("waiting_room", format_args!("{id} has damaged performances")))?;
    Ok(WaitingRoomRow {
        log: RoomLogId(unsigned(log, &id)?),
        organiser: organiser.into(),
        settings: settings.into(),
        version: unsigned(version, &id)?,
        performances: performances.into_iter().map(Into::into).collect(),
        created_at: UnixMillis(unsigned(created_at, &id)?),
        id: id.into(),
    })
}

/// Whether an append has written its batch, or found it stored by an earlier attempt.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RoomAppend {
    Written,
    Repeated,
}

macro_rules! waiting_room_queries {
    ($connection:ty, $dialect:literal) => {
        use super::*;

        pub(crate) async fn create_waiting_room(
            connection: &mut $connection,
            new: &NewWaitingRoom,
        ) -> Result<WaitingRoomRow, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/create_waiting_room.sql"))
                .bind(new.id.as_str())
                .bind(&*new.organiser)
                .bind(&*new.settings)
                .bind(saturating(new.created_at.0));
            read_room(query.fetch_one(connection).await.map_err(store_error)?)
        }

        pub(crate) async fn waiting_room(
            connection: &mut $connection,
            id: &WaitingRoomId,
        ) -> Result<Option<WaitingRoomRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/waiting_room.sql")).bind(id.as_str());
            query.fetch_optional(connection).await.map_err(store_error)?.map(read_room).transpose()
        }

        pub(crate) async fn list_waiting_rooms(
            connection: &mut $connection,
            organiser: Option<&str>,
            after: Option<&WaitingRoomId>,
            limit: usize,
        ) -> Result<Vec<WaitingRoomRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/list_waiting_rooms.sql"))
                .bind(organiser)
                .bind(after.map_or("", WaitingRoomId::as_str))
                .bind(page_limit(limit));
            query.fetch_all(connection).await.map_err(store_error)?.into_iter().map(read_room).collect()
        }

        pub(crate) async fn update_waiting_room(
            connection: &mut $connection,
            log: RoomLogId,
            version: u64,
            settings: &[u8],
        ) -> Result<RoomUpdateOutcome, StoreError> {
            let update = sqlx::query_as(include_str!("../../sql/shared/update_waiting_room.sql"))
                .bind(saturating(log.0))
                .bind(saturating(version))
                .bind(settings);
            if let Some(room) = update.fetch_optional(&mut *connection).await.map_err(store_error)? {
                return read_room(room).map(RoomUpdateOutcome::Updated);
            }
            let query = sqlx::query_as(include_str!("../../sql/shared/waiting_room_of_log.sql"));
            let room = query.bind(saturating(log.0)).fetch_optional(connection).await.map_err(store_error)?;
            Ok(room
                .map(read_room)
                .transpose()?
                .map_or(RoomUpdateOutcome::NotFound, RoomUpdateOutcome::Outdated))
        }

        pub(crate) async fn join_waiting_room(
            connection: &mut $connection,
            id: &WaitingRoomId,
            performance: &PerformanceId,
            organiser: &str,
        ) -> Result<RoomJoinOutcome, StoreError> {
            // A round fails only if another performance has joined meanwhile, so the room's limit ends the loop.
            loop {
                let query =
                    sqlx::query_as(include_str!("../../sql/shared/waiting_room.sql")).bind(id.as_str());
                let found: Option<WaitingRoomColumns> =
                    query.fetch_optional(&mut *connection).await.map_err(store_error)?;
                let Some(columns) = found else { return Ok(RoomJoinOutcome::NotFound) };
                let listed = columns.5.clone();
                let room = read_room(columns)?;
                if &*room.organiser != organiser {
                    return Ok(RoomJoinOutcome::OtherOrganiser);
                }
                if room.performances.contains(performance) {
                    return Ok(RoomJoinOutcome::Joined);
                }
                if room.performances.len() >= ROOM_PERFORMANCES_MAX {
                    return Ok(RoomJoinOutcome::Full);
                }
                let joined: Vec<&str> =
                    room.performances.iter().chain([performance]).map(PerformanceId::as_str).collect();
                let join = sqlx::query(include_str!("../../sql/shared/join_waiting_room.sql"))
                    .bind(saturating(room.log.0))
                    .bind(listed)
                    .bind(serde_json::to_string(&joined).expect("JSON has lists of texts"));
                if join.execute(&mut *connection).await.map_err(store_error)?.rows_affected() == 1 {
                    return Ok(RoomJoinOutcome::Joined);
                }
            }
        }

        pub(crate) async fn delete_waiting_room(
            connection: &mut $connection,
            log: RoomLogId,
        ) -> Result<(), StoreError> {
            let delete = sqlx::query(include_str!("../../sql/shared/delete_waiting_room.sql"));
            delete.bind(saturating(log.0)).execute(connection).await.map_err(store_error).map(drop)
        }

        /// The last batch of the page that follows `after`. `None` at the end of the log.
        async fn find_page_end(
            connection: &mut $connection,
            log: i64,
            after: i64,
        ) -> Result<Option<i64>, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/room_log_page_end.sql"));
            query.bind(log).bind(after).fetch_one(connection).await.map_err(store_error)
        }

        async fn fetch_batches(
            connection: &mut $connection,
            log: i64,
            after: i64,
            last: i64,
        ) -> Result<Vec<RoomBatchColumns>, sqlx::Error> {
            let query = sqlx::query_as(include_str!("../../sql/shared/room_batches.sql"));
            query.bind(log).bind(after).bind(last).fetch_all(connection).await
        }

        async fn fetch_page(
            connection: &mut $connection,
            log: RoomLogId,
            after: Sequence,
        ) -> Result<Vec<RoomBatchColumns>, StoreError> {
            let (log, after) = (saturating(log.0), saturating(after.0));
            let Some(last) = find_page_end(connection, log, after).await? else { return Ok(Vec::new()) };
            fetch_batches(connection, log, after, last).await.map_err(store_error)
        }

        pub(crate) async fn prune_room_logs(connection: &mut $connection) -> Result<bool, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/deleted_room_log.sql"));
            let deleted: Option<i64> = query.fetch_one(&mut *connection).await.map_err(store_error)?;
            let Some(log) = deleted else { return Ok(false) };
            let delete = match find_page_end(connection, log, 0).await? {
                Some(last) => {
                    sqlx::query(include_str!("../../sql/shared/delete_room_batches.sql")).bind(log).bind(last)
                }
                None => sqlx::query(include_str!("../../sql/shared/delete_room_log.sql")).bind(log),
            };
            delete.execute(connection).await.map_err(store_error)?;
            Ok(true)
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

        pub(crate) async fn room_batches(
            connection: &mut $connection,
            log: RoomLogId,
            after: Sequence,
        ) -> Result<Vec<RoomBatch>, StoreError> {
            read_page(log, after, fetch_page(connection, log, after).await?)
        }

        pub(crate) async fn erase_in_room_logs(
            connection: &mut $connection,
            buyer: &BuyerId,
            after: RoomLogCursor,
        ) -> Result<Option<RoomLogCursor>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/next_room_batch.sql"))
                .bind(saturating(after.log.0))
                .bind(saturating(after.sequence.0));
            let next: Option<(i64, i64)> =
                query.fetch_optional(&mut *connection).await.map_err(store_error)?;
            let Some((log, first)) = next else { return Ok(None) };
            let log = RoomLogId(unsigned(log, "waiting_room_batch")?);
            let mut sequence = Sequence(unsigned(first - 1, "waiting_room_batch")?);
            for columns in fetch_page(connection, log, sequence).await? {
                if let Some(blanked) = blank_buyer(log, &columns, buyer)? {
                    let put = sqlx::query(include_str!("../../sql/shared/put_buyers_of_room_batch.sql"))
                        .bind(saturating(log.0))
                        .bind(columns.0)
                        .bind(columns.2)
                        .bind(blanked);
                    if put.execute(&mut *connection).await.map_err(store_error)?.rows_affected() == 0 {
                        // Another erasure has changed the batch. The next call reads it again.
                        break;
                    }
                }
                sequence = Sequence(unsigned(columns.0, "waiting_room_batch")?);
            }
            Ok(Some(RoomLogCursor { log, sequence }))
        }
    };
}

pub(crate) mod postgres {
    waiting_room_queries!(sqlx::PgConnection, "postgres");
}

pub(crate) mod sqlite {
    waiting_room_queries!(sqlx::SqliteConnection, "sqlite");
}
