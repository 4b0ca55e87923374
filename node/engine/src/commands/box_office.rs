//! Parts that sales at the box office and exchanges share: the origin of a new order, and the answer to a late retry.

use super::Action;
use crate::stamp::SentStamp;
use crate::state::orders::Order;
use crate::{Answer, OrderId, OrderOrigin, RequestStamp, SalesChannel, State};

/// The origin of the order that an action begins. None for an online order from the public sale, and for other actions.
pub(super) fn origin_of(state: &State, action: &Action) -> Option<Box<OrderOrigin>> {
    let allotment_of = |hold| state.hold_origin(hold).map_or("", |origin| &origin.allotment);
    let (channel, allotment, note) = match action {
        Action::BeginPayment { hold, .. } | Action::BeginOutsidePayment { hold, .. } => {
            (SalesChannel::Online, allotment_of(*hold), "")
        }
        Action::SellHold(sale) => (sale.channel, allotment_of(sale.hold), ""),
        Action::IssueComplimentary(gift) => (SalesChannel::Complimentary, &*gift.allotment, &*gift.note),
        _ => return None,
    };
    let code_reservations = match action {
        Action::BeginPayment { hold, tickets, .. } | Action::BeginOutsidePayment { hold, tickets, .. } => {
            state.code_reservation_of(*hold).into_iter().chain(tickets.code_reservation).collect()
        }
        Action::SellHold(sale) => Vec::from_iter(state.code_reservation_of(sale.hold)),
        _ => Vec::new(),
    };
    let origin = OrderOrigin {
        channel: channel.into(),
        allotment: allotment.into(),
        note: note.into(),
        code_reservations,
    };
    (origin != OrderOrigin::default()).then(|| Box::new(origin))
}

/// The first answer to a request that an order remembers, long after its idempotency record is gone (I8).
pub(super) fn answer_again(state: &State, request: Option<RequestStamp>, action: &Action) -> Option<Answer> {
    let stamp = SentStamp::new(request?).hashed();
    let remembers = |order: &Order| order.extras.as_ref().is_some_and(|extras| extras.has_request(stamp));
    let sold = |(id, order): (OrderId, &Order)| {
        remembers(order).then_some(Answer::PaymentBegun { order: id, amount_minor: order.amount_minor })
    };
    match action {
        Action::SellHold(sale) => state.orders.of_hold(sale.hold).find_map(sold),
        Action::IssueComplimentary(gift) => {
            state.orders.of_buyer(state.buyers.find(&gift.buyer)?.last_order).find_map(sold)
        }
        Action::ExchangeSeats(swap) => remembers(state.orders.find(swap.order)?).then_some(Answer::Done),
        _ => None,
    }
}
