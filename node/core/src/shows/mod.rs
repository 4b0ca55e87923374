//! Shows, which have performances at several dates, and the search for them.
//!
//! ```text
//!  CreateShow, UpdateShow ──► store ◄── sales.rs: seats, times and prices of what this node sells
//!                               │
//!                               └─what has changed, every second─► index.rs ──► search.rs, list.rs
//! ```
//!
//! Each node has all shows in memory and searches them there: both stores find the same, and nobody who searches takes time from the
//! store's connections. Korean would be hard for the stores: PostgreSQL has no words of it, and the trigrams of both need three letters, where
//! many a title has two.
//!
//! A search takes milliseconds, so it runs beside the threads that serve sessions, and leaves half of the cores to them.

mod index;
mod list;
mod sales;
mod search;
mod stored_prices;
mod summaries;
mod text;

use std::mem::take;
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{
    ListedSaleRow, ListingCursor, ListingStore, PAGE_ROWS_MAX, PerformanceId, ShowId, ShowRow, StoreError,
    VenueId,
};
use hashbrown::HashSet;
use parking_lot::{RwLock, RwLockReadGuard};
use tokio::sync::Semaphore;

pub use index::ListedShow;
use index::{ShowIndex, VenueNames};
pub use list::{ShowFilter, ShowPage};
pub use search::{DATES_FOUND_MAX, FoundShow, PriceRange, ShowOrder, ShowPlace, ShowQuery};

use crate::catalog::{BodyError, Catalog};
use crate::runtime::clock::{Clock, interval};
use crate::sale::directory::Directory;

/// How often a node asks what has changed.
const FOLLOW_EVERY: Duration = Duration::from_secs(1);
/// Rows that are read at a time: on SQLite, appends wait meanwhile.
const PAGE_ROWS: usize = 1_000;

/// How far the store was read.
#[derive(Clone, Copy, PartialEq, Eq)]
struct ChangeNumbers {
    /// The last change of a show or a listed sale.
    listings: u64,
    /// The count of all changes of venues.
    venues: u64,
}

pub struct Shows {
    store: Arc<dyn ListingStore>,
    clock: Arc<Clock>,
    catalog: Arc<Catalog>,
    directory: Arc<Directory>,
    index: Arc<RwLock<ShowIndex>>,
    /// Taken by searches.
    searches: Arc<Semaphore>,
    /// The last change that the index has; none before it was read for the first time. Locked while changes are read.
    last_change: tokio::sync::Mutex<Option<ChangeNumbers>>,
    /// Performances whose states cannot be replayed for a summary. Locked during replays.
    damaged_sales: tokio::sync::Mutex<HashSet<PerformanceId>>,
}

impl Shows {
    /// Nothing is known before [`Shows::read_changes`].
    #[must_use]
    pub fn new(
        store: Arc<dyn ListingStore>,
        clock: Arc<Clock>,
        catalog: Arc<Catalog>,
        directory: Arc<Directory>,
    ) -> Arc<Self> {
        let (index, last_change) = (Arc::default(), tokio::sync::Mutex::default());
        let searches = Arc::new(Semaphore::new(clock.machine().count_cores().div_ceil(2)));
        let damaged_sales = tokio::sync::Mutex::default();
        Arc::new(Self { store, clock, catalog, directory, index, searches, last_change, damaged_sales })
    }

    /// Up to `limit` shows, those behind the given place. The first search of a node waits until it has read all shows.
    ///
    /// # Errors
    /// The store does not answer the first time.
    pub async fn search(
        &self,
        query: &ShowQuery,
        after: Option<&ShowPlace>,
        limit: usize,
    ) -> Result<Vec<FoundShow>, StoreError> {
        let (query, after) = (query.clone(), after.cloned());
        self.scan_index(move |index| index.search(&query, after.as_ref(), limit)).await
    }

    /// Up to `limit` shows by id, those behind `after`, each with all its dates.
    ///
    /// # Errors
    /// The store does not answer the first time.
    pub async fn list(
        &self,
        filter: ShowFilter,
        after: Option<ShowId>,
        limit: usize,
    ) -> Result<ShowPage, StoreError> {
        self.scan_index(move |index| index.list(&filter, after.as_ref(), limit)).await
    }

    /// Looks at all shows, off the async threads.
    async fn scan_index<T: Send + 'static>(
        &self,
        scan: impl FnOnce(&ShowIndex) -> T + Send + 'static,
    ) -> Result<T, StoreError> {
        self.wait_for_index().await?;
        let (permit, index) = (Arc::clone(&self.searches).acquire_owned().await, Arc::clone(&self.index));
        let scan = async move {
            // Until the scan is over, also if nobody waits for it any more.
            let _permit = permit;
            scan(&index.read())
        };
        self.run_on_index(scan).await
    }

    /// A show with all of its dates; none when there is none of that id.
    ///
    /// # Errors
    /// The store does not answer, or what it holds is corrupt.
    pub async fn find_show(&self, id: &ShowId) -> Result<Option<ListedShow>, StoreError> {
        let Some(row) = self.store.show(id).await? else { return Ok(None) };
        let corrupt = |error: BodyError| StoreError::Corrupt { what: format!("show {id}: {error}") };
        let mut show = ListedShow::from_row(row).map_err(corrupt)?;
        self.wait_for_index().await?;
        self.look_at_index().update_show(&mut show);
        Ok(Some(show))
    }

    /// The shows that have a performance, by id and without their dates.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn list_shows_of(&self, id: &PerformanceId) -> Result<Vec<ListedShow>, StoreError> {
        self.wait_for_index().await?;
        Ok(self.look_at_index().list_shows_of(id.as_str()).cloned().collect())
    }

    /// The ids of the same shows. The cost does not grow with their dates.
    ///
    /// # Errors
    /// The store does not answer the first time.
    pub async fn list_show_ids_of(&self, id: &str) -> Result<Vec<ShowId>, StoreError> {
        self.wait_for_index().await?;
        Ok(self.look_at_index().list_shows_of(id).map(|show| show.id.clone()).collect())
    }

    /// Waits until the store was read once.
    async fn wait_for_index(&self) -> Result<(), StoreError> {
        let is_read = self.look_at_index().is_read();
        if is_read { Ok(()) } else { self.read_changes().await }
    }

    /// The index for a short look. It does not wait for who waits to change it until a long search is over.
    fn look_at_index(&self) -> RwLockReadGuard<'_, ShowIndex> {
        self.index.read_recursive()
    }

    /// Reads what has changed since the last time.
    ///
    /// # Errors
    /// The store does not answer: then nothing was taken up.
    pub async fn read_changes(&self) -> Result<(), StoreError> {
        let mut last_change = self.last_change.lock().await;
        let listings = self.store.last_listing_change().await?;
        let newest = ChangeNumbers { listings, venues: self.store.count_venue_changes().await? };
        if *last_change == Some(newest) {
            return Ok(());
        }
        // 1. A database that was restored from a backup has an earlier number: then all is read again.
        let known = last_change.filter(|known| known.listings <= newest.listings);
        let first =
            ListingCursor { change: known.map_or(0, |known| known.listings + 1), ..ListingCursor::default() };

        // 2. Read what has a later number, page by page.
        let (mut shows, mut after) = (Vec::new(), Some(first.clone()));
        while let Some(place) = after.take() {
            let page = self.store.changed_shows(&place, PAGE_ROWS).await?;
            after = page.last().filter(|_| page.len() == PAGE_ROWS).map(|(last, _)| last.clone());
            shows.extend(page.into_iter().map(|(_, row)| row));
        }
        let (mut sales, mut after) = (Vec::new(), Some(first));
        while let Some(place) = after.take() {
            let page = self.store.changed_sales(&place, PAGE_ROWS).await?;
            after = page.last().filter(|_| page.len() == PAGE_ROWS).map(|(last, _)| last.clone());
            sales.extend(page.into_iter().map(|(_, row)| row));
        }

        let has_names = known.is_some_and(|known| known.venues == newest.venues);
        let names = if has_names { None } else { Some(self.read_venue_names().await?) };

        // 3. Take it up, off the async threads: at the start it is all that there is.
        let all = match known {
            Some(_) => None,
            None => Some(self.index_all(take(&mut shows), take(&mut sales)).await?),
        };
        let index = Arc::clone(&self.index);
        let apply = async move {
            let mut index = index.write();
            let before = all.map(|all| std::mem::replace(&mut *index, all));
            if let Some(names) = names {
                index.rename_venues(names);
            }
            index.apply_changes(shows, sales);
            // Searches need not wait while the old index is freed.
            drop(index);
            drop(before);
        };
        self.run_on_index(apply).await?;
        *last_change = Some(newest);
        Ok(())
    }

    /// Builds a new index from all rows of the store.
    async fn index_all(
        &self,
        shows: Vec<ShowRow>,
        sales: Vec<ListedSaleRow>,
    ) -> Result<ShowIndex, StoreError> {
        let build = async move {
            let mut all = ShowIndex::default();
            all.apply_changes(shows, sales);
            (all.latest_sales(), all)
        };
        let (sales, mut all) = self.run_on_index(build).await?;
        match stored_prices::correct_price_ranges(self.store.clone(), &self.clock, sales).await {
            Ok(corrected) => all.correct_sales(corrected),
            // One damaged performance must not stop every search.
            Err(error @ StoreError::Corrupt { .. }) => {
                tracing::warn!(%error, "cannot check the prices of shows")
            }
            Err(error) => return Err(error),
        }
        Ok(all)
    }

    /// The present names of all venues that were changed.
    async fn read_venue_names(&self) -> Result<VenueNames, StoreError> {
        // No id sorts behind the last character of Unicode.
        let (mut names, mut first, last) =
            (VenueNames::new(), Some(VenueId::from("")), VenueId::from("\u{10ffff}"));
        while let Some(from) = first.take() {
            let page = self.store.venue_changes(&from, &last).await?;
            first = page.get(PAGE_ROWS_MAX - 1).map(|row| row.venue.clone());
            names.extend(page.into_iter().map(|row| (row.venue.as_str().into(), row.display_name)));
        }
        Ok(names)
    }

    /// Follows what changes, for as long as the node runs.
    pub(crate) async fn follow_changes(self: Arc<Self>) {
        let mut rounds = interval(FOLLOW_EVERY);
        loop {
            rounds.tick().await;
            if let Err(error) = self.read_changes().await {
                tracing::debug!(%error, "cannot read what has changed of shows");
            }
        }
    }

    /// Runs long work on the index off the async threads.
    async fn run_on_index<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Result<T, StoreError> {
        let result = self.clock.machine().run_blocking(work).await;
        result.map_err(|stopped| StoreError::Corrupt { what: format!("the index of shows: {stopped}") })
    }
}

#[cfg(test)]
#[path = "shows_tests.rs"]
mod tests;
