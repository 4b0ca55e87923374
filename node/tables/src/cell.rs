//! Cells and rows, independent of the file format.

use earlybird_text::names::is_invisible;
use jiff::civil::Date;

/// The longest text that is kept of a cell. Longer cells are an error only in a column that is read.
const CELL_BYTES_MAX: usize = 256;
/// Columns further to the right are ignored.
pub(crate) const COLUMNS_MAX: usize = 1_024;

/// The value of a cell.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Cell {
    #[default]
    Empty,
    /// Text without surrounding spaces, or a number with a decimal point.
    Text(String),
    /// A value that an xlsx file stores as a date.
    Date(Date),
    /// A value that cannot be used, with the cause.
    Unusable(String),
}

impl Cell {
    pub(crate) fn from_text(text: &str) -> Self {
        // Fixed-width exports pad with NUL.
        match text.trim_matches(|c: char| c.is_whitespace() || c == '\0' || is_invisible(c)) {
            "" => Self::Empty,
            text if text.len() > CELL_BYTES_MAX => {
                Self::Unusable(format!("is longer than {CELL_BYTES_MAX} bytes"))
            }
            text if is_formula_error(text) => Self::Unusable(format!("has the formula error {text}")),
            text => Self::Text(text.to_owned()),
        }
    }

    /// The text of the cell; empty for an empty cell.
    ///
    /// # Errors
    /// The cell has no text. The cause reads as the rest of a sentence that starts with the column's name.
    pub fn text(&self) -> Result<&str, String> {
        match self {
            Self::Empty => Ok(""),
            Self::Text(text) => Ok(text),
            Self::Date(date) => Err(format!("is stored as the date {date}; format the column as text")),
            Self::Unusable(cause) => Err(cause.clone()),
        }
    }
}

/// Reads the ways in which people tick a cell, or leave it unticked.
#[must_use]
pub fn parse_yes_or_no(text: &str) -> Option<bool> {
    match text.to_lowercase().as_str() {
        "yes" | "y" | "true" | "1" | "1.0" | "o" | "○" | "✓" | "✔" | "ja" | "wahr" | "예" | "네" | "참" => {
            Some(true)
        }
        "no" | "n" | "false" | "0" | "0.0" | "-" | "nein" | "falsch" | "아니오" | "아니요" | "거짓" => {
            Some(false)
        }
        // "x" means yes in Europe, and no in Korea.
        _ => None,
    }
}

/// Whether a spreadsheet wrote this text in place of a formula's result, such as `#N/A` or `#REF!`.
fn is_formula_error(text: &str) -> bool {
    let Some(name) = text.strip_prefix('#') else { return false };
    let is_code = |code: &str| code.chars().all(|sign| sign.is_uppercase() || "/0".contains(sign));
    matches!(name, "N/A" | "NV" | "N/D") || name.strip_suffix(['!', '?']).is_some_and(is_code)
}

/// A row that is not empty, with all its cells.
pub(crate) struct RawRow {
    pub(crate) line: u64,
    pub(crate) cells: Vec<Cell>,
}

/// A row below the header.
#[derive(Debug)]
pub struct TableRow<const N: usize> {
    /// The line of a CSV file on which the row starts, or the row number in a sheet. Counted from 1.
    pub line: u64,
    /// One cell for each requested column, or the cause why the row does not fit the header.
    pub cells: Result<[Cell; N], String>,
}
