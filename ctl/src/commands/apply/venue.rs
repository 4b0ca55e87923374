//! The venue of a file.

use earlybird_plans::ListOptions;
use earlybird_proto::names::of_venue;
use earlybird_proto::v1::{
    GetVenueRequest, ImportVenueRequest, Seat, StandingArea, UpdateVenueRequest, ValidateVenueRequest, Venue,
};

use super::seating_plan::{PlanSource, compare_plan, import_new_plan, list_seats};
use super::spelling::respell_venue;
use super::standing_areas::{check_unchanged, list_new_areas, to_new_areas};
use super::steps::{Review, Wanted, late_refusal, mask, request_id};
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::{FieldChange, SEATING_PLAN, SaleFile, Section};

pub(super) struct WantedVenue<'f> {
    /// It has no categories if it is new and its plan cannot be imported.
    pub(super) venue: Wanted<'f, Venue>,
    /// The plan of a new venue, as it was checked.
    seating_plan: Vec<u8>,
    list_options: &'f ListOptions,
    /// The areas that the file adds to those of the plan.
    standing_areas: Vec<StandingArea>,
    /// The seats of a new venue; empty if its plan cannot be imported. None if the venue exists.
    pub(super) new_seats: Option<Vec<Seat>>,
}

pub(super) async fn compare_venue<'f>(
    on: &Node,
    file: &'f SaleFile,
    review: &mut Review,
) -> Result<WantedVenue<'f>, Failure> {
    let (section, name) = (&file.venue, of_venue(&file.venue.id));
    let request = GetVenueRequest { name: name.clone() };
    let present = review.take_found(section, on.call(request).await)?;
    let exists = present.is_some();
    let mut before = present.unwrap_or_else(|| Venue { name: name.clone(), ..Venue::default() });
    let (mut seating_plan, mut new_seats) = (Vec::new(), (!exists).then(Vec::new));
    let standing_areas = section.change(&Venue::default())?.standing_areas;
    let areas = to_new_areas(&standing_areas);
    let has_other_areas =
        exists && !check_unchanged(section, &standing_areas, &before.standing_areas, review);
    let source = PlanSource { file: &[], options: &file.list_options, areas: &areas };
    let is_standing_only = !exists && !areas.is_empty();
    match file.read_seating_plan().or_else(|| is_standing_only.then(|| Ok(Vec::new()))) {
        Some(Ok(_)) if has_other_areas => {}
        Some(Ok(plan)) if exists => {
            compare_plan(on, PlanSource { file: &plan, ..source }, section, &before, review).await?
        }
        Some(Ok(plan)) => {
            let source = PlanSource { file: &plan, ..source };
            if let Some(planned) = import_new_plan(source, section, &section.change(&before)?, review) {
                before.categories = planned.layout.0.categories.iter().map(ToString::to_string).collect();
                before.capacity = u32::try_from(planned.capacity()).map_err(Failure::failed)?;
                new_seats = Some(list_seats(&planned));
            }
            seating_plan = plan;
        }
        Some(Err(cause)) if exists => {
            review.notes.push(format!("warning: the seating plan was not compared with the venue: {cause}"));
        }
        Some(Err(cause)) => section.add_fault(&mut review.faults, SEATING_PLAN, cause),
        None if exists => {}
        None => {
            let message = "the venue is new, so a seating_plan is needed: the name of a file beside this one, unless it has only standing_areas";
            section.add_fault(&mut review.faults, SEATING_PLAN, message);
        }
    }
    let (wanted, mut changes) = change_venue(section, &before)?;
    if review.can_validate && (!exists || !changes.is_empty()) {
        let mut update_mask = mask(&changes);
        // An empty name is no difference yet, but it will differ from the name in the plan.
        if !exists && section.has_field("display_name") && wanted.display_name.is_empty() {
            update_mask.paths.push("display_name".to_owned());
        }
        let request = ValidateVenueRequest {
            venue: Some(wanted.clone()),
            update_mask: Some(update_mask),
            is_new: !exists,
        };
        review.take_verdict(section, on.call(request).await.map(drop))?;
    }
    if !exists {
        changes.extend(list_new_areas(&standing_areas));
    }
    if !seating_plan.is_empty() {
        let after = format!("{} bytes", seating_plan.len());
        changes.push(FieldChange { field: SEATING_PLAN.to_owned(), before: String::new(), after });
    }
    Ok(WantedVenue {
        venue: Wanted { section, name, exists, wanted, changes },
        seating_plan,
        list_options: &file.list_options,
        standing_areas,
        new_seats,
    })
}

fn change_venue(section: &Section, present: &Venue) -> Result<(Venue, Vec<FieldChange>), Failure> {
    let mut wanted = section.change(present)?;
    wanted.standing_areas.clone_from(&present.standing_areas);
    respell_venue(&mut wanted, present);
    let changes = section.compare(present, &wanted)?;
    Ok((wanted, changes))
}

pub(super) async fn put_venue(on: &Node, venue: WantedVenue<'_>) -> Result<(), Failure> {
    let Wanted { section, exists, mut wanted, mut changes, .. } = venue.venue;
    if !exists {
        let request = ImportVenueRequest {
            venue_id: section.id.clone(),
            seating_plan: venue.seating_plan.into(),
            request_id: request_id(),
            front: wanted.front,
            wheelchair_categories: wanted.wheelchair_categories,
            standing_areas: venue.standing_areas,
            columns: venue.list_options.columns.clone(),
            sheet: venue.list_options.sheet.clone().unwrap_or_default(),
            header_line: u32::try_from(venue.list_options.header_line.unwrap_or(0))
                .map_err(Failure::failed)?,
        };
        let imported = on.call_patiently(request).await;
        let imported = imported.map_err(|status| late_refusal(section, status))?;
        (wanted, changes) = change_venue(section, &imported)?;
    }
    if changes.is_empty() {
        return Ok(());
    }
    let request = UpdateVenueRequest {
        venue: Some(wanted),
        update_mask: Some(mask(&changes)),
        request_id: request_id(),
    };
    let updated = on.call(request).await;
    updated.map(drop).map_err(|status| late_refusal(section, status))
}
