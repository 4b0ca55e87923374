//! Tells the store what lists show of the sales that this node owns: a row for each performance of a show, some seconds after something has
//! changed.
//!
//! It looks at performances in memory. One that goes to rest stays there for a second, so the last change is seen as well; if the node is
//! killed before, the next owner loads the performance, whose journal goes on behind its last rest.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::Sequence;
use earlybird_persistence as store;
use earlybird_persistence::{LISTED_SALES_MAX, ListedSaleRow, PerformanceId};
use hashbrown::HashMap;

use super::Shows;
use crate::catalog::{CategorySeats, ListedSale};
use crate::runtime::clock::interval;
use crate::runtime::time::to_store;
use crate::sale::directory::Directory;

/// How often the performances are looked at: more than once while one that rests is still in memory.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// After so many looks the store is told.
const LOOKS_PER_REPORT: u32 = 4;

#[derive(Default)]
struct SalesReport {
    /// The last entry of each performance that the store was told of.
    told: HashMap<PerformanceId, Sequence>,
    /// What it is to be told.
    waiting: BTreeMap<PerformanceId, ListedSale>,
}

impl Shows {
    /// Tells the store of sales, for as long as the node runs.
    pub(crate) async fn report_sales(self: Arc<Self>, directory: Arc<Directory>) {
        let (mut rounds, mut report) = (interval(LOOK_EVERY), SalesReport::default());
        loop {
            for _ in 0..LOOKS_PER_REPORT {
                rounds.tick().await;
                report.look_at_sales(&self, &directory);
            }
            report.tell_store(&self).await;
        }
    }
}

impl SalesReport {
    fn look_at_sales(&mut self, shows: &Shows, directory: &Directory) {
        let index = shows.look_at_index();
        // Before shows are known, any performance may belong to one.
        if index.is_read() && !index.has_performances() {
            return;
        }
        for shard in directory.active_shards() {
            let id = &shard.performance().id;
            if index.is_read() && !index.has_performance(id) {
                continue;
            }
            if self.told.get(id) != Some(&shard.read_state(|state| state.sequence())) {
                // The seats are counted outside the lock, so that holds do not wait for it.
                let info = shard.performance();
                let (seats, now) = (CategorySeats::count(&info.layout), shard.now());
                let sale = shard.read_state(|state| ListedSale::of_state(state, &seats, &info.spec, now));
                self.waiting.insert(id.clone(), sale);
            }
        }
    }

    /// What cannot be written waits for the next time.
    async fn tell_store(&mut self, shows: &Shows) {
        {
            let index = shows.look_at_index();
            if !index.is_read() {
                return;
            }
            self.waiting.retain(|id, _| index.has_performance(id));
        }
        let write_row = |(id, sale): (&PerformanceId, &ListedSale)| {
            // What a state says can always be encoded.
            let body = sale.encode().ok()?.into();
            Some(ListedSaleRow { performance: id.clone(), sequence: store::Sequence(sale.sequence.0), body })
        };
        let rows: Vec<ListedSaleRow> =
            self.waiting.iter().take(LISTED_SALES_MAX).filter_map(write_row).collect();
        if rows.is_empty() {
            return;
        }
        match shows.store.put_listed_sales(&rows, to_store(shows.clock.now())).await {
            Ok(()) => {
                for row in rows {
                    self.waiting.remove(&row.performance);
                    self.told.insert(row.performance, Sequence(row.sequence.0));
                }
            }
            Err(error) => tracing::debug!(%error, "cannot write what lists tell of sales"),
        }
    }
}
