//! Standing areas: finds them in a plan, and adds their places to a venue.
//!
//! Their zones, rows and places come last, and the ranking ignores them. So seats have the same indexes and scores with and without them.

use std::sync::Arc;

use earlybird_engine::{CategoryIndex, Row, RowIndex, SeatIndex, SeatPlace, StandingArea, ZoneIndex};

use crate::areas::read_outline;
use crate::bounds::{SEATS_MAX, check_count, check_label, check_names_together, is_in_range};
use crate::error::PlanError;
use crate::fields::{AnyValue, TextOr};
use crate::name_index::NameIndex;
use crate::plan::{Area, AreaDraft, Plan, Point, Zone};
use crate::standing_grid::{Rectangles, spread_places};
use crate::venue::{SeatLabel, StandingShape, Venue};
use crate::warnings::{Warning, Warnings};

/// Most standing areas of a venue, and most corners of all of them. Each list of venues has them.
const STANDING_AREAS_MAX: usize = 256;
const CORNERS_MAX: usize = 20_000;

/// A standing area that an import names in addition to those of its file.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NewStandingArea {
    pub zone: String,
    pub category: String,
    pub capacity: u32,
    /// x and y of each corner in turn, in units of the plan. Empty to let the import choose a rectangle.
    pub corners: Vec<f64>,
}

/// The standing areas of the file, then the named ones.
pub(crate) fn collect_areas(
    plan: &mut Plan,
    named: &[NewStandingArea],
    warnings: &mut Warnings,
) -> Result<Vec<AreaDraft>, PlanError> {
    let mut drafts = std::mem::take(&mut plan.listed_standing_areas);
    for (zone_index, zone) in plan.zones.iter().enumerate() {
        for (index, area) in zone.areas.iter().enumerate().filter(|(_, area)| area.capacity.is_some()) {
            let source = format!("zones[{zone_index}].areas[{index}]");
            match read_drawn_area(&source, zone, area) {
                Ok(draft) => drafts.push(draft),
                Err(why) => warnings.add(Warning::NoStandingArea, || format!("{source} ({why})")),
            }
            check_area_count("zones", drafts.len())?;
        }
    }
    check_area_count("", drafts.len())?;
    check_area_count("standing_areas", drafts.len() + named.len())?;
    for (index, area) in named.iter().enumerate() {
        drafts.push(check_named_area(format!("standing_areas[{index}]"), area)?);
    }
    Ok(drafts)
}

fn check_area_count(path: &str, count: usize) -> Result<(), PlanError> {
    if count <= STANDING_AREAS_MAX {
        return Ok(());
    }
    Err(PlanError::at(path, format!("the venue has more than {STANDING_AREAS_MAX} standing areas")))
}

fn read_drawn_area(source: &str, zone: &Zone, area: &Area) -> Result<AreaDraft, &'static str> {
    let capacity = match area.capacity.as_deref() {
        Some(AnyValue::Text(text)) => {
            earlybird_tables::parse_count(text, '.').filter(|capacity| *capacity > 0)
        }
        _ => None,
    };
    let capacity = capacity.ok_or("its capacity is not a whole number above 0")?;
    let category = area.category.as_deref().and_then(AnyValue::text).ok_or("it has no category")?;
    let text = area.text.as_ref().map(|text| match text {
        TextOr::Text(text) => text.trim(),
        TextOr::Object(text) => text.text.trim(),
    });
    let own_zone = zone.rows.iter().all(|row| row.seats.is_empty()).then(|| zone.name.trim());
    let names = [area.name.as_deref().and_then(AnyValue::text), text, own_zone];
    let name = names.into_iter().flatten().find(|name| !name.is_empty()).unwrap_or(category);
    let centre = area.position.map(|position| zone.position.offset_by(position));
    Ok(AreaDraft {
        source: source.to_owned(),
        may_be_renamed: true,
        zone: name.to_owned(),
        category: category.to_owned(),
        capacity,
        corners: read_outline(zone.position, area),
        centre: centre.filter(|centre| is_in_range(*centre)),
    })
}

fn check_named_area(source: String, area: &NewStandingArea) -> Result<AreaDraft, PlanError> {
    let refuse = |field: &str, message: &str| Err(PlanError::at(format!("{source}.{field}"), message));
    let (zone, category) = (area.zone.trim().to_owned(), area.category.trim().to_owned());
    for (field, name) in [("zone", &zone), ("category", &category)] {
        check_label(format!("{source}.{field}"), name)?;
        if name.is_empty() {
            return refuse(field, "must be set");
        }
    }
    if area.capacity == 0 {
        return refuse("capacity", "must be at least 1");
    }
    if area.corners.len() > 2 * CORNERS_MAX {
        return refuse("corners", &format!("must have at most {CORNERS_MAX} corners"));
    }
    let corners: Vec<Point> =
        area.corners.as_chunks::<2>().0.iter().map(|xy| Point { x: xy[0], y: xy[1] }).collect();
    if !corners.iter().all(|corner| is_in_range(*corner)) {
        return refuse("corners", "x and y must be between -1000000 and 1000000");
    }
    if !area.corners.is_empty() && (area.corners.len() != 2 * corners.len() || corners.len() < 3) {
        return refuse("corners", "must have x and y of at least three corners, or be empty");
    }
    if !corners.is_empty() && spread_places(&corners, 1).is_none() {
        return refuse("corners", "the shape has no inside");
    }
    Ok(AreaDraft {
        source,
        may_be_renamed: false,
        zone,
        category,
        capacity: area.capacity,
        corners,
        centre: None,
    })
}

/// Adds a zone, a row and the places for each area.
pub(crate) fn add_places(
    venue: &mut Venue,
    drafts: &[AreaDraft],
    warnings: &mut Warnings,
) -> Result<(), PlanError> {
    let mut rectangles = Rectangles::beside(venue, drafts.iter().map(|draft| &*draft.corners));
    let [mut zones, mut categories] = [&venue.layout.0.zones, &venue.layout.0.categories].map(|names| {
        let mut index = NameIndex::default();
        names.iter().for_each(|name| _ = index.declare(name));
        index
    });
    // A plan may draw an area in a zone of its own. If the area has that zone's name, it fills the zone.
    let mut is_used = vec![false; zones.names.len()];
    venue.layout.0.rows.iter().for_each(|row| is_used[usize::from(row.zone.0)] = true);
    let mut corner_count = 0;
    for draft in drafts {
        let refuse = |message: String| Err(PlanError::at(&draft.source, message));
        if venue.capacity() + draft.capacity as usize > SEATS_MAX {
            return refuse(format!("the venue has more than {SEATS_MAX} seats and standing places"));
        }
        corner_count += draft.corners.len();
        if corner_count > CORNERS_MAX {
            return refuse(format!("the standing areas have more than {CORNERS_MAX} corners"));
        }
        let zone = add_zone(&mut zones, &mut is_used, draft, warnings)?;
        check_label(format!("{}.category", draft.source), &draft.category)?;
        let category = categories.find_or_add(&draft.category).0;
        check_count("zones", zones.names.len())?;
        check_count("categories", categories.names.len())?;
        let (corners, places) = match spread_places(&draft.corners, draft.capacity) {
            Some(places) => (draft.corners.clone(), places),
            None => rectangles.fill_next(draft.centre, draft.capacity),
        };
        let area = StandingArea {
            zone: ZoneIndex(zone as u16),
            category: CategoryIndex(category as u16),
            first_seat: SeatIndex(venue.capacity() as u32),
            capacity: draft.capacity,
        };
        add_row(venue, area, &places);
        venue.extension.get_or_insert_default().standing_areas.push(StandingShape {
            zone: zones.names[zone].to_string(),
            category: categories.names[category].to_string(),
            first_seat: area.first_seat.0,
            capacity: area.capacity,
            corners_hundredths: corners.iter().flat_map(|xy| <[i32; 2]>::from(xy.in_hundredths())).collect(),
        });
    }
    check_names_together(&zones.names, &categories.names)?;
    let layout = Arc::make_mut(&mut venue.layout.0);
    (layout.zones, layout.categories) = (zones.names, categories.names);
    Ok(())
}

/// Returns the index of a zone that the area has to itself.
fn add_zone(
    zones: &mut NameIndex,
    is_used: &mut Vec<bool>,
    draft: &AreaDraft,
    warnings: &mut Warnings,
) -> Result<usize, PlanError> {
    let (mut name, mut number) = (draft.zone.clone(), 1);
    loop {
        check_label(format!("{}.name", draft.source), &name)?;
        let zone = zones.find_or_add(&name).0;
        is_used.resize(zones.names.len(), false);
        if !std::mem::replace(&mut is_used[zone], true) {
            if number > 1 {
                warnings.add(Warning::RenamedStandingArea, || format!("{:?} is {name:?}", draft.zone));
            }
            return Ok(zone);
        }
        if !draft.may_be_renamed {
            let message =
                format!("the venue already has a zone {name:?}; a standing area needs its own name");
            return Err(PlanError::at(&draft.source, message));
        }
        number += 1;
        name = format!("{} {number}", draft.zone);
    }
}

fn add_row(venue: &mut Venue, area: StandingArea, places: &[Point]) {
    let layout = Arc::make_mut(&mut venue.layout.0);
    let row = RowIndex(layout.rows.len() as u32);
    layout.rows.push(Row { zone: area.zone, front_distance: 0, blocks: vec![area.places().collect()] });
    layout.standing_areas.push(area);
    venue.row_labels.push(Box::default());
    for (number, place) in (1_u32..).zip(places) {
        let (x_hundredths, y_hundredths) = place.in_hundredths();
        let guid = format!("standing-{}-{number}", layout.standing_areas.len()).into();
        venue.seat_labels.push(SeatLabel {
            guid,
            number: number.to_string().into(),
            x_hundredths,
            y_hundredths,
        });
        layout.seats.push(SeatPlace {
            category: area.category,
            row,
            centre_distance: 0,
            is_for_wheelchair: false,
        });
    }
}
