//! Estimates how long a new sign-in code waits for the mail server. Each node measures the queue in the store, since only one sends it.

use std::time::Duration;

use earlybird_persistence::{MailingStore, StoreError, UnixMillis};
use parking_lot::Mutex;

use super::row::{Urgency, queue_of};

/// An older message is dropped. The row of its code is pruned after an hour.
pub(super) const CODE_WAIT_MAX: Duration = Duration::from_secs(50 * 60);
const TOLD_FROM: Duration = Duration::from_secs(30);
/// Messages a second, until a backlog has shown the rate: a usual first quota of a mail provider.
const ASSUMED_RATE: f64 = 14.0;
/// Keeps a short outage from looking like the longest wait.
const RATE_MIN: f64 = 0.1;

pub(super) struct CodeQueue {
    first_rate: f64,
    latest: Mutex<QueueSample>,
}

#[derive(Clone, Copy)]
struct QueueSample {
    at: UnixMillis,
    waiting: u64,
    /// Codes that this node has queued since.
    added: u64,
    rate: f64,
}

pub(super) fn queue_of_codes() -> u64 {
    queue_of(Urgency::Expiring, "")
}

impl CodeQueue {
    /// `per_minute_max` is 0 for no limit.
    pub(super) fn new(per_minute_max: usize) -> Self {
        let rate = if per_minute_max == 0 { ASSUMED_RATE } else { per_minute_max as f64 / 60.0 };
        Self {
            first_rate: rate,
            latest: Mutex::new(QueueSample { at: UnixMillis(0), waiting: 0, added: 0, rate }),
        }
    }

    pub(super) fn count_code(&self) {
        self.latest.lock().added += 1;
    }

    /// None for a short wait.
    pub(super) fn estimate_wait(&self) -> Option<Duration> {
        let QueueSample { waiting, added, rate, .. } = *self.latest.lock();
        Some(Duration::from_secs(((waiting + added) as f64 / rate) as u64).min(CODE_WAIT_MAX))
            .filter(|wait| *wait >= TOLD_FROM)
    }

    pub(super) async fn measure(&self, store: &dyn MailingStore, now: UnixMillis) -> Result<(), StoreError> {
        let before = *self.latest.lock();
        if before.waiting + before.added == 0 {
            self.latest.lock().at = now;
            return Ok(());
        }
        let left = store.count_ready_mail(queue_of_codes(), before.at).await?;
        self.record_sample(now, left, store.count_ready_mail(queue_of_codes(), now).await?);
        Ok(())
    }

    /// `left` of the `waiting` messages were there at the sample before.
    fn record_sample(&self, at: UnixMillis, left: u64, waiting: u64) {
        let mut latest = self.latest.lock();
        let seconds = (at.0.saturating_sub(latest.at.0) as f64 / 1e3).max(1.0);
        let rate = match left {
            // The sender may have been idle, so it is at least this fast.
            0 => ((latest.waiting + latest.added.saturating_sub(waiting)) as f64 / seconds)
                .max(self.first_rate),
            _ => latest.rate.midpoint(latest.waiting.saturating_sub(left) as f64 / seconds).max(RATE_MIN),
        };
        *latest = QueueSample { at, waiting, added: 0, rate };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wait_follows_the_backlog_and_the_measured_rate() {
        let queue = CodeQueue::new(0);
        assert_eq!(queue.estimate_wait(), None);
        (0..7_000).for_each(|_| queue.count_code());
        assert_eq!(queue.estimate_wait(), Some(Duration::from_secs(500)));
        queue.record_sample(UnixMillis(5_000), 0, 7_000);
        for round in 1..=8 {
            let left = 7_000 - 250 * round;
            queue.record_sample(UnixMillis(5_000 * (round + 1)), left, left);
        }
        assert_eq!(queue.estimate_wait(), Some(Duration::from_secs(5_000 / 50)));
        queue.record_sample(UnixMillis(150_000), 0, 0);
        assert_eq!(queue.estimate_wait(), None);
    }
}
