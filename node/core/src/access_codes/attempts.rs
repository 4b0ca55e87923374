//! The rate limit on wrong access codes and promo codes, for each buyer and organiser.
//!
//! An attempt counts from its start and is forgiven unless the code is refused, so guesses that are sent together meet the
//! limit too. Only different codes count: a page that sends one mistyped code again and again does not lock its buyer out.

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{AccessCodeUse, BuyerId};
use earlybird_proto::names::organiser_of;
use parking_lot::Mutex;
use quick_cache::sync::Cache;
use tokio::time::Instant;
use xxhash_rust::xxh3::xxh3_64;

const WRONG_CODES_MAX: usize = 10;
const WINDOW: Duration = Duration::from_secs(60);
const BUYERS_MAX: usize = 100_000;

/// The hash of each code that counts, and when it was first tried. The oldest comes first.
type TriedCodes = Arc<Mutex<Vec<(u64, Instant)>>>;

pub(super) struct Attempts(Cache<(Option<Box<str>>, BuyerId), TriedCodes>);

fn organiser_and_buyer(wanted: &AccessCodeUse) -> (Option<Box<str>>, BuyerId) {
    (organiser_of(wanted.performance.as_str()).map(Into::into), wanted.buyer.clone())
}

impl Attempts {
    pub(super) fn new() -> Self {
        Self(Cache::new(BUYERS_MAX))
    }

    /// Counts an attempt. At the limit, it returns the time until the next one is allowed.
    pub(super) fn begin_attempt(&self, wanted: &AccessCodeUse, now: Instant) -> Result<(), Duration> {
        let create = || Ok::<_, std::convert::Infallible>(TriedCodes::default());
        let Ok(tried) = self.0.get_or_insert_with(&organiser_and_buyer(wanted), create);
        let (mut tried, hash) = (tried.lock(), xxh3_64(wanted.key.0.as_bytes()));
        tried.retain(|(_, since)| now - *since < WINDOW);
        if tried.iter().any(|(known, _)| *known == hash) {
            return Ok(());
        }
        if tried.len() >= WRONG_CODES_MAX {
            return Err(WINDOW.saturating_sub(now - tried[0].1));
        }
        tried.push((hash, now));
        Ok(())
    }

    pub(super) fn forgive_attempt(&self, wanted: &AccessCodeUse) {
        if let Some(tried) = self.0.get(&organiser_and_buyer(wanted)) {
            let hash = xxh3_64(wanted.key.0.as_bytes());
            tried.lock().retain(|(known, _)| *known != hash);
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::AccessCodeKey;

    use super::*;

    fn guess(buyer: &str, performance: &str, number: u64) -> AccessCodeUse {
        let key = AccessCodeKey(number.to_string().into());
        AccessCodeUse {
            key,
            buyer: buyer.into(),
            performance: performance.into(),
            redeems: true,
            is_for_queue: false,
            reservation: None,
        }
    }

    #[test]
    fn buyer_may_try_ten_different_wrong_codes_a_minute() {
        let (attempts, start) = (Attempts::new(), Instant::now());
        let begin = |buyer, performance, number, second| {
            attempts.begin_attempt(&guess(buyer, performance, number), start + Duration::from_secs(second))
        };
        for number in 0..10 {
            assert_eq!(
                [begin("ann", "carmen", number, number), begin("ann", "aida", number, number)],
                [Ok(()); 2]
            );
        }
        assert_eq!(begin("ann", "carmen", 10, 10), Err(Duration::from_secs(50)));
        assert_eq!([begin("ben", "carmen", 10, 10), begin("ann", "blue--carmen", 10, 10)], [Ok(()); 2]);
        attempts.forgive_attempt(&guess("ann", "carmen", 9));
        assert_eq!(begin("ann", "carmen", 10, 10), Ok(()));
        assert_eq!(begin("ann", "carmen", 11, 60), Ok(()));
        assert_eq!(begin("ann", "carmen", 12, 60), Err(Duration::from_secs(1)));
    }
}
