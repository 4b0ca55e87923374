//! The effects of any entry on the admissions that exist.

use crate::{Entry, Event, Form, Settings, State, Timestamp};

/// How many expired admissions an entry evicts beyond the number of its events, so that no entry stalls after a quiet hour.
const EVICTED_PER_ENTRY_MAX: usize = 8;

/// Called before the entry is applied, while a pause that it ends is still there.
pub(super) fn follow_entry(state: &mut State, entry: &Entry) {
    let time = state.admission_time(entry.at);
    let admissions = &mut state.admissions;
    admissions.evict_expired(time, entry.events.len() + EVICTED_PER_ENTRY_MAX);
    match entry.events.first() {
        Some(Event::Held { buyer, seats, .. }) => admissions.count_hold(buyer, seats.len(), time),
        Some(Event::SaleResumed) if entry.form < Form::V10 => admissions.prolong(|_| entry.at.since(time)),
        Some(Event::SaleResumed) => admissions.prolong(|one| entry.at.since(time.max(one.admitted_at))),
        Some(Event::TermsChanged { terms }) if entry.form >= Form::V10 => {
            follow_opening(state, entry, &terms.settings);
        }
        // The last entry before a passivation: the final snapshot would keep the rest for good.
        Some(Event::RequestsForgotten) => admissions.evict_expired(time, usize::MAX),
        Some(Event::PerformanceCancelled | Event::PerformanceDeleted) => {
            admissions.evict_expired(Timestamp(u64::MAX), usize::MAX);
        }
        _ => {}
    }
}

/// If new terms put a room's running sale off, its admissions keep their remaining time for the new opening. They follow every further
/// move of that opening, in both directions.
fn follow_opening(state: &mut State, entry: &Entry, settings: &Settings) {
    let lead_ms = entry.extension.as_ref().map_or(0, |extension| extension.clock_lead_ms);
    let (time, true_time) = (state.admission_time(entry.at), Timestamp(entry.at.0.saturating_sub(lead_ms)));
    let room_on_sale = state.settings().waiting_room_at(true_time).map(str::to_owned);
    state.admissions.restart(time, |admission| {
        let next_phase = settings.phases_of_room(&admission.room).find(|phase| true_time < phase.closes_at);
        let opens_at = next_phase.map(|phase| phase.opens_at).filter(|opens_at| true_time < *opens_at);
        if time < admission.admitted_at {
            return Some(opens_at.map_or(time, |opens_at| opens_at.max(time)));
        }
        opens_at
            .filter(|_| room_on_sale.as_deref() == Some(&admission.room))
            .map(|opens_at| opens_at.max(time))
    });
}
