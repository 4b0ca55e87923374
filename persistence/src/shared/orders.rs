//! Orders.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{OrderId, PerformanceId, UnixMillis};
use crate::orders::queries;
use crate::orders::{DamagedOrder, OrderCursor, OrderFilter, OrderPage, OrderRow, OrderStore, OrderSummary};

for_both_stores!(
    #[async_trait]
    impl OrderStore for SqlStore {
        async fn order(
            &self,
            performance: &PerformanceId,
            order: OrderId,
        ) -> Result<Option<OrderRow>, StoreError> {
            on!(self.readers, |connection| queries::order(connection, performance, order))
        }

        async fn order_summaries(
            &self,
            orders: &BTreeSet<(PerformanceId, OrderId)>,
        ) -> Result<BTreeMap<(PerformanceId, OrderId), OrderSummary>, StoreError> {
            on!(self.readers, |connection| queries::order_summaries(connection, orders))
        }

        async fn list_orders(
            &self,
            filter: &OrderFilter,
            after: Option<&OrderCursor>,
            limit: usize,
        ) -> Result<OrderPage, StoreError> {
            on!(self.readers, |connection| queries::list_orders(connection, filter, after, limit))
        }

        async fn changed_orders(
            &self,
            of: Option<&PerformanceId>,
            since: UnixMillis,
            after: Option<&(PerformanceId, OrderId)>,
            limit: usize,
        ) -> Result<Vec<Result<OrderRow, DamagedOrder>>, StoreError> {
            on!(self.readers, |connection| queries::changed_orders(connection, of, since, after, limit))
        }
    }
);
