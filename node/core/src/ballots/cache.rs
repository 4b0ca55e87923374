//! Keeps each ballot with the facts of its dates for a second, so that a crowd of applicants costs the store only their rows.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{Allotment, Layout};
use earlybird_persistence::{PerformanceId, StoreError};
use earlybird_proto::names::of_performance;
use earlybird_proto::v1;
use quick_cache::sync::Cache;
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::Ballots;
use super::error::BallotError;
use super::rules::{outline_date, outline_missing_date};
use super::stored::{BallotDemand, StoredBallot};

const VIEW_KEPT_FOR: Duration = Duration::from_secs(1);
const BALLOTS_KEPT_MAX: usize = 1_000;

/// The facts of one date. A deleted performance counts as cancelled.
#[derive(Debug, Default)]
pub(super) struct BallotDate {
    pub is_cancelled: bool,
    pub categories: Vec<String>,
    /// By category: the seats of the allotment that the ballot could give.
    pub seats: Vec<u32>,
    pub seats_per_buyer_max: u32,
    /// As the rules read it.
    pub outline: v1::Performance,
}

pub(super) struct BallotView {
    pub ballot: StoredBallot,
    pub dates: Vec<BallotDate>,
    read_at: Instant,
}

#[derive(Default)]
pub(super) struct CachedBallot {
    view: Mutex<Option<Arc<BallotView>>>,
    /// The last count, and until when it serves.
    pub demand: parking_lot::Mutex<Option<(BallotDemand, Instant)>>,
    /// Held while the applications are counted.
    pub counting: Arc<Mutex<()>>,
}

pub(super) struct BallotCache(Cache<String, Arc<CachedBallot>>);

impl Default for BallotCache {
    fn default() -> Self {
        Self(Cache::new(BALLOTS_KEPT_MAX))
    }
}

impl BallotCache {
    pub(super) fn entry_of(&self, id: &str) -> Arc<CachedBallot> {
        self.0.get(id).unwrap_or_else(|| {
            let entry = Arc::<CachedBallot>::default();
            self.0.insert(id.to_owned(), Arc::clone(&entry));
            entry
        })
    }
}

impl Ballots {
    pub(super) async fn read_view(&self, id: &str) -> Result<Arc<BallotView>, BallotError> {
        let entry = self.cache.entry_of(id);
        let mut kept = entry.view.lock().await;
        if let Some(view) = kept.as_ref().filter(|view| view.read_at.elapsed() < VIEW_KEPT_FOR) {
            return Ok(Arc::clone(view));
        }
        let ballot = StoredBallot::read(&*self.parts.store, id).await?;
        let view = BallotView { dates: self.read_dates(&ballot).await?, ballot, read_at: Instant::now() };
        Ok(Arc::clone(kept.insert(Arc::new(view))))
    }

    /// Writes the next version, which this node then shows at once. Returns false if another writer was faster.
    pub(super) async fn store_change(&self, ballot: &mut StoredBallot) -> Result<bool, StoreError> {
        let written = ballot.write(&*self.parts.store).await;
        *self.cache.entry_of(&ballot.id).view.lock().await = None;
        written
    }

    pub(super) async fn read_dates(&self, ballot: &StoredBallot) -> Result<Vec<BallotDate>, StoreError> {
        let mut dates = Vec::new();
        for date in 0..ballot.body.settings.performances.len() as u32 {
            dates.push(
                self.read_date(&ballot.performance_at(date).into(), &ballot.body.settings.allotment).await?,
            );
        }
        Ok(dates)
    }

    async fn read_date(&self, id: &PerformanceId, allotment: &str) -> Result<BallotDate, StoreError> {
        let Some(info) = self.parts.catalog.performance(id).await? else {
            let outline = outline_missing_date(&of_performance(id));
            return Ok(BallotDate { is_cancelled: true, outline, ..BallotDate::default() });
        };
        let changes = self.parts.catalog.changes(id, id).await?.pop().map(|(_, changes)| changes);
        let (display_name, start, settings) =
            match changes.as_ref().and_then(|changes| changes.terms.as_ref()) {
                Some(terms) => (&terms.display_name, terms.start_time, &terms.settings),
                None => (&info.spec.display_name, info.spec.start_time, &*info.settings),
            };
        let allotment = settings.allotments().iter().find(|known| known.id == allotment);
        let is_cancelled = changes.as_ref().is_some_and(|changes| changes.is_deleted)
            || !self.parts.cancellations.cancellations(id, id).await?.is_empty();
        let mut outline = outline_date(id.as_str(), display_name, start, settings);
        outline.cancellation = is_cancelled.then(Default::default);
        Ok(BallotDate {
            is_cancelled,
            categories: info.spec.categories.iter().map(ToString::to_string).collect(),
            seats: count_seats(&info.layout, allotment),
            seats_per_buyer_max: settings.limits.seats_per_buyer_max,
            outline,
        })
    }
}

/// Wheelchair places count only in a category that has no other seats, as for best available.
fn count_seats(layout: &Layout, allotment: Option<&Allotment>) -> Vec<u32> {
    let mut counts = vec![[0, 0]; layout.categories.len()];
    for seat in
        allotment.into_iter().flat_map(Allotment::seats).filter(|seat| layout.companion_of(*seat).is_none())
    {
        let place = &layout.seats[seat.as_usize()];
        counts[usize::from(place.category.0)][usize::from(place.is_for_wheelchair)] += 1;
    }
    counts
        .into_iter()
        .map(|[ordinary, wheelchair]| if ordinary > 0 { ordinary } else { wheelchair })
        .collect()
}
