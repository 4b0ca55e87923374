//! The model's rules of money.

use earlybird_engine::*;

use crate::model::{Hold, Model, Order, Refund, Seat};

impl Model {
    pub(crate) fn begin_payment(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        hold: HoldId,
        tickets: &[Ticket],
        (amount_minor, coupon): (i64, Option<&ReservedCoupon>),
    ) -> Result<Answer, Rejection> {
        let at = self.usable(now, buyer, hold)?;
        let (seats, terms) = (self.holds[at].seats.clone(), self.holds[at].terms.clone());
        self.check_tickets(&terms, &seats, tickets)?;
        let discount_minor = coupon.map_or(0, |coupon| coupon.applied.discount_minor);
        let discounted = coupon.map_or_else(Vec::new, |coupon| self.seats_of(&seats, &coupon.categories));
        let price_minor = self.price(&terms, &discounted, tickets);
        if discount_minor < 0 || discount_minor > price_minor {
            return Err(Rejection::InvalidDiscount { discount_minor, price_minor });
        }
        let fee_minor = terms.booking_fee_minor;
        let full_minor = self.price(&terms, &seats, tickets) + fee_minor * seats.len() as i64;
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
        let paid = seats.iter().map(|seat| {
            let place = discounted.iter().position(|other| other == seat);
            let full_minor = self.price(&terms, &[*seat], tickets) + fee_minor;
            (*seat, full_minor - place.map_or(0, |place| off(place + 1) - off(place)))
        });
        let paid = if self.form == Form::V2 { Vec::new() } else { paid.collect() };
        let order = OrderId(self.orders.len() as u64 + 1);
        self.holds[at].order = Some(order);
        self.orders.push(Order {
            buyer: buyer.clone(),
            hold,
            seats,
            seats_left: Seats::new(),
            amount_minor: expected_minor,
            paid,
            terms,
            refunds: self.settings.refunds.clone(),
            refunded_minor: 0,
            fees_minor: 0,
            coupon: coupon.map(|coupon| coupon.applied.clone()),
            deposit_deadline: None,
            settle_by: None,
            captured_late: false,
            accounts_given: 0,
            state: OrderStateName::Paying,
            decline_reason: None,
            began_at: now,
            declined_at: None,
            paid_at: None,
            last_sequence: self.sequence + 1,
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
        let Some(ttl) = ttl else { return Err(Rejection::VirtualAccountNotAllowed) };
        if let Some(deadline) = self.order_of(id)?.deposit_deadline {
            return Err(Rejection::DepositAwaited { deadline });
        }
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
        let hold = order.hold;
        let at = self.holds.iter().position(|other| other.id == hold).expect("it is being paid");
        self.holds[at].order = None;
        if self.hold_time(now) >= self.holds[at].deadline || self.cancelled_at.is_some() {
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
        self.queue.retain(|(seat, waiter)| *waiter != buyer || !seats.contains(seat));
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

    pub(crate) fn begin_refund(
        &mut self,
        now: Timestamp,
        by: &RefundBy,
        id: OrderId,
        seats: &Seats,
        (note, to_account): (&str, bool),
    ) -> Result<Answer, Rejection> {
        let order = self.order_of(id)?.clone();
        if matches!(by, RefundBy::Buyer(buyer) if *buyer != order.buyer) {
            return Err(Rejection::NotHolder);
        }
        let needs_account = matches!(by, RefundBy::Buyer(_) | RefundBy::Admin { .. });
        if to_account
            && seats.is_empty()
            && needs_account
            && let Some((refund, amount_minor)) = self.refund_without_asker(id)
        {
            let max = self.settings.limits.payment_attempts_max;
            if matches!(by, RefundBy::Buyer(_)) && order.accounts_given >= max {
                return Err(Rejection::LimitReached {
                    limit: LimitKind::RefundAttempts,
                    max: u64::from(max),
                });
            }
            let order = &mut self.orders[id.0 as usize - 1];
            order.last_sequence = self.sequence + 1;
            order.accounts_given += u32::from(self.form >= Form::V4);
            return Ok(Answer::RefundBegun { refund, order: id, amount_minor });
        }
        if order.state != OrderStateName::Paid {
            return Err(Rejection::OrderState(order.state));
        }
        let is_foreign = |seat: &SeatIndex| !order.seats_left.contains(seat);
        let foreign: SeatList = seats.iter().copied().filter(is_foreign).collect();
        if !foreign.is_empty() {
            return Err(Rejection::SeatNotInOrder(foreign));
        }
        let seats = if seats.is_empty() { order.seats_left.clone() } else { seats.clone() };
        let paid_minor = self.paid_for(&order, &seats);
        let (fee_minor, reason) = self.terms(now, by, id, &seats, paid_minor)?;
        let is_deposit = order.deposit_deadline.is_some();
        if needs_account && is_deposit && !to_account && paid_minor > fee_minor {
            return Err(Rejection::RefundAccountRequired);
        }
        self.refund(now, id, seats, (paid_minor - fee_minor, fee_minor), reason, note)
    }

    pub(crate) fn refund_without_asker(&self, id: OrderId) -> Option<(RefundId, i64)> {
        let is_ours =
            |reason| matches!(reason, RefundReason::PerformanceCancelled | RefundReason::LateCapture);
        let mut refunds = (1..).map(RefundId).zip(&self.refunds);
        let found = refunds.find(|(_, refund)| {
            refund.order == id && refund.state == RefundState::Pending && is_ours(refund.reason)
        });
        found.map(|(number, refund)| (number, refund.amount_minor))
    }

    fn paid_for(&self, order: &Order, going: &[SeatIndex]) -> i64 {
        if order.paid.is_empty() {
            return self.share_of_payment(order, going);
        }
        order.paid.iter().filter(|(seat, _)| going.contains(seat)).map(|(_, paid_minor)| paid_minor).sum()
    }

    /// In form 2, what was paid for the seats that stay is rounded down; the rest was paid for those that go.
    fn share_of_payment(&self, order: &Order, going: &[SeatIndex]) -> i64 {
        let staying: Vec<_> = order.seats_left.iter().copied().filter(|seat| !going.contains(seat)).collect();
        let all = self.price(&order.terms, &order.seats, &[]);
        let paid = |seats: &[SeatIndex]| {
            if all == 0 { 0 } else { order.amount_minor * self.price(&order.terms, seats, &[]) / all }
        };
        paid(&order.seats_left) - paid(&staying)
    }

    fn terms(
        &self,
        now: Timestamp,
        by: &RefundBy,
        id: OrderId,
        seats: &[SeatIndex],
        paid_minor: i64,
    ) -> Result<(i64, RefundReason), Rejection> {
        match by {
            RefundBy::Cancellation if self.cancelled_at.is_some() => {
                return Ok((0, RefundReason::PerformanceCancelled));
            }
            RefundBy::Cancellation => return Err(Rejection::RefundNotAllowed),
            RefundBy::Admin { fee_minor }
            | RefundBy::Outside { fee_minor }
            | RefundBy::AtProvider { fee_minor }
                if *fee_minor < 0 || *fee_minor > paid_minor =>
            {
                return Err(Rejection::InvalidFee { fee_minor: *fee_minor, paid_minor });
            }
            RefundBy::Admin { fee_minor } => return Ok((*fee_minor, RefundReason::Admin)),
            RefundBy::Outside { fee_minor } => return Ok((*fee_minor, RefundReason::PaidOutside)),
            RefundBy::AtProvider { fee_minor } if self.orders[id.0 as usize - 1].settle_by.is_some() => {
                return Ok((*fee_minor, RefundReason::PaidOutside));
            }
            RefundBy::AtProvider { .. } if self.form < Form::V5 => return Err(Rejection::OlderNodes),
            RefundBy::AtProvider { fee_minor } => return Ok((*fee_minor, RefundReason::PaidByProvider)),
            RefundBy::Buyer(_) => {}
        }
        let max = self.settings.limits.payment_attempts_max;
        let is_refused = |refund: &&Refund| {
            matches!(refund.state, RefundState::Failed(_))
                && refund.order == id
                && ![RefundReason::PaidOutside, RefundReason::PaidByProvider].contains(&refund.reason)
        };
        if self.refunds.iter().filter(is_refused).count() >= max as usize {
            return Err(Rejection::LimitReached { limit: LimitKind::RefundAttempts, max: u64::from(max) });
        }
        if self.cancelled_at.is_some() {
            return Ok((0, RefundReason::PerformanceCancelled));
        }
        let order = self.order_of(id)?;
        let fee_minor = |policy: &RefundPolicy| {
            if !policy.buyers_may_refund {
                return Err(Rejection::RefundNotAllowed);
            }
            let scheduled =
                policy.schedule.as_ref().and_then(|schedule| self.day_fee(now, schedule, order, seats));
            match (policy.closes_at, scheduled, policy.fee) {
                (Some(closed_at), ..) if now >= closed_at => {
                    Err(Rejection::RefundDeadlinePassed { closed_at })
                }
                (_, Some(fee_minor), _) => Ok(fee_minor.min(paid_minor)),
                (_, _, RefundFee::BasisPoints(points)) => Ok(paid_minor * i64::from(points) / 10_000),
                (_, _, RefundFee::PerSeatMinor(fee)) => {
                    let paid = self.paid_by_seat(order).into_iter().filter(|(seat, _)| seats.contains(seat));
                    Ok(paid.map(|(_, paid_minor)| fee.min(paid_minor)).sum::<i64>().min(paid_minor))
                }
            }
        };
        // The present policy says why not, if neither lets the buyer. Once the performance has begun, nothing else counts.
        let present = fee_minor(&self.settings.refunds);
        let has_begun = self.begins_at.is_some_and(|begins_at| begins_at <= now);
        let promised = fee_minor(&order.refunds).ok().filter(|_| !has_begun);
        let fees = [promised, present.clone().ok()];
        let fee_minor = fees.into_iter().flatten().min().map_or(present, Ok)?;
        Ok((fee_minor, RefundReason::Buyer))
    }

    /// What the first step keeps that fits the day, if one does.
    fn day_fee(
        &self,
        now: Timestamp,
        schedule: &RefundSchedule,
        order: &Order,
        seats: &[SeatIndex],
    ) -> Option<i64> {
        // The clocks of the histories are never set.
        let ahead_ms = schedule.clock.offsets[0].seconds as u64 * 1_000;
        let day = |at: Timestamp| (at.0 + ahead_ms) / 86_400_000;
        let (today, bought, start) = (day(now), day(order.paid_at?), day(schedule.starts_at));
        for step in &schedule.steps {
            let is_too_late = step.days_after_payment_max.is_some_and(|max| today > bought + u64::from(max));
            if is_too_late || today + u64::from(step.days_before_start_min) > start.max(today) {
                continue;
            }
            let booking_fee_minor = order.terms.booking_fee_minor;
            let kept = self.paid_by_seat(order).into_iter().filter(|(seat, _)| seats.contains(seat));
            return Some(
                kept.map(|(_, paid_minor)| {
                    let price_minor = paid_minor - booking_fee_minor;
                    let mut kept_minor = price_minor;
                    if let Some(points) = step.basis_points {
                        kept_minor = kept_minor.min(price_minor * i64::from(points) / 10_000);
                    }
                    if let Some(fee_minor) = step.per_seat_minor {
                        kept_minor = kept_minor.min(fee_minor);
                    }
                    if step.basis_points.is_none() && step.per_seat_minor.is_none() {
                        kept_minor = 0;
                    }
                    kept_minor + if step.returns_booking_fee { 0 } else { booking_fee_minor }
                })
                .sum(),
            );
        }
        None
    }

    /// What was paid for each seat. In form 2 the discount is spread over all seats.
    fn paid_by_seat(&self, order: &Order) -> Vec<(SeatIndex, i64)> {
        if !order.paid.is_empty() {
            return order.paid.clone();
        }
        let price = |seats: &[SeatIndex]| self.price(&order.terms, seats, &[]);
        let discount_minor = order.coupon.as_ref().map_or(0, |coupon| coupon.discount_minor);
        let off = |count: usize| match price(&order.seats) {
            0 => 0,
            all => discount_minor * price(&order.seats[..count]) / all,
        };
        let seats = order.seats.iter().enumerate();
        seats.map(|(place, seat)| (*seat, price(&[*seat]) - (off(place + 1) - off(place)))).collect()
    }

    pub(crate) fn refund(
        &mut self,
        now: Timestamp,
        id: OrderId,
        seats: Seats,
        (amount_minor, fee_minor): (i64, i64),
        reason: RefundReason,
        note: &str,
    ) -> Result<Answer, Rejection> {
        let is_outside = reason == RefundReason::PaidOutside;
        self.orders[id.0 as usize - 1].state = OrderStateName::Refunding;
        self.orders[id.0 as usize - 1].last_sequence = self.sequence + 1;
        self.refunds.push(Refund {
            order: id,
            seats,
            amount_minor,
            fee_minor,
            // Older forms have no word for it.
            reason: if is_outside && self.form < Form::V4 { RefundReason::Admin } else { reason },
            note: note.into(),
            state: RefundState::Pending,
            began_at: now,
            settled_at: None,
        });
        let refund = RefundId(self.refunds.len() as u64);
        let has_record = self.form >= Form::V5 && self.orders[id.0 as usize - 1].settle_by.is_none();
        if amount_minor == 0 || (is_outside && !has_record) {
            self.complete_refund(now, refund)?;
        }
        Ok(Answer::RefundBegun { refund, order: id, amount_minor })
    }

    pub(crate) fn complete_refund(&mut self, now: Timestamp, refund: RefundId) -> Result<Answer, Rejection> {
        let refused = self.refused_outside(refund);
        let refund = match refused {
            Some(_) => &mut self.refunds[refund.0 as usize - 1],
            None => self.pending_refund(refund)?,
        };
        refund.state = RefundState::Completed;
        refund.settled_at = Some(now);
        let Refund { order, seats, amount_minor, fee_minor, reason, .. } = refund.clone();
        let order = self.order_in(order, refused.unwrap_or(OrderStateName::Refunding))?;
        order.refunded_minor += amount_minor;
        order.fees_minor += fee_minor;
        order.seats_left.retain(|seat| !seats.contains(seat));
        let is_empty = order.seats_left.is_empty();
        order.state = if is_empty { OrderStateName::Refunded } else { OrderStateName::Paid };
        let buyer = order.buyer.clone();
        if reason == RefundReason::Buyer {
            self.bar_seats(now, &buyer, &seats);
        }
        if !seats.is_empty() {
            self.free(now, &seats, Some(&buyer));
        }
        Ok(Answer::Done)
    }

    pub(crate) fn fail_refund(
        &mut self,
        now: Timestamp,
        refund: RefundId,
        reason: &str,
    ) -> Result<Answer, Rejection> {
        let refund = self.pending_refund(refund)?;
        refund.state = RefundState::Failed(reason.into());
        refund.settled_at = Some(now);
        let (order, late) = (refund.order, refund.reason == RefundReason::LateCapture);
        let order = self.order_in(order, OrderStateName::Refunding)?;
        order.state = if late { OrderStateName::Declined } else { OrderStateName::Paid };
        Ok(Answer::Done)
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
