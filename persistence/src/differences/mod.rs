//! Payments about which the orders and the provider's books differ.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{OrderId, PerformanceId, UnixMillis};

/// A payment about which the two differ. There is one row for each payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DifferenceRow {
    /// The provider's key of the payment.
    pub payment_key: Box<str>,
    /// The order's name at the provider.
    pub order_reference: Box<str>,
    /// The order, if there is one.
    pub order: Option<(PerformanceId, OrderId)>,
    /// In what way they differ, in the API's words.
    pub kind: Box<str>,
    /// What the provider should have of the money by the order, in minor units of the currency.
    pub ours_minor: i64,
    /// What it has, in minor units of the currency.
    pub theirs_minor: i64,
    /// What the provider answers; empty unless that is what is wrong.
    pub provider_code: Box<str>,
    pub found_at: UnixMillis,
    /// None while it is open.
    pub closure: Option<DifferenceClosure>,
}

/// Who has closed a difference, and why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DifferenceClosure {
    pub closed_at: UnixMillis,
    /// Whose token it was; empty if tokens are not checked.
    pub closed_by: Box<str>,
    pub note: Box<str>,
}

/// The last difference of a page: the next page starts behind it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DifferenceCursor {
    pub found_at: UnixMillis,
    pub payment_key: Box<str>,
}

#[async_trait]
pub trait DifferenceStore: Debug + Send + Sync {
    /// Keeps a difference as open. One that is known already, with the same kind, amounts and code, stays as it is, also closed.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again.
    async fn put_difference(&self, difference: &DifferenceRow) -> Result<(), StoreError>;

    /// The difference about a payment.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn difference(&self, payment_key: &str) -> Result<Option<DifferenceRow>, StoreError>;

    /// The payment keys of the open differences with this reference that have no order. It reads the whole table.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn orderless_payments(&self, order_reference: &str) -> Result<Vec<String>, StoreError>;

    /// Up to `limit` differences, oldest first, those behind the cursor; closed ones only if they are wanted.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_differences(
        &self,
        with_closed: bool,
        after: Option<&DifferenceCursor>,
        limit: usize,
    ) -> Result<Vec<DifferenceRow>, StoreError>;

    /// Closes an open difference. Returns whether there was one.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again.
    async fn close_difference(
        &self,
        payment_key: &str,
        closure: &DifferenceClosure,
    ) -> Result<bool, StoreError>;

    /// Opens a difference again that was closed before this moment, as though it had been found at `found_at`.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again.
    async fn reopen_difference(
        &self,
        payment_key: &str,
        closed_before: UnixMillis,
        found_at: UnixMillis,
    ) -> Result<(), StoreError>;

    /// Deletes a difference, since both sides agree again.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: do it again.
    async fn forget_difference(&self, payment_key: &str, order_reference: &str) -> Result<(), StoreError>;

    /// The number of open differences of each kind that has any.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn count_differences(&self) -> Result<Vec<(Box<str>, u64)>, StoreError>;
}
