//! Changes of what administrators have created: venues, campaigns and coupons. Each is made once for its request (I8), and only while
//! everything stands as the caller has read it.

pub(crate) mod creations;
pub(crate) mod queries;

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{CouponId, PerformanceId, UnixMillis, VenueId};
use crate::base::requests::{Fingerprint, RequestId};
use crate::coupons::CampaignRow;

/// The request that asks for a change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ChangeRequest {
    pub id: RequestId,
    /// The hash of its body.
    pub fingerprint: Fingerprint,
    /// When it came.
    pub at: UnixMillis,
}

/// What became of a change.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ChangeOutcome {
    /// It was made now.
    Made,
    /// The same request has made it before.
    Repeated,
    /// The request id belongs to another request.
    RequestIdReused,
    /// Nothing was changed: something is not as the caller has read it. Read it again.
    Outdated,
}

/// What has changed of a venue since it was imported.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VenueChangesRow {
    pub venue: VenueId,
    /// 1 with the first change, and one more with each.
    pub revision: u64,
    /// The name shown to people.
    pub display_name: Box<str>,
    /// Its name in the IANA database; empty if nobody has said it.
    pub time_zone: Box<str>,
    /// The postal address; empty for none.
    pub address: Box<str>,
    /// Whether the venue is to be shown to nobody. Then it never changes again.
    pub is_deleted: bool,
    /// The front and the wheelchair categories, as the node encodes them; none while those of the import hold.
    pub hints: Option<Vec<u8>>,
}

#[async_trait]
pub trait AdminChangeStore: Debug + Send + Sync {
    /// What became of a request that has changed something before; none if none of that id has.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn earlier_change(&self, request: &ChangeRequest) -> Result<Option<ChangeOutcome>, StoreError>;

    /// The answer that was recorded with a change. None for changes that record none, and for those of older releases.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn change_answer(&self, request: RequestId) -> Result<Option<Vec<u8>>, StoreError>;

    /// Records the answer to a change that was made, unless it has one.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]; it may be repeated.
    async fn keep_change_answer(&self, request: RequestId, answer: &[u8]) -> Result<(), StoreError>;

    /// What has changed of the venues from `first` to `last`, by id, at most [`PAGE_ROWS_MAX`](crate::PAGE_ROWS_MAX).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn venue_changes(
        &self,
        first: &VenueId,
        last: &VenueId,
    ) -> Result<Vec<VenueChangesRow>, StoreError>;

    /// Changes a venue of which the revision before was read.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request. [`StoreError::Invalid`] when there is no such venue.
    async fn change_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
    ) -> Result<ChangeOutcome, StoreError>;

    /// Up to `limit` performances at a venue by id, those after the given one (exclusive).
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn performances_of_venue(
        &self,
        venue: &VenueId,
        after: Option<&PerformanceId>,
        limit: usize,
    ) -> Result<Vec<PerformanceId>, StoreError>;

    /// The same as [`AdminChangeStore::change_venue`] for a change that deletes it. So many performances were found at the venue: if there
    /// is one more, nothing is changed. From then on none can be created at it.
    ///
    /// # Errors
    /// As [`AdminChangeStore::change_venue`].
    async fn delete_venue(
        &self,
        request: &ChangeRequest,
        venue: &VenueChangesRow,
        performances: usize,
    ) -> Result<ChangeOutcome, StoreError>;

    /// Changes the name, terms, limits and times of a campaign that had last changed at `read_at`. Its stock must be enough for the coupons
    /// that were issued, and no other campaign may have its promo key. Otherwise the outcome is [`ChangeOutcome::Outdated`].
    /// The `answer` is recorded for retries.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request.
    async fn update_campaign(
        &self,
        request: &ChangeRequest,
        campaign: &CampaignRow,
        read_at: UnixMillis,
        answer: &[u8],
    ) -> Result<ChangeOutcome, StoreError>;

    /// Ends a coupon that no payment has. For one that has expired, it only records the request.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request.
    async fn revoke_coupon(
        &self,
        request: &ChangeRequest,
        coupon: CouponId,
        by: &str,
    ) -> Result<ChangeOutcome, StoreError>;
}
