//! The recent pace of a room, from which pages estimate a buyer's wait.

use std::collections::VecDeque;
use std::time::Duration;

/// Calls come in bursts, so the rates are means over so many ticks.
const WINDOW_TICKS: usize = 60;

#[derive(Debug)]
struct TickCounts {
    elapsed: Duration,
    calls: u32,
    admissions: u32,
}

#[derive(Debug, Default)]
pub(super) struct RecentRates {
    /// The newest tick is last.
    ticks: VecDeque<TickCounts>,
}

impl RecentRates {
    pub(super) fn begin_tick(&mut self, elapsed: Duration) {
        if self.ticks.len() == WINDOW_TICKS {
            self.ticks.pop_front();
        }
        self.ticks.push_back(TickCounts { elapsed, calls: 0, admissions: 0 });
    }

    pub(super) fn count_calls(&mut self, calls: u32) {
        if let Some(tick) = self.ticks.back_mut() {
            tick.calls += calls;
        }
    }

    pub(super) fn count_admissions(&mut self, admissions: u32) {
        if let Some(tick) = self.ticks.back_mut() {
            tick.admissions += admissions;
        }
    }

    pub(super) fn calls_per_minute(&self) -> f64 {
        self.per_minute(|tick| tick.calls)
    }

    pub(super) fn admissions_per_minute(&self) -> f64 {
        self.per_minute(|tick| tick.admissions)
    }

    fn per_minute(&self, count: impl Fn(&TickCounts) -> u32) -> f64 {
        let elapsed: Duration = self.ticks.iter().map(|tick| tick.elapsed).sum();
        let total: u32 = self.ticks.iter().map(count).sum();
        if elapsed.is_zero() { 0.0 } else { f64::from(total) * 60.0 / elapsed.as_secs_f64() }
    }
}
