//! The parts of a node that all of its rooms use, and the check that the node may serve a room.

use std::sync::Arc;

use earlybird_persistence::{Bucket, Epoch, WaitingRoomId, WaitingRoomStore};
use tokio_util::sync::CancellationToken;

use super::beacon::Beacon;
use super::dates::Dates;
use super::error::{RoomResult, WaitingRoomError};
use super::settings::StoredRoom;
use crate::runtime::clock::Clock;
use crate::sale::directory::Directory;
use crate::sale::ownership::Lease;
use crate::sale::reply::Unavailable;

/// The bucket of a room. It is that of a performance with the same id, so `View::owner_of` finds the owner node of a room too.
pub fn bucket_of_room(room: &str) -> Bucket {
    Bucket::new(earlybird_cluster::bucket_of(room)).expect("the cluster and the store have the same buckets")
}

pub(super) struct RoomParts {
    pub store: Arc<dyn WaitingRoomStore>,
    pub clock: Arc<Clock>,
    pub directory: Arc<Directory>,
    pub lease: Arc<Lease>,
    pub dates: Dates,
    pub beacon: Option<Beacon>,
    /// Cancelled when the node stops.
    pub stopping: CancellationToken,
}

impl RoomParts {
    /// The epoch of a bucket, if this node may answer for its rooms from memory now.
    pub(super) fn serving_epoch(&self, bucket: Bucket) -> RoomResult<Epoch> {
        let epoch = self.directory.epoch(bucket).filter(|_| self.directory.serves_bucket(bucket));
        let reason = match epoch {
            None => Unavailable::NotOwner,
            Some(_) if self.stopping.is_cancelled() => Unavailable::Draining,
            Some(_) if !self.lease.is_valid() => Unavailable::Store,
            Some(epoch) => return Ok(epoch),
        };
        Err(WaitingRoomError::Unavailable(reason))
    }

    /// Fails if a room that was loaded under this epoch must be unloaded.
    pub(super) fn check_epoch(&self, bucket: Bucket, epoch: Epoch) -> RoomResult<()> {
        if self.directory.epoch(bucket) != Some(epoch) {
            return Err(WaitingRoomError::Unavailable(Unavailable::NotOwner));
        }
        if self.stopping.is_cancelled() {
            return Err(WaitingRoomError::Unavailable(Unavailable::Draining));
        }
        Ok(())
    }

    pub(super) async fn read_room(&self, id: &WaitingRoomId) -> RoomResult<StoredRoom> {
        StoredRoom::from_row(self.store.waiting_room(id).await?.ok_or(WaitingRoomError::NotFound)?)
    }
}
