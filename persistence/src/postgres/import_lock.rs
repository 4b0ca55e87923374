//! Lets the imports of all nodes take turns. An advisory lock does it, because an open transaction would time out.

use sqlx::{Executor as _, PgConnection};

use super::PostgresStore;
use super::open::connect;
use crate::base::error::{Cause, StoreError};
use crate::base::wait::answer_within;
use crate::members::ImportTurn;

const IMPORT_LOCK: i64 = 0x6561_726c_7962_726d;

impl PostgresStore {
    /// The end of the connection releases the lock.
    pub(crate) async fn take_import_lock(&self) -> Result<ImportTurn, StoreError> {
        let connection =
            self.connect_and_lock().await.map_err(|source| StoreError::Unavailable { source })?;
        Ok(Box::new(connection))
    }

    async fn connect_and_lock(&self) -> Result<PgConnection, Cause> {
        let mut connection = connect(&self.workers.address, &self.options).await?;
        let lock = async {
            // A node that is cut off keeps the others waiting for no longer than this.
            connection.execute("SET idle_session_timeout = '30s'").await?;
            sqlx::query("SELECT pg_advisory_lock($1)").bind(IMPORT_LOCK).execute(&mut connection).await
        };
        answer_within(self.options.call_timeout, lock).await??;
        Ok(connection)
    }
}
