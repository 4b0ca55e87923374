//! A deliberately simple second implementation: lists, linear scans, and changes in place as the rules are read.

use std::sync::Arc;

use earlybird_engine::*;

use super::model_admissions::Turn;
use super::model_over_time::TrackRecord;
use super::model_returns::Luck;
use super::model_standing::seats_of_waitlist;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Seat {
    Free,
    Hold(HoldId),
    Order(OrderId),
    Blocked,
}

#[derive(Clone, Debug)]
pub(crate) struct Hold {
    pub(crate) id: HoldId,
    pub(crate) buyer: BuyerId,
    pub(crate) seats: Seats,
    pub(crate) deadline: Timestamp,
    pub(crate) created_at: Timestamp,
    pub(crate) extensions: u32,
    pub(crate) is_offer: bool,
    /// Whether a pause of the sale has ended while it lived.
    pub(crate) was_paused: bool,
    pub(crate) order: Option<OrderId>,
    /// Those that it was made under: it keeps its prices.
    pub(crate) terms: Arc<Settings>,
}

#[derive(Clone, Debug)]
pub(crate) struct Order {
    pub(crate) buyer: BuyerId,
    pub(crate) hold: HoldId,
    pub(crate) seats: Seats,
    pub(crate) seats_left: Seats,
    pub(crate) amount_minor: i64,
    /// What was paid for each seat.
    pub(crate) paid: Vec<(SeatIndex, i64)>,
    /// The booking fee of each of `seats`.
    pub(crate) booking_fees: Vec<i64>,
    /// What was promised when its payment began.
    pub(crate) refunds: RefundPolicy,
    pub(crate) refunded_minor: i64,
    pub(crate) fees_minor: i64,
    pub(crate) coupon: Option<CouponUse>,
    pub(crate) deposit_deadline: Option<Timestamp>,
    pub(crate) is_deposit_cancelled: bool,
    /// Where no provider is asked.
    pub(crate) settle_by: Option<Timestamp>,
    pub(crate) captured_late: bool,
    /// For refunds that nobody asked for.
    pub(crate) accounts_given: u32,
    pub(crate) state: OrderStateName,
    pub(crate) decline_reason: Option<Box<str>>,
    pub(crate) began_at: Timestamp,
    pub(crate) declined_at: Option<Timestamp>,
    pub(crate) paid_at: Option<Timestamp>,
    pub(crate) last_sequence: u64,
    pub(crate) tickets: Box<[Ticket]>,
    /// Whether it was sold at the counter or given away.
    pub(crate) is_box_office: bool,
    /// The time of each, its new seats, and whether the box office made it.
    pub(crate) exchanges: Vec<(Timestamp, Seats, bool)>,
}

#[derive(Clone, Debug)]
pub(crate) struct Refund {
    pub(crate) order: OrderId,
    pub(crate) seats: Seats,
    pub(crate) amount_minor: i64,
    pub(crate) fee_minor: i64,
    pub(crate) reason: RefundReason,
    pub(crate) note: Box<str>,
    pub(crate) state: RefundState,
    pub(crate) began_at: Timestamp,
    pub(crate) settled_at: Option<Timestamp>,
}

pub(crate) struct Model {
    pub(crate) layout: Arc<Layout>,
    pub(crate) settings: Arc<Settings>,
    pub(crate) sequence: u64,
    pub(crate) holds_accepted: u64,
    pub(crate) seats: Vec<Seat>,
    pub(crate) holds: Vec<Hold>,
    pub(crate) orders: Vec<Order>,
    pub(crate) refunds: Vec<Refund>,
    /// Everybody who waits for anything, in the order of joining.
    pub(crate) queue: Vec<(SeatIndex, BuyerId)>,
    pub(crate) answered: Vec<(RequestStamp, Timestamp, Answer)>,
    /// Never forgotten.
    pub(crate) box_office_answers: Vec<(Command, Answer)>,
    pub(crate) cancelled_at: Option<Timestamp>,
    pub(crate) deleted: bool,
    pub(crate) pause: Option<SalePause>,
    /// How often the terms were changed.
    pub(crate) revision: u64,
    /// When the performance begins, by the last change.
    pub(crate) begins_at: Option<Timestamp>,
    pub(crate) track_records: Vec<TrackRecord>,
    /// What chance has decided in the entry of the current command.
    pub(crate) luck: Luck,
    /// The last admission of each buyer.
    pub(crate) turns: Vec<Turn>,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    New(Answer),
    Replay(Answer),
}

impl Model {
    pub(crate) fn new(layout: Arc<Layout>, settings: Arc<Settings>) -> Self {
        let seats = vec![Seat::Free; layout.seats.len()];
        let (holds, orders, refunds, queue, answered, track_records) = Default::default();
        Self {
            layout,
            settings,
            sequence: 0,
            holds_accepted: 0,
            seats,
            holds,
            orders,
            refunds,
            queue,
            answered,
            box_office_answers: Vec::new(),
            cancelled_at: None,
            deleted: false,
            pause: None,
            revision: 0,
            begins_at: None,
            track_records,
            luck: Luck::default(),
            turns: Vec::new(),
        }
    }

    pub(crate) fn handle(&mut self, now: Timestamp, command: &Command) -> Result<Outcome, Rejection> {
        if let Some(stamp) = command.request
            && let Some((known, _, answer)) = self.answered.iter().find(|(known, ..)| known.id == stamp.id)
        {
            let same = known.fingerprint == stamp.fingerprint;
            return if same { Ok(Outcome::Replay(answer.clone())) } else { Err(Rejection::RequestIdReused) };
        }
        self.check_shape(&command.action)?;
        if let Some(answer) = self.answer_of_order(command) {
            return Ok(Outcome::Replay(answer));
        }
        let is_done =
            self.is_cancelled_already(&command.action) || self.is_admitted_already(now, &command.action);
        let is_recorded = command.request.is_some() && command.action.buyer().is_none();
        if is_done && !is_recorded {
            return Ok(Outcome::Replay(Answer::Done));
        }
        let answer = match if is_done { Ok(Answer::Done) } else { self.act(now, &command.action) } {
            Err(Rejection::HoldNotFound) if command.request.is_some() => {
                let answer = self.paid_before(&command.action);
                return answer.map(Outcome::Replay).ok_or(Rejection::HoldNotFound);
            }
            answer => answer?,
        };
        self.sequence += 1;
        self.count_command(now, command);
        if let Action::SellHold(_) | Action::IssueComplimentary(_) | Action::ExchangeSeats(_) = command.action
        {
            self.box_office_answers.push((command.clone(), answer.clone()));
        }
        let limits = self.settings.limits;
        let is_old = |at: Timestamp| now.since(at) >= limits.request_memory_ms;
        // Only requests make others outdated.
        let old =
            self.answered.iter().take_while(|(_, at, _)| command.request.is_some() && is_old(*at)).count();
        self.answered.drain(..old);
        let max = limits.requests_remembered_max as usize;
        if let Some(stamp) = command.request.filter(|_| max > 0) {
            if self.answered.len() >= max {
                let is_about_money = |answer: &Answer| {
                    matches!(answer, Answer::PaymentBegun { .. } | Answer::RefundBegun { .. })
                };
                let other = self.answered.iter().position(|(_, _, answer)| !is_about_money(answer));
                self.answered.remove(other.unwrap_or(0));
            }
            self.answered.push((stamp, now, answer.clone()));
        }
        Ok(Outcome::New(answer))
    }

    /// The answer to a payment that has consumed its hold. All have the same key.
    fn paid_before(&self, action: &Action) -> Option<Answer> {
        let (Action::BeginPayment { buyer, hold, .. } | Action::BeginOutsidePayment { buyer, hold, .. }) =
            action
        else {
            return None;
        };
        let is_paid = |order: &Order| {
            order.hold == *hold
                && order.buyer == *buyer
                && order.state != OrderStateName::Declined
                && !order.is_box_office
        };
        let at = self.orders.iter().position(is_paid)?;
        let amount_minor = self.orders[at].amount_minor;
        Some(Answer::PaymentBegun { order: OrderId(at as u64 + 1), amount_minor })
    }

    fn check_shape(&self, action: &Action) -> Result<(), Rejection> {
        let max = self.settings.limits.seats_per_hold_max;
        let too_many = Rejection::LimitReached { limit: LimitKind::SeatsPerHold, max: u64::from(max) };
        let (seats, must_have_some): (&[SeatIndex], bool) = match action {
            Action::Hold { seats, .. } if seats.len() > max as usize => return Err(too_many),
            Action::Hold { seats, .. } | Action::Block { seats } | Action::Unblock { seats } => (seats, true),
            Action::JoinWaitlist { seat, .. } | Action::LeaveWaitlist { seat, .. } => {
                (std::slice::from_ref(seat), true)
            }
            Action::HoldBestAvailable { count: 0, .. } => (&[], true),
            Action::HoldBestAvailable { count, .. } if *count > max => return Err(too_many),
            Action::HoldBestAvailable { category: Some(category), .. }
                if usize::from(category.0) >= self.layout.categories.len() =>
            {
                return Err(Rejection::UnknownFilter { what: "category" });
            }
            Action::HoldBestAvailable { zone: Some(zone), .. }
                if usize::from(zone.0) >= self.layout.zones.len() =>
            {
                return Err(Rejection::UnknownFilter { what: "zone" });
            }
            Action::BeginRefund { seats, .. } => (seats, false),
            _ => return Ok(()),
        };
        if seats.is_empty() && must_have_some {
            return Err(Rejection::NoSeats);
        }
        let mut twice: Vec<_> =
            seats.iter().filter(|seat| seats.iter().filter(|other| other == seat).count() > 1).collect();
        twice.sort();
        if let Some(&&seat) = twice.first() {
            return Err(Rejection::DuplicateSeat(seat));
        }
        let capacity = self.seats.len() as u32;
        match seats.iter().find(|seat| seat.0 >= capacity) {
            Some(&seat) if must_have_some => Err(Rejection::SeatOutOfRange { seat, capacity }),
            _ => Ok(()),
        }
    }

    /// By the clock of the holds, which may stand still in a pause.
    pub(crate) fn hold_time(&self, now: Timestamp) -> Timestamp {
        let waits_since = self.pause.as_ref().filter(|pause| pause.holds_wait).map(|pause| pause.since);
        waits_since.unwrap_or(now)
    }

    /// Whether offers have ended.
    pub(crate) fn is_sale_over(&self, now: Timestamp) -> bool {
        self.settings.phases.iter().all(|phase| phase.closes_at <= now)
    }

    pub(crate) fn phase(&self, now: Timestamp, grade: Option<&Grade>) -> Result<SalePhase, Rejection> {
        if self.cancelled_at.is_some() {
            return Err(Rejection::PerformanceCancelled);
        }
        if let Some(pause) = &self.pause {
            return Err(Rejection::SalePaused { reason: pause.reason.clone() });
        }
        let fits = |phase: &&SalePhase| match &phase.audience {
            Audience::General => true,
            Audience::Presale(grades) => grade.is_some_and(|grade| grades.contains(grade)),
        };
        let phases = &self.settings.phases;
        let later = phases.iter().filter(|phase| phase.opens_at > now);
        match phases.iter().find(|phase| phase.opens_at <= now && phase.closes_at > now) {
            None => Err(Rejection::SaleNotOpen { opens_at: later.map(|phase| phase.opens_at).min() }),
            Some(phase) if fits(&phase) => Ok(phase.clone()),
            Some(_) => {
                Err(Rejection::PresaleOnly { opens_at: later.filter(fits).map(|phase| phase.opens_at).min() })
            }
        }
    }

    pub(crate) fn those(&self, seats: &[SeatIndex], wanted: impl Fn(Seat) -> bool) -> SeatList {
        seats.iter().copied().filter(|seat| wanted(self.seats[seat.as_usize()])).collect()
    }

    pub(crate) fn set(&mut self, seats: &[SeatIndex], claim: Seat) {
        for seat in seats {
            self.seats[seat.as_usize()] = claim;
        }
    }

    pub(crate) fn owner(&self, seat: Seat) -> Option<&BuyerId> {
        match seat {
            Seat::Hold(id) => self.holds.iter().find(|hold| hold.id == id).map(|hold| &hold.buyer),
            Seat::Order(id) => Some(&self.orders[id.0 as usize - 1].buyer),
            Seat::Free | Seat::Blocked => None,
        }
    }

    pub(crate) fn claims(&self, buyer: &BuyerId) -> usize {
        self.seats.iter().filter(|&&seat| self.owner(seat) == Some(buyer)).count()
    }

    pub(crate) fn room(&self, buyer: &BuyerId, more: usize) -> Result<(), Rejection> {
        let max = self.settings.limits.seats_per_buyer_max;
        let limit = LimitKind::SeatsPerBuyer;
        let fits = self.claims(buyer) + more <= max as usize;
        if fits { Ok(()) } else { Err(Rejection::LimitReached { limit, max: u64::from(max) }) }
    }

    /// What seats cost as these tickets, without booking fees; nothing if they are not sold so.
    pub(crate) fn price(&self, terms: &Settings, seats: &[SeatIndex], tickets: &[Ticket]) -> i64 {
        seats.iter().map(|seat| self.ticket_price(terms, *seat, tickets).unwrap_or(0)).sum()
    }

    pub(crate) fn ticket_price(&self, terms: &Settings, seat: SeatIndex, tickets: &[Ticket]) -> Option<i64> {
        let (mut category, mut own_minor) = (self.layout.seats[seat.as_usize()].category, None);
        for (_, price) in terms.seat_prices.iter().filter(|(other, _)| *other == seat) {
            match price {
                SeatPrice::OfCategory(other) => category = *other,
                SeatPrice::Amount(amount_minor) => own_minor = Some(*amount_minor),
            }
        }
        let category = usize::from(category.0);
        let chosen = tickets.iter().find(|ticket| ticket.seat == seat && !ticket.ticket_type.is_empty());
        let Some(chosen) = chosen else {
            return Some(own_minor.unwrap_or(terms.price_minor_by_category[category]));
        };
        let mut types = terms.ticket_types.iter().filter(|known| known.name == chosen.ticket_type);
        let price_minor = types.find_map(|known| known.price_minor_by_category[category])?;
        Some(price_minor.min(own_minor.unwrap_or(price_minor)))
    }

    /// Those of the seats that are of one of these categories.
    pub(crate) fn seats_of(&self, seats: &[SeatIndex], categories: &[CategoryIndex]) -> Vec<SeatIndex> {
        let is_of = |seat: &SeatIndex| categories.contains(&self.layout.seats[seat.as_usize()].category);
        seats.iter().copied().filter(is_of).collect()
    }

    pub(crate) fn hold(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        seats: &Seats,
        together: Option<bool>,
    ) -> Answer {
        let life = self.settings.limits.hold_ttl_ms;
        let (id, deadline) = self.add_hold(now, buyer, seats, life, false);
        Answer::Held { hold: id, seats: seats.clone(), deadline, together }
    }

    fn add_hold(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        seats: &Seats,
        life: Millis,
        is_offer: bool,
    ) -> (HoldId, Timestamp) {
        let lives_from = self.hold_time(now);
        let deadline = Timestamp(lives_from.0 + life.0.min(self.settings.limits.hold_total_ms_max.0));
        (self.push_hold(now, buyer, seats, deadline, is_offer), deadline)
    }

    pub(crate) fn push_hold(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        seats: &Seats,
        deadline: Timestamp,
        is_offer: bool,
    ) -> HoldId {
        self.holds_accepted += 1;
        let id = HoldId(self.holds_accepted);
        let (buyer, seats, created_at) = (buyer.clone(), seats.clone(), now);
        self.set(&seats, Seat::Hold(id));
        self.holds.push(Hold {
            was_paused: false,
            id,
            buyer,
            seats,
            deadline,
            created_at,
            extensions: 0,
            is_offer,
            order: None,
            terms: self.settings.clone(),
        });
        id
    }

    pub(crate) fn usable(&self, now: Timestamp, buyer: &BuyerId, id: HoldId) -> Result<usize, Rejection> {
        let at = self.holds.iter().position(|hold| hold.id == id).ok_or(Rejection::HoldNotFound)?;
        match &self.holds[at] {
            hold if hold.buyer != *buyer || buyer.is_nobody() => Err(Rejection::NotHolder),
            Hold { order: Some(order), .. } => Err(Rejection::PaymentInProgress(*order)),
            hold if self.hold_time(now) >= hold.deadline => Err(Rejection::HoldExpired),
            _ => Ok(at),
        }
    }

    pub(crate) fn order_of(&self, id: OrderId) -> Result<&Order, Rejection> {
        self.orders.get((id.0 as usize).wrapping_sub(1)).ok_or(Rejection::OrderNotFound)
    }

    /// The order, as changed by this entry, if it is in the wanted state.
    pub(crate) fn order_in(&mut self, id: OrderId, wanted: OrderStateName) -> Result<&mut Order, Rejection> {
        let state = self.order_of(id)?.state;
        if state != wanted {
            return Err(Rejection::OrderState(state));
        }
        let order = &mut self.orders[id.0 as usize - 1];
        order.last_sequence = self.sequence + 1;
        Ok(order)
    }

    pub(crate) fn pending_refund(&mut self, id: RefundId) -> Result<&mut Refund, Rejection> {
        let refund =
            self.refunds.get_mut((id.0 as usize).wrapping_sub(1)).ok_or(Rejection::RefundNotFound)?;
        if refund.state != RefundState::Pending {
            return Err(Rejection::OrderState(self.orders[refund.order.0 as usize - 1].state));
        }
        Ok(refund)
    }

    /// The state of the order, if the money of a refund may go back that a service of the business has refused.
    pub(crate) fn refused_outside(&self, id: RefundId) -> Option<OrderStateName> {
        let refund = self.refunds.get((id.0 as usize).wrapping_sub(1))?;
        let order = &self.orders[refund.order.0 as usize - 1];
        let is_late = refund.reason == RefundReason::LateCapture;
        let state = if is_late { OrderStateName::Declined } else { OrderStateName::Paid };
        let is_refused = matches!(refund.state, RefundState::Failed(_)) && order.settle_by.is_some();
        let is_there =
            order.state == state && refund.seats.iter().all(|seat| order.seats_left.contains(seat));
        let has_moved = order
            .exchanges
            .iter()
            .any(|(at, new, _)| *at >= refund.began_at && new.iter().any(|seat| refund.seats.contains(seat)));
        (is_refused && is_there && !has_moved).then_some(state)
    }

    pub(crate) fn free_hold(&mut self, now: Timestamp, at: usize) {
        let hold = self.holds.remove(at);
        self.free(now, &hold.seats, Some(&hold.buyer).filter(|buyer| !buyer.is_nobody()));
    }

    /// Ends a hold that its buyer gave back or let lapse.
    pub(crate) fn end_unpaid_hold(&mut self, now: Timestamp, at: usize) {
        self.count_unpaid_hold(now, at);
        self.free_hold(now, at);
    }

    /// Frees seats that their former owner gives back, or that nobody had. They rest or are offered, and then what the owner waits for.
    pub(crate) fn free(&mut self, now: Timestamp, seats: &[SeatIndex], former: Option<&BuyerId>) {
        let waited_for = self.queue.iter().filter(|(_, buyer)| Some(buyer) == former).map(|(seat, _)| *seat);
        let mut again: Vec<_> = waited_for
            .flat_map(|seat| seats_of_waitlist(&self.layout, seat))
            .filter(|seat| self.seats[seat.as_usize()] == Seat::Free)
            .collect();
        self.set(seats, Seat::Free);
        let mut candidates = seats.to_vec();
        candidates.sort();
        let policy = self.settings.returns;
        if former.is_some() && policy.rest_ms_max > Millis(0) && self.cancelled_at.is_none() {
            self.let_rest(now, seats);
        } else if policy.is_drawn {
            self.draw(now, candidates, former);
        } else {
            self.offer(now, candidates);
        }
        again.sort();
        self.offer(now, again);
        self.dismiss_barred_waiters(now);
    }

    /// Offers each of these free seats to the first who waits for it and may have it.
    pub(crate) fn offer(&mut self, now: Timestamp, candidates: Vec<SeatIndex>) {
        if self.is_sale_over(now) {
            return;
        }
        let max = self.settings.limits.seats_per_buyer_max as usize;
        for seat in candidates {
            let first = self.queue.iter().position(|(other, buyer)| {
                *other == self.layout.waitlist_of(seat)
                    && self.claims(buyer) < max
                    && !self.is_barred_from_place(now, buyer, seat)
            });
            if let Some(place) = first {
                let (_, buyer) = self.queue.remove(place);
                self.add_offer(now, &buyer, seat);
            }
        }
    }

    pub(crate) fn add_offer(&mut self, now: Timestamp, buyer: &BuyerId, seat: SeatIndex) {
        let life = self.settings.limits.offer_ttl_ms;
        self.add_hold(now, buyer, &Seats::from([seat]), life, true);
    }
}
