//! Booking references, such as `CMRT-17-QBXZ`: the letters of a performance, the number of the order, and a suffix.
//!
//! A performance gets its letters when the first of its orders is read, so orders of older releases have references too.
//! The suffix follows from the millisecond in which the order began. A restored backup gives the numbers of lost orders
//! out again, and without the suffix two buyers would have one reference.

use std::sync::Arc;

use earlybird_engine::Timestamp;
use earlybird_persistence::{BookingPrefix, OrderId, OrderRow, PerformanceId, StoreError};
use earlybird_text::search::{BookingReference, REFERENCE_LETTERS, SUFFIX_LETTERS};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::Contacts;

const LETTERS_MIN: u64 = 4;
/// After so many collisions, a prefix gets one more letter.
const ATTEMPTS_PER_LENGTH: u64 = 4;
const ATTEMPTS_MAX: u64 = 48;

/// Writes the booking references of one performance.
#[derive(Clone, Debug)]
pub struct BookingReferences(Arc<BookingPrefix>);

impl BookingReferences {
    #[must_use]
    pub fn write(&self, order: u64, began_at: Timestamp) -> BookingReference {
        let letters = if order > self.0.last_plain_order { SUFFIX_LETTERS as u64 } else { 0 };
        let suffix = derive_letters(&began_at.0.to_le_bytes(), order, letters);
        BookingReference { prefix: self.0.prefix.clone(), order, suffix }
    }
}

impl Contacts {
    /// # Errors
    /// The store does not answer.
    pub async fn booking_references(
        &self,
        performance: &PerformanceId,
    ) -> Result<BookingReferences, StoreError> {
        self.prefixes.get_or_insert_async(performance, self.claim_prefix(performance)).await
    }

    /// # Errors
    /// The store does not answer.
    pub async fn booking_reference(&self, row: &OrderRow) -> Result<BookingReference, StoreError> {
        Ok(self.booking_references(&row.performance).await?.write(row.order.0, Timestamp(row.created_at.0)))
    }

    /// The reference of an order that the caller has not read; empty if there is no such order.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn read_booking_reference(
        &self,
        performance: &PerformanceId,
        order: u64,
    ) -> Result<String, StoreError> {
        match self.store.order(performance, OrderId(order)).await? {
            Some(row) => Ok(self.booking_reference(&row).await?.to_string()),
            None => Ok(String::new()),
        }
    }

    /// The order that a text names if it is a booking reference, with or without its suffix.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn resolve_reference(&self, typed: &str) -> Result<Option<OrderRow>, StoreError> {
        let Some(wanted) = BookingReference::parse(typed) else { return Ok(None) };
        let Some(performance) = self.store.performance_of_booking_prefix(&wanted.prefix).await? else {
            return Ok(None);
        };
        let Some(row) = self.store.order(&performance, OrderId(wanted.order)).await? else { return Ok(None) };
        Ok(wanted.names(&self.booking_reference(&row).await?).then_some(row))
    }

    async fn claim_prefix(&self, performance: &PerformanceId) -> Result<BookingReferences, StoreError> {
        for attempt in 0..ATTEMPTS_MAX {
            // Derived from the id, so that a restored backup gives a performance the same prefix again.
            let wanted = derive_letters(
                performance.as_str().as_bytes(),
                attempt,
                LETTERS_MIN + attempt / ATTEMPTS_PER_LENGTH,
            );
            if let Some(prefix) = self.store.claim_booking_prefix(performance, &wanted).await? {
                return Ok(BookingReferences(Arc::new(prefix)));
            }
        }
        Err(StoreError::Corrupt {
            what: format!("the table booking_prefix has no free prefix for {performance}"),
        })
    }
}

fn derive_letters(source: &[u8], seed: u64, count: u64) -> String {
    let hash = xxh3_64_with_seed(source, seed);
    (0..count).map(|place| char::from(REFERENCE_LETTERS[((hash >> (4 * place)) & 15) as usize])).collect()
}
