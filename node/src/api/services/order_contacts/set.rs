//! Stores what a visitor has typed for a hold, a waitlist or a transfer.

use earlybird_core::contacts::TicketHolder;
use earlybird_core::payments::{LockedCheckout, read_unpaid_deadline};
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
        let fill_row =
            |row| OrderContactRow { contact, giver: None, payer: Some(payer), terms_version, ..row };
        let row = if let Some(hold) = hold {
            let mut checkout = self.lock_live_hold(&shard, hold).await?;
            self.require_payer(&shard, hold, checkout.stored(), &visitor).await?;
            let row = fill_row(checkout.draft_row());
            self.store_checkout(&shard, &mut checkout, row).await?;
            checkout.draft_row()
        } else {
            let buyer = Some(check_buyer(buyer_id)?).filter(|buyer| visitor.has_id(buyer));
            let buyer = buyer
                .ok_or_else(|| Problem::invalid_field("buyer_id", "must be one of the visitor's ids"))?;
            let waiter = TicketHolder::of_waiter(&shard.performance().id, buyer.as_str());
            let stored = self.node.contacts.read_own_row(&waiter).await?;
            self.store_order_contact(
                fill_row(stored.unwrap_or_else(|| waiter.draft_blank_row())),
                shard.now(),
            )
            .await?
        };
        // With an address, the row takes nothing from other contacts, so the answer needs no further reads.
        if !row.contact.email.is_empty() {
            return Ok(v1::OrderContact {
                mail_off: self.node.mail.require_on().is_err(),
                ..wire_order_contact(&row)
            });
        }
        Ok(self.show_contact(caller, &self.node.contacts.of_holder(TicketHolder::of_key(&row.key)).await?))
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
        if has_tickets && changes_address(&found.contact, &contact) {
            return Err(Problem::invalid_field(
                "contact.email",
                "must be that of the buyer's other tickets of this order",
            ));
        }
        self.store_order_contact(OrderContactRow { contact, ..found.draft_row() }, shard.now())
            .await
            .map(drop)
    }

    /// Stores a row that no payment reads, and returns it. It is reviewed some days after `deadline`.
    pub(super) async fn store_order_contact(
        &self,
        row: OrderContactRow,
        deadline: Timestamp,
    ) -> Result<OrderContactRow, Problem> {
        let row = OrderContactRow { review_at: Some(to_store(deadline.plus(REVIEW_AFTER))), ..row };
        Ok(self.node.contacts.put_own_row(row, &self.node.clock).await?)
    }

    pub(in crate::api::services) async fn lock_live_hold<'c>(
        &'c self,
        shard: &'c Shard,
        hold: HoldId,
    ) -> Result<LockedCheckout<'c>, Problem> {
        let buyer =
            shard.read_state(|state| Some(state.live_hold(shard.now(), state.hold(hold)?)?.buyer.clone()));
        let buyer = buyer.ok_or_else(|| reject(shard, Rejection::HoldNotFound))?;
        Ok(self.node.payments.lock_checkout(shard, hold, &buyer.0).await?)
    }

    pub(in crate::api::services) async fn store_checkout(
        &self,
        shard: &Shard,
        checkout: &mut LockedCheckout<'_>,
        row: OrderContactRow,
    ) -> Result<(), Problem> {
        match checkout.store_row(row).await? {
            Ok(()) => Ok(()),
            Err(rejection) => Err(reject_durably(self, shard, rejection).await),
        }
    }
}

/// Whether the holder has an address, and the typed one is another.
pub(super) fn changes_address(holder: &ContactRow, typed: &ContactRow) -> bool {
    !holder.email.is_empty() && email_key(&holder.email) != email_key(&typed.email)
}

pub(in crate::api::services) async fn find_unpaid_deadline(
    api: &Api,
    shard: &Shard,
    hold: HoldId,
) -> Result<Timestamp, Problem> {
    match read_unpaid_deadline(shard, hold) {
        Ok(deadline) => Ok(deadline),
        Err(rejection) => Err(reject_durably(api, shard, rejection).await),
    }
}

/// An error must not name a payment that a crash could take back.
async fn reject_durably(api: &Api, shard: &Shard, rejection: Rejection) -> Problem {
    if matches!(rejection, Rejection::PaymentInProgress(_))
        && let Err(problem) = api.read_durably(shard, |_| ()).await
    {
        return problem;
    }
    reject(shard, rejection)
}
