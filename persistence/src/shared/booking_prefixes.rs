//! The prefixes of booking references.

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::PerformanceId;
use crate::booking_prefixes::BookingPrefixStore;

const READ: &str = "SELECT prefix FROM booking_prefix WHERE performance_id = $1";
const ADD: &str =
    "INSERT INTO booking_prefix (performance_id, prefix) VALUES ($1, $2) ON CONFLICT DO NOTHING";

with_own_statements!(
    #[async_trait]
    impl BookingPrefixStore for SqlStore {
        async fn claim_booking_prefix(
            &self,
            performance: &PerformanceId,
            wanted: &str,
        ) -> Result<Option<String>, StoreError> {
            let read = || sqlx::query_scalar(READ).bind(performance.as_str());
            let (before, after) = (read(), read());
            if let Some(prefix) = run!(self.readers, before.fetch_optional)? {
                return Ok(Some(prefix));
            }
            let add = sqlx::query(ADD).bind(performance.as_str()).bind(wanted);
            run!(self.workers, add.execute)?;
            run!(self.readers, after.fetch_optional)
        }

        async fn performance_of_booking_prefix(
            &self,
            prefix: &str,
        ) -> Result<Option<PerformanceId>, StoreError> {
            let query = sqlx::query_scalar("SELECT performance_id FROM booking_prefix WHERE prefix = $1")
                .bind(prefix);
            Ok(run!(self.readers, query.fetch_optional)?.map(|id: String| id.into()))
        }
    }
);
