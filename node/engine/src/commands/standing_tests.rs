//! Standing areas through the commands that they change.

use crate::testing::*;
use crate::*;

/// Seats 0 to 3 in zone 0, and then an area of each capacity in a zone of its own. All have one category.
fn arena(capacities: &[u32]) -> Layout {
    let mut arena = layout(&[&[4]]);
    for &capacity in capacities {
        let (zone, row) = (ZoneIndex(arena.zones.len() as u16), RowIndex(arena.rows.len() as u32));
        let (category, first_seat) = (CategoryIndex(0), SeatIndex(arena.seats.len() as u32));
        let area = StandingArea { zone, category, first_seat, capacity };
        arena.zones.push(format!("area {}", zone.0).into());
        arena.rows.push(Row { zone, front_distance: 0, blocks: vec![area.places().collect()] });
        arena.seats.extend(area.places().map(|_| SeatPlace {
            category,
            row,
            centre_distance: 0,
            is_for_wheelchair: false,
        }));
        arena.standing_areas.push(area);
    }
    arena
}

fn stage(capacities: &[u32], change: impl FnOnce(&mut Settings)) -> Stage {
    let mut settings = settings(Limits { seats_per_buyer_max: 4, ..Limits::default() });
    change(&mut settings);
    Stage::with(arena(capacities), settings)
}

fn best(stage: &mut Stage, buyer: &str, count: u32, zone: Option<u16>) -> Result<Vec<u32>, Rejection> {
    let (buyer, zone) = (buyer.into(), zone.map(ZoneIndex));
    let events = stage.act(Action::HoldBestAvailable { buyer, grade: None, count, category: None, zone })?;
    let Event::Held { seats, .. } = &events[0] else { panic!("{events:?}") };
    Ok(seats.iter().map(|seat| seat.0).collect())
}

fn release(stage: &mut Stage, buyer: &str, hold: HoldId) -> Vec<Event> {
    stage.must(Action::ReleaseHold { buyer: buyer.into(), hold })
}

fn allot(settings: &mut Settings, places: &[u32]) {
    settings.extension.get_or_insert_default().allotments = vec![Allotment::new("fans", seats(places))];
}

#[test]
fn lowest_free_numbers_are_given_across_gaps_and_words() {
    let mut stage = stage(&[70, 9_000], |_| ());
    let blocked = (74..9_074).filter(|seat| ![75, 4_200, 9_073].contains(seat)).map(SeatIndex).collect();
    stage.must(Action::Block { seats: blocked });
    assert_eq!(best(&mut stage, "ann", 4, Some(2)), Err(Rejection::NotEnoughSeats { free: 3 }));
    assert_eq!(best(&mut stage, "ann", 3, Some(2)), Ok(vec![75, 4_200, 9_073]));
    assert_eq!(best(&mut stage, "ben", 2, Some(1)), Ok(vec![4, 5]));
}

#[test]
fn standing_places_are_given_only_where_there_is_nothing_else() {
    let mut stage = stage(&[5], |_| ());
    assert_eq!(best(&mut stage, "ann", 4, None), Ok(vec![0, 1, 2, 3]));
    assert_eq!(best(&mut stage, "ben", 1, None), Err(Rejection::NotEnoughSeats { free: 0 }));
}

#[test]
fn wheelchair_places_and_companion_seats_do_not_hide_standing_places() {
    let mut hall = arena(&[2, 3]);
    hall.seats[..2].iter_mut().for_each(|place| place.is_for_wheelchair = true);
    hall.companions = vec![(SeatIndex(2), SeatIndex(1)), (SeatIndex(3), SeatIndex(0))];
    let mut stage = Stage::with(hall, settings(Limits::default()));
    assert_eq!(best(&mut stage, "ann", 1, None), Ok(vec![4]));
    assert_eq!(best(&mut stage, "ben", 2, None), Ok(vec![6, 7]), "a party stays in one area if it can");
    assert_eq!(best(&mut stage, "cat", 2, None), Ok(vec![5, 8]));
    assert_eq!(best(&mut stage, "dan", 2, Some(0)), Ok(vec![1, 2]));
}

#[test]
fn buyer_who_gave_a_place_back_gets_the_next_number() {
    let mut stage = stage(&[2], |_| ());
    let hold = stage.hold("ann", &[4]);
    release(&mut stage, "ann", hold);
    assert!(matches!(best(&mut stage, "ann", 2, Some(1)), Err(Rejection::SeatGivenBack { .. })));
    assert_eq!(best(&mut stage, "ann", 1, Some(1)), Ok(vec![5]));
}

#[test]
fn area_has_one_waitlist_whichever_place_is_named() {
    let mut stage = stage(&[3], |_| ());
    let ann = stage.hold("ann", &[5, 6]);
    assert_eq!(stage.act(join("ben", 5)), Err(Rejection::SeatFree));
    stage.hold("cat", &[4]);
    [("ben", 6), ("cat", 4), ("dan", 5), ("eve", 5)]
        .into_iter()
        .for_each(|(buyer, seat)| stage.wait(buyer, seat));
    assert_eq!(stage.act(join("ben", 5)), Err(Rejection::AlreadyWaiting));
    assert_eq!(offers(&release(&mut stage, "ann", ann)), [("ben", 5), ("cat", 6)]);
    stage.must(Action::LeaveWaitlist { buyer: "dan".into(), seat: SeatIndex(6) });
    assert_eq!(stage.state.waitlist_position(&"eve".into(), SeatIndex(6)), Some(1));
    assert!(stage.state.waits_of(&"eve".into()).eq([SeatIndex(4)]));
}

#[test]
fn waiter_at_the_limit_gets_the_lowest_free_number_after_giving_a_seat_back() {
    let mut stage = stage(&[3], |settings| allot(settings, &[4]));
    let ann = stage.hold("ann", &[0, 1, 2, 3]);
    stage.wait("ann", 6);
    assert_eq!(offers(&release(&mut stage, "ann", ann)), [("ann", 5)]);
}

#[test]
fn allotted_numbers_reach_the_waitlist_only_at_their_release() {
    let mut stage = stage(&[4], |settings| allot(settings, &[4, 5]));
    let wish = best_available::Wish { count: 1, category: None, zone: None };
    let origin = HoldOrigin { allotment: "fans".into(), ..HoldOrigin::default() };
    let request = Box::new(AccessHold { seats: SeatChoice::Best(wish), origin, has_claim: true });
    stage.must(Action::HoldWithAccess { buyer: "fan".into(), grade: None, request });
    assert_eq!(stage.state.seat_claim(SeatIndex(4)), Some(SeatClaim::Hold(HoldId(1))));
    assert_eq!(best(&mut stage, "ann", 2, Some(1)), Ok(vec![6, 7]));
    stage.wait("ben", 4);
    assert_eq!(offers(&release(&mut stage, "fan", HoldId(1))), []);
    assert_eq!(offers(&stage.must(Action::ReleaseAllotment { id: "fans".into() })), [("ben", 4)]);
    assert_eq!(best(&mut stage, "cat", 1, Some(1)), Ok(vec![5]));
}

#[test]
fn places_are_drawn_after_their_resale_delay() {
    let delay = Millis(1_000);
    let returns = ReturnPolicy { rest_ms_min: delay, rest_ms_max: delay, is_drawn: true };
    let mut stage = stage(&[3], |settings| settings.returns = returns);
    let ann = stage.hold("ann", &[4, 5, 6]);
    ["ben", "cat"].into_iter().for_each(|buyer| stage.wait(buyer, 6));
    assert_eq!(offers(&release(&mut stage, "ann", ann)), []);
    stage.pass(delay);
    let events = stage.must(Action::ExpireHold { hold: HoldId(2) });
    let (mut buyers, places): (Vec<_>, Vec<_>) = offers(&events).into_iter().unzip();
    buyers.sort_unstable();
    assert_eq!((buyers, places), (vec!["ben", "cat"], vec![4, 5]));
}

#[test]
fn waiter_at_the_limit_is_drawn_for_a_place_that_they_may_hold_again_at_once() {
    let mut stage = stage(&[4], |settings| {
        settings.returns.is_drawn = true;
        settings.limits.over_time.hold_again_after_ms = Millis(0);
    });
    let ann = stage.hold("ann", &[4, 5, 6, 7]);
    stage.wait("ann", 4);
    assert_eq!(offers(&release(&mut stage, "ann", ann)), [("ann", 4)]);
}

#[test]
fn late_sale_of_a_place_leaves_its_buyer_in_the_waitlist() {
    let mut stage = stage(&[1], |_| ());
    let order = stage.begin_payment("ann", &[4]);
    stage.must(Action::DeclinePayment { order, reason: "timeout".into() });
    stage.wait("ann", 4);
    let events = stage.must(Action::CaptureLate {
        order,
        has_coupon: false,
        starts_at: None,
        receipt: Receipt::default(),
    });
    assert!(matches!(events[..], [Event::LateSold { .. }]), "{events:?}");
    assert_eq!(stage.state.waiter_count(SeatIndex(4)), 1);
}

/// Each way in which ann gives up place 4, her hold 1, unpaid.
const UNPAID_ENDS: [fn(&mut Stage) -> Vec<Event>; 3] = [
    |stage| release(stage, "ann", HoldId(1)),
    |stage| {
        stage.pass(Millis(600_000));
        stage.must(Action::ExpireHold { hold: HoldId(1) })
    },
    |stage| {
        let order = stage.begin_to_pay("ann", HoldId(1), 100);
        stage.pass(Millis(600_000));
        stage.must(Action::DeclinePayment { order, reason: "no cover".into() })
    },
];

#[test]
fn place_goes_past_the_waiter_who_gave_it_back() {
    for (end, is_drawn) in UNPAID_ENDS.into_iter().flat_map(|end| [(end, false), (end, true)]) {
        let mut stage = stage(&[1], |settings| settings.returns.is_drawn = is_drawn);
        stage.hold("ann", &[4]);
        ["ann", "bob"].into_iter().for_each(|buyer| stage.wait(buyer, 4));
        assert_eq!(offers(&end(&mut stage)), [("bob", 4)]);
        assert_eq!(stage.state.waitlist_position(&"ann".into(), SeatIndex(4)), Some(1));
        stage.pass(Millis(5_000));
        assert_eq!(offers(&release(&mut stage, "bob", HoldId(2))), [("ann", 4)], "the delay is over");
    }
}

#[test]
fn only_waiter_leaves_the_waitlist_with_the_place_that_stays_free() {
    for (end, is_drawn) in UNPAID_ENDS.into_iter().flat_map(|end| [(end, false), (end, true)]) {
        let mut stage = stage(&[1], |settings| settings.returns.is_drawn = is_drawn);
        stage.hold("ann", &[4]);
        stage.wait("ann", 4);
        assert_eq!(end(&mut stage)[1..], [Event::WaitlistLeft { seat: SeatIndex(4), buyer: "ann".into() }]);
        stage.hold("bob", &[4]);
    }
}

#[test]
fn barred_waiter_is_first_for_another_place_after_a_resale_delay() {
    let delay = Millis(1_000);
    let returns = ReturnPolicy { rest_ms_min: delay, rest_ms_max: delay, is_drawn: false };
    let mut stage = stage(&[2], |settings| settings.returns = returns);
    let (ann, dan) = (stage.hold("ann", &[4]), stage.hold("dan", &[5]));
    ["ann", "bob", "cat"].into_iter().for_each(|buyer| stage.wait(buyer, 4));
    release(&mut stage, "ann", ann);
    release(&mut stage, "dan", dan);
    stage.pass(delay);
    assert_eq!(offers(&stage.must(Action::ExpireHold { hold: HoldId(3) })), [("bob", 4)]);
    assert_eq!(offers(&stage.must(Action::ExpireHold { hold: HoldId(4) })), [("ann", 5)]);
}

#[test]
fn refunded_place_goes_past_its_buyer_only_after_their_own_refund() {
    for (by, offered_to) in
        [(RefundBy::Buyer("ann".into()), "bob"), (RefundBy::Admin { fee_minor: 0 }, "ann")]
    {
        let mut stage = stage(&[1], |_| ());
        stage.buy("ann", &[4]);
        ["ann", "bob"].into_iter().for_each(|buyer| stage.wait(buyer, 4));
        stage.must(refund_all(by, 1));
        assert_eq!(offers(&stage.must(Action::CompleteRefund { refund: RefundId(1) })), [(offered_to, 4)]);
    }
}
