//! Hold seats that the buyer chose.
//!
//! The list of seats has passed `shape.rs` before: it is neither empty nor too long, and its seats exist and differ.
//! Whether the sale is open was asked in `mod.rs`.

use super::leave_waitlist::leave_for_seats;
use super::over_time::Past;
use super::shape;
use crate::companions::require_wheelchair_places;
use crate::event::Events;
use crate::state::buyers::Buyer;
use crate::state::seats::Claim;
use crate::{BuyerId, Event, LimitKind, Rejection, RequestId, SeatIndex, SeatList, Seats, State, Timestamp};

/// `allotment` is the position in the terms of the allotment that all seats must be in; none for the public sale.
pub(super) fn decide(
    state: &State,
    now: Timestamp,
    true_time: Timestamp,
    buyer: &BuyerId,
    seats: &Seats,
    allotment: Option<usize>,
) -> Result<Events, Rejection> {
    require_available(state, seats, |seat| state.seats.tags().of(seat) == allotment)?;
    // After the seats, so that the most frequent rejection needs no look-up of the buyer.
    state.require_admission(now, true_time, buyer)?;
    require_wheelchair_places(state, now, buyer, seats, &[])?;
    let known = state.buyers.find(buyer);
    require_buyer_quota(state, known, seats.len() as u32)?;
    let past = Past::of(state, now, known);
    past.require_within_limits()?;
    past.require_none_barred(seats)?;
    Ok(hold_events(state, now, buyer, Seats::from(&seats[..]), None))
}

/// The seats with which [`crate::decide`] rejects a hold as [`Rejection::SeatTaken`], whichever buyer, grade and fingerprint the hold
/// has. None if the hold may get another answer. `true_time` is the time of the decision without the command's `clock_lead`.
#[inline]
pub fn find_taken_seats(
    state: &State,
    true_time: Timestamp,
    request: RequestId,
    seats: &[SeatIndex],
) -> Option<SeatList> {
    shape::check_hold(state, seats).ok()?;
    let Err(Rejection::SeatTaken(taken)) = require_available(state, seats, |_| true) else { return None };
    // A phase that admits a buyer without a grade admits every buyer.
    let is_open = !state.is_deleted && state.require_open_phase(true_time, None).is_ok();
    (is_open && state.requests.find_sent(request).is_none()).then_some(taken)
}

/// The events of a new hold. Its buyer may be a waiter of a free seat that could not be offered, such as an allotted one, and then leaves
/// that waitlist (I6).
#[inline]
pub(super) fn hold_events(
    state: &State,
    now: Timestamp,
    buyer: &BuyerId,
    seats: Seats,
    together: Option<bool>,
) -> Events {
    if state.waitlists.waiters() == 0 {
        return Events::from([held(state, now, buyer, seats, together)]);
    }
    let mut events = leave_for_seats(state, buyer, &seats);
    events.insert(0, held(state, now, buyer, seats, together));
    events
}

/// The event of a new hold of free seats. `together` tells whether best available found seats side by side; it is none if the
/// buyer chose the seats.
pub(super) fn held(
    state: &State,
    now: Timestamp,
    buyer: &BuyerId,
    seats: Seats,
    together: Option<bool>,
) -> Event {
    let limits = &state.settings().limits;
    let deadline = now.plus(limits.hold_ttl_ms.min(limits.hold_total_ms_max));
    Event::Held { hold: state.holds.next_id(), buyer: buyer.clone(), seats, deadline, together }
}

/// Rejects a request for `more` seats if the buyer would then have more than `seats_per_buyer_max`: held, being paid or bought.
pub(super) fn require_buyer_quota(state: &State, buyer: Option<&Buyer>, more: u32) -> Result<(), Rejection> {
    let max = state.settings().limits.seats_per_buyer_max;
    if buyer.map_or(0, |buyer| buyer.claims).saturating_add(more) > max {
        return Err(Rejection::LimitReached { limit: LimitKind::SeatsPerBuyer, max: u64::from(max) });
    }
    Ok(())
}

/// Rejects a request for seats that are not free. The rejection names all that are taken, or else all that are blocked. A free seat
/// counts as blocked unless the caller `may_have` it, which depends on its allotment.
#[inline]
pub(super) fn require_available(
    state: &State,
    seats: &[SeatIndex],
    may_have: impl Fn(SeatIndex) -> bool,
) -> Result<(), Rejection> {
    let is_available = |seat| state.seats.is_free(seat) && may_have(seat);
    if seats.iter().all(|&seat| is_available(seat)) {
        return Ok(());
    }
    // Most requests of an on-sale end here, and `collect` would take longer than all the rest.
    let mut taken = SeatList::new();
    for &seat in
        seats.iter().filter(|&&seat| !matches!(state.seats.claim(seat), Claim::Free | Claim::Blocked))
    {
        taken.push(seat);
    }
    if !taken.is_empty() {
        return Err(Rejection::SeatTaken(taken));
    }
    Err(Rejection::SeatBlocked(seats.iter().copied().filter(|&seat| !is_available(seat)).collect()))
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::testing::{OPENS, Stage, hold, layout, seats, settings};
    use crate::{
        Action, Audience, Command, Grade, HoldId, Limits, Millis, SeatStatus, decide as decide_command,
    };

    /// Seats 1 and 2 are held, 3 is sold, 4 and 5 are blocked; ann has two seats, and three are the limit.
    fn stage() -> Stage {
        let mut stage =
            Stage::new(Limits { seats_per_hold_max: 4, seats_per_buyer_max: 3, ..Limits::default() });
        stage.hold("ann", &[1, 2]);
        stage.buy("ben", &[3]);
        stage.must(Action::Block { seats: seats(&[4, 5]) });
        stage
    }

    #[track_caller]
    fn check(buyer: &str, named: &[u32], expected: Rejection) {
        let mut stage = stage();
        let before = stage.state.clone();
        assert_eq!(stage.act(hold(buyer, named)), Err(expected));
        assert!(stage.state == before, "a rejection changes nothing");
    }

    #[test]
    fn takes_all_seats_until_the_deadline() {
        let mut stage = Stage::new(Limits::default());
        let deadline = OPENS.plus(Millis(600_000));
        let (buyer, named) = (BuyerId::from("ann"), seats(&[7, 3]));
        let event = Event::Held { hold: HoldId(1), buyer, seats: named, deadline, together: None };
        assert_eq!(stage.must(hold("ann", &[7, 3])), [event]);
        assert_eq!(stage.state.seat_status(SeatIndex(3)), Some(SeatStatus::Held));
        assert_eq!(stage.state.claims_of(&"ann".into()), 2);
    }

    #[test]
    fn rejects_what_is_not_free_or_not_a_list_of_seats() {
        check("cat", &[], Rejection::NoSeats);
        check("cat", &[6, 7, 6], Rejection::DuplicateSeat(SeatIndex(6)));
        check("cat", &[6, 10], Rejection::SeatOutOfRange { seat: SeatIndex(10), capacity: 10 });
        check("cat", &[0, 6, 7, 8, 9], Rejection::LimitReached { limit: LimitKind::SeatsPerHold, max: 4 });
        check("cat", &[3, 6, 1], Rejection::SeatTaken([SeatIndex(3), SeatIndex(1)].into()));
        check("cat", &[3, 4], Rejection::SeatTaken([SeatIndex(3)].into()));
        check("cat", &[6, 5, 4], Rejection::SeatBlocked([SeatIndex(5), SeatIndex(4)].into()));
    }

    #[test]
    fn counts_what_the_buyer_has() {
        check("ann", &[6, 7], Rejection::LimitReached { limit: LimitKind::SeatsPerBuyer, max: 3 });
        // What somebody else has matters more.
        check("ann", &[3, 6], Rejection::SeatTaken([SeatIndex(3)].into()));
        stage().must(hold("ann", &[6]));
        stage().must(hold("ben", &[6, 7]));
    }

    #[test]
    fn is_bound_to_the_open_phase() {
        let mut settings = settings(Limits::default());
        let general = settings.phases[0].clone();
        let (presale_opens, presale_closes) = (OPENS.plus(Millis(10)), OPENS.plus(Millis(20)));
        let general_opens = OPENS.plus(Millis(30));
        let audience = Audience::Presale(vec![Grade("vip".into())]);
        let window = (presale_opens, presale_closes);
        let presale =
            crate::SalePhase { audience, opens_at: window.0, closes_at: window.1, waitlist_open: false };
        let closes_at = OPENS.plus(Millis(40));
        settings.phases = vec![presale, crate::SalePhase { opens_at: general_opens, closes_at, ..general }];
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        let mut ask = |at: u64, grade: Option<&str>| {
            stage.now = OPENS.plus(Millis(at));
            let grade = grade.map(|name| Grade(name.into()));
            stage.decide(Action::Hold { buyer: "ann".into(), grade, seats: seats(&[0]) }).err()
        };
        assert_eq!(ask(9, Some("vip")), Some(Rejection::SaleNotOpen { opens_at: Some(presale_opens) }));
        assert_eq!(ask(10, Some("vip")), None);
        assert_eq!(ask(10, Some("gold")), Some(Rejection::PresaleOnly { opens_at: Some(general_opens) }));
        assert_eq!(ask(19, None), Some(Rejection::PresaleOnly { opens_at: Some(general_opens) }));
        assert_eq!(ask(20, Some("vip")), Some(Rejection::SaleNotOpen { opens_at: Some(general_opens) }));
        assert_eq!(ask(30, None), None);
        assert_eq!(ask(40, None), Some(Rejection::SaleNotOpen { opens_at: None }));
    }

    /// A journal with entries from the future is no reason to open the sale before its time, or to close it.
    #[test]
    fn phases_go_by_the_true_time() {
        let mut settings = settings(Limits::default());
        let (opens_at, closes_at) = (OPENS.plus(Millis(10)), OPENS.plus(Millis(20)));
        (settings.phases[0].opens_at, settings.phases[0].closes_at) = (opens_at, closes_at);
        let stage = Stage::with(layout(&[&[10]]), settings);
        let ask = |true_ms: u64, action: Action| {
            let clock_lead = Millis(86_400_000);
            let now = OPENS.plus(Millis(true_ms)).plus(clock_lead);
            decide_command(&stage.state, now, &Command { clock_lead, ..action.into() }).err()
        };
        let (buyer, grade, category, zone) = ("ann".into(), None, None, None);
        let best = Action::HoldBestAvailable { buyer, grade, count: 1, category, zone };
        for wish in [hold("ann", &[1]), best] {
            assert_eq!(ask(9, wish.clone()), Some(Rejection::SaleNotOpen { opens_at: Some(opens_at) }));
            assert_eq!(ask(10, wish.clone()), None);
            assert_eq!(ask(20, wish), Some(Rejection::SaleNotOpen { opens_at: None }));
        }
    }
}
