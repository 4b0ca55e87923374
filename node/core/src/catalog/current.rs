//! Lists the performances that are not over, without reading the past ones again.

use earlybird_engine::Timestamp;
use earlybird_persistence::{CatalogStore, CurrentPerformance, PerformanceEnd, PerformanceId, StoreError};

use super::cache::{ListedPerformance, corrupt_body, decode_listed};
use super::changes::PerformanceChanges;
use crate::runtime::time::to_store;

/// The least rows of a read, so that a small page passes many performances whose end is not noted yet.
const ROWS_MIN: usize = 100;

/// Up to `limit` performances by id that start, or whose sale closes, at `from` or later.
///
/// # Errors
/// The store does not answer, or a performance is corrupt.
pub async fn list_current_performances(
    store: &dyn CatalogStore,
    from: Timestamp,
    mut after: Option<PerformanceId>,
    limit: usize,
) -> Result<Vec<(ListedPerformance, PerformanceChanges)>, StoreError> {
    let (count, mut current) = (limit.max(ROWS_MIN), Vec::new());
    loop {
        let (page, mut ends) =
            (store.list_current_performances(to_store(from), after.as_ref(), count).await?, Vec::new());
        after = page.get(count - 1).map(|last| last.row.id.clone());
        for CurrentPerformance { row, changes, end } in page {
            let changes = changes.as_deref().map(PerformanceChanges::decode).transpose();
            let changes = changes
                .map_err(|error| corrupt_body(&format!("performance {}", row.id), &error))?
                .unwrap_or_default();
            let listed = decode_listed(row)?;
            let ends_at = find_end(&listed, &changes);
            if to_store(ends_at) != end.at {
                ends.push((listed.id.clone(), PerformanceEnd { at: to_store(ends_at), ..end }));
            }
            if ends_at >= from && !changes.is_deleted && current.len() < limit {
                current.push((listed, changes));
            }
        }
        if !ends.is_empty()
            && let Err(error) = store.note_performance_ends(&ends).await
        {
            tracing::debug!(%error, "cannot note when performances end; the next list does it");
        }
        if after.is_none() || current.len() == limit {
            return Ok(current);
        }
    }
}

fn find_end(listed: &ListedPerformance, changes: &PerformanceChanges) -> Timestamp {
    let (start, settings) = changes
        .terms
        .as_ref()
        .map_or((listed.spec.start_time, &listed.spec.settings), |terms| (terms.start_time, &terms.settings));
    settings.phases.iter().map(|phase| phase.closes_at).chain(start).max().unwrap_or_default()
}
