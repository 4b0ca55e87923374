//! The performances of a file.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap};

use earlybird_proto::names::of_performance;
use earlybird_proto::v1::{
    CreatePerformanceRequest, GetPerformanceRequest, GetVenueRequest, Performance, UpdatePerformanceRequest,
    ValidatePerformanceRequest, Venue,
};
use prost_types::FieldMask;
use tonic::Code;

use super::allotments::VenueSeats;
use super::dates::{read_counts, warn_of_moved_orders};
use super::past_times::keep_past_times;
use super::spelling::respell_performance;
use super::steps::{Review, Wanted, late_refusal, mask, request_id};
use super::terms::{change_performance, follow_venue_zone, list_relative_times, to_stored_form};
use super::venue::WantedVenue;
use crate::commands::seats::read_seats;
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::{FieldChange, Section};

/// The fields of a performance that never change.
const FIXED_FIELDS: [&str; 3] = ["currency_code", "hold_ack", "venue"];

const RELATIVE_TIMES: &str = "relative_times";

pub(super) type WantedPerformance<'f> = Wanted<'f, Performance>;

/// The file's venue as it will be, and the other venues that its performances name.
pub(super) struct HostVenues {
    own_name: String,
    by_name: HashMap<String, Venue>,
    /// Read only for the venues of performances with allotments.
    seats: HashMap<String, VenueSeats>,
}

impl HostVenues {
    pub(super) fn new(own: &mut WantedVenue<'_>) -> Self {
        let Wanted { name, wanted, .. } = &own.venue;
        let seats = own.new_seats.take().map(|seats| (name.clone(), VenueSeats::new(seats)));
        Self {
            own_name: name.clone(),
            by_name: HashMap::from([(name.clone(), wanted.clone())]),
            seats: HashMap::from_iter(seats),
        }
    }

    /// Sets the seats of the allotments that the file states, and returns how they change.
    async fn allot_seats(
        &mut self,
        on: &Node,
        section: &Section,
        before: &Performance,
        wanted: &mut Performance,
        review: &mut Review,
    ) -> Result<Vec<FieldChange>, Failure> {
        if !section.has_field("allotments") {
            return Ok(Vec::new());
        }
        let seats = match self.seats.entry(wanted.venue.clone()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(new) => {
                let exists = self.by_name.contains_key(&wanted.venue);
                new.insert(VenueSeats::new(if exists {
                    read_seats(on, wanted.venue.clone()).await?
                } else {
                    Vec::new()
                }))
            }
        };
        if !seats.allot(section, &mut wanted.allotments, review) {
            // The error is reported, and the node would only repeat it.
            wanted.allotments.clone_from(&before.allotments);
        }
        Ok(seats.compare(before, wanted))
    }

    /// The parts of a performance's venue that `ValidatePerformance` reads.
    async fn find(
        &mut self,
        on: &Node,
        section: &Section,
        wanted: &Performance,
        review: &mut Review,
    ) -> Result<Venue, Failure> {
        if !self.by_name.contains_key(&wanted.venue) {
            let request = GetVenueRequest { name: wanted.venue.clone() };
            match on.call(request).await {
                Ok(found) => drop(self.by_name.insert(wanted.venue.clone(), found)),
                Err(status)
                    if matches!(
                        status.code(),
                        Code::NotFound | Code::InvalidArgument | Code::PermissionDenied
                    ) =>
                {
                    section.add_fault(&mut review.faults, "venue", Failure::from(status));
                }
                Err(status) => return Err(status.into()),
            }
        }
        let known = self.by_name.get(&wanted.venue);
        let mut venue = Venue {
            time_zone: known.map(|venue| venue.time_zone.clone()).unwrap_or_default(),
            ..Venue::default()
        };
        if let Some(known) = known.filter(|venue| !venue.categories.is_empty()) {
            (venue.categories, venue.capacity) = (known.categories.clone(), known.capacity);
        } else {
            // The venue has an error of its own. The prices stand in for its categories, so that the other fields are checked.
            let categories: BTreeSet<String> =
                wanted.prices.iter().map(|price| price.category.clone()).collect();
            (venue.categories, venue.capacity) = (categories.into_iter().collect(), u32::MAX);
        }
        Ok(venue)
    }
}

/// Also returns the changes as people read them.
pub(super) async fn compare_performance<'f>(
    on: &Node,
    section: &'f Section,
    hosts: &mut HostVenues,
    review: &mut Review,
) -> Result<(WantedPerformance<'f>, Vec<FieldChange>), Failure> {
    let name = of_performance(&section.id);
    let request = GetPerformanceRequest { name: name.clone() };
    let present = review.take_found(section, on.call(request).await)?;
    let exists = present.is_some();
    let (before, mut wanted) = change_performance(section, &hosts.own_name, present.unwrap_or_default())?;
    let venue = hosts.find(on, section, &wanted, review).await?;
    respell_performance(&mut wanted, &venue.categories);
    follow_venue_zone(section, &before, &mut wanted, &venue.time_zone);
    let allotted = hosts.allot_seats(on, section, &before, &mut wanted, review).await?;
    let (rules, is_moved) =
        (list_relative_times(section, &wanted), exists && wanted.start_time != before.start_time);
    let counts = if is_moved { read_counts(on, &name).await? } else { Default::default() };
    if !is_moved || counts.sold + counts.paying + counts.held > 0 {
        keep_past_times(&before, &mut wanted, &rules);
    }
    let stored = to_stored_form(&wanted, &before);
    let changes = [allotted.clone(), section.compare(&before, &stored)?].concat();
    if before.cancellation.is_some() && !changes.is_empty() {
        review.notes.push(format!("note: {name} is cancelled and cannot change, so it is skipped"));
        return Ok((Wanted { section, name, exists, wanted: before, changes: Vec::new() }, Vec::new()));
    }
    wanted.relative_times = rules;
    let readable = [allotted, section.compare_readably(&before, &stored)?].concat();

    let is_fixed = |field: &str| exists && FIXED_FIELDS.contains(&field);
    for FieldChange { field, before, .. } in changes.iter().filter(|change| is_fixed(change.outer_field())) {
        section.add_fault(&mut review.faults, field, format!("{field} is {before} and cannot change"));
    }
    let mut update_mask = mask(&changes);
    update_mask.paths.retain(|field| !is_fixed(field));
    if review.can_validate && !update_mask.paths.is_empty() {
        add_relative_times(section, &wanted, &mut update_mask);
        let mut performance = Performance { name: name.clone(), ..wanted.clone() };
        // The file's waiting rooms may not exist yet, so `check_named_rooms` checks them.
        performance.phases.iter_mut().for_each(|phase| phase.waiting_room.clear());
        let request = ValidatePerformanceRequest {
            performance: Some(performance),
            update_mask: exists.then_some(update_mask),
            venue: Some(venue),
        };
        review.take_verdict(section, on.call(request).await.map(drop))?;
    }
    let is_by_chance = wanted
        .return_policy
        .is_some_and(|policy| policy.draw && policy.rest_max.unwrap_or_default() != Default::default());
    if wanted.resale_policy.is_some() && !is_by_chance {
        review.notes.push(format!(
            "warning: {name} has a resale_policy without return_policy.rest_max and return_policy.draw, so a seller can pass a seat to a partner"
        ));
    }
    if is_moved {
        warn_of_moved_orders(&name, &counts, review);
        if section.has_field("phases")
            && changes.iter().all(|change| change.outer_field() != "phases")
            && wanted.phases.iter().any(|phase| phase.close_time == before.start_time)
        {
            review.notes.push(format!(
                "warning: {name} gets a new start_time, but a phase in the file still closes at the former one; to move it with the \
                 start, write close_time = \"start\""
            ));
        }
    }
    Ok((Wanted { section, name, exists, wanted, changes }, readable))
}

pub(super) async fn put_performance(on: &Node, performance: WantedPerformance<'_>) -> Result<(), Failure> {
    let Wanted { section, exists, wanted, changes, .. } = performance;
    if changes.is_empty() {
        return Ok(());
    }
    if !exists {
        let request = CreatePerformanceRequest {
            performance_id: section.id.clone(),
            performance: Some(wanted),
            request_id: request_id(),
        };
        let created = on.call(request).await;
        return created.map(drop).map_err(|status| late_refusal(section, status));
    }
    let update = async |performance: Performance, mut update_mask: FieldMask| {
        add_relative_times(section, &performance, &mut update_mask);
        let request = UpdatePerformanceRequest {
            performance: Some(performance),
            update_mask: Some(update_mask),
            request_id: request_id(),
        };
        let updated = on.call(request).await;
        updated.map_err(|status| late_refusal(section, status))
    };
    // It has the etag that was read: what somebody else has changed since then was not shown, and is not overwritten.
    let updated = update(wanted.clone(), mask(&changes)).await?;
    let paths = find_overridden_fields(section, &wanted, &updated);
    if !paths.is_empty() {
        update(Performance { etag: updated.etag, ..wanted }, FieldMask { paths }).await?;
    }
    Ok(())
}

/// A relative time names a position in the file's list, which the node may store in another order. So that list is sent along.
fn add_relative_times(section: &Section, wanted: &Performance, FieldMask { paths }: &mut FieldMask) {
    for list in ["phases", "allotments"] {
        let is_named = wanted.relative_times.iter().any(|time| time.field.starts_with(list));
        if is_named && section.has_field(list) && paths.iter().all(|path| path != list) {
            paths.push(list.to_owned());
        }
    }
    paths.push(RELATIVE_TIMES.to_owned());
}

/// When the start moves, a node moves the closing times that equal the former start. Those that the file states have to be set again.
fn find_overridden_fields(section: &Section, wanted: &Performance, updated: &Performance) -> Vec<String> {
    let keeps_phases = wanted
        .phases
        .iter()
        .all(|stated| updated.phases.iter().any(|phase| phase.close_time == stated.close_time));
    let [stated_close, close] = [wanted, updated].map(|terms| terms.refund_policy.as_ref()?.close_time);
    let keeps_refunds = stated_close.is_none() || stated_close == close;
    let fields = [("phases", keeps_phases), ("refund_policy", keeps_refunds)].into_iter();
    let overridden = fields.filter(|(field, is_kept)| !is_kept && section.has_field(field));
    overridden.map(|(field, _)| field.to_owned()).collect()
}
