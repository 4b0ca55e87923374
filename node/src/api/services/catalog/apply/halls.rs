//! The hall that a request states, and the other halls of its dates.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::Arc;

use earlybird_engine::Layout;
use earlybird_persistence::VenueId;
use earlybird_proto::masked::split_path;
use earlybird_proto::{Masked as _, v1};
use earlybird_text::names::find_name;
use jiff::tz::TimeZone;
use prost_types::FieldMask;

use super::super::CatalogService;
use super::super::dry_run::stand_in_layout;
use super::super::update_venue::{FIELDS, change_fields, check_time_zone};
use super::super::venue::show_venue_changes;
use super::merge::{Merger, Versions, read_mask};
use super::plan::{Plan, RequestPlace, pick};
use super::writer::{Writer, list_pending, read_versions};
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

/// Fields that describe a hall, and that no update changes.
const IMPORTED_FIELDS: [&str; 5] = ["name", "etag", "categories", "capacity", "standing_areas"];

/// A hall as it will be.
pub(super) struct Hall {
    pub(super) shown: v1::Venue,
    /// None for a hall that a dry run only describes.
    layout: Option<Arc<Layout>>,
    /// Its own time zone, or else the seller's.
    pub(super) zone: Option<TimeZone>,
    /// The same before the request.
    pub(super) zone_before: Option<TimeZone>,
    /// Whether the request's file states a former time zone, and so means other instants than its times look like.
    pub(super) has_newer_zone: bool,
}

impl Hall {
    pub(super) fn layout(&self, terms: &v1::Performance) -> Cow<'_, Layout> {
        self.layout.as_deref().map_or_else(|| Cow::Owned(stand_in_layout(&self.shown, terms)), Cow::Borrowed)
    }
}

pub(super) struct Halls<'h> {
    catalog: &'h CatalogService,
    seller_zone: Option<TimeZone>,
    /// By name; none for a hall that does not exist.
    by_name: HashMap<String, Option<Hall>>,
}

impl<'h> Halls<'h> {
    pub(super) fn new(catalog: &'h CatalogService, seller_zone: &str) -> Self {
        Self { catalog, seller_zone: TimeZone::get(seller_zone).ok(), by_name: HashMap::new() }
    }

    pub(super) fn find(&self, name: &str) -> Option<&Hall> {
        self.by_name.get(name)?.as_ref()
    }

    pub(super) async fn read(&mut self, name: &str) -> Result<(), Problem> {
        if !self.by_name.contains_key(name) {
            let hall = read_hall(self.catalog, name).await?;
            let hall = hall.map(|(shown, layout)| self.describe(shown, Some(layout)));
            self.by_name.insert(name.to_owned(), hall);
        }
        Ok(())
    }

    fn describe(&self, shown: v1::Venue, layout: Option<Arc<Layout>>) -> Hall {
        let zone = TimeZone::get(&shown.time_zone).ok().or_else(|| self.seller_zone.clone());
        Hall { shown, layout, zone_before: zone.clone(), zone, has_newer_zone: false }
    }

    /// Plans the change of the request's own hall.
    pub(super) async fn plan_stated(
        &mut self,
        plan: &mut Plan,
        merger: &Merger,
        (stated, validate_only): (&v1::StatedVenue, bool),
    ) -> Result<(), Problem> {
        let wanted = stated.venue.clone().unwrap_or_default();
        let place = RequestPlace { origin: "venue".to_owned(), name: wanted.name.clone() };
        let Some(id) = plan.take_checked(&place, names::venue("name", &wanted.name)).map(VenueId::from)
        else {
            return Ok(());
        };
        let paths = read_mask(plan, &place, (&wanted, stated.stated.as_ref()), &FIELDS, &IMPORTED_FIELDS);
        // The front is one value, so `front.area` states all of it.
        let mut paths: Vec<String> = paths.iter().map(|path| split_path(path).0.to_owned()).collect();
        paths.dedup();
        let Some((present, layout)) = read_hall(self.catalog, &wanted.name).await? else {
            return self.plan_import(plan, (&place, &id), (wanted, paths), validate_only).await;
        };
        plan.check_etag(&place, &wanted.etag, &present.etag);
        let file = match change_hall(self.catalog, (&id, &present), &wanted, &paths).await {
            Err(problem) if problem.reason == Reason::InvalidVenue => {
                plan.take_checked::<()>(&place, Err(problem));
                present.clone()
            }
            changed => changed?,
        };
        let is_unchanged = present.etag == "0";
        let untouched = if is_unchanged { &paths[..] } else { &[] };
        let compared = [&present, &file].map(|venue| pick(venue, &FIELDS.map(str::to_owned)));
        let versions = Versions { present: &compared[0], file: &compared[1], stated: &paths, untouched };
        let written = merger.merge(plan, &place, &versions);
        let mut after = present.clone();
        after.copy_fields(&file, &written);
        if !is_unchanged {
            plan.add_update(&place, present.clone(), after.clone(), &written);
        } else if after != present {
            // The caller may have reviewed the plan before the import, so this step is no part of `plan_etag`.
            let fields = written.into_iter().filter(|path| !present.has_same(&after, path)).collect();
            plan.push_step(&place, Some(present.clone()), after.clone(), fields);
        }
        let zone_before = self.describe(present, None).zone;
        let has_newer_zone = after.time_zone != file.time_zone;
        self.by_name.insert(
            place.name,
            Some(Hall { zone_before, has_newer_zone, ..self.describe(after, Some(layout)) }),
        );
        Ok(())
    }

    async fn plan_import(
        &mut self,
        plan: &mut Plan,
        (place, id): (&RequestPlace, &VenueId),
        (wanted, paths): (v1::Venue, Vec<String>),
        validate_only: bool,
    ) -> Result<(), Problem> {
        if !validate_only {
            plan.refuse(place, "name", format!("there is no {}; import it first", place.name));
            return Ok(());
        }
        let (venue, update_mask) = (Some(wanted.clone()), Some(FieldMask { paths }));
        match self
            .catalog
            .dry_run_venue(id, v1::ValidateVenueRequest { venue, update_mask, is_new: true })
            .await
        {
            Err(problem) if ![Reason::InvalidVenue, Reason::VenueExists].contains(&problem.reason) => {
                return Err(problem);
            }
            checked => plan.take_checked(place, checked),
        };
        let mut hall = self.describe(wanted, None);
        if let Ok(zone) = check_time_zone(&hall.shown.time_zone) {
            hall.shown.time_zone = zone.into();
        }
        plan.push_step(place, None, hall.shown.clone(), Vec::new());
        self.by_name.insert(place.name.clone(), Some(hall));
        Ok(())
    }
}

/// A hall without its shapes. It comes from the store, because the cache can be a second behind another node.
async fn read_hall(
    catalog: &CatalogService,
    name: &str,
) -> Result<Option<(v1::Venue, Arc<Layout>)>, Problem> {
    let Ok(id) = names::venue("venue", name).map(VenueId::from) else { return Ok(None) };
    let changes = match catalog.present_changes(&id).await {
        Err(problem) if problem.reason == Reason::VenueNotFound => return Ok(None),
        changes => changes?,
    };
    let mut shown = v1::Venue { areas: Vec::new(), ..catalog.read_venue(&id).await? };
    show_venue_changes(&mut shown, &changes);
    Ok(Some((shown, Arc::clone(&catalog.find_venue(&id).await?.venue.layout.0))))
}

/// The hall with these fields of `wanted`, as the node would show it.
async fn change_hall(
    catalog: &CatalogService,
    (id, present): (&VenueId, &v1::Venue),
    wanted: &v1::Venue,
    fields: &[String],
) -> Result<v1::Venue, Problem> {
    let mut changed = change_fields(catalog.present_changes(id).await?, wanted, fields)?;
    catalog.change_hints(&mut changed, wanted, fields).await?;
    let mut shown = present.clone();
    show_venue_changes(&mut shown, &changed);
    // Another spelling of an area's label is the same front.
    if let (Some(known), Some(typed)) = (find_front_area(present), find_front_area(&shown))
        && find_name(&[known], typed).is_some()
    {
        shown.front.clone_from(&present.front);
    }
    Ok(shown)
}

fn find_front_area(hall: &v1::Venue) -> Option<&str> {
    match hall.front.as_ref()?.place.as_ref()? {
        v1::venue_front::Place::Area(label) => Some(label),
        v1::venue_front::Place::Point(_) => None,
    }
}

pub(super) async fn write_hall(writer: &Writer<'_>, change: &v1::PlannedChange) -> Result<(), Problem> {
    let catalog = CatalogService::new(Arc::clone(&writer.api.node));
    let (before, after) = read_versions::<v1::Venue>(change)?;
    let (Some(before), Some((present, _))) = (before, read_hall(&catalog, &change.name).await?) else {
        return Err(Problem::new(Reason::VenueNotFound, "the hall was deleted"));
    };
    let paths = list_pending(&present, (before, after), &change.fields)?;
    if paths.is_empty() {
        return Ok(());
    }
    let mut request = v1::UpdateVenueRequest {
        venue: Some(v1::Venue { etag: present.etag, ..after.clone() }),
        update_mask: Some(FieldMask { paths }),
        // The plan has its own steps for dates that keep their local times.
        zone_change: v1::ZoneChange::KeepInstants.into(),
        request_id: String::new(),
    };
    request.request_id = writer.name_request(&request).to_string();
    catalog.update_venue(&writer.caller, request).await.map(drop)
}
