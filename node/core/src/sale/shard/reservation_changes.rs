//! Changes of the reservations of access codes that are written with an entry (I16).

use earlybird_engine::{Entry, Event, OrderView, State};
use earlybird_persistence::ReservationChange;

/// The reservations that end with the holds that an entry ends. Call it before the entry is applied, while the state has the holds.
#[inline]
pub(crate) fn find_ending_reservations(state: &State, entry: &Entry) -> Vec<ReservationChange> {
    let end = |hold| Some(ReservationChange { reservation: state.code_reservation_of(hold)?, tickets: 0 });
    let mut changes = Vec::new();
    for event in &entry.events {
        match event {
            Event::Released { hold } | Event::Expired { hold } => changes.extend(end(*hold)),
            Event::PerformanceCancelled => {
                let unpaid = state.holds().filter(|hold| hold.order.is_none());
                changes.extend(unpaid.filter_map(|hold| end(hold.hold)));
            }
            _ => {}
        }
    }
    changes
}

/// Confirms the reservation of the hold that an entry creates.
#[inline]
pub(super) fn confirm_hold_reservation(entry: &Entry) -> Option<ReservationChange> {
    let reservation = entry.extension.as_ref()?.hold_origin.as_ref()?.code_reservation?;
    let Some(Event::Held { seats, .. }) = entry.events.first() else { return None };
    Some(ReservationChange { reservation, tickets: seats.len() as u32 })
}

/// The changes that an event of an order causes. An exchange and a late sale leave the number of tickets as it is.
pub(super) fn order_reservation_changes(
    state: &State,
    order: &OrderView<'_>,
    event: &Event,
) -> Vec<ReservationChange> {
    let count_tickets = |reservation| match event {
        Event::PaymentBegun { .. } => Some(order.lines.seats().len()),
        Event::PaymentDeclined { .. } => {
            (state.code_reservation_of(order.hold) != Some(reservation)).then_some(0)
        }
        // The refund of a late capture has no seats, and another order of the hold may have the reservation.
        Event::Refunded { refund, .. } if !state.refund(*refund)?.seats.is_empty() => {
            Some(order.lines.sold_seats().len() + order.resales.len())
        }
        _ => None,
    };
    let reservations = order.origin.into_iter().flat_map(|origin| &origin.code_reservations);
    let change =
        |&reservation| Some(ReservationChange { reservation, tickets: count_tickets(reservation)? as u32 });
    reservations.filter_map(change).collect()
}
