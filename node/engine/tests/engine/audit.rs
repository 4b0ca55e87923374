//! The invariants, judged from the journal alone: neither the engine's state nor the model is asked.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use earlybird_engine::*;

use crate::model_standing::seats_of_waitlist;

struct Hold {
    buyer: BuyerId,
    seats: Seats,
    deadline: Timestamp,
}

struct Order {
    hold: HoldId,
    buyer: BuyerId,
    seats: Seats,
    /// What was charged, and what of it is back, kept or lost.
    charged_minor: i64,
    settled_minor: i64,
    is_reverted: bool,
    is_deposit_cancelled: bool,
    /// Where no provider is asked.
    settle_by: Option<Timestamp>,
}

struct Refund {
    seats: Seats,
    settles_minor: i64,
    reason: RefundReason,
    is_refused: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Claim {
    Hold(HoldId),
    Order(OrderId),
    Blocked,
}

/// What the entries so far add up to.
#[derive(Default)]
pub(crate) struct Audit {
    sequence: u64,
    claims: BTreeMap<SeatIndex, Claim>,
    holds: BTreeMap<HoldId, Hold>,
    orders: BTreeMap<OrderId, Order>,
    refunds: BTreeMap<RefundId, Refund>,
    cancelled: bool,
    paused: bool,
    /// Since when the time of the holds stands still.
    holds_wait_since: Option<Timestamp>,
    /// Holds whose payment is awaited.
    paying: BTreeSet<HoldId>,
    /// Acknowledged joins, in order.
    layout: Arc<Layout>,
    queue: Vec<(SeatIndex, BuyerId)>,
    answered: BTreeMap<RequestId, u64>,
    passed_over: u64,
    /// When a buyer last gave a seat back.
    given_back: BTreeMap<(BuyerId, SeatIndex), Timestamp>,
    /// So says the last entry.
    store_was_away: bool,
    /// Whether the last entry sells seats to late money, which may end their rest.
    sells_late: bool,
    /// Whether the last entry is a hold of the box office.
    is_box_office: bool,
}

impl Audit {
    pub(crate) fn new(layout: Arc<Layout>) -> Self {
        Self { layout, ..Self::default() }
    }

    pub(crate) fn note(&mut self, entry: &Entry, settings: &Settings) {
        self.sequence += 1;
        assert_eq!(entry.sequence.0, self.sequence, "I12: no gaps");
        if let Some(stamp) = entry.request {
            self.answered.insert(stamp.id, self.sequence);
        }
        self.store_was_away = entry.store_away_since.is_some();
        self.sells_late = matches!(entry.events.last(), Some(Event::LateSold { .. }));
        let origin = entry.extension.as_ref().and_then(|extension| extension.hold_origin.as_ref());
        self.is_box_office = origin.is_some_and(|origin| origin.is_box_office);
        for event in &entry.events {
            self.note_return(entry.at, event);
            self.event(entry.at, event, settings);
        }
        if settings.phases.iter().all(|phase| phase.closes_at <= entry.at) {
            let is_offer = |event: &Event| matches!(event, Event::Offered { .. });
            assert!(!entry.events.iter().any(is_offer), "I7: no offer after the last phase");
            return;
        }
        let waits = self.queue.iter().flat_map(|(seat, buyer)| {
            seats_of_waitlist(&self.layout, *seat).into_iter().map(move |seat| (seat, buyer))
        });
        for (ref seat, buyer) in waits {
            let eligible = !self.claims.contains_key(seat) && self.is_eligible(buyer, settings);
            assert!(
                !eligible,
                "I7: seat {seat} is left free although {buyer:?} waits for it and may have it"
            );
        }
    }

    /// How many waiters saw an offer go to somebody behind them.
    pub(crate) fn passed_over(&self) -> u64 {
        self.passed_over
    }

    /// The entry that answered a request, if any did.
    pub(crate) fn answered_by(&self, request: RequestId) -> Option<u64> {
        self.answered.get(&request.hashed()).or(self.answered.get(&request)).copied()
    }

    fn note_return(&mut self, at: Timestamp, event: &Event) {
        let of_hold = |hold: &HoldId| (&self.holds[hold].buyer, &self.holds[hold].seats[..]);
        let (buyer, seats) = match event {
            Event::Released { hold } | Event::Expired { hold } => of_hold(hold),
            Event::PaymentDeclined { order, freed: true, .. } => of_hold(&self.orders[order].hold),
            Event::Refunded { refund, order } => (&self.orders[order].buyer, &self.refunds[refund].seats[..]),
            Event::SeatsExchanged { order, old_seats, .. } => (&self.orders[order].buyer, &old_seats[..]),
            _ => return,
        };
        let returned: Vec<_> = seats.iter().map(|&seat| ((buyer.clone(), seat), at)).collect();
        self.given_back.extend(returned);
    }

    /// Whether a waiter may be passed over for a standing place.
    fn is_barred(&self, at: Timestamp, buyer: &BuyerId, seat: SeatIndex, settings: &Settings) -> bool {
        let pause = settings.limits.over_time.hold_again_after_ms;
        let until = |since: &Timestamp| since.plus(pause).plus(settings.returns.rest_ms_max);
        pause > Millis(0)
            && self.layout.standing_area_of(seat).is_some()
            && self.given_back.get(&(buyer.clone(), seat)).is_some_and(|since| at < until(since))
    }

    fn event(&mut self, at: Timestamp, event: &Event, settings: &Settings) {
        let hold_time = self.holds_wait_since.unwrap_or(at);
        match event {
            Event::Held { hold, buyer, seats, deadline, .. } => {
                assert!(
                    !self.cancelled && (!self.paused || self.is_box_office),
                    "only an open sale takes holds"
                );
                self.hold(*hold, buyer, seats, *deadline, hold_time);
            }
            Event::Offered { hold, buyer, seat, deadline, draw } => {
                let left = draw.map_or(self.layout.waitlist_of(*seat), |draw| draw.waited_for);
                let place = self.queue.iter().position(|(other, waiter)| *other == left && waiter == buyer);
                let place = place.expect("I6: an offer goes to a waiter");
                let before = self.queue[..place].iter().filter(|(other, _)| *other == left && draw.is_none());
                for (_, overtaken) in before {
                    let is_barred = self.is_barred(at, overtaken, *seat, settings);
                    assert!(
                        is_barred || !self.is_eligible(overtaken, settings),
                        "I6, I7: {overtaken:?} is overtaken"
                    );
                    self.passed_over += 1;
                }
                assert!(self.is_eligible(buyer, settings), "I7: {buyer:?} has all seats that they may have");
                self.queue.remove(place);
                self.hold(*hold, buyer, &Seats::from([*seat]), *deadline, hold_time);
            }
            Event::Rested { hold, seats, deadline } => {
                self.hold(*hold, &BuyerId::nobody(), seats, *deadline, hold_time);
            }
            Event::Extended { hold, deadline } => {
                let hold = self.holds.get_mut(hold).expect("it lives");
                let is_usable = hold_time < hold.deadline || self.store_was_away;
                assert!(is_usable && hold.deadline < *deadline, "I5: a lapsed hold is unusable");
                hold.deadline = *deadline;
            }
            Event::Released { hold } => {
                assert!(hold_time < self.holds[hold].deadline, "I5: a lapsed hold is unusable");
                self.free_hold(*hold);
            }
            Event::Expired { hold } | Event::RestEnded { hold } => {
                let Hold { buyer, deadline, .. } = &self.holds[hold];
                let is_rest = matches!(event, Event::RestEnded { .. });
                let is_due = hold_time >= *deadline || (is_rest && self.sells_late);
                assert!(is_due, "a hold expires when its deadline has come");
                assert_eq!(buyer.is_nobody(), is_rest, "a rest is no buyer's lapse");
                self.free_hold(*hold);
            }
            Event::WaitlistJoined { seat, buyer } => {
                assert!(!self.cancelled && !self.paused, "only an open sale has waitlists to join");
                self.queue.push((*seat, buyer.clone()));
            }
            Event::WaitlistLeft { seat, buyer } => {
                self.queue.retain(|(other, waiter)| other != seat || waiter != buyer);
            }
            Event::Blocked { seats } => {
                for seat in seats {
                    assert_eq!(self.claims.insert(*seat, Claim::Blocked), None, "I1");
                }
            }
            Event::Unblocked { seats } => {
                for seat in seats {
                    assert_eq!(self.claims.remove(seat), Some(Claim::Blocked), "I1");
                }
            }
            Event::PerformanceDeleted => assert!(self.holds.is_empty() && self.orders.is_empty()),
            // The caller brings the settings that hold after the entry.
            Event::TermsChanged { .. } => {}
            Event::RequestRecorded | Event::Postponed(_) | Event::BallotLocked(_) | Event::BallotEnded(_) => {
            }
            Event::Admitted { .. } => {
                assert!(!self.cancelled && !self.paused, "I20: only an open sale admits")
            }
            Event::SalePaused { holds_wait, .. } => {
                assert!(!self.paused, "it is paused once");
                self.paused = true;
                self.holds_wait_since = holds_wait.then_some(at);
            }
            Event::SaleResumed => {
                assert!(self.paused, "it was paused");
                self.paused = false;
                if let Some(since) = self.holds_wait_since.take() {
                    self.holds
                        .values_mut()
                        .for_each(|hold| hold.deadline = hold.deadline.plus(at.since(since)));
                }
            }
            money => self.money_event(at, money, settings),
        }
    }

    /// What happens between the engine and the payment provider.
    fn money_event(&mut self, at: Timestamp, event: &Event, settings: &Settings) {
        let hold_time = self.holds_wait_since.unwrap_or(at);
        match event {
            Event::PaymentBegun { order, hold, amount_minor, .. } => {
                let Hold { buyer, seats, deadline } = &self.holds[hold];
                assert!(hold_time < *deadline, "I4: payment begins before the deadline");
                assert!(*amount_minor >= 0, "I3: nobody is paid for buying");
                let record = Order {
                    hold: *hold,
                    buyer: buyer.clone(),
                    seats: seats.clone(),
                    charged_minor: *amount_minor,
                    settled_minor: 0,
                    is_reverted: false,
                    is_deposit_cancelled: false,
                    settle_by: None,
                };
                assert!(self.orders.insert(*order, record).is_none());
                assert!(self.paying.insert(*hold), "I3: one payment of a hold at a time");
            }
            Event::PaymentConfirmed { order, .. } => {
                assert!(
                    self.holds.contains_key(&self.orders[order].hold),
                    "I3: what is paid was held until now"
                );
                self.paying.remove(&self.orders[order].hold);
                self.sell(*order);
            }
            Event::LateSold { order, .. } => {
                assert!(!self.cancelled, "nothing is sold of a cancelled performance");
                // What a buyer still holds stays theirs, also after a limit was lowered.
                let was_held = self.holds.contains_key(&self.orders[order].hold);
                self.sell(*order);
                let buyer = &self.orders[order].buyer;
                assert!(
                    was_held || self.claims_of(buyer) <= settings.limits.seats_per_buyer_max as usize,
                    "late money buys no more than a buyer may have"
                );
            }
            Event::DepositAwaited { deadline, .. } => {
                let ttl = settings.deposit_ttl_ms.expect("it takes virtual accounts");
                assert!(*deadline <= at.plus(ttl), "a deposit is awaited for so long and no longer");
            }
            Event::DepositCancelled { order, .. } => {
                let order = self.orders.get_mut(order).expect("it has begun");
                assert!(self.paying.contains(&order.hold), "only a payment under way is cancelled");
                order.is_deposit_cancelled = true;
            }
            Event::SettlementAwaited { order, deadline } => {
                let record = self.orders.get_mut(order).expect("it has just begun");
                assert!(*deadline >= self.holds[&record.hold].deadline, "its seats are bound until then");
                record.settle_by = Some(*deadline);
            }
            Event::PaymentDeclined { order, freed, reason } => {
                let Order { hold, settle_by, is_deposit_cancelled, .. } = self.orders[order];
                let is_due = settle_by.is_some_and(|settle_by| settle_by <= at);
                assert!(is_due || &**reason != "NOT_SETTLED", "nobody is declined for it before");
                self.paying.remove(&hold);
                let is_over =
                    hold_time >= self.holds[&hold].deadline || self.cancelled || is_deposit_cancelled;
                assert_eq!(*freed, is_over, "I5: the time that is left stays");
                if *freed {
                    self.free_hold(hold);
                }
            }
            Event::RefundBegun { refund, seats, amount_minor, fee_minor, reason, .. } => {
                assert!(*amount_minor >= 0 && *fee_minor >= 0, "I3: a refund takes nothing");
                let (seats, settles_minor, reason) = (seats.clone(), amount_minor + fee_minor, *reason);
                self.refunds.insert(*refund, Refund { seats, settles_minor, reason, is_refused: false });
            }
            Event::Refunded { refund, order } => self.refunded(*refund, *order),
            Event::SeatsExchanged { order, old_seats, new_seats, .. } => {
                assert_eq!(old_seats.len(), new_seats.len(), "I17");
                for (old, new) in old_seats.iter().zip(new_seats) {
                    assert_eq!(self.claims.insert(*new, Claim::Order(*order)), None, "I1");
                    assert_eq!(self.claims.remove(old), Some(Claim::Order(*order)), "I2, I17");
                }
            }
            Event::RefundFailed { refund, .. } => {
                let refund = self.refunds.get_mut(refund).expect("I3: a refund fails before it is paid");
                assert!(!std::mem::replace(&mut refund.is_refused, true), "I3: one outcome");
            }
            Event::RefundAccountGiven { refund, .. } => {
                assert!(!self.refunds[refund].is_refused, "it is under way");
            }
            Event::PerformanceCancelled => {
                self.cancelled = true;
                self.queue.clear();
                let ended: Vec<_> =
                    self.holds.keys().copied().filter(|id| !self.paying.contains(id)).collect();
                ended.into_iter().for_each(|id| self.free_hold(id));
            }
            other => unreachable!("{other:?} is not about money"),
        }
    }

    /// The seats are the order's, from its hold or, once that is gone, from nobody.
    fn sell(&mut self, id: OrderId) {
        let Order { hold, seats, .. } = &self.orders[&id];
        let from = self.holds.remove(hold).map(|_| Claim::Hold(*hold));
        for seat in seats {
            assert_eq!(self.claims.insert(*seat, Claim::Order(id)), from, "I1");
        }
    }

    fn refunded(&mut self, refund: RefundId, id: OrderId) {
        let Refund { seats, settles_minor, reason, is_refused } =
            self.refunds.remove(&refund).expect("I3: one refund, once");
        let is_outside = self.orders[&id].settle_by.is_some();
        assert!(!is_refused || is_outside, "I3: what a provider has refused is not paid");
        for seat in seats {
            assert_eq!(self.claims.remove(&seat), Some(Claim::Order(id)), "I2: sold until now");
        }
        let is_left = self.claims.values().any(|claim| *claim == Claim::Order(id));
        let order = self.orders.get_mut(&id).expect("a refund is of an order");
        order.settled_minor += settles_minor;
        order.is_reverted |= reason == RefundReason::DepositReverted;
        let (settled, charged) = (order.settled_minor, order.charged_minor);
        assert!(settled <= charged, "I3: order {id} settles {settled} of {charged}");
        if !is_left && !order.is_reverted {
            assert_eq!(settled, charged, "I3: all seats are back, and so is what was paid for them");
        }
    }

    fn hold(&mut self, id: HoldId, buyer: &BuyerId, seats: &Seats, deadline: Timestamp, at: Timestamp) {
        assert!(at < deadline, "a hold has some time");
        assert!(!seats.is_empty(), "I10: a hold has seats");
        for seat in seats {
            assert_eq!(self.claims.insert(*seat, Claim::Hold(id)), None, "I1, I2: only free seats are held");
        }
        let hold = Hold { buyer: buyer.clone(), seats: seats.clone(), deadline };
        assert!(self.holds.insert(id, hold).is_none(), "holds are numbered once");
    }

    fn free_hold(&mut self, id: HoldId) {
        for seat in self.holds.remove(&id).expect("it lives").seats {
            assert_eq!(self.claims.remove(&seat), Some(Claim::Hold(id)), "I10: a hold has all of its seats");
        }
    }

    fn is_eligible(&self, buyer: &BuyerId, settings: &Settings) -> bool {
        self.claims_of(buyer) < settings.limits.seats_per_buyer_max as usize
    }

    fn claims_of(&self, buyer: &BuyerId) -> usize {
        let owner = |claim: &&Claim| match claim {
            Claim::Hold(hold) => self.holds[hold].buyer == *buyer,
            Claim::Order(order) => self.orders[order].buyer == *buyer,
            Claim::Blocked => false,
        };
        self.claims.values().filter(owner).count()
    }
}
