//! Orders.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use serde_json::{Value, json};
use sqlx::{FromRow as _, Row as _};

use crate::base::columns::{PAGE_ROWS_MAX, page_limit, saturating, store_error};
use crate::base::error::StoreError;
use crate::base::ids::{HoldId, OrderId, PerformanceId, UnixMillis};
use crate::orders::list::{OrderList, SEARCHED_MAX, TEXT_COLUMNS};
use crate::orders::{
    DamagedOrder, OrderCursor, OrderFilter, OrderPage, OrderRow, OrderStore, OrderSummary, rows,
};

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
        let columns = rows::OrderColumns::from_row(row).map_err(store_error)?;
        rows::order(columns, row.try_get("reference").map_err(store_error)?)
    }

    /// An order of a list. Only its key must be readable.
    fn listed_order(row: &SqlRow) -> Result<Result<OrderRow, DamagedOrder>, StoreError> {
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
            on!(self.readers, |connection| async {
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
                let (sql, rows_per_read, mut orders) =
                    (list.sql(), list.rows_per_read(limit + 1), Vec::new());
                while orders.len() <= limit {
                    let query = bind_order_list!(sqlx::query(&sql), list, rows_per_read, list.texts());
                    let found = query.fetch_all(&mut *connection).await.map_err(store_error)?;
                    for row in &found {
                        let texts =
                            TEXT_COLUMNS.iter().filter_map(|column| row.try_get::<&str, _>(*column).ok());
                        let is_linked = row.try_get::<i64, _>("is_linked").map_err(store_error)? == 1;
                        if orders.len() <= limit && (is_linked || list.matches_text(texts)) {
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
            })
        }

        async fn changed_orders(
            &self,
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
            run!(self.readers, query.fetch_all)?.iter().map(listed_order).collect()
        }
    }
);
