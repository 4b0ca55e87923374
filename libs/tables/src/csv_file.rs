//! Reads the rows of a CSV file.

use std::io::{self, BufRead as _, BufReader, Read, Seek};

use encoding_rs::{Encoding, UTF_8};

use crate::cell::{COLUMNS_MAX, Cell, RawRow};
use crate::columns::TableQuery;
use crate::decode::{DecodedText, StreamEnd};
use crate::encoding::{find_stated_encoding, guess_encoding, require_one_encoding};
use crate::error::TableError;
use crate::header::{Header, read_first_rows};

/// Without this limit, one unclosed quote would load the rest of the file into memory.
const ROW_BYTES_MAX: usize = 1 << 20;

/// The header is searched in this many bytes, because the search is repeated for each separator.
const HEADER_SEARCH_BYTES_MAX: u64 = 2 << 20;

/// The note on a guessed encoding quotes this many cells.
const SAMPLES_MAX: usize = 3;

/// How a CSV file was read.
pub(crate) struct CsvReport<const N: usize> {
    pub(crate) header: Header<N>,
    pub(crate) separator: u8,
    /// Names a guessed code page, with samples by which the user can check the guess.
    pub(crate) encoding_note: Option<String>,
}

/// Calls `visit` for every row that is not empty.
pub(crate) fn read_rows<const N: usize, E: From<TableError>>(
    mut file: impl Read + Seek,
    query: &TableQuery<'_, N>,
    mut visit: impl FnMut(&Header<N>, RawRow) -> Result<(), E>,
) -> Result<CsvReport<N>, E> {
    let stated = find_stated_encoding(&mut file, query.options.encoding).map_err(TableError::from)?;
    let encoding = stated.map_or_else(|| guess_encoding(&mut file), Ok)?;
    let is_guessed = stated.is_none() && encoding != UTF_8;
    if is_guessed {
        file.rewind().map_err(TableError::from)?;
        require_one_encoding(&mut file, encoding)?;
    }
    let declared = declared_separator(&mut file, encoding).map_err(TableError::from)?;
    let (separator, header) = find_header(&mut file, encoding, declared, query)?;
    let mut rows = CsvRows::open(&mut file, encoding, separator, declared.is_some())?;
    let mut samples = Vec::new();
    while let Some(row) = rows.next_row()? {
        if is_guessed {
            add_samples(&row, &mut samples);
        }
        visit(&header, row)?;
    }
    let encoding_note = is_guessed.then(|| {
        let name = encoding.name();
        format!("the text is read as {name}, as in {samples:?}; if that is wrong, save the file as UTF-8")
    });
    Ok(CsvReport { header, separator, encoding_note })
}

/// Collects the first different texts that depend on the encoding.
fn add_samples(row: &RawRow, samples: &mut Vec<String>) {
    for text in row.cells.iter().filter_map(|cell| cell.text().ok()) {
        if samples.len() < SAMPLES_MAX && !text.is_ascii() && !samples.iter().any(|sample| sample == text) {
            samples.push(text.to_owned());
        }
    }
}

/// The separator is the declared one, or else the one under which a row names the most columns.
fn find_header<const N: usize>(
    file: &mut (impl Read + Seek),
    encoding: &'static Encoding,
    declared: Option<u8>,
    query: &TableQuery<'_, N>,
) -> Result<(u8, Header<N>), TableError> {
    let header_line = query.options.header_line;
    let (mut candidates, mut first_error) = (Vec::new(), None);
    for separator in declared.map_or_else(|| b",;\t|".to_vec(), |one| vec![one]) {
        let mut reader = CsvRows::open(&mut *file, encoding, separator, declared.is_some())?;
        if header_line.is_none() {
            reader.bytes_max = HEADER_SEARCH_BYTES_MAX;
        }
        let (rows, error) = read_first_rows(header_line, || reader.next_row());
        first_error = first_error.or(error);
        candidates.extend(Header::find(&rows, query).map(|header| (separator, header)));
    }
    // A title fits every separator. The one that splits the rows below it shows that it is a title.
    let best = candidates.into_iter().rev().max_by_key(|(_, header)| {
        let splits_rows = header.has_wide_rows && header_line.is_none();
        (header.is_complete, header.count_columns(), header.row.width(), splits_rows, header.row.cells.len())
    });
    match (best, first_error) {
        (Some((_, header)), Some(error)) if header.count_columns() == 0 => Err(error),
        (Some((separator, header)), _) => header.check(query).map(|()| (separator, header)),
        (None, error) => Err(error.unwrap_or_else(|| TableError::no_rows(header_line))),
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
    /// No row that starts after this many bytes is read.
    bytes_max: u64,
}

impl<R: Read + Seek> CsvRows<R> {
    fn open(
        mut file: R,
        encoding: &'static Encoding,
        separator: u8,
        is_declared: bool,
    ) -> Result<Self, TableError> {
        file.rewind()?;
        let mut builder = csv::ReaderBuilder::new();
        builder.has_headers(false).flexible(true).delimiter(separator);
        let reader = builder.from_reader(DecodedText::new(file, encoding));
        let mut rows = Self { reader, record: csv::ByteRecord::new(), encoding, bytes_max: u64::MAX };
        if is_declared {
            rows.next_row()?;
        }
        Ok(rows)
    }

    fn next_row(&mut self) -> Result<Option<RawRow>, TableError> {
        loop {
            if self.reader.position().byte() > self.bytes_max {
                let cause = format!(
                    "the first {} MiB have no header; --header-line names its line",
                    self.bytes_max >> 20
                );
                return Err(TableError::TooLarge(cause));
            }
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
                    let name = self.encoding.name();
                    return Err(TableError::Encoding(format!("line {line} is not valid {name}")));
                }
            }
            // A spreadsheet can add a million rows of separators.
            if self.record.as_slice().is_empty() {
                continue;
            }
            let mut cells: Vec<Cell> = self.record.iter().take(COLUMNS_MAX).map(read_cell).collect();
            if self.record.iter().skip(COLUMNS_MAX).any(|field| !field.is_empty()) {
                cells.push(Cell::beyond_limit());
            }
            if cells.iter().any(|cell| *cell != Cell::Empty) {
                return Ok(Some(RawRow { line: line - 1, cells, ..RawRow::default() }));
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
