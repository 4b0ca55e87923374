//! The contacts of orders.

use std::cmp::Reverse;

use async_trait::async_trait;
use earlybird_text::contacts::{email_key, mailbox_key};

use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;
use crate::order_contacts::{OrderContactFilter, OrderContactKey, OrderContactRow, OrderContactStore};

use super::MemoryStore;
use super::pages::take_page;

fn is_selected(filter: OrderContactFilter<'_>, row: &OrderContactRow) -> bool {
    match filter {
        OrderContactFilter::Keys(keys) => keys.contains(&row.key),
        OrderContactFilter::Person { ids, email_key: wanted } => {
            ids.contains(&row.key.buyer)
                || row.payer.as_ref().is_some_and(|payer| ids.contains(&payer.id))
                || wanted == Some(&email_key(&row.contact.email))
        }
        OrderContactFilter::Mailbox { payers, mailbox_key: wanted } => {
            row.payer.as_ref().is_some_and(|payer| payers.contains(&payer.id))
                || wanted == Some(&mailbox_key(&row.contact.email))
        }
        OrderContactFilter::After(key) => row.key > *key,
        OrderContactFilter::Due(now) => row.review_at.is_some_and(|at| at <= now),
    }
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
