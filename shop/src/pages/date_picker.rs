//! The date picker of a show with many dates: a calendar for each month, without the weeks that have no date.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_templates::{Language, fill_in};
use jiff::civil::Date;
use jiff::{ToSpan as _, ZonedDateTime};
use minijinja::{Value, context};

/// `dates` are the starts at the venue, with their values for the template.
pub(super) fn arrange_months(language: &Language, dates: &[(ZonedDateTime, Value)]) -> Vec<Value> {
    let first_weekday = fill_in(&language.templates, "formats.first_weekday", context! {})
        .ok()
        .and_then(|number| number.parse::<i8>().ok());
    let first_weekday = first_weekday.unwrap_or(1).clamp(1, 7);
    let mut weeks_by_month: BTreeMap<Date, BTreeSet<Date>> = BTreeMap::new();
    for (start, _) in dates {
        let days_into_week = (start.weekday().to_monday_one_offset() - first_weekday).rem_euclid(7);
        weeks_by_month
            .entry(start.date().first_of_month())
            .or_default()
            .insert(start.date().saturating_sub(days_into_week.days()));
    }
    let weekdays: Vec<i8> = (0..7).map(|offset| (first_weekday - 1 + offset) % 7 + 1).collect();
    let describe_month = |(month, weeks): (Date, BTreeSet<Date>)| {
        let describe_day = |day: Date| {
            let starts: Vec<Value> =
                dates.iter().filter(|(start, _)| start.date() == day).map(|(_, date)| date.clone()).collect();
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
