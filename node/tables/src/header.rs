//! Finds the header row, and the requested columns in it.

use earlybird_text::names::{Matching, comparison_key};

use crate::cell::{Cell, RawRow};
use crate::error::TableError;

/// The header is searched among this many rows that are not empty.
pub(crate) const HEADER_ROWS_MAX: usize = 50;

/// A column to read.
#[derive(Clone, Copy, Debug)]
pub struct Column<'a> {
    /// The accepted headings. If a table has several of them, the earliest in this list is read. Letter case, spaces,
    /// punctuation and a remark in brackets are ignored.
    pub names: &'a [&'a str],
    pub is_required: bool,
}

/// The header row of a table.
#[derive(Clone, Debug)]
pub struct Header<const N: usize> {
    pub line: u64,
    /// The index of each requested column, if the table has it.
    pub positions: [Option<usize>; N],
    pub(crate) cells: Vec<Cell>,
}

impl<const N: usize> Header<N> {
    /// The row that names the most columns, preferring rows with all required ones. The first wins a tie.
    pub(crate) fn find(rows: &[RawRow], columns: &[Column<'_>; N]) -> Option<Self> {
        let names =
            columns.map(|column| column.names.iter().map(|name| heading_key(name)).collect::<Vec<_>>());
        let candidates = rows.iter().map(|row| {
            let keys = heading_keys(&row.cells);
            let positions = names
                .each_ref()
                .map(|names| names.iter().find_map(|name| keys.iter().position(|key| key == name)));
            Self { line: row.line, positions, cells: row.cells.clone() }
        });
        candidates.rev().max_by_key(|header| header.score(columns))
    }

    /// Whether all required columns are there, and the number of columns found.
    pub(crate) fn score(&self, columns: &[Column<'_>; N]) -> (bool, usize) {
        (self.missing(columns).is_none(), self.positions.iter().flatten().count())
    }

    fn missing<'a>(&self, columns: &[Column<'a>; N]) -> Option<Column<'a>> {
        let mut pairs = columns.iter().zip(self.positions);
        pairs.find(|(column, position)| column.is_required && position.is_none()).map(|(column, _)| *column)
    }

    /// Refuses a header that lacks a required column or has a requested one twice.
    pub(crate) fn check(&self, columns: &[Column<'_>; N]) -> Result<(), TableError> {
        if let Some(column) = self.missing(columns) {
            let found: Vec<&str> = self.cells.iter().filter_map(|cell| cell.text().ok()).take(12).collect();
            return Err(TableError::NoHeader(format!(
                "no header row has the column {:?}: line {} has {found:?}; accepted headings are {}",
                column.names.first().unwrap_or(&""),
                self.line,
                column.names.join(", ")
            )));
        }
        let keys = heading_keys(&self.cells);
        for position in self.positions.into_iter().flatten() {
            if keys[position + 1..].contains(&keys[position]) {
                let heading = self.cells[position].text().unwrap_or_default();
                return Err(TableError::at_line(self.line, format!("two columns are named {heading:?}")));
            }
        }
        Ok(())
    }

    /// The headings of the columns that are not read.
    pub fn ignored(&self) -> impl Iterator<Item = &str> {
        let unread =
            self.cells.iter().enumerate().filter(|(index, _)| !self.positions.contains(&Some(*index)));
        unread.filter_map(|(_, cell)| cell.text().ok()).filter(|heading| !heading.is_empty())
    }
}

fn heading_keys(cells: &[Cell]) -> Vec<String> {
    cells.iter().map(|cell| heading_key(cell.text().unwrap_or_default())).collect()
}

fn heading_key(heading: &str) -> String {
    let key = comparison_key(heading, Matching::Search);
    let before_remark = key.split(['(', '[']).find(|part| !part.is_empty()).unwrap_or_default();
    before_remark.chars().filter(|character| character.is_alphanumeric()).collect()
}
