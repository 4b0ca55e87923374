//! The letters that the booking references of each performance start with.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::PerformanceId;

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait BookingPrefixStore: Debug + Send + Sync {
    /// The prefix of a performance. One without a prefix gets `wanted`; none if another performance has that.
    async fn claim_booking_prefix(
        &self,
        performance: &PerformanceId,
        wanted: &str,
    ) -> Result<Option<String>, StoreError>;

    async fn performance_of_booking_prefix(&self, prefix: &str) -> Result<Option<PerformanceId>, StoreError>;
}
