//! The seat map for watchers: a snapshot, then at most ten deltas a second. Each is encoded once for all
//! watchers who need it.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use arc_swap::ArcSwap;
use bytes::Bytes;
use earlybird_engine::{Counts, Millis, SalePause, SalePhase, SeatIndex, State, Timestamp};
use earlybird_proto::{FreeSeatsChanges, SeatChanges, encode_free_seats_changes, encode_seat_changes};
use parking_lot::Mutex;
use tokio::sync::watch;

use super::free_seats::{FreeSeats, count_free_seats, encode_changed_counts, recount_free_seats};
use super::watcher_groups::WatcherGroups;

/// Shortest and longest time between two deltas.
const PUBLISH_EVERY_MS_MIN: u64 = 100;
const PUBLISH_EVERY_MS_MAX: u64 = 1_000;
/// The shortest time while waking all watchers takes over 100 ms. No watcher gets more messages by it, only fresher ones.
const PUBLISH_EVERY_MS_MIN_IN_A_CROWD: u64 = 50;
/// Missed deltas are sent as one if they have at most so many bytes together. Few, since the actor cannot publish while they are joined.
const JOINED_BYTES_MAX: usize = 1_000;
/// Limit for the deltas to all watchers of one performance together, in bytes per millisecond. Without it, thousands of
/// watchers of a busy seat map would take processor time from those who buy.
const FEED_BYTES_PER_MS: u64 = 32_000;
/// Deltas kept for watchers that are slow or reconnect: three to six seconds of a busy sale. A watcher that missed more gets a snapshot.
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
    pub phases: Arc<[PublishedPhase]>,
    /// Whether the performance was cancelled.
    pub is_cancelled: bool,
}

/// A sale phase, and the id of its waiting room if it has one.
pub type PublishedPhase = (SalePhase, Option<Box<str>>);

fn copy_phases(state: &State) -> Arc<[PublishedPhase]> {
    state.settings().phases_with_rooms().map(|(phase, room)| (phase.clone(), room.map(Box::from))).collect()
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
    /// When seats are sold, if the terms have changed since `from_version`.
    pub new_phases: Option<Arc<[PublishedPhase]>>,
    /// Whether the performance was cancelled by then.
    pub is_cancelled: bool,
}

impl SeatMapDelta {
    fn count_bytes(&self) -> usize {
        self.changes.len() + self.free_seats_changes.len()
    }

    /// One delta that does what these do, which follow each other. None if there are none.
    fn join_deltas(deltas: &[&Self]) -> Option<Self> {
        let (first, last) = (deltas.first()?, deltas.last()?);
        let (mut seats, mut free_seats) = (BTreeMap::new(), BTreeMap::new());
        for delta in deltas {
            seats.extend(SeatChanges::new(delta.changes.clone()));
            free_seats.extend(FreeSeatsChanges(delta.free_seats_changes.clone()));
        }
        Some(Self {
            from_version: first.from_version,
            changes: encode_seat_changes(seats.into_iter()),
            free_seats_changes: encode_free_seats_changes(free_seats.into_iter()),
            pause: last.pause.clone(),
            new_phases: deltas.iter().rev().find_map(|delta| delta.new_phases.clone()),
            ..**last
        })
    }
}

/// The deltas that watchers may still need.
#[derive(Default)]
struct RecentDeltas {
    /// As they were published, the oldest first.
    published: VecDeque<Arc<SeatMapDelta>>,
    /// From earlier versions to the newest, as far as somebody has asked for them.
    joined: Vec<Arc<SeatMapDelta>>,
}

impl RecentDeltas {
    fn add_delta(&mut self, delta: Arc<SeatMapDelta>) {
        if self.published.len() == DELTAS_KEPT {
            self.published.pop_front();
        }
        self.published.push_back(delta);
        self.joined.clear();
    }

    /// The delta from a version to the newest if that is small, else to the next. None if the version is not kept.
    fn find_from(&mut self, version: u64) -> Option<Arc<SeatMapDelta>> {
        if let Some(joined) = self.joined.iter().find(|joined| joined.from_version == version) {
            return Some(Arc::clone(joined));
        }
        let next = self.published.iter().rposition(|delta| delta.from_version == version)?;
        let missed = self.published.range(next..).map(|delta| &**delta);
        if missed.len() == 1
            || missed.clone().map(SeatMapDelta::count_bytes).sum::<usize>() > JOINED_BYTES_MAX
        {
            return Some(Arc::clone(&self.published[next]));
        }
        let joined = Arc::new(SeatMapDelta::join_deltas(&missed.collect::<Vec<_>>())?);
        self.joined.push(Arc::clone(&joined));
        Some(joined)
    }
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
    recent: Mutex<RecentDeltas>,
    /// Time until the next delta.
    pause_ms: AtomicU64,
    watchers: WatcherGroups,
}

impl SeatMapFeed {
    pub(super) fn new(state: &State, generation: u64, cores: usize) -> Self {
        let states: Bytes = (0..state.capacity()).map(|seat| status_byte(state, seat)).collect();
        let first = SeatMapSnapshot {
            version: 1,
            generation,
            free_seats: count_free_seats(state.layout(), &states),
            states,
            counts: state.public_counts(),
            pause: state.pause().cloned(),
            terms_revision: state.terms_revision(),
            phases: copy_phases(state),
            is_cancelled: state.cancelled_at().is_some(),
        };
        Self {
            current: ArcSwap::from_pointee(first),
            recent: Mutex::default(),
            pause_ms: AtomicU64::new(PUBLISH_EVERY_MS_MIN),
            watchers: WatcherGroups::new(cores),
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
        let new_phases: Option<Arc<[PublishedPhase]>> = has_new_terms.then(|| copy_phases(state));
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
            counts: state.public_counts(),
            free_seats,
            pause: delta.pause.clone(),
            terms_revision: delta.terms_revision,
            phases: delta.new_phases.as_ref().map_or_else(|| Arc::clone(&before.phases), Arc::clone),
            is_cancelled,
        }));
        let delta_bytes = delta.count_bytes();
        recent.add_delta(delta);
        drop(recent);
        let watchers = self.watchers.count_watchers();
        let round = self.watchers.time_of_round(watchers);
        self.pause_ms.store(pause_ms(delta_bytes, watchers, round), Ordering::Relaxed);
        self.watchers.wake_all();
    }

    /// What a watcher with this version needs next: a delta from it if it is kept, else a snapshot. None if it has the newest.
    fn find_update(&self, version: Option<u64>) -> Option<SeatMapUpdate> {
        if version == Some(self.current.load().version) {
            return None;
        }
        let mut recent = self.recent.lock();
        Some(match version.and_then(|version| recent.find_from(version)) {
            Some(delta) => SeatMapUpdate::Delta(delta),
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
    state.public_status(SeatIndex(seat)).map_or(0, |status| status as u8)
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
    pub fn shard(&self) -> &super::Shard {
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

/// Time until the next delta, after one of this size went to this many watchers, who are woken within `round`.
fn pause_ms(delta_bytes: usize, watchers: usize, round: Duration) -> u64 {
    let is_crowd = round > Duration::from_millis(PUBLISH_EVERY_MS_MIN);
    let least = if is_crowd { PUBLISH_EVERY_MS_MIN_IN_A_CROWD } else { PUBLISH_EVERY_MS_MIN };
    (delta_bytes as u64 * watchers as u64 / FEED_BYTES_PER_MS).clamp(least, PUBLISH_EVERY_MS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::GrpcConfig;

    #[test]
    fn a_crowd_has_fresher_deltas_to_choose_from() {
        assert_eq!(pause_ms(50, 10_000, Duration::from_millis(227)), 50);
        assert_eq!(pause_ms(50, 10_000, Duration::from_millis(100)), 100);
    }

    fn delta(from_version: u64, seats: &[(u32, u8)], free: &[(u32, u32)]) -> SeatMapDelta {
        SeatMapDelta {
            from_version,
            version: from_version + 1,
            changes: encode_seat_changes(seats.iter().copied()),
            free_seats_changes: encode_free_seats_changes(free.iter().copied()),
            pause: None,
            terms_revision: from_version,
            new_phases: None,
            is_cancelled: false,
        }
    }

    #[test]
    fn small_deltas_that_were_missed_come_as_one() {
        let mut recent = RecentDeltas::default();
        let phases: Arc<[PublishedPhase]> = Arc::default();
        let first = delta(1, &[(3, 1), (9, 1)], &[(0, 8), (2, 5)]);
        recent.add_delta(Arc::new(SeatMapDelta { new_phases: Some(phases.clone()), ..first }));
        recent.add_delta(Arc::new(delta(2, &[(1, 3), (9, 0)], &[(2, 6)])));
        let joined = recent.find_from(1).expect("it is kept");
        assert_eq!((joined.from_version, joined.version, joined.terms_revision), (1, 3, 2));
        assert_eq!(SeatChanges::new(joined.changes.clone()).collect::<Vec<_>>(), [(1, 3), (3, 1), (9, 0)]);
        assert_eq!(FreeSeatsChanges(joined.free_seats_changes.clone()).collect::<Vec<_>>(), [(0, 8), (2, 6)]);
        assert_eq!(joined.new_phases, Some(phases));
        assert!(recent.find_from(1).is_some_and(|again| Arc::ptr_eq(&again, &joined)), "it is made once");

        recent.add_delta(Arc::new(delta(3, &[(4, 1)], &[])));
        assert_eq!(recent.find_from(1).map(|joined| joined.version), Some(4));
        let many: Vec<_> = (0..JOINED_BYTES_MAX as u32).map(|seat| (seat, 4)).collect();
        recent.add_delta(Arc::new(delta(4, &many, &[])));
        assert_eq!(recent.find_from(1).map(|next| next.version), Some(2));
        assert!(recent.find_from(0).is_none());
    }

    #[test]
    fn many_watchers_of_much_news_are_told_less_often() {
        let pause_ms = |delta_bytes, watchers| pause_ms(delta_bytes, watchers, Duration::ZERO);
        assert_eq!(pause_ms(200, 2_000), 100);
        assert_eq!(pause_ms(10_000, 2_000), 625);
        assert_eq!(pause_ms(100_000, 100_000), 1_000);
        assert_eq!(pause_ms(10_000, 0), 100);
        // Those of one buyer slow nobody down, even when ten thousand seats change at once.
        let changes = encode_seat_changes((0..10_000).map(|seat| (seat, 1)));
        assert_eq!(pause_ms(changes.len(), GrpcConfig::default().calls_per_buyer_max), 100);
    }
}
