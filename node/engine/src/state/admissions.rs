//! The buyers whom a waiting room has admitted (I20).
//!
//! The table is separate from the buyers' records, so a performance without a room pays nothing for it. An admission has no timer:
//! each use compares its deadline, and later entries evict it.

use std::collections::VecDeque;

use compact_str::CompactString;

use super::key_index::KeyIndex;
use super::slab::Slab;
use crate::{BuyerId, Millis, Timestamp};

/// The right of one buyer to hold seats and join waitlists in the phases that name a room.
#[derive(Clone, Debug)]
pub(crate) struct AdmissionRecord {
    pub(crate) buyer: BuyerId,
    pub(crate) room: CompactString,
    /// A pause moves this time and the deadline by its length. A postponement moves it to the new opening, and until then the
    /// admission's time stands still.
    pub(crate) admitted_at: Timestamp,
    pub(crate) deadline: Timestamp,
    /// Whether the buyer has made a hold since the admission.
    pub(crate) has_held: bool,
}

impl AdmissionRecord {
    /// The time that is left at `time`.
    pub(crate) fn remaining(&self, time: Timestamp) -> Millis {
        self.deadline.since(time.max(self.admitted_at))
    }
}

/// At most one admission for each buyer. Some may have expired.
#[derive(Clone, Debug)]
pub(crate) struct Admissions {
    records: Slab<AdmissionRecord>,
    index: KeyIndex,
    /// The slots of all records, oldest first.
    queue: VecDeque<u32>,
    /// The number of holds that admitted buyers have ever made.
    pub(crate) holds: u64,
    /// The number of seats in those holds.
    pub(crate) held_seats: u64,
}

impl Admissions {
    pub(crate) fn new(seed: u64) -> Self {
        let (records, index) = (Slab::new(), KeyIndex::new(seed));
        Self { records, index, queue: VecDeque::new(), holds: 0, held_seats: 0 }
    }

    pub(crate) fn len(&self) -> usize {
        self.queue.len()
    }

    #[inline]
    pub(crate) fn is_empty(&self) -> bool {
        self.queue.is_empty()
    }

    /// All admissions, oldest first.
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &AdmissionRecord> {
        self.queue.iter().map(|&slot| self.records.get(slot))
    }

    pub(crate) fn find(&self, buyer: &BuyerId) -> Option<&AdmissionRecord> {
        self.slot_of(buyer).map(|slot| self.records.get(slot))
    }

    /// Adds the newest admission. It replaces an earlier one of the same buyer.
    pub(crate) fn push(&mut self, admission: AdmissionRecord) {
        if let Some(earlier) = self.slot_of(&admission.buyer) {
            self.queue.retain(|&slot| slot != earlier);
            self.remove(earlier);
        }
        let slot = self.records.insert(admission);
        self.index.insert(&self.records.get(slot).buyer, slot);
        self.queue.push_back(slot);
    }

    /// Counts a hold, if its buyer's admission is valid at `time`.
    pub(crate) fn count_hold(&mut self, buyer: &BuyerId, seats: usize, time: Timestamp) {
        if let Some(slot) = self.slot_of(buyer).filter(|&slot| time < self.records.get(slot).deadline) {
            self.records.get_mut(slot).has_held = true;
            self.holds += 1;
            self.held_seats += seats as u64;
        }
    }

    /// Evicts up to `max` admissions that have expired at `time`, oldest first. It stops at the first valid one.
    pub(crate) fn evict_expired(&mut self, time: Timestamp, max: usize) {
        for _ in 0..max {
            let oldest = self.queue.front().copied();
            let Some(slot) = oldest.filter(|&slot| self.records.get(slot).deadline <= time) else { return };
            self.queue.pop_front();
            self.remove(slot);
        }
    }

    /// Moves the times of each admission by the part of a pause that it has lost.
    pub(crate) fn prolong(&mut self, lost: impl Fn(&AdmissionRecord) -> Millis) {
        for &slot in &self.queue {
            let admission = self.records.get_mut(slot);
            let pause = lost(admission);
            admission.admitted_at = admission.admitted_at.plus(pause);
            admission.deadline = admission.deadline.plus(pause);
        }
    }

    /// Lets the rest of each admission that is valid at `time` begin at its new start, if it has one.
    pub(crate) fn restart(
        &mut self,
        time: Timestamp,
        new_start: impl Fn(&AdmissionRecord) -> Option<Timestamp>,
    ) {
        for &slot in &self.queue {
            if let Some(start) =
                new_start(self.records.get(slot)).filter(|_| time < self.records.get(slot).deadline)
            {
                let admission = self.records.get_mut(slot);
                (admission.admitted_at, admission.deadline) = (start, start.plus(admission.remaining(time)));
            }
        }
    }

    /// Gives a buyer another name, which no buyer has yet.
    pub(crate) fn rename(&mut self, buyer: &BuyerId, name: &BuyerId) {
        if let Some(slot) = self.slot_of(buyer) {
            self.index.remove(buyer, slot);
            self.records.get_mut(slot).buyer = name.clone();
            self.index.insert(name, slot);
        }
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        if !self.is_empty() {
            self.records.share();
            self.index.share();
        }
    }

    /// The numbers of records and of keys. Both equal [`Self::len`].
    pub(crate) fn lengths(&self) -> (usize, usize) {
        (self.records.len(), self.index.len())
    }

    fn slot_of(&self, buyer: &BuyerId) -> Option<u32> {
        self.index.find(buyer, |slot| self.records.get(slot).buyer == *buyer)
    }

    fn remove(&mut self, slot: u32) {
        let removed = self.records.remove(slot);
        self.index.remove(&removed.buyer, slot);
    }
}
