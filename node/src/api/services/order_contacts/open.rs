//! Opens one hold or order for a visitor.

use earlybird_core::contacts::{HolderContact, TicketHolder, Visitor, derive_order_key, fill_gaps};
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{HoldId, Millis, Rejection, Timestamp};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{self, order::State};

use super::find::{OrderHolders, order_not_found, reject};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::contact_fields::wire_details;
use crate::api::services::order::{hide_payment, read_durable_order};
use crate::api::services::order_actions::read_actions;
use crate::api::wire::names;

const CORRECT_WITHIN: Millis = Millis(30 * 60_000);
/// Each correction sends mail to an address that nobody has verified.
const CORRECTIONS_MAX: usize = 5;

impl Api {
    /// The contact of a hold that the visitor may pay, and for an offer also that of its waiter.
    pub(super) async fn reach_hold(
        &self,
        shard: &Shard,
        hold: HoldId,
        visitor: &Visitor,
    ) -> Result<(HolderContact, Option<HolderContact>), Problem> {
        let (id, contacts) = (&shard.performance().id, &self.node.contacts);
        let live = shard.read_state(|state| {
            state.live_hold(shard.now(), state.hold(hold)?).map(|hold| (hold.buyer.clone(), hold.is_offer))
        });
        let (buyer, is_offer) = live.ok_or_else(|| reject(shard, Rejection::HoldNotFound))?;
        let found = contacts.of_holder(TicketHolder::of_hold(id, hold, &buyer.0)).await?;
        let waiter = if is_offer {
            Some(contacts.of_holder(TicketHolder::of_waiter(id, &buyer.0)).await?)
        } else {
            None
        };
        let may_pay = visitor.has_id(&found.holder.key.buyer)
            || visitor.has_paid(&found)
            || waiter.as_ref().is_some_and(|waiter| contacts.may_open_offer(visitor, waiter, hold));
        if may_pay { Ok((found, waiter)) } else { Err(reject(shard, Rejection::NotHolder)) }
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
        let (found, waiter) = self.reach_hold(&shard, hold, &visitor).await?;
        let details = match (&found.own, visitor.account_ids.first()) {
            // A guest who signs in at the checkout gets the account's details in the fields that are still empty.
            (Some(row), Some(account))
                if visitor.has_paid(&found) && row.payer.as_ref().is_none_or(|payer| !payer.is_account) =>
            {
                let stored = self.node.contacts.get(account, caller.organiser().unwrap_or_default()).await?;
                let details = wire_details(&fill_gaps(row.contact.clone(), stored.as_ref()));
                let verified = visitor.email_key.filter(|_| row.contact.email.is_empty());
                v1::ContactDetails { email: verified.unwrap_or(details.email), ..details }
            }
            (Some(row), _) if visitor.has_paid(&found) => wire_details(&row.contact),
            (_, Some(account)) => {
                let stored = self.node.contacts.get(account, caller.organiser().unwrap_or_default()).await?;
                let details = stored.as_ref().map(wire_details).unwrap_or_default();
                v1::ContactDetails { email: visitor.email_key.unwrap_or(details.email), ..details }
            }
            // A browser may be shared, and a link forwarded, so a guest sees nothing that was typed for another hold.
            _ => v1::ContactDetails {
                email: waiter
                    .map(|waiter| waiter.show_to(caller.as_reader()).email.clone())
                    .unwrap_or_default(),
                ..Default::default()
            },
        };
        Ok(v1::OrderContact { details: Some(details), ..self.show_contact(caller, &found) })
    }

    pub(in crate::api::services) async fn open_order(
        &self,
        caller: &Caller,
        request: v1::OpenOrderRequest,
    ) -> Result<v1::OrderAccess, Problem> {
        caller.require_bff()?;
        let (holders, visitor) =
            (self.find_holders(caller, &request.name).await?, self.check_visitor(request.visitor).await?);
        let mut access = v1::OrderAccess::default();
        for found in holders.contacts.iter().filter(|found| self.node.contacts.may_open(&visitor, found)) {
            if found.holder.received_order.is_some() {
                access.recipient_ids.push(found.holder.key.buyer.to_string());
                continue;
            }
            let mut order = read_durable_order(&self.node, &holders.shard, holders.order).await?;
            if visitor.may_refund(found) {
                order = self.refresh_order(caller, &holders.shard, holders.order, order).await?;
            }
            order.actions = read_actions(&holders.shard, holders.order, visitor.may_refund(found));
            access = self.grant_order(
                &visitor,
                found,
                order,
                self.show_with_delivery(caller, found, holders.order).await?,
            );
        }
        if access.order.is_some() || !access.recipient_ids.is_empty() {
            return Ok(access);
        }
        find_by_key(&holders, &visitor)?;
        Err(Problem::new(Reason::LinkOutdated, "the link is no longer valid; SendOrderLink mails a new one"))
    }

    /// The access of a visitor who may open the order.
    pub(super) fn grant_order(
        &self,
        visitor: &Visitor,
        found: &HolderContact,
        mut order: v1::Order,
        contact: v1::OrderContact,
    ) -> v1::OrderAccess {
        let may_refund = visitor.may_refund(found);
        if !may_refund {
            hide_payment(&mut order);
        }
        v1::OrderAccess {
            may_correct: self.may_correct(visitor, found, &order),
            may_refund,
            order: Some(order),
            contact: Some(contact),
            recipient_ids: Vec::new(),
        }
    }

    pub(super) fn may_correct(&self, visitor: &Visitor, found: &HolderContact, order: &v1::Order) -> bool {
        let paid_at = Timestamp(order.pay_time.or(order.create_time).as_ref().map_or(0, unix_ms));
        visitor.has_paid(found)
            && found
                .own
                .as_ref()
                .is_some_and(|row| row.payer.is_some() && row.corrections.lines().count() < CORRECTIONS_MAX)
            && matches!(
                order.state(),
                State::Paid | State::PartiallyRefunded | State::Refunding | State::AwaitingDeposit
            )
            && self.node.clock.now() < paid_at.plus(CORRECT_WITHIN)
    }

    pub(in crate::api::services) async fn send_order_link(
        &self,
        caller: &Caller,
        request: v1::SendOrderLinkRequest,
    ) -> Result<v1::SendOrderLinkResponse, Problem> {
        caller.require_bff()?;
        let (holders, visitor) =
            (self.find_holders(caller, &request.name).await?, self.check_visitor(request.visitor).await?);
        let found = find_by_key(&holders, &visitor)?;
        self.node.mail.send_order_link(found, holders.order).await?;
        Ok(v1::SendOrderLinkResponse {})
    }
}

/// The holder whose `{key}` the visitor has.
fn find_by_key<'h>(holders: &'h OrderHolders, visitor: &Visitor) -> Result<&'h HolderContact, Problem> {
    let name = names::of_order(&holders.shard.performance().name, holders.order);
    let has_key = |found: &&HolderContact| {
        visitor.has_secret(&derive_order_key(&name, found.holder.key.buyer.as_str()))
    };
    holders.contacts.iter().find(has_key).ok_or_else(order_not_found)
}
