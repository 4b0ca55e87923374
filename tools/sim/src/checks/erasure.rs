//! After an erasure has succeeded, the buyer's id is stored nowhere. No buyer is erased who still has a ticket.

use earlybird_engine::Event;
use earlybird_persistence::JobState;
use earlybird_proto::{names, v1};

use super::evidence::names_buyer;
use super::records::{Records, find_erased_buyer};
use crate::model::is_alias;
use crate::told::{Attempt, Call};

pub(super) fn check_erasures(records: &Records<'_>) -> Vec<String> {
    let mut violations = Vec::new();
    for (call, buyer) in records.told.calls.iter().filter_map(|call| Some((call, find_erased_buyer(call)?))) {
        let job = call.first_reply().and_then(Attempt::reply::<v1::Job>).map(|job| job.name);
        let has_succeeded = records
            .jobs
            .iter()
            .any(|row| row.state == JobState::Succeeded && Some(names::of_job(&row.job.id)) == job);
        // A later request brings the id back, and so can one whose outcome was unknown.
        let brings_back = |other: &Call| {
            let is_open = other.attempts.iter().any(|attempt| {
                attempt.ended.ms + 1_500 > call.first_sent.ms || attempt.outcome.needs_retry()
            });
            is_open && find_erased_buyer(other).is_none() && names_buyer(other, buyer)
                || other.request.method().ends_with("/IssueCoupons")
        };
        if has_succeeded && !records.told.calls.iter().any(brings_back) && !records.sale().may_lose_commits {
            violations.extend(
                find_name(records, buyer).map(|place| format!("erasure: {buyer} is still in {place}")),
            );
        }
    }
    for journal in &records.journals {
        let may_have_begun = (0..=journal.len())
            .any(|sequence| journal.state(sequence).terms.starts_at() <= records.now + 5_000);
        let tickets = journal
            .last_state()
            .show_tickets()
            .into_iter()
            .filter(|ticket| is_alias(&ticket.buyer_id) && !may_have_begun);
        violations.extend(
            tickets.map(|ticket| {
                format!("erasure: the buyer of {} is erased with a valid ticket", ticket.order)
            }),
        );
    }
    violations
}

fn find_name(records: &Records<'_>, name: &str) -> Option<&'static str> {
    let mut events =
        records.journals.iter().flat_map(|journal| journal.entries()).flat_map(|entry| &entry.events);
    let is_in_journal = events.any(|event| match event {
        Event::Held { buyer, .. } | Event::WaitlistJoined { buyer, .. } | Event::Admitted { buyer, .. } => {
            buyer.0 == name
        }
        _ => false,
    });
    let places = [
        (is_in_journal, "a journal"),
        (records.entrants.iter().any(|entrant| entrant == name), "the waiting room"),
        (
            records.people.iter().any(|(_, change)| change.member.as_str() == name),
            "the changes of members and coupons",
        ),
    ];
    places.into_iter().find_map(|(has_name, place)| has_name.then_some(place))
}
