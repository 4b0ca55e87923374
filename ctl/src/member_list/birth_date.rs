//! Reads a birth date in its common spellings.

use clap::ValueEnum;
use earlybird_text::names::{Matching, comparison_key};
use jiff::civil::{Date, date};

#[rustfmt::skip]
const MONTHS: [&str; 12] = [
    "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november",
    "december",
];
#[rustfmt::skip]
const GERMAN_MONTHS: [&str; 12] = [
    "januar", "februar", "marz", "april", "mai", "juni", "juli", "august", "september", "oktober", "november", "dezember",
];
#[rustfmt::skip]
const WEEKDAYS: [&str; 14] = [
    "monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday",
    "월요일", "화요일", "수요일", "목요일", "금요일", "토요일", "일요일",
];
const FILLERS: [&str; 12] = ["st", "nd", "rd", "th", "of", "월", "일", "일생", "생", "月", "日", "the"];
/// The earliest year that a node accepts.
const YEAR_MIN: i16 = 1900;

/// How a file writes dates that do not start with a four-digit year.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum DateFormat {
    /// Day first: 03/04/1990 is 3 April
    Dmy,
    /// Month first: 03/04/1990 is 4 March
    Mdy,
    /// Year first: 040229 is 29 February 2004
    Ymd,
    /// Day numbers of a spreadsheet: 38046 is 29 February 2004
    Serial,
}

/// Why a text is not one date.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum DateError {
    Invalid(String),
    /// Names each reading with the flag that chooses it.
    Ambiguous(String),
}

/// Reads a date. A two-digit year is the latest such year in which the date is not after `today`.
pub(super) fn parse_birth_date(
    text: &str,
    format: Option<DateFormat>,
    today: Date,
) -> Result<Date, DateError> {
    let invalid = |cause: &str| DateError::Invalid(format!("{text:?} {cause}"));
    if let Ok(date) = Date::strptime("%Y-%m-%d", text)
        && date.year() >= YEAR_MIN
    {
        return Ok(date);
    }
    let key = comparison_key(text, Matching::Search);
    let key =
        without_time(&key).ok_or_else(|| invalid("is a time in a time zone, so its day is uncertain"))?;
    let readings = list_readings(key, today);
    let fits = |reading: &&(DateFormat, Date)| format.is_none_or(|format| format == reading.0);
    let is_certain =
        |date: Date| readings.iter().all(|(by, other)| *other == date && *by != DateFormat::Serial);
    let describe = || {
        let flags = readings.iter().map(|(by, date)| {
            format!("--date-format {} reads it as {date}", format!("{by:?}").to_lowercase())
        });
        flags.collect::<Vec<String>>().join(", ")
    };
    match (readings.iter().find(fits), readings.first()) {
        (_, None) => Err(invalid("is not a date; write it like 2004-02-29")),
        (Some((_, date)), _) if format.is_some() || is_certain(*date) => Ok(*date),
        (Some(_), _) => Err(DateError::Ambiguous(format!("{text:?} is ambiguous: {}", describe()))),
        // A leading four-digit year or a month's name needs no flag, so the flag does not apply to it.
        (None, Some((by, date)))
            if is_certain(*date)
                && (*by == DateFormat::Ymd && key.starts_with(&date.year().to_string())
                    || key.contains(char::is_alphabetic)) =>
        {
            Ok(*date)
        }
        (None, Some(_)) => Err(invalid(&format!("does not have the given date format: {}", describe()))),
    }
}

/// Whether it is empty, or the zeros that Outlook and MySQL write for no date.
pub(super) fn is_blank_date(text: &str) -> bool {
    text.is_empty()
        || text.contains(['/', '.', '-'])
            && text.starts_with('0')
            && text.chars().all(|sign| "0/.-: ".contains(sign))
}

/// Whether it has only a day and a month, such as `03/25`, `25.03.` or `--03-25`.
pub(super) fn lacks_year(text: &str) -> bool {
    let Some((first, second)) =
        text.trim_start_matches("--").trim_end_matches('.').split_once(['/', '.', '-'])
    else {
        return false;
    };
    let (Ok(first), Ok(second)) = (first.parse::<u8>(), second.parse::<u8>()) else { return false };
    (1..=12).contains(&first.min(second)) && first.max(second) <= 31
}

/// Drops a time of day. None for a time with a zone other than midnight: such an export has often shifted the day.
fn without_time(text: &str) -> Option<&str> {
    let Some(colon) = text.find(':') else { return Some(text) };
    let day = text[..colon].trim_end_matches(|c: char| c.is_ascii_digit());
    let time = &text[day.len()..];
    if time.contains(['z', '+', '-', 'u']) && !time.starts_with("00:00") {
        return None;
    }
    Some(day.trim_end_matches(['t', ' ']).trim_end_matches("오전").trim_end_matches("오후").trim_end())
}

/// Every date that the text can mean.
fn list_readings(text: &str, today: Date) -> Vec<(DateFormat, Date)> {
    let (mut parts, mut named_month, mut is_year_first) = (Vec::<&str>::new(), None, false);
    for word in split_words(text) {
        let abbreviates = |name: &&str| word.len() >= 3 && name.starts_with(word);
        let month = [MONTHS, GERMAN_MONTHS].iter().find_map(|names| names.iter().position(abbreviates));
        if word.starts_with(|c: char| c.is_ascii_digit()) {
            parts.push(word);
        } else if let (Some(index), None) = (month, named_month) {
            named_month = Some((parts.len(), index as i8 + 1));
            parts.push(word);
        } else if matches!(word, "년" | "年") {
            is_year_first = true;
        } else if !FILLERS.contains(&word) && !WEEKDAYS.iter().any(abbreviates) {
            return Vec::new();
        }
    }
    let mut readings = Vec::new();
    for (format, [year, month, day]) in
        [(DateFormat::Ymd, [0, 1, 2]), (DateFormat::Dmy, [2, 1, 0]), (DateFormat::Mdy, [2, 0, 1])]
    {
        let fields: [String; 3] = match parts.as_slice() {
            _ if is_year_first && year != 0 => continue,
            [first, second, third] => [first, second, third].map(|part| (*part).to_owned()),
            // A spreadsheet drops the leading zero of 040229.
            [digits] if named_month.is_none() && (5..=8).contains(&digits.len()) => {
                let digits = format!("{digits:0>width$}", width = digits.len().next_multiple_of(2));
                let first = if year == 0 { digits.len() - 4 } else { 2 };
                [&digits[..first], &digits[first..first + 2], &digits[first + 2..]].map(str::to_owned)
            }
            _ => continue,
        };
        let month = match named_month {
            Some((position, number)) => (position == month).then_some(number),
            None => fields[month].parse().ok(),
        };
        readings.extend(build_date(&fields[year], month, &fields[day], today).map(|date| (format, date)));
    }
    let is_number = text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    if let ([days] | [days, _], true) = (parts.as_slice(), is_number) {
        // Day numbers before March 1900 differ between spreadsheets.
        let days = days.parse::<i32>().ok().filter(|days| (61..100_000).contains(days));
        let serial = days.and_then(|days| date(1899, 12, 30).checked_add(jiff::Span::new().days(days)).ok());
        readings.extend(serial.filter(|date| *date <= today).map(|date| (DateFormat::Serial, date)));
    }
    readings
}

/// The runs of digits and the runs of letters.
fn split_words(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        text = text.trim_start_matches(|c: char| !c.is_alphanumeric());
        let is_digit = text.chars().next()?.is_ascii_digit();
        let end = text.find(|c: char| !c.is_alphanumeric() || c.is_ascii_digit() != is_digit);
        let word;
        (word, text) = text.split_at(end.unwrap_or(text.len()));
        Some(word)
    })
}

fn build_date(year: &str, month: Option<i8>, day: &str, today: Date) -> Option<Date> {
    let (number, month, day) = (year.parse::<i16>().ok()?, month?, day.parse::<i8>().ok()?);
    let year = match year.len() {
        4 => number,
        2 if (2000 + number, month, day) <= (today.year(), today.month(), today.day()) => 2000 + number,
        2 => 1900 + number,
        _ => return None,
    };
    Date::new(year, month, day).ok().filter(|_| year >= YEAR_MIN)
}

#[cfg(test)]
mod tests {
    use super::DateFormat::*;
    use super::*;

    fn parse(text: &str, format: Option<DateFormat>) -> Result<Date, DateError> {
        parse_birth_date(text, format, date(2026, 12, 1))
    }

    #[test]
    fn common_spellings_give_the_same_date() {
        let spellings = "1985-12-25|1985/12/25|1985. 12. 25.|19851225|851225|1985년 12월 25일|85년 12월 25일생|\
            25/12/1985|12/25/1985|25.12.85|25121985|25 Dec 1985|25-DEC-85|December 25th, 1985|Wed, 25 Dec 1985|\
            1985-12-25 00:00:00|1985-12-25T00:00:00Z|12/25/1985 12:00 AM|1985-12-25 오전 12:00:00|１９８５/１２/２５|\
            1985년 12월 25일 수요일|1985. 12. 25. (수)|25. Dezember 1985|25. Dez. 1985";
        for text in spellings.split('|') {
            assert_eq!(parse(text, None), Ok(date(1985, 12, 25)), "{text}");
        }
        assert_eq!(parse("04/04/1990", None), Ok(date(1990, 4, 4)));
    }

    #[test]
    fn ambiguous_date_needs_the_flag() {
        let cause = "\"03/04/1990\" is ambiguous: --date-format dmy reads it as 1990-04-03, --date-format mdy reads it as 1990-03-04";
        assert_eq!(parse("03/04/1990", None), Err(DateError::Ambiguous(cause.to_owned())));
        for (text, format, expected) in [
            ("03/04/1990", Dmy, date(1990, 4, 3)),
            ("3/4/90", Mdy, date(1990, 3, 4)),
            ("040229", Ymd, date(2004, 2, 29)),
            ("40229", Ymd, date(2004, 2, 29)),
            ("38046", Serial, date(2004, 2, 29)),
            ("38046.5", Serial, date(2004, 2, 29)),
            ("26-12-02", Ymd, date(1926, 12, 2)),
        ] {
            assert!(matches!(parse(text, None), Err(DateError::Ambiguous(_))), "{text}");
            assert_eq!(parse(text, Some(format)), Ok(expected), "{text}");
        }
    }

    #[test]
    fn flag_does_not_apply_to_dates_that_show_their_order() {
        for text in ["1990-03-04", "1990/3/4", "19900304", "4 March 1990"] {
            assert_eq!(parse(text, Some(Mdy)), Ok(date(1990, 3, 4)), "{text}");
        }
    }

    #[test]
    fn impossible_or_contradicting_date_is_invalid() {
        for (text, format) in [
            ("2003-02-29", None),
            ("0000-00-00", None),
            ("unknown", None),
            ("음력 1985-12-25", None),
            ("1985-12-24T15:00:00Z", None),
            ("25/12/1985", Some(Mdy)),
        ] {
            assert!(matches!(parse(text, format), Err(DateError::Invalid(_))), "{text}");
        }
    }
}
