//! The durable state of a room: arrivals, the draw, called numbers and turns. Only log records change it, live and in a replay.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use earlybird_draw::Shuffle;
use earlybird_engine::Timestamp;
use earlybird_persistence::{BuyerId, PerformanceId};
use earlybird_proto::{time, v1};

use super::buyers::BuyerTable;
use super::dead_numbers::DeadNumbers;
use super::record::{LogRecord, RecordBatch};

/// The most numbers that a room gives.
pub(super) const NUMBERS_MAX: u32 = 5_000_000;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum DrawStage {
    Open,
    Skipped,
    Closed { count: u32, draw_time: Timestamp },
    Announced(v1::QueueDraw),
    Complete(v1::QueueDraw),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Turn {
    /// The performance may or may not have admitted the buyer, who has not been told of an admission.
    Given { performance: PerformanceId, retry_until: Timestamp },
    /// The performance has admitted the buyer. Only the performance knows when that ends, since a pause of the sale extends it.
    Used { performance: PerformanceId },
}

/// A queue number. One from the draw takes 90 hashes, so it is computed only when it is read.
#[derive(Clone, Debug)]
pub(super) enum QueueNumber {
    /// 0 before the draw.
    Known(u32),
    Drawn(Arc<Shuffle>, u32),
}

impl QueueNumber {
    pub(super) fn compute(&self) -> u32 {
        match self {
            Self::Known(number) => *number,
            Self::Drawn(shuffle, arrival) => shuffle.number_of(*arrival),
        }
    }
}

#[derive(Debug)]
pub(super) struct RoomQueue {
    /// `waitingRooms/{room}`, which seeds the draw.
    name: String,
    buyers: BuyerTable,
    left: BTreeSet<u32>,
    draw: DrawStage,
    shuffle: Option<Arc<Shuffle>>,
    called: u32,
    dead_numbers: DeadNumbers,
    turns: BTreeMap<u32, Turn>,
    /// The turns that are for waitlists only, each with the earliest end of its admission.
    waitlist_turns: BTreeMap<u32, Timestamp>,
    turns_used: u32,
    free_at_opening: BTreeMap<PerformanceId, u32>,
    /// Changes that are applied, and not yet handed to the log.
    unsaved: RecordBatch,
}

impl RoomQueue {
    pub(super) fn new(name: String) -> Self {
        Self {
            name,
            buyers: BuyerTable::default(),
            left: BTreeSet::new(),
            draw: DrawStage::Open,
            shuffle: None,
            called: 0,
            dead_numbers: DeadNumbers::default(),
            turns: BTreeMap::new(),
            waitlist_turns: BTreeMap::new(),
            turns_used: 0,
            free_at_opening: BTreeMap::new(),
            unsaved: RecordBatch::default(),
        }
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }

    pub(super) fn buyers(&self) -> &BuyerTable {
        &self.buyers
    }

    pub(super) fn entered(&self) -> u32 {
        self.buyers.count()
    }

    pub(super) fn called(&self) -> u32 {
        self.called
    }

    pub(super) fn turns_used(&self) -> u32 {
        self.turns_used
    }

    pub(super) fn has_left(&self, arrival: u32) -> bool {
        self.left.contains(&arrival)
    }

    pub(super) fn turn_of(&self, arrival: u32) -> Option<&Turn> {
        self.turns.get(&arrival)
    }

    /// The earliest end of an arrival's admission, if its turn is for waitlists only.
    pub(super) fn waitlist_turn_until(&self, arrival: u32) -> Option<Timestamp> {
        self.waitlist_turns.get(&arrival).copied()
    }

    pub(super) fn free_at_opening(&self, performance: &PerformanceId) -> Option<u32> {
        self.free_at_opening.get(performance).copied()
    }

    pub(super) fn draw(&self) -> &DrawStage {
        &self.draw
    }

    /// The draw as the status shows it: from its announcement on.
    pub(super) fn public_draw(&self) -> Option<&v1::QueueDraw> {
        match &self.draw {
            DrawStage::Announced(draw) | DrawStage::Complete(draw) => Some(draw),
            DrawStage::Open | DrawStage::Skipped | DrawStage::Closed { .. } => None,
        }
    }

    pub(super) fn has_numbers(&self) -> bool {
        matches!(self.draw, DrawStage::Skipped | DrawStage::Complete(_))
    }

    pub(super) fn number_of(&self, arrival: u32) -> QueueNumber {
        match (&self.draw, &self.shuffle) {
            (DrawStage::Complete(draw), Some(shuffle)) if arrival <= draw.count => {
                QueueNumber::Drawn(Arc::clone(shuffle), arrival)
            }
            _ => QueueNumber::Known(if self.has_numbers() { arrival } else { 0 }),
        }
    }

    /// Gives a buyer the next arrival. An earlier arrival of the buyer stays unused.
    pub(super) fn add_arrival(&mut self, buyer: BuyerId) -> u32 {
        self.buyers.push(buyer.as_str());
        self.unsaved.buyers.push(Some(buyer));
        match self.unsaved.records.last_mut() {
            Some(LogRecord::Entered { count }) => *count += 1,
            _ => self.unsaved.records.push(LogRecord::Entered { count: 1 }),
        }
        self.entered()
    }

    /// Applies a change other than an arrival, and keeps it for the log.
    pub(super) fn record(&mut self, record: LogRecord) {
        self.apply(&record, &mut std::iter::empty()).expect("the room records only possible changes");
        self.unsaved.records.push(record);
    }

    /// Calls up to `calls` live numbers, and the dead ones between them. Returns how many numbers that is.
    pub(super) fn call_numbers(&mut self, calls: u32) -> u32 {
        let before = self.called;
        let number = self.dead_numbers.skip(self.shuffle.as_deref(), before, calls).min(self.entered());
        if number > before {
            self.record(LogRecord::Called { number });
        }
        number - before
    }

    /// Blanks a buyer's id, and returns its arrival. This needs no record, since the erasure blanks the id in the log too.
    pub(super) fn erase_buyer(&mut self, buyer: &str) -> Option<u32> {
        for unsaved in &mut self.unsaved.buyers {
            unsaved.take_if(|id| id.as_str() == buyer);
        }
        self.buyers.blank(buyer).inspect(|arrival| self.dead_numbers.add_arrival(*arrival))
    }

    pub(super) fn count_unsaved_buyers(&self) -> usize {
        self.unsaved.buyers.len()
    }

    pub(super) fn take_unsaved(&mut self) -> RecordBatch {
        std::mem::take(&mut self.unsaved)
    }

    /// Applies a batch from the log. The error says why the batch does not fit the state.
    pub(super) fn replay(&mut self, batch: &RecordBatch) -> Result<(), &'static str> {
        let mut buyers = batch.buyers.iter();
        batch.records.iter().try_for_each(|record| self.apply(record, &mut buyers))?;
        buyers.next().map_or(Ok(()), |_| Err("it has more ids than arrivals"))
    }

    fn apply(
        &mut self,
        record: &LogRecord,
        buyers: &mut dyn Iterator<Item = &Option<BuyerId>>,
    ) -> Result<(), &'static str> {
        match record {
            LogRecord::Entered { count } => {
                for _ in 0..*count {
                    let buyer = buyers.next().ok_or("it has fewer ids than arrivals")?;
                    self.buyers.push(buyer.as_ref().map_or("", BuyerId::as_str));
                    if buyer.is_none() {
                        self.dead_numbers.add_arrival(self.buyers.count());
                    }
                }
            }
            LogRecord::Left { arrival } => {
                self.left.insert(*arrival);
                self.dead_numbers.add_arrival(*arrival);
            }
            LogRecord::DrawSkipped => self.draw = DrawStage::Skipped,
            &LogRecord::DrawClosed { count, draw_time } => self.draw = DrawStage::Closed { count, draw_time },
            LogRecord::DrawAnnounced { at, public_key, round, round_time } => {
                let beacon = v1::BeaconRound {
                    public_key: public_key.clone(),
                    round: *round,
                    round_time: Some(time::timestamp(round_time.0)),
                    ..Default::default()
                };
                self.draw =
                    DrawStage::Announced(v1::QueueDraw { beacon: Some(beacon), ..self.due_draw(*at)? });
            }
            LogRecord::DrawCompleted { at, randomness, signature } => {
                let mut draw = self.due_draw(*at)?;
                draw.randomness = randomness.to_vec();
                let sign = |round| v1::BeaconRound { signature: signature.clone(), ..round };
                draw.beacon = draw.beacon.take().filter(|_| !signature.is_empty()).map(sign);
                self.shuffle = Some(Arc::new(Shuffle::new(&self.name, draw.count, randomness)));
                self.draw = DrawStage::Complete(draw);
            }
            LogRecord::Called { number } => self.called = *number,
            LogRecord::DateOpened { performance, free } => {
                self.free_at_opening.insert(performance.as_str().into(), *free);
            }
            LogRecord::TurnsGiven { performance, retry_until, arrivals } => {
                let turn =
                    Turn::Given { performance: performance.as_str().into(), retry_until: *retry_until };
                self.turns.extend(arrivals.iter().map(|arrival| (*arrival, turn.clone())));
            }
            LogRecord::TurnsReturned { arrivals } => {
                for arrival in arrivals {
                    self.turns.remove(arrival);
                    self.waitlist_turns.remove(arrival);
                }
            }
            LogRecord::Admitted { performance, arrivals } => {
                let turn = Turn::Used { performance: performance.as_str().into() };
                for arrival in arrivals {
                    let before = self.turns.insert(*arrival, turn.clone());
                    self.turns_used += u32::from(!matches!(before, Some(Turn::Used { .. })));
                    if before.is_none() {
                        self.dead_numbers.add_arrival(*arrival);
                    }
                }
            }
            LogRecord::TurnsForWaitlist { until, arrivals } => {
                self.waitlist_turns.extend(arrivals.iter().map(|arrival| (*arrival, *until)));
            }
        }
        Ok(())
    }

    /// The draw that is closed or announced. `at` is its time of announcement if it has none yet.
    fn due_draw(&self, at: Timestamp) -> Result<v1::QueueDraw, &'static str> {
        match &self.draw {
            DrawStage::Closed { count, .. } => {
                let announce_time = Some(time::timestamp(at.0));
                Ok(v1::QueueDraw { count: *count, announce_time, ..Default::default() })
            }
            DrawStage::Announced(draw) => Ok(draw.clone()),
            DrawStage::Open | DrawStage::Skipped | DrawStage::Complete(_) => Err("no draw is due"),
        }
    }

    /// All durable state, for comparing a replay with the live queue.
    #[cfg(test)]
    pub(super) fn describe(&self) -> String {
        let buyers: Vec<_> = (1..=self.entered()).map(|arrival| self.buyers.buyer_of(arrival)).collect();
        let Self { left, draw, shuffle, called, turns, waitlist_turns, turns_used, free_at_opening, .. } =
            self;
        format!(
            "{:?}",
            (buyers, left, draw, shuffle, called, turns, waitlist_turns, turns_used, free_at_opening)
        )
    }
}
