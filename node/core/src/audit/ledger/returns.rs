//! Seats that come back: how long they rest (I5), and who is drawn for them (I6, I7).

use earlybird_engine::{BuyerId, CategoryIndex, Draw, Event, Form, HoldId, Millis, SeatIndex, Timestamp};
use hashbrown::HashMap;

use super::Ledger;
use super::buyers::BuyerNumber;
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug, Default)]
pub(super) struct ReturnBook {
    /// Seats that the current entry has freed, without those that rest.
    pub(super) freed: Vec<SeatIndex>,
    /// Whether they have to rest, since a buyer gave them back.
    must_rest: bool,
    /// Whether the current entry sells seats to money that came late, which may end their rest before its time.
    pub(super) sells_late: bool,
    /// The places of each buyer in the waitlists of a category.
    places: HashMap<CategoryIndex, HashMap<BuyerNumber, u32>>,
    /// The number of buyers who waited in a category before the current entry drew somebody.
    waiters: HashMap<CategoryIndex, usize>,
    /// When a buyer last gave a standing place back, under a `hold_again_after`.
    places_given_back: HashMap<(BuyerNumber, SeatIndex), Timestamp>,
}

impl ReturnBook {
    pub(super) fn begin_entry(&mut self, events: &[Event]) {
        self.sells_late = events.iter().any(|event| matches!(event, Event::LateSold { .. }));
        self.freed.clear();
        self.waiters.clear();
        self.must_rest = false;
    }
}

impl Ledger {
    /// Records seats that the current entry has freed, and whether a buyer gave them back.
    pub(super) fn record_freed_seats(&mut self, seats: &[SeatIndex], by_buyer: bool) {
        let lets_rest = self.settings.returns.rest_ms_max > Millis(0) && self.form >= Form::V4;
        self.returns.freed.extend_from_slice(seats);
        self.returns.must_rest |= by_buyer && lets_rest && !self.cancelled && !seats.is_empty();
    }

    pub(super) fn record_places_given_back(&mut self, buyer: BuyerNumber, seats: &[SeatIndex]) {
        if self.settings.limits.over_time.hold_again_after_ms > Millis(0) {
            self.groups.given_back.insert(buyer, (self.at, seats.into()));
            let places = seats.iter().filter(|seat| self.layout.standing_area_of(**seat).is_some());
            self.returns.places_given_back.extend(places.map(|place| ((buyer, *place), self.at)));
        }
    }

    /// Whether `hold_again_after` keeps a waiter from a standing place, which it does from format 10 on.
    pub(super) fn is_barred(&self, buyer: BuyerNumber, place: SeatIndex) -> bool {
        let pause = self.settings.limits.over_time.hold_again_after_ms;
        let is_recent =
            |since: &Timestamp| self.at < since.plus(pause).plus(self.settings.returns.rest_ms_max);
        self.form >= Form::V10
            && pause > Millis(0)
            && self.returns.places_given_back.get(&(buyer, place)).is_some_and(is_recent)
            || self.layout.standing_area_of(place).is_some()
                && self.list_own_listings(buyer).any(|seat| seat == place)
    }

    /// Checks that a standing place is not offered to the buyer who gives it back in this entry. The engine may have evicted older
    /// returns from its memory.
    pub(super) fn require_not_returned(&self, place: SeatIndex, buyer: BuyerNumber, findings: &mut Findings) {
        let is_returned = self.is_barred(buyer, place)
            && self.returns.places_given_back.get(&(buyer, place)) == Some(&self.at)
            && self.settings.phases.iter().any(|phase| self.at < phase.closes_at);
        findings.require(Rule::NobodyPassedOver, !is_returned, || {
            format!(
                "place {place} is offered to {}, who has just given it back",
                self.buyers.get(buyer).name.0
            )
        });
    }

    /// Gives the seats that came back to nobody. Checks that it is all of them, and for a time that the performance allows.
    pub(super) fn let_seats_rest(
        &mut self,
        id: HoldId,
        seats: &[SeatIndex],
        deadline: Timestamp,
        findings: &mut Findings,
    ) {
        let (policy, rest) = (self.settings.returns, deadline.since(self.hold_time()));
        let freed = std::mem::take(&mut self.returns.freed);
        let right = std::mem::take(&mut self.returns.must_rest)
            && (policy.rest_ms_min..=policy.rest_ms_max).contains(&rest)
            && (seats.len() == freed.len() && seats.iter().all(|seat| freed.contains(seat)));
        findings.require(Rule::HoldInTime, right, || {
            format!("seats {seats:?} rest for {} ms, where {freed:?} came back", rest.0)
        });
        let nobody = self.buyers.number_of(&BuyerId::nobody());
        self.insert_hold(id, nobody, seats, deadline, findings);
    }

    /// Takes a seat out of a hold of nobody. Returns false if the hold is a buyer's.
    pub(super) fn shorten_rest(&mut self, id: HoldId, seat: SeatIndex) -> bool {
        let Some(rest) = self.holds.get_mut(&id).filter(|hold| self.buyers.get(hold.buyer).name.is_nobody())
        else {
            return false;
        };
        rest.seats.retain(|other| *other != seat);
        let nobody = rest.buyer;
        if rest.seats.is_empty() {
            self.holds.remove(&id);
        }
        self.lower_claims(nobody, 1);
        true
    }

    /// Checks that the end of a hold is told as the end of a rest if nobody had the hold, and in no other case.
    pub(super) fn require_rest_told(&self, id: HoldId, is_rest: bool, findings: &mut Findings) {
        let buyer = self.holds.get(&id).map(|hold| &self.buyers.get(hold.buyer).name);
        findings.require(Rule::HoldInTime, buyer.is_none_or(|buyer| buyer.is_nobody() == is_rest), || {
            format!("hold {id} of {buyer:?} ends, as a rest: {is_rest}")
        });
    }

    /// Checks, after an entry, that all seats rest that have to.
    pub(super) fn require_rest(&self, findings: &mut Findings) {
        findings.require(Rule::HoldInTime, !self.returns.must_rest, || {
            format!("seats {:?} came back and do not rest", self.returns.freed)
        });
    }

    /// Checks that a seat is offered by a draw if it has just been freed and the performance draws, and in no other case.
    pub(super) fn require_draw(&self, seat: SeatIndex, is_drawn: bool, findings: &mut Findings) {
        let draws = self.settings.returns.is_drawn && self.form >= Form::V4;
        let must_be_drawn = draws && self.returns.freed.contains(&seat);
        findings.require(Rule::JoinOrder, is_drawn == must_be_drawn, || {
            format!("seat {seat} is offered, by a draw: {is_drawn}, where that must be {must_be_drawn}")
        });
    }

    /// Offers a seat to a buyer who was drawn, and who thereby leaves a waitlist of the same category. Checks that everybody took part who
    /// waits in one.
    pub(super) fn offer_by_draw(
        &mut self,
        seat: SeatIndex,
        buyer: BuyerNumber,
        draw: Draw,
        findings: &mut Findings,
    ) {
        let Some(category) = self.category_index_of(seat) else { return };
        let waiting = self.returns.places.get(&category).map_or(0, HashMap::len);
        let waiters = *self.returns.waiters.entry(category).or_insert(waiting);
        findings.require(Rule::NobodyPassedOver, draw.waiters as usize == waiters, || {
            format!("seat {seat} is drawn among {}, and {waiters} wait in its category", draw.waiters)
        });
        self.require_eligible(seat, buyer, findings);
        let record = self.buyers.get(buyer);
        let joining = record.joining_of(draw.waited_for);
        let waitlist = self.layout.waitlist_of(seat);
        let is_first = draw.waited_for == waitlist || record.joining_of(waitlist).is_none();
        let is_theirs = joining.is_some() && self.category_index_of(draw.waited_for) == Some(category);
        findings.require(Rule::JoinOrder, is_theirs && is_first, || {
            format!("{} is drawn for seat {seat} by a place for seat {}", record.name.0, draw.waited_for)
        });
        self.remove_waiter(draw.waited_for, buyer, joining);
    }

    pub(super) fn add_place(&mut self, seat: SeatIndex, buyer: BuyerNumber) {
        let Some(category) = self.category_index_of(seat) else { return };
        *self.returns.places.entry(category).or_default().entry(buyer).or_default() += 1;
    }

    pub(super) fn remove_place(&mut self, seat: SeatIndex, buyer: BuyerNumber) {
        let category = self.category_index_of(seat);
        let Some(places) = category.and_then(|category| self.returns.places.get_mut(&category)) else {
            return;
        };
        let left = places.remove(&buyer).map_or(0, |count| count - 1);
        if left > 0 {
            places.insert(buyer, left);
        }
    }

    pub(super) fn category_index_of(&self, seat: SeatIndex) -> Option<CategoryIndex> {
        self.layout.seats.get(seat.as_usize()).map(|place| place.category)
    }
}
