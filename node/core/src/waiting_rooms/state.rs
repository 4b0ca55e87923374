//! The rules of one room. They have no clock and do no IO: the actor passes in time and results, and takes out the work to do.
//!
//! A change is applied at once. The actor commits it before it answers, publishes or starts anything that depends on it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use earlybird_draw::Randomness;
use earlybird_engine::Timestamp;
use earlybird_persistence::{BuyerId, PerformanceId};
use earlybird_proto::v1::entrant::State;
use earlybird_proto::{time, v1};

use super::controller::AdmissionController;
use super::dates::{DateError, DateFigures};
use super::entrant::{Applicant, QueuePlace};
use super::error::{RoomResult, WaitingRoomError};
use super::inventory::DateInventory;
use super::lines::ReadyLines;
use super::queue::{DrawStage, NUMBERS_MAX, QueueNumber, RoomQueue, Turn};
use super::rates::RecentRates;
use super::record::{LogRecord, RecordBatch};
use super::rejoins::{REJOINS_MAX, RejoinLimiter};
use super::settings::{RoomSettings, StoredRoom, invalid_field};
use crate::sale::reply::Unavailable;

/// After a takeover the ready lines are empty. They get so many ticks to refill, or a high number could overtake the others.
const REFILL_TICKS: u8 = 3;

/// Buyers whose turns are logged, and whom the performance must now admit.
#[derive(Clone, Debug)]
pub(super) struct DueAdmissions {
    pub performance: PerformanceId,
    pub arrivals: Vec<u32>,
    pub buyers: Vec<BuyerId>,
}

#[derive(Debug)]
pub(super) struct RoomState {
    room: Arc<StoredRoom>,
    queue: RoomQueue,
    lines: ReadyLines,
    controller: AdmissionController,
    dates: BTreeMap<PerformanceId, DateInventory>,
    rates: RecentRates,
    rejoins: RejoinLimiter,
    /// The arrivals whose admission is due or under way, and the due ones by performance.
    admitting: BTreeSet<u32>,
    due: BTreeMap<PerformanceId, Vec<u32>>,
    refill_ticks: u8,
    last_tick: Option<Timestamp>,
}

impl RoomState {
    pub(super) fn new(room: StoredRoom, queue: RoomQueue) -> Self {
        Self {
            dates: room.performances.iter().map(|id| (id.clone(), DateInventory::default())).collect(),
            room: Arc::new(room),
            lines: ReadyLines::default(),
            controller: AdmissionController::default(),
            rates: RecentRates::default(),
            rejoins: RejoinLimiter::default(),
            admitting: BTreeSet::new(),
            due: BTreeMap::new(),
            refill_ticks: if queue.called() > 0 { REFILL_TICKS } else { 0 },
            last_tick: None,
            queue,
        }
    }

    pub(super) fn room(&self) -> &Arc<StoredRoom> {
        &self.room
    }

    pub(super) fn settings(&self) -> &RoomSettings {
        &self.room.settings
    }

    pub(super) fn queue(&self) -> &RoomQueue {
        &self.queue
    }

    pub(super) fn lines(&self) -> &ReadyLines {
        &self.lines
    }

    pub(super) fn dates(&self) -> &BTreeMap<PerformanceId, DateInventory> {
        &self.dates
    }

    pub(super) fn rates(&self) -> &RecentRates {
        &self.rates
    }

    pub(super) fn take_unsaved(&mut self) -> RecordBatch {
        self.queue.take_unsaved()
    }

    // Settings

    /// Takes the newer parts of a reading of the room's row, since readings may overtake each other. Fails if the room was deleted.
    pub(super) fn adopt_room(&mut self, read: RoomResult<StoredRoom>) -> RoomResult<()> {
        let read = match read {
            Ok(read) if read.log == self.room.log => read,
            // A new room has the same name, and a retry loads it.
            Ok(_) => return Err(WaitingRoomError::Unavailable(Unavailable::ShardRestarted)),
            Err(WaitingRoomError::NotFound) => return Err(WaitingRoomError::NotFound),
            Err(_) => return Ok(()),
        };
        if read.version > self.room.version {
            let room = Arc::make_mut(&mut self.room);
            (room.version, room.settings) = (read.version, read.settings);
        }
        for performance in read.performances {
            if !self.dates.contains_key(&performance) {
                self.dates.insert(performance.clone(), DateInventory::default());
                Arc::make_mut(&mut self.room).performances.push(performance);
            }
        }
        Ok(())
    }

    /// Goes back to the row's settings if a failover of the store has lost later ones. Otherwise no update would fit the row's version.
    /// `latest` must have been read after the last update.
    pub(super) fn forget_lost_updates(&mut self, latest: &StoredRoom) {
        if latest.log == self.room.log && latest.version < self.room.version {
            let room = Arc::make_mut(&mut self.room);
            (room.version, room.settings) = (latest.version, latest.settings.clone());
        }
    }

    /// Refuses settings that would change numbers which buyers can know.
    pub(super) fn check_settings(&self, new: &RoomSettings) -> RoomResult<()> {
        let (old, is_announced) = (self.settings(), self.queue.public_draw().is_some());
        if is_announced && new.open_time != old.open_time {
            return Err(invalid_field("waiting_room.open_time", "cannot change once the draw is announced"));
        }
        if is_announced && new.draw_time != old.draw_time {
            return Err(invalid_field("waiting_room.draw_time", "cannot change once the draw is announced"));
        }
        if *self.queue.draw() == DrawStage::Skipped && new.draw_time.is_some() && old.draw_time.is_none() {
            return Err(invalid_field("waiting_room.draw_time", "cannot be set once buyers have numbers"));
        }
        Ok(())
    }

    // The draw

    /// Fixes the count of the draw when its time has come. Call it before every arrival.
    pub(super) fn advance_draw(&mut self, now: Timestamp) {
        if self.queue.has_numbers() || self.is_draw_due() {
            return;
        }
        let count = self.queue.entered();
        match self.settings().draw_time {
            None if count > 0 => self.queue.record(LogRecord::DrawSkipped),
            Some(draw_time) if draw_time <= now => {
                self.queue.record(LogRecord::DrawClosed { count, draw_time })
            }
            _ => {}
        }
    }

    /// Whether the count is fixed, and the randomness is missing.
    pub(super) fn is_draw_due(&self) -> bool {
        self.needs_announcement() || matches!(self.queue.draw(), DrawStage::Announced(_))
    }

    pub(super) fn needs_announcement(&self) -> bool {
        matches!(self.queue.draw(), DrawStage::Closed { draw_time, .. } if Some(*draw_time) == self.settings().draw_time)
    }

    /// The round of the beacon that the draw waits for.
    pub(super) fn awaited_round(&self) -> Option<&v1::BeaconRound> {
        match self.queue.draw() {
            DrawStage::Announced(draw) => draw.beacon.as_ref(),
            _ => None,
        }
    }

    /// Announces a round that was chosen at `chosen_at`. It is dropped if it may be public already, or is older than the count.
    pub(super) fn announce_draw(&mut self, now: Timestamp, chosen_at: Timestamp, round: v1::BeaconRound) {
        let round_time = Timestamp(round.round_time.as_ref().map_or(0, time::unix_ms));
        if self.needs_announcement() && self.settings().draw_time <= Some(chosen_at) && now < round_time {
            let v1::BeaconRound { public_key, round, .. } = round;
            self.queue.record(LogRecord::DrawAnnounced { at: chosen_at, public_key, round, round_time });
        }
    }

    /// Completes the draw if it is due. `signature` is that of the announced round, or empty for a local draw.
    pub(super) fn complete_draw(&mut self, now: Timestamp, randomness: Randomness, signature: Vec<u8>) {
        if self.is_draw_due() {
            self.queue.record(LogRecord::DrawCompleted { at: now, randomness, signature });
        }
    }

    pub(super) fn draw_locally(
        &mut self,
        now: Timestamp,
        randomness: Randomness,
    ) -> RoomResult<v1::QueueDraw> {
        self.advance_draw(now);
        self.complete_draw(now, randomness, Vec::new());
        self.queue.public_draw().cloned().ok_or(WaitingRoomError::DrawNotDue)
    }

    // Buyers

    /// Returns the place of each applicant; none for one who has no place and may not get one. A buyer has one number (I21).
    pub(super) fn enter(
        &mut self,
        now: Timestamp,
        applicants: &[Applicant],
    ) -> RoomResult<Vec<Option<QueuePlace>>> {
        if !self.settings().is_open(now) {
            return Err(WaitingRoomError::NotOpen);
        }
        // One buyer at the limit must not fail the call for the others.
        if let [applicant @ Applicant { rejoins: true, .. }] = applicants
            && let Some(wait) =
                self.find_arrival(applicant).and_then(|arrival| self.find_rejoin_wait(now, arrival))
        {
            return Err(WaitingRoomError::TooManyRejoins { limit: REJOINS_MAX, wait });
        }
        let numbers_left = NUMBERS_MAX.saturating_sub(self.queue.entered()) as usize;
        let newcomers = applicants
            .iter()
            .filter(|applicant| self.gets_number(now, applicant, self.find_arrival(applicant)));
        if applicants.len() > numbers_left && newcomers.count() > numbers_left {
            return Err(WaitingRoomError::Full { limit: NUMBERS_MAX });
        }
        let enter_one = |applicant: &Applicant| {
            let known = self.find_arrival(applicant);
            if !self.gets_number(now, applicant, known) {
                return self.enter_again(now, &applicant.buyer);
            }
            let arrival = self.add_arrival(now, applicant.buyer.clone());
            if let Some(left) = known.filter(|known| self.queue.has_left(*known)) {
                self.rejoins.count_rejoin(now, self.room.settings.tick_ms, left, arrival);
            }
            Some(self.place_of(arrival))
        };
        Ok(applicants.iter().map(enter_one).collect())
    }

    /// The place of a buyer who has entered before.
    pub(super) fn enter_again(&mut self, now: Timestamp, buyer: &BuyerId) -> Option<QueuePlace> {
        let arrival = self.queue.buyers().find_arrival(buyer.as_str())?;
        self.return_waitlist_turn(now, arrival, None);
        Some(self.place_of(arrival))
    }

    fn find_arrival(&self, applicant: &Applicant) -> Option<u32> {
        self.queue.buyers().find_arrival(applicant.buyer.as_str())
    }

    fn gets_number(&self, now: Timestamp, applicant: &Applicant, arrival: Option<u32>) -> bool {
        let is_over = |arrival| self.queue.has_left(arrival) || applicant.ended_arrival == Some(arrival);
        let may_rejoin = |arrival| is_over(arrival) && self.find_rejoin_wait(now, arrival).is_none();
        applicant.is_eligible && arrival.is_none_or(|arrival| applicant.rejoins && may_rejoin(arrival))
    }

    fn find_rejoin_wait(&self, now: Timestamp, arrival: u32) -> Option<Duration> {
        let wait = self.rejoins.find_wait(now, arrival).filter(|_| self.queue.has_left(arrival))?;
        Some(Duration::from_millis(wait.0))
    }

    /// A turn for waitlists does not cost the number. The buyer gets it back for another performance, or for free seats of the same
    /// one after the admission.
    fn return_waitlist_turn(&mut self, now: Timestamp, arrival: u32, wanted: Option<&PerformanceId>) {
        let (Some(until), Some(Turn::Used { performance })) =
            (self.queue.waitlist_turn_until(arrival), self.queue.turn_of(arrival))
        else {
            return;
        };
        let counts = self.dates.get(performance).and_then(DateInventory::counts);
        let has_seats_again = until <= now && counts.is_some_and(|counts| counts.free > 0);
        if !self.queue.has_left(arrival)
            && (has_seats_again || wanted.is_some_and(|wanted| wanted != performance))
        {
            self.queue.record(LogRecord::TurnsReturned { arrivals: vec![arrival] });
        }
    }

    fn add_arrival(&mut self, now: Timestamp, buyer: BuyerId) -> u32 {
        self.advance_draw(now);
        let arrival = self.queue.add_arrival(buyer);
        // Without a draw, the first arrival makes the numbers final.
        self.advance_draw(now);
        arrival
    }

    fn require_arrival(&self, buyer: &BuyerId) -> RoomResult<u32> {
        self.queue.buyers().find_arrival(buyer.as_str()).ok_or(WaitingRoomError::EntrantNotFound)
    }

    fn place_of(&self, arrival: u32) -> QueuePlace {
        let ready = self.lines.find(arrival);
        let (state, performance) = match (self.queue.turn_of(arrival), ready) {
            (Some(Turn::Used { performance }), _) => (State::Admitted, Some(performance)),
            (Some(Turn::Given { performance, .. }), _) | (None, Some((performance, _))) => {
                (State::Ready, Some(performance))
            }
            (None, None) if self.queue.has_numbers() => (State::Waiting, None),
            (None, None) => (State::BeforeDraw, None),
        };
        QueuePlace {
            arrival,
            number: ready
                .map_or_else(|| self.queue.number_of(arrival), |(_, number)| QueueNumber::Known(number)),
            state: if self.queue.has_left(arrival) { State::Over } else { state },
            performance: performance.cloned(),
        }
    }

    /// Puts a called buyer into the line of a performance that has joined the room, or repeats an interrupted admission.
    pub(super) fn take_turn(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        performance: &PerformanceId,
    ) -> RoomResult<QueuePlace> {
        let arrival = self.require_arrival(buyer)?;
        if self.queue.has_left(arrival) || self.admitting.contains(&arrival) {
            return Ok(self.place_of(arrival));
        }
        self.return_waitlist_turn(now, arrival, Some(performance));
        match self.queue.turn_of(arrival).cloned() {
            None => {}
            Some(Turn::Used { .. }) => return Ok(self.place_of(arrival)),
            Some(Turn::Given { performance, retry_until }) if now < retry_until => {
                self.request_admissions(performance, &[arrival]);
                return Ok(self.place_of(arrival));
            }
            // An admission from the interrupted turn may have ended by now, so the turn cannot be repeated. The buyer was never told
            // of one, and queues again with the same number.
            Some(Turn::Given { .. }) => {
                self.queue.record(LogRecord::TurnsReturned { arrivals: vec![arrival] })
            }
        }
        let number = self.place_of(arrival).number.compute();
        if (1..=self.queue.called()).contains(&number) {
            self.lines.join(performance, number, arrival);
        }
        Ok(QueuePlace { number: QueueNumber::Known(number), ..self.place_of(arrival) })
    }

    pub(super) fn leave(&mut self, buyer: &BuyerId) -> RoomResult<QueuePlace> {
        let arrival = self.require_arrival(buyer)?;
        if !self.queue.has_left(arrival) {
            self.lines.remove(arrival);
            self.queue.record(LogRecord::Left { arrival });
        }
        Ok(self.place_of(arrival))
    }

    /// Records that a performance has admitted a buyer on an administrator's order, which uses up the buyer's turn.
    pub(super) fn record_ordered_admission(
        &mut self,
        now: Timestamp,
        buyer: BuyerId,
        performance: &PerformanceId,
    ) -> RoomResult<QueuePlace> {
        let arrival = match self.require_arrival(&buyer) {
            Ok(arrival) if !self.queue.has_left(arrival) => arrival,
            _ if self.queue.entered() >= NUMBERS_MAX => {
                return Err(WaitingRoomError::Full { limit: NUMBERS_MAX });
            }
            _ => self.add_arrival(now, buyer),
        };
        self.lines.remove(arrival);
        if self.queue.waitlist_turn_until(arrival).is_some() {
            self.queue.record(LogRecord::TurnsReturned { arrivals: vec![arrival] });
        }
        self.queue
            .record(LogRecord::Admitted { performance: performance.to_string(), arrivals: vec![arrival] });
        Ok(self.place_of(arrival))
    }

    pub(super) fn erase_buyer(&mut self, buyer: &BuyerId) {
        if let Some(arrival) = self.queue.erase_buyer(buyer.as_str()) {
            self.lines.remove(arrival);
        }
    }

    // Admissions

    fn request_admissions(&mut self, performance: PerformanceId, arrivals: &[u32]) {
        self.admitting.extend(arrivals);
        self.dates.entry(performance.clone()).or_default().count_asked(arrivals.len());
        self.due.entry(performance).or_default().extend(arrivals);
    }

    /// The admissions to ask for. Each must be reported to [`Self::finish_admissions`].
    pub(super) fn take_due_admissions(&mut self) -> Vec<DueAdmissions> {
        let name_buyers = |(performance, arrivals): (PerformanceId, Vec<u32>)| {
            let buyers = arrivals.iter().filter_map(|arrival| self.queue.buyers().buyer_of(*arrival));
            DueAdmissions { performance, buyers: buyers.map(BuyerId::from).collect(), arrivals }
        };
        std::mem::take(&mut self.due).into_iter().map(name_buyers).collect()
    }

    /// After a fault the turns stay given, and each buyer's next call repeats the admission.
    pub(super) fn finish_admissions(&mut self, due: DueAdmissions, outcome: Result<(), DateError>) {
        let DueAdmissions { performance, mut arrivals, .. } = due;
        self.dates.entry(performance.clone()).or_default().count_answered(arrivals.len());
        // An administrator may have admitted a buyer meanwhile.
        arrivals.retain(|arrival| {
            self.admitting.remove(arrival) && matches!(self.queue.turn_of(*arrival), Some(Turn::Given { .. }))
        });
        match outcome {
            _ if arrivals.is_empty() => {}
            Ok(()) => {
                self.rates.count_admissions(arrivals.len() as u32);
                self.queue.record(LogRecord::Admitted { performance: performance.to_string(), arrivals });
            }
            Err(DateError::NotOnSale) => {
                self.queue.record(LogRecord::TurnsReturned { arrivals: arrivals.clone() });
                // Otherwise a higher number could be admitted before these buyers call again (I22).
                for arrival in arrivals.into_iter().filter(|arrival| !self.queue.has_left(*arrival)) {
                    self.lines.join(&performance, self.queue.number_of(arrival).compute(), arrival);
                }
            }
            Err(DateError::Unavailable | DateError::Unknown) => {
                tracing::debug!(%performance, "admissions have no answer, and are sent again");
            }
        }
    }

    // Ticks

    /// The performances whose counts are to be read. Each must be reported to [`Self::finish_reading`].
    pub(super) fn begin_readings(&mut self, now: Timestamp) -> Vec<PerformanceId> {
        let begin = |(id, date): (&PerformanceId, &mut DateInventory)| {
            date.begin_reading(now);
            id.clone()
        };
        self.dates.iter_mut().filter(|(_, date)| !date.is_being_read()).map(begin).collect()
    }

    pub(super) fn finish_reading(
        &mut self,
        performance: &PerformanceId,
        read: Result<Option<DateFigures>, DateError>,
    ) {
        let Some(date) = self.dates.get_mut(performance) else { return };
        match read {
            Ok(counts) => date.finish_reading(counts),
            Err(_) => date.abandon_reading(),
        }
    }

    /// Gives turns and calls numbers.
    pub(super) fn tick(&mut self, now: Timestamp) {
        let (room, settings) = (Arc::clone(&self.room), self.settings());
        let elapsed_ms = self.last_tick.map_or(settings.tick_ms, |last| now.since(last).0);
        self.last_tick = Some(now);
        self.lines.remove_silent();
        self.rejoins.forget_ended(now);
        self.rates.begin_tick(Duration::from_millis(elapsed_ms));
        if self.refill_ticks > 0 {
            self.refill_ticks -= 1;
            return;
        }
        if !self.queue.has_numbers() {
            return;
        }
        let settings = &room.settings;
        let supplies =
            self.dates.iter().filter_map(|(id, date)| Some((id.clone(), date.supply(now, settings)?)));
        let supplies: Vec<_> = supplies.collect();
        for (id, supply) in &supplies {
            if self.queue.free_at_opening(id).is_none() && !supply.is_for_waitlist() {
                self.queue.record(LogRecord::DateOpened { performance: id.to_string(), free: supply.free });
            }
        }
        // The cap does not save up admissions during an outage.
        let elapsed = Duration::from_millis(elapsed_ms.min((2 * settings.tick_ms).max(1_000)));
        let plan = self.controller.plan_tick(
            &supplies,
            &mut self.lines,
            settings.admissions_per_minute_max,
            elapsed,
        );
        for (id, arrivals) in plan.turns {
            let (performance, retry_until) = (id.to_string(), now.plus(settings.admission_ttl));
            let is_for_waitlist =
                supplies.iter().any(|(date, supply)| *date == id && supply.is_for_waitlist());
            self.request_admissions(id, &arrivals);
            self.queue.record(LogRecord::TurnsGiven { performance, retry_until, arrivals: arrivals.clone() });
            if is_for_waitlist {
                self.queue.record(LogRecord::TurnsForWaitlist { until: retry_until, arrivals });
            }
        }
        let calls = self.queue.call_numbers(plan.calls);
        self.rates.count_calls(calls);
    }
}
