//! Joining and leaving waitlists: a seat's queue and a buyer's tickets change together.

use std::sync::Arc;

use super::State;
use super::buyers::Wait;
use super::paged_list::PagedList;
use super::slots::BuyerSlot;
use super::waitlist::Waitlist;
use crate::{BuyerId, CategoryIndex, Layout, SeatIndex};

/// The waitlists of all seats. A seat without waiters pays one pointer.
#[derive(Clone, Debug)]
pub(crate) struct Waitlists {
    by_seat: PagedList<Option<Arc<Waitlist>>>,
    waiters: u32,
    /// By category.
    lots: Box<[Lots]>,
}

/// Everybody who waits for a seat of one category, once each: what a draw takes one from.
#[derive(Clone, Debug)]
pub(crate) struct Lots {
    /// First those who may have another seat, so that a draw looks at nobody else. In no other meaningful order.
    pub(crate) all: PagedList<BuyerSlot>,
    /// How many those are.
    pub(crate) eligible: u32,
}

impl Waitlists {
    pub(crate) fn new(layout: &Layout) -> Self {
        let mut by_seat = PagedList::new();
        (0..layout.capacity()).for_each(|_| by_seat.push(None));
        let lots = layout.categories.iter().map(|_| Lots { all: PagedList::new(), eligible: 0 }).collect();
        Self { by_seat, waiters: 0, lots }
    }

    pub(crate) fn find(&self, seat: SeatIndex) -> Option<&Waitlist> {
        self.by_seat.get(seat.as_usize())?.as_deref()
    }

    /// Waiters of all seats together.
    pub(crate) fn waiters(&self) -> u32 {
        self.waiters
    }

    pub(crate) fn lots(&self, category: CategoryIndex) -> &Lots {
        &self.lots[usize::from(category.0)]
    }

    /// Lets the next clone share all that is large.
    pub(crate) fn share(&mut self) {
        self.by_seat.share();
        self.lots.iter_mut().for_each(|lots| lots.all.share());
    }

    /// The waitlists that have waiters, by seat.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (SeatIndex, &Waitlist)> {
        (0..)
            .map(SeatIndex)
            .zip(self.by_seat.iter())
            .filter_map(|(seat, waitlist)| Some((seat, waitlist.as_deref()?)))
    }
}

impl State {
    /// Queues the buyer, and returns their place, counted from 1.
    pub(crate) fn join_waitlist(&mut self, seat: SeatIndex, name: &BuyerId) -> u32 {
        let slot = self.buyers.intern(name);
        let waitlist = self.waitlists.by_seat.get_mut(seat.as_usize()).expect("the seat was checked");
        let waitlist = Arc::make_mut(waitlist.get_or_insert_default());
        let ticket = waitlist.push(slot);
        let position = waitlist.len();
        self.waitlists.waiters += 1;
        let lot = self.lot_of(seat, slot).unwrap_or_else(|| self.add_lot(seat, slot));
        let buyer = self.buyers.get_mut(slot);
        assert!(buyer.wait_of(seat).is_none(), "a buyer waits once for a seat");
        buyer.waits.push(Wait { seat, lot, ticket, groups_before: self.groups.last_waiting_number() });
        self.sort_lots_of(slot);
        position
    }

    /// Takes the buyer out of the queue. Their record stays, even if nothing else refers to it.
    pub(crate) fn leave_waitlist(&mut self, seat: SeatIndex, slot: BuyerSlot) {
        let waits = &mut self.buyers.get_mut(slot).waits;
        let place = waits.iter().position(|wait| wait.seat == seat).expect("who leaves a waitlist is in it");
        let Wait { lot, ticket, .. } = waits.swap_remove(place);
        if self.lot_of(seat, slot).is_none() {
            self.remove_lot(seat, lot);
        }
        let home = self.waitlists.by_seat.get_mut(seat.as_usize()).expect("the seat was checked");
        let waitlist = Arc::make_mut(home.as_mut().expect("a seat with waiters has a waitlist"));
        waitlist.remove(ticket);
        self.waitlists.waiters -= 1;
        if waitlist.len() == 0 {
            *home = None;
        } else if waitlist.needs_compaction() {
            let buyers = &mut self.buyers;
            waitlist.compact(|waiter, ticket| {
                let wait = buyers.get_mut(waiter).waits.iter_mut().find(|wait| wait.seat == seat);
                wait.expect("a live ticket is its buyer's").ticket = ticket;
            });
        }
    }

    /// The lot that the buyer has since they wait for another seat of the same category.
    fn lot_of(&self, seat: SeatIndex, slot: BuyerSlot) -> Option<u32> {
        let category = self.layout.category_of(seat);
        let mut waits = self.buyers.get(slot).waits.iter();
        waits.find(|wait| self.layout.category_of(wait.seat) == category).map(|wait| wait.lot)
    }

    /// Adds a lot behind those who may have a seat.
    fn add_lot(&mut self, seat: SeatIndex, slot: BuyerSlot) -> u32 {
        let lots = &mut self.lots_mut(self.layout.category_of(seat)).all;
        lots.push(slot);
        lots.len() as u32 - 1
    }

    /// Removes a lot from those for the seat's category.
    fn remove_lot(&mut self, seat: SeatIndex, lot: u32) {
        let category = self.layout.category_of(seat);
        let lot = self.move_lot(category, lot, false);
        let last = self.lots_mut(category).all.len() as u32 - 1;
        self.swap_lots(category, lot, last);
        self.lots_mut(category).all.pop();
    }

    /// Puts a buyer's lots among those who may have another seat, or behind them. Called whenever their seats become more or fewer.
    #[inline]
    pub(crate) fn sort_lots_of(&mut self, slot: BuyerSlot) {
        if self.waitlists.waiters > 0 {
            self.move_lots_of(slot);
        }
    }

    fn move_lots_of(&mut self, slot: BuyerSlot) {
        let buyer = self.buyers.get(slot);
        let is_eligible = buyer.claims < self.settings().limits.seats_per_buyer_max;
        for place in 0..buyer.waits.len() {
            let Wait { seat, lot, .. } = self.buyers.get(slot).waits[place];
            self.move_lot(self.layout.category_of(seat), lot, is_eligible);
        }
    }

    /// The same for everybody, after a change of what a buyer may have.
    pub(crate) fn sort_all_lots(&mut self) {
        let mut waiters: Vec<_> =
            self.waitlists.lots.iter().flat_map(|lots| lots.all.iter().copied()).collect();
        waiters.sort_unstable();
        waiters.dedup();
        waiters.into_iter().for_each(|slot| self.sort_lots_of(slot));
    }

    /// Moves a lot to one side of the border, if it is on the other. Returns where it is then.
    fn move_lot(&mut self, category: CategoryIndex, lot: u32, is_eligible: bool) -> u32 {
        let eligible = &mut self.lots_mut(category).eligible;
        if is_eligible == (lot < *eligible) {
            return lot;
        }
        let border = if is_eligible { *eligible } else { *eligible - 1 };
        *eligible = border + u32::from(is_eligible);
        self.swap_lots(category, lot, border);
        border
    }

    fn swap_lots(&mut self, category: CategoryIndex, one: u32, other: u32) {
        let lots = &mut self.waitlists.lots[usize::from(category.0)].all;
        let owners =
            [one, other].map(|lot| *lots.get(lot as usize).expect("a lot is there until it is removed"));
        for (lot, slot) in [other, one].into_iter().zip(owners) {
            *lots.get_mut(lot as usize).expect("it was just read") = slot;
            let waits = self.buyers.get_mut(slot).waits.iter_mut();
            waits
                .filter(|wait| self.layout.category_of(wait.seat) == category)
                .for_each(|wait| wait.lot = lot);
        }
    }

    fn lots_mut(&mut self, category: CategoryIndex) -> &mut Lots {
        &mut self.waitlists.lots[usize::from(category.0)]
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::Stage;
    use crate::{Action, Limits, SeatIndex};

    /// Enough leave for their places to be renumbered, more than once; everybody else keeps theirs.
    #[test]
    fn positions_survive_a_renumbering() {
        let mut stage = Stage::new(Limits::default());
        stage.hold("ann", &[1]);
        let names: Vec<String> = (0..400).map(|number| format!("waiter-{number}")).collect();
        names.iter().for_each(|name| stage.wait(name, 1));
        let (stayed, left): (Vec<_>, Vec<_>) = (0..).zip(&names).partition(|(number, _)| number % 10 == 0);
        for (_, name) in left {
            stage.must(Action::LeaveWaitlist { buyer: name.as_str().into(), seat: SeatIndex(1) });
        }
        assert_eq!(stage.state.waiter_count(SeatIndex(1)), 40);
        for (place, (_, name)) in (1..).zip(stayed) {
            let position = stage.state.waitlist_position(&name.as_str().into(), SeatIndex(1));
            assert_eq!(position, Some(place), "{name}");
        }
    }
}
