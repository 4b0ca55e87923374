//! Schedules the fetches of the issuer's keys, and lets calls with an unknown key id wait for one.

use std::time::Duration;

use earlybird_core::config::AuthConfig;
use earlybird_core::runtime::backoff::Backoff;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, sleep, sleep_until};

use crate::api::errors::{Problem, Reason};

const WAITING_CALLS_MAX: usize = 4_096;
/// The pauses between retries of a failed fetch.
const RETRY_FIRST: Duration = Duration::from_millis(500);
const RETRY_LONGEST: Duration = Duration::from_secs(30);
/// The delay that a refused call is told to wait.
const CALL_RETRY_AFTER: Duration = Duration::from_secs(1);

pub(super) struct KeyRefresh {
    every: Duration,
    pause: Duration,
    /// The error of a call whose key is not known after a failed fetch.
    failure: &'static str,
    fetches: watch::Sender<KeyFetches>,
    waiting: Semaphore,
}

#[derive(Clone, Copy, Default)]
struct KeyFetches {
    begun: u64,
    ended: u64,
    has_last_failed: bool,
    /// Whether a call waits for a fetch that has not begun.
    is_requested: bool,
}

pub(super) fn fetch_retries() -> Backoff {
    Backoff::new(RETRY_FIRST, RETRY_LONGEST)
}

impl KeyRefresh {
    pub(super) fn new(config: &AuthConfig) -> Self {
        let failure = "the token's kid is not known, and the issuer's keys cannot be fetched; retry later";
        Self::with_periods(config.key_refresh_every, config.key_refresh_pause, failure)
    }

    pub(super) fn with_periods(every: Duration, pause: Duration, failure: &'static str) -> Self {
        Self {
            every,
            pause,
            failure,
            fetches: watch::Sender::default(),
            waiting: Semaphore::new(WAITING_CALLS_MAX),
        }
    }

    /// Calls `fetch`, which returns whether it succeeded, until the process ends. Only one fetch runs at a time.
    pub(super) async fn run<F: Future<Output = bool>>(&self, mut has_keys: bool, fetch: impl Fn() -> F) {
        let mut fetches = self.fetches.subscribe();
        let mut retries = fetch_retries();
        let mut requests_from = Instant::now();
        loop {
            let delay = if has_keys {
                retries = fetch_retries();
                self.every
            } else {
                retries.next_pause().min(self.every)
            };
            let requested = async {
                sleep_until(requests_from).await;
                // It fails only without a sender, and `self` is the sender.
                let _ = fetches.wait_for(|fetches| fetches.is_requested).await;
            };
            tokio::select! {
                () = sleep(delay) => {}
                () = requested => requests_from = Instant::now() + self.pause,
            }
            self.fetches.send_modify(|fetches| {
                fetches.begun += 1;
                fetches.is_requested = false;
            });
            has_keys = fetch().await;
            self.fetches.send_modify(|fetches| {
                fetches.ended += 1;
                fetches.has_last_failed = !has_keys;
            });
        }
    }

    /// Waits until the key is known, or until a fetch that began after this call has ended. An earlier fetch proves
    /// nothing, because the issuer may have published the key since.
    ///
    /// # Errors
    /// `OVERLOADED` if that fetch failed or too many calls wait. The token may be valid, so the client should retry.
    pub(super) async fn wait_for_key(&self, is_known: impl Fn() -> bool) -> Result<(), Problem> {
        let retry =
            |message: &'static str| Problem::new(Reason::Overloaded, message).retry_after(CALL_RETRY_AFTER);
        let _waiting =
            self.waiting.try_acquire().map_err(|_| retry("too many calls wait for the issuer's keys"))?;
        let mut fetches = self.fetches.subscribe();
        let begun_before = fetches.borrow().begun;
        loop {
            let now = *fetches.borrow_and_update();
            if is_known() {
                return Ok(());
            }
            if now.ended > begun_before {
                return if now.has_last_failed { Err(retry(self.failure)) } else { Ok(()) };
            }
            // A running fetch may bring the key, so the next one is requested only after it.
            self.fetches.send_if_modified(|fetches| {
                let is_idle = fetches.begun == now.ended;
                is_idle && !std::mem::replace(&mut fetches.is_requested, true)
            });
            let _ = fetches.changed().await;
        }
    }
}
