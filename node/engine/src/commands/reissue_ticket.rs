//! Void the code of a ticket by giving the ticket a later issue time (I18).

use crate::event::Events;
use crate::{Event, Millis, Rejection, SeatIndex, State, Timestamp};

pub(super) fn decide(state: &State, now: Timestamp, seat: SeatIndex) -> Result<Events, Rejection> {
    let ticket = state.ticket(seat).ok_or(Rejection::TicketNotFound(seat))?;
    let issued_at = now.max(ticket.issued_at.plus(Millis(1)));
    Ok([Event::TicketReissued { order: ticket.order, seat, issued_at }].into())
}
