//! The admin log.

use async_trait::async_trait;

use crate::admin_log::{AdminCallRow, AdminLogStore};
use crate::base::error::StoreError;

use super::MemoryStore;
use super::pages::take_page;

#[async_trait]
impl AdminLogStore for MemoryStore {
    async fn add_admin_call(&self, call: &AdminCallRow) -> Result<(), StoreError> {
        self.write("add_admin_call", |tables, _| {
            let number = tables.admin_calls.last_key_value().map_or(1, |(last, _)| last + 1);
            tables.admin_calls.insert(number, call.clone());
            Ok(())
        })
        .await
    }

    async fn list_admin_calls(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<(u64, AdminCallRow)>, StoreError> {
        self.read("list_admin_calls", |tables, _| {
            let calls = tables.admin_calls.range(..before.unwrap_or(u64::MAX)).rev();
            Ok(take_page(calls.map(|(number, call)| (*number, call.clone())), limit))
        })
        .await
    }
}
