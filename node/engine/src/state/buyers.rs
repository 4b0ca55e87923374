//! Buyers as the engine knows them: a record for whoever has a hold, an order, a place in a waitlist or a track record, and no longer.

use smallvec::SmallVec;
use thin_vec::ThinVec;

use super::groups::GroupWait;
use super::key_index::KeyIndex;
use super::slab::Slab;
use super::slots::{BuyerSlot, HoldSlot, OrderSlot, TrackRecordSlot};
use crate::{BuyerId, CategoryIndex, OrderId, SeatIndex};

/// What the engine remembers of a buyer.
#[derive(Clone, Debug)]
pub(crate) struct Buyer {
    pub(crate) name: BuyerId,
    /// Seats held, being paid or bought.
    pub(crate) claims: u32,
    /// Orders of any state that name the buyer: they keep the record.
    pub(crate) orders: u32,
    /// The last of them.
    pub(crate) last_order: Option<OrderSlot>,
    /// Those of them that a deposit was awaited for which has not come.
    pub(crate) unpaid_deposits: u32,
    /// Empty for [`BuyerId::nobody`], who holds the resting seats: with a whole hall in this list, to remove one would take long.
    pub(crate) holds: SmallVec<HoldSlot, 4>,
    /// At most `waitlist_entries_per_buyer_max`, so it is searched by a scan.
    pub(crate) waits: ThinVec<Wait>,
    /// By category. Most buyers wait for nothing, so each of the two lists takes only a pointer.
    pub(crate) groups: ThinVec<GroupWait>,
    pub(crate) track_record: Option<TrackRecordSlot>,
}

/// A buyer's place in the waitlist of a seat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Wait {
    pub(crate) seat: SeatIndex,
    /// The buyer's lot in draws of the seat's category: see [`super::waiting::Lots`].
    pub(crate) lot: u32,
    /// Where in the waitlist: see [`super::waitlist::Waitlist`].
    pub(crate) ticket: u64,
    /// The buyer comes after the waiting groups up to this [`GroupWait::number`], and before all others.
    pub(crate) groups_before: u64,
}

impl Buyer {
    /// Counts an order that begins. Returns the one before it.
    pub(crate) fn add_order(&mut self, order: OrderId) -> Option<OrderSlot> {
        self.orders += 1;
        self.last_order.replace(order.into())
    }

    /// Counts a hold of so many seats.
    #[inline]
    pub(crate) fn add_hold(&mut self, hold: HoldSlot, seats: u32) {
        if !self.name.is_nobody() {
            self.holds.push(hold);
        }
        self.claims += seats;
    }

    pub(crate) fn group_in(&self, category: CategoryIndex) -> Option<GroupWait> {
        self.groups.iter().find(|wait| wait.category == category).copied()
    }

    /// The places in all waitlists, of seats and of groups.
    pub(crate) fn count_waits(&self) -> usize {
        self.waits.len() + self.groups.len()
    }

    pub(crate) fn wait_of(&self, seat: SeatIndex) -> Option<Wait> {
        self.waits.iter().find(|wait| wait.seat == seat).copied()
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Buyers {
    records: Slab<Buyer>,
    index: KeyIndex,
}

impl Buyers {
    pub(crate) fn new(seed: u64) -> Self {
        Self { records: Slab::new(), index: KeyIndex::new(seed) }
    }

    pub(crate) fn slot_of(&self, name: &BuyerId) -> Option<BuyerSlot> {
        self.index.find(name, |slot| self.records.get(slot).name == *name).map(BuyerSlot)
    }

    pub(crate) fn find(&self, name: &BuyerId) -> Option<&Buyer> {
        self.slot_of(name).map(|slot| self.get(slot))
    }

    /// The record of `name`, made if there is none.
    pub(crate) fn intern(&mut self, name: &BuyerId) -> BuyerSlot {
        if let Some(slot) = self.slot_of(name) {
            return slot;
        }
        let name = name.clone();
        let slot = self.records.insert(Buyer {
            name,
            claims: 0,
            orders: 0,
            last_order: None,
            unpaid_deposits: 0,
            holds: SmallVec::new(),
            waits: ThinVec::new(),
            groups: ThinVec::new(),
            track_record: None,
        });
        self.index.insert(&self.records.get(slot).name, slot);
        BuyerSlot(slot)
    }

    /// Gives a buyer another name, which nobody has yet.
    pub(crate) fn rename(&mut self, name: &BuyerId, other: &BuyerId) {
        if let Some(slot) = self.slot_of(name) {
            self.index.remove(name, slot.0);
            self.get_mut(slot).name = other.clone();
            self.index.insert(other, slot.0);
        }
    }

    /// Forgets the buyer if nothing refers to them any more.
    #[inline]
    pub(crate) fn forget_unused(&mut self, slot: BuyerSlot) {
        let buyer = self.get(slot);
        if buyer.claims == 0 && buyer.orders == 0 && buyer.count_waits() == 0 && buyer.track_record.is_none()
        {
            assert!(buyer.holds.is_empty(), "each hold has seats, and there are none");
            let forgotten = self.records.remove(slot.0);
            self.index.remove(&forgotten.name, slot.0);
        }
    }

    pub(crate) fn get(&self, slot: BuyerSlot) -> &Buyer {
        self.records.get(slot.0)
    }

    pub(crate) fn get_mut(&mut self, slot: BuyerSlot) -> &mut Buyer {
        self.records.get_mut(slot.0)
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.records.share();
        self.index.share();
    }

    /// All records, in no meaningful order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (BuyerSlot, &Buyer)> {
        self.records.iter().map(|(slot, buyer)| (BuyerSlot(slot), buyer))
    }

    /// Records and keys, which are as many.
    pub(crate) fn lengths(&self) -> (usize, usize) {
        (self.records.len(), self.index.len())
    }

    /// The record of a slot that may be vacant.
    pub(crate) fn find_slot(&self, slot: BuyerSlot) -> Option<&Buyer> {
        self.records.find(slot.0)
    }
}
