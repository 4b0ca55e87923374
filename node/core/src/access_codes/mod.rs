//! Access codes: each stands for a member grade, for up to `buyers_max` buyers (I16).
//!
//! ```text
//!  use of a code ──► cache.rs: bound to this buyer? ──yes──► its grade
//!                      └─no──► attempts.rs: rate limit ──► queue (bounded) ──► one transaction for many uses
//! ```
//!
//! Only the store binds a code to a buyer, and only the store refuses one. A new code therefore works at once on every
//! node, and no code is called invalid while the store is down.
//!
//! A code with `tickets_max` or `frees_when_unused` skips the cache. The store reserves its tickets before the shard decides, and the
//! journal entry confirms the reservation. Reservations that no entry has taken go back through the same queue.

mod attempts;
mod cache;
mod generate;

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::Grade;
use earlybird_persistence::{
    AccessCodeKey, AccessCodeRow, AccessCodeSetId, AccessCodeStore, AccessCodeTerms, AccessCodeUse,
    AccessCodeVerdict, BuyerId, ChangeRequest, FreeCodeOutcome, PerformanceId, StoreError, UnixMillis,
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
    #[error("the access code has as many buyers or tickets as it allows")]
    Used,
    #[error("the access code allows {max} tickets, and has {left} left; all seats of a hold count")]
    OutOfTickets { max: u32, left: u32 },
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
    AccessCodeUse {
        key,
        buyer: BuyerId::from(buyer),
        performance: performance.clone(),
        redeems,
        is_for_queue: false,
        reservation: None,
    }
}

type UseResult = Result<Arc<AccessCodeTerms>, AccessCodeError>;
type UseReply = oneshot::Sender<UseResult>;

enum QueuedCodeWork {
    Use(AccessCodeUse, UseReply),
    /// A reservation to give back. The sender is dropped when the store has answered.
    GiveBack(u64, oneshot::Sender<()>),
}

pub struct AccessCodes {
    store: Arc<dyn AccessCodeStore>,
    cache: RedemptionCache,
    attempts: Attempts,
    queue: mpsc::Sender<QueuedCodeWork>,
    /// Taken by [`AccessCodes::decide_uses`].
    waiting: Mutex<Option<mpsc::Receiver<QueuedCodeWork>>>,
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
        match self.cached_grade(&wanted) {
            Some(grade) => Ok(grade),
            None => Ok(Grade(self.use_stored_code(wanted).await?.grade.clone())),
        }
    }

    /// Like [`AccessCodes::use_code`], but always asks the store, and returns the code's terms. If they count tickets, the use's
    /// reservation is pending.
    ///
    /// # Errors
    /// See [`AccessCodeError`].
    pub async fn use_stored_code(&self, wanted: AccessCodeUse) -> UseResult {
        let now = Instant::now();
        // A buyer's own code is no guess, so it keeps working at the rate limit.
        if !self.cache.is_bound(&wanted, now) {
            let begun = self.attempts.begin_attempt(&wanted, now);
            begun.map_err(|retry_after| AccessCodeError::TooManyAttempts { retry_after })?;
        }
        let (reply, answer) = oneshot::channel();
        let Ok(place) = self.queue.try_reserve() else {
            self.attempts.forgive_attempt(&wanted);
            return Err(AccessCodeError::Overloaded);
        };
        place.send(QueuedCodeWork::Use(wanted, reply));
        answer.await.unwrap_or(Err(AccessCodeError::Unavailable))
    }

    /// Gives back a pending reservation, before this node decides any later use. The receiver closes when the store has answered.
    /// If the queue is full or the store fails, the reservation lapses by itself.
    pub fn give_back_reservation(&self, id: u64) -> oneshot::Receiver<()> {
        let (done, receiver) = oneshot::channel();
        drop(self.queue.try_send(QueuedCodeWork::GiveBack(id, done)));
        receiver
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

    /// Frees a code from its buyers. This node follows at once, and the others when their caches expire.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated with the same request.
    pub async fn free_code(
        &self,
        request: &ChangeRequest,
        set: &AccessCodeSetId,
        key: &AccessCodeKey,
    ) -> Result<FreeCodeOutcome, StoreError> {
        let freed = self.store.free_access_code(request, set, key).await;
        self.cache.evict_codes();
        freed
    }

    /// Decides queued uses until it is dropped. Call it once: a second call returns immediately.
    pub async fn decide_uses(&self) {
        let taken = self.waiting.lock().take();
        let Some(mut waiting) = taken else { return };
        let mut batch = Vec::with_capacity(BATCH_MAX);
        while waiting.recv_many(&mut batch, BATCH_MAX).await > 0 {
            let (mut uses, mut replies, mut unused, mut givers) =
                (Vec::new(), Vec::new(), Vec::new(), Vec::new());
            for work in batch.drain(..) {
                match work {
                    QueuedCodeWork::Use(wanted, reply) => {
                        // A caller who has stopped waiting would never give the reservation back.
                        let reservation = wanted.reservation.filter(|_| !reply.is_closed());
                        uses.push(AccessCodeUse { reservation, ..wanted });
                        replies.push(reply);
                    }
                    QueuedCodeWork::GiveBack(id, done) => {
                        unused.push(id);
                        givers.push(done);
                    }
                }
            }
            let reading = self.cache.begin_reading(Instant::now());
            let written = async {
                if !unused.is_empty() {
                    self.store.give_back_reservations(&unused).await?;
                }
                drop(givers);
                if uses.is_empty() { Ok(Vec::new()) } else { self.store.use_access_codes(&uses).await }
            };
            match written.await {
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
                    let rest = rest.filter_map(|work| match work {
                        QueuedCodeWork::Use(wanted, reply) => Some((wanted, reply)),
                        QueuedCodeWork::GiveBack(..) => None,
                    });
                    for (wanted, reply) in uses.into_iter().zip(replies).chain(rest) {
                        self.answer_use(&wanted, reply, Err(AccessCodeError::Unavailable));
                    }
                }
            }
        }
    }

    fn answer_use(&self, wanted: &AccessCodeUse, reply: UseReply, result: UseResult) {
        if matches!(result, Err(AccessCodeError::Invalid | AccessCodeError::Used)) {
            metrics::counter!("earlybird_access_codes_refused_total").increment(1);
        } else {
            self.attempts.forgive_attempt(wanted);
        }
        // The caller may have stopped waiting.
        drop(reply.send(result));
    }
}

fn read_verdict(verdict: AccessCodeVerdict) -> UseResult {
    match verdict {
        AccessCodeVerdict::Redeemed(terms, _) | AccessCodeVerdict::Redeemable(terms) => Ok(terms),
        AccessCodeVerdict::OutOfTickets { max, left } => Err(AccessCodeError::OutOfTickets { max, left }),
        AccessCodeVerdict::Used => Err(AccessCodeError::Used),
        AccessCodeVerdict::Invalid => Err(AccessCodeError::Invalid),
    }
}

#[cfg(test)]
mod access_codes_tests;
