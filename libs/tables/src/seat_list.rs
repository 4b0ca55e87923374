//! Reads a list of seats, one in each row. A row with a capacity and without a seat is a standing area.

use std::io::Cursor;

use crate::cell::{Cell, TableRow, parse_yes_or_no};
use crate::columns::ListKind;
use crate::error::{RowFault, TableError};
use crate::numbers::{common_mark, parse_count, parse_number, to_count};
use crate::options::ListOptions;
use crate::seat_columns::{CAPACITY, CATEGORY, COMPANION, ROW, SEAT, SEAT_LIST, WHEELCHAIR, X, Y};
use crate::table::read_table;

/// The most wrong rows that an error names.
const FAULTS_NAMED_MAX: usize = 20;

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
    /// The text of the column for wheelchair places.
    pub wheelchair: String,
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
    /// As [`crate::TableReport::notes`].
    pub notes: Vec<String>,
}

/// Reads a seat list from CSV or xlsx.
///
/// # Errors
/// The file is no seat list, has no seats or more than `seats_max`, or has wrong rows.
pub fn read_seat_list(file: &[u8], options: &ListOptions, seats_max: usize) -> Result<SeatList, TableError> {
    match read_list(file, &SEAT_LIST, options, seats_max) {
        // A list of standing areas alone needs no rows and seats.
        Err(error @ TableError::NoHeader { .. }) => {
            let mut kind = SEAT_LIST;
            for (index, column) in kind.columns.iter_mut().enumerate() {
                column.is_required = index == CATEGORY || index == CAPACITY;
            }
            read_list(file, &kind, options, seats_max).map_err(|other| match other {
                TableError::Rows { .. } | TableError::SeveralSheets(_) => other,
                _ => error,
            })
        }
        read => read,
    }
}

fn read_list(
    file: &[u8],
    kind: &ListKind<9>,
    options: &ListOptions,
    seats_max: usize,
) -> Result<SeatList, TableError> {
    let (mut seats, mut coordinates, mut faults) = (Vec::new(), Vec::new(), Vec::new());
    let (mut standing_areas, mut area_cells, mut last_line) = (Vec::new(), Vec::new(), 0);
    let report = read_table(Cursor::new(file), kind, options, |TableRow { line, cells, .. }| {
        if seats.len() + standing_areas.len() + faults.len() == seats_max {
            return Err(TableError::TooLarge(format!(
                "line {line}: the list has more than {seats_max} seats"
            )));
        }
        last_line = line;
        let read = cells.and_then(|cells| {
            let is_area = cells[SEAT] == Cell::Empty && cells[CAPACITY] != Cell::Empty;
            if [ROW, SEAT, CAPACITY].iter().all(|&at| cells[at] == Cell::Empty) {
                return Err(
                    "row is empty; give a row and a seat, or a capacity for a standing area".to_owned()
                );
            }
            let [zone, row, seat, category] = read_labels(&cells, is_area)?;
            let position = [cells[X].clone(), cells[Y].clone()];
            if is_area {
                check_area(&row, &category)?;
                standing_areas.push(ListedArea { line, zone, category, capacity: 0, position: None });
                area_cells.push((cells[CAPACITY].clone(), position));
                return Ok(());
            }
            // Earlier releases ignored these columns, so they never make a seat wrong.
            let has_capacity = read_capacity(&cells[CAPACITY], '.').is_ok_and(|capacity| capacity > 1);
            let [companion, wheelchair] =
                [COMPANION, WHEELCHAIR].map(|at| cells[at].text().map_or_else(|cause| cause, str::to_owned));
            seats.push(ListedSeat {
                line,
                zone,
                row,
                seat,
                category,
                position: None,
                has_capacity,
                companion,
                wheelchair,
            });
            coordinates.push(position);
            Ok(())
        });
        faults.extend(read.err().map(|cause| RowFault { line, cause }));
        Ok(())
    })?;
    if report.has_columns[X] != report.has_columns[Y] {
        return Err(TableError::at_line(report.header_line, "the header must have both x and y, or neither"));
    }
    // Such a line may be the name of the zone below it.
    faults.extend(report.first_note_line.filter(|line| *line < last_line).map(|line| {
        RowFault {
            line,
            cause:
                "a text stands above further seats; remove it, or put it into the column zone of each seat"
                    .to_owned(),
        }
    }));
    let positions = coordinates.iter().chain(area_cells.iter().map(|(_, centre)| centre));
    let mark = common_mark(positions.flatten().filter(|cell| matches!(cell, Cell::Text(_))).map(Cell::label));
    let read_position =
        |[x, y]: &[Cell; 2]| Ok((read_coordinate("x", x, mark)?, read_coordinate("y", y, mark)?));
    let is_given = |position: &[Cell; 2]| position.iter().any(|cell| *cell != Cell::Empty);
    if coordinates.iter().any(is_given) {
        for (seat, position) in seats.iter_mut().zip(&coordinates) {
            seat.position = read_position(position)
                .map_err(|cause| faults.push(RowFault { line: seat.line, cause }))
                .ok();
        }
    }
    for (area, (capacity, centre)) in standing_areas.iter_mut().zip(&area_cells) {
        let position = is_given(centre).then(|| read_position(centre)).transpose();
        match read_capacity(capacity, report.decimal_mark).and_then(|capacity| Ok((capacity, position?))) {
            Ok(read) => (area.capacity, area.position) = read,
            Err(cause) => faults.push(RowFault { line: area.line, cause }),
        }
    }
    if !faults.is_empty() {
        let count = faults.len();
        faults.sort_by_key(|fault| fault.line);
        faults.truncate(FAULTS_NAMED_MAX);
        return Err(TableError::Rows { first: faults, count });
    }
    if seats.is_empty() && standing_areas.is_empty() {
        return Err(TableError::at_line(report.header_line, "no seats follow the header"));
    }
    read_crosses(seats.iter_mut().map(|seat| &mut seat.companion).collect());
    read_crosses(seats.iter_mut().map(|seat| &mut seat.wheelchair).collect());
    Ok(SeatList { seats, standing_areas, notes: report.notes })
}

/// The text of the first four cells, each on one line.
fn read_labels(cells: &[Cell; 9], is_area: bool) -> Result<[String; 4], String> {
    let mut labels: [String; 4] = Default::default();
    for ((label, cell), column) in labels.iter_mut().zip(cells).zip(&SEAT_LIST.columns) {
        let name = column.field;
        let text = cell.text().map_err(|cause| format!("{name} {cause}"))?;
        if text.is_empty() && column.is_required && !is_area {
            return Err(format!("{name} is empty"));
        }
        *label = text.replace("\r\n", " ").replace(['\n', '\r', '\t'], " ");
    }
    Ok(labels)
}

/// Rules out a row of seats, and a sum below the list.
fn check_area(row: &str, category: &str) -> Result<(), String> {
    if !row.is_empty() {
        return Err(
            "seat is empty; write one line for each seat, or leave row empty too for a standing area"
                .to_owned(),
        );
    }
    if category.is_empty() {
        return Err("category is empty; a standing area needs one".to_owned());
    }
    Ok(())
}

fn read_capacity(cell: &Cell, decimal_mark: char) -> Result<u32, String> {
    let (text, capacity) = match cell {
        Cell::Number { plain, .. } => (plain.as_str(), plain.parse().ok().and_then(to_count)),
        _ => {
            let text = cell.text().map_err(|cause| format!("capacity {cause}"))?;
            (text, parse_count(text, decimal_mark))
        }
    };
    let capacity = capacity.filter(|capacity| *capacity > 0);
    capacity
        .ok_or_else(|| format!("capacity {text:?} is not a whole number above 0; write it with digits only"))
}

/// `mark` is the decimal mark that the other coordinates prove.
fn read_coordinate(name: &str, cell: &Cell, mark: Option<char>) -> Result<f64, String> {
    let number = match cell {
        Cell::Empty => Err("is empty; give x and y for all seats or for none".to_owned()),
        Cell::Number { plain, .. } => parse_number(plain, Some('.')),
        _ => cell.text().and_then(|text| parse_number(text, mark)),
    };
    number.map_err(|cause| format!("{name} {cause}"))
}

/// A cross means no beside a circle, as in Korea, and yes beside empty cells, as in Europe.
fn read_crosses(column: Vec<&mut String>) {
    let meaning = if column.iter().any(|text| matches!(text.as_str(), "o" | "O" | "○")) {
        "no"
    } else if column.iter().any(|text| text.is_empty())
        && column.iter().all(|text| parse_yes_or_no(text) != Some(true))
    {
        "yes"
    } else {
        return;
    };
    for text in column.into_iter().filter(|text| matches!(text.as_str(), "x" | "X" | "×")) {
        meaning.clone_into(text);
    }
}
