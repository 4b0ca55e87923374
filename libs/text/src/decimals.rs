//! Typed numbers with a decimal point or comma. `web/src/money.mjs` has the same rules, and
//! `tests/typed_numbers.tsv` checks both.

use unicode_normalization::UnicodeNormalization as _;

const GROUP_MARKS: [char; 5] = ['.', ',', ' ', '\'', '’'];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DecimalFault {
    Syntax,
    /// Its only mark may group thousands or begin decimals.
    Ambiguous,
    Decimals,
}

/// The digits of a number without a sign, multiplied by ten to the power of `decimals`.
pub(crate) fn scale_decimal(text: &str, decimals: usize) -> Result<String, DecimalFault> {
    let (whole, fraction) = match text.rfind(['.', ',']) {
        Some(at) if is_grouped(text) => match text.matches(['.', ',']).count() {
            1 if decimals >= 3 && text.contains('.') => (&text[..at], &text[at + 1..]),
            1 if decimals > 0 => return Err(DecimalFault::Ambiguous),
            _ => (text, ""),
        },
        Some(at) if !text[..at].contains(&text[at..=at]) => (&text[..at], &text[at + 1..]),
        _ => (text, ""),
    };
    if !(is_digits(whole) || is_grouped(whole)) || !is_digits(fraction) || whole.len() + fraction.len() == 0 {
        return Err(DecimalFault::Syntax);
    }
    if fraction.len() > decimals {
        return Err(DecimalFault::Decimals);
    }
    Ok(format!("{}{fraction:0<decimals$}", whole.replace(GROUP_MARKS, "")))
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether one kind of mark groups the thousands, also as in India: `1,00,000`.
fn is_grouped(text: &str) -> bool {
    GROUP_MARKS.iter().any(|mark| {
        let groups: Vec<&str> = text.split(*mark).collect();
        let [first, middle @ .., last] = &groups[..] else { return false };
        groups.iter().all(|group| is_digits(group))
            && (1..=3).contains(&first.len())
            && !first.starts_with('0')
            && middle.iter().all(|group| (2..=3).contains(&group.len()))
            && last.len() == 3
    })
}

/// A percentage up to 100, multiplied by ten to the power of `decimals`. It has no thousands, so `8,875` has one meaning.
#[must_use]
pub fn parse_percent(typed: &str, decimals: u32) -> Option<u32> {
    let text = String::from_iter(typed.nfkc()).replace(',', ".");
    let scaled = scale_decimal(text.trim().trim_end_matches('%').trim_end(), decimals as usize).ok()?;
    scaled.parse().ok().filter(|scaled| *scaled <= 100 * 10_u32.pow(decimals))
}

/// A tax rate of the API without its sign, such as `8.875`.
#[must_use]
pub fn format_tax_percent(basis_points: u32, tenths: u32) -> String {
    ((f64::from(basis_points) * 10.0 + f64::from(tenths)) / 1_000.0).to_string()
}
