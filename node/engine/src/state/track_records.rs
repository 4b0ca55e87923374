//! What buyers did lately who gave something back: by it they are told to wait.
//!
//! Who only takes has soon all that they may have at once. So a record begins with the first thing that a buyer gives back, and
//! the first hold of each buyer costs nothing here. It ends a day later.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::buyers::{Buyer, Buyers};
use super::slab::Slab;
use super::slots::{BuyerSlot, TrackRecordSlot};
use crate::{LimitsOverTime, Millis, RequestId, SeatIndex, Timestamp};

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
    given_back: SmallVec<(SeatIndex, Timestamp), 2>,
    /// The latest requests, oldest first.
    requests: VecDeque<RequestId>,
}

impl TrackRecord {
    fn new(since: Timestamp) -> Self {
        Self {
            since,
            unpaid_holds: 0,
            commands: 0,
            minute_from: since,
            unpaid_seat_time_ms: Millis(0),
            given_back: SmallVec::new(),
            requests: VecDeque::new(),
        }
    }

    /// Counts a hold of so many seats that has ended unpaid after `kept`.
    pub(crate) fn count_unpaid_hold(&mut self, seats: usize, kept: Millis) {
        let seat_time_ms = kept.0.saturating_mul(seats as u64);
        self.unpaid_holds = self.unpaid_holds.saturating_add(1);
        self.unpaid_seat_time_ms = Millis(self.unpaid_seat_time_ms.0.saturating_add(seat_time_ms));
    }

    /// Keeps the buyer from seats that they give back now.
    #[inline]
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

/// The records of all buyers who have one. A record is found through its [`Buyer`], who is kept as long as it is: so one look-up of a name
/// serves for both.
#[derive(Clone, Debug)]
pub(crate) struct TrackRecords {
    records: Slab<TrackRecord>,
    /// The buyers with a record, the oldest record first.
    queue: VecDeque<BuyerSlot>,
    /// When the oldest record began. Every entry asks for it.
    oldest_since: Option<Timestamp>,
    /// Seats and requests in all records.
    items: usize,
}

impl TrackRecords {
    pub(crate) fn new() -> Self {
        Self { records: Slab::new(), queue: VecDeque::new(), oldest_since: None, items: 0 }
    }

    pub(crate) fn find(&self, buyer: &Buyer) -> Option<&TrackRecord> {
        buyer.track_record.map(|slot| self.records.get(slot.0))
    }

    /// Begins a record for a buyer who has none.
    #[inline]
    pub(crate) fn begin_if_missing(&mut self, buyers: &mut Buyers, buyer: BuyerSlot, now: Timestamp) {
        if buyers.get(buyer).track_record.is_none() {
            if self.queue.len() >= RECORDS_MAX {
                self.forget_oldest(buyers);
            }
            self.push(buyers, buyer, TrackRecord::new(now));
        }
    }

    /// Changes the record of a buyer, if they have one. Beyond the limit of items the oldest records are forgotten, which may include this
    /// one, and with them buyers who have nothing else.
    #[inline]
    pub(crate) fn change<T>(
        &mut self,
        buyers: &mut Buyers,
        buyer: BuyerSlot,
        change: impl FnOnce(&mut TrackRecord) -> T,
    ) -> Option<T> {
        let record = self.records.get_mut(buyers.get(buyer).track_record?.0);
        let items = record.items();
        let outcome = change(record);
        self.items = self.items + record.items() - items;
        while self.items > ITEMS_MAX {
            self.forget_oldest(buyers);
        }
        Some(outcome)
    }

    /// Adds the newest record, of a buyer who has none.
    pub(crate) fn push(&mut self, buyers: &mut Buyers, buyer: BuyerSlot, record: TrackRecord) {
        self.items += record.items();
        self.oldest_since.get_or_insert(record.since);
        buyers.get_mut(buyer).track_record = Some(TrackRecordSlot(self.records.insert(record)));
        self.queue.push_back(buyer);
    }

    /// Forgets what was done too long ago, oldest first. Deterministic, since it is part of `evolve`.
    #[inline]
    pub(crate) fn forget_outdated(&mut self, buyers: &mut Buyers, now: Timestamp) {
        for _ in 0..FORGOTTEN_PER_ENTRY_MAX {
            if self.oldest_since.is_none_or(|since| now.since(since) < DAY) {
                return;
            }
            self.forget_oldest(buyers);
        }
    }

    fn forget_oldest(&mut self, buyers: &mut Buyers) {
        let Some(buyer) = self.queue.pop_front() else { return };
        let slot = buyers.get_mut(buyer).track_record.take().expect("who is in the queue has a record");
        self.items -= self.records.remove(slot.0).items();
        buyers.forget_unused(buyer);
        let oldest_since = self.iter(buyers).next().map(|(_, oldest)| oldest.since);
        self.oldest_since = oldest_since;
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.records.share();
    }

    pub(crate) fn len(&self) -> usize {
        self.queue.len()
    }

    /// All records with their buyers, oldest first.
    pub(crate) fn iter(&self, buyers: &Buyers) -> impl Iterator<Item = (BuyerSlot, &TrackRecord)> {
        let record_of = |buyer| self.find(buyers.get(buyer)).expect("who is in the queue has a record");
        self.queue.iter().map(move |&buyer| (buyer, record_of(buyer)))
    }
}
