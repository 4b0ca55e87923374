//! The model's rules of money.

use earlybird_engine::*;

use super::model::{Hold, Model, Order, Seat};
use super::model_pricing::check_chooser;

impl Model {
    /// A payment of the business's own service ends by the start, but not before its hold.
    pub(crate) fn shorten_settlements(&mut self, now: Timestamp) {
        let Some(start) = self.begins_at else { return };
        let waited = now.since(self.hold_time(now));
        for order in self
            .orders
            .iter_mut()
            .filter(|order| order.state == OrderStateName::Paying && order.began_at < start)
        {
            let hold = self.holds.iter().find(|hold| hold.id == order.hold).expect("it is being paid");
            let latest = Some(start.max(now).max(hold.deadline.plus(waited)));
            if latest < order.settle_by {
                (order.settle_by, order.last_sequence) = (latest, self.sequence + 1);
            }
        }
    }

    pub(crate) fn begin_payment(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        hold: HoldId,
        (tickets, chooser): (&[Ticket], Chooser<'_>),
        (amount_minor, coupon): (i64, Option<&ReservedCoupon>),
    ) -> Result<Answer, Rejection> {
        let at = self.usable(now, buyer, hold)?;
        let (seats, terms) = (self.holds[at].seats.clone(), self.holds[at].terms.clone());
        self.check_tickets(&terms, &seats, tickets)?;
        check_chooser(&terms, &seats, tickets, chooser)?;
        let discount_minor = coupon.map_or(0, |coupon| coupon.applied.discount_minor);
        let discounted =
            coupon.map_or_else(Vec::new, |coupon| self.discounted_seats(&terms, &seats, tickets, coupon));
        let price_minor = self.price(&terms, &discounted, tickets);
        if discount_minor < 0 || discount_minor > price_minor {
            return Err(Rejection::InvalidDiscount { discount_minor, price_minor });
        }
        let booking_fees = self.booking_fees(&terms, &seats, tickets, coupon);
        let full_minor = self.price(&terms, &seats, tickets) + booking_fees.iter().sum::<i64>();
        let expected_minor = full_minor - discount_minor;
        if amount_minor != expected_minor {
            let currency = self.settings.currency.clone();
            return Err(Rejection::AmountMismatch { expected_minor, discount_minor, currency });
        }
        let max = self.settings.limits.payment_attempts_max;
        if self.orders.iter().filter(|order| order.hold == hold).count() as u32 >= max {
            return Err(Rejection::LimitReached { limit: LimitKind::PaymentAttempts, max: u64::from(max) });
        }
        let max = max.saturating_mul(self.settings.limits.seats_per_buyer_max);
        if self.orders.iter().filter(|order| order.buyer == *buyer).count() as u32 >= max {
            return Err(Rejection::LimitReached { limit: LimitKind::OrdersPerBuyer, max: u64::from(max) });
        }
        // The first so many of the discounted seats have together their share of the discount, rounded down.
        let off = |count: usize| match price_minor {
            0 => 0,
            _ => discount_minor * self.price(&terms, &discounted[..count], tickets) / price_minor,
        };
        let paid = seats.iter().zip(&booking_fees).map(|(seat, fee_minor)| {
            let place = discounted.iter().position(|other| other == seat);
            let full_minor = self.price(&terms, &[*seat], tickets) + fee_minor;
            (*seat, full_minor - place.map_or(0, |place| off(place + 1) - off(place)))
        });
        let paid = paid.collect();
        let order = OrderId(self.orders.len() as u64 + 1);
        self.holds[at].order = Some(order);
        self.orders.push(Order {
            buyer: buyer.clone(),
            hold,
            seats,
            seats_left: Seats::new(),
            amount_minor: expected_minor,
            paid,
            booking_fees,
            refunds: self.settings.refunds.clone(),
            refunded_minor: 0,
            fees_minor: 0,
            coupon: coupon.map(|coupon| coupon.applied.clone()),
            deposit_deadline: None,
            is_deposit_cancelled: false,
            settle_by: None,
            captured_late: false,
            accounts_given: 0,
            state: OrderStateName::Paying,
            decline_reason: None,
            began_at: now,
            declined_at: None,
            paid_at: None,
            last_sequence: self.sequence + 1,
            tickets: tickets.into(),
            is_box_office: false,
            exchanges: Vec::new(),
        });
        if expected_minor == 0 {
            self.confirm(now, order)?;
        }
        Ok(Answer::PaymentBegun { order, amount_minor: expected_minor })
    }

    /// Each ticket is for another seat of the hold, and there is such a ticket for it.
    fn check_tickets(
        &self,
        terms: &Settings,
        seats: &[SeatIndex],
        tickets: &[Ticket],
    ) -> Result<(), Rejection> {
        let of = |seat: SeatIndex| tickets.iter().filter(|ticket| ticket.seat == seat).count();
        if let Some(twice) = tickets.iter().map(|ticket| ticket.seat).filter(|seat| of(*seat) > 1).min() {
            return Err(Rejection::DuplicateSeat(twice));
        }
        let foreign: SeatList =
            tickets.iter().map(|ticket| ticket.seat).filter(|seat| !seats.contains(seat)).collect();
        if !foreign.is_empty() {
            return Err(Rejection::SeatNotInOrder(foreign));
        }
        match seats.iter().find(|seat| self.ticket_price(terms, **seat, tickets).is_none()) {
            None => Ok(()),
            Some(&seat) => {
                let ticket =
                    tickets.iter().find(|ticket| ticket.seat == seat).expect("an ordinary one is sold");
                Err(Rejection::TicketTypeUnknown { seat, ticket_type: ticket.ticket_type.clone() })
            }
        }
    }

    pub(crate) fn await_deposit(
        &mut self,
        now: Timestamp,
        id: OrderId,
        deadline: Timestamp,
    ) -> Result<Answer, Rejection> {
        let ttl = self.settings.deposit_ttl_ms;
        if self.order_of(id)?.state != OrderStateName::Paying {
            return Err(Rejection::OrderState(self.order_of(id)?.state));
        }
        if let Some(deadline) = self.order_of(id)?.deposit_deadline {
            return Err(Rejection::DepositAwaited { deadline });
        }
        let Some(ttl) = ttl else { return Err(Rejection::VirtualAccountNotAllowed) };
        let buyer = self.order_of(id)?.buyer.clone();
        let is_unpaid = |order: &&Order| {
            order.buyer == buyer && order.deposit_deadline.is_some() && order.paid_at.is_none()
        };
        if self.orders.iter().filter(is_unpaid).count() >= 3 {
            return Err(Rejection::VirtualAccountNotAllowed);
        }
        let order = self.order_in(id, OrderStateName::Paying)?;
        order.deposit_deadline = Some(Timestamp(deadline.0.min(now.0 + ttl.0)));
        Ok(Answer::Done)
    }

    pub(crate) fn is_cancelled_already(&self, action: &Action) -> bool {
        let Action::CancelDeposit { buyer, order, .. } = action else { return false };
        self.order_of(*order).is_ok_and(|order| {
            order.is_deposit_cancelled
                && matches!(order.state, OrderStateName::Paying | OrderStateName::Declined)
                && buyer.as_ref().is_none_or(|buyer| *buyer == order.buyer)
        })
    }

    pub(crate) fn cancel_deposit(
        &mut self,
        buyer: Option<&BuyerId>,
        id: OrderId,
    ) -> Result<Answer, Rejection> {
        let order = self.order_of(id)?;
        if buyer.is_some_and(|buyer| *buyer != order.buyer) {
            return Err(Rejection::NotHolder);
        }
        if order.state != OrderStateName::Paying || order.deposit_deadline.is_none() {
            return Err(Rejection::OrderState(order.state));
        }
        self.order_in(id, OrderStateName::Paying)?.is_deposit_cancelled = true;
        Ok(Answer::Done)
    }

    pub(crate) fn confirm(&mut self, now: Timestamp, id: OrderId) -> Result<Answer, Rejection> {
        let hold = self.order_in(id, OrderStateName::Paying)?.hold;
        self.holds.retain(|other| other.id != hold);
        self.sell(now, id);
        if self.cancelled_at.is_some() {
            let Order { seats, amount_minor, .. } = self.order_of(id)?.clone();
            self.refund(now, id, seats, (amount_minor, 0), RefundReason::PerformanceCancelled, "")?;
        }
        Ok(Answer::Done)
    }

    fn sell(&mut self, now: Timestamp, id: OrderId) {
        let order = &mut self.orders[id.0 as usize - 1];
        order.state = OrderStateName::Paid;
        order.paid_at = Some(now);
        order.seats_left = order.seats.clone();
        let seats = order.seats.clone();
        self.set(&seats, Seat::Order(id));
    }

    pub(crate) fn decline(&mut self, now: Timestamp, id: OrderId, reason: &str) -> Result<Answer, Rejection> {
        let order = self.order_in(id, OrderStateName::Paying)?;
        order.state = OrderStateName::Declined;
        order.decline_reason = Some(reason.into());
        order.declined_at = Some(now);
        let (hold, is_cancelled) = (order.hold, order.is_deposit_cancelled);
        let at = self.holds.iter().position(|other| other.id == hold).expect("it is being paid");
        self.holds[at].order = None;
        if self.hold_time(now) >= self.holds[at].deadline || self.cancelled_at.is_some() || is_cancelled {
            self.end_unpaid_hold(now, at);
        }
        Ok(Answer::Done)
    }

    pub(crate) fn capture_late(
        &mut self,
        now: Timestamp,
        id: OrderId,
        has_coupon: bool,
        has_begun: bool,
    ) -> Result<Answer, Rejection> {
        // All payments of the model have one key, of which the provider knows some.
        let paid = |order: &Order| {
            let of_hold = self.orders.iter().filter(|other| other.hold == order.hold);
            let mut sent = of_hold.filter(|other| other.settle_by.is_none());
            order.settle_by.is_none() && sent.any(|other| other.state != OrderStateName::Declined)
        };
        let is_declined = |order: &&Order| order.state == OrderStateName::Declined;
        if self.orders.get(id.0.wrapping_sub(1) as usize).filter(is_declined).is_some_and(paid) {
            return Err(Rejection::OrderState(OrderStateName::Declined));
        }
        let order = self.order_in(id, OrderStateName::Declined)?;
        let is_first = !std::mem::replace(&mut order.captured_late, true);
        let Order { buyer, hold, seats, amount_minor, coupon, declined_at, .. } = order.clone();
        let is_rest = |other: &&Hold| {
            let is_since_then = is_first && Some(other.created_at) == declined_at;
            other.buyer.is_nobody() && is_since_then && other.seats == seats
        };
        let rest = self.holds.iter().find(is_rest).map(|rest| rest.id);
        let place = self.holds.iter().position(|other| other.id == hold);
        let has = match place.map(|at| &self.holds[at]) {
            Some(hold) => hold.order.is_none() && self.hold_time(now) < hold.deadline,
            None => {
                !has_begun
                    && (rest.is_some() || seats.iter().all(|seat| self.seats[seat.as_usize()] == Seat::Free))
                    && self.room(&buyer, seats.len()).is_ok()
                    && self.would_buy(now, id)
            }
        };
        if !has || self.cancelled_at.is_some() || (coupon.is_some() && !has_coupon) {
            return self.refund(now, id, Seats::new(), (amount_minor, 0), RefundReason::LateCapture, "");
        }
        self.holds.retain(|other| other.id != hold && Some(other.id) != rest);
        self.queue.retain(|(seat, waiter)| {
            *waiter != buyer || !seats.contains(seat) || self.layout.entry_number(*seat).is_some()
        });
        self.sell(now, id);
        Ok(Answer::Done)
    }

    /// Whether the sale is open for the buyer of a declined order, who has bought nothing else since.
    fn would_buy(&self, now: Timestamp, id: OrderId) -> bool {
        let Order { buyer, began_at, .. } = &self.orders[id.0 as usize - 1];
        let others = (1..).map(OrderId).zip(&self.orders).filter(|(other, _)| *other != id);
        let mut others = others.map(|(_, other)| other).filter(|other| other.buyer == *buyer);
        let has_bought = others.any(|other| {
            other.state == OrderStateName::Paying || other.paid_at.is_some_and(|paid_at| paid_at >= *began_at)
        });
        let mut open =
            self.settings.phases.iter().filter(|phase| phase.opens_at <= now && now < phase.closes_at);
        let is_open =
            open.any(|phase| matches!(phase.audience, Audience::General) || phase.opens_at <= *began_at);
        is_open && !has_bought
    }

    pub(crate) fn cancel(&mut self, now: Timestamp) -> Result<Answer, Rejection> {
        if self.cancelled_at.is_some() {
            return Err(Rejection::PerformanceCancelled);
        }
        self.cancelled_at = Some(now);
        self.queue.clear();
        while let Some(at) = self.holds.iter().position(|hold| hold.order.is_none()) {
            self.free_hold(now, at);
        }
        Ok(Answer::Done)
    }
}
