//! The `Catalog` and `Shows` services: venues, performances and shows.

mod allotments;
mod apply;
mod copy;
mod create;
mod defaults;
mod dry_run;
mod former_starts;
mod hall_starts;
mod handovers;
mod hints;
mod limits;
mod listings;
mod open_ballots;
mod performance;
mod phases;
mod pictures;
mod postpone;
mod prices;
mod refund_steps;
mod refunds;
mod relative_times;
mod returns;
mod rooms;
mod seat_notes;
mod seat_prices;
mod seats;
mod sellers;
mod shows;
mod tax;
mod update;
mod update_venue;
mod venue;
mod zone_changes;

use std::collections::HashMap;
use std::sync::Arc;

use earlybird_core::catalog::{StoredVenue, list_current_among};
use earlybird_core::node::Node;
use earlybird_persistence::{PAGE_ROWS_MAX, PerformanceId, VenueId};
use earlybird_proto::v1;
use tokio::sync::Semaphore;
use tokio::time::Instant;

use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;
use crate::api::wire::page::Listing;
use crate::api::wire::time::required_time;
use allotments::hide_from_buyers;
pub(crate) use apply::ApplyShowJob;
use listings::Listings;
pub(super) use open_ballots::require_no_open_ballot;
use performance::{show_changes, wire_cancellation, wire_performance};
use seats::SeatQuery;
use venue::{show_venue_changes, wire_venue};

/// Most seating plans that are imported at once. An import takes up to some hundred megabytes of memory.
const IMPORTS_MAX: usize = 2;

const VENUES: Listing = Listing { name: "venues", size_default: 50, size_max: 1000 };
const PERFORMANCES: Listing = Listing { name: "performances", size_default: 50, size_max: 1000 };

#[derive(Clone)]
pub struct CatalogService {
    node: Arc<Node>,
    imports: Arc<Semaphore>,
    listings: Arc<Listings>,
}

impl CatalogService {
    #[must_use]
    pub fn new(node: Arc<Node>) -> Self {
        Self { node, imports: Arc::new(Semaphore::new(IMPORTS_MAX)), listings: Arc::new(Listings::new()) }
    }

    /// A venue with its seats.
    async fn find_venue(&self, id: &VenueId) -> Result<Arc<StoredVenue>, Problem> {
        let found = self.node.catalog.venue(id).await?;
        let found = found.ok_or_else(|| venue_not_found(id))?;
        let changes = self.node.catalog.venue_changes(id).await?;
        if changes.is_some_and(|changes| changes.is_deleted) { Err(venue_not_found(id)) } else { Ok(found) }
    }

    /// A venue as it is shown.
    async fn read_venue(&self, id: &VenueId) -> Result<v1::Venue, Problem> {
        let found = self.node.catalog.summarize_venue(id).await?;
        let mut shown = wire_venue(&*found.ok_or_else(|| venue_not_found(id))?);
        match self.node.catalog.venue_changes(id).await? {
            Some(changes) if changes.is_deleted => return Err(venue_not_found(id)),
            Some(changes) => show_venue_changes(&mut shown, &changes),
            None => {}
        }
        Ok(shown)
    }

    /// Shows what has changed of venues since they were imported, whose ids run from `first` to `last`. Takes those out that were deleted.
    async fn show_changes_of_venues(
        &self,
        venues: &mut Vec<v1::Venue>,
        first: &VenueId,
        last: &VenueId,
    ) -> Result<(), Problem> {
        let changes = self.node.store.venue_changes(first, last).await?;
        let changes: HashMap<_, _> =
            changes.into_iter().map(|row| (names::of_venue(&row.venue), row)).collect();
        venues.retain_mut(|shown| {
            let Some(changes) = changes.get(&shown.name) else { return true };
            show_venue_changes(shown, changes);
            !changes.is_deleted
        });
        Ok(())
    }

    /// Adds the cancellations to performances, whose ids run from `first` to `last`.
    async fn show_cancellations(
        &self,
        performances: &mut [v1::Performance],
        first: &PerformanceId,
        last: &PerformanceId,
        caller: &Caller,
    ) -> Result<(), Problem> {
        let mut by_name: HashMap<_, _> =
            performances.iter_mut().map(|shown| (shown.name.clone(), shown)).collect();
        // Performances that are not on the page lie between its ids too, so one read may not reach the last.
        let mut from = Some(first.clone());
        while let Some(first) = from.take() {
            let rows = self.node.store.cancellations(&first, last).await?;
            from = rows.get(PAGE_ROWS_MAX - 1).map(|row| row.performance.clone());
            for row in rows {
                let Some(shown) = by_name.get_mut(&names::of_performance(&row.performance)) else { continue };
                let cancellation = shown.cancellation.insert(wire_cancellation(row));
                if caller.require_admin().is_err() {
                    cancellation.cancelled_by.clear();
                }
            }
        }
        Ok(())
    }

    /// Shows what else has changed of them since they were created. Takes those out that were deleted.
    async fn show_stored_changes(
        &self,
        performances: &mut Vec<v1::Performance>,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<(), Problem> {
        for (id, changes) in self.node.catalog.changes(first, last).await? {
            let name = names::of_performance(&id);
            if changes.is_deleted {
                performances.retain(|performance| performance.name != name);
            } else if let Some(shown) = performances.iter_mut().find(|performance| performance.name == name) {
                show_changes(shown, &changes);
            }
        }
        Ok(())
    }
}

fn venue_not_found(id: &VenueId) -> Problem {
    Problem::new(Reason::VenueNotFound, format!("there is no venue named venues/{id}"))
}

/// The `{venue}` of a name, if the caller may see it.
fn see_venue(caller: &Caller, field: &'static str, name: &str) -> Result<VenueId, Problem> {
    let id = names::venue(field, name)?;
    caller.may_see(id)?;
    Ok(id.into())
}

impl CatalogService {
    pub(super) async fn get_venue(
        &self,
        caller: &Caller,
        request: v1::GetVenueRequest,
    ) -> Result<v1::Venue, Problem> {
        let id = see_venue(caller, "name", &request.name)?;
        self.read_venue(&id).await
    }

    pub(super) async fn list_venues(
        &self,
        caller: &Caller,
        request: v1::ListVenuesRequest,
    ) -> Result<v1::ListVenuesResponse, Problem> {
        let (size, after) = VENUES.check_page("", request.page_size, &request.page_token)?;
        let after = caller.list_after(after).map(VenueId::from);
        let (mut found, size) = self.node.catalog.list_venues(after.as_ref(), size).await?;
        found.retain(|venue| caller.sees(venue.id.as_str()));
        let next_page_token = VENUES.cut_page("", &mut found, size, |venue| venue.id.to_string());
        let mut venues: Vec<v1::Venue> = found.iter().map(|venue| wire_venue(venue)).collect();
        if let (Some(first), Some(last)) = (found.first(), found.last()) {
            self.show_changes_of_venues(&mut venues, &first.id, &last.id).await?;
        }
        Ok(v1::ListVenuesResponse { venues, next_page_token })
    }

    pub(super) async fn list_seats(
        &self,
        caller: &Caller,
        request: v1::ListSeatsRequest,
    ) -> Result<v1::ListSeatsResponse, Problem> {
        let id = see_venue(caller, "parent", &request.parent)?;
        let query = SeatQuery::check(request)?;
        let venue = self.find_venue(&id).await?;
        query.read_page(venue, &self.listings, caller.buyer(), self.node.clock.machine()).await
    }

    pub(super) async fn upload_picture(
        &self,
        _: &Caller,
        request: v1::UploadPictureRequest,
    ) -> Result<v1::Picture, Problem> {
        let row = self.prepare_picture(request).await?;
        self.node.store.add_picture(&row).await?;
        Ok(pictures::wire_picture(&row))
    }

    pub(super) async fn validate_picture(
        &self,
        _: &Caller,
        request: v1::UploadPictureRequest,
    ) -> Result<v1::Picture, Problem> {
        Ok(pictures::wire_picture(&self.prepare_picture(request).await?))
    }

    pub(super) async fn validate_venue(
        &self,
        caller: &Caller,
        request: v1::ValidateVenueRequest,
    ) -> Result<v1::ValidateVenueResponse, Problem> {
        let id = see_venue(caller, "venue.name", request.venue.as_ref().map_or("", |it| &it.name))?;
        self.dry_run_venue(&id, request).await?;
        Ok(v1::ValidateVenueResponse {})
    }

    pub(super) async fn validate_performance(
        &self,
        caller: &Caller,
        request: v1::ValidatePerformanceRequest,
    ) -> Result<v1::ValidatePerformanceResponse, Problem> {
        let name = request.performance.as_ref().map_or("", |it| &it.name);
        let id = PerformanceId::from(caller.see_performance("performance.name", name)?);
        self.dry_run_performance(&id, request).await?;
        Ok(v1::ValidatePerformanceResponse {})
    }

    pub(super) async fn get_performance(
        &self,
        caller: &Caller,
        request: v1::GetPerformanceRequest,
    ) -> Result<v1::Performance, Problem> {
        let name = &request.name;
        let id = PerformanceId::from(caller.see_performance("name", name)?);
        // A performance on sale is in memory.
        let shard = self.node.directory.active_shard(id.as_str());
        let found = match &shard {
            Some(shard) => Some(Arc::clone(shard.performance())),
            None => self.node.catalog.performance(&id).await?,
        };
        let not_found = || dry_run::performance_not_found(&id);
        let info = found.ok_or_else(not_found)?;
        let mut performance = vec![wire_performance(id.as_str(), info.venue.as_str(), &info.spec)];
        // The store need only be asked for what the shard does not know.
        let may_be_cancelled = match &shard {
            Some(shard) => {
                let changes = shard.durable_changes(self.node.ack_timeout).await?;
                if changes.is_deleted {
                    return Err(not_found());
                }
                show_changes(&mut performance[0], &changes);
                shard.read_state(|state| state.cancelled_at()).is_some()
            }
            None => {
                self.show_stored_changes(&mut performance, &id, &id).await?;
                true
            }
        };
        if may_be_cancelled {
            self.show_cancellations(&mut performance, &id, &id, caller).await?;
        }
        hide_from_buyers(&mut performance, caller);
        performance.retain(|shown| !shown.draft || caller.sees_drafts());
        self.name_shows(&mut performance, caller).await?;
        performance.pop().ok_or_else(not_found)
    }

    pub(super) async fn list_performances(
        &self,
        caller: &Caller,
        request: v1::ListPerformancesRequest,
    ) -> Result<v1::ListPerformancesResponse, Problem> {
        let from = request.from_time.map(|time| required_time("from_time", Some(time))).transpose()?;
        let (size, after) = PERFORMANCES.check_page(&request.show, request.page_size, &request.page_token)?;
        let after = caller.list_after(after).map(PerformanceId::from);
        if let Some(buyer) = caller.buyer() {
            // How many there are is known later, and who has listed too much is refused before they are read.
            self.listings.add_performances(buyer, 0, Instant::now())?;
        }
        let wanted = match request.show.as_str() {
            "" => None,
            name => Some(self.find_dates_of_show(caller, "show", name).await?),
        };
        let from = from.unwrap_or_default();
        let mut found = list_current_among(&*self.node.store, wanted.as_ref(), from, after, size + 1).await?;
        found.retain(|(item, _)| caller.sees(item.id.as_str()));
        if let Some(buyer) = caller.buyer() {
            self.listings.add_performances(buyer, found.len(), Instant::now())?;
        }
        let next_page_token =
            PERFORMANCES.cut_page(&request.show, &mut found, size, |(item, _)| item.id.to_string());
        let mut performances = Vec::with_capacity(found.len());
        for (item, changes) in &found {
            let mut shown = wire_performance(item.id.as_str(), item.venue.as_str(), &item.spec);
            show_changes(&mut shown, changes);
            performances.push(shown);
        }
        if let (Some((first, _)), Some((last, _))) = (found.first(), found.last()) {
            self.show_cancellations(&mut performances, &first.id, &last.id, caller).await?;
        }
        hide_from_buyers(&mut performances, caller);
        performances.retain(|shown| !shown.draft || caller.sees_drafts());
        self.name_shows(&mut performances, caller).await?;
        if request.with_summaries {
            self.add_summaries(&mut performances, caller).await?;
        }
        Ok(v1::ListPerformancesResponse { performances, next_page_token })
    }
}

#[cfg(test)]
#[path = "create_tests.rs"]
mod tests;
