//! Splits times and amounts into the parts that the templates of `[formats]` put together.

use earlybird_text::money::format_amount;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use minijinja::{Environment, Error, Value, context};

/// # Errors
/// The template is missing, or fails with these values.
pub fn fill_in(templates: &Environment<'_>, name: &str, values: Value) -> Result<String, Error> {
    templates.get_template(name)?.render(values)
}

/// In UTC if the time zone is empty or unknown. A time past the calendar's end is its last day.
#[must_use]
pub fn to_zoned_datetime(at_ms: u64, time_zone: &str) -> ZonedDateTime {
    let at = i64::try_from(at_ms).ok().and_then(|ms| Timestamp::from_millisecond(ms).ok());
    at.unwrap_or(Timestamp::MAX).to_zoned_datetime(TimeZone::get(time_zone).unwrap_or(TimeZone::UTC))
}

#[must_use]
pub fn split_time(at: &ZonedDateTime) -> Value {
    context! {
        year => at.year(),
        month => at.month(),
        day => at.day(),
        weekday => at.weekday().to_monday_one_offset(),
        hour => at.hour(),
        minute => format!("{:02}", at.minute()),
        zone => at.strftime("%Z").to_string(),
    }
}

/// The parts of an amount: `amount` as `1,234.00`, `short_amount` without decimals if it is whole, `currency` and `symbol`.
#[must_use]
pub fn split_money(minor: i64, currency: &str) -> Value {
    let amount = group_digits(format_amount(minor, currency));
    let whole = amount.split_once('.').filter(|(_, fraction)| fraction.bytes().all(|digit| digit == b'0'));
    let symbol = match currency {
        "KRW" => "₩",
        "USD" => "$",
        "EUR" => "€",
        "GBP" => "£",
        "JPY" => "¥",
        "IDR" => "Rp\u{a0}",
        "AUD" => "A$",
        "BRL" => "R$",
        "CAD" => "CA$",
        "CNY" => "CN¥",
        "HKD" => "HK$",
        "ILS" => "₪",
        "INR" => "₹",
        "MXN" => "MX$",
        "NZD" => "NZ$",
        "PHP" => "₱",
        "THB" => "฿",
        "TWD" => "NT$",
        "VND" => "₫",
        _ => &format!("{currency}\u{a0}"),
    };
    context! { short_amount => whole.map_or(&*amount, |(whole, _)| whole), amount => amount.as_str(), currency, symbol }
}

/// Turns `-1234.50` into `-1,234.50`.
#[must_use]
pub fn group_digits(mut amount: String) -> String {
    let mut end = amount.find('.').unwrap_or(amount.len());
    while end > 3 + usize::from(amount.starts_with('-')) {
        end -= 3;
        amount.insert(end, ',');
    }
    amount
}
