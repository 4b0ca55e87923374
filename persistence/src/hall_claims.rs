//! Short claims on a hall and a start, so that two callers cannot give one start to two performances.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, UnixMillis, VenueId};

/// A start that a performance is about to get in its hall.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct HallStart {
    pub venue: VenueId,
    pub start: UnixMillis,
    pub performance: PerformanceId,
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait HallClaimStore: Debug + Send + Sync {
    /// Claims each of the distinct `starts` on which no other performance has a claim that lasts beyond `now`.
    /// Returns whether that was all of them. In both cases the caller releases its `token`.
    async fn claim_hall_starts(
        &self,
        token: &str,
        starts: &[HallStart],
        now: UnixMillis,
        expires_at: UnixMillis,
    ) -> Result<bool, StoreError>;

    /// Deletes the claims of a token, and all that have expired.
    async fn release_hall_starts(&self, token: &str, now: UnixMillis) -> Result<(), StoreError>;
}
