//! The rooms that this node has in memory. A call loads a room, and a minute without calls unloads it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::WaitingRoomId;
use parking_lot::Mutex;

use super::actor::run_room;
use super::error::{RoomResult, WaitingRoomError};
use super::handle::{RoomHandle, RoomMessage};
use super::parts::{RoomParts, bucket_of_room};
use crate::sale::reply::Unavailable;

/// A room is unloaded at the end of the first such period without a call.
const IDLE_PERIOD: Duration = Duration::from_secs(60);

pub(super) struct LoadedRooms {
    parts: Arc<RoomParts>,
    handles: Arc<Mutex<BTreeMap<WaitingRoomId, Arc<RoomHandle>>>>,
}

impl LoadedRooms {
    pub(super) fn new(parts: Arc<RoomParts>) -> Self {
        Self { parts, handles: Arc::default() }
    }

    /// The handle of a room that this node may serve now. Starts its actor if it has none.
    pub(super) fn open(&self, room: &str) -> RoomResult<Arc<RoomHandle>> {
        let epoch = self.parts.serving_epoch(bucket_of_room(room));
        let mut handles = self.handles.lock();
        let running = handles.get(room).filter(|handle| !handle.has_ended());
        // Also a refused call keeps the room, which reports an outage in its metrics.
        running.inspect(|handle| handle.record_interest());
        let epoch = epoch?;
        if let Some(handle) = running.filter(|handle| handle.epoch == epoch) {
            return Ok(Arc::clone(handle));
        }
        let (handle, inbox, view) = RoomHandle::new(epoch);
        let (id, handle) = (WaitingRoomId::from(room), Arc::new(handle));
        handles.insert(id.clone(), Arc::clone(&handle));
        let (parts, all) = (Arc::clone(&self.parts), Arc::downgrade(&self.handles));
        tokio::spawn(async move {
            run_room(parts, id.clone(), epoch, inbox, view).await;
            if let Some(all) = all.upgrade() {
                let mut handles = all.lock();
                if handles.get(&id).is_some_and(|handle| handle.has_ended()) {
                    handles.remove(&id);
                }
            }
        });
        Ok(handle)
    }

    pub(super) fn find(&self, room: &str) -> Option<Arc<RoomHandle>> {
        self.handles.lock().get(room).cloned()
    }

    pub(super) fn list(&self) -> Vec<Arc<RoomHandle>> {
        self.handles.lock().values().cloned().collect()
    }

    /// Asks each idle room to end. It ends between two commits, so the next actor of the room finds the whole log.
    pub(super) async fn keep_unloading_idle_rooms(&self) {
        loop {
            tokio::time::sleep(IDLE_PERIOD).await;
            for handle in self.list().into_iter().filter(|handle| !handle.take_interest()) {
                // A full inbox is asked again in the next period.
                handle
                    .send(RoomMessage::End(WaitingRoomError::Unavailable(Unavailable::ShardRestarted)))
                    .ok();
            }
        }
    }
}
