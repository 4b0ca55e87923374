//! Reads a list of values without a header, such as a text file with one value on each line.

use std::io::{Read, Seek};

use crate::cell::{Cell, RawRow, TableRow};
use crate::error::TableError;
use crate::header::Header;
use crate::table::{TableOptions, is_xlsx};
use crate::{csv_file, xlsx_file};

/// Calls `visit` for each row that is not empty. A row with several values is wrong, because no heading tells which is meant.
///
/// # Errors
/// The file is not text or xlsx, has no rows, or `visit` failed.
pub fn read_list<E: From<TableError>>(
    mut file: impl Read + Seek,
    options: TableOptions<'_>,
    mut visit: impl FnMut(TableRow<1>) -> Result<(), E>,
) -> Result<(), E> {
    let visit_raw = |_: &Header<0>, RawRow { line, mut cells }: RawRow| {
        cells.retain(|cell| *cell != Cell::Empty);
        let cells = <[Cell; 1]>::try_from(cells).map_err(|cells| {
            format!("{} values, but a list without a header has one in each row", cells.len())
        });
        visit(TableRow { line, cells })
    };
    let read = if is_xlsx(&mut file, options.bytes_max)? {
        xlsx_file::read_rows(file, options.sheet, options.bytes_max, &[], visit_raw)
    } else {
        csv_file::read_rows(file, options.encoding, &[], visit_raw)
    };
    read.map(drop)
}
