//! The ready lines of a room: for each performance, the called buyers who are present. They exist only in memory.

use std::collections::BTreeMap;

use earlybird_persistence::PerformanceId;

/// The most buyers in one line. Without a limit, the line of a sold-out performance only grows.
pub(super) const READY_MAX: usize = 10_000;
/// A buyer who has not called for so many whole ticks is removed from the line.
const SILENT_TICKS: u8 = 5;

#[derive(Debug)]
struct ReadyBuyer {
    performance: PerformanceId,
    number: u32,
    silent_ticks: u8,
}

#[derive(Debug, Default)]
pub(super) struct ReadyLines {
    /// The arrivals of each line, by number.
    lines: BTreeMap<PerformanceId, BTreeMap<u32, u32>>,
    /// By arrival. A buyer is in one line at most.
    buyers: BTreeMap<u32, ReadyBuyer>,
}

impl ReadyLines {
    pub(super) fn count_all(&self) -> usize {
        self.buyers.len()
    }

    pub(super) fn count_in(&self, performance: &PerformanceId) -> usize {
        self.lines.get(performance).map_or(0, BTreeMap::len)
    }

    /// The line and the number of an arrival that is ready.
    pub(super) fn find(&self, arrival: u32) -> Option<(&PerformanceId, u32)> {
        self.buyers.get(&arrival).map(|buyer| (&buyer.performance, buyer.number))
    }

    /// The lowest number of a line, and its arrival.
    pub(super) fn first_in(&self, performance: &PerformanceId) -> Option<(u32, u32)> {
        self.lines.get(performance)?.first_key_value().map(|(number, arrival)| (*number, *arrival))
    }

    /// Puts a buyer into a line, or notes that the buyer is still there. A full line drops its highest number (I22).
    pub(super) fn join(&mut self, performance: &PerformanceId, number: u32, arrival: u32) {
        self.remove(arrival);
        self.buyers.insert(arrival, ReadyBuyer { performance: performance.clone(), number, silent_ticks: 0 });
        let line = self.lines.entry(performance.clone()).or_default();
        line.insert(number, arrival);
        if line.len() > READY_MAX
            && let Some((_, last)) = line.pop_last()
        {
            self.buyers.remove(&last);
        }
    }

    pub(super) fn remove(&mut self, arrival: u32) {
        if let Some(buyer) = self.buyers.remove(&arrival)
            && let Some(line) = self.lines.get_mut(&buyer.performance)
        {
            line.remove(&buyer.number);
        }
    }

    /// Counts one tick, and removes the buyers who have been silent for too long.
    pub(super) fn remove_silent(&mut self) {
        self.buyers.retain(|_, buyer| {
            buyer.silent_ticks += 1;
            let is_present = buyer.silent_ticks <= SILENT_TICKS;
            if !is_present && let Some(line) = self.lines.get_mut(&buyer.performance) {
                line.remove(&buyer.number);
            }
            is_present
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn five_silent_ticks_remove_a_buyer_from_the_line() {
        let (mut lines, date) = (ReadyLines::default(), PerformanceId::from("a"));
        lines.join(&date, 1, 11);
        for _ in 0..5 {
            lines.join(&date, 2, 12);
            lines.remove_silent();
        }
        assert_eq!(lines.first_in(&date), Some((1, 11)));
        lines.remove_silent();
        assert_eq!((lines.first_in(&date), lines.count_all()), (Some((2, 12)), 1));
    }

    #[test]
    fn a_buyer_is_in_one_line_at_a_time() {
        let (mut lines, [a, b]) = (ReadyLines::default(), ["a", "b"].map(PerformanceId::from));
        lines.join(&a, 1, 11);
        lines.join(&b, 1, 11);
        assert_eq!((lines.count_in(&a), lines.find(11)), (0, Some((&b, 1))));
    }

    #[test]
    fn a_full_line_keeps_its_lowest_numbers() {
        let (mut lines, date, last) = (ReadyLines::default(), PerformanceId::from("a"), READY_MAX as u32 + 1);
        for number in (2..=last + 1).chain([1]) {
            lines.join(&date, number, number);
        }
        assert_eq!((lines.count_all(), lines.count_in(&date)), (READY_MAX, READY_MAX));
        assert_eq!(
            (lines.first_in(&date), lines.find(last), lines.find(last + 1)),
            (Some((1, 1)), None, None)
        );
    }
}
