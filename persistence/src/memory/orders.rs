//! Reads the orders that appends have written.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;

use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::StoreError;
use crate::base::ids::{OrderId, PerformanceId, UnixMillis};
use crate::orders::list::{OrderList, SEARCHED_MAX};
use crate::orders::rows::order_summary;
use crate::orders::{
    DamagedOrder, LATE_CHANGE_MS, OrderCursor, OrderFilter, OrderPage, OrderRow, OrderStore, OrderSummary,
};

use super::pages::take_sorted_page;
use super::{MemoryStore, Tables};

impl Tables {
    fn list_orders(&self, filter: &OrderFilter, after: Option<&OrderCursor>, limit: usize) -> OrderPage {
        let list = OrderList::new(filter, after);
        let [after, until] =
            [&list.after, &list.until].map(|end| (end.created_at, &end.performance, end.order));
        let is_between = |row: &OrderRow| match filter.oldest_first {
            true => after < list_key(row) && list_key(row) <= until,
            false => until <= list_key(row) && list_key(row) < after,
        };
        let mut rows: Vec<_> =
            self.orders.values().filter(|row| is_between(row) && matches_indexes(filter, row)).collect();
        rows.sort_unstable_by_key(|row| list_key(row));
        if !filter.oldest_first {
            rows.reverse();
        }
        let mut search_end = None;
        if list.is_search() {
            search_end = rows.get(SEARCHED_MAX - 1).copied();
            rows.truncate(SEARCHED_MAX);
            rows.retain(|row| matches_search(filter, row) && self.has_text(&list, filter, row));
        }
        let is_full = rows.len() > limit;
        rows.truncate(limit);
        let next = if is_full { rows.last().copied() } else { search_end };
        OrderPage { orders: rows.into_iter().cloned().map(Ok).collect(), next: next.map(OrderCursor::from) }
    }

    fn has_text(&self, list: &OrderList<'_>, filter: &OrderFilter, row: &OrderRow) -> bool {
        list.search.as_ref().is_none_or(|search| {
            self.contacts.read_order_texts(filter.is_for_organiser, row).is_found_by(search)
        })
    }
}

fn list_key(row: &OrderRow) -> (UnixMillis, &PerformanceId, OrderId) {
    (row.created_at, &row.performance, row.order)
}

fn matches_indexes(filter: &OrderFilter, row: &OrderRow) -> bool {
    filter.performance.as_ref().is_none_or(|performance| *performance == row.performance)
        && filter.order.is_none_or(|order| order == row.order)
        && filter.buyer.as_ref().is_none_or(|buyer| *buyer == row.buyer)
        && (filter.reference.is_none() || filter.reference == row.reference)
}

fn matches_search(filter: &OrderFilter, row: &OrderRow) -> bool {
    let allows = |wanted: &[&str], value: &str| wanted.is_empty() || wanted.contains(&value);
    row.performance.as_str().starts_with(filter.performance_prefix.as_deref().unwrap_or_default())
        && allows(&filter.states, &row.state)
        && allows(&filter.channels, row.details.channel.as_deref().unwrap_or("ONLINE"))
}

/// Goes through the columns, so that the code of the real stores makes the summary.
fn summarize(row: &OrderRow) -> Result<((PerformanceId, OrderId), OrderSummary), StoreError> {
    let seats: serde_json::Value = row.seats.iter().map(|seat| seat.0).collect();
    order_summary((
        row.performance.to_string(),
        row.order.0.cast_signed(),
        row.buyer.to_string(),
        row.amount_minor,
        row.currency.to_string(),
        seats.to_string(),
        row.details.to_json(),
    ))
}

#[async_trait]
impl OrderStore for MemoryStore {
    async fn order(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<OrderRow>, StoreError> {
        self.read("order", |tables, _| Ok(tables.orders.get(&(performance.clone(), order)).cloned())).await
    }

    async fn order_summaries(
        &self,
        orders: &BTreeSet<(PerformanceId, OrderId)>,
    ) -> Result<BTreeMap<(PerformanceId, OrderId), OrderSummary>, StoreError> {
        self.read("order_summaries", |tables, _| {
            orders.iter().filter_map(|key| tables.orders.get(key)).map(summarize).collect()
        })
        .await
    }

    async fn list_orders(
        &self,
        filter: &OrderFilter,
        after: Option<&OrderCursor>,
        limit: usize,
    ) -> Result<OrderPage, StoreError> {
        self.read("list_orders", |tables, _| Ok(tables.list_orders(filter, after, limit.min(PAGE_ROWS_MAX))))
            .await
    }

    async fn changed_orders(
        &self,
        since: UnixMillis,
        after: Option<&OrderCursor>,
        limit: usize,
    ) -> Result<Vec<Result<OrderRow, DamagedOrder>>, StoreError> {
        self.read("changed_orders", |tables, _| {
            let after = after.map(|after| (after.created_at, &after.performance, after.order));
            let is_late = |row: &&OrderRow| {
                row.updated_at >= since && row.created_at.0 < since.0.saturating_sub(LATE_CHANGE_MS)
            };
            let rows = tables.orders.values().filter(is_late).filter(|row| Some(list_key(row)) > after);
            Ok(take_sorted_page(rows, list_key, limit).into_iter().map(Ok).collect())
        })
        .await
    }
}
