//! Waiting rooms.
//!
//! Every write is a single statement. In a transaction, a node that freezes would keep its lock on the bucket's owner, and delay the
//! takeover.

use async_trait::async_trait;

use crate::base::columns::{corrupt, page_limit, saturating, unsigned};
use crate::base::error::{AppendError, StoreError};
use crate::base::ids::{
    Bucket, BuyerId, Epoch, Incarnation, PerformanceId, RoomLogId, Sequence, UnixMillis, WaitingRoomId,
};
use crate::waiting_rooms::batches::{RoomBatchColumns, blank_buyer, read_page};
use crate::waiting_rooms::{
    NewWaitingRoom, RoomBatch, RoomJoinOutcome, RoomLogCursor, RoomUpdateOutcome, WaitingRoomRow,
    WaitingRoomStore,
};
use crate::waiting_rooms::{ROOM_PERFORMANCES_MAX, queries};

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

for_both_stores!(
    #[async_trait]
    impl WaitingRoomStore for SqlStore {
        async fn create_waiting_room(&self, new: &NewWaitingRoom) -> Result<WaitingRoomRow, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/create_waiting_room.sql"))
                .bind(new.id.as_str())
                .bind(&*new.organiser)
                .bind(&*new.settings)
                .bind(saturating(new.created_at.0));
            read_room(run!(self.workers, query.fetch_one)?)
        }

        async fn waiting_room(&self, id: &WaitingRoomId) -> Result<Option<WaitingRoomRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/waiting_room.sql")).bind(id.as_str());
            run!(self.readers, query.fetch_optional)?.map(read_room).transpose()
        }

        async fn list_waiting_rooms(
            &self,
            organiser: Option<&str>,
            after: Option<&WaitingRoomId>,
            limit: usize,
        ) -> Result<Vec<WaitingRoomRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/list_waiting_rooms.sql"))
                .bind(organiser)
                .bind(after.map_or("", WaitingRoomId::as_str))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_room).collect()
        }

        async fn update_waiting_room(
            &self,
            log: RoomLogId,
            version: u64,
            settings: &[u8],
        ) -> Result<RoomUpdateOutcome, StoreError> {
            on!(self.workers, |connection| async {
                let update = sqlx::query_as(include_str!("../../sql/shared/update_waiting_room.sql"))
                    .bind(saturating(log.0))
                    .bind(saturating(version))
                    .bind(settings);
                if let Some(room) = update.fetch_optional(&mut *connection).await? {
                    return read_room(room).map(RoomUpdateOutcome::Updated);
                }
                let query = sqlx::query_as(include_str!("../../sql/shared/waiting_room_of_log.sql"));
                let room = query.bind(saturating(log.0)).fetch_optional(connection).await?;
                Ok(room
                    .map(read_room)
                    .transpose()?
                    .map_or(RoomUpdateOutcome::NotFound, RoomUpdateOutcome::Outdated))
            })
        }

        async fn join_waiting_room(
            &self,
            id: &WaitingRoomId,
            performance: &PerformanceId,
            organiser: &str,
        ) -> Result<RoomJoinOutcome, StoreError> {
            on!(self.workers, |connection| async {
                // A round fails only if another performance has joined meanwhile, so the room's limit ends the loop.
                loop {
                    let query =
                        sqlx::query_as(include_str!("../../sql/shared/waiting_room.sql")).bind(id.as_str());
                    let found: Option<WaitingRoomColumns> = query.fetch_optional(&mut *connection).await?;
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
                    if join.execute(&mut *connection).await?.rows_affected() == 1 {
                        return Ok(RoomJoinOutcome::Joined);
                    }
                }
            })
        }

        async fn delete_waiting_room(&self, log: RoomLogId) -> Result<(), StoreError> {
            let delete =
                sqlx::query(include_str!("../../sql/shared/delete_waiting_room.sql")).bind(saturating(log.0));
            run!(self.workers, delete.execute).map(drop)
        }

        async fn prune_room_logs(&self) -> Result<bool, StoreError> {
            on!(self.workers, |connection| async {
                let query = sqlx::query_scalar(include_str!("../../sql/shared/deleted_room_log.sql"));
                let deleted: Option<i64> = query.fetch_one(&mut *connection).await?;
                let Some(log) = deleted else { return Ok(false) };
                let delete = match find_page_end(connection, log, 0).await? {
                    Some(last) => sqlx::query(include_str!("../../sql/shared/delete_room_batches.sql"))
                        .bind(log)
                        .bind(last),
                    None => sqlx::query(include_str!("../../sql/shared/delete_room_log.sql")).bind(log),
                };
                delete.execute(connection).await?;
                Ok(true)
            })
        }

        async fn append_room_batch(
            &self,
            log: RoomLogId,
            owner: (Bucket, Epoch, Incarnation),
            batch: &RoomBatch,
        ) -> Result<(), AppendError> {
            self.write_room_batch(log, owner, batch).await
        }

        async fn room_batches(&self, log: RoomLogId, after: Sequence) -> Result<Vec<RoomBatch>, StoreError> {
            // An append whose answer was lost must not be committed behind the end that the reader sees.
            self.end_lost().await?;
            on!(self.readers, |connection| async {
                read_page(log, after, fetch_page(connection, log, after).await?)
            })
        }

        async fn erase_in_room_logs(
            &self,
            buyer: &BuyerId,
            after: RoomLogCursor,
        ) -> Result<Option<RoomLogCursor>, StoreError> {
            on!(self.workers, |connection| async {
                let query = sqlx::query_as(include_str!("../../sql/shared/next_room_batch.sql"))
                    .bind(saturating(after.log.0))
                    .bind(saturating(after.sequence.0));
                let next: Option<(i64, i64)> = query.fetch_optional(&mut *connection).await?;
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
                        if put.execute(&mut *connection).await?.rows_affected() == 0 {
                            // Another erasure has changed the batch. The next call reads it again.
                            break;
                        }
                    }
                    sequence = Sequence(unsigned(columns.0, "waiting_room_batch")?);
                }
                Ok(Some(RoomLogCursor { log, sequence }))
            })
        }
    }

    /// The last batch of the page that follows `after`. `None` at the end of the log.
    async fn find_page_end(
        connection: &mut SqlConnection,
        log: i64,
        after: i64,
    ) -> Result<Option<i64>, StoreError> {
        let query = sqlx::query_scalar(include_str!("../../sql/shared/room_log_page_end.sql"));
        query.bind(log).bind(after).fetch_one(connection).await.map_err(StoreError::from)
    }

    async fn fetch_page(
        connection: &mut SqlConnection,
        log: RoomLogId,
        after: Sequence,
    ) -> Result<Vec<RoomBatchColumns>, StoreError> {
        let (log, after) = (saturating(log.0), saturating(after.0));
        let Some(last) = find_page_end(connection, log, after).await? else { return Ok(Vec::new()) };
        queries::fetch_batches(connection, log, after, last).await.map_err(StoreError::from)
    }
);
