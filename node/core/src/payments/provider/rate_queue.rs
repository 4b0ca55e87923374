//! Keeps one kind of call to one account within a rate, across all nodes.
//!
//! A node reserves a span of time in the store for the calls that wait, and spaces them evenly within it. So one node can use the whole
//! rate, as the owner of a performance on sale must, and several nodes take turns.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use earlybird_persistence::PaymentStore;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep_until, timeout};

/// The longest span that a node reserves at once, unless a single call needs more.
const SPAN_MAX: Duration = Duration::from_millis(200);
/// Other nodes' spans end sooner than this, unless the store's clock was set back.
const WAIT_MS_MAX: u64 = 10_000;
/// Without an answer of the store, the node keeps to the rate by itself. The provider refuses what is too much, and the call is repeated.
const STORE_TIMEOUT: Duration = Duration::from_secs(1);

pub(crate) struct RateQueue {
    name: String,
    interval: Duration,
    store: Arc<dyn PaymentStore>,
    waiting: AtomicU32,
    /// The lock is fair, so calls get their turns in the order of their arrival.
    turns: Mutex<ReservedTurns>,
    /// Calls that can wait queue here first. So at most one of them is ahead of any other call.
    can_wait: Mutex<()>,
}

struct ReservedTurns {
    next_at: Instant,
    ends_at: Instant,
}

/// Counts a call as waiting until it is dropped.
struct WaitingCall<'q>(&'q AtomicU32);

impl Drop for WaitingCall<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

impl RateQueue {
    /// All nodes must give the queue the same name.
    pub(crate) fn new(name: String, calls_per_second: usize, store: Arc<dyn PaymentStore>) -> Self {
        let interval = Duration::from_secs(1) / u32::try_from(calls_per_second).unwrap_or(u32::MAX).max(1);
        Self::with_interval(name, interval, store)
    }

    pub(crate) fn with_interval(name: String, interval: Duration, store: Arc<dyn PaymentStore>) -> Self {
        let turns = Mutex::new(ReservedTurns { next_at: Instant::now(), ends_at: Instant::now() });
        Self { name, interval, store, waiting: AtomicU32::new(0), turns, can_wait: Mutex::new(()) }
    }

    /// Returns when the call may be sent.
    pub(crate) async fn wait_for_turn(&self, can_wait: bool) {
        self.waiting.fetch_add(1, Ordering::Relaxed);
        let _counted = WaitingCall(&self.waiting);
        let _behind = if can_wait { Some(self.can_wait.lock().await) } else { None };
        let mut turns = self.turns.lock().await;
        if turns.next_at.max(Instant::now()) >= turns.ends_at {
            *turns = self.reserve_turns(turns.next_at).await;
        }
        sleep_until(turns.next_at).await;
        turns.next_at += self.interval;
    }

    async fn reserve_turns(&self, earliest: Instant) -> ReservedTurns {
        let fitting = SPAN_MAX.div_duration_f64(self.interval) as u32;
        let span = self.interval * self.waiting.load(Ordering::Relaxed).min(fitting).max(1);
        let span_ms = span.as_micros().div_ceil(1_000) as u64;
        let reserved =
            timeout(STORE_TIMEOUT, self.store.reserve_provider_time(&self.name, span_ms, WAIT_MS_MAX)).await;
        let wait = Duration::from_millis(reserved.ok().and_then(Result::ok).unwrap_or(0));
        let next_at = earliest.max(Instant::now() + wait);
        ReservedTurns { next_at, ends_at: next_at + span }
    }
}

#[cfg(test)]
#[path = "rate_queue_tests.rs"]
mod tests;
