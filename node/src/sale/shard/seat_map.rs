//! The seat map for watchers: a snapshot, then deltas that gather the changes of 100 ms or more. Each is encoded once for all
//! watchers.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use arc_swap::ArcSwap;
use bytes::Bytes;
use earlybird_engine::{Counts, Millis, SalePause, SalePhase, SeatIndex, State, Timestamp};
use earlybird_proto::encode_seat_changes;
use parking_lot::Mutex;
use tokio::sync::watch;

use super::free_seats::{FreeSeats, count_free_seats, encode_changed_counts, recount_free_seats};
use super::watcher_groups::WatcherGroups;

/// Shortest and longest time between two deltas.
const PUBLISH_EVERY_MS_MIN: u64 = 100;
const PUBLISH_EVERY_MS_MAX: u64 = 1_000;
/// Limit for the deltas to all watchers of one performance together, in bytes per millisecond. Without it, thousands of
/// watchers of a busy seat map would take processor time from those who buy.
const FEED_BYTES_PER_MS: u64 = 32_000;
/// Deltas kept for watchers that are slow or reconnect: six seconds of a busy sale. A watcher that missed more gets a snapshot.
const DELTAS_KEPT: usize = 64;

/// The state of all seats at one version.
#[derive(Debug)]
pub struct SeatMapSnapshot {
    /// Grows by one with every publication.
    pub version: u64,
    /// Identifies the activation of the shard. Versions can be compared only within one.
    pub generation: u64,
    /// One byte a seat: the number of its [`earlybird_engine::SeatStatus`].
    pub states: Bytes,
    pub counts: Counts,
    /// The free seats by zone and category.
    pub free_seats: Arc<[FreeSeats]>,
    /// The interruption of the sale, if it is paused.
    pub pause: Option<SalePause>,
    /// How often the terms were changed.
    pub terms_revision: u64,
    /// When seats are sold.
    pub phases: Arc<[SalePhase]>,
    /// Whether the performance was cancelled.
    pub is_cancelled: bool,
}

/// What changed from one version to the next.
#[derive(Debug)]
pub struct SeatMapDelta {
    /// Applies to this version.
    pub from_version: u64,
    /// The version after the changes.
    pub version: u64,
    /// The changed seats with their new states, encoded by [`encode_seat_changes`].
    pub changes: Bytes,
    /// What differs of the free seats by zone and category, encoded by [`earlybird_proto::encode_free_seats_changes`].
    pub free_seats_changes: Bytes,
    /// The interruption of the sale at the version after the changes, if it is paused then.
    pub pause: Option<SalePause>,
    /// How often the terms were changed until then.
    pub terms_revision: u64,
    /// When seats are sold, if the terms have changed since the version before.
    pub new_phases: Option<Arc<[SalePhase]>>,
    /// Whether the performance was cancelled by then.
    pub is_cancelled: bool,
}

/// One message to a watcher.
#[derive(Clone, Debug)]
pub enum SeatMapUpdate {
    /// Replaces the seat map that the watcher has.
    Snapshot(Arc<SeatMapSnapshot>),
    /// Changes the seat map that the watcher has.
    Delta(Arc<SeatMapDelta>),
}

/// Publishes the seat map of a performance.
pub(crate) struct SeatMapFeed {
    current: ArcSwap<SeatMapSnapshot>,
    recent: Mutex<VecDeque<Arc<SeatMapDelta>>>,
    /// Time until the next delta.
    pause_ms: AtomicU64,
    watchers: WatcherGroups,
}

impl SeatMapFeed {
    pub(super) fn new(state: &State, generation: u64) -> Self {
        let states: Bytes = (0..state.capacity()).map(|seat| status_byte(state, seat)).collect();
        let first = SeatMapSnapshot {
            version: 1,
            generation,
            free_seats: count_free_seats(state.layout(), &states),
            states,
            counts: state.counts(),
            pause: state.pause().cloned(),
            terms_revision: state.terms_revision(),
            phases: state.settings().phases.as_slice().into(),
            is_cancelled: state.cancelled_at().is_some(),
        };
        Self {
            current: ArcSwap::from_pointee(first),
            recent: Mutex::new(VecDeque::with_capacity(DELTAS_KEPT)),
            pause_ms: AtomicU64::new(PUBLISH_EVERY_MS_MIN),
            watchers: WatcherGroups::default(),
        }
    }

    pub(super) fn current(&self) -> Arc<SeatMapSnapshot> {
        self.current.load_full()
    }

    /// Publishes the changed seats, and what has changed of the sale, if there is any of these. Empties `changed`, which may name a
    /// seat twice or one that has changed back.
    pub(crate) fn publish_changes(&self, state: &State, changed: &mut Vec<SeatIndex>) {
        changed.sort_unstable();
        changed.dedup();
        let before = self.current.load_full();
        changed.retain(|seat| before.states[seat.as_usize()] != status_byte(state, seat.0));
        let has_new_terms = before.terms_revision != state.terms_revision();
        let is_cancelled = state.cancelled_at().is_some();
        let is_same_sale =
            !has_new_terms && before.pause.as_ref() == state.pause() && before.is_cancelled == is_cancelled;
        if changed.is_empty() && is_same_sale {
            return;
        }
        let mut states = before.states.to_vec();
        for seat in changed.iter() {
            states[seat.as_usize()] = status_byte(state, seat.0);
        }
        let free_seats =
            recount_free_seats(&before.free_seats, state.layout(), changed, [&before.states, &states]);
        let new_phases: Option<Arc<[SalePhase]>> =
            has_new_terms.then(|| state.settings().phases.as_slice().into());
        let version = before.version + 1;
        let delta = Arc::new(SeatMapDelta {
            from_version: before.version,
            version,
            changes: encode_seat_changes(changed.iter().map(|seat| (seat.0, states[seat.as_usize()]))),
            free_seats_changes: encode_changed_counts(&before.free_seats, &free_seats),
            pause: state.pause().cloned(),
            terms_revision: state.terms_revision(),
            new_phases,
            is_cancelled,
        });
        changed.clear();
        // Under the lock, so that a watcher who sees the new version finds its delta.
        let mut recent = self.recent.lock();
        self.current.store(Arc::new(SeatMapSnapshot {
            version,
            generation: before.generation,
            states: states.into(),
            counts: state.counts(),
            free_seats,
            pause: delta.pause.clone(),
            terms_revision: delta.terms_revision,
            phases: delta.new_phases.as_ref().map_or_else(|| Arc::clone(&before.phases), Arc::clone),
            is_cancelled,
        }));
        if recent.len() == DELTAS_KEPT {
            recent.pop_front();
        }
        let delta_bytes = delta.changes.len() + delta.free_seats_changes.len();
        recent.push_back(delta);
        drop(recent);
        self.pause_ms.store(pause_ms(delta_bytes, self.watchers.count_watchers()), Ordering::Relaxed);
        self.watchers.wake_all();
    }

    /// What a watcher with this version needs next: the delta after it if that is kept, else a snapshot. None if it has the newest.
    fn find_update(&self, version: Option<u64>) -> Option<SeatMapUpdate> {
        if version == Some(self.current.load().version) {
            return None;
        }
        let recent = self.recent.lock();
        Some(match recent.iter().rfind(|delta| Some(delta.from_version) == version) {
            Some(delta) => SeatMapUpdate::Delta(Arc::clone(delta)),
            None => SeatMapUpdate::Snapshot(self.current()),
        })
    }

    /// When the next delta may be published after one at `published_at`.
    pub(crate) fn next_publication(&self, published_at: Timestamp) -> Timestamp {
        published_at.plus(Millis(self.pause_ms.load(Ordering::Relaxed)))
    }

    pub(super) fn is_watched(&self) -> bool {
        self.watchers.count_watchers() > 0
    }

    /// Ends all watches.
    pub(super) fn close(&self) {
        self.watchers.close();
    }
}

fn status_byte(state: &State, seat: u32) -> u8 {
    state.seat_status(SeatIndex(seat)).map_or(0, |status| status as u8)
}

/// A watch of one seat map. All watches share the same deltas.
pub struct SeatMapWatch {
    shard: Arc<super::Shard>,
    /// The version that the watcher has; none until it has a snapshot of this activation.
    version: Option<u64>,
    /// Tells that there may be a later one. None if the shard was closed before the watch began.
    turn: Option<watch::Receiver<()>>,
}

impl SeatMapWatch {
    /// Begins with the deltas after `resume` (generation and version) if all of them are still kept, else with a snapshot.
    pub(super) fn new(shard: Arc<super::Shard>, resume: Option<(u64, u64)>) -> Self {
        let feed = &shard.seat_map;
        let resume = resume.filter(|(generation, _)| *generation == feed.current.load().generation);
        let turn = feed.watchers.add_watcher();
        Self { shard, version: resume.map(|(_, version)| version), turn }
    }

    /// The activation that is watched.
    pub(crate) fn shard(&self) -> &super::Shard {
        &self.shard
    }

    /// The next update. None when the shard was closed: ask the directory for the performance again, and resume the watch.
    pub async fn next(&mut self) -> Option<SeatMapUpdate> {
        loop {
            if let Some(update) = self.shard.seat_map.find_update(self.version) {
                self.version = Some(match &update {
                    SeatMapUpdate::Snapshot(snapshot) => snapshot.version,
                    SeatMapUpdate::Delta(delta) => delta.version,
                });
                return Some(update);
            }
            if self.turn.as_mut()?.changed().await.is_err() {
                // What was published last may not have had its turn.
                self.turn = None;
            }
        }
    }
}

/// Time until the next delta, after one of this size went to this many watchers.
fn pause_ms(delta_bytes: usize, watchers: usize) -> u64 {
    (delta_bytes as u64 * watchers as u64 / FEED_BYTES_PER_MS)
        .clamp(PUBLISH_EVERY_MS_MIN, PUBLISH_EVERY_MS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::GrpcConfig;

    #[test]
    fn many_watchers_of_much_news_are_told_less_often() {
        assert_eq!(pause_ms(200, 2_000), 100);
        assert_eq!(pause_ms(10_000, 2_000), 625);
        assert_eq!(pause_ms(100_000, 100_000), 1_000);
        assert_eq!(pause_ms(10_000, 0), 100);
        // Those of one buyer slow nobody down, even when ten thousand seats change at once.
        let changes = encode_seat_changes((0..10_000).map(|seat| (seat, 1)));
        assert_eq!(pause_ms(changes.len(), GrpcConfig::default().calls_per_buyer_max), 100);
    }
}
