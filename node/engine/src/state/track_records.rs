//! What buyers did lately who gave something back: by it they are told to wait.
//!
//! Who only takes has soon all that they may have at once. So a record begins with the first thing that a buyer gives back, and
//! the first hold of each buyer costs nothing here. It ends a day later.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::key_index::KeyIndex;
use super::slab::Slab;
use crate::{BuyerId, LimitsOverTime, Millis, RequestId, SeatIndex, Timestamp};

/// For how long holds are counted.
pub(crate) const DAY: Millis = Millis(24 * 3_600_000);
/// For how long commands are counted.
pub(crate) const MINUTE: Millis = Millis(60_000);
/// Buyers with a record; the oldest record gives way.
const RECORDS_MAX: usize = 65_536;
/// Seats and requests in all records; the oldest record gives way.
const ITEMS_MAX: usize = 1_000_000;
/// Seats that one buyer is barred from; the one that was given back first gives way.
const SEATS_PER_RECORD_MAX: usize = 1_024;
/// How many outdated records one entry forgets at most, so that the first entry after a quiet hour does not stall.
const FORGOTTEN_PER_ENTRY_MAX: usize = 8;

/// What one buyer did lately.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct TrackRecord {
    /// A snapshot has it by number.
    #[serde(skip, default = "BuyerId::nobody")]
    buyer: BuyerId,
    /// When the record began.
    pub(crate) since: Timestamp,
    /// Holds that ended unpaid since then.
    pub(crate) unpaid_holds: u32,
    /// Commands that were accepted since `minute_from`.
    commands: u32,
    minute_from: Timestamp,
    /// How long the unpaid holds were kept, times their seats.
    pub(crate) unpaid_seat_time_ms: Millis,
    /// Seats that may not be held again yet, with the moment when each was given back.
    given_back: SmallVec<[(SeatIndex, Timestamp); 2]>,
    /// The latest requests, oldest first.
    requests: VecDeque<RequestId>,
}

impl TrackRecord {
    fn new(buyer: BuyerId, since: Timestamp) -> Self {
        Self {
            buyer,
            since,
            unpaid_holds: 0,
            commands: 0,
            minute_from: since,
            unpaid_seat_time_ms: Millis(0),
            given_back: SmallVec::new(),
            requests: VecDeque::new(),
        }
    }

    pub(crate) fn buyer(&self) -> &BuyerId {
        &self.buyer
    }

    pub(crate) fn of_buyer(self, buyer: BuyerId) -> Self {
        Self { buyer, ..self }
    }

    /// Counts a hold of so many seats that has ended unpaid after `kept`.
    pub(crate) fn count_unpaid_hold(&mut self, seats: usize, kept: Millis) {
        let seat_time_ms = kept.0.saturating_mul(seats as u64);
        self.unpaid_holds = self.unpaid_holds.saturating_add(1);
        self.unpaid_seat_time_ms = Millis(self.unpaid_seat_time_ms.0.saturating_add(seat_time_ms));
    }

    /// Keeps the buyer from seats that they give back now.
    pub(crate) fn bar_seats(&mut self, at: Timestamp, seats: &[SeatIndex], limits: &LimitsOverTime) {
        let pause = limits.hold_again_after_ms;
        self.given_back.retain(|(seat, since)| at.since(*since) < pause && !seats.contains(seat));
        if pause > Millis(0) {
            seats.iter().for_each(|&seat| self.given_back.push((seat, at)));
        }
        if self.given_back.len() > SEATS_PER_RECORD_MAX {
            self.given_back.drain(..self.given_back.len() - SEATS_PER_RECORD_MAX);
        }
    }

    /// Counts a command. Returns the oldest of the buyer's requests if the new one would be more than their share.
    pub(crate) fn count_command(
        &mut self,
        at: Timestamp,
        request: Option<RequestId>,
        limits: &LimitsOverTime,
    ) -> Option<RequestId> {
        if at.since(self.minute_from) >= MINUTE {
            (self.minute_from, self.commands) = (at, 0);
        }
        self.commands = self.commands.saturating_add(1);
        let request = request.filter(|_| limits.requests_per_buyer_max > 0)?;
        let is_full = self.requests.len() >= limits.requests_per_buyer_max as usize;
        let oldest = if is_full { self.requests.pop_front() } else { None };
        self.requests.push_back(request);
        oldest
    }

    /// Commands of this minute, and when the next one begins.
    pub(crate) fn commands(&self, now: Timestamp) -> (u32, Timestamp) {
        let next = self.minute_from.plus(MINUTE);
        if now < next { (self.commands, next) } else { (0, now) }
    }

    /// The seats that the buyer may not hold yet, with the moment from which on they may.
    pub(crate) fn barred_seats(
        &self,
        now: Timestamp,
        limits: &LimitsOverTime,
    ) -> impl Iterator<Item = (SeatIndex, Timestamp)> {
        let pause = limits.hold_again_after_ms;
        let until = self.given_back.iter().map(move |(seat, since)| (*seat, since.plus(pause)));
        until.filter(move |(_, until)| now < *until)
    }

    fn items(&self) -> usize {
        self.given_back.len() + self.requests.len()
    }
}

/// The records of all buyers who have one.
#[derive(Clone, Debug)]
pub(crate) struct TrackRecords {
    records: Slab<TrackRecord>,
    index: KeyIndex,
    /// Slots, the oldest record first.
    queue: VecDeque<u32>,
    /// Seats and requests in all records.
    items: usize,
}

impl TrackRecords {
    pub(crate) fn new(seed: u64) -> Self {
        Self { records: Slab::new(), index: KeyIndex::new(seed), queue: VecDeque::new(), items: 0 }
    }

    /// The slot of a buyer's record. Use it before the next record begins, which may take that slot.
    pub(crate) fn slot_of(&self, buyer: &BuyerId) -> Option<u32> {
        self.index.find(buyer, |slot| self.records.get(slot).buyer == *buyer)
    }

    pub(crate) fn find(&self, buyer: &BuyerId) -> Option<&TrackRecord> {
        self.slot_of(buyer).map(|slot| self.records.get(slot))
    }

    /// Gives a buyer another name, which nobody has yet.
    pub(crate) fn rename(&mut self, buyer: &BuyerId, other: &BuyerId) {
        if let Some(slot) = self.slot_of(buyer) {
            self.index.remove(buyer, slot);
            self.records.get_mut(slot).buyer = other.clone();
            self.index.insert(other, slot);
        }
    }

    /// The slot of a buyer's record, which begins now if there is none.
    pub(crate) fn find_or_begin(&mut self, buyer: &BuyerId, now: Timestamp) -> u32 {
        self.slot_of(buyer).unwrap_or_else(|| {
            if self.queue.len() >= RECORDS_MAX {
                self.forget_oldest();
            }
            self.push(TrackRecord::new(buyer.clone(), now))
        })
    }

    /// Changes the record of a slot. None if an earlier change has exceeded the limit of items, and the record was forgotten for that.
    #[inline]
    pub(crate) fn change<T>(&mut self, slot: u32, change: impl FnOnce(&mut TrackRecord) -> T) -> Option<T> {
        let record = self.records.find_mut(slot)?;
        let items = record.items();
        let outcome = change(record);
        self.items = self.items + record.items() - items;
        while self.items > ITEMS_MAX {
            self.forget_oldest();
        }
        Some(outcome)
    }

    /// Adds the newest record, of a buyer who has none. Returns its slot.
    pub(crate) fn push(&mut self, record: TrackRecord) -> u32 {
        self.items += record.items();
        let slot = self.records.insert(record);
        self.index.insert(&self.records.get(slot).buyer, slot);
        self.queue.push_back(slot);
        slot
    }

    /// Forgets what was done too long ago, oldest first. Deterministic, since it is part of `evolve`.
    #[inline]
    pub(crate) fn forget_outdated(&mut self, now: Timestamp) {
        for _ in 0..FORGOTTEN_PER_ENTRY_MAX {
            if self.iter().next().is_none_or(|oldest| now.since(oldest.since) < DAY) {
                return;
            }
            self.forget_oldest();
        }
    }

    fn forget_oldest(&mut self) {
        let Some(slot) = self.queue.pop_front() else { return };
        let forgotten = self.records.remove(slot);
        self.index.remove(&forgotten.buyer, slot);
        self.items -= forgotten.items();
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.records.share();
        self.index.share();
    }

    /// All records, oldest first.
    pub(crate) fn iter(&self) -> impl ExactSizeIterator<Item = &TrackRecord> {
        self.queue.iter().map(|&slot| self.records.get(slot))
    }
}
