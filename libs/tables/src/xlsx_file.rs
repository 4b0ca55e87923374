//! Chooses the sheet of an xlsx file, and reads its rows.

use std::collections::HashMap;
use std::io::{BufReader, Read, Seek};

use calamine::{Reader as _, SheetType, SheetVisible, Xlsx};
use earlybird_text::names::find_name;

use crate::cell::{Cell, RawRow};
use crate::columns::TableQuery;
use crate::error::TableError;
use crate::header::{Header, read_first_rows};
use crate::notes::Notes;
use crate::xlsx_limits::check_parts;
use crate::xlsx_sheet::{SheetRows, unreadable};

/// Calls `visit` for every row of the table's sheet that is not empty. Returns the header, and a note on the other sheets.
pub(crate) fn read_rows<const N: usize, E: From<TableError>>(
    mut file: impl Read + Seek,
    query: &TableQuery<'_, N>,
    mut visit: impl FnMut(&Header<N>, RawRow) -> Result<(), E>,
) -> Result<(Header<N>, Vec<String>), E> {
    let parts = check_parts(&mut file, query.kind.bytes_max)?;
    let mut workbook = Xlsx::new(BufReader::new(file)).map_err(unreadable)?;
    parts.check_sheet_count(workbook.sheets_metadata().len())?;
    let (sheet, header, notes) = choose_sheet(&mut workbook, query)?;
    // A cell that is merged downwards has its value in the first row only, and applies to all its rows.
    let merges = workbook.merge_cells_by_sheet_name(&sheet).map_err(unreadable)?;
    let last_lines: HashMap<(u64, usize), u64> = merges
        .into_iter()
        .map(|merge| ((u64::from(merge.start.0) + 1, merge.start.1 as usize), u64::from(merge.end.0) + 1))
        .collect();
    let mut merged: [(u64, Cell); N] = std::array::from_fn(|_| (0, Cell::Empty));
    let mut rows = SheetRows::open(&mut workbook, &sheet, parts.has_formulas)?;
    while let Some(mut row) = rows.next_row()? {
        row.cells.resize(row.cells.len().max(header.row.cells.len()), Cell::Empty);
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
    Ok((header, notes))
}

/// The sheet that the user named, or else the only visible one with a complete header and rows below it. Also returns its header,
/// and a note on the other sheets that are not empty.
fn choose_sheet<const N: usize>(
    workbook: &mut Xlsx<impl Read + Seek>,
    query: &TableQuery<'_, N>,
) -> Result<(String, Header<N>, Vec<String>), TableError> {
    let sheets = workbook.sheets_metadata().iter().filter(|sheet| sheet.typ == SheetType::WorkSheet);
    let (names, visible): (Vec<String>, Vec<bool>) =
        sheets.map(|sheet| (sheet.name.clone(), sheet.visible == SheetVisible::Visible)).unzip();
    let find_sheet = |wanted: &String| {
        find_name(&names, wanted).ok_or_else(|| {
            TableError::WrongOption(format!("no sheet is named {wanted:?}; the workbook has {names:?}"))
        })
    };
    let wanted = query.options.sheet.as_ref().map(find_sheet).transpose()?;
    let (mut candidates, mut filled) = (Vec::new(), Vec::new());
    for (index, name) in names.iter().enumerate() {
        // A sheet that cannot be read counts as not empty.
        if !matches!(SheetRows::open(workbook, name, false).and_then(|mut rows| rows.next_row()), Ok(None)) {
            filled.push(index);
        }
        if wanted.map_or(visible[index], |wanted| wanted == index) {
            let mut reader = SheetRows::open(workbook, name, false)?;
            let (rows, error) = read_first_rows(query.options.header_line, || reader.next_row());
            error.map_or(Ok(()), Err)?;
            candidates.extend(Header::find(&rows, query).map(|header| (index, header)));
        }
    }
    let tables = candidates.iter().filter(|(_, header)| header.is_complete && header.has_rows);
    if tables.clone().count() > 1 {
        return Err(TableError::SeveralSheets(tables.map(|(index, _)| names[*index].clone()).collect()));
    }
    let best = candidates
        .into_iter()
        .rev()
        .max_by_key(|(_, header)| (header.is_complete, header.has_rows, header.count_columns()));
    let mut notes = Notes::default();
    for index in filled.into_iter().filter(|index| best.as_ref().is_none_or(|(chosen, _)| chosen != index)) {
        let remark = if visible[index] { "" } else { " (hidden)" };
        notes.add("sheets that are not read", || format!("{:?}{remark}", names[index]));
    }
    let notes = notes.into_lines();
    let Some((index, header)) = best else {
        return Err(match (notes.first(), query.options.header_line) {
            (Some(note), None) => {
                TableError::WrongOption(format!("the file has no rows; {note}; --sheet chooses one"))
            }
            (_, line) => TableError::no_rows(line),
        });
    };
    header.check(query).map_err(|error| match (error, notes.first()) {
        (TableError::NoHeader { field, cause }, Some(note)) => {
            TableError::NoHeader { field, cause: format!("sheet {:?}: {cause}; {note}", names[index]) }
        }
        (error, _) => error,
    })?;
    Ok((names[index].clone(), header, notes))
}
