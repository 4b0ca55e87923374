//! Caches redemptions, so that a buyer's further requests with a code do not wait for the store.
//!
//! Codes and their buyers are cached apart. One read of a shared code then serves all buyers who have redeemed it.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use earlybird_engine::Grade;
use earlybird_persistence::{AccessCodeKey, AccessCodeTerms, AccessCodeUse, AccessCodeVerdict, BuyerId};
use quick_cache::sync::Cache;
use tokio::time::Instant;

/// How long a code counts as not revoked. The API promises five seconds.
const CODE_KEPT_FOR: Duration = Duration::from_secs(4);
/// How long a buyer counts as bound to a code. An erasure ends a binding, and so does a new `times_freed` of its code.
const BINDING_KEPT_FOR: Duration = Duration::from_secs(60);
const CODES_MAX: usize = 20_000;
const BINDINGS_MAX: usize = 200_000;

pub(super) struct RedemptionCache {
    /// The number in both caches is the code's `times_freed`. Codes that count tickets are left out: each use needs the store.
    codes: Cache<AccessCodeKey, (Arc<AccessCodeTerms>, u32, Instant)>,
    bindings: Cache<(AccessCodeKey, BuyerId), (u32, Instant)>,
    /// Grows whenever a code is revoked or freed through this node.
    evictions: AtomicU64,
}

/// The moment before a read of the store.
#[derive(Clone, Copy)]
pub(super) struct CacheReading {
    since: Instant,
    evictions: u64,
}

impl RedemptionCache {
    pub(super) fn new() -> Self {
        Self {
            codes: Cache::new(CODES_MAX),
            bindings: Cache::new(BINDINGS_MAX),
            evictions: AtomicU64::new(0),
        }
    }

    pub(super) fn is_bound(&self, wanted: &AccessCodeUse, now: Instant) -> bool {
        self.find_binding(wanted, now).is_some()
    }

    fn find_binding(&self, wanted: &AccessCodeUse, now: Instant) -> Option<u32> {
        let (times_freed, since) = self.bindings.get(&(wanted.key.clone(), wanted.buyer.clone()))?;
        (now - since < BINDING_KEPT_FOR).then_some(times_freed)
    }

    pub(super) fn find_grade(&self, wanted: &AccessCodeUse, now: Instant) -> Option<Grade> {
        let (terms, times_freed, since) = self.codes.get(&wanted.key)?;
        let is_valid = now - since < CODE_KEPT_FOR && terms.include(&wanted.performance);
        (is_valid && self.find_binding(wanted, now) == Some(times_freed)).then(|| Grade(terms.grade.clone()))
    }

    /// Call it after a code has changed in the store. All codes go, because one can be cached under several spellings.
    pub(super) fn evict_codes(&self) {
        self.evictions.fetch_add(1, Ordering::AcqRel);
        self.codes.clear();
    }

    pub(super) fn begin_reading(&self, now: Instant) -> CacheReading {
        CacheReading { since: now, evictions: self.evictions.load(Ordering::Acquire) }
    }

    pub(super) fn keep_verdicts(
        &self,
        reading: CacheReading,
        uses: &[AccessCodeUse],
        verdicts: &[AccessCodeVerdict],
    ) {
        for (wanted, verdict) in uses.iter().zip(verdicts) {
            if let AccessCodeVerdict::Redeemed(terms, times_freed) = verdict {
                if !terms.count_tickets() {
                    self.codes.insert(wanted.key.clone(), (Arc::clone(terms), *times_freed, reading.since));
                }
                self.bindings
                    .insert((wanted.key.clone(), wanted.buyer.clone()), (*times_freed, reading.since));
            }
        }
        // A code may have been revoked since the read. This check follows the insert, and the eviction follows the
        // revocation, so one of the two removes the stale entry.
        if self.evictions.load(Ordering::Acquire) != reading.evictions {
            for wanted in uses {
                self.codes.remove(&wanted.key);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::UnixMillis;

    use super::*;

    fn use_by(buyer: &str, performance: &str) -> AccessCodeUse {
        let key = AccessCodeKey("fan2027".into());
        AccessCodeUse {
            key,
            buyer: buyer.into(),
            performance: performance.into(),
            redeems: true,
            is_for_queue: false,
            reservation: None,
        }
    }

    fn keep(cache: &RedemptionCache, reading: CacheReading, buyer: &str) {
        keep_freed(cache, reading, buyer, 0);
    }

    fn keep_freed(cache: &RedemptionCache, reading: CacheReading, buyer: &str, times_freed: u32) {
        let terms = AccessCodeTerms {
            grade: "fan".into(),
            performances: vec!["carmen".into()],
            created_at: UnixMillis(0),
            tickets_max: 0,
            frees_when_unused: false,
            show: None,
        };
        cache.keep_verdicts(
            reading,
            &[use_by(buyer, "carmen")],
            &[AccessCodeVerdict::Redeemed(terms.into(), times_freed)],
        );
    }

    #[test]
    fn code_is_read_again_within_five_seconds_for_all_its_buyers() {
        let (cache, start) = (RedemptionCache::new(), Instant::now());
        let is_known = |buyer, performance, now| cache.find_grade(&use_by(buyer, performance), now).is_some();
        keep(&cache, cache.begin_reading(start), "ann");
        assert!(is_known("ann", "carmen", start));
        assert!(!is_known("ann", "aida", start) && !is_known("ben", "carmen", start));
        let later = start + Duration::from_secs(5);
        assert!(!is_known("ann", "carmen", later));
        keep(&cache, cache.begin_reading(later), "ben");
        assert!(is_known("ann", "carmen", later));
    }

    #[test]
    fn binding_ends_when_another_node_has_freed_the_code() {
        let (cache, now) = (RedemptionCache::new(), Instant::now());
        keep(&cache, cache.begin_reading(now), "ann");
        keep_freed(&cache, cache.begin_reading(now), "ben", 1);
        let is_known = |buyer| cache.find_grade(&use_by(buyer, "carmen"), now).is_some();
        assert_eq!([is_known("ann"), is_known("ben")], [false, true]);
    }

    #[test]
    fn read_that_a_revocation_overtook_is_not_cached() {
        let (cache, wanted, now) = (RedemptionCache::new(), use_by("ann", "carmen"), Instant::now());
        let reading = cache.begin_reading(now);
        cache.evict_codes();
        keep(&cache, reading, "ann");
        assert_eq!(cache.find_grade(&wanted, now), None);
    }
}
