//! The queue of mail to buyers.

use std::fmt::Debug;

use async_trait::async_trait;
use strum::{EnumString, IntoStaticStr};

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, PerformanceId, UnixMillis};

/// The store and the API name a state alike.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, EnumString, IntoStaticStr)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum MailState {
    #[default]
    Waiting,
    Sent,
    Failed,
    Dropped,
}

/// One message. An empty text, and the order 0, mean that it has none.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct MailRow {
    pub id: String,
    /// In the API's words.
    pub kind: String,
    pub organiser: String,
    pub performance: String,
    pub buyer: String,
    pub order: u64,
    /// Opaque to the store.
    pub details: String,
    /// Rows are leased from one queue at a time.
    pub queue: u64,
    pub created_at: UnixMillis,
    pub progress: MailProgress,
}

/// The columns that a sender changes.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct MailProgress {
    pub state: MailState,
    pub tries: u64,
    pub answer: String,
    /// From this time on, a waiting row counts as backlog.
    pub ready_at: UnixMillis,
    /// The next try, or the end of the lease.
    pub due_at: UnixMillis,
}

/// Rows that are written in one transaction.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct MailBatch {
    /// The stored cursor of the change feed, and its successor.
    pub cursor: Option<(String, String)>,
    /// Each starts as waiting, and is due at its `ready_at`. A row whose id is taken is left out.
    pub rows: Vec<MailRow>,
    /// Buyers who have joined a waitlist.
    pub waiters: Vec<(BuyerId, PerformanceId)>,
}

/// Selects rows. An empty text allows any.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct MailFilter {
    pub buyer: String,
    pub performance: String,
    pub organiser: String,
    pub state: Option<MailState>,
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait MailStore: Debug + Send + Sync {
    async fn mail_cursor(&self) -> Result<Option<String>, StoreError>;

    async fn delete_mail_cursor(&self) -> Result<(), StoreError>;

    /// Writes a batch. Returns false, and writes nothing, if the store has another cursor than the batch expects.
    async fn queue_mail(&self, batch: &MailBatch) -> Result<bool, StoreError>;

    /// Each queue with waiting rows, ascending, with the time at which its first row is due.
    async fn mail_queues(&self) -> Result<Vec<(u64, UnixMillis)>, StoreError>;

    /// Takes up to `limit` rows of a queue that are due at `now`, the longest due first, and makes them due at `until`.
    async fn lease_mail(
        &self,
        queue: u64,
        now: UnixMillis,
        until: UnixMillis,
        limit: usize,
    ) -> Result<Vec<MailRow>, StoreError>;

    /// Records the progress of rows by their ids, if they still have the lease that ends at `until`.
    async fn settle_mail(&self, until: UnixMillis, rows: &[(String, MailProgress)])
    -> Result<(), StoreError>;

    /// Makes the waiting rows of a performance and a kind due now. This also ends their leases.
    async fn wake_mail(
        &self,
        queue: u64,
        performance: &str,
        kind: &str,
        now: UnixMillis,
    ) -> Result<(), StoreError>;

    /// Lets the failed rows of a performance and an organiser wait again, with new tries. An empty text allows any. Returns their number.
    async fn retry_failed_mail(
        &self,
        performance: &str,
        organiser: &str,
        now: UnixMillis,
    ) -> Result<u64, StoreError>;

    async fn mail(&self, id: &str) -> Result<Option<MailRow>, StoreError>;

    /// Up to `limit` rows, the newest first, that come before a time of creation and an id.
    async fn list_mail(
        &self,
        filter: &MailFilter,
        before: (UnixMillis, &str),
        limit: usize,
    ) -> Result<Vec<MailRow>, StoreError>;

    /// The number of waiting rows that are ready, and the earliest `ready_at` among them.
    async fn mail_backlog(&self, now: UnixMillis) -> Result<(u64, Option<UnixMillis>), StoreError>;

    /// The number of waiting messages in a queue that were ready at a time.
    async fn count_ready_mail(&self, queue: u64, ready_by: UnixMillis) -> Result<u64, StoreError>;

    /// Deletes up to `limit` finished rows that were ready earlier. Returns their number.
    async fn prune_mail(&self, before: UnixMillis, limit: usize) -> Result<u64, StoreError>;

    /// The performances in which a buyer has joined a waitlist, by id.
    async fn waitlisted_performances(&self, buyer: &BuyerId) -> Result<Vec<PerformanceId>, StoreError>;
}
