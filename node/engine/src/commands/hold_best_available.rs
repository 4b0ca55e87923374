//! Hold the best seats that are free together.

use super::hold::{hold_events, require_buyer_quota};
use super::over_time::Past;
use crate::best_available::Wish;
use crate::companions::Candidates;
use crate::event::Events;
use crate::{BuyerId, Rejection, State, Timestamp};

/// `allotment` is a position in the terms; none for the public sale.
pub(super) fn decide(
    state: &State,
    now: Timestamp,
    true_time: Timestamp,
    buyer: &BuyerId,
    wish: &Wish,
    allotment: Option<usize>,
) -> Result<Events, Rejection> {
    state.require_admission(now, true_time, buyer)?;
    let candidates = Candidates::new(state, now, state.seats.free_map_of(allotment), wish);
    let free = candidates.count();
    if free < wish.count {
        return Err(Rejection::NotEnoughSeats { free });
    }
    // Before the search, which is the expensive part. Enough free seats always make a choice, so the order does not show.
    let known = state.buyers.find(buyer);
    require_buyer_quota(state, known, wish.count)?;
    let past = Past::of(state, now, known);
    past.require_within_limits()?;
    let barred = past.barred(|seat| candidates.contains(seat));
    if free - (barred.seats.len() as u32) < wish.count {
        return Err(barred.into_rejection());
    }
    // A barred wheelchair place takes its companion seats with it, so the choice can still fail.
    let choice = candidates.choose(&barred.seats).ok_or_else(|| barred.into_rejection())?;
    Ok(hold_events(state, now, buyer, choice.seats, Some(choice.together)))
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, layout, seats, settings};
    use crate::{Action, CategoryIndex, Event, LimitKind, Limits, Rejection, SeatIndex, Seats, ZoneIndex};

    fn best(count: u32) -> Action {
        Action::HoldBestAvailable { buyer: "ann".into(), grade: None, count, category: None, zone: None }
    }

    /// What is chosen in these rows when these seats are taken.
    #[track_caller]
    fn check(rows: &[&[u32]], taken: &[u32], count: u32, expected: &[u32], expected_together: bool) {
        let mut stage = Stage::with(layout(rows), settings(Limits::default()));
        if !taken.is_empty() {
            stage.must(Action::Block { seats: seats(taken) });
        }
        let events = stage.must(best(count));
        let [Event::Held { seats: chosen, together, .. }] = &events[..] else { panic!("{events:?}") };
        let chosen: Vec<u32> = chosen.iter().map(|seat| seat.0).collect();
        assert_eq!((&chosen[..], *together), (expected, Some(expected_together)));
    }

    #[test]
    fn prefers_the_centre_and_the_front() {
        check(&[&[8], &[8]], &[], 2, &[3, 4], true);
        check(&[&[8], &[8]], &[3, 4], 2, &[11, 12], true);
        // The edge of the front row is as near as the centre of the second: the earlier row wins.
        check(&[&[4], &[4]], &[1, 2], 1, &[0], true);
    }

    #[test]
    fn leaves_no_seat_alone_unless_nothing_else_is_left() {
        // 2 and 3 are the centre of six, but four in the middle would leave one seat on either side.
        check(&[&[6]], &[], 4, &[0, 1, 2, 3], true);
        check(&[&[5]], &[], 3, &[0, 1, 2], true);
        check(&[&[3]], &[], 2, &[0, 1], true);
    }

    #[test]
    fn does_not_seat_across_an_aisle() {
        check(&[&[3, 3]], &[], 4, &[0, 1, 2, 3], false);
        check(&[&[3, 3], &[4]], &[], 4, &[6, 7, 8, 9], true);
    }

    #[test]
    fn splits_into_few_groups_near_to_each_other() {
        check(&[&[2], &[3], &[2]], &[], 5, &[2, 3, 4, 0, 1], false);
        check(&[&[2], &[2], &[2, 2]], &[0, 1], 4, &[2, 3, 4, 5], false);
    }

    #[test]
    fn gives_places_for_wheelchairs_to_who_asks_for_them() {
        // The front row is a zone of its own, and the second seat of the other row is a place for a wheelchair.
        let mut hall = layout(&[&[2], &[4]]);
        hall.zones.push("wheelchairs".into());
        hall.rows[0].zone = ZoneIndex(1);
        for seat in [0, 1, 3] {
            hall.seats[seat].is_for_wheelchair = true;
        }
        let mut stage = Stage::with(hall, settings(Limits::default()));
        let mut hold_two = |zone: Option<ZoneIndex>| -> Result<Seats, Rejection> {
            let (buyer, grade, category) = ("ann".into(), None, None);
            let events = stage.act(Action::HoldBestAvailable { buyer, grade, count: 2, category, zone })?;
            let [Event::Held { seats, .. }] = &events[..] else { panic!("{events:?}") };
            Ok(seats.clone())
        };
        assert_eq!(hold_two(None), Ok(seats(&[4, 5])));
        assert_eq!(hold_two(None), Err(Rejection::NotEnoughSeats { free: 1 }));
        assert_eq!(hold_two(Some(ZoneIndex(1))), Ok(seats(&[0, 1])));
    }

    #[test]
    fn names_what_is_wrong() {
        let mut stage =
            Stage::new(Limits { seats_per_buyer_max: 3, seats_per_hold_max: 4, ..Limits::default() });
        let filtered = |category, zone| Action::HoldBestAvailable {
            buyer: "ann".into(),
            grade: None,
            count: 1,
            category,
            zone,
        };
        let unknown = |what| Err(Rejection::UnknownFilter { what });
        assert_eq!(stage.act(filtered(Some(CategoryIndex(1)), None)), unknown("category"));
        assert_eq!(stage.act(filtered(None, Some(ZoneIndex(1)))), unknown("zone"));
        assert_eq!(stage.act(best(0)), Err(Rejection::NoSeats));
        let per_hold = Rejection::LimitReached { limit: LimitKind::SeatsPerHold, max: 4 };
        assert_eq!(stage.act(best(5)), Err(per_hold));
        let per_buyer = Rejection::LimitReached { limit: LimitKind::SeatsPerBuyer, max: 3 };
        assert_eq!(stage.act(best(4)), Err(per_buyer));
        let seven: Seats = (0..7).map(SeatIndex).collect();
        stage.must(Action::Block { seats: seven });
        assert_eq!(stage.act(best(4)), Err(Rejection::NotEnoughSeats { free: 3 }));
    }
}
