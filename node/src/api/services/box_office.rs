//! The `BoxOffice` service.

use earlybird_core::contacts::TicketHolder;
use earlybird_engine::State;
use earlybird_proto::v1;
use tonic::{Request, Status};

use super::order_contacts::counter::CounterContact;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::response::wire_hold;
use crate::api::wire::names;
use crate::api::wire::page::Listing;

const LONG_HOLDS: Listing = Listing { name: "long-holds", size_default: 200, size_max: 1_000 };

impl Api {
    pub(super) async fn sell_hold(
        &self,
        _: &Caller,
        mut request: Request<v1::SellHoldRequest>,
    ) -> Result<v1::Order, Status> {
        if let Some(contact) = CounterContact::take(&mut request, |request| &mut request.contact)? {
            contact.store_before_sale(self, request.get_ref()).await?;
        }
        self.run_mutation(request).await
    }

    pub(super) async fn issue_complimentary(
        &self,
        _: &Caller,
        mut request: Request<v1::IssueComplimentaryRequest>,
    ) -> Result<v1::Order, Status> {
        let contact = CounterContact::take(&mut request, |request| &mut request.contact)?;
        // The confirmation waits for this lock, so that it cannot leave before the contact is stored.
        let _changing = if contact.is_some() { Some(self.node.contacts.lock_changes().await) } else { None };
        let order = self.run_mutation(request).await?;
        if let Some(contact) = contact {
            contact.store_for_new_hold(self, &order.hold, &order.buyer_id).await?;
        }
        Ok(order)
    }

    pub(super) async fn create_long_hold(
        &self,
        _: &Caller,
        mut request: Request<v1::CreateLongHoldRequest>,
    ) -> Result<v1::Hold, Status> {
        let contact = CounterContact::take(&mut request, |request| &mut request.contact)?;
        let hold = self.run_mutation(request).await?;
        if let Some(contact) = contact {
            contact.store_for_new_hold(self, &hold.name, &hold.buyer_id).await?;
        }
        confirm_reservation(self, &hold).await.map_err(Problem::after_execution)?;
        Ok(hold)
    }

    pub(super) async fn list_long_holds(
        &self,
        caller: &Caller,
        request: v1::ListLongHoldsRequest,
    ) -> Result<v1::ListLongHoldsResponse, Problem> {
        let v1::ListLongHoldsRequest { parent, page_size, page_token } = &request;
        let id = caller.see_performance("parent", parent)?;
        let (size, after) = LONG_HOLDS.check_page(parent, *page_size, page_token)?;
        let shard = self.find_shard(id).await?;
        let now = shard.now();
        let read = |state: &State| {
            let live = state
                .long_holds()
                .filter(|hold| state.ballot_turn(hold).is_none())
                .filter_map(|hold| state.live_hold(now, hold));
            let placed = live.map(|hold| (format!("{:020} {:020}", hold.deadline.0, hold.hold.0), hold));
            let later = placed.filter(|(place, _)| Some(place) > after.as_ref());
            later
                .map(|(place, hold)| {
                    (
                        place,
                        (
                            wire_hold(&shard, now, &hold),
                            TicketHolder::of_hold(&shard.performance().id, hold.hold, &hold.buyer.0),
                        ),
                    )
                })
                .collect::<Vec<_>>()
        };
        let mut holds = self.read_durably(&shard, read).await?;
        holds.sort_unstable_by(|(first, _), (second, _)| first.cmp(second));
        let next_page_token = LONG_HOLDS.cut_page(parent, &mut holds, size, |(place, _)| place.clone());
        let (holds, holders): (Vec<_>, Vec<_>) = holds.into_iter().map(|(_, hold)| hold).unzip();
        let contacts = self.find_contacts(caller, &holders).await?;
        let long_holds = holds.into_iter().zip(contacts).map(|(hold, contact)| v1::LongHold {
            hold: Some(hold),
            buyer_name: contact.name,
            buyer_phone: contact.phone,
        });
        Ok(v1::ListLongHoldsResponse { long_holds: long_holds.collect(), next_page_token })
    }
}

/// A late retry queues nothing, because its buyer may have been erased.
async fn confirm_reservation(api: &Api, v1::Hold { name, buyer_id, .. }: &v1::Hold) -> Result<(), Problem> {
    let (id, hold) = names::hold("name", name)?;
    if api
        .find_shard(id)
        .await?
        .read_state(|state| state.hold(hold).is_some_and(|held| held.buyer.0 == **buyer_id))
    {
        api.node.mail.confirm_reservation((id, hold), buyer_id, None).await?;
    }
    Ok(())
}
