//! The changes of accounts.

use async_trait::async_trait;
use sqlx::Connection as _;

use crate::account_changes::{AccountChange, AccountChangeStore, AccountSubject};
use crate::base::columns::{page_limit, saturating};
use crate::base::error::StoreError;

with_own_statements!(
    #[async_trait]
    impl AccountChangeStore for SqlStore {
        async fn account_changes(&self, after: u64, limit: usize) -> Result<Vec<AccountChange>, StoreError> {
            let sql = "SELECT number, subject FROM account_change WHERE number > $1 ORDER BY number LIMIT $2";
            let query = sqlx::query_as(sql).bind(saturating(after)).bind(page_limit(limit));
            let read = |(number, subject): (i64, i64)| AccountChange {
                number: number.unsigned_abs(),
                subject: AccountSubject(subject),
            };
            Ok(run!(self.readers, query.fetch_all)?.into_iter().map(read).collect())
        }

        async fn outdate_all_sessions(&self) -> Result<(), StoreError> {
            on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                account_changes::add_account_changes(&mut transaction, &[AccountSubject::EVERYBODY]).await?;
                transaction.commit().await.map_err(StoreError::from)
            })
        }

        async fn prune_account_changes(&self, below: u64, kept_max: usize) -> Result<(), StoreError> {
            on!(self.workers, |connection| async {
                let sql = include_str!("../../sql/shared/last_pruned_account_change.sql");
                let query = sqlx::query_scalar(sql).bind(saturating(below)).bind(saturating(kept_max as u64));
                let last: Option<i64> = query.fetch_one(&mut *connection).await?;
                // In this order, a reader between the two statements misses nothing.
                for sql in [
                    "UPDATE account_change SET subject = 0 WHERE number = $1",
                    "DELETE FROM account_change WHERE number < $1",
                ] {
                    sqlx::query(sql).bind(last).execute(&mut *connection).await?;
                }
                Ok(())
            })
        }
    }
);
