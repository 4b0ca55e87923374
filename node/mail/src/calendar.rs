//! The calendar entry of an order, for mail and for the shop. It has no codes or secrets, because calendars are often
//! shared.
//!
//! An entry is a published event of RFC 5546. Each order has one `UID`, and a later file has a higher `SEQUENCE`, so it
//! moves or cancels the entry.

use earlybird_core::config::{MailSender, parse_mailbox};
use earlybird_core::mail::{Letter, LetterPerformance};
use earlybird_core::runtime::time::to_calendar;
use earlybird_engine::Timestamp;
use earlybird_proto::v1::mail_message::Kind;
use earlybird_text::contacts::email_for_smtp;
use icalendar::{Calendar, Component as _, Event, EventLike as _, EventStatus, Property};

pub(crate) struct CalendarFile {
    pub(crate) name: String,
    /// The `METHOD` of the content, which the media type of an attachment repeats (RFC 6047).
    pub(crate) method: &'static str,
    pub(crate) content: String,
}

/// Whether the message brings the entry of its order.
pub(crate) fn is_published(letter: &Letter) -> bool {
    matches!(letter.kind, Kind::Confirmation | Kind::Postponed | Kind::Exchange | Kind::TransferReceived)
        && letter.order.is_some()
        && letter.performance.as_ref().is_some_and(|performance| performance.start.is_some())
}

/// None without an order or a start.
pub(crate) fn write_entry(letter: &Letter, sender: &MailSender, booking: &str) -> Option<CalendarFile> {
    let (performance, order) = (letter.performance.as_ref()?, letter.order.as_ref()?);
    let [url, description] = &letter.calendar_texts;
    let url = if url.is_empty() && !order.name.is_empty() {
        write_order_url(sender, &order.name)
    } else {
        url.clone()
    };
    let mut event = write_event(letter, sender, order.number, 0)?;
    event.description(&if description.is_empty() {
        join_texts(&[booking, &url, &performance.description], "\n\n")
    } else {
        join_texts(&[description], "")
    });
    if !url.is_empty() {
        event.url(&url);
    }
    Some(write_file("event.ics".to_owned(), "PUBLISH", event))
}

/// One file for each ended order, because all events of a cancellation must have one `UID`.
pub(crate) fn write_cancellations(letter: &Letter, sender: &MailSender) -> Vec<CalendarFile> {
    let write_one = |order: &u64| {
        // The entry may have been written in the same second.
        let mut event = write_event(letter, sender, *order, 1)?;
        event.status(EventStatus::Cancelled);
        Some(write_file(format!("cancelled-{order}.ics"), "CANCEL", event))
    };
    letter.ended_orders.iter().filter_map(write_one).collect()
}

fn write_event(letter: &Letter, sender: &MailSender, order: u64, extra_sequence: u64) -> Option<Event> {
    let LetterPerformance { id, title, venue, address, start, end, revision, created_at, .. } =
        letter.performance.as_ref()?;
    let from = parse_mailbox(&sender.from).map(|(_, email)| email_for_smtp(&email));
    let domain =
        from.as_ref().and_then(|from| from.rsplit_once('@')).map_or("earlybird", |(_, domain)| domain);
    let write_time = |at_ms| to_calendar(Timestamp(at_ms)).strftime("%Y%m%dT%H%M%SZ").to_string();
    let sequence = revision + letter.written_at.saturating_sub(*created_at) / 1_000 + extra_sequence;
    let mut event = Event::new();
    event
        .uid(&format!("{id}.{order}@{domain}"))
        .sequence(u32::try_from(sequence).unwrap_or(u32::MAX))
        .add_property("DTSTAMP", write_time(letter.written_at))
        .add_property("DTSTART", write_time((*start)?))
        .summary(title)
        .location(&join_texts(&[venue, address], ", "));
    if let Some(end) = end {
        event.add_property("DTEND", write_time(*end));
    }
    if let Some(from) = &from {
        event.add_property("ORGANIZER", format!("mailto:{from}"));
    }
    Some(event)
}

/// A method needs an organiser, so a node without a sender's address writes a plain calendar file.
fn write_file(name: String, method: &'static str, event: Event) -> CalendarFile {
    let mut calendar = Calendar::new();
    if event.property_value("ORGANIZER").is_some() {
        calendar.append_property(Property::new("METHOD", method));
    }
    CalendarFile { name, method, content: calendar.push(event).to_string() }
}

/// The order's page without the parameter for `{key}`. Empty if the page cannot be named without the key.
fn write_order_url(sender: &MailSender, order: &str) -> String {
    let (page, query) = sender.order_url.split_once('?').unwrap_or((&sender.order_url, ""));
    if page.contains("{key}") {
        return String::new();
    }
    let parameters: Vec<&str> = query.split('&').filter(|parameter| !parameter.contains("{key}")).collect();
    join_texts(&[page, &parameters.join("&")], "?").replace("{order}", order)
}

fn join_texts(texts: &[&str], gap: &str) -> String {
    Vec::from_iter(texts.iter().copied().filter(|text| !text.is_empty())).join(gap).replace('\r', "")
}
