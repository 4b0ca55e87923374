//! What is wrong with a command by itself, whichever seats are free: checked before anything is looked up.

use smallvec::SmallVec;

use super::Action;
use crate::best_available::Wish;
use crate::{LimitKind, Rejection, SeatIndex, Seats, State};

/// The seats that a command asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SeatChoice {
    Named(Seats),
    Best(Wish),
}

pub(super) fn check(state: &State, action: &Action) -> Result<(), Rejection> {
    match action {
        Action::Hold { seats, .. } => check_hold(state, seats),
        Action::HoldBestAvailable { count, category, zone, .. } => {
            let wish = Wish { count: *count, category: *category, zone: *zone };
            check_wish(state, &wish, state.settings().limits.seats_per_hold_max)
        }
        Action::JoinWaitlist { seat, .. } | Action::LeaveWaitlist { seat, .. } => {
            check_range(state, &[*seat])
        }
        &Action::JoinGroup { category, count, .. } => check_wish(
            state,
            &Wish { count, category: Some(category), zone: None },
            state.settings().limits.seats_per_hold_max,
        ),
        Action::BeginRefund { seats, .. } => check_distinct(seats),
        Action::Block { seats } | Action::Unblock { seats } => {
            if seats.is_empty() {
                return Err(Rejection::NoSeats);
            }
            check_distinct(seats)?;
            check_range(state, seats)
        }
        // The other commands name no seats, or check them with `check_choice`.
        _ => Ok(()),
    }
}

#[inline]
pub(super) fn check_hold(state: &State, seats: &[SeatIndex]) -> Result<(), Rejection> {
    check_named(state, seats, state.settings().limits.seats_per_hold_max)
}

/// Checks a request for at most `max` seats.
pub(super) fn check_choice(state: &State, choice: &SeatChoice, max: u32) -> Result<(), Rejection> {
    match choice {
        SeatChoice::Named(seats) => check_named(state, seats, max),
        SeatChoice::Best(wish) => check_wish(state, wish, max),
    }
}

#[inline(always)]
pub(super) fn check_named(state: &State, seats: &[SeatIndex], max: u32) -> Result<(), Rejection> {
    check_count(seats.len() as u64, max)?;
    check_distinct(seats)?;
    check_range(state, seats)
}

fn check_wish(state: &State, wish: &Wish, max: u32) -> Result<(), Rejection> {
    check_count(u64::from(wish.count), max)?;
    let layout = state.layout();
    if wish.category.is_some_and(|category| usize::from(category.0) >= layout.categories.len()) {
        return Err(Rejection::UnknownFilter { what: "category" });
    }
    if wish.zone.is_some_and(|zone| usize::from(zone.0) >= layout.zones.len()) {
        return Err(Rejection::UnknownFilter { what: "zone" });
    }
    Ok(())
}

/// Comes before the look at each seat, so that the work per command is bounded by the limit.
#[inline]
fn check_count(count: u64, max: u32) -> Result<(), Rejection> {
    if count == 0 {
        return Err(Rejection::NoSeats);
    }
    if count > u64::from(max) {
        return Err(Rejection::LimitReached { limit: LimitKind::SeatsPerHold, max: u64::from(max) });
    }
    Ok(())
}

/// Names the lowest seat that is there twice.
#[inline]
pub(crate) fn check_distinct(seats: &[SeatIndex]) -> Result<(), Rejection> {
    if seats.len() < 2 { Ok(()) } else { check_several_distinct(seats) }
}

fn check_several_distinct(seats: &[SeatIndex]) -> Result<(), Rejection> {
    let mut sorted: SmallVec<SeatIndex, 16> = SmallVec::from(seats);
    sorted.sort_unstable();
    match sorted.windows(2).find(|pair| pair[0] == pair[1]) {
        Some(pair) => Err(Rejection::DuplicateSeat(pair[0])),
        None => Ok(()),
    }
}

#[inline]
fn check_range(state: &State, seats: &[SeatIndex]) -> Result<(), Rejection> {
    match seats.iter().find(|seat| !state.layout.contains(**seat)) {
        Some(&seat) => Err(Rejection::SeatOutOfRange { seat, capacity: state.capacity() }),
        None => Ok(()),
    }
}
