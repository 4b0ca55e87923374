//! The calendar entry of a performance.

use earlybird_core::mail::Letter;
use earlybird_core::runtime::time::to_calendar;
use earlybird_engine::Timestamp;
use earlybird_proto::v1::mail_message::Kind;
use icalendar::{Calendar, Component as _, Event, EventLike as _};

pub(crate) const FILE_NAME: &str = "event.ics";

/// None if the letter needs no entry. A performance has one `UID`, so the entry of a new date replaces the old one.
pub(crate) fn write_calendar(letter: &Letter, domain: &str) -> Option<String> {
    let performance = letter
        .performance
        .as_ref()
        .filter(|_| matches!(letter.kind, Kind::Confirmation | Kind::Postponed))?;
    let write_time = |at_ms| to_calendar(Timestamp(at_ms)).strftime("%Y%m%dT%H%M%SZ").to_string();
    let event = Event::new()
        .uid(&format!("{}@{domain}", performance.id))
        .sequence(u32::try_from(performance.revision).unwrap_or(u32::MAX))
        .add_property("DTSTAMP", write_time(letter.written_at))
        .add_property("DTSTART", write_time(performance.start?))
        .summary(&performance.title)
        .location(&performance.venue)
        .done();
    Some(Calendar::new().push(event).to_string())
}
