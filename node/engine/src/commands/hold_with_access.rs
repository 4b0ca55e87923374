//! Hold seats of an allotment, or hold seats at the box office.

use super::hold::{self, hold_events, require_available};
use super::hold_best_available;
use super::shape::{self, SeatChoice};
use crate::companions::Candidates;
use crate::event::Events;
use crate::{AllotmentRefusal, BuyerId, Form, Grade, HoldOrigin, Rejection, Seats, State, Timestamp};

/// The most seats in one hold of the box office.
pub const BOX_OFFICE_SEATS_MAX: u32 = 100;

/// A hold outside the public sale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccessHold {
    pub seats: SeatChoice,
    /// The allotment, and whether the box office asks. The hold keeps it.
    pub origin: HoldOrigin,
    /// Whether the caller's token names the allotment, so that no grade is needed.
    pub has_claim: bool,
}

pub(super) fn decide(
    state: &State,
    now: Timestamp,
    true_time: Timestamp,
    buyer: &BuyerId,
    grade: Option<&Grade>,
    request: &AccessHold,
) -> Result<Events, Rejection> {
    if request.origin.is_box_office {
        let (seats, together) = choose_for_box_office(state, now, &request.origin.allotment, &request.seats)?;
        return Ok(hold_events(state, now, buyer, seats, together));
    }
    shape::check_choice(state, &request.seats, state.settings().limits.seats_per_hold_max)?;
    let position = find_unreleased(state, &request.origin.allotment)?;
    state.require_running_sale()?;
    let allotment = &state.settings().allotments()[position];
    if !request.has_claim && !allotment.admits(grade) {
        return Err(Rejection::AllotmentClosed(AllotmentRefusal::NotForBuyer));
    }
    if state.settings().is_sale_over(true_time) {
        return Err(Rejection::SaleNotOpen { opens_at: None });
    }
    let opens_at = state.settings().opening_of(allotment);
    if true_time < opens_at {
        return Err(Rejection::AllotmentClosed(AllotmentRefusal::NotOpen { opens_at }));
    }
    state.require_form(Form::V9)?;
    match &request.seats {
        SeatChoice::Named(seats) => hold::decide(state, now, true_time, buyer, seats, Some(position)),
        SeatChoice::Best(wish) => {
            hold_best_available::decide(state, now, true_time, buyer, wish, Some(position))
        }
    }
}

/// Checks or chooses free seats of an allotment, or public ones if `allotment` is empty. Phases, admissions, a pause and the limits of
/// buyers do not apply. For best available, it also returns whether the seats are side by side.
pub(super) fn choose_for_box_office(
    state: &State,
    now: Timestamp,
    allotment: &str,
    choice: &SeatChoice,
) -> Result<(Seats, Option<bool>), Rejection> {
    shape::check_choice(state, choice, BOX_OFFICE_SEATS_MAX)?;
    state.require_form(Form::V9)?;
    if state.cancelled_at.is_some() {
        return Err(Rejection::PerformanceCancelled);
    }
    let position = if allotment.is_empty() { None } else { Some(find_unreleased(state, allotment)?) };
    match choice {
        SeatChoice::Named(seats) => {
            require_available(state, seats, |seat| state.seats.tags().of(seat) == position)?;
            Ok((seats.clone(), None))
        }
        SeatChoice::Best(wish) => {
            let candidates = Candidates::new(state, now, state.seats.free_map_of(position), wish);
            let choice =
                candidates.choose(&[]).ok_or(Rejection::NotEnoughSeats { free: candidates.count() })?;
            Ok((choice.seats, Some(choice.together)))
        }
    }
}

/// The position of an allotment in the terms.
fn find_unreleased(state: &State, id: &str) -> Result<usize, Rejection> {
    let position = state.settings().allotments().iter().position(|allotment| allotment.id == id);
    match state.allotment_released_at(id) {
        Some(_) => Err(Rejection::AllotmentClosed(AllotmentRefusal::Released)),
        None => position.ok_or(Rejection::AllotmentNotFound),
    }
}
