//! Turns a seating plan into a venue: checks its names and seats, orders each row, and finds the aisles.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;

use earlybird_engine::{CategoryIndex, Layout, Row, RowIndex, SeatIndex, SeatPlace, ZoneIndex};
use earlybird_tables::ListOptions;
use earlybird_text::names::{Matching, comparison_key};

use crate::areas::read_areas;
use crate::bounds::{
    SEATS_MAX, check_count, check_label, check_names_together, check_point, find_label_fault, is_in_range,
};
use crate::companions::tie_companions;
use crate::drawn_stage::draw_stage;
use crate::error::PlanError;
use crate::fields::{AnyValue, TextOr};
use crate::file::read_plan;
use crate::front::find_front;
use crate::geometry::{RowLine, lower_median};
use crate::hints::{FrontPoint, NamedFront, SeatingHints};
use crate::name_index::NameIndex;
use crate::plan::{self, Plan, Point};
use crate::ranking::{check_hints, rank_seats};
use crate::standing::{NewStandingArea, add_places, collect_areas};
use crate::venue::{RowLabels, SeatLabel, Venue, VenueExtension};
use crate::warnings::{Warning, Warnings};
use crate::wheelchairs::mark_wheelchair_places;

/// The category of seats that have none.
const GENERAL: &str = "General";
/// The name of a plan that has none.
const UNNAMED: &str = "Seating plan";

#[derive(Clone, Debug)]
pub struct ImportedPlan {
    pub venue: Venue,
    /// The front that the seats are ranked from, and why, in words for an operator.
    pub front: String,
    pub warnings: Vec<String>,
}

/// Imports a JSON plan, or a seat list as CSV or xlsx. Each field of `named` that is set overrides the plan's own.
///
/// Seats are numbered in the order of the file. Zones of one name are one zone.
///
/// # Errors
/// The first field that is wrong, by its path.
pub fn import_plan(file: &[u8], named: &SeatingHints) -> Result<ImportedPlan, PlanError> {
    import_venue(file, named, &[])
}

/// As [`import_plan`], with standing areas in addition to those of the file. With at least one, the file may be empty.
///
/// # Errors
/// As [`import_plan`]. The path of a fault in one of these areas starts with `standing_areas`.
pub fn import_venue(
    file: &[u8],
    named: &SeatingHints,
    standing_areas: &[NewStandingArea],
) -> Result<ImportedPlan, PlanError> {
    import_with_options(file, &ListOptions::default(), named, standing_areas)
}

/// As [`import_venue`], with the columns, sheet or header line of a seat list.
///
/// # Errors
/// As [`import_venue`].
pub fn import_with_options(
    file: &[u8],
    options: &ListOptions,
    named: &SeatingHints,
    standing_areas: &[NewStandingArea],
) -> Result<ImportedPlan, PlanError> {
    let mut importer = Importer::default();
    let has_plan = !file.is_empty() || standing_areas.is_empty();
    let mut plan = if has_plan { read_plan(file, options, &mut importer.warnings)? } else { Plan::default() };
    let standing_areas = collect_areas(&mut plan, standing_areas, &mut importer.warnings)?;
    check_label("name", &plan.name)?;
    importer.declare_categories(&plan)?;
    for (index, zone) in plan.zones.iter().enumerate() {
        importer.add_zone(&format!("zones[{index}]"), zone)?;
    }
    if importer.places.is_empty() && standing_areas.is_empty() {
        return Err(PlanError::at("zones", "the plan has no seats; at least one is needed"));
    }
    let stated_companions = std::mem::take(&mut importer.stated_companions);
    let marked_seats = std::mem::take(&mut importer.wheelchair_seats);
    let (mut venue, mut warnings) = importer.build_venue(&plan)?;
    warn_of_repeated_guids(&venue, &mut warnings);
    if !standing_areas.is_empty() {
        add_places(&mut venue, &standing_areas, &mut warnings)?;
    }
    warn_of_similar_names(&venue.layout.0.zones, &mut warnings);
    warn_of_similar_names(&venue.layout.0.categories, &mut warnings);

    let has_stage = plan.is_laid_out && !matches!(named.front, Some(NamedFront::Point(_)));
    let drawn_front = has_stage.then(|| draw_stage(&mut venue)).filter(|_| named.front.is_none());
    let hints = check_hints(&venue, merge_hints(&plan, named)?)?;
    let front = find_front(&venue, hints.front.as_ref())?;
    let mut layout = Layout::clone(&venue.layout.0);
    rank_seats(&mut layout, &venue, &front);
    sort_rows(&mut layout, &mut venue.row_labels);
    mark_wheelchair_places(&mut layout, &venue.row_labels, &hints.wheelchair_categories, &marked_seats);
    venue.layout = layout.into();
    tie_companions(&mut venue, &stated_companions, &mut warnings);
    mark_wheelchair_places(
        Arc::make_mut(&mut venue.layout.0),
        &venue.row_labels,
        &hints.wheelchair_categories,
        &marked_seats,
    );
    if !marked_seats.is_empty() {
        venue.extension.get_or_insert_default().wheelchair_seats = marked_seats;
    }
    if hints != SeatingHints::default() {
        venue.extension.get_or_insert_default().hints = Some(hints);
    }
    let front = drawn_front.map_or(front.description, str::to_owned);
    Ok(ImportedPlan { venue, front, warnings: warnings.into_lines() })
}

fn merge_hints(plan: &Plan, named: &SeatingHints) -> Result<SeatingHints, PlanError> {
    let mut hints = named.clone();
    if hints.front.is_none() {
        hints.front = match &plan.front {
            Some(TextOr::Text(area)) => Some(NamedFront::Area(area.to_string())),
            Some(TextOr::Object(Point { x, y })) => {
                let point = FrontPoint::new(*x, *y)
                    .ok_or_else(|| PlanError::at("front", "the point is out of range"))?;
                Some(NamedFront::Point(point))
            }
            None => None,
        };
    }
    if hints.wheelchair_categories.is_empty() {
        check_count("wheelchair_categories", plan.wheelchair_categories.len())?;
        hints.wheelchair_categories =
            plan.wheelchair_categories.iter().map(|name| name.to_string()).collect();
    }
    Ok(hints)
}

/// Collects the seats and rows of a plan in the order of the file.
#[derive(Default)]
struct Importer {
    categories: NameIndex,
    zones: NameIndex,
    places: Vec<SeatPlace>,
    seat_labels: Vec<SeatLabel>,
    rows: Vec<Row>,
    row_labels: Vec<Box<str>>,
    worded_labels: Vec<RowLabels>,
    /// For each seat, whether it is a companion seat, if the file says so.
    stated_companions: Vec<Option<bool>>,
    /// The seats that the file marks as wheelchair places.
    wheelchair_seats: Vec<u32>,
    warnings: Warnings,
}

impl Importer {
    fn declare_categories(&mut self, plan: &Plan) -> Result<(), PlanError> {
        for (index, plan::Category { name }) in plan.categories.iter().enumerate() {
            check_label(format!("categories[{index}].name"), name)?;
            if !name.trim().is_empty() && !self.categories.declare(name) {
                self.warnings.add(Warning::RepeatedCategory, || format!("{:?}", &**name));
            }
        }
        Ok(())
    }

    fn add_zone(&mut self, path: &str, zone: &plan::Zone) -> Result<(), PlanError> {
        check_label(format!("{path}.name"), &zone.name)?;
        check_point(path, zone.position)?;
        let zone_index = ZoneIndex(self.zones.find_or_add(&zone.name).0 as u16);
        check_count("zones", self.zones.names.len())?;
        let first_row = self.rows.len();
        let mut lines = Vec::new();
        for (index, row) in zone.rows.iter().enumerate().filter(|(_, row)| !row.seats.is_empty()) {
            let first_seat = self.places.len();
            lines.push((first_seat, self.add_row(&format!("{path}.rows[{index}]"), zone.position, row)?));
            self.rows.push(Row { zone: zone_index, front_distance: 0, blocks: Vec::new() });
        }
        let zone_gap = lower_median(lines.iter().flat_map(|(_, line)| line.gaps()).collect());
        for (row, (first_seat, line)) in self.rows[first_row..].iter_mut().zip(lines) {
            row.blocks = split_into_blocks(first_seat, &line, line.usual_gap(zone_gap));
        }
        Ok(())
    }

    fn add_row(&mut self, path: &str, zone: Point, row: &plan::Row) -> Result<RowLine, PlanError> {
        for (field, label) in
            [("row_number", &row.row_number), ("row_label", &row.row_label), ("seat_label", &row.seat_label)]
        {
            find_label_fault(label).map_err(|fault| PlanError::at(format!("{path}.{field}"), fault))?;
        }
        let relative = row.position.unwrap_or_default();
        check_point(path, relative)?;
        let origin = zone.offset_by(relative);
        if !row.row_label.is_empty() || !row.seat_label.is_empty() {
            self.worded_labels.push(RowLabels {
                first_seat: self.places.len() as u32,
                seats: row.seats.len() as u32,
                row_label: row.row_label.to_string(),
                seat_label: row.seat_label.to_string(),
            });
        }
        for (index, seat) in row.seats.iter().enumerate() {
            self.add_seat(|field| format!("{path}.seats[{index}]{field}"), seat, origin)?;
        }
        if row.seats.iter().any(|seat| seat.category.trim().is_empty()) {
            self.warnings.add(Warning::NoCategory, || format!("{:?}", &*row.row_number));
        }
        self.row_labels.push((*row.row_number).into());
        let points: Vec<Point> = row.seats.iter().map(|seat| origin.offset_by(seat.position)).collect();
        Ok(RowLine::order_seats(&points))
    }

    fn add_seat(
        &mut self,
        path: impl Fn(&str) -> String,
        seat: &plan::Seat,
        origin: Point,
    ) -> Result<(), PlanError> {
        if self.places.len() == SEATS_MAX {
            return Err(PlanError::at(path(""), format!("the plan has more than {SEATS_MAX} seats")));
        }
        for (field, label) in [
            (".seat_guid", &seat.seat_guid),
            (".seat_number", &seat.seat_number),
            (".category", &seat.category),
        ] {
            find_label_fault(label).map_err(|fault| PlanError::at(path(field), fault))?;
        }
        if !is_in_range(seat.position) {
            return check_point(&path(""), seat.position);
        }
        let has_category = !seat.category.trim().is_empty();
        let (category, is_new) =
            self.categories.find_or_add(if has_category { &seat.category } else { GENERAL });
        check_count("categories", self.categories.names.len())?;
        if is_new && has_category {
            self.warnings.add(Warning::UndeclaredCategory, || format!("{:?}", &*seat.category));
        }
        let companion = seat.companion.as_deref().and_then(AnyValue::text);
        let stated = companion.and_then(earlybird_tables::parse_yes_or_no);
        if let (Some(text), None) = (companion, stated) {
            self.warnings.add(Warning::UnclearCompanion, || {
                format!("{:?}", text.chars().take(40).collect::<String>())
            });
        }
        self.stated_companions.push(stated);
        self.wheelchair_seats.extend(seat.is_for_wheelchair.then_some(self.places.len() as u32));
        let (x_hundredths, y_hundredths) = origin.offset_by(seat.position).in_hundredths();
        let guid = if seat.seat_guid.is_empty() {
            format!("seat-{}", self.places.len()).into()
        } else {
            (*seat.seat_guid).into()
        };
        self.seat_labels.push(SeatLabel {
            guid,
            number: (*seat.seat_number).into(),
            x_hundredths,
            y_hundredths,
        });
        self.places.push(SeatPlace {
            category: CategoryIndex(category as u16),
            row: RowIndex(self.rows.len() as u32),
            centre_distance: 0,
            is_for_wheelchair: false,
        });
        Ok(())
    }

    /// The venue before its seats are ranked.
    fn build_venue(mut self, plan: &Plan) -> Result<(Venue, Warnings), PlanError> {
        check_names_together(&self.zones.names, &self.categories.names)?;
        let layout = Layout {
            categories: self.categories.names,
            zones: self.zones.names,
            rows: self.rows,
            seats: self.places,
            ..Layout::default()
        };
        let labels = self.worded_labels;
        let venue = Venue {
            display_name: if plan.name.trim().is_empty() { UNNAMED } else { &plan.name }.into(),
            layout: layout.into(),
            row_labels: self.row_labels,
            seat_labels: self.seat_labels,
            areas: read_areas(plan, &mut self.warnings)?,
            extension: (!labels.is_empty())
                .then(|| Box::new(VenueExtension { labels, ..VenueExtension::default() })),
        };
        Ok((venue, self.warnings))
    }
}

/// The seats of a row from left to right, split at the aisles.
fn split_into_blocks(first_seat: usize, line: &RowLine, usual_gap: f64) -> Vec<Vec<SeatIndex>> {
    let mut blocks: Vec<Vec<SeatIndex>> = Vec::new();
    for (place, offset) in line.order.iter().enumerate() {
        let seat = SeatIndex((first_seat + offset) as u32);
        match blocks.last_mut() {
            Some(block) if !line.is_aisle(place, usual_gap) => block.push(seat),
            _ => blocks.push(vec![seat]),
        }
    }
    blocks
}

/// Puts the rows of each zone front first, as [`Layout::rows`] has them.
fn sort_rows(layout: &mut Layout, row_labels: &mut Vec<Box<str>>) {
    let seated_rows = layout.seated_rows().len();
    let mut rows: Vec<(Row, Box<str>)> = layout.rows.drain(..).zip(row_labels.drain(..)).collect();
    rows[..seated_rows].sort_by_key(|(row, _)| (row.zone, row.front_distance));
    (layout.rows, *row_labels) = rows.into_iter().unzip();
    for (index, row) in (0..).zip(&layout.rows) {
        for seat in row.blocks.iter().flatten() {
            layout.seats[seat.as_usize()].row = RowIndex(index);
        }
    }
}

/// Refuses the plan of a new venue in which two numbered seats print the same label. The import itself accepts it, so
/// that the plan of a stored venue can still be read.
///
/// # Errors
/// The first such label, and how many there are.
pub fn require_distinct_labels(venue: &Venue) -> Result<(), PlanError> {
    let numbered = (0..)
        .map_while(|seat| venue.seat(SeatIndex(seat)))
        .filter(|seat| !seat.is_standing && !seat.label.number.trim().is_empty());
    let labels = numbered.map(|seat| [seat.zone, seat.row, &*seat.label.number].map(str::trim));
    let mut repeated = find_repeated(labels);
    let Some([zone, row, number]) = repeated.next() else { return Ok(()) };
    let others = match repeated.count() {
        0 => String::new(),
        count => format!(" (and {count} more)"),
    };
    Err(PlanError::document(format!(
        "several seats have zone {zone:?}, row {row:?} and number {number:?}{others}, so their tickets would look \
         alike; give each seat a label of its own"
    )))
}

fn warn_of_repeated_guids(venue: &Venue, warnings: &mut Warnings) {
    let seats = (0..).map_while(|seat| venue.seat(SeatIndex(seat)));
    for guid in find_repeated(seats.map(|seat| &seat.label.guid)) {
        warnings.add(Warning::RepeatedGuid, || format!("{guid:?}"));
    }
}

fn warn_of_similar_names(names: &[Box<str>], warnings: &mut Warnings) {
    let mut first_by_letters = HashMap::new();
    for name in names {
        let letters = comparison_key(name, Matching::Search).replace([' ', '.', ',', '_'], "");
        let first = *first_by_letters.entry(letters).or_insert(name);
        if first != name {
            warnings.add(Warning::SimilarNames, || format!("{first:?} and {name:?}"));
        }
    }
}

/// Each item that occurs more than once, at its second occurrence.
fn find_repeated<T: Copy + Eq + Hash>(items: impl Iterator<Item = T>) -> impl Iterator<Item = T> {
    let mut counts: HashMap<T, u32> = HashMap::new();
    items.filter(move |item| *counts.entry(*item).and_modify(|count| *count += 1).or_insert(1) == 2)
}
