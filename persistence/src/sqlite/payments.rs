//! Payments on SQLite.

use async_trait::async_trait;

use super::{SqliteStore, on};
use crate::error::StoreError;
use crate::ids::{Bucket, Epoch, HoldId, Incarnation, OrderId, PerformanceId};
use crate::payment_queries::sqlite as queries;
use crate::payments::{DepositAccountRow, PaymentStore, RefundAccount, WebhookRow};

#[async_trait]
impl PaymentStore for SqliteStore {
    async fn take_webhook(&self, webhook: &WebhookRow) -> Result<bool, StoreError> {
        on!(self, |connection| queries::take_webhook(connection, webhook))
    }

    async fn settle_webhook(&self, transmission_id: &str) -> Result<(), StoreError> {
        on!(self, |connection| queries::settle_webhook(connection, transmission_id))
    }

    async fn open_webhooks(
        &self,
        after: Option<&WebhookRow>,
        limit: usize,
    ) -> Result<Vec<WebhookRow>, StoreError> {
        on!(self, |connection| queries::open_webhooks(connection, after, limit))
    }

    async fn forget_webhooks(&self) -> Result<u64, StoreError> {
        on!(self, |connection| queries::forget_webhooks(connection))
    }

    async fn put_organiser_account(&self, organiser: &str) -> Result<(), StoreError> {
        on!(self, |connection| queries::put_organiser_account(connection, organiser))
    }

    async fn organiser_accounts(&self, first: &str, limit: usize) -> Result<Vec<String>, StoreError> {
        on!(self, |connection| queries::organiser_accounts(connection, first, limit))
    }

    async fn put_deposit_account(&self, account: &DepositAccountRow) -> Result<(), StoreError> {
        on!(self, |connection| queries::put_deposit_account(connection, account))
    }

    async fn deposit_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<DepositAccountRow>, StoreError> {
        on!(self, |connection| queries::deposit_account(connection, performance, order))
    }

    async fn latest_deposit_account(
        &self,
        order_reference: &str,
    ) -> Result<Option<DepositAccountRow>, StoreError> {
        on!(self, |connection| queries::latest_deposit_account(connection, order_reference))
    }

    async fn put_refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        account: &RefundAccount,
        owner: (Bucket, Epoch, Incarnation),
    ) -> Result<bool, StoreError> {
        on!(self, |connection| queries::put_refund_account(connection, performance, order, account, owner))
    }

    async fn refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<RefundAccount>, StoreError> {
        on!(self, |connection| queries::refund_account(connection, performance, order))
    }

    async fn forget_refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        account: &RefundAccount,
    ) -> Result<(), StoreError> {
        on!(self, |connection| queries::forget_refund_account(connection, performance, order, account))
    }

    async fn orders_of_payment(
        &self,
        payment_key: &str,
        hold: HoldId,
        limit: usize,
    ) -> Result<Vec<(PerformanceId, OrderId)>, StoreError> {
        on!(self, |connection| queries::orders_of_payment(connection, payment_key, hold, limit))
    }
}
