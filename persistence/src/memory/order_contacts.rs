//! The contacts of orders.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use async_trait::async_trait;
use earlybird_text::contacts::{email_key, mailbox_key};

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};
use crate::contacts::ContactRow;
use crate::order_contacts::{
    AccountDetails, HolderRows, OrderContactFilter, OrderContactKey, OrderContactRow, OrderContactStore,
};

use super::MemoryStore;
use super::pages::take_page;

pub(super) fn is_selected(filter: OrderContactFilter<'_>, row: &OrderContactRow) -> bool {
    match filter {
        OrderContactFilter::Keys(keys) => keys.contains(&row.key),
        OrderContactFilter::Person { ids, email_key: wanted } => {
            ids.contains(&row.key.buyer)
                || row.payer.as_ref().is_some_and(|payer| ids.contains(&payer.id))
                || list_addresses(row).any(|email| wanted == Some(&email_key(email)))
        }
        OrderContactFilter::Mailbox { payers, mailbox_key: wanted } => {
            row.payer.as_ref().is_some_and(|payer| payers.contains(&payer.id))
                || list_addresses(row).any(|email| wanted == Some(&mailbox_key(email)))
        }
        OrderContactFilter::After(key) => row.key > *key,
        OrderContactFilter::Due(now) => row.review_at.is_some_and(|at| at <= now),
    }
}

fn list_addresses(row: &OrderContactRow) -> impl Iterator<Item = &str> {
    let of_giver = row.giver.iter().map(|giver| giver.email.as_str()).filter(|email| !email.is_empty());
    of_giver.chain([row.contact.email.as_str()])
}

fn is_unchanged(stored: &OrderContactRow, read: &OrderContactRow) -> bool {
    stored.key == read.key && stored.contact.updated_at == read.contact.updated_at
}

#[async_trait]
impl OrderContactStore for MemoryStore {
    async fn put_order_contact(&self, row: &OrderContactRow) -> Result<(), StoreError> {
        self.change("put_order_contact", |tables| {
            drop(tables.contacts.of_orders.insert(row.key.clone(), row.clone()))
        })
        .await
    }

    async fn order_contacts(
        &self,
        filter: OrderContactFilter<'_>,
        limit: usize,
    ) -> Result<Vec<OrderContactRow>, StoreError> {
        self.read("order_contacts", |tables, _| {
            let mut rows: Vec<_> =
                tables.contacts.of_orders.values().filter(|row| is_selected(filter, row)).collect();
            match filter {
                OrderContactFilter::Person { .. } | OrderContactFilter::Mailbox { .. } => {
                    rows.sort_by_key(|row| Reverse(row.contact.updated_at))
                }
                OrderContactFilter::Due(_) => rows.sort_by_key(|row| row.review_at),
                OrderContactFilter::Keys(_) | OrderContactFilter::After(_) => {}
            }
            Ok(take_page(rows.into_iter().cloned(), limit))
        })
        .await
    }

    async fn holder_rows(&self, key: &OrderContactKey) -> Result<HolderRows, StoreError> {
        self.read("holder_rows", |tables, _| {
            let own = tables.contacts.of_orders.get(key);
            let payer = own.and_then(|row| row.payer.as_ref()).map(|payer| payer.id.clone());
            let ids = Vec::from_iter(BTreeSet::from_iter(payer.into_iter().chain([key.buyer.clone()])));
            Ok(HolderRows {
                own: own.into_iter().cloned().collect(),
                contacts: ids.iter().flat_map(|id| tables.contacts.of_buyer(id)).cloned().collect(),
                addresses: tables.contacts.list_addresses(&ids),
            })
        })
        .await
    }

    async fn details_of_account(
        &self,
        account: &BuyerId,
        organiser: &str,
        prefix: &str,
    ) -> Result<AccountDetails, StoreError> {
        self.read("details_of_account", |tables, _| {
            let checkouts = tables.contacts.of_orders.values().filter(|row| {
                row.payer.as_ref().is_some_and(|payer| payer.id == *account)
                    && row.key.hold != OrderContactKey::WAITLIST
                    && row.key.performance.as_str().starts_with(prefix)
            });
            let latest = checkouts.min_by_key(|row| Reverse(row.contact.updated_at));
            let own = tables.contacts.of_buyer(account).find(|row| row.organiser == organiser);
            let rename = |row: &ContactRow| ContactRow {
                buyer: account.clone(),
                organiser: organiser.to_owned(),
                updated_at: UnixMillis(0),
                ..row.clone()
            };
            Ok(AccountDetails {
                contact: own.map(rename),
                latest_checkout: latest.map(OrderContactRow::payer_contact).map(rename),
            })
        })
        .await
    }

    async fn keep_order_contact(
        &self,
        row: &OrderContactRow,
        review_at: Option<UnixMillis>,
    ) -> Result<(), StoreError> {
        self.change("keep_order_contact", |tables| {
            if let Some(stored) =
                tables.contacts.of_orders.get_mut(&row.key).filter(|stored| is_unchanged(stored, row))
            {
                stored.review_at = review_at;
            }
        })
        .await
    }

    async fn disown_order_contact(&self, key: &OrderContactKey) -> Result<(), StoreError> {
        self.change("disown_order_contact", |tables| {
            tables.contacts.of_orders.entry(key.clone()).and_modify(|row| row.is_disowned = true);
        })
        .await
    }

    async fn delete_order_contact(&self, row: &OrderContactRow) -> Result<(), StoreError> {
        self.change("delete_order_contact", |tables| {
            tables.contacts.of_orders.retain(|_, stored| !is_unchanged(stored, row))
        })
        .await
    }
}
