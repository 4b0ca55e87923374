//! The owner of each seat.

use std::collections::BTreeSet;

use earlybird_engine::{Counts, HoldId, Layout, OrderId, SeatIndex, StandingArea};

use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
pub(in crate::audit) enum SeatOwner {
    #[display("free")]
    Nobody,
    #[display("held by hold {_0}")]
    Hold(HoldId),
    /// A hold that is being paid.
    #[display("being paid by hold {_0}")]
    Payment(HoldId),
    #[display("sold to order {_0}")]
    Order(OrderId),
    #[display("blocked")]
    Administrator,
}

#[derive(Debug)]
pub(super) struct SeatBook {
    owners: Vec<SeatOwner>,
    /// The number of seats by kind of owner. `QueueBook` counts the waiters.
    counts: Counts,
    /// The seats from this index on are standing places.
    seated_capacity: usize,
    free_standing: BTreeSet<SeatIndex>,
}

impl SeatBook {
    pub(super) fn new(layout: &Layout) -> Self {
        let (capacity, seated_capacity) = (layout.capacity(), layout.seated_capacity());
        let free_standing = layout.standing_areas.iter().flat_map(StandingArea::places).collect();
        let counts = Counts { free: capacity as u32, ..Counts::default() };
        Self { owners: vec![SeatOwner::Nobody; capacity], counts, seated_capacity, free_standing }
    }

    pub(super) fn free_places(&self, area: &StandingArea) -> impl Iterator<Item = SeatIndex> {
        self.free_standing.range(area.first_seat..).copied().take_while(|&place| area.contains(place))
    }

    pub(super) fn owner(&self, seat: SeatIndex) -> Option<SeatOwner> {
        self.owners.get(seat.as_usize()).copied()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (SeatIndex, SeatOwner)> {
        (0..).map(SeatIndex).zip(self.owners.iter().copied())
    }

    pub(super) fn counts(&self) -> Counts {
        self.counts
    }

    /// Transfers seats together (I10), each from its current owner (I1). If another owner has a seat, that is a
    /// violation. The seat then goes to the new owner all the same, as in an engine with that bug; but nobody can free
    /// a seat of somebody else.
    pub(super) fn transfer_all(
        &mut self,
        seats: &[SeatIndex],
        from: SeatOwner,
        to: SeatOwner,
        findings: &mut Findings,
    ) {
        let passed = seats.iter().filter(|&&seat| self.transfer_seat(seat, from, to, findings)).count();
        findings.require(Rule::AllOrNothing, passed == seats.len() && passed > 0, || {
            format!("of {} seats, {passed} were {from} and are {to} now", seats.len())
        });
    }

    fn transfer_seat(
        &mut self,
        seat: SeatIndex,
        from: SeatOwner,
        to: SeatOwner,
        findings: &mut Findings,
    ) -> bool {
        let Some(owner) = self.owner(seat) else {
            findings.add_violation(Rule::OneClaim, || format!("seat {seat} does not exist"));
            return false;
        };
        let expected = owner == from;
        findings.require(Rule::OneClaim, expected, || {
            format!("seat {seat} is {owner} where it should be {from}, and is to be {to}")
        });
        if matches!(owner, SeatOwner::Order(_)) {
            findings.require(Rule::StaysSold, expected, || {
                format!("seat {seat} is {owner} and leaves it without a refund, to be {to}")
            });
        }
        if expected || to != SeatOwner::Nobody {
            *self.count_mut(owner) -= 1;
            *self.count_mut(to) += 1;
            self.owners[seat.as_usize()] = to;
            if to == SeatOwner::Nobody && seat.as_usize() >= self.seated_capacity {
                self.free_standing.insert(seat);
            } else {
                self.free_standing.remove(&seat);
            }
        }
        expected
    }

    fn count_mut(&mut self, owner: SeatOwner) -> &mut u32 {
        match owner {
            SeatOwner::Nobody => &mut self.counts.free,
            SeatOwner::Hold(_) => &mut self.counts.held,
            SeatOwner::Payment(_) => &mut self.counts.paying,
            SeatOwner::Order(_) => &mut self.counts.sold,
            SeatOwner::Administrator => &mut self.counts.blocked,
        }
    }
}
