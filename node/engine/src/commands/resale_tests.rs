//! Resale, and the commands that it meets.

use crate::testing::*;
use crate::*;

const CLOSES: Timestamp = Timestamp(OPENS.0 + 60_000);
const SELLER: OrderId = OrderId(1);

fn policy() -> ResalePolicy {
    ResalePolicy { closes_at_ms: Some(CLOSES.0), fee_basis_points: 1_000, ..ResalePolicy::default() }
}

/// Ann has bought seats 0 and 1 for 100 each.
fn stage_with(policy: ResalePolicy, returns: ReturnPolicy) -> Stage {
    let extension =
        TermsExtension { resale_policy: Some(policy), exchanges_max: 1, ..TermsExtension::default() };
    let deposit_ttl_ms = Some(Millis(3_600_000));
    let mut stage =
        Stage::with_extension(Settings { returns, deposit_ttl_ms, ..settings(Limits::default()) }, extension);
    stage.buy("ann", &[0, 1]);
    stage
}

fn listed() -> Stage {
    let mut stage = stage_with(policy(), ReturnPolicy::default());
    stage.must(list("ann", 1, &[0, 1]));
    stage
}

fn list(buyer: &str, order: u64, named: &[u32]) -> Action {
    Action::ListForResale {
        buyer: buyer.into(),
        order: OrderId(order),
        seats: seats(named),
        to_account: false,
        confirmed_minor: None,
    }
}

fn withdraw(buyer: Option<&str>, named: &[u32]) -> Action {
    Action::WithdrawFromResale { buyer: buyer.map(Into::into), order: SELLER, seats: seats(named) }
}

fn complete(stage: &mut Stage, refund: u64) {
    stage.must(Action::CompleteRefund { refund: RefundId(refund) });
}

fn money(stage: &Stage, order: u64) -> (OrderStateName, i64, i64) {
    let order = stage.state.order(OrderId(order)).expect("an order");
    (order.state, order.refunded_minor, order.fees_minor)
}

fn holder(stage: &Stage, seat: u32) -> Option<&str> {
    stage.state.ticket(SeatIndex(seat)).map(|ticket| &*ticket.buyer.0)
}

fn kinds(events: &[Event]) -> Vec<&'static str> {
    events.iter().map(Event::kind).collect()
}

#[test]
fn entry_that_sells_a_listed_seat_begins_the_payout_which_frees_no_seat() {
    let mut stage = listed();
    assert_eq!((holder(&stage, 0), stage.state.claims_of(&"ann".into())), (None, 2));
    let order = stage.begin_payment("bob", &[0, 1]);
    let events = stage.must(Action::ConfirmPayment { order, receipt: Receipt::default() });
    assert_eq!(kinds(&events), ["payment_confirmed", "resold", "refund_begun"]);
    assert_eq!((holder(&stage, 0), stage.state.door_counts().tickets), (Some("bob"), 2));
    stage.assert_snapshot_restores();
    complete(&mut stage, 1);
    assert_eq!((money(&stage, 1), holder(&stage, 0)), ((OrderStateName::Refunded, 180, 20), Some("bob")));
    assert_eq!(stage.state.claims_of(&"ann".into()), 0);
}

#[test]
fn listing_is_refused_for_another_payout_than_was_confirmed() {
    let mut stage = stage_with(policy(), ReturnPolicy::default());
    let confirm = |payout_minor| Action::ListForResale {
        buyer: "ann".into(),
        order: SELLER,
        seats: seats(&[0, 1]),
        to_account: false,
        confirmed_minor: Some(payout_minor),
    };
    assert!(matches!(stage.act(confirm(200)), Err(Rejection::AmountMismatch { expected_minor: 180, .. })));
    assert_eq!(kinds(&stage.must(confirm(180))), ["listed"]);
}

#[test]
fn seat_is_resold_three_times_with_a_later_code_each_time() {
    let mut stage = stage_with(policy(), ReturnPolicy::default());
    let mut issued = Vec::new();
    for (order, pair) in (1..).zip(["ann", "bob", "cat", "dan"].windows(2)) {
        stage.must(list(pair[0], order, &[0]));
        stage.buy(pair[1], &[0]);
        issued.push(stage.state.ticket(SeatIndex(0)).expect("a ticket").issued_at.0 - OPENS.0);
    }
    (1..=3).for_each(|refund| complete(&mut stage, refund));
    assert_eq!((issued, holder(&stage, 0)), (vec![1, 2, 3], Some("dan")));
    assert_eq!([1, 2, 3].map(|order| money(&stage, order).1), [90; 3]);
}

#[test]
fn payout_queues_behind_another_refund_of_its_order() {
    let mut stage = listed();
    stage.buy("bob", &[0]);
    stage.buy("cat", &[1]);
    assert!(stage.follow_up().is_empty());
    complete(&mut stage, 1);
    stage.assert_snapshot_restores();
    assert_eq!(stage.follow_up(), ["refund_begun"]);
    complete(&mut stage, 2);
    assert_eq!(money(&stage, 1), (OrderStateName::Refunded, 180, 20));
}

#[test]
fn payout_is_never_below_zero() {
    let mut stage = stage_with(ResalePolicy { fee_per_seat_minor: 500, ..policy() }, ReturnPolicy::default());
    stage.must(list("ann", 1, &[0]));
    stage.buy("bob", &[0]);
    assert_eq!(stage.follow_up(), ["refund_begun", "refunded"]);
    assert_eq!(money(&stage, 1), (OrderStateName::Paid, 0, 100));
}

#[test]
fn failed_payout_is_a_debt_that_only_an_administrator_pays() {
    let mut stage = listed();
    stage.buy("bob", &[0, 1]);
    stage.must(Action::FailRefund { refund: RefundId(1), reason: "NO".into() });
    assert_eq!((stage.follow_up().len(), holder(&stage, 0)), (0, Some("bob")));
    assert!(matches!(
        stage.act(refund_all(RefundBy::Buyer("ann".into()), 1)),
        Err(Rejection::SeatsListed(_))
    ));
    stage.must(refund_all(RefundBy::Admin { fee_minor: 0 }, 1));
    complete(&mut stage, 2);
    assert_eq!((money(&stage, 1), holder(&stage, 0)), ((OrderStateName::Refunded, 180, 20), Some("bob")));
}

#[test]
fn seller_withdraws_a_seat_from_its_resale_delay_and_gets_a_new_code() {
    let mut stage = stage_with(
        policy(),
        ReturnPolicy { rest_ms_min: Millis(9), rest_ms_max: Millis(9), is_drawn: false },
    );
    stage.must(list("ann", 1, &[0, 1]));
    stage.must(withdraw(Some("ann"), &[1]));
    assert_eq!(stage.state.ticket(SeatIndex(1)).map(|ticket| ticket.issued_at), Some(OPENS.plus(Millis(1))));
    assert_eq!(stage.state.seat_status(SeatIndex(0)), Some(SeatStatus::Held));
    stage.must(withdraw(Some("ann"), &[]));
    assert_eq!(stage.state.order(SELLER).expect("an order").lines.sold_seats(), &seats(&[0, 1])[..]);
    assert!(!stage.state.has_deadlines());
}

#[test]
fn at_the_closing_time_free_and_held_seats_return() {
    let mut stage = listed();
    let hold = stage.hold("bob", &[1]);
    stage.wait("cat", 1);
    assert!(matches!(stage.act(withdraw(Some("ann"), &[])), Err(Rejection::SeatTaken(_))));
    assert_eq!(stage.state.next_follow_up(stage.now), Some(CLOSES));
    stage.now = CLOSES;
    assert_eq!(stage.follow_up(), ["listing_ended"]);
    assert_eq!(kinds(&stage.must(Action::ExpireHold { hold })), ["expired", "listing_ended"]);
    assert_eq!([0, 1].map(|seat| holder(&stage, seat)), [Some("ann"); 2]);
}

#[test]
fn late_money_for_a_recalled_seat_goes_back() {
    let mut stage = listed();
    let order = stage.begin_payment("bob", &[0]);
    assert_eq!(kinds(&stage.must(withdraw(None, &[]))), ["listing_ended", "listing_recalled"]);
    stage.must(Action::DeclinePayment { order, reason: "NO".into() });
    stage.must(Action::ReleaseHold { buyer: "bob".into(), hold: HoldId(2) });
    stage.must(Action::CaptureLate {
        order,
        has_coupon: false,
        starts_at: None,
        receipt: Receipt::default(),
    });
    complete(&mut stage, 1);
    assert_eq!((money(&stage, 2).1, holder(&stage, 0)), (100, Some("ann")));
}

#[test]
fn after_a_cancellation_each_payer_gets_the_money_once() {
    let mut stage = listed();
    stage.buy("bob", &[0]);
    complete(&mut stage, 1);
    let paying = stage.begin_payment("cat", &[1]);
    stage.must(Action::CancelPerformance);
    stage.must(Action::ConfirmPayment { order: paying, receipt: Receipt::default() });
    stage.must(refund_all(RefundBy::Cancellation, 1));
    stage.must(refund_all(RefundBy::Cancellation, 2));
    (2..=4).for_each(|refund| complete(&mut stage, refund));
    assert_eq!([1, 2, 3].map(|order| money(&stage, order).1), [190, 100, 100]);
    assert!(!stage.state.has_deadlines());
}

#[test]
fn blocks_exchanges_gifts_refunds_and_late_deposits_cannot_take_a_listed_seat() {
    let mut stage = listed();
    let other = stage.buy("bob", &[2, 3, 4, 5, 6, 7, 8]);
    let gift = |seats| {
        Action::IssueComplimentary(Box::new(Complimentary {
            buyer: "cat".into(),
            seats,
            allotment: String::new(),
            note: String::new(),
        }))
    };
    let swap = SeatSwap { buyer: None, grade: None, order: other, pairs: vec![(SeatIndex(2), SeatIndex(0))] };
    for action in [
        Action::Block { seats: seats(&[0]) },
        Action::ExchangeSeats(Box::new(swap)),
        gift(SeatChoice::Named(seats(&[0]))),
        refund_all(RefundBy::Admin { fee_minor: 0 }, 1),
    ] {
        assert!(matches!(stage.act(action), Err(Rejection::SeatsListed(_))));
    }
    stage.must(gift(SeatChoice::Best(best_available::Wish { count: 1, category: None, zone: None })));
    assert_eq!(holder(&stage, 9), Some("cat"));
    assert_eq!(
        stage.act(list("cat", 3, &[9])),
        Err(Rejection::ResaleNotAllowed(ResaleRefusal::Complimentary))
    );

    let order = stage.begin_payment("dan", &[0]);
    assert_eq!(
        stage.act(Action::AwaitDeposit { order, deadline: CLOSES.plus(Millis(1)) }),
        Err(Rejection::VirtualAccountNotAllowed)
    );
    stage.must(Action::AwaitDeposit { order, deadline: CLOSES });
}

#[test]
fn listed_seats_do_not_end_the_sell_out_that_the_policy_asks_for() {
    let mut stage =
        stage_with(ResalePolicy { only_when_sold_out: true, ..policy() }, ReturnPolicy::default());
    assert_eq!(stage.act(list("ann", 1, &[0])), Err(Rejection::ResaleNotAllowed(ResaleRefusal::NotSoldOut)));
    stage.buy("bob", &[2, 3, 4, 5, 6, 7, 8, 9]);
    stage.must(list("ann", 1, &[0]));
    stage.must(list("ann", 1, &[1]));
}

#[test]
fn partner_of_a_seller_is_drawn_no_more_often_than_chance() {
    const GROUPS: u64 = 10;
    const ROUNDS: u64 = 4_000;
    let mut stage = stage_with(
        policy(),
        ReturnPolicy { rest_ms_min: Millis(1), rest_ms_max: Millis(999), is_drawn: true },
    );
    stage.buy("bob", &[2, 3, 4, 5, 6, 7, 8, 9]);
    // The partner joins first, and also waits for each of the two seats.
    stage.wait("group-0", 0);
    stage.wait("group-0", 1);
    for group in 0..GROUPS {
        stage.must(Action::JoinGroup {
            buyer: format!("group-{group}").as_str().into(),
            grade: None,
            category: CategoryIndex(0),
            count: 2,
        });
    }
    let Event::Rested { hold, .. } = stage.must(list("ann", 1, &[0, 1]))[1] else {
        panic!("no resale delay")
    };
    stage.pass(Millis(999));
    let wins = (0..ROUNDS).filter(|&round| {
        let command = Command { chance: Chance(round), ..Action::ExpireHold { hold }.into() };
        let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &command) else {
            panic!("no entry")
        };
        entry.events.iter().any(|event| event.buyer().is_some_and(|buyer| &*buyer.0 == "group-0"))
    });
    // The standard deviation is 19.
    let wins = wins.count() as u64;
    assert!(wins.abs_diff(ROUNDS / GROUPS) < 60, "{wins}");
}

#[test]
fn kept_fee_is_lost_once() {
    let mut stage = listed();
    stage.buy("bob", &[0, 1]);
    complete(&mut stage, 1);
    let lose = |lost_minor| Action::LoseFees { order: SELLER, kept_minor: 20, lost_minor };
    assert!(stage.act(lose(21)).is_err());
    stage.must(lose(15));
    assert!(stage.act(lose(5)).is_err());
    assert_eq!((money(&stage, 1), holder(&stage, 0)), ((OrderStateName::Refunded, 195, 5), Some("bob")));
    stage.assert_snapshot_restores();
}
