use crate::testing::*;
use crate::*;

const ADMIN: RefundBy = RefundBy::Admin { fee_minor: 0 };

/// Ten seats at 100, but seat 9 costs 300. Seats 6 and 7 are in an allotment. Ann has bought seats 0 and 1 as order 1.
fn stage_with(exchanges_max: u32, limits: Limits) -> Stage {
    let mut terms = settings(limits);
    terms.seat_prices = vec![(SeatIndex(9), SeatPrice::Amount(300))];
    let extension = terms.extension.get_or_insert_default();
    extension.exchanges_max = exchanges_max;
    extension.allotments = vec![Allotment::new("house", seats(&[6, 7]))];
    let mut stage = Stage::with(layout(&[&[10]]), terms);
    stage.buy("ann", &[0, 1]);
    stage
}

fn stage(exchanges_max: u32) -> Stage {
    stage_with(exchanges_max, Limits::default())
}

fn swap(buyer: Option<&str>, pairs: &[(u32, u32)]) -> Action {
    let pairs = pairs.iter().map(|&(old, new)| (SeatIndex(old), SeatIndex(new))).collect();
    Action::ExchangeSeats(Box::new(SeatSwap {
        buyer: buyer.map(Into::into),
        grade: None,
        order: OrderId(1),
        pairs,
    }))
}

fn refund_seat(seat: u32) -> Action {
    Action::BeginRefund {
        by: ADMIN,
        order: OrderId(1),
        seats: seats(&[seat]),
        note: "".into(),
        to_account: false,
        confirmed_minor: None,
    }
}

fn refused(why: ExchangeRefusal) -> Result<Vec<Event>, Rejection> {
    Err(Rejection::ExchangeNotAllowed(why))
}

#[test]
fn charge_moves_with_the_seat_and_the_pay_time_stays() {
    let mut stage = stage(0);
    stage.pass(Millis(5));
    stage.must(swap(None, &[(0, 3)]));
    stage.pass(Millis(5));
    stage.must(swap(None, &[(3, 9)]));
    let order = stage.state.order(OrderId(1)).unwrap();
    assert_eq!((order.lines.seats(), order.lines.sold_seats()), (&*seats(&[9, 1]), &*seats(&[9, 1])));
    assert_eq!((order.amount_minor, order.paid_at), (200, Some(OPENS)));
    assert_eq!(seats_before_exchanges(order.lines.seats(), order.exchanges), seats(&[0, 1]));
    let times = [9, 1].map(|seat| last_exchange_time(SeatIndex(seat), order.exchanges));
    assert_eq!(times, [Some(stage.now), None]);
    let quote = stage.state.quote_refund(stage.now, &ADMIN, OrderId(1), &seats(&[9])).unwrap();
    assert_eq!(quote.amount_minor, 100);
    assert_eq!(stage.act(refund_seat(0)), Err(Rejection::SeatNotInOrder(seats(&[0]).into_iter().collect())));
}

#[test]
fn buyer_is_bound_by_price_and_limit() {
    assert_eq!(stage(0).act(swap(Some("ann"), &[(0, 2)])), refused(ExchangeRefusal::Disabled));
    let mut stage = stage(1);
    assert_eq!(stage.act(swap(Some("ben"), &[(0, 2)])), Err(Rejection::NotHolder));
    assert_eq!(stage.act(swap(Some("ann"), &[(0, 9)])), refused(ExchangeRefusal::OtherPrice(SeatIndex(9))));
    stage.must(swap(None, &[(1, 4)]));
    stage.must(swap(Some("ann"), &[(0, 2)]));
    assert_eq!(stage.act(swap(Some("ann"), &[(2, 3)])), refused(ExchangeRefusal::LimitReached { max: 1 }));
}

#[test]
fn buyer_needs_a_running_sale_and_the_box_office_does_not() {
    let mut stage = stage(1);
    stage.must(Action::PauseSale { reason: "".into(), holds_wait: false });
    assert!(matches!(stage.act(swap(Some("ann"), &[(0, 2)])), Err(Rejection::SalePaused { .. })));
    stage.must(swap(None, &[(0, 2)]));
    stage.must(Action::CancelPerformance);
    assert_eq!(stage.act(swap(None, &[(2, 3)])), Err(Rejection::PerformanceCancelled));
}

#[test]
fn buyer_moves_within_an_allotment_but_not_into_it() {
    let mut stage = stage(5);
    assert!(matches!(stage.act(swap(Some("ann"), &[(0, 6)])), Err(Rejection::SeatBlocked(_))));
    stage.must(swap(None, &[(0, 6)]));
    stage.must(swap(Some("ann"), &[(6, 7)]));
    assert_eq!(stage.state.public_status(SeatIndex(6)), Some(SeatStatus::Blocked));
}

#[test]
fn one_taken_seat_refuses_the_whole_exchange() {
    let mut stage = stage(0);
    stage.hold("ben", &[3]);
    assert!(matches!(stage.act(swap(None, &[(0, 2), (1, 3)])), Err(Rejection::SeatTaken(_))));
    assert_eq!(stage.act(swap(None, &[])), Err(Rejection::NoSeats));
    assert_eq!(stage.act(swap(None, &[(0, 2), (1, 2)])), Err(Rejection::DuplicateSeat(SeatIndex(2))));
    assert!(matches!(stage.act(swap(None, &[(0, 10)])), Err(Rejection::SeatOutOfRange { .. })));
}

#[test]
fn seat_with_a_refund_is_not_exchanged_and_cannot_return() {
    let mut stage = stage(0);
    stage.must(refund_seat(0));
    assert_eq!(stage.act(swap(None, &[(0, 2)])), Err(Rejection::OrderState(OrderStateName::Refunding)));
    stage.must(Action::CompleteRefund { refund: RefundId(1) });
    assert_eq!(stage.act(swap(None, &[(1, 0)])), refused(ExchangeRefusal::SeatRefunded(SeatIndex(0))));
    stage.must(swap(None, &[(1, 2)]));
}

#[test]
fn refused_refund_cannot_be_paid_after_its_seat_has_changed_charges() {
    let mut stage = Stage::new(Limits::default());
    let hold = stage.hold("ann", &[0, 1]);
    let (buyer, tickets, channel) = ("ann".into(), Box::default(), SalesChannel::BoxOfficeCard);
    let sale =
        CounterSale { buyer, hold, tickets, amount_minor: 200, coupon: None, reference: None, channel };
    stage.must(Action::SellHold(Box::new(sale)));
    stage.must(refund_seat(0));
    stage.must(Action::FailRefund { refund: RefundId(1), reason: "no card".into() });
    stage.must(swap(None, &[(0, 2)]));
    stage.must(swap(None, &[(1, 0)]));
    let completed = stage.act(Action::CompleteRefund { refund: RefundId(1) });
    assert_eq!(completed, Err(Rejection::OrderState(OrderStateName::Paid)));
}

#[test]
fn old_seat_is_offered_and_a_buyer_at_the_limit_gets_no_offer() {
    let mut stage = stage_with(1, Limits { seats_per_buyer_max: 2, ..Limits::default() });
    stage.wait("ben", 0);
    stage.wait("ann", 2);
    stage.wait("ann", 3);
    let events = stage.must(swap(Some("ann"), &[(0, 2)]));
    assert_eq!(offers(&events), [("ben", 0)]);
    assert_eq!(stage.state.waits_of(&"ann".into()).collect::<Vec<_>>(), [SeatIndex(3)]);
}

#[test]
fn buyer_cannot_take_an_old_seat_back_at_once() {
    let mut limits = Limits::default();
    limits.over_time.hold_again_after_ms = Millis(1_000);
    let mut stage = stage_with(5, limits);
    stage.must(swap(Some("ann"), &[(0, 2)]));
    assert!(matches!(stage.act(swap(Some("ann"), &[(2, 0)])), Err(Rejection::SeatGivenBack { .. })));
}

#[test]
fn late_retry_changes_nothing_even_after_the_seats_were_exchanged_back() {
    let mut stage = stage_with(0, Limits { requests_remembered_max: 0, ..Limits::default() });
    let request = Some(RequestStamp { id: RequestId([1; 16]), fingerprint: 2 });
    let command = Command { request, ..swap(None, &[(0, 2)]).into() };
    let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &command) else { panic!() };
    evolve(&mut stage.state, &entry, &mut Vec::new());
    stage.must(swap(None, &[(2, 0)]));
    assert_eq!(decide(&stage.state, stage.now, &command), Ok(Decision::Replay(Answer::Done)));
}
