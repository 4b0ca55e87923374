//! Lists the performances that are not over, without reading the past ones again.

use std::collections::BTreeSet;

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
    after: Option<PerformanceId>,
    limit: usize,
) -> Result<Vec<(ListedPerformance, PerformanceChanges)>, StoreError> {
    list_current_among(store, None, from, after, limit).await
}

/// The same for the `wanted` performances alone, if there is such a set.
///
/// # Errors
/// As [`list_current_performances`].
pub async fn list_current_among(
    store: &dyn CatalogStore,
    wanted: Option<&BTreeSet<PerformanceId>>,
    from: Timestamp,
    mut after: Option<PerformanceId>,
    limit: usize,
) -> Result<Vec<(ListedPerformance, PerformanceChanges)>, StoreError> {
    let count = wanted.map_or(limit, BTreeSet::len).min(limit).max(ROWS_MIN);
    let mut current = Vec::new();
    loop {
        if let Some(wanted) = wanted {
            let Some(next) = wanted.iter().find(|id| Some(*id) > after.as_ref()) else { return Ok(current) };
            after = after.max(Some(sort_just_before(next)));
        }
        let (page, mut ends) =
            (store.list_current_performances(to_store(from), after.as_ref(), count).await?, Vec::new());
        after = page.get(count - 1).map(|last| last.row.id.clone());
        for CurrentPerformance { row, changes, end } in page {
            if wanted.is_some_and(|wanted| !wanted.contains(&row.id)) {
                continue;
            }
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

/// A key that sorts before an id, and behind all lower ids. Ids are ASCII, and each of their characters is below `~`.
fn sort_just_before(id: &PerformanceId) -> PerformanceId {
    let mut key = id.to_string();
    let lower = key.pop().map(|last| char::from((last as u8).saturating_sub(1)));
    key.extend(lower.into_iter().chain(['~']));
    key.as_str().into()
}

fn find_end(listed: &ListedPerformance, changes: &PerformanceChanges) -> Timestamp {
    let (start, settings) = changes
        .terms
        .as_ref()
        .map_or((listed.spec.start_time, &listed.spec.settings), |terms| (terms.start_time, &terms.settings));
    settings.phases.iter().map(|phase| phase.closes_at).chain(start).max().unwrap_or_default()
}
