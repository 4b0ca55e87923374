//! Finds the order and the contacts that a request names.

use std::collections::BTreeSet;
use std::sync::Arc;

use earlybird_core::contacts::{HolderContact, TicketHolder};
use earlybird_core::mail::{is_for_giver_address, is_for_order_address};
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{HoldId, OrderId, Rejection};
use earlybird_persistence::{self as store, MailFilter, MailRow, MailState};
use earlybird_proto::v1::{self, order_contact::Source};

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::contact_fields::{check_optional_buyer, wire_details, wire_order_contact};
use crate::api::services::mail::END_OF_TIME;
use crate::api::wire::names;

const MESSAGES_READ_MAX: usize = 100;

/// An order, with the contact of its buyer and then those of its recipients.
pub(super) struct OrderHolders {
    pub(super) shard: Arc<Shard>,
    pub(super) order: OrderId,
    pub(super) contacts: Vec<HolderContact>,
}

impl OrderHolders {
    /// The contact of a holder, or without one that of the order's buyer.
    pub(super) fn choose(&self, holder: Option<&store::BuyerId>) -> Result<&HolderContact, Problem> {
        let found =
            self.contacts.iter().find(|found| holder.is_none_or(|holder| found.holder.key.buyer == *holder));
        found.ok_or_else(|| Problem::new(Reason::TicketNotFound, "the buyer holds no ticket of this order"))
    }
}

pub(super) fn order_not_found() -> Problem {
    Problem::new(Reason::OrderNotFound, "no such order")
}

pub(in crate::api::services) fn reject(shard: &Shard, rejection: Rejection) -> Problem {
    Problem::from_rejection(rejection, &shard.performance().name)
}

impl Api {
    pub(in crate::api::services) async fn find_visible_shard(
        &self,
        caller: &Caller,
        id: &str,
    ) -> Result<Arc<Shard>, Problem> {
        caller.may_see(id)?;
        self.find_shard(id).await
    }

    /// `name` is that of an order, or that of a hold for its latest order.
    pub(super) async fn find_holders(&self, caller: &Caller, name: &str) -> Result<OrderHolders, Problem> {
        let (shard, order) = if let Ok((id, hold)) = names::hold("name", name) {
            let shard = self.find_visible_shard(caller, id).await?;
            let order = shard.read_state(|state| state.orders_of_hold(hold).map(|order| order.order).max());
            (shard, order.ok_or_else(order_not_found)?)
        } else {
            let (id, order) = names::order("name", name)?;
            (self.find_visible_shard(caller, id).await?, order)
        };
        let id = &shard.performance().id;
        let holders = shard.read_state(|state| {
            let view = state.order(order)?;
            let recipients: BTreeSet<&str> = state.recipients_of(order).map(|(_, buyer)| &*buyer.0).collect();
            Some(
                [&*view.buyer.0]
                    .into_iter()
                    .chain(recipients)
                    .map(|buyer| TicketHolder::of_order(id, &view, buyer))
                    .collect(),
            )
        });
        let holders: Vec<_> = match holders {
            Some(holders) => holders,
            // An order that was declined long ago has left the memory.
            None if shard.read_state(|state| state.has_forgotten(order)) => {
                let row =
                    self.node.store.order(id, store::OrderId(order.0)).await?.ok_or_else(order_not_found)?;
                vec![TicketHolder::of_row(&row, row.buyer.as_str())]
            }
            None => return Err(order_not_found()),
        };
        Ok(OrderHolders { contacts: self.node.contacts.of_holders(&holders).await?, shard, order })
    }

    pub(in crate::api::services) async fn get_order_contact(
        &self,
        caller: &Caller,
        request: v1::GetOrderContactRequest,
    ) -> Result<v1::OrderContact, Problem> {
        caller.may_read_orders("")?;
        let buyer = check_optional_buyer("buyer_id", request.buyer_id)?;
        let holder = if let Ok(id) = names::performance("name", &request.name) {
            let shard = self.find_visible_shard(caller, id).await?;
            let buyer = buyer.ok_or_else(|| Problem::invalid_field("buyer_id", "required for waitlists"))?;
            TicketHolder::of_waiter(&shard.performance().id, buyer.as_str())
        } else if let (Ok((id, hold)), None) = (names::hold("name", &request.name), &buyer) {
            find_holder_of_hold(&*self.find_visible_shard(caller, id).await?, hold)?
        } else {
            let holders = self.find_holders(caller, &request.name).await?;
            return self.show_with_delivery(caller, holders.choose(buyer.as_ref())?, holders.order).await;
        };
        Ok(self.show_contact(caller, &self.node.contacts.of_holder(holder).await?))
    }

    pub(super) fn show_contact(&self, caller: &Caller, found: &HolderContact) -> v1::OrderContact {
        let mut shown = wire_order_contact(&found.draft_row());
        shown.details = Some(wire_details(found.show_to(caller.as_reader())));
        shown.mail_off = self.node.mail.require_on().is_err();
        if found.own.is_none() {
            shown.set_source(Source::Buyer);
            shown.update_time = None;
        }
        shown
    }

    pub(super) async fn show_with_delivery(
        &self,
        caller: &Caller,
        found: &HolderContact,
        order: OrderId,
    ) -> Result<v1::OrderContact, Problem> {
        let (mut shown, key) = (self.show_contact(caller, found), &found.holder.key);
        if !shown.mail_off {
            let filter = MailFilter {
                buyer: key.buyer.to_string(),
                performance: key.performance.to_string(),
                ..MailFilter::default()
            };
            let rows = self.node.store.list_mail(&filter, (END_OF_TIME, ""), MESSAGES_READ_MAX).await?;
            let is_refused = |is_for_person: &dyn Fn(&MailRow) -> bool| {
                rows.iter().find(|row| row.order == order.0 && is_for_person(row)).is_some_and(|row| {
                    row.progress.state == MailState::Failed && row.created_at >= found.contact.updated_at
                })
            };
            let is_for_giver = |row: &MailRow| found.giver().is_some() && is_for_giver_address(row);
            shown.undeliverable = is_refused(&|row| is_for_order_address(row) && !is_for_giver(row));
            shown.payer_undeliverable = is_refused(&is_for_giver);
        }
        Ok(shown)
    }
}

/// The buyer of a hold, also after it has become an order.
pub(in crate::api::services) fn find_holder_of_hold(
    shard: &Shard,
    hold: HoldId,
) -> Result<TicketHolder, Problem> {
    let id = &shard.performance().id;
    let holder = shard.read_state(|state| {
        let of_order =
            state.orders_of_hold(hold).last().map(|order| TicketHolder::of_order(id, &order, &order.buyer.0));
        of_order.or_else(|| Some(TicketHolder::of_hold(id, hold, &state.hold(hold)?.buyer.0)))
    });
    holder.ok_or_else(|| reject(shard, Rejection::HoldNotFound))
}
