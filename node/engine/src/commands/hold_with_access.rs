//! Hold seats of an allotment, at the box office, or with a reservation of an access code.

use super::hold::{self, hold_events, require_available};
use super::shape::{self, SeatChoice};
use super::{hold_best_available, long_hold};
use crate::companions::Candidates;
use crate::event::Events;
use crate::{AllotmentRefusal, BuyerId, Grade, HoldOrigin, Rejection, SeatIndex, Seats, State, Timestamp};

/// The most seats in one hold of the box office.
pub const BOX_OFFICE_SEATS_MAX: u32 = 100;

/// A hold that has an origin.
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
        let (seats, together) =
            choose_for_box_office(state, now, &request.origin.allotment, &request.seats, &[])?;
        // Only the box office can hold seats in a pause, at whose end every deadline is moved by its whole length.
        let mut events = hold_events(state, state.hold_time(now), buyer, seats, together);
        if let Some(until_ms) = request.origin.long_until_ms {
            long_hold::set_deadline(state, now, Timestamp(until_ms), &mut events)?;
        }
        return Ok(events);
    }
    shape::check_choice(state, &request.seats, state.settings().limits.seats_per_hold_max)?;
    let position = if request.origin.allotment.is_empty() {
        state.require_open_phase(true_time, grade)?;
        None
    } else {
        Some(find_open(state, true_time, grade, request)?)
    };
    match &request.seats {
        SeatChoice::Named(seats) => hold::decide(state, now, true_time, buyer, seats, position),
        SeatChoice::Best(wish) => hold_best_available::decide(state, now, true_time, buyer, wish, position),
    }
}

/// The position of the request's allotment in the terms, if it is open to the buyer.
fn find_open(
    state: &State,
    true_time: Timestamp,
    grade: Option<&Grade>,
    request: &AccessHold,
) -> Result<usize, Rejection> {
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
    Ok(position)
}

/// Checks or chooses free seats of an allotment, or public ones if `allotment` is empty. Phases, admissions, a pause and the limits of
/// buyers do not apply. For best available, it also returns whether the seats are side by side.
pub(super) fn choose_for_box_office(
    state: &State,
    now: Timestamp,
    allotment: &str,
    choice: &SeatChoice,
    avoided: &[SeatIndex],
) -> Result<(Seats, Option<bool>), Rejection> {
    shape::check_choice(state, choice, BOX_OFFICE_SEATS_MAX)?;
    if state.settings().is_draft() {
        return Err(Rejection::Draft);
    }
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
            let avoided: Vec<_> = avoided.iter().copied().filter(|&seat| candidates.contains(seat)).collect();
            let free = candidates.count_without(&avoided);
            let choice = (free >= wish.count)
                .then(|| candidates.choose(&avoided))
                .flatten()
                .ok_or(Rejection::NotEnoughSeats { free })?;
            Ok((choice.seats, Some(choice.together)))
        }
    }
}

/// The position of an allotment in the terms.
fn find_unreleased(state: &State, id: &str) -> Result<usize, Rejection> {
    state.require_unlocked(id)?;
    let position = state.settings().allotments().iter().position(|allotment| allotment.id == id);
    match state.allotment_released_at(id) {
        Some(_) => Err(Rejection::AllotmentClosed(AllotmentRefusal::Released)),
        None => position.ok_or(Rejection::AllotmentNotFound),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Stage, seats};
    use crate::{Action, HoldId, Limits, OrderId, OrderStateName, Receipt, TicketChoice};

    /// The state of an order whose money is captured after a decline, with these reservations of its hold and its ticket types.
    fn capture_late(of_hold: Option<u64>, of_types: Option<u64>, is_released: bool) -> OrderStateName {
        let mut stage = Stage::new(Limits::default());
        let origin = HoldOrigin { code_reservation: of_hold, ..HoldOrigin::default() };
        let request =
            Box::new(AccessHold { seats: SeatChoice::Named(seats(&[1])), origin, has_claim: false });
        stage.must(Action::HoldWithAccess { buyer: "ann".into(), grade: None, request });
        let (hold, order) = (HoldId(1), OrderId(1));
        stage.must(Action::BeginPayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::new(TicketChoice { code_reservation: of_types, ..TicketChoice::default() }),
            amount_minor: 100,
            payment_key: "key".into(),
            coupon: None,
            reference: None,
            route: None,
        });
        stage.must(Action::DeclinePayment { order, reason: "no cover".into() });
        if is_released {
            stage.must(Action::ReleaseHold { buyer: "ann".into(), hold });
        }
        stage.must(Action::CaptureLate {
            order,
            has_coupon: false,
            starts_at: None,
            receipt: Receipt::default(),
        });
        stage.state.order(order).expect("it was begun").state
    }

    #[test]
    fn late_capture_sells_only_seats_that_still_count_towards_their_code() {
        assert_eq!(capture_late(Some(7), None, false), OrderStateName::Paid);
        assert_eq!(capture_late(None, None, true), OrderStateName::Paid);
        assert_eq!(capture_late(Some(7), None, true), OrderStateName::Refunding);
        assert_eq!(capture_late(None, Some(8), false), OrderStateName::Refunding);
    }

    #[test]
    fn box_office_hold_from_a_pause_has_its_usual_time_after_the_pause() {
        let (mut stage, hour) = (Stage::new(Limits::default()), crate::Millis(3_600_000));
        stage.must(Action::PauseSale { reason: "".into(), holds_wait: true });
        stage.pass(hour);
        let origin = HoldOrigin { is_box_office: true, ..HoldOrigin::default() };
        let request =
            Box::new(AccessHold { seats: SeatChoice::Named(seats(&[1])), origin, has_claim: false });
        stage.must(Action::HoldWithAccess { buyer: "ann".into(), grade: None, request });
        stage.pass(hour);
        stage.must(Action::ResumeSale);
        let left = stage.state.hold(HoldId(1)).map(|hold| hold.deadline.since(stage.now));
        assert_eq!(left, Some(Limits::default().hold_ttl_ms));
    }
}
