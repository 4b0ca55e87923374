//! Staff accounts.

use async_trait::async_trait;

use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;
use crate::staff::{StaffRow, StaffStore};

use super::MemoryStore;
use super::pages::take_page;

#[async_trait]
impl StaffStore for MemoryStore {
    async fn staff(&self, with_removed: bool) -> Result<Vec<StaffRow>, StoreError> {
        self.read("staff", |tables, _| {
            let accounts =
                tables.staff.values().filter(|account| with_removed || account.removed_at.is_none());
            Ok(take_page(accounts.cloned(), PAGE_ROWS_MAX))
        })
        .await
    }

    async fn add_staff(&self, account: &StaffRow) -> Result<bool, StoreError> {
        self.change("add_staff", |tables| {
            tables.staff.values().all(|other| {
                other.id != account.id
                    && (&other.email, other.organiser()) != (&account.email, account.organiser())
            }) && tables.staff.insert(account.id.clone(), account.clone()).is_none()
        })
        .await
    }

    async fn remove_staff(&self, id: &str, at: UnixMillis) -> Result<(), StoreError> {
        self.change("remove_staff", |tables| {
            if let Some(account) = tables.staff.get_mut(id) {
                account.removed_at.get_or_insert(at);
                account.email.clear();
            }
        })
        .await
    }

    async fn ended_staff_tokens(&self, now: UnixMillis) -> Result<Vec<(String, UnixMillis)>, StoreError> {
        self.read("ended_staff_tokens", |tables, _| {
            let tokens = tables.ended_staff_tokens.iter().filter(|(_, expires_at)| now < *expires_at);
            Ok(take_page(tokens.cloned(), PAGE_ROWS_MAX))
        })
        .await
    }

    async fn end_staff_token(
        &self,
        id: &str,
        expires_at: UnixMillis,
        now: UnixMillis,
    ) -> Result<(), StoreError> {
        self.change("end_staff_token", |tables| {
            tables.ended_staff_tokens.insert((id.to_owned(), expires_at));
            tables.ended_staff_tokens.retain(|(_, expires_at)| now < *expires_at);
        })
        .await
    }
}
