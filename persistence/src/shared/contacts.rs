//! Contacts, and requests for erasure.

use async_trait::async_trait;
use earlybird_text::contacts::email_key;
use sqlx::AssertSqlSafe;

use crate::base::columns::{page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::contacts::{ContactRow, ContactStore};

type ContactColumns = (String, String, String, String, String, String, i64);

fn read_contact(columns: ContactColumns) -> Result<ContactRow, StoreError> {
    let (buyer, organiser, name, email, phone, language, updated_at) = columns;
    let updated_at = UnixMillis(unsigned(updated_at, "a row of contact")?);
    Ok(ContactRow { buyer: buyer.into(), organiser, name, email, phone, language, updated_at })
}

fn encode_contacts(contacts: &[ContactRow]) -> String {
    encode_rows(contacts.iter().map(|row| {
        let ContactRow { buyer, organiser, name, email, phone, language, updated_at } = row;
        (
            buyer.as_str(),
            organiser,
            name,
            email,
            phone,
            language,
            email_key(email),
            row.search_text(),
            updated_at.0,
        )
    }))
}

fn read_request_time(ms: i64) -> Result<UnixMillis, StoreError> {
    unsigned(ms, "a row of erasure_request").map(UnixMillis)
}

with_own_statements!(
    #[async_trait]
    impl ContactStore for SqlStore {
        async fn put_contacts(&self, contacts: &[ContactRow]) -> Result<(), StoreError> {
            let sql = with_rows(include_str!("../../sql/shared/put_contacts.sql"));
            let query = sqlx::query(AssertSqlSafe(sql)).bind(encode_contacts(contacts));
            run!(self.workers, query.execute).map(drop)
        }

        async fn delete_contact(&self, buyer: &BuyerId, organiser: &str) -> Result<(), StoreError> {
            let query = sqlx::query("DELETE FROM contact WHERE buyer_id = $1 AND organiser = $2")
                .bind(buyer.as_str())
                .bind(organiser);
            run!(self.workers, query.execute).map(drop)
        }

        async fn contacts_of(&self, buyers: &[BuyerId]) -> Result<Vec<ContactRow>, StoreError> {
            if let [buyer] = buyers {
                let sql = "SELECT buyer_id, organiser, name, email, phone, language, updated_at_ms FROM contact WHERE buyer_id = $1 ORDER BY organiser";
                let query = sqlx::query_as(sql).bind(buyer.as_str());
                return run!(self.readers, query.fetch_all)?.into_iter().map(read_contact).collect();
            }
            let sql = with_rows(include_str!("../../sql/shared/contacts_of.sql"));
            let query = sqlx::query_as(AssertSqlSafe(sql))
                .bind(encode_rows(buyers.iter().map(|buyer| [buyer.as_str()])));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_contact).collect()
        }

        async fn list_contacts(
            &self,
            email_key: Option<&str>,
            (buyer, organiser): (&str, &str),
            limit: usize,
        ) -> Result<Vec<ContactRow>, StoreError> {
            // Two statements, so that each has the plan of its own index.
            let condition = if email_key.is_some() { "email_key = $1" } else { "$1 = ''" };
            let sql = include_str!("../../sql/shared/list_contacts.sql").replace("{email}", condition);
            let query = sqlx::query_as(AssertSqlSafe(sql))
                .bind(email_key.unwrap_or_default())
                .bind(buyer)
                .bind(organiser)
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(read_contact).collect()
        }

        async fn request_erasure(&self, buyer: &BuyerId, at: UnixMillis) -> Result<UnixMillis, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/request_erasure.sql"))
                .bind(buyer.as_str())
                .bind(saturating(at.0));
            // All rows are fetched, because SQLite commits only at the end of a statement.
            read_request_time(run!(self.workers, query.fetch_all)?.pop().unwrap_or(-1))
        }

        async fn erasure_requests(
            &self,
            first: &str,
            limit: usize,
        ) -> Result<Vec<(BuyerId, UnixMillis)>, StoreError> {
            let sql = "SELECT buyer_id, created_at_ms FROM erasure_request WHERE buyer_id >= $1 ORDER BY buyer_id LIMIT $2";
            let query = sqlx::query_as(sql).bind(first).bind(page_limit(limit));
            let read = |(buyer, at): (String, i64)| Ok((buyer.into(), read_request_time(at)?));
            run!(self.readers, query.fetch_all)?.into_iter().map(read).collect()
        }

        async fn dismiss_erasure_request(&self, buyer: &BuyerId) -> Result<(), StoreError> {
            let query = sqlx::query("DELETE FROM erasure_request WHERE buyer_id = $1").bind(buyer.as_str());
            run!(self.workers, query.execute).map(drop)
        }
    }
);
