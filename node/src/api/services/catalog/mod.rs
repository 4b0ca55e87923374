//! The `Catalog` and `Shows` services: venues, performances and shows.

mod allotments;
mod copy;
mod create;
mod defaults;
mod dry_run;
mod former_starts;
mod handovers;
mod hints;
mod limits;
mod listings;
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
mod seat_prices;
mod seats;
mod sellers;
mod shows;
mod tax;
mod update;
mod update_venue;
mod venue;

use std::sync::Arc;

use earlybird_core::catalog::StoredVenue;
use earlybird_core::catalog::list_current_performances;
use earlybird_core::node::Node;
use earlybird_persistence::{PerformanceId, VenueId};
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_server::Catalog;
use tokio::sync::Semaphore;
use tokio::time::Instant;
use tonic::{Request, Response, Status};

use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;
use crate::api::wire::page::Listing;
use crate::api::wire::time::required_time;
use allotments::hide_from_buyers;
use listings::Listings;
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

    fn require_format_11(&self, what: &str) -> Result<(), Problem> {
        let is_begun = self.node.cluster.journal_form().form_to_write() >= earlybird_engine::Form::V11;
        if is_begun { Ok(()) } else { Err(Problem::needs_format(11, what)) }
    }

    /// A venue with its seats.
    async fn find_venue(&self, id: &VenueId) -> Result<Arc<StoredVenue>, Status> {
        let found = self.node.catalog.venue(id).await.map_err(Problem::from)?;
        let found = found.ok_or_else(|| venue_not_found(id))?;
        let changes = self.node.catalog.venue_changes(id).await.map_err(Problem::from)?;
        if changes.is_some_and(|changes| changes.is_deleted) { Err(venue_not_found(id)) } else { Ok(found) }
    }

    /// A venue as it is shown.
    async fn read_venue(&self, id: &VenueId) -> Result<v1::Venue, Status> {
        let found = self.node.catalog.summarize_venue(id).await.map_err(Problem::from)?;
        let mut shown = wire_venue(&*found.ok_or_else(|| venue_not_found(id))?);
        match self.node.catalog.venue_changes(id).await.map_err(Problem::from)? {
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
    ) -> Result<(), Status> {
        for changes in self.node.store.venue_changes(first, last).await.map_err(Problem::from)? {
            let name = names::of_venue(&changes.venue);
            if changes.is_deleted {
                venues.retain(|venue| venue.name != name);
            } else if let Some(shown) = venues.iter_mut().find(|venue| venue.name == name) {
                show_venue_changes(shown, &changes);
            }
        }
        Ok(())
    }

    /// Adds the cancellations to performances, whose ids run from `first` to `last`.
    async fn show_cancellations(
        &self,
        performances: &mut [v1::Performance],
        first: &PerformanceId,
        last: &PerformanceId,
        caller: &Caller,
    ) -> Result<(), Status> {
        for row in self.node.store.cancellations(first, last).await.map_err(Problem::from)? {
            let name = names::of_performance(&row.performance);
            if let Some(shown) = performances.iter_mut().find(|performance| performance.name == name) {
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
    ) -> Result<(), Status> {
        for (id, changes) in self.node.catalog.changes(first, last).await.map_err(Problem::from)? {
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

fn venue_not_found(id: &VenueId) -> Status {
    Problem::new(Reason::VenueNotFound, format!("there is no venue named venues/{id}")).into()
}

/// The `{venue}` of a name, if the caller may see it.
fn see_venue(caller: &Caller, field: &'static str, name: &str) -> Result<VenueId, Problem> {
    let id = names::venue(field, name)?;
    caller.may_see(id)?;
    Ok(id.into())
}

impl Catalog for CatalogService {
    async fn import_venue(
        &self,
        request: Request<v1::ImportVenueRequest>,
    ) -> Result<Response<v1::Venue>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        caller.may_see(&request.get_ref().venue_id)?;
        self.create_venue(request.into_inner()).await.map(Response::new)
    }

    async fn preview_venue(
        &self,
        request: Request<v1::ImportVenueRequest>,
    ) -> Result<Response<v1::PreviewVenueResponse>, Status> {
        Caller::of_request(&request).require_admin()?;
        self.preview_plan(request.get_ref()).await.map(Response::new)
    }

    async fn get_venue(&self, request: Request<v1::GetVenueRequest>) -> Result<Response<v1::Venue>, Status> {
        let id = see_venue(&Caller::of_request(&request), "name", &request.get_ref().name)?;
        self.read_venue(&id).await.map(Response::new)
    }

    async fn update_venue(
        &self,
        request: Request<v1::UpdateVenueRequest>,
    ) -> Result<Response<v1::Venue>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        if let Some(venue) = &request.get_ref().venue {
            see_venue(&caller, "venue.name", &venue.name)?;
        }
        self.change_venue(request.into_inner()).await.map(Response::new)
    }

    async fn delete_venue(
        &self,
        request: Request<v1::DeleteVenueRequest>,
    ) -> Result<Response<v1::DeleteVenueResponse>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        see_venue(&caller, "name", &request.get_ref().name)?;
        self.remove_venue(request.into_inner()).await.map(Response::new)
    }

    async fn list_venues(
        &self,
        request: Request<v1::ListVenuesRequest>,
    ) -> Result<Response<v1::ListVenuesResponse>, Status> {
        let caller = Caller::of_request(&request);
        let request = request.into_inner();
        let (size, after) = VENUES.check_page("", request.page_size, &request.page_token)?;
        let after = caller.list_after(after).map(VenueId::from);
        let (mut found, size) =
            self.node.catalog.list_venues(after.as_ref(), size).await.map_err(Problem::from)?;
        found.retain(|venue| caller.sees(venue.id.as_str()));
        let next_page_token = VENUES.cut_page("", &mut found, size, |venue| venue.id.to_string());
        let mut venues: Vec<v1::Venue> = found.iter().map(|venue| wire_venue(venue)).collect();
        if let (Some(first), Some(last)) = (found.first(), found.last()) {
            self.show_changes_of_venues(&mut venues, &first.id, &last.id).await?;
        }
        Ok(Response::new(v1::ListVenuesResponse { venues, next_page_token }))
    }

    async fn list_seats(
        &self,
        request: Request<v1::ListSeatsRequest>,
    ) -> Result<Response<v1::ListSeatsResponse>, Status> {
        let caller = Caller::of_request(&request);
        let request = request.into_inner();
        let id = see_venue(&caller, "parent", &request.parent)?;
        let query = SeatQuery::check(request)?;
        let venue = self.find_venue(&id).await?;
        Ok(Response::new(
            query.read_page(venue, &self.listings, caller.buyer(), self.node.clock.machine()).await?,
        ))
    }

    async fn create_performance(
        &self,
        request: Request<v1::CreatePerformanceRequest>,
    ) -> Result<Response<v1::Performance>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        caller.may_see(&request.get_ref().performance_id)?;
        if let Some(performance) = &request.get_ref().performance {
            caller.may_see(performance.venue.strip_prefix("venues/").unwrap_or_default())?;
        }
        self.new_performance(request.into_inner()).await.map(Response::new)
    }

    async fn get_seller(
        &self,
        request: Request<v1::GetSellerRequest>,
    ) -> Result<Response<v1::Seller>, Status> {
        Ok(Response::new(self.read_seller(&Caller::of_request(&request), request.into_inner()).await?))
    }

    async fn update_seller(
        &self,
        request: Request<v1::UpdateSellerRequest>,
    ) -> Result<Response<v1::Seller>, Status> {
        self.change_seller(&Caller::of_request(&request), request.into_inner()).await.map(Response::new)
    }

    async fn upload_picture(
        &self,
        request: Request<v1::UploadPictureRequest>,
    ) -> Result<Response<v1::Picture>, Status> {
        let row = self.prepare_picture(request.into_inner()).await?;
        self.node.store.add_picture(&row).await.map_err(Problem::from)?;
        Ok(Response::new(pictures::wire_picture(&row)))
    }

    async fn validate_picture(
        &self,
        request: Request<v1::UploadPictureRequest>,
    ) -> Result<Response<v1::Picture>, Status> {
        Ok(Response::new(pictures::wire_picture(&self.prepare_picture(request.into_inner()).await?)))
    }

    async fn get_picture(
        &self,
        request: Request<v1::GetPictureRequest>,
    ) -> Result<Response<v1::Picture>, Status> {
        Ok(Response::new(self.read_picture(&request.get_ref().name).await?))
    }

    async fn validate_venue(
        &self,
        request: Request<v1::ValidateVenueRequest>,
    ) -> Result<Response<v1::ValidateVenueResponse>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        let id =
            see_venue(&caller, "venue.name", request.get_ref().venue.as_ref().map_or("", |it| &it.name))?;
        self.dry_run_venue(&id, request.into_inner()).await?;
        Ok(Response::new(v1::ValidateVenueResponse {}))
    }

    async fn validate_performance(
        &self,
        request: Request<v1::ValidatePerformanceRequest>,
    ) -> Result<Response<v1::ValidatePerformanceResponse>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        let name = request.get_ref().performance.as_ref().map_or("", |it| &it.name);
        let id = PerformanceId::from(names::performance("performance.name", name)?);
        caller.may_see(id.as_str())?;
        self.dry_run_performance(&id, request.into_inner()).await?;
        Ok(Response::new(v1::ValidatePerformanceResponse {}))
    }

    async fn get_performance(
        &self,
        request: Request<v1::GetPerformanceRequest>,
    ) -> Result<Response<v1::Performance>, Status> {
        let caller = Caller::of_request(&request);
        let name = &request.get_ref().name;
        let id = PerformanceId::from(names::performance("name", name)?);
        caller.may_see(id.as_str())?;
        // A performance on sale is in memory.
        let shard = self.node.directory.active_shard(id.as_str());
        let found = match &shard {
            Some(shard) => Some(Arc::clone(shard.performance())),
            None => self.node.catalog.performance(&id).await.map_err(Problem::from)?,
        };
        let not_found =
            || Problem::new(Reason::PerformanceNotFound, format!("there is no performance named {name}"));
        let info = found.ok_or_else(not_found)?;
        let mut performance = vec![wire_performance(id.as_str(), info.venue.as_str(), &info.spec)];
        // The store need only be asked for what the shard does not know.
        let may_be_cancelled = match &shard {
            Some(shard) => {
                let changes = shard.durable_changes(self.node.ack_timeout).await.map_err(Problem::from)?;
                if changes.is_deleted {
                    return Err(not_found().into());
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
            self.show_cancellations(&mut performance, &id, &id, &caller).await?;
        }
        hide_from_buyers(&mut performance, &caller);
        performance.retain(|shown| !shown.draft || caller.sees_drafts());
        Ok(Response::new(performance.pop().ok_or_else(not_found)?))
    }

    async fn list_performances(
        &self,
        request: Request<v1::ListPerformancesRequest>,
    ) -> Result<Response<v1::ListPerformancesResponse>, Status> {
        let caller = Caller::of_request(&request);
        let request = request.into_inner();
        let from = request.from_time.map(|time| required_time("from_time", Some(time))).transpose()?;
        let (size, after) = PERFORMANCES.check_page("", request.page_size, &request.page_token)?;
        let after = caller.list_after(after).map(PerformanceId::from);
        if let Some(buyer) = caller.buyer() {
            // How many there are is known later, and who has listed too much is refused before they are read.
            self.listings.add_performances(buyer, 0, Instant::now())?;
        }
        let found =
            list_current_performances(&*self.node.store, from.unwrap_or_default(), after, size + 1).await;
        let mut found = found.map_err(Problem::from)?;
        found.retain(|(item, _)| caller.sees(item.id.as_str()));
        if let Some(buyer) = caller.buyer() {
            self.listings.add_performances(buyer, found.len(), Instant::now())?;
        }
        let next_page_token = PERFORMANCES.cut_page("", &mut found, size, |(item, _)| item.id.to_string());
        let mut performances = Vec::with_capacity(found.len());
        for (item, changes) in &found {
            let mut shown = wire_performance(item.id.as_str(), item.venue.as_str(), &item.spec);
            show_changes(&mut shown, changes);
            performances.push(shown);
        }
        if let (Some((first, _)), Some((last, _))) = (found.first(), found.last()) {
            self.show_cancellations(&mut performances, &first.id, &last.id, &caller).await?;
        }
        hide_from_buyers(&mut performances, &caller);
        performances.retain(|shown| !shown.draft || caller.sees_drafts());
        Ok(Response::new(v1::ListPerformancesResponse { performances, next_page_token }))
    }
}

#[cfg(test)]
#[path = "create_tests.rs"]
mod tests;
