//! The letters that the booking references of each performance start with.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::PerformanceId;

/// The part of booking references that the orders of a performance share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BookingPrefix {
    pub prefix: String,
    /// Orders up to this one got their references before format 12, without a suffix.
    pub last_plain_order: u64,
}

/// Every method may fail with [`StoreError::Unavailable`], and may then be repeated.
#[async_trait]
pub trait BookingPrefixStore: Debug + Send + Sync {
    /// The prefix of a performance. One without a prefix gets `wanted`; none if another performance has that.
    async fn claim_booking_prefix(
        &self,
        performance: &PerformanceId,
        wanted: &str,
    ) -> Result<Option<BookingPrefix>, StoreError>;

    async fn performance_of_booking_prefix(&self, prefix: &str) -> Result<Option<PerformanceId>, StoreError>;
}
