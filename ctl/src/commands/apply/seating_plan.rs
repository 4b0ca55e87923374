//! Checks the seating plan of a sale file with the importer that a node uses.

use earlybird_engine::SeatIndex;
use earlybird_plans::{
    FrontPoint, ImportedPlan, ListOptions, NamedFront, NewStandingArea, PlanError, SeatView, SeatingHints,
    check_hints, import_with_options,
};
use earlybird_proto::v1::venue_front::Place;
use earlybird_proto::v1::{Seat, Venue};
use earlybird_text::names::find_name;

use super::review::Review;
use super::standing_areas::STANDING_AREAS;
use crate::commands::seats::read_seats;
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::{SEATING_PLAN, Section};

/// The seats of a venue, as a sale file states them.
#[derive(Clone, Copy)]
pub(super) struct PlanSource<'a> {
    pub(super) file: &'a [u8],
    pub(super) options: &'a ListOptions,
    pub(super) areas: &'a [NewStandingArea],
}

impl PlanSource<'_> {
    fn import(self, hints: &SeatingHints) -> Result<ImportedPlan, PlanError> {
        import_with_options(self.file, self.options, hints, self.areas)
    }
}

/// Imports the plan of a new venue, and notes its front and its warnings. None if the plan cannot be imported.
pub(super) fn import_new_plan(
    plan: PlanSource<'_>,
    section: &Section,
    wanted: &Venue,
    review: &mut Review,
) -> Option<earlybird_plans::Venue> {
    let hints = read_hints(wanted);
    if hints.front.is_none() && wanted.front.as_ref().is_some_and(|front| front.place.is_some()) {
        section.add_fault(&mut review.faults, "front", "the point is out of range");
    }
    let error = match plan.import(&hints) {
        Ok(ImportedPlan { venue, front, warnings }) => {
            if let Err(error) = earlybird_plans::require_distinct_labels(&venue) {
                section.add_fault(&mut review.faults, SEATING_PLAN, describe_plan_error(&error));
            }
            review.notes.extend(
                (!plan.file.is_empty()).then(|| format!("The front of venues/{} is {front}.", section.id)),
            );
            review.notes.extend(warnings.iter().map(|warning| format!("warning: seating_plan: {warning}")));
            return Some(venue);
        }
        Err(error) if error.path.starts_with(STANDING_AREAS) => {
            section.add_fault(&mut review.faults, &error.path, &error);
            return None;
        }
        Err(error) => error,
    };
    // The import stops at its first error. If that is in a hint, the seats are still needed, and the other hints may be wrong too.
    let seats = import_seats(plan).ok();
    let hint_errors = seats.iter().flat_map(|venue| {
        let front = SeatingHints { front: hints.front.clone(), ..SeatingHints::default() };
        let categories = hints.wheelchair_categories.iter().enumerate().map(|(index, name)| {
            let hint = SeatingHints { front: None, wheelchair_categories: vec![name.clone()] };
            (format!("wheelchair_categories[{index}]"), hint)
        });
        let each = [("front".to_owned(), front)].into_iter().chain(categories);
        each.filter_map(|(path, hint)| Some((path, check_hints(venue, hint).err()?.message)))
    });
    let hint_errors: Vec<(String, String)> = hint_errors.collect();
    if hint_errors.is_empty() {
        section.add_fault(&mut review.faults, SEATING_PLAN, describe_plan_error(&error));
    }
    for (path, message) in hint_errors {
        section.add_fault(&mut review.faults, &path, format!("{path}: {message}"));
    }
    seats
}

/// The reader's errors name the flags of `check-plan`, and a sale file has a key for each.
fn describe_plan_error(error: &PlanError) -> String {
    let text = error.to_string();
    let keys = [
        ("--header-line", "header_line = N"),
        ("--sheet", "sheet = \"NAME\""),
        ("--column", "columns = { FIELD = \"HEADING\" }"),
    ];
    let keys: Vec<&str> =
        keys.into_iter().filter(|(flag, _)| text.contains(flag)).map(|(_, key)| key).collect();
    if keys.is_empty() {
        format!("seating_plan: {text}")
    } else {
        format!("seating_plan: {text} (in [venue]: {})", keys.join(", or "))
    }
}

/// The seats with the names by which a file chooses them, as a node will list them.
pub(super) fn list_seats(venue: &earlybird_plans::Venue) -> Vec<Seat> {
    let seats = (0..).map_while(|seat| Some((seat, venue.seat(SeatIndex(seat))?)));
    let convert = |(seat, view): (u32, SeatView<'_>)| Seat {
        seat,
        zone: view.zone.to_owned(),
        row: view.row.to_owned(),
        number: view.label.number.to_string(),
        category: view.category.to_owned(),
        standing: view.is_standing,
        ..Seat::default()
    };
    seats.map(convert).collect()
}

/// A point that is out of range is left out.
fn read_hints(venue: &Venue) -> SeatingHints {
    let front = venue.front.as_ref().and_then(|front| match front.place.as_ref()? {
        Place::Area(text) => Some(NamedFront::Area(text.clone())),
        Place::Point(point) => FrontPoint::new(point.x, point.y).map(NamedFront::Point),
    });
    SeatingHints { front, wheelchair_categories: venue.wheelchair_categories.clone() }
}

/// Only the import reads the hints of a plan, so an edit of them has no effect on an existing venue.
fn warn_of_edited_hints(planned: &SeatingHints, section: &Section, present: &Venue, review: &mut Review) {
    let present = read_hints(present);
    let has_other_categories = !planned.wheelchair_categories.is_empty()
        && planned.wheelchair_categories != present.wheelchair_categories;
    for (key, what, differs) in [
        ("front", "another front", planned.front.is_some() && planned.front != present.front),
        ("wheelchair_categories", "other wheelchair categories", has_other_categories),
    ] {
        if differs && !section.has_field(key) {
            review.notes.push(format!(
                "warning: the seating plan names {what} than the venue has; to change the venue, set {key} in [venue]"
            ));
        }
    }
}

/// Imports a plan with a front that is valid in every plan.
fn import_seats(plan: PlanSource<'_>) -> Result<earlybird_plans::Venue, PlanError> {
    let hints =
        SeatingHints { front: Some(NamedFront::Point(FrontPoint::default())), ..SeatingHints::default() };
    plan.import(&hints).map(|imported| imported.venue)
}

/// Refuses a plan whose seats are not those of the existing venue: the seats of a venue never change.
pub(super) async fn compare_plan(
    on: &Node,
    plan: PlanSource<'_>,
    section: &Section,
    present: &Venue,
    review: &mut Review,
) -> Result<(), Failure> {
    let imported = plan.import(&SeatingHints::default()).map(|imported| imported.venue);
    if let Ok(planned) = &imported {
        warn_of_edited_hints(&planned.hints(), section, present, review);
    }
    let message = match imported.or_else(|_| import_seats(plan)) {
        Err(error) => describe_plan_error(&error),
        Ok(planned) => {
            // Earlier releases ignored the capacity of a plan's area, and their sale files must still apply.
            let seats = planned.layout.0.seated_capacity();
            let lacks_areas =
                plan.areas.is_empty() && present.standing_areas.is_empty() && seats < planned.capacity();
            let capacity = if lacks_areas { seats } else { planned.capacity() };
            let Some(difference) = find_difference(on, &planned, capacity, present).await? else {
                let warning = "warning: the venue was imported without the plan's standing areas; to sell them, give it a new id";
                review.notes.extend(lacks_areas.then(|| warning.to_owned()));
                return Ok(());
            };
            format!(
                "the seating plan is not the one of {}: {difference}. The seats of a venue cannot change: give the venue a new id \
                 to import this plan, or remove seating_plan to keep the venue",
                present.name
            )
        }
    };
    section.add_fault(&mut review.faults, SEATING_PLAN, message);
    Ok(())
}

/// `capacity` is the number of planned seats and places that the venue must have.
async fn find_difference(
    on: &Node,
    planned: &earlybird_plans::Venue,
    capacity: usize,
    present: &Venue,
) -> Result<Option<String>, Failure> {
    // The file may leave out the areas that were added to the plan, as it may leave out any field.
    let added = present.standing_areas.iter().filter(|area| area.first_seat as usize >= capacity);
    if capacity + added.map(|area| area.capacity as usize).sum::<usize>() != present.capacity as usize {
        return Ok(Some(format!(
            "it has {} seats, and the venue has {}",
            planned.capacity(),
            present.capacity
        )));
    }
    let seats = read_seats(on, present.name.clone()).await?;
    Ok(seats.iter().find_map(|seat| compare_seat(planned.seat(SeatIndex(seat.seat))?, seat)))
}

fn compare_seat(planned: SeatView<'_>, present: &Seat) -> Option<String> {
    let seat = || format!("seat {:?} in row {:?} of {:?}", present.number, present.row, present.zone);
    for (what, planned, present) in [
        ("zone", planned.zone, &present.zone),
        ("row", planned.row, &present.row),
        ("number", &*planned.label.number, &present.number),
        ("category", planned.category, &present.category),
    ] {
        // An earlier release kept names apart that differ only in spelling.
        if find_name(&[present], planned).is_none() {
            return Some(format!("{} has the {what} {planned:?} instead of {present:?}", seat()));
        }
    }
    // The position of a standing place is only for drawing.
    if present.standing {
        return None;
    }
    let has_moved = |hundredths: i32, units: f64| (f64::from(hundredths) - units * 100.0).abs() > 1.5;
    let label = planned.label;
    (has_moved(label.x_hundredths, present.x) || has_moved(label.y_hundredths, present.y))
        .then(|| format!("{} has another position", seat()))
}
