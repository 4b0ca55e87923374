//! Waiting rooms.

use async_trait::async_trait;

use crate::base::error::{AppendError, StoreError};
use crate::base::ids::{
    Bucket, BuyerId, Epoch, Incarnation, PerformanceId, RoomLogId, Sequence, WaitingRoomId,
};
use crate::waiting_rooms::queries;
use crate::waiting_rooms::{
    NewWaitingRoom, RoomBatch, RoomJoinOutcome, RoomLogCursor, RoomUpdateOutcome, WaitingRoomRow,
    WaitingRoomStore,
};

for_both_stores!(
    #[async_trait]
    impl WaitingRoomStore for SqlStore {
        async fn create_waiting_room(&self, new: &NewWaitingRoom) -> Result<WaitingRoomRow, StoreError> {
            on!(self.workers, |connection| queries::create_waiting_room(connection, new))
        }

        async fn waiting_room(&self, id: &WaitingRoomId) -> Result<Option<WaitingRoomRow>, StoreError> {
            on!(self.readers, |connection| queries::waiting_room(connection, id))
        }

        async fn list_waiting_rooms(
            &self,
            organiser: Option<&str>,
            after: Option<&WaitingRoomId>,
            limit: usize,
        ) -> Result<Vec<WaitingRoomRow>, StoreError> {
            on!(self.readers, |connection| queries::list_waiting_rooms(connection, organiser, after, limit))
        }

        async fn update_waiting_room(
            &self,
            log: RoomLogId,
            version: u64,
            settings: &[u8],
        ) -> Result<RoomUpdateOutcome, StoreError> {
            on!(self.workers, |connection| queries::update_waiting_room(connection, log, version, settings))
        }

        async fn join_waiting_room(
            &self,
            id: &WaitingRoomId,
            performance: &PerformanceId,
            organiser: &str,
        ) -> Result<RoomJoinOutcome, StoreError> {
            on!(self.workers, |connection| queries::join_waiting_room(connection, id, performance, organiser))
        }

        async fn delete_waiting_room(&self, log: RoomLogId) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::delete_waiting_room(connection, log))
        }

        async fn prune_room_logs(&self) -> Result<bool, StoreError> {
            on!(self.workers, |connection| queries::prune_room_logs(connection))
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
            on!(self.readers, |connection| queries::room_batches(connection, log, after))
        }

        async fn erase_in_room_logs(
            &self,
            buyer: &BuyerId,
            after: RoomLogCursor,
        ) -> Result<Option<RoomLogCursor>, StoreError> {
            on!(self.workers, |connection| queries::erase_in_room_logs(connection, buyer, after))
        }
    }
);
