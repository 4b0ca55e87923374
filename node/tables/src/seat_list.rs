//! Reads a list of seats, one in each row.

use std::io::Cursor;

use crate::cell::{Cell, TableRow};
use crate::error::{RowFault, TableError};
use crate::header::Column;
use crate::numbers::{common_mark, parse_number};
use crate::table::{TableOptions, read_table};

const BYTES_MAX: u64 = 128 << 20;
/// The most wrong rows that an error names.
const FAULTS_NAMED_MAX: usize = 20;

#[rustfmt::skip]
const COLUMNS: [Column<'static>; 6] = [
    Column { is_required: false, names: &[
        "zone", "zone name", "section", "section name", "block", "sector", "area", "구역", "구역명", "블록", "블럭",
        "존", "floor", "level", "층",
    ] },
    Column { is_required: true, names: &[
        "row", "row name", "row label", "row number", "row no", "seat row", "열", "열 번호", "좌석 열", "행", "줄",
    ] },
    Column { is_required: true, names: &[
        "seat", "seat number", "seat no", "seat num", "seat label", "seat name", "좌석 번호", "좌석", "number", "번호",
        "번", "no",
    ] },
    Column { is_required: false, names: &[
        "category", "seat category", "price category", "category name", "price level", "price band", "price zone",
        "grade", "class", "seat class", "tier", "seat type", "등급", "좌석 등급", "가격 등급", "석종", "카테고리",
    ] },
    Column { is_required: false, names: &["x", "pos x", "x pos", "position x", "x position", "x coordinate", "x 좌표", "좌표 x"] },
    Column { is_required: false, names: &["y", "pos y", "y pos", "position y", "y position", "y coordinate", "y 좌표", "좌표 y"] },
];

/// A row of a seat list. The zone and the category may be empty.
#[derive(Clone, Debug, PartialEq)]
pub struct ListedSeat {
    pub line: u64,
    pub zone: String,
    pub row: String,
    pub seat: String,
    pub category: String,
    /// Finite x and y. Either all seats of a list have a position, or none has.
    pub position: Option<(f64, f64)>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SeatList {
    pub seats: Vec<ListedSeat>,
    /// The headings of the columns that are not read.
    pub ignored_columns: Vec<String>,
}

/// Reads a seat list from CSV or xlsx.
///
/// # Errors
/// The file is no seat list, has no seats or more than `seats_max`, or has wrong rows.
pub fn read_seat_list(file: &[u8], seats_max: usize) -> Result<SeatList, TableError> {
    let (mut seats, mut coordinates, mut faults) = (Vec::new(), Vec::new(), Vec::new());
    let options = TableOptions { encoding: None, sheet: None, bytes_max: BYTES_MAX };
    let header = read_table(Cursor::new(file), options, &COLUMNS, |TableRow { line, cells }| {
        if seats.len() + faults.len() == seats_max {
            return Err(TableError::TooLarge(format!(
                "line {line}: the list has more than {seats_max} seats"
            )));
        }
        match cells.and_then(|cells| read_labels(&cells)) {
            Ok([zone, row, seat, category, x, y]) => {
                seats.push(ListedSeat { line, zone, row, seat, category, position: None });
                coordinates.push([x, y]);
            }
            Err(cause) => faults.push(RowFault { line, cause }),
        }
        Ok(())
    })?;
    if header.positions[4].is_some() != header.positions[5].is_some() {
        return Err(TableError::at_line(header.line, "the header must have both x and y, or neither"));
    }
    if coordinates.iter().flatten().any(|text| !text.is_empty()) {
        let mark = common_mark(coordinates.iter().flatten().map(String::as_str));
        let read = |name: &str, text: &str| match text {
            "" => Err(format!("{name} is empty; give x and y for all seats or for none")),
            text => parse_number(text, mark).map_err(|cause| format!("{name} {cause}")),
        };
        for (seat, [x, y]) in seats.iter_mut().zip(&coordinates) {
            match read("x", x).and_then(|x| Ok((x, read("y", y)?))) {
                Ok(position) => seat.position = Some(position),
                Err(cause) => faults.push(RowFault { line: seat.line, cause }),
            }
        }
    }
    if !faults.is_empty() {
        let count = faults.len();
        faults.sort_by_key(|fault| fault.line);
        faults.truncate(FAULTS_NAMED_MAX);
        return Err(TableError::Rows { first: faults, count });
    }
    if seats.is_empty() {
        return Err(TableError::at_line(header.line, "no seats follow the header"));
    }
    Ok(SeatList { seats, ignored_columns: header.ignored().map(str::to_owned).collect() })
}

/// The text of each cell, on one line.
fn read_labels(cells: &[Cell; 6]) -> Result<[String; 6], String> {
    let mut labels: [String; 6] = Default::default();
    for ((label, cell), column) in labels.iter_mut().zip(cells).zip(&COLUMNS) {
        let name = column.names[0];
        let text = cell.text().map_err(|cause| format!("{name} {cause}"))?;
        if text.is_empty() && column.is_required {
            return Err(format!("{name} is empty"));
        }
        *label = text.replace("\r\n", " ").replace(['\n', '\r', '\t'], " ");
    }
    Ok(labels)
}
