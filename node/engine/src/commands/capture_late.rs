//! The provider has captured the money of an order that was declined: its seats are sold after all, or the money goes back. One or
//! the other is decided at once, and both show in the order (I3).
//!
//! ```text
//!  the coupon is gone that the order was priced with (I14) ───────────────────────────────────────────────► all of the money goes back
//!  its seats have stopped counting towards its access code (I16) ──────────────────────────────────────────► all of the money goes back
//!  its hold lives, and nobody pays it again ──────────────────────────────────────────────────────────────► sold
//!  the seats are free, the buyer could buy them now and would, and the performance has not begun ─────────► sold
//!  the same, where the seats are not free yet, but rest since this order was declined ─────────────────────► sold
//!  else ──────────────────────────────────────────────────────────────────────────────────────────────────► all of the money goes back
//! ```
//!
//! The buyer was told that the payment was declined. Once they have bought something else or were erased, or the sale is over, nobody
//! expects these seats any more. Nor do they after the beginning of the performance, even if the sale goes on at the door: nobody could
//! give them back.
//!
//! A pause of the sale changes nothing of it. It keeps out who wants seats, and lets be paid what was asked for before.

use super::begin_refund::refund;
use crate::companions::require_wheelchair_places;
use crate::event::Events;
use crate::state::holds::Hold;
use crate::state::orders::Order;
use crate::state::seats::Claim;
use crate::{
    Audience, Chance, Event, OrderId, OrderStateName, Receipt, RefundQuote, RefundReason, Rejection, Seats,
    State, Timestamp,
};

pub(super) fn decide(
    state: &State,
    now: Timestamp,
    true_time: Timestamp,
    chance: Chance,
    id: OrderId,
    (has_coupon, starts_at): (bool, Option<Timestamp>),
    receipt: &Receipt,
) -> Result<Events, Rejection> {
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    if order.state != OrderStateName::Declined {
        return Err(Rejection::OrderState(order.state));
    }
    if is_another_orders(state, id) {
        return Err(Rejection::OrderState(order.state));
    }
    let has_begun = starts_at.is_some_and(|starts_at| starts_at <= true_time);
    let could_hold = !has_begun && !state.has_withheld_offers && is_sale_open(state, true_time, order);
    if (has_coupon || order.coupon.is_none()) && may_have_seats(state, now, id, order, could_hold) {
        // Nobody waits for what they have (I6). While the seats rested, the buyer may have joined their waitlists.
        let buyer = state.buyers.get(order.buyer);
        let seated = order.seats.iter().filter(|&&seat| state.layout.standing_area_of(seat).is_none());
        let waited_for = seated.filter(|&&seat| buyer.wait_of(seat).is_some());
        let left = waited_for.map(|&seat| Event::WaitlistLeft { seat, buyer: buyer.name.clone() });
        let rest_ended = rest_of(state, order).map(|rest| Event::RestEnded { hold: rest.id });
        let sold = Event::LateSold { order: id, receipt: receipt.clone() };
        return Ok(rest_ended.into_iter().chain(left).chain([sold]).collect());
    }
    let quote = RefundQuote {
        seats: Seats::new(),
        paid_minor: order.amount_minor,
        fee_minor: 0,
        amount_minor: order.amount_minor,
        reason: RefundReason::LateCapture,
    };
    Ok(refund(state, now, chance, id, order, quote, ""))
}

/// Whether the money is that of another order of the same hold. The provider has one payment for a key: when an order was
/// declined and the next was sent with the same key, what was captured is what the next one was paid with.
fn is_another_orders(state: &State, id: OrderId) -> bool {
    state.orders_of_payment(id).any(|twin| twin.order != id && twin.state != OrderStateName::Declined)
}

/// `could_hold` tells whether the buyer could hold seats now but for a pause, if there were any for them.
fn may_have_seats(state: &State, now: Timestamp, id: OrderId, order: &Order, could_hold: bool) -> bool {
    // Nobody would come for the seats of a buyer who was erased.
    if state.cancelled_at.is_some() || state.buyers.get(order.buyer).name.is_alias() {
        return false;
    }
    // Only the reservation of a live hold outlasts a decline. The tickets of any other may have gone to another buyer.
    let reservations = order.origin().map_or(&[][..], |origin| &origin.code_reservations);
    if reservations.iter().any(|id| Some(*id) != state.code_reservation_of(order.hold)) {
        return false;
    }
    if let Some(hold) = state.holds.find(order.hold) {
        return hold.paying.is_none() && state.hold_time(now) < hold.deadline;
    }
    let claims = state.buyers.get(order.buyer).claims as usize + order.seats.len();
    could_hold
        && (order.seats.iter().all(|&seat| state.seats.is_free(seat)) || rest_of(state, order).is_some())
        && require_wheelchair_places(state, now, &state.buyers.get(order.buyer).name, &order.seats, &[])
            .is_ok()
        && claims <= state.settings().limits.seats_per_buyer_max as usize
        && !has_bought_since(state, id, order)
}

/// The hold of nobody in which the seats rest since the order was declined: no other buyer has had them in between.
fn rest_of<'s>(state: &'s State, order: &Order) -> Option<&'s Hold> {
    let Claim::Held(slot) = state.seats.claim(*order.seats.first()?) else { return None };
    let rest = state.holds.get(slot);
    // Money that came late before has overwritten when the order was declined.
    let is_since_then = !order.captured_late && rest.created_at == order.changed_at;
    (state.buyers.get(rest.buyer).name.is_nobody() && is_since_then && rest.seats == order.seats)
        .then_some(rest)
}

/// Whether the buyer could hold seats now. Grades are not remembered, but who began to pay in a presale was admitted to it.
/// Allotted seats go only to an order that was made through their allotment.
fn is_sale_open(state: &State, now: Timestamp, order: &Order) -> bool {
    if order.seats.iter().any(|&seat| state.allotment_of(seat).is_some()) {
        let own = order.origin().map_or("", |origin| &origin.allotment);
        let is_own = |&seat| state.allotment_of(seat).is_some_and(|allotment| allotment.id == own);
        return order.seats.iter().all(is_own)
            && state.ballot_lock(own).is_none()
            && !state.settings().is_sale_over(now);
    }
    let open = state.settings().phases.iter().find(|phase| phase.opens_at <= now && now < phase.closes_at);
    open.is_some_and(|phase| phase.audience == Audience::General || phase.opens_at <= order.began_at)
}

/// Whether the buyer has paid for other seats since this payment began, or is about to.
fn has_bought_since(state: &State, id: OrderId, order: &Order) -> bool {
    let mut orders = state.orders.of_buyer(state.buyers.get(order.buyer).last_order);
    orders.any(|(other_id, other)| {
        other_id != id
            && (other.state == OrderStateName::Paying
                || other.paid_at.is_some_and(|paid_at| paid_at >= order.began_at))
    })
}

#[cfg(test)]
mod tests {
    use crate::testing::{OPENS, Stage, coupon, hold, layout, settings};
    use crate::{
        Action, Audience, BUYER_BYTES_MAX, Grade, HoldId, Limits, Millis, OrderId, OrderStateName, Receipt,
        RefundId,
    };
    use crate::{
        LimitsOverTime, RefundReason, Rejection, ReturnPolicy, SalePhase, SeatClaim, SeatIndex, Settings,
    };

    fn capture() -> Action {
        Action::CaptureLate {
            order: OrderId(1),
            has_coupon: false,
            starts_at: None,
            receipt: Receipt::default(),
        }
    }

    /// Ann's payment for seats 1 and 2 was declined after so long.
    fn declined_after(limits: Limits, span_ms: u64) -> Stage {
        let mut stage = Stage::new(limits);
        stage.begin_payment("ann", &[1, 2]);
        stage.pass(Millis(span_ms));
        stage.must(Action::DeclinePayment { order: OrderId(1), reason: "no cover".into() });
        stage
    }

    #[track_caller]
    fn assert_sold(stage: &Stage) {
        let order = stage.state.order(OrderId(1)).expect("it is kept");
        assert_eq!(
            (order.state, order.captured_late, order.lines.sold_seats().len()),
            (OrderStateName::Paid, true, 2)
        );
        assert_eq!(stage.state.seat_claim(SeatIndex(2)), Some(SeatClaim::Order(OrderId(1))));
        assert_eq!(stage.state.counts().sold, 2);
    }

    #[track_caller]
    fn assert_refunding(stage: &Stage) {
        let order = stage.state.order(OrderId(1)).expect("it is kept");
        assert_eq!((order.state, order.captured_late), (OrderStateName::Refunding, true));
        let refund = stage.state.refunds_of(OrderId(1)).last().expect("it began");
        assert_eq!((refund.amount_minor, refund.seats.len()), (200, 0));
        assert_eq!(refund.reason, RefundReason::LateCapture);
    }

    #[test]
    fn sells_seats_that_are_free() {
        let mut stage = declined_after(Limits::default(), 600_000);
        stage.must(capture());
        assert_sold(&stage);
        assert_eq!(stage.act(capture()), Err(Rejection::OrderState(OrderStateName::Paid)));
    }

    const REST: Millis = Millis(1_000);

    /// The same, once the hold has lapsed: the seats rest.
    fn resting_since_declined(limits: Limits) -> Stage {
        let returns = ReturnPolicy { rest_ms_min: REST, rest_ms_max: REST, is_drawn: false };
        let mut stage = Stage::with(layout(&[&[10]]), Settings { returns, ..settings(limits) });
        stage.begin_payment("ann", &[1, 2]);
        stage.pass(Millis(600_000));
        stage.must(Action::DeclinePayment { order: OrderId(1), reason: "no cover".into() });
        stage
    }

    /// Nobody else has them. Once somebody else has had them, they rest for another reason.
    #[test]
    fn sells_seats_that_rest_since_it_was_declined() {
        for has_ben_had_them in [false, true] {
            let mut stage = resting_since_declined(Limits::default());
            if has_ben_had_them {
                stage.pass(REST);
                stage.must(Action::ExpireHold { hold: HoldId(2) });
                let hold = stage.hold("ben", &[1, 2]);
                stage.must(Action::ReleaseHold { buyer: "ben".into(), hold });
            }
            assert_eq!(stage.state.counts().held, 2, "they rest");
            stage.must(capture());
            if has_ben_had_them { assert_refunding(&stage) } else { assert_sold(&stage) }
        }
    }

    /// I6: nobody waits for what they have. Only where buyers need not pause can they queue for a seat that they have just lost.
    #[test]
    fn ends_the_wait_for_what_it_sells() {
        let mut stage =
            resting_since_declined(Limits { over_time: LimitsOverTime::NONE, ..Limits::default() });
        stage.wait("ann", 1);
        stage.wait("ben", 1);
        stage.must(capture());
        assert_sold(&stage);
        let position = |buyer: &str| stage.state.waitlist_position(&buyer.into(), SeatIndex(1));
        assert_eq!(["ann", "ben"].map(position), [None, Some(1)]);
    }

    /// The time of a rest stands still in it, as that of holds does.
    #[test]
    fn sells_seats_that_have_rested_through_a_pause() {
        let mut stage = resting_since_declined(Limits::default());
        stage.must(Action::PauseSale { reason: "a lamp has fallen".into(), holds_wait: true });
        stage.pass(Millis(60_000));
        stage.must(Action::ResumeSale);
        assert_eq!(stage.state.counts().held, 2, "they rest");
        stage.must(capture());
        assert_sold(&stage);
    }

    #[test]
    fn sells_seats_that_are_free_also_in_a_pause() {
        let mut stage = declined_after(Limits::default(), 600_000);
        stage.must(Action::PauseSale { reason: "a lamp has fallen".into(), holds_wait: false });
        stage.must(capture());
        assert_sold(&stage);
    }

    #[test]
    fn sells_seats_that_the_hold_still_has() {
        let mut stage = declined_after(Limits::default(), 100);
        stage.must(capture());
        assert_sold(&stage);
        assert_eq!(stage.state.hold(HoldId(1)), None);
    }

    #[test]
    fn gives_the_money_back_when_somebody_else_has_a_seat() {
        let mut stage = declined_after(Limits::default(), 600_000);
        stage.must(hold("ben", &[2]));
        stage.must(capture());
        assert_refunding(&stage);
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        let order = stage.state.order(OrderId(1)).expect("it is kept");
        assert_eq!((order.state, order.refunded_minor), (OrderStateName::Refunded, 200));
        assert_eq!(stage.act(capture()), Err(Rejection::OrderState(OrderStateName::Refunded)));
    }

    /// I5: the seats of a lapsed hold are on their way to somebody else.
    #[test]
    fn gives_the_money_back_when_the_hold_has_lapsed_or_is_paid_again() {
        let mut stage = declined_after(Limits::default(), 100);
        stage.pass(Millis(600_000));
        stage.must(capture());
        assert_refunding(&stage);
        let mut stage = paid_again_with("another key");
        stage.must(capture());
        assert_refunding(&stage);
    }

    /// Two orders sent with one key are one payment at the provider: giving back the first's would take the second's.
    #[test]
    fn leaves_the_money_of_another_order_alone() {
        let mut stage = paid_again_with("key");
        assert_eq!(stage.act(capture()), Err(Rejection::OrderState(OrderStateName::Declined)));
        stage.must(Action::ConfirmPayment { order: OrderId(2), receipt: Receipt::default() });
        assert_eq!(stage.act(capture()), Err(Rejection::OrderState(OrderStateName::Declined)));
    }

    /// The money of the first is on its way back when the second is sent with its key: it pays nothing.
    #[test]
    fn money_that_goes_back_pays_no_other_order() {
        let mut stage = declined_after(Limits::default(), 100);
        pay_again(&mut stage, "another key");
        stage.must(capture());
        assert!(!stage.state.is_payment_returned(OrderId(2)));
        stage.must(Action::DeclinePayment { order: OrderId(2), reason: "no cover".into() });
        pay_again(&mut stage, "key");
        assert!(stage.state.is_payment_returned(OrderId(3)));
        let of_key: Vec<_> = stage.state.orders_of_payment(OrderId(3)).map(|order| order.order).collect();
        assert_eq!(of_key, [OrderId(1), OrderId(3)]);
        stage.must(Action::CompleteRefund { refund: RefundId(1) });
        assert!(stage.state.is_payment_returned(OrderId(3)));
    }

    fn paid_again_with(payment_key: &str) -> Stage {
        let mut stage = declined_after(Limits::default(), 100);
        pay_again(&mut stage, payment_key);
        stage
    }

    fn pay_again(stage: &mut Stage, payment_key: &str) {
        stage.must(pay("ann", HoldId(1), 200, payment_key));
    }

    fn pay(buyer: &str, hold: HoldId, amount_minor: i64, payment_key: &str) -> Action {
        Action::BeginPayment {
            buyer: buyer.into(),
            hold,
            tickets: Box::default(),
            amount_minor,
            payment_key: payment_key.into(),
            coupon: None,
            reference: None,
            route: None,
        }
    }

    /// I14.
    #[test]
    fn gives_the_money_back_when_the_coupon_is_gone() {
        for has_coupon in [false, true] {
            let mut stage = Stage::new(Limits::default());
            let hold = stage.hold("ann", &[1, 2]);
            stage.must(Action::BeginPayment {
                buyer: "ann".into(),
                hold,
                tickets: Box::default(),
                amount_minor: 150,
                payment_key: "key".into(),
                coupon: Some(coupon("c-1", 50).into()),
                reference: None,
                route: None,
            });
            stage.must(Action::DeclinePayment { order: OrderId(1), reason: "no cover".into() });
            stage.must(Action::CaptureLate {
                order: OrderId(1),
                has_coupon,
                starts_at: None,
                receipt: Receipt::default(),
            });
            let order = stage.state.order(OrderId(1)).expect("it is kept");
            let state = if has_coupon { OrderStateName::Paid } else { OrderStateName::Refunding };
            assert_eq!((order.state, order.captured_late), (state, true));
            let refund = stage.state.refunds_of(OrderId(1)).last().map(|refund| refund.amount_minor);
            assert_eq!(refund, (!has_coupon).then_some(150));
        }
    }

    #[test]
    fn may_be_tried_again_when_the_provider_refuses() {
        let mut stage = declined_after(Limits::default(), 600_000);
        stage.must(hold("ben", &[2]));
        stage.must(capture());
        stage.must(Action::FailRefund { refund: RefundId(1), reason: "closed account".into() });
        assert_eq!(stage.state.order(OrderId(1)).map(|order| order.state), Some(OrderStateName::Declined));
        stage.must(capture());
        assert_refunding(&stage);
    }

    /// What the buyer was told, "declined", is true by then: they have bought something else, could not buy any more, or nobody can.
    #[test]
    fn gives_the_money_back_when_nobody_wants_the_seats_any_more() {
        let late = |limits| declined_after(limits, 600_000);
        let mut stage = late(Limits::default());
        stage.buy("ann", &[5]);
        stage.must(capture());
        assert_refunding(&stage);

        let mut stage = late(Limits { seats_per_buyer_max: 2, ..Limits::default() });
        stage.hold("ann", &[5]);
        stage.must(capture());
        assert_refunding(&stage);

        let mut settings = settings(Limits::default());
        settings.phases[0].closes_at = OPENS.plus(Millis(700_000));
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        stage.begin_payment("ann", &[1, 2]);
        stage.pass(Millis(700_000));
        stage.must(Action::DeclinePayment { order: OrderId(1), reason: "no cover".into() });
        stage.must(capture());
        assert_refunding(&stage);
    }

    /// The sale goes on at the door.
    #[test]
    fn gives_the_money_back_once_the_performance_has_begun_and_the_hold_is_gone() {
        for hold_lives in [true, false] {
            for left_ms in [0, 1] {
                let mut stage = declined_after(Limits::default(), if hold_lives { 100 } else { 600_000 });
                let starts_at = Some(stage.now.plus(Millis(left_ms)));
                stage.must(Action::CaptureLate {
                    order: OrderId(1),
                    has_coupon: false,
                    starts_at,
                    receipt: Receipt::default(),
                });
                if left_ms > 0 || hold_lives { assert_sold(&stage) } else { assert_refunding(&stage) }
            }
        }
    }

    #[test]
    fn gives_the_money_back_of_who_was_erased() {
        let erased = "x".repeat(BUYER_BYTES_MAX + 1);
        for (buyer, is_sold) in [("ann", true), (erased.as_str(), false)] {
            let mut stage = Stage::new(Limits::default());
            stage.begin_payment(buyer, &[1, 2]);
            stage.pass(Millis(600_000));
            stage.must(Action::DeclinePayment { order: OrderId(1), reason: "no cover".into() });
            stage.must(capture());
            if is_sold { assert_sold(&stage) } else { assert_refunding(&stage) }
        }
    }

    /// What was bought before says nothing about these seats.
    #[test]
    fn sells_to_who_had_bought_before() {
        let mut stage = Stage::new(Limits::default());
        stage.buy("ann", &[5]);
        stage.pass(Millis(1));
        stage.begin_payment("ann", &[1, 2]);
        stage.pass(Millis(600_000));
        stage.must(Action::DeclinePayment { order: OrderId(2), reason: "no cover".into() });
        stage.must(Action::CaptureLate {
            order: OrderId(2),
            has_coupon: false,
            starts_at: None,
            receipt: Receipt::default(),
        });
        assert_eq!(stage.state.order(OrderId(2)).map(|order| order.state), Some(OrderStateName::Paid));
    }

    /// Only members may buy in the presale that is open by then. Ann began to pay in it, ben before it.
    #[test]
    fn sells_in_a_presale_to_who_was_admitted_to_it() {
        let mut settings = settings(Limits::default());
        let general = settings.phases[0].clone();
        let middle = OPENS.plus(Millis(1_000));
        let members = Audience::Presale(vec![Grade("vip".into())]);
        settings.phases = vec![
            SalePhase { closes_at: middle, ..general.clone() },
            SalePhase { audience: members, opens_at: middle, ..general },
        ];
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        stage.hold("ann", &[1]);
        stage.begin_payment("ben", &[2]);
        stage.pass(Millis(1_000));
        stage.must(pay("ann", HoldId(1), 100, "key"));
        stage.pass(Millis(600_000));
        for (order, state) in [(1, OrderStateName::Refunding), (2, OrderStateName::Paid)] {
            let order = OrderId(order);
            stage.must(Action::DeclinePayment { order, reason: "no cover".into() });
            stage.must(Action::CaptureLate {
                order,
                has_coupon: false,
                starts_at: None,
                receipt: Receipt::default(),
            });
            assert_eq!(stage.state.order(order).map(|order| order.state), Some(state));
        }
    }

    #[test]
    fn is_for_orders_that_were_declined() {
        let mut stage = Stage::new(Limits::default());
        assert_eq!(stage.act(capture()), Err(Rejection::OrderNotFound));
        stage.begin_payment("ann", &[1]);
        assert_eq!(stage.act(capture()), Err(Rejection::OrderState(OrderStateName::Paying)));
    }
}
