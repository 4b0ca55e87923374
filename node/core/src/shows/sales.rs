//! Stores the summaries of the sales that this node owns: a row for each performance, two seconds after it has changed.
//!
//! It looks at performances in memory. One that goes to rest stays there for a second, so the last change is seen as
//! well. If the node is killed before, the next owner loads the performance, whose journal goes on after its rest.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence as store;
use earlybird_persistence::{LISTED_SALES_MAX, ListedSaleRow, PerformanceId, StoreError};

use super::Shows;
use crate::catalog::{ListedSale, SaleFacts};
use crate::runtime::clock::interval;
use crate::runtime::time::to_store;
use crate::sale::shard::Shard;

/// How often the performances are looked at: more than once while one that rests is still in memory.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// After so many looks the summaries are stored.
const LOOKS_PER_REPORT: u32 = 4;

impl Shows {
    /// Stores summaries for as long as the node runs. What cannot be written waits for the next time.
    pub(crate) async fn report_sales(self: Arc<Self>) {
        let (mut rounds, mut waiting) = (interval(LOOK_EVERY), BTreeMap::<PerformanceId, ListedSale>::new());
        loop {
            for _ in 0..LOOKS_PER_REPORT {
                rounds.tick().await;
                for shard in self.directory.active_shards() {
                    let (id, sequence) =
                        (&shard.performance().id, shard.read_state(|state| state.sequence()));
                    if waiting.get(id).is_none_or(|sale| sale.sequence != sequence)
                        && let Some(sale) = self.summarize_if_unreported(&shard)
                    {
                        waiting.insert(id.clone(), sale);
                    }
                }
            }
            let sales = waiting.iter().take(LISTED_SALES_MAX).map(|(id, sale)| (id.clone(), *sale));
            let sales: Vec<_> = sales.collect();
            match self.publish_sales(&sales).await {
                Ok(()) => waiting = waiting.into_iter().skip(sales.len()).collect(),
                Err(error) => tracing::debug!(%error, "cannot store the summaries of sales"),
            }
        }
    }

    /// Stores the summaries of at most [`LISTED_SALES_MAX`] performances at once. This node's lists then have them.
    ///
    /// # Errors
    /// The store does not answer. The summaries then follow as usual.
    pub async fn report_now(&self, shards: &[Arc<Shard>]) -> Result<(), StoreError> {
        let summarize =
            |shard: &Arc<Shard>| Some((shard.performance().id.clone(), self.summarize_if_unreported(shard)?));
        // The store takes each performance once.
        let sales: BTreeMap<_, _> = shards.iter().filter_map(summarize).collect();
        self.publish_sales(&Vec::from_iter(sales)).await
    }

    /// The summary of a performance in memory, unless the index has that of the same or a later entry.
    pub(super) fn summarize_if_unreported(&self, shard: &Shard) -> Option<ListedSale> {
        let info = shard.performance();
        let reported = self.find_full_sale(&info.id).map(|sale| sale.sequence);
        let facts = shard.read_state(|state| {
            (Some(state.sequence()) > reported).then(|| SaleFacts::of_state(state, &info.spec))
        });
        Some(facts?.summarize(&info.layout))
    }

    /// The stored summary of a performance, if it has figures.
    pub(super) fn find_full_sale(&self, id: &PerformanceId) -> Option<ListedSale> {
        self.look_at_index().find_sale(id).filter(|sale| sale.figures.is_some())
    }

    /// Writes summaries to the store, and reads them into the index.
    pub(super) async fn publish_sales(
        &self,
        sales: &[(PerformanceId, ListedSale)],
    ) -> Result<(), StoreError> {
        if sales.is_empty() {
            return Ok(());
        }
        let write_row = |(id, sale): &(PerformanceId, ListedSale)| {
            // After a crash, a summary without figures can be ahead of the journal. A lower sequence would not
            // replace it.
            let older = self.look_at_index().find_sale(id).filter(|older| older.figures.is_none());
            let sequence = older.map_or(sale.sequence, |older| older.sequence.max(sale.sequence));
            // What a state says can always be encoded.
            let body = ListedSale { sequence, ..*sale }.encode().ok()?.into();
            Some(ListedSaleRow { performance: id.clone(), sequence: store::Sequence(sequence.0), body })
        };
        let rows: Vec<ListedSaleRow> = sales.iter().filter_map(write_row).collect();
        self.store.put_listed_sales(&rows, to_store(self.clock.now())).await?;
        self.read_changes().await
    }
}
