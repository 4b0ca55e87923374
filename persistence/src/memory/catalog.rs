//! Venues and performances.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;

use crate::admin_changes::VenueChangesRow;
use crate::base::columns::PAGE_ROWS_MAX;
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, UnixMillis, VenueId};
use crate::base::requests::{CreateOutcome, Fingerprint, RequestId};
use crate::catalog::{
    CancellationRow, CatalogStore, CurrentPerformance, NewPerformance, NewVenue, PerformanceChangesRow,
    PerformanceEnd, PerformanceFacts, PerformanceRow, VenueRow, check_batch_size,
};

use super::MemoryStore;
use super::pages::{rows_after, rows_between, take_page};

#[derive(Clone, Default)]
pub(super) struct CatalogTables {
    venues: BTreeMap<VenueId, VenueRow>,
    venue_summaries: BTreeMap<VenueId, Vec<u8>>,
    pub(super) venue_changes: BTreeMap<VenueId, VenueChangesRow>,
    pub(super) performances: BTreeMap<PerformanceId, PerformanceRow>,
    cancellations: BTreeMap<PerformanceId, CancellationRow>,
}

impl CatalogTables {
    /// The foreign key of the tables that name a venue.
    pub(super) fn require_venue(&self, id: &VenueId) -> Result<(), StoreError> {
        if !self.venues.contains_key(id) {
            return Err(StoreError::Invalid { what: "the venue does not exist".into() });
        }
        Ok(())
    }

    pub(super) fn create_performances(
        &mut self,
        performances: &[NewPerformance],
    ) -> Result<Vec<CreateOutcome<PerformanceRow>>, StoreError> {
        let mut created = BTreeMap::new();
        let mut outcomes = Vec::new();
        for new in performances {
            let find = |table| find_clash(table, &new.id, new, |row| (row.request_id, row.fingerprint));
            if let Some(clash) = find(&self.performances).or_else(|| find(&created)) {
                outcomes.push(clash);
                continue;
            }
            self.require_venue(&new.venue)?;
            if self.venue_changes.get(&new.venue).is_some_and(|venue| venue.is_deleted) {
                return Err(StoreError::Invalid { what: "the venue was deleted".into() });
            }
            created.insert(new.id.clone(), new.clone());
            outcomes.push(CreateOutcome::Created);
        }
        self.performances.extend(created);
        Ok(outcomes)
    }
}

/// The outcome of a creation whose request id or name is taken. `None` if both are free.
fn find_clash<K: Ord, Row: Clone>(
    table: &BTreeMap<K, Row>,
    id: &K,
    new: &Row,
    request_of: fn(&Row) -> (RequestId, Fingerprint),
) -> Option<CreateOutcome<Row>> {
    let request = request_of(new);
    match table.values().find(|row| request_of(row).0 == request.0) {
        Some(row) if request_of(row) == request => Some(CreateOutcome::Replayed(row.clone())),
        Some(_) => Some(CreateOutcome::RequestIdReused),
        None => table.contains_key(id).then_some(CreateOutcome::AlreadyExists),
    }
}

#[async_trait]
impl CatalogStore for MemoryStore {
    async fn create_venue(&self, new: &NewVenue) -> Result<CreateOutcome<VenueRow>, StoreError> {
        self.write("create_venue", |tables, _| {
            let venues = &mut tables.catalog.venues;
            if let Some(clash) = find_clash(venues, &new.id, new, |row| (row.request_id, row.fingerprint)) {
                return Ok(clash);
            }
            venues.insert(new.id.clone(), new.clone());
            Ok(CreateOutcome::Created)
        })
        .await
    }

    async fn venue(&self, id: &VenueId) -> Result<Option<VenueRow>, StoreError> {
        self.read("venue", |tables, _| Ok(tables.catalog.venues.get(id).cloned())).await
    }

    async fn put_venue_summary(&self, id: &VenueId, body: &[u8]) -> Result<(), StoreError> {
        self.write("put_venue_summary", |tables, _| {
            tables.catalog.require_venue(id)?;
            tables.catalog.venue_summaries.insert(id.clone(), body.to_vec());
            Ok(())
        })
        .await
    }

    async fn venue_summary(&self, id: &VenueId) -> Result<Option<Vec<u8>>, StoreError> {
        self.read("venue_summary", |tables, _| Ok(tables.catalog.venue_summaries.get(id).cloned())).await
    }

    async fn list_venues(&self, after: Option<&VenueId>, limit: usize) -> Result<Vec<VenueId>, StoreError> {
        self.read("list_venues", |tables, _| {
            Ok(take_page(rows_after(&tables.catalog.venues, after).map(|venue| venue.id.clone()), limit))
        })
        .await
    }

    async fn create_performances(
        &self,
        performances: &[NewPerformance],
    ) -> Result<Vec<CreateOutcome<PerformanceRow>>, StoreError> {
        check_batch_size(performances)?;
        self.write("create_performances", |tables, _| tables.catalog.create_performances(performances)).await
    }

    async fn performance(&self, id: &PerformanceId) -> Result<Option<PerformanceRow>, StoreError> {
        self.read("performance", |tables, _| Ok(tables.catalog.performances.get(id).cloned())).await
    }

    async fn find_performances(&self, ids: &[PerformanceId]) -> Result<Vec<PerformanceFacts>, StoreError> {
        self.read("find_performances", |tables, _| {
            let rows =
                BTreeSet::from_iter(ids).into_iter().filter_map(|id| tables.catalog.performances.get(id));
            let describe = |row: &PerformanceRow| PerformanceFacts {
                row: row.clone(),
                changes: tables.performance_changes.get(&row.id).cloned(),
                is_cancelled: tables.catalog.cancellations.contains_key(&row.id),
                ordered_seats: tables.order_seats.keys().filter(|(of, _)| *of == row.id).count() as u64,
            };
            Ok(rows.map(describe).collect())
        })
        .await
    }

    async fn list_performances(
        &self,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceRow>, StoreError> {
        self.read("list_performances", |tables, _| {
            Ok(take_page(rows_after(&tables.catalog.performances, after).cloned(), limit))
        })
        .await
    }

    async fn list_current_performances(
        &self,
        _: UnixMillis,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<CurrentPerformance>, StoreError> {
        self.read("list_current_performances", |tables, _| {
            let rows = rows_after(&tables.catalog.performances, after).map(|row| CurrentPerformance {
                row: row.clone(),
                changes: tables.performance_changes.get(&row.id).cloned(),
                end: PerformanceEnd { at: UnixMillis(u64::MAX), revision: 0 },
            });
            Ok(take_page(rows, limit))
        })
        .await
    }

    async fn note_performance_ends(&self, _: &[(PerformanceId, PerformanceEnd)]) -> Result<(), StoreError> {
        Ok(())
    }

    async fn note_cancellation(&self, row: &CancellationRow) -> Result<(), StoreError> {
        self.write("note_cancellation", |tables, _| {
            tables.catalog.cancellations.entry(row.performance.clone()).or_insert_with(|| row.clone());
            Ok(())
        })
        .await
    }

    async fn cancellations(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<CancellationRow>, StoreError> {
        self.read("cancellations", |tables, _| {
            let rows = rows_between(&tables.catalog.cancellations, first, last);
            Ok(take_page(rows.map(|(_, row)| row.clone()), PAGE_ROWS_MAX))
        })
        .await
    }

    async fn performance_changes(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<PerformanceChangesRow>, StoreError> {
        self.read("performance_changes", |tables, _| {
            let rows = rows_between(&tables.performance_changes, first, last)
                .map(|(id, body)| PerformanceChangesRow { performance: id.clone(), body: body.clone() });
            Ok(take_page(rows, PAGE_ROWS_MAX))
        })
        .await
    }
}
