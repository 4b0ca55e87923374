//! The part of a buyer's erasure that concerns waiting rooms: first their logs, then the memory of their owner nodes.
//!
//! In this order, a room that is loaded in between reads a log without the id.

use async_trait::async_trait;
use earlybird_persistence::{BuyerId, RoomLogCursor, WaitingRoomStore};

use crate::jobs::StepError;

/// Waiting rooms that are in memory.
#[async_trait]
pub trait EntrantMemory: Send + Sync {
    /// Blanks a buyer's id in all rooms, including those that are being loaded.
    ///
    /// # Errors
    /// A description of the room or node that may still know the id. The call can be repeated.
    async fn forget_entrant(&self, buyer: &BuyerId) -> Result<(), String>;
}

/// Does the next step. Returns the cursor for the one after it, or `None` if no room knows the buyer any more.
pub(super) async fn erase_in_rooms(
    store: &dyn WaitingRoomStore,
    rooms: &dyn EntrantMemory,
    buyer: &BuyerId,
    after: RoomLogCursor,
) -> Result<Option<RoomLogCursor>, StepError> {
    let next = store.erase_in_room_logs(buyer, after).await?;
    // Without any log there is no entrant, and the job need not reach the other nodes.
    if next.is_none() && after != RoomLogCursor::default() {
        rooms.forget_entrant(buyer).await.map_err(StepError::Retry)?;
    }
    Ok(next)
}
