//! Waiting rooms: their settings, the performances that have joined them, and the log of each queue.

pub(crate) mod batches;
pub(crate) mod queries;

use std::fmt::Debug;

use async_trait::async_trait;
use bytes::Bytes;

use crate::base::error::{AppendError, StoreError};
use crate::base::ids::{
    Bucket, BuyerId, Epoch, Incarnation, PerformanceId, RoomLogId, Sequence, UnixMillis, WaitingRoomId,
};

/// The most performances that can join one room.
pub const ROOM_PERFORMANCES_MAX: usize = 100;
/// The most bytes of one batch: its buyer ids, with one more byte each, and its body.
pub const ROOM_BATCH_BYTES_MAX: usize = 8 << 20;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewWaitingRoom {
    pub id: WaitingRoomId,
    /// Empty for a room of the operator.
    pub organiser: Box<str>,
    /// Opaque to the store.
    pub settings: Bytes,
    pub created_at: UnixMillis,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WaitingRoomRow {
    pub id: WaitingRoomId,
    /// A room that is deleted and created again has another log, so a late write for the old room cannot reach it.
    pub log: RoomLogId,
    /// Empty for a room of the operator.
    pub organiser: Box<str>,
    /// Opaque to the store.
    pub settings: Bytes,
    /// The version of `settings`, from 1. A performance that joins does not change it.
    pub version: u64,
    /// In the order in which they joined.
    pub performances: Vec<PerformanceId>,
    pub created_at: UnixMillis,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum RoomUpdateOutcome {
    /// The room has the new settings, since this call or an earlier attempt.
    Updated(WaitingRoomRow),
    /// Nothing was written: the room, as given here, has another version.
    Outdated(WaitingRoomRow),
    NotFound,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RoomJoinOutcome {
    /// The performance is in the room, since this call or an earlier one.
    Joined,
    NotFound,
    OtherOrganiser,
    /// The room has [`ROOM_PERFORMANCES_MAX`] other performances.
    Full,
}

/// One row of a room's log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RoomBatch {
    /// From 1, without gaps.
    pub sequence: Sequence,
    /// `None` stands for an erased buyer. An id is never empty.
    pub buyers: Vec<Option<BuyerId>>,
    /// Opaque to the store. It must not contain a buyer id, because erasure changes only `buyers`.
    pub body: Bytes,
}

/// The last batch that an erasure has examined. The default is the start of all logs.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct RoomLogCursor {
    pub log: RoomLogId,
    pub sequence: Sequence,
}

/// Unless a method says otherwise, it fails with [`StoreError::Unavailable`], after which it may be repeated, or with
/// [`StoreError::Corrupt`].
#[async_trait]
pub trait WaitingRoomStore: Debug + Send + Sync {
    /// Creates a room with an empty log, unless one has this id. Returns the stored room in both cases, so the caller compares the
    /// settings to tell a retry from a clash.
    async fn create_waiting_room(&self, new: &NewWaitingRoom) -> Result<WaitingRoomRow, StoreError>;

    async fn waiting_room(&self, id: &WaitingRoomId) -> Result<Option<WaitingRoomRow>, StoreError>;

    /// Up to `limit` rooms, ordered by id, that follow the given one. With an organiser, only the rooms of that organiser.
    async fn list_waiting_rooms(
        &self,
        organiser: Option<&str>,
        after: Option<&WaitingRoomId>,
        limit: usize,
    ) -> Result<Vec<WaitingRoomRow>, StoreError>;

    /// Replaces the settings of the room with this log, if they still have `version`. The new version is one higher.
    async fn update_waiting_room(
        &self,
        log: RoomLogId,
        version: u64,
        settings: &[u8],
    ) -> Result<RoomUpdateOutcome, StoreError>;

    /// Adds a performance of `organiser`, which is empty for the operator, to a room.
    async fn join_waiting_room(
        &self,
        id: &WaitingRoomId,
        performance: &PerformanceId,
        organiser: &str,
    ) -> Result<RoomJoinOutcome, StoreError>;

    /// Deletes the room with this log, if it exists. Its id is free at once. Its batches stay until
    /// [`WaitingRoomStore::prune_room_logs`] removes them.
    async fn delete_waiting_room(&self, log: RoomLogId) -> Result<(), StoreError>;

    /// Removes one page of the log of a deleted room. Returns false if nothing was left to remove. Any node may call it at any time.
    async fn prune_room_logs(&self) -> Result<bool, StoreError>;

    /// Appends a batch, if this run of the node owns the room's bucket under this epoch (I9). Repeating a stored batch succeeds and
    /// changes nothing.
    ///
    /// # Errors
    /// - [`AppendError::Unknown`]: the batch may be stored, now or later. Repeat the same batch until the call succeeds or fails with
    ///   `Fenced` or `Conflict`. [`AppendError::Unavailable`] says nothing about an earlier attempt.
    /// - [`AppendError::Fenced`].
    /// - [`AppendError::Conflict`]: the room is deleted, the batch leaves a gap, or another batch has its number.
    /// - [`AppendError::TooLarge`] above [`ROOM_BATCH_BYTES_MAX`]; [`AppendError::Invalid`] for the number 0 or an empty id.
    async fn append_room_batch(
        &self,
        log: RoomLogId,
        owner: (Bucket, Epoch, Incarnation),
        batch: &RoomBatch,
    ) -> Result<(), AppendError>;

    /// The next page of a log, of about 1 MB or 1,000 batches. Only an empty page marks the end.
    async fn room_batches(&self, log: RoomLogId, after: Sequence) -> Result<Vec<RoomBatch>, StoreError>;

    /// Blanks a buyer's id in the next page of all logs. Returns the cursor for the next call, or `None` after the last page.
    async fn erase_in_room_logs(
        &self,
        buyer: &BuyerId,
        after: RoomLogCursor,
    ) -> Result<Option<RoomLogCursor>, StoreError>;
}
