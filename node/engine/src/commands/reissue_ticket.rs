//! Void the code of a ticket by giving the ticket a later issue time (I18).

use crate::event::Events;
use crate::{Event, Millis, OrderId, Rejection, SeatIndex, State, Timestamp};

pub(super) fn decide(state: &State, now: Timestamp, seat: SeatIndex) -> Result<Events, Rejection> {
    let ticket = state.ticket(seat).ok_or(Rejection::TicketNotFound(seat))?;
    Ok(reissue(now, ticket.order, seat, ticket.issued_at))
}

/// The same for a seat of this order, also during its refund. If that refund fails, only the new code is valid.
pub(super) fn replace_code(
    state: &State,
    now: Timestamp,
    order: OrderId,
    seat: SeatIndex,
) -> Result<Events, Rejection> {
    let code =
        state.list_codes(order).find(|code| code.seat == seat).ok_or(Rejection::TicketNotFound(seat))?;
    Ok(reissue(now, order, seat, code.issued_at))
}

fn reissue(now: Timestamp, order: OrderId, seat: SeatIndex, issued_before: Timestamp) -> Events {
    [Event::TicketReissued { order, seat, issued_at: now.max(issued_before.plus(Millis(1))) }].into()
}
