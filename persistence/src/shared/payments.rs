//! Payments. They use other connections than the journal, so that no webhook delays an append.

use async_trait::async_trait;

use crate::base::columns::{page_limit, readable, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, HoldId, Incarnation, OrderId, PerformanceId, UnixMillis};
use crate::payments::{DepositAccountRow, PaymentStore, RefundAccount, WebhookRow};

pub(crate) type WebhookColumns = (String, String, i64, i64);
pub(crate) type AccountColumns = (String, i64, String, String, String, String, i64);

fn webhook(
    (transmission_id, performance, order, received_at): WebhookColumns,
) -> Result<WebhookRow, StoreError> {
    Ok(WebhookRow {
        order: OrderId(unsigned(order, &transmission_id)?),
        received_at: UnixMillis(unsigned(received_at, &transmission_id)?),
        performance: performance.into(),
        transmission_id: transmission_id.into(),
    })
}

fn account(columns: AccountColumns) -> Result<DepositAccountRow, StoreError> {
    let (performance, order, order_reference, bank_code, account_number, secret, deadline) = columns;
    Ok(DepositAccountRow {
        order: OrderId(unsigned(order, &order_reference)?),
        deadline: UnixMillis(unsigned(deadline, &order_reference)?),
        performance: performance.into(),
        order_reference: order_reference.into(),
        bank_code: bank_code.into(),
        account_number: account_number.into(),
        secret: secret.into(),
    })
}

fn refund_account_of((bank_code, account_number, holder_name): (String, String, String)) -> RefundAccount {
    RefundAccount {
        bank_code: bank_code.into(),
        account_number: account_number.into(),
        holder_name: holder_name.into(),
    }
}

with_own_statements!(
    #[async_trait]
    impl PaymentStore for SqlStore {
        async fn take_webhook(&self, row: &WebhookRow) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/take_webhook.sql"))
                .bind(&*row.transmission_id)
                .bind(row.performance.as_str())
                .bind(saturating(row.order.0))
                .bind(saturating(row.received_at.0));
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }

        async fn settle_webhook(&self, transmission_id: &str) -> Result<(), StoreError> {
            let query =
                sqlx::query(include_str!("../../sql/shared/settle_webhook.sql")).bind(transmission_id);
            run!(self.workers, query.execute).map(drop)
        }

        async fn open_webhooks(
            &self,
            after: Option<&WebhookRow>,
            limit: usize,
        ) -> Result<Vec<WebhookRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/open_webhooks.sql"))
                .bind(after.map_or(-1, |row| saturating(row.received_at.0)))
                .bind(after.map_or("", |row| &*row.transmission_id))
                .bind(page_limit(limit));
            Ok(readable(run!(self.readers, query.fetch_all)?.into_iter().map(webhook)))
        }

        async fn forget_webhooks(&self) -> Result<u64, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/forget_webhooks.sql"));
            Ok(run!(self.workers, query.execute)?.rows_affected())
        }

        async fn put_organiser_account(&self, organiser: &str) -> Result<(), StoreError> {
            let query =
                sqlx::query(include_str!("../../sql/shared/put_organiser_account.sql")).bind(organiser);
            run!(self.workers, query.execute).map(drop)
        }

        async fn reserve_provider_time(
            &self,
            queue: &str,
            span_ms: u64,
            wait_ms_max: u64,
        ) -> Result<u64, StoreError> {
            let text = include_str!(concat!("../../sql/", dialect!(), "/reserve_provider_time.sql"));
            let query =
                sqlx::query_scalar(text).bind(queue).bind(saturating(span_ms)).bind(saturating(wait_ms_max));
            // Reading all rows ends the statement, and with it SQLite's transaction.
            let waits: Vec<i64> = run!(self.workers, query.fetch_all)?;
            Ok(waits.first().map_or(0, |&wait_ms| u64::try_from(wait_ms).unwrap_or(0)))
        }

        async fn organiser_accounts(&self, first: &str, limit: usize) -> Result<Vec<String>, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/organiser_accounts.sql"))
                .bind(first)
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)
        }

        async fn put_deposit_account(&self, row: &DepositAccountRow) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/put_deposit_account.sql"))
                .bind(row.performance.as_str())
                .bind(saturating(row.order.0))
                .bind(&*row.order_reference)
                .bind(&*row.bank_code)
                .bind(&*row.account_number)
                .bind(&*row.secret)
                .bind(saturating(row.deadline.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn deposit_account(
            &self,
            performance: &PerformanceId,
            order: OrderId,
        ) -> Result<Option<DepositAccountRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/deposit_account.sql"))
                .bind(performance.as_str())
                .bind(saturating(order.0));
            run!(self.readers, query.fetch_optional)?.map(account).transpose()
        }

        async fn latest_deposit_account(
            &self,
            order_reference: &str,
        ) -> Result<Option<DepositAccountRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/latest_deposit_account.sql"))
                .bind(order_reference);
            run!(self.readers, query.fetch_optional)?.map(account).transpose()
        }

        async fn put_refund_account(
            &self,
            performance: &PerformanceId,
            order: OrderId,
            account: &RefundAccount,
            (bucket, epoch, run): (Bucket, Epoch, Incarnation),
        ) -> Result<bool, StoreError> {
            // An earlier account whose statement arrives late would take the place of this one.
            self.end_lost().await?;
            let query =
                sqlx::query(include_str!(concat!("../../sql/", dialect!(), "/put_refund_account.sql")))
                    .bind(performance.as_str())
                    .bind(saturating(order.0))
                    .bind(&*account.bank_code)
                    .bind(&*account.account_number)
                    .bind(&*account.holder_name)
                    .bind(i32::from(bucket.number()))
                    .bind(saturating(epoch.0))
                    .bind(saturating(run.0));
            Ok(run!(self.writers, query.execute)?.rows_affected() > 0)
        }

        async fn refund_account(
            &self,
            performance: &PerformanceId,
            order: OrderId,
        ) -> Result<Option<RefundAccount>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/refund_account.sql"))
                .bind(performance.as_str())
                .bind(saturating(order.0));
            Ok(run!(self.readers, query.fetch_optional)?.map(refund_account_of))
        }

        async fn forget_refund_account(
            &self,
            performance: &PerformanceId,
            order: OrderId,
            account: &RefundAccount,
        ) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/forget_refund_account.sql"))
                .bind(performance.as_str())
                .bind(saturating(order.0))
                .bind(&*account.bank_code)
                .bind(&*account.account_number)
                .bind(&*account.holder_name);
            run!(self.workers, query.execute).map(drop)
        }

        async fn orders_of_payment(
            &self,
            payment_key: &str,
            hold: HoldId,
            limit: usize,
        ) -> Result<Vec<(PerformanceId, OrderId)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/orders_of_payment.sql"))
                .bind(payment_key)
                .bind(saturating(hold.0))
                .bind(page_limit(limit));
            let found: Vec<(String, i64)> = run!(self.readers, query.fetch_all)?;
            let row = |(performance, order): (String, i64)| {
                let order = OrderId(unsigned(order, &performance)?);
                Ok((performance.into(), order))
            };
            found.into_iter().map(row).collect()
        }
    }
);
