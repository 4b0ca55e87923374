//! No offer is made after the last phase has closed (I7), from format 9 on.
//!
//! Every command that frees a seat passes through [`withhold_offers`]. The seat stays free and its waiters keep their positions. New terms
//! that reopen the sale offer every free seat to its first eligible waiter in the same entry, so no other buyer can hold it first.

use crate::event::Events;
use crate::{Event, Form, State, Timestamp};

/// Whether the sale is over after these events, which may change the terms.
pub(super) fn is_over(state: &State, time: Timestamp, events: &[Event]) -> bool {
    state.next_form() >= Form::V9
        && match events.first() {
            Some(Event::TermsChanged { terms }) => terms.settings.is_sale_over(time),
            _ => state.has_withheld_offers || state.settings().is_sale_over(time),
        }
}

/// Removes the offers if the sale is over. Returns whether there were any. Offers come last in an entry, so the other events keep their
/// hold numbers.
pub(super) fn withhold_offers(state: &State, true_time: Timestamp, events: &mut Events) -> bool {
    let count = events.len();
    if count > 1 && is_over(state, true_time, events) {
        events.retain(|event| !matches!(event, Event::Offered { .. }));
    }
    events.len() < count
}
