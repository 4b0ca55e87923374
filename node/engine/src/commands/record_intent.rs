//! The provider has created its object for a payment. No money can move until the node confirms it.

use super::confirm_payment::paying_order;
use crate::event::Events;
use crate::{Event, PaymentIntent, Rejection, State};

/// An order has one intent at most: a second one could be confirmed too.
pub(super) fn decide(state: &State, intent: &PaymentIntent) -> Result<Events, Rejection> {
    let order = paying_order(state, intent.order_id())?;
    if order.stored_route().is_none_or(|route| route.intent.is_some()) {
        return Err(Rejection::OrderState(order.state));
    }
    Ok([Event::IntentCreated(Box::new(intent.clone()))].into())
}

#[cfg(test)]
mod tests {
    use crate::testing::{Stage, hold, layout, settings};
    use crate::*;

    fn route() -> ProviderRoute {
        ProviderRoute { provider: "stripe".into(), account: "blue".into(), ..ProviderRoute::default() }
    }

    fn pay(hold: HoldId) -> Action {
        Action::BeginPayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::default(),
            amount_minor: 100,
            payment_key: "ctoken_1".into(),
            coupon: None,
            reference: None,
            route: Some(Box::new(route())),
        }
    }

    fn intent(order: u64, id: &str) -> PaymentIntent {
        PaymentIntent { order, id: id.into(), deadline_ms: crate::testing::OPENS.0 + 900_000 }
    }

    fn record(order: u64, id: &str) -> Action {
        Action::RecordIntent(Box::new(intent(order, id)))
    }

    #[test]
    fn route_and_intent_survive_the_journal_and_a_snapshot() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1]);
        for action in [pay(hold), record(1, "pi_1")] {
            let Ok(Decision::Commit(entry)) = stage.decide(action) else { panic!() };
            assert_eq!(decode_entry(&encode_entry(&entry)).as_ref(), Ok(&entry));
            evolve(&mut stage.state, &entry, &mut Vec::new());
        }
        let snapshot = decode_snapshot(&encode_snapshot(&stage.state.snapshot())).unwrap();
        let restored =
            State::restore(layout(&[&[10]]).into(), settings(Limits::default()).into(), snapshot).unwrap();
        let expected = ProviderRoute { intent: Some(intent(1, "pi_1")), ..route() };
        assert_eq!(restored.order(OrderId(1)).unwrap().route, PaymentRoute::Provider(&expected));
    }

    #[test]
    fn only_a_routed_order_in_payment_gets_an_intent_and_only_one() {
        let mut stage = Stage::new(Limits::default());
        let hold = stage.hold("ann", &[1]);
        stage.must(pay(hold));
        stage.must(record(1, "pi_1"));
        stage.begin_payment("ben", &[2]);
        for order in [1, 2] {
            assert_eq!(stage.act(record(order, "pi_2")), Err(Rejection::OrderState(OrderStateName::Paying)));
        }
        stage.must(Action::DeclinePayment { order: OrderId(1), reason: "no".into() });
        assert_eq!(stage.act(record(1, "pi_2")), Err(Rejection::OrderState(OrderStateName::Declined)));
        assert_eq!(stage.act(record(3, "pi_2")), Err(Rejection::OrderNotFound));
    }

    #[test]
    fn abandoned_action_counts_as_unpaid_seat_time() {
        for (reason, is_barred) in [(ACTION_NOT_COMPLETED, true), ("card_declined", false)] {
            let over_time =
                LimitsOverTime { unpaid_seat_time_ms_per_day_max: Millis(900_000), ..LimitsOverTime::NONE };
            let mut stage = Stage::new(Limits { over_time, ..Limits::default() });
            let id = stage.hold("ann", &[1]);
            stage.must(pay(id));
            stage.must(record(1, "pi_1"));
            stage.pass(Millis(900_000));
            stage.must(Action::DeclinePayment { order: OrderId(1), reason: reason.into() });
            assert_eq!(stage.act(hold("ann", &[2])).is_err(), is_barred, "{reason}");
        }
    }
}
