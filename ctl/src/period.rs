//! A day or a month, as people name them where they live.

use clap::Args;
use jiff::ToSpan as _;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use prost_types::Timestamp;

use crate::failure::Failure;

/// Of what time a report is; of all time if nothing is said.
#[derive(Clone, Debug, Args)]
pub(crate) struct Period {
    /// One day, such as 2026-12-24; an RFC 3339 time selects the day that contains it
    #[arg(long, value_name = "DATE", conflicts_with = "month")]
    day: Option<String>,
    /// One month, such as 2026-12; an RFC 3339 time selects the month that contains it
    #[arg(long, value_name = "MONTH")]
    month: Option<String>,
    /// Time zone of the day or month [default: the seller's, or else the venue's]
    #[arg(long, value_name = "ZONE", env = "EARLYBIRD_TIME_ZONE")]
    time_zone: Option<String>,
}

impl Period {
    /// Whether a day or a month is given.
    pub(crate) fn is_bounded(&self) -> bool {
        self.day.is_some() || self.month.is_some()
    }

    /// The time zone, if one is given.
    pub(crate) fn time_zone(&self) -> Option<&str> {
        self.time_zone.as_deref()
    }

    /// Today, unless a day or a month is given.
    pub(crate) fn or_today(self) -> Self {
        if self.is_bounded() { self } else { Self { day: Some(jiff::Timestamp::now().to_string()), ..self } }
    }

    /// The first moment, and the first one after it; none for all time. `venue_zone` applies unless a zone is given.
    pub(crate) fn bounds(&self, venue_zone: &str) -> Result<Option<(Timestamp, Timestamp)>, Failure> {
        let wrong = |option: &str, text: &str, example: &str| {
            Failure::usage(format!("--{option} {text}: a value such as {example} is needed"))
        };
        let name = self.time_zone.as_deref().unwrap_or(venue_zone);
        let zone = TimeZone::get(name).map_err(|_| wrong("time-zone", name, "Asia/Seoul"))?;
        match (&self.day, &self.month) {
            (Some(day), _) => day_bounds(day, &zone).ok_or_else(|| wrong("day", day, "2026-12-24")).map(Some),
            (None, Some(month)) => {
                month_bounds(month, &zone).ok_or_else(|| wrong("month", month, "2026-12")).map(Some)
            }
            (None, None) => Ok(None),
        }
    }
}

/// When a day begins. Where clocks change, days have 23 or 25 hours.
fn begin(day: Date, zone: &TimeZone) -> Option<Timestamp> {
    let seconds = day.to_zoned_datetime(zone.clone()).ok()?.timestamp().as_second();
    Some(Timestamp { seconds, nanos: 0 })
}

/// The date in `zone` at a time with an offset, such as 2026-12-24T11:35:38+09:00.
fn read_date_of_time(text: &str, zone: &TimeZone) -> Option<Date> {
    Some(zone.to_datetime(text.parse().ok()?).date())
}

fn day_bounds(text: &str, zone: &TimeZone) -> Option<(Timestamp, Timestamp)> {
    let day = read_date_of_time(text, zone).or_else(|| text.parse().ok())?;
    begin(day, zone).zip(begin(day.tomorrow().ok()?, zone))
}

fn month_bounds(text: &str, zone: &TimeZone) -> Option<(Timestamp, Timestamp)> {
    let first = read_date_of_time(text, zone).or_else(|| format!("{text}-01").parse().ok())?.first_of_month();
    begin(first, zone).zip(begin(first.checked_add(1.month()).ok()?, zone))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bounds(
        day: Option<&str>,
        month: Option<&str>,
        time_zone: &str,
    ) -> Result<Option<[String; 2]>, Failure> {
        let (day, month) = (day.map(str::to_owned), month.map(str::to_owned));
        let bounds =
            Period { day, month, time_zone: Some(time_zone.to_owned()) }.bounds("America/New_York")?;
        Ok(bounds.map(|(from, to)| [from, to].map(|time| time.to_string())))
    }

    #[test]
    fn days_and_months_begin_where_people_live() {
        let day = bounds(Some("2026-12-24"), None, "Asia/Seoul");
        assert_eq!(day, Ok(Some(["2026-12-23T15:00:00Z".into(), "2026-12-24T15:00:00Z".into()])));
        let month = bounds(None, Some("2026-12"), "America/Sao_Paulo");
        assert_eq!(month, Ok(Some(["2026-12-01T03:00:00Z".into(), "2027-01-01T03:00:00Z".into()])));
        assert_eq!(bounds(None, None, "UTC"), Ok(None));
    }

    #[test]
    fn a_time_with_an_offset_selects_the_day_or_month_that_contains_it() {
        for time in ["2027-01-01T00:30:00+09:00", "2026-12-31T15:30:00Z", "2026-12-31T10:30:00.5-05:00"] {
            let zone = "Asia/Seoul";
            assert_eq!(bounds(Some(time), None, zone), bounds(Some("2027-01-01"), None, zone), "{time}");
            assert_eq!(bounds(None, Some(time), zone), bounds(None, Some("2027-01"), zone), "{time}");
        }
    }

    /// The clocks go forward on 29 March. No hour is in two months, and none in no month.
    #[test]
    fn months_follow_one_another_when_the_clocks_change() {
        let day = bounds(Some("2026-03-29"), None, "Europe/Berlin");
        assert_eq!(day, Ok(Some(["2026-03-28T23:00:00Z".into(), "2026-03-29T22:00:00Z".into()])));
        let month = |month| bounds(None, Some(month), "Europe/Berlin").expect("a month").expect("a time");
        let (march, april) = (month("2026-03"), month("2026-04"));
        assert_eq!(march, ["2026-02-28T23:00:00Z", "2026-03-31T22:00:00Z"]);
        assert_eq!(march[1], april[0]);
    }

    #[test]
    fn what_is_no_time_is_refused() {
        for (day, month, time_zone) in [
            (Some("2026-02-30"), None, "Asia/Seoul"),
            (Some("24.12.2026"), None, "Asia/Seoul"),
            (None, Some("2026-13"), "Asia/Seoul"),
            (None, Some("2026-255"), "Asia/Seoul"),
            (None, Some("December"), "Asia/Seoul"),
            (Some("2026-12-24"), None, "Asia/Nowhere"),
        ] {
            assert!(
                matches!(bounds(day, month, time_zone), Err(Failure::Usage(_))),
                "{day:?} {month:?} {time_zone}"
            );
        }
    }
}
