//! An entry is replayed by the rules of its form. The tests compare the last form without a rule and the first with it.

use crate::testing::*;
use crate::*;

const ORDER: OrderId = OrderId(1);
const ADMIN: RefundBy = RefundBy::Admin { fee_minor: 0 };

fn stage_in(form: Form, settings: Settings) -> Stage {
    Stage { form, ..Stage::with(layout(&[&[10]]), settings) }
}

fn request_id(number: u8) -> RequestId {
    RequestId([number; 16])
}

/// Commits a command under this request id, and returns its answer.
fn send(stage: &mut Stage, number: u8, action: Action) -> Answer {
    let request = Some(RequestStamp { id: request_id(number), fingerprint: 0 });
    let decision = stage.decide_command(&Command { request, ..action.into() });
    let Ok(Decision::Commit(entry)) = decision else { panic!("{decision:?}") };
    evolve(&mut stage.state, &entry, &mut Vec::new())
}

fn pay(hold: HoldId, amount_minor: i64, coupon: Option<ReservedCoupon>) -> Action {
    Action::BeginPayment {
        buyer: "ann".into(),
        hold,
        tickets: Box::default(),
        amount_minor,
        payment_key: "key".into(),
        coupon: coupon.map(Box::new),
        reference: None,
        route: None,
    }
}

fn release(hold: HoldId) -> Action {
    Action::ReleaseHold { buyer: "ann".into(), hold }
}

fn pause(holds_wait: bool) -> Action {
    Action::PauseSale { reason: "".into(), holds_wait }
}

#[test]
fn entry_without_a_request_forgets_outdated_requests_before_form_4() {
    for (form, is_remembered) in [(Form::V3, false), (Form::V4, true)] {
        let mut stage = stage_in(form, settings(Limits::default()));
        send(&mut stage, 1, hold("ann", &[1]));
        stage.pass(Limits::default().request_memory_ms);
        stage.hold("ben", &[2]);
        assert_eq!(stage.state.has_answered(request_id(1)), is_remembered, "{form:?}");
    }
}

#[test]
fn request_forgets_only_a_few_outdated_requests_before_form_4() {
    for (form, remembered) in [(Form::V3, 3), (Form::V4, 1)] {
        let mut stage = stage_in(form, settings(Limits::default()));
        for seat in 0..10 {
            send(&mut stage, seat, Action::Block { seats: seats(&[seat.into()]) });
        }
        stage.pass(Limits::default().request_memory_ms);
        send(&mut stage, 10, Action::Unblock { seats: seats(&[0]) });
        assert_eq!(stage.state.requests.iter().count(), remembered, "{form:?}");
    }
}

#[test]
fn payment_is_forgotten_last_from_form_4_on() {
    for (form, is_remembered) in [(Form::V3, false), (Form::V4, true)] {
        let mut stage = stage_in(form, settings(Limits { requests_remembered_max: 2, ..Limits::default() }));
        let id = stage.hold("ann", &[1]);
        send(&mut stage, 1, pay(id, 100, None));
        send(&mut stage, 2, hold("ben", &[2]));
        send(&mut stage, 3, hold("cat", &[3]));
        assert_eq!(stage.state.has_answered(request_id(1)), is_remembered, "{form:?}");
    }
}

#[test]
fn returned_seat_is_barred_from_form_4_on() {
    for (form, is_barred) in [(Form::V3, false), (Form::V4, true)] {
        let mut stage = stage_in(form, settings(Limits::default()));
        let id = stage.hold("ann", &[1]);
        stage.must(release(id));
        stage.buy("ben", &[2]);
        stage.must(refund_all(RefundBy::Buyer("ben".into()), 1));
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        let refusals = [hold("ann", &[1]), hold("ben", &[2])].map(|again| stage.decide(again).is_err());
        assert_eq!(refusals, [is_barred; 2], "{form:?}");
    }
}

#[test]
fn accounts_for_a_refund_are_counted_from_form_4_on() {
    for (form, accounts_given) in [(Form::V3, 0), (Form::V4, 1)] {
        let mut stage = stage_in(form, settings(Limits::default()));
        stage.buy("ann", &[1]);
        stage.must(refund_all(ADMIN, 1));
        let Ok(Decision::Commit(entry)) = stage.decide(hold("ben", &[2])) else { panic!("the seat is free") };
        let events = [Event::RefundAccountGiven { refund: RefundId(1), order: ORDER }].into();
        evolve(&mut stage.state, &Entry { events, ..entry }, &mut Vec::new());
        assert_eq!(stage.state.orders.find(ORDER).map(|order| order.accounts_given), Some(accounts_given));
    }
}

#[test]
fn pause_moves_the_beginning_of_a_rest_before_form_5() {
    for (form, moved_ms) in [(Form::V4, 100), (Form::V5, 0)] {
        let returns = ReturnPolicy { rest_ms_min: Millis(500), rest_ms_max: Millis(500), is_drawn: false };
        let mut stage = stage_in(form, Settings { returns, ..settings(Limits::default()) });
        let id = stage.hold("ann", &[1]);
        stage.must(release(id));
        stage.must(pause(true));
        stage.pass(Millis(100));
        stage.must(Action::ResumeSale);
        let rest = stage.state.holds.find(HoldId(2)).expect("the seat rests");
        assert_eq!(rest.created_at, OPENS.plus(Millis(moved_ms)), "{form:?}");
    }
}

#[test]
fn hold_that_has_met_a_pause_counts_as_unpaid_before_form_6() {
    let over_time = LimitsOverTime { unpaid_seat_time_ms_per_day_max: Millis(1), ..LimitsOverTime::NONE };
    for (form, is_counted) in [(Form::V5, true), (Form::V6, false)] {
        for ends_in_pause in [true, false] {
            let mut stage = stage_in(form, settings(Limits { over_time, ..Limits::default() }));
            let id = stage.hold("ann", &[1]);
            stage.pass(Millis(100));
            stage.must(pause(false));
            let mut steps = [Action::ResumeSale, release(id)];
            steps.rotate_left(ends_in_pause.into());
            for step in steps {
                stage.must(step);
            }
            assert_eq!(stage.decide(hold("ann", &[2])).is_err(), is_counted, "{form:?}");
            // A snapshot of form 5 has no place for the last paused hold.
            stage.assert_snapshot_restores();
        }
    }
}

#[test]
fn extension_is_answered_with_the_expiry_from_form_9_on() {
    for (form, has_expiry) in [(Form::V8, false), (Form::V9, true)] {
        let mut stage = stage_in(form, settings(Limits::default()));
        let hold = stage.hold("ann", &[1]);
        stage.pass(Millis(100));
        let answer = send(&mut stage, 1, Action::ExtendHold { buyer: "ann".into(), hold });
        assert_eq!(matches!(answer, Answer::ExtendedUntil { .. }), has_expiry, "{answer:?}");
    }
}

#[test]
fn next_ticket_of_a_seat_has_a_later_issue_time_from_form_9_on() {
    for (form, later_ms) in [(Form::V8, 0), (Form::V9, 1)] {
        let mut stage = stage_in(form, settings(Limits::default()));
        stage.buy("ann", &[1]);
        stage.must(refund_all(ADMIN, 1));
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        stage.buy("ben", &[1]);
        assert_eq!(stage.state.issue_time(SeatIndex(1)), Some(OPENS.plus(Millis(later_ms))), "{form:?}");
    }
}

#[test]
fn change_of_terms_is_answered_with_its_revision_from_form_10_on() {
    let changed = Answer::TermsChanged { sequence: Sequence(1), revision: 1 };
    for (form, expected) in [(Form::V9, Answer::Done), (Form::V10, changed)] {
        let settings = settings(Limits::default());
        let mut stage = stage_in(form, settings.clone());
        let terms =
            Box::new(Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings });
        assert_eq!(send(&mut stage, 1, Action::ChangeTerms { terms, assumes_no_buyers: false }), expected);
    }
}

#[test]
fn failed_refund_opens_a_transfer_link_again_before_form_11() {
    for (form, is_open) in [(Form::V10, true), (Form::V11, false)] {
        let transfer_policy = Some(TransferPolicy { close_before_start_ms: 0, closes_at_ms: None });
        let extension = TermsExtension { transfer_policy, ..TermsExtension::default() };
        let mut stage = Stage { form, ..Stage::with_extension(settings(Limits::default()), extension) };
        let transfer = |buyer: &str, step| {
            Action::Transfer(Box::new(TransferRequest { buyer: Some(buyer.into()), order: ORDER, step }))
        };
        stage.buy("ann", &[1]);
        stage.must(transfer("ann", TransferStep::Offer { seats: seats(&[1]), secret: "secret".into() }));
        stage.must(refund_all(ADMIN, 1));
        stage.must(Action::FailRefund { refund: RefundId(1), reason: "closed account".into() });
        let accepted = stage.act(transfer("ben", TransferStep::Accept { secret: "secret".into() }));
        assert_eq!(accepted.is_ok(), is_open, "{form:?}");
    }
}

/// Ann has paid 50 for two seats, in an entry that has no charges.
fn stage_with_order_of_form_2(fee: RefundFee) -> Stage {
    let refunds = RefundPolicy { fee, ..RefundPolicy::default() };
    let mut stage = stage_in(Form::V2, Settings { refunds, ..settings(Limits::default()) });
    let id = stage.hold("ann", &[1, 2]);
    stage.must(pay(id, 50, Some(coupon("half", 150))));
    stage.must(Action::ConfirmPayment { order: ORDER, receipt: Receipt::default() });
    Stage { form: Form::NEWEST, ..stage }
}

#[test]
fn fee_per_seat_of_an_order_of_form_2_is_at_most_the_share_of_that_seat() {
    for (fee_minor, expected) in [(10, (30, 20)), (40, (0, 50))] {
        let mut stage = stage_with_order_of_form_2(RefundFee::PerSeatMinor(fee_minor));
        stage.must(refund_all(RefundBy::Buyer("ann".into()), 1));
        let refund = stage.state.refund(RefundId(1)).expect("it began");
        assert_eq!((refund.amount_minor, refund.fee_minor), expected);
    }
}

#[test]
fn order_of_form_2_cannot_be_exchanged() {
    let mut stage = stage_with_order_of_form_2(RefundFee::PerSeatMinor(0));
    let swap = SeatSwap { buyer: None, grade: None, order: ORDER, pairs: vec![(SeatIndex(1), SeatIndex(5))] };
    let refusal = Rejection::ExchangeNotAllowed(ExchangeRefusal::NoCharges);
    assert_eq!(stage.act(Action::ExchangeSeats(Box::new(swap))), Err(refusal));
}
