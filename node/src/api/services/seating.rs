//! The `Seating` service.

use std::future::{Ready, ready};
use std::sync::Arc;

use bytes::Bytes;
use earlybird_engine::{HoldId, State};
use earlybird_persistence::PerformanceId;
use earlybird_proto::SeatingService;
use earlybird_proto::v1;
use earlybird_proto::v1::seating_server::SeatingServer;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use tonic::server::StreamingService;
use tonic::{Request, Response, Status, Streaming};

use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::forwarding::Origin;
use crate::api::response::{wire_hold, wire_seat_map};
use crate::api::session::{ClientReply, SESSION_MESSAGE_BYTES_MAX, Session, SessionCodec};
use crate::api::viewers::Viewers;
use crate::api::wire::{names, validate};
use crate::api::{Api, Services};

impl Api {
    pub(super) async fn get_seat_map(
        &self,
        caller: &Caller,
        request: v1::GetSeatMapRequest,
    ) -> Result<v1::SeatMap, Problem> {
        let name = request.performance;
        let id = caller.see_performance("performance", &name)?;
        let shard = self.find_shard(id).await?;
        self.hide_draft(caller, id).await?;
        Ok(wire_seat_map(&name, &shard.performance().layout, &shard.seat_map()))
    }

    pub(super) async fn watch_seat_map(
        self: &Arc<Self>,
        _: &Caller,
        request: Request<v1::WatchSeatMapRequest>,
    ) -> Result<BoxStream<'static, Result<v1::WatchSeatMapResponse, Status>>, Status> {
        let origin = Origin::of_request(&request, &self.node.cluster);
        let crowded =
            || Problem::new(Reason::Overloaded, "too many seat maps are open; poll the resource /seats");
        let viewers = request.extensions().get::<Arc<Viewers>>();
        let counted = viewers
            .map(|viewers| viewers.open_stream(request.get_ref().can_poll).ok_or_else(crowded))
            .transpose()?;
        let request = request.into_inner();
        let id = PerformanceId::from(origin.caller.see_performance("performance", &request.performance)?);
        self.hide_draft(&origin.caller, id.as_str()).await?;
        // Versions count from 1, so 0 is "none yet".
        let resume =
            (request.resume_version > 0).then_some((request.resume_generation, request.resume_version));
        let stream = self.open_seat_map_watch(&id, origin, resume).await?;
        Ok(stream
            .inspect(move |_| {
                let _until_dropped = &counted;
            })
            .boxed())
    }

    pub(super) async fn get_hold(
        &self,
        caller: &Caller,
        request: v1::GetHoldRequest,
    ) -> Result<v1::Hold, Problem> {
        let (id, hold) = names::hold("name", &request.name)?;
        caller.may_see(id)?;
        let shard = self.find_shard(id).await?;
        let buyer = validate::buyer(request.buyer_id)?;
        caller.may_serve_in(id, &buyer.0)?;
        let now = shard.now();
        let read_hold = |state: &State| {
            let view = state.hold(hold).and_then(|view| state.live_hold(now, view));
            let result = match view {
                None => Err(Problem::new(Reason::HoldNotFound, "no such hold")),
                Some(view) if *view.buyer != buyer => {
                    Err(Problem::new(Reason::NotHolder, "the hold belongs to another buyer"))
                }
                Some(view) => Ok(wire_hold(&shard, now, &view)),
            };
            (result, Some(hold))
        };
        self.read_holds_durably(&shard, read_hold).await?
    }

    pub(super) async fn list_holds(
        &self,
        caller: &Caller,
        request: v1::ListHoldsRequest,
    ) -> Result<v1::ListHoldsResponse, Problem> {
        let id = names::performance("parent", &request.parent)?;
        let buyer = validate::buyer(request.buyer_id)?;
        caller.may_serve_in(id, &buyer.0)?;
        let shard = self.find_shard(id).await?;
        let now = shard.now();
        let live = |state: &State| {
            let live = state.holds_of(&buyer).filter_map(|view| state.live_hold(now, view));
            let mut holds: Vec<(HoldId, v1::Hold)> =
                live.map(|view| (view.hold, wire_hold(&shard, now, &view))).collect();
            // Hold ids grow with time, so this lists the oldest hold first.
            holds.sort_unstable_by_key(|(id, _)| *id);
            let newest = holds.last().map(|(id, _)| *id);
            (holds, newest)
        };
        let holds = self.read_holds_durably(&shard, live).await?;
        let holds = holds.into_iter().map(|(_, hold)| hold).collect();
        Ok(v1::ListHoldsResponse { holds })
    }
}

pub(crate) type SeatingCalls = SeatingService<Services, Sessions, fn() -> SessionCodec>;

/// The `Seating` service. `Session` has a codec of its own, which leaves forwarded messages encoded.
pub(crate) fn seating_service(services: &Services) -> SeatingCalls {
    let message_bytes_max = services.0.config.max_message_bytes;
    let calls = SeatingServer::new(services.clone()).max_decoding_message_size(message_bytes_max);
    SeatingService::new(calls, Sessions(services.clone()), SessionCodec::default, SESSION_MESSAGE_BYTES_MAX)
}

#[derive(Clone)]
pub(crate) struct Sessions(Services);

impl StreamingService<Bytes> for Sessions {
    type Response = ClientReply;
    type ResponseStream = Session;
    type Future = Ready<Result<Response<Session>, Status>>;

    fn call(&mut self, request: Request<Streaming<Bytes>>) -> Self::Future {
        ready(Ok(Response::new(Session::new(Arc::clone(&self.0.0), request))))
    }
}
