//! Release an allotment to the public. The same entry offers its free seats to waiters.

use crate::event::Events;
use crate::promote::release_and_offer;
use crate::{Chance, Rejection, State, Timestamp};

pub(super) fn decide(state: &State, now: Timestamp, chance: Chance, id: &str) -> Result<Events, Rejection> {
    if state.cancelled_at.is_some() {
        return Err(Rejection::PerformanceCancelled);
    }
    let mut allotments = state.settings().allotments().iter();
    let allotment = allotments.find(|allotment| allotment.id == id).ok_or(Rejection::AllotmentNotFound)?;
    if state.allotment_released_at(id).is_some() {
        return Ok(Events::new());
    }
    state.require_unlocked(id)?;
    Ok(release_and_offer(state, now, chance, allotment))
}
