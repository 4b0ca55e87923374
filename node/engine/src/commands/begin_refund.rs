//! Begin to refund an order or some of its seats. The seats stay sold until the provider has agreed (I2).

use super::refund_account::{self, RefundWish};
use crate::event::Events;
use crate::promote::give_back_refunded;
use crate::state::orders::Order;
use crate::{Chance, Event, OrderId, RefundQuote, RefundReason, Rejection, State, Timestamp};

pub(super) fn decide(
    state: &State,
    now: Timestamp,
    chance: Chance,
    id: OrderId,
    wish: &RefundWish<'_>,
) -> Result<Events, Rejection> {
    if let Some(events) = refund_account::give_account(state, id, wish)? {
        return Ok(events);
    }
    let quote = state.quote_refund(now, wish.by, id, wish.seats)?;
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    state.require_confirmed_sum(wish.confirmed_minor, quote.amount_minor)?;
    refund_account::require_account(order, &quote, wish)?;
    Ok(refund(state, now, chance, id, order, quote, wish.note))
}

/// The events of a refund. One of nothing is completed in the same entry. So is one that was paid outside, where there
/// is no provider's record to compare it with.
pub(super) fn refund(
    state: &State,
    now: Timestamp,
    chance: Chance,
    id: OrderId,
    order: &Order,
    quote: RefundQuote,
    note: &str,
) -> Events {
    let RefundQuote { seats, paid_minor: _, fee_minor, amount_minor, reason } = quote;
    let refund = state.next_refund();
    let is_believed = reason == RefundReason::PaidOutside && order.settle_by.is_some();
    let completion = (amount_minor == 0 || is_believed).then(|| {
        let refunded = Event::Refunded { refund, order: id };
        give_back_refunded(state, now, chance, (refunded, reason), &seats, order.buyer)
    });
    let note = note.into();
    let mut events: Events =
        [Event::RefundBegun { refund, order: id, seats, amount_minor, fee_minor, reason, note }].into();
    events.extend(completion.into_iter().flatten());
    events
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, coupon, layout, offers, refund_all, seats, settings};
    use crate::{
        Action, CategoryIndex, Event, Form, Limits, Millis, OrderId, OrderStateName, Receipt, RefundBy,
        RefundFee, RefundState,
    };
    use crate::{
        RefundId, RefundPolicy, RefundReason, Rejection, SeatIndex, SeatStatus, Settings, State, Timestamp,
    };
    use crate::{decode_snapshot, encode_snapshot};

    const ADMIN: RefundBy = RefundBy::Admin { fee_minor: 0 };

    fn refund(by: RefundBy, order: u64, named: &[u32]) -> Action {
        Action::BeginRefund {
            by,
            order: OrderId(order),
            seats: seats(named),
            note: "ill".into(),
            to_account: false,
            confirmed_minor: None,
        }
    }

    fn ann() -> RefundBy {
        RefundBy::Buyer("ann".into())
    }

    #[test]
    fn gives_back_what_the_seats_cost_and_keeps_them_sold() {
        let mut stage = Stage::new(Limits::default());
        let order = stage.buy("ann", &[1, 2, 3]);
        let event = Event::RefundBegun {
            refund: RefundId(1),
            order,
            seats: seats(&[3, 1]),
            amount_minor: 200,
            fee_minor: 0,
            reason: RefundReason::Buyer,
            note: "ill".into(),
        };
        assert_eq!(stage.must(refund(ann(), 1, &[3, 1])), [event]);
        assert_eq!(stage.state.seat_status(SeatIndex(3)), Some(SeatStatus::Sold));
        let refunding = Rejection::OrderState(OrderStateName::Refunding);
        assert_eq!(stage.act(refund(ann(), 1, &[2])), Err(refunding));
    }

    #[test]
    fn no_seats_means_all_that_are_left() {
        let mut stage = Stage::new(Limits::default());
        stage.buy("ann", &[1, 2, 3]);
        stage.must(refund(ADMIN, 1, &[2]));
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        stage.must(refund(ADMIN, 1, &[]));
        assert_eq!(stage.state.refund(RefundId(2)).map(|refund| refund.seats), Some(&*seats(&[1, 3])));
    }

    /// A database that was restored from a backup has forgotten them, and services of the business have not.
    #[test]
    fn numbers_that_are_left_out_never_come() {
        let mut stage = Stage::new(Limits::default());
        stage.buy("ann", &[1, 2, 3, 4]);
        for (seat, first) in [(1, 1), (2, 1_000), (3, 1_001), (4, 5_000)] {
            stage.state.number_refunds_from(RefundId(first));
            stage.must(refund(ADMIN, 1, &[seat]));
            stage.must(Action::CompleteRefund { refund: RefundId(first) });
        }
        let state = &stage.state;
        let given: Vec<u64> = state.refunds_of(OrderId(1)).map(|refund| refund.refund.0).collect();
        assert_eq!(given, [1, 1_000, 1_001, 5_000]);
        assert!([0, 2, 999, 1_002, 5_001].iter().all(|&id| state.refund(RefundId(id)).is_none()));
        let snapshot = decode_snapshot(&encode_snapshot(&state.snapshot())).expect("it was encoded");
        let restored = State::restore(state.layout.clone(), state.settings().clone().into(), snapshot);
        assert!(restored.expect("it is consistent") == *state);
    }

    #[test]
    fn is_for_the_buyer_of_a_paid_order() {
        let mut stage = Stage::new(Limits::default());
        assert_eq!(stage.act(refund(ADMIN, 1, &[])), Err(Rejection::OrderNotFound));
        stage.begin_payment("ann", &[1]);
        assert_eq!(stage.act(refund(ADMIN, 1, &[])), Err(Rejection::OrderState(OrderStateName::Paying)));
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        assert_eq!(stage.act(refund(RefundBy::Buyer("ben".into()), 1, &[])), Err(Rejection::NotHolder));
        let foreign = Rejection::SeatNotInOrder([SeatIndex(2)].into());
        assert_eq!(stage.act(refund(ann(), 1, &[1, 2])), Err(foreign));
        assert_eq!(stage.act(refund(RefundBy::Cancellation, 1, &[])), Err(Rejection::RefundNotAllowed));
    }

    /// Three seats of 100, for 200 in all.
    fn buy_three_for_two(stage: &mut Stage) {
        let hold = stage.hold("ann", &[1, 2, 3]);
        stage.must(Action::BeginPayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::default(),
            amount_minor: 200,
            payment_key: "key".into(),
            coupon: Some(coupon("c", 100).into()),
            reference: None,
            route: None,
        });
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
    }

    /// Refunded one by one: the last unit is not lost.
    #[test]
    fn spreads_a_discount_over_the_seats_to_the_last_unit() {
        let mut stage = Stage::new(Limits::default());
        buy_three_for_two(&mut stage);
        let back = [1, 2, 3].map(|seat| {
            stage.must(refund(ann(), 1, &[seat]));
            stage.must(Action::CompleteRefund { refund: RefundId(seat.into()) });
            stage.state.refund(RefundId(seat.into())).map_or(0, |refund| refund.amount_minor)
        });
        assert_eq!(back, [67, 67, 66]);
    }

    /// Seats 0 and 1 are VIP at 300, seats 2 and 3 standard at 50, and the coupon is for VIP.
    fn bought_with_vip_coupon(discount_minor: i64) -> Stage {
        let mut layout = layout(&[&[4]]);
        layout.categories.push("standard".into());
        layout.seats[2..].iter_mut().for_each(|seat| seat.category = CategoryIndex(1));
        let settings = Settings { price_minor_by_category: vec![300, 50], ..settings(Limits::default()) };
        let mut stage = Stage::with(layout, settings);
        let hold = stage.hold("ann", &[0, 1, 2, 3]);
        stage.must(Action::BeginPayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::default(),
            amount_minor: 700 - discount_minor,
            payment_key: "key".into(),
            coupon: Some(coupon("c", discount_minor).into()),
            reference: None,
            route: None,
        });
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        stage
    }

    /// All ways to give these seats back, one after the other or together. Each bit is a seat.
    fn portions(seats: u32) -> Vec<Vec<u32>> {
        if seats == 0 {
            return vec![Vec::new()];
        }
        let first = (1..=seats).filter(|portion| portion & !seats == 0);
        let followed = first.flat_map(|portion| {
            portions(seats & !portion).into_iter().map(move |rest| [vec![portion], rest].concat())
        });
        followed.collect()
    }

    /// I3, in every order of partial refunds: a discount is given back with the seats that had it, and nothing is left over.
    #[test]
    fn gives_back_what_was_paid_for_each_seat() {
        let all = portions(0b1111);
        assert_eq!(all.len(), 75);
        for discount_minor in [0, 1, 99, 333, 600] {
            let bought = bought_with_vip_coupon(discount_minor);
            let second_minor = (discount_minor + 1) / 2;
            let paid = [300 - (discount_minor - second_minor), 300 - second_minor, 50, 50];
            for portions in &all {
                let mut stage = Stage { state: bought.state.clone(), ..bought };
                for (refund_id, portion) in (1..).zip(portions) {
                    let named: Vec<u32> = (0..4).filter(|seat| portion & (1 << seat) != 0).collect();
                    let expected: i64 = named.iter().map(|&seat| paid[seat as usize]).sum();
                    stage.must(refund(ann(), 1, &named));
                    let view = stage.state.refund(RefundId(refund_id)).expect("it began");
                    assert_eq!(
                        view.amount_minor, expected,
                        "{named:?} of {portions:?}, {discount_minor} off"
                    );
                    if expected > 0 {
                        stage.must(Action::CompleteRefund { refund: RefundId(refund_id) });
                    }
                }
                let order = stage.state.order(OrderId(1)).expect("it is kept");
                assert_eq!(
                    (order.state, order.refunded_minor),
                    (OrderStateName::Refunded, 700 - discount_minor)
                );
            }
        }
    }

    /// An entry of form 2 says nothing of single seats: the discount is spread over all of them, as it was then.
    #[test]
    fn an_order_of_form_2_is_refunded_as_before() {
        let mut stage = Stage::new(Limits::default());
        stage.form = Form::V2;
        buy_three_for_two(&mut stage);
        stage.form = Form::NEWEST;
        let back = [3, 2, 1].map(|seat| {
            stage.must(refund(ann(), 1, &[seat]));
            let id = RefundId(4 - u64::from(seat));
            stage.must(Action::CompleteRefund { refund: id });
            stage.state.refund(id).map_or(0, |refund| refund.amount_minor)
        });
        assert_eq!(back, [67, 67, 66]);
    }

    fn with_policy(refunds: RefundPolicy) -> Stage {
        let mut settings = settings(Limits::default());
        settings.refunds = refunds;
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        stage.buy("ann", &[1, 2]);
        stage
    }

    #[test]
    fn binds_buyers_to_the_policy_and_administrators_to_nothing() {
        let mut stage = with_policy(RefundPolicy { buyers_may_refund: false, ..RefundPolicy::default() });
        assert_eq!(stage.act(refund(ann(), 1, &[])), Err(Rejection::RefundNotAllowed));
        let closed_at = Timestamp(stage.now.0 + 10);
        let mut stage = with_policy(RefundPolicy { closes_at: Some(closed_at), ..RefundPolicy::default() });
        stage.pass(Millis(9));
        assert!(stage.decide(refund(ann(), 1, &[])).is_ok());
        stage.pass(Millis(1));
        let passed = Rejection::RefundDeadlinePassed { closed_at };
        assert_eq!(stage.act(refund(ann(), 1, &[])), Err(passed));
        for fee_minor in [-1, 201, i64::MIN] {
            let invalid = Rejection::InvalidFee { fee_minor, paid_minor: 200 };
            assert_eq!(stage.act(refund(RefundBy::Admin { fee_minor }, 1, &[])), Err(invalid));
        }
        stage.must(refund(RefundBy::Admin { fee_minor: 30 }, 1, &[]));
        assert_eq!(stage.state.refund(RefundId(1)).map(|refund| refund.amount_minor), Some(170));
    }

    #[test]
    fn refuses_another_sum_than_was_confirmed() {
        let fee = RefundFee::BasisPoints(1_500);
        let mut stage = with_policy(RefundPolicy { fee, ..RefundPolicy::default() });
        let confirm = |amount_minor| Action::BeginRefund {
            by: ann(),
            order: OrderId(1),
            seats: seats(&[2]),
            note: "".into(),
            to_account: false,
            confirmed_minor: Some(amount_minor),
        };
        for other_minor in [100, 84, 0] {
            let refused = stage.act(confirm(other_minor));
            assert!(
                matches!(refused, Err(Rejection::AmountMismatch { expected_minor: 85, .. })),
                "{refused:?}"
            );
        }
        stage.must(confirm(85));
        assert_eq!(stage.state.refund(RefundId(1)).map(|refund| refund.amount_minor), Some(85));
    }

    #[test]
    fn keeps_the_fee_of_the_policy() {
        let fee = RefundFee::BasisPoints(1_500);
        let mut stage = with_policy(RefundPolicy { fee, ..RefundPolicy::default() });
        stage.must(refund(ann(), 1, &[2]));
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        let order = stage.state.order(OrderId(1)).expect("it is kept");
        assert_eq!((order.refunded_minor, order.fees_minor), (85, 15));
    }

    /// The provider has no record of an order that the business settles.
    #[test]
    fn books_what_was_paid_outside_at_once() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1, 2]);
        stage.must(Action::BeginOutsidePayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::default(),
            amount_minor: 200,
            payment_key: "till-1".into(),
            coupon: None,
            reference: None,
            settle_within: Millis(1_000),
        });
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        stage.must(refund(RefundBy::Outside { fee_minor: 30 }, 1, &[2]));
        let view = stage.state.refund(RefundId(1)).expect("it began");
        let expected = (RefundReason::PaidOutside, 70, &RefundState::Completed);
        assert_eq!((view.reason, view.amount_minor, view.state), expected);
        assert_eq!(stage.state.seat_status(SeatIndex(2)), Some(SeatStatus::Free));
    }

    /// The provider's record has to show it.
    #[test]
    fn what_the_provider_has_paid_back_waits_for_its_record() {
        let mut stage = Stage::new(Limits::default());
        stage.buy("ann", &[1, 2]);
        stage.must(refund(RefundBy::AtProvider { fee_minor: 30 }, 1, &[2]));
        let view = stage.state.refund(RefundId(1)).expect("it began");
        let expected = (RefundReason::PaidByProvider, 70, &RefundState::Pending);
        assert_eq!((view.reason, view.amount_minor, view.state), expected);
    }

    #[test]
    fn bookings_that_fail_use_up_no_attempts_of_the_buyer() {
        let mut stage = Stage::new(Limits { payment_attempts_max: 1, ..Limits::default() });
        stage.buy("ann", &[1]);
        for (number, by) in
            [(1, RefundBy::AtProvider { fee_minor: 0 }), (2, RefundBy::Outside { fee_minor: 0 })]
        {
            stage.must(refund(by, 1, &[]));
            stage.must(Action::FailRefund { refund: RefundId(number), reason: "the record differs".into() });
        }
        stage.must(refund(ann(), 1, &[]));
    }

    #[test]
    fn completes_a_refund_of_nothing_at_once() {
        let fee = RefundFee::PerSeatMinor(100);
        let mut stage = with_policy(RefundPolicy { fee, ..RefundPolicy::default() });
        stage.wait("ben", 2);
        assert_eq!(offers(&stage.must(refund_all(ann(), 1))), [("ben", 2)]);
        assert_eq!(stage.state.order(OrderId(1)).map(|order| order.state), Some(OrderStateName::Refunded));
        assert_eq!(stage.state.pending_refunds().count(), 0);
    }
}
