//! Reads the rows of an xlsx file. Cells are streamed, so the range that a sheet claims costs no memory.

use std::collections::HashMap;
use std::fmt::Display;
use std::io::{BufReader, Read, Seek};

use calamine::{DataRef, Reader as _, SheetType, SheetVisible, Style, Xlsx, XlsxCellReader};
use earlybird_text::names::find_name;
use jiff::civil::Date;

use crate::cell::{COLUMNS_MAX, Cell, RawRow};
use crate::error::TableError;
use crate::header::{Column, HEADER_ROWS_MAX, Header};

/// Shared strings and styles are the parts that are held in memory.
const SHARED_STRINGS_BYTES_MAX: u64 = 128 << 20;
const STYLES_BYTES_MAX: u64 = 8 << 20;
/// Parts are measured in pieces of this size. Excel's longest cell is much shorter.
const PIECE_BYTES: u64 = 1 << 20;

/// Calls `visit` for every row of the table's sheet that is not empty.
pub(crate) fn read_rows<const N: usize, E: From<TableError>>(
    mut file: impl Read + Seek,
    sheet: Option<&str>,
    bytes_max: u64,
    columns: &[Column<'_>; N],
    mut visit: impl FnMut(&Header<N>, RawRow) -> Result<(), E>,
) -> Result<Header<N>, E> {
    check_unpacked_size(&mut file, bytes_max)?;
    let mut workbook = Xlsx::new(BufReader::new(file)).map_err(unreadable)?;
    let (sheet, header) = find_header(&mut workbook, sheet, columns)?;
    // A cell that is merged downwards has its value in the first row only, and applies to all its rows.
    let merges = workbook.merge_cells_by_sheet_name(&sheet).map_err(unreadable)?;
    let last_lines: HashMap<(u64, usize), u64> = merges
        .into_iter()
        .map(|merge| ((u64::from(merge.start.0) + 1, merge.start.1 as usize), u64::from(merge.end.0) + 1))
        .collect();
    let mut merged: [(u64, Cell); N] = std::array::from_fn(|_| (0, Cell::Empty));
    let mut rows = SheetRows::open(&mut workbook, &sheet)?;
    while let Some(mut row) = rows.next_row()? {
        row.cells.resize(row.cells.len().max(header.cells.len()), Cell::Empty);
        for (position, (last_line, value)) in header.positions.iter().zip(&mut merged) {
            let Some(position) = *position else { continue };
            if let Some(last) = last_lines.get(&(row.line, position)) {
                (*last_line, *value) = (*last, row.cells[position].clone());
            } else if row.line <= *last_line {
                row.cells[position] = value.clone();
            }
        }
        visit(&header, row)?;
    }
    Ok(header)
}

fn unreadable(error: impl Display) -> TableError {
    TableError::Format(format!("the file is damaged or is not an xlsx workbook ({error})"))
}

/// Unpacks the file without keeping it, because the sizes that a zip file declares can be wrong.
fn check_unpacked_size(file: impl Read + Seek, bytes_max: u64) -> Result<(), TableError> {
    let too_large = |what: &str, limit: u64| {
        TableError::TooLarge(format!(
            "{what} unpacks to more than {} MiB; save the table as CSV",
            limit >> 20
        ))
    };
    let mut archive = zip::ZipArchive::new(BufReader::new(file)).map_err(unreadable)?;
    if archive.decompressed_size().is_some_and(|bytes| bytes > bytes_max.into()) {
        return Err(too_large("the workbook", bytes_max));
    }
    let names: Vec<String> =
        archive.file_names_raw().map(|name| String::from_utf8_lossy(name).to_lowercase()).collect();
    let (mut total_bytes, mut piece) = (0, Vec::new());
    for (index, name) in names.iter().enumerate() {
        let part_bytes_max = match name.rsplit(['/', '\\']).next() {
            Some("sharedstrings.xml") => SHARED_STRINGS_BYTES_MAX.min(bytes_max / 4),
            Some("styles.xml") => STYLES_BYTES_MAX,
            _ => bytes_max,
        };
        let (mut part, mut part_bytes) = (archive.by_index(index).map_err(unreadable)?, 0);
        loop {
            piece.clear();
            let read = (&mut part).take(PIECE_BYTES).read_to_end(&mut piece).map_err(unreadable)? as u64;
            (part_bytes, total_bytes) = (part_bytes + read, total_bytes + read);
            if total_bytes > bytes_max {
                return Err(too_large("the workbook", bytes_max));
            } else if part_bytes > part_bytes_max {
                return Err(too_large(&format!("the workbook's part {name:?}"), part_bytes_max));
            } else if read < PIECE_BYTES {
                break;
            } else if name.ends_with(".xml") && !piece.contains(&b'<') {
                return Err(too_large("one value of the workbook", PIECE_BYTES));
            }
        }
    }
    Ok(())
}

/// The sheet whose header names the most columns, preferring sheets with rows below the header.
fn find_header<const N: usize>(
    workbook: &mut Xlsx<impl Read + Seek>,
    wanted: Option<&str>,
    columns: &[Column<'_>; N],
) -> Result<(String, Header<N>), TableError> {
    let sheets = workbook.sheets_metadata().iter().filter(|sheet| sheet.typ == SheetType::WorkSheet);
    let sheets = sheets.filter(|sheet| wanted.is_some() || sheet.visible == SheetVisible::Visible);
    let mut names: Vec<String> = sheets.map(|sheet| sheet.name.clone()).collect();
    if let Some(wanted) = wanted {
        let index = find_name(&names, wanted).ok_or_else(|| {
            TableError::NoHeader(format!("no sheet is named {wanted:?}; the workbook has {names:?}"))
        })?;
        names = vec![names.swap_remove(index)];
    }
    let mut candidates = Vec::new();
    for name in names {
        let mut reader = SheetRows::open(workbook, &name)?;
        let rows = std::iter::from_fn(|| reader.next_row().transpose()).take(HEADER_ROWS_MAX);
        let rows = rows.collect::<Result<Vec<RawRow>, TableError>>()?;
        if let Some(header) = Header::find(&rows, columns) {
            let (is_complete, found) = header.score(columns);
            let has_rows = rows.last().is_some_and(|row| row.line > header.line);
            candidates.push(((is_complete, has_rows, found), name, header));
        }
    }
    let best = candidates.iter().map(|(score, ..)| *score).max().ok_or(TableError::Empty)?;
    candidates.retain(|(score, ..)| *score == best);
    if matches!(best, (true, true, _)) && candidates.len() > 1 {
        return Err(TableError::SeveralSheets(candidates.into_iter().map(|(_, name, _)| name).collect()));
    }
    let (_, name, header) = candidates.swap_remove(0);
    header.check(columns)?;
    Ok((name, header))
}

struct SheetRows<'a, R: Read + Seek> {
    cells: XlsxCellReader<'a, R>,
    /// The row that is being filled.
    current: Option<RawRow>,
}

impl<'a, R: Read + Seek> SheetRows<'a, R> {
    fn open(workbook: &'a mut Xlsx<R>, sheet: &str) -> Result<Self, TableError> {
        let cells = workbook.worksheet_cells_reader(sheet).map_err(unreadable)?;
        Ok(Self { cells, current: Some(RawRow { line: 0, cells: Vec::new() }) })
    }

    fn next_row(&mut self) -> Result<Option<RawRow>, TableError> {
        while let Some(row) = &mut self.current {
            let Some((cell, style)) = self.cells.next_cell_with_style_id().map_err(unreadable)? else {
                return Ok(self.current.take().filter(|row| !row.cells.is_empty()));
            };
            let (line, column) = (u64::from(cell.get_position().0) + 1, cell.get_position().1 as usize);
            let value = read_cell(cell.get_value(), self.cells.styles().get(style));
            if value == Cell::Empty || column >= COLUMNS_MAX {
                continue;
            }
            let finished =
                (line != row.line).then(|| std::mem::replace(row, RawRow { line, cells: Vec::new() }));
            row.cells.resize(row.cells.len().max(column + 1), Cell::Empty);
            row.cells[column] = value;
            if let Some(finished) = finished.filter(|row| !row.cells.is_empty()) {
                return Ok(Some(finished));
            }
        }
        Ok(None)
    }
}

fn read_cell(value: &DataRef<'_>, style: Option<&Style>) -> Cell {
    match value {
        DataRef::Empty => Cell::Empty,
        DataRef::SharedString(text) => Cell::from_text(text),
        DataRef::String(text) | DataRef::DurationIso(text) => Cell::from_text(text),
        DataRef::Bool(value) => Cell::Text(value.to_string().to_uppercase()),
        DataRef::Int(number) => Cell::Text(number.to_string()),
        DataRef::Float(number) if number.abs() >= 1e15 => Cell::Unusable(
            "is a number of more than 15 digits, which a spreadsheet rounds; format the column as text"
                .to_owned(),
        ),
        DataRef::Float(number) => {
            // A number format such as 00000 shows leading zeros, which belong to an id.
            let format =
                style.and_then(|style| style.number_format.as_ref()).map(|format| &format.format_code);
            let digits = format.filter(|code| code.bytes().all(|byte| byte == b'0')).map_or(0, String::len);
            Cell::from_text(&format!("{number:0digits$}", digits = digits.min(64)))
        }
        DataRef::DateTime(time) => {
            let (year, month, day, ..) = time.to_ymd_hms_milli();
            let date = Date::new(year as i16, month as i8, day as i8).ok();
            let date = date.filter(|_| time.is_datetime() && time.as_f64() >= 1.0);
            date.map_or_else(|| Cell::Unusable("is stored as a time that has no date".to_owned()), Cell::Date)
        }
        DataRef::DateTimeIso(text) => text
            .get(..10)
            .and_then(|date| date.parse().ok())
            .map_or_else(|| Cell::from_text(text), Cell::Date),
        DataRef::Error(error) => Cell::Unusable(format!("has the formula error {error}")),
    }
}
