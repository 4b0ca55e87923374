//! Payments. They use other connections than the journal, so that no webhook delays an append.

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, HoldId, Incarnation, OrderId, PerformanceId};
use crate::payments::queries;
use crate::payments::{DepositAccountRow, PaymentStore, RefundAccount, WebhookRow};

for_both_stores!(
    #[async_trait]
    impl PaymentStore for SqlStore {
        async fn take_webhook(&self, webhook: &WebhookRow) -> Result<bool, StoreError> {
            on!(self.workers, |connection| queries::take_webhook(connection, webhook))
        }

        async fn settle_webhook(&self, transmission_id: &str) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::settle_webhook(connection, transmission_id))
        }

        async fn open_webhooks(
            &self,
            after: Option<&WebhookRow>,
            limit: usize,
        ) -> Result<Vec<WebhookRow>, StoreError> {
            on!(self.readers, |connection| queries::open_webhooks(connection, after, limit))
        }

        async fn forget_webhooks(&self) -> Result<u64, StoreError> {
            on!(self.workers, |connection| queries::forget_webhooks(connection))
        }

        async fn put_organiser_account(&self, organiser: &str) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::put_organiser_account(connection, organiser))
        }

        async fn reserve_provider_time(
            &self,
            queue: &str,
            span_ms: u64,
            wait_ms_max: u64,
        ) -> Result<u64, StoreError> {
            on!(self.workers, |connection| queries::reserve_provider_time(
                connection,
                queue,
                span_ms,
                wait_ms_max
            ))
        }

        async fn organiser_accounts(&self, first: &str, limit: usize) -> Result<Vec<String>, StoreError> {
            on!(self.readers, |connection| queries::organiser_accounts(connection, first, limit))
        }

        async fn put_deposit_account(&self, account: &DepositAccountRow) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::put_deposit_account(connection, account))
        }

        async fn deposit_account(
            &self,
            performance: &PerformanceId,
            order: OrderId,
        ) -> Result<Option<DepositAccountRow>, StoreError> {
            on!(self.readers, |connection| queries::deposit_account(connection, performance, order))
        }

        async fn latest_deposit_account(
            &self,
            order_reference: &str,
        ) -> Result<Option<DepositAccountRow>, StoreError> {
            on!(self.readers, |connection| queries::latest_deposit_account(connection, order_reference))
        }

        async fn put_refund_account(
            &self,
            performance: &PerformanceId,
            order: OrderId,
            account: &RefundAccount,
            owner: (Bucket, Epoch, Incarnation),
        ) -> Result<bool, StoreError> {
            // An earlier account whose statement arrives late would take the place of this one.
            self.end_lost().await?;
            on!(self.writers, |connection| queries::put_refund_account(
                connection,
                performance,
                order,
                account,
                owner
            ))
        }

        async fn refund_account(
            &self,
            performance: &PerformanceId,
            order: OrderId,
        ) -> Result<Option<RefundAccount>, StoreError> {
            on!(self.readers, |connection| queries::refund_account(connection, performance, order))
        }

        async fn forget_refund_account(
            &self,
            performance: &PerformanceId,
            order: OrderId,
            account: &RefundAccount,
        ) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::forget_refund_account(
                connection,
                performance,
                order,
                account
            ))
        }

        async fn orders_of_payment(
            &self,
            payment_key: &str,
            hold: HoldId,
            limit: usize,
        ) -> Result<Vec<(PerformanceId, OrderId)>, StoreError> {
            on!(self.readers, |connection| queries::orders_of_payment(connection, payment_key, hold, limit))
        }
    }
);
