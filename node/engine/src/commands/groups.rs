//! Join or leave the queue for a number of seats together in a category.

use super::hold::require_buyer_quota;
use super::over_time::Past;
use crate::event::Events;
use crate::groups::write_wish;
use crate::{
    BuyerId, CategoryIndex, Event, GROUPS_MAX, LimitKind, Rejection, SalePhase, SeatIndex, State, Timestamp,
};

pub(super) fn join(
    state: &State,
    now: Timestamp,
    name: &BuyerId,
    phase: &SalePhase,
    (category, count): (CategoryIndex, u32),
) -> Result<Events, Rejection> {
    if !phase.waitlist_open {
        return Err(Rejection::WaitlistNotOpen);
    }
    let (limits, buyer) = (&state.settings().limits, state.buyers.find(name));
    require_buyer_quota(state, None, count)?;
    if buyer.is_some_and(|buyer| buyer.group_in(category).is_some()) {
        return Err(Rejection::AlreadyWaiting);
    }
    let free = state.seats.free_map().free_count_for(Some(category), None);
    // A buyer who may not have so many more seats now can wait until they may.
    if require_buyer_quota(state, buyer, count).is_ok()
        && may_be_free(state, free, count)
        && state.has_room_for(category, count)
    {
        return Err(Rejection::SeatFree);
    }
    if !could_ever_seat(state, category, count) {
        return Err(Rejection::NotEnoughSeats { free });
    }
    if buyer.map_or(0, |buyer| buyer.count_waits()) >= limits.waitlist_entries_per_buyer_max as usize {
        let max = limits.waitlist_entries_per_buyer_max.into();
        return Err(Rejection::LimitReached { limit: LimitKind::WaitlistEntriesPerBuyer, max });
    }
    if state.groups.waiters() >= GROUPS_MAX {
        return Err(Rejection::LimitReached { limit: LimitKind::Groups, max: GROUPS_MAX.into() });
    }
    Past::of(state, now, buyer).require_within_limits()?;
    Ok([Event::GroupJoined { buyer: name.clone(), wish: write_wish(state, category, count) }].into())
}

/// Spares a sold-out category the search. Best available leaves the standing places of a mixed category out of `free`.
fn may_be_free(state: &State, free: u32, count: u32) -> bool {
    free >= count || (!state.layout.standing_areas.is_empty() && state.seats.free_map().free_count() >= count)
}

/// Whether the venue has so many seats of the category together.
fn could_ever_seat(state: &State, category: CategoryIndex, count: u32) -> bool {
    let layout = &state.layout;
    let is_unsuited = |seat: &SeatIndex| layout.category_of(*seat) != category || !layout.suits_groups(*seat);
    let mut runs =
        layout.seated_rows().iter().flat_map(|row| &row.blocks).flat_map(|block| block.split(is_unsuited));
    layout.standing_areas.iter().any(|area| area.category == category && area.capacity >= count)
        || runs.any(|run| run.len() >= count as usize)
}

pub(super) fn leave(state: &State, name: &BuyerId, category: CategoryIndex) -> Result<Events, Rejection> {
    let wait =
        state.buyers.find(name).and_then(|buyer| buyer.group_in(category)).ok_or(Rejection::NotWaiting)?;
    Ok([Event::GroupLeft { buyer: name.clone(), wish: write_wish(state, category, wait.count) }].into())
}

#[cfg(test)]
#[path = "groups_tests.rs"]
mod tests;
