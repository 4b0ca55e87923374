//! The changes of accounts.

use async_trait::async_trait;

use crate::account_changes::{AccountChange, AccountChangeStore, AccountSubject};
use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;

use super::MemoryStore;
use super::pages::take_page;

/// By number.
#[derive(Clone, Default)]
pub(super) struct AccountChanges(Vec<AccountChange>);

impl AccountChanges {
    pub(super) fn add(&mut self, subjects: &[AccountSubject], now: UnixMillis) {
        for &subject in subjects {
            let number = now.0.max(self.0.last().map_or(1, |last| last.number + 1));
            self.0.push(AccountChange { number, subject });
        }
    }
}

#[async_trait]
impl AccountChangeStore for MemoryStore {
    async fn account_changes(&self, after: u64, limit: usize) -> Result<Vec<AccountChange>, StoreError> {
        self.read("account_changes", |tables, _| {
            Ok(take_page(
                tables.account_changes.0.iter().filter(|change| change.number > after).copied(),
                limit,
            ))
        })
        .await
    }

    async fn outdate_all_sessions(&self) -> Result<(), StoreError> {
        self.write("outdate_all_sessions", |tables, now| {
            tables.account_changes.add(&[AccountSubject::EVERYBODY], now);
            Ok(())
        })
        .await
    }

    async fn prune_account_changes(&self, below: u64, kept_max: usize) -> Result<(), StoreError> {
        self.change("prune_account_changes", |tables| {
            let changes = &mut tables.account_changes.0;
            let pruned = changes
                .partition_point(|change| change.number < below)
                .max(changes.len().saturating_sub(kept_max));
            if let Some(last) = pruned.checked_sub(1) {
                changes[last].subject = AccountSubject::EVERYBODY;
                changes.drain(..last);
            }
        })
        .await
    }
}
