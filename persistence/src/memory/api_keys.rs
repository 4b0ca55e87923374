//! API keys.

use async_trait::async_trait;

use crate::api_keys::{ApiKeyRow, ApiKeyStore, PairingRow};
use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, UnixMillis};

use super::MemoryStore;
use super::pages::take_page;

#[async_trait]
impl ApiKeyStore for MemoryStore {
    async fn api_keys(&self, with_revoked: bool) -> Result<Vec<ApiKeyRow>, StoreError> {
        self.read("api_keys", |tables, _| {
            let keys = tables.api_keys.values().filter(|key| with_revoked || key.revoked_at.is_none());
            Ok(take_page(keys.cloned(), PAGE_ROWS_MAX))
        })
        .await
    }

    async fn add_api_key(&self, key: &ApiKeyRow) -> Result<bool, StoreError> {
        self.change("add_api_key", |tables| {
            !tables.api_keys.contains_key(&key.id)
                && tables.api_keys.insert(key.id.clone(), key.clone()).is_none()
        })
        .await
    }

    async fn revoke_api_key(&self, id: &str, at: UnixMillis) -> Result<(), StoreError> {
        self.change("revoke_api_key", |tables| {
            if let Some(key) = tables.api_keys.get_mut(id) {
                key.revoked_at.get_or_insert(at);
            }
        })
        .await
    }

    async fn pairings(&self, creators: &[String], now: UnixMillis) -> Result<Vec<PairingRow>, StoreError> {
        self.read("pairings", |tables, _| {
            let rows = tables.pairings.values();
            let rows = rows.filter(|row| now < row.expires_at && creators.contains(&row.created_by));
            Ok(take_page(rows.cloned(), PAGE_ROWS_MAX))
        })
        .await
    }

    async fn put_pairing(&self, pairing: &PairingRow, now: UnixMillis) -> Result<(), StoreError> {
        self.change("put_pairing", |tables| {
            tables.pairings.retain(|_, row| now < row.expires_at);
            tables.pairings.insert((pairing.performance.clone(), pairing.scanner), pairing.clone());
        })
        .await
    }

    async fn delete_pairing(&self, performance: &PerformanceId, scanner: u32) -> Result<(), StoreError> {
        self.change("delete_pairing", |tables| drop(tables.pairings.remove(&(performance.clone(), scanner))))
            .await
    }
}
