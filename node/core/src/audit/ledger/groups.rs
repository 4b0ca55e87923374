//! The queues of groups, and whether offers follow the order that they share with the waiters of single seats (I6, I7).

use std::collections::BTreeMap;
use std::mem::take;

use earlybird_engine::{BuyerId, CategoryIndex, Form, GroupOffer, GroupWish, SeatIndex, Seats, Timestamp};
use hashbrown::{HashMap, HashSet};

use super::buyers::BuyerNumber;
use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug, Default)]
pub(super) struct GroupBook {
    /// By category and count, and then by the number of the joining.
    queues: BTreeMap<(CategoryIndex, u32), BTreeMap<u64, BuyerNumber>>,
    /// The count and the joining of each group.
    wishes: HashMap<BuyerNumber, BTreeMap<CategoryIndex, (u32, u64)>>,
    /// Categories in which a group may have become eligible by the current entry.
    to_review: HashSet<CategoryIndex>,
    /// The last seats that each buyer has given back under `hold_again_after`, with the time.
    pub(super) given_back: HashMap<BuyerNumber, (Timestamp, Seats)>,
}

impl GroupBook {
    pub(super) fn waiters(&self) -> u32 {
        self.queues.values().map(|queue| queue.len() as u32).sum()
    }

    pub(super) fn count_wishes(&self, buyer: BuyerNumber) -> usize {
        self.wishes.get(&buyer).map_or(0, BTreeMap::len)
    }

    pub(super) fn review_buyer(&mut self, buyer: BuyerNumber) {
        self.to_review.extend(self.wishes.get(&buyer).into_iter().flat_map(BTreeMap::keys));
    }

    pub(super) fn review_all(&mut self) {
        self.to_review.extend(self.queues.keys().map(|(category, _)| category));
    }

    /// Returns the count and the joining.
    fn remove(&mut self, buyer: BuyerNumber, category: CategoryIndex) -> Option<(u32, u64)> {
        let (count, joining) = self.wishes.get_mut(&buyer)?.remove(&category)?;
        self.queues.get_mut(&(category, count))?.remove(&joining);
        Some((count, joining))
    }
}

impl Ledger {
    pub(super) fn join_group(&mut self, name: &BuyerId, wish: &GroupWish, findings: &mut Findings) {
        self.require_open(findings);
        let (buyer, category, joining) =
            (self.buyers.number_of(name), wish.category_index(), self.queues.next_joining());
        let is_new = self.groups.remove(buyer, category).is_none();
        findings.require(Rule::JoinOrder, is_new, || format!("{} waits twice for {wish:?}", name.0));
        self.groups.wishes.entry(buyer).or_default().insert(category, (wish.count, joining));
        self.groups.queues.entry((category, wish.count)).or_default().insert(joining, buyer);
        self.groups.to_review.insert(category);

        let (waits, limits) =
            (self.buyers.get(buyer).waits.len() + self.groups.count_wishes(buyer), &self.settings.limits);
        let in_limits = waits <= limits.waitlist_entries_per_buyer_max as usize
            && (1..=limits.seats_per_hold_max).contains(&wish.count);
        findings.require(Rule::Limits, in_limits, || {
            format!("{} has {waits} places, the last for {wish:?}", name.0)
        });
    }

    pub(super) fn leave_group(&mut self, name: &BuyerId, wish: &GroupWish, findings: &mut Findings) {
        let left = self.groups.remove(self.buyers.number_of(name), wish.category_index());
        findings.require(Rule::JoinOrder, left.is_some_and(|(count, _)| count == wish.count), || {
            format!("{} leaves the queue for {wish:?}, and is not in it", name.0)
        });
    }

    pub(super) fn offer_to_group(&mut self, name: &BuyerId, offer: &GroupOffer, findings: &mut Findings) {
        let (buyer, seats) = (self.buyers.number_of(name), offer.seat_indexes());
        self.require_sale_not_over(offer.hold_id(), findings);
        let run = seats.first().map_or_else(Vec::new, |&seat| self.find_run(seat));
        let wish = run.first().and_then(|&seat| self.groups.remove(buyer, self.category_index_of(seat)?));
        let is_together = run.windows(seats.len().max(1)).any(|window| *window == *seats)
            || (self.is_standing(&run) && seats.iter().all(|seat| run.contains(seat)));
        findings.require(
            Rule::JoinOrder,
            is_together && wish.is_some_and(|(count, _)| count as usize == seats.len()),
            || {
                format!(
                    "{} is offered {seats:?} of the free run {run:?}, and has waited for {wish:?}",
                    name.0
                )
            },
        );

        let is_returned =
            self.groups.given_back.get(&buyer).is_some_and(|(at, returned)| {
                *at == self.at && seats.iter().any(|seat| returned.contains(seat))
            });
        findings.require(
            Rule::NobodyPassedOver,
            !is_returned || !self.may_be_barred(buyer) || self.settings.is_sale_over(self.at),
            || format!("{seats:?} are offered to {}, who has just given them back", name.0),
        );
        let is_own = self.list_own_listings(buyer).any(|seat| seats.contains(&seat));
        findings.require(Rule::NobodyPassedOver, !is_own || self.settings.is_sale_over(self.at), || {
            format!("{seats:?} are offered to {}, who has listed one of them", name.0)
        });
        let draws = self.settings.returns.is_drawn;
        let is_drawn_rightly = if offer.is_drawn {
            draws
        } else {
            !draws || !seats.iter().any(|seat| self.returns.freed.contains(seat))
        };
        findings.require(Rule::JoinOrder, is_drawn_rightly, || {
            format!("{seats:?} are offered, by a draw: {}", offer.is_drawn)
        });
        if let Some((_, joining)) = wish.filter(|_| !offer.is_drawn) {
            self.require_no_earlier_group(&run, joining, findings);
            for &seat in &seats {
                let mut earlier = self.queues.waiters_before(self.layout.waitlist_of(seat), joining);
                let passed =
                    earlier.find(|&waiter| self.is_eligible(waiter) && !self.is_barred(waiter, seat));
                findings.require(Rule::NobodyPassedOver, passed.is_none(), || {
                    format!("{} overtakes a waiter of seat {seat}", name.0)
                });
            }
        }
        self.add_hold(
            offer.hold_id(),
            buyer,
            &seats,
            (offer.deadline(), self.find_offer_life_max()),
            findings,
        );
    }

    /// Checks that a single seat is not offered past an earlier group that could have it.
    pub(super) fn require_no_group_for(&self, seat: SeatIndex, joining: u64, findings: &mut Findings) {
        if !self.groups.queues.is_empty() {
            self.require_no_earlier_group(&self.find_run(seat), joining, findings);
        }
    }

    /// Checks, after an entry, that no eligible group waits while its seats are free together.
    pub(super) fn require_no_group_fits(&mut self, findings: &mut Findings) {
        if self.groups.queues.is_empty() {
            return;
        }
        let categories = take(&mut self.groups.to_review);
        if self.is_sale_over() || self.seats.counts().free == 0 {
            return;
        }
        let all = self
            .seats
            .iter()
            .take_while(|_| !categories.is_empty())
            .filter(|(_, owner)| *owner == SeatOwner::Nobody);
        let reviewed = all
            .map(|(seat, _)| seat)
            .filter(|&seat| self.category_index_of(seat).is_some_and(|it| categories.contains(&it)));
        let mut seen = HashSet::new();
        for seat in reviewed.chain(self.seats_to_offer.iter().copied()) {
            if !seen.contains(&seat) {
                let run = self.find_run(seat);
                self.require_no_earlier_group(&run, u64::MAX, findings);
                seen.extend(run);
            }
        }
    }

    fn may_be_barred(&self, buyer: BuyerNumber) -> bool {
        let pause = self.settings.limits.over_time.hold_again_after_ms;
        self.form >= Form::V11
            && self
                .groups
                .given_back
                .get(&buyer)
                .is_some_and(|(since, _)| self.at < since.plus(pause).plus(self.settings.returns.rest_ms_max))
            || self.list_own_listings(buyer).next().is_some()
    }

    fn require_no_earlier_group(&self, run: &[SeatIndex], joining: u64, findings: &mut Findings) {
        let Some(category) = run.first().and_then(|&seat| self.category_index_of(seat)) else { return };
        let limits = &self.settings.limits;
        for (&(_, count), queue) in self
            .groups
            .queues
            .range((category, 0)..=(category, limits.seats_per_hold_max.min(run.len() as u32)))
        {
            // A barred group may be passed over for another waiter, but must not be left waiting for free seats.
            let earlier = queue
                .range(..joining)
                .filter(|(_, buyer)| joining == u64::MAX || !self.may_be_barred(**buyer));
            let mut earlier = earlier.map(|(_, buyer)| self.buyers.get(*buyer));
            let passed =
                earlier.find(|buyer| buyer.claims.saturating_add(count) <= limits.seats_per_buyer_max);
            findings.require(Rule::NobodyPassedOver, passed.is_none(), || {
                format!(
                    "{:?} waits for {count} seats and is not offered them of {run:?}",
                    passed.map(|buyer| &buyer.name.0)
                )
            });
        }
    }

    /// The free seats that a group could have together with this one: its neighbours of the same category, or the places of its standing area.
    fn find_run(&self, seat: SeatIndex) -> Vec<SeatIndex> {
        let is_open = |other: &SeatIndex| {
            self.seats.owner(*other) == Some(SeatOwner::Nobody)
                && self.allotment_of(*other).is_empty()
                && !self.is_going_back(*other)
                && !self.layout.seats[other.as_usize()].is_for_wheelchair
                && self.layout.companion_of(*other).is_none()
                && self.category_index_of(*other) == self.category_index_of(seat)
        };
        if !is_open(&seat) {
            return Vec::new();
        }
        if let Some(area) = self.layout.standing_area_of(seat) {
            return self.seats.free_places(area).filter(is_open).collect();
        }
        let blocks = &self.layout.rows[self.layout.seats[seat.as_usize()].row.0 as usize].blocks;
        let mut runs = blocks.iter().flat_map(|block| block.split(|other| !is_open(other)));
        runs.find(|run| run.contains(&seat)).unwrap_or_default().to_vec()
    }

    fn is_standing(&self, run: &[SeatIndex]) -> bool {
        run.first().is_some_and(|&seat| self.layout.standing_area_of(seat).is_some())
    }

    /// Each group with its category, its count and its position.
    pub(in crate::audit) fn groups(&self) -> impl Iterator<Item = (&BuyerId, CategoryIndex, u32, u32)> {
        self.groups.queues.iter().flat_map(move |(&(category, count), queue)| {
            queue
                .values()
                .zip(1..)
                .map(move |(buyer, position)| (&self.buyers.get(*buyer).name, category, count, position))
        })
    }
}
