//! The keys that sign tickets.

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::ticket_keys::queries;
use crate::ticket_keys::{NewTicketKey, TicketKeyRow, TicketKeyStore};

for_both_stores!(
    #[async_trait]
    impl TicketKeyStore for SqlStore {
        async fn ticket_keys(&self) -> Result<Vec<TicketKeyRow>, StoreError> {
            on!(self.readers, |connection| queries::ticket_keys(connection))
        }

        async fn add_ticket_key(&self, key: &NewTicketKey) -> Result<bool, StoreError> {
            on!(self.workers, |connection| queries::add_ticket_key(connection, key))
        }
    }
);
