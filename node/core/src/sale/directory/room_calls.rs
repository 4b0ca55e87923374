//! Answers the calls of waiting rooms to the performances that this node owns. The room may be on this node or on another one, so
//! requests and responses are the messages of the `Peer` service.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{
    AdmissionBatch, BuyerId, CategorySeats, Millis, Rejection, RoomFigures, RoomStage, State,
};
use earlybird_persistence::PerformanceId;
use earlybird_proto::cluster::{
    AdmissionsResponse, AdmitRequest, DateCategory, DateFault, DateStage, ReadAdmissionRequest,
    ReadDateRequest, ReadDateResponse,
};
use tokio::time::{Instant, timeout_at};

use super::{ActivateError, Directory};
use crate::sale::reply::{Failure, Unavailable};
use crate::sale::shard::Shard;

/// How long the owner node works on a call. A performance that takes longer to load is ready for a later call.
pub(crate) const ROOM_CALL_MAX: Duration = Duration::from_secs(1);

impl Directory {
    pub(crate) async fn read_date(&self, request: ReadDateRequest) -> ReadDateResponse {
        let read = async {
            let shard = self.find_date(request.performance, Instant::now() + ROOM_CALL_MAX).await?;
            let figures =
                shard.room_figures(&request.room, &request.grades, Millis(request.choosing_span_ms));
            let response = describe_date(&shard, &figures);
            require_open(&shard).map(|()| response)
        };
        read.await.unwrap_or_else(|fault| ReadDateResponse { fault: fault.into(), ..Default::default() })
    }

    pub(crate) async fn admit(&self, request: AdmitRequest) -> AdmissionsResponse {
        let AdmitRequest { performance, room, buyers, ttl_ms } = request;
        let buyers = buyers.iter().map(|buyer| BuyerId::from(buyer.as_str())).collect();
        let batch = AdmissionBatch { room: room.into(), buyers, ttl: Millis(ttl_ms) };
        let deadline = Instant::now() + ROOM_CALL_MAX;
        let admit = async {
            let shard = self.find_date(performance, deadline).await?;
            let reply = timeout_at(deadline, shard.admit_buyers(batch, Some(deadline))).await;
            reply.map_err(|_| DateFault::Unknown)?.map_err(|failure| classify_failure(&failure))
        };
        describe_admissions(admit.await)
    }

    pub(crate) async fn read_admission(&self, request: ReadAdmissionRequest) -> AdmissionsResponse {
        let deadline = Instant::now() + ROOM_CALL_MAX;
        let read = async {
            let shard = self.find_date(request.performance, deadline).await?;
            let remaining = shard.admission_remaining(&request.room, &request.buyer.as_str().into());
            if remaining.is_some() {
                // A crash could still take back an admission that is only in the state.
                let patience = deadline.saturating_duration_since(Instant::now());
                let durable = shard.wait_until_durable(shard.read_state(State::sequence), patience).await;
                durable.map_err(|_| DateFault::Unavailable)?;
            }
            require_open(&shard).map(|()| vec![remaining.unwrap_or_default()])
        };
        describe_admissions(read.await)
    }

    async fn find_date(&self, performance: String, deadline: Instant) -> Result<Arc<Shard>, DateFault> {
        match timeout_at(deadline, self.get_shard(&PerformanceId::from(performance))).await {
            Ok(Ok(shard)) => require_open(&shard).map(|()| shard),
            Ok(Err(ActivateError::NotFound)) => Err(DateFault::NotFound),
            Ok(Err(ActivateError::Unavailable(Unavailable::NotOwner))) => Err(DateFault::NotOwner),
            Ok(Err(ActivateError::Unavailable(_) | ActivateError::Corrupt(_))) | Err(_) => {
                Err(DateFault::Unavailable)
            }
        }
    }
}

/// Checked after each read: once the lease has ended, another node may have changed the performance.
fn require_open(shard: &Shard) -> Result<(), DateFault> {
    if shard.is_open() { Ok(()) } else { Err(DateFault::Unavailable) }
}

fn classify_failure(failure: &Failure) -> DateFault {
    match failure {
        Failure::Rejected(Rejection::LimitReached { .. }) => DateFault::Unavailable,
        Failure::Rejected(_) => DateFault::NotOnSale,
        _ if failure.has_changed_nothing() => DateFault::Unavailable,
        _ => DateFault::Unknown,
    }
}

fn describe_admissions(outcome: Result<Vec<Millis>, DateFault>) -> AdmissionsResponse {
    match outcome {
        Ok(spans) => AdmissionsResponse {
            remaining_ms: spans.iter().map(|span| span.0).collect(),
            ..Default::default()
        },
        Err(fault) => AdmissionsResponse { fault: fault.into(), ..Default::default() },
    }
}

fn describe_date(shard: &Shard, figures: &RoomFigures) -> ReadDateResponse {
    let stage = match figures.stage {
        RoomStage::NotNamed => return ReadDateResponse::default(),
        RoomStage::BeforeSale => DateStage::BeforeSale,
        RoomStage::OnSale => DateStage::OnSale,
        RoomStage::Paused => DateStage::Paused,
        RoomStage::Closed => DateStage::Closed,
    };
    let (performance, terms) = (shard.performance(), shard.terms());
    let (display_name, start_time) = shard.read_state(|state| match state.terms() {
        Some(terms) => (terms.display_name.to_string(), terms.start_time),
        None => (performance.spec.display_name.to_string(), performance.spec.start_time),
    });
    let priced = performance.spec.categories.iter().zip(&terms.settings().price_minor_by_category);
    let public = priced.zip(&figures.categories).filter(|(_, seats)| **seats != CategorySeats::default());
    let categories = public.map(|((name, price_minor), &CategorySeats { free, held, sold })| {
        let amount_minor = price_minor + terms.settings().booking_fee_minor;
        DateCategory { name: name.to_string(), amount_minor, free, held, sold }
    });
    ReadDateResponse {
        fault: DateFault::Unspecified.into(),
        stage: stage.into(),
        display_name,
        venue: performance.venue.to_string(),
        start_ms: start_time.map(|at| at.0),
        opens_ms: figures.opens_at.map(|at| at.0),
        closes_ms: figures.closes_at.unwrap_or_default().0,
        currency: terms.settings().currency.to_string(),
        categories: categories.collect(),
        choosing: figures.choosing,
        holds: figures.holds,
        held_seats: figures.held_seats,
        waitlist_open: figures.has_open_waitlist,
    }
}
