//! The model's rules of sales at the counter, complimentary tickets and exchanges.

use earlybird_engine::*;

use super::model::{Model, Order, Seat};

impl Model {
    /// The answer to a request that an order remembers for good.
    pub(crate) fn answer_of_order(&self, command: &Command) -> Option<Answer> {
        let is_same = |(earlier, _): &&(Command, Answer)| {
            command.request.is_some()
                && earlier.request == command.request
                && earlier.action == command.action
        };
        self.box_office_answers.iter().find(is_same).map(|(_, answer)| answer.clone())
    }

    pub(crate) fn sell_hold(&mut self, now: Timestamp, sale: &CounterSale) -> Result<Answer, Rejection> {
        let CounterSale { buyer, hold, tickets, amount_minor, coupon, .. } = sale;
        let waited = now.since(self.hold_time(now));
        let lapses_at =
            self.holds.iter().find(|other| other.id == *hold).map(|hold| hold.deadline.plus(waited));
        let answer = self.begin_payment(
            now,
            buyer,
            *hold,
            (tickets, Chooser::BoxOffice),
            (*amount_minor, coupon.as_deref()),
        )?;
        let order = self.orders.last_mut().expect("it has begun");
        (order.settle_by, order.is_box_office) = (lapses_at, true);
        if *amount_minor > 0 {
            self.confirm(now, OrderId(self.orders.len() as u64))?;
        }
        Ok(answer)
    }

    pub(crate) fn give_seats(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        seats: &Seats,
    ) -> Result<Answer, Rejection> {
        if self.cancelled_at.is_some() {
            return Err(Rejection::PerformanceCancelled);
        }
        self.require_free(seats)?;
        self.holds_accepted += 1;
        self.orders.push(Order {
            buyer: buyer.clone(),
            hold: HoldId(self.holds_accepted),
            seats: seats.clone(),
            seats_left: seats.clone(),
            amount_minor: 0,
            paid: seats.iter().map(|seat| (*seat, 0)).collect(),
            booking_fees: vec![0; seats.len()],
            refunds: self.settings.refunds.clone(),
            refunded_minor: 0,
            fees_minor: 0,
            coupon: None,
            deposit_deadline: None,
            is_deposit_cancelled: false,
            settle_by: Some(now.plus(self.settings.limits.hold_ttl_ms)),
            captured_late: false,
            accounts_given: 0,
            state: OrderStateName::Paid,
            decline_reason: None,
            began_at: now,
            declined_at: None,
            paid_at: Some(now),
            last_sequence: self.sequence + 1,
            tickets: Box::default(),
            is_box_office: true,
            exchanges: Vec::new(),
        });
        let order = OrderId(self.orders.len() as u64);
        self.set(seats, Seat::Order(order));
        self.leave_for_seats(buyer, seats);
        Ok(Answer::PaymentBegun { order, amount_minor: 0 })
    }

    pub(crate) fn exchange(&mut self, now: Timestamp, swap: &SeatSwap) -> Result<Answer, Rejection> {
        let (old, new): (Seats, Seats) = swap.pairs.iter().copied().unzip();
        let order = self.order_of(swap.order)?.clone();
        if swap.buyer.as_ref().is_some_and(|buyer| *buyer != order.buyer) {
            return Err(Rejection::NotHolder);
        }
        if self.cancelled_at.is_some() {
            return Err(Rejection::PerformanceCancelled);
        }
        if !self.is_unbound(swap.order, &old) {
            return Err(Rejection::OrderState(order.state));
        }
        let foreign: SeatList = old.iter().copied().filter(|seat| !order.seats_left.contains(seat)).collect();
        if !foreign.is_empty() {
            return Err(Rejection::SeatNotInOrder(foreign));
        }
        if swap.buyer.is_some() {
            self.check_buyers_exchange(now, &order, swap, &new)?;
        }
        self.require_free(&new)?;
        if let Some(seat) = new.iter().find(|seat| order.seats.contains(seat)) {
            return Err(Rejection::ExchangeNotAllowed(ExchangeRefusal::SeatRefunded(*seat)));
        }
        let Order { seats, seats_left, paid, tickets, exchanges, .. } =
            self.order_in(swap.order, order.state)?;
        let named =
            paid.iter_mut().map(|(seat, _)| seat).chain(tickets.iter_mut().map(|ticket| &mut ticket.seat));
        for seat in seats.iter_mut().chain(seats_left).chain(named) {
            *seat = swap.pairs.iter().find(|(old, _)| old == seat).map_or(*seat, |(_, new)| *new);
        }
        exchanges.push((now, new.clone(), swap.buyer.is_none()));
        if swap.buyer.is_some() {
            self.bar_seats(now, &order.buyer, &old);
        }
        self.set(&new, Seat::Order(swap.order));
        self.free(now, &old, Some(&order.buyer));
        self.leave_for_seats(&order.buyer, &new);
        Ok(Answer::Done)
    }

    fn check_buyers_exchange(
        &self,
        now: Timestamp,
        order: &Order,
        swap: &SeatSwap,
        new: &Seats,
    ) -> Result<(), Rejection> {
        let max = self.settings.exchanges_max();
        if order.exchanges.iter().filter(|(.., is_box_office)| !is_box_office).count() >= max as usize {
            let why =
                if max == 0 { ExchangeRefusal::Disabled } else { ExchangeRefusal::LimitReached { max } };
            return Err(Rejection::ExchangeNotAllowed(why));
        }
        self.phase(now, swap.grade.as_ref())?;
        self.require_free(new)?;
        for (old, new) in order.seats.iter().filter_map(|seat| swap.pairs.iter().find(|(old, _)| old == seat))
        {
            let prices = |seat| {
                let chosen = order.tickets.iter().filter(|ticket| ticket.seat == *old);
                let chosen: Vec<_> = chosen.map(|ticket| Ticket { seat, ..ticket.clone() }).collect();
                [&[][..], &chosen].map(|tickets| self.ticket_price(&self.settings, seat, tickets))
            };
            if prices(*old) != prices(*new) {
                return Err(Rejection::ExchangeNotAllowed(ExchangeRefusal::OtherPrice(*new)));
            }
        }
        self.require_moderation(now, &order.buyer)?;
        self.require_none_barred(now, &order.buyer, |seat| new.contains(&seat), |_| true)
    }

    fn leave_for_seats(&mut self, buyer: &BuyerId, seats: &Seats) {
        let is_given =
            |seat: &SeatIndex| seats.contains(seat) && self.layout.standing_area_of(*seat).is_none();
        self.queue.retain(|(seat, waiter)| waiter != buyer || !is_given(seat));
    }
}
