//! The calls to waiting rooms.
//!
//! `room` is always the id, without `waitingRooms/`, and buyers are stored ids. The caller checks the ids and the permissions; the
//! settings, grades and the format are checked here. Every method fails with a [`WaitingRoomError`].

#![allow(unused_variables, reason = "the bodies follow")]

use std::sync::Arc;

use earlybird_persistence::{AccessCodeUse, Bucket, BuyerId, PerformanceId};
use earlybird_proto::v1;

use super::error::WaitingRoomError;
use crate::sale::entrant_erasure::EntrantMemory;

type RoomResult<T> = Result<T, WaitingRoomError>;

/// The bucket of a room. It is that of a performance with the same id, so `View::owner_of` finds the owner node of a room too.
pub fn bucket_of_room(room: &str) -> Bucket {
    Bucket::new(earlybird_cluster::bucket_of(room)).expect("the cluster and the store have the same buckets")
}

/// The waiting rooms of one node.
pub struct WaitingRooms;

impl WaitingRooms {
    /// Creates a room. The output-only fields of `settings` are ignored.
    pub async fn create_room(&self, room: &str, settings: v1::WaitingRoom) -> RoomResult<v1::WaitingRoom> {
        Err(WaitingRoomError::OlderNodes)
    }

    /// Reads the settings of a room from the store, on any node.
    pub async fn get_room(&self, room: &str) -> RoomResult<v1::WaitingRoom> {
        Err(WaitingRoomError::NotFound)
    }

    /// Lists up to `limit` rooms after the id `after`, of one organiser or of all, on any node.
    pub async fn list_rooms(
        &self,
        organiser: Option<&str>,
        after: Option<&str>,
        limit: usize,
    ) -> RoomResult<Vec<v1::WaitingRoom>> {
        Ok(Vec::new())
    }

    /// Changes the fields that `paths` names, the paths of the update mask. A non-empty `etag` in `values` must be current.
    pub async fn update_room(
        &self,
        room: &str,
        values: v1::WaitingRoom,
        paths: Vec<String>,
    ) -> RoomResult<v1::WaitingRoom> {
        Err(WaitingRoomError::NotFound)
    }

    /// Deletes a room with its queue.
    pub async fn delete_room(&self, room: &str) -> RoomResult<()> {
        Err(WaitingRoomError::NotFound)
    }

    /// The status document. It is built once per tick, and shared until the next one.
    pub async fn get_status(&self, room: &str) -> RoomResult<Arc<v1::WaitingRoomStatus>> {
        Err(WaitingRoomError::NotFound)
    }

    /// Puts buyers into the queue, and returns one entrant for each. `access_code`, from `describe_use`, is that of the only buyer.
    pub async fn enter(
        &self,
        room: &str,
        buyers: Vec<BuyerId>,
        rejoin: bool,
        access_code: Option<AccessCodeUse>,
    ) -> RoomResult<Vec<v1::Entrant>> {
        Err(WaitingRoomError::NotFound)
    }

    /// Says that a buyer is present and wants seats of a performance.
    pub async fn take_turn(
        &self,
        room: &str,
        buyer: BuyerId,
        performance: PerformanceId,
    ) -> RoomResult<v1::Entrant> {
        Err(WaitingRoomError::NotFound)
    }

    /// Gives up a buyer's number.
    pub async fn leave(&self, room: &str, buyer: BuyerId) -> RoomResult<v1::Entrant> {
        Err(WaitingRoomError::NotFound)
    }

    /// Admits a buyer at once, with or without a number.
    pub async fn admit_buyer(
        &self,
        room: &str,
        buyer: BuyerId,
        performance: PerformanceId,
    ) -> RoomResult<v1::Entrant> {
        Err(WaitingRoomError::NotFound)
    }

    /// Completes a due draw without the beacon.
    pub async fn draw_locally(&self, room: &str) -> RoomResult<v1::QueueDraw> {
        Err(WaitingRoomError::NotFound)
    }
}

/// The job that erases a buyer calls this on every node, after it has blanked the id in all logs.
#[async_trait::async_trait]
impl EntrantMemory for WaitingRooms {
    async fn forget_entrant(&self, buyer: &BuyerId) -> Result<(), String> {
        Ok(())
    }
}
