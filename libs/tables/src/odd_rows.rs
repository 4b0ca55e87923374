//! Finds the few rows of a list whose keys are unlike the others.

use std::collections::BTreeMap;

use crate::cell::RawRow;

/// A form is rare if at most this many rows have it, and this many times as many rows do not.
const RARE_ROWS_MAX: usize = 3;

#[must_use]
pub fn has_digit(text: &str) -> bool {
    text.contains(|sign: char| sign.is_ascii_digit())
}

/// The text with `x` for each letter and digit. Generated codes and ids share one pattern, such as `xxxx-xxxx`.
#[must_use]
pub fn value_pattern(text: &str) -> String {
    text.chars().map(|sign| if sign.is_alphanumeric() { 'x' } else { sign }).collect()
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum KeyClass {
    /// The row of a CSV file has fewer cells than the header.
    ShortRow,
    Address,
    Words,
    Letters,
    Digits,
    Mixed,
}

/// Counts the rows by the class and the length of their keys. Cells have a limited length, so the memory is bounded.
#[derive(Default)]
pub(crate) struct OddRows(BTreeMap<(KeyClass, usize), RowGroup>);

#[derive(Default)]
struct RowGroup {
    count: usize,
    /// The first rows, each as its line and its quotation.
    first: Vec<(u64, String)>,
}

impl OddRows {
    pub(crate) fn add(&mut self, row: &RawRow, key: &str, is_short: bool) {
        let class = match key {
            "" => return,
            _ if is_short => KeyClass::ShortRow,
            _ if key.contains('@') => KeyClass::Address,
            _ if key.contains(char::is_whitespace) => KeyClass::Words,
            _ if !has_digit(key) => KeyClass::Letters,
            _ if key.bytes().all(|byte| byte.is_ascii_digit()) => KeyClass::Digits,
            _ => KeyClass::Mixed,
        };
        let group = self.0.entry((class, key.chars().count())).or_default();
        group.count += 1;
        if group.first.len() < RARE_ROWS_MAX {
            group.first.push((row.line, row.quote()));
        }
    }

    /// The quotations of the odd rows, in the order of the file.
    pub(crate) fn list(&self) -> Vec<String> {
        let count = |includes: &dyn Fn(KeyClass, usize) -> bool| -> usize {
            self.0
                .iter()
                .filter(|((class, length), _)| includes(*class, *length))
                .map(|(_, group)| group.count)
                .sum()
        };
        let total = count(&|_, _| true);
        let is_rare = |rows: usize| rows <= RARE_ROWS_MAX && rows * RARE_ROWS_MAX <= total - rows;
        let Some((&(usual_class, usual_length), _)) = self.0.iter().max_by_key(|(_, group)| group.count)
        else {
            return Vec::new();
        };
        let has_fixed_length =
            usual_class >= KeyClass::Digits && is_rare(count(&|_, length| length != usual_length));
        let is_odd = |(class, length): (KeyClass, usize)| {
            // A random code may lack a digit by chance, but it has the length of the others.
            let has_odd_class = is_rare(count(&|other, _| other == class))
                && (class <= KeyClass::Words || count(&|_, other| other == length) <= RARE_ROWS_MAX);
            has_odd_class || (has_fixed_length && length.abs_diff(usual_length) > 1)
        };
        let mut rows: Vec<&(u64, String)> =
            self.0.iter().filter(|(form, _)| is_odd(**form)).flat_map(|(_, group)| &group.first).collect();
        rows.sort();
        rows.into_iter().map(|(_, quotation)| quotation.clone()).collect()
    }
}
