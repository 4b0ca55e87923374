//! Reads the requested columns of a table in either format.

use std::io::{Read, Seek};

use crate::cell::{Cell, RawRow, TableRow};
use crate::code_page::TextEncoding;
use crate::error::TableError;
use crate::header::{Column, Header};
use crate::{csv_file, xlsx_file};

/// Settings that cannot always be detected from the file, and its size limit.
#[derive(Clone, Copy, Debug)]
pub struct TableOptions<'a> {
    /// The encoding of a CSV file without a byte order mark; none to detect it.
    pub encoding: Option<TextEncoding>,
    /// The sheet of an xlsx file; none for the visible sheet that has the columns.
    pub sheet: Option<&'a str>,
    /// The limit on the size of the file, and of an xlsx file after unpacking.
    pub bytes_max: u64,
}

/// Calls `visit` for each row below the header. The format is detected from the content.
///
/// # Errors
/// The file is not a table with the required columns, or `visit` failed.
pub fn read_table<const N: usize, E: From<TableError>>(
    mut file: impl Read + Seek,
    options: TableOptions<'_>,
    columns: &[Column<'_>; N],
    mut visit: impl FnMut(TableRow<N>) -> Result<(), E>,
) -> Result<Header<N>, E> {
    let is_xlsx = is_xlsx(&mut file, options.bytes_max)?;
    let visit_raw = |header: &Header<N>, row: RawRow| {
        // Joined exports repeat the header, and a table copied from a chat ends with a code fence.
        let is_fence = matches!(row.cells.as_slice(), [Cell::Text(text)] if text == "```");
        if row.line <= header.line || row.cells == header.cells || is_fence {
            return Ok(());
        }
        let width = header.cells.len();
        let cells = if !is_xlsx && row.cells.iter().skip(width).any(|cell| *cell != Cell::Empty) {
            Err(format!(
                "{} cells, but the header has {width}; put a value that contains the separator in double quotes",
                row.cells.len()
            ))
        } else {
            Ok(header
                .positions
                .map(|position| position.and_then(|at| row.cells.get(at).cloned()).unwrap_or_default()))
        };
        visit(TableRow { line: row.line, cells })
    };
    if is_xlsx {
        xlsx_file::read_rows(file, options.sheet, options.bytes_max, columns, visit_raw)
    } else {
        csv_file::read_rows(file, options.encoding, columns, visit_raw)
    }
}

/// Tells xlsx from text, and refuses other formats and oversized files.
pub(crate) fn is_xlsx(file: &mut (impl Read + Seek), bytes_max: u64) -> Result<bool, TableError> {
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
