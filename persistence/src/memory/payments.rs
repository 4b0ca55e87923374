//! The provider's webhooks, and the accounts of deposits and refunds.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, HoldId, Incarnation, OrderId, PerformanceId};
use crate::payments::{DepositAccountRow, PaymentStore, RefundAccount, WebhookRow};

use super::MemoryStore;
use super::pages::{take_page, take_sorted_page};

/// As in `take_webhook.sql`.
const WEBHOOKS_OF_ORDER_MAX: usize = 2;

#[derive(Clone, Default)]
pub(super) struct PaymentTables {
    /// By transmission id.
    webhooks: BTreeMap<Box<str>, WebhookRow>,
    organiser_accounts: BTreeSet<String>,
    /// Until when each queue is reserved.
    provider_rates: BTreeMap<String, u64>,
    deposit_accounts: BTreeMap<(PerformanceId, OrderId), DepositAccountRow>,
    refund_accounts: BTreeMap<(PerformanceId, OrderId), RefundAccount>,
}

#[async_trait]
impl PaymentStore for MemoryStore {
    async fn take_webhook(&self, new: &WebhookRow) -> Result<bool, StoreError> {
        self.write("take_webhook", |tables, _| {
            let webhooks = &mut tables.payments.webhooks;
            let waiting =
                webhooks.values().filter(|row| row.performance == new.performance && row.order == new.order);
            let is_kept =
                waiting.count() < WEBHOOKS_OF_ORDER_MAX && !webhooks.contains_key(&new.transmission_id);
            if is_kept {
                webhooks.insert(new.transmission_id.clone(), new.clone());
            }
            Ok(is_kept)
        })
        .await
    }

    async fn settle_webhook(&self, transmission_id: &str) -> Result<(), StoreError> {
        self.write("settle_webhook", |tables, _| {
            tables.payments.webhooks.remove(transmission_id);
            Ok(())
        })
        .await
    }

    async fn open_webhooks(
        &self,
        after: Option<&WebhookRow>,
        limit: usize,
    ) -> Result<Vec<WebhookRow>, StoreError> {
        self.read("open_webhooks", |tables, _| {
            let after = after.map(|row| (row.received_at, &row.transmission_id));
            let rows = tables
                .payments
                .webhooks
                .values()
                .filter(|row| Some((row.received_at, &row.transmission_id)) > after);
            Ok(take_sorted_page(rows, |row| (row.received_at, &row.transmission_id), limit))
        })
        .await
    }

    /// Only older releases have left such rows.
    async fn forget_webhooks(&self) -> Result<u64, StoreError> {
        self.write("forget_webhooks", |_, _| Ok(0)).await
    }

    async fn put_organiser_account(&self, organiser: &str) -> Result<(), StoreError> {
        self.write("put_organiser_account", |tables, _| {
            tables.payments.organiser_accounts.insert(organiser.to_owned());
            Ok(())
        })
        .await
    }

    async fn reserve_provider_time(
        &self,
        queue: &str,
        span_ms: u64,
        wait_ms_max: u64,
    ) -> Result<u64, StoreError> {
        self.write("reserve_provider_time", |tables, now| {
            let free_at = tables.payments.provider_rates.entry(queue.to_owned()).or_default();
            let wait_ms = free_at.saturating_sub(now.0).min(wait_ms_max);
            *free_at = now.0 + wait_ms + span_ms;
            Ok(wait_ms)
        })
        .await
    }

    async fn organiser_accounts(&self, first: &str, limit: usize) -> Result<Vec<String>, StoreError> {
        self.read("organiser_accounts", |tables, _| {
            Ok(take_page(tables.payments.organiser_accounts.range(first.to_owned()..).cloned(), limit))
        })
        .await
    }

    async fn put_deposit_account(&self, new: &DepositAccountRow) -> Result<(), StoreError> {
        self.write("put_deposit_account", |tables, _| {
            let (accounts, key) =
                (&mut tables.payments.deposit_accounts, (new.performance.clone(), new.order));
            let secret = match accounts.remove(&key) {
                Some(old) if new.secret.is_empty() => old.secret,
                _ => new.secret.clone(),
            };
            accounts.insert(key, DepositAccountRow { secret, ..new.clone() });
            Ok(())
        })
        .await
    }

    async fn deposit_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<DepositAccountRow>, StoreError> {
        let key = (performance.clone(), order);
        self.read("deposit_account", |tables, _| Ok(tables.payments.deposit_accounts.get(&key).cloned()))
            .await
    }

    async fn latest_deposit_account(
        &self,
        order_reference: &str,
    ) -> Result<Option<DepositAccountRow>, StoreError> {
        self.read("latest_deposit_account", |tables, _| {
            let rows = tables
                .payments
                .deposit_accounts
                .values()
                .filter(|row| &*row.order_reference == order_reference);
            Ok(rows.max_by_key(|row| row.order).cloned())
        })
        .await
    }

    async fn put_refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        account: &RefundAccount,
        owner: (Bucket, Epoch, Incarnation),
    ) -> Result<bool, StoreError> {
        let is_refusal = |is_kept: &bool| !is_kept;
        self.write_or_refuse("put_refund_account", is_refusal, |tables, _| {
            let is_owner = tables.cluster.is_owner(owner);
            if is_owner {
                tables.payments.refund_accounts.insert((performance.clone(), order), account.clone());
            }
            Ok(is_owner)
        })
        .await
    }

    async fn refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<RefundAccount>, StoreError> {
        let key = (performance.clone(), order);
        self.read("refund_account", |tables, _| Ok(tables.payments.refund_accounts.get(&key).cloned())).await
    }

    async fn forget_refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        account: &RefundAccount,
    ) -> Result<(), StoreError> {
        self.write("forget_refund_account", |tables, _| {
            let (accounts, key) = (&mut tables.payments.refund_accounts, (performance.clone(), order));
            if accounts.get(&key) == Some(account) {
                accounts.remove(&key);
            }
            Ok(())
        })
        .await
    }

    async fn orders_of_payment(
        &self,
        payment_key: &str,
        hold: HoldId,
        limit: usize,
    ) -> Result<Vec<(PerformanceId, OrderId)>, StoreError> {
        self.read("orders_of_payment", |tables, _| {
            let rows = tables
                .orders
                .values()
                .filter(|row| row.payment_key.as_deref() == Some(payment_key) && row.hold == hold);
            let newest = take_sorted_page(rows, |row| Reverse((row.created_at, row.order)), limit);
            Ok(newest.into_iter().map(|row| (row.performance, row.order)).collect())
        })
        .await
    }
}
