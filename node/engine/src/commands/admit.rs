//! Admit buyers for a waiting room.

use std::collections::BTreeSet;

use crate::event::Events;
use crate::{BuyerId, Event, LimitKind, Millis, Rejection, State, Timestamp};

/// While a performance has this many admissions and the oldest is valid, it admits no further buyer.
pub const ADMISSIONS_MAX: usize = 1_000_000;

/// Buyers whose turn has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AdmissionBatch {
    /// The id of the room, without `waitingRooms/`.
    pub room: Box<str>,
    pub buyers: Vec<BuyerId>,
    /// How long a new admission is valid.
    pub ttl: Millis,
}

/// Gives no event for a buyer whose admission by this room is still valid, so a retry extends nothing.
pub(super) fn decide(
    state: &State,
    now: Timestamp,
    true_time: Timestamp,
    batch: &AdmissionBatch,
) -> Result<Events, Rejection> {
    let AdmissionBatch { room, buyers, ttl } = batch;
    state.require_running_sale()?;
    if state.settings().waiting_room_at(true_time) != Some(room) {
        let mut openings = state.settings().phases_of_room(room).map(|phase| phase.opens_at);
        return Err(Rejection::SaleNotOpen { opens_at: openings.find(|opens_at| true_time < *opens_at) });
    }
    let mut seen = BTreeSet::new();
    let is_new =
        |buyer: &&BuyerId| !buyer.is_nobody() && state.admission_remaining(now, room, buyer).is_none();
    let events: Events = buyers
        .iter()
        .filter(is_new)
        .filter(|buyer| seen.insert(*buyer))
        .map(|buyer| Event::Admitted { buyer: buyer.clone(), room: room.clone(), deadline: now.plus(*ttl) })
        .collect();
    // Only an entry evicts admissions, so a full table whose oldest admission has expired must accept one.
    let is_full = state.admissions.len() >= ADMISSIONS_MAX
        && state.admissions.iter().next().is_some_and(|oldest| now < oldest.deadline);
    if is_full && !events.is_empty() {
        return Err(Rejection::LimitReached { limit: LimitKind::Admissions, max: ADMISSIONS_MAX as u64 });
    }
    Ok(events)
}
