//! API keys.

use async_trait::async_trait;
use sqlx::{AssertSqlSafe, FromRow, Row as _};

use crate::api_keys::{ApiKeyRow, ApiKeyStore, PairingRow};
use crate::base::columns::{PAGE_ROWS_MAX, page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, UnixMillis};
use crate::base::json_rows::encode_rows;

type ApiKeyColumns = (String, Vec<u8>, String, String, i64, Option<i64>, Option<i64>);

fn read_key(columns: ApiKeyColumns) -> Result<ApiKeyRow, StoreError> {
    let (id, hash, roles, created_by, created_at, expires_at, revoked_at) = columns;
    let time = |ms: i64| unsigned(ms, "a row of api_key").map(UnixMillis);
    let (expires_at, revoked_at) = (expires_at.map(time).transpose()?, revoked_at.map(time).transpose()?);
    Ok(ApiKeyRow { id, hash, roles, created_by, created_at: time(created_at)?, expires_at, revoked_at })
}

with_own_statements!(
    impl FromRow<'_, SqlRow> for PairingRow {
        fn from_row(row: &SqlRow) -> sqlx::Result<Self> {
            let number = |column: &str| row.try_get::<i64, _>(column).map(i64::unsigned_abs);
            Ok(Self {
                performance: row.try_get::<String, _>("performance_id")?.into(),
                scanner: u32::try_from(number("scanner")?).unwrap_or(u32::MAX),
                created_by: row.try_get("created_by")?,
                expires_at: UnixMillis(number("expires_at_ms")?),
            })
        }
    }

    #[async_trait]
    impl ApiKeyStore for SqlStore {
        async fn api_keys(&self, with_revoked: bool) -> Result<Vec<ApiKeyRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/api_keys.sql"))
                .bind(with_revoked)
                .bind(page_limit(PAGE_ROWS_MAX));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_key).collect()
        }

        async fn add_api_key(&self, key: &ApiKeyRow) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/add_api_key.sql"))
                .bind(&key.id)
                .bind(&key.hash)
                .bind(&key.roles)
                .bind(&key.created_by)
                .bind(saturating(key.created_at.0))
                .bind(key.expires_at.map(|at| saturating(at.0)));
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }

        async fn revoke_api_key(&self, id: &str, at: UnixMillis) -> Result<(), StoreError> {
            let sql = "UPDATE api_key SET revoked_at_ms = $2 WHERE api_key_id = $1 AND revoked_at_ms IS NULL";
            let query = sqlx::query(sql).bind(id).bind(saturating(at.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn pairings(
            &self,
            creators: &[String],
            now: UnixMillis,
        ) -> Result<Vec<PairingRow>, StoreError> {
            let query = sqlx::query_as(AssertSqlSafe(with_rows(include_str!("../../sql/shared/pairings.sql"))))
                .bind(encode_rows(creators.iter().map(|creator| [creator.as_str()])))
                .bind(saturating(now.0))
                .bind(page_limit(PAGE_ROWS_MAX));
            run!(self.readers, query.fetch_all)
        }

        async fn put_pairing(&self, pairing: &PairingRow, now: UnixMillis) -> Result<(), StoreError> {
            let expired =
                sqlx::query("DELETE FROM scanner_pairing WHERE expires_at_ms <= $1").bind(saturating(now.0));
            run!(self.workers, expired.execute)?;
            let query = sqlx::query(include_str!("../../sql/shared/put_pairing.sql"))
                .bind(pairing.performance.as_str())
                .bind(i64::from(pairing.scanner))
                .bind(&pairing.created_by)
                .bind(saturating(pairing.expires_at.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn delete_pairing(&self, performance: &PerformanceId, scanner: u32) -> Result<(), StoreError> {
            let query = sqlx::query("DELETE FROM scanner_pairing WHERE performance_id = $1 AND scanner = $2")
                .bind(performance.as_str())
                .bind(i64::from(scanner));
            run!(self.workers, query.execute).map(drop)
        }
    }
);
