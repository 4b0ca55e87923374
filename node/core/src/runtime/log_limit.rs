//! Keeps a fault that repeats from flooding the log.

use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

const LOG_EVERY: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(crate) struct LogLimit(Mutex<Option<Instant>>);

impl LogLimit {
    /// True at the first call, and then once a minute.
    pub(crate) fn is_due(&self) -> bool {
        let mut logged_at = self.0.lock();
        let is_due = logged_at.is_none_or(|at| at.elapsed() >= LOG_EVERY);
        if is_due {
            *logged_at = Some(Instant::now());
        }
        is_due
    }
}
