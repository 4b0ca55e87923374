//! The prefixes of booking references.

use async_trait::async_trait;
use sqlx::{FromRow, Row as _};

use crate::base::error::StoreError;
use crate::base::ids::PerformanceId;
use crate::booking_prefixes::{BookingPrefix, BookingPrefixStore};

const READ: &str = "SELECT prefix, last_plain_order FROM booking_prefix WHERE performance_id = $1";
const ADD: &str =
    "INSERT INTO booking_prefix (performance_id, prefix) VALUES ($1, $2) ON CONFLICT DO NOTHING";

with_own_statements!(
    impl FromRow<'_, SqlRow> for BookingPrefix {
        fn from_row(row: &SqlRow) -> sqlx::Result<Self> {
            let last_plain_order = row.try_get::<i64, _>("last_plain_order")?.unsigned_abs();
            Ok(Self { prefix: row.try_get("prefix")?, last_plain_order })
        }
    }

    #[async_trait]
    impl BookingPrefixStore for SqlStore {
        async fn claim_booking_prefix(
            &self,
            performance: &PerformanceId,
            wanted: &str,
        ) -> Result<Option<BookingPrefix>, StoreError> {
            let read = || sqlx::query_as(READ).bind(performance.as_str());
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
