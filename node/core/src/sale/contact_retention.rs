//! Decides how long the contact of an order is needed: it deletes those of unpaid holds and past waitlists, and protects those of valid
//! tickets from an erasure.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use earlybird_cluster::bucket_of;
use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{
    Bucket, BuyerId, OrderContactFilter, OrderContactKey, OrderContactRow, OrderContactStore, OrderRow,
    PerformanceId, StoreError,
};
use earlybird_text::contacts::email_key;

use super::directory::Directory;
use crate::catalog::Catalog;
use crate::contacts::Contacts;
use crate::runtime::clock::Clock;
use crate::runtime::time::to_store;

/// The time from a hold's deadline to the review of its contact. It covers the longest extension.
pub const REVIEW_AFTER: Millis = Millis(7 * 86_400_000);
const FIRST_REVIEW_AFTER: Duration = Duration::from_secs(5);
const REVIEW_EVERY: Duration = Duration::from_secs(60);
const REVIEWED_AT_ONCE_MAX: usize = 500;

pub struct ContactRetention {
    pub store: Arc<dyn OrderContactStore>,
    pub clock: Arc<Clock>,
    pub catalog: Arc<Catalog>,
    pub contacts: Arc<Contacts>,
}

impl ContactRetention {
    /// One node of a cluster does the reviews.
    pub(crate) async fn keep_reviewing(self: Arc<Self>, directory: Arc<Directory>) {
        tokio::time::sleep(FIRST_REVIEW_AFTER).await;
        loop {
            if Bucket::new(bucket_of("contacts")).is_some_and(|bucket| directory.serves_bucket(bucket))
                && let Err(error) = self.review_due(self.clock.now()).await
            {
                tracing::debug!(%error, "cannot review the contacts of orders");
            }
            tokio::time::sleep(REVIEW_EVERY).await;
        }
    }

    async fn review_due(&self, now: Timestamp) -> Result<(), StoreError> {
        for row in
            self.store.order_contacts(OrderContactFilter::Due(to_store(now)), REVIEWED_AT_ONCE_MAX).await?
        {
            match self.judge_row(&row, now).await {
                Ok(Retention::Forever) => self.store.keep_order_contact(&row, None).await?,
                Ok(Retention::Over) => self.store.delete_order_contact(&row).await?,
                // A damaged order must not hold up the other rows.
                Ok(Retention::Undecided) | Err(_) => {
                    self.store.keep_order_contact(&row, Some(to_store(now.plus(REVIEW_AFTER)))).await?
                }
            }
        }
        Ok(())
    }

    async fn judge_row(&self, row: &OrderContactRow, now: Timestamp) -> Result<Retention, StoreError> {
        if row.key.hold == OrderContactKey::WAITLIST {
            return Ok(if self.is_coming(&row.key.performance, now).await? {
                Retention::Undecided
            } else {
                Retention::Over
            });
        }
        let judge_order = |order: &OrderRow| match &*order.state {
            _ if row.received_order.is_some() && order.details.transferred_seats.is_empty() => {
                Retention::Over
            }
            "DECLINED" => Retention::Over,
            "PAYING" | "AWAITING_DEPOSIT" => Retention::Undecided,
            _ => Retention::Forever,
        };
        Ok(self.contacts.list_orders_of(row).await?.iter().map(judge_order).max().unwrap_or(Retention::Over))
    }

    /// The performances in which the buyer has tickets or money, also under another buyer id or as a gift.
    ///
    /// # Errors
    /// The store does not answer, or an order is damaged.
    pub async fn find_open_business(&self, buyer: &BuyerId) -> Result<BTreeSet<PerformanceId>, StoreError> {
        let own = self.contacts.list_latest_orders(buyer).await?;
        let mut rows = self.contacts.list_order_contacts(buyer).await?;
        rows.retain(|row| row.key.buyer != *buyer);
        let account = self.contacts.find_account(buyer).await?;
        let is_payer = |row: &OrderContactRow| {
            row.payer.as_ref().is_some_and(|payer| account.ids.contains(&payer.id))
                || account.email_key() == Some(&email_key(&row.payer_contact().email))
        };
        let gifts = Vec::from_iter(rows.extract_if(.., |row| row.giver.is_some() && !is_payer(row)));
        Ok(&self.find_open_orders(own, &rows).await? | &self.find_open_gifts(&gifts).await?)
    }

    /// The performances for which the recipient of these gifts has a ticket, or is about to get one. The money is the
    /// payer's business.
    pub(crate) async fn find_open_gifts(
        &self,
        gifts: &[OrderContactRow],
    ) -> Result<BTreeSet<PerformanceId>, StoreError> {
        let mut open_in = BTreeSet::new();
        for row in gifts {
            for order in self.contacts.list_orders_of(row).await? {
                let has_tickets = matches!(&*order.state, "PAYING" | "AWAITING_DEPOSIT")
                    || &*order.state != "DECLINED"
                        && order.seats_left.len() > order.details.transferred_seats.len();
                if has_tickets && self.is_coming(&order.performance, self.clock.now()).await? {
                    open_in.insert(order.performance);
                }
            }
        }
        Ok(open_in)
    }

    /// The performances in which these orders, or those of these contacts, have tickets or money.
    pub(crate) async fn find_open_orders(
        &self,
        own: Vec<OrderRow>,
        rows: &[OrderContactRow],
    ) -> Result<BTreeSet<PerformanceId>, StoreError> {
        let mut orders: Vec<_> = own.into_iter().map(|order| (order, false)).collect();
        for row in rows {
            let of_row = self.contacts.list_orders_of(row).await?;
            orders.extend(of_row.into_iter().map(|order| (order, row.received_order.is_some())));
        }
        let mut open_in = BTreeSet::new();
        for (order, is_received) in orders {
            let is_coming = self.is_coming(&order.performance, self.clock.now()).await?;
            let is_open = match &*order.state {
                _ if is_received => is_coming && !order.details.transferred_seats.is_empty(),
                "PAYING" | "AWAITING_DEPOSIT" | "REFUNDING" => true,
                "DECLINED" => false,
                _ => is_coming && !(order.seats_left.is_empty() && order.details.resales.is_empty()),
            };
            open_in.extend(is_open.then_some(order.performance));
        }
        Ok(open_in)
    }

    /// A performance without a start may still be to come.
    async fn is_coming(&self, id: &PerformanceId, now: Timestamp) -> Result<bool, StoreError> {
        let Some(info) = self.catalog.performance(id).await? else { return Ok(false) };
        let changes = self.catalog.changes(id, id).await?.pop().map(|(_, changes)| changes);
        let terms = changes.as_ref().and_then(|changes| changes.terms.as_ref());
        let start = terms.map_or(info.spec.start_time, |terms| terms.start_time);
        Ok(!changes.is_some_and(|changes| changes.is_deleted) && start.is_none_or(|start| now < start))
    }
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Retention {
    Over,
    Undecided,
    Forever,
}
