//! Reads the orders that a report or a sheet adds up.

use std::ops::Range;

use earlybird_engine::OrderId;
use earlybird_persistence::{
    DamagedOrder, LATE_CHANGE_MS, OrderCursor, OrderFilter, OrderRow, OrderStore, PerformanceId, StoreError,
    UnixMillis,
};

pub(super) const PAGE_ORDERS: usize = 1_000;

/// Calls `visit` for each order that was created before the period's end and has changed since its start, the oldest first. Returns those
/// whose rows are damaged.
pub(in crate::payments::reconciliation) async fn visit_orders(
    store: &dyn OrderStore,
    performance: Option<&PerformanceId>,
    period: Range<u64>,
    mut visit: impl FnMut(&OrderRow),
) -> Result<Vec<(PerformanceId, OrderId)>, StoreError> {
    let (since, mut damaged) = (UnixMillis(period.start), Vec::new());
    let mut visit_page = |page: Vec<Result<OrderRow, DamagedOrder>>| {
        for listed in page {
            match listed {
                Ok(order) if order.updated_at >= since => visit(&order),
                Ok(_) => {}
                Err(DamagedOrder { place, .. }) => damaged.push((place.performance, OrderId(place.order.0))),
            }
        }
    };
    let filter = OrderFilter {
        performance: performance.cloned(),
        from: performance.is_none().then(|| UnixMillis(period.start.saturating_sub(LATE_CHANGE_MS))),
        before: Some(UnixMillis(period.end)),
        oldest_first: true,
        ..OrderFilter::default()
    };
    let (mut after, mut has_older) = (None, filter.from > Some(UnixMillis(0)));
    while has_older {
        let page = store.changed_orders(since, after.as_ref(), PAGE_ORDERS).await?;
        after = page.get(PAGE_ORDERS - 1).map(OrderCursor::from);
        has_older = after.is_some();
        visit_page(page);
    }
    loop {
        let page = store.list_orders(&filter, after.as_ref(), PAGE_ORDERS).await?;
        visit_page(page.orders);
        after = page.next;
        if after.is_none() {
            damaged.sort();
            return Ok(damaged);
        }
    }
}
