//! Cancel an order that awaits a deposit. The seats stay bound until the provider has closed the account, because the buyer can pay
//! into it until then. The payment then ends as any other does: declined, or confirmed if the deposit came first.

use crate::event::Events;
use crate::rejection::require_holder;
use crate::{BuyerId, Event, OrderId, OrderStateName, Rejection, State};

/// Returns no events if the order is cancelled already. `buyer` is none for an administrator.
pub(super) fn decide(
    state: &State,
    buyer: Option<&BuyerId>,
    id: OrderId,
    note: &str,
) -> Result<Events, Rejection> {
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    if let Some(buyer) = buyer {
        require_holder(&state.buyers.get(order.buyer).name, buyer)?;
    }
    match order.state {
        OrderStateName::Paying | OrderStateName::Declined if order.is_deposit_cancelled => Ok(Events::new()),
        OrderStateName::Paying if order.deposit_deadline.is_some() => {
            Ok([Event::DepositCancelled { order: id, note: note.into() }].into())
        }
        other => Err(Rejection::OrderState(other)),
    }
}
