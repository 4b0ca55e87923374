//! Collects the data of one buyer from all performances.

use std::collections::BTreeSet;

use earlybird_core::changes::HistorySubject;
use earlybird_core::runtime::time::from_store;
use earlybird_persistence::{BuyerId, MailFilter, PAGE_ROWS_MAX, UnixMillis};
use earlybird_persistence::{ContactRow, OrderContactRow};
use earlybird_proto::cluster::ReadClaimsRequest;
use earlybird_proto::v1;
use earlybird_text::contacts::email_key;

use super::contact_fields::{check_buyer, hide_payer, wire_contact, wire_order_contact};
use super::coupons::wire_coupon;
use super::guest_export::{choose_person, limit_export};
use super::mail::{END_OF_TIME, wire_mail};
use super::members::show_member;
use super::order::{hide_payment, hide_prices, listed_order};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;
use crate::api::wire::time::wire_time;

impl Api {
    pub(super) async fn list_claims(
        &self,
        caller: &Caller,
        buyer: &BuyerId,
    ) -> Result<v1::BuyerClaims, Problem> {
        let request = ReadClaimsRequest {
            buyer: buyer.to_string(),
            organiser: caller.organiser().unwrap_or_default().to_owned(),
            waitlisted: self
                .node
                .store
                .waitlisted_performances(buyer)
                .await?
                .iter()
                .map(ToString::to_string)
                .collect(),
        };
        Ok(self.node.cluster.collect_claims(&self.node.directory, &request).await?)
    }

    pub(super) async fn export_buyer(
        &self,
        caller: &Caller,
        request: v1::ExportBuyerRequest,
    ) -> Result<v1::BuyerExport, Problem> {
        caller.may_act_for(&request.buyer_id)?;
        let buyer = check_buyer(request.buyer_id)?;
        let gifts = self.node.contacts.list_gifts(&buyer, &request.email).await?;
        if !gifts.is_empty()
            && !self
                .node
                .contacts
                .describe_guest(&buyer)
                .await?
                .people
                .contains_key(&email_key(&request.email))
        {
            return self.export_recipient(caller, &gifts).await;
        }
        // The people are read last, so one who has bought meanwhile is among them.
        let all = self.export_buyer_id(caller, &buyer).await?;
        Ok(match choose_person(self.node.contacts.describe_guest(&buyer).await?, &request.email)? {
            Some((address, person)) => limit_export(all, &address, &person),
            None => all,
        })
    }

    /// The recipient of a gift has only a name, an address and tickets. All else is the payer's.
    async fn export_recipient(
        &self,
        caller: &Caller,
        gifts: &[OrderContactRow],
    ) -> Result<v1::BuyerExport, Problem> {
        let mut export = v1::BuyerExport::default();
        for row in gifts.iter().filter(|row| caller.sees(row.key.performance.as_str())) {
            let v1::OrderContact { name, details, update_time, .. } = wire_order_contact(row);
            export.order_contacts.push(v1::OrderContact { name, details, update_time, ..Default::default() });
            export.other_orders.extend(self.export_orders_of(row, true).await?);
        }
        Ok(export)
    }

    /// Orders under another buyer's id.
    async fn export_orders_of(
        &self,
        row: &OrderContactRow,
        hides_prices: bool,
    ) -> Result<Vec<v1::Order>, Problem> {
        let mut orders = Vec::new();
        for order in self.node.contacts.list_orders_of(row).await? {
            let mut order = listed_order(&self.node, &order).await?;
            if hides_prices && order.pay_time.is_none() {
                continue;
            } else if hides_prices {
                hide_prices(&mut order)
            } else {
                hide_payment(&mut order)
            }
            orders.push(v1::Order { buyer_id: String::new(), ..order });
        }
        Ok(orders)
    }

    async fn export_buyer_id(&self, caller: &Caller, buyer: &BuyerId) -> Result<v1::BuyerExport, Problem> {
        let (store, organiser, now) = (&self.node.store, caller.organiser(), self.node.clock.now());
        let (mut orders, claims) =
            (self.list_all_orders(caller, buyer).await?, self.list_claims(caller, buyer).await?);
        let contacts = store.contacts_of(std::slice::from_ref(buyer)).await?.into_iter();
        let coupons = store.list_coupons(buyer, None, PAGE_ROWS_MAX).await?;
        let mail = MailFilter {
            buyer: buyer.to_string(),
            organiser: organiser.unwrap_or_default().to_owned(),
            ..MailFilter::default()
        };
        let erasure_request =
            store.erasure_requests(buyer.as_str(), 1).await?.into_iter().find(|(other, _)| other == buyer);
        let (order_contacts, other_orders) = self.export_order_contacts(caller, buyer, &mut orders).await?;
        Ok(v1::BuyerExport {
            order_contacts,
            other_orders,
            buyer_id: buyer.to_string(),
            contacts: contacts
                .filter(|row| organiser.is_none_or(|own| own == row.organiser))
                .map(wire_contact)
                .collect(),
            sign_in_emails: if organiser.is_none() { store.addresses_of(buyer).await? } else { Vec::new() },
            member: self.node.store.member(buyer).await?.map(|member| show_member(caller, member)),
            coupons: coupons
                .iter()
                .filter(|row| caller.sees(row.campaign.as_str()))
                .map(|row| wire_coupon(row, now))
                .collect(),
            history: self.read_histories(buyer, &orders, &claims).await?,
            mail: store
                .list_mail(&mail, (END_OF_TIME, ""), PAGE_ROWS_MAX)
                .await?
                .into_iter()
                .map(wire_mail)
                .collect(),
            erasure_request: erasure_request.map(wire_erasure_request),
            orders,
            claims: Some(claims),
            applications: self
                .node
                .ballots
                .list_applications_of(
                    buyer,
                    (&super::ballots::find_visible_prefix(caller), ""),
                    PAGE_ROWS_MAX,
                )
                .await?,
        })
    }

    /// The ids and the payment of another person are not the buyer's data.
    async fn export_order_contacts(
        &self,
        caller: &Caller,
        buyer: &BuyerId,
        own_orders: &mut [v1::Order],
    ) -> Result<(Vec<v1::OrderContact>, Vec<v1::Order>), Problem> {
        let (mut contacts, mut orders) = (Vec::new(), Vec::new());
        let rows = self.node.contacts.list_order_contacts(buyer).await?;
        let account = self.node.contacts.find_account(buyer).await?;
        for row in rows.iter().filter(|row| caller.sees(row.key.performance.as_str())) {
            let mut contact = wire_order_contact(row);
            let has_address = |contact: &ContactRow| account.email_key() == Some(&email_key(&contact.email));
            let is_payer = row.payer.as_ref().is_none_or(|payer| account.ids.contains(&payer.id))
                || has_address(row.payer_contact());
            // Somebody else has paid the buyer's offer.
            if !is_payer && !has_address(&row.contact) {
                own_orders.iter_mut().filter(|order| order.hold == contact.name).for_each(hide_payment);
                continue;
            }
            if !is_payer {
                hide_payer(&mut contact);
            } else if let Some(details) =
                contact.details.as_mut().filter(|_| !row.typed_email.is_empty() && !has_address(&row.contact))
            {
                details.email.clone_from(&row.typed_email);
            }
            [&mut contact.buyer_id, &mut contact.payer_id]
                .into_iter()
                .filter(|id| *id != buyer.as_str())
                .for_each(String::clear);
            contacts.push(contact);
            if row.key.buyer != *buyer && row.received_order.is_none() {
                orders.extend(self.export_orders_of(row, !is_payer).await?);
            }
        }
        Ok((contacts, orders))
    }

    async fn list_all_orders(&self, caller: &Caller, buyer: &BuyerId) -> Result<Vec<v1::Order>, Problem> {
        let parent = names::of_performance(names::ANY);
        let mut request = v1::ListOrdersRequest {
            parent,
            buyer_id: buyer.to_string(),
            page_size: i32::MAX,
            ..Default::default()
        };
        let mut orders = Vec::new();
        loop {
            let page = self.read_order_page(caller, request.clone()).await?;
            orders.extend(page.orders);
            if page.next_page_token.is_empty() {
                return Ok(orders);
            }
            request.page_token = page.next_page_token;
        }
    }

    async fn read_histories(
        &self,
        buyer: &BuyerId,
        orders: &[v1::Order],
        claims: &v1::BuyerClaims,
    ) -> Result<Vec<v1::Change>, Problem> {
        let held = claims
            .holds
            .iter()
            .map(|hold| &hold.name)
            .chain(
                claims.waitlist_entries.iter().chain(&claims.group_entries).map(|entry| &entry.performance),
            )
            .chain(claims.received_tickets.iter().map(|tickets| &tickets.order));
        let performances: BTreeSet<&str> = orders
            .iter()
            .map(|order| &order.name)
            .chain(held)
            .filter_map(|name| names::performance_in(name))
            .collect();
        let mut history = Vec::new();
        for performance in performances {
            let subject = HistorySubject::Buyer(buyer.as_str().into());
            let changes =
                self.node.changes.history(&performance.into(), subject, None, PAGE_ROWS_MAX).await?;
            // The names of staff and of recipients are not the buyer's data.
            history.extend(changes.into_iter().map(|change| v1::Change {
                caused_by: String::new(),
                buyer_id: Some(change.buyer_id).filter(|id| id == buyer.as_str()).unwrap_or_default(),
                ..change
            }));
        }
        Ok(history)
    }
}

pub(super) fn wire_erasure_request((buyer, at): (BuyerId, UnixMillis)) -> v1::ErasureRequest {
    v1::ErasureRequest {
        buyer_id: buyer.to_string(),
        create_time: Some(wire_time(from_store(at))),
        waits_for: Vec::new(),
    }
}
