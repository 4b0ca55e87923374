//! Holds and offers that live.

use super::key_index::KeyIndex;
use super::slab::Slab;
use super::slots::{BuyerSlot, HoldSlot, OrderSlot};
use crate::{HoldId, HoldOrigin, Seats, Timestamp};

/// A buyer's claim on seats until a deadline.
#[derive(Clone, Debug)]
pub(crate) struct Hold {
    pub(crate) id: HoldId,
    pub(crate) buyer: BuyerSlot,
    pub(crate) extensions: u32,
    pub(crate) seats: Seats,
    pub(crate) deadline: Timestamp,
    pub(crate) created_at: Timestamp,
    /// The order whose payment is awaited; the hold cannot lapse while there is one.
    pub(crate) paying: Option<OrderSlot>,
    /// Whether it was made by an offer to a waiter.
    pub(crate) is_offer: bool,
    /// None for a hold of the public sale. From format 9 on.
    pub(crate) origin: Option<Box<HoldOrigin>>,
}

impl Hold {
    /// Whether the box office made it, so that the buyer's limits do not apply.
    pub(crate) fn is_box_office(&self) -> bool {
        self.origin.as_ref().is_some_and(|origin| origin.is_box_office)
    }

    pub(crate) fn is_long(&self) -> bool {
        self.origin.as_ref().is_some_and(|origin| origin.long_until_ms.is_some())
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Holds {
    records: Slab<Hold>,
    index: KeyIndex,
    /// The number of the last hold that was accepted.
    accepted: u64,
    /// Numbers up to here may have been given out by a run whose last entries were lost: not given again. No part of the
    /// canonical state, since it only matters to what is decided next.
    burnt: u64,
}

impl Holds {
    pub(crate) fn new(seed: u64, accepted: u64) -> Self {
        Self { records: Slab::new(), index: KeyIndex::new(seed), accepted, burnt: 0 }
    }

    pub(crate) fn accepted(&self) -> u64 {
        self.accepted
    }

    /// The number of the next hold.
    pub(crate) fn next_id(&self) -> HoldId {
        self.next_id_after(0)
    }

    /// The number of the hold that comes after `others` new ones, for an entry with several holds.
    pub(crate) fn next_id_after(&self, others: u64) -> HoldId {
        HoldId(self.accepted.max(self.burnt) + 1 + others)
    }

    /// Skips so many numbers.
    pub(crate) fn burn(&mut self, numbers: u64) {
        self.burnt = self.accepted.max(self.burnt) + numbers;
    }

    /// Skips all numbers before this one.
    pub(crate) fn burn_before(&mut self, first: HoldId) {
        self.burnt = self.burnt.max(first.0.saturating_sub(1));
    }

    #[inline]
    pub(crate) fn slot_of(&self, id: HoldId) -> Option<HoldSlot> {
        self.index.find(&id, |slot| self.records.get(slot).id == id).map(HoldSlot)
    }

    pub(crate) fn find(&self, id: HoldId) -> Option<&Hold> {
        self.slot_of(id).map(|slot| self.get(slot))
    }

    /// Accepts the next hold.
    #[inline]
    pub(crate) fn accept(&mut self, hold: Hold) -> HoldSlot {
        assert!(hold.id.0 > self.accepted, "holds are numbered in the order of acceptance");
        self.accepted = hold.id.0;
        self.insert(hold)
    }

    /// Stores a hold that was accepted before, from a snapshot.
    #[inline]
    pub(crate) fn insert(&mut self, hold: Hold) -> HoldSlot {
        let id = hold.id;
        let slot = self.records.insert(hold);
        self.index.insert(&id, slot);
        HoldSlot(slot)
    }

    #[inline]
    pub(crate) fn remove(&mut self, slot: HoldSlot) -> Hold {
        let hold = self.records.remove(slot.0);
        self.index.remove(&hold.id, slot.0);
        hold
    }

    pub(crate) fn get(&self, slot: HoldSlot) -> &Hold {
        self.records.get(slot.0)
    }

    pub(crate) fn get_mut(&mut self, slot: HoldSlot) -> &mut Hold {
        self.records.get_mut(slot.0)
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.records.share();
        self.index.share();
    }

    /// All holds, in no meaningful order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (HoldSlot, &Hold)> {
        self.records.iter().map(|(slot, hold)| (HoldSlot(slot), hold))
    }

    /// Records and keys, which are as many.
    pub(crate) fn lengths(&self) -> (usize, usize) {
        (self.records.len(), self.index.len())
    }
}
