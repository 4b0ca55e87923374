//! Converts times and durations between the protocol and the engine.

use earlybird_core::runtime::time::SECONDS_MAX;
use earlybird_engine::{Millis, Timestamp};
use earlybird_proto::time;
use jiff::tz::TimeZone;

use crate::api::errors::Problem;

/// Parses a time, and cuts it to the millisecond.
pub(crate) fn parse_time(wire: &prost_types::Timestamp) -> Result<Timestamp, String> {
    let in_range = (0..=SECONDS_MAX).contains(&wire.seconds) && (0..1_000_000_000).contains(&wire.nanos);
    if !in_range {
        return Err("must be a time from 1970 to 9999".into());
    }
    Ok(Timestamp(time::unix_ms(wire)))
}

pub(crate) fn required_time(
    field: &'static str,
    wire: Option<prost_types::Timestamp>,
) -> Result<Timestamp, Problem> {
    let time = wire.ok_or_else(|| Problem::invalid_field(field, "required"))?;
    parse_time(&time).map_err(|message| Problem::invalid_field(field, message))
}

pub(crate) fn wire_time(at: Timestamp) -> prost_types::Timestamp {
    time::timestamp(at.0)
}

/// Parses a duration from `min` to `max`. `accepted` is the same range in words, for the error.
pub(crate) fn parse_span(
    wire: &prost_types::Duration,
    min: Millis,
    max: Millis,
    accepted: &str,
) -> Result<Millis, String> {
    let is_span = wire.seconds >= 0 && (0..1_000_000_000).contains(&wire.nanos);
    match u64::try_from(time::duration_ms(wire)) {
        // A duration that exceeds `max` by less than a millisecond is too long as well.
        Ok(ms)
            if is_span && (min.0..=max.0).contains(&ms) && !(ms == max.0 && wire.nanos % 1_000_000 != 0) =>
        {
            Ok(Millis(ms))
        }
        _ => Err(format!("must be {accepted}")),
    }
}

pub(crate) fn wire_span(span: Millis) -> prost_types::Duration {
    time::duration(i64::try_from(span.0).unwrap_or(i64::MAX))
}

/// Finds a time zone by its name.
pub(crate) fn parse_time_zone(name: &str) -> Result<TimeZone, String> {
    // What is found as `Etc/Unknown` has no name.
    let zone = TimeZone::get(name).ok().filter(|zone| zone.iana_name().is_some());
    zone.ok_or_else(|| "must be a name of the IANA time zone database such as Asia/Seoul".to_owned())
}

/// The time until a deadline; zero once it has passed.
pub(crate) fn remaining(now: Timestamp, deadline: Timestamp) -> prost_types::Duration {
    wire_span(deadline.since(now))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_round_trip_to_the_millisecond() {
        let wire = prost_types::Timestamp { seconds: 1_700_000_000, nanos: 123_456_789 };
        let time = parse_time(&wire).unwrap();
        assert_eq!(time, Timestamp(1_700_000_000_123));
        assert_eq!(wire_time(time), prost_types::Timestamp { nanos: 123_000_000, ..wire });
        for (seconds, nanos) in
            [(-1, 0), (0, -1), (0, 1_000_000_000), (SECONDS_MAX + 1, 0), (i64::MIN, i32::MIN)]
        {
            assert!(parse_time(&prost_types::Timestamp { seconds, nanos }).is_err());
        }
    }

    #[test]
    fn spans_are_bounded() {
        let check = |seconds, nanos| {
            parse_span(&prost_types::Duration { seconds, nanos }, Millis(1000), Millis(5000), "x")
        };
        assert_eq!(check(1, 500_000_000), Ok(Millis(1500)));
        assert_eq!(wire_span(Millis(1500)), prost_types::Duration { seconds: 1, nanos: 500_000_000 });
        assert_eq!(check(5, 0), Ok(Millis(5000)));
        for (seconds, nanos) in [(5, 1), (0, 999_999_999), (-1, 0), (1, -1), (i64::MAX, 999_999_999), (6, 0)]
        {
            assert_eq!(check(seconds, nanos), Err("must be x".into()));
        }
    }

    #[test]
    fn what_is_left_is_never_less_than_nothing() {
        let left = |now, deadline| remaining(Timestamp(now), Timestamp(deadline));
        assert_eq!(left(1_000, 3_500), prost_types::Duration { seconds: 2, nanos: 500_000_000 });
        assert_eq!(left(3_500, 1_000), prost_types::Duration::default());
    }
}
