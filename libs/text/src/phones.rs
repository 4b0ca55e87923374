//! Compares phone numbers that are written with or without their country code.

use phonenumber::metadata::DATABASE;

/// A number can have a country code without a `+`, so only its end is compared.
const DIGITS_COMPARED: usize = 9;
/// Fewer digits are a part of a number, in which leading zeros count.
const WHOLE_DIGITS_MIN: usize = 6;

#[must_use]
pub fn keep_digits(text: &str) -> String {
    text.chars().filter(char::is_ascii_digit).collect()
}

/// The trunk prefix of an international number's country, and the digits after the country code.
fn split_international(phone: &str) -> Option<(&'static str, String)> {
    let digits = keep_digits(phone);
    let digits = if phone.trim_start_matches(['(', ' ']).starts_with('+') {
        &digits
    } else {
        digits.strip_prefix("00")?
    };
    (1..=3).find_map(|length| {
        let (code, rest) = digits.split_at_checked(length).filter(|(code, _)| !code.starts_with('0'))?;
        let country = *DATABASE.by_code(&code.parse::<u16>().ok()?)?.first()?;
        Some((country.national_prefix().unwrap_or_default(), rest.to_owned()))
    })
}

/// The digits that are dialled within the country, if the number has a country code: `025550123` for `+82 2 555 0123`.
#[must_use]
pub fn find_national_digits(phone: &str) -> Option<String> {
    let (trunk, rest) = split_international(phone)?;
    Some(if rest.starts_with('0') { rest } else { format!("{trunk}{rest}") })
}

/// The last digits, which the national and the international form of a number share.
#[must_use]
pub fn phone_key(phone: &str) -> String {
    let (digits, national) = (keep_digits(phone), split_international(phone).map(|(_, rest)| rest));
    let significant = national.as_ref().unwrap_or(&digits).trim_start_matches('0');
    let compared = if significant.len() >= WHOLE_DIGITS_MIN { significant } else { &digits };
    compared[compared.len().saturating_sub(DIGITS_COMPARED)..].to_owned()
}
