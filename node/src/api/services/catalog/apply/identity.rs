//! Finds the performance that each date of a request stands for, and the dates that a file has dropped.

use std::collections::{BTreeSet, HashMap, HashSet};

use earlybird_core::runtime::time::to_calendar;
use earlybird_engine::Timestamp;
use earlybird_proto::names::{of_performance, organiser_of};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{self, finding::Kind};
use jiff::tz::TimeZone;

use super::super::copy::name_date;
use super::final_dates::FinalState;
use super::merge::Merger;
use super::plan::{Plan, RequestPlace, Resource as _};
use super::stored_dates::StoredDates;
use crate::api::wire::names;

/// The most dropped dates that get a warning of their own.
const WARNINGS_MAX: usize = 20;

/// A date of the request.
pub(super) struct NamedDate<'r> {
    pub(super) origin: String,
    /// The position of its group.
    pub(super) group: usize,
    pub(super) date: &'r v1::StatedDate,
    /// If the id is derived, this is its run until [`identify_dates`] has chosen it.
    pub(super) id: String,
}

impl NamedDate<'_> {
    pub(super) fn place(&self) -> RequestPlace {
        RequestPlace { origin: self.origin.clone(), name: of_performance(&self.id) }
    }

    fn start_ms(&self) -> Option<u64> {
        self.date.start_time.as_ref().map(unix_ms)
    }
}

/// The dates of a request that have a valid id or run.
pub(super) fn list_dates<'r>(plan: &mut Plan, request: &'r v1::ApplyShowRequest) -> Vec<NamedDate<'r>> {
    let show = request.show.as_ref().and_then(|stated| stated.show.as_ref()?.name.strip_prefix("shows/"));
    let mut dates = Vec::new();
    for (group, stated) in request.groups.iter().enumerate() {
        if stated.dates.is_empty() {
            let place = RequestPlace { origin: format!("groups[{group}]"), ..RequestPlace::default() };
            plan.refuse(&place, "dates", "must have at least one date");
        }
        for (index, date) in stated.dates.iter().enumerate() {
            let place =
                RequestPlace { origin: format!("groups[{group}].dates[{index}]"), ..RequestPlace::default() };
            let id =
                if date.is_id_derived && date.id.is_empty() { show.unwrap_or_default() } else { &date.id };
            if plan.take_checked(&place, names::chosen_id("id", id)).is_none() {
                continue;
            }
            if date.is_id_derived && date.start_time.is_none() {
                plan.refuse(&place, "start_time", "must be set, because the id is derived from it");
                continue;
            }
            let id = if date.is_id_derived { name_run(id) } else { id.to_owned() };
            dates.push(NamedDate { origin: place.origin, group, date, id });
        }
    }
    dates
}

/// The run that a copy of `id` would have.
fn name_run(id: &str) -> String {
    let example = name_date(id, 1, &to_calendar(Timestamp(0)).to_zoned_datetime(TimeZone::UTC));
    find_run(&example).unwrap_or(id).to_owned()
}

/// `carmen` for `carmen-20270501-1930` and `carmen-20270501-1930-2`. None for an id that is not derived.
fn find_run(id: &str) -> Option<&str> {
    fn strip_digits(text: &str, counts: std::ops::RangeInclusive<usize>) -> Option<&str> {
        let (rest, last) = text.rsplit_once('-')?;
        (counts.contains(&last.len()) && last.bytes().all(|byte| byte.is_ascii_digit())).then_some(rest)
    }
    let unnumbered = strip_digits(id, 1..=3).unwrap_or(id);
    strip_digits(strip_digits(unnumbered, 4..=4)?, 8..=8)
}

/// Chooses each derived id, and drops the dates whose id cannot be used. `zones` has the time zone of each group.
pub(super) fn identify_dates(
    plan: &mut Plan,
    dates: &mut Vec<NamedDate<'_>>,
    (stored, merger): (&StoredDates, &Merger),
    zones: &[TimeZone],
    from_file: bool,
) {
    let mut used = HashSet::new();
    dates.retain(|named| {
        let cause = match &named.id {
            _ if named.date.is_id_derived => return true,
            id if stored.deleted.contains(id) && !from_file => {
                "belongs to a deleted performance, and is not given again"
            }
            id if !used.insert(id.clone()) => "is named twice",
            _ => return true,
        };
        plan.refuse(&named.place(), "id", cause);
        false
    });
    let mut open: Vec<&mut NamedDate<'_>> =
        dates.iter_mut().filter(|named| named.date.is_id_derived).collect();
    let live = || stored.shown.iter().map(|(id, date)| (id.as_str(), date));
    let read_base = |id: &str| {
        v1::Performance::find_in(merger.find_base(&of_performance(id))?.values.as_ref()).filter(|_| from_file)
    };
    // Without a file, a date is new, unless it finishes the draft of a job that has failed.
    let is_unfinished = |date: &v1::Performance| {
        date.draft && merger.find_base(&date.name).is_some_and(|it| it.publishes_when_complete)
    };
    let (cancelled, others): (Vec<_>, Vec<_>) = live().partition(|(_, date)| date.cancellation.is_some());
    let by_base =
        index_starts(stored, &used, others.into_iter().filter_map(|(id, _)| Some((id, read_base(id)?))));
    let by_now = index_starts(stored, &used, live().filter(|(_, date)| from_file || is_unfinished(date)));
    // A cancelled or deleted date gives way to one that has taken its start.
    let ended = cancelled.into_iter().map(|(id, _)| id).chain(stored.deleted.iter().map(String::as_str));
    let by_ended = index_starts(stored, &used, ended.filter_map(|id| Some((id, read_base(id)?))));
    let mut found = match_by_start(&open, &[&by_base, &by_now, &by_ended]);
    if found.contains(&None) {
        // The file may have been brought up to date with dates that have moved onto each other's former starts.
        let as_they_are = match_by_start(&open, &[&by_now]);
        if !as_they_are.contains(&None) {
            found = as_they_are;
        }
    }
    let mut found = found.into_iter();
    open.retain_mut(|named| {
        let Some(id) = found.next().flatten() else { return true };
        id.clone_into(&mut named.id);
        used.insert(id.to_owned());
        false
    });
    for named in open {
        let start = to_calendar(Timestamp(named.start_ms().unwrap_or_default()));
        let local_start = start.to_zoned_datetime(zones[named.group].clone());
        let is_usable = |attempt: u32, id: &str| {
            let is_match = from_file && attempt == 1;
            !used.contains(id) && (is_match || !stored.is_taken(id))
        };
        let mut ids = (1..).map(|attempt| (attempt, name_date(&named.id, attempt, &local_start)));
        if let Some((_, id)) = ids.find(|(attempt, id)| is_usable(*attempt, id)) {
            used.insert(id.clone());
            named.id = id;
        }
    }
}

/// The id of a performance by its run and a start.
type StartIndex<'s> = HashMap<(&'s str, u64), &'s str>;

/// Indexes the `dates` whose ids are not `used`. Of two with one start, a cancelled one gives way.
fn index_starts<'s>(
    stored: &StoredDates,
    used: &HashSet<String>,
    dates: impl Iterator<Item = (&'s str, &'s v1::Performance)>,
) -> StartIndex<'s> {
    let mut index = StartIndex::new();
    for (id, date) in dates.filter(|(id, _)| !used.contains(*id)) {
        if let (Some(run), Some(start)) = (find_run(id), date.start_time) {
            let chosen = index.entry((run, unix_ms(&start))).or_insert(id);
            if stored.shown.get(*chosen).is_some_and(|date| date.cancellation.is_some()) {
                *chosen = id;
            }
        }
    }
    index
}

/// For each date, the performance that the first of the `indexes` has for its run and start. None is given twice.
fn match_by_start<'s>(dates: &[&mut NamedDate<'_>], indexes: &[&StartIndex<'s>]) -> Vec<Option<&'s str>> {
    let (mut found, mut given) = (vec![None; dates.len()], HashSet::new());
    for index in indexes {
        for (named, id) in dates.iter().zip(&mut found).filter(|(_, id)| id.is_none()) {
            let candidate = named.start_ms().and_then(|start| index.get(&(named.id.as_str(), start)));
            *id = candidate.copied().filter(|id| given.insert(*id));
        }
    }
    found
}

/// Takes out the dates of a file that were deleted, so that an old file does not bring them back.
pub(super) fn skip_deleted_dates(plan: &mut Plan, dates: &mut Vec<NamedDate<'_>>, stored: &StoredDates) {
    for named in dates.extract_if(.., |named| stored.deleted.contains(&named.id)) {
        plan.warn(&named.place(), "id", "was deleted, so it is skipped; to sell this date, state a new id");
    }
}

/// Refuses a new date that may be meant as the move of a date which the file has dropped, and warns of the others.
/// `show_before` has the names of the dates that the file's show has now.
pub(super) fn check_omitted_dates(
    plan: &mut Plan,
    state: &FinalState<'_>,
    stored: &StoredDates,
    (organiser, show_before): (&str, &HashSet<&str>),
) {
    let stated: HashSet<&str> = state.dates.iter().map(|date| date.place.name.as_str()).collect();
    let runs: HashSet<&str> = stated.iter().copied().filter_map(find_run).collect();
    let titles: BTreeSet<&str> = state
        .dates
        .iter()
        .filter(|_| state.show.is_none())
        .map(|date| date.after.display_name.as_str())
        .collect();
    let related = stored.shown.iter().filter(|(id, date)| {
        organiser_of(id).unwrap_or_default() == organiser
            && (show_before.contains(date.name.as_str())
                || find_run(&date.name).is_some_and(|run| runs.contains(run))
                || titles.contains(date.display_name.as_str()))
    });
    let mut omitted: Vec<&v1::Performance> = related.map(|(_, date)| date).collect();
    // Once a file has stated some of these dates, the others were added in the console.
    let is_from_file =
        |date: &&v1::Performance| state.merger.find_base(&date.name).is_some_and(|it| it.values.is_some());
    if omitted.iter().any(is_from_file) {
        omitted.retain(is_from_file);
    }
    omitted.retain(|date| {
        let is_on_sale =
            date.phases.iter().any(|phase| phase.close_time.is_some_and(|it| unix_ms(&it) > state.now.0));
        is_on_sale && date.cancellation.is_none() && !stated.contains(date.name.as_str())
    });
    for date in omitted.iter().take(WARNINGS_MAX) {
        let message = format!("{} is not in the file, and stays {}", date.name, describe_state(date));
        plan.warn_as(Kind::DateOmitted, &RequestPlace::default(), ("", message), [date.name.clone()]);
    }
    if let Some(more @ 1..) = omitted.len().checked_sub(WARNINGS_MAX) {
        plan.warn(
            &RequestPlace::default(),
            "",
            format!("{more} more dates are not in the file, and stay on sale"),
        );
    }
    for new in state.dates.iter().filter(|date| date.before.is_none() && !state.request.keep_omitted_dates) {
        let is_rival = |old: &&&v1::Performance| {
            old.venue == new.after.venue
                || (old.start_time.is_some() && old.start_time == new.after.start_time)
        };
        let [start_ms, never] = [new.after.start_time.as_ref().map_or(0, unix_ms), u64::MAX];
        let distance =
            |old: &&&v1::Performance| old.start_time.map_or(never, |it| unix_ms(&it).abs_diff(start_ms));
        let Some(nearest) = omitted.iter().filter(is_rival).min_by_key(distance) else { continue };
        let others = omitted.iter().filter(is_rival).filter(|old| old.name != nearest.name);
        let message = format!(
            "is a new date, while {} is not in the file and stays {}; state that date's id to move it, \
             cancel it, or keep both",
            nearest.name,
            describe_state(nearest)
        );
        let related = std::iter::once(nearest).chain(others).map(|old| old.name.clone());
        plan.refuse_as(Kind::DateOmitted, &new.place, ("start_time", message), related);
    }
}

fn describe_state(date: &v1::Performance) -> &'static str {
    if date.draft { "a draft" } else { "on sale" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_is_an_id_without_its_start_and_number() {
        for id in ["carmen-20270501-1930", "carmen-20270501-1930-2"] {
            assert_eq!(find_run(id), Some("carmen"));
            assert_eq!(name_run(id), "carmen");
        }
        for id in ["carmen", "carmen-2", "carmen-2027-1930"] {
            assert_eq!(find_run(id), None);
            assert_eq!(name_run(id), id);
        }
    }
}
