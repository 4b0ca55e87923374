//! A refund can wait for days: at the counter, or for the seller's balance. It binds only its own seats.

use crate::state::orders::{Order, Refund};
use crate::{OrderStateName, RefundState, Rejection, SeatIndex, State};

impl State {
    pub(crate) fn list_pending<'s>(&'s self, order: &'s Order) -> impl Iterator<Item = &'s Refund> {
        let refunds = order.refunds.iter().filter_map(|&id| self.orders.find_refund(id));
        refunds.filter(|refund| refund.state == RefundState::Pending)
    }

    pub(crate) fn is_refunding(&self, order: &Order, seat: SeatIndex) -> bool {
        order.state == OrderStateName::Refunding
            && self.list_pending(order).any(|refund| refund.seats.contains(&seat))
    }

    /// Checks that the order is paid, and that no refund binds these seats.
    pub(crate) fn require_unbound(&self, order: &Order, seats: &[SeatIndex]) -> Result<(), Rejection> {
        let is_unbound = match order.state {
            OrderStateName::Refunding => {
                order.paid_at.is_some() && !seats.iter().any(|&seat| self.is_refunding(order, seat))
            }
            state => state == OrderStateName::Paid,
        };
        if is_unbound { Ok(()) } else { Err(Rejection::OrderState(order.state)) }
    }

    /// Whether a further refund can begin. The default route takes one at a time, because an order has one bank account for refunds.
    pub(crate) fn takes_refund(&self, order: &Order) -> bool {
        let has_room =
            order.state == OrderStateName::Paid || order.settle_by.is_some() || order.intent().is_some();
        has_room && self.require_unbound(order, &[]).is_ok()
    }
}
