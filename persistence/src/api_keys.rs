//! The API keys that nodes issue, and the record of who has paired a scanner.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, UnixMillis};

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ApiKeyRow {
    pub id: String,
    /// The SHA-256 of its secret.
    pub hash: Vec<u8>,
    /// The names of its roles, separated by spaces.
    pub roles: String,
    pub created_by: String,
    pub created_at: UnixMillis,
    pub expires_at: Option<UnixMillis>,
    pub revoked_at: Option<UnixMillis>,
}

impl ApiKeyRow {
    #[must_use]
    pub fn is_live(&self, now: UnixMillis) -> bool {
        self.revoked_at.is_none() && self.expires_at.is_none_or(|at| now < at)
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PairingRow {
    pub performance: PerformanceId,
    /// The scanner's number in its performance.
    pub scanner: u32,
    pub created_by: String,
    pub expires_at: UnixMillis,
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait ApiKeyStore: Debug + Send + Sync {
    /// The keys by id, at most [`PAGE_ROWS_MAX`](crate::PAGE_ROWS_MAX).
    async fn api_keys(&self, with_revoked: bool) -> Result<Vec<ApiKeyRow>, StoreError>;

    /// Adds a key that is not revoked. Returns false if its id is taken.
    async fn add_api_key(&self, key: &ApiKeyRow) -> Result<bool, StoreError>;

    /// Revokes a key, if there is one of that id. The first time of revocation stays.
    async fn revoke_api_key(&self, id: &str, at: UnixMillis) -> Result<(), StoreError>;

    /// The pairings of these callers that have not expired, by performance and scanner.
    async fn pairings(&self, creators: &[String], now: UnixMillis) -> Result<Vec<PairingRow>, StoreError>;

    /// Adds or replaces a pairing, and deletes those that have expired.
    async fn put_pairing(&self, pairing: &PairingRow, now: UnixMillis) -> Result<(), StoreError>;

    async fn delete_pairing(&self, performance: &PerformanceId, scanner: u32) -> Result<(), StoreError>;
}
