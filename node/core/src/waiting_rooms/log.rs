//! Reads and appends the log of one room.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{AppendError, Bucket, Epoch, RoomBatch, RoomLogId, Sequence};

use super::error::{RoomResult, WaitingRoomError};
use super::parts::{RoomParts, bucket_of_room};
use super::queue::RoomQueue;
use super::record::RecordBatch;
use super::settings::StoredRoom;
use crate::runtime::backoff::Backoff;
use crate::sale::reply::Unavailable;

const APPEND_BACKOFF: Backoff = Backoff::new(Duration::from_millis(20), Duration::from_millis(500));

pub(super) struct RoomLog {
    parts: Arc<RoomParts>,
    id: RoomLogId,
    pub bucket: Bucket,
    pub epoch: Epoch,
    /// The last durable batch.
    head: Sequence,
}

impl RoomLog {
    /// Rebuilds a room's queue, one page of the log at a time.
    pub(super) async fn replay(
        parts: Arc<RoomParts>,
        room: &StoredRoom,
        epoch: Epoch,
    ) -> RoomResult<(Self, RoomQueue)> {
        let (bucket, mut queue) = (bucket_of_room(room.id.as_str()), RoomQueue::new(room.name()));
        let mut head = Sequence::NONE;
        loop {
            parts.check_epoch(bucket, epoch)?;
            let page = parts.store.room_batches(room.log, head).await?;
            if page.is_empty() {
                return Ok((Self { parts, id: room.log, bucket, epoch, head }, queue));
            }
            for RoomBatch { sequence, buyers, body } in page {
                head.0 += 1;
                let damaged =
                    |what: &str| WaitingRoomError::Corrupt(format!("batch {head} of {}: {what}", room.id));
                if sequence != head {
                    return Err(damaged("it is missing"));
                }
                let batch =
                    RecordBatch::decode(buyers, &body).map_err(|error| damaged(&error.to_string()))?;
                queue.replay(&batch).map_err(damaged)?;
            }
        }
    }

    /// Makes a batch durable. While the outcome is unknown it repeats the same batch, and calls `on_fault` after each attempt. After an
    /// error the queue in memory is ahead of the log, and must be dropped.
    pub(super) async fn append(&mut self, batch: RecordBatch, on_fault: impl Fn()) -> RoomResult<()> {
        let (sequence, body) = (Sequence(self.head.0 + 1), batch.encode_body().into());
        let batch = RoomBatch { sequence, buyers: batch.buyers, body };
        let owner = (self.bucket, self.epoch, self.parts.lease.incarnation());
        let (mut backoff, mut has_failed) = (APPEND_BACKOFF, false);
        loop {
            match self.parts.store.append_room_batch(self.id, owner, &batch).await {
                Ok(()) => {
                    self.head = sequence;
                    return Ok(());
                }
                Err(AppendError::Fenced { .. }) => {
                    tracing::debug!(log = %self.id, "another node owns a waiting room now");
                    self.parts.directory.drop_buckets(&[(self.bucket, self.epoch)]);
                    return Err(WaitingRoomError::Unavailable(Unavailable::NotOwner));
                }
                Err(error @ (AppendError::Unavailable { .. } | AppendError::Unknown { .. })) => {
                    if !std::mem::replace(&mut has_failed, true) {
                        tracing::warn!(%error, log = %self.id, "cannot write the log of a waiting room; trying again");
                    }
                }
                Err(error) => {
                    tracing::warn!(%error, log = %self.id, "the store refuses the log of a waiting room; unloading the room");
                    return Err(WaitingRoomError::Unavailable(Unavailable::ShardRestarted));
                }
            }
            on_fault();
            backoff.wait().await;
            self.parts.check_epoch(self.bucket, self.epoch)?;
        }
    }
}
