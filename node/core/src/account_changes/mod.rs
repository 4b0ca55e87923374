//! Follows the changes of accounts and members, so that a session token or a cached grade needs no read of its own.
//!
//! ```text
//!  change on any node ──► table account_change ──every second──► this node's memory
//!                                                                     │
//!  facts, with the number that was known before they were read ──► is_current?
//! ```
//!
//! The change feed cannot carry these changes, because any open write transaction stalls it.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{AccountChange, AccountChangeStore, AccountSubject, StoreError};
use parking_lot::RwLock;
use tokio::time::{Instant, sleep};

const READ_EVERY: Duration = Duration::from_secs(1);
const PRUNE_EVERY: Duration = Duration::from_secs(3_600);
const CHANGES_PER_READ: usize = 10_000;
/// A change's number is at least its time in milliseconds.
const KEPT_FOR_MS: u64 = 30 * 86_400_000;
const KEPT_MAX: usize = 100_000;

pub struct AccountChanges {
    store: Arc<dyn AccountChangeStore>,
    known: RwLock<KnownChanges>,
}

#[derive(Default)]
struct KnownChanges {
    latest: u64,
    /// Facts with a lower number are outdated, whomever they concern.
    of_everybody: u64,
    by_subject: HashMap<AccountSubject, u64>,
    /// When the last complete read began. None after a change by this node that it has not read yet.
    read_at: Option<Instant>,
}

impl KnownChanges {
    fn add(&mut self, AccountChange { number, subject }: AccountChange) {
        if number <= self.latest {
            return;
        }
        self.latest = number;
        if subject == AccountSubject::EVERYBODY || self.by_subject.len() >= 2 * KEPT_MAX {
            self.of_everybody = number;
            self.by_subject.clear();
        } else {
            self.by_subject.insert(subject, number);
        }
    }
}

impl AccountChanges {
    /// Trusts nothing until the first read.
    #[must_use]
    pub fn new(store: Arc<dyn AccountChangeStore>) -> Arc<Self> {
        Arc::new(Self { store, known: RwLock::default() })
    }

    /// Outdates all tokens, because the database may have been restored to a time before their accounts.
    pub(crate) async fn start(&self) -> Result<(), StoreError> {
        self.store.outdate_all_sessions().await?;
        self.read_changes().await
    }

    /// The number for facts that are read after this call.
    #[must_use]
    pub fn latest_number(&self) -> u64 {
        self.known.read().latest
    }

    /// Whether no later change concerns one of the subjects. False if this node has not heard from the store for
    /// `silence_max`.
    #[must_use]
    pub fn is_current(&self, number: u64, subjects: &[AccountSubject], silence_max: Duration) -> bool {
        let known = self.known.read();
        let is_unchanged = |subject| known.by_subject.get(subject).is_none_or(|&changed| changed <= number);
        known.read_at.is_some_and(|read_at| read_at.elapsed() < silence_max)
            && (number >= known.latest || number >= known.of_everybody && subjects.iter().all(is_unchanged))
    }

    /// Runs a write that changes accounts or members, and makes it take effect on this node at once. It may also have
    /// happened after an error.
    pub async fn follow_write<T>(&self, write: impl Future<Output = T>) -> T {
        let outcome = write.await;
        if self.read_changes().await.is_err() {
            self.known.write().read_at = None;
        }
        outcome
    }

    async fn read_changes(&self) -> Result<(), StoreError> {
        loop {
            let began_at = Instant::now();
            let changes = self.store.account_changes(self.latest_number(), CHANGES_PER_READ).await?;
            let mut known = self.known.write();
            changes.iter().for_each(|&change| known.add(change));
            if changes.len() < CHANGES_PER_READ {
                known.read_at = known.read_at.max(Some(began_at));
                return Ok(());
            }
        }
    }

    pub(crate) async fn keep_reading(self: Arc<Self>) {
        let mut pruned_at = Instant::now();
        loop {
            sleep(READ_EVERY).await;
            let mut outcome = self.read_changes().await;
            if pruned_at.elapsed() >= PRUNE_EVERY {
                pruned_at = Instant::now();
                let below = self.latest_number().saturating_sub(KEPT_FOR_MS);
                outcome = self.store.prune_account_changes(below, KEPT_MAX).await;
            }
            if let Err(error) = outcome {
                tracing::debug!(%error, "cannot follow the changes of accounts");
            }
        }
    }
}
