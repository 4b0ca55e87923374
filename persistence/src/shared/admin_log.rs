//! The admin log.

use async_trait::async_trait;

use crate::admin_log::{AdminCallRow, AdminLogStore};
use crate::base::columns::{page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;

type AdminCallColumns = (i64, i64, String, String, String, String, String);

fn admin_call(
    (number, called_at, caller, address, method, request, outcome): AdminCallColumns,
) -> Result<(u64, AdminCallRow), StoreError> {
    let call = AdminCallRow {
        called_at: UnixMillis(unsigned(called_at, &method)?),
        caller: caller.into(),
        address: address.into(),
        request: request.into(),
        outcome: outcome.into(),
        method: method.into(),
    };
    Ok((unsigned(number, "an administrator's call")?, call))
}

with_own_statements!(
    #[async_trait]
    impl AdminLogStore for SqlStore {
        async fn add_admin_call(&self, call: &AdminCallRow) -> Result<(), StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/add_admin_call.sql"))
                .bind(saturating(call.called_at.0))
                .bind(&*call.caller)
                .bind(&*call.address)
                .bind(&*call.method)
                .bind(&*call.request)
                .bind(&*call.outcome);
            run!(self.workers, query.execute).map(drop)
        }

        async fn list_admin_calls(
            &self,
            before: Option<u64>,
            limit: usize,
        ) -> Result<Vec<(u64, AdminCallRow)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/list_admin_calls.sql"))
                .bind(saturating(before.unwrap_or(u64::MAX)))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(admin_call).collect()
        }
    }
);
