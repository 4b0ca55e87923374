//! Partial refunds and exchanges under `remaining_seats_must_qualify`.

use crate::testing::*;
use crate::*;

const ORDER: OrderId = OrderId(1);

fn terms(must_qualify: bool) -> Settings {
    let extension = TermsExtension {
        remaining_seats_must_qualify: must_qualify,
        exchanges_max: 5,
        companion_release_ms: Some(OPENS.0 + 1_000),
        ..TermsExtension::default()
    };
    let (price_minor_by_category, extension) = (vec![100, 100], Some(Box::new(extension)));
    Settings { price_minor_by_category, extension, booking_fee_minor: 0, ..settings(Limits::default()) }
}

/// Seat 8 is the companion of seat 9. Coupons are not for seat 7.
fn stage(settings: Settings) -> Stage {
    let mut layout = layout(&[&[10]]);
    layout.categories.push("box".into());
    layout.seats[7].category = CategoryIndex(1);
    layout.seats[9].is_for_wheelchair = true;
    layout.companions = vec![(SeatIndex(8), SeatIndex(9))];
    Stage::with(layout, settings)
}

/// Its first seat is free if the buyer takes two.
fn two_for_one() -> ReservedCoupon {
    ReservedCoupon { seats_max: 1, spend_min_minor: 200, ..coupon("c", 100) }
}

fn buy_with(stage: &mut Stage, coupon: ReservedCoupon, named: &[u32], amount_minor: i64) {
    let hold = stage.hold("ann", named);
    stage.must(Action::BeginPayment {
        buyer: "ann".into(),
        hold,
        tickets: Box::default(),
        amount_minor,
        payment_key: "key".into(),
        coupon: Some(Box::new(coupon)),
        reference: None,
        route: None,
    });
    stage.must(Action::ConfirmPayment { order: ORDER, receipt: Receipt::default() });
}

/// `expected` are the seats that have to go back as well.
#[track_caller]
fn check(stage: &Stage, given_back: &[u32], expected: &[u32]) {
    let quote =
        stage.state.quote_refund(stage.now, &RefundBy::Buyer("ann".into()), ORDER, &seats(given_back));
    let refusal = Rejection::RemainingSeatsUnqualified(seats(expected).into_iter().collect());
    assert_eq!(quote.err(), (!expected.is_empty()).then_some(refusal));
}

fn exchange(pairs: &[(u32, u32)]) -> Action {
    let pairs = pairs.iter().map(|&(old, new)| (SeatIndex(old), SeatIndex(new))).collect();
    Action::ExchangeSeats(Box::new(SeatSwap { buyer: Some("ann".into()), grade: None, order: ORDER, pairs }))
}

fn change_terms(stage: &mut Stage, must_qualify: bool, start_time: Option<Timestamp>) {
    let (revision, settings) = (stage.state.terms_revision() + 1, terms(must_qualify));
    let terms = Terms { revision, display_name: "Carmen".into(), start_time, settings };
    stage.must(Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false });
}

#[test]
fn free_seat_of_a_coupon_needs_the_minimum_spend() {
    let mut stage = stage(terms(true));
    buy_with(&mut stage, two_for_one(), &[1, 2, 3, 7], 300);
    check(&stage, &[2], &[]);
    check(&stage, &[2, 3], &[1]);
    check(&stage, &[1, 2, 3], &[]);
    check(&stage, &[], &[]);

    let (by, note) = (RefundBy::Buyer("ann".into()), "".into());
    stage.must(Action::BeginRefund {
        by,
        order: ORDER,
        seats: seats(&[2]),
        note,
        to_account: false,
        confirmed_minor: None,
    });
    stage.must(Action::CompleteRefund { refund: RefundId(1) });
    stage.must(exchange(&[(1, 5)]));
    let (layout, settings) = (stage.state.layout.clone(), stage.state.terms_in_force.settings.clone());
    let snapshot = decode_snapshot(&encode_snapshot(&stage.state.snapshot())).unwrap();
    stage.state = State::restore(layout, settings, snapshot).unwrap();
    check(&stage, &[3], &[5]);
    check(&stage, &[7], &[]);
    assert!(
        stage.state.quote_refund(stage.now, &RefundBy::Admin { fee_minor: 0 }, ORDER, &seats(&[3])).is_ok()
    );
    stage.must(Action::CancelPerformance);
    check(&stage, &[3], &[]);
}

#[test]
fn waived_booking_fee_needs_the_minimum_spend() {
    let mut stage = stage(Settings { booking_fee_minor: 5, ..terms(true) });
    let waiver = ReservedCoupon { waives_booking_fee: true, spend_min_minor: 200, ..coupon("c", 0) };
    buy_with(&mut stage, waiver, &[1, 2], 200);
    check(&stage, &[2], &[1]);
}

#[test]
fn coupon_without_a_minimum_spend_binds_no_seats() {
    let mut stage = stage(terms(true));
    buy_with(&mut stage, coupon("c", 100), &[1, 2], 100);
    check(&stage, &[2], &[]);
}

#[test]
fn companion_seat_goes_back_with_its_wheelchair_place_until_its_release() {
    let mut stage = stage(terms(true));
    stage.buy("ann", &[8, 9, 1]);
    check(&stage, &[9], &[8]);
    check(&stage, &[8], &[]);
    check(&stage, &[8, 9], &[]);
    let alone = Rejection::CompanionAlone([(SeatIndex(8), SeatIndex(9))].into());
    assert_eq!(stage.decide(exchange(&[(9, 2)])), Err(alone));
    assert!(stage.decide(exchange(&[(8, 3), (9, 2)])).is_ok());
    stage.pass(Millis(1_000));
    check(&stage, &[9], &[]);
}

#[test]
fn companion_seat_in_another_order_counts() {
    let mut stage = stage(terms(true));
    stage.buy("ann", &[9]);
    stage.buy("ann", &[8]);
    check(&stage, &[], &[8]);
}

#[test]
fn buyer_has_the_better_terms_until_the_start() {
    let mut earlier = stage(terms(false));
    buy_with(&mut earlier, two_for_one(), &[1, 2], 100);
    check(&earlier, &[2], &[]);
    change_terms(&mut earlier, true, Some(OPENS.plus(Millis(10))));
    check(&earlier, &[2], &[]);
    earlier.pass(Millis(10));
    check(&earlier, &[2], &[1]);
    change_terms(&mut earlier, false, None);
    check(&earlier, &[2], &[]);
}

#[test]
fn companion_seat_is_bought_only_beside_a_place_that_stays_paid() {
    let alone = Err(Rejection::CompanionAlone([(SeatIndex(8), SeatIndex(9))].into()));
    let pay = |hold| Action::BeginPayment {
        buyer: "ann".into(),
        hold,
        tickets: Box::default(),
        amount_minor: 100,
        payment_key: "key".into(),
        coupon: None,
        reference: None,
        route: None,
    };
    let mut stage = stage(terms(true));
    stage.buy("ann", &[1]);
    let place = stage.hold("ann", &[9]);
    assert_eq!(stage.decide(exchange(&[(1, 8)])), alone, "the place is only held");
    stage.must(pay(place));
    stage.must(Action::ConfirmPayment { order: OrderId(2), receipt: Receipt::default() });
    assert!(stage.decide(exchange(&[(1, 8)])).is_ok());

    stage.must(refund_all(RefundBy::Buyer("ann".into()), 2));
    let companion = stage.hold("ann", &[8]);
    assert_eq!(stage.decide(pay(companion)), alone, "the place is being refunded");
    stage.must(Action::FailRefund { refund: RefundId(1), reason: "no".into() });
    stage.must(pay(companion));
}

#[test]
fn offered_action_names_the_seats_that_must_go_with_it() {
    let mut stage = stage(terms(true));
    buy_with(&mut stage, coupon("c", 10), &[8, 9], 190);
    let lines = stage.state.list_actions(stage.now, ORDER).unwrap().lines;
    for (line, together) in lines.into_iter().zip([&[8][..], &[9, 8]]) {
        assert_eq!(
            [line.refund, line.exchange].map(|action| action.unwrap().seats),
            [seats(together), seats(together)]
        );
    }
}
