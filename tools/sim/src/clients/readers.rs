//! Clients who follow the sale for a whole run: watchers of the seat map, and readers of the change feed. They resume at any node.

use std::collections::BTreeSet;
use std::time::Duration;

use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::watch_seat_map_response::Update;
use earlybird_proto::{Reason, v1};
use prost::Message as _;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout_at};
use tokio_util::sync::CancellationToken;

use super::Crowd;
use super::caller::Client;
use crate::dice::Dice;
use crate::methods::message;
use crate::told::{FeedReading, decode};
use crate::wire::{Headers, open_stream, read_status};

/// A reader drops its stream at a random time within this one.
const STREAM_MS_MAX: u64 = 8_000;
const RECONNECT_PAUSE: Duration = Duration::from_millis(200);
/// More than the error of any clock.
const CLOCK_MARGIN_MS: u64 = 8_000;

pub(crate) struct Readers {
    stop: CancellationToken,
    tasks: JoinSet<()>,
}

impl Readers {
    /// Each then records what it has.
    pub(super) async fn stop(self) {
        self.stop.cancel();
        self.tasks.join_all().await;
    }
}

impl Crowd {
    pub(crate) fn start_readers(&self) -> Readers {
        let (dice, stop, mut tasks) =
            (Dice::new(&self.around.world, "readers"), CancellationToken::new(), JoinSet::new());
        for _ in 0..dice.pick(&[0, 0, 1, 2]) {
            tasks.spawn(
                self.hire("watcher", dice.index(self.sale.performances.len())).watch_seat_map(stop.clone()),
            );
        }
        // An open stream does not always notice that a failover has reused the numbers of lost commits.
        for _ in 0..if self.sale.may_lose_commits { 0 } else { dice.pick(&[0, 0, 0, 1, 2]) } {
            tasks.spawn(
                self.hire("reader", dice.index(self.sale.performances.len())).read_feed(stop.clone(), true),
            );
        }
        Readers { stop, tasks }
    }
}

impl Client {
    fn draw_stream_end(&self) -> Instant {
        Instant::now() + Duration::from_millis(self.dice.between(300..=STREAM_MS_MAX))
    }

    /// Records the map after each message, and at the end, as if `GetSeatMap` had returned it.
    async fn watch_seat_map(self, stop: CancellationToken) {
        let (mut map, mut heard_at) = (v1::SeatMap::default(), None);
        let record = |map: &v1::SeatMap| {
            self.record(v1::GetSeatMapRequest { performance: self.target() }, self.world().now(), map)
        };
        let watch = async {
            loop {
                let request = v1::WatchSeatMapRequest {
                    can_poll: false,
                    performance: self.target(),
                    resume_version: map.version,
                    resume_generation: map.generation,
                };
                let (to, until) = (self.world().connect(self.draw_node()), self.draw_stream_end());
                if let Ok(Ok(mut stream)) = timeout_at(
                    until,
                    open_stream(
                        to,
                        "Seating/WatchSeatMap",
                        request.encode_to_vec().into(),
                        Headers::default(),
                    ),
                )
                .await
                {
                    heard_at = Some(self.world().elapsed_ms());
                    while let Ok(Ok(Some(message))) = timeout_at(until, stream.message()).await {
                        self.apply_update(&mut map, decode::<v1::WatchSeatMapResponse>(&message).update);
                        record(&map);
                    }
                }
                heard_at = None;
                sleep(RECONNECT_PAUSE).await;
            }
        };
        stop.run_until_cancelled(watch).await;
        if heard_at.is_some_and(|ms| ms + 500 < self.world().elapsed_ms()) {
            record(&map);
        }
    }

    fn apply_update(&self, map: &mut v1::SeatMap, update: Option<Update>) {
        match update {
            Some(Update::Snapshot(snapshot)) => *map = snapshot,
            Some(Update::Delta(delta)) => {
                if delta.from_version != map.version || delta.version <= map.version {
                    return self.world().report(format!(
                        "watches: a delta from {} to {} follows version {}",
                        delta.from_version, delta.version, map.version
                    ));
                }
                let (mut states, mut next) = (map.states.to_vec(), 0);
                for change in decode_numbers(&delta.changes) {
                    next += change as usize / 8 + 1;
                    states[next - 1] = (change % 8) as u8;
                }
                for pair in decode_numbers(&delta.free_seats_changes).chunks(2) {
                    map.free_seats[pair[0] as usize].free = pair[1];
                }
                let phases = if delta.performance_etag == map.performance_etag {
                    map.phases.clone()
                } else {
                    delta.phases
                };
                (map.states, map.counts, map.version, map.phases) =
                    (states.into(), None, delta.version, phases);
                (map.pause, map.performance_etag, map.cancelled) =
                    (delta.pause, delta.performance_etag, delta.cancelled);
            }
            None => {}
        }
        self.check_counts(map);
    }

    /// The figures of a seat map are those of its states (I11).
    pub(super) fn check_counts(&self, map: &v1::SeatMap) {
        let count =
            |state: v1::SeatState| map.states.iter().filter(|own| **own == state as u8).count() as u32;
        let [free, held, paying, sold, blocked] =
            [0, 1, 2, 3, 4].map(|state| count(v1::SeatState::try_from(state).unwrap_or_default()));
        let is_group_right = |group: &v1::FreeSeats| {
            let seats = self
                .sale
                .hall
                .seats
                .iter()
                .filter(|seat| seat.zone == group.zone && seat.category == group.category);
            (seats.clone().count(), seats.filter(|seat| map.states[seat.seat as usize] == 0).count())
                == (group.capacity as usize, group.free as usize)
        };
        let are_groups_right = map.free_seats.iter().all(is_group_right)
            && map.free_seats.iter().map(|group| group.free).sum::<u32>() == free;
        if !are_groups_right
            || map.counts.is_some_and(|counts| counts != v1::SeatCounts { free, held, paying, sold, blocked })
        {
            self.world()
                .report(format!("I11: the figures of a seat map are not those of its states: {map:?}"));
        }
    }

    /// Follows the feed until `stop`, if it `follows`, and then reads to its end.
    pub(super) async fn read_feed(self, stop: CancellationToken, follows: bool) {
        let types = if self.dice.roll(0.3) {
            [Type::Held, Type::Paid, Type::Left, Type::CouponUsed].map(Into::into).into()
        } else {
            Vec::new()
        };
        let filter = message!(ReadChangesRequest {
            types,
            performances: Vec::from_iter(self.dice.roll(0.3).then(|| self.target()))
        });
        let mut reading = FeedReading { filter, ..FeedReading::default() };
        let (mut cursor, mut known) = (String::new(), BTreeSet::new());
        if follows {
            let follow = async {
                loop {
                    self.read_stream(&mut reading, &mut cursor, &mut known, self.dice.roll(0.8)).await;
                    sleep(RECONNECT_PAUSE).await;
                }
            };
            stop.run_until_cancelled(follow).await;
        }
        let began_at = self.now_ms();
        for _ in 0..10 {
            if self.read_stream(&mut reading, &mut cursor, &mut known, false).await {
                reading.complete_until =
                    began_at - if self.sale.profile.has_faults { CLOCK_MARGIN_MS } else { 200 };
                return self.told.lock().feeds.push(reading);
            }
            sleep(RECONNECT_PAUSE).await;
        }
        self.world().report("feed: it cannot be read to its end after the faults".into());
    }

    /// Returns whether the stream has ended by itself. After a refused cursor, the reader skips the ids that it knows.
    async fn read_stream(
        &self,
        reading: &mut FeedReading,
        cursor: &mut String,
        known: &mut BTreeSet<String>,
        follow: bool,
    ) -> bool {
        let request = v1::ReadChangesRequest { cursor: cursor.clone(), follow, ..reading.filter.clone() };
        let read = async {
            let to = self.world().connect(self.draw_node());
            let mut stream =
                open_stream(to, "Changes/ReadChanges", request.encode_to_vec().into(), Headers::default())
                    .await?;
            while let Some(message) = stream.message().await? {
                let page: v1::ReadChangesResponse = decode(&message);
                reading.changes.extend(
                    page.changes
                        .iter()
                        .map(decode::<v1::Change>)
                        .filter(|change| known.insert(change.id.clone()) || !reading.has_restarted),
                );
                *cursor = page.cursor;
            }
            Ok(())
        };
        match timeout_at(self.draw_stream_end(), read).await {
            Ok(Ok(())) => return true,
            Ok(Err(status)) if read_status(&status).reason == Reason::InvalidField => {
                (*cursor, reading.has_restarted) = (String::new(), true)
            }
            _ => {}
        }
        false
    }
}

/// The API's generated types keep these packed lists as bytes.
fn decode_numbers(mut bytes: &[u8]) -> Vec<u32> {
    std::iter::from_fn(|| prost::encoding::decode_varint(&mut bytes).ok())
        .map(|number| number as u32)
        .collect()
}
