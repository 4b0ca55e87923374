//! Cells and rows, independent of the file format.

use std::collections::BTreeSet;

use earlybird_text::names::is_invisible;
use jiff::civil::Date;

/// The longest text that is kept of a cell. Longer cells are an error only in a column that is read.
const CELL_BYTES_MAX: usize = 256;
/// Columns further to the right are not read.
pub(crate) const COLUMNS_MAX: usize = 1_024;
/// A message quotes so many characters of a row.
const QUOTED_CHARS_MAX: usize = 60;

/// The value of a cell.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Cell {
    #[default]
    Empty,
    /// Text without surrounding spaces.
    Text(String),
    /// The start of a text that is too long to be used.
    LongText(String),
    /// A value that an xlsx file stores as a number.
    Number {
        /// With a decimal point.
        plain: String,
        /// With the leading zeros and the text of its number format, or the cause why that is unknown.
        shown: Result<String, String>,
    },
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
                Self::LongText(text.chars().take(QUOTED_CHARS_MAX).collect())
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
            Self::Text(text) | Self::Number { shown: Ok(text), .. } => Ok(text),
            Self::LongText(_) => Err(format!("is longer than {CELL_BYTES_MAX} bytes")),
            Self::Date(date) => Err(format!("is stored as the date {date}; format the column as text")),
            Self::Unusable(cause) | Self::Number { shown: Err(cause), .. } => Err(cause.clone()),
        }
    }

    /// The text of the cell; empty if it has none.
    pub(crate) fn label(&self) -> &str {
        if let Self::Text(text) | Self::Number { shown: Ok(text), .. } = self { text } else { "" }
    }

    /// Stands for all values of a row beyond [`COLUMNS_MAX`], so that they are reported as a column that is not read.
    pub(crate) fn beyond_limit() -> Self {
        Self::Unusable(format!("is beyond column {COLUMNS_MAX}"))
    }
}

/// Reads the ways in which people tick a cell, or leave it unticked.
#[must_use]
pub fn parse_yes_or_no(text: &str) -> Option<bool> {
    match text.to_lowercase().as_str() {
        "yes" | "y" | "true" | "1" | "1.0" | "o" | "○" | "✓" | "✔" | "ja" | "wahr" | "예" | "네" | "참"
        | "oui" | "vrai" | "si" | "sí" | "sì" | "はい" => Some(true),
        "no" | "n" | "false" | "0" | "0.0" | "-" | "nein" | "falsch" | "아니오" | "아니요" | "거짓"
        | "non" | "faux" | "nee" | "いいえ" => Some(false),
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
#[derive(Clone, Debug, Default)]
pub(crate) struct RawRow {
    pub(crate) line: u64,
    pub(crate) cells: Vec<Cell>,
    /// The columns whose value a workbook shows struck through.
    pub(crate) struck_columns: BTreeSet<usize>,
}

impl RawRow {
    pub(crate) fn filled(&self) -> impl Iterator<Item = &Cell> {
        self.cells.iter().filter(|cell| **cell != Cell::Empty)
    }

    /// The number of cells that are not empty.
    pub(crate) fn width(&self) -> usize {
        self.filled().count()
    }

    /// The text in a column; empty if there is none.
    pub(crate) fn label_at(&self, position: Option<usize>) -> &str {
        position.and_then(|at| self.cells.get(at)).map_or("", Cell::label)
    }

    /// Names the row in a message, such as `line 9 "Total, 120"`.
    pub(crate) fn quote(&self) -> String {
        let texts =
            self.filled().map(|cell| if let Cell::LongText(start) = cell { start } else { cell.label() });
        let text = texts.filter(|text| !text.is_empty()).collect::<Vec<&str>>().join(", ");
        format!("line {} {:?}", self.line, text.chars().take(QUOTED_CHARS_MAX).collect::<String>())
    }
}

/// A row below the header.
#[derive(Debug)]
pub struct TableRow<const N: usize> {
    /// The line of a CSV file on which the row starts, or the row number in a sheet. Counted from 1.
    pub line: u64,
    /// One cell for each requested column, or the cause why the row does not fit the header.
    pub cells: Result<[Cell; N], String>,
    /// Whether the row has each cell, even an empty one. A table can lack a column, and a line of text can end early.
    pub is_mentioned: [bool; N],
}
