//! The actor of one room. Each round decides the waiting calls, commits their changes as one batch, and only then answers, publishes
//! the status and starts admissions. Calls that arrive during a commit form the next batch.

use std::sync::Arc;

use earlybird_draw::Randomness;
use earlybird_persistence::{Epoch, RoomUpdateOutcome, WaitingRoomId};
use earlybird_proto::v1::waiting_room_status::State;
use earlybird_proto::{time, v1};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinError;
use tokio::time::{Instant, sleep_until};

use super::error::{RoomResult, WaitingRoomError};
use super::gauges::RoomMetrics;
use super::handle::{DeferredAnswer, RoomMessage, RoomView, SettingsChange, defer_answer};
use super::log::RoomLog;
use super::parts::RoomParts;
use super::settings::StoredRoom;
use super::state::RoomState;
use super::status::{build_status, is_held_up};
use super::tasks::{RoomTasks, TaskResult};
use crate::runtime::machine::Machine;
use crate::sale::reply::Unavailable;

/// A round takes no further call after so many, or after so many buyers have entered. This keeps a batch under 2 MB.
const ROUND_CALLS_MAX: usize = 2_048;
const ROUND_BUYERS_MAX: usize = 16_384;

struct RoomActor {
    parts: Arc<RoomParts>,
    state: RoomState,
    log: RoomLog,
    tasks: RoomTasks,
    metrics: RoomMetrics,
    view: watch::Sender<RoomView>,
    answers: Vec<DeferredAnswer>,
    next_tick: Instant,
    /// Whether a tick has begun its readings, and has not decided yet.
    is_tick_open: bool,
    is_status_due: bool,
}

pub(super) fn draw_randomness(machine: &dyn Machine) -> Randomness {
    let mut randomness = Randomness::default();
    randomness.chunks_mut(8).for_each(|part| part.copy_from_slice(&machine.draw_u64().to_be_bytes()));
    randomness
}

/// Loads a room and serves it, until it is deleted, its bucket is lost, the node stops, or it is told to end.
pub(super) async fn run_room(
    parts: Arc<RoomParts>,
    id: WaitingRoomId,
    epoch: Epoch,
    mut inbox: mpsc::Receiver<RoomMessage>,
    view: watch::Sender<RoomView>,
) {
    // The reason is published before the actor is dropped, so that callers find it when their answers are dropped.
    match RoomActor::load(parts, &id, epoch, view.clone()).await {
        Ok(mut actor) => loop {
            if let Err(reason) = actor.run_round(&mut inbox).await {
                view.send_replace(RoomView::Ended(reason));
                break;
            }
        },
        Err(reason) => {
            if let WaitingRoomError::Corrupt(what) = &reason {
                tracing::error!(room = %id, what, "cannot read a waiting room");
            }
            view.send_replace(RoomView::Ended(reason));
        }
    }
}

impl RoomActor {
    async fn load(
        parts: Arc<RoomParts>,
        id: &WaitingRoomId,
        epoch: Epoch,
        view: watch::Sender<RoomView>,
    ) -> RoomResult<Self> {
        let room = parts.read_room(id).await?;
        let (log, queue) = RoomLog::replay(Arc::clone(&parts), &room, epoch).await?;
        let state = RoomState::new(room, queue);
        view.send_replace(RoomView::Loaded { room: Arc::clone(state.room()), status: None });
        Ok(Self {
            tasks: RoomTasks::new(Arc::clone(&parts)),
            metrics: RoomMetrics::new(id, &state),
            parts,
            state,
            log,
            view,
            answers: Vec::new(),
            next_tick: Instant::now(),
            is_tick_open: false,
            is_status_due: false,
        })
    }

    async fn run_round(&mut self, inbox: &mut mpsc::Receiver<RoomMessage>) -> RoomResult<()> {
        // Every source is served below, whichever of them ends the wait.
        let (mut result, mut message) = (None, None);
        tokio::select! {
            biased;
            () = self.parts.stopping.cancelled() => {}
            Some(finished) = self.tasks.running.join_next() => result = Some(finished),
            received = inbox.recv() => {
                message = Some(received.ok_or(WaitingRoomError::Unavailable(Unavailable::ShardRestarted))?);
            }
            () = sleep_until(self.next_tick) => {}
        }
        self.parts.check_epoch(self.log.bucket, self.log.epoch)?;
        while let Some(finished) = result.take().or_else(|| self.tasks.running.try_join_next()) {
            self.apply_result(finished)?;
        }
        self.advance_draw();
        for _ in 0..ROUND_CALLS_MAX {
            let Some(next) = message.take().or_else(|| inbox.try_recv().ok()) else { break };
            self.decide_message(next).await?;
            if self.state.queue().count_unsaved_buyers() >= ROUND_BUYERS_MAX {
                break;
            }
        }
        self.advance_tick();
        self.commit().await?;
        self.publish();
        self.answers.drain(..).for_each(|answer| answer());
        self.tasks.start_due_calls(&mut self.state);
        Ok(())
    }

    fn apply_result(&mut self, finished: Result<TaskResult, JoinError>) -> RoomResult<()> {
        // A task that has panicked never reports, so only a reload can repeat its work.
        let result = finished.map_err(|_| WaitingRoomError::Unavailable(Unavailable::ShardRestarted))?;
        self.tasks.apply_result(&mut self.state, result)
    }

    async fn decide_message(&mut self, message: RoomMessage) -> RoomResult<()> {
        match message {
            RoomMessage::Call(call) => {
                let state = self.parts.serving_epoch(self.log.bucket).map(|_| &mut self.state);
                self.answers.extend(call(state, self.parts.clock.now()));
            }
            RoomMessage::Update(_, reply) if reply.is_closed() => {}
            RoomMessage::Update(change, reply) => {
                let updated = self.update_settings(&change).await;
                self.answers.push(defer_answer(reply, updated));
            }
            RoomMessage::End(reason) => return Err(reason),
        }
        Ok(())
    }

    /// Runs in the actor, so that no announcement of the draw comes between the check and the write.
    async fn update_settings(&mut self, change: &SettingsChange) -> RoomResult<v1::WaitingRoom> {
        self.parts.serving_epoch(self.log.bucket)?;
        // An earlier update without an answer may have been stored.
        let stored = self.parts.read_room(&self.state.room().id).await?;
        self.state.forget_lost_updates(&stored);
        self.state.adopt_room(Ok(stored))?;
        let room = Arc::clone(self.state.room());
        let settings = room.settings.updated(&change.values, &change.paths)?;
        if !change.values.etag.is_empty() && change.values.etag != room.etag() {
            return Err(WaitingRoomError::EtagMismatch);
        }
        self.state.check_settings(&settings)?;
        let row =
            match self.parts.store.update_waiting_room(room.log, room.version, &settings.encode()).await? {
                RoomUpdateOutcome::Updated(row) => row,
                RoomUpdateOutcome::Outdated(_) => return Err(WaitingRoomError::EtagMismatch),
                RoomUpdateOutcome::NotFound => return Err(WaitingRoomError::NotFound),
            };
        self.state.adopt_room(Ok(StoredRoom::from_row(row)?))?;
        self.next_tick = self.next_tick.min(Instant::now() + settings.tick());
        // The first status waits for the first readings.
        self.is_status_due |= matches!(*self.view.borrow(), RoomView::Loaded { status: Some(_), .. });
        Ok(self.state.room().to_wire())
    }

    /// A tick reads the seat counts, and decides when they have arrived. If some are late, it decides when the next tick begins.
    fn advance_tick(&mut self) {
        let now = Instant::now();
        if self.next_tick <= now {
            self.close_tick();
            self.next_tick =
                (self.next_tick + self.state.settings().tick()).max(now + self.state.settings().tick() / 2);
            self.tasks.start_readings(&mut self.state);
            self.is_tick_open = true;
        }
        if !self.state.dates().values().any(|date| date.is_being_read()) {
            self.close_tick();
        }
    }

    fn close_tick(&mut self) {
        if !std::mem::take(&mut self.is_tick_open) {
            return;
        }
        self.is_status_due = true;
        if self.is_serving() {
            self.state.tick(self.parts.clock.now());
        }
    }

    /// Fixes the count of a due draw. Without a beacon the draw is complete at once.
    fn advance_draw(&mut self) {
        if self.state.queue().has_numbers() || !self.is_serving() {
            return;
        }
        let now = self.parts.clock.now();
        self.state.advance_draw(now);
        if self.parts.beacon.is_none() && self.state.needs_announcement() {
            self.state.complete_draw(now, draw_randomness(&**self.parts.clock.machine()), Vec::new());
        }
    }

    /// False during a handoff, and without the lease.
    fn is_serving(&self) -> bool {
        self.parts.serving_epoch(self.log.bucket).is_ok()
    }

    async fn commit(&mut self) -> RoomResult<()> {
        let batch = self.state.take_unsaved();
        if batch.records.is_empty() {
            return Ok(());
        }
        let (metrics, view, clock) = (&self.metrics, &self.view, &self.parts.clock);
        let show_fault = || {
            metrics.report_fault(true);
            view.send_modify(|view| {
                if let RoomView::Loaded { status: Some(status), .. } = view {
                    mark_paused(Arc::make_mut(status), time::timestamp(clock.now().0));
                }
            });
        };
        self.log.append(batch, show_fault).await
    }

    fn publish(&mut self) {
        let (room, now) = (self.state.room(), self.parts.clock.now());
        let new_status =
            std::mem::take(&mut self.is_status_due).then(|| Arc::new(build_status(&self.state, now)));
        self.metrics.measure(&self.state);
        if new_status.is_some() {
            self.metrics.report_fault(!self.parts.lease.is_valid() || is_held_up(&self.state, now));
        }
        self.view.send_if_modified(|view| {
            let RoomView::Loaded { room: shown, status } = view else { return false };
            let is_modified = new_status.is_some() || !Arc::ptr_eq(shown, room);
            (*shown, *status) = (Arc::clone(room), new_status.or(status.take()));
            is_modified
        });
    }
}

/// Changes the last durable status to say that no buyer is being admitted.
fn mark_paused(status: &mut v1::WaitingRoomStatus, now: prost_types::Timestamp) {
    status.update_time = Some(now);
    for state in status.dates.iter_mut().map(|date| &mut date.state).chain([&mut status.state]) {
        if *state == i32::from(State::Admitting) {
            *state = State::Paused.into();
        }
    }
}
