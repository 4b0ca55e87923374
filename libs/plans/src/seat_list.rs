//! Lays out a seat list (zone, row, seat, category, and optionally x and y) as a seating plan.
//!
//! Without positions, zones stand one below the other, rows are centred, and a missing seat number is a gap.

use earlybird_tables::{ListOptions, ListedArea, ListedSeat, SeatList, parse_yes_or_no};

use crate::bounds::{SEATS_MAX, find_label_fault, is_in_range};
use crate::error::PlanError;
use crate::fields::{AnyValue, Label, List};
use crate::name_index::NameIndex;
use crate::plan::{AreaDraft, Category, Plan, Point, Row, Seat, Zone};
use crate::unlabelled_front::row_ordinal;
use crate::warnings::{Warning, Warnings};
use crate::wheelchairs::names_wheelchairs;

/// Distances in units of the plan.
const SEAT_GAP: f64 = 25.0;
const ROW_GAP: f64 = 30.0;
const ZONE_GAP: f64 = 30.0;

pub(crate) fn read_seat_list(
    file: &[u8],
    options: &ListOptions,
    warnings: &mut Warnings,
) -> Result<Plan, PlanError> {
    let SeatList { mut seats, standing_areas, notes } =
        earlybird_tables::read_seat_list(file, options, SEATS_MAX).map_err(|error| {
            PlanError::document(format!("the file is not JSON, so it is read as a seat list: {error}"))
        })?;
    seats.iter().try_for_each(check_seat)?;
    let listed_standing_areas = standing_areas.into_iter().map(check_area).collect::<Result<_, _>>()?;
    warnings.list_notes = notes;
    warn_of_doubtful_seats(&seats, warnings);
    for label in seats.iter_mut().flat_map(|seat| [&mut seat.row, &mut seat.seat]) {
        // Some programs export a column of whole numbers as 1.0, 2.0, ….
        if label.strip_suffix(".0").is_some_and(|whole| whole.parse::<u32>().is_ok()) {
            label.truncate(label.len() - ".0".len());
        }
    }
    let mut categories = NameIndex::default();
    for seat in seats.iter().filter(|seat| !seat.category.is_empty()) {
        categories.find_or_add(&seat.category);
    }
    let (mut zones, mut y) = (Vec::new(), 0.0);
    for zone in group_by_name(seats.iter(), |seat| &seat.zone) {
        let name = zone[0].zone.as_str().into();
        let mut listed_rows = group_by_name(zone.into_iter(), |seat| &seat.row);
        // A list that was sorted as text has row 10 before row 2.
        if listed_rows.iter().all(|row| row_ordinal(&row[0].row).is_some()) && is_one_series(&listed_rows) {
            listed_rows.sort_by_key(|row| row_ordinal(&row[0].row));
        }
        let mut rows = Vec::new();
        for row in listed_rows {
            rows.push(lay_out_row(row, y));
            y += ROW_GAP;
        }
        y += ZONE_GAP;
        zones.push(Zone { name, rows: List(rows), ..Zone::default() });
    }
    let categories = categories.names.iter().map(|name| Category { name: Label::from(&**name) }).collect();
    let is_laid_out = seats.first().is_some_and(|seat| seat.position.is_none());
    Ok(Plan {
        categories: List(categories),
        zones: List(zones),
        listed_standing_areas,
        is_laid_out,
        ..Plan::default()
    })
}

/// Checks here what the import would name by a JSON path, so that the error names the line.
fn check_seat(seat: &ListedSeat) -> Result<(), PlanError> {
    let refuse = |what: String| PlanError::document(format!("line {}: {what}", seat.line));
    for (column, text) in
        [("zone", &seat.zone), ("row", &seat.row), ("seat", &seat.seat), ("category", &seat.category)]
    {
        find_label_fault(&Label::from(text.as_str()))
            .map_err(|fault| refuse(format!("the {column} {fault}")))?;
    }
    if seat.position.is_some_and(|(x, y)| !is_in_range(Point { x, y })) {
        return Err(refuse("x and y must be between -1000000 and 1000000".to_owned()));
    }
    Ok(())
}

fn check_area(area: ListedArea) -> Result<AreaDraft, PlanError> {
    let ListedArea { line, zone, category, capacity, position } = area;
    let refuse = |what: String| PlanError::document(format!("line {line}: {what}"));
    for (column, text) in [("zone", &zone), ("category", &category)] {
        find_label_fault(text).map_err(|fault| refuse(format!("the {column} {fault}")))?;
    }
    let centre = position.map(|(x, y)| Point { x, y });
    if centre.is_some_and(|centre| !is_in_range(centre)) {
        return Err(refuse("x and y must be between -1000000 and 1000000".to_owned()));
    }
    let zone = if zone.is_empty() { category.clone() } else { zone };
    Ok(AreaDraft {
        source: format!("line {line}"),
        may_be_renamed: false,
        zone,
        category,
        capacity,
        corners: Vec::new(),
        centre,
    })
}

fn warn_of_doubtful_seats(seats: &[ListedSeat], warnings: &mut Warnings) {
    let has_zones = seats.iter().any(|seat| !seat.zone.is_empty());
    for seat in seats {
        if has_zones && seat.zone.is_empty() {
            warnings.add(Warning::NoZone, || format!("line {}", seat.line));
        }
        if seat.has_capacity {
            warnings.add(Warning::SeatWithCapacity, || format!("line {}", seat.line));
        }
        if read_wheelchair(seat).is_none() {
            warnings.add(Warning::UnclearWheelchair, || format!("line {}", seat.line));
        }
        let number = |text: &str| text.trim().parse::<u32>().ok();
        let ends =
            seat.seat.split_once(['-', '–', '~']).and_then(|(first, last)| number(first).zip(number(last)));
        if ends.is_some_and(|(first, last)| first < last) {
            warnings.add(Warning::SeatRange, || format!("line {}", seat.line));
        }
    }
}

/// Whether a seat is marked as a wheelchair place; none if its cell is unclear.
fn read_wheelchair(seat: &ListedSeat) -> Option<bool> {
    match seat.wheelchair.as_str() {
        "" => Some(false),
        text => parse_yes_or_no(text).or_else(|| names_wheelchairs(text).then_some(true)),
    }
}

/// Groups in the order in which their names first occur, in any spelling.
fn group_by_name<'s>(
    seats: impl Iterator<Item = &'s ListedSeat>,
    name_of: impl Fn(&ListedSeat) -> &str,
) -> Vec<Vec<&'s ListedSeat>> {
    let (mut names, mut groups) = (NameIndex::default(), Vec::new());
    for seat in seats {
        let (group, is_new) = names.find_or_add(name_of(seat));
        if is_new {
            groups.push(Vec::new());
        }
        groups[group].push(seat);
    }
    groups
}

/// Whether the row labels differ only in their number or letter. Rows "A" and "1" of one zone keep the order of the file.
fn is_one_series(rows: &[Vec<&ListedSeat>]) -> bool {
    let pattern = |row: &Vec<&ListedSeat>| {
        let has_digits = row[0].row.contains(|sign: char| sign.is_ascii_digit());
        has_digits.then(|| row[0].row.replace(|sign: char| sign.is_ascii_digit(), ""))
    };
    rows.windows(2).all(|pair| pattern(&pair[0]) == pattern(&pair[1]))
}

fn lay_out_row(mut seats: Vec<&ListedSeat>, y: f64) -> Row {
    let row_number = seats[0].row.as_str().into();
    let columns = find_columns(&mut seats);
    let centre = columns.last().copied().unwrap_or_default() / 2.0;
    let place = |(seat, column): (&ListedSeat, f64)| {
        let (x, y) = seat.position.unwrap_or(((column - centre) * SEAT_GAP, y));
        let position = Point { x, y };
        Seat {
            seat_guid: Label::default(),
            seat_number: seat.seat.as_str().into(),
            position,
            category: seat.category.as_str().into(),
            companion: (!seat.companion.is_empty())
                .then(|| Box::new(AnyValue::Text(seat.companion.as_str().into()))),
            is_for_wheelchair: read_wheelchair(seat) == Some(true),
        }
    };
    Row { row_number, seats: List(seats.into_iter().zip(columns).map(place).collect()), ..Row::default() }
}

/// Orders the seats of a row from left to right. Returns the column of each, from 0.
fn find_columns(seats: &mut [&ListedSeat]) -> Vec<f64> {
    let numbers = |seats: &[&ListedSeat]| {
        seats.iter().map(|seat| row_ordinal(&seat.seat)).collect::<Option<Vec<u32>>>()
    };
    let side_by_side = |count: usize| (0..count).map(|column| column as f64).collect();
    let Some(listed) = numbers(seats) else { return side_by_side(seats.len()) };
    if is_numbered_from_the_middle(&listed) {
        return side_by_side(seats.len());
    }
    seats.sort_by_key(|seat| row_ordinal(&seat.seat));
    let sorted = numbers(seats).unwrap_or_default();
    // One side of a hall can have only odd numbers.
    let step = if sorted.iter().all(|number| number % 2 == sorted[0] % 2) { 2 } else { 1 };
    let mut column = 0.0;
    let gaps = sorted.windows(2).map(|pair| if pair[1] - pair[0] > step { 3.0 } else { 1.0 });
    std::iter::once(0.0)
        .chain(gaps)
        .map(|gap| {
            column += gap;
            column
        })
        .collect()
}

/// Whether a row is listed as 5, 3, 1, 2, 4, 6 or the other way round.
fn is_numbered_from_the_middle(numbers: &[u32]) -> bool {
    let (left, right) =
        numbers.split_at(numbers.iter().take_while(|number| *number % 2 == numbers[0] % 2).count());
    left.len() > 1
        && !right.is_empty()
        && left.is_sorted_by(|outer, inner| outer > inner)
        && right.is_sorted()
        && right.iter().all(|number| number % 2 != numbers[0] % 2)
}
