//! The numbers that no buyer will answer: their buyers have left, were erased, or were admitted by hand. Calls skip them.

use std::collections::BTreeSet;

use earlybird_draw::Shuffle;

/// A drawn number takes 90 hashes, so one tick computes at most so many. The others follow in later ticks.
const DRAWN_PER_TICK_MAX: usize = 4_096;

#[derive(Debug, Default)]
pub(super) struct DeadNumbers {
    /// Dead arrivals whose numbers are not computed yet.
    arrivals: Vec<u32>,
    /// Dead numbers that are not called yet.
    numbers: BTreeSet<u32>,
}

impl DeadNumbers {
    pub(super) fn add_arrival(&mut self, arrival: u32) {
        self.arrivals.push(arrival);
    }

    /// The highest called number after `calls` further live numbers. `shuffle` is the room's draw, if it had one.
    pub(super) fn skip(&mut self, shuffle: Option<&Shuffle>, called: u32, calls: u32) -> u32 {
        let kept = shuffle.map_or(0, |_| self.arrivals.len().saturating_sub(DRAWN_PER_TICK_MAX));
        let numbers = self
            .arrivals
            .drain(kept..)
            .map(|arrival| shuffle.map_or(arrival, |draw| draw.number_of(arrival)));
        self.numbers.extend(numbers.filter(|number| *number > called));
        let mut last = called.saturating_add(calls);
        while self.numbers.first().is_some_and(|dead| *dead <= last) {
            self.numbers.pop_first();
            last = last.saturating_add(1);
        }
        last
    }
}
