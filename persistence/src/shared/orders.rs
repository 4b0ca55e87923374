//! Orders.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use serde_json::{Value, json};
use sqlx::{AssertSqlSafe, FromRow as _, Row as _};

use crate::base::columns::{PAGE_ROWS_MAX, page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{HoldId, OrderId, PerformanceId, Sequence, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::orders::list::{OrderList, SEARCHED_MAX};
use crate::orders::{
    DamagedOrder, LATE_CHANGE_MS, OrderCursor, OrderFilter, OrderPage, OrderRow, OrderStore, OrderSummary,
    rows,
};
use crate::search::grams::GramQuery;

/// If the first rows of a text search do not fill its page, the reads double up to this size.
const SEARCHED_PER_READ: usize = 500;

/// Binds the parameters of a list of orders to one of its statements: its two places, a number, and texts.
macro_rules! bind_order_list {
    ($query:expr, $list:expr, $number:expr, $texts:expr) => {{
        let mut query = $query;
        for place in [&$list.after, &$list.until] {
            query = query
                .bind(saturating(place.created_at.0))
                .bind(place.performance.as_str())
                .bind(saturating(place.order.0));
        }
        query = query.bind(saturating($number as u64));
        for text in $texts {
            query = query.bind(text);
        }
        query
    }};
}

with_own_statements!(
    fn read_order(row: &SqlRow) -> Result<OrderRow, StoreError> {
        let performance: &str = row.try_get("performance_id")?;
        let number = |column: &str| unsigned(row.try_get(column)?, performance);
        Ok(OrderRow {
            performance: performance.into(),
            order: OrderId(number("order_id")?),
            buyer: row.try_get::<&str, _>("buyer_id")?.into(),
            state: row.try_get::<String, _>("state")?.into(),
            amount_minor: row.try_get("amount_minor")?,
            refunded_minor: row.try_get("refunded_minor")?,
            currency: row.try_get::<String, _>("currency")?.into(),
            seats: rows::seats(row.try_get("seats")?, performance)?,
            payment_key: row.try_get("payment_key")?,
            reference: row.try_get("reference")?,
            created_at: UnixMillis(number("created_at_ms")?),
            updated_at: UnixMillis(number("updated_at_ms")?),
            sequence: Sequence(number("sequence")?),
            hold: HoldId(number("hold_id")?),
            seats_left: rows::seats(row.try_get("seats_left")?, performance)?,
            decline_reason: row.try_get("decline_reason")?,
            details: rows::details(row.try_get("details")?, performance)?,
        })
    }

    /// An order of a list. Only its key must be readable.
    fn listed_order(row: &SqlRow) -> Result<Result<OrderRow, DamagedOrder>, StoreError> {
        let what = match read_order(row) {
            Ok(order) => return Ok(Ok(order)),
            Err(StoreError::Corrupt { what }) => what.into(),
            Err(error) => return Err(error),
        };
        let text = |name: &str| row.try_get::<String, _>(name).map_err(StoreError::from);
        let number =
            |name: &str| row.try_get::<i64, _>(name).map(|number| u64::try_from(number).unwrap_or(0));
        let place = OrderCursor {
            created_at: UnixMillis(number("created_at_ms")?),
            performance: text("performance_id")?.into(),
            order: OrderId(number("order_id")?),
        };
        let hold = HoldId(number("hold_id")?);
        let payment_key = row.try_get::<Option<String>, _>("payment_key").ok().flatten().map(Into::into);
        Ok(Err(DamagedOrder { place, hold, payment_key, what }))
    }

    impl SqlStore {
        /// The last order that a page of a search looks at, if there are as many.
        async fn find_search_end(&self, list: &OrderList<'_>) -> Result<Option<OrderCursor>, StoreError> {
            let sql = list.end_sql();
            let query = sqlx::query_as(AssertSqlSafe(sql));
            let query = bind_order_list!(query, list, SEARCHED_MAX - 1, list.indexed_texts());
            let found: Option<(i64, String, i64)> = run!(self.readers, query.fetch_optional)?;
            found.map(rows::order_cursor).transpose()
        }

        /// The next rows of a list, whatever their text, and their last place unless the list ends with them.
        async fn read_list(&self, list: &OrderList<'_>, grams: Option<&GramQuery>, count: usize) -> Result<(Vec<SqlRow>, Option<OrderCursor>), StoreError> {
            let Some(grams) = grams else {
                let sql = list.sql();
                let query = bind_order_list!(sqlx::query(AssertSqlSafe(sql)), list, count, list.texts());
                let found = run!(self.readers, query.fetch_all)?;
                let last = found.get(count - 1).map(listed_order).transpose()?;
                return Ok((found, last.as_ref().map(OrderCursor::from)));
            };
            let (places, sql) = (self.find_order_candidates(grams, list, count).await?, list.candidates_sql(&with_rows("{rows}")));
            let keys = encode_rows(places.iter().map(|place| (place.performance.as_str(), place.order.0)));
            let query = bind_order_list!(sqlx::query(AssertSqlSafe(sql)), list, count, list.texts()).bind(keys);
            Ok((run!(self.readers, query.fetch_all)?, places.get(page_limit(count) as usize - 1).cloned()))
        }
    }

    #[async_trait]
    impl OrderStore for SqlStore {
        async fn order(
            &self,
            performance: &PerformanceId,
            order: OrderId,
        ) -> Result<Option<OrderRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/order.sql"))
                .bind(performance.as_str())
                .bind(saturating(order.0));
            run!(self.readers, query.fetch_optional)?.as_ref().map(read_order).transpose()
        }

        async fn order_summaries(
            &self,
            orders: &BTreeSet<(PerformanceId, OrderId)>,
        ) -> Result<BTreeMap<(PerformanceId, OrderId), OrderSummary>, StoreError> {
            let asked: Value = orders
                .iter()
                .map(|(performance, id)| json!([performance.as_str(), saturating(id.0)]))
                .collect();
            let sql = include_str!(concat!("../../sql/", dialect!(), "/order_summaries.sql"));
            let query = sqlx::query(sql).bind(asked.to_string());
            let found = run!(self.readers, query.fetch_all)?;
            let read = |row| rows::order_summary(rows::OrderSummaryColumns::from_row(row).ok()?).ok();
            Ok(found.iter().filter_map(read).collect())
        }

        async fn list_orders(
            &self,
            filter: &OrderFilter,
            after: Option<&OrderCursor>,
            limit: usize,
        ) -> Result<OrderPage, StoreError> {
            let (limit, mut list) = (limit.min(PAGE_ROWS_MAX), OrderList::new(filter, after));
            let grams = match &list.search {
                Some(search) => self.prepare_order_query(filter, search).await?,
                None => None,
            };
            let mut search_end = if list.is_search() && grams.is_none() { self.find_search_end(&list).await? } else { None };
            if let Some(end) = &search_end {
                list.until = end.clone();
            }
            // One order more than asked for tells whether there is a next page.
            let (mut orders, mut count, mut searched) = (Vec::new(), limit + 1, 0);
            while orders.len() <= limit {
                let (found, last) = self.read_list(&list, grams.as_ref(), count).await?;
                for row in &found {
                    let is_found = match &list.search {
                        Some(search) => Self::read_order_texts(row)?.1.is_found_by(search),
                        None => true,
                    };
                    if is_found && orders.len() <= limit {
                        orders.push(listed_order(row)?);
                    }
                }
                let Some(last) = last else { break };
                searched += count;
                if searched >= SEARCHED_MAX {
                    search_end = Some(last);
                    break;
                }
                (list.after, count) = (last, searched.min(SEARCHED_PER_READ));
            }
            let is_full = orders.len() > limit;
            orders.truncate(limit);
            let next = if is_full { orders.last().map(OrderCursor::from) } else { search_end };
            Ok(OrderPage { orders, next })
        }

        async fn changed_orders(
            &self,
            since: UnixMillis,
            after: Option<&OrderCursor>,
            limit: usize,
        ) -> Result<Vec<Result<OrderRow, DamagedOrder>>, StoreError> {
            let changed_since = include_str!(concat!("../../sql/", dialect!(), "/changed_since.sql"));
            let sql = format!(include_str!("../../sql/shared/changed_orders.sql"), changed_since = changed_since);
            let query = sqlx::query(AssertSqlSafe(sql))
                .bind(after.map_or(0, |after| saturating(after.created_at.0)))
                .bind(after.map_or("", |after| after.performance.as_str()))
                .bind(after.map_or(0, |after| saturating(after.order.0)))
                .bind(saturating(since.0))
                .bind(saturating(since.0.saturating_sub(LATE_CHANGE_MS)))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.iter().map(listed_order).collect()
        }
    }
);
