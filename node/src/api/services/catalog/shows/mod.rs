//! The `Shows` service: what people look for, and its dates with places and prices.

mod change;
mod copies;
mod dates;
mod query;
mod stored_dates;

pub(super) use change::{FIELDS, check_show_fields};
pub(super) use stored_dates::DATES_MAX;

use earlybird_core::catalog::ShowDate;
use earlybird_core::shows::{ListedShow, ShowFilter, ShowPlace};
use earlybird_persistence::ShowId;
use earlybird_proto::v1;
use prost::Message as _;
use tokio::time::Instant;

use super::CatalogService;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::time::{wire_span, wire_time};
use crate::api::wire::{names, validate};

const SHOWS: Listing = Listing { name: "shows", size_default: 20, size_max: 100 };
const ALL_SHOWS: Listing = Listing { name: "all shows", size_default: 100, size_max: 1_000 };

/// A page of `ListShows` ends early so that it stays within gRPC's default limit.
const PAGE_BYTES_MAX: usize = 3 << 20;

/// Performances that a buyer lists by a search: each looks at all shows. That is ten searches a second.
const LISTED_BY_SEARCH: usize = 50;

impl CatalogService {
    /// A show as it is now.
    pub(in crate::api::services) async fn read_show(&self, id: &ShowId) -> Result<v1::Show, Problem> {
        let found = self.node.shows.find_show(id).await?;
        Ok(wire_show(&found.ok_or_else(|| show_not_found(id))?))
    }

    /// Counts the dates that a caller is told. A buyer who has listed too much by them is refused the next time.
    fn count_dates(&self, caller: &Caller, shows: &[v1::Show]) {
        if let Some(buyer) = caller.buyer() {
            let dates = shows.iter().map(|show| show.dates.len()).sum();
            drop(self.listings.add_dates(buyer, dates, Instant::now()));
        }
    }
}

/// Checks that a caller may see a show, and the performances that are to be its dates.
fn see_show(caller: &Caller, id: &str, wanted: Option<&v1::Show>) -> Result<(), Problem> {
    caller.may_see(id)?;
    for date in wanted.into_iter().flat_map(|show| &show.dates) {
        caller.may_see(names::performance_in(&date.performance).unwrap_or_default())?;
    }
    Ok(())
}

fn show_not_found(id: &ShowId) -> Problem {
    Problem::new(Reason::ShowNotFound, format!("there is no show named shows/{id}"))
}

fn wire_show(show: &ListedShow) -> v1::Show {
    let spec = &show.spec;
    v1::Show {
        name: names::of_show(&show.id),
        title: spec.title.to_string(),
        artist: spec.artist.to_string(),
        genre: spec.genre.to_string(),
        poster_url: spec.poster_url.to_string(),
        running_time: spec.running_time.map(wire_span),
        age_min: spec.age_min,
        description: spec.description.clone(),
        poster: spec.poster.clone(),
        organiser: spec.organiser.to_string(),
        dates: spec.dates.iter().filter(|date| !date.sale.is_deleted).map(wire_date).collect(),
        create_time: Some(wire_time(show.created_at)),
        etag: show.revision.to_string(),
    }
}

/// A show without deleted dates, with the figures that staff see of each date.
fn wire_with_figures(listed: &ListedShow) -> v1::Show {
    let mut show = wire_show(listed);
    for (shown, date) in show.dates.iter_mut().zip(&listed.spec.dates) {
        shown.sold_seats = date.sale.figures.map(|figures| figures.sold_seats);
        shown.attendance = date.sale.figures.map(|figures| figures.attendance);
    }
    show
}

fn wire_date(date: &ShowDate) -> v1::ShowDate {
    v1::ShowDate {
        performance: names::of_performance(&date.performance),
        venue: names::of_venue(&date.venue),
        venue_display_name: date.venue_name.to_string(),
        start_time: date.sale.start_time.map(wire_time),
        currency_code: date.currency.to_string(),
        price_min_minor: date.sale.price_min_minor,
        price_max_minor: date.sale.price_max_minor,
        free_seats: date.sale.free_seats,
        capacity: date.capacity,
        cancelled: date.sale.is_cancelled,
        draft: date.sale.is_draft,
        sold_seats: None,
        attendance: None,
    }
}

impl CatalogService {
    pub(in crate::api::services) async fn get_show(
        &self,
        caller: &Caller,
        request: v1::GetShowRequest,
    ) -> Result<v1::Show, Problem> {
        let id = ShowId::from(names::show("name", &request.name)?);
        caller.may_see(id.as_str())?;
        if let Some(buyer) = caller.buyer() {
            self.listings.add_performances(buyer, 1, Instant::now())?;
        }
        let mut show = self.read_show(&id).await?;
        if !caller.sees_drafts() && show.dates.iter().any(|date| date.draft) {
            show.dates.retain(|date| !date.draft);
            if show.dates.is_empty() {
                return Err(show_not_found(&id));
            }
        }
        self.count_dates(caller, std::slice::from_ref(&show));
        Ok(show)
    }

    pub(in crate::api::services) async fn update_show(
        &self,
        caller: &Caller,
        request: v1::UpdateShowRequest,
    ) -> Result<v1::Show, Problem> {
        if let Some(show) = &request.show {
            see_show(caller, names::show("show.name", &show.name)?, Some(show))?;
        }
        self.change_show(request, None).await
    }

    pub(in crate::api::services) async fn validate_show(
        &self,
        caller: &Caller,
        request: v1::ValidateShowRequest,
    ) -> Result<v1::ValidateShowResponse, Problem> {
        let show = request.show.as_ref();
        let id = ShowId::from(names::show("show.name", show.map_or("", |show| &show.name))?);
        see_show(caller, id.as_str(), show)?;
        self.dry_run_show(&id, request).await?;
        Ok(v1::ValidateShowResponse {})
    }

    pub(in crate::api::services) async fn list_shows(
        &self,
        caller: &Caller,
        request: v1::ListShowsRequest,
    ) -> Result<v1::ListShowsResponse, Problem> {
        if let Some(buyer) = caller.buyer() {
            self.listings.add_performances(buyer, LISTED_BY_SEARCH, Instant::now())?;
        }
        let (from, before) = validate::period(request.from_time.as_ref(), request.to_time.as_ref())?;
        let list = format!("{from:?} {before:?}");
        let (size, after) = ALL_SHOWS.check_page(&list, request.page_size, &request.page_token)?;
        let id_prefix = caller.organiser().map(names::organiser_prefix).unwrap_or_default();
        let filter = ShowFilter { id_prefix, with_drafts: caller.sees_drafts(), from, before };
        let page = self.node.shows.list(filter, after.map(ShowId::from), size).await?;

        let (mut shows, mut bytes) = (Vec::new(), 0);
        for show in
            page.shows.iter().map(if caller.buyer().is_some() { wire_show } else { wire_with_figures })
        {
            bytes += show.encoded_len();
            if bytes > PAGE_BYTES_MAX && !shows.is_empty() {
                break;
            }
            shows.push(show);
        }
        let has_more = page.has_more || shows.len() < page.shows.len();
        let last = page.shows[..shows.len()].last().filter(|_| has_more);
        let next_page_token =
            last.map(|last| ALL_SHOWS.page_token(&list, last.id.as_str())).unwrap_or_default();
        self.count_dates(caller, &shows);
        Ok(v1::ListShowsResponse { shows, next_page_token })
    }

    pub(in crate::api::services) async fn search_shows(
        &self,
        caller: &Caller,
        request: v1::SearchShowsRequest,
    ) -> Result<v1::SearchShowsResponse, Problem> {
        if let Some(buyer) = caller.buyer() {
            self.listings.add_performances(buyer, LISTED_BY_SEARCH, Instant::now())?;
        }
        let mut request = request;
        let page_size = std::mem::take(&mut request.page_size);
        let page_token = std::mem::take(&mut request.page_token);
        let mut query = query::check_query(&request, self.node.clock.now())?;
        query.with_drafts = caller.sees_drafts();
        query.id_prefix = caller.organiser().map(names::organiser_prefix).unwrap_or_default();
        // All that is left of the request says which list it is, and a token is for one list.
        let list = format!("{request:?}");
        let (size, after) = SHOWS.check_page(&list, page_size, &page_token)?;
        let after = after.as_deref().and_then(ShowPlace::parse);
        let mut found = self.node.shows.search(&query, after.as_ref(), size + 1).await?;
        let next_page_token = SHOWS.cut_page(&list, &mut found, size, |found| found.place.to_string());
        let shows: Vec<v1::Show> = found.iter().map(|found| wire_show(&found.show)).collect();
        self.count_dates(caller, &shows);
        Ok(v1::SearchShowsResponse { shows, next_page_token })
    }
}
