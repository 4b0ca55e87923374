//! Staff accounts.

use async_trait::async_trait;

use crate::base::columns::{PAGE_ROWS_MAX, page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;
use crate::staff::{StaffRow, StaffStore};

type StaffColumns = (String, Option<String>, String, String, String, i64, Option<i64>, Option<i64>);

fn read_account(columns: StaffColumns) -> Result<StaffRow, StoreError> {
    let (id, email, display_name, role, created_by, created_at, expires_at, removed_at) = columns;
    let time = |ms: i64| unsigned(ms, "a row of staff").map(UnixMillis);
    let (created_at, removed_at) = (time(created_at)?, removed_at.map(time).transpose()?);
    Ok(StaffRow {
        id,
        email: email.unwrap_or_default().rsplit(' ').next().unwrap_or_default().to_owned(),
        display_name,
        role,
        created_by,
        created_at,
        expires_at: expires_at.map(time).transpose()?,
        removed_at,
    })
}

with_own_statements!(
    #[async_trait]
    impl StaffStore for SqlStore {
        async fn staff(&self, with_removed: bool) -> Result<Vec<StaffRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/staff.sql"))
                .bind(with_removed)
                .bind(page_limit(PAGE_ROWS_MAX));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_account).collect()
        }

        async fn add_staff(&self, account: &StaffRow) -> Result<bool, StoreError> {
            let mut others = self.staff(false).await?;
            others.retain(|other| other.email == account.email);
            if others.iter().any(|other| other.organiser() == account.organiser()) {
                return Ok(false);
            }
            // The column is unique, so a further account has its organiser and a space before the address.
            let prefix = if others.is_empty() { String::new() } else { format!("{} ", account.organiser()) };
            let query = sqlx::query(include_str!("../../sql/shared/add_staff.sql"))
                .bind(&account.id)
                .bind(prefix + &account.email)
                .bind(&account.display_name)
                .bind(&account.role)
                .bind(&account.created_by)
                .bind(saturating(account.created_at.0))
                .bind(account.expires_at.map(|at| saturating(at.0)));
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }

        async fn remove_staff(&self, id: &str, at: UnixMillis) -> Result<(), StoreError> {
            let sql = "UPDATE staff SET removed_at_ms = $2, email = NULL WHERE staff_id = $1 AND removed_at_ms IS NULL";
            let query = sqlx::query(sql).bind(id).bind(saturating(at.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn ended_staff_tokens(&self, now: UnixMillis) -> Result<Vec<(String, UnixMillis)>, StoreError> {
            let sql = "SELECT staff_id, expires_at_ms FROM ended_staff_token WHERE expires_at_ms > $1 \
                       ORDER BY staff_id, expires_at_ms LIMIT $2";
            let query = sqlx::query_as(sql).bind(saturating(now.0)).bind(page_limit(PAGE_ROWS_MAX));
            let rows: Vec<(String, i64)> = run!(self.readers, query.fetch_all)?;
            Ok(rows.into_iter().map(|(id, at_ms)| (id, UnixMillis(at_ms.unsigned_abs()))).collect())
        }

        async fn end_staff_token(
            &self,
            id: &str,
            expires_at: UnixMillis,
            now: UnixMillis,
        ) -> Result<(), StoreError> {
            let sql = "INSERT INTO ended_staff_token (staff_id, expires_at_ms) VALUES ($1, $2) ON CONFLICT DO NOTHING";
            let query = sqlx::query(sql).bind(id).bind(saturating(expires_at.0));
            run!(self.workers, query.execute)?;
            let expired = sqlx::query("DELETE FROM ended_staff_token WHERE expires_at_ms <= $1")
                .bind(saturating(now.0));
            run!(self.workers, expired.execute).map(drop)
        }
    }
);
