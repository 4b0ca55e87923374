//! The counts and times that all browsers of a run add to.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use serde::Serialize;
use tokio::time::Instant;

use crate::stats::Latency;

/// Errors of more kinds are counted together.
const ERROR_KINDS_MAX: usize = 20;

/// What a buyer waits for, in the order of the report. A page includes its files, and all retries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Step {
    AskForCode,
    ReceiveCode,
    EnterCode,
    EnterRoom,
    TakeTurn,
    SeatPage,
    FirstPicture,
    SeeChange,
    RejectedHold,
    Hold,
    JoinWaitlist,
    ExtendOrRelease,
    Checkout,
    Coupon,
    Payment,
}

#[derive(Default)]
pub(super) struct Tally {
    pub(super) steps: Mutex<BTreeMap<Step, Latency>>,
    pub(super) errors: Mutex<BTreeMap<String, u64>>,
    pub(super) holder_errors: Mutex<Vec<String>>,
    pub(super) requests: AtomicU64,
    pub(super) cache_hits: AtomicU64,
    pub(super) retry_pages: AtomicU64,
    pub(super) streams_ended: AtomicU64,
    pub(super) gave_up: AtomicU64,
    pub(super) connected_max: AtomicU64,
}

pub(super) fn count(counter: &AtomicU64) {
    counter.fetch_add(1, Ordering::Relaxed);
}

impl Tally {
    pub(super) fn record_step(&self, step: Step, time: Duration) {
        self.steps.lock().entry(step).or_default().record(time);
    }

    pub(super) async fn time_step<T>(&self, step: Step, work: impl Future<Output = T>) -> T {
        let began = Instant::now();
        let done = work.await;
        self.record_step(step, began.elapsed());
        done
    }

    pub(super) fn count_error(&self, error: String) {
        let mut errors = self.errors.lock();
        let kind = if errors.len() < ERROR_KINDS_MAX || errors.contains_key(&error) {
            error
        } else {
            "others".to_owned()
        };
        *errors.entry(kind).or_default() += 1;
    }

    pub(super) fn count_requests(&self) -> u64 {
        self.requests.load(Ordering::Relaxed)
    }
}
