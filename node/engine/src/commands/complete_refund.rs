//! A refund was paid: its seats come back.

use crate::event::Events;
use crate::promote::give_back_refunded;
use crate::state::orders::{Order, Refund};
use crate::{
    Chance, Event, OrderStateName, RefundId, RefundReason, RefundState, Rejection, SeatIndex, State,
    Timestamp, last_exchange_time,
};

pub(super) fn decide(
    state: &State,
    now: Timestamp,
    chance: Chance,
    id: RefundId,
) -> Result<Events, Rejection> {
    let (refund, order) = pending_refund(state, id).or_else(|why| refused_outside(state, id).ok_or(why))?;
    let refunded = Event::Refunded { refund: id, order: refund.order };
    Ok(give_back_refunded(state, now, chance, (refunded, refund.reason), &refund.seats, order.buyer))
}

/// A refund that a service of the business has refused, and its order, if the money can have gone back after all: nothing else has become
/// of it since.
fn refused_outside(state: &State, id: RefundId) -> Option<(&Refund, &Order)> {
    let refund = state.orders.find_refund(id)?;
    let order = state.orders.find(refund.order)?;
    let is_refused = matches!(refund.state, RefundState::Failed(_)) && order.settle_by.is_some();
    // A seat that has left the order and come back may have another charge by now.
    let is_exchanged = |seat: &SeatIndex| {
        last_exchange_time(*seat, order.exchanges()).is_some_and(|at| at >= refund.began_at)
    };
    let is_there = match refund.reason {
        RefundReason::LateCapture => order.state == OrderStateName::Declined,
        RefundReason::Resale => {
            order.state == OrderStateName::Paid
                && refund.seats.iter().all(|seat| order.resale_of(*seat).is_some())
        }
        _ => {
            order.state == OrderStateName::Paid
                && refund.seats.iter().all(|seat| order.seats_left.contains(seat))
                && !refund.seats.iter().any(is_exchanged)
        }
    };
    (is_refused && is_there).then_some((refund, order))
}

/// The refund and its order, if the provider has not answered yet.
pub(super) fn pending_refund(state: &State, id: RefundId) -> Result<(&Refund, &Order), Rejection> {
    let refund = state.orders.find_refund(id).ok_or(Rejection::RefundNotFound)?;
    let order = state.orders.find(refund.order).expect("a refund is of an order");
    match refund.state {
        RefundState::Pending => Ok((refund, order)),
        RefundState::Completed | RefundState::Failed(_) => Err(Rejection::OrderState(order.state)),
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, offers, refund_all, seats};
    use crate::{
        Action, Limits, Millis, OrderId, OrderStateName, Receipt, RefundBy, RefundId, RefundState, Rejection,
        SeatIndex, SeatStatus,
    };

    /// Ann begins to pay for seat 1 to a service of the business.
    fn begin_outside() -> Stage {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1]);
        stage.must(Action::BeginOutsidePayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::default(),
            amount_minor: 100,
            payment_key: "till-1".into(),
            coupon: None,
            reference: None,
            settle_within: Millis(1_000),
        });
        stage
    }

    /// The first refund is refused, and its money goes back after all.
    #[track_caller]
    fn check_moved_after_refused(mut stage: Stage, refused: OrderStateName) {
        let refund = RefundId(1);
        let complete = Action::CompleteRefund { refund };
        stage.must(Action::FailRefund { refund, reason: "no such account".into() });
        assert_eq!(stage.state.order(OrderId(1)).map(|order| order.state), Some(refused));
        stage.must(complete.clone());
        let order = stage.state.order(OrderId(1)).expect("it is kept");
        assert_eq!((order.state, order.refunded_minor), (OrderStateName::Refunded, 100));
        assert_eq!(stage.state.refund(refund).map(|refund| refund.state), Some(&RefundState::Completed));
        assert_eq!(stage.act(complete), Err(Rejection::OrderState(OrderStateName::Refunded)));
    }

    #[test]
    fn a_service_of_the_business_may_pay_what_it_has_refused() {
        let (order, receipt) = (OrderId(1), Receipt::default());
        let mut paid = begin_outside();
        paid.must(Action::ConfirmPayment { order, receipt: receipt.clone() });
        paid.must(refund_all(RefundBy::Admin { fee_minor: 0 }, 1));
        check_moved_after_refused(paid, OrderStateName::Paid);

        // The money came when ben had the seat.
        let mut late = begin_outside();
        late.pass(Millis(1_000_000));
        late.must(Action::DeclinePayment { order, reason: "late".into() });
        late.hold("ben", &[1]);
        late.must(Action::CaptureLate { order, has_coupon: false, starts_at: None, receipt });
        check_moved_after_refused(late, OrderStateName::Declined);
    }

    #[test]
    fn what_the_provider_has_refused_stays_refused() {
        let mut stage = Stage::new(Limits::default());
        stage.buy("ann", &[1]);
        stage.must(refund_all(RefundBy::Admin { fee_minor: 0 }, 1));
        stage.must(Action::FailRefund { refund: RefundId(1), reason: "closed account".into() });
        let complete = Action::CompleteRefund { refund: RefundId(1) };
        assert_eq!(stage.act(complete), Err(Rejection::OrderState(OrderStateName::Paid)));
    }

    #[test]
    fn frees_and_offers_the_seats() {
        let mut stage = Stage::new(Limits::default());
        let order = stage.buy("ann", &[1, 2]);
        stage.wait("ben", 1);
        let by = RefundBy::Admin { fee_minor: 0 };
        stage.must(Action::BeginRefund {
            by: by.clone(),
            order,
            seats: seats(&[1]),
            note: "".into(),
            to_account: false,
            confirmed_minor: None,
        });
        let complete = |refund| Action::CompleteRefund { refund: RefundId(refund) };
        assert_eq!(offers(&stage.must(complete(1))), [("ben", 1)]);
        let view = stage.state.order(order).expect("it is kept");
        assert_eq!(
            (view.state, view.refunded_minor, view.lines.sold_seats()),
            (OrderStateName::Paid, 100, &*seats(&[2]))
        );
        stage.must(refund_all(by, 1));
        stage.must(complete(2));
        let view = stage.state.order(order).expect("it is kept");
        assert_eq!((view.state, view.refunded_minor), (OrderStateName::Refunded, 200));
        assert_eq!(stage.state.seat_status(SeatIndex(2)), Some(SeatStatus::Free));
        assert_eq!(stage.act(complete(2)), Err(Rejection::OrderState(OrderStateName::Refunded)));
        assert_eq!(stage.act(complete(3)), Err(Rejection::RefundNotFound));
    }
}
