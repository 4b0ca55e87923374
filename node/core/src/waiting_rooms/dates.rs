//! The calls of a room to its dates, the performances that have joined it, on whichever node owns them.
//!
//! Every call ends within two seconds and is not retried here: the room tries again at its next tick.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::Timestamp;
use earlybird_persistence::{BuyerId, PerformanceId, VenueId};
use earlybird_proto::cluster::peer_client::PeerClient;
use earlybird_proto::cluster::{
    AdmissionsResponse, AdmitRequest, DateCategory, DateFault, DateStage, ReadAdmissionRequest,
    ReadDateRequest, ReadDateResponse,
};
use earlybird_proto::v1::waiting_room_status::State as DateState;
use earlybird_proto::{names, time, v1};
use quick_cache::sync::Cache;
use tokio::time::{Instant, timeout};
use tonic::{Response, Status};

use crate::catalog::Catalog;
use crate::cluster::{Cluster, PeerChannel, has_not_connected};
use crate::runtime::clock::millis;
use crate::sale::directory::{Directory, ROOM_CALL_MAX};

/// How long a room waits for another node: that node's own limit, and time for the network.
const PEER_CALL_MAX: Duration = ROOM_CALL_MAX.saturating_add(Duration::from_millis(500));
/// How often a venue's time zone is read again, and how long that read may delay the figures.
const TIME_ZONE_KEPT_FOR: Duration = Duration::from_secs(10);
const TIME_ZONE_WAIT_MAX: Duration = Duration::from_millis(250);
const TIME_ZONES_CACHED_MAX: usize = 1_000;

/// The figures of one date, for one room.
#[derive(Clone, Debug, PartialEq)]
pub struct DateFigures {
    /// The date as the room's status shows it, with `ready` left at 0. Buyers can be admitted in the states `ADMITTING` and `SOLD_OUT`.
    pub status: v1::WaitingRoomDate,
    /// Empty for a performance of the operator.
    pub organiser: Box<str>,
    /// When the last phase that names the room closes, or when the performance was cancelled if that is earlier.
    pub closes_at: Timestamp,
    /// The seats that the room's buyers may hold: free, held or sold.
    pub seats: u32,
    pub free: u32,
    /// Seats that may come back.
    pub held: u32,
    /// The number of holds that admitted buyers have ever made, and of the seats in them.
    pub holds: u64,
    pub held_seats: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DateError {
    /// This call has admitted no buyer: the performance does not exist, its sale is paused, or no open phase names the room.
    #[error("no phase with the waiting room is on sale")]
    NotOnSale,
    /// This call has admitted no buyer, and a retry may succeed.
    #[error("the performance is unavailable")]
    Unavailable,
    /// The buyers may have been admitted. Only [`Dates::admit_buyers`] fails so.
    #[error("the outcome of the admission is unknown")]
    Unknown,
}

pub struct Dates {
    cluster: Arc<Cluster>,
    directory: Arc<Directory>,
    catalog: Arc<Catalog>,
    /// The time zone of each venue, with the time of the last attempt to read it. It outlasts a failure of the store.
    time_zones: Cache<PerformanceId, (Instant, String)>,
}

impl Dates {
    pub fn new(cluster: Arc<Cluster>, directory: Arc<Directory>, catalog: Arc<Catalog>) -> Self {
        Self { cluster, directory, catalog, time_zones: Cache::new(TIME_ZONES_CACHED_MAX) }
    }

    /// Reads the figures of a date. `None` if the performance does not exist, or none of its phases names the room. `grades` are those
    /// that may enter the room. An admitted buyer without a hold counts as choosing for `choosing_span`.
    ///
    /// The call loads the performance and keeps it in memory, so a room without visitors should not make it at every tick.
    ///
    /// # Errors
    /// [`DateError::Unavailable`].
    pub async fn read_figures(
        &self,
        room: &str,
        grades: &[String],
        performance: &PerformanceId,
        choosing_span: Duration,
    ) -> Result<Option<DateFigures>, DateError> {
        let request = ReadDateRequest {
            performance: performance.to_string(),
            room: room.to_owned(),
            choosing_span_ms: millis(choosing_span),
            grades: grades.to_vec(),
        };
        let response = match self.connect_owner(performance)? {
            None => self.directory.read_date(request).await,
            Some(mut owner) => {
                Self::await_peer(owner.read_date(request)).await.map_err(|_| DateError::Unavailable)?
            }
        };
        match self.check_fault(response.fault) {
            Ok(()) if response.stage() != DateStage::Unspecified => {}
            Ok(()) | Err(DateError::NotOnSale) => return Ok(None),
            Err(_) => return Err(DateError::Unavailable),
        }
        let time_zone = self.find_time_zone(performance, response.venue.as_str().into()).await;
        Ok(Some(build_figures(performance, response, time_zone)))
    }

    /// Admits buyers for `ttl`, durably, all or none. Returns how long each admission is still valid, in the order of `buyers`. A buyer
    /// with a valid admission keeps its deadline, so the call is safe to repeat.
    ///
    /// # Errors
    /// See [`DateError`].
    pub async fn admit_buyers(
        &self,
        room: &str,
        performance: &PerformanceId,
        buyers: &[BuyerId],
        ttl: Duration,
    ) -> Result<Vec<Duration>, DateError> {
        let request = AdmitRequest {
            performance: performance.to_string(),
            room: room.to_owned(),
            buyers: buyers.iter().map(BuyerId::to_string).collect(),
            ttl_ms: millis(ttl),
        };
        let AdmissionsResponse { fault, remaining_ms } = match self.connect_owner(performance)? {
            None => self.directory.admit(request).await,
            Some(mut owner) => Self::await_peer(owner.admit(request)).await?,
        };
        self.check_fault(fault)?;
        Ok(remaining_ms.into_iter().map(Duration::from_millis).collect())
    }

    /// How long a buyer's durable admission by the room is still valid; `None` without a valid one. The span does not shrink while the
    /// sale is paused.
    ///
    /// # Errors
    /// [`DateError::Unavailable`].
    pub async fn read_admission(
        &self,
        room: &str,
        performance: &PerformanceId,
        buyer: &BuyerId,
    ) -> Result<Option<Duration>, DateError> {
        let request = ReadAdmissionRequest {
            performance: performance.to_string(),
            room: room.to_owned(),
            buyer: buyer.to_string(),
        };
        let AdmissionsResponse { fault, remaining_ms } = match self.connect_owner(performance)? {
            None => self.directory.read_admission(request).await,
            Some(mut owner) => {
                Self::await_peer(owner.read_admission(request)).await.map_err(|_| DateError::Unavailable)?
            }
        };
        match self.check_fault(fault) {
            Ok(()) => Ok(remaining_ms.into_iter().find(|ms| *ms > 0).map(Duration::from_millis)),
            Err(DateError::NotOnSale) => Ok(None),
            Err(_) => Err(DateError::Unavailable),
        }
    }

    /// A client for the owner node of a performance. `None` if that is this node.
    fn connect_owner(
        &self,
        performance: &PerformanceId,
    ) -> Result<Option<PeerClient<PeerChannel>>, DateError> {
        if self.directory.owns_performance(performance) {
            return Ok(None);
        }
        let view = self.cluster.view();
        let owner = view.owner_of(performance.as_str()).and_then(|owner| owner.node.as_ref());
        let other = owner.filter(|node| node.id != *self.cluster.node());
        let client = other.and_then(|node| self.cluster.peer_client(&node.id).ok());
        client.map(Some).ok_or(DateError::Unavailable)
    }

    async fn await_peer<T>(call: impl Future<Output = Result<Response<T>, Status>>) -> Result<T, DateError> {
        match timeout(PEER_CALL_MAX, call).await {
            Ok(Ok(response)) => Ok(response.into_inner()),
            Ok(Err(status)) if has_not_connected(&status) => Err(DateError::Unavailable),
            Ok(Err(_)) | Err(_) => Err(DateError::Unknown),
        }
    }

    fn check_fault(&self, fault: i32) -> Result<(), DateError> {
        match DateFault::try_from(fault) {
            Ok(DateFault::Unspecified) => Ok(()),
            Ok(DateFault::NotFound | DateFault::NotOnSale) => Err(DateError::NotOnSale),
            Ok(DateFault::NotOwner) => {
                self.cluster.request_refresh();
                Err(DateError::Unavailable)
            }
            Ok(DateFault::Unavailable) => Err(DateError::Unavailable),
            Ok(DateFault::Unknown) | Err(_) => Err(DateError::Unknown),
        }
    }

    async fn find_time_zone(&self, performance: &PerformanceId, venue: VenueId) -> String {
        let known = match self.time_zones.get(performance) {
            Some((read_at, zone)) if read_at.elapsed() < TIME_ZONE_KEPT_FOR => return zone,
            known => known.map(|(_, zone)| zone),
        };
        let read = self.catalog.find_time_zone(performance.as_str(), &venue);
        let zone = match timeout(TIME_ZONE_WAIT_MAX, read).await {
            Ok(Ok(zone)) => Some(zone),
            Ok(Err(_)) | Err(_) => known,
        };
        let zone = zone.unwrap_or_default();
        self.time_zones.insert(performance.clone(), (Instant::now(), zone.clone()));
        zone
    }
}

fn build_figures(performance: &PerformanceId, date: ReadDateResponse, time_zone: String) -> DateFigures {
    let sum = |count: fn(&DateCategory) -> u32| date.categories.iter().map(count).sum::<u32>();
    let (free, held, sold) = (sum(|seats| seats.free), sum(|seats| seats.held), sum(|seats| seats.sold));
    let state = match date.stage() {
        DateStage::BeforeSale => DateState::BeforeSale,
        DateStage::OnSale if free + held == 0 => DateState::SoldOut,
        DateStage::OnSale => DateState::Admitting,
        DateStage::Paused => DateState::Paused,
        DateStage::Closed | DateStage::Unspecified => DateState::Closed,
    };
    let seats_left = |DateCategory { name, amount_minor, free, held, .. }| v1::SeatsLeft {
        category: name,
        amount_minor,
        free,
        held,
    };
    DateFigures {
        status: v1::WaitingRoomDate {
            performance: names::of_performance(performance),
            display_name: date.display_name,
            start_time: date.start_ms.map(time::timestamp),
            state: state.into(),
            sale_open_time: date.opens_ms.map(time::timestamp),
            currency: date.currency,
            categories: date.categories.into_iter().map(seats_left).collect(),
            ready: 0,
            choosing: date.choosing,
            time_zone,
            waitlist_open: date.waitlist_open,
        },
        organiser: names::organiser_of(performance.as_str()).unwrap_or_default().into(),
        closes_at: Timestamp(date.closes_ms),
        seats: free + held + sold,
        free,
        held,
        holds: date.holds,
        held_seats: date.held_seats,
    }
}
