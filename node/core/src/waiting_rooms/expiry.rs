//! Deletes rooms a week after their sales, and removes the logs of deleted rooms.

use std::time::Duration;

use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{PerformanceId, WaitingRoomId, WaitingRoomRow};
use earlybird_proto::v1::waiting_room_status::State;

use super::error::RoomResult;
use super::parts::{RoomParts, bucket_of_room};

const KEPT_FOR: Millis = Millis(7 * 24 * 3_600_000);
const LIST_PAGE: usize = 100;

pub(super) enum RoomUse {
    /// A phase of this performance names the room, and has not closed.
    InUse(PerformanceId),
    /// When the last phase that names the room closed.
    ClosedAt(Timestamp),
    NotNamed,
}

pub(super) async fn find_use(parts: &RoomParts, room: &WaitingRoomRow) -> RoomResult<RoomUse> {
    let mut closed_at = None;
    for performance in &room.performances {
        let Some(date) = parts.dates.read_figures(room.id.as_str(), &[], performance, Duration::ZERO).await?
        else {
            continue;
        };
        if date.status.state() != State::Closed {
            return Ok(RoomUse::InUse(performance.clone()));
        }
        closed_at = closed_at.max(Some(date.closes_at));
    }
    Ok(closed_at.map_or(RoomUse::NotNamed, RoomUse::ClosedAt))
}

/// Deletes the expired rooms of this node's buckets. A loaded one ends when it next reads its row.
pub(super) async fn delete_expired_rooms(parts: &RoomParts) -> RoomResult<()> {
    let is_old = |time: Timestamp| time.plus(KEPT_FOR) <= parts.clock.now();
    let mut after: Option<WaitingRoomId> = None;
    loop {
        let page = parts.store.list_waiting_rooms(None, after.as_ref(), LIST_PAGE).await?;
        for room in &page {
            // `find_use` loads performances, so it is asked last. One that cannot be read keeps its room.
            if is_old(Timestamp(room.created_at.0))
                && parts.serving_epoch(bucket_of_room(room.id.as_str())).is_ok()
                && matches!(find_use(parts, room).await, Ok(RoomUse::ClosedAt(time)) if is_old(time))
            {
                parts.store.delete_waiting_room(room.log).await?;
                tracing::info!(room = %room.id, "deleted a waiting room, a week after its sale");
            }
        }
        let Some(last) = page.last() else { return Ok(()) };
        after = Some(last.id.clone());
    }
}

pub(super) async fn prune_logs(parts: &RoomParts) -> RoomResult<()> {
    while parts.store.prune_room_logs().await? {}
    Ok(())
}
