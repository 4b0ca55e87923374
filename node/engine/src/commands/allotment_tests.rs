//! Allotments and holds of the box office, across commands.

use std::sync::Arc;

use crate::best_available::Wish;
use crate::testing::*;
use crate::*;

const LATER: Timestamp = Timestamp(OPENS.0 + 1_000);

/// Seats 0 to 2, for the grade `fan`.
fn club() -> Allotment {
    Allotment { grades: vec!["fan".into()], ..Allotment::new("club", seats(&[0, 1, 2])) }
}

fn allotting(allotments: &[Allotment], settings: Settings) -> Settings {
    let extension = TermsExtension { allotments: allotments.into(), ..TermsExtension::default() };
    Settings { extension: Some(Box::new(extension)), ..settings }
}

fn stage_with(allotment: Allotment) -> Stage {
    Stage::with(layout(&[&[10]]), allotting(&[allotment], settings(Limits::default())))
}

fn change(stage: &mut Stage, allotments: &[Allotment]) -> Vec<Event> {
    let (revision, settings) = (stage.state.terms_revision() + 1, stage.state.settings().clone());
    let terms = Terms {
        revision,
        display_name: "".into(),
        start_time: None,
        settings: allotting(allotments, settings),
    };
    stage.must(Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false })
}

fn access(grade: &str, allotment: &str, is_box_office: bool, seats: SeatChoice) -> Action {
    let origin = HoldOrigin { allotment: allotment.into(), is_box_office, ..HoldOrigin::default() };
    let request = Box::new(AccessHold { seats, origin, has_claim: false });
    Action::HoldWithAccess { buyer: "ann".into(), grade: Some(Grade(grade.into())), request }
}

fn fan(named: &[u32]) -> Action {
    access("FAN", "club", false, SeatChoice::Named(seats(named)))
}

fn best(count: u32) -> SeatChoice {
    SeatChoice::Best(Wish { count, category: None, zone: None })
}

fn release() -> Action {
    Action::ReleaseAllotment { id: "club".into() }
}

fn give_back(buyer: &str, hold: u64) -> Action {
    Action::ReleaseHold { buyer: buyer.into(), hold: HoldId(hold) }
}

fn blocked<T>(named: &[u32]) -> Result<T, Rejection> {
    Err(Rejection::SeatBlocked(seats(named).into_iter().collect()))
}

fn closed<T>(refusal: AllotmentRefusal) -> Result<T, Rejection> {
    Err(Rejection::AllotmentClosed(refusal))
}

#[test]
fn the_public_finds_allotted_seats_blocked() {
    let mut stage = stage_with(club());
    assert_eq!(stage.act(hold("bob", &[2, 3])), blocked(&[2]));
    assert_eq!(stage.act(join("bob", 2)), blocked(&[2]));
    assert_eq!(stage.state.public_status(SeatIndex(2)), Some(SeatStatus::Blocked));
    assert_eq!(stage.state.public_counts(), Counts { free: 7, blocked: 3, ..Counts::default() });
    let eight =
        Action::HoldBestAvailable { buyer: "bob".into(), grade: None, count: 8, category: None, zone: None };
    assert_eq!(stage.act(eight), Err(Rejection::NotEnoughSeats { free: 7 }));
}

#[test]
fn a_grade_holds_only_seats_of_its_allotment_and_they_return_to_it() {
    let mut stage = stage_with(club());
    assert_eq!(stage.act(fan(&[2, 3])), blocked(&[3]));
    assert_eq!(stage.act(access("vip", "club", false, best(1))), closed(AllotmentRefusal::NotForBuyer));
    assert_eq!(stage.act(access("fan", "press", false, best(1))), Err(Rejection::AllotmentNotFound));
    assert_eq!(stage.act(access("fan", "club", false, best(4))), Err(Rejection::NotEnoughSeats { free: 3 }));
    stage.must(access("fan", "club", false, best(3)));
    assert_eq!(stage.state.hold(HoldId(1)).unwrap().seats, seats(&[0, 1, 2]).as_slice());
    assert_eq!(stage.state.hold_origin(HoldId(1)).unwrap().allotment, "club");
    stage.must(give_back("ann", 1));
    assert_eq!(stage.act(hold("bob", &[0])), blocked(&[0]));
}

#[test]
fn an_allotment_has_its_own_opening_and_closes_with_the_last_phase() {
    let mut terms = allotting(&[Allotment { opens_at_ms: Some(500), ..club() }], settings(Limits::default()));
    terms.phases[0].closes_at = LATER;
    let mut stage = Stage::with(layout(&[&[10]]), terms);
    stage.now = Timestamp(499);
    assert_eq!(stage.act(fan(&[0])), closed(AllotmentRefusal::NotOpen { opens_at: Timestamp(500) }));
    stage.now = Timestamp(500);
    stage.must(fan(&[0]));
    stage.now = LATER;
    assert_eq!(stage.act(fan(&[1])), Err(Rejection::SaleNotOpen { opens_at: None }));
}

#[test]
fn a_release_is_final_and_ends_the_deadline() {
    let timed = Allotment { release_at_ms: Some(LATER.0), ..club() };
    let mut stage = stage_with(timed.clone());
    assert!(stage.state.has_deadlines());
    stage.must(release());
    assert_eq!(stage.decide(release()), Ok(Decision::Replay(Answer::Done)));
    change(&mut stage, &[timed]);
    assert!(!stage.state.has_deadlines());
    assert_eq!(stage.act(fan(&[0])), closed(AllotmentRefusal::Released));
    stage.hold("bob", &[0]);
}

#[test]
fn waiters_of_a_seat_that_was_allotted_later_get_it_at_the_release_or_removal() {
    for is_removed in [false, true] {
        let mut stage = Stage::new(Limits::default());
        stage.hold("bob", &[0]);
        stage.wait("cat", 0);
        change(&mut stage, &[club()]);
        assert_eq!(offers(&stage.must(give_back("bob", 1))), []);
        stage.must(Action::Block { seats: seats(&[0]) });
        assert_eq!(offers(&stage.must(Action::Unblock { seats: seats(&[0]) })), []);
        assert_eq!(offers(&change(&mut stage, &[club()])), []);
        let events = if is_removed { change(&mut stage, &[]) } else { stage.must(release()) };
        assert_eq!(offers(&events), [("cat", 0)]);
    }
}

#[test]
fn a_waiter_who_holds_the_seat_through_its_allotment_leaves_the_waitlist() {
    for is_box_office in [false, true] {
        let mut stage = Stage::new(Limits::default());
        stage.hold("bob", &[0]);
        stage.wait("ann", 0);
        change(&mut stage, &[club()]);
        stage.must(give_back("bob", 1));
        stage.must(access("fan", "club", is_box_office, best(3)));
        assert_eq!(stage.state.counts().waiters, 0);
    }
}

#[test]
fn a_late_capture_gets_the_free_seats_of_its_own_allotment() {
    let mut stage = stage_with(club());
    stage.must(fan(&[0]));
    let order = stage.begin_to_pay("ann", HoldId(1), 100);
    stage.pass(Millis(600_000));
    stage.must(Action::DeclinePayment { order, reason: "slow".into() });
    let capture =
        Action::CaptureLate { order, has_coupon: false, starts_at: None, receipt: Receipt::default() };
    assert!(matches!(stage.must(capture)[0], Event::LateSold { .. }));
}

#[test]
fn a_draw_passes_over_allotted_seats_until_their_release() {
    let returns = ReturnPolicy { is_drawn: true, ..ReturnPolicy::default() };
    let terms = allotting(&[club()], Settings { returns, ..settings(Limits::default()) });
    let mut stage = Stage::with(layout(&[&[10]]), terms);
    stage.must(fan(&[0]));
    stage.hold("bob", &[5]);
    stage.wait("cat", 5);
    assert_eq!(offers(&stage.must(give_back("ann", 1))), []);
    assert_eq!(offers(&stage.must(release())), [("cat", 0)]);
}

#[test]
fn a_late_capture_gets_no_seat_that_was_allotted_meanwhile() {
    let mut stage = Stage::new(Limits::default());
    let order = stage.begin_payment("bob", &[0]);
    stage.pass(Millis(600_000));
    stage.must(Action::DeclinePayment { order, reason: "slow".into() });
    let capture =
        Action::CaptureLate { order, has_coupon: false, starts_at: None, receipt: Receipt::default() };
    change(&mut stage, &[club()]);
    assert!(matches!(stage.must(capture)[0], Event::RefundBegun { .. }));
}

#[test]
fn the_box_office_is_bound_by_no_phase_pause_or_limit_of_the_buyer() {
    let limits = Limits { seats_per_buyer_max: 1, payment_attempts_max: 1, ..Limits::default() };
    let mut stage = Stage::with(layout(&[&[200]]), allotting(&[club()], settings(limits)));
    stage.now = Timestamp(1);
    stage.must(Action::PauseSale { reason: "".into(), holds_wait: false });
    let too_many = Rejection::LimitReached { limit: LimitKind::SeatsPerHold, max: 100 };
    assert_eq!(stage.act(access("", "", true, best(101))), Err(too_many));
    assert_eq!(stage.act(access("", "", true, SeatChoice::Named(seats(&[0])))), blocked(&[0]));
    stage.must(access("", "", true, best(100)));
    stage.must(access("", "club", true, best(3)));
    stage.begin_to_pay("ann", HoldId(1), 10_000);
    stage.begin_to_pay("ann", HoldId(2), 300);
    stage.must(Action::CancelPerformance);
    assert_eq!(stage.act(access("", "", true, best(1))), Err(Rejection::PerformanceCancelled));
}

#[test]
fn a_hold_that_the_box_office_gives_back_does_not_count_against_the_buyer() {
    let mut stage = Stage::new(Limits::default());
    stage.must(access("", "", true, SeatChoice::Named(seats(&[4]))));
    stage.must(give_back("ann", 1));
    stage.hold("ann", &[4]);
}

#[test]
fn a_snapshot_keeps_releases_and_the_origins_of_holds() {
    let mut stage = stage_with(club());
    stage.must(fan(&[0]));
    stage.must(release());
    let snapshot = decode_snapshot(&encode_snapshot(&stage.state.snapshot())).unwrap();
    let (layout, settings) = (stage.state.layout().clone(), stage.state.settings().clone());
    let restored = State::restore(Arc::new(layout), Arc::new(settings), snapshot).unwrap();
    assert_eq!(restored.hold_origin(HoldId(1)).unwrap().allotment, "club");
    assert_eq!((restored.allotment_released_at("club"), restored.public_counts().free), (Some(OPENS), 9));
}
