//! The effects of any entry on the admissions that exist.

use crate::{Entry, Event, State, Timestamp};

/// How many expired admissions an entry evicts beyond the number of its events, so that no entry stalls after a quiet hour.
const EVICTED_PER_ENTRY_MAX: usize = 8;

/// Called before the entry is applied, while a pause that it ends is still there.
pub(super) fn follow_entry(state: &mut State, entry: &Entry) {
    let time = state.admission_time(entry.at);
    let admissions = &mut state.admissions;
    admissions.evict_expired(time, entry.events.len() + EVICTED_PER_ENTRY_MAX);
    match entry.events.first() {
        Some(Event::Held { buyer, seats, .. }) => admissions.count_hold(buyer, seats.len(), time),
        Some(Event::SaleResumed) => admissions.prolong(entry.at.since(time)),
        // The last entry before a passivation: the final snapshot would keep the rest for good.
        Some(Event::RequestsForgotten) => admissions.evict_expired(time, usize::MAX),
        Some(Event::PerformanceCancelled | Event::PerformanceDeleted) => {
            admissions.evict_expired(Timestamp(u64::MAX), usize::MAX);
        }
        _ => {}
    }
}
