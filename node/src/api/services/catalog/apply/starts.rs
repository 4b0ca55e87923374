//! Checks the starts of a request against the other dates of their halls.

use std::collections::{BTreeMap, HashMap, HashSet};

use earlybird_engine::Timestamp;
use earlybird_proto::time::{duration_ms, unix_ms};
use earlybird_proto::v1::{self, finding::Kind};

use super::super::hall_starts::{MINUTE_MS, truncate_to_minute};
use super::final_dates::{FinalDate, FinalState};
use super::plan::Plan;
use super::stored_dates::StoredDates;
use crate::api::auth::Caller;
use crate::api::wire::names;

/// The running time that is assumed for a show without one.
const USUAL_RUNNING_TIME_MS: u64 = 60 * MINUTE_MS;

const FOREIGN_DATE: &str = "another organiser's performance";

/// A hall, and the beginning of the minute of a start.
pub(super) type Slot<'d> = (&'d str, u64);

pub(super) fn find_slot(date: &v1::Performance) -> Option<Slot<'_>> {
    let minute = truncate_to_minute(Timestamp(unix_ms(&date.start_time?)));
    date.cancellation.is_none().then_some((date.venue.as_str(), minute.0))
}

/// Refuses each new or moved date whose hall and start another date will have.
pub(super) fn check_hall_starts(plan: &mut Plan, caller: &Caller, dates: &[FinalDate], stored: &StoredDates) {
    let own: HashSet<&str> = dates.iter().map(|date| date.place.name.as_str()).collect();
    let others = stored.shown.values().filter(|date| !own.contains(date.name.as_str()));
    let mut occupants: HashMap<Slot<'_>, &str> =
        others.filter_map(|date| Some((find_slot(date)?, date.name.as_str()))).collect();
    let (arriving, staying): (Vec<_>, Vec<_>) = dates.iter().partition(|date| is_arriving(date));
    occupants
        .extend(staying.iter().filter_map(|date| Some((find_slot(&date.after)?, date.place.name.as_str()))));
    for date in arriving {
        let Some(slot) = find_slot(&date.after).filter(|(hall, _)| !hall.is_empty()) else { continue };
        let occupant = *occupants.entry(slot).or_insert(&date.place.name);
        if occupant != date.place.name {
            let seen = name_if_seen(caller, occupant);
            let message = format!(
                "{} has this hall and start, so both would sell the same seats",
                seen.unwrap_or(FOREIGN_DATE)
            );
            plan.refuse_as(Kind::HallTaken, &date.place, ("start_time", message), seen.map(str::to_owned));
        }
    }
}

fn is_arriving(date: &FinalDate) -> bool {
    date.before.as_ref().is_none_or(|before| find_slot(before) != find_slot(&date.after))
}

fn name_if_seen<'n>(caller: &Caller, name: &'n str) -> Option<&'n str> {
    names::performance_in(name).is_some_and(|id| caller.sees(id)).then_some(name)
}

/// Warns of a new or moved start that has passed, or that is within the show's running time of another in its hall.
/// Both can be meant, as for a past season or for timed entry.
pub(super) fn warn_of_doubtful_starts(
    plan: &mut Plan,
    caller: &Caller,
    state: &FinalState<'_>,
    stored: &StoredDates,
) {
    let running_time = state.show.and_then(|show| show.running_time);
    let span_ms = running_time.map_or(USUAL_RUNNING_TIME_MS, |span| duration_ms(&span).unsigned_abs());
    let own: HashSet<&str> = state.dates.iter().map(|date| date.place.name.as_str()).collect();
    let others = stored.shown.values().filter(|date| !own.contains(date.name.as_str()));
    let all = others.chain(state.dates.iter().map(|date| &date.after));
    let occupants: BTreeMap<Slot<'_>, &str> =
        all.filter_map(|date| Some((find_slot(date)?, &*date.name))).collect();
    for date in state.dates.iter().filter(|date| is_arriving(date)) {
        let Some((hall, start_ms)) = find_slot(&date.after) else { continue };
        let near = (hall, start_ms.saturating_sub(span_ms))..=(hall, start_ms.saturating_add(span_ms));
        let mut distances =
            occupants.range(near).map(|((_, other_ms), name)| (other_ms.abs_diff(start_ms), *name));
        if start_ms < truncate_to_minute(state.now).0 {
            plan.warn(&date.place, "start_time", "is in the past");
        } else if let Some((distance_ms, name)) = distances.find(|(ms, _)| (1..span_ms).contains(ms)) {
            let (minutes, other) =
                (distance_ms / MINUTE_MS, name_if_seen(caller, name).unwrap_or(FOREIGN_DATE));
            let message =
                format!("is {minutes} min from that of {other} in this hall, and both sell the same seats");
            plan.warn(&date.place, "start_time", message);
        }
    }
}
