//! Decides for each row whether it is data, and accounts for the rows and columns that are not read.

use std::collections::BTreeSet;

use crate::cell::{Cell, RawRow, TableRow};
use crate::columns::{TableQuery, heading_keys};
use crate::error::TableError;
use crate::header::Header;
use crate::notes::Notes;
use crate::odd_rows::{OddRows, has_digit};
use crate::summary_rows::{is_note, is_ruled_line, is_total};

/// The most ids of skipped rows that a report has.
pub const SKIPPED_KEYS_MAX: usize = 10_000;

pub(crate) struct RowFilter<'a, const N: usize> {
    query: &'a TableQuery<'a, N>,
    is_csv: bool,
    notes: Notes,
    odd_rows: OddRows,
    /// The columns that have a value, but no heading.
    unnamed_columns: BTreeSet<usize>,
    /// The known ids that no row has had yet. A total below the row of a member `sum` is still a total.
    awaited_keys: BTreeSet<String>,
    pub(crate) first_note_line: Option<u64>,
    pub(crate) has_summary_rows: bool,
    pub(crate) skipped_keys: Vec<String>,
}

impl<'a, const N: usize> RowFilter<'a, N> {
    pub(crate) fn new(query: &'a TableQuery<'a, N>, is_csv: bool) -> Self {
        Self {
            query,
            is_csv,
            notes: Notes::default(),
            odd_rows: OddRows::default(),
            unnamed_columns: BTreeSet::new(),
            awaited_keys: query.options.known_keys.clone(),
            first_note_line: None,
            has_summary_rows: false,
            skipped_keys: Vec::new(),
        }
    }

    /// The requested cells of a row; none if the row is not data.
    pub(crate) fn take(
        &mut self,
        header: &Header<N>,
        mut row: RawRow,
    ) -> Result<Option<TableRow<N>>, TableError> {
        if !self.query.has_header {
            row.cells.retain(|cell| *cell != Cell::Empty);
        }
        if row.line == header.row.line {
            return Ok(None);
        }
        let key = row.label_at(header.positions[self.query.kind.key]);
        if let Some(description) = self.find_reason_to_skip(header, &row, key)? {
            self.notes.add(description, || row.quote());
            let may_be_data = row.line > header.row.line && row.cells != header.row.cells && !key.is_empty();
            if may_be_data && self.skipped_keys.len() < SKIPPED_KEYS_MAX {
                self.skipped_keys.push(key.to_owned());
            }
            return Ok(None);
        }
        // Without a header, the empty cells are gone, so the one value may have had any column.
        let is_read = |at: &usize| !self.query.has_header || header.positions.contains(&Some(*at));
        let is_struck = row.struck_columns.iter().any(is_read);
        let (line, count, width) = (row.line, row.cells.len(), header.row.cells.len());
        let cells = if is_struck && !self.query.options.reads_all_rows {
            Err("a value is struck through; delete it, or remove the line through it".to_owned())
        } else if !self.query.has_header && count > 1 {
            Err(format!("{count} values, but a list without a header has one in each row"))
        } else if self.query.has_header
            && self.is_csv
            && row.cells.iter().skip(width).any(|cell| *cell != Cell::Empty)
        {
            Err(format!(
                "{count} cells, but the header has {width}; put a value that contains the separator in double quotes"
            ))
        } else {
            let is_unnamed = |at: &usize| {
                row.cells[*at] != Cell::Empty
                    && header.row.cells.get(*at).is_none_or(|cell| *cell == Cell::Empty)
            };
            self.unnamed_columns.extend((0..count).filter(is_unnamed));
            self.odd_rows.add(&row, key, self.is_csv && count < width);
            Ok(header
                .positions
                .map(|position| position.and_then(|at| row.cells.get(at).cloned()).unwrap_or_default()))
        };
        let is_mentioned = header.positions.map(|position| position.is_some_and(|at| at < count));
        Ok(Some(TableRow { line, cells, is_mentioned }))
    }

    fn find_reason_to_skip(
        &mut self,
        header: &Header<N>,
        row: &RawRow,
        key: &str,
    ) -> Result<Option<&'static str>, TableError> {
        if row.line < header.row.line {
            return Ok(Some("lines above the header, which are not read"));
        }
        let is_known = row.cells != header.row.cells && self.awaited_keys.remove(key);
        if is_known {
            self.notes.add("lines that are read because their id is already stored", || row.quote());
        }
        let is_data = self.query.options.reads_all_rows || is_known;
        if row.cells == header.row.cells || (!is_data && self.repeats_header(header, row)?) {
            return Ok(Some("lines that repeat the header, and are not read"));
        }
        if is_data {
            return Ok(None);
        }
        let columns = self.query.kind.columns.iter().zip(header.positions);
        let required: Vec<usize> =
            columns.filter_map(|(column, at)| at.filter(|_| column.is_required)).collect();
        if !is_ruled_line(row) && !is_total(row, &required) {
            // In a list with one required column, a row without that value is the caller's to report.
            let lacks_key =
                matches!(required[..], [at] if row.cells.get(at).is_none_or(|cell| *cell == Cell::Empty));
            if header.has_spaced_keys || lacks_key || !is_note(row) {
                return Ok(None);
            }
            self.first_note_line.get_or_insert(row.line);
        }
        self.has_summary_rows = true;
        Ok(Some("lines that look like totals or notes, and are not read"))
    }

    /// Joined exports repeat the header, perhaps in other words. One with other columns is an error, because the rows below it
    /// would be read from the wrong columns.
    fn repeats_header(&self, header: &Header<N>, row: &RawRow) -> Result<bool, TableError> {
        if !self.query.has_header || header.positions.iter().any(|at| has_digit(row.label_at(*at))) {
            return Ok(false);
        }
        let positions = self.query.locate(&row.cells);
        if positions != header.positions && self.query.find_missing(&positions).is_none() {
            let (known, keys) = (heading_keys(&header.row.cells), heading_keys(&row.cells));
            let is_heading = |at: &usize| {
                positions.contains(&Some(*at)) || (!keys[*at].is_empty() && known.contains(&keys[*at]))
            };
            if (0..keys.len()).filter(is_heading).count() > 1 {
                let cause = format!(
                    "another table starts here, with other columns than line {}; put it into a file of its own",
                    header.row.line
                );
                return Err(TableError::at_line(row.line, cause));
            }
        }
        Ok(positions == header.positions)
    }

    /// The notes on the columns, and then those on the rows.
    pub(crate) fn into_notes(mut self, header: &Header<N>) -> Vec<String> {
        let mut columns = Notes::default();
        let named = (0..header.row.cells.len()).filter(|at| header.row.cells[*at] != Cell::Empty);
        self.unnamed_columns.extend(named);
        for position in self.unnamed_columns.into_iter().filter(|at| !header.positions.contains(&Some(*at))) {
            columns.add("columns that are not read", || match header.row.label_at(Some(position)) {
                "" => format!("column {}", name_column(position)),
                heading => format!("{heading:?}"),
            });
        }
        for quotation in self.odd_rows.list() {
            self.notes.add("lines that are unlike the others, but are read", || quotation);
        }
        [columns.into_lines(), self.notes.into_lines()].concat()
    }
}

/// The letters by which a spreadsheet names a column.
fn name_column(position: usize) -> String {
    let before = if position < 26 { String::new() } else { name_column(position / 26 - 1) };
    format!("{before}{}", char::from(b'A' + (position % 26) as u8))
}
