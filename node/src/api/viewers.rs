//! Decides whether a seat map gets a stream or polls, and how often it polls.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

/// With the second in a proxy's cache, a change is seen within three seconds.
const POLL_INTERVAL_MIN: Duration = Duration::from_millis(1_500);
const POLL_INTERVAL_MAX: Duration = Duration::from_secs(10);
/// Past this many viewers, the interval grows with their number.
const VIEWERS_AT_MIN: u32 = 5_000;
/// New maps poll for this long after a refusal. Otherwise a whole crowd would ask for each stream that ends.
const CROWDED_FOR: Duration = Duration::from_secs(10);

pub(crate) struct Viewers {
    streams_max: usize,
    session_ttl: Duration,
    /// Each open stream has a clone.
    streams: Arc<()>,
    crowded_until: Mutex<Instant>,
    sessions: Mutex<SessionCounts>,
}

/// A cache hides the polls from the node. But each open map needs a new session in each `session_ttl`.
struct SessionCounts {
    period_start: Instant,
    present: u32,
    previous: u32,
}

impl Viewers {
    pub(crate) fn new(streams_max: usize, session_ttl: Duration) -> Self {
        let now = Instant::now();
        let sessions = Mutex::new(SessionCounts { period_start: now, present: 0, previous: 0 });
        Self { streams_max, session_ttl, streams: Arc::default(), crowded_until: Mutex::new(now), sessions }
    }

    /// Counts a stream until the result is dropped. None if the map has to poll.
    pub(crate) fn open_stream(&self, can_poll: bool) -> Option<Arc<()>> {
        let mut crowded_until = self.crowded_until.lock();
        if can_poll && self.is_full() {
            *crowded_until = Instant::now() + CROWDED_FOR;
            return None;
        }
        Some(Arc::clone(&self.streams))
    }

    pub(crate) fn count_session(&self) {
        self.estimate_viewers(1);
    }

    /// None while a new map can have a stream.
    pub(crate) fn choose_poll_interval(&self) -> Option<Duration> {
        let interval = POLL_INTERVAL_MIN * self.estimate_viewers(0) / VIEWERS_AT_MIN;
        let is_crowded =
            self.is_full() || interval > POLL_INTERVAL_MIN || Instant::now() < *self.crowded_until.lock();
        // Whole seconds, so that the resource's etag does not change with each session.
        is_crowded
            .then(|| Duration::from_secs(interval.as_secs()).clamp(POLL_INTERVAL_MIN, POLL_INTERVAL_MAX))
    }

    fn is_full(&self) -> bool {
        Arc::strong_count(&self.streams) > self.streams_max
    }

    /// The sessions of the last `session_ttl`, with `new` further ones.
    fn estimate_viewers(&self, new: u32) -> u32 {
        let mut counts = self.sessions.lock();
        let periods = counts.period_start.elapsed().div_duration_f64(self.session_ttl);
        if periods >= 1.0 {
            let previous = if periods < 2.0 { counts.present } else { 0 };
            *counts = SessionCounts {
                period_start: counts.period_start + self.session_ttl * periods as u32,
                present: 0,
                previous,
            };
        }
        counts.present = counts.present.saturating_add(new);
        counts.present.saturating_add((f64::from(counts.previous) * (1.0 - periods.fract())) as u32)
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    const TTL: Duration = Duration::from_secs(600);

    #[tokio::test(start_paused = true)]
    async fn only_maps_that_can_poll_are_refused_a_stream() {
        let viewers = Viewers::new(1, TTL);
        assert_eq!(viewers.choose_poll_interval(), None);
        let streams = [true, true, false].map(|can_poll| viewers.open_stream(can_poll));
        assert_eq!(streams.each_ref().map(Option::is_some), [true, false, true]);
        drop(streams);
        assert_eq!(viewers.choose_poll_interval(), Some(POLL_INTERVAL_MIN));
        advance(CROWDED_FOR).await;
        assert_eq!(viewers.choose_poll_interval(), None);
    }

    #[tokio::test(start_paused = true)]
    async fn poll_interval_follows_the_size_of_the_crowd() {
        let viewers = Viewers::new(0, TTL);
        for (sessions, ms) in [(3_000, 1_500), (17_000, 6_000), (20_000, 10_000)] {
            (0..sessions).for_each(|_| viewers.count_session());
            assert_eq!(viewers.choose_poll_interval(), Some(Duration::from_millis(ms)));
        }
        advance(TTL * 3 / 2).await;
        assert_eq!(viewers.choose_poll_interval(), Some(Duration::from_secs(6)));
        advance(TTL).await;
        assert_eq!(viewers.choose_poll_interval(), Some(POLL_INTERVAL_MIN));
    }
}
