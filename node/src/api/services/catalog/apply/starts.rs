//! Checks the starts of a request against the other dates of their halls.

use std::collections::{HashMap, HashSet};

use earlybird_core::runtime::time::{from_calendar, to_calendar};
use earlybird_engine::Timestamp;
use earlybird_proto::time::{timestamp, unix_ms};
use earlybird_proto::v1::{self, finding::Kind};

use super::final_dates::FinalDate;
use super::halls::Hall;
use super::plan::Plan;
use super::stored_dates::StoredDates;
use crate::api::auth::Caller;
use crate::api::wire::names;

/// A hall and a start.
pub(super) type Slot<'d> = (&'d str, u64);

pub(super) fn find_slot(date: &v1::Performance) -> Option<Slot<'_>> {
    date.cancellation.is_none().then_some((date.venue.as_str(), unix_ms(&date.start_time?)))
}

/// Refuses each new or moved date whose hall and start another date will have.
pub(super) fn check_hall_starts(plan: &mut Plan, caller: &Caller, dates: &[FinalDate], stored: &StoredDates) {
    let own: HashSet<&str> = dates.iter().map(|date| date.place.name.as_str()).collect();
    let others = stored.shown.values().filter(|date| !own.contains(date.name.as_str()));
    let mut occupants: HashMap<Slot<'_>, &str> =
        others.filter_map(|date| Some((find_slot(date)?, date.name.as_str()))).collect();
    let (staying, arriving): (Vec<_>, Vec<_>) = dates.iter().partition(|date| {
        date.before.as_ref().is_some_and(|before| before.start_time == date.after.start_time)
    });
    occupants
        .extend(staying.iter().filter_map(|date| Some((find_slot(&date.after)?, date.place.name.as_str()))));
    for date in arriving {
        let Some(slot) = find_slot(&date.after).filter(|(hall, _)| !hall.is_empty()) else { continue };
        let occupant = *occupants.entry(slot).or_insert(&date.place.name);
        if occupant != date.place.name {
            let seen = names::performance_in(occupant).is_some_and(|id| caller.sees(id)).then_some(occupant);
            let message = format!(
                "{} has this hall and start, so both would sell the same seats",
                seen.unwrap_or("another organiser's performance")
            );
            plan.refuse_as(Kind::HallTaken, &date.place, ("start_time", message), seen.map(str::to_owned));
        }
    }
}

/// The coming dates whose shown start a new time zone of their hall shifts, each with the start that keeps its local
/// time.
pub(super) fn list_shifted_dates<'s>(
    hall: &Hall,
    stored: &'s StoredDates,
    now: Timestamp,
) -> Vec<(&'s v1::Performance, prost_types::Timestamp)> {
    let [before, after] =
        [&hall.zone_before, &hall.zone].map(|zone| zone.clone().unwrap_or(jiff::tz::TimeZone::UTC));
    let keep_local_time = |date: &'s v1::Performance| {
        let (_, start_ms) =
            find_slot(date).filter(|(venue, start_ms)| *venue == hall.shown.name && *start_ms > now.0)?;
        let local = to_calendar(Timestamp(start_ms)).to_zoned_datetime(before.clone()).datetime();
        let kept = from_calendar(after.to_timestamp(local).ok()?)?;
        (kept.0 != start_ms).then(|| (date, timestamp(kept.0)))
    };
    if before == after { Vec::new() } else { stored.shown.values().filter_map(keep_local_time).collect() }
}
