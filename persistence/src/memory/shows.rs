//! Shows, and the figures of sales that lists of shows have.

use std::collections::BTreeMap;

use async_trait::async_trait;

use crate::admin_changes::ChangeOutcome;
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, ShowId, UnixMillis};
use crate::base::requests::{CreateOutcome, RequestId};
use crate::catalog::{NewPerformance, PerformanceRow};
use crate::shows::{LISTED_SALES_MAX, ListedSaleRow, ListingCursor, ShowChange, ShowRow, ShowStore};

use super::MemoryStore;
use super::pages::take_sorted_page;

/// As in `shared/shows.rs`.
const REQUEST_KNOWN_MS: u64 = 24 * 3_600_000;

#[derive(Clone, Default)]
pub(super) struct ShowTables {
    shows: BTreeMap<ShowId, (ListingCursor, ShowRow)>,
    sales: BTreeMap<PerformanceId, (ListingCursor, ListedSaleRow)>,
    last_change: u64,
    /// The requests of shows among all requests for changes. Only these expire.
    requests: Vec<(UnixMillis, RequestId)>,
}

impl ShowTables {
    /// The number of a change is its time, unless that would not be higher than the last.
    fn begin_change(&mut self, at: UnixMillis) -> u64 {
        self.last_change = at.0.max(self.last_change + 1);
        self.last_change
    }

    /// Returns false if the show is not as the change expects it.
    fn change(&mut self, change: &ShowChange) -> bool {
        let (revision, created_at) = match (self.shows.get(&change.id), change.follows) {
            (None, None) => (1, change.request.at),
            (Some((_, old)), Some(read)) if old.revision == read && !old.body.is_empty() => {
                (read + 1, old.created_at)
            }
            _ => return false,
        };
        let cursor =
            ListingCursor { change: self.begin_change(change.request.at), name: change.id.as_str().into() };
        let row = ShowRow { id: change.id.clone(), revision, body: change.body.clone(), created_at };
        self.shows.insert(change.id.clone(), (cursor, row));
        self.requests.push((change.request.at, change.request.id));
        true
    }
}

fn list_changed<K, T: Clone>(
    table: &BTreeMap<K, (ListingCursor, T)>,
    after: &ListingCursor,
    limit: usize,
) -> Vec<(ListingCursor, T)> {
    let rows =
        table.values().filter(|(cursor, _)| (cursor.change, &cursor.name) > (after.change, &after.name));
    take_sorted_page(rows, |(cursor, _)| (cursor.change, &cursor.name), limit)
}

#[async_trait]
impl ShowStore for MemoryStore {
    async fn change_show(&self, change: &ShowChange) -> Result<ChangeOutcome, StoreError> {
        self.write("change_show", |tables, _| {
            let outcome =
                tables.change_requests.change_once(&change.request, || Ok(tables.shows.change(change)))?;
            if outcome == ChangeOutcome::Made {
                let oldest = UnixMillis(change.request.at.0.saturating_sub(REQUEST_KNOWN_MS));
                for (_, request) in tables.shows.requests.extract_if(.., |(at, _)| *at < oldest) {
                    tables.change_requests.forget(request);
                }
            }
            Ok(outcome)
        })
        .await
    }

    async fn create_date_of_shows(
        &self,
        date: &NewPerformance,
        shows: &[ShowChange],
    ) -> Result<Option<CreateOutcome<PerformanceRow>>, StoreError> {
        self.write("create_date_of_shows", |tables, _| {
            let outcome = tables.catalog.create_performances(std::slice::from_ref(date))?.pop();
            if outcome == Some(CreateOutcome::Created) {
                let mut changed = tables.shows.clone();
                if !shows.iter().all(|change| changed.change(change)) {
                    tables.catalog.performances.remove(&date.id);
                    return Ok(None);
                }
                tables.shows = changed;
            }
            Ok(outcome)
        })
        .await
    }

    async fn show(&self, id: &ShowId) -> Result<Option<ShowRow>, StoreError> {
        self.read("show", |tables, _| {
            Ok(tables.shows.shows.get(id).map(|(_, row)| row.clone()).filter(|row| !row.body.is_empty()))
        })
        .await
    }

    async fn is_show_id_taken(&self, id: &ShowId) -> Result<bool, StoreError> {
        self.read("is_show_id_taken", |tables, _| Ok(tables.shows.shows.contains_key(id))).await
    }

    async fn put_listed_sales(&self, sales: &[ListedSaleRow], at: UnixMillis) -> Result<(), StoreError> {
        if sales.len() > LISTED_SALES_MAX {
            return Err(StoreError::Invalid { what: format!("more than {LISTED_SALES_MAX} sales") });
        }
        self.write("put_listed_sales", |tables, _| {
            let change = tables.shows.begin_change(at);
            for sale in sales {
                if tables
                    .shows
                    .sales
                    .get(&sale.performance)
                    .is_none_or(|(_, old)| sale.sequence >= old.sequence)
                {
                    let cursor = ListingCursor { change, name: sale.performance.as_str().into() };
                    tables.shows.sales.insert(sale.performance.clone(), (cursor, sale.clone()));
                }
            }
            Ok(())
        })
        .await
    }

    async fn last_listing_change(&self) -> Result<u64, StoreError> {
        self.read("last_listing_change", |tables, _| Ok(tables.shows.last_change)).await
    }

    async fn count_venue_changes(&self) -> Result<u64, StoreError> {
        self.read("count_venue_changes", |tables, _| {
            Ok(tables.catalog.venue_changes.values().map(|row| row.revision).sum())
        })
        .await
    }

    async fn changed_shows(
        &self,
        after: &ListingCursor,
        limit: usize,
    ) -> Result<Vec<(ListingCursor, ShowRow)>, StoreError> {
        self.read("changed_shows", |tables, _| Ok(list_changed(&tables.shows.shows, after, limit))).await
    }

    async fn changed_sales(
        &self,
        after: &ListingCursor,
        limit: usize,
    ) -> Result<Vec<(ListingCursor, ListedSaleRow)>, StoreError> {
        self.read("changed_sales", |tables, _| Ok(list_changed(&tables.shows.sales, after, limit))).await
    }

    async fn count_seats_of_orders(&self, performance: &PerformanceId) -> Result<u64, StoreError> {
        self.read("count_seats_of_orders", |tables, _| {
            Ok(tables.order_seats.keys().filter(|(of, _)| of == performance).count() as u64)
        })
        .await
    }
}
