//! Begin to pay a hold in a way that this server knows nothing of, such as cash. The caller says what becomes of the money. If nobody has
//! by the deadline, `expire_hold.rs` declines the order.

use super::begin_payment::{self, Payment};
use super::release_hold::usable_hold;
use crate::event::Events;
use crate::{BuyerId, Event, HoldId, Millis, Rejection, State, Timestamp};

pub(super) fn decide(
    state: &State,
    now: Timestamp,
    buyer: &BuyerId,
    id: HoldId,
    payment: &Payment<'_>,
    settle_within: Millis,
) -> Result<Events, Rejection> {
    let hold = usable_hold(state, now, buyer, id)?;
    // No sooner than the hold would have lapsed, so that a declined order leaves no hold behind that nobody pays.
    let deadline = now.plus(settle_within).max(state.lapses_at(now, hold.deadline));
    let mut events = begin_payment::decide(state, now, buyer, id, payment)?;
    events.insert(1, Event::SettlementAwaited { order: state.next_order(), deadline });
    Ok(events)
}

#[cfg(test)]
mod tests {
    use crate::testing::{OPENS, Stage, hold, offers};
    use crate::{Action, Form, HoldId, LimitOverTimeKind, Limits, LimitsOverTime, Millis, OrderId};
    use crate::{OrderStateName, Receipt, RefundReason, Rejection, SeatIndex, SeatStatus};

    fn pay(hold: HoldId, amount_minor: i64, settle_within_ms: u64) -> Action {
        Action::BeginOutsidePayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::default(),
            amount_minor,
            payment_key: "till-1".into(),
            coupon: None,
            reference: None,
            settle_within: Millis(settle_within_ms),
        }
    }

    fn capture(order: u64) -> Action {
        let (order, receipt) = (OrderId(order), Receipt::default());
        Action::CaptureLate { order, has_coupon: false, starts_at: None, receipt }
    }

    /// Ann is to pay seats 1 and 2 within so long; her hold lives for 600,000 ms.
    fn stage(settle_within_ms: u64) -> Stage {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1, 2]);
        stage.must(pay(hold, 200, settle_within_ms));
        stage
    }

    #[track_caller]
    fn assert_order(stage: &Stage, order: u64, state: OrderStateName) {
        let view = stage.state.order(OrderId(order)).expect("it was made");
        assert_eq!(view.state, state, "{view:?}");
    }

    #[test]
    fn binds_the_seats_until_somebody_says_what_became_of_the_money() {
        let mut stage = stage(900_000);
        stage.pass(Millis(899_999));
        assert_eq!(stage.act(Action::ExpireHold { hold: HoldId(1) }), Err(Rejection::NotDue));
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        assert_order(&stage, 1, OrderStateName::Paid);
        assert_eq!(stage.act(Action::ExpireHold { hold: HoldId(1) }), Err(Rejection::HoldNotFound));
    }

    #[test]
    fn frees_and_offers_the_seats_when_nobody_says_it_in_time() {
        for (settle_within_ms, expected_ms) in [(900_000, 900_000), (1, 600_000)] {
            let mut stage = stage(settle_within_ms);
            let deadline = OPENS.plus(Millis(expected_ms));
            assert_eq!(stage.state.order(OrderId(1)).and_then(|order| order.settle_by), Some(deadline));
            let due = stage.state.hold(HoldId(1)).and_then(|hold| stage.state.due_at(&hold));
            assert_eq!(due, Some(deadline));
            stage.wait("ben", 2);
            stage.pass(Millis(expected_ms));
            assert_eq!(offers(&stage.must(Action::ExpireHold { hold: HoldId(1) })), [("ben", 2)]);
            let order = stage.state.order(OrderId(1)).expect("it is kept");
            assert_eq!((order.state, order.decline_reason), (OrderStateName::Declined, Some("NOT_SETTLED")));
            assert_eq!(stage.state.seat_status(SeatIndex(1)), Some(SeatStatus::Free));
        }
    }

    /// Else who never pays could keep seats for as long as a payment may take, again and again.
    #[test]
    fn the_time_in_which_nobody_settles_is_that_of_unpaid_seats() {
        let max = 1_800_000;
        let over_time =
            LimitsOverTime { unpaid_seat_time_ms_per_day_max: Millis(max), ..LimitsOverTime::NONE };
        // Entries of form 4 are replayed without that rule.
        let cases = [
            (Form::NEWEST, 899_999, false),
            (Form::NEWEST, 900_000, true),
            (Form::V6, 900_000, true),
            (Form::V5, 900_000, true),
            (Form::V4, 900_000, false),
        ];
        for (form, settle_within_ms, is_reached) in cases {
            let mut stage = Stage::new(Limits { over_time, ..Limits::default() });
            stage.form = form;
            let id = stage.hold("ann", &[1, 2]);
            stage.must(pay(id, 200, settle_within_ms));
            // What comes late is not the buyer's fault.
            stage.pass(Millis(1_000_000));
            stage.must(Action::ExpireHold { hold: id });
            let (limit, wait) = (LimitOverTimeKind::UnpaidSeatTimePerDay, Millis(86_400_000));
            let refused = Rejection::LimitReachedForNow { limit, max, wait };
            assert_eq!(stage.act(hold("ann", &[3])).err(), is_reached.then_some(refused));
        }
    }

    #[test]
    fn the_time_of_a_declined_payment_does_not_count_against_its_buyer() {
        let over_time = LimitsOverTime { unpaid_seat_time_ms_per_day_max: Millis(1), ..LimitsOverTime::NONE };
        let cases =
            [(Form::V6, "no cover", false), (Form::V6, "NOT_SETTLED", true), (Form::V5, "no cover", true)];
        for (form, reason, is_reached) in cases {
            // With the hold's time left, and without.
            for declined_after_ms in [300_000, 800_000] {
                let mut stage = Stage::new(Limits { over_time, ..Limits::default() });
                stage.form = form;
                let id = stage.hold("ann", &[1, 2]);
                stage.must(pay(id, 200, 900_000));
                stage.pass(Millis(declined_after_ms));
                stage.must(Action::DeclinePayment { order: OrderId(1), reason: reason.into() });
                drop(stage.act(Action::ReleaseHold { buyer: "ann".into(), hold: id }));
                assert_eq!(stage.act(hold("ann", &[3])).is_err(), is_reached, "{form:?} {reason}");
            }
        }
    }

    /// As money is that a provider captures late.
    #[test]
    fn money_that_comes_after_that_buys_free_seats_or_goes_back() {
        for is_free in [true, false] {
            let mut stage = stage(1);
            stage.pass(Millis(600_000));
            stage.must(Action::ExpireHold { hold: HoldId(1) });
            if !is_free {
                stage.must(hold("ben", &[2]));
            }
            stage.must(capture(1));
            let reason = stage.state.refunds_of(OrderId(1)).next().map(|refund| refund.reason);
            assert_order(&stage, 1, if is_free { OrderStateName::Paid } else { OrderStateName::Refunding });
            assert_eq!(reason, (!is_free).then_some(RefundReason::LateCapture));
        }
    }

    /// A provider has one payment for a key; who says what became of an order means that order.
    #[test]
    fn two_orders_of_a_hold_are_two_payments_whatever_their_key() {
        let mut stage = stage(1);
        stage.must(Action::DeclinePayment { order: OrderId(1), reason: "no cash".into() });
        stage.must(pay(HoldId(1), 200, 1));
        stage.must(Action::ConfirmPayment { order: OrderId(2), receipt: Receipt::default() });
        stage.must(capture(1));
        assert_order(&stage, 1, OrderStateName::Refunding);
        assert_order(&stage, 2, OrderStateName::Paid);
    }

    #[test]
    fn is_refused_like_any_payment() {
        let mut stage = Stage::new(Limits::default());
        let id = stage.hold("ann", &[1]);
        let currency = "KRW".into();
        let mismatch = Rejection::AmountMismatch { expected_minor: 100, discount_minor: 0, currency };
        assert_eq!(stage.act(pay(id, 99, 1)), Err(mismatch));
        assert_eq!(stage.act(pay(HoldId(2), 100, 1)), Err(Rejection::HoldNotFound));
        stage.pass(Millis(600_000));
        assert_eq!(stage.act(pay(id, 100, u64::MAX)), Err(Rejection::HoldExpired));
    }
}
