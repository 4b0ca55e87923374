//! Staff accounts.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StaffRow {
    pub id: String,
    /// In its comparison form; empty once the account is removed.
    pub email: String,
    pub display_name: String,
    pub role: String,
    pub created_by: String,
    pub created_at: UnixMillis,
    pub expires_at: Option<UnixMillis>,
    pub removed_at: Option<UnixMillis>,
}

impl StaffRow {
    /// Empty for the house.
    #[must_use]
    pub fn organiser(&self) -> &str {
        self.id.split_once("--").map_or("", |(organiser, _)| organiser)
    }

    #[must_use]
    pub fn is_live(&self, now: UnixMillis) -> bool {
        self.removed_at.is_none() && self.expires_at.is_none_or(|at| now < at)
    }
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait StaffStore: Debug + Send + Sync {
    /// The accounts by id, at most [`PAGE_ROWS_MAX`](crate::PAGE_ROWS_MAX).
    async fn staff(&self, with_removed: bool) -> Result<Vec<StaffRow>, StoreError>;

    /// Adds an account that is not removed. Returns false if its id is taken, or if its organiser has an account with its address.
    async fn add_staff(&self, account: &StaffRow) -> Result<bool, StoreError>;

    /// Removes an account, if there is one of that id, and forgets its address. The first time of removal stays.
    async fn remove_staff(&self, id: &str, at: UnixMillis) -> Result<(), StoreError>;

    /// The account and the expiry of each token that was signed out and has not expired.
    async fn ended_staff_tokens(&self, now: UnixMillis) -> Result<Vec<(String, UnixMillis)>, StoreError>;

    /// Records a sign-out, and forgets those whose tokens have expired.
    async fn end_staff_token(
        &self,
        id: &str,
        expires_at: UnixMillis,
        now: UnixMillis,
    ) -> Result<(), StoreError>;
}
