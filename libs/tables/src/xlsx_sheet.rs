//! Reads the rows of one sheet. Cells are streamed, so the range that a sheet claims costs no memory.

use std::collections::HashSet;
use std::fmt::Display;
use std::io::{Read, Seek};

use calamine::{DataRef, Style, Xlsx, XlsxCellReader};
use jiff::civil::Date;

use crate::cell::{COLUMNS_MAX, Cell, RawRow};
use crate::error::TableError;
use crate::number_format::{show_number, show_text};

/// Formulas without a saved result that are kept in memory. A sheet with more is refused.
const UNSAVED_FORMULAS_MAX: usize = 1_000_000;
const SAVE_REMEDY: &str = "open the workbook in a spreadsheet and save it";

pub(crate) fn unreadable(error: impl Display) -> TableError {
    TableError::Format(format!("the file is damaged or is not an xlsx workbook ({error})"))
}

pub(crate) struct SheetRows<'a, R: Read + Seek> {
    cells: XlsxCellReader<'a, R>,
    /// The row and column of each formula without a saved result. Programs that write workbooks do not calculate them.
    unsaved_formulas: HashSet<(u32, u32)>,
    /// The row that is being filled.
    current: Option<RawRow>,
}

impl<'a, R: Read + Seek> SheetRows<'a, R> {
    /// `checks_formulas` costs a further pass over the sheet.
    pub(crate) fn open(
        workbook: &'a mut Xlsx<R>,
        sheet: &str,
        checks_formulas: bool,
    ) -> Result<Self, TableError> {
        let unsaved_formulas =
            if checks_formulas { find_unsaved_formulas(workbook, sheet)? } else { HashSet::new() };
        let cells = workbook.worksheet_cells_reader(sheet).map_err(unreadable)?;
        Ok(Self { cells, unsaved_formulas, current: Some(RawRow::default()) })
    }

    pub(crate) fn next_row(&mut self) -> Result<Option<RawRow>, TableError> {
        while let Some(row) = &mut self.current {
            let Some((cell, style)) = self.cells.next_cell_with_style_id().map_err(unreadable)? else {
                return Ok(self.current.take().filter(|row| !row.cells.is_empty()));
            };
            let (line, column) = (u64::from(cell.get_position().0) + 1, cell.get_position().1 as usize);
            let style = self.cells.styles().get(style);
            let mut value = read_cell(cell.get_value(), style);
            if self.unsaved_formulas.contains(&cell.get_position()) {
                value = Cell::Unusable(format!("is a formula without a saved result; {SAVE_REMEDY}"));
            }
            if value == Cell::Empty {
                continue;
            }
            let (column, value) =
                if column < COLUMNS_MAX { (column, value) } else { (COLUMNS_MAX, Cell::beyond_limit()) };
            let finished =
                (line != row.line).then(|| std::mem::replace(row, RawRow { line, ..RawRow::default() }));
            row.cells.resize(row.cells.len().max(column + 1), Cell::Empty);
            row.cells[column] = value;
            if style.and_then(|style| style.font.as_ref()).is_some_and(|font| font.strikethrough) {
                row.struck_columns.insert(column);
            }
            if let Some(finished) = finished.filter(|row| !row.cells.is_empty()) {
                return Ok(Some(finished));
            }
        }
        Ok(None)
    }
}

fn find_unsaved_formulas(
    workbook: &mut Xlsx<impl Read + Seek>,
    sheet: &str,
) -> Result<HashSet<(u32, u32)>, TableError> {
    let (mut cells, mut positions) =
        (workbook.worksheet_cells_reader(sheet).map_err(unreadable)?, HashSet::new());
    while let Some(cell) = cells.next_cell_with_formula_metadata().map_err(unreadable)? {
        if cell.formula.is_some() && cell.value == DataRef::Empty {
            positions.insert(cell.pos);
        }
        if positions.len() > UNSAVED_FORMULAS_MAX {
            return Err(TableError::TooLarge(format!(
                "the formulas of the sheet {sheet:?} have no saved results; {SAVE_REMEDY}"
            )));
        }
    }
    Ok(positions)
}

fn read_cell(value: &DataRef<'_>, style: Option<&Style>) -> Cell {
    let format =
        style.and_then(|style| style.number_format.as_ref()).map_or("General", |format| &format.format_code);
    let read_text = |text: &str| Cell::from_text(show_text(text, format).as_deref().unwrap_or(text));
    let read_number = |plain: String| {
        let shown = show_number(&plain, format).map(|shown| shown.trim().to_owned());
        let shown = shown.ok_or_else(|| {
            format!("is the number {plain} with the format {format:?}; format the column as text")
        });
        Cell::Number { plain, shown }
    };
    match value {
        DataRef::Empty => Cell::Empty,
        DataRef::SharedString(text) => read_text(text),
        DataRef::String(text) | DataRef::DurationIso(text) => read_text(text),
        DataRef::Bool(value) => Cell::Text(value.to_string().to_uppercase()),
        DataRef::Int(number) => read_number(number.to_string()),
        DataRef::Float(number) if number.abs() >= 1e15 => Cell::Unusable(
            "is a number of more than 15 digits, which a spreadsheet rounds; format the column as text"
                .to_owned(),
        ),
        DataRef::Float(number) => read_number(number.to_string()),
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
