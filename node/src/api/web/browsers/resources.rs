//! Venues as plain HTTP resources, which caches between the node and its buyers can keep for a second.
//!
//! ```text
//!  GET /v1/venues/{venue}                      the rows of a venue, with the places of their seats
//!  GET /v1/venues/{venue}/places               the same, packed
//! ```
//!
//! They need no session. So each is written once for all who read it, and names that the node does not know are looked up a few at a time:
//! who makes up names keeps the store from nobody. What is written has a share of the memory for clients, until the last reader has it:
//! a seat map in an on-sale has many versions, and slow readers keep each that they began.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use earlybird_core::catalog::{Catalog, Venue};
use earlybird_engine::SeatIndex;
use earlybird_persistence::{PerformanceId, StoreError, VenueId};
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use http::header::AUTHORIZATION;
use http::{Request, Response};
use quick_cache::sync::Cache;
use serde::Serialize;
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::timeout;
use tonic::Status;

use super::found::{Found, Packing, compress, send_found};
use super::places::{RowSeats, pack_places};
use super::shared_read::SharedRead;
use crate::api::auth::{BrowserSessions, Caller};
use crate::api::errors::{Problem, Reason};
use crate::api::listener::memory::ResourceMemory;
use crate::api::listener::refusals::out_of_memory;
use crate::api::pipeline::Calls;
use crate::api::wire::names;

/// Venues that are kept as they are sent.
const VENUES_MAX: usize = 64;
/// Seat maps and terms, likewise.
const PERFORMANCE_PARTS_MAX: usize = 512;
/// Names that are looked up at a time. The store has a few connections for all that is read.
const LOOKUPS_MAX: usize = 2;
/// Readers who wait for such a name, each with some ten kilobytes. Others are refused at once.
const WAITING_MAX: usize = 512;
/// How long a name waits to be looked up.
const LOOKUP_WAIT_MAX: Duration = Duration::from_secs(2);
/// How long a call to the owner of a performance may take: that of a session which the node opens for itself.
const CALL_MAX: Duration = Duration::from_secs(60);

pub(super) struct Resources {
    pub(super) catalog: Arc<Catalog>,
    sessions: Arc<BrowserSessions>,
    venues: Cache<(String, Packing), Found>,
    /// By the performance, and the packing of its part.
    pub(super) performances: Cache<(String, Packing), Arc<SharedRead>>,
    memory: Arc<ResourceMemory>,
    lookups: Semaphore,
    waiting: Semaphore,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct VenueBody<'a> {
    name: &'a str,
    display_name: &'a str,
    categories: &'a [Box<str>],
    /// In the order of the seats' numbers in the API.
    rows: Vec<RowBody<'a>>,
}

#[derive(Serialize)]
struct RowBody<'a> {
    zone: &'a str,
    row: &'a str,
    seats: Vec<&'a str>,
    /// The number of each seat's category.
    categories: Vec<u16>,
    x: Vec<f64>,
    y: Vec<f64>,
}

impl Resources {
    pub(super) fn new(
        catalog: Arc<Catalog>,
        sessions: Arc<BrowserSessions>,
        memory: Arc<ResourceMemory>,
    ) -> Self {
        Self {
            catalog,
            sessions,
            venues: Cache::new(VENUES_MAX),
            performances: Cache::new(PERFORMANCE_PARTS_MAX),
            memory,
            lookups: Semaphore::new(LOOKUPS_MAX),
            waiting: Semaphore::new(WAITING_MAX),
        }
    }

    /// Answers a GET. What it needs is asked of `calls`, so that it counts as any call does and finds the owner of a performance.
    pub(super) async fn find_resource(&self, request: &Request<()>, calls: Calls) -> Response<Bytes> {
        let path: Vec<&str> = request.uri().path().split('/').skip(1).collect();
        let found = match path[..] {
            ["v1", "venues", venue] => self.read_venue(venue, Packing::Json, calls).await,
            ["v1", "venues", venue, "places"] => self.read_venue(venue, Packing::Binary, calls).await,
            _ => Err(Status::not_found("there is no such resource")),
        };
        send_found(found, request.headers())
    }

    /// Only a name that the node does not know needs a place, so that made-up ones keep nobody from the others.
    pub(super) fn begin_waiting(&self, is_known: bool) -> Result<Option<SemaphorePermit<'_>>, Problem> {
        let place = (!is_known).then(|| self.waiting.try_acquire()).transpose();
        place.map_err(|_| Problem::new(Reason::Overloaded, "too many lookups are in progress; retry later"))
    }

    async fn read_venue(&self, venue: &str, packing: Packing, calls: Calls) -> Result<Found, Status> {
        let key = (venue.to_owned(), packing);
        let Some(known) = self.venues.get(&key) else {
            let _place = self.begin_waiting(self.catalog.knows_venue(&venue.into()))?;
            let write = async {
                self.require_venue(&venue.into()).await?;
                self.write_venue(venue, packing, calls, None).await
            };
            return self.venues.get_or_insert_async(&key, write).await;
        };
        let found = self.write_venue(venue, packing, calls, Some(&known)).await?;
        if found.tag != known.tag {
            self.venues.insert(key, found.clone());
        }
        Ok(found)
    }

    /// Writes the venue, unless it is the `known` one. Only its name may change.
    async fn write_venue(
        &self,
        venue: &str,
        packing: Packing,
        calls: Calls,
        known: Option<&Found>,
    ) -> Result<Found, Status> {
        let request = self.build_own_request(v1::GetVenueRequest { name: names::of_venue(venue) });
        let summary = CatalogClient::new(calls).get_venue(request).await?.into_inner();
        let created = summary.create_time.unwrap_or_default();
        let tag = format!("\"{:x}-{:x}-{}\"", created.seconds, created.nanos, summary.etag);
        if let Some(known) = known.filter(|known| known.tag == tag) {
            return Ok(known.clone());
        }
        let found = self.catalog.venue(&VenueId::from(venue)).await.map_err(Problem::from)?;
        let found = found.ok_or_else(|| Problem::new(Reason::VenueNotFound, "the venue no longer exists"))?;
        let body = match packing {
            Packing::Json => write_json(&describe_venue(&summary, &found.venue))?,
            Packing::Binary => pack_places(&list_rows(&found.venue)),
        };
        self.encode_resource(tag, packing, body)
    }

    pub(super) fn encode_resource(
        &self,
        tag: String,
        packing: Packing,
        body: Vec<u8>,
    ) -> Result<Found, Status> {
        let gzip = compress(&body).map(|gzip| self.count_body(gzip)).transpose()?;
        Ok(Found { tag, packing, body: self.count_body(body)?, gzip })
    }

    /// Counts a resource against the memory that there is for them.
    ///
    /// # Errors
    /// `OVERLOADED` when those that are being read have taken all of it.
    fn count_body(&self, body: Vec<u8>) -> Result<Bytes, Status> {
        self.memory.count_resource(body.into_boxed_slice()).or_else(|body| {
            // What is only kept for the next reader makes room.
            self.venues.retain(|_, _| false);
            self.performances.retain(|_, _| false);
            self.memory.count_resource(body).map_err(|_| out_of_memory())
        })
    }

    pub(super) async fn require_performance(&self, id: &PerformanceId) -> Result<(), Problem> {
        let exists = self.catalog.knows_performance(id) || self.look_up(self.catalog.performance(id)).await?;
        if exists && !self.catalog.is_draft(id).await? {
            return Ok(());
        }
        Err(Problem::new(Reason::PerformanceNotFound, "there is no such performance"))
    }

    async fn require_venue(&self, id: &VenueId) -> Result<(), Problem> {
        if self.catalog.knows_venue(id) || self.look_up(self.catalog.summarize_venue(id)).await? {
            return Ok(());
        }
        Err(Problem::new(Reason::VenueNotFound, "there is no such venue"))
    }

    /// Whether the store has something of a name, which may be made up. It waits while others are looked up.
    pub(super) async fn look_up<T>(
        &self,
        read: impl Future<Output = Result<Option<T>, StoreError>>,
    ) -> Result<bool, Problem> {
        let Ok(_permit) = timeout(LOOKUP_WAIT_MAX, self.lookups.acquire()).await else {
            return Err(Problem::new(Reason::Overloaded, "too many lookups are in progress; retry later"));
        };
        Ok(read.await?.is_some())
    }

    /// A request of the node's own. Where another node owns the performance, that one is shown a session without a buyer.
    pub(super) fn build_own_request<T>(&self, message: T) -> tonic::Request<T> {
        let mut request = tonic::Request::new(message);
        request.extensions_mut().insert(Caller::default());
        let (token, _) = self.sessions.open_session(String::new(), String::new(), String::new(), CALL_MAX);
        if let Ok(token) = format!("Bearer {token}").parse() {
            request.metadata_mut().insert(AUTHORIZATION.as_str(), token);
        }
        request
    }
}

/// In the order of the seats' numbers in the API.
fn list_rows(venue: &Venue) -> Vec<RowSeats<'_>> {
    let mut seats = (0..).map_while(|seat| venue.seat(SeatIndex(seat)));
    let rows = venue.layout.0.seats.chunk_by(|place, next| place.row == next.row);
    rows.map(|row| row.iter().zip(&mut seats).map(|(place, seat)| (seat, place.category.0)).collect())
        .collect()
}

fn describe_venue<'a>(summary: &'a v1::Venue, venue: &'a Venue) -> VenueBody<'a> {
    let describe_row = |seats: RowSeats<'a>| {
        let (first, _) = seats.first()?;
        let labels = || seats.iter().map(|(seat, _)| seat.label);
        Some(RowBody {
            zone: first.zone,
            row: first.row,
            seats: labels().map(|label| &*label.number).collect(),
            categories: seats.iter().map(|(_, category)| *category).collect(),
            x: labels().map(|label| f64::from(label.x_hundredths) / 100.0).collect(),
            y: labels().map(|label| f64::from(label.y_hundredths) / 100.0).collect(),
        })
    };
    let rows = list_rows(venue).into_iter().filter_map(describe_row).collect();
    let v1::Venue { name, display_name, .. } = summary;
    VenueBody { name, display_name, categories: &venue.layout.0.categories, rows }
}

pub(super) fn write_json(body: &impl Serialize) -> Result<Vec<u8>, Status> {
    serde_json::to_vec(body).map_err(|error| Status::internal(error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::listener::memory::ClientMemory;
    use earlybird_core::config::Config;
    use earlybird_core::node::Node;
    use earlybird_core::node::house_for_tests::House;
    use earlybird_core::runtime::clock::Clock;
    use http::StatusCode;
    use tonic::Code;

    /// The resources of a node whose clients may take so much memory.
    fn open(node: &Node, memory_bytes_max: usize) -> Resources {
        let sessions = BrowserSessions::new(None, Arc::new(Clock::unsynchronised()));
        let memory = ResourceMemory::new(&Arc::new(ClientMemory::new(memory_bytes_max)));
        Resources::new(Arc::clone(&node.catalog), Arc::new(sessions), memory)
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn names_that_are_made_up_keep_the_store_from_nobody() {
        let house = House::new();
        let (node, carmen) = house.start(&Config::default()).await;
        let tosca = house.create(&*node.store, "tosca").await;
        let resources = open(&node, 1_000_000);
        let refusal = async |name: &str| {
            let found = resources.require_performance(&name.into()).await;
            found.err().map(|problem| Status::from(problem).code())
        };

        let others = resources.lookups.acquire_many(LOOKUPS_MAX as u32).await.unwrap();
        assert_eq!(refusal(carmen.performance().id.as_str()).await, None, "the node knows it");
        assert_eq!(
            refusal("made-up").await,
            Some(Code::ResourceExhausted),
            "others are looked up for too long"
        );
        let mut waiting = Box::pin(refusal(tosca.as_str()));
        assert!(futures::poll!(&mut waiting).is_pending());
        drop(others);
        assert_eq!(waiting.await, None);
        assert_eq!(refusal("made-up").await, Some(Code::NotFound));
        assert_eq!(resources.lookups.available_permits(), LOOKUPS_MAX);
        node.drain().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn slow_readers_cannot_keep_any_number_of_versions() {
        let house = House::new();
        let (node, _) = house.start(&Config::default()).await;
        let resources = open(&node, 400);
        // Of the hundred bytes for resources, each takes fifty.
        let write = || {
            resources
                .count_body(vec![1; 50])
                .map_err(|refusal| send_found(Err(refusal), &Default::default()).status())
        };
        let kept = Found { tag: String::new(), packing: Packing::Json, body: write().unwrap(), gzip: None };
        let shared = SharedRead::default();
        assert!(shared.read(async { Ok(Default::default()) }, |_, _| Ok(kept)).await.is_ok());
        resources.performances.insert(("carmen".to_owned(), Packing::Json), shared.into());
        let first = write().unwrap();
        let _second = write().unwrap();
        assert!(resources.performances.is_empty(), "what nobody reads makes room");
        assert_eq!(write(), Err(StatusCode::SERVICE_UNAVAILABLE));
        drop(first);
        assert!(write().is_ok());
        node.drain().await;
    }
}
