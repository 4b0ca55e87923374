//! Puts stated values into the terms of a date.
//!
//! The node shows values that no caller has set, such as `limits.offer_ttl`, and times that follow the start. These
//! must go on following their sources, and are no difference between a file and the node.

use earlybird_proto::Masked;
use earlybird_proto::masked::split_path;
use earlybird_proto::time::duration_ms;
use earlybird_proto::v1;

use super::super::defaults::fill_in_safe_terms;
use super::super::limits::{check_limits, wire_limits};
use super::super::refund_steps::{count_days_at_seller, count_days_in_zone};
use super::super::relative_times::{list_slots, read_times};
use super::super::update::FIELDS;
use super::plan::pick;
use crate::api::wire::violations::Violations;

pub(super) const REFUND_ZONE: &str = "refund_policy.time_zone";
const REFUND_CLOSE: &str = "refund_policy.close_time";
const REFUND_DAY: &str = "refund_policy.close_before_start";
/// The limits whose defaults come from other limits.
const DERIVED_LIMITS: [&str; 5] = [
    "offer_ttl",
    "hold_total_max",
    "unpaid_holds_per_day_max",
    "unpaid_seat_time_per_day_max",
    "commands_per_minute_max",
];

/// The field that has the time of a relative entry, such as `phases` for `phases[0].close_time`.
pub(super) fn find_owner_of_time(entry: &v1::RelativeTime) -> &str {
    entry.field.split('[').next().unwrap_or_default()
}

/// The terms `before` with the `paths` of `stated`, and with the safe defaults. Without `before`, the date is new.
/// `hall_zone` is the hall's own time zone, or empty.
pub(super) fn put_stated_values(
    before: Option<&v1::Performance>,
    (stated, paths): (&v1::Performance, &[String]),
    (hall_zone, seller): (&str, &v1::Seller),
    wrong: &mut Violations,
) -> v1::Performance {
    let is_stated = |path: &str| paths.iter().any(|own| own == path || own == split_path(path).0);
    let touches = |field: &str| paths.iter().any(|path| split_path(path).0 == field);
    let mut terms = before.cloned().unwrap_or_default();
    if let Some(limits) = terms.limits.as_mut().filter(|_| touches("limits")) {
        clear_derived_limits(limits);
    }
    // There are two ways to say when refunds end, and the stated one replaces the other.
    if let Some(policy) = &mut terms.refund_policy {
        policy.close_before_start.take_if(|_| is_stated(REFUND_CLOSE));
        policy.close_time.take_if(|_| is_stated(REFUND_DAY));
    }
    terms.copy_fields(stated, paths);
    terms.relative_times.retain(|entry| {
        let is_replaced =
            is_stated(find_owner_of_time(entry)) || (entry.field == REFUND_CLOSE && is_stated(REFUND_DAY));
        terms.start_time.is_some() && !is_replaced
    });
    let stated_times = stated.relative_times.iter().filter(|entry| is_stated(find_owner_of_time(entry)));
    put_relative_times(before, &mut terms, stated_times.cloned().collect());
    if touches("refund_policy") || terms.name.is_empty() {
        let known = before.and_then(|before| before.refund_policy.as_ref()).filter(|_| hall_zone.is_empty());
        if let (Some(policy), Some(known)) = (&mut terms.refund_policy, known)
            && policy.time_zone.is_empty()
        {
            policy.time_zone.clone_from(&known.time_zone);
        }
        count_days_in_zone(&mut terms, hall_zone, wrong);
        count_days_at_seller(&mut terms, seller);
    }
    fill_in_safe_terms(before, &mut terms);
    terms
}

fn clear_derived_limits(limits: &mut v1::Limits) {
    let (shown, unset) = (*limits, v1::Limits::default());
    for key in DERIVED_LIMITS {
        let mut without = *limits;
        without.copy_field(&unset, key);
        if wire_limits(&check_limits(Some(&without), &mut Violations::default())) == shown {
            *limits = without;
        }
    }
}

/// Adds stated entries. A time whose rule has not changed keeps its value, so that a sale which has opened stays open.
fn put_relative_times(
    before: Option<&v1::Performance>,
    terms: &mut v1::Performance,
    entries: Vec<v1::RelativeTime>,
) {
    if entries.is_empty() {
        return;
    }
    // A stated list may have another order than the stored one.
    let identify = |entry: &v1::RelativeTime| {
        (entry.field.replace(char::is_numeric, ""), entry.days, entry.offset.unwrap_or_default())
    };
    let mut before = before.cloned().unwrap_or_default();
    let known_rules = std::mem::take(&mut before.relative_times);
    let known_times = list_slots(&mut before);
    for (path, slot) in list_slots(terms) {
        if let Some(entry) = entries.iter().find(|entry| entry.field == path) {
            let same = known_rules.iter().find(|known| identify(known) == identify(entry));
            *slot = same.and_then(|same| *known_times.iter().find(|(path, _)| *path == same.field)?.1);
        }
    }
    terms.relative_times.extend(entries);
}

/// The paths of the stated times that are not relative. They keep their values when the start moves.
pub(super) fn list_fixed_times(stated: &v1::Performance, paths: &[String]) -> Vec<String> {
    let times = read_times(&pick(stated, paths)).into_iter().map(|(path, _)| path);
    times.filter(|path| stated.relative_times.iter().all(|entry| entry.field != *path)).collect()
}

/// The mask of an update that makes `terms` of `present`.
pub(super) fn list_changed_fields(present: &v1::Performance, terms: &v1::Performance) -> Vec<String> {
    let is_needed = |field: &&str| *field == "relative_times" || !present.has_same(terms, field);
    FIELDS.into_iter().filter(is_needed).map(str::to_owned).collect()
}

/// Unsets the times that the node has computed from the start `shown_start`.
pub(super) fn clear_following_times(
    terms: &mut v1::Performance,
    shown_start: Option<prost_types::Timestamp>,
) {
    replace_relative_times(terms, |_| None);
    clear_implied_refund_close(terms, shown_start);
}

pub(super) fn clear_implied_refund_close(
    terms: &mut v1::Performance,
    shown_start: Option<prost_types::Timestamp>,
) {
    if let Some(policy) = &mut terms.refund_policy
        && (policy.close_before_start.is_some() || policy.close_time == shown_start)
    {
        policy.close_time = None;
    }
}

/// Shown terms in the form in which they are compared. Each relative time is replaced by a value that stands for its
/// rule and that no real time has, so that a new start changes no other field.
pub(super) fn to_comparable(shown: &v1::Performance) -> v1::Performance {
    let mut terms = v1::Performance { etag: String::new(), create_time: None, pause: None, ..shown.clone() };
    clear_implied_refund_close(&mut terms, shown.start_time);
    replace_relative_times(&mut terms, |rule| {
        let offset_ms = duration_ms(&rule.offset.unwrap_or_default());
        Some(prost_types::Timestamp { seconds: (i64::MIN / 2).saturating_add(offset_ms), nanos: rule.days })
    });
    terms
}

fn replace_relative_times(
    terms: &mut v1::Performance,
    replace: impl Fn(&v1::RelativeTime) -> Option<prost_types::Timestamp>,
) {
    let entries = std::mem::take(&mut terms.relative_times);
    for (path, slot) in list_slots(terms) {
        if let Some(entry) = entries.iter().find(|entry| entry.field == path) {
            *slot = replace(entry);
        }
    }
    terms.relative_times = entries;
}
