//! Claims on a hall and a start.

use async_trait::async_trait;

use crate::base::columns::saturating;
use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;
use crate::base::json_rows::encode_rows;
use crate::hall_claims::{HallClaimStore, HallStart};

with_own_statements!(
    #[async_trait]
    impl HallClaimStore for SqlStore {
        async fn claim_hall_starts(
            &self,
            token: &str,
            starts: &[HallStart],
            now: UnixMillis,
            expires_at: UnixMillis,
        ) -> Result<bool, StoreError> {
            let rows = starts.iter().map(|wanted| {
                (wanted.venue.as_str(), saturating(wanted.start.0), wanted.performance.as_str())
            });
            let sql = with_rows(include_str!("../../sql/shared/claim_hall_starts.sql"));
            let query = sqlx::query(sqlx::AssertSqlSafe(sql))
                .bind(encode_rows(rows))
                .bind(token)
                .bind(saturating(now.0))
                .bind(saturating(expires_at.0));
            Ok(run!(self.workers, query.execute)?.rows_affected() == starts.len() as u64)
        }

        async fn release_hall_starts(&self, token: &str, now: UnixMillis) -> Result<(), StoreError> {
            let sql = "DELETE FROM hall_claim WHERE token = $1 OR expires_at_ms <= $2";
            let query = sqlx::query(sql).bind(token).bind(saturating(now.0));
            run!(self.workers, query.execute).map(drop)
        }
    }
);
