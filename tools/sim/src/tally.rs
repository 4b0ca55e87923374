//! Records when a run reaches a recovery path or a rare situation, and whether other work was in flight then.
//!
//! Other work is in flight while two different clients wait for an answer. One of them may have caused the event, so at least one has
//! not. The probes of the checks, watches and readers of the feed do not count.

use std::collections::BTreeMap;
use std::ops::Range;

/// All times are in the milliseconds of `Moment::ms`.
#[derive(Default)]
pub(crate) struct Tally {
    /// The times of each path and situation, by its description.
    events: BTreeMap<&'static str, Vec<u64>>,
    /// Each attempt of a call, with its client.
    attempts: Vec<(String, Range<u64>)>,
}

impl Tally {
    pub(crate) fn add_event(&mut self, description: &'static str, ms: u64) {
        self.events.entry(description).or_default().push(ms);
    }

    pub(crate) fn add_attempt(&mut self, client: &str, span: Range<u64>) {
        self.attempts.push((client.to_owned(), span));
    }

    /// The description of all that the run has reached, and whether it did so at least once with other work in flight.
    pub(crate) fn list_reached(&self) -> BTreeMap<String, bool> {
        let is_busy = |ms: &u64| {
            let mut waiting = self.attempts.iter().filter(|(_, span)| span.contains(ms));
            waiting.next().is_some_and(|(first, _)| waiting.any(|(other, _)| other != first))
        };
        self.events.iter().map(|(text, times)| ((*text).to_owned(), times.iter().any(is_busy))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_work_needs_open_calls_of_two_clients() {
        let mut tally = Tally::default();
        for (client, span) in [("kim", 0..20), ("kim", 0..40), ("lee", 30..50)] {
            tally.add_attempt(client, span);
        }
        for (text, ms) in [("one client", 10), ("two clients", 10), ("two clients", 30), ("answered", 40)] {
            tally.add_event(text, ms);
        }
        let expected = [("one client", false), ("two clients", true), ("answered", false)];
        assert_eq!(tally.list_reached(), expected.map(|(text, is_busy)| (text.to_owned(), is_busy)).into());
    }
}
