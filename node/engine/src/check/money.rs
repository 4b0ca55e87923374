//! That no money comes or goes unaccounted for: I3.

use super::Findings;
use crate::state::orders::{Order, Refund};
use crate::{OrderId, OrderStateName, RefundReason, RefundState, SeatCharge, SeatIndex, State, Ticket};
use crate::{SalesChannel, seats_before_exchanges};

pub(super) fn check(state: &State, findings: &mut Findings) {
    let mut listed = 0;
    for (id, order) in state.orders.iter() {
        listed += order.refunds.len();
        check_charge(state, id, order, findings);
        check_refunds(state, id, order, findings);
    }
    let refunds = state.orders.refunds().count();
    findings.require(listed == refunds, "I3", || format!("orders list {listed} of {refunds} refunds"));
}

/// What is charged is the price of the tickets with their booking fees, less the discount.
fn check_charge(state: &State, id: OrderId, order: &Order, findings: &mut Findings) {
    if order.origin().is_some_and(|origin| origin.channel() == SalesChannel::Complimentary) {
        let is_free = order.amount_minor == 0
            && order.charges.len() == order.seats.len()
            && order.charges.iter().all(|charge| *charge == SeatCharge::default());
        return findings
            .require(is_free, "I3", || format!("complimentary order {id} charges {:?}", order.charges));
    }
    // A charge moves with an exchange, and keeps the price of the seat that was sold.
    let seats = seats_before_exchanges(&order.seats, order.exchanges());
    let ticket = |(&seat, charge): (&SeatIndex, &SeatCharge)| {
        let ticket_type = charge.ticket_type.clone();
        Ticket { seat, ticket_type }
    };
    let tickets: Vec<Ticket> = seats.iter().zip(&order.charges).map(ticket).collect();
    let mut priced = state.price_tickets(order.hold, &seats, &tickets).ok();
    // A coupon can waive the booking fee of a seat, but only as a whole.
    for (priced, charge) in priced.iter_mut().flatten().zip(&order.charges) {
        if order.coupon.is_some() && charge.fee_minor == 0 {
            priced.fee_minor = 0;
        }
    }
    let is_right = |(charge, priced): (&SeatCharge, &SeatCharge)| {
        (charge.price_minor, charge.fee_minor) == (priced.price_minor, priced.fee_minor)
            && (0..=charge.price_minor).contains(&charge.discount_minor)
    };
    let discount_minor = order.coupon.as_ref().map_or(0, |coupon| coupon.discount_minor);
    let spread_minor: i128 = order.charges.iter().map(|charge| i128::from(charge.discount_minor)).sum();
    let by_seat = order.charges.len() == order.seats.len()
        && priced.as_ref().is_some_and(|priced| order.charges.iter().zip(priced).all(is_right))
        && spread_minor == i128::from(discount_minor);
    findings.require(by_seat || order.charges.is_empty(), "I3", || {
        format!("order {id} charges {} and its seats {:?}", order.amount_minor, order.charges)
    });
    let price_minor: Option<i64> = priced.map(|priced| priced.iter().map(SeatCharge::paid_minor).sum());
    let expected_minor = price_minor.and_then(|price| price.checked_sub(discount_minor));
    let charged =
        expected_minor == Some(order.amount_minor) && discount_minor >= 0 && order.amount_minor >= 0;
    findings.require(charged, "I3", || {
        format!("order {id} charges {} for {price_minor:?} less {discount_minor}", order.amount_minor)
    });
}

/// What goes back, and what is kept of it, adds up to no more than was charged; to exactly that once all seats are back.
fn check_refunds(state: &State, id: OrderId, order: &Order, findings: &mut Findings) {
    let refunds = || order.refunds.iter().filter_map(|&refund| state.orders.find_refund(refund));
    let completed = || refunds().filter(|refund| refund.state == RefundState::Completed);
    let sum = |part: fn(&Refund) -> i64| completed().map(|refund| i128::from(part(refund))).sum::<i128>();
    let (back, kept) = (sum(|refund| refund.amount_minor), sum(|refund| refund.fee_minor));
    let noted = (i128::from(order.refunded_minor), i128::from(order.fees_minor));
    findings.require((back, kept) == noted, "I3", || {
        format!("order {id} notes {noted:?} back and kept, and its refunds say {:?}", (back, kept))
    });
    let charged = i128::from(order.amount_minor);
    let is_reverted = completed().any(|refund| refund.reason == RefundReason::DepositReverted);
    let is_all = order.state == OrderStateName::Refunded && !is_reverted;
    let adds_up = if is_all { back + kept == charged } else { back + kept <= charged };
    findings.require(adds_up, "I3", || {
        format!("order {id} is {}: {back} back and {kept} kept of {charged}", order.state)
    });
    let is_lost_fee = |refund: &Refund| refund.seats.is_empty() && refund.fee_minor == -refund.amount_minor;
    let sound = kept >= 0
        && refunds().all(|refund| {
            refund.order == id && refund.amount_minor >= 0 && (refund.fee_minor >= 0 || is_lost_fee(refund))
        });
    findings.require(sound, "I3", || {
        format!("order {id} has a refund of less than nothing, or of another order")
    });
}
