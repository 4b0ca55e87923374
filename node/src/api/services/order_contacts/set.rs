//! Stores what a visitor has typed for a hold, a waitlist or a transfer.

use earlybird_core::contacts::{HolderContact, TicketHolder};
use earlybird_core::runtime::time::to_store;
use earlybird_core::sale::contact_retention::REVIEW_AFTER;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{HoldId, Rejection, Timestamp};
use earlybird_persistence::{ContactRow, OrderContactRow};
use earlybird_proto::v1;
use earlybird_text::contacts::email_key;

use super::find::reject;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::services::contact_fields::{check_buyer, check_details, wire_order_contact};
use crate::api::wire::{names, validate};

impl Api {
    pub(in crate::api::services) async fn set_order_contact(
        &self,
        caller: &Caller,
        request: v1::SetOrderContactRequest,
    ) -> Result<v1::OrderContact, Problem> {
        let v1::SetOrderContactRequest { name, buyer_id, visitor, contact, terms_version } = request;
        let (id, hold) = match names::performance("name", &name) {
            Ok(id) => (id, None),
            Err(_) => names::hold("name", &name).map(|(id, hold)| (id, Some(hold)))?,
        };
        let (shard, visitor) =
            (self.find_visible_shard(caller, id).await?, self.check_visitor(visitor).await?);
        let contact = check_details(contact.as_ref())?;
        validate::optional_text("terms_version", &terms_version)?;
        let payer = visitor
            .as_payer()
            .ok_or_else(|| Problem::invalid_field("visitor", "needs an account_id or a guest_id"))?;
        let (found, deadline) = if let Some(hold) = hold {
            let found = self.reach_hold(&shard, hold, &visitor).await?.0;
            (found, find_unpaid_deadline(self, &shard, hold).await?)
        } else {
            let buyer = Some(check_buyer(buyer_id)?).filter(|buyer| visitor.has_id(buyer));
            let buyer = buyer
                .ok_or_else(|| Problem::invalid_field("buyer_id", "must be one of the visitor's ids"))?;
            (
                self.node
                    .contacts
                    .of_holder(TicketHolder::of_waiter(&shard.performance().id, buyer.as_str()))
                    .await?,
                shard.now(),
            )
        };
        let row = OrderContactRow { contact, payer: Some(payer), terms_version, ..found.draft_row() };
        let row = self.store_order_contact(row, deadline).await?;
        // With an address, the row takes nothing from other contacts, so the answer needs no further reads.
        if !row.contact.email.is_empty() {
            return Ok(v1::OrderContact {
                mail_off: self.node.mail.require_on().is_err(),
                ..wire_order_contact(&row)
            });
        }
        Ok(self.show_contact(caller, &self.node.contacts.of_holder(found.holder).await?))
    }

    /// Stores the contact of a transfer that is about to be accepted. A transfer that is not open is left to the engine.
    pub(in crate::api::services) async fn store_recipient(
        &self,
        caller: &Caller,
        request: &v1::AcceptTransferRequest,
    ) -> Result<(), Problem> {
        let (id, buyer) = (
            names::performance("performance", &request.performance)?,
            validate::buyer(request.buyer_id.clone())?,
        );
        caller.may_act_in(id, &buyer.0)?;
        let (contact, (order, secret)) =
            (check_details(request.contact.as_ref())?, validate::transfer_token(&request.token)?);
        let shard = self.find_shard(id).await?;
        let open = shard.read_state(|state| {
            state.find_open_transfer(shard.now(), order, &secret).ok()?;
            let view = state.order(order).filter(|view| *view.buyer != buyer)?;
            Some((
                TicketHolder::of_order(&shard.performance().id, &view, &buyer.0),
                state.received_by(&buyer).any(|(other, _)| other == order),
            ))
        });
        let Some((holder, has_tickets)) = open else { return Ok(()) };
        let found = self.node.contacts.of_holder(holder).await?;
        if has_tickets && changes_address(&found, &contact) {
            return Err(Problem::invalid_field(
                "contact.email",
                "must be that of the buyer's other tickets of this order",
            ));
        }
        self.store_order_contact(OrderContactRow { contact, ..found.draft_row() }, shard.now())
            .await
            .map(drop)
    }

    /// Stores a row for a hold that ends at `deadline`, and returns it.
    pub(super) async fn store_order_contact(
        &self,
        mut row: OrderContactRow,
        deadline: Timestamp,
    ) -> Result<OrderContactRow, Problem> {
        let clock = &self.node.clock;
        row.contact.buyer = row.key.buyer.clone();
        row.contact.updated_at = to_store(clock.now());
        if row.secret.is_empty() {
            row.secret = clock.machine().draw_uuid().simple().to_string();
        }
        row.review_at = Some(to_store(deadline.plus(REVIEW_AFTER)));
        self.node.store.put_order_contact(&row).await?;
        Ok(row)
    }
}

/// Whether the holder has an address, and the typed one is another.
pub(super) fn changes_address(found: &HolderContact, typed: &ContactRow) -> bool {
    !found.contact.email.is_empty() && email_key(&found.contact.email) != email_key(&typed.email)
}

pub(super) async fn find_unpaid_deadline(
    api: &Api,
    shard: &Shard,
    hold: HoldId,
) -> Result<Timestamp, Problem> {
    match shard.read_state(|state| {
        state.live_hold(shard.now(), state.hold(hold)?).map(|hold| (hold.order, hold.deadline))
    }) {
        Some((None, deadline)) => Ok(deadline),
        Some((Some(order), _)) => {
            Err(reject(shard, api.read_durably(shard, |_| Rejection::PaymentInProgress(order)).await?))
        }
        None => Err(reject(shard, Rejection::HoldNotFound)),
    }
}
