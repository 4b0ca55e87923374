//! Lists what a visitor may open. Indexes find the candidates, and the rule for access decides on each.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use earlybird_core::contacts::{TicketHolder, Visitor};
use earlybird_persistence::{
    BuyerId, OrderContactFilter, OrderContactKey, OrderContactRow, OrderFilter, OrderId, OrderRow,
    PAGE_ROWS_MAX, StoreError,
};
use earlybird_proto::v1;
use earlybird_text::buyers::{is_guest_id, is_random_id};
use earlybird_text::contacts::email_key;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::services::order::listed_order;
use crate::api::wire::names;

const ORDERS_PER_BUYER_MAX: usize = 200;
const ORDER_CONTACTS_MAX: usize = 1_000;
const CONTACTS_MAX: usize = 100;

impl Api {
    pub(in crate::api::services) async fn list_visitor_orders(
        &self,
        caller: &Caller,
        request: v1::ListVisitorOrdersRequest,
    ) -> Result<v1::ListVisitorOrdersResponse, Problem> {
        let (visitor, store) = (
            Visitor { link_secrets: Vec::new(), ..self.check_visitor(request.visitor).await? },
            &self.node.store,
        );
        let (ids, email_key) = (Vec::from_iter(visitor.list_ids().cloned()), visitor.email_key.as_deref());
        let mut rows = store
            .order_contacts(OrderContactFilter::Person { ids: &ids, email_key }, ORDER_CONTACTS_MAX)
            .await?;
        rows.retain(|row| caller.sees(row.key.performance.as_str()));
        let mut buyers = BTreeSet::from_iter(ids);
        if email_key.is_some() {
            let contacts = store.list_contacts(email_key, ("", ""), CONTACTS_MAX).await?.into_iter();
            buyers.extend(
                contacts
                    .filter(|row| caller.organiser().is_none_or(|own| own == row.organiser))
                    .map(|row| row.buyer),
            );
        }
        let (of_claims, of_orders): (Vec<_>, Vec<_>) = rows
            .iter()
            .partition(|row| row.received_order.is_some() || row.key.hold == OrderContactKey::WAITLIST);

        let (candidates, mut orders) = (self.read_candidates(caller, &buyers, &of_orders).await?, Vec::new());
        let holders: Vec<_> =
            candidates.iter().map(|row| TicketHolder::of_row(row, row.buyer.as_str())).collect();
        for (row, found) in candidates.iter().zip(self.node.contacts.of_holders(&holders).await?) {
            if let Some(rights) = self.node.contacts.find_rights(&visitor, &found) {
                let (order, contact) =
                    (listed_order(&self.node, row).await?, self.show_contact(caller, &found));
                orders.extend(self.grant_order((&visitor, rights), &found, order, contact));
            }
        }
        let mut claims = v1::BuyerClaims::default();
        buyers.extend(of_claims.iter().map(|row| row.key.buyer.clone()));
        for buyer in &buyers {
            let all = self.list_claims(caller, buyer).await?;
            self.add_claims(&visitor, buyer, all, &mut claims).await?;
        }
        buyers.extend(of_orders.iter().map(|row| row.key.buyer.clone()));
        Ok(v1::ListVisitorOrdersResponse {
            orders,
            claims: Some(claims),
            own_buyer_ids: self.list_own_buyers(&visitor, buyers).await?,
        })
    }

    /// The newest first.
    async fn read_candidates(
        &self,
        caller: &Caller,
        buyers: &BTreeSet<BuyerId>,
        rows: &[&OrderContactRow],
    ) -> Result<Vec<OrderRow>, StoreError> {
        let mut orders = Vec::new();
        for buyer in buyers {
            let performance_prefix = caller.organiser().map(|own| names::organiser_prefix(own).into());
            let filter =
                OrderFilter { buyer: Some(buyer.clone()), performance_prefix, ..OrderFilter::default() };
            for order in self.node.store.list_orders(&filter, None, ORDERS_PER_BUYER_MAX).await?.orders {
                orders.push(order?);
            }
        }
        for row in rows.iter().filter(|row| !buyers.contains(&row.key.buyer)) {
            orders.extend(self.node.contacts.list_orders_of(row).await?);
        }
        orders.sort_by_key(|order| Reverse((order.created_at, order.order)));
        Ok(orders)
    }

    async fn add_claims(
        &self,
        visitor: &Visitor,
        buyer: &BuyerId,
        mut all: v1::BuyerClaims,
        claims: &mut v1::BuyerClaims,
    ) -> Result<(), Problem> {
        let contacts = &self.node.contacts;
        let has_id = visitor.has_id(buyer);
        // The waitlists of a guest id may be another person's than the one who has signed in since.
        if !has_id || visitor.is_signed_in() && !visitor.account_ids.contains(buyer) {
            let entries =
                all.waitlist_entries.iter().chain(&all.group_entries).map(|entry| &entry.performance);
            let mut open = BTreeSet::new();
            for name in entries.chain(all.holds.iter().map(|hold| &hold.performance)).collect::<BTreeSet<_>>()
            {
                let waiter =
                    TicketHolder::of_waiter(&names::performance("performance", name)?.into(), buyer.as_str());
                open.extend(
                    contacts.may_open(visitor, &contacts.of_holder(waiter).await?).then(|| name.clone()),
                );
            }
            all.holds.retain(|hold| if hold.offer { open.contains(&hold.performance) } else { has_id });
            all.waitlist_entries.retain(|entry| open.contains(&entry.performance));
            all.group_entries.retain(|entry| open.contains(&entry.performance));
        }
        claims.holds.extend(all.holds);
        claims.waitlist_entries.extend(all.waitlist_entries);
        claims.group_entries.extend(all.group_entries);
        for tickets in all.received_tickets {
            let (id, order) = names::order("order", &tickets.order)?;
            if let Some(row) = self.node.store.order(&id.into(), OrderId(order.0)).await?
                && contacts
                    .may_open(visitor, &contacts.of_holder(TicketHolder::of_row(&row, buyer.as_str())).await?)
            {
                claims.received_tickets.push(tickets);
            }
        }
        Ok(())
    }

    /// Another buyer with the address may be another person, as in a family, and so may the other users of a guest's browser.
    async fn list_own_buyers(
        &self,
        visitor: &Visitor,
        candidates: BTreeSet<BuyerId>,
    ) -> Result<Vec<String>, StoreError> {
        if visitor.account_ids.is_empty() {
            return Ok(Vec::new());
        }
        let is_anonymous = |id: &str| is_guest_id(id) || id.starts_with("counter-") && is_random_id(id);
        let ids = Vec::from_iter(candidates.into_iter().filter(|id| is_anonymous(id.as_str())));
        let is_own_address = |email: &str| visitor.email_key == Some(email_key(email));
        let mut is_own = BTreeMap::new();
        for contact in self.node.store.contacts_of(&ids).await? {
            *is_own.entry(contact.buyer).or_insert(true) &= is_own_address(&contact.email);
        }
        for row in self
            .node
            .store
            .order_contacts(OrderContactFilter::Person { ids: &ids, email_key: None }, PAGE_ROWS_MAX)
            .await?
        {
            let is_own_row = match &row.payer {
                Some(payer) if payer.is_account => visitor.account_ids.contains(&payer.id),
                _ if row.payer_contact().email.is_empty() => is_own.get(&row.key.buyer) == Some(&true),
                _ => is_own_address(&row.payer_contact().email),
            };
            for id in row.payer.map(|payer| payer.id).into_iter().chain([row.key.buyer]) {
                *is_own.entry(id).or_insert(true) &= is_own_row;
            }
        }
        let guests = ids.iter().filter(|id| is_own.get(*id) == Some(&true));
        Ok(visitor.account_ids.iter().chain(guests).map(ToString::to_string).collect())
    }
}
