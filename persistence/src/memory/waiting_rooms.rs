//! Waiting rooms and their logs.

use std::collections::BTreeMap;

use async_trait::async_trait;
use bytes::Bytes;

use crate::base::columns::corrupt;
use crate::base::error::{AppendError, StoreError};
use crate::base::ids::{
    Bucket, BuyerId, Epoch, Incarnation, PerformanceId, RoomLogId, Sequence, WaitingRoomId,
};
use crate::waiting_rooms::batches::{encode_buyers, is_repeat};
use crate::waiting_rooms::{
    NewWaitingRoom, ROOM_PERFORMANCES_MAX, RoomBatch, RoomJoinOutcome, RoomLogCursor, RoomUpdateOutcome,
    WaitingRoomRow, WaitingRoomStore,
};

use super::MemoryStore;
use super::pages::{rows_after, take_page};

/// The limits of a page of a log, as in `room_log_page_end.sql`.
const PAGE_BATCHES_MAX: usize = 1_000;
const PAGE_BYTES: usize = 1 << 20;

#[derive(Clone, Default)]
pub(super) struct RoomTables {
    rooms: BTreeMap<WaitingRoomId, WaitingRoomRow>,
    /// Also those of deleted rooms, until they are pruned.
    logs: BTreeMap<RoomLogId, RoomLog>,
    last_log: RoomLogId,
}

type RoomLog = BTreeMap<Sequence, StoredRoomBatch>;

#[derive(Clone)]
struct StoredRoomBatch {
    epoch: Epoch,
    batch: RoomBatch,
    bytes: usize,
}

/// The batches of the page that follows `after`.
fn read_log_page(log: &RoomLog, after: Sequence) -> impl Iterator<Item = &RoomBatch> {
    let page = log.range(after.next()..).take(PAGE_BATCHES_MAX);
    page.scan(0, |bytes, (_, stored)| {
        let has_room = *bytes < PAGE_BYTES;
        *bytes += stored.bytes;
        has_room.then_some(&stored.batch)
    })
}

impl RoomTables {
    fn has_room_with(&self, log: RoomLogId) -> bool {
        self.rooms.values().any(|room| room.log == log)
    }

    fn append(
        &mut self,
        log: RoomLogId,
        (bucket, epoch): (Bucket, Epoch),
        is_owner: bool,
        batch: RoomBatch,
    ) -> Result<(), AppendError> {
        let (sequence, bytes) = (batch.sequence, encode_buyers(&batch)?.len() + batch.body.len());
        let find = |sequence| self.logs.get(&log)?.get(&sequence);
        let stored = find(sequence);
        // A repeat counts before the fence, because `Fenced` says that the batch is not stored.
        if stored.is_some_and(|stored| stored.epoch == epoch && is_repeat(&stored.batch, &batch)) {
            return Ok(());
        }
        if !is_owner {
            return Err(AppendError::Fenced { buckets: vec![bucket] });
        }
        if stored.is_some() {
            return Err(AppendError::Conflict {
                what: format!("room log {log} has another batch {sequence}"),
            });
        }
        let follows = sequence.0 == 1 || find(Sequence(sequence.0 - 1)).is_some();
        if !follows || !self.has_room_with(log) {
            let what = format!("batch {sequence} leaves a gap in room log {log}, or the room is deleted");
            return Err(AppendError::Conflict { what });
        }
        self.logs.entry(log).or_default().insert(sequence, StoredRoomBatch { epoch, batch, bytes });
        Ok(())
    }

    fn prune(&mut self) -> bool {
        let Some(&deleted) = self.logs.keys().find(|log| !self.has_room_with(**log)) else { return false };
        let log = self.logs.entry(deleted).or_default();
        match read_log_page(log, Sequence::NONE).last().map(|batch| batch.sequence) {
            Some(last) => *log = log.split_off(&last.next()),
            None => drop(self.logs.remove(&deleted)),
        }
        true
    }

    fn erase(&mut self, buyer: &BuyerId, after: RoomLogCursor) -> Option<RoomLogCursor> {
        self.logs.range_mut(after.log..).find_map(|(&id, log)| {
            let start = if id == after.log { after.sequence } else { Sequence::NONE };
            let last = read_log_page(log, start).last()?.sequence;
            for (_, stored) in log.range_mut(start.next()..=last) {
                for entrant in &mut stored.batch.buyers {
                    entrant.take_if(|entrant| entrant == buyer);
                }
            }
            Some(RoomLogCursor { log: id, sequence: last })
        })
    }
}

#[async_trait]
impl WaitingRoomStore for MemoryStore {
    async fn create_waiting_room(&self, new: &NewWaitingRoom) -> Result<WaitingRoomRow, StoreError> {
        self.write("create_waiting_room", |tables, _| {
            let RoomTables { rooms, logs, last_log } = &mut tables.rooms;
            let room = rooms.entry(new.id.clone()).or_insert_with(|| {
                last_log.0 += 1;
                logs.insert(*last_log, RoomLog::new());
                WaitingRoomRow {
                    id: new.id.clone(),
                    log: *last_log,
                    organiser: new.organiser.clone(),
                    settings: new.settings.clone(),
                    version: 1,
                    performances: Vec::new(),
                    created_at: new.created_at,
                }
            });
            Ok(room.clone())
        })
        .await
    }

    async fn waiting_room(&self, id: &WaitingRoomId) -> Result<Option<WaitingRoomRow>, StoreError> {
        self.read("waiting_room", |tables, _| Ok(tables.rooms.rooms.get(id).cloned())).await
    }

    async fn list_waiting_rooms(
        &self,
        organiser: Option<&str>,
        after: Option<&WaitingRoomId>,
        limit: usize,
    ) -> Result<Vec<WaitingRoomRow>, StoreError> {
        self.read("list_waiting_rooms", |tables, _| {
            let rooms = rows_after(&tables.rooms.rooms, after)
                .filter(|room| organiser.is_none_or(|organiser| &*room.organiser == organiser));
            Ok(take_page(rooms.cloned(), limit))
        })
        .await
    }

    async fn update_waiting_room(
        &self,
        log: RoomLogId,
        version: u64,
        settings: &[u8],
    ) -> Result<RoomUpdateOutcome, StoreError> {
        self.write("update_waiting_room", |tables, _| {
            let Some(room) = tables.rooms.rooms.values_mut().find(|room| room.log == log) else {
                return Ok(RoomUpdateOutcome::NotFound);
            };
            if room.version == version {
                (room.settings, room.version) = (Bytes::copy_from_slice(settings), version + 1);
            }
            // Also true if an earlier attempt has made this update.
            let is_updated = room.version - 1 == version && room.settings == settings;
            let outcome = if is_updated { RoomUpdateOutcome::Updated } else { RoomUpdateOutcome::Outdated };
            Ok(outcome(room.clone()))
        })
        .await
    }

    async fn join_waiting_room(
        &self,
        id: &WaitingRoomId,
        performance: &PerformanceId,
        organiser: &str,
    ) -> Result<RoomJoinOutcome, StoreError> {
        self.write("join_waiting_room", |tables, _| {
            Ok(match tables.rooms.rooms.get_mut(id) {
                None => RoomJoinOutcome::NotFound,
                Some(room) if &*room.organiser != organiser => RoomJoinOutcome::OtherOrganiser,
                Some(room) if room.performances.contains(performance) => RoomJoinOutcome::Joined,
                Some(room) if room.performances.len() >= ROOM_PERFORMANCES_MAX => RoomJoinOutcome::Full,
                Some(room) => {
                    room.performances.push(performance.clone());
                    RoomJoinOutcome::Joined
                }
            })
        })
        .await
    }

    async fn delete_waiting_room(&self, log: RoomLogId) -> Result<(), StoreError> {
        self.write("delete_waiting_room", |tables, _| {
            tables.rooms.rooms.retain(|_, room| room.log != log);
            Ok(())
        })
        .await
    }

    async fn prune_room_logs(&self) -> Result<bool, StoreError> {
        self.write("prune_room_logs", |tables, _| Ok(tables.rooms.prune())).await
    }

    async fn append_room_batch(
        &self,
        log: RoomLogId,
        owner: (Bucket, Epoch, Incarnation),
        batch: &RoomBatch,
    ) -> Result<(), AppendError> {
        let (batch, is_refusal) = (batch.clone(), |(): &()| false);
        self.write_maybe_late("append_room_batch", is_refusal, move |tables, _| {
            tables.rooms.append(log, (owner.0, owner.1), tables.cluster.is_owner(owner), batch)
        })
        .await
    }

    async fn room_batches(&self, log: RoomLogId, after: Sequence) -> Result<Vec<RoomBatch>, StoreError> {
        self.read("room_batches", |tables, _| {
            let batches = tables.rooms.logs.get(&log).into_iter().flat_map(|log| read_log_page(log, after));
            let page: Vec<RoomBatch> = batches.cloned().collect();
            // Pruning removes the beginning of a deleted room's log.
            if page.first().is_some_and(|first| first.sequence != after.next()) {
                let missing = after.next();
                return Err(corrupt("waiting_room_batch", format_args!("{missing} of log {log} is missing")));
            }
            Ok(page)
        })
        .await
    }

    async fn erase_in_room_logs(
        &self,
        buyer: &BuyerId,
        after: RoomLogCursor,
    ) -> Result<Option<RoomLogCursor>, StoreError> {
        self.write("erase_in_room_logs", |tables, _| Ok(tables.rooms.erase(buyer, after))).await
    }
}
