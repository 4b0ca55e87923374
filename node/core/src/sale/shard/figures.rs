//! How the sale of a performance goes, counted since it is in memory, for whoever watches it.
//!
//! Sessions count on all cores at once, up to a million commands a second. So they add what a whole batch came to in one go, and the
//! counters share no cache line with what the shard's other users read.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use earlybird_engine::{Action, SeatChoice, SeatIndex};
use earlybird_proto::Reason;

use super::Shard;

/// Two for each doubling of a microsecond, up to two minutes. Longer times count as those.
const STEPS: usize = 54;

#[repr(align(128))]
pub struct SaleFigures {
    /// How often commands ended with each reason; with success in the place of the reason 0, which is not used.
    outcomes: [AtomicU64; Reason::ALL.len()],
    /// How many commands were answered within each step of time.
    times: [AtomicU64; STEPS],
    /// How often each seat was asked for. Made when somebody asks for one.
    requests: OnceLock<Box<[AtomicU32]>>,
    capacity: u32,
    /// The count of `SEAT_TAKEN` at the last call of [`Self::take_new_rejections`].
    rejections_taken: AtomicU64,
    /// The same for `OVERLOADED` and [`Self::take_new_overloads`].
    overloads_taken: AtomicU64,
}

impl SaleFigures {
    pub(super) fn new(capacity: u32) -> Self {
        Self {
            outcomes: [const { AtomicU64::new(0) }; Reason::ALL.len()],
            times: [const { AtomicU64::new(0) }; STEPS],
            requests: OnceLock::new(),
            capacity,
            rejections_taken: AtomicU64::new(0),
            overloads_taken: AtomicU64::new(0),
        }
    }

    /// Counts commands with the same outcome: a reason, or none for success.
    pub fn count_commands(&self, outcome: Option<Reason>, times: u64) {
        self.outcomes[outcome.map_or(0, |reason| reason as usize)].fetch_add(times, Relaxed);
    }

    /// Counts the time between a command and its reply.
    pub fn count_answer(&self, time: Duration) {
        self.times[step_of(time)].fetch_add(1, Relaxed);
    }

    /// Counts the seats that a command asks for, if it wants to hold seats by their number.
    pub fn count_requests(&self, action: &Action) {
        if let Action::Hold { seats, .. } = action {
            self.count_seats(seats);
        } else if let Action::HoldWithAccess { request, .. } = action
            && let SeatChoice::Named(seats) = &request.seats
        {
            self.count_seats(seats);
        }
    }

    /// Counts one request for each of these seats.
    #[inline]
    pub fn count_seats(&self, seats: &[SeatIndex]) {
        let requests = self.requests.get_or_init(|| (0..self.capacity).map(|_| AtomicU32::new(0)).collect());
        for request in seats.iter().filter_map(|seat| requests.get(seat.as_usize())) {
            // Without `fetch_add`, a core does not wait until another one has parted with the seat that everybody wants. Of two requests
            // in the same moment one may be lost, which no heat map shows.
            request.store(request.load(Relaxed).saturating_add(1), Relaxed);
        }
    }

    /// The number of commands that were done.
    #[must_use]
    pub fn count_accepted(&self) -> u64 {
        self.outcomes[0].load(Relaxed)
    }

    /// How many holds were rejected with `SEAT_TAKEN` since the last call. Only the performance's committer calls this.
    pub(in crate::sale) fn take_new_rejections(&self) -> u64 {
        let total = self.outcomes[Reason::SeatTaken as usize].load(Relaxed);
        total.saturating_sub(self.rejections_taken.swap(total, Relaxed))
    }

    /// How many commands were refused with `OVERLOADED` since the last call.
    pub(crate) fn take_new_overloads(&self) -> u64 {
        let total = self.outcomes[Reason::Overloaded as usize].load(Relaxed);
        total.saturating_sub(self.overloads_taken.swap(total, Relaxed))
    }

    /// The reasons for which commands were refused, each with their number.
    pub fn count_refused_by_reason(&self) -> impl Iterator<Item = (Reason, u64)> {
        let counts = Reason::ALL.iter().zip(&self.outcomes).skip(1);
        counts.map(|(&reason, count)| (reason, count.load(Relaxed))).filter(|(_, count)| *count > 0)
    }

    /// How many commands were answered within a time, but not within the one before it.
    pub fn count_answered_by_time(&self) -> impl Iterator<Item = (Duration, u64)> {
        let counts = self.times.iter().enumerate().map(|(step, count)| (end_of(step), count.load(Relaxed)));
        counts.filter(|(_, count)| *count > 0)
    }

    /// How often each seat was asked for; empty if none was.
    #[must_use]
    pub fn requests(&self) -> Vec<u32> {
        let requests = self.requests.get().into_iter().flat_map(|requests| requests.iter());
        requests.map(|count| count.load(Relaxed)).collect()
    }
}

impl Shard {
    #[must_use]
    pub fn figures(&self) -> &SaleFigures {
        &self.figures
    }
}

/// The step of a time. Each doubling has two, of which the second begins half-way.
fn step_of(time: Duration) -> usize {
    let micros = u64::try_from(time.as_micros()).unwrap_or(u64::MAX).max(1);
    let doublings = micros.ilog2();
    let is_second = doublings > 0 && (micros >> (doublings - 1)) & 1 == 1;
    (2 * doublings as usize + usize::from(is_second)).min(STEPS - 1)
}

/// What all times of a step are below.
fn end_of(step: usize) -> Duration {
    let doubling = Duration::from_micros(1 << (step / 2));
    if step.is_multiple_of(2) { doubling * 3 / 2 } else { doubling * 2 }
}

#[cfg(test)]
mod tests {
    use earlybird_engine::SeatIndex;

    use super::*;

    #[test]
    fn a_time_lies_within_its_step() {
        for micros in (1..10_000).chain([123_456, 1_000_000, 99_999_999]) {
            let time = Duration::from_micros(micros);
            let step = step_of(time);
            assert!(time < end_of(step), "{time:?} in step {step}");
            assert!(step == 0 || time >= end_of(step - 1), "{time:?} in step {step}");
        }
        assert_eq!((step_of(Duration::ZERO), step_of(Duration::MAX)), (0, STEPS - 1));
    }

    #[test]
    fn what_was_counted_is_told() {
        let figures = SaleFigures::new(3);
        assert!(figures.requests().is_empty());
        // A seat that does not exist is refused later.
        for seats in [&[0, 2][..], &[2], &[3]] {
            let seats = seats.iter().copied().map(SeatIndex).collect();
            figures.count_requests(&Action::Hold { buyer: "ann".into(), grade: None, seats });
        }
        figures.count_commands(None, 2);
        figures.count_commands(Some(Reason::SeatTaken), 5);
        figures.count_answer(Duration::from_millis(1));
        assert_eq!(figures.requests(), [1, 0, 2]);
        assert_eq!(figures.count_accepted(), 2);
        assert_eq!(figures.count_refused_by_reason().collect::<Vec<_>>(), [(Reason::SeatTaken, 5)]);
        assert_eq!(figures.count_answered_by_time().collect::<Vec<_>>(), [(Duration::from_micros(1024), 1)]);
    }
}
