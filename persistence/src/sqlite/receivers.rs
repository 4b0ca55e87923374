//! Receivers of webhooks on SQLite.

use async_trait::async_trait;

use super::{SqliteStore, on};
use crate::error::StoreError;
use crate::ids::ReceiverId;
use crate::receiver_queries::sqlite as queries;
use crate::receivers::{DeliveryRow, DeliveryState, ReceiverRow, ReceiverStore};

#[async_trait]
impl ReceiverStore for SqliteStore {
    async fn receivers(&self) -> Result<Vec<ReceiverRow>, StoreError> {
        on!(self, |connection| queries::receivers(connection))
    }

    async fn put_receiver(
        &self,
        receiver: &ReceiverRow,
        progress: &str,
    ) -> Result<Option<Box<str>>, StoreError> {
        on!(self, |connection| queries::put_receiver(connection, receiver, progress))
    }

    async fn save_progress(
        &self,
        receiver: (&ReceiverId, u64),
        progress: &str,
        deliveries: &[DeliveryRow],
    ) -> Result<bool, StoreError> {
        on!(self, |connection| queries::save_progress(connection, receiver, progress, deliveries))
    }

    async fn list_deliveries(
        &self,
        receiver: &ReceiverId,
        state: DeliveryState,
        after: Option<&DeliveryRow>,
        limit: usize,
    ) -> Result<Vec<DeliveryRow>, StoreError> {
        on!(self, |connection| queries::list_deliveries(connection, receiver, state, after, limit))
    }
}
