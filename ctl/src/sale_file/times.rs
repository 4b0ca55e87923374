//! Reads the times of a sale file: on the venue's clocks, with an offset, or relative to the start of a performance.

use jiff::civil::{Date, DateTime};
use jiff::tz::{AmbiguousOffset, TimeZone};
use jiff::{Span, Timestamp};

pub(super) const TIME_NEEDED: &str = "a day with its time, such as 2027-05-01 19:30, is needed";

/// Reads a day with its time. A time that the clocks show twice is the earlier one; a time that they skip is refused.
pub(crate) fn read_time(text: &str, zone: &TimeZone) -> Result<Timestamp, String> {
    let text = text.trim();
    // The parser would take a day alone for midnight, and ignore a time zone in brackets.
    if !text.contains(':') || text.contains('[') {
        return Err(TIME_NEEDED.to_owned());
    }
    if let Ok(time) = text.parse::<Timestamp>() {
        return Ok(time);
    }
    let local = text.parse::<DateTime>().or_else(|_| DateTime::strptime("%Y-%m-%d %H:%M", text));
    let local = local.map_err(|_| format!("{text} is not a valid time: {}", explain_invalid(text)))?;
    let candidates = zone.to_ambiguous_timestamp(local);
    if let AmbiguousOffset::Gap { before, after } = candidates.offset() {
        let name = zone.iana_name().unwrap_or_default();
        return Err(format!(
            "{text} does not exist in {name}: the clocks skip it, from UTC{before} to UTC{after}; write an earlier or a later time"
        ));
    }
    candidates.earlier().map_err(|_| format!("{text} is out of range"))
}

fn explain_invalid(text: &str) -> &'static str {
    let numbers = text.get(..10).map(|day| day.split('-').map(str::parse::<i16>).collect::<Vec<_>>());
    match numbers.as_deref() {
        Some([Ok(1000..), Ok(_), Ok(_)]) if text[..10].parse::<Date>().is_err() => "the day does not exist",
        _ => TIME_NEEDED,
    }
}

/// Reads `start`, `30m before start` or `1h after start` as a span from the start. None for any other form.
pub(super) fn read_span_from_start(text: &str) -> Option<Result<Span, String>> {
    let text = text.trim().to_ascii_lowercase();
    let relation = text.strip_suffix("start")?.trim_end();
    if relation.is_empty() {
        return Some(Ok(Span::new()));
    }
    let read = |word: &str| {
        relation.strip_suffix(word)?.trim().parse::<Span>().ok().filter(|span| !span.is_negative())
    };
    let span = read("before").map(Span::negate).or_else(|| read("after"));
    Some(span.ok_or_else(|| "write \"start\", \"30m before start\" or \"1h after start\"".to_owned()))
}
