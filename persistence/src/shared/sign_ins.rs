//! Sign-in codes and verified addresses.

use async_trait::async_trait;
use earlybird_text::contacts::email_key;
use sqlx::Connection as _;

use crate::base::columns::{corrupt, saturating, store_error, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::sign_ins::{SignInRow, SignInStore};

type SignInColumns = (i64, String, String, String, i64, i64, i64, i64);

fn read_sign_in(columns: SignInColumns) -> Result<SignInRow, StoreError> {
    let (revision, email, language, mail_id, issued_at, attempts_left, counted_since, codes_counted) =
        columns;
    let number = |column: i64| unsigned(column, "a row of sign_in");
    Ok(SignInRow {
        revision: number(revision)?,
        email,
        language,
        mail_id,
        issued_at: UnixMillis(number(issued_at)?),
        attempts_left: number(attempts_left)?,
        counted_since: UnixMillis(number(counted_since)?),
        codes_counted: number(codes_counted)?,
    })
}

with_own_statements!(
    #[async_trait]
    impl SignInStore for SqlStore {
        async fn sign_in(&self, id: &str) -> Result<Option<SignInRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/sign_in.sql")).bind(id);
            run!(self.readers, query.fetch_optional)?.map(read_sign_in).transpose()
        }

        async fn put_sign_in(&self, id: &str, row: &SignInRow) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/put_sign_in.sql"))
                .bind(id)
                .bind(saturating(row.revision))
                .bind(&row.email)
                .bind(email_key(&row.email))
                .bind(&row.language)
                .bind(&row.mail_id)
                .bind(saturating(row.issued_at.0))
                .bind(saturating(row.attempts_left))
                .bind(saturating(row.counted_since.0))
                .bind(saturating(row.codes_counted));
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }

        async fn prune_sign_ins(&self, before: UnixMillis) -> Result<(), StoreError> {
            let query = sqlx::query("DELETE FROM sign_in WHERE issued_at_ms < $1").bind(saturating(before.0));
            run!(self.workers, query.execute).map(drop)
        }

        async fn claim_address(&self, email_key: &str, new: &BuyerId) -> Result<BuyerId, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/claim_address.sql"))
                .bind(email_key)
                .bind(new.as_str());
            // All rows are fetched, because SQLite commits only at the end of a statement.
            let buyer: Option<String> = run!(self.workers, query.fetch_all)?.pop();
            buyer
                .map(Into::into)
                .ok_or_else(|| corrupt("sign_in_address", format_args!("has returned no row")))
        }

        async fn put_addresses(&self, addresses: &[(String, BuyerId)]) -> Result<(), StoreError> {
            let rows = encode_rows(addresses.iter().map(|(email, buyer)| (email, buyer.as_str())));
            let statements = [
                include_str!("../../sql/shared/drop_other_addresses.sql"),
                include_str!("../../sql/shared/put_addresses.sql"),
            ];
            on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await.map_err(store_error)?;
                for sql in statements.map(with_rows) {
                    sqlx::query(&sql).bind(&rows).execute(&mut *transaction).await.map_err(store_error)?;
                }
                transaction.commit().await.map_err(store_error)
            })
        }

        async fn addresses_of(&self, buyer: &BuyerId) -> Result<Vec<String>, StoreError> {
            let sql = "SELECT email_key FROM sign_in_address WHERE buyer_id = $1 AND email_key LIKE '%@%' ORDER BY email_key";
            let query = sqlx::query_scalar(sql).bind(buyer.as_str());
            run!(self.readers, query.fetch_all)
        }
    }
);
