//! Recognises the rows that people add to a list: totals, notes and ruled lines.

use crate::cell::{Cell, RawRow};

#[rustfmt::skip]
const TOTAL_WORDS: &[&str] = &[
    "total", "totals", "subtotal", "sum", "count", "summe", "gesamt", "gesamtsumme", "zwischensumme", "insgesamt", "anzahl",
    "ergebnis", "gesamtergebnis", "totale", "totaal", "suma", "toplam", "합계", "총계", "소계", "총합계", "총", "계", "合計", "合计",
    "小計", "总计",
];
/// Words that may stand beside one of [`TOTAL_WORDS`] in the label of a total.
const LABEL_WORDS: &[&str] = &[
    "grand",
    "number",
    "of",
    "codes",
    "members",
    "seats",
    "places",
    "rows",
    "mitglieder",
    "plätze",
    "인원",
    "좌석",
];

/// How a text mentions a total.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TotalMention {
    None,
    /// As in "Stalls total", but also in "Total Fitness".
    AmongOtherWords,
    /// As in "Total seats: 120".
    Alone,
}

/// `required` has the positions of the required columns.
pub(crate) fn is_total(row: &RawRow, required: &[usize]) -> bool {
    let label_at = |position: &usize| row.label_at(Some(*position));
    // A subtotal may have the zone before its label. A list with one required column has ids there, and "sum" may be one.
    if required.len() > 1 && required.iter().any(|at| find_total(label_at(at)) == TotalMention::Alone) {
        return true;
    }
    let mut cells = row.filled();
    let mention = cells.next().map_or(TotalMention::None, |cell| find_total(cell.label()));
    let has_only_numbers = cells.all(|cell| !matches!(cell, Cell::Text(text) if !is_number(text)));
    let lacks_value = required.iter().any(|at| row.cells.get(*at).is_none_or(|cell| *cell == Cell::Empty));
    match mention {
        TotalMention::None => false,
        TotalMention::AmongOtherWords => has_only_numbers && lacks_value,
        TotalMention::Alone => has_only_numbers || lacks_value,
    }
}

fn find_total(text: &str) -> TotalMention {
    let text = text.to_lowercase();
    let words = || {
        text.split(|sign: char| sign.is_whitespace() || ":：()".contains(sign))
            .filter(|word| !word.is_empty())
    };
    if !words().any(|word| TOTAL_WORDS.contains(&word)) {
        TotalMention::None
    } else if words()
        .all(|word| TOTAL_WORDS.contains(&word) || LABEL_WORDS.contains(&word) || is_number(word))
    {
        TotalMention::Alone
    } else {
        TotalMention::AmongOtherWords
    }
}

/// Also with a unit, as in `120명` or `120 codes`.
fn is_number(text: &str) -> bool {
    let number = text.split(' ').next().unwrap_or_default().trim_end_matches(['명', '석', '개', '건']);
    !number.is_empty() && number.chars().all(|sign| sign.is_ascii_digit() || ".,'".contains(sign))
}

/// Whether the only value of a row is a phrase, such as "Exported on 5 May". A code such as "FAN 2027" is none.
pub(crate) fn is_note(row: &RawRow) -> bool {
    let (Some(Cell::Text(text) | Cell::LongText(text)), 1) = (row.filled().next(), row.width()) else {
        return false;
    };
    let words = text.split_whitespace().map(|word| word.trim_matches(|sign: char| !sign.is_alphanumeric()));
    let plain: Vec<&str> =
        words.filter(|word| !word.is_empty() && word.chars().all(char::is_alphabetic)).collect();
    let is_phrase = plain.len() > 1 || plain.iter().any(|word| !word.chars().all(char::is_uppercase));
    text.ends_with(':') || text.starts_with(['※', '`']) || (is_phrase && text.contains(char::is_whitespace))
}

/// Whether a row has only signs such as `-----`.
pub(crate) fn is_ruled_line(row: &RawRow) -> bool {
    row.filled().all(
        |cell| matches!(cell, Cell::Text(text) if text.chars().all(|sign| "-=_*+.:`…—– ".contains(sign))),
    )
}
