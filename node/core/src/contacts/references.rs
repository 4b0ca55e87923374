//! Booking references: the letters of a performance, and the number of the order, such as `CMRT-17`.
//!
//! A performance gets its letters when the first of its orders is read, so orders of older releases have references too.

use std::sync::Arc;

use earlybird_persistence::{OrderId, PerformanceId, StoreError};
use earlybird_text::search::{REFERENCE_LETTERS, parse_booking_reference, write_booking_reference};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::Contacts;

const LETTERS_MIN: u64 = 4;
/// After so many collisions, a prefix gets one more letter.
const ATTEMPTS_PER_LENGTH: u64 = 4;
const ATTEMPTS_MAX: u64 = 48;

impl Contacts {
    /// # Errors
    /// The store does not answer.
    pub async fn booking_reference(
        &self,
        performance: &PerformanceId,
        order: u64,
    ) -> Result<String, StoreError> {
        Ok(write_booking_reference(&self.booking_prefix(performance).await?, order))
    }

    /// # Errors
    /// The store does not answer.
    pub async fn booking_prefix(&self, performance: &PerformanceId) -> Result<Arc<str>, StoreError> {
        self.prefixes.get_or_insert_async(performance, self.claim_prefix(performance)).await
    }

    /// The order that a text names if it is a whole booking reference. That order may not exist.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn resolve_reference(
        &self,
        typed: &str,
    ) -> Result<Option<(PerformanceId, OrderId)>, StoreError> {
        let Some((prefix, order)) = parse_booking_reference(typed) else { return Ok(None) };
        Ok(self
            .store
            .performance_of_booking_prefix(&prefix)
            .await?
            .map(|performance| (performance, OrderId(order))))
    }

    async fn claim_prefix(&self, performance: &PerformanceId) -> Result<Arc<str>, StoreError> {
        for attempt in 0..ATTEMPTS_MAX {
            if let Some(prefix) =
                self.store.claim_booking_prefix(performance, &derive_prefix(performance, attempt)).await?
            {
                return Ok(prefix.into());
            }
        }
        Err(StoreError::Corrupt {
            what: format!("the table booking_prefix has no free prefix for {performance}"),
        })
    }
}

/// Derived from the id, so that a restored backup gives a performance the same prefix again.
fn derive_prefix(performance: &PerformanceId, attempt: u64) -> String {
    let hash = xxh3_64_with_seed(performance.as_str().as_bytes(), attempt);
    let places = 0..LETTERS_MIN + attempt / ATTEMPTS_PER_LENGTH;
    places.map(|place| char::from(REFERENCE_LETTERS[((hash >> (4 * place)) & 15) as usize])).collect()
}
