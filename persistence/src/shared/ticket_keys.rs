//! The keys that sign tickets.

use async_trait::async_trait;

use crate::base::columns::saturating;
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
            let query = sqlx::query(include_str!(concat!("../../sql/", dialect!(), "/add_ticket_key.sql")))
                .bind(i64::from(key.number))
                .bind(&key.seed.0[..])
                .bind(saturating(key.start_after_ms))
                .bind(&key.request_id.0[..]);
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }
    }
);
