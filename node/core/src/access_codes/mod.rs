//! Access codes: each stands for a member grade, for up to `buyers_max` buyers (I16).
//!
//! ```text
//!  use of a code ──► cache.rs: bound to this buyer? ──yes──► its grade
//!                      └─no──► attempts.rs: rate limit ──► queue (bounded) ──► one transaction for many uses
//! ```
//!
//! Only the store binds a code to a buyer, and only the store refuses one. A new code therefore works at once on every
//! node, and no code is called invalid while the store is down.

mod attempts;
mod cache;
mod generate;

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::Grade;
use earlybird_persistence::{
    AccessCodeKey, AccessCodeRow, AccessCodeSetId, AccessCodeStore, AccessCodeUse, AccessCodeVerdict,
    BuyerId, PerformanceId, StoreError, UnixMillis,
};
use earlybird_proto::names::{organiser_of, organiser_prefix};
use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;

use attempts::Attempts;
use cache::RedemptionCache;
pub use generate::generate_code;

/// Uses that wait for the store; further ones are refused.
const WAITING_MAX: usize = 32_768;
/// Uses in one transaction. All buyers of a shared code change one row, so they must share its lock and its commit.
const BATCH_MAX: usize = 1_024;

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AccessCodeError {
    #[error("the access code is unknown, revoked, or not for this performance")]
    Invalid,
    #[error("the access code has as many buyers as it allows")]
    Used,
    #[error("the buyer has tried too many wrong codes; retry later")]
    TooManyAttempts { retry_after: Duration },
    /// The queue is full, and nothing was done.
    #[error("too many access codes are being checked")]
    Overloaded,
    /// The code may have been redeemed. A retry is harmless.
    #[error("the store does not answer")]
    Unavailable,
}

/// The stored key of a code, from its comparison key and the id of a set or performance of its organiser. A comparison key
/// has no hyphen, so the codes of different organisers never meet.
#[must_use]
pub fn stored_code_key(owner_id: &str, comparison_key: &str) -> AccessCodeKey {
    let prefix = organiser_of(owner_id).map(organiser_prefix).unwrap_or_default();
    AccessCodeKey((prefix + comparison_key).into())
}

/// Describes a buyer's use of the code with this comparison key. Unless it `redeems`, the code is only checked.
#[must_use]
pub fn describe_use(
    performance: &PerformanceId,
    buyer: &str,
    comparison_key: &str,
    redeems: bool,
) -> AccessCodeUse {
    let key = stored_code_key(performance.as_str(), comparison_key);
    AccessCodeUse { key, buyer: BuyerId::from(buyer), performance: performance.clone(), redeems }
}

type UseReply = oneshot::Sender<Result<Grade, AccessCodeError>>;

pub struct AccessCodes {
    store: Arc<dyn AccessCodeStore>,
    cache: RedemptionCache,
    attempts: Attempts,
    queue: mpsc::Sender<(AccessCodeUse, UseReply)>,
    /// Taken by [`AccessCodes::decide_uses`].
    waiting: Mutex<Option<mpsc::Receiver<(AccessCodeUse, UseReply)>>>,
}

impl AccessCodes {
    /// Uses are decided once [`AccessCodes::decide_uses`] runs.
    #[must_use]
    pub fn new(store: Arc<dyn AccessCodeStore>) -> Arc<Self> {
        let (queue, waiting) = mpsc::channel(WAITING_MAX);
        let (cache, attempts) = (RedemptionCache::new(), Attempts::new());
        Arc::new(Self { store, cache, attempts, queue, waiting: Mutex::new(Some(waiting)) })
    }

    /// The grade of a code that the buyer has redeemed, from the cache. None if the store must be asked.
    #[must_use]
    pub fn cached_grade(&self, wanted: &AccessCodeUse) -> Option<Grade> {
        self.cache.find_grade(wanted, Instant::now())
    }

    /// Checks or redeems a code, and returns its grade. Repeating it changes nothing.
    ///
    /// # Errors
    /// See [`AccessCodeError`].
    pub async fn use_code(&self, wanted: AccessCodeUse) -> Result<Grade, AccessCodeError> {
        let now = Instant::now();
        if let Some(grade) = self.cache.find_grade(&wanted, now) {
            return Ok(grade);
        }
        // A buyer's own code is no guess, so it keeps working at the rate limit.
        if !self.cache.is_bound(&wanted, now) {
            let begun = self.attempts.begin_attempt(&wanted, now);
            begun.map_err(|retry_after| AccessCodeError::TooManyAttempts { retry_after })?;
        }
        let (reply, answer) = oneshot::channel();
        if let Err(refused) = self.queue.try_send((wanted, reply)) {
            self.attempts.forgive_attempt(&refused.into_inner().0);
            return Err(AccessCodeError::Overloaded);
        }
        answer.await.unwrap_or(Err(AccessCodeError::Unavailable))
    }

    /// Runs the `search` for a promo code under the buyer's rate limit on wrong codes. The attempt counts if `is_wrong` says so
    /// of the result.
    ///
    /// # Errors
    /// [`AccessCodeError::TooManyAttempts`]; then the search did not run.
    pub async fn limit_promo_search<T>(
        &self,
        performance: &PerformanceId,
        buyer: &str,
        comparison_key: &str,
        search: impl Future<Output = T>,
        is_wrong: impl FnOnce(&T) -> bool,
    ) -> Result<T, AccessCodeError> {
        // A comparison key has no hyphen, so this differs from every access code.
        let attempt = describe_use(performance, buyer, &format!("promo-{comparison_key}"), false);
        let begun = self.attempts.begin_attempt(&attempt, Instant::now());
        begun.map_err(|retry_after| AccessCodeError::TooManyAttempts { retry_after })?;
        let found = search.await;
        if !is_wrong(&found) {
            self.attempts.forgive_attempt(&attempt);
        }
        Ok(found)
    }

    /// Revokes a code. This node refuses it at once, and the others when their caches expire. None if the set has no such code.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn revoke_code(
        &self,
        set: &AccessCodeSetId,
        key: &AccessCodeKey,
        now: UnixMillis,
    ) -> Result<Option<AccessCodeRow>, StoreError> {
        let revoked = self.store.revoke_access_code(set, key, now).await;
        // Also after an error, since the row may have been written.
        self.cache.evict_codes();
        revoked
    }

    /// Decides queued uses until it is dropped. Call it once: a second call returns immediately.
    pub async fn decide_uses(&self) {
        let taken = self.waiting.lock().take();
        let Some(mut waiting) = taken else { return };
        let mut batch = Vec::with_capacity(BATCH_MAX);
        while waiting.recv_many(&mut batch, BATCH_MAX).await > 0 {
            let (uses, replies): (Vec<_>, Vec<_>) = batch.drain(..).unzip();
            let reading = self.cache.begin_reading(Instant::now());
            match self.store.use_access_codes(&uses).await {
                Ok(verdicts) => {
                    self.cache.keep_verdicts(reading, &uses, &verdicts);
                    for ((wanted, reply), verdict) in uses.iter().zip(replies).zip(verdicts) {
                        self.answer_use(wanted, reply, read_verdict(verdict));
                    }
                }
                Err(error) => {
                    tracing::debug!(%error, "cannot check access codes");
                    // The rest of the queue fails too. Otherwise each batch would wait for a time-out of its own.
                    let queued = waiting.len();
                    let rest = std::iter::from_fn(|| waiting.try_recv().ok()).take(queued);
                    for (wanted, reply) in uses.into_iter().zip(replies).chain(rest) {
                        self.answer_use(&wanted, reply, Err(AccessCodeError::Unavailable));
                    }
                }
            }
        }
    }

    fn answer_use(&self, wanted: &AccessCodeUse, reply: UseReply, result: Result<Grade, AccessCodeError>) {
        if matches!(result, Err(AccessCodeError::Invalid | AccessCodeError::Used)) {
            metrics::counter!("earlybird_access_codes_refused_total").increment(1);
        } else {
            self.attempts.forgive_attempt(wanted);
        }
        // The caller may have stopped waiting.
        drop(reply.send(result));
    }
}

fn read_verdict(verdict: AccessCodeVerdict) -> Result<Grade, AccessCodeError> {
    match verdict {
        AccessCodeVerdict::Redeemed(terms) | AccessCodeVerdict::Redeemable(terms) => {
            Ok(Grade(terms.grade.clone()))
        }
        AccessCodeVerdict::Used => Err(AccessCodeError::Used),
        AccessCodeVerdict::Invalid => Err(AccessCodeError::Invalid),
    }
}

#[cfg(test)]
mod access_codes_tests;
