//! The model's rules of refunds.

use earlybird_engine::*;

use super::model::{Model, Order, Refund};

impl Model {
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
            order.accounts_given += 1;
            return Ok(Answer::RefundBegun { refund, order: id, amount_minor });
        }
        if let Some(deadline) = order.deposit_deadline.filter(|_| order.state == OrderStateName::Paying) {
            return Err(Rejection::DepositAwaited { deadline });
        }
        if order.state != OrderStateName::Paid && !(order.settle_by.is_some() && self.is_unbound(id, &[])) {
            return Err(Rejection::OrderState(order.state));
        }
        let is_foreign = |seat: &SeatIndex| !order.seats_left.contains(seat);
        let foreign: SeatList = seats.iter().copied().filter(is_foreign).collect();
        if !foreign.is_empty() {
            return Err(Rejection::SeatNotInOrder(foreign));
        }
        let unbound = order.seats_left.iter().copied().filter(|seat| self.is_unbound(id, &[*seat]));
        let seats = if seats.is_empty() { unbound.collect() } else { seats.clone() };
        if seats.is_empty() || !self.is_unbound(id, &seats) {
            return Err(Rejection::OrderState(order.state));
        }
        let paid_minor = self.paid_for(&order, &seats);
        let (fee_minor, reason) = self.terms(now, by, id, &seats, paid_minor)?;
        let is_deposit = order.deposit_deadline.is_some();
        if needs_account && is_deposit && !to_account && paid_minor > fee_minor {
            return Err(Rejection::RefundAccountRequired);
        }
        self.refund(now, id, seats, (paid_minor - fee_minor, fee_minor), reason, note)
    }

    fn list_pending(&self, id: OrderId) -> impl Iterator<Item = &Refund> {
        self.refunds.iter().filter(move |refund| refund.order == id && refund.state == RefundState::Pending)
    }

    /// Whether the order is paid, and no pending refund binds these seats.
    pub(crate) fn is_unbound(&self, id: OrderId, seats: &[SeatIndex]) -> bool {
        let binds = |refund: &Refund| {
            refund.reason == RefundReason::LateCapture || refund.seats.iter().any(|seat| seats.contains(seat))
        };
        match self.orders[id.0 as usize - 1].state {
            OrderStateName::Refunding => !self.list_pending(id).any(binds),
            state => state == OrderStateName::Paid,
        }
    }

    pub(crate) fn refund_without_asker(&self, id: OrderId) -> Option<(RefundId, i64)> {
        let is_ours =
            |reason| matches!(reason, RefundReason::PerformanceCancelled | RefundReason::LateCapture);
        let mut refunds = (1..).map(RefundId).zip(&self.refunds);
        let found = refunds.find(|(_, refund)| refund.order == id && refund.state == RefundState::Pending);
        found
            .filter(|(_, refund)| is_ours(refund.reason))
            .map(|(number, refund)| (number, refund.amount_minor))
    }

    fn paid_for(&self, order: &Order, going: &[SeatIndex]) -> i64 {
        order.paid.iter().filter(|(seat, _)| going.contains(seat)).map(|(_, paid_minor)| paid_minor).sum()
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
                    let paid = order.paid.iter().copied().filter(|(seat, _)| seats.contains(seat));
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
            let paid = order.paid.iter().copied().zip(order.booking_fees.iter().copied());
            let kept = paid.filter(|((seat, _), _)| seats.contains(seat));
            return Some(
                kept.map(|((_, paid_minor), booking_fee_minor)| {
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
            reason,
            note: note.into(),
            state: RefundState::Pending,
            began_at: now,
            settled_at: None,
        });
        let refund = RefundId(self.refunds.len() as u64);
        let has_record = self.orders[id.0 as usize - 1].settle_by.is_none();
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
        let has_more = self.list_pending(order).next().is_some();
        let order = self.order_in(order, refused.unwrap_or(OrderStateName::Refunding))?;
        order.refunded_minor += amount_minor;
        order.fees_minor += fee_minor;
        order.seats_left.retain(|seat| !seats.contains(seat));
        let is_empty = order.seats_left.is_empty();
        order.state = if has_more {
            OrderStateName::Refunding
        } else if is_empty {
            OrderStateName::Refunded
        } else {
            OrderStateName::Paid
        };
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
        let has_more = self.list_pending(order).next().is_some();
        let order = self.order_in(order, OrderStateName::Refunding)?;
        order.state = if has_more {
            OrderStateName::Refunding
        } else if late {
            OrderStateName::Declined
        } else {
            OrderStateName::Paid
        };
        Ok(Answer::Done)
    }
}
