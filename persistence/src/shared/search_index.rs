//! Keeps the index of orders and contacts up to date. Each step is one transaction, and all nodes take turns.

use std::collections::BTreeMap;

use earlybird_text::search::{list_contact_keys, search_key};
use sqlx::{AssertSqlSafe, Connection as _, FromRow as _, Row as _};

use crate::base::error::StoreError;
use crate::base::ids::{HoldId, OrderId, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::order_contacts::OrderContactKey;
use crate::orders::OrderCursor;
use crate::orders::texts::{OrderTexts, read_contacts_column, write_text_columns};
use crate::search::grams::write_words;
use crate::search::places::{ContactPlace, encode_order_place};
use crate::search::{IndexWork, dialect as queries};

pub(super) const ORDER_TABLE: &str = "order_search";
pub(super) const CONTACT_TABLE: &str = "contact_search";

/// Rows of one step. On SQLite, appends wait meanwhile.
const CHANGES_PER_STEP: i64 = 50;
const HISTORY_PER_STEP: i64 = 250;
/// A search or an erasure enters this many queued changes itself.
const BACKLOG_MAX: i64 = 500;

/// The keys that the stages from 1 on enter. Each takes the last key and a number of rows.
const HISTORY: [&str; 3] = [
    "SELECT '', performance_id, order_id FROM orders WHERE $1 = '' AND (performance_id, order_id) > ($2, $3) ORDER BY 2, 3 LIMIT $4",
    "SELECT buyer_id, organiser, CAST(-1 AS BIGINT) FROM contact WHERE (buyer_id, organiser) > ($1, $2) AND $3 < 1 ORDER BY 1, 2 LIMIT $4",
    "SELECT buyer_id, performance_id, hold_id FROM order_contact WHERE (buyer_id, performance_id, hold_id) > ($1, $2, $3) \
     ORDER BY 1, 2, 3 LIMIT $4",
];

/// The columns `buyer_id`, `scope` and `number` of `search_queue`.
type SourceKey = (String, String, i64);

struct IndexState {
    has_begun: bool,
    has_history: bool,
    is_built: bool,
    /// Counted up to [`BACKLOG_MAX`].
    backlog: i64,
}

fn encode_contact_place((buyer, scope, number): SourceKey) -> String {
    match u64::try_from(number) {
        Ok(hold) => ContactPlace::of_order(&OrderContactKey {
            buyer: buyer.into(),
            performance: scope.into(),
            hold: HoldId(hold),
        })
        .encode(),
        Err(_) => ContactPlace { buyer, scope }.encode(),
    }
}

for_both_stores!(
    impl SqlStore {
        /// Reads a row of `orders` with the columns of [`write_text_columns`].
        pub(crate) fn read_order_texts(row: &SqlRow) -> sqlx::Result<(OrderCursor, OrderTexts<'_>)> {
            let number = |column: &str| row.try_get::<i64, _>(column).map(|number| u64::try_from(number).unwrap_or(0));
            let texts = OrderTexts {
                performance: row.try_get("performance_id")?,
                order: number("order_id")?,
                ids: ["buyer_id", "payment_key", "reference"].map(|column| row.try_get(column).ok()),
                booking_prefix: row.try_get("prefix")?,
                contacts: read_contacts_column(row.try_get("contacts")?),
            };
            let created_at = UnixMillis(number("created_at_ms")?);
            Ok((OrderCursor { created_at, performance: texts.performance.into(), order: OrderId(texts.order) }, texts))
        }

        pub(crate) async fn take_index_step(&self) -> Result<IndexWork, StoreError> {
            let state = self.read_index_state().await?;
            if state.has_begun && state.backlog > 0 {
                self.enter_changes().await?;
            }
            if !state.has_history {
                on!(self.workers, |connection| async { enter_history(connection).await.map_err(StoreError::from) })?;
                return Ok(IndexWork::History);
            }
            if !state.is_built {
                self.build_search_indexes().await?;
            }
            Ok(if state.backlog > 0 { IndexWork::Changes } else { IndexWork::Idle })
        }

        /// Enters a short backlog. Returns whether the index then has every change from before the call.
        pub(crate) async fn catch_up_index(&self) -> Result<bool, StoreError> {
            let state = self.read_index_state().await?;
            let mut is_current = state.backlog == 0;
            // The change of a contact queues its orders, so the steps take more rows than were counted.
            for _ in 0..2 * BACKLOG_MAX / CHANGES_PER_STEP {
                if is_current || !state.has_begun || state.backlog == BACKLOG_MAX {
                    break;
                }
                // A store with a full disk can still be searched.
                let Ok(is_done) = self.enter_changes().await else { break };
                is_current = is_done;
            }
            Ok(is_current && state.has_history && state.is_built)
        }

        async fn read_index_state(&self) -> Result<IndexState, StoreError> {
            let backlog = format!("SELECT count(*) FROM (SELECT id FROM search_queue ORDER BY id LIMIT {BACKLOG_MAX}) AS queued");
            let sql = format!("SELECT stage, {}, ({backlog}) FROM search_progress", queries::IS_BUILT);
            let query = sqlx::query_as(AssertSqlSafe(sql));
            let (stage, is_built, backlog): (i64, bool, i64) = run!(self.readers, query.fetch_one)?;
            Ok(IndexState { has_begun: stage > 0, has_history: stage > HISTORY.len() as i64, is_built, backlog })
        }

        /// Returns whether that has emptied the queue.
        async fn enter_changes(&self) -> Result<bool, StoreError> {
            on!(self.workers, |connection| async { enter_queued(connection).await.map_err(StoreError::from) })
        }
    }

    /// Waits for another node's step. Returns the stage, and its last key.
    async fn lock_progress(connection: &mut SqlConnection) -> sqlx::Result<(i64, SourceKey)> {
        if let Some(sql) = queries::JOIN_BY_KEY {
            sqlx::query(sql).execute(&mut *connection).await?;
        }
        let row = sqlx::query("UPDATE search_progress SET stage = stage RETURNING buyer_id, scope, number, stage").fetch_one(connection).await?;
        Ok((row.try_get("stage")?, SourceKey::from_row(&row)?))
    }

    async fn enter_queued(connection: &mut SqlConnection) -> sqlx::Result<bool> {
        let mut transaction = connection.begin().await?;
        lock_progress(&mut transaction).await?;
        let sql = format!(
            "DELETE FROM search_queue WHERE id IN (SELECT id FROM search_queue ORDER BY id LIMIT {CHANGES_PER_STEP}) \
             RETURNING buyer_id, scope, number"
        );
        let keys: Vec<SourceKey> = sqlx::query_as(AssertSqlSafe(sql)).fetch_all(&mut *transaction).await?;
        let sql = with_rows(include_str!("../../sql/shared/queue_orders_of_contacts.sql"));
        let queued = sqlx::query(AssertSqlSafe(sql))
            .bind(encode_rows(&keys))
            .execute(&mut *transaction)
            .await?
            .rows_affected();
        enter_rows(&mut transaction, &keys).await?;
        transaction.commit().await?;
        Ok(queued == 0 && (keys.len() as i64) < CHANGES_PER_STEP)
    }

    async fn enter_history(connection: &mut SqlConnection) -> sqlx::Result<()> {
        let mut transaction = connection.begin().await?;
        let (stage, (buyer, scope, number)) = lock_progress(&mut transaction).await?;
        let mut keys: Vec<SourceKey> = Vec::new();
        if let Some(sql) = usize::try_from(stage - 1).ok().and_then(|index| HISTORY.get(index)) {
            keys = sqlx::query_as(*sql)
                .bind(buyer)
                .bind(scope)
                .bind(number)
                .bind(HISTORY_PER_STEP)
                .fetch_all(&mut *transaction)
                .await?;
        } else if let Some(sql) = queries::WAIT_FOR_CONTACTS.filter(|_| stage == 0) {
            sqlx::query(sql).execute(&mut *transaction).await?;
        }
        enter_rows(&mut transaction, &keys).await?;
        let (stage, (buyer, scope, number)) = keys.pop().map_or((stage + 1, SourceKey::default()), |last| (stage, last));
        let query = sqlx::query("UPDATE search_progress SET stage = $1, buyer_id = $2, scope = $3, number = $4");
        query.bind(stage).bind(buyer).bind(scope).bind(number).execute(&mut *transaction).await?;
        transaction.commit().await
    }

    async fn enter_rows(connection: &mut SqlConnection, keys: &[SourceKey]) -> sqlx::Result<()> {
        let (orders, contacts): (Vec<_>, Vec<_>) = keys.iter().cloned().partition(|(buyer, ..)| buyer.is_empty());
        if !orders.is_empty() {
            let sql = with_rows(&format!(
                "SELECT performance_id, order_id, created_at_ms, buyer_id, payment_key, reference, {} FROM {{rows}} CROSS JOIN orders \
                 WHERE performance_id = value ->> 1 AND order_id = CAST(value ->> 2 AS BIGINT)",
                write_text_columns(true)
            ));
            let mut entries = BTreeMap::new();
            for row in sqlx::query(AssertSqlSafe(sql)).bind(encode_rows(orders)).fetch_all(&mut *connection).await? {
                let (place, texts) = SqlStore::read_order_texts(&row)?;
                entries.insert(encode_order_place(&place), write_words(texts.into_search_keys()));
            }
            put_entries(connection, ORDER_TABLE, entries).await?;
        }
        if !contacts.is_empty() {
            let sql = with_rows(include_str!("../../sql/shared/searched_contacts.sql"));
            let rows = sqlx::query(AssertSqlSafe(sql)).bind(encode_rows(&contacts)).fetch_all(&mut *connection).await?;
            let blank = contacts.into_iter().map(|key| (encode_contact_place(key), Vec::new()));
            let mut places = BTreeMap::from_iter(blank);
            // A gift has a second row, for its payer.
            for row in rows {
                let keys = places.entry(encode_contact_place(SourceKey::from_row(&row)?)).or_default();
                keys.extend(list_contact_keys(row.try_get("name")?, row.try_get("email")?, row.try_get("phone")?));
                keys.push(search_key(row.try_get("buyer_id")?));
            }
            let entries = places.into_iter().map(|(place, keys)| (place, write_words(keys))).collect();
            put_entries(connection, CONTACT_TABLE, entries).await?;
        }
        Ok(())
    }

    /// Replaces the entries whose words have changed. One without words is deleted.
    async fn put_entries(connection: &mut SqlConnection, table: &str, mut entries: BTreeMap<String, String>) -> sqlx::Result<()> {
        let sql = with_rows(&format!("SELECT place, words FROM {{rows}} CROSS JOIN {table} WHERE place = value ->> 0"));
        let places = encode_rows(entries.keys().map(|place| [place]));
        let mut outdated: Vec<(String, String)> = sqlx::query_as(AssertSqlSafe(sql))
            .bind(places)
            .fetch_all(&mut *connection)
            .await?;
        for (place, _) in Vec::from_iter(outdated.extract_if(.., |(place, words)| entries.get(place) == Some(words))) {
            entries.remove(&place);
        }
        if !outdated.is_empty() {
            queries::change_grams(connection, table, &outdated, false).await?;
            let sql = with_rows(&format!("DELETE FROM {table} WHERE place IN (SELECT value ->> 0 FROM {{rows}})"));
            sqlx::query(AssertSqlSafe(sql)).bind(encode_rows(outdated)).execute(&mut *connection).await?;
        }
        let added = Vec::from_iter(entries.into_iter().filter(|(_, words)| !words.is_empty()));
        let sql = with_rows(&format!("INSERT INTO {table} (place, words) SELECT value ->> 0, value ->> 1 FROM {{rows}}"));
        sqlx::query(AssertSqlSafe(sql)).bind(encode_rows(&added)).execute(&mut *connection).await?;
        queries::change_grams(connection, table, &added, true).await
    }
);
