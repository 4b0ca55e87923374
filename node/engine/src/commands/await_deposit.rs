//! A virtual account waits for its deposit: the payment goes on, with a deadline of its own.

use super::confirm_payment::paying_order;
use crate::event::Events;
use crate::{Event, OrderId, Rejection, State, Timestamp};

/// Deposits of one buyer that have not come, whether they are still awaited or not. With as many, the buyer has to pay otherwise:
/// accounts that nobody pays into would bind seats again and again.
const UNPAID_DEPOSITS_MAX: u32 = 3;

/// The deadline is the provider's, or the performance's if that is sooner.
pub(super) fn decide(
    state: &State,
    now: Timestamp,
    id: OrderId,
    deadline: Timestamp,
) -> Result<Events, Rejection> {
    let order = paying_order(state, id)?;
    // Every activation asks again, and an account that was issued stays, also if the performance takes no new ones.
    if let Some(deadline) = order.deposit_deadline {
        return Err(Rejection::DepositAwaited { deadline });
    }
    let ttl = state.settings().deposit_ttl_ms.ok_or(Rejection::VirtualAccountNotAllowed)?;
    if state.buyers.get(order.buyer).unpaid_deposits >= UNPAID_DEPOSITS_MAX {
        return Err(Rejection::VirtualAccountNotAllowed);
    }
    let deadline = deadline.min(now.plus(ttl));
    // A seller must know by the closing time whether the seat is sold.
    if state.require_unlisted(&order.seats).is_err() && deadline > state.settings().resale_closes_at() {
        return Err(Rejection::VirtualAccountNotAllowed);
    }
    Ok([Event::DepositAwaited { order: id, deadline }].into())
}

#[cfg(test)]
mod tests {
    use crate::testing::{OPENS, Stage, layout, settings};
    use crate::{Action, Limits, Millis, OrderId, OrderStateName, Receipt, Rejection, Timestamp};

    fn stage() -> Stage {
        let mut settings = settings(Limits::default());
        settings.deposit_ttl_ms = Some(Millis(1_000_000));
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        stage.begin_payment("ann", &[1]);
        stage
    }

    fn wait_until(deadline: Timestamp) -> Action {
        Action::AwaitDeposit { order: OrderId(1), deadline }
    }

    #[test]
    fn waits_until_the_provider_or_the_performance_says_stop() {
        for (given, expected) in [(900_000, 900_000), (2_000_000, 1_000_000)] {
            let mut stage = stage();
            stage.must(wait_until(OPENS.plus(Millis(given))));
            let order = stage.state.order(OrderId(1)).expect("it goes on");
            let deadline = OPENS.plus(Millis(expected));
            assert_eq!((order.state, order.deposit_deadline), (OrderStateName::Paying, Some(deadline)));
            assert_eq!(stage.act(wait_until(OPENS)), Err(Rejection::DepositAwaited { deadline }));
            stage.pass(Millis(5_000_000));
            stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        }
    }

    #[test]
    fn seats_are_not_bound_again_and_again() {
        let mut stage = stage();
        // The first deposit comes in the end.
        stage.must(wait_until(OPENS));
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        stage.pass(Millis(1));
        for number in 2..=5 {
            let order = OrderId(number);
            stage.begin_payment("ann", &[2]);
            let awaited = stage.act(Action::AwaitDeposit { order, deadline: OPENS });
            assert_eq!(awaited.is_ok(), number < 5, "{awaited:?}");
            stage.must(Action::DeclinePayment { order, reason: "DEPOSIT_NOT_PAID".into() });
            let hold = stage.state.order(order).expect("it was made").hold;
            stage.must(Action::ReleaseHold { buyer: "ann".into(), hold });
            stage.pass(Millis(5_000));
        }
        // Others may still pay so, and money that comes after all counts.
        stage.begin_payment("ben", &[3]);
        stage.must(Action::AwaitDeposit { order: OrderId(6), deadline: OPENS });
        stage.must(Action::CaptureLate {
            order: OrderId(2),
            has_coupon: false,
            starts_at: None,
            receipt: Receipt::default(),
        });
        stage.begin_payment("ann", &[4]);
        stage.must(Action::AwaitDeposit { order: OrderId(7), deadline: OPENS });
    }

    #[test]
    fn is_for_performances_that_take_virtual_accounts() {
        let mut stage = Stage::new(Limits::default());
        assert_eq!(stage.act(wait_until(OPENS)), Err(Rejection::OrderNotFound));
        stage.begin_payment("ann", &[1]);
        assert_eq!(stage.act(wait_until(OPENS)), Err(Rejection::VirtualAccountNotAllowed));
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        assert_eq!(stage.act(wait_until(OPENS)), Err(Rejection::OrderState(OrderStateName::Paid)));
    }
}
