//! Sign-in codes and verified addresses.

use async_trait::async_trait;
use earlybird_text::contacts::email_key;
use sqlx::{AssertSqlSafe, Connection as _, FromRow, Row as _};

use crate::account_changes::AccountSubject;
use crate::base::columns::{corrupt, page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::sign_ins::{AddressRow, SignInRow, SignInStore};

with_own_statements!(
    fn read_sign_in(row: &SqlRow) -> Result<SignInRow, StoreError> {
        let number = |column: &str| unsigned(row.try_get(column)?, "a row of sign_in");
        Ok(SignInRow {
            revision: number("revision")?,
            email: row.try_get("email")?,
            language: row.try_get("language")?,
            mail_id: row.try_get("mail_id")?,
            issued_at: UnixMillis(number("issued_at_ms")?),
            attempts_left: number("attempts_left")?,
            counted_since: UnixMillis(number("counted_since_ms")?),
            codes_counted: number("codes_counted")?,
            wrong_codes: number("wrong_codes")?,
        })
    }

    impl FromRow<'_, SqlRow> for AddressRow {
        fn from_row(row: &SqlRow) -> sqlx::Result<Self> {
            Ok(Self {
                email_key: row.try_get("email_key")?,
                buyer: row.try_get::<String, _>("buyer_id")?.into(),
                former: row.try_get::<Option<String>, _>("former_id")?.map(Into::into),
                generation: row.try_get::<i64, _>("generation")?.unsigned_abs(),
                is_separate: row.try_get::<i64, _>("is_separate")? == 1,
                is_chosen: row.try_get::<i64, _>("is_chosen")? == 1,
            })
        }
    }

    #[async_trait]
    impl SignInStore for SqlStore {
        async fn sign_in(&self, id: &str) -> Result<Option<SignInRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/sign_in.sql")).bind(id);
            run!(self.readers, query.fetch_optional)?.as_ref().map(read_sign_in).transpose()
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
                .bind(saturating(row.codes_counted))
                .bind(saturating(row.wrong_codes));
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }

        async fn prune_sign_ins(&self, before: UnixMillis, wrong_before: UnixMillis) -> Result<(), StoreError> {
            let sql = "DELETE FROM sign_in WHERE issued_at_ms < $1 AND (wrong_codes = 0 OR issued_at_ms < $2)";
            let query = sqlx::query(sql).bind(saturating(before.0)).bind(saturating(wrong_before.0));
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

        async fn put_addresses(&self, addresses: &[(String, BuyerId)], generation: u64) -> Result<(), StoreError> {
            let rows = encode_rows(addresses.iter().map(|(email, buyer)| (email, buyer.as_str(), generation)));
            let statements = [
                include_str!("../../sql/shared/drop_identities.sql"),
                include_str!("../../sql/shared/restore_former_ids.sql"),
                include_str!("../../sql/shared/drop_other_addresses.sql"),
                include_str!("../../sql/shared/put_addresses.sql"),
            ];
            on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                for sql in statements.map(with_rows) {
                    sqlx::query(AssertSqlSafe(sql)).bind(&rows).execute(&mut *transaction).await?;
                }
                account_changes::add_account_changes(&mut transaction, &[AccountSubject::EVERYBODY]).await?;
                transaction.commit().await.map_err(StoreError::from)
            })
        }

        async fn address_rows(&self, ids: &[BuyerId], email_key: Option<&str>) -> Result<Vec<AddressRow>, StoreError> {
            // Each page of a signed-in buyer asks for one id. PostgreSQL plans a list for a hundred.
            if let ([id], None) = (ids, email_key) {
                let sql = "SELECT email_key, buyer_id, former_id, generation, is_separate, is_chosen \
                           FROM sign_in_address WHERE buyer_id = $1 OR former_id = $1 ORDER BY email_key";
                let query = sqlx::query_as(sql).bind(id.as_str());
                return run!(self.readers, query.fetch_all);
            }
            let sql = with_rows(include_str!("../../sql/shared/address_rows.sql"));
            let query = sqlx::query_as(AssertSqlSafe(sql))
                .bind(encode_rows(ids.iter().map(|id| [id.as_str()])))
                .bind(email_key);
            run!(self.readers, query.fetch_all)
        }

        async fn rows_of_addresses(&self, email_keys: &[String]) -> Result<Vec<AddressRow>, StoreError> {
            let sql = "SELECT email_key, buyer_id, former_id, generation, is_separate, is_chosen FROM sign_in_address \
                       WHERE email_key IN (SELECT value ->> 0 FROM {rows}) ORDER BY email_key";
            let keys = encode_rows(email_keys.iter().map(|key| [key]));
            let query = sqlx::query_as(AssertSqlSafe(with_rows(sql))).bind(keys);
            run!(self.readers, query.fetch_all)
        }

        async fn update_account(&self, buyer: &BuyerId, email_key: Option<&str>, generation: u64) -> Result<bool, StoreError> {
            const DROP_OLD: &str = "DELETE FROM sign_in_address WHERE buyer_id = $1 AND email_key LIKE '%@%' AND email_key <> $2";
            let prepare = |sql| sqlx::query(sql).bind(buyer.as_str());
            on!(self.workers, |connection| async {
                let mut subjects = vec![AccountSubject::of_buyer(buyer.as_str())];
                if email_key.is_some() {
                    subjects = account_changes::list_subjects(connection, buyer.as_str()).await?;
                }
                let mut transaction = connection.begin().await?;
                if let Some(email_key) = email_key {
                    let add = prepare(include_str!("../../sql/shared/add_new_address.sql")).bind(email_key);
                    if add.execute(&mut *transaction).await?.rows_affected() == 0 {
                        return transaction.rollback().await.map(|()| false).map_err(StoreError::from);
                    }
                    for sql in [include_str!("../../sql/shared/forget_sign_ins_of_old_address.sql"), DROP_OLD] {
                        prepare(sql).bind(email_key).execute(&mut *transaction).await?;
                    }
                }
                let end = prepare("UPDATE sign_in_address SET generation = $2 WHERE buyer_id = $1");
                end.bind(saturating(generation)).execute(&mut *transaction).await?;
                account_changes::add_account_changes(&mut transaction, &subjects).await?;
                transaction.commit().await.map(|()| true).map_err(StoreError::from)
            })
        }

        async fn addresses_of(&self, buyer: &BuyerId) -> Result<Vec<String>, StoreError> {
            let sql = "SELECT email_key FROM sign_in_address WHERE buyer_id = $1 AND email_key LIKE '%@%' ORDER BY email_key";
            let query = sqlx::query_scalar(sql).bind(buyer.as_str());
            run!(self.readers, query.fetch_all)
        }

        async fn mailbox_addresses(&self, mailbox_key: &str, limit: usize) -> Result<Vec<AddressRow>, StoreError> {
            let sql = "SELECT email_key, buyer_id, former_id, generation, is_separate, is_chosen FROM sign_in_address \
                       WHERE mailbox_key = $1 ORDER BY length(email_key), email_key LIMIT $2";
            let query = sqlx::query_as(sql).bind(mailbox_key).bind(page_limit(limit));
            run!(self.readers, query.fetch_all)
        }

        async fn set_separate(&self, email_key: &str, is_separate: bool) -> Result<(), StoreError> {
            let sql = "UPDATE sign_in_address SET is_separate = $2 WHERE email_key = $1";
            on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                sqlx::query(sql).bind(email_key).bind(i64::from(is_separate)).execute(&mut *transaction).await?;
                account_changes::add_account_changes(&mut transaction, &[AccountSubject::of_mailbox(email_key)]).await?;
                transaction.commit().await.map_err(StoreError::from)
            })
        }

        async fn set_chosen(&self, email_key: &str) -> Result<(), StoreError> {
            let query = sqlx::query("UPDATE sign_in_address SET is_chosen = 1 WHERE email_key = $1").bind(email_key);
            run!(self.workers, query.execute).map(drop)
        }

        async fn claim_mailbox(&self, mailbox_hash: &str, buyer: &BuyerId) -> Result<(), StoreError> {
            let sql = "INSERT INTO mailbox (mailbox_hash, buyer_id) VALUES ($1, $2) ON CONFLICT DO NOTHING";
            let query = sqlx::query(sql).bind(mailbox_hash).bind(buyer.as_str());
            run!(self.workers, query.execute).map(drop)
        }

        async fn first_of_mailbox(&self, mailbox_hash: &str) -> Result<Option<BuyerId>, StoreError> {
            let query = sqlx::query_scalar("SELECT buyer_id FROM mailbox WHERE mailbox_hash = $1").bind(mailbox_hash);
            let buyer: Option<String> = run!(self.readers, query.fetch_optional)?;
            Ok(buyer.map(Into::into))
        }

        async fn add_guest(&self, buyer: &BuyerId, guest: &BuyerId, at: UnixMillis) -> Result<(), StoreError> {
            let sql = "INSERT INTO account_guest (guest_id, buyer_id, created_at_ms) VALUES ($1, $2, $3) \
                       ON CONFLICT DO NOTHING";
            on!(self.workers, |connection| async {
                let mut transaction = connection.begin().await?;
                let add = sqlx::query(sql).bind(guest.as_str()).bind(buyer.as_str()).bind(saturating(at.0));
                add.execute(&mut *transaction).await?;
                let subject = AccountSubject::of_buyer(buyer.as_str());
                account_changes::add_account_changes(&mut transaction, &[subject]).await?;
                transaction.commit().await.map_err(StoreError::from)
            })
        }

        async fn guests_of(&self, buyers: &[BuyerId], limit: usize) -> Result<Vec<BuyerId>, StoreError> {
            // An account has two ids at most.
            let sql = "SELECT guest_id FROM account_guest WHERE buyer_id IN ($1, $2) \
                       ORDER BY created_at_ms DESC, guest_id LIMIT $3";
            let [first, last] = [buyers.first(), buyers.last()].map(|buyer| buyer.map(BuyerId::as_str));
            let query = sqlx::query_scalar::<_, String>(sql).bind(first).bind(last).bind(page_limit(limit));
            Ok(run!(self.readers, query.fetch_all)?.into_iter().map(Into::into).collect())
        }
    }
);
