//! Reads the requested columns of a table in either format.

use std::io::{Read, Seek};

use crate::cell::{RawRow, TableRow};
use crate::columns::{ListKind, TableQuery};
use crate::csv_file::CsvReport;
use crate::error::TableError;
use crate::header::Header;
use crate::options::ListOptions;
use crate::row_filter::RowFilter;
use crate::{csv_file, xlsx_file};

/// How a table was read.
#[derive(Clone, Debug)]
pub struct TableReport<const N: usize> {
    /// Whether the table has each requested column.
    pub has_columns: [bool; N],
    /// Lines for the user that name the sheets, columns and rows that were not read, and the rows that are unlike the others.
    pub notes: Vec<String>,
    /// Whether totals or notes were left out, which [`ListOptions::reads_all_rows`] would read.
    pub has_summary_rows: bool,
    /// Whether a code page was guessed, which [`ListOptions::encoding`] would override. A note names it.
    pub has_guessed_encoding: bool,
    /// The id of each row that was taken for a total, a note or a heading, up to [`crate::SKIPPED_KEYS_MAX`].
    pub skipped_keys: Vec<String>,
    pub(crate) header_line: u64,
    pub(crate) first_note_line: Option<u64>,
    /// A comma if semicolons separate the cells, as spreadsheets save them. Otherwise a point.
    pub(crate) decimal_mark: char,
}

/// Calls `visit` for each row of data. The format is detected from the content.
///
/// # Errors
/// The file is not a table with the required columns, its header is in doubt, or `visit` failed.
pub fn read_table<const N: usize, E: From<TableError>>(
    file: impl Read + Seek,
    kind: &ListKind<N>,
    options: &ListOptions,
    visit: impl FnMut(TableRow<N>) -> Result<(), E>,
) -> Result<TableReport<N>, E> {
    read_rows(file, &TableQuery::new(kind, options, true)?, visit)
}

/// As [`read_table`], for a list without a header. A row with several values is wrong, because no heading tells which is meant.
///
/// # Errors
/// The file is not text or xlsx, has no rows, or `visit` failed.
pub fn read_list<E: From<TableError>>(
    file: impl Read + Seek,
    kind: &ListKind<1>,
    options: &ListOptions,
    visit: impl FnMut(TableRow<1>) -> Result<(), E>,
) -> Result<TableReport<1>, E> {
    read_rows(file, &TableQuery::new(kind, options, false)?, visit)
}

fn read_rows<const N: usize, E: From<TableError>>(
    mut file: impl Read + Seek,
    query: &TableQuery<'_, N>,
    mut visit: impl FnMut(TableRow<N>) -> Result<(), E>,
) -> Result<TableReport<N>, E> {
    let is_xlsx = is_xlsx(&mut file, query.kind.bytes_max)?;
    let mut filter = RowFilter::new(query, !is_xlsx);
    let visit_raw = |header: &Header<N>, row: RawRow| filter.take(header, row)?.map_or(Ok(()), &mut visit);
    let (header, file_notes, decimal_mark) = if is_xlsx {
        let (header, notes) = xlsx_file::read_rows(file, query, visit_raw)?;
        (header, notes, '.')
    } else {
        let CsvReport { header, separator, encoding_note } = csv_file::read_rows(file, query, visit_raw)?;
        (header, Vec::from_iter(encoding_note), if separator == b';' { ',' } else { '.' })
    };
    Ok(TableReport {
        has_columns: header.positions.map(|position| position.is_some()),
        has_summary_rows: filter.has_summary_rows,
        has_guessed_encoding: !is_xlsx && !file_notes.is_empty(),
        skipped_keys: std::mem::take(&mut filter.skipped_keys),
        header_line: header.row.line,
        first_note_line: filter.first_note_line,
        decimal_mark,
        notes: [file_notes, filter.into_notes(&header)].concat(),
    })
}

/// Tells xlsx from text, and refuses other formats and oversized files.
fn is_xlsx(file: &mut (impl Read + Seek), bytes_max: u64) -> Result<bool, TableError> {
    if file.seek(std::io::SeekFrom::End(0))? > bytes_max {
        return Err(TableError::TooLarge(format!("the file is larger than {} MiB", bytes_max >> 20)));
    }
    file.rewind()?;
    let mut start = Vec::new();
    file.take(4).read_to_end(&mut start)?;
    file.rewind()?;
    let other = match start.as_slice() {
        b"PK\x03\x04" => return Ok(true),
        b"\xd0\xcf\x11\xe0" => "an xls file or a workbook with a password",
        b"%PDF" => "a PDF",
        [0x1f, 0x8b, ..] => "compressed with gzip",
        _ => return Ok(false),
    };
    Err(TableError::Format(format!("the file is {other}")))
}
