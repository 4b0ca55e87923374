//! Tests of `decide` that hold for every command.

use super::*;
use crate::testing::{Stage, hold};
use crate::{Form, Limits, Millis, RequestId, caller_name, evolve};

fn request(id: u8, fingerprint: u64, action: Action) -> Command {
    Command { request: Some(RequestStamp { id: RequestId([id; 16]), fingerprint }), ..action.into() }
}

fn send(stage: &mut Stage, command: &Command) -> Result<Answer, Rejection> {
    Ok(match decide(&stage.state, stage.now, command)? {
        Decision::Commit(entry) => evolve(&mut stage.state, &entry, &mut Vec::new()),
        Decision::Replay(answer) => answer,
    })
}

/// I8.
#[test]
fn a_repeated_request_gets_the_same_answer_and_changes_nothing() {
    let mut stage = Stage::new(Limits::default());
    let command = request(1, 7, hold("ann", &[1]));
    let answer = send(&mut stage, &command);
    stage.must(Action::ReleaseHold { buyer: "ann".into(), hold: HoldId(1) });
    let before = stage.state.clone();
    assert_eq!(send(&mut stage, &command), answer);
    assert!(stage.state == before);
    let other = request(1, 8, hold("ann", &[2]));
    assert_eq!(send(&mut stage, &other), Err(Rejection::RequestIdReused));
}

/// I8, also once the request is forgotten: who repeats it must not take for lost what they have bought.
#[test]
fn a_forgotten_payment_is_answered_with_its_order() {
    let mut stage = Stage::new(Limits { requests_remembered_max: 0, ..Limits::default() });
    let hold = stage.hold("ann", &[1]);
    let pay = |buyer: &str, payment_key: &str| {
        let (buyer, payment_key) = (buyer.into(), payment_key.into());
        let (tickets, amount_minor, coupon) = (Box::default(), 100, None);
        request(
            1,
            7,
            Action::BeginPayment {
                buyer,
                hold,
                tickets,
                amount_minor,
                payment_key,
                coupon,
                reference: None,
                route: None,
            },
        )
    };
    let answer = send(&mut stage, &pay("ann", "key"));
    assert_eq!(answer, Ok(Answer::PaymentBegun { order: OrderId(1), amount_minor: 100 }));
    stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
    let before = stage.state.clone();
    assert_eq!(send(&mut stage, &pay("ann", "key")), answer);
    for other in [pay("ben", "key"), pay("ann", "another key")] {
        assert_eq!(send(&mut stage, &other), Err(Rejection::HoldNotFound));
    }
    assert!(stage.state == before);
}

/// I8, also where the same request would ask for too many seats by now.
#[test]
fn a_repeated_request_is_not_judged_by_later_terms() {
    let mut stage = Stage::new(Limits::default());
    let command = request(1, 7, hold("ann", &[1, 2]));
    let answer = send(&mut stage, &command);
    let mut settings = stage.state.settings().clone();
    settings.limits.seats_per_hold_max = 1;
    let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings };
    stage.must(Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false });
    assert_eq!(send(&mut stage, &command), answer);
}

#[test]
fn entry_names_its_caller_and_has_the_newest_form() {
    let mut stage = Stage::new(Limits::default());
    stage.form = Form::OLDEST;
    stage.hold("ann", &[2]);
    let seats = [SeatIndex(1)].into_iter().collect();
    let command = Command { by: caller_name("admin", "kim"), ..Action::Block { seats }.into() };
    let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &command) else {
        panic!("the seat is free")
    };
    assert_eq!((&*entry.by, entry.form), ("admin:kim", Form::NEWEST));
}

#[test]
fn a_rejected_request_may_be_tried_again() {
    let mut stage = Stage::new(Limits::default());
    let id = stage.hold("ann", &[1]);
    let command = request(1, 7, hold("ben", &[1]));
    assert!(send(&mut stage, &command).is_err());
    stage.must(Action::ReleaseHold { buyer: "ann".into(), hold: id });
    assert!(send(&mut stage, &command).is_ok());
}

#[test]
fn answers_are_forgotten_by_age_and_by_number() {
    let limits = Limits { requests_remembered_max: 2, request_memory_ms: Millis(100), ..Limits::default() };
    let mut stage = Stage::new(limits);
    for number in 1..=3 {
        assert!(send(&mut stage, &request(number, 7, hold("ann", &[number.into()]))).is_ok());
    }
    // The first is decided afresh, and finds its own seat taken; the others are remembered.
    assert!(send(&mut stage, &request(1, 7, hold("ann", &[1]))).is_err());
    assert!(send(&mut stage, &request(2, 7, hold("ann", &[2]))).is_ok());
    stage.pass(Millis(100));
    assert!(send(&mut stage, &request(4, 7, hold("ben", &[9]))).is_ok());
    assert!(send(&mut stage, &request(3, 7, hold("ann", &[3]))).is_err());
}
