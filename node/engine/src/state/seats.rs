//! What each seat is claimed for, and everything that is counted by it.

use serde::{Deserialize, Serialize};

use super::free_map::FreeMap;
use super::slots::{HoldSlot, OrderSlot};
use super::tags::Tags;
use crate::{Layout, SeatIndex};

/// What everybody may know of a seat. The numbers are part of the wire format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[repr(u8)]
pub enum SeatStatus {
    /// Nobody has it.
    Free = 0,
    /// A hold or an offer has it until a deadline.
    Held = 1,
    /// It is being paid.
    Paying = 2,
    /// An order has it.
    Sold = 3,
    /// An administrator took it out of the sale.
    Blocked = 4,
}

impl SeatStatus {
    /// Number of kinds.
    pub const KINDS: usize = 5;
}

/// How many seats are in each status, and how many places in waitlists are taken.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    pub free: u32,
    pub held: u32,
    pub paying: u32,
    pub sold: u32,
    pub blocked: u32,
    /// Places in the waitlists of all seats; a buyer counts once for each.
    pub waiters: u32,
}

/// The one claim on a seat (I1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Claim {
    Free,
    Held(HoldSlot),
    Paying(HoldSlot),
    Sold(OrderSlot),
    Blocked,
}

impl Claim {
    pub(crate) fn status(self) -> SeatStatus {
        match self {
            Self::Free => SeatStatus::Free,
            Self::Held(_) => SeatStatus::Held,
            Self::Paying(_) => SeatStatus::Paying,
            Self::Sold(_) => SeatStatus::Sold,
            Self::Blocked => SeatStatus::Blocked,
        }
    }
}

/// Claims by seat; the only place that changes one, so that counts and the free map always agree (I11).
#[derive(Clone, Debug)]
pub(crate) struct SeatTable {
    claims: Box<[Claim]>,
    counts: [u32; SeatStatus::KINDS],
    /// The free seats that are in no allotment.
    free_map: FreeMap,
    tags: Tags,
    /// The free seats of each allotment, in the order of the terms.
    allotted: Vec<FreeMap>,
}

impl SeatTable {
    /// All seats free.
    pub(crate) fn new(layout: &Layout) -> Self {
        let mut counts = [0; SeatStatus::KINDS];
        counts[SeatStatus::Free as usize] = layout.seats.len() as u32;
        let claims = vec![Claim::Free; layout.seats.len()].into_boxed_slice();
        Self { claims, counts, free_map: FreeMap::new(layout), tags: Tags::default(), allotted: Vec::new() }
    }

    pub(crate) fn claim(&self, seat: SeatIndex) -> Claim {
        self.claims[seat.as_usize()]
    }

    pub(crate) fn find(&self, seat: SeatIndex) -> Option<Claim> {
        self.claims.get(seat.as_usize()).copied()
    }

    #[inline]
    pub(crate) fn is_free(&self, seat: SeatIndex) -> bool {
        self.claim(seat) == Claim::Free
    }

    #[inline]
    pub(crate) fn set(&mut self, seat: SeatIndex, claim: Claim) {
        let place = &mut self.claims[seat.as_usize()];
        let (old, new) = (place.status(), claim.status());
        *place = claim;
        self.counts[old as usize] -= 1;
        self.counts[new as usize] += 1;
        match (old == SeatStatus::Free, new == SeatStatus::Free) {
            (true, false) => self.free_map_mut(seat).take(seat),
            (false, true) => self.free_map_mut(seat).give_back(seat),
            _ => {}
        }
    }

    /// The free seats of the public sale.
    pub(crate) fn free_map(&self) -> &FreeMap {
        &self.free_map
    }

    /// The free seats of the allotment at this position in the terms, or those of the public sale.
    pub(crate) fn free_map_of(&self, allotment: Option<usize>) -> &FreeMap {
        allotment.map_or(&self.free_map, |position| &self.allotted[position])
    }

    #[inline]
    fn free_map_mut(&mut self, seat: SeatIndex) -> &mut FreeMap {
        match self.tags.of(seat) {
            Some(position) => &mut self.allotted[position],
            None => &mut self.free_map,
        }
    }

    pub(crate) fn tags(&self) -> &Tags {
        &self.tags
    }

    /// The free seats of all allotments together.
    pub(crate) fn free_allotted(&self) -> u32 {
        self.allotted.iter().map(FreeMap::free_count).sum()
    }

    /// Sorts the free seats by new tags, for so many allotments. Adds to `changed` the free seats that enter or leave the public sale.
    pub(crate) fn set_tags(&mut self, tags: Tags, allotments: usize, changed: &mut Vec<SeatIndex>) {
        if tags == self.tags && allotments == self.allotted.len() {
            return;
        }
        let old = std::mem::replace(&mut self.tags, tags);
        self.free_map.take_all();
        self.allotted = vec![self.free_map.without_members(); allotments];
        for seat in (0..self.capacity()).map(SeatIndex) {
            let tag = self.tags.of(seat);
            if let Some(position) = tag {
                self.allotted[position].add_member(seat);
            }
            if self.is_free(seat) {
                self.free_map_mut(seat).give_back(seat);
                changed.extend((tag.is_some() != old.of(seat).is_some()).then_some(seat));
            }
        }
    }

    pub(crate) fn capacity(&self) -> u32 {
        self.claims.len() as u32
    }

    pub(crate) fn counts(&self, waiters: u32) -> Counts {
        let [free, held, paying, sold, blocked] = self.counts;
        Counts { free, held, paying, sold, blocked, waiters }
    }

    /// All claims, by seat.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (SeatIndex, Claim)> {
        (0..).map(SeatIndex).zip(self.claims.iter().copied())
    }
}
