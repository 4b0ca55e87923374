//! Whether a new start is a postponement, and the earlier starts from which a shop tells a buyer that a date has moved.

use earlybird_core::runtime::time::{from_calendar, to_calendar};
use earlybird_engine::{FormerStart, Postponement, Settings, Terms, Timestamp};
use earlybird_proto::time::{timestamp, unix_ms};
use earlybird_proto::v1;
use jiff::Span;
use jiff::tz::TimeZone;

use crate::api::errors::{Problem, Reason};
use crate::api::wire::time::parse_time;

const FORMER_STARTS_MAX: usize = 10;
const FULL_REFUND_DAYS: i64 = 14;

/// The postponement that it is when a performance with buyers gets the start `wanted`, and the caller does not call
/// that a correction. None if the start stays, or is the first.
///
/// # Errors
/// The new start is cleared or past, which no postponement can be.
pub(super) fn postpone_for_buyers(
    present: &v1::Performance,
    wanted: Option<prost_types::Timestamp>,
    now: Timestamp,
    zone: &TimeZone,
) -> Result<Option<Postponement>, Problem> {
    let Some(former_ms) = present.start_time.as_ref().map(unix_ms) else { return Ok(None) };
    let refuse = |what: String| {
        Problem::new(Reason::InvalidPerformance, "").with_field("performance.start_time", what)
    };
    match wanted.as_ref().map(parse_time).transpose().map_err(refuse)? {
        Some(start) if start.0 == former_ms => Ok(None),
        Some(start) if start > now => Ok(Some(Postponement {
            new_start_ms: start.0,
            reason: String::new(),
            full_refunds_until_ms: end_full_refunds(now, start, zone).0,
        })),
        _ => Err(refuse(
            "must be in the future, because the date has buyers; or call the change a correction".into(),
        )),
    }
}

/// The default end of the full refunds after a postponement to `start`.
pub(super) fn end_full_refunds(now: Timestamp, start: Timestamp, zone: &TimeZone) -> Timestamp {
    let today = to_calendar(now).to_zoned_datetime(zone.clone());
    let last_day = today.saturating_add(Span::new().days(FULL_REFUND_DAYS));
    let end = last_day.end_of_day().ok().and_then(|end| from_calendar(end.timestamp()));
    end.map_or(start, |end| end.min(start))
}

/// Gives new terms the former starts of the present ones, and the present start if they replace it.
pub(super) fn record_former_starts(
    terms: &mut Terms,
    mut starts: Vec<FormerStart>,
    present: &v1::Performance,
    postponement: Option<Postponement>,
    now: Timestamp,
) {
    if let Some(start_ms) = present.start_time.as_ref().map(unix_ms)
        && terms.start_time != Some(Timestamp(start_ms))
    {
        starts.push(FormerStart { start_ms, changed_at_ms: now.0, postponement });
    }
    if !starts.is_empty() {
        let kept = starts.split_off(starts.len().saturating_sub(FORMER_STARTS_MAX));
        terms.settings.extension.get_or_insert_default().former_starts = kept;
    }
}

pub(super) fn wire_former_starts(settings: &Settings) -> Vec<v1::FormerStart> {
    let wire = |former: &FormerStart| {
        let postponement = former.postponement.as_ref();
        v1::FormerStart {
            start_time: Some(timestamp(former.start_ms)),
            change_time: Some(timestamp(former.changed_at_ms)),
            reason: postponement.map(|it| it.reason.clone()).unwrap_or_default(),
            full_refund_close_time: postponement.map(|it| timestamp(it.full_refunds_until_ms)),
        }
    };
    settings.former_starts().iter().map(wire).collect()
}
