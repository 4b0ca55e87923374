//! The facts of a message about a new start. Earlier messages may have been dropped, so it tells all since the reader's booking.

use earlybird_engine::{BuyerId, OrderStateName, OrderView, ResaleStage, State, Timestamp};

use super::letter::{Letter, LetterListing};

/// `buyer` is empty in the message that is copied for all ticket holders. `old` is the start before the last change.
pub(super) fn describe_new_start(
    state: &State,
    buyer: &BuyerId,
    old: Option<Timestamp>,
    letter: &mut Letter,
) {
    let own: Vec<_> =
        state.orders_of(buyer).filter(|order| has_seats(state, order) || has_listing(order)).collect();
    let received = state.received_by(buyer).filter_map(|(order, _)| Some(state.order(order)?.began_at));
    let reserved = state.holds_of(buyer).map(|hold| hold.created_at);
    let unpaid: Vec<Timestamp> = received.chain(reserved).collect();
    let paid_at = own.iter().map(|order| order.began_at).min();
    let list_changes = |since: Option<Timestamp>| {
        state
            .settings()
            .former_starts()
            .iter()
            .filter(move |former| Some(Timestamp(former.changed_at_ms)) >= since)
    };
    let since_booking = || list_changes(unpaid.iter().copied().chain(paid_at).min());

    let booked_for = since_booking().next().map(|former| Timestamp(former.start_ms));
    letter.old_start = booked_for.filter(|_| booked_for != state.start_time()).or(old).map(|at| at.0);
    if let Some(last) = since_booking().filter_map(|former| former.postponement.as_ref()).next_back() {
        letter.text.clone_from(&last.reason);
    }
    let refunds_until = list_changes(paid_at)
        .filter_map(|former| Some(former.postponement.as_ref()?.full_refunds_until_ms))
        .max();
    let full_refunds_until =
        refunds_until.min(state.start_time().map(|start| start.0)).filter(|until| letter.written_at < *until);
    letter.reserved_until = state
        .long_holds()
        .filter(|hold| hold.buyer == buyer)
        .filter_map(|hold| Some(state.live_hold(Timestamp(letter.written_at), hold)?.deadline.0))
        .min();
    let has_tickets = buyer.0.is_empty() || own.iter().any(|order| has_seats(state, order));
    letter.deadline = full_refunds_until.filter(|_| has_tickets);
    letter.listing = own
        .iter()
        .any(has_listing)
        .then_some(LetterListing { is_all: !has_tickets && unpaid.is_empty(), full_refunds_until });
}

/// Whether an order has a valid ticket, or is being paid.
pub(super) fn has_seats(state: &State, order: &OrderView<'_>) -> bool {
    order.state == OrderStateName::Paying
        || order.lines.sold_seats().iter().any(|&seat| state.ticket(seat).is_some())
}

pub(super) fn has_listing(order: &OrderView<'_>) -> bool {
    order.resales.iter().any(|line| line.stage() == ResaleStage::Listed)
}
