//! The venue of a file. `ApplyShow` takes no seating plan, so `apply` checks the plan, and imports a new venue itself.

use std::collections::BTreeSet;

use earlybird_proto::names::{of_venue, organiser_of};
use earlybird_proto::v1::{GetVenueRequest, ImportVenueRequest, Performance, Seat, StatedVenue, Venue};
use tonic::Code;
use uuid::Uuid;

use super::review::Review;
use super::seating_plan::{PlanSource, compare_plan, import_new_plan, list_seats};
use super::standing_areas::{STANDING_AREAS, check_unchanged, list_new_areas, to_new_areas};
use crate::commands::catalog::read_seller_zone;
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::{FieldChange, SEATING_PLAN, SaleFile};

#[derive(Default)]
pub(super) struct Hall {
    /// A new venue has its categories and its capacity here.
    pub(super) stated: StatedVenue,
    /// None if the venue exists, or an earlier file imports it.
    pub(super) import: Option<ImportVenueRequest>,
    /// The seats of a new venue; empty if its plan cannot be imported. None if the venue exists.
    pub(super) new_seats: Option<Vec<Seat>>,
}

impl Hall {
    pub(super) fn name(&self) -> &str {
        self.stated.venue.as_ref().map_or("", |venue| &venue.name)
    }

    /// The changes that the import makes, and that the node's plan lacks.
    pub(super) fn list_imported(&self) -> Vec<FieldChange> {
        let Some(import) = &self.import else { return Vec::new() };
        let plan = (!import.seating_plan.is_empty()).then(|| FieldChange {
            field: SEATING_PLAN.to_owned(),
            before: String::new(),
            after: format!("{} bytes", import.seating_plan.len()),
        });
        list_new_areas(&import.standing_areas).chain(plan).collect()
    }
}

/// The time zone of a file that names none: its venue's, or else the seller's.
pub(super) async fn find_default_zone(on: &Node, file: &SaleFile) -> Result<Option<String>, Failure> {
    match read_venue(on, file).await?.filter(|venue| !venue.time_zone.is_empty()) {
        Some(venue) => Ok(Some(venue.time_zone)),
        None => read_seller_zone(on, organiser_of(&file.venue.id).unwrap_or_default()).await,
    }
}

async fn read_venue(on: &Node, file: &SaleFile) -> Result<Option<Venue>, Failure> {
    match on.call(GetVenueRequest { name: of_venue(&file.venue.id) }).await {
        // A stand-in for a wrong id may be the id of another venue.
        Ok(found) => Ok((!file.venue.is_wrong("id")).then_some(found)),
        Err(status) if status.code() == Code::NotFound => Ok(None),
        Err(status) => Err(status.into()),
    }
}

/// `earlier` has the venues of the files that are applied before this one.
pub(super) async fn describe_hall(
    on: &Node,
    file: &SaleFile,
    earlier: &[&Hall],
    review: &mut Review,
) -> Result<Hall, Failure> {
    let mut wanted = Venue { name: of_venue(&file.venue.id), ..file.venue.to_message()? };
    let mut hall = Hall::default();
    if let Some(present) = read_venue(on, file).await? {
        check_same_seats(on, file, (&wanted, &present), review).await?;
    } else if let Some(first) = earlier.iter().find(|first| first.name() == wanted.name) {
        let described = first.stated.venue.clone().unwrap_or_default();
        (wanted.categories, wanted.capacity) = (described.categories, described.capacity);
        hall.new_seats.clone_from(&first.new_seats);
    } else {
        hall = plan_import(file, &mut wanted, review)?;
    }
    let mut stated = file.venue.list_stated();
    stated.paths.retain(|path| path != STANDING_AREAS);
    wanted.standing_areas.clear();
    hall.stated = StatedVenue { venue: Some(wanted), stated: Some(stated), ..StatedVenue::default() };
    Ok(hall)
}

async fn check_same_seats(
    on: &Node,
    file: &SaleFile,
    (wanted, present): (&Venue, &Venue),
    review: &mut Review,
) -> Result<(), Failure> {
    let has_areas = check_unchanged(&file.venue, &wanted.standing_areas, &present.standing_areas, review);
    match file.read_seating_plan() {
        Some(Ok(plan)) if has_areas => {
            let areas = to_new_areas(&wanted.standing_areas);
            let source = PlanSource { file: &plan, options: &file.list_options, areas: &areas };
            compare_plan(on, source, &file.venue, present, review).await?;
        }
        Some(Err(cause)) => {
            review.notes.push(format!("warning: the seating plan was not compared with the venue: {cause}"));
        }
        _ => {}
    }
    Ok(())
}

/// Checks the plan of a new venue, and gives `wanted` its categories and its capacity.
fn plan_import(file: &SaleFile, wanted: &mut Venue, review: &mut Review) -> Result<Hall, Failure> {
    let (section, options, areas) = (&file.venue, &file.list_options, to_new_areas(&wanted.standing_areas));
    let plan = file.read_seating_plan().unwrap_or_else(|| {
        let cause = "the venue is new, so a seating_plan is needed: the name of a file beside this one, unless it has \
                     only standing_areas";
        if areas.is_empty() { Err(cause.to_owned()) } else { Ok(Vec::new()) }
    });
    let plan = plan.map_err(|cause| section.add_fault(&mut review.faults, SEATING_PLAN, cause)).ok();
    let import =
        |plan| import_new_plan(PlanSource { file: plan, options, areas: &areas }, section, wanted, review);
    let Some(planned) = plan.as_deref().and_then(import) else {
        // The prices stand in for the categories, so that the node checks the other fields.
        let terms: Option<Performance> =
            file.performances.first().map(|date| date.to_message()).transpose()?;
        let categories: BTreeSet<String> =
            terms.into_iter().flat_map(|it| it.prices).map(|it| it.category).collect();
        (wanted.categories, wanted.capacity) = (categories.into_iter().collect(), u32::MAX);
        return Ok(Hall { new_seats: Some(Vec::new()), ..Hall::default() });
    };
    wanted.categories = planned.layout.0.categories.iter().map(ToString::to_string).collect();
    wanted.capacity = u32::try_from(planned.capacity()).map_err(Failure::failed)?;
    let import = ImportVenueRequest {
        venue_id: section.id.clone(),
        seating_plan: plan.unwrap_or_default().into(),
        request_id: Uuid::new_v4().to_string(),
        front: wanted.front.clone(),
        wheelchair_categories: wanted.wheelchair_categories.clone(),
        standing_areas: wanted.standing_areas.clone(),
        columns: options.columns.clone(),
        sheet: options.sheet.clone().unwrap_or_default(),
        header_line: u32::try_from(options.header_line.unwrap_or(0)).map_err(Failure::failed)?,
    };
    Ok(Hall { import: Some(import), new_seats: Some(list_seats(&planned)), ..Hall::default() })
}
