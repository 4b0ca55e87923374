//! Reads from an order what it is to be charged, and whether its payment can still belong to an order.

use earlybird_engine::{OrderId, OrderStateName, State};
use earlybird_persistence::PerformanceId;

use super::reference::payment_name_of;
use super::{Cancellation, Charge};

/// The charge of an order; each attempt sets its idempotency key.
pub(super) struct Bill {
    pub(super) order: OrderId,
    pub(super) charge: Charge,
}

impl Bill {
    /// A request to cancel the whole payment, or to close its virtual account.
    pub(super) fn cancel_whole(&self, reason: &str, idempotency_key: String) -> Cancellation {
        Cancellation {
            payment: self.charge.payment.clone(),
            route: self.charge.route.clone(),
            can_wait: false,
            amount_minor: None,
            tax_free_minor: 0,
            if_balance_minor: None,
            unfunded_attempts: 0,
            currency: self.charge.currency.clone(),
            reason: reason.to_owned(),
            idempotency_key,
            refund_account: None,
        }
    }
}

/// The charge of an order; none unless the order is in the state `wanted`, and its money the provider's.
pub(super) fn read_bill(
    performance: &PerformanceId,
    state: &State,
    order: OrderId,
    wanted: OrderStateName,
) -> Option<Bill> {
    let view = state.order(order).filter(|view| view.state == wanted)?;
    let charge = Charge {
        payment: payment_name_of(performance, state, &view),
        route: view.route.provider()?.clone(),
        amount_minor: view.amount_minor,
        currency: state.settings().currency.to_string(),
        idempotency_key: String::new(),
    };
    Some(Bill { order, charge })
}

/// Whether no order has the payment of this declined order or can still get it: all orders with its payment key were
/// declined, and their hold is gone, so that no further order comes.
pub(super) fn is_unclaimed_for_good(state: &State, order: OrderId) -> bool {
    let is_over = state.order(order).is_some_and(|order| state.hold(order.hold).is_none());
    is_over && state.orders_of_payment(order).all(|twin| twin.state == OrderStateName::Declined)
}
