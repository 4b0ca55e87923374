//! Caches venues and performances of the store as they were created, so no entry becomes stale. What has changed of a performance since
//! then is in its journal, and is read anew each time that it is shown. What has changed of a venue is kept for a moment, since everybody
//! may ask for it.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{
    CatalogCacheStore, ChangeOutcome, ChangeRequest, PerformanceChangesRow, PerformanceId, PerformanceRow,
    StoreError, UnixMillis, VenueChangesRow, VenueId, VenueRow,
};
use earlybird_plans::{NamedFront, SeatingHints, StandingShape, Venue, VenueArea};
use prost::Message;
use quick_cache::Weighter;
use quick_cache::sync::Cache;
use tokio::time::Instant;

use super::body::{BodyError, decode_extended, encode_extended};
use super::changes::PerformanceChanges;
use super::info::PerformanceInfo;
use super::sellers::Sellers;
use super::spec::PerformanceSpec;
use super::venue::VenueBytes as _;
use crate::runtime::machine::Machine;

/// About a kilobyte each. Active performances hold their data themselves, so thousands at rest need no place here.
const PERFORMANCES_CACHED_MAX: usize = 1_000;

/// Seats of all cached venues together: about 100 bytes each.
const VENUE_SEATS_CACHED_MAX: u64 = 2_000_000;

/// Bytes of all cached summaries together. Their sizes differ widely, with the names of zones and what is drawn beside the seats.
const SUMMARY_BYTES_CACHED_MAX: u64 = 64 << 20;

/// A page of venues ends early once its summaries have so many bytes.
const PAGE_BYTES_MAX: u64 = 1 << 20;

/// The first byte of a summary in the store.
const SUMMARY_VERSION: u8 = 1;

/// Changes of venues: some hundred bytes each.
const VENUE_CHANGES_CACHED_MAX: usize = 10_000;

/// For how long a node may not know that another one has changed a venue.
const VENUE_CHANGES_KEPT_FOR: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub struct StoredVenue {
    /// The `{venue}` part of its name.
    pub id: VenueId,
    /// When it was imported.
    pub created_at: UnixMillis,
    pub venue: Venue,
}

/// A venue without its seats, for listings.
#[derive(Debug)]
pub struct VenueSummary {
    /// The `{venue}` part of its name.
    pub id: VenueId,
    /// When it was imported.
    pub created_at: UnixMillis,
    pub display_name: Box<str>,
    /// In seats.
    pub capacity: usize,
    pub categories: Vec<Box<str>>,
    pub zones: Vec<Box<str>>,
    pub areas: Vec<VenueArea>,
    /// As named for the import.
    pub hints: SeatingHints,
    pub standing_areas: Vec<StandingShape>,
}

/// The fields of a stored summary that format 8 does not have: those of [`SeatingHints`] under their tags, and the standing areas.
#[derive(Clone, PartialEq, Message)]
struct SummaryExtension {
    #[prost(oneof = "NamedFront", tags = "1, 2")]
    front: Option<NamedFront>,
    #[prost(string, repeated, tag = "3")]
    wheelchair_categories: Vec<String>,
    #[prost(message, repeated, tag = "20")]
    standing_areas: Vec<StandingShape>,
}

impl VenueSummary {
    #[must_use]
    pub fn new(id: &VenueId, venue: &Venue, created_at: UnixMillis) -> Self {
        let layout = &venue.layout.0;
        Self {
            id: id.clone(),
            created_at,
            display_name: venue.display_name.clone(),
            capacity: venue.capacity(),
            categories: layout.categories.clone(),
            zones: layout.zones.clone(),
            areas: venue.areas.clone(),
            hints: venue.hints(),
            standing_areas: venue.standing_areas().to_vec(),
        }
    }

    fn encode(&self) -> Result<Vec<u8>, BodyError> {
        let Self {
            id: _,
            created_at,
            display_name,
            capacity,
            categories,
            zones,
            areas,
            hints,
            standing_areas,
        } = self;
        let body = (created_at.0, display_name, capacity, categories, zones, areas);
        let SeatingHints { front, wheelchair_categories } = hints.clone();
        let extension =
            SummaryExtension { front, wheelchair_categories, standing_areas: standing_areas.clone() };
        encode_extended(
            SUMMARY_VERSION,
            &body,
            Some(&extension).filter(|set| **set != SummaryExtension::default()),
        )
    }

    fn decode(id: &VenueId, body: &[u8]) -> Result<Self, BodyError> {
        let ((created_at_ms, display_name, capacity, categories, zones, areas), extension) =
            decode_extended(SUMMARY_VERSION, body)?;
        let SummaryExtension { front, wheelchair_categories, standing_areas } =
            *extension.unwrap_or_default();
        let hints = SeatingHints { front, wheelchair_categories };
        let (id, created_at) = (id.clone(), UnixMillis(created_at_ms));
        Ok(Self { id, created_at, display_name, capacity, categories, zones, areas, hints, standing_areas })
    }
}

/// A performance without its seats, for listings.
#[derive(Debug)]
pub struct ListedPerformance {
    /// The `{performance}` part of its name.
    pub id: PerformanceId,
    pub venue: VenueId,
    pub spec: PerformanceSpec,
}

/// Reads and creates venues and performances.
#[derive(Debug)]
pub struct Catalog {
    pub sellers: Sellers,
    /// Former drafts. Publishing is final, so no entry becomes stale.
    published: Cache<PerformanceId, ()>,
    store: Arc<dyn CatalogCacheStore>,
    machine: Arc<dyn Machine>,
    performances: Cache<PerformanceId, Arc<PerformanceInfo>>,
    venues: Cache<VenueId, Arc<StoredVenue>, BySeats>,
    summaries: Cache<VenueId, Arc<VenueSummary>, ByBytes>,
    venue_changes: Cache<VenueId, ReadChanges>,
    /// Held while a venue that has no summary is read for a listing, so that many listings at once take the memory of one venue.
    summarizing: tokio::sync::Mutex<()>,
}

/// What had changed of a venue, if anything, and when that was read.
type ReadChanges = (Instant, Option<Arc<VenueChangesRow>>);

/// Weighs a venue by its seats.
#[derive(Clone, Debug)]
struct BySeats;

impl Weighter<VenueId, Arc<StoredVenue>> for BySeats {
    fn weight(&self, _: &VenueId, venue: &Arc<StoredVenue>) -> u64 {
        venue.venue.capacity() as u64
    }
}

/// Weighs a summary by about the memory that it takes.
#[derive(Clone, Debug)]
struct ByBytes;

impl Weighter<VenueId, Arc<VenueSummary>> for ByBytes {
    fn weight(&self, _: &VenueId, summary: &Arc<VenueSummary>) -> u64 {
        let names =
            summary.zones.iter().chain(&summary.categories).map(|name| size_of_val(name) + name.len());
        let areas = summary.areas.iter().map(|area| {
            size_of_val(area)
                + size_of_val(&*area.corners)
                + area.text.as_ref().map_or(0, |text| text.text.len())
        });
        let standing = summary.standing_areas.iter().map(|area| {
            size_of_val(area) + size_of_val(&*area.corners_hundredths) + area.zone.len() + area.category.len()
        });
        (size_of::<VenueSummary>() + names.chain(areas).chain(standing).sum::<usize>()) as u64
    }
}

/// As an error, "not found" does not enter a cache.
#[derive(derive_more::From)]
enum LoadError {
    NotFound,
    #[from]
    Store(StoreError),
}

impl Catalog {
    #[must_use]
    pub fn new(store: Arc<dyn CatalogCacheStore>, machine: Arc<dyn Machine>) -> Self {
        Self {
            sellers: Sellers::new(store.clone()),
            published: Cache::new(PERFORMANCES_CACHED_MAX),
            store,
            machine,
            performances: Cache::new(PERFORMANCES_CACHED_MAX),
            venues: Cache::with_weighter(64, VENUE_SEATS_CACHED_MAX, BySeats),
            summaries: Cache::with_weighter(10_000, SUMMARY_BYTES_CACHED_MAX, ByBytes),
            venue_changes: Cache::new(VENUE_CHANGES_CACHED_MAX),
            summarizing: tokio::sync::Mutex::default(),
        }
    }

    /// Reads a performance; none when there is none of that id. Concurrent callers share one read of the store.
    ///
    /// # Errors
    /// The store does not answer, or what it holds is corrupt.
    pub async fn performance(&self, id: &PerformanceId) -> Result<Option<Arc<PerformanceInfo>>, StoreError> {
        none_if_missing(self.performances.get_or_insert_async(id, self.load_performance(id)).await)
    }

    /// Whether a performance is a draft, on any node.
    ///
    /// # Errors
    /// As [`Catalog::performance`].
    pub async fn is_draft(&self, id: &PerformanceId) -> Result<bool, StoreError> {
        if self.published.get(id).is_some()
            || !self.performance(id).await?.is_some_and(|info| info.settings.is_draft())
        {
            return Ok(false);
        }
        let terms = self.changes(id, id).await?.pop().and_then(|(_, changes)| changes.terms);
        let is_draft = terms.is_none_or(|terms| terms.settings.is_draft());
        if !is_draft {
            self.published.insert(id.clone(), ());
        }
        Ok(is_draft)
    }

    /// Whether a performance is known to exist without asking the store.
    #[must_use]
    pub fn knows_performance(&self, id: &PerformanceId) -> bool {
        self.performances.get(id).is_some()
    }

    /// Whether a venue is known to exist without asking the store.
    #[must_use]
    pub fn knows_venue(&self, id: &VenueId) -> bool {
        self.summaries.get(id).is_some()
    }

    /// Reads a venue; none when there is none of that id.
    ///
    /// # Errors
    /// As [`Catalog::performance`].
    pub async fn venue(&self, id: &VenueId) -> Result<Option<Arc<StoredVenue>>, StoreError> {
        let load = async {
            let row = self.store.venue(id).await?.ok_or(LoadError::NotFound)?;
            Ok(Arc::new(decode_venue(&self.machine, row).await?))
        };
        none_if_missing(self.venues.get_or_insert_async(id, load).await)
    }

    /// A page of venues by id, those after `after`, and the first one behind it if there is one. Returns them with the size of the page:
    /// `size`, or less if they are large.
    ///
    /// # Errors
    /// As [`Catalog::performance`].
    pub async fn list_venues(
        &self,
        after: Option<&VenueId>,
        size: usize,
    ) -> Result<(Vec<Arc<VenueSummary>>, usize), StoreError> {
        let (mut venues, mut bytes) = (Vec::new(), 0);
        for id in self.store.list_venues(after, size + 1).await? {
            let Some(summary) = self.summarize_venue(&id).await? else { continue };
            let (listed, weight) = (venues.len(), ByBytes.weight(&id, &summary));
            venues.push(summary);
            // A large venue gets a page of its own, so that no page exceeds gRPC's default limit.
            if listed > 0 && bytes + weight > PAGE_BYTES_MAX {
                return Ok((venues, listed));
            }
            bytes += weight;
        }
        Ok((venues, size))
    }

    /// The summary of a venue, from a row of its own; none when there is none of that id.
    ///
    /// # Errors
    /// As [`Catalog::performance`].
    pub async fn summarize_venue(&self, id: &VenueId) -> Result<Option<Arc<VenueSummary>>, StoreError> {
        if let Some(known) = self.summaries.get(id) {
            return Ok(Some(known));
        }
        // One that cannot be read is made again.
        let stored = self.store.venue_summary(id).await?;
        if let Some(summary) = stored.and_then(|body| VenueSummary::decode(id, &body).ok()) {
            let summary = Arc::new(summary);
            self.summaries.insert(id.clone(), Arc::clone(&summary));
            return Ok(Some(summary));
        }
        let _one_at_a_time = self.summarizing.lock().await;
        if let Some(known) = self.summaries.get(id) {
            return Ok(Some(known));
        }
        let Some(row) = self.store.venue(id).await? else { return Ok(None) };
        let read = decode_venue(&self.machine, row).await?;
        Ok(Some(self.keep_summary(id, &read.venue, read.created_at).await))
    }

    /// Makes the summary of a venue that is in the store, and keeps it beside it.
    pub async fn keep_summary(
        &self,
        id: &VenueId,
        venue: &Venue,
        created_at: UnixMillis,
    ) -> Arc<VenueSummary> {
        let summary = Arc::new(VenueSummary::new(id, venue, created_at));
        if let Ok(body) = summary.encode()
            && let Err(error) = self.store.put_venue_summary(id, &body).await
        {
            tracing::debug!(%error, venue = %id, "cannot keep a summary; the next node that lists the venue does it");
        }
        self.summaries.insert(id.clone(), Arc::clone(&summary));
        summary
    }

    /// What has changed of a venue since it was imported; none if nothing has. Another node may have changed it a moment ago.
    ///
    /// # Errors
    /// As [`Catalog::performance`].
    pub async fn venue_changes(&self, id: &VenueId) -> Result<Option<Arc<VenueChangesRow>>, StoreError> {
        self.venue_changes.remove_if(id, |(read_at, _)| read_at.elapsed() >= VENUE_CHANGES_KEPT_FOR);
        let read = async {
            let changes = self.store.venue_changes(id, id).await?.pop();
            Ok::<_, StoreError>((Instant::now(), changes.map(Arc::new)))
        };
        let (_, changes) = self.venue_changes.get_or_insert_async(id, read).await?;
        Ok(changes)
    }

    /// The time zone in which a performance is shown: that of its venue, or else of its seller. Empty if both lack one.
    ///
    /// # Errors
    /// As [`Catalog::performance`].
    pub async fn find_time_zone(&self, performance: &str, venue: &VenueId) -> Result<String, StoreError> {
        Ok(match self.venue_changes(venue).await?.filter(|changes| !changes.time_zone.is_empty()) {
            Some(changes) => changes.time_zone.to_string(),
            None => self.sellers.find_seller_of(performance).await?.time_zone.clone(),
        })
    }

    /// Changes a venue of which the revision before was read, once for each request.
    ///
    /// # Errors
    /// The store does not answer: repeat it with the same request.
    pub async fn change_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
    ) -> Result<ChangeOutcome, StoreError> {
        let outcome = self.store.change_venue(request, venue).await;
        self.venue_changes.remove(&venue.venue);
        outcome
    }

    /// Deletes a venue, once for each request. So many performances were found at the venue, all of them deleted as well.
    ///
    /// # Errors
    /// As [`Catalog::change_venue`].
    pub async fn delete_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
        performances: usize,
    ) -> Result<ChangeOutcome, StoreError> {
        let outcome = self.store.delete_venue(request, venue, performances).await;
        self.venue_changes.remove(&venue.venue);
        outcome
    }

    /// Up to `limit` performances by id, those after `after`.
    ///
    /// # Errors
    /// As [`Catalog::performance`].
    pub async fn list_performances(
        &self,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<ListedPerformance>, StoreError> {
        let rows = self.store.list_performances(after, limit).await?;
        rows.into_iter().map(decode_listed).collect()
    }

    /// What has changed of the performances from `first` to `last`. Those of which nothing has ever changed are left out.
    ///
    /// # Errors
    /// As [`Catalog::performance`].
    pub async fn changes(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<(PerformanceId, PerformanceChanges)>, StoreError> {
        let decode = |row: PerformanceChangesRow| match PerformanceChanges::decode(&row.body) {
            Ok(changes) => Ok((row.performance, changes)),
            Err(error) => Err(corrupt_body(&format!("performance {}", row.performance), &error)),
        };
        self.store.performance_changes(first, last).await?.into_iter().map(decode).collect()
    }

    async fn load_performance(&self, id: &PerformanceId) -> Result<Arc<PerformanceInfo>, LoadError> {
        let row = self.store.performance(id).await?.ok_or(LoadError::NotFound)?;
        let what = format!("performance {id}");
        let Some(venue) = self.venue(&row.venue).await? else {
            return Err(
                StoreError::Corrupt { what: format!("{what}: its venue {} is missing", row.venue) }.into()
            );
        };
        let info =
            PerformanceInfo::from_row(&row, &venue.venue).map_err(|error| corrupt_body(&what, &error))?;
        Ok(Arc::new(info))
    }
}

fn none_if_missing<T>(result: Result<T, LoadError>) -> Result<Option<T>, StoreError> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(LoadError::NotFound) => Ok(None),
        Err(LoadError::Store(error)) => Err(error),
    }
}

/// Decodes off the async threads: a large venue takes milliseconds.
async fn decode_venue(machine: &Arc<dyn Machine>, row: VenueRow) -> Result<StoredVenue, StoreError> {
    let what = format!("venue {}", row.id);
    let decoded = machine.run_blocking(async move { Venue::decode(&row.body, &row.areas) }).await;
    let venue = match decoded {
        Ok(venue) => venue.map_err(|error| corrupt_body(&what, &error))?,
        Err(stopped) => return Err(StoreError::Corrupt { what: format!("{what}: {stopped}") }),
    };
    Ok(StoredVenue { id: row.id, created_at: row.created_at, venue })
}

pub(super) fn decode_listed(row: PerformanceRow) -> Result<ListedPerformance, StoreError> {
    let spec = PerformanceSpec::decode(&row.body)
        .map_err(|error| corrupt_body(&format!("performance {}", row.id), &error))?;
    Ok(ListedPerformance { id: row.id, venue: row.venue, spec })
}

pub(super) fn corrupt_body(what: &str, error: &BodyError) -> StoreError {
    StoreError::Corrupt { what: format!("{what}: {error}") }
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::{Fingerprint, NewVenue, RequestId};

    use super::*;
    use crate::runtime::real_machine::RealMachine;

    const CLUB: &[u8] = include_bytes!("../../../../venues/club.json");

    #[tokio::test]
    async fn a_list_reads_each_venue_once_and_keeps_no_seats() {
        let folder = tempfile::tempdir().expect("a folder");
        let url = format!("sqlite://{}", folder.path().join("test.db").display());
        let store = earlybird_persistence::open(&url).await.expect("the store opens");
        let club =
            earlybird_plans::import_plan(CLUB, &SeatingHints::default()).expect("the plan is a venue").venue;
        for (number, id) in (1..).zip(["attic", "cellar"]) {
            let row = NewVenue {
                id: id.into(),
                request_id: RequestId([number; 16]),
                fingerprint: Fingerprint(1),
                display_name: club.display_name.clone(),
                body: club.encode().expect("a venue encodes").into(),
                areas: bytes::Bytes::new(),
                created_at: UnixMillis(1),
            };
            store.create_venue(&row).await.expect("it is stored");
        }
        let catalog = Catalog::new(store.clone(), RealMachine::shared());
        let (listed, _) = catalog.list_venues(None, 10).await.expect("a list");
        let told: Vec<_> = listed.iter().map(|venue| (venue.id.as_str(), venue.capacity)).collect();
        assert_eq!(told, [("attic", club.capacity()), ("cellar", club.capacity())]);
        assert!(catalog.venues.is_empty());

        // Another node lists what the summary rows say, and reads the seats only where one is damaged.
        let [attic, cellar] = ["attic", "cellar"].map(VenueId::from);
        let row = store.venue_summary(&attic).await.expect("it answers").expect("the list has kept it");
        let smaller = VenueSummary { capacity: 7, ..VenueSummary::decode(&attic, &row).expect("a summary") };
        store.put_venue_summary(&attic, &smaller.encode().expect("a summary")).await.expect("it is stored");
        store.put_venue_summary(&cellar, b"damaged").await.expect("it is stored");
        let (other, _) =
            Catalog::new(store.clone(), RealMachine::shared()).list_venues(None, 10).await.expect("a list");
        assert_eq!(other.iter().map(|venue| venue.capacity).collect::<Vec<_>>(), [7, club.capacity()]);

        let large = VenueSummary { zones: vec!["z".repeat(200).into(); 10_000], ..smaller };
        store.put_venue_summary(&attic, &large.encode().expect("a summary")).await.expect("it is stored");
        let (page, size) =
            Catalog::new(store.clone(), RealMachine::shared()).list_venues(None, 10).await.expect("a list");
        assert_eq!((page.len(), size), (2, 1), "a large venue ends its page");

        store.close().await;
        let again = catalog.summarize_venue(&attic).await.expect("it is known").expect("the attic");
        assert!(Arc::ptr_eq(&again, &listed[0]));
        assert!(catalog.venue(&attic).await.is_err(), "its seats would have to be read");
    }
}
