//! The queue of payments at a provider with a rate limit. Times are seconds of the sale.

use std::collections::VecDeque;

const PEAK_WINDOW_S: f64 = 10.0;

#[derive(Debug, Default)]
pub(super) struct PaymentQueue {
    next_turn_s: f64,
    /// When the payments of the last window began.
    recent_s: VecDeque<f64>,
    pub(super) peak_per_second: f64,
    pub(super) wait_max_s: f64,
}

impl PaymentQueue {
    /// Adds a payment, and returns when the provider takes it.
    pub(super) fn join(&mut self, now_s: f64, rate: Option<u32>) -> f64 {
        while self.recent_s.pop_front_if(|began_s| *began_s <= now_s - PEAK_WINDOW_S).is_some() {}
        self.recent_s.push_back(now_s);
        self.peak_per_second = self.peak_per_second.max(self.recent_s.len() as f64 / PEAK_WINDOW_S);
        let turn_s = self.next_turn_s.max(now_s);
        self.next_turn_s = turn_s + rate.map_or(0.0, |rate| 1.0 / f64::from(rate));
        self.wait_max_s = self.wait_max_s.max(turn_s - now_s);
        turn_s
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn payments_beyond_the_rate_wait_their_turn() {
        let (mut limited, mut unlimited) = (PaymentQueue::default(), PaymentQueue::default());
        let times_s = [5.0, 5.0, 5.0, 5.5, 20.0];
        assert_eq!(times_s.map(|now_s| limited.join(now_s, Some(2))), [5.0, 5.5, 6.0, 6.5, 20.0]);
        assert_eq!((limited.wait_max_s, limited.peak_per_second), (1.0, 0.4));
        assert_eq!(times_s.map(|now_s| unlimited.join(now_s, None)), times_s);
    }
}
