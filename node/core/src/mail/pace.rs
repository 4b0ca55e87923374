//! Slows the sender to the rate of a server that throttles it.
//!
//! After a refusal, messages leave a little faster than the server has lately accepted them. Each accepted message speeds the sender up,
//! so it finds a raised limit too.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

const MEASURED_MAX: usize = 100;
const INTERVAL_MAX: Duration = Duration::from_secs(5);
const RETRY_STEP_MIN: Duration = Duration::from_millis(30);
/// A longer gap was for lack of mail, and says nothing about the server.
const IDLE_MIN: Duration = Duration::from_secs(1);

#[derive(Default)]
pub(super) struct SendingPace {
    interval: Duration,
    next_at: Option<Instant>,
    accepted_at: VecDeque<Instant>,
    accepted_in_row: u32,
    throttled_in_row: u32,
}

impl SendingPace {
    /// Takes the turn for one message, or tells how long to wait for it.
    pub(super) fn take_turn(&mut self, now: Instant) -> Result<(), Duration> {
        let next_at = self.next_at.unwrap_or(now);
        if now < next_at {
            return Err(next_at - now);
        }
        if now - next_at > IDLE_MIN {
            self.accepted_at.clear();
        }
        // A short delay is made up.
        self.next_at = Some((next_at + self.interval).max(now + self.interval / 2));
        Ok(())
    }

    pub(super) fn count_accepted(&mut self, now: Instant) {
        if self.accepted_at.len() == MEASURED_MAX {
            self.accepted_at.pop_front();
        }
        self.accepted_at.push_back(now);
        (self.accepted_in_row, self.throttled_in_row) = ((self.accepted_in_row + 1).min(50), 0);
        self.interval = self.interval.mul_f64(1.0 - 0.002 * f64::from(self.accepted_in_row));
    }

    pub(super) fn count_throttled(&mut self, now: Instant) {
        if let Some(&first) = self.accepted_at.front() {
            self.interval = ((now - first) / self.accepted_at.len() as u32).mul_f64(0.98).min(INTERVAL_MAX);
        }
        (self.accepted_in_row, self.throttled_in_row) = (0, self.throttled_in_row.saturating_add(1));
        self.next_at =
            Some(now + ((self.interval / 20).max(RETRY_STEP_MIN) * self.throttled_in_row).min(INTERVAL_MAX));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sender_reaches_nine_tenths_of_the_rate_with_few_refusals() {
        for (limit, window_ms) in [(1, 1_000), (3, 1_000), (14, 1_000), (30, 60_000)] {
            for is_sliding in [false, true] {
                let (start, mut pace) = (Instant::now(), SendingPace::default());
                let (mut accepted, mut refused) = (Vec::<u64>::new(), 0);
                for ms in (0..40 * window_ms).step_by(5) {
                    let now = start + Duration::from_millis(ms);
                    if pace.take_turn(now).is_err() {
                        continue;
                    }
                    let from =
                        if is_sliding { (ms + 1).saturating_sub(window_ms) } else { ms - ms % window_ms };
                    if accepted.iter().filter(|at| **at >= from).count() < limit {
                        accepted.push(ms);
                        pace.count_accepted(now);
                    } else {
                        refused += 1;
                        pace.count_throttled(now);
                    }
                }
                let case = format!(
                    "{limit} in {window_ms} ms, sliding {is_sliding}: {} sent, {refused} refused",
                    accepted.len()
                );
                assert!(accepted.len() >= 36 * limit && refused < accepted.len(), "{case}");
            }
        }
    }
}
