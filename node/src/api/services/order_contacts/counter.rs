//! Stores the contact that comes with a sale, a gift or a reservation at the counter.

use earlybird_core::contacts::{TicketHolder, fill_gaps};
use earlybird_core::payments::read_unpaid_deadline;
use earlybird_engine::{LONG_HOLD_MAX, State};
use earlybird_persistence::{ContactRow, OrderContactRow};
use earlybird_proto::v1;
use tonic::{Request, Status};

use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::Problem;
use crate::api::services::contact_fields::check_details;
use crate::api::wire::{names, validate};

/// The checked contact of a request. It is taken out of the request, because no fingerprint in the journal may depend on it.
pub(in crate::api::services) struct CounterContact {
    caller: Caller,
    contact: ContactRow,
}

impl CounterContact {
    /// None if no field was typed.
    pub(in crate::api::services) fn take<T>(
        request: &mut Request<T>,
        field: fn(&mut T) -> &mut Option<v1::ContactDetails>,
    ) -> Result<Option<Self>, Status> {
        let (caller, contact) =
            (Caller::of_request(request), check_details(field(request.get_mut()).take().as_ref())?);
        caller.require_role(Role::Cashier)?;
        Ok((!contact.is_blank()).then_some(Self { caller, contact }))
    }

    /// A hold that cannot be sold, as in a retry, is left to the engine.
    pub(in crate::api::services) async fn store_before_sale(
        self,
        api: &Api,
        request: &v1::SellHoldRequest,
    ) -> Result<(), Problem> {
        let ((id, hold), buyer) =
            (names::hold("hold", &request.hold)?, validate::buyer(request.buyer_id.clone())?);
        let shard = api.find_visible_shard(&self.caller, id).await?;
        let is_buyers = |state: &State| state.hold(hold).is_some_and(|hold| *hold.buyer == buyer);
        if read_unpaid_deadline(&shard, hold).is_err() || !shard.read_state(is_buyers) {
            return Ok(());
        }
        let mut checkout = api.node.payments.lock_checkout(&shard, hold, &buyer.0).await?;
        let row = checkout.draft_row();
        let contact = fill_gaps(self.contact, Some(&row.contact));
        let _left_to_engine =
            checkout.store_row(OrderContactRow { contact, giver: None, payer: None, ..row }).await?;
        Ok(())
    }

    /// For a hold that the request has made. A retry keeps a later correction, and stores nothing after an erasure.
    pub(in crate::api::services) async fn store_for_new_hold(
        self,
        api: &Api,
        hold: &str,
        buyer: &str,
    ) -> Result<(), Problem> {
        let stored = async {
            let (id, hold) = names::hold("hold", hold)?;
            let found = api.node.contacts.of_holder(TicketHolder::of_hold(&id.into(), hold, buyer)).await?;
            let is_buyers = |state: &State| {
                state.hold(hold).is_some_and(|held| held.buyer.0 == buyer)
                    || state.orders_of(&buyer.into()).any(|order| order.hold == hold)
            };
            let shard = api.find_shard(id).await?;
            if found.own.is_some() || !shard.read_state(is_buyers) {
                return Ok(());
            }
            shard.mark_contact(hold);
            let row = OrderContactRow { contact: self.contact, ..found.draft_row() };
            api.store_order_contact(row, api.node.clock.now().plus(LONG_HOLD_MAX)).await.map(drop)
        };
        stored.await.map_err(Problem::after_execution)
    }
}
