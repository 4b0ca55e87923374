//! Opens one order for a visitor.

use earlybird_core::contacts::{HolderContact, OrderRights, Visitor, derive_order_key};
use earlybird_core::runtime::time::from_store;
use earlybird_engine::{Millis, Timestamp};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::{self, order::State};

use super::find::{OrderHolders, order_not_found};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::contact_fields::hide_payer;
use crate::api::services::order::{hide_payment, hide_prices, read_durable_order};
use crate::api::services::order_actions::read_actions;
use crate::api::wire::names;

const CORRECT_WITHIN: Millis = Millis(30 * 60_000);
/// Each correction sends mail to an address that nobody has verified.
const CORRECTIONS_MAX: usize = 5;

impl Api {
    pub(in crate::api::services) async fn open_order(
        &self,
        caller: &Caller,
        request: v1::OpenOrderRequest,
    ) -> Result<v1::OrderAccess, Problem> {
        caller.require_bff()?;
        let (holders, visitor) =
            (self.find_holders(caller, &request.name).await?, self.check_visitor(request.visitor).await?);
        if let Some(access) = self.grant_access(caller, &holders, &visitor).await? {
            return Ok(access);
        }
        find_by_key(&holders, &visitor)?;
        Err(Problem::new(Reason::LinkOutdated, "the link is no longer valid; SendOrderLink mails a new one"))
    }

    /// The latest order of a hold, if the visitor may see its price.
    pub(in crate::api::services) async fn open_order_of_hold(
        &self,
        caller: &Caller,
        hold: &str,
        visitor: &Visitor,
    ) -> Result<Option<v1::Order>, Problem> {
        let holders = match self.find_holders(caller, hold).await {
            Err(problem) if problem.reason == Reason::OrderNotFound => return Ok(None),
            holders => holders?,
        };
        let access = self.grant_access(caller, &holders, visitor).await?;
        Ok(access.filter(|access| !access.prices_hidden).and_then(|access| access.order))
    }

    async fn grant_access(
        &self,
        caller: &Caller,
        holders: &OrderHolders,
        visitor: &Visitor,
    ) -> Result<Option<v1::OrderAccess>, Problem> {
        let mut granted: Option<v1::OrderAccess> = None;
        for found in &holders.contacts {
            let Some(rights) = self.node.contacts.find_rights(visitor, found) else { continue };
            if found.holder.received_order.is_some() {
                if granted.is_none() {
                    granted = Some(v1::OrderAccess {
                        contact: Some(self.show_with_delivery(caller, found, holders.order).await?),
                        may_change: rights.may_change,
                        may_correct: self.may_correct_receipt(visitor, found, holders),
                        ..Default::default()
                    });
                }
                granted
                    .iter_mut()
                    .for_each(|access| access.recipient_ids.push(found.holder.key.buyer.to_string()));
                continue;
            }
            let mut order = read_durable_order(&self.node, &holders.shard, holders.order).await?;
            if rights.may_refund {
                order = self.refresh_order(caller, &holders.shard, holders.order, order).await?;
            }
            order.actions = read_actions(&holders.shard, holders.order, rights);
            let contact = self.show_with_delivery(caller, found, holders.order).await?;
            granted = self.grant_order((visitor, rights), found, order, contact);
        }
        Ok(granted)
    }

    /// The access of a visitor who may open the order. None for the recipient of a gift that is not paid.
    pub(super) fn grant_order(
        &self,
        (visitor, rights): (&Visitor, OrderRights),
        found: &HolderContact,
        mut order: v1::Order,
        mut contact: v1::OrderContact,
    ) -> Option<v1::OrderAccess> {
        if !rights.may_refund {
            hide_payment(&mut order);
        }
        if !rights.sees_prices {
            order.pay_time?;
            hide_prices(&mut order);
            hide_payer(&mut contact);
        } else if !visitor.has_address(found)
            && let (Some(row), Some(details)) = (&found.own, &mut contact.details)
            && !row.typed_email.is_empty()
            && (visitor.has_paid(found) || row.giver.is_some())
        {
            details.email.clone_from(&row.typed_email);
        }
        Some(v1::OrderAccess {
            may_correct: self.may_correct(visitor, found, &order),
            may_refund: rights.may_refund,
            may_change: rights.may_change,
            prices_hidden: !rights.sees_prices,
            guest_order: found.account.is_none() && visitor.has_payer_address(found),
            order: Some(order),
            contact: Some(contact),
            recipient_ids: Vec::new(),
        })
    }

    pub(super) fn may_correct(&self, visitor: &Visitor, found: &HolderContact, order: &v1::Order) -> bool {
        let paid_at = Timestamp(order.pay_time.or(order.create_time).as_ref().map_or(0, unix_ms));
        found.own.as_ref().is_some_and(|row| row.payer.is_some())
            && matches!(
                order.state(),
                State::Paid | State::PartiallyRefunded | State::Refunding | State::AwaitingDeposit
            )
            && self.is_correctable(visitor, found, paid_at)
    }

    /// For the recipient of a transfer, whose row was stored at the acceptance.
    pub(super) fn may_correct_receipt(
        &self,
        visitor: &Visitor,
        found: &HolderContact,
        holders: &OrderHolders,
    ) -> bool {
        let has_tickets = holders.shard.read_state(|state| {
            state.recipients_of(holders.order).any(|(_, buyer)| *buyer.0 == *found.holder.key.buyer.as_str())
        });
        let changed_at = found.own.as_ref().map(|row| from_store(row.contact.updated_at));
        has_tickets && changed_at.is_some_and(|changed_at| self.is_correctable(visitor, found, changed_at))
    }

    fn is_correctable(&self, visitor: &Visitor, found: &HolderContact, since: Timestamp) -> bool {
        visitor.has_paid(found)
            && found.own.as_ref().is_some_and(|row| row.corrections.lines().count() < CORRECTIONS_MAX)
            && self.node.clock.now() < since.plus(CORRECT_WITHIN)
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
