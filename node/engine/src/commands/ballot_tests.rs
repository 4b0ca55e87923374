//! Ballots, across commands.

use crate::testing::*;
use crate::*;

const DAY: Millis = Millis(86_400_000);
const LOCKED: Rejection = Rejection::AllotmentClosed(AllotmentRefusal::InBallot);

fn step(ballot: &str, step: BallotStep) -> Action {
    Action::Ballot(Box::new(BallotRequest { ballot: ballot.into(), allotment: "club".into(), step }))
}

fn seat(buyer: &str, count: u32, (round, previous, position): (u32, u32, u32)) -> Action {
    let winner = BallotWinner {
        buyer: buyer.into(),
        category: CategoryIndex(0),
        count,
        round,
        position,
        previous,
        pay_within: DAY,
    };
    step("tour", BallotStep::Seat(winner))
}

/// Seats 0 to 3 are locked, and would be released in a second.
fn locked_stage() -> Stage {
    let club =
        Allotment { release_at_ms: Some(OPENS.0 + 1_000), ..Allotment::new("club", seats(&[0, 1, 2, 3])) };
    let extension = TermsExtension { allotments: vec![club], ..TermsExtension::default() };
    let mut stage = Stage::with_extension(settings(Limits::default()), extension);
    stage.must(step("tour", BallotStep::Lock));
    stage
}

fn changes_nothing(stage: &Stage, action: Action) -> bool {
    matches!(stage.decide(action), Ok(Decision::Replay(_)))
}

#[test]
fn winners_are_seated_once_and_in_order() {
    let mut stage = locked_stage();
    assert_eq!(stage.act(seat("bob", 1, (1, 2, 5))), Err(Rejection::NotDue));
    let until = stage.now.plus(DAY);
    assert!(
        matches!(stage.must(seat("ann", 2, (1, 0, 2)))[0], Event::Held { deadline, together: Some(true), .. } if deadline == until)
    );
    stage.must(seat("bob", 1, (1, 2, 5)));
    stage.assert_snapshot_restores();
    assert_eq!(stage.state.count_ballot_supply("club", CategoryIndex(0)), 1);
    stage.pass(DAY);
    stage.must(Action::ExpireHold { hold: HoldId(1) });
    assert!(
        changes_nothing(&stage, seat("ann", 2, (1, 0, 2)))
            && changes_nothing(&stage, step("tour", BallotStep::Lock))
    );
    stage.must(seat("cy", 3, (2, 0, 1)));
    assert!(changes_nothing(&stage, seat("bob", 1, (1, 2, 5))));
    assert_eq!(stage.state.ballot_lock("club").map(|lock| lock.groups), Some(2));
}

#[test]
fn lock_keeps_the_supply_until_the_end() {
    let mut stage = locked_stage();
    let order = stage.buy("ann", &[5]);
    let origin = HoldOrigin { allotment: "club".into(), is_box_office: true, ..HoldOrigin::default() };
    let request = Box::new(AccessHold { seats: SeatChoice::Named(seats(&[0])), origin, has_claim: false });
    let swap = SeatSwap { buyer: None, grade: None, order, pairs: vec![(SeatIndex(5), SeatIndex(0))] };
    let terms = Terms {
        revision: 1,
        display_name: "".into(),
        start_time: None,
        settings: settings(Limits::default()),
    };
    for action in [
        Action::HoldWithAccess { buyer: "ann".into(), grade: None, request },
        Action::Block { seats: seats(&[0]) },
        Action::ExchangeSeats(Box::new(swap)),
        Action::ReleaseAllotment { id: "club".into() },
        Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false },
        step("other", BallotStep::Lock),
    ] {
        assert_eq!(stage.act(action.clone()), Err(LOCKED), "{action:?}");
    }
    assert!(stage.state.next_release().is_none() && changes_nothing(&stage, step("other", BallotStep::End)));
    stage.must(step("tour", BallotStep::End));
    assert!(changes_nothing(&stage, step("tour", BallotStep::End)));
    assert_eq!(
        stage.act(step("tour", BallotStep::Lock)),
        Err(Rejection::AllotmentClosed(AllotmentRefusal::Released))
    );
    stage.hold("bob", &[0]);
}

#[test]
fn late_capture_does_not_take_seats_from_the_supply() {
    let mut stage = locked_stage();
    stage.must(seat("ann", 1, (1, 0, 1)));
    let price = stage.state.settings().price_minor_by_category[0];
    let order = stage.begin_to_pay("ann", HoldId(1), price);
    stage.must(Action::DeclinePayment { order, reason: "".into() });
    stage.must(Action::ReleaseHold { buyer: "ann".into(), hold: HoldId(1) });
    let events = stage.must(Action::CaptureLate {
        order,
        has_coupon: false,
        starts_at: None,
        receipt: Receipt::default(),
    });
    assert!(matches!(events[0], Event::RefundBegun { reason: RefundReason::LateCapture, .. }));
}

#[test]
fn cancelled_performance_seats_nobody_and_ends_without_a_release() {
    let mut stage = locked_stage();
    assert_eq!(stage.act(Action::DeletePerformance), Err(Rejection::PerformanceInUse));
    stage.must(Action::CancelPerformance);
    assert_eq!(stage.act(seat("ann", 1, (1, 0, 1))), Err(Rejection::PerformanceCancelled));
    assert!(matches!(stage.must(step("tour", BallotStep::End))[..], [Event::BallotEnded(_)]));
}
