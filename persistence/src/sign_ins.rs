//! Requests for sign-in codes, and the buyers that verified addresses sign in as.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};

/// The latest request for a code.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SignInRow {
    /// Grows by one with each [`SignInStore::put_sign_in`]; 0 before the first.
    pub revision: u64,
    pub email: String,
    pub language: String,
    /// The message that has the code.
    pub mail_id: String,
    pub issued_at: UnixMillis,
    pub attempts_left: u64,
    /// The start of the period of the rate limit.
    pub counted_since: UnixMillis,
    pub codes_counted: u64,
}

/// Every method may fail with [`StoreError::Unavailable`]. A write may then have happened.
#[async_trait]
pub trait SignInStore: Debug + Send + Sync {
    async fn sign_in(&self, id: &str) -> Result<Option<SignInRow>, StoreError>;

    /// Creates a row, or replaces one that still has this revision. Returns false if its revision is another.
    async fn put_sign_in(&self, id: &str, row: &SignInRow) -> Result<bool, StoreError>;

    /// Deletes the rows that were issued earlier.
    async fn prune_sign_ins(&self, before: UnixMillis) -> Result<(), StoreError>;

    /// The buyer of an address. An address without one gets `new`. A key without `@` stands for an outside identity: the two methods
    /// below ignore it.
    async fn claim_address(&self, email_key: &str, new: &BuyerId) -> Result<BuyerId, StoreError>;

    /// Makes each address the only one of its buyer. The addresses must be distinct and sorted.
    async fn put_addresses(&self, addresses: &[(String, BuyerId)]) -> Result<(), StoreError>;

    async fn addresses_of(&self, buyer: &BuyerId) -> Result<Vec<String>, StoreError>;
}
