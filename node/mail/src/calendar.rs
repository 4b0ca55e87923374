//! The calendar entry of a performance, for mail and for the shop. It has no codes or secrets, because calendars are often shared.

use earlybird_core::config::{MailSender, parse_mailbox};
use earlybird_core::mail::Letter;
use earlybird_core::runtime::time::to_calendar;
use earlybird_engine::Timestamp;
use earlybird_proto::v1::mail_message::Kind;
use earlybird_text::contacts::email_for_smtp;
use icalendar::{Calendar, Component as _, Event, EventLike as _};

pub(crate) const FILE_NAME: &str = "event.ics";

pub(crate) fn is_attached(letter: &Letter) -> bool {
    matches!(letter.kind, Kind::Confirmation | Kind::Postponed | Kind::Exchange | Kind::TransferReceived)
        && letter.performance.as_ref().is_some_and(|performance| performance.start.is_some())
}

/// A performance has one `UID`, and a later file has a higher `SEQUENCE`, so it replaces the entry. None without a start.
pub(crate) fn write_calendar(letter: &Letter, sender: &MailSender, booking: &str) -> Option<String> {
    let (performance, [url, description]) = (letter.performance.as_ref()?, &letter.calendar_texts);
    let from = parse_mailbox(&sender.from).map(|(_, email)| email_for_smtp(&email)).unwrap_or_default();
    let write_time = |at_ms| to_calendar(Timestamp(at_ms)).strftime("%Y%m%dT%H%M%SZ").to_string();
    let sequence = performance.revision + letter.written_at.saturating_sub(performance.created_at) / 1_000;
    let order = letter.order.as_ref().filter(|order| url.is_empty() && !order.name.is_empty());
    let url = order.map_or_else(
        || url.clone(),
        |order| sender.order_url.replace("{order}", &order.name).replace("{key}", ""),
    );
    let join = |texts: &[&str], gap: &str| {
        Vec::from_iter(texts.iter().copied().filter(|text| !text.is_empty())).join(gap).replace('\r', "")
    };
    let mut event = Event::new();
    event
        .uid(&format!(
            "{}@{}",
            performance.id,
            from.rsplit_once('@').map_or("earlybird", |(_, domain)| domain)
        ))
        .sequence(u32::try_from(sequence).unwrap_or(u32::MAX))
        .add_property("DTSTAMP", write_time(letter.written_at))
        .add_property("DTSTART", write_time(performance.start?))
        .summary(&performance.title)
        .location(&join(&[&performance.venue, &performance.address], ", "))
        .description(&if description.is_empty() {
            join(&[booking, &url, &performance.description], "\n\n")
        } else {
            join(&[description], "")
        });
    if let Some(end) = performance.end {
        event.add_property("DTEND", write_time(end));
    }
    if !url.is_empty() {
        event.url(&url);
    }
    Some(Calendar::new().push(event.done()).to_string())
}
