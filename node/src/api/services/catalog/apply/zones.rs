//! What a new time zone of a hall means for its dates, and for a file that still has the former one.

use earlybird_core::runtime::time::{from_calendar, to_calendar};
use earlybird_engine::Timestamp;
use earlybird_proto::time::{timestamp, unix_ms};
use earlybird_proto::v1::{self, finding::Kind};
use jiff::tz::TimeZone;

use super::super::relative_times::list_slots;
use super::halls::Hall;
use super::plan::{Plan, RequestPlace};
use super::stored_dates::StoredDates;
use super::terms::REFUND_ZONE;

/// The instant at which the hall's new zone shows what its former zone shows at `time`. None for a time that has
/// passed, or that stays the same.
fn keep_local_time(
    hall: &Hall,
    time: Option<prost_types::Timestamp>,
    now: Timestamp,
) -> Option<prost_types::Timestamp> {
    let [before, after] = [&hall.zone_before, &hall.zone].map(|zone| zone.clone().unwrap_or(TimeZone::UTC));
    let time = Timestamp(unix_ms(&time?));
    let local = to_calendar(time).to_zoned_datetime(before).datetime();
    let kept = from_calendar(after.to_timestamp(local).ok()?)?;
    (time > now && kept != time).then(|| timestamp(kept.0))
}

/// The coming dates whose shown start a new time zone of their hall shifts.
pub(super) fn list_shifted_dates<'s>(
    hall: &Hall,
    stored: &'s StoredDates,
    now: Timestamp,
) -> Vec<&'s v1::Performance> {
    if hall.zone_before == hall.zone {
        return Vec::new();
    }
    let of_hall =
        stored.shown.values().filter(|date| date.venue == hall.shown.name && date.cancellation.is_none());
    of_hall.filter(|date| keep_local_time(hall, date.start_time, now).is_some()).collect()
}

/// The values and paths that keep the local time of a date's start, and of its other coming times.
pub(super) fn state_local_times(
    hall: &Hall,
    present: &v1::Performance,
    now: Timestamp,
) -> (v1::Performance, Vec<String>) {
    let (mut stated, mut paths) = (present.clone(), vec![REFUND_ZONE.to_owned(), "start_time".to_owned()]);
    stated.start_time = keep_local_time(hall, present.start_time, now).or(present.start_time);
    stated.refund_policy.iter_mut().for_each(|policy| policy.time_zone.clear());
    for (path, slot) in list_slots(&mut stated) {
        let is_relative = present.relative_times.iter().any(|entry| entry.field == path);
        if let Some(kept) = keep_local_time(hall, *slot, now).filter(|_| !is_relative) {
            *slot = Some(kept);
            paths.push(path.split('[').next().unwrap_or_default().to_owned());
        }
    }
    paths.sort_unstable();
    paths.dedup();
    (stated, paths)
}

/// Refuses the changes of a file whose time zone the hall no longer has, because its times would be at other hours.
pub(super) fn refuse_former_zone(plan: &mut Plan, hall: &Hall) {
    if hall.has_newer_zone && !plan.steps.is_empty() {
        let place = RequestPlace { origin: "venue".to_owned(), name: hall.shown.name.clone() };
        let message = format!("is {} now, so the file's times would be at other hours", hall.shown.time_zone);
        plan.refuse_as(Kind::ChangedElsewhere, &place, ("time_zone", message), []);
    }
}
