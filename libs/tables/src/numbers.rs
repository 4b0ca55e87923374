//! Reads decimal numbers with a point or a comma.

use earlybird_text::names::{Matching, comparison_key};

/// The decimal mark that a number proves. `1,250` and `1.250` prove none: the mark may group thousands.
fn proven_mark(text: &str) -> Option<char> {
    let (whole, fraction) = text.rsplit_once(['.', ','])?;
    let (mark, other) = if text[whole.len()..].starts_with('.') { ('.', ',') } else { (',', '.') };
    let digits = whole.trim_start_matches(['-', '−', '+']);
    let may_group = fraction.len() == 3 && (1..=3).contains(&digits.len()) && !digits.starts_with('0');
    if whole.contains(mark) { Some(other) } else { (!may_group).then_some(mark) }
}

/// The decimal mark of a table, if its numbers prove exactly one.
pub(crate) fn common_mark<'a>(numbers: impl Iterator<Item = &'a str>) -> Option<char> {
    let mut marks = numbers.filter_map(proven_mark);
    marks.next().filter(|first| marks.all(|mark| mark == *first))
}

/// Reads a finite number. `common_mark` settles a number that proves no mark; without it, a point is a decimal point.
pub(crate) fn parse_number(text: &str, common_mark: Option<char>) -> Result<f64, String> {
    let mark = match proven_mark(text).or(common_mark) {
        Some(mark) => mark,
        None if text.contains(',') => {
            let (grouped, decimal) = (text.replace(',', ""), text.replace(',', "."));
            return Err(format!("{text:?} is ambiguous; write {grouped} or {decimal}"));
        }
        None => '.',
    };
    let (whole, fraction) = text.split_once(mark).unwrap_or((text, ""));
    let groups: Vec<&str> = whole.split(['.', ',', ' ', '\'', '’', '\u{a0}', '\u{202f}']).collect();
    let point = if fraction.is_empty() { "" } else { "." };
    let number = format!("{}{point}{fraction}", groups.concat()).replace('−', "-").parse::<f64>().ok();
    let is_grouped_well = groups.iter().skip(1).all(|group| group.len() == 3);
    number
        .filter(|number| number.is_finite() && is_grouped_well)
        .ok_or_else(|| format!("{text:?} is not a number"))
}

/// Reads a number of people, such as `1500`, `1,500`, `1.500`, `1500.0` or `1500명`. `decimal_mark` is the one that the file is
/// expected to use.
///
/// A mark before three digits groups thousands, unless the number is as likely a fraction: `1.125` with the decimal mark, or
/// `125.125`, which is more than any area holds. Spreadsheets write no zero at the end of a fraction, so `1.500` is 1500.
#[must_use]
pub fn parse_count(text: &str, decimal_mark: char) -> Option<u32> {
    let text = comparison_key(text, Matching::Search);
    let text = text.trim_end_matches(['명', '석']).trim();
    if let (None, Some((whole, _))) = (proven_mark(text), text.split_once(['.', ',']))
        && !text.ends_with('0')
        && (text.contains(decimal_mark) || whole.len() == 3)
    {
        return None;
    }
    let number = parse_number(text, Some(if text.contains(',') { '.' } else { ',' })).ok()?;
    to_count(number)
}

/// A number that is too large is left to the caller's limit.
pub(crate) fn to_count(number: f64) -> Option<u32> {
    (number >= 0.0 && number.fract() == 0.0).then_some(number as u32)
}
