//! `earlybirdctl check-plan`: imports a seating plan without a node, and shows what a node would make of it.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use earlybird_engine::SeatIndex;
use earlybird_plans::{ImportedPlan, PLAN_BYTES_MAX, SeatingHints, Venue, import_with_options};
use serde::Serialize;

use crate::cli::PlanFile;
use crate::failure::Failure;
use crate::output::{Output, Row, Shown, table};
use crate::plan_picture::draw_plan;

#[derive(Serialize)]
struct PlanSummary {
    name: String,
    seats: usize,
    rows: usize,
    zones: usize,
    areas: usize,
    wheelchair_places: usize,
    /// Each with its wheelchair place.
    companion_seats: Vec<CompanionSeat>,
    /// `seats` includes their places.
    standing_areas: Vec<AreaCount>,
    categories: Vec<CategoryCount>,
    front: String,
    /// None if best available can choose no seat.
    best_seat: Option<String>,
    warnings: Vec<String>,
}

#[derive(Serialize)]
struct CategoryCount {
    category: String,
    seats: usize,
}

#[derive(Serialize)]
struct CompanionSeat {
    seat: String,
    wheelchair_place: String,
}

#[derive(Serialize)]
struct AreaCount {
    zone: String,
    category: String,
    capacity: u32,
}

impl Row for AreaCount {
    const HEADER: &'static [&'static str] = &["standing area", "category", " places"];

    fn cells(&self) -> Vec<String> {
        vec![self.zone.clone(), self.category.clone(), self.capacity.to_string()]
    }
}

impl Row for CompanionSeat {
    const HEADER: &'static [&'static str] = &["companion seat", "wheelchair place"];

    fn cells(&self) -> Vec<String> {
        vec![self.seat.clone(), self.wheelchair_place.clone()]
    }
}

impl Row for CategoryCount {
    const HEADER: &'static [&'static str] = &["category", " seats"];

    fn cells(&self) -> Vec<String> {
        vec![self.category.clone(), self.seats.to_string()]
    }
}

impl Shown for PlanSummary {
    fn text(&self) -> String {
        let Self { name, seats, rows, zones, areas, wheelchair_places, .. } = self;
        let mut lines = vec![
            format!(
                "{name}: seats {seats}, rows {rows}, zones {zones}, areas {areas}, wheelchair places {wheelchair_places}"
            ),
            table(&self.categories, ""),
            table(&self.standing_areas, ""),
            table(&self.companion_seats, ""),
            format!("front: {}", self.front),
        ];
        lines.retain(|line| !line.is_empty());
        lines.extend(self.best_seat.iter().map(|seat| format!("best seat: {seat}")));
        lines.extend(self.warnings.iter().map(|warning| format!("warning: {warning}")));
        lines.join("\n")
    }
}

pub(super) fn check_plan(output: Output, plan: &PlanFile, svg: Option<&Path>) -> Result<(), Failure> {
    let file = &plan.path;
    let refuse = |why: &dyn std::fmt::Display| Failure::failed(format!("{}: {why}", file.display()));
    let mut bytes = Vec::new();
    let read =
        File::open(file).and_then(|opened| opened.take(PLAN_BYTES_MAX as u64 + 1).read_to_end(&mut bytes));
    if read.map_err(|error| refuse(&error))? > PLAN_BYTES_MAX {
        return Err(refuse(&"the file is larger than 32 MiB, which is the limit"));
    }
    let ImportedPlan { venue, front, warnings } =
        import_with_options(&bytes, &plan.table.to_options(), &SeatingHints::default(), &[])
            .map_err(|error| refuse(&error))?;
    earlybird_plans::require_distinct_labels(&venue).map_err(|error| refuse(&error))?;
    let ranked = rank_seats(&venue);
    if let Some(svg) = svg {
        let written = std::fs::write(svg, draw_plan(&venue, &ranked));
        written.map_err(|error| Failure::failed(format!("cannot write {}: {error}", svg.display())))?;
    }
    let layout = &venue.layout.0;
    let mut categories: Vec<_> =
        layout.categories.iter().map(|name| CategoryCount { category: name.to_string(), seats: 0 }).collect();
    for place in &layout.seats {
        categories[usize::from(place.category.0)].seats += 1;
    }
    let best_seat = ranked.first().and_then(|seat| venue.seat(*seat));
    let label = |seat| venue.seat(seat).map(|seat| seat.full_label()).unwrap_or_default();
    let companions = layout
        .companions
        .iter()
        .map(|(seat, place)| CompanionSeat { seat: label(*seat), wheelchair_place: label(*place) });
    let standing_areas = venue.standing_areas().iter().map(|area| AreaCount {
        zone: area.zone.clone(),
        category: area.category.clone(),
        capacity: area.capacity,
    });
    output.print(&PlanSummary {
        name: venue.display_name.to_string(),
        seats: venue.capacity(),
        rows: layout.seated_rows().len(),
        zones: layout.zones.len(),
        areas: venue.areas.len(),
        wheelchair_places: layout.seats.iter().filter(|place| place.is_for_wheelchair).count(),
        companion_seats: companions.collect(),
        standing_areas: standing_areas.collect(),
        categories,
        front,
        best_seat: best_seat.map(|seat| {
            format!("{} row {} seat {}", seat.zone, seat.row, seat.label.number).trim().to_owned()
        }),
        warnings,
    })
}

/// The seats that best available can choose, from best to worst.
fn rank_seats(venue: &Venue) -> Vec<SeatIndex> {
    let layout = &venue.layout.0;
    let seats = (0..).zip(&layout.seats[..layout.seated_capacity()]);
    let seats = seats
        .filter(|(seat, place)| !place.is_for_wheelchair && layout.companion_of(SeatIndex(*seat)).is_none());
    let mut ranked: Vec<SeatIndex> = seats.map(|(seat, _)| SeatIndex(seat)).collect();
    ranked.sort_by_key(|seat| layout.seat_score(*seat));
    ranked
}
