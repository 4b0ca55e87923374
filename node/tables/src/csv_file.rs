//! Reads the rows of a CSV file.

use std::io::{self, BufRead as _, BufReader, Read, Seek};

use encoding_rs::Encoding;

use crate::cell::{COLUMNS_MAX, Cell, RawRow};
use crate::code_page::{TextEncoding, detect_encoding};
use crate::decode::{DecodedText, StreamEnd};
use crate::error::TableError;
use crate::header::{Column, HEADER_ROWS_MAX, Header};

/// Without this limit, one unclosed quote would load the rest of the file into memory.
const ROW_BYTES_MAX: usize = 1 << 20;

/// Calls `visit` for every row that is not empty.
pub(crate) fn read_rows<const N: usize, E: From<TableError>>(
    mut file: impl Read + Seek,
    encoding: Option<TextEncoding>,
    columns: &[Column<'_>; N],
    mut visit: impl FnMut(&Header<N>, RawRow) -> Result<(), E>,
) -> Result<Header<N>, E> {
    let encoding = detect_encoding(&mut file, encoding)?;
    let (separator, header) = find_header(&mut file, encoding, columns)?;
    let mut rows = CsvRows::open(&mut file, encoding, separator)?;
    while let Some(row) = rows.next_row()? {
        visit(&header, row)?;
    }
    Ok(header)
}

/// The separator is the one under which a row names the most columns.
fn find_header<const N: usize>(
    file: &mut (impl Read + Seek),
    encoding: &'static Encoding,
    columns: &[Column<'_>; N],
) -> Result<(u8, Header<N>), TableError> {
    let separators = declared_separator(file, encoding)?.map_or_else(|| b",;\t|".to_vec(), |one| vec![one]);
    let (mut candidates, mut first_error) = (Vec::new(), None);
    for separator in separators {
        let (mut reader, mut rows) = (CsvRows::open(&mut *file, encoding, separator)?, Vec::new());
        while rows.len() < HEADER_ROWS_MAX {
            match reader.next_row() {
                Ok(Some(row)) => rows.push(row),
                Ok(None) => break,
                Err(error) => {
                    first_error.get_or_insert(error);
                    break;
                }
            }
        }
        candidates.extend(Header::find(&rows, columns).map(|header| (separator, header)));
    }
    let best =
        candidates.into_iter().rev().max_by_key(|(_, header)| (header.score(columns), header.cells.len()));
    match (best, first_error) {
        (Some((_, header)), Some(error)) if header.score(columns).1 == 0 => Err(error),
        (Some((separator, header)), _) => header.check(columns).map(|()| (separator, header)),
        (None, error) => Err(error.unwrap_or(TableError::Empty)),
    }
}

/// The separator that a first line such as `sep=;` declares for Excel.
fn declared_separator(file: &mut (impl Read + Seek), encoding: &'static Encoding) -> io::Result<Option<u8>> {
    file.rewind()?;
    let mut line = Vec::new();
    BufReader::new(DecodedText::new(file, encoding).take(16)).read_until(b'\n', &mut line)?;
    line.retain(|byte| *byte != b'"');
    Ok(match line.to_ascii_lowercase().as_slice() {
        [b's', b'e', b'p', b'=', separator, b'\n'] => Some(*separator),
        _ => None,
    })
}

struct CsvRows<R> {
    reader: csv::Reader<DecodedText<R>>,
    record: csv::ByteRecord,
    encoding: &'static Encoding,
}

impl<R: Read + Seek> CsvRows<R> {
    fn open(mut file: R, encoding: &'static Encoding, separator: u8) -> Result<Self, TableError> {
        file.rewind()?;
        let mut builder = csv::ReaderBuilder::new();
        builder.has_headers(false).flexible(true).delimiter(separator);
        let reader = builder.from_reader(DecodedText::new(file, encoding));
        Ok(Self { reader, record: csv::ByteRecord::new(), encoding })
    }

    fn next_row(&mut self) -> Result<Option<RawRow>, TableError> {
        loop {
            self.reader.get_mut().allowance_bytes = ROW_BYTES_MAX;
            let has_record = self.reader.read_byte_record(&mut self.record).map_err(io::Error::from)?;
            // The record's own position is before the empty lines that precede it, so count back from its end.
            let line_breaks = self.record.as_slice().iter().filter(|byte| **byte == b'\n').count() as u64;
            let line = self.reader.position().line() - line_breaks;
            match self.reader.get_ref().end {
                None => {}
                Some(StreamEnd::EndOfFile) if !has_record => return Ok(None),
                // Every line has a line end, so only an open quote makes a record reach the end of the file.
                Some(StreamEnd::EndOfFile) => {
                    return Err(TableError::at_line(line, "a double quote is not closed"));
                }
                Some(StreamEnd::Allowance) => {
                    return Err(TableError::at_line(
                        line,
                        "the row is longer than 1 MiB, or a double quote is not closed",
                    ));
                }
                Some(StreamEnd::Malformed { line }) => {
                    return Err(TableError::Encoding {
                        line,
                        cause: format!("is not valid {}", self.encoding.name()),
                    });
                }
            }
            let cells: Vec<Cell> = self.record.iter().take(COLUMNS_MAX).map(read_cell).collect();
            if cells.iter().any(|cell| *cell != Cell::Empty) {
                return Ok(Some(RawRow { line: line - 1, cells }));
            }
        }
    }
}

/// Removes the quotes that CSV does not: those after a space, and `="007"`, which keeps leading zeros in Excel.
fn read_cell(field: &[u8]) -> Cell {
    let text = String::from_utf8_lossy(field);
    let quoted =
        text.strip_prefix([' ', '=']).and_then(|rest| rest.trim().strip_prefix('"')?.strip_suffix('"'));
    match quoted {
        Some(inner) => Cell::from_text(&inner.replace("\"\"", "\"")),
        None => Cell::from_text(&text),
    }
}
