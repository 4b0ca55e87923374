//! Finds the summaries of performances without loading an actor.
//!
//! A performance has no stored summary with figures if no node has loaded it since its creation, or since format 12.
//! The first list that needs one replays the state from the store, and stores the summary for all later lists.

use earlybird_persistence::{PerformanceId, StoreError};
use hashbrown::HashMap;

use super::Shows;
use crate::catalog::{ListedSale, SaleFacts};
use crate::sale::directory::recovery::{RecoveryError, recover_beside_sales};

/// Summaries are stored after so many replays, so the retry of a call that ran out of time has less to do.
const REPLAYS_PER_WRITE: usize = 100;

impl Shows {
    /// The summaries of performances, each with its figures. One that does not exist or is damaged has none.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn summarize_sales(
        &self,
        ids: &[PerformanceId],
    ) -> Result<HashMap<PerformanceId, ListedSale>, StoreError> {
        self.wait_for_index().await?;
        let (shards, mut found, mut missing) = (self.directory.active_shards(), HashMap::new(), Vec::new());
        for id in ids {
            // A performance in this node's memory can be ahead of its stored summary.
            let place = shards.binary_search_by(|shard| shard.performance().id.cmp(id));
            let live = place.ok().and_then(|place| self.summarize_if_unreported(&shards[place]));
            match live.or_else(|| self.find_full_sale(id)) {
                Some(sale) => drop(found.insert(id.clone(), sale)),
                None => missing.push(id),
            }
        }
        for batch in missing.chunks(REPLAYS_PER_WRITE) {
            // Lists take turns, so that each state is replayed once, and only one is in memory.
            let mut damaged = self.damaged_sales.lock().await;
            let mut replayed = Vec::new();
            for &id in batch {
                if let Some(sale) = self.find_full_sale(id) {
                    found.insert(id.clone(), sale);
                } else if !damaged.contains(id) {
                    match self.replay_sale(id).await {
                        Ok(sale) => replayed.extend(sale.map(|sale| (id.clone(), sale))),
                        Err(
                            RecoveryError::Corrupt(what) | RecoveryError::Store(StoreError::Corrupt { what }),
                        ) => {
                            tracing::warn!(performance = %id, what, "cannot summarize a damaged performance");
                            damaged.insert(id.clone());
                        }
                        Err(RecoveryError::Store(error)) => return Err(error),
                    }
                }
            }
            if let Err(error) = self.publish_sales(&replayed).await {
                tracing::debug!(%error, "cannot store summaries; the next list makes them again");
            }
            found.extend(replayed);
        }
        Ok(found)
    }

    async fn replay_sale(&self, id: &PerformanceId) -> Result<Option<ListedSale>, RecoveryError> {
        let Some(info) = self.catalog.performance(id).await? else { return Ok(None) };
        let state = recover_beside_sales(&*self.store, self.clock.machine(), &info).await?.state;
        Ok(Some(SaleFacts::of_state(&state, &info.spec).summarize(&info.layout)))
    }
}
