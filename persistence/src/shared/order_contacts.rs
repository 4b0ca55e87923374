//! The contacts of orders.

use std::collections::BTreeMap;

use async_trait::async_trait;
use earlybird_text::contacts::{email_key, mailbox_key};
use sqlx::{AssertSqlSafe, FromRow, Row as _};

use crate::base::columns::{page_limit, saturating};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, HoldId, OrderId, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::contacts::ContactRow;
use crate::order_contacts::{
    AccountDetails, HolderRows, OrderContactFilter, OrderContactKey, OrderContactRow, OrderContactStore,
    Payer,
};
use crate::sign_ins::AddressRow;

const COLUMNS: &str = "buyer_id, performance_id, hold_id, received_order_id, name, email, phone, language, payer_id, is_account, \
                       terms_version, secret, corrections, updated_at_ms, review_at_ms, is_disowned, cleared_fields, \
                       is_gift, payer_name, payer_email, payer_phone, typed_email";
const IS_UNCHANGED: &str = "buyer_id = $1 AND performance_id = $2 AND hold_id = $3 AND updated_at_ms = $4";

macro_rules! bind_key {
    ($query:expr, $key:expr) => {
        $query.bind($key.buyer.as_str()).bind($key.performance.as_str()).bind(saturating($key.hold.0))
    };
}

fn choose_statement(filter: OrderContactFilter<'_>) -> &'static str {
    match filter {
        // PostgreSQL plans a list for a hundred keys, and then reads a small table whole.
        OrderContactFilter::Keys([_]) => {
            "SELECT {columns} FROM order_contact WHERE buyer_id = $1 AND performance_id = $2 AND hold_id = $3 LIMIT $4"
        }
        OrderContactFilter::Mailbox { payers: [_], .. } => {
            "SELECT {columns} FROM order_contact WHERE payer_id = $1 OR mailbox_key = $2 OR payer_mailbox_key = $2 \
             ORDER BY updated_at_ms DESC, buyer_id, performance_id, hold_id LIMIT $3"
        }
        OrderContactFilter::Keys(_) => include_str!("../../sql/shared/order_contacts_by_key.sql"),
        OrderContactFilter::Person { .. } => include_str!("../../sql/shared/order_contacts_of_person.sql"),
        OrderContactFilter::Mailbox { .. } => include_str!("../../sql/shared/order_contacts_of_mailbox.sql"),
        OrderContactFilter::After(_) => {
            "SELECT {columns} FROM order_contact WHERE (buyer_id, performance_id, hold_id) > ($1, $2, $3) \
             ORDER BY buyer_id, performance_id, hold_id LIMIT $4"
        }
        OrderContactFilter::Due(_) => {
            "SELECT {columns} FROM order_contact WHERE review_at_ms <= $1 ORDER BY review_at_ms LIMIT $2"
        }
    }
}

with_own_statements!(
    impl FromRow<'_, SqlRow> for OrderContactRow {
        fn from_row(row: &SqlRow) -> sqlx::Result<Self> {
            let text = |column: &str| row.try_get::<String, _>(column);
            let number = |column: &str| row.try_get::<Option<i64>, _>(column).map(|value| value.map(i64::unsigned_abs));
            let (buyer, is_account) = (BuyerId::from(text("buyer_id")?), number("is_account")? == Some(1));
            let contact = ContactRow {
                name: text("name")?,
                email: text("email")?,
                phone: text("phone")?,
                language: text("language")?,
                updated_at: UnixMillis(number("updated_at_ms")?.unwrap_or(0)),
                ..ContactRow::blank(buyer.clone(), "")
            };
            let giver = if number("is_gift")? == Some(1) {
                let (name, email, phone) = (text("payer_name")?, text("payer_email")?, text("payer_phone")?);
                Some(ContactRow { name, email, phone, ..contact.clone() })
            } else {
                None
            };
            Ok(Self {
                key: OrderContactKey {
                    buyer,
                    performance: text("performance_id")?.into(),
                    hold: HoldId(number("hold_id")?.unwrap_or(0)),
                },
                received_order: number("received_order_id")?.map(OrderId),
                contact,
                giver,
                typed_email: text("typed_email")?,
                payer: row.try_get::<Option<String>, _>("payer_id")?.map(|id| Payer { id: id.into(), is_account }),
                terms_version: text("terms_version")?,
                secret: text("secret")?,
                corrections: text("corrections")?,
                review_at: number("review_at_ms")?.map(UnixMillis),
                is_disowned: number("is_disowned")? == Some(1),
                cleared_fields: text("cleared_fields")?.split_whitespace().map(String::from).collect(),
            })
        }
    }

    /// The columns `known_*` of a row of `holder_rows.sql`.
    fn read_known_contact(row: &SqlRow) -> sqlx::Result<Option<ContactRow>> {
        let Some(buyer) = row.try_get::<Option<String>, _>("known_buyer_id")? else { return Ok(None) };
        Ok(Some(ContactRow {
            buyer: buyer.into(),
            organiser: row.try_get("known_organiser")?,
            name: row.try_get("known_name")?,
            email: row.try_get("known_email")?,
            phone: row.try_get("known_phone")?,
            language: row.try_get("known_language")?,
            updated_at: UnixMillis(row.try_get::<i64, _>("known_updated_at_ms")?.unsigned_abs()),
        }))
    }

    fn read_joined_address(row: &SqlRow) -> sqlx::Result<Option<AddressRow>> {
        let Some(email_key) = row.try_get("address_key")? else { return Ok(None) };
        Ok(Some(AddressRow {
            email_key,
            buyer: row.try_get::<String, _>("address_buyer_id")?.into(),
            former: row.try_get::<Option<String>, _>("former_id")?.map(Into::into),
            generation: row.try_get::<i64, _>("generation")?.unsigned_abs(),
            is_separate: row.try_get::<i64, _>("is_separate")? == 1,
            is_chosen: row.try_get::<i64, _>("is_chosen")? == 1,
        }))
    }

    #[async_trait]
    impl OrderContactStore for SqlStore {
        async fn put_order_contact(&self, row: &OrderContactRow) -> Result<(), StoreError> {
            let (contact, payer, giver) = (&row.contact, row.payer.as_ref(), row.giver.as_ref());
            let giver_email = giver.map(|giver| giver.email.as_str()).filter(|email| !email.is_empty());
            let query = bind_key!(sqlx::query(include_str!("../../sql/shared/put_order_contact.sql")), row.key)
                .bind(row.received_order.map(|order| saturating(order.0)))
                .bind(&contact.name)
                .bind(&contact.email)
                .bind(&contact.phone)
                .bind(&contact.language)
                .bind(email_key(&contact.email))
                .bind(contact.search_text())
                .bind(payer.map(|payer| payer.id.as_str()))
                .bind(i64::from(payer.is_some_and(|payer| payer.is_account)))
                .bind(&row.terms_version)
                .bind(&row.secret)
                .bind(&row.corrections)
                .bind(saturating(contact.updated_at.0))
                .bind(row.review_at.map(|at| saturating(at.0)))
                .bind(i64::from(row.is_disowned))
                .bind(Vec::from_iter(row.cleared_fields.iter().map(String::as_str)).join(" "))
                .bind(i64::from(giver.is_some()))
                .bind(giver.map_or("", |giver| &giver.name))
                .bind(giver_email.unwrap_or_default())
                .bind(giver.map_or("", |giver| &giver.phone))
                .bind(giver_email.map(email_key))
                .bind(giver_email.map(mailbox_key))
                .bind(&row.typed_email);
            run!(self.workers, query.execute).map(drop)
        }

        async fn order_contacts(&self, filter: OrderContactFilter<'_>, limit: usize) -> Result<Vec<OrderContactRow>, StoreError> {
            let sql = with_rows(choose_statement(filter)).replace("{columns}", COLUMNS);
            let query = sqlx::query_as(AssertSqlSafe(sql));
            let query = match filter {
                OrderContactFilter::Keys([key]) => bind_key!(query, key),
                OrderContactFilter::Mailbox { payers: [payer], mailbox_key } => query.bind(payer.as_str()).bind(mailbox_key),
                OrderContactFilter::Keys(keys) => query.bind(encode_rows(
                    keys.iter().map(|key| (key.buyer.as_str(), key.performance.as_str(), saturating(key.hold.0))),
                )),
                OrderContactFilter::Person { ids, email_key: key } | OrderContactFilter::Mailbox { payers: ids, mailbox_key: key } => {
                    query.bind(encode_rows(ids.iter().map(|id| [id.as_str()]))).bind(key)
                }
                OrderContactFilter::After(key) => bind_key!(query, key),
                OrderContactFilter::Due(now) => query.bind(saturating(now.0)),
            };
            let query = query.bind(page_limit(limit));
            run!(self.readers, query.fetch_all)
        }

        async fn holder_rows(&self, key: &OrderContactKey) -> Result<HolderRows, StoreError> {
            let query = bind_key!(sqlx::query(include_str!("../../sql/shared/holder_rows.sql")), key);
            let (mut own, mut contacts, mut addresses) = (Vec::new(), BTreeMap::new(), BTreeMap::new());
            for row in run!(self.readers, query.fetch_all)? {
                if own.is_empty() && row.try_get::<Option<i64>, _>("hold_id")?.is_some() {
                    own.push(OrderContactRow::from_row(&row)?);
                }
                contacts.extend(read_known_contact(&row)?.map(|row| ((row.buyer.clone(), row.organiser.clone()), row)));
                addresses.extend(read_joined_address(&row)?.map(|row| (row.email_key.clone(), row)));
            }
            Ok(HolderRows {
                own,
                contacts: contacts.into_values().collect(),
                addresses: addresses.into_values().collect(),
            })
        }

        async fn details_of_account(
            &self,
            account: &BuyerId,
            organiser: &str,
            prefix: &str,
        ) -> Result<AccountDetails, StoreError> {
            let sql = include_str!("../../sql/shared/details_of_account.sql");
            let query = sqlx::query(sql).bind(account.as_str()).bind(organiser).bind(prefix);
            let mut details = AccountDetails::default();
            for row in run!(self.readers, query.fetch_all)? {
                let is_checkout = row.try_get::<i32, _>("is_checkout")? == 1;
                *(if is_checkout { &mut details.latest_checkout } else { &mut details.contact }) = Some(ContactRow {
                    name: row.try_get("name")?,
                    email: row.try_get("email")?,
                    phone: row.try_get("phone")?,
                    language: row.try_get("language")?,
                    ..ContactRow::blank(account.clone(), organiser)
                });
            }
            Ok(details)
        }

        async fn keep_order_contact(&self, row: &OrderContactRow, review_at: Option<UnixMillis>) -> Result<(), StoreError> {
            let sql = format!("UPDATE order_contact SET review_at_ms = $5 WHERE {IS_UNCHANGED}");
            let query = bind_key!(sqlx::query(AssertSqlSafe(sql)), row.key)
                .bind(saturating(row.contact.updated_at.0))
                .bind(review_at.map(|at| saturating(at.0)));
            run!(self.workers, query.execute).map(drop)
        }

        async fn disown_order_contact(&self, key: &OrderContactKey) -> Result<(), StoreError> {
            let sql = "UPDATE order_contact SET is_disowned = 1 WHERE buyer_id = $1 AND performance_id = $2 AND hold_id = $3";
            let query = bind_key!(sqlx::query(sql), key);
            run!(self.workers, query.execute).map(drop)
        }

        async fn delete_order_contact(&self, row: &OrderContactRow) -> Result<(), StoreError> {
            let sql = format!("DELETE FROM order_contact WHERE {IS_UNCHANGED}");
            let query = bind_key!(sqlx::query(AssertSqlSafe(sql)), row.key).bind(saturating(row.contact.updated_at.0));
            run!(self.workers, query.execute).map(drop)
        }
    }
);
