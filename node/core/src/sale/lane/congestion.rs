//! Backpressure from a healthy store that takes entries more slowly than they are decided.
//!
//! The journal has one order, so nothing overtakes the entries in a lane. A backlog is therefore kept in the inboxes, where payments
//! go first and holds can still be refused. See `actor/backpressure.rs`.

use std::sync::atomic::Ordering;
use std::time::Duration;

use super::Lane;
use crate::sale::actor::BATCH_COMMANDS_MAX;

/// Actors wait while the lane has more. It covers the longest `shard.tick`, so the store has work until they look again.
const DELAY_FROM: Backlog = Backlog { commits: 2, time: Duration::from_millis(100) };
/// With default settings, one session alone cannot have so many commands in flight.
const SHED_FROM: Backlog = Backlog { commits: 5, time: Duration::from_secs(1) };
/// Actors also wait from here on, however fast the store is. The rest of the lane is for batches that are being decided.
const FULLNESS_MAX: f64 = 0.75;
/// A store that takes longer for one commit is in trouble. Its callers must hear `STORE_UNAVAILABLE`.
const STALL_AFTER: Duration = Duration::from_secs(1);

/// A backlog of at least so many commits, which take longer than this.
#[derive(Clone, Copy)]
struct Backlog {
    commits: usize,
    time: Duration,
}

impl Lane {
    /// Whether actors must leave their commands in their inboxes for now.
    pub(crate) fn is_behind(&self) -> bool {
        let commits = self.count_commits(self.depth());
        let is_filling = commits >= DELAY_FROM.commits && self.fullness() > FULLNESS_MAX;
        // An order costs the store many times as much as a hold, which the pace shows only after its commit.
        let has_many_orders = self.count_commits(self.queued_rows.load(Ordering::Relaxed)) > 0;
        (is_filling || has_many_orders || self.exceeds(commits, DELAY_FROM))
            && !self.is_failing()
            && self.append_age() <= STALL_AFTER
    }

    /// Whether a new hold would wait too long behind the lane and so many commands of its inbox.
    pub(crate) fn is_overloaded(&self, undecided: usize) -> bool {
        // A disk that flushes slows a few commits, and the store then catches up.
        Duration::from_micros(self.saturated_micros.load(Ordering::Relaxed)) >= SHED_FROM.time
            && self.exceeds(self.count_commits(self.depth() + undecided), SHED_FROM)
    }

    /// The depth of the lane must still include the commit.
    pub(super) fn record_commit_time(&self, took: Duration) {
        let [last, before] = &self.commit_micros;
        let micros = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        before.store(last.swap(micros, Ordering::Relaxed), Ordering::Relaxed);
        if self.count_commits(self.depth()) > 0 {
            self.saturated_micros.fetch_add(micros, Ordering::Relaxed);
        } else {
            self.saturated_micros.store(0, Ordering::Relaxed);
        }
    }

    /// The number of full commits. Each takes at least one whole batch of an actor.
    fn count_commits(&self, commands: usize) -> usize {
        commands / self.config.flush_entries_max.max(BATCH_COMMANDS_MAX)
    }

    fn exceeds(&self, commits: usize, limit: Backlog) -> bool {
        // The faster of two, because one slow commit does not predict the next.
        let pace = self.commit_micros.iter().map(|micros| micros.load(Ordering::Relaxed)).min().unwrap_or(0);
        commits >= limit.commits && Duration::from_micros(pace.saturating_mul(commits as u64)) > limit.time
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;
    use crate::config::LaneConfig;

    fn make_lane(commits: usize, times_ms: [u64; 2]) -> Lane {
        let lane = Lane::new(LaneConfig::default());
        lane.depth.store(commits * lane.config.flush_entries_max, Ordering::Relaxed);
        times_ms.into_iter().for_each(|ms| lane.record_commit_time(Duration::from_millis(ms)));
        lane
    }

    #[test]
    fn lane_is_behind_with_a_tenth_of_a_second_or_three_quarters_of_its_limit() {
        for (commits, times_ms, expected) in [
            (2, [51, 51], true),
            (2, [50, 50], false),
            (10, [900, 5], false),
            (10, [5, 900], false),
            (1, [900, 900], false),
            (96, [1, 1], false),
            (97, [1, 1], true),
        ] {
            assert_eq!(make_lane(commits, times_ms).is_behind(), expected, "{commits} of {times_ms:?} ms");
        }
    }

    #[test]
    fn lane_is_behind_with_a_commit_of_orders_in_its_queue() {
        for (orders, expected) in [(1_023, false), (1_024, true)] {
            let lane = make_lane(1, [1, 1]);
            lane.queued_rows.store(orders, Ordering::Relaxed);
            assert_eq!(lane.is_behind(), expected, "{orders}");
        }
    }

    #[test]
    fn lane_is_overloaded_with_a_second_of_work_from_more_than_one_session() {
        for (undecided, ms, expected) in
            [(8 * 1_024, 101, true), (8 * 1_024, 100, false), (2 * 1_024, 900, false)]
        {
            let lane = make_lane(2, [ms, ms]);
            (0..8).for_each(|_| lane.record_commit_time(Duration::from_millis(ms)));
            assert_eq!(lane.is_overloaded(undecided), expected, "{undecided} at {ms} ms");
        }
    }

    #[test]
    fn slow_commits_shed_holds_only_after_a_second_without_catching_up() {
        let lane = make_lane(20, [200, 200]);
        let is_overloaded_after = |commits: usize| {
            (0..commits).for_each(|_| lane.record_commit_time(Duration::from_millis(200)));
            lane.is_overloaded(0)
        };
        assert!(lane.is_behind() && !is_overloaded_after(2));
        assert!(is_overloaded_after(1));

        let backlog = lane.depth.swap(100, Ordering::Relaxed);
        lane.record_commit_time(Duration::from_millis(5));
        lane.depth.store(backlog, Ordering::Relaxed);
        assert!(!is_overloaded_after(4));
    }

    #[tokio::test(start_paused = true)]
    async fn store_that_fails_or_stalls_delays_no_decision() {
        let (failing, stalled) = (make_lane(100, [50, 50]), make_lane(100, [50, 50]));
        failing.failing.store(true, Ordering::Relaxed);
        *stalled.appending_since.lock() = Some(Instant::now());
        assert!(!failing.is_behind() && stalled.is_behind());
        tokio::time::advance(2 * STALL_AFTER).await;
        assert!(!stalled.is_behind());
    }
}
