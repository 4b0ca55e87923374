//! Reads many performances by their ids, in few calls of the store and without loading their sales.

use std::collections::BTreeMap;

use earlybird_engine::{Settings, Timestamp};
use earlybird_persistence::{CatalogStore, PerformanceFacts, PerformanceId, StoreError};

use super::cache::{ListedPerformance, corrupt_body, decode_listed};
use super::changes::PerformanceChanges;

const IDS_PER_READ: usize = 500;

#[derive(Debug)]
pub struct FoundPerformance {
    pub listed: ListedPerformance,
    pub changes: PerformanceChanges,
    pub is_cancelled: bool,
    /// The seats of orders that are paid, or being paid.
    pub ordered_seats: u64,
}

impl FoundPerformance {
    /// The settings and the start that it has now.
    #[must_use]
    pub fn read_terms(&self) -> (&Settings, Option<Timestamp>) {
        match &self.changes.terms {
            Some(terms) => (&terms.settings, terms.start_time),
            None => (&self.listed.spec.settings, self.listed.spec.start_time),
        }
    }
}

/// Those of these performances that exist and are not deleted.
///
/// # Errors
/// The store does not answer, or a performance is corrupt.
pub async fn find_performances(
    store: &dyn CatalogStore,
    ids: &[PerformanceId],
) -> Result<BTreeMap<PerformanceId, FoundPerformance>, StoreError> {
    let mut found = BTreeMap::new();
    for ids in ids.chunks(IDS_PER_READ) {
        for PerformanceFacts { row, changes, is_cancelled, ordered_seats } in
            store.find_performances(ids).await?
        {
            let changes = changes.as_deref().map(PerformanceChanges::decode).transpose();
            let changes = changes
                .map_err(|error| corrupt_body(&format!("performance {}", row.id), &error))?
                .unwrap_or_default();
            if !changes.is_deleted {
                let listed = decode_listed(row)?;
                found.insert(
                    listed.id.clone(),
                    FoundPerformance { listed, changes, is_cancelled, ordered_seats },
                );
            }
        }
    }
    Ok(found)
}
