//! The `Waitlist` service.

use std::sync::Arc;

use earlybird_core::sale::directory::{ActivateError, list_waitlist_entries};
use earlybird_engine::{Rejection, SeatIndex, State};
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1;
use earlybird_text::names::find_name;
use futures::stream::BoxStream;
use tonic::{Request, Status};

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::forwarding::Origin;
use crate::api::watch::KnownOffers;
use crate::api::wire::{names, validate};

impl Api {
    pub(super) async fn get_waitlist_entry(
        &self,
        caller: &Caller,
        request: v1::GetWaitlistEntryRequest,
    ) -> Result<v1::WaitlistEntry, Problem> {
        let id = names::performance("performance", &request.performance)?;
        let buyer = validate::buyer(request.buyer_id)?;
        caller.may_act_in(id, &buyer.0)?;
        let shard = self.find_shard(id).await?;
        let layout = &shard.performance().layout;
        let list = |state: &State| list_waitlist_entries(&request.performance, state, &buyer);
        let listed = self.read_durably(&shard, list).await?;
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
        entry.ok_or_else(|| Problem::from_rejection(Rejection::NotWaiting, &shard.performance().name))
    }

    pub(super) async fn list_waitlist_entries(
        &self,
        caller: &Caller,
        request: v1::ListWaitlistEntriesRequest,
    ) -> Result<v1::ListWaitlistEntriesResponse, Problem> {
        let id = names::performance("parent", &request.parent)?;
        let buyer = validate::buyer(request.buyer_id)?;
        caller.may_act_in(id, &buyer.0)?;
        let shard = self.find_shard(id).await?;
        let list = |state: &State| list_waitlist_entries(&request.parent, state, &buyer);
        self.read_durably(&shard, list).await
    }

    pub(super) async fn watch_offers(
        self: &Arc<Self>,
        _: &Caller,
        request: Request<v1::WatchOffersRequest>,
    ) -> Result<BoxStream<'static, Result<v1::WatchOffersResponse, Status>>, Status> {
        let origin = Origin::of_request(&request, &self.node.cluster);
        let request = request.into_inner();
        let id = PerformanceId::from(names::performance("performance", &request.performance)?);
        let buyer = validate::buyer(request.buyer_id)?;
        origin.caller.may_act_in(id.as_str(), &buyer.0)?;
        let known = match request.known_offers.as_slice() {
            [] => KnownOffers::default(),
            offers => {
                let info = self.node.catalog.performance(&id).await.map_err(Problem::from)?;
                let info = info.ok_or_else(|| Problem::from_activation(ActivateError::NotFound))?;
                KnownOffers::parse(offers, id.as_str(), info.layout.seats.len())?
            }
        };
        self.open_offers_watch(&id, origin, buyer, known).await
    }
}
