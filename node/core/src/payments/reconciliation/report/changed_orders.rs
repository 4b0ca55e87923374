//! Reads the orders that a report or a sheet adds up.

use earlybird_engine::OrderId;
use earlybird_persistence::{
    DamagedOrder, OrderCursor, OrderRow, OrderStore, PerformanceId, StoreError, UnixMillis,
};

const PAGE_ORDERS: usize = 1_000;

/// Calls `visit` for each order that has changed at `since_ms` or later, by performance and number. Returns those whose rows are damaged.
pub(super) async fn visit_orders(
    store: &dyn OrderStore,
    performance: Option<&PerformanceId>,
    since_ms: u64,
    mut visit: impl FnMut(&OrderRow),
) -> Result<Vec<(PerformanceId, OrderId)>, StoreError> {
    let (mut damaged, mut after) = (Vec::new(), None);
    loop {
        let page =
            store.changed_orders(performance, UnixMillis(since_ms), after.as_ref(), PAGE_ORDERS).await?;
        after = page.last().map(OrderCursor::from).map(|last| (last.performance, last.order));
        for listed in &page {
            match listed {
                Ok(order) => visit(order),
                Err(DamagedOrder { place, .. }) => {
                    damaged.push((place.performance.clone(), OrderId(place.order.0)))
                }
            }
        }
        if page.len() < PAGE_ORDERS {
            return Ok(damaged);
        }
    }
}
