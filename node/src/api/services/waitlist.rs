//! The `Waitlist` service.

use earlybird_core::sale::directory::{ActivateError, list_waitlist_entries};
use earlybird_engine::{Rejection, SeatIndex, State};
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1::{self, waitlist_server::Waitlist};
use earlybird_text::names::find_name;
use futures::stream::BoxStream;
use tonic::{Request, Response, Status};

use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::forwarding::Origin;
use crate::api::watch::KnownOffers;
use crate::api::wire::{names, validate};
use crate::api::{Api, Services};

impl Waitlist for Services {
    type WatchOffersStream = BoxStream<'static, Result<v1::WatchOffersResponse, Status>>;

    async fn join_waitlist(
        &self,
        request: Request<v1::JoinWaitlistRequest>,
    ) -> Result<Response<v1::WaitlistEntry>, Status> {
        self.0.run_mutation(request).await
    }

    async fn leave_waitlist(
        &self,
        request: Request<v1::LeaveWaitlistRequest>,
    ) -> Result<Response<v1::LeaveWaitlistResponse>, Status> {
        self.0.run_mutation(request).await
    }

    async fn get_waitlist_entry(
        &self,
        request: Request<v1::GetWaitlistEntryRequest>,
    ) -> Result<Response<v1::WaitlistEntry>, Status> {
        let caller = Caller::of_request(&request);
        let request = request.into_inner();
        let id = names::performance("performance", &request.performance)?;
        let buyer = validate::buyer(request.buyer_id)?;
        caller.may_act_in(id, &buyer.0)?;
        let shard = self.0.find_shard(id).await?;
        let layout = &shard.performance().layout;
        let list = |state: &State| list_waitlist_entries(&request.performance, state, &buyer);
        let listed = self.0.read_durably(&shard, list).await?;
        let entry = if request.category.is_empty() {
            listed
                .entries
                .into_iter()
                .find(|entry| entry.seat == layout.waitlist_of(SeatIndex(request.seat)).0)
        } else {
            let category =
                find_name(&layout.categories, &request.category).map(|index| &*layout.categories[index]);
            listed.group_entries.into_iter().find(|entry| Some(&*entry.category) == category)
        };
        Ok(Response::new(
            entry.ok_or_else(|| Problem::from_rejection(Rejection::NotWaiting, &shard.performance().name))?,
        ))
    }

    async fn list_waitlist_entries(
        &self,
        request: Request<v1::ListWaitlistEntriesRequest>,
    ) -> Result<Response<v1::ListWaitlistEntriesResponse>, Status> {
        let caller = Caller::of_request(&request);
        let request = request.into_inner();
        let id = names::performance("parent", &request.parent)?;
        let buyer = validate::buyer(request.buyer_id)?;
        caller.may_act_in(id, &buyer.0)?;
        let shard = self.0.find_shard(id).await?;
        let list = |state: &State| list_waitlist_entries(&request.parent, state, &buyer);
        Ok(Response::new(self.0.read_durably(&shard, list).await?))
    }

    async fn watch_offers(
        &self,
        request: Request<v1::WatchOffersRequest>,
    ) -> Result<Response<Self::WatchOffersStream>, Status> {
        let origin = Origin::of_request(&request, &self.0.node.cluster);
        let request = request.into_inner();
        let id = PerformanceId::from(names::performance("performance", &request.performance)?);
        let buyer = validate::buyer(request.buyer_id)?;
        origin.caller.may_act_in(id.as_str(), &buyer.0)?;
        let known = match request.known_offers.as_slice() {
            [] => KnownOffers::default(),
            offers => {
                let info = self.0.node.catalog.performance(&id).await.map_err(Problem::from)?;
                let info = info.ok_or_else(|| Problem::from_activation(ActivateError::NotFound))?;
                KnownOffers::parse(offers, id.as_str(), info.layout.seats.len())?
            }
        };
        let news = Api::watch_offers(&self.0, &id, origin, buyer, known).await?;
        Ok(Response::new(news))
    }
}
