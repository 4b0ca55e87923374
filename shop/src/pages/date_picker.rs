//! The date picker of a show with many dates: a calendar for each month, without the weeks that have no date.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_templates::{Language, fill_in};
use jiff::ToSpan as _;
use jiff::civil::{Date, DateTime};
use minijinja::{Value, context};

/// `dates` are the starts at the venue, with their values for the template.
pub(super) fn arrange_months(language: &Language, dates: &[(DateTime, Value)]) -> Vec<Value> {
    let first_weekday = fill_in(&language.templates, "formats.first_weekday", context! {})
        .ok()
        .and_then(|number| number.parse::<i8>().ok());
    let first_weekday = first_weekday.unwrap_or(1).clamp(1, 7);
    let mut weeks_by_month: BTreeMap<Date, BTreeSet<Date>> = BTreeMap::new();
    let mut dates_by_day: BTreeMap<Date, Vec<Value>> = BTreeMap::new();
    for (start, date) in dates {
        dates_by_day.entry(start.date()).or_default().push(date.clone());
        let days_into_week = (start.weekday().to_monday_one_offset() - first_weekday).rem_euclid(7);
        weeks_by_month
            .entry(start.date().first_of_month())
            .or_default()
            .insert(start.date().saturating_sub(days_into_week.days()));
    }
    let weekdays: Vec<i8> = (0..7).map(|offset| (first_weekday - 1 + offset) % 7 + 1).collect();
    let describe_month = |(month, weeks): (Date, BTreeSet<Date>)| {
        let describe_day = |day: Date| {
            let starts = dates_by_day.get(&day).cloned().unwrap_or_default();
            Value::from(
                (day.first_of_month() == month).then(|| context! { number => day.day(), dates => starts }),
            )
        };
        let weeks: Vec<Value> = weeks
            .iter()
            .map(|first| first.series(1.day()).take(7).map(describe_day).collect::<Vec<_>>().into())
            .collect();
        context! { year => month.year(), month => month.month(), weekdays => weekdays.clone(), weeks }
    };
    weeks_by_month.into_iter().map(describe_month).collect()
}
