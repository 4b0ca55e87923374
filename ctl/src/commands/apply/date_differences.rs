//! Compares the two versions of each changed date. Most dates of a run change alike, so the rows of a field are reused
//! while its values are those of the date before.

use earlybird_proto::Masked as _;
use earlybird_proto::time::duration_ms;
use earlybird_proto::v1::{Performance, RelativeTime};
use jiff::tz::TimeZone;
use prost_types::Timestamp;

use super::request::split_origin;
use super::seat_lists::{NamedSeats, SeatLists, take_seat_lists};
use crate::failure::Failure;
use crate::sale_file::{FieldChange, Notation, Section, compare, is_writable};

const PERFORMANCE: &str = "Performance";

/// One field before and after, and the currency of its amounts.
type FieldValues = ([Performance; 2], String);

/// The last values that were compared, and their rows.
struct LastRows<K>(Option<(K, Vec<FieldChange>)>);

impl<K: PartialEq> LastRows<K> {
    fn reuse_or(
        &mut self,
        values: K,
        compare: impl FnOnce(&K) -> Result<Vec<FieldChange>, Failure>,
    ) -> Result<&[FieldChange], Failure> {
        let last = match self.0.take().filter(|(known, _)| *known == values) {
            Some(last) => last,
            None => {
                let rows = compare(&values)?;
                (values, rows)
            }
        };
        Ok(&self.0.insert(last).1)
    }
}

pub(super) struct DateComparer<'c> {
    zone: &'c TimeZone,
    seats: &'c SeatLists,
    is_readable: bool,
    /// The texts of the relative times so far, as [`Notation::Readable`] takes them.
    rules: Vec<String>,
    /// Sorted by name.
    fields: Vec<(&'static str, LastRows<FieldValues>)>,
    /// The seats come with their venue.
    seat_lists: LastRows<([NamedSeats; 2], String)>,
}

impl<'c> DateComparer<'c> {
    pub(super) fn new(zone: &'c TimeZone, seats: &'c SeatLists, is_readable: bool) -> Self {
        let names =
            Performance::PATHS.iter().filter(|path| !path.contains('.') && is_writable(PERFORMANCE, path));
        let mut fields: Vec<_> = names.map(|name| (*name, LastRows(None))).collect();
        fields.sort_by_key(|(name, _)| *name);
        Self { zone, seats, is_readable, rules: Vec::new(), fields, seat_lists: LastRows(None) }
    }

    /// `section` is missing for a date that only follows a new time zone.
    pub(super) fn compare(
        &mut self,
        versions: [Performance; 2],
        section: Option<&Section>,
    ) -> Result<Vec<FieldChange>, Failure> {
        let mut versions = versions.map(|terms| self.prepare(terms));
        let seats = (versions.each_mut().map(take_seat_lists), versions[1].venue.clone());
        let mut rows =
            self.seat_lists.reuse_or(seats, |(seats, venue)| Ok(self.seats.compare(venue, seats)))?.to_vec();
        for (name, last) in
            self.fields.iter_mut().filter(|(name, _)| !versions[0].has_same(&versions[1], name))
        {
            let values = versions.each_ref().map(|terms| {
                let mut picked = Performance::default();
                picked.copy_field(terms, name);
                picked
            });
            let found =
                last.reuse_or((values, versions[1].currency_code.clone()), |(values, currency)| {
                    let readable = Notation::Readable { zone: self.zone, currency, rules: &self.rules };
                    let notation = if self.is_readable { readable } else { Notation::Literal(self.zone) };
                    compare(PERFORMANCE, values.each_ref(), &notation)
                })?;
            // The node shows a dozen limits that nobody has set.
            let has_defaults = ["limits", "hold_ack"].contains(name);
            let is_stated = |row: &&FieldChange| section.is_some_and(|section| section.has_field(&row.field));
            rows.extend(found.iter().filter(|row| !has_defaults || is_stated(row)).cloned());
        }
        Ok(rows)
    }

    /// Removes what only follows from other values, so that a new start is the only difference that it makes.
    fn prepare(&mut self, mut terms: Performance) -> Performance {
        for rule in std::mem::take(&mut terms.relative_times).iter().filter(|_| self.is_readable) {
            let text = write_rule(rule);
            let index = self.rules.iter().position(|known| *known == text).unwrap_or_else(|| {
                self.rules.push(text);
                self.rules.len() - 1
            });
            if let Some(time) = find_time(&mut terms, &rule.field) {
                *time = Some(Timestamp { seconds: -1 - index as i64, nanos: 0 });
            }
        }
        if let Some(policy) = &mut terms.refund_policy
            && (policy.close_before_start.is_some() || policy.close_time == terms.start_time)
        {
            policy.close_time = None;
        }
        terms
    }
}

/// Such as `start` or `2h before 1day before start`.
fn write_rule(rule: &RelativeTime) -> String {
    let (days, offset_ms) = (i64::from(rule.days), rule.offset.as_ref().map_or(0, duration_ms));
    let offset = humantime::format_duration(std::time::Duration::from_millis(offset_ms.unsigned_abs()));
    let day_unit = if days.abs() == 1 { "day" } else { "days" };
    let parts = [(offset_ms, offset.to_string()), (days, format!("{}{day_unit}", days.abs()))];
    let write_part =
        |(amount, text): (i64, String)| format!("{text} {} ", if amount < 0 { "before" } else { "after" });
    parts.into_iter().filter(|(amount, _)| *amount != 0).map(write_part).collect::<String>() + "start"
}

fn find_time<'p>(terms: &'p mut Performance, path: &str) -> Option<&'p mut Option<Timestamp>> {
    let ((list, indexes), is_opening) = (split_origin(path), path.ends_with("open_time"));
    Some(match (list, indexes.first().copied()) {
        ("phases", Some(index)) if is_opening => &mut terms.phases.get_mut(index)?.open_time,
        ("phases", Some(index)) => &mut terms.phases.get_mut(index)?.close_time,
        ("allotments", Some(index)) if is_opening => &mut terms.allotments.get_mut(index)?.open_time,
        ("allotments", Some(index)) => &mut terms.allotments.get_mut(index)?.release_time,
        ("companion_release_time", _) => &mut terms.companion_release_time,
        ("refund_policy.close_time", _) => &mut terms.refund_policy.as_mut()?.close_time,
        _ => return None,
    })
}
