//! The public status of a waiting room: `GET /v1/waitingRooms/{room}`.
//!
//! The whole queue polls it. A node therefore asks the room's owner once per tick, and all readers share the encoded reply.

use std::sync::Arc;
use std::time::Duration;

use earlybird_core::waiting_rooms::WaitingRoomError;
use earlybird_persistence::WaitingRoomStore;
use earlybird_proto::reflection::DESCRIPTORS;
use earlybird_proto::v1;
use earlybird_proto::v1::waiting_rooms_client::WaitingRoomsClient;
use prost_reflect::DynamicMessage;
use quick_cache::sync::Cache;
use tonic::{Code, Status};

use super::found::{Found, Packing};
use super::resources::{Resources, write_json};
use super::shared_read::SharedRead;
use crate::api::errors::Problem;
use crate::api::pipeline::Calls;
use crate::api::wire::names;

const ROOMS_MAX: usize = 256;

pub(super) struct RoomStatuses {
    resources: Arc<Resources>,
    store: Arc<dyn WaitingRoomStore>,
    /// Only rooms that the store had, so unknown names evict none.
    rooms: Cache<String, Arc<SharedRead>>,
}

/// The `{room}` in the path of a status.
pub(super) fn room_in_path(path: &str) -> Option<&str> {
    names::waiting_room_in(path.strip_prefix("/v1/")?)
}

impl RoomStatuses {
    pub(super) fn new(resources: Arc<Resources>, store: Arc<dyn WaitingRoomStore>) -> Self {
        Self { resources, store, rooms: Cache::new(ROOMS_MAX) }
    }

    pub(super) async fn read_status(&self, room: &str, calls: Calls) -> Result<Found, Status> {
        let encode = |tag, body| self.resources.encode_resource(tag, Packing::Json, body);
        let result = self.find_room(room).await?.read(self.fetch_status(room, calls), encode).await;
        if result.as_ref().is_err_and(|error| error.code() == Code::NotFound) {
            self.rooms.remove(room);
        }
        result
    }

    /// Looks up an unknown name under the limits that all public resources share.
    async fn find_room(&self, room: &str) -> Result<Arc<SharedRead>, Problem> {
        if let Some(known) = self.rooms.get(room) {
            return Ok(known);
        }
        let _place = self.resources.begin_waiting(false)?;
        let look_up = async {
            let exists = self.resources.look_up(self.store.waiting_room(&room.into())).await?;
            exists.then(Arc::default).ok_or_else(|| WaitingRoomError::NotFound.into())
        };
        self.rooms.get_or_insert_async(room, look_up).await
    }

    /// Returns the encoded status, and the room's tick.
    async fn fetch_status(&self, room: &str, calls: Calls) -> Result<(Vec<u8>, Duration), Status> {
        let request = v1::GetWaitingRoomStatusRequest { name: names::of_waiting_room(room) };
        let request = self.resources.build_own_request(request);
        let status = WaitingRoomsClient::new(calls).get_waiting_room_status(request).await?.into_inner();
        let descriptor = DESCRIPTORS.get_message_by_name("earlybird.v1.WaitingRoomStatus");
        let mut message = DynamicMessage::new(descriptor.expect("the API defines WaitingRoomStatus"));
        message.transcode_from(&status).map_err(|error| Status::internal(error.to_string()))?;
        Ok((write_json(&message)?, status.tick.and_then(|tick| tick.try_into().ok()).unwrap_or_default()))
    }
}
