//! Book fees as lost that earlier refunds have kept: the provider has paid them back too, as in a lost dispute.
//!
//! In the journal it is a refund without seats whose fee is negative, so refunds and fees still add up to the charge (I3).

use crate::charges::{portion, spread};
use crate::event::Events;
use crate::{
    Event, LineTax, OrderId, OrderStateName, OrderView, RefundId, RefundReason, RefundState, RefundView,
    Rejection, Seats, State,
};

pub(super) fn decide(
    state: &State,
    id: OrderId,
    kept_minor: i64,
    lost_minor: i64,
) -> Result<Events, Rejection> {
    let order = state.orders.find(id).ok_or(Rejection::OrderNotFound)?;
    if order.state == OrderStateName::Refunding {
        return Err(Rejection::OrderState(order.state));
    }
    if order.fees_minor != kept_minor || !(1..=kept_minor).contains(&lost_minor) {
        return Err(Rejection::InvalidFee { fee_minor: lost_minor, paid_minor: order.fees_minor });
    }
    let refund = state.next_refund();
    let begun = Event::RefundBegun {
        refund,
        order: id,
        seats: Seats::new(),
        amount_minor: lost_minor,
        fee_minor: -lost_minor,
        reason: RefundReason::PaidByProvider,
        note: Box::default(),
    };
    Ok([begun, Event::Refunded { refund, order: id }].into())
}

impl State {
    /// The tax that a refund returns. Lost fees return theirs in proportion to what was kept of each line.
    #[must_use]
    pub fn find_returned_taxes(&self, order: &OrderView<'_>, refund: &RefundView<'_>) -> Vec<LineTax> {
        if refund.fee_minor >= 0 {
            return order.taxes_of_refund(refund);
        }
        take_share(&mut self.list_kept_taxes(order, refund.refund), refund.amount_minor)
    }

    fn list_kept_taxes(&self, order: &OrderView<'_>, before: RefundId) -> Vec<LineTax> {
        let mut kept = Vec::new();
        for refund in self
            .refunds_of(order.order)
            .filter(|it| it.refund < before && *it.state == RefundState::Completed)
        {
            if refund.fee_minor < 0 {
                take_share(&mut kept, refund.amount_minor);
                continue;
            }
            let lines =
                order.compute_returned_taxes(refund.seats, 0).into_iter().zip(order.taxes_of_refund(&refund));
            kept.extend(lines.map(|(sold, back)| LineTax {
                gross_minor: sold.gross_minor - back.gross_minor,
                tax_minor: sold.tax_minor - back.tax_minor,
                ..sold
            }));
        }
        kept
    }
}

/// Takes an amount out of the lines, and returns the parts that it has taken.
fn take_share(lines: &mut Vec<LineTax>, amount_minor: i64) -> Vec<LineTax> {
    lines.retain(|line| line.gross_minor > 0);
    let shares: Vec<i64> = spread(amount_minor, lines.iter().map(|line| line.gross_minor)).collect();
    let take = |(line, gross_minor): (&mut LineTax, i64)| {
        let tax_minor = portion(line.tax_minor, gross_minor, line.gross_minor);
        (line.gross_minor, line.tax_minor) = (line.gross_minor - gross_minor, line.tax_minor - tax_minor);
        LineTax { gross_minor, tax_minor, ..line.clone() }
    };
    lines.iter_mut().zip(shares).map(take).collect()
}
