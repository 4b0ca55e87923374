//! Freeing seats and offering them to their waiters: one decision, so that nobody slips in between.
//!
//! ```text
//!  Released | Expired | PaymentDeclined(freed) | Refunded     Unblocked | RestEnded
//!    │                                                          │
//!    ├─ the freed seats rest, if the performance says so        │
//!    ├─ or else, for each of them, ascending: ◄─────────────────┘   offer it to its first eligible waiter, or to one who is drawn
//!    └─ for each FREE seat that the former owner waits for:         offer it to that owner, if they are eligible now
//! ```
//!
//! If the limits are changed, every free seat that somebody waits for is offered to its first eligible waiter.
//!
//! A waiter is eligible while they have fewer seats than `seats_per_buyer_max`. Waiters who are not are passed over and
//! keep their place. Between entries, therefore, nobody who waits for a free seat is eligible (I7).
//!
//! A standing area has one waitlist, under its first place. Each waiter is offered one place, the lowest entry number first.
//! Its waiters may have given one of its places back. They are passed over for that place during `hold_again_after`.
//! If the place then stays free, they leave the waitlist, because nobody may wait for an area that has a free place.
//!
//! Seats of an allotment are not offered before their release, and neither are companion seats.
//!
//! Groups compete for the seats first: see `promote/groups.rs`.
//!
//! `commands/sale_end.rs` removes the offers again once the last phase has closed.

mod groups;

use foldhash::fast::FixedState;
use hashbrown::{HashMap, HashSet};

use self::groups::GroupRound;
use crate::event::Events;
use crate::state::slots::BuyerSlot;
use crate::state::tags::Tags;
use crate::{Allotment, LimitsOverTime, RefundReason, Settings, State, Timestamp};
use crate::{CategoryIndex, Chance, Draw, Event, HoldId, Millis, ReturnPolicy, SeatIndex, Seats};

/// So often somebody is drawn who may not have the seat, before a list is made of those who may. Where half of the waiters may, that is one draw in
/// 65,536.
const DRAWS_IN_VAIN_MAX: usize = 16;

/// The events of `cause`, by which `former` gives `seats` back, and of what follows from it.
#[inline]
pub(crate) fn give_back(
    state: &State,
    now: Timestamp,
    chance: Chance,
    cause: Event,
    seats: &[SeatIndex],
    former: BuyerSlot,
) -> Events {
    let lets_rest = lets_rest(state, seats);
    if !lets_rest && state.count_waiters() == 0 && state.handovers.is_none() {
        return Events::from([cause]);
    }
    pass_on(Promotion::new(state, now, chance, cause, state.settings()), seats, former, lets_rest)
}

/// As [`give_back`], for the seats of a refund.
pub(crate) fn give_back_refunded(
    state: &State,
    now: Timestamp,
    chance: Chance,
    (cause, reason): (Event, RefundReason),
    seats: &[SeatIndex],
    former: BuyerSlot,
) -> Events {
    let order = if let Event::Refunded { order, .. } = &cause { state.orders.find(*order) } else { None };
    let freed: Seats = seats
        .iter()
        .copied()
        .filter(|&seat| order.is_none_or(|order| order.resale_of(seat).is_none()))
        .collect();
    let mut promotion = Promotion::new(state, now, chance, cause, state.settings());
    promotion.is_buyers_refund = reason == RefundReason::Buyer;
    promotion.lines_without_seats = (seats.len() - freed.len()) as u32;
    pass_on(promotion, &freed, former, lets_rest(state, &freed))
}

/// The events of `cause`, after which fewer seats count for a buyer although none is freed, and of the offers to that buyer.
pub(crate) fn lower_claims(
    state: &State,
    now: Timestamp,
    chance: Chance,
    cause: Event,
    (buyer, count): (BuyerSlot, u32),
) -> Events {
    let mut promotion = Promotion::new(state, now, chance, cause, state.settings());
    promotion.lines_without_seats = count;
    pass_on(promotion, &[], buyer, false)
}

/// As [`give_back`], for seats that `seller` lists. They still count for the seller, and are public even if they were allotted.
pub(crate) fn give_back_listed(
    state: &State,
    now: Timestamp,
    chance: Chance,
    cause: Event,
    seats: &[SeatIndex],
    seller: BuyerSlot,
) -> Events {
    let mut promotion = Promotion::new(state, now, chance, cause, state.settings());
    promotion.tags = Tags::default();
    pass_on_for_others(promotion, seats, seller)
}

/// As [`give_back`], where `former` gets as many other seats. They have no fewer seats then, so they become eligible for nothing.
pub(crate) fn give_back_in_exchange(
    state: &State,
    now: Timestamp,
    chance: Chance,
    cause: Event,
    seats: &[SeatIndex],
    former: BuyerSlot,
) -> Events {
    pass_on_for_others(Promotion::new(state, now, chance, cause, state.settings()), seats, former)
}

fn pass_on_for_others(mut promotion: Promotion<'_>, seats: &[SeatIndex], former: BuyerSlot) -> Events {
    promotion.former = Some((former, 0));
    if lets_rest(promotion.state, seats) {
        promotion.let_rest(seats);
    } else {
        promotion.offer_freed(seats);
    }
    promotion.finish()
}

#[inline]
fn lets_rest(state: &State, seats: &[SeatIndex]) -> bool {
    let has_rests = state.settings().returns.rest_ms_max > Millis(0);
    // Of a cancelled performance, nothing is to be had any more.
    has_rests && state.cancelled_at.is_none() && !seats.is_empty()
}

/// Lets the seats that `former` gives back rest, or offers them. Then offers `former` the free seats that they wait for.
fn pass_on(mut promotion: Promotion<'_>, seats: &[SeatIndex], former: BuyerSlot, lets_rest: bool) -> Events {
    let state = promotion.state;
    promotion.former = Some((former, seats.len() as u32 + promotion.lines_without_seats));
    let seats = &promotion.keep_for_sellers(seats);
    if lets_rest && !seats.is_empty() {
        promotion.let_rest(seats);
    } else {
        promotion.offer_freed(seats);
    }
    promotion.offer_free_to_groups(
        state.buyers.get(former).groups.iter().map(|wait| wait.category).collect(),
        false,
    );
    let waits = state.buyers.get(former).waits.iter().map(|wait| wait.seat);
    // The freed seats are not among these: until now they were claimed by the buyer themselves.
    let find_free = |seat| match state.layout.standing_area_of(seat) {
        Some(area) => {
            let mut places = state.seats.free_map().free_places(area);
            places
                .find(|&place| {
                    !promotion.is_barred(former, place) && !promotion.groups.taken.contains(&place)
                })
                .filter(|_| !promotion.has_left(former, seat))
        }
        None => (state.seats.is_free(seat)
            && !promotion.groups.taken.contains(&seat)
            && !promotion.has_left(former, seat))
        .then_some(seat),
    };
    let mut free: Seats = waits.filter_map(find_free).collect();
    free.sort_unstable();
    // Nobody else who waits for them is eligible (I7), so their waitlists need no walk.
    for seat in free {
        if state.layout.companion_of(seat).is_some() {
            // The release time of companion seats can have made other waiters eligible without an entry.
            promotion.offer_in_order([seat].into());
        } else if promotion.is_public(seat) && promotion.is_eligible(former) {
            promotion.offer(seat, former, None);
        }
    }
    promotion.finish()
}

/// The events of `cause`, which frees seats that were blocked or have rested, and of the offers that follow from it.
pub(crate) fn free_and_offer(
    state: &State,
    now: Timestamp,
    chance: Chance,
    cause: Event,
    freed: &[SeatIndex],
) -> Events {
    let mut promotion = Promotion::new(state, now, chance, cause, state.settings());
    let freed = promotion.keep_for_sellers(freed);
    promotion.offer_freed(&freed);
    promotion.finish()
}

/// The events of the release of an allotment, and of the offers of its free seats.
pub(crate) fn release_and_offer(
    state: &State,
    now: Timestamp,
    chance: Chance,
    allotment: &Allotment,
) -> Events {
    let cause = Event::AllotmentReleased { id: allotment.id.as_str().into() };
    let mut promotion = Promotion::new(state, now, chance, cause, state.settings());
    // Only seats of this allotment are offered, and they lose their tags.
    promotion.tags = Tags::default();
    promotion.offer_freed(&allotment.seats().filter(|&seat| state.seats.is_free(seat)).collect::<Vec<_>>());
    promotion.finish()
}

/// The events of `cause`, after which these settings hold, and of the offers that follow from it: who had as many seats as they might have
/// may have more now.
pub(crate) fn limit_and_offer(state: &State, now: Timestamp, cause: Event, settings: &Settings) -> Events {
    let mut promotion = Promotion::new(state, now, Chance::default(), cause, settings);
    promotion.tags = state.tags_under(settings);
    promotion.offer_free_to_groups(state.groups.iter().map(|(category, ..)| category).collect(), true);
    let waited_for = state.waitlists.iter().flat_map(|(seat, _)| {
        let count = state.layout.standing_area_of(seat).map_or(1, |area| area.capacity);
        (seat.0..seat.0 + count).map(SeatIndex)
    });
    promotion.offer_in_order(waited_for.filter(|&seat| state.seats.is_free(seat)).collect());
    promotion.finish()
}

/// The state as the events so far leave it, where it differs from `state`: nothing else that decides an offer changes,
/// since each seat is offered once.
struct Promotion<'s> {
    state: &'s State,
    now: Timestamp,
    chance: Chance,
    seats_per_buyer_max: u32,
    seats_per_hold_max: u32,
    groups: GroupRound<'s>,
    deadline: Timestamp,
    /// The allotments of seats after the cause.
    tags: Tags,
    binds_companions: bool,
    /// The limits that bar waiters from standing places, and groups from any seat. None if no waiter is barred:
    /// without either, and once the sale is over, when all waiters keep their positions.
    bars: Option<LimitsOverTime>,
    /// The standing places that this entry could offer, and has not.
    unoffered_places: Vec<SeatIndex>,
    /// Who had the freed seats, and how many these are.
    former: Option<(BuyerSlot, u32)>,
    /// Whether they come back by a refund that their buyer has asked for.
    is_buyers_refund: bool,
    /// The number of resold or received tickets that stop counting for `former`.
    lines_without_seats: u32,
    /// Freed seats that return to their sellers.
    unsold: Seats,
    /// For each buyer who was offered seats so far, those whose waitlists they have left by it: one for each offer.
    offered: HashMap<BuyerSlot, HashSet<SeatIndex, FixedState>, FixedState>,
    /// Who is still in the draws of a category, once drawing from all of its lots has been in vain.
    remaining: HashMap<CategoryIndex, Vec<BuyerSlot>, FixedState>,
    events: Events,
}

impl<'s> Promotion<'s> {
    fn new(state: &'s State, now: Timestamp, chance: Chance, cause: Event, settings: &Settings) -> Self {
        let limits = &settings.limits;
        let has_bars = (!state.layout.standing_areas.is_empty() || state.groups.waiters() > 0)
            && !settings.is_sale_over(now);
        Self {
            state,
            now,
            chance,
            seats_per_buyer_max: limits.seats_per_buyer_max,
            seats_per_hold_max: limits.seats_per_hold_max,
            groups: GroupRound::default(),
            deadline: state.hold_time(now).plus(settings.offer_life(now)),
            tags: state.seats.tags().clone(),
            binds_companions: settings.binds_companions(now),
            bars: has_bars.then(|| settings.limits_over_time()),
            unoffered_places: Vec::new(),
            former: None,
            is_buyers_refund: false,
            lines_without_seats: 0,
            unsold: Seats::new(),
            offered: HashMap::with_hasher(FixedState::with_seed(0)),
            remaining: HashMap::with_hasher(FixedState::with_seed(0)),
            events: [cause].into(),
        }
    }

    /// Sets aside the freed seats whose listing is over, and returns the others.
    fn keep_for_sellers(&mut self, freed: &[SeatIndex]) -> Seats {
        let others;
        (self.unsold, others) =
            freed.iter().copied().partition(|&seat| self.state.returns_to_seller(self.now, seat));
        others
    }

    /// Nobody has the seats for a while, and nobody knows for how long.
    fn let_rest(&mut self, seats: &[SeatIndex]) {
        let ReturnPolicy { rest_ms_min, rest_ms_max, .. } = self.state.settings().returns;
        let lengths = rest_ms_max.0.saturating_sub(rest_ms_min.0).saturating_add(1);
        let rest = Millis(rest_ms_min.0 + self.chance.next_below(lengths));
        let (hold, deadline) = (self.next_hold(), self.state.hold_time(self.now).plus(rest));
        self.events.push(Event::Rested { hold, seats: Seats::from(seats), deadline });
    }

    /// Offers seats that are free from now on, as the performance says.
    fn offer_freed(&mut self, seats: &[SeatIndex]) {
        self.offer_to_groups(seats, self.state.settings().returns.is_drawn);
        if self.state.waitlists.waiters() == 0 {
            return;
        }
        let mut seats = Seats::from(seats);
        if !self.state.settings().returns.is_drawn {
            return self.offer_in_order(seats);
        }
        seats.retain(|seat| self.is_public(*seat));
        seats.sort_unstable();
        for seat in seats {
            match self.draw_waiter(seat).or_else(|| self.draw_former(seat)) {
                Some((slot, draw)) => self.offer(seat, slot, Some(draw)),
                None => self.keep_unoffered(seat),
            }
        }
    }

    /// Offers each seat to the first of its waitlist who may have it.
    fn offer_in_order(&mut self, mut seats: Seats) {
        seats.retain(|seat| self.is_public(*seat));
        seats.sort_unstable();
        let State { layout, waitlists, .. } = self.state;
        for seats in seats.chunk_by(|&seat, &next| layout.waitlist_of(seat) == layout.waitlist_of(next)) {
            let Some(waitlist) = waitlists.find(layout.waitlist_of(seats[0])) else { continue };
            // Reads at most `waiters_per_seat_max` records, and usually one. The places of a standing area share one walk.
            let (buyers, ahead_of, key) =
                (&self.state.buyers, self.groups.ahead_of, layout.waitlist_of(seats[0]));
            let mut waiters = waitlist.iter().take_while(|&slot| {
                ahead_of.is_none_or(|group| {
                    buyers.get(slot).wait_of(key).is_some_and(|wait| wait.groups_before < group)
                })
            });
            // Eligible waiters who were barred from an earlier place. They come first for the next one.
            let mut passed_over = Vec::new();
            for &seat in seats {
                let earlier = passed_over.iter().position(|&slot| !self.is_barred(slot, seat));
                let first = earlier.map(|position| passed_over.remove(position)).or_else(|| {
                    waiters.by_ref().filter(|&slot| self.is_eligible(slot) && !self.has_left(slot, key)).find(
                        |&slot| {
                            let is_barred = self.is_barred(slot, seat);
                            passed_over.extend(is_barred.then_some(slot));
                            !is_barred
                        },
                    )
                });
                match first {
                    Some(slot) => self.offer(seat, slot, None),
                    None if passed_over.is_empty() => break,
                    None => self.keep_unoffered(seat),
                }
            }
        }
    }

    fn keep_unoffered(&mut self, seat: SeatIndex) {
        if self.bars.is_some()
            && self.groups.ahead_of.is_none()
            && self.state.layout.standing_area_of(seat).is_some()
        {
            self.unoffered_places.push(seat);
        }
    }

    /// The events, with the departure of each eligible waiter who is barred from a place that stays free (I7).
    fn finish(mut self) -> Events {
        let State { layout, waitlists, buyers, seats, .. } = self.state;
        for area in layout.standing_areas.iter().filter(|_| self.bars.is_some()) {
            let seat = area.first_seat;
            let Some(waitlist) = waitlists.find(seat) else { continue };
            let unoffered =
                self.unoffered_places.iter().copied().find(|&place| layout.waitlist_of(place) == seat);
            // The former owner may have become eligible for a place that was free before.
            let free_before = || {
                seats
                    .free_map()
                    .free_places(area)
                    .find(|place| !self.groups.taken.contains(place))
                    .filter(|_| self.former.is_some())
            };
            let Some(place) = unoffered.or_else(free_before) else { continue };
            for slot in waitlist.iter() {
                if self.is_eligible(slot) && !self.has_left(slot, seat) && self.is_barred(slot, place) {
                    self.events.push(Event::WaitlistLeft { seat, buyer: buyers.get(slot).name.clone() });
                }
            }
        }
        self.dismiss_barred_groups();
        let ended = self.state.group_by_seller(&self.unsold).into_iter();
        self.events.extend(ended.map(|listing| Event::ListingEnded(Box::new(listing))));
        self.events
    }

    /// Draws one of those who wait for a seat of the same category and may have this one, each as likely as the others.
    fn draw_waiter(&mut self, seat: SeatIndex) -> Option<(BuyerSlot, Draw)> {
        let category = self.state.layout.category_of(seat);
        let lots = self.state.waitlists.lots(category);
        let waiters = lots.all.len() as u32;
        // 1. Nearly always the first who is drawn may have it.
        if !self.remaining.contains_key(&category) {
            for _ in 0..DRAWS_IN_VAIN_MAX {
                let lot = self.chance.next_below(lots.eligible.into());
                let slot = *lots.all.get(lot as usize).filter(|_| lots.eligible > 0)?;
                if let Some(waited_for) =
                    self.place_given_up(slot, seat).filter(|place| self.may_have(slot, seat, *place))
                {
                    return Some((slot, Draw { waited_for, waiters }));
                }
            }
        }
        // 2. Else draw from a list of the eligible. Waiters who can get no further seat in this entry are removed from it for good, so that
        //    all seats of the entry together cost one walk.
        let list_all = || lots.all.iter().take(lots.eligible as usize).copied().collect();
        let mut remaining: Vec<BuyerSlot> = self.remaining.remove(&category).unwrap_or_else(list_all);
        let (mut barred, mut drawn) = (Vec::new(), None);
        while drawn.is_none() && !remaining.is_empty() {
            let lot = self.chance.next_below(remaining.len() as u64) as usize;
            let slot = remaining[lot];
            match self.place_given_up(slot, seat) {
                Some(waited_for) if self.may_have(slot, seat, waited_for) => {
                    drawn = Some((slot, Draw { waited_for, waiters }))
                }
                Some(_) => barred.push(remaining.swap_remove(lot)),
                None => drop(remaining.swap_remove(lot)),
            }
        }
        remaining.append(&mut barred);
        self.remaining.insert(category, remaining);
        drawn
    }

    /// The former owner of a standing place, if they wait for its area. A buyer who was at the seat limit until this entry has no lot in
    /// the draw, but must not be left waiting for a free place (I7).
    fn draw_former(&self, seat: SeatIndex) -> Option<(BuyerSlot, Draw)> {
        let ((former, _), area) = (self.former?, self.state.layout.standing_area_of(seat)?);
        let waited_for = self.place_given_up(former, seat).filter(|place| *place == area.first_seat)?;
        if self.is_barred(former, seat) {
            return None;
        }
        let waiters = self.state.waitlists.lots(area.category).all.len() as u32;
        Some((former, Draw { waited_for, waiters }))
    }

    /// The seat whose waitlist a buyer leaves if they are drawn for another of its category: see [`Draw::waited_for`]. None if they may have
    /// no seat of that category.
    fn place_given_up(&self, slot: BuyerSlot, seat: SeatIndex) -> Option<SeatIndex> {
        if !self.is_eligible(slot) {
            return None;
        }
        let layout = &self.state.layout;
        let category = layout.category_of(seat);
        let waits = self.state.buyers.get(slot).waits.iter().map(|wait| wait.seat);
        let waits =
            waits.filter(|other| layout.category_of(*other) == category && !self.has_left(slot, *other));
        waits.min_by_key(|other| (*other != layout.waitlist_of(seat), *other))
    }

    /// Whether an offer of this entry has taken the buyer out of a waitlist.
    fn has_left(&self, slot: BuyerSlot, waitlist: SeatIndex) -> bool {
        self.offered.get(&slot).is_some_and(|left| left.contains(&waitlist))
    }

    /// Whether a buyer may have this seat for their place. Nobody can queue for a seat that they may not hold yet, but for others.
    fn may_have(&self, slot: BuyerSlot, seat: SeatIndex, place: SeatIndex) -> bool {
        if place == self.state.layout.waitlist_of(seat) {
            !self.is_barred(slot, seat)
        } else {
            !self.gave_back(slot, seat)
        }
    }

    /// Whether `hold_again_after` or their own listing keeps a waiter from a standing place, by an earlier entry or by
    /// this one.
    fn is_barred(&self, slot: BuyerSlot, seat: SeatIndex) -> bool {
        self.state.layout.standing_area_of(seat).is_some() && self.must_leave_to_others(slot, seat)
    }

    /// The same for any seat.
    fn must_leave_to_others(&self, slot: BuyerSlot, seat: SeatIndex) -> bool {
        let State { seats, buyers, holds, orders, track_records, .. } = self.state;
        let Some(limits) = &self.bars else { return false };
        if self.is_seller(slot, seat) {
            return true;
        }
        let is_buyers_hold = |hold| holds.find(hold).is_some_and(|hold| !hold.is_box_office());
        let is_buyers_doing = || match &self.events[0] {
            Event::Released { hold } | Event::Expired { hold } => is_buyers_hold(*hold),
            Event::PaymentDeclined { order, .. } => {
                orders.find(*order).is_some_and(|order| is_buyers_hold(order.hold))
            }
            Event::SeatsExchanged { is_box_office, .. } => !is_box_office,
            _ => self.is_buyers_refund,
        };
        let gives_back = self.former.is_some_and(|(former, _)| former == slot) && !seats.is_free(seat);
        let record = track_records.find(buyers.get(slot));
        (gives_back && limits.hold_again_after_ms > Millis(0) && is_buyers_doing())
            || record
                .is_some_and(|record| record.barred_seats(self.now, limits).any(|(other, _)| other == seat))
    }

    /// Whether the buyer lists the seat for resale now, or has listed it before.
    fn is_seller(&self, slot: BuyerSlot, seat: SeatIndex) -> bool {
        let order = match &self.events[0] {
            Event::Listed(listing) if listing.seats.contains(&seat.0) => Some(listing.order_id()),
            _ => self.state.seller_of(seat),
        };
        order.and_then(|order| self.state.orders.find(order)).is_some_and(|order| order.buyer == slot)
    }

    /// Whether the buyer gives the seat back now, or did so a moment ago, and so leaves it to others.
    fn gave_back(&self, slot: BuyerSlot, seat: SeatIndex) -> bool {
        let limits = self.state.settings().limits_over_time();
        let record = self.state.track_records.find(self.state.buyers.get(slot));
        self.former.is_some_and(|(former, _)| former == slot)
            || record
                .is_some_and(|record| record.barred_seats(self.now, &limits).any(|(other, _)| other == seat))
    }

    /// Whether any waiter may still be offered the seat.
    fn is_public(&self, seat: SeatIndex) -> bool {
        self.tags.of(seat).is_none()
            && !self.groups.taken.contains(&seat)
            && !(self.binds_companions && self.state.layout.companion_of(seat).is_some())
    }

    fn is_eligible(&self, slot: BuyerSlot) -> bool {
        self.count_seats_of(slot) < self.seats_per_buyer_max
    }

    fn count_seats_of(&self, slot: BuyerSlot) -> u32 {
        let freed = self.former.map_or(0, |(former, count)| if former == slot { count } else { 0 });
        let offered = self.offered.get(&slot).map_or(0, |places| places.len() as u32);
        self.state.buyers.get(slot).claims - freed + offered + self.groups.count_seats_of(slot)
    }

    fn offer(&mut self, seat: SeatIndex, slot: BuyerSlot, draw: Option<Draw>) {
        let (hold, buyer) = (self.next_hold(), self.state.buyers.get(slot).name.clone());
        self.events.push(Event::Offered { hold, buyer, seat, deadline: self.deadline, draw });
        let left = draw.map_or(self.state.layout.waitlist_of(seat), |draw| draw.waited_for);
        self.offered.entry(slot).or_default().insert(left);
        if self.state.groups.waiters() > 0 {
            self.groups.taken.insert(seat);
        }
    }

    fn next_hold(&self) -> HoldId {
        // Until `finish`, every event after the cause is a new hold, so their number is the number of holds accepted by this entry.
        self.state.holds.next_id_after(self.events.len() as u64 - 1)
    }
}
