//! Statements that read orders, for both databases.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use sqlx::{FromRow as _, Row as _};

use super::rows;
use crate::base::columns::{PAGE_ROWS_MAX, page_limit, saturating, store_error};
use crate::base::error::StoreError;
use crate::base::ids::{HoldId, OrderId, PerformanceId, UnixMillis};
use crate::orders::list::{OrderList, SEARCHED_MAX, TEXT_COLUMNS};
use crate::orders::{DamagedOrder, OrderCursor, OrderFilter, OrderPage, OrderRow, OrderSummary};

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

macro_rules! order_queries {
    ($connection:ty, $row:ty, $dialect:literal) => {
        pub(crate) async fn order(
            connection: &mut $connection,
            performance: &PerformanceId,
            order: OrderId,
        ) -> Result<Option<OrderRow>, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/order.sql"))
                .bind(performance.as_str())
                .bind(saturating(order.0));
            query.fetch_optional(connection).await.map_err(store_error)?.as_ref().map(read_order).transpose()
        }

        fn read_order(row: &$row) -> Result<OrderRow, StoreError> {
            let columns = rows::OrderColumns::from_row(row).map_err(store_error)?;
            rows::order(columns, row.try_get("reference").map_err(store_error)?)
        }

        pub(crate) async fn order_summaries(
            connection: &mut $connection,
            orders: &BTreeSet<(PerformanceId, OrderId)>,
        ) -> Result<BTreeMap<(PerformanceId, OrderId), OrderSummary>, StoreError> {
            let asked: Value = orders
                .iter()
                .map(|(performance, id)| json!([performance.as_str(), saturating(id.0)]))
                .collect();
            let sql = include_str!(concat!("../../sql/", $dialect, "/order_summaries.sql"));
            let query = sqlx::query(sql).bind(asked.to_string());
            let found = query.fetch_all(connection).await.map_err(store_error)?;
            let read = |row| rows::order_summary(rows::OrderSummaryColumns::from_row(row).ok()?).ok();
            Ok(found.iter().filter_map(read).collect())
        }

        /// An order of a list. Only its key must be readable.
        fn listed_order(row: &$row) -> Result<Result<OrderRow, DamagedOrder>, StoreError> {
            let what = match read_order(row) {
                Ok(order) => return Ok(Ok(order)),
                Err(StoreError::Corrupt { what }) => what.into(),
                Err(error) => return Err(error),
            };
            let text = |name: &str| row.try_get::<String, _>(name).map_err(store_error);
            let number =
                |name: &str| row.try_get::<i64, _>(name).map(|number| u64::try_from(number).unwrap_or(0));
            let place = OrderCursor {
                created_at: UnixMillis(number("created_at_ms").map_err(store_error)?),
                performance: text("performance_id")?.into(),
                order: OrderId(number("order_id").map_err(store_error)?),
            };
            let hold = HoldId(number("hold_id").map_err(store_error)?);
            let payment_key = row.try_get::<Option<String>, _>("payment_key").ok().flatten().map(Into::into);
            Ok(Err(DamagedOrder { place, hold, payment_key, what }))
        }

        pub(crate) async fn changed_orders(
            connection: &mut $connection,
            of: Option<&PerformanceId>,
            since: UnixMillis,
            after: Option<&(PerformanceId, OrderId)>,
            limit: usize,
        ) -> Result<Vec<Result<OrderRow, DamagedOrder>>, StoreError> {
            let (performance, order) = after
                .map_or((of.map_or("", PerformanceId::as_str), 0), |(performance, order)| {
                    (performance.as_str(), order.0)
                });
            let query = sqlx::query(include_str!("../../sql/shared/changed_orders.sql"))
                .bind(performance)
                .bind(saturating(order))
                .bind(saturating(since.0))
                .bind(page_limit(limit))
                // No id sorts behind the last character that there is.
                .bind(of.map_or("\u{10ffff}", PerformanceId::as_str));
            query.fetch_all(connection).await.map_err(store_error)?.iter().map(listed_order).collect()
        }

        pub(crate) async fn list_orders(
            connection: &mut $connection,
            filter: &OrderFilter,
            after: Option<&OrderCursor>,
            limit: usize,
        ) -> Result<OrderPage, StoreError> {
            let (limit, mut list) = (limit.min(PAGE_ROWS_MAX), OrderList::new(filter, after));
            // 1. A search ends after a number of orders, if there are as many.
            let mut search_end = None;
            if list.is_search() {
                let sql = list.end_sql();
                let query =
                    bind_order_list!(sqlx::query_as(&sql), list, SEARCHED_MAX - 1, list.indexed_texts());
                let found: Option<(i64, String, i64)> =
                    query.fetch_optional(&mut *connection).await.map_err(store_error)?;
                search_end = found.map(rows::order_cursor).transpose()?;
            }
            if let Some(end) = &search_end {
                list.until = end.clone();
            }
            // 2. One order more than asked for tells whether there is a next page.
            let (sql, rows_per_read, mut orders) = (list.sql(), list.rows_per_read(limit + 1), Vec::new());
            while orders.len() <= limit {
                let query = bind_order_list!(sqlx::query(&sql), list, rows_per_read, list.texts());
                let found = query.fetch_all(&mut *connection).await.map_err(store_error)?;
                for row in &found {
                    let texts = TEXT_COLUMNS.iter().filter_map(|column| row.try_get::<&str, _>(*column).ok());
                    if orders.len() <= limit && list.matches_text(texts) {
                        orders.push(listed_order(row)?);
                    }
                }
                let Some(last) = found.get(rows_per_read - 1) else { break };
                list.after = OrderCursor::from(&listed_order(last)?);
            }
            let is_full = orders.len() > limit;
            orders.truncate(limit);
            let next = if is_full { orders.last().map(OrderCursor::from) } else { search_end };
            Ok(OrderPage { orders, next })
        }
    };
}

pub(crate) mod postgres {
    use super::*;

    order_queries!(sqlx::PgConnection, sqlx::postgres::PgRow, "postgres");
}

pub(crate) mod sqlite {
    use super::*;

    order_queries!(sqlx::SqliteConnection, sqlx::sqlite::SqliteRow, "sqlite");
}
