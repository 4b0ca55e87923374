//! The numbered changes of accounts and members, by which a node knows that a session token is outdated.
//!
//! Each method that ends sessions, or changes an address, a duplicate's mark or a member, adds its rows in its own
//! transaction.

pub(crate) mod queries;

use std::fmt::Debug;

use async_trait::async_trait;
use earlybird_text::contacts::mailbox_key;
use ring::digest::{SHA256, digest};

use crate::base::error::StoreError;

/// Whom a change concerns. It is a hash, so the row can outlast an erasure.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct AccountSubject(pub(crate) i64);

impl AccountSubject {
    pub const EVERYBODY: Self = Self(0);

    #[must_use]
    pub fn of_buyer(id: &str) -> Self {
        Self::hash_text(&format!("buyer {id}"))
    }

    /// All accounts of the address's mailbox.
    #[must_use]
    pub fn of_mailbox(email: &str) -> Self {
        Self::hash_text(&format!("mailbox {}", mailbox_key(email)))
    }

    fn hash_text(text: &str) -> Self {
        let hash = digest(&SHA256, text.as_bytes());
        Self(hash.as_ref()[..8].iter().fold(0, |number, &byte| (number << 8) | i64::from(byte)))
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AccountChange {
    /// Grows in the order of the commits. It is at least the time in milliseconds, so a restore repeats none.
    pub number: u64,
    pub subject: AccountSubject,
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait AccountChangeStore: Debug + Send + Sync {
    /// Up to `limit` changes with a higher number, by number.
    async fn account_changes(&self, after: u64, limit: usize) -> Result<Vec<AccountChange>, StoreError>;

    /// Adds a change for everybody.
    async fn outdate_all_sessions(&self) -> Result<(), StoreError>;

    /// Replaces the changes below a number, and those beyond the latest `kept_max`, with one change for everybody.
    async fn prune_account_changes(&self, below: u64, kept_max: usize) -> Result<(), StoreError>;
}
