//! The waitlist of each seat and standing area, and whether offers follow its order (I6, I7).

use std::collections::BTreeMap;
use std::mem::take;

use earlybird_engine::{BuyerId, Form, HoldId, SeatIndex};

use super::buyers::{Buyer, BuyerNumber};
use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

/// The waiters of each seat, in the order in which they joined.
#[derive(Debug, Default)]
pub(super) struct QueueBook {
    queues: BTreeMap<SeatIndex, BTreeMap<u64, BuyerNumber>>,
    /// Counts all joinings, which numbers them.
    joinings: u64,
    waiters: u32,
}

impl QueueBook {
    pub(super) fn waiters(&self) -> u32 {
        self.waiters
    }

    pub(super) fn next_joining(&mut self) -> u64 {
        self.joinings += 1;
        self.joinings
    }

    fn push(&mut self, seat: SeatIndex, buyer: BuyerNumber) -> u64 {
        self.next_joining();
        self.waiters += 1;
        self.queues.entry(seat).or_default().insert(self.joinings, buyer);
        self.joinings
    }

    fn remove(&mut self, seat: SeatIndex, joining: u64) {
        let Some(queue) = self.queues.get_mut(&seat) else { return };
        if queue.remove(&joining).is_some() {
            self.waiters -= 1;
        }
        if queue.is_empty() {
            self.queues.remove(&seat);
        }
    }

    /// The waiters of a seat who joined before this joining, in order.
    pub(super) fn waiters_before(&self, seat: SeatIndex, joining: u64) -> impl Iterator<Item = BuyerNumber> {
        self.queues
            .get(&seat)
            .into_iter()
            .flat_map(move |queue| queue.range(..joining))
            .map(|(_, buyer)| *buyer)
    }

    fn len(&self, seat: SeatIndex) -> usize {
        self.queues.get(&seat).map_or(0, BTreeMap::len)
    }
}

impl Ledger {
    pub(super) fn join_waitlist(&mut self, seat: SeatIndex, buyer: &BuyerId, findings: &mut Findings) {
        self.require_open(findings);
        let buyer = self.buyers.number_of(buyer);
        let name = &self.buyers.get(buyer).name.0;
        let fresh = self.buyers.get(buyer).joining_of(seat).is_none();
        let owns = self.buyer_of_seat(seat) == Some(buyer) && self.layout.standing_area_of(seat).is_none();
        let exists = self.seats.owner(seat).is_some() && self.layout.waitlist_of(seat) == seat;
        let joins = findings.require(Rule::JoinOrder, fresh && !owns && exists, || {
            format!(
                "{name} joins for seat {seat}: waits already: {}, has it: {owns}, exists: {exists}",
                !fresh
            )
        });
        if !joins {
            return;
        }
        let joining = self.queues.push(seat, buyer);
        self.add_place(seat, buyer);
        let record = self.buyers.get_mut(buyer);
        record.waits.push((seat, joining));
        let (waits, waiters, limits) = (
            record.waits.len() + self.groups.count_wishes(buyer),
            self.queues.len(seat),
            &self.settings.limits,
        );
        let in_limits = waits <= limits.waitlist_entries_per_buyer_max as usize
            && waiters <= limits.waiters_per_seat_max as usize;
        findings.require(Rule::Limits, in_limits, || {
            format!("{} waits for {waits} seats, and {waiters} wait for seat {seat}", record.name.0)
        });
        self.places_to_offer.push((seat, buyer));
    }

    pub(super) fn leave_waitlist(&mut self, seat: SeatIndex, buyer: &BuyerId, findings: &mut Findings) {
        let buyer = self.buyers.number_of(buyer);
        let joining = self.buyers.get(buyer).joining_of(seat);
        findings.require(Rule::JoinOrder, joining.is_some(), || {
            format!("{} leaves the waitlist of seat {seat}, and is not in it", self.buyers.get(buyer).name.0)
        });
        self.remove_waiter(seat, buyer, joining);
    }

    /// Whoever waits may be eligible after this entry.
    pub(super) fn reconsider_waiters(&mut self) {
        self.seats_to_offer.extend(self.queues.queues.keys());
    }

    pub(super) fn empty_waitlists(&mut self) {
        let waits = self.queues.queues.iter();
        let waits = waits.flat_map(|(seat, queue)| queue.values().map(move |buyer| (*seat, *buyer)));
        for (seat, buyer) in waits.collect::<Vec<_>>() {
            let joining = self.buyers.get(buyer).joining_of(seat);
            self.remove_waiter(seat, buyer, joining);
        }
    }

    /// Offers a seat to a buyer, who thereby leaves the waitlist. Checks that no eligible waiter joined earlier.
    pub(super) fn offer_seat(&mut self, seat: SeatIndex, buyer: BuyerNumber, findings: &mut Findings) {
        let record = self.buyers.get(buyer);
        let (name, waitlist) = (&record.name.0, self.layout.waitlist_of(seat));
        let joining = record.joining_of(waitlist);
        findings.require(Rule::JoinOrder, joining.is_some(), || {
            format!("seat {seat} is offered to {name}, who does not wait for it")
        });
        self.require_eligible(seat, buyer, findings);
        self.require_no_group_for(seat, joining.unwrap_or(u64::MAX), findings);
        let before = self.queues.waiters_before(waitlist, joining.unwrap_or(u64::MAX));
        let mut overtaken = 0;
        for waiter in before.filter(|&waiter| self.is_eligible(waiter) && !self.is_barred(waiter, seat)) {
            overtaken += 1;
            let first = &self.buyers.get(waiter).name.0;
            findings.add_violation(Rule::JoinOrder, || {
                format!("{name} overtakes {first}, who waits for seat {seat}")
            });
        }
        findings.require(Rule::NobodyPassedOver, overtaken == 0, || {
            format!("seat {seat} is offered to {name}, past {overtaken} who may have it")
        });
        self.remove_waiter(waitlist, buyer, joining);
    }

    /// Checks that a buyer who is offered a seat may have it.
    pub(super) fn require_eligible(&self, seat: SeatIndex, buyer: BuyerNumber, findings: &mut Findings) {
        findings.require(Rule::NobodyPassedOver, self.is_eligible(buyer), || {
            let Buyer { name, claims, .. } = self.buyers.get(buyer);
            format!("seat {seat} is offered to {}, who has {claims} seats already", name.0)
        });
        self.require_not_returned(seat, buyer, findings);
    }

    /// Whether offers have ended. Before format 9 they never do.
    pub(super) fn is_sale_over(&self) -> bool {
        let is_ahead = self.settings.phases.iter().any(|phase| self.true_time < phase.closes_at);
        self.form >= Form::V9 && (self.has_withheld_offers || !is_ahead)
    }

    pub(super) fn require_sale_not_over(&self, offer: HoldId, findings: &mut Findings) {
        findings.require(Rule::NobodyPassedOver, !self.is_sale_over(), || {
            format!("hold {offer} is offered after the last phase has closed")
        });
    }

    /// Checks, after an entry, that no eligible buyer waits for a free seat, unless the sale is over.
    pub(super) fn require_nobody_eligible_waits(&mut self, findings: &mut Findings) {
        self.represent_standing_areas();
        let waitlist_of = |seat: SeatIndex| self.layout.waitlist_of(seat);
        let is_wanted = |seat: SeatIndex| {
            !self.is_sale_over()
                && self.seats.owner(seat) == Some(SeatOwner::Nobody)
                && self.queues.len(waitlist_of(seat)) > 0
                && self.may_be_offered(seat)
        };
        let of_seats = self.seats_to_offer.iter().filter(|seat| is_wanted(**seat)).map(|&seat| {
            (
                seat,
                self.queues
                    .waiters_before(waitlist_of(seat), u64::MAX)
                    .find(|&waiter| self.is_eligible(waiter)),
            )
        });
        let of_places =
            self.places_to_offer.iter().filter(|(seat, _)| is_wanted(*seat)).map(|&(seat, buyer)| {
                let is_passed =
                    self.is_eligible(buyer) && self.buyers.get(buyer).joining_of(waitlist_of(seat)).is_some();
                (seat, is_passed.then_some(buyer))
            });
        for (seat, passed) in of_seats.chain(of_places) {
            findings.require(Rule::NobodyPassedOver, passed.is_none(), || {
                let name = passed.map(|waiter| &*self.buyers.get(waiter).name.0).unwrap_or_default();
                format!("seat {seat} is free and not offered to {name}, who waits for it and may have it")
            });
        }
        self.seats_to_offer.clear();
        self.places_to_offer.clear();
    }

    /// Lets the lowest free public place of a standing area stand for all its places among the seats that may have to be offered.
    fn represent_standing_areas(&mut self) {
        if self.layout.standing_areas.is_empty() {
            return;
        }
        let (mut seats, mut places) = (take(&mut self.seats_to_offer), take(&mut self.places_to_offer));
        let represent = |seat: &mut SeatIndex| {
            let Some(area) = self.layout.standing_area_of(*seat) else { return true };
            let mut free = self.seats.free_places(area).filter(|&place| self.may_be_offered(place));
            self.queues.len(area.first_seat) > 0 && free.next().map(|place| *seat = place).is_some()
        };
        seats.dedup_by_key(|seat| self.layout.waitlist_of(*seat));
        seats.retain_mut(represent);
        places.retain_mut(|(seat, _)| represent(seat));
        (self.seats_to_offer, self.places_to_offer) = (seats, places);
    }

    /// Each seat that has waiters, with the waiters in order.
    pub(in crate::audit) fn waitlists(&self) -> impl Iterator<Item = (SeatIndex, Vec<&BuyerId>)> {
        self.queues
            .queues
            .iter()
            .map(|(seat, queue)| (*seat, queue.values().map(|buyer| &self.buyers.get(*buyer).name).collect()))
    }

    pub(super) fn is_eligible(&self, buyer: BuyerNumber) -> bool {
        self.buyers.get(buyer).claims < self.settings.limits.seats_per_buyer_max
    }

    pub(super) fn remove_waiter(&mut self, seat: SeatIndex, buyer: BuyerNumber, joining: Option<u64>) {
        if let Some(joining) = joining {
            self.remove_place(seat, buyer);
            self.queues.remove(seat, joining);
            self.buyers.get_mut(buyer).waits.retain(|wait| wait.0 != seat);
        }
    }

    pub(super) fn buyer_of_seat(&self, seat: SeatIndex) -> Option<BuyerNumber> {
        match self.seats.owner(seat)? {
            SeatOwner::Hold(hold) | SeatOwner::Payment(hold) => Some(self.holds.get(&hold)?.buyer),
            SeatOwner::Order(order) => self.buyer_of_order(order),
            SeatOwner::Nobody | SeatOwner::Administrator => None,
        }
    }
}
