//! Reads a list of seats, one in each row. A row with a capacity and without a seat is a standing area.

use std::io::Cursor;

use crate::cell::{Cell, TableRow};
use crate::error::{RowFault, TableError};
use crate::header::Column;
use crate::numbers::{common_mark, parse_count, parse_number};
use crate::table::{TableOptions, read_table};

const BYTES_MAX: u64 = 128 << 20;
/// The most wrong rows that an error names.
const FAULTS_NAMED_MAX: usize = 20;

#[rustfmt::skip]
const COLUMNS: [Column<'static>; 8] = [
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
    Column { is_required: false, names: &[
        "capacity", "standing capacity", "standing places", "수용 인원", "정원", "인원", "입장 인원", "kapazität", "stehplätze",
    ] },
    Column { is_required: false, names: &[
        "companion", "companion seat", "carer", "동반", "동반석", "보호자", "보호자석", "begleitplatz", "begleitperson",
    ] },
];
/// Indexes into [`COLUMNS`].
const ROW: usize = 1;
const SEAT: usize = 2;
const CATEGORY: usize = 3;
const CAPACITY: usize = 6;
const COMPANION: usize = 7;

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
    /// Whether the row also has a capacity above 1, which is ignored.
    pub has_capacity: bool,
    /// The text of the column for companion seats.
    pub companion: String,
}

/// A standing area of a seat list. The zone may be empty.
#[derive(Clone, Debug, PartialEq)]
pub struct ListedArea {
    pub line: u64,
    pub zone: String,
    pub category: String,
    /// At least 1.
    pub capacity: u32,
    /// Finite x and y of its middle.
    pub position: Option<(f64, f64)>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct SeatList {
    pub seats: Vec<ListedSeat>,
    pub standing_areas: Vec<ListedArea>,
    /// The headings of the columns that are not read.
    pub ignored_columns: Vec<String>,
}

/// Reads a seat list from CSV or xlsx.
///
/// # Errors
/// The file is no seat list, has no seats or more than `seats_max`, or has wrong rows.
pub fn read_seat_list(file: &[u8], seats_max: usize) -> Result<SeatList, TableError> {
    match read_list(file, seats_max, &COLUMNS) {
        // A list of standing areas alone needs no rows and seats.
        Err(error @ TableError::NoHeader(_)) => {
            let mut columns = COLUMNS;
            for (index, column) in columns.iter_mut().enumerate() {
                column.is_required = index == CATEGORY || index == CAPACITY;
            }
            read_list(file, seats_max, &columns)
                .map_err(|other| if matches!(other, TableError::Rows { .. }) { other } else { error })
        }
        read => read,
    }
}

fn read_list(file: &[u8], seats_max: usize, columns: &[Column<'_>; 8]) -> Result<SeatList, TableError> {
    let (mut seats, mut coordinates, mut faults) = (Vec::new(), Vec::new(), Vec::new());
    let (mut standing_areas, mut centres) = (Vec::new(), Vec::new());
    let options = TableOptions { encoding: None, sheet: None, bytes_max: BYTES_MAX };
    let header = read_table(Cursor::new(file), options, columns, |TableRow { line, cells }| {
        if seats.len() + standing_areas.len() + faults.len() == seats_max {
            return Err(TableError::TooLarge(format!(
                "line {line}: the list has more than {seats_max} seats"
            )));
        }
        let read = cells.and_then(|cells| {
            let is_area = cells[SEAT] == Cell::Empty && cells[CAPACITY] != Cell::Empty;
            if [ROW, SEAT, CAPACITY].iter().all(|&at| cells[at] == Cell::Empty) {
                return Err(
                    "row is empty; give a row and a seat, or a capacity for a standing area".to_owned()
                );
            }
            let [zone, row, seat, category, x, y] = read_labels(&cells, is_area)?;
            if is_area {
                let capacity = read_capacity(&cells[CAPACITY], &row, &category)?;
                standing_areas.push(ListedArea { line, zone, category, capacity, position: None });
                centres.push([x, y]);
                return Ok(());
            }
            // Earlier releases ignored these two columns, so they never make a seat wrong.
            let [capacity, companion] = [CAPACITY, COMPANION].map(|at| cells[at].text().unwrap_or_default());
            let (has_capacity, companion) = (parse_count(capacity) > Some(1), companion.to_owned());
            seats.push(ListedSeat {
                line,
                zone,
                row,
                seat,
                category,
                position: None,
                has_capacity,
                companion,
            });
            coordinates.push([x, y]);
            Ok(())
        });
        faults.extend(read.err().map(|cause| RowFault { line, cause }));
        Ok(())
    })?;
    if header.positions[4].is_some() != header.positions[5].is_some() {
        return Err(TableError::at_line(header.line, "the header must have both x and y, or neither"));
    }
    let mark = common_mark(coordinates.iter().chain(&centres).flatten().map(String::as_str));
    let read = |name: &str, text: &str| match text {
        "" => Err(format!("{name} is empty; give x and y for all seats or for none")),
        text => parse_number(text, mark).map_err(|cause| format!("{name} {cause}")),
    };
    let mut read_position = |line: u64, [x, y]: &[String; 2]| {
        let position = read("x", x).and_then(|x| Ok((x, read("y", y)?)));
        position.map_err(|cause| faults.push(RowFault { line, cause })).ok()
    };
    let is_given = |position: &[String; 2]| position.iter().any(|text| !text.is_empty());
    if coordinates.iter().any(is_given) {
        for (seat, position) in seats.iter_mut().zip(&coordinates) {
            seat.position = read_position(seat.line, position);
        }
    }
    for (area, centre) in standing_areas.iter_mut().zip(&centres).filter(|(_, centre)| is_given(centre)) {
        area.position = read_position(area.line, centre);
    }
    if !faults.is_empty() {
        let count = faults.len();
        faults.sort_by_key(|fault| fault.line);
        faults.truncate(FAULTS_NAMED_MAX);
        return Err(TableError::Rows { first: faults, count });
    }
    if seats.is_empty() && standing_areas.is_empty() {
        return Err(TableError::at_line(header.line, "no seats follow the header"));
    }
    Ok(SeatList { seats, standing_areas, ignored_columns: header.ignored().map(str::to_owned).collect() })
}

/// The text of the first six cells, each on one line.
fn read_labels(cells: &[Cell; 8], is_area: bool) -> Result<[String; 6], String> {
    let mut labels: [String; 6] = Default::default();
    for ((label, cell), column) in labels.iter_mut().zip(cells).zip(&COLUMNS) {
        let name = column.names[0];
        let text = cell.text().map_err(|cause| format!("{name} {cause}"))?;
        if text.is_empty() && column.is_required && !is_area {
            return Err(format!("{name} is empty"));
        }
        *label = text.replace("\r\n", " ").replace(['\n', '\r', '\t'], " ");
    }
    Ok(labels)
}

/// The other cells must rule out a row of seats, and a sum below the list.
fn read_capacity(cell: &Cell, row: &str, category: &str) -> Result<u32, String> {
    if !row.is_empty() {
        return Err(
            "seat is empty; write one line for each seat, or leave row empty too for a standing area"
                .to_owned(),
        );
    }
    if category.is_empty() {
        return Err("category is empty; a standing area needs one".to_owned());
    }
    let text = cell.text().map_err(|cause| format!("capacity {cause}"))?;
    let capacity = parse_count(text).filter(|capacity| *capacity > 0);
    capacity.ok_or_else(|| format!("capacity {text:?} is not a whole number above 0"))
}
