//! Shows, and what lists of them tell of the sales of their performances. Nodes keep all of it in memory, and follow what changes.

pub(crate) mod queries;

use std::fmt::Debug;

use async_trait::async_trait;
use bytes::Bytes;

use crate::admin_changes::{ChangeOutcome, ChangeRequest};
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, Sequence, ShowId, UnixMillis};
use crate::base::requests::CreateOutcome;
use crate::catalog::{NewPerformance, PerformanceRow};

/// The most sales of one [`ShowStore::put_listed_sales`].
pub const LISTED_SALES_MAX: usize = 1_000;

/// The creation of a show, its update or its deletion.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShowChange {
    pub id: ShowId,
    pub request: ChangeRequest,
    /// The revision that it follows on; none creates the show.
    pub follows: Option<u64>,
    /// What the show is from then on, opaque to the store. An empty one deletes it.
    pub body: Bytes,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ShowRow {
    pub id: ShowId,
    /// Grows by one with each change, from 1 on.
    pub revision: u64,
    /// Empty once it was deleted.
    pub body: Bytes,
    pub created_at: UnixMillis,
}

/// What is told of the sale of a performance.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ListedSaleRow {
    pub performance: PerformanceId,
    /// The last entry of the journal that it knows of.
    pub sequence: Sequence,
    /// Opaque to the store.
    pub body: Bytes,
}

/// The place of a row among all that changed: by the number of its change, then by its name.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ListingCursor {
    pub change: u64,
    pub name: Box<str>,
}

#[async_trait]
pub trait ShowStore: Debug + Send + Sync {
    /// Changes a show, once for each request id; it is known for a day. Nothing is changed if there is a show of that name already, or none at
    /// that revision.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request id.
    async fn change_show(&self, change: &ShowChange) -> Result<ChangeOutcome, StoreError>;

    /// Creates a performance as [`CatalogStore`](crate::CatalogStore) does, and changes its shows in the same
    /// transaction. The shows change only if it is created now. None if a show is not at the revision that its change
    /// follows, and then nothing is written. Each change needs a new request id.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same `date`. [`StoreError::Invalid`] without its venue.
    async fn create_date_of_shows(
        &self,
        date: &NewPerformance,
        shows: &[ShowChange],
    ) -> Result<Option<CreateOutcome<PerformanceRow>>, StoreError>;

    /// The show of that name, unless it was deleted.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn show(&self, id: &ShowId) -> Result<Option<ShowRow>, StoreError>;

    /// Whether a show of that name exists or was deleted.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn is_show_id_taken(&self, id: &ShowId) -> Result<bool, StoreError>;

    /// Writes what is told of sales, at most [`LISTED_SALES_MAX`], each of another performance. What is told of a later entry of a
    /// journal stays.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn put_listed_sales(&self, sales: &[ListedSaleRow], at: UnixMillis) -> Result<(), StoreError>;

    /// The number of the last change of a show or of a listed sale. Whoever reads rows after it finds all that have this number or a lower
    /// one, unless a later one has changed them again.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn last_listing_change(&self) -> Result<u64, StoreError>;

    /// How many changes all venues have had. Shows have the names of venues, which are read again when this differs.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn count_venue_changes(&self) -> Result<u64, StoreError>;

    /// Up to `limit` shows with their places, in the order of their last changes, those behind the given place. Deleted ones are among them.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn changed_shows(
        &self,
        after: &ListingCursor,
        limit: usize,
    ) -> Result<Vec<(ListingCursor, ShowRow)>, StoreError>;

    /// The same for what is told of sales.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn changed_sales(
        &self,
        after: &ListingCursor,
        limit: usize,
    ) -> Result<Vec<(ListingCursor, ListedSaleRow)>, StoreError>;

    /// How many seats of a performance belong to orders that are paid, or being paid.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn count_seats_of_orders(&self, performance: &PerformanceId) -> Result<u64, StoreError>;
}
