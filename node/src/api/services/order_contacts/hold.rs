//! Decides who may pay a hold, and which details its form shows.

use earlybird_core::contacts::{HolderContact, TicketHolder, Visitor, fill_gaps};
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{HoldId, Rejection};
use earlybird_persistence::{BuyerId, ContactRow, OrderContactRow};
use earlybird_proto::v1;

use super::find::{find_holder_of_hold, reject};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::services::contact_fields::wire_details;
use crate::api::wire::names;

/// Whether this visitor has stored the row, or the counter has stored it for the visitor's own hold. A guest's form
/// with another address may be that of another person at the computer.
pub(in crate::api::services) fn is_own_row(visitor: &Visitor, row: &OrderContactRow) -> bool {
    visitor.is_payer(row.payer.as_ref().map_or(&row.key.buyer, |payer| &payer.id), &row.payer_contact().email)
}

impl Api {
    /// Refuses a visitor who may not pay a live hold. For an offer, returns the contact of its waiter.
    pub(in crate::api::services) async fn require_payer(
        &self,
        shard: &Shard,
        hold: HoldId,
        stored: Option<&OrderContactRow>,
        visitor: &Visitor,
    ) -> Result<Option<HolderContact>, Problem> {
        let live = shard.read_state(|state| {
            state
                .live_hold(shard.now(), state.hold(hold)?)
                .map(|hold| (BuyerId::from(&*hold.buyer.0), hold.is_offer))
        });
        let (buyer, is_offer) = live.ok_or_else(|| reject(shard, Rejection::HoldNotFound))?;
        let (contacts, has_stored) =
            (&self.node.contacts, stored.is_some_and(|row| is_own_row(visitor, row)));
        let (may_pay, waiter) = if is_offer {
            let waiter =
                contacts.of_holder(TicketHolder::of_waiter(&shard.performance().id, buyer.as_str())).await?;
            // The browser's guest may have been another person than the one who has signed in since.
            let is_waiter =
                visitor.account_ids.contains(&buyer) || !visitor.is_signed_in() && visitor.has_id(&buyer);
            (is_waiter || contacts.may_open_offer(visitor, &waiter, hold), Some(waiter))
        } else {
            (visitor.has_id(&buyer), None)
        };
        if may_pay || has_stored { Ok(waiter) } else { Err(reject(shard, Rejection::NotHolder)) }
    }

    /// The payer's details for a form. A browser may be shared, and a link forwarded, so a guest sees nothing that was
    /// typed for another hold.
    pub(in crate::api::services) async fn suggest_details(
        &self,
        caller: &Caller,
        visitor: &Visitor,
        stored: Option<&OrderContactRow>,
        waiter: Option<&HolderContact>,
    ) -> Result<ContactRow, Problem> {
        let own = stored.filter(|row| is_own_row(visitor, row));
        let mut details =
            own.map_or_else(|| ContactRow::blank("".into(), ""), |row| row.payer_contact().clone());
        match visitor.account_ids.first() {
            // What an account has stored is complete. A guest who signs in gets the account's details in the empty
            // fields.
            Some(_) if own.is_some_and(|row| row.payer.as_ref().is_some_and(|payer| payer.is_account)) => {}
            Some(account) => {
                if details.email.is_empty() {
                    details.email = visitor.email_key.clone().unwrap_or_default();
                }
                let (organiser, prefix) =
                    (caller.organiser(), caller.organiser().map(names::organiser_prefix));
                let known = self
                    .node
                    .store
                    .details_of_account(
                        account,
                        organiser.unwrap_or_default(),
                        prefix.as_deref().unwrap_or_default(),
                    )
                    .await?;
                // An earlier checkout with another address may have been for another person.
                let earlier = known
                    .latest_checkout
                    .filter(|row| visitor.email_key.is_none() || visitor.has_verified(&row.email));
                details = fill_gaps(fill_gaps(details, known.contact.as_ref()), earlier.as_ref());
            }
            None if own.is_none() => {
                details.email =
                    waiter.map(|waiter| waiter.show_to(caller.as_reader()).email.clone()).unwrap_or_default();
            }
            None => {}
        }
        Ok(details)
    }

    pub(in crate::api::services) async fn open_hold(
        &self,
        caller: &Caller,
        request: v1::OpenHoldRequest,
    ) -> Result<v1::OrderContact, Problem> {
        caller.require_bff()?;
        let (id, hold) = names::hold("name", &request.name)?;
        let (shard, visitor) =
            (self.find_visible_shard(caller, id).await?, self.check_visitor(request.visitor).await?);
        let found = self.node.contacts.of_holder(find_holder_of_hold(&shard, hold)?).await?;
        let waiter = self.require_payer(&shard, hold, found.own.as_ref(), &visitor).await?;
        let details = self.suggest_details(caller, &visitor, found.own.as_ref(), waiter.as_ref()).await?;
        Ok(v1::OrderContact {
            details: Some(wire_details(&details)),
            payer_details: None,
            ..self.show_contact(caller, &found)
        })
    }
}
