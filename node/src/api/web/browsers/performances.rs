//! The public resources of a performance: `GET /v1/performances/{performance}/seats` and `/terms`.
//!
//! The node reads them with its own rights, so this file removes what a buyer must not see.

use std::sync::Arc;
use std::time::Duration;

use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use prost::Message as _;
use serde::Serialize;
use tonic::{Code, Status};

use super::found::{Found, Packing};
use super::resources::{Resources, write_json};
use crate::api::errors::Problem;
use crate::api::pipeline::Calls;
use crate::api::viewers::Viewers;
use crate::api::wire::names;

/// Without a crowd, only readers who ask at the same time share a read.
const SHARED_IN_CROWD_FOR: Duration = Duration::from_millis(100);

#[derive(Clone, Copy)]
pub(super) enum PerformancePart {
    Seats,
    Terms,
}

pub(super) struct PublicPerformances {
    resources: Arc<Resources>,
    viewers: Arc<Viewers>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct SeatMapBody {
    performance: String,
    /// As text, since numbers of JavaScript end at 2^53.
    version: String,
    generation: String,
    /// A digit for each seat: the number of its `SeatState`.
    states: String,
    performance_etag: String,
    cancelled: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pause: Option<PauseBody>,
    #[serde(skip_serializing_if = "Option::is_none")]
    poll_ms: Option<u128>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct PauseBody {
    reason: String,
    holds_wait: bool,
}

/// The id of the performance in a path, and the part that it asks for.
pub(super) fn part_in_path(path: &str) -> Option<(&str, PerformancePart)> {
    match path.strip_prefix("/v1/performances/")?.split_once('/')? {
        (id, "seats") => Some((id, PerformancePart::Seats)),
        (id, "terms") => Some((id, PerformancePart::Terms)),
        _ => None,
    }
}

impl PublicPerformances {
    pub(super) fn new(resources: Arc<Resources>, viewers: Arc<Viewers>) -> Self {
        Self { resources, viewers }
    }

    pub(super) async fn read_part(
        &self,
        id: &str,
        part: PerformancePart,
        calls: Calls,
    ) -> Result<Found, Status> {
        let packing = match part {
            PerformancePart::Seats => Packing::Json,
            PerformancePart::Terms => Packing::Binary,
        };
        let (resources, key) = (&self.resources, (id.to_owned(), packing));
        let shared = match resources.performances.get(&key) {
            Some(known) => known,
            None => {
                let _place = resources.begin_waiting(resources.catalog.knows_performance(&id.into()))?;
                let look_up =
                    async { resources.require_performance(&id.into()).await.map(|()| Arc::default()) };
                resources.performances.get_or_insert_async(&key, look_up).await?
            }
        };
        let fetch = async {
            let (name, poll_interval) = (names::of_performance(id), self.viewers.choose_poll_interval());
            let body = match part {
                PerformancePart::Seats => Box::pin(self.write_seats(name, poll_interval, calls)).await?,
                PerformancePart::Terms => Box::pin(self.write_terms(name, calls)).await?,
            };
            Ok((body, poll_interval.map_or(Duration::ZERO, |_| SHARED_IN_CROWD_FOR)))
        };
        let result = shared.read(fetch, |tag, body| resources.encode_resource(tag, packing, body)).await;
        if result.as_ref().is_err_and(|error| error.code() == Code::NotFound) {
            resources.performances.remove(&key);
        }
        result
    }

    async fn write_seats(
        &self,
        performance: String,
        poll_interval: Option<Duration>,
        calls: Calls,
    ) -> Result<Vec<u8>, Status> {
        let request = self.resources.build_own_request(v1::GetSeatMapRequest { performance });
        let map = SeatingClient::new(calls).get_seat_map(request).await?.into_inner();
        write_json(&SeatMapBody {
            performance: map.performance,
            version: map.version.to_string(),
            generation: map.generation.to_string(),
            states: map.states.iter().map(|state| char::from(b'0' + state)).collect(),
            performance_etag: map.performance_etag,
            cancelled: map.cancelled,
            pause: map.pause.map(|pause| PauseBody { reason: pause.reason, holds_wait: pause.holds_wait }),
            poll_ms: poll_interval.map(|interval| interval.as_millis()),
        })
    }

    async fn write_terms(&self, name: String, calls: Calls) -> Result<Vec<u8>, Status> {
        let mut catalog = CatalogClient::new(calls);
        let request = self.resources.build_own_request(v1::GetPerformanceRequest { name });
        let mut performance = catalog.get_performance(request).await?.into_inner();
        // A map asks for its buyer's allotments only if there are any, and says when released seats go on sale.
        for allotment in &mut performance.allotments {
            let release_time = allotment.release_time;
            let seats =
                if release_time.is_some() { std::mem::take(&mut allotment.seats) } else { Vec::new() };
            *allotment = v1::Allotment { seats, release_time, ..Default::default() };
        }
        performance.relative_times.clear();
        if let Some(cancellation) = &mut performance.cancellation {
            cancellation.cancelled_by.clear();
        }
        let request =
            self.resources.build_own_request(v1::GetVenueRequest { name: performance.venue.clone() });
        let mut venue = catalog.get_venue(request).await?.into_inner();
        if venue.time_zone.is_empty() {
            let id = names::performance_in(&performance.name).unwrap_or_default();
            let seller = self.resources.catalog.sellers.find_seller_of(id).await.map_err(Problem::from)?;
            venue.time_zone.clone_from(&seller.time_zone);
        }
        Ok(v1::PublicTerms { performance: Some(performance), venue: Some(venue) }.encode_to_vec())
    }
}
