//! The API keys that nodes issue.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;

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

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait ApiKeyStore: Debug + Send + Sync {
    /// The keys by id, at most [`PAGE_ROWS_MAX`](crate::PAGE_ROWS_MAX).
    async fn api_keys(&self, with_revoked: bool) -> Result<Vec<ApiKeyRow>, StoreError>;

    /// Adds a key that is not revoked. Returns false if its id is taken.
    async fn add_api_key(&self, key: &ApiKeyRow) -> Result<bool, StoreError>;

    /// Revokes a key, if there is one of that id. The first time of revocation stays.
    async fn revoke_api_key(&self, id: &str, at: UnixMillis) -> Result<(), StoreError>;
}
