//! The keys that sign tickets.

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;
use crate::ticket_keys::{NewTicketKey, TicketKeyRow, TicketKeyStore};

use super::MemoryStore;

#[async_trait]
impl TicketKeyStore for MemoryStore {
    async fn ticket_keys(&self) -> Result<Vec<TicketKeyRow>, StoreError> {
        self.read("ticket_keys", |tables, _| Ok(tables.ticket_keys.values().cloned().collect())).await
    }

    async fn add_ticket_key(&self, key: &NewTicketKey) -> Result<bool, StoreError> {
        self.write("add_ticket_key", |tables, now| {
            let start =
                UnixMillis(if key.number == 1 { 0 } else { now.0.saturating_add(key.start_after_ms) });
            let fits = tables.ticket_keys.values().all(|row| {
                row.start < start && row.key.number != key.number && row.key.request_id != key.request_id
            });
            if fits {
                tables.ticket_keys.insert(key.number, TicketKeyRow { key: key.clone(), start });
            }
            Ok(fits)
        })
        .await
    }
}
