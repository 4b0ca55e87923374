//! What a store keeps of payments beside the orders: the provider's words, and the accounts that buyers pay into.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, Epoch, HoldId, Incarnation, OrderId, PerformanceId, UnixMillis};

/// Something that the provider has told of an order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebhookRow {
    /// The provider's name of the telling; a repeat has the same.
    pub transmission_id: Box<str>,
    /// The performance of the order.
    pub performance: PerformanceId,
    pub order: OrderId,
    /// When it first came.
    pub received_at: UnixMillis,
}

/// The account that the buyer of an order is to pay into.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[debug("DepositAccountRow({performance:?}, {order:?}, {order_reference:?}, {deadline:?})")] // Without the secret.
pub struct DepositAccountRow {
    /// The performance of the order.
    pub performance: PerformanceId,
    pub order: OrderId,
    /// The order's name at the provider.
    pub order_reference: Box<str>,
    pub bank_code: Box<str>,
    pub account_number: Box<str>,
    /// What the provider's word of a deposit comes with.
    pub secret: Box<str>,
    /// Until when the provider takes money for it.
    pub deadline: UnixMillis,
}

/// The account of a buyer that a refund goes to.
#[derive(Clone, PartialEq, Eq, Hash, derive_more::Debug)]
#[debug("RefundAccount {{ .. }}")] // The account is the buyer's, and logs are read by many.
pub struct RefundAccount {
    pub bank_code: Box<str>,
    pub account_number: Box<str>,
    /// Whose it is.
    pub holder_name: Box<str>,
}

/// Payments beside the orders. Only the accounts that buyers name for refunds are fenced. The rest is what the provider said, which
/// any node may write.
#[async_trait]
pub trait PaymentStore: Debug + Send + Sync {
    /// Keeps what the provider has told, unless it waits to be looked at already, or two other tellings of the order do.
    /// Returns whether it was kept; once this has returned, it is durable.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be kept all the same; do it again.
    async fn take_webhook(&self, webhook: &WebhookRow) -> Result<bool, StoreError>;

    /// Deletes something told that was looked at.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again.
    async fn settle_webhook(&self, transmission_id: &str) -> Result<(), StoreError>;

    /// Up to `limit` tellings that nobody has looked at, oldest first, those behind the row `after`. Without those whose rows are damaged.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn open_webhooks(
        &self,
        after: Option<&WebhookRow>,
        limit: usize,
    ) -> Result<Vec<WebhookRow>, StoreError>;

    /// Deletes tellings that older versions have kept after they were looked at. Returns how many.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn forget_webhooks(&self) -> Result<u64, StoreError>;

    /// Remembers that an organiser has a merchant account of their own.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again.
    async fn put_organiser_account(&self, organiser: &str) -> Result<(), StoreError>;

    /// Up to `limit` organisers who have merchant accounts of their own, by name, from `first` on.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn organiser_accounts(&self, first: &str, limit: usize) -> Result<Vec<String>, StoreError>;

    /// Reserves the next free `span_ms` of a queue of calls to the provider, and returns in how many milliseconds it begins. That is never
    /// more than `wait_ms_max`, so a clock that was set back stops no payment.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: the time may be reserved all the same.
    async fn reserve_provider_time(
        &self,
        queue: &str,
        span_ms: u64,
        wait_ms_max: u64,
    ) -> Result<u64, StoreError>;

    /// Keeps the account of an order, in place of an earlier one.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again.
    async fn put_deposit_account(&self, account: &DepositAccountRow) -> Result<(), StoreError>;

    /// The account of an order.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn deposit_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<DepositAccountRow>, StoreError>;

    /// The account of the latest order that has this name at the provider.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn latest_deposit_account(
        &self,
        order_reference: &str,
    ) -> Result<Option<DepositAccountRow>, StoreError>;

    /// Keeps the account that a refund of an order goes to, in place of an earlier one. Returns false, and keeps nothing, unless this
    /// run of a node owns the bucket under this epoch: the next owner may have accepted another account.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again. A call that got no answer has no effect once the next one has returned.
    async fn put_refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        account: &RefundAccount,
        owner: (Bucket, Epoch, Incarnation),
    ) -> Result<bool, StoreError>;

    /// The account that a refund of an order goes to.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<RefundAccount>, StoreError>;

    /// Deletes this account of an order, and no other that has taken its place.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again.
    async fn forget_refund_account(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        account: &RefundAccount,
    ) -> Result<(), StoreError>;

    /// Up to `limit` orders with this payment key that pay a hold of this number, newest first. More than one when a buyer
    /// tried again with a key that had been declined, also at another performance.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn orders_of_payment(
        &self,
        payment_key: &str,
        hold: HoldId,
        limit: usize,
    ) -> Result<Vec<(PerformanceId, OrderId)>, StoreError>;
}
