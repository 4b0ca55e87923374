//! Orders that were declined long ago leave the memory. Their rows and their entries stay.
//!
//! The orders of a hold go together or not at all: they may be one payment at the provider.

use crate::event::Events;
use crate::state::orders::Order;
use crate::{Event, Millis, OrderId, OrderStateName, Rejection, State, Timestamp};

/// The provider captures nothing after some minutes, and a comparison with its books has found what it has by then.
const DECLINED_KEPT_FOR: Millis = Millis(24 * 3_600_000);
/// Orders that are looked at in one go, under the lock of the performance.
const LOOKED_AT_MAX: usize = 256;

/// Orders that may leave the memory.
#[derive(Debug, PartialEq, Eq)]
pub struct OldOrders {
    /// By number.
    pub orders: Vec<OrderId>,
    /// Where to look on; none after the last order.
    pub next: Option<OrderId>,
}

impl State {
    /// Looks at some orders from this one on.
    #[must_use]
    pub fn find_old_orders(&self, now: Timestamp, first: OrderId) -> OldOrders {
        let mut all = self.orders.iter_from(first);
        let mut orders = Vec::new();
        for (id, order) in all.by_ref().take(LOOKED_AT_MAX) {
            let of_hold = || self.orders.of_hold(order.hold);
            if self.is_old(now, id, order)
                && of_hold().next().is_some_and(|(first, _)| first == id)
                && of_hold().all(|(id, order)| self.is_old(now, id, order))
            {
                orders.extend(of_hold().map(|(id, _)| id));
            }
        }
        orders.sort_unstable();
        OldOrders { orders, next: all.next().map(|(id, _)| id) }
    }

    /// Whether an order of this number is not in memory although later ones are: it was forgotten, or its number left out.
    #[must_use]
    pub fn has_forgotten(&self, order: OrderId) -> bool {
        order < self.orders.last_id() && self.orders.find(order).is_none()
    }

    fn is_old(&self, now: Timestamp, id: OrderId, order: &Order) -> bool {
        // A repeated request is answered from its order (I8).
        let kept_for = DECLINED_KEPT_FOR.max(self.settings().limits.request_memory_ms);
        // A deposit, or the word of a service of the business, may come at any time, and then needs a refund of its own.
        let may_be_paid = order.deposit_deadline.is_some() || order.settle_by.is_some();
        order.state == OrderStateName::Declined
            && now.since(order.changed_at) >= kept_for
            && !may_be_paid
            && order.refunds.is_empty()
            && self.holds.find(order.hold).is_none()
            // The last one tells the next number.
            && id < self.orders.last_id()
    }
}

pub(super) fn decide(state: &State, now: Timestamp, first: OrderId) -> Result<Events, Rejection> {
    let OldOrders { orders, .. } = state.find_old_orders(now, first);
    if orders.is_empty() {
        return Err(Rejection::NotDue);
    }
    Ok([Event::OrdersForgotten { orders: orders.into() }].into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::Stage;
    use crate::*;

    const FORGET: Action = Action::ForgetOrders { first: OrderId(0) };

    fn new_stage() -> Stage {
        Stage::new(Limits { over_time: LimitsOverTime::NONE, ..Limits::default() })
    }

    /// The buyer is declined so often for one hold of the seat 9.
    fn decline(stage: &mut Stage, buyer: &str, times: usize) -> HoldId {
        let hold = stage.hold(buyer, &[9]);
        for _ in 0..times {
            let order = stage.begin_to_pay(buyer, hold, 100);
            stage.must(Action::DeclinePayment { order, reason: "no".into() });
        }
        hold
    }

    fn give_up(stage: &mut Stage, buyer: &str, times: usize) {
        let hold = decline(stage, buyer, times);
        stage.must(Action::ReleaseHold { buyer: buyer.into(), hold });
    }

    fn numbers(state: &State) -> Vec<u64> {
        state.orders().map(|order| order.order.0).collect()
    }

    fn assert_restorable(state: &State) {
        let (layout, settings) = (state.layout.clone(), state.terms_in_force.settings.clone());
        let snapshot = decode_snapshot(&encode_snapshot(&state.snapshot())).expect("it was just written");
        let restored = State::restore(layout, settings, snapshot).expect("it is consistent");
        assert!(restored == *state && numbers(&restored) == numbers(state), "I12");
    }

    #[test]
    fn declined_orders_go_after_a_day_and_no_others() {
        let mut stage = new_stage();
        give_up(&mut stage, "ann", 2);
        stage.buy("ann", &[0]);
        give_up(&mut stage, "ben", 1);
        give_up(&mut stage, "ann", 1);
        let hold = decline(&mut stage, "cat", 1);
        let order = stage.begin_to_pay("cat", hold, 100);
        stage.must(Action::ConfirmPayment { order, receipt: Receipt::default() });
        let order = stage.begin_payment("dan", &[1]);
        stage.must(Action::DeclinePayment { order, reason: "no".into() });
        stage.buy("eve", &[2]);

        stage.pass(Millis(DECLINED_KEPT_FOR.0 - 1));
        assert_eq!(stage.act(FORGET), Err(Rejection::NotDue));
        stage.pass(Millis(1));
        let before = stage.state.fork();
        stage.must(FORGET);
        assert_eq!(
            numbers(&stage.state),
            [3, 6, 7, 8, 9],
            "the hold of 6 was paid, that of 8 is still there"
        );
        assert_eq!(numbers(&before).len(), 9);
        assert_eq!(stage.state.orders_of(&"ann".into()).count(), 1);
        assert!(stage.state.buyers.find(&"ben".into()).is_none());
        assert_eq!([1, 3, 10].map(|order| stage.state.has_forgotten(OrderId(order))), [true, false, false]);
        assert_restorable(&stage.state);
    }

    #[test]
    fn many_go_in_steps_and_no_number_comes_again() {
        let mut stage = new_stage();
        for buyer in 0..60 {
            give_up(&mut stage, &buyer.to_string(), 10);
        }
        stage.pass(DECLINED_KEPT_FOR);
        let mut next = Some(OrderId(0));
        while let Some(first) = next {
            next = stage.state.find_old_orders(stage.now, first).next;
            stage.must(Action::ForgetOrders { first });
        }
        assert_eq!(numbers(&stage.state), (591..=600).collect::<Vec<_>>());
        assert_restorable(&stage.state);
        let hold = stage.hold("ann", &[0]);
        assert_eq!(stage.begin_to_pay("ann", hold, 100), OrderId(601));
    }

    #[test]
    fn an_order_stays_whose_money_may_come_at_any_time() {
        let mut stage = new_stage();
        let hold = stage.hold("ann", &[9]);
        stage.must(Action::BeginOutsidePayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::default(),
            amount_minor: 100,
            payment_key: "key".into(),
            coupon: None,
            reference: None,
            settle_within: Millis(1),
        });
        stage.must(Action::DeclinePayment { order: OrderId(1), reason: "no".into() });
        stage.must(Action::ReleaseHold { buyer: "ann".into(), hold });
        stage.buy("ben", &[0]);
        stage.pass(DECLINED_KEPT_FOR);
        assert_eq!(stage.act(FORGET), Err(Rejection::NotDue));
    }
}
