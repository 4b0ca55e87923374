//! Times in JSON and in tables.

use jiff::tz::TimeZone;
use prost_types::Timestamp;

/// RFC 3339, in UTC. Empty if the time is not set.
pub(crate) fn write_utc(time: Option<Timestamp>) -> String {
    time.map(|time| time.to_string()).unwrap_or_default()
}

/// Such as `2027-05-01 19:30 KST`. Empty if the time is not set.
pub(crate) fn write_local(time: Option<Timestamp>, zone: &TimeZone) -> String {
    let time = time.and_then(|time| jiff::Timestamp::from_second(time.seconds).ok());
    time.map(|time| time.to_zoned_datetime(zone.clone()).strftime("%Y-%m-%d %H:%M %Z").to_string())
        .unwrap_or_default()
}
