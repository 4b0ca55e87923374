//! Offers to groups, before the seats that are left go to the waitlists of single seats.
//!
//! Freed seats form runs with their free neighbours. For each run, the earliest group that fits is found. Waiters of its single seats who
//! joined before that group are served first, which may split the run. Otherwise the group gets the run's first seats. With a draw, each
//! fitting group and each waiter of a seat in the category has one chance.
//!
//! Between entries, no group that may have its seats waits while they are free together (I7). A group is passed
//! over for seats that its buyer gave back within `hold_again_after`. If they then stay free, it leaves the queue.

use std::iter::Peekable;

use foldhash::fast::FixedState;
use hashbrown::{HashMap, HashSet};

use super::{DRAWS_IN_VAIN_MAX, Promotion};
use crate::groups::write_wish;
use crate::state::slots::BuyerSlot;
use crate::{BOX_OFFICE_SEATS_MAX, CategoryIndex, Draw, Event, GroupOffer, SeatIndex, Seats};

type Waiters<'s> = Peekable<Box<dyn Iterator<Item = BuyerSlot> + 's>>;

/// The offers of one entry, as far as groups depend on them.
#[derive(Default)]
pub(super) struct GroupRound<'s> {
    /// The seats that the entry has given away. Empty while no group waits.
    pub(super) taken: HashSet<SeatIndex, FixedState>,
    /// While set, only waiters who joined before the group of this number are offered a seat.
    pub(super) ahead_of: Option<u64>,
    /// The groups that are served, with their numbers of seats.
    served: HashMap<BuyerSlot, Vec<(CategoryIndex, u32)>, FixedState>,
    /// Each queue from its first group on that may still be served, so that all offers of an entry share one walk.
    cursors: HashMap<(CategoryIndex, u32), Waiters<'s>, FixedState>,
    /// The groups that a cursor has passed because they were barred from a run. They come first for the next one.
    passed_over: Vec<(BuyerSlot, CategoryIndex, u32)>,
    /// The runs that no group has taken, once a group was passed over.
    left_runs: Vec<Vec<SeatIndex>>,
}

impl GroupRound<'_> {
    pub(super) fn count_seats_of(&self, slot: BuyerSlot) -> u32 {
        self.served.get(&slot).map_or(0, |groups| groups.iter().map(|(_, count)| count).sum())
    }
}

#[derive(Clone, Copy)]
enum Winner {
    Group(BuyerSlot, u32),
    Single(BuyerSlot, SeatIndex, Draw),
}

impl Promotion<'_> {
    /// Offers the runs around `freed`. Seats that this leaves are not in [`GroupRound::taken`].
    pub(super) fn offer_to_groups(&mut self, freed: &[SeatIndex], is_drawn: bool) {
        let state = self.state;
        if state.groups.waiters() == 0 {
            return;
        }
        if let Event::SeatsExchanged { new_seats, .. } = &self.events[0] {
            self.groups.taken.extend(new_seats.iter().copied());
        }
        let mut freed = Seats::from(freed);
        freed.sort_unstable();
        let is_freed = |seat: SeatIndex| freed.binary_search(&seat).is_ok();
        let is_open = |seat| (is_freed(seat) || state.is_free_for_public(seat)) && self.is_public(seat);
        let mut runs = state.find_runs(&freed, is_open);
        // The shortest are served first, so that a small wish does not split a run that a larger group could have.
        runs.sort_by_key(|run| std::cmp::Reverse((run.len(), run[0])));
        while let Some(run) = runs.pop() {
            if !self.serve_one(&run, is_drawn.then_some(&is_freed)) {
                self.groups.left_runs.extend((!self.groups.passed_over.is_empty()).then_some(run));
                continue;
            }
            let is_taken = |seat: &SeatIndex| self.groups.taken.contains(seat);
            let rest: Vec<Vec<_>> = match state.layout.standing_area_of(run[0]) {
                Some(_) => vec![run.iter().copied().filter(|place| !is_taken(place)).collect()],
                None => run.rsplit(is_taken).map(<[_]>::to_vec).collect(),
            };
            runs.extend(rest.into_iter().filter(|run| !run.is_empty()));
        }
    }

    /// Offers the free seats of these categories, in the order of joining. Reads all seats for each category.
    pub(super) fn offer_free_to_groups(&mut self, mut categories: Vec<CategoryIndex>, with_allotted: bool) {
        categories.dedup();
        for category in categories {
            let mut free = self.state.list_free_seats(category);
            free.retain(|&seat| with_allotted || self.state.is_free_for_public(seat));
            self.offer_to_groups(&free, false);
        }
    }

    /// Gives at least one seat of the run away, unless no group fits. `is_freed` is set for a draw.
    fn serve_one(&mut self, run: &[SeatIndex], is_freed: Option<&impl Fn(SeatIndex) -> bool>) -> bool {
        let category = self.state.layout.category_of(run[0]);
        let count_max = self.seats_per_hold_max.min(run.len() as u32);
        let Some((number, first, count)) = self.find_first_group(run, category, count_max) else {
            return false;
        };
        if let Some(is_freed) = is_freed {
            let seat = run.iter().copied().find(|&seat| is_freed(seat));
            match self.draw_winner(run, category, count_max, seat).unwrap_or(Winner::Group(first, count)) {
                Winner::Group(slot, count) => self.offer_to_group(slot, &run[..count as usize], true),
                Winner::Single(slot, seat, draw) => self.offer(seat, slot, Some(draw)),
            }
            return true;
        }
        let before = self.events.len();
        if self.state.waitlists.waiters() > 0 {
            self.groups.ahead_of = Some(number);
            let is_standing = self.state.layout.standing_area_of(run[0]).is_some();
            let contested =
                if is_standing { run.len().min(BOX_OFFICE_SEATS_MAX as usize) } else { run.len() };
            self.offer_in_order(Seats::from(&run[..contested]));
            self.groups.ahead_of = None;
        }
        if self.events.len() == before {
            self.offer_to_group(first, &run[..count as usize], false);
        }
        true
    }

    /// The earliest group that may have its seats and wants at most `count_max`: its number, its buyer and its count.
    fn find_first_group(
        &mut self,
        run: &[SeatIndex],
        category: CategoryIndex,
        count_max: u32,
    ) -> Option<(u64, BuyerSlot, u32)> {
        let state = self.state;
        let firsts = state.groups.queues_up_to(category, count_max).filter_map(|(count, queue)| {
            let from_start = || (Box::new(queue.iter()) as Box<dyn Iterator<Item = _>>).peekable();
            let mut waiters = self.groups.cursors.remove(&(category, count)).unwrap_or_else(from_start);
            while let Some(slot) = waiters.next_if(|&slot| !self.may_take(slot, run, count)) {
                if self.may_serve(slot, category, count) {
                    self.groups.passed_over.push((slot, category, count));
                }
            }
            let passed =
                self.groups.passed_over.iter().filter(|group| (group.1, group.2) == (category, count));
            let first = passed
                .map(|group| group.0)
                .find(|&slot| self.may_take(slot, run, count))
                .or(waiters.peek().copied());
            self.groups.cursors.insert((category, count), waiters);
            Some((state.buyers.get(first?).group_in(category)?.number, first?, count))
        });
        firsts.min()
    }

    /// Draws among the fitting groups and, for `seat`, among the waiters of single seats. A buyer who is both has one chance, as a group.
    fn draw_winner(
        &mut self,
        run: &[SeatIndex],
        category: CategoryIndex,
        count_max: u32,
        seat: Option<SeatIndex>,
    ) -> Option<Winner> {
        let state = self.state;
        let (queues, lots) =
            (|| state.groups.queues_up_to(category, count_max), state.waitlists.lots(category));
        let singles = if seat.is_some() { lots.eligible as usize } else { 0 };
        let total = singles + queues().map(|(_, queue)| queue.count_tickets()).sum::<usize>();
        let find = |promotion: &Self, lot: usize| {
            let Some(mut ticket) = lot.checked_sub(singles) else {
                let (slot, seat) = (*lots.all.get(lot)?, seat?);
                let group = state.buyers.get(slot).group_in(category).filter(|wait| wait.count <= count_max);
                let is_group = group.is_some_and(|wait| promotion.may_take(slot, run, wait.count));
                let waited_for = promotion
                    .place_given_up(slot, seat)
                    .filter(|place| !is_group && promotion.may_have(slot, seat, *place))?;
                return Some(Winner::Single(slot, seat, Draw { waited_for, waiters: lots.all.len() as u32 }));
            };
            for (count, queue) in queues() {
                if ticket < queue.count_tickets() {
                    let slot = queue.buyer_at(ticket).filter(|&slot| promotion.may_take(slot, run, count))?;
                    return Some(Winner::Group(slot, count));
                }
                ticket -= queue.count_tickets();
            }
            None
        };
        for _ in 0..DRAWS_IN_VAIN_MAX {
            let lot = self.chance.next_below(total as u64) as usize;
            if let Some(winner) = find(self, lot) {
                return Some(winner);
            }
        }
        let winners: Vec<_> = (0..total).filter_map(|lot| find(self, lot)).collect();
        winners.get(self.chance.next_below(winners.len() as u64) as usize).copied()
    }

    /// Whether a group may have the first seats of a run.
    fn may_take(&self, slot: BuyerSlot, run: &[SeatIndex], count: u32) -> bool {
        let is_barred = |&seat: &SeatIndex| self.must_leave_to_others(slot, seat);
        self.may_serve(slot, self.state.layout.category_of(run[0]), count)
            && !run[..count as usize].iter().any(is_barred)
    }

    /// Ends the wait of each group that was passed over for seats which stay free.
    pub(super) fn dismiss_barred_groups(&mut self) {
        let state = self.state;
        for (slot, category, count) in std::mem::take(&mut self.groups.passed_over) {
            let fits = |run: &Vec<SeatIndex>| {
                let free = run.split(|seat| self.groups.taken.contains(seat)).map(<[_]>::len);
                let together = if state.layout.standing_area_of(run[0]).is_some() {
                    free.sum()
                } else {
                    free.max().unwrap_or(0)
                };
                state.layout.category_of(run[0]) == category && together >= count as usize
            };
            if self.may_serve(slot, category, count) && self.groups.left_runs.iter().any(fits) {
                let buyer = state.buyers.get(slot).name.clone();
                self.events.push(Event::GroupLeft { buyer, wish: write_wish(state, category, count) });
            }
        }
    }

    fn may_serve(&self, slot: BuyerSlot, category: CategoryIndex, count: u32) -> bool {
        let is_served =
            self.groups.served.get(&slot).is_some_and(|groups| groups.contains(&(category, count)));
        !is_served && self.count_seats_of(slot) + count <= self.seats_per_buyer_max
    }

    fn offer_to_group(&mut self, slot: BuyerSlot, seats: &[SeatIndex], is_drawn: bool) {
        let (hold, buyer) = (self.next_hold().0, self.state.buyers.get(slot).name.clone());
        let offer = GroupOffer {
            hold,
            seats: seats.iter().map(|seat| seat.0).collect(),
            deadline_ms: self.deadline.0,
            is_drawn,
        };
        self.events.push(Event::GroupOffered { buyer, offer: Box::new(offer) });
        self.groups.taken.extend(seats.iter().copied());
        self.groups
            .served
            .entry(slot)
            .or_default()
            .push((self.state.layout.category_of(seats[0]), seats.len() as u32));
    }
}
