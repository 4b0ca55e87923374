//! The public status of a waiting room: `GET /v1/waitingRooms/{room}`.
//!
//! The whole queue polls it. A node therefore asks the room's owner once per tick, and all readers share the encoded reply.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use earlybird_core::waiting_rooms::WaitingRoomError;
use earlybird_persistence::WaitingRoomStore;
use earlybird_proto::reflection::DESCRIPTORS;
use earlybird_proto::v1;
use earlybird_proto::v1::waiting_rooms_client::WaitingRoomsClient;
use http::{HeaderMap, Response};
use prost_reflect::DynamicMessage;
use quick_cache::sync::Cache;
use tokio::sync::Mutex;
use tokio::time::Instant;
use tonic::{Code, Status};
use xxhash_rust::xxh3::xxh3_64;

use super::resources::{Found, Packing, Resources, send_error, send_resource};
use crate::api::errors::Problem;
use crate::api::pipeline::Calls;
use crate::api::wire::names;

const ROOMS_MAX: usize = 256;
/// Readers share an error for this long. Otherwise each of them would wait in turn for an owner that is down.
const ERROR_KEPT_FOR: Duration = Duration::from_millis(250);

/// The latest reply of a room's owner. The reader that fetches the next one holds the lock.
type LatestStatus = Arc<Mutex<Option<FetchedStatus>>>;

struct FetchedStatus {
    result: Result<Found, Status>,
    expires_at: Instant,
}

pub(super) struct RoomStatuses {
    resources: Arc<Resources>,
    store: Arc<dyn WaitingRoomStore>,
    /// Only rooms that the store had, so unknown names evict none.
    rooms: Cache<String, LatestStatus>,
}

/// The `{room}` in the path of a status.
pub(super) fn room_in_path(path: &str) -> Option<&str> {
    names::waiting_room_in(path.strip_prefix("/v1/")?)
}

impl RoomStatuses {
    pub(super) fn new(resources: Arc<Resources>, store: Arc<dyn WaitingRoomStore>) -> Self {
        Self { resources, store, rooms: Cache::new(ROOMS_MAX) }
    }

    pub(super) async fn send_status(&self, room: &str, request: &HeaderMap, calls: Calls) -> Response<Bytes> {
        let found = self.read_status(room, calls).await;
        found.map_or_else(|status| send_error(&status), |found| send_resource(found, request))
    }

    async fn read_status(&self, room: &str, calls: Calls) -> Result<Found, Status> {
        let asked_at = Instant::now();
        let latest = self.find_room(room).await?;
        let mut latest = latest.lock().await;
        if let Some(fetched) = latest.as_ref().filter(|fetched| asked_at < fetched.expires_at) {
            return fetched.result.clone();
        }
        let (result, kept_for) = match self.fetch_status(room, calls).await {
            Ok((found, tick)) => (Ok(found), tick),
            Err(error) => (Err(error), ERROR_KEPT_FOR),
        };
        if result.as_ref().is_err_and(|error| error.code() == Code::NotFound) {
            self.rooms.remove(room);
        }
        *latest = Some(FetchedStatus { result: result.clone(), expires_at: Instant::now() + kept_for });
        result
    }

    /// Looks up an unknown name under the limits that all public resources share.
    async fn find_room(&self, room: &str) -> Result<LatestStatus, Problem> {
        if let Some(known) = self.rooms.get(room) {
            return Ok(known);
        }
        let _place = self.resources.begin_waiting(false)?;
        let look_up = async {
            let exists = self.resources.look_up(self.store.waiting_room(&room.into())).await?;
            exists.then(LatestStatus::default).ok_or_else(|| WaitingRoomError::NotFound.into())
        };
        self.rooms.get_or_insert_async(room, look_up).await
    }

    /// Returns the encoded status, and the room's tick.
    async fn fetch_status(&self, room: &str, calls: Calls) -> Result<(Found, Duration), Status> {
        let request = v1::GetWaitingRoomStatusRequest { name: names::of_waiting_room(room) };
        let request = self.resources.build_own_request(request);
        let status = WaitingRoomsClient::new(calls).get_waiting_room_status(request).await?.into_inner();
        let descriptor = DESCRIPTORS.get_message_by_name("earlybird.v1.WaitingRoomStatus");
        let mut message = DynamicMessage::new(descriptor.expect("the API defines WaitingRoomStatus"));
        message.transcode_from(&status).map_err(|error| Status::internal(error.to_string()))?;
        let body = self.resources.write_body(&message)?;
        let found = Found { tag: format!("\"{:x}\"", xxh3_64(&body)), packing: Packing::Json, body };
        Ok((found, status.tick.and_then(|tick| tick.try_into().ok()).unwrap_or_default()))
    }
}
