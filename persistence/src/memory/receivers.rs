//! Receivers of webhooks, and their deliveries.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use async_trait::async_trait;

use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, ReceiverId, Sequence, UnixMillis};
use crate::receivers::{DELIVERIES_MAX, DeliveryRow, DeliveryState, ReceiverRow, ReceiverStore};

use super::MemoryStore;
use super::pages::{take_page, take_sorted_page};

/// As in `shared/receivers.rs`.
const DELIVERY_KNOWN_MS: u64 = 30 * 24 * 3_600_000;

#[derive(Clone)]
pub(super) struct StoredReceiver {
    row: ReceiverRow,
    progress: Box<str>,
    deliveries: BTreeMap<(PerformanceId, Sequence, u32), DeliveryRow>,
}

fn list_key(row: &DeliveryRow) -> (UnixMillis, &PerformanceId, Sequence, u32) {
    (row.tried_at, &row.performance, row.sequence, row.part)
}

impl StoredReceiver {
    fn record(&mut self, rows: &[DeliveryRow]) {
        self.deliveries
            .extend(rows.iter().map(|row| ((row.performance.clone(), row.sequence, row.part), row.clone())));
        let oldest_ms = rows.last().map_or(0, |last| last.tried_at.0.saturating_sub(DELIVERY_KNOWN_MS));
        let is_old =
            |_: &_, row: &mut DeliveryRow| row.state != DeliveryState::Skipped && row.tried_at.0 < oldest_ms;
        self.deliveries.extract_if(.., is_old).take(2 * rows.len()).for_each(drop);
    }
}

#[async_trait]
impl ReceiverStore for MemoryStore {
    async fn receivers(&self) -> Result<Vec<ReceiverRow>, StoreError> {
        self.read("receivers", |tables, _| {
            Ok(take_page(tables.receivers.values().map(|stored| stored.row.clone()), PAGE_ROWS_MAX))
        })
        .await
    }

    async fn put_receiver(&self, new: &ReceiverRow, progress: &str) -> Result<Option<Box<str>>, StoreError> {
        self.write("put_receiver", |tables, _| {
            let Some(stored) = tables.receivers.get_mut(&new.id) else {
                let row = ReceiverRow { revision: 1, ..new.clone() };
                let stored = StoredReceiver { row, progress: progress.into(), deliveries: BTreeMap::new() };
                tables.receivers.insert(new.id.clone(), stored);
                return Ok(Some(progress.into()));
            };
            if stored.row.revision != new.revision {
                return Ok(None);
            }
            stored.row = ReceiverRow { revision: new.revision + 1, ..new.clone() };
            Ok(Some(stored.progress.clone()))
        })
        .await
    }

    async fn save_progress(
        &self,
        (id, revision): (&ReceiverId, u64),
        progress: &str,
        deliveries: &[DeliveryRow],
    ) -> Result<bool, StoreError> {
        if deliveries.len() > DELIVERIES_MAX {
            return Err(StoreError::Invalid { what: format!("more than {DELIVERIES_MAX} deliveries") });
        }
        self.write("save_progress", |tables, _| {
            let stored = tables.receivers.get_mut(id).filter(|stored| stored.row.revision == revision);
            let Some(stored) = stored else { return Ok(false) };
            stored.progress = progress.into();
            stored.record(deliveries);
            Ok(true)
        })
        .await
    }

    async fn list_deliveries(
        &self,
        receiver: &ReceiverId,
        state: DeliveryState,
        after: Option<&DeliveryRow>,
        limit: usize,
    ) -> Result<Vec<DeliveryRow>, StoreError> {
        self.read("list_deliveries", |tables, _| {
            let rows =
                tables.receivers.get(receiver).into_iter().flat_map(|stored| stored.deliveries.values());
            let rows = rows.filter(|row| {
                row.state == state && after.is_none_or(|after| list_key(row) < list_key(after))
            });
            Ok(take_sorted_page(rows, |row| Reverse(list_key(row)), limit))
        })
        .await
    }
}
