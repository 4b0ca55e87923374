//! Services of the business that are told what happens by webhooks, and what was sent to them.

use std::fmt::Debug;

use async_trait::async_trait;
use bytes::Bytes;
use strum::{EnumString, IntoStaticStr};

use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, ReceiverId, Sequence, UnixMillis};

/// The most deliveries of one [`ReceiverStore::save_progress`].
pub const DELIVERIES_MAX: usize = 1_000;

/// A receiver of webhooks.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReceiverRow {
    pub id: ReceiverId,
    /// Grows by one with each [`ReceiverStore::put_receiver`]; 0 before the first.
    pub revision: u64,
    /// Opaque to the store.
    pub body: Bytes,
}

/// What became of a change at a receiver.
#[derive(Clone, Copy, PartialEq, Eq, Debug, EnumString, IntoStaticStr)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum DeliveryState {
    Delivered,
    /// It is tried again.
    Failed,
    /// It is not tried any more.
    Skipped,
}

/// The last try to send a change, which is a part of an entry.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DeliveryRow {
    pub performance: PerformanceId,
    pub sequence: Sequence,
    pub part: u32,
    pub state: DeliveryState,
    pub tries: u32,
    /// What the receiver has answered, in short.
    pub answer: Box<str>,
    pub tried_at: UnixMillis,
}

#[async_trait]
pub trait ReceiverStore: Debug + Send + Sync {
    /// All receivers by id, at most [`PAGE_ROWS_MAX`](crate::PAGE_ROWS_MAX).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn receivers(&self) -> Result<Vec<ReceiverRow>, StoreError>;

    /// Creates a receiver with this progress, or changes one that still has this revision. Returns the progress that it has; none, and
    /// changes nothing, if the revision is another.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may have been changed.
    async fn put_receiver(
        &self,
        receiver: &ReceiverRow,
        progress: &str,
    ) -> Result<Option<Box<str>>, StoreError>;

    /// Notes how far the sending has come, and what became of at most [`DELIVERIES_MAX`] changes, each named once. Forgets some that are
    /// older than a month, but none that was skipped. Returns false, and notes nothing, if the receiver has another revision by now.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn save_progress(
        &self,
        receiver: (&ReceiverId, u64),
        progress: &str,
        deliveries: &[DeliveryRow],
    ) -> Result<bool, StoreError>;

    /// Up to `limit` changes of which this became, the last ones that were tried first, those behind the given one.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_deliveries(
        &self,
        receiver: &ReceiverId,
        state: DeliveryState,
        after: Option<&DeliveryRow>,
        limit: usize,
    ) -> Result<Vec<DeliveryRow>, StoreError>;
}
