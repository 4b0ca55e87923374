//! The slow calls of a room: to its performances, to the beacon, and for its settings. They run beside the actor, so that none of them
//! delays a buyer who enters.

use std::sync::Arc;
use std::time::Duration;

use earlybird_draw::Randomness;
use earlybird_engine::Timestamp;
use earlybird_persistence::PerformanceId;
use earlybird_proto::{time, v1};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::beacon::BeaconFault;
use super::controller::CHOOSING_TICKS;
use super::dates::{DateError, DateFigures};
use super::error::RoomResult;
use super::parts::RoomParts;
use super::settings::StoredRoom;
use super::state::{DueAdmissions, RoomState};
use crate::runtime::clock::time_left;

/// The pause after a failed call to the beacon.
const BEACON_PAUSE: Duration = Duration::from_secs(1);
/// The least time between two readings of the room's row, which show the performances that have joined.
const REREAD_PAUSE: Duration = Duration::from_millis(250);

pub(super) enum BeaconResponse {
    Round { chosen_at: Timestamp, round: v1::BeaconRound },
    Signature { signature: Vec<u8>, randomness: Randomness },
}

pub(super) enum TaskResult {
    Room(RoomResult<StoredRoom>),
    Figures(PerformanceId, Result<Option<DateFigures>, DateError>),
    Admissions(DueAdmissions, Result<(), DateError>),
    Beacon(Result<BeaconResponse, BeaconFault>),
}

/// Dropping it cancels the calls.
pub(super) struct RoomTasks {
    parts: Arc<RoomParts>,
    pub running: JoinSet<TaskResult>,
    /// When the row may be read again; none while it is being read.
    reread_from: Option<Instant>,
    is_calling_beacon: bool,
    has_reported_beacon: bool,
}

impl RoomTasks {
    pub(super) fn new(parts: Arc<RoomParts>) -> Self {
        let reread_from = Some(Instant::now() + REREAD_PAUSE);
        Self {
            parts,
            running: JoinSet::new(),
            reread_from,
            is_calling_beacon: false,
            has_reported_beacon: false,
        }
    }

    /// Starts the readings of one tick.
    pub(super) fn start_readings(&mut self, state: &mut RoomState) {
        if self.reread_from.take_if(|from| *from <= Instant::now()).is_some() {
            let (parts, id) = (Arc::clone(&self.parts), state.room().id.clone());
            self.running.spawn(async move { TaskResult::Room(parts.read_room(&id).await) });
        }
        for performance in state.begin_readings(self.parts.clock.now()) {
            let (parts, room) = (Arc::clone(&self.parts), Arc::clone(state.room()));
            self.running.spawn(async move {
                let choosing_span = room.settings.tick() * CHOOSING_TICKS;
                let (id, grades) = (room.id.as_str(), &room.settings.grades);
                let figures = parts.dates.read_figures(id, grades, &performance, choosing_span).await;
                TaskResult::Figures(performance, figures)
            });
        }
    }

    /// Starts the calls that the state waits for. Call it only when the state is durable.
    pub(super) fn start_due_calls(&mut self, state: &mut RoomState) {
        for due in state.take_due_admissions() {
            let (parts, room) = (Arc::clone(&self.parts), Arc::clone(state.room()));
            self.running.spawn(async move {
                let ttl = room.settings.admission_ttl();
                let admitted =
                    parts.dates.admit_buyers(room.id.as_str(), &due.performance, &due.buyers, ttl).await;
                TaskResult::Admissions(due, admitted.map(drop))
            });
        }
        if state.is_draw_due()
            && !self.is_calling_beacon
            && let Some(beacon) = self.parts.beacon.clone()
        {
            self.is_calling_beacon = true;
            let (now, awaited) = (self.parts.clock.now(), state.awaited_round().cloned());
            self.running.spawn(async move {
                let response = match awaited {
                    None => beacon
                        .announce(now)
                        .await
                        .map(|round| BeaconResponse::Round { chosen_at: now, round }),
                    Some(round) => {
                        sleep(time_left(now, Timestamp(round.round_time.as_ref().map_or(0, time::unix_ms))))
                            .await;
                        let fetched = beacon.fetch(&round).await;
                        fetched.map(|(signature, randomness)| BeaconResponse::Signature {
                            signature,
                            randomness,
                        })
                    }
                };
                if response.is_err() {
                    sleep(BEACON_PAUSE).await;
                }
                TaskResult::Beacon(response)
            });
        }
    }

    /// Applies the result of a call. Fails if the room was deleted.
    pub(super) fn apply_result(&mut self, state: &mut RoomState, result: TaskResult) -> RoomResult<()> {
        match result {
            TaskResult::Room(read) => {
                self.reread_from = Some(Instant::now() + REREAD_PAUSE);
                state.adopt_room(read)?;
            }
            TaskResult::Figures(performance, figures) => state.finish_reading(&performance, figures),
            TaskResult::Admissions(due, outcome) => state.finish_admissions(due, outcome),
            TaskResult::Beacon(response) => {
                self.is_calling_beacon = false;
                let now = self.parts.clock.now();
                match response {
                    Ok(BeaconResponse::Round { chosen_at, round }) => {
                        state.announce_draw(now, chosen_at, round)
                    }
                    Ok(BeaconResponse::Signature { signature, randomness }) => {
                        state.complete_draw(now, randomness, signature);
                    }
                    Err(fault) if !std::mem::replace(&mut self.has_reported_beacon, true) => {
                        tracing::warn!(room = %state.room().id, %fault, "the draw waits for the beacon; trying again");
                    }
                    Err(_) => {}
                }
            }
        }
        Ok(())
    }
}
