//! Asks the index for the candidates of a search, in the order of their list.

use async_trait::async_trait;
use earlybird_text::search::{BuyerSearch, REFERENCE_LETTERS};
use sqlx::AssertSqlSafe;

use super::search_index::{CONTACT_TABLE, ORDER_TABLE};
use crate::base::columns::page_limit;
use crate::base::error::StoreError;
use crate::orders::list::OrderList;
use crate::orders::{OrderCursor, OrderFilter};
use crate::search::grams::GramQuery;
use crate::search::places::{ContactPlace, decode_order_place, encode_order_place};
use crate::search::{IndexWork, SearchStore, dialect as queries};

/// The grams give all matches of all years, unsorted. A common name fills its page sooner from the next entries of the list, so a search
/// first reads a sample of them, and goes on while the sample promises a full page.
const SAMPLE_ENTRIES: usize = 1_000;
const SCANNED_MAX: usize = 30_000;
/// A part of more booking prefixes is searched without the index.
const PREFIXES_MAX: usize = 30;

/// A part of a list in the index.
struct PlaceRange {
    table: &'static str,
    after: String,
    until: String,
    is_ascending: bool,
}

/// The letters and the digits of a text that can be a part of a booking reference.
fn split_reference_part(search: &BuyerSearch) -> Option<(String, &str)> {
    let part = search.reference_part()?;
    let (letters, digits) = part.split_once('-').unwrap_or((part, ""));
    let letters = letters.to_ascii_uppercase();
    (letters.bytes().all(|letter| REFERENCE_LETTERS.contains(&letter))
        && digits.bytes().all(|digit| digit.is_ascii_digit()))
    .then_some((letters, digits))
}

for_both_stores!(
    impl SqlStore {
        /// None if the orders are to be read one after the other.
        pub(crate) async fn prepare_order_query(&self, filter: &OrderFilter, search: &BuyerSearch) -> Result<Option<GramQuery>, StoreError> {
            if filter.buyer.is_some() || filter.reference.is_some() || !self.catch_up_index().await? {
                return Ok(None);
            }
            let mut lists = search.spellings().to_vec();
            if let Some((letters, digits)) = split_reference_part(search) {
                let query = sqlx::query_scalar("SELECT performance_id FROM booking_prefix WHERE prefix LIKE $1 LIMIT $2")
                    .bind(format!("%{letters}{}", if digits.is_empty() { "%" } else { "" }))
                    .bind(page_limit(PREFIXES_MAX + 1));
                let performances: Vec<String> = run!(self.readers, query.fetch_all)?;
                if performances.len() > PREFIXES_MAX {
                    return Ok(None);
                }
                lists.extend(performances.into_iter().map(|performance| vec![performance + digits]));
            }
            let scope = filter.performance.as_ref().map(|id| id.as_str()).or(filter.performance_prefix.as_deref());
            lists.iter_mut().for_each(|words| words.extend(scope.map(String::from)));
            Ok(GramQuery::new(&lists))
        }

        pub(crate) async fn find_order_candidates(&self, query: &GramQuery, list: &OrderList<'_>, limit: usize) -> Result<Vec<OrderCursor>, StoreError> {
            let [after, until] = [&list.after, &list.until].map(encode_order_place);
            let range = PlaceRange { table: ORDER_TABLE, after, until, is_ascending: list.is_oldest_first };
            Ok(self.find_places(query, &range, limit).await?.iter().filter_map(|place| decode_order_place(place)).collect())
        }

        async fn find_places(&self, query: &GramQuery, range: &PlaceRange, limit: usize) -> Result<Vec<String>, StoreError> {
            let mut places = self.read_places(query, range, Some(SAMPLE_ENTRIES), limit).await?;
            if places.len() < limit && places.len() * SCANNED_MAX > limit * SAMPLE_ENTRIES {
                places = self.read_places(query, range, Some(SCANNED_MAX), limit).await?;
            }
            if places.len() < limit { self.read_places(query, range, None, limit).await } else { Ok(places) }
        }

        /// Reads so many of the next entries, or else asks the grams.
        async fn read_places(&self, query: &GramQuery, range: &PlaceRange, scanned: Option<usize>, limit: usize) -> Result<Vec<String>, StoreError> {
            let (after, until, way) = if range.is_ascending { (">", "<=", "ASC") } else { ("<", ">=", "DESC") };
            let (table, has_words) = (range.table, query.write_condition(5));
            let sql = match scanned {
                Some(count) => format!(
                    "SELECT place FROM (SELECT place, words FROM {table} WHERE place {after} $1 AND place {until} $2 \
                     ORDER BY place {way} LIMIT {count}) AS entries WHERE $4 <> '' AND ({has_words}) {} LIMIT $3",
                    queries::KEEP_ORDER.replace("{way}", way)
                ),
                // The empty texts keep the planner from the index of places.
                None => format!(
                    "SELECT place FROM {table} WHERE {} AND ({has_words}) AND place || '' {after} $1 AND place || '' {until} $2 \
                     ORDER BY place || '' {way} LIMIT $3",
                    queries::HAS_GRAMS.replace("{table}", table)
                ),
            };
            let read = sqlx::query_scalar(AssertSqlSafe(sql))
                .bind(&range.after)
                .bind(&range.until)
                .bind(page_limit(limit));
            let read = query.list_patterns().fold(read.bind(query.write_text_query(&queries::SYNTAX)), |read, pattern| read.bind(pattern));
            run!(self.readers, read.fetch_all)
        }
    }

    #[async_trait]
    impl SearchStore for SqlStore {
        async fn update_search_index(&self) -> Result<IndexWork, StoreError> {
            self.take_index_step().await
        }

        async fn find_contact_candidates(&self, search: &BuyerSearch, after: &ContactPlace, limit: usize) -> Result<Option<Vec<ContactPlace>>, StoreError> {
            let Some(query) = GramQuery::new(search.spellings()) else { return Ok(None) };
            if !self.catch_up_index().await? {
                return Ok(None);
            }
            let range = PlaceRange { table: CONTACT_TABLE, after: after.encode(), until: char::MAX.into(), is_ascending: true };
            Ok(Some(self.find_places(&query, &range, limit).await?.iter().filter_map(|place| ContactPlace::decode(place)).collect()))
        }
    }
);
