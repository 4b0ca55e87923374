//! The one rule for the times that follow a performance's start, in an edit, a postponement and a copy.
//!
//! A time follows if `relative_times` names it. Terms need not name any, so others are guessed from their place.

use std::collections::HashMap;

use earlybird_core::runtime::time::{from_calendar, to_calendar};
use earlybird_engine::{RelativeTime, Settings, Timestamp};
use earlybird_proto::time::{duration, duration_ms, timestamp, unix_ms};
use earlybird_proto::v1::{self, sale_phase::Kind};
use jiff::tz::TimeZone;
use jiff::{Span, ZonedDateTime};

use crate::api::wire::violations::Violations;

const DAY_MS: u64 = 86_400_000;
/// A time that is nearer to the start, such as an hour before it, keeps its distance as elapsed time.
const ELAPSED_DISTANCE_MS_MAX: u64 = 6 * 3_600_000;
/// More than the times of 16 phases and 32 allotments.
const TIMES_MAX: usize = 100;
const REFUND_CLOSE: &str = "refund_policy.close_time";
const COMPANION_RELEASE: &str = "companion_release_time";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MoveCause {
    Edit { has_buyers: bool },
    Postponement,
    Copy,
}

pub(super) struct StartMove<'z> {
    pub(super) cause: MoveCause,
    pub(super) zone: &'z TimeZone,
    pub(super) now: Timestamp,
}

/// Each time that can be relative, with its path.
pub(super) fn list_slots(terms: &mut v1::Performance) -> Vec<(String, &mut Option<prost_types::Timestamp>)> {
    let mut slots = vec![(COMPANION_RELEASE.to_owned(), &mut terms.companion_release_time)];
    let policy = terms.refund_policy.as_mut().filter(|policy| policy.close_before_start.is_none());
    slots.extend(policy.map(|policy| (REFUND_CLOSE.to_owned(), &mut policy.close_time)));
    for (index, phase) in terms.phases.iter_mut().enumerate().take(TIMES_MAX) {
        slots.push((format!("phases[{index}].open_time"), &mut phase.open_time));
        slots.push((format!("phases[{index}].close_time"), &mut phase.close_time));
    }
    for (index, allotment) in terms.allotments.iter_mut().enumerate().take(TIMES_MAX) {
        slots.push((format!("allotments[{index}].open_time"), &mut allotment.open_time));
        slots.push((format!("allotments[{index}].release_time"), &mut allotment.release_time));
    }
    slots
}

/// Gives `to` the times of `from` that have these paths.
pub(super) fn copy_times(from: &v1::Performance, to: &mut v1::Performance, paths: &[String]) {
    if paths.is_empty() {
        return;
    }
    let times: HashMap<String, u64> = read_times(from).into_iter().collect();
    for (path, slot) in list_slots(to).into_iter().filter(|(path, _)| paths.contains(path)) {
        *slot = times.get(&path).copied().map(timestamp);
    }
}

pub(super) fn read_times(terms: &v1::Performance) -> Vec<(String, u64)> {
    list_slots(&mut terms.clone())
        .into_iter()
        .filter_map(|(path, time)| Some((path, unix_ms(time.as_ref()?))))
        .collect()
}

/// Positions change with a list, so a time is recognised by its value and by its path without the position.
fn is_same_time((path, at_ms): (&str, u64), (other, other_ms): &(String, u64)) -> bool {
    at_ms == *other_ms && path.replace(char::is_numeric, "") == other.replace(char::is_numeric, "")
}

/// The entries of `from` for the times that `to` still has, under their paths there.
pub(super) fn carry_over(from: &v1::Performance, to: &v1::Performance) -> Vec<v1::RelativeTime> {
    if from.relative_times.is_empty() || to.start_time.is_none() {
        return Vec::new();
    }
    let former = read_times(from);
    let carry = |(path, at_ms): (String, u64)| {
        let mut same = former.iter().filter(|time| is_same_time((&path, at_ms), time));
        let entry =
            same.find_map(|(field, _)| from.relative_times.iter().find(|entry| entry.field == *field))?;
        Some(v1::RelativeTime { field: path, ..*entry })
    };
    read_times(to).into_iter().filter_map(carry).collect()
}

impl StartMove<'_> {
    /// Sets the times of `terms` that follow its start. `before` is empty for a new performance.
    pub(super) fn move_times(
        &self,
        before: &v1::Performance,
        terms: &mut v1::Performance,
        wrong: &mut Violations,
    ) {
        let [former_start, start] = [before, terms].map(|terms| terms.start_time.as_ref().map(unix_ms));
        let (guessed, released, former) =
            (self.guess_paths(before, terms), self.list_released(terms), read_times(before));
        let (carried, mut entries) = (carry_over(before, terms), std::mem::take(&mut terms.relative_times));
        if entries.iter().any(|entry| entry.field == REFUND_CLOSE) {
            terms.refund_policy.get_or_insert_default();
        }
        let slots = list_slots(terms);
        for (index, entry) in entries.iter().enumerate().take(TIMES_MAX) {
            let cause = match start {
                None => "needs performance.start_time".to_owned(),
                _ if slots.iter().all(|(path, _)| *path != entry.field) => {
                    "its field must be a time of this performance, such as phases[0].close_time".to_owned()
                }
                _ if entries[..index].iter().any(|other| other.field == entry.field) => {
                    format!("{} is named twice", entry.field)
                }
                Some(start) if self.resolve(start, entry).is_none() => "is out of range".to_owned(),
                Some(_) => continue,
            };
            wrong.add(format!("performance.relative_times[{index}]"), cause);
        }
        entries.truncate(TIMES_MAX);
        let Some(start) = start else { return };
        for (path, slot) in slots {
            let (entry, given) =
                (entries.iter().find(|entry| entry.field == path), slot.as_ref().map(unix_ms));
            let Some(moved) = (match entry {
                Some(entry) => self.resolve(start, entry),
                None => former_start
                    .zip(given)
                    .filter(|_| guessed.contains(&path))
                    .and_then(|(former, at)| self.shift(former, at, start)),
            }) else {
                continue;
            };
            let is_new_rule = entry.is_some_and(|entry| !carried.contains(entry));
            match given {
                Some(at) if at != moved && !former.iter().any(|time| is_same_time((&path, at), time)) => {
                    entries.retain(|entry| entry.field != path)
                }
                Some(_)
                    if !is_new_rule
                        && (former_start == Some(start)
                            || released.iter().any(|allotment| path.starts_with(allotment))) => {}
                // A sale that has opened stays open.
                Some(at) if !is_new_rule && at <= self.now.0.min(moved) && self.keeps_past(before, &path) => {
                }
                _ => *slot = Some(timestamp(moved)),
            }
        }
        terms.relative_times = entries;
    }

    fn keeps_past(&self, before: &v1::Performance, path: &str) -> bool {
        matches!(self.cause, MoveCause::Postponement | MoveCause::Edit { has_buyers: true })
            && !list_evening_times(before).iter().any(|other| other == path)
    }

    /// The paths of the allotments whose release has passed, which is final.
    fn list_released(&self, terms: &v1::Performance) -> Vec<String> {
        let is_released = |allotment: &v1::Allotment| {
            self.cause != MoveCause::Copy
                && allotment.release_time.is_some_and(|time| unix_ms(&time) <= self.now.0)
        };
        let released = terms.allotments.iter().enumerate().filter(|(_, allotment)| is_released(allotment));
        released.map(|(index, _)| format!("allotments[{index}]")).collect()
    }

    /// An edit moves only a phase that closes at the start, and the phases after it.
    fn guess_paths(&self, before: &v1::Performance, terms: &v1::Performance) -> Vec<String> {
        if !matches!(self.cause, MoveCause::Edit { .. }) {
            return list_evening_times(before);
        }
        let follows = terms.phases == before.phases
            && before.phases.iter().any(|phase| phase.close_time == before.start_time);
        let start = before.start_time.as_ref().map(unix_ms);
        read_times(before)
            .into_iter()
            .filter(|(path, at)| follows && path.starts_with("phases") && Some(*at) >= start)
            .map(|(path, _)| path)
            .collect()
    }

    fn resolve(&self, start_ms: u64, entry: &v1::RelativeTime) -> Option<u64> {
        let day = self.to_local(start_ms).checked_add(Span::new().try_days(entry.days).ok()?).ok()?;
        from_calendar(day.timestamp())?.0.checked_add_signed(duration_ms(&entry.offset.unwrap_or_default()))
    }

    /// Keeps a time's distance from the start. A long distance counts by the clocks of the hall, so 23:59 on the eve
    /// stays 23:59 when they change in that night.
    fn shift(&self, former_start_ms: u64, at_ms: u64, start_ms: u64) -> Option<u64> {
        if at_ms.abs_diff(former_start_ms) < ELAPSED_DISTANCE_MS_MAX {
            return start_ms.checked_add(at_ms)?.checked_sub(former_start_ms);
        }
        let [former_start, at, start] =
            [former_start_ms, at_ms, start_ms].map(|ms| self.to_local(ms).datetime());
        let moved = start.checked_add(former_start.duration_until(at)).ok()?;
        Some(from_calendar(self.zone.to_timestamp(moved).ok()?)?.0)
    }

    fn to_local(&self, at_ms: u64) -> ZonedDateTime {
        to_calendar(Timestamp(at_ms)).to_zoned_datetime(self.zone.clone())
    }
}

/// The paths of the times that belong to the date of the performance, and not to the opening of its sale.
fn list_evening_times(terms: &v1::Performance) -> Vec<String> {
    let read = |time: Option<prost_types::Timestamp>| time.as_ref().map_or(0, unix_ms);
    let is_on_last_day = |time| read(time) + DAY_MS >= read(terms.start_time);
    let mut paths = vec![COMPANION_RELEASE.to_owned(), REFUND_CLOSE.to_owned()];
    for (index, allotment) in terms.allotments.iter().enumerate() {
        paths.push(format!("allotments[{index}].release_time"));
        if is_on_last_day(allotment.open_time)
            && terms.phases.first().is_some_and(|first| read(first.open_time) < read(allotment.open_time))
        {
            paths.push(format!("allotments[{index}].open_time"));
        }
    }
    // A sale at the door moves as a whole, and the phase before it then closes later too.
    for (index, phase) in terms.phases.iter().enumerate().rev() {
        paths.push(format!("phases[{index}].close_time"));
        if index == 0 || terms.phases[index - 1].kind() != Kind::General || !is_on_last_day(phase.open_time) {
            break;
        }
        paths.push(format!("phases[{index}].open_time"));
    }
    paths
}

/// Stored phases are in the order of their opening.
pub(super) fn store_relative_times(terms: &v1::Performance) -> Vec<RelativeTime> {
    let mut sorted = terms.clone();
    sorted.phases.sort_by_key(|phase| phase.open_time.as_ref().map(unix_ms));
    let store = |v1::RelativeTime { field, days, offset }| RelativeTime {
        field,
        days,
        offset_ms: duration_ms(&offset.unwrap_or_default()),
    };
    carry_over(terms, &sorted).into_iter().map(store).collect()
}

pub(super) fn wire_relative_times(settings: &Settings) -> Vec<v1::RelativeTime> {
    let stored = settings.extension.iter().flat_map(|extension| &extension.relative_times).cloned();
    stored
        .map(|RelativeTime { field, days, offset_ms }| v1::RelativeTime {
            field,
            days,
            offset: (offset_ms != 0).then(|| duration(offset_ms)),
        })
        .collect()
}

#[cfg(test)]
#[path = "relative_times_tests.rs"]
mod tests;
