//! Venues and performances: what an operator creates, once per `request_id`.

pub(crate) mod rows;

use std::fmt::Debug;

use async_trait::async_trait;
use bytes::Bytes;

use crate::base::error::StoreError;
use crate::base::ids::{Bucket, PerformanceId, UnixMillis, VenueId};
use crate::base::requests::{CreateOutcome, Fingerprint, RequestId};

/// Refuses a transaction that would hold its locks for too long.
pub(crate) fn check_batch_size(performances: &[NewPerformance]) -> Result<(), StoreError> {
    const PERFORMANCES_MAX: usize = 1_000;
    if performances.len() > PERFORMANCES_MAX {
        let what =
            format!("{} performances; at most {PERFORMANCES_MAX} are taken at once", performances.len());
        return Err(StoreError::Invalid { what });
    }
    Ok(())
}

/// A venue to create, and the row that it becomes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewVenue {
    /// Its name, unique among venues.
    pub id: VenueId,
    /// The request that creates it.
    pub request_id: RequestId,
    /// The hash of that request's body.
    pub fingerprint: Fingerprint,
    /// The name shown to people.
    pub display_name: Box<str>,
    /// The layout, opaque to the store.
    pub body: Bytes,
    /// What is drawn beside the seats, opaque as well; empty for venues of releases that did not keep it.
    pub areas: Bytes,
    /// When it was created.
    pub created_at: UnixMillis,
}

pub type VenueRow = NewVenue;

/// A performance to create, and the row that it becomes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewPerformance {
    /// Its name, unique among performances.
    pub id: PerformanceId,
    /// The bucket that it lives in, for good.
    pub bucket: Bucket,
    /// Where it shows; the venue must exist.
    pub venue: VenueId,
    /// The request that creates it.
    pub request_id: RequestId,
    /// The hash of that request's body.
    pub fingerprint: Fingerprint,
    /// Prices, phases and limits, opaque to the store.
    pub body: Bytes,
    /// When it was created.
    pub created_at: UnixMillis,
}

pub type PerformanceRow = NewPerformance;

/// Which of some performances may have something due.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AwakePerformances {
    pub awake: Vec<PerformanceId>,
    /// The last one that was looked at; none if there was none.
    pub last: Option<PerformanceId>,
}

/// A performance that will not take place.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CancellationRow {
    pub performance: PerformanceId,
    /// When its sale ended.
    pub cancelled_at: UnixMillis,
    /// Who cancelled it; empty when that is not known.
    pub cancelled_by: Box<str>,
    /// Why, in their words; empty when they gave no reason.
    pub reason: Box<str>,
}

/// What has changed of a performance since it was created.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PerformanceChangesRow {
    pub performance: PerformanceId,
    /// Opaque to the store.
    pub body: Bytes,
}

/// When a performance is over.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PerformanceEnd {
    /// The largest time, until a node has noted the real one.
    pub at: UnixMillis,
    /// Grows with each change of the performance.
    pub revision: u64,
}

/// A performance that may not be over.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CurrentPerformance {
    pub row: PerformanceRow,
    /// The body of its [`PerformanceChangesRow`].
    pub changes: Option<Bytes>,
    pub end: PerformanceEnd,
}

/// A performance with what has become of it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PerformanceFacts {
    pub row: PerformanceRow,
    /// The body of its [`PerformanceChangesRow`].
    pub changes: Option<Bytes>,
    pub is_cancelled: bool,
    /// The seats of orders that are paid, or being paid.
    pub ordered_seats: u64,
}

/// Venues and performances.
#[async_trait]
pub trait CatalogStore: Debug + Send + Sync {
    /// Creates a venue, once per request id (I8).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request id. [`StoreError::Invalid`].
    async fn create_venue(&self, venue: &NewVenue) -> Result<CreateOutcome<VenueRow>, StoreError>;

    /// The venue of that name.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn venue(&self, id: &VenueId) -> Result<Option<VenueRow>, StoreError>;

    /// Keeps what lists tell of a venue, in place of an earlier summary. It is opaque to the store.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]. [`StoreError::Invalid`] when the venue does not exist.
    async fn put_venue_summary(&self, id: &VenueId, body: &[u8]) -> Result<(), StoreError>;

    /// The summary of a venue, if one was kept.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn venue_summary(&self, id: &VenueId) -> Result<Option<Vec<u8>>, StoreError>;

    /// Up to `limit` venues by id, those after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_venues(&self, after: Option<&VenueId>, limit: usize) -> Result<Vec<VenueId>, StoreError>;

    /// Creates a performance, once per request id (I8).
    ///
    /// # Errors
    /// [`StoreError::Invalid`] when its venue does not exist, or was deleted; otherwise as [`CatalogStore::create_venue`].
    async fn create_performance(
        &self,
        performance: &NewPerformance,
    ) -> Result<CreateOutcome<PerformanceRow>, StoreError> {
        let mut outcomes = self.create_performances(std::slice::from_ref(performance)).await?;
        Ok(outcomes.pop().expect("each performance has an outcome"))
    }

    /// Creates up to 1,000 performances in one transaction, and returns their outcomes in the same order.
    ///
    /// # Errors
    /// As [`CatalogStore::create_performance`]. After [`StoreError::Invalid`], no performance was created.
    async fn create_performances(
        &self,
        performances: &[NewPerformance],
    ) -> Result<Vec<CreateOutcome<PerformanceRow>>, StoreError>;

    /// The performance of that name.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn performance(&self, id: &PerformanceId) -> Result<Option<PerformanceRow>, StoreError>;

    /// Those of these performances that exist, by id. The caller limits the number of ids.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn find_performances(&self, ids: &[PerformanceId]) -> Result<Vec<PerformanceFacts>, StoreError>;

    /// Up to `limit` performances by id, those after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_performances(
        &self,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceRow>, StoreError>;

    /// As [`CatalogStore::list_performances`], without those whose noted end is before `from`.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_current_performances(
        &self,
        from: UnixMillis,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<CurrentPerformance>, StoreError>;

    /// Notes the ends of the performances that still have the given revision. It only saves later reads, so it may skip any.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn note_performance_ends(&self, ends: &[(PerformanceId, PerformanceEnd)])
    -> Result<(), StoreError>;

    /// Notes that a performance was cancelled. What was noted first stays.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn note_cancellation(&self, row: &CancellationRow) -> Result<(), StoreError>;

    /// Those of the performances from `first` to `last` that were cancelled, by id, at most [`PAGE_ROWS_MAX`].
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn cancellations(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<CancellationRow>, StoreError>;

    /// What has changed of the performances from `first` to `last` since they were created, by id, at most [`PAGE_ROWS_MAX`]. It is
    /// written by [`JournalStore::append`](crate::JournalStore::append).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn performance_changes(
        &self,
        first: &PerformanceId,
        last: &PerformanceId,
    ) -> Result<Vec<PerformanceChangesRow>, StoreError>;
}
