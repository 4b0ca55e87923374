//! The sales and refunds of a report, grouped by the keys that its caller chooses.

use std::borrow::Cow;
use std::collections::BTreeMap;

use earlybird_engine::{SalesChannel, Timestamp};
use earlybird_persistence::PerformanceId;
use jiff::ToSpan as _;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::sums::{CategorySums, ReportLine};
use crate::runtime::time::to_calendar;
use crate::sale::shard::stored_channel;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CalendarUnit {
    Day,
    /// From Monday to Sunday.
    Week,
    Month,
}

/// The keys of groups. Each currency has its own groups, so the default gives the totals.
#[derive(Clone, Debug, Default)]
pub struct Grouping {
    /// When the money moved, in this time zone.
    pub by_time: Option<(CalendarUnit, TimeZone)>,
    pub by_performance: bool,
    pub by_category: bool,
    /// By sales channel and allotment.
    pub by_channel: bool,
}

/// Groups are sorted by these fields. One that they are not grouped by has its default.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct GroupKey {
    pub first_day: Option<Date>,
    pub performance: Option<PerformanceId>,
    pub currency: Box<str>,
    pub category: Box<str>,
    /// In the API's words; none for `ONLINE`.
    pub channel: Option<Cow<'static, str>>,
    pub allotment: Box<str>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupSums {
    pub sums: CategorySums,
    /// Those that were sold less those that came back, without complimentary ones.
    pub paid_tickets: i64,
    pub complimentary_tickets: i64,
    /// 0 unless [`Grouping::has_owed`].
    pub owed_minor: i128,
}

#[derive(Debug)]
pub struct Groups {
    pub grouping: Grouping,
    pub sums: BTreeMap<GroupKey, GroupSums>,
}

impl Grouping {
    /// Whether groups have the money that is owed, which belongs to no day, category or allotment.
    #[must_use]
    pub fn has_owed(&self) -> bool {
        self.by_time.is_none() && !self.by_category && !self.by_channel
    }

    fn find_key(&self, line: &ReportLine, first_day: Option<Date>) -> GroupKey {
        GroupKey {
            first_day,
            performance: self.by_performance.then(|| line.performance.clone()),
            currency: line.currency.clone(),
            category: if self.by_category { line.category.clone() } else { Box::default() },
            channel: line.channel.clone().filter(|_| self.by_channel),
            allotment: if self.by_channel { line.allotment.clone() } else { Box::default() },
        }
    }
}

impl Groups {
    #[must_use]
    pub fn new(grouping: Grouping) -> Self {
        Self { grouping, sums: BTreeMap::new() }
    }

    /// Adds what has moved at one moment.
    pub(super) fn add(&mut self, line: &ReportLine, at: Timestamp, sums: &CategorySums) {
        let first_day = self.grouping.by_time.as_ref().map(|(unit, zone)| find_first_day(*unit, zone, at));
        let group = self.sums.entry(self.grouping.find_key(line, first_day)).or_default();
        group.sums.add(sums);
        let is_gift = line.channel.as_deref() == stored_channel(SalesChannel::Complimentary);
        let tickets = if is_gift { &mut group.complimentary_tickets } else { &mut group.paid_tickets };
        *tickets += sums.seats_sold.cast_signed() - sums.seats_returned.cast_signed();
    }

    pub(super) fn add_owed(&mut self, line: &ReportLine, owed_minor: i128) {
        if self.grouping.has_owed() {
            self.sums.entry(self.grouping.find_key(line, None)).or_default().owed_minor += owed_minor;
        }
    }
}

/// The first day of the unit that contains a moment. Only dates are counted, so a change of clocks does not matter.
fn find_first_day(unit: CalendarUnit, zone: &TimeZone, at: Timestamp) -> Date {
    let day = zone.to_datetime(to_calendar(at)).date();
    match unit {
        CalendarUnit::Day => day,
        CalendarUnit::Week => day.saturating_sub(i64::from(day.weekday().to_monday_zero_offset()).days()),
        CalendarUnit::Month => day.first_of_month(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_weeks_and_months_end_at_local_midnight_when_the_clocks_change() {
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let first_days = |time: &str| {
            let at = Timestamp(time.parse::<jiff::Timestamp>().unwrap().as_millisecond().cast_unsigned());
            [CalendarUnit::Day, CalendarUnit::Week, CalendarUnit::Month]
                .map(|unit| find_first_day(unit, &zone, at).to_string())
        };
        // Sunday, 28 March 2027 has 23 hours, and Sunday, 31 October has 25.
        assert_eq!(first_days("2027-03-27T22:59:59Z"), ["2027-03-27", "2027-03-22", "2027-03-01"]);
        assert_eq!(first_days("2027-03-28T21:59:59Z"), ["2027-03-28", "2027-03-22", "2027-03-01"]);
        assert_eq!(first_days("2027-03-28T22:00:00Z"), ["2027-03-29", "2027-03-29", "2027-03-01"]);
        assert_eq!(first_days("2027-10-31T22:59:59Z"), ["2027-10-31", "2027-10-25", "2027-10-01"]);
        assert_eq!(first_days("2027-10-31T23:00:00Z"), ["2027-11-01", "2027-11-01", "2027-11-01"]);
        assert_eq!(first_days("2027-01-01T12:00:00Z"), ["2027-01-01", "2026-12-28", "2027-01-01"]);
    }
}
