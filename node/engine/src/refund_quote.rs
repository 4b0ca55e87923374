//! What a refund gives back: pure arithmetic over an order, the policy and who asks.
//!
//! ```text
//!  given back = what was paid for the seats − fee
//! ```
//!
//! Orders remember what was paid for each seat, so the refunds and fees of an order add up to what was charged, to the last unit,
//! however many refunds it takes (I3).

use std::collections::BTreeMap;

use crate::charges::portion;
use crate::commands::shape::check_distinct;
use crate::rejection::require_holder;
use crate::state::orders::Order;
use crate::{
    LimitKind, OrderId, OrderStateName, RefundBy, RefundFee, RefundPolicy, RefundReason, RefundState,
    RefundStep, ResaleStage,
};
use crate::{Rejection, SeatCharge, SeatIndex, SeatList, Seats, Settings, State, Timestamp};

/// What a refund would give back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RefundQuote {
    pub seats: Seats,
    /// What was paid for them, in minor units.
    pub paid_minor: i64,
    /// What is kept of it, in minor units.
    pub fee_minor: i64,
    /// What goes back of it, in minor units.
    pub amount_minor: i64,
    /// Why it would go back.
    pub reason: RefundReason,
}

impl State {
    /// What a refund of these seats of an order, or of all that are left, would give back now.
    ///
    /// # Errors
    /// Why there would be none: the same as of [`crate::Action::BeginRefund`].
    pub fn quote_refund(
        &self,
        now: Timestamp,
        by: &RefundBy,
        id: OrderId,
        seats: &[SeatIndex],
    ) -> Result<RefundQuote, Rejection> {
        check_distinct(seats)?;
        let order = self.orders.find(id).ok_or(Rejection::OrderNotFound)?;
        if let RefundBy::Buyer(buyer) = by {
            require_holder(&self.buyers.get(order.buyer).name, buyer)?;
        }
        if let (OrderStateName::Paying, Some(deadline)) = (order.state, order.deposit_deadline) {
            return Err(Rejection::DepositAwaited { deadline });
        }
        if !self.takes_refund(order) {
            return Err(Rejection::OrderState(order.state));
        }
        let seats = self.choose_refunded_lines(by, order, seats)?;
        if let RefundBy::Buyer(_) = by {
            self.require_unused_tickets(order, &seats)?;
            if self.cancelled_at.is_none() {
                self.require_untransferred(now, (id, order), &seats, true)?;
            }
        }
        let paid_minor = self.paid_for(order, &seats)?;
        let resale_fees_minor = order.sum_resale_fees(&seats);
        let (fee_minor, reason) =
            self.fee_and_reason(now, by, (id, order), &seats, paid_minor - resale_fees_minor)?;
        let fee_minor = fee_minor + resale_fees_minor;
        Ok(RefundQuote { seats, paid_minor, fee_minor, amount_minor: paid_minor - fee_minor, reason })
    }

    /// Refuses to move another sum than a person has confirmed. A deadline or new terms can outdate any quote.
    pub(crate) fn require_confirmed_sum(
        &self,
        confirmed_minor: Option<i64>,
        expected_minor: i64,
    ) -> Result<(), Rejection> {
        if confirmed_minor.is_none_or(|confirmed| confirmed == expected_minor) {
            return Ok(());
        }
        let currency = self.settings().currency.clone();
        Err(Rejection::AmountMismatch { expected_minor, discount_minor: 0, currency })
    }

    /// The named seats, or all that are left. A listed line can be refunded only after a cancellation, and a resold one also by an
    /// administrator, who thereby pays its debt.
    fn choose_refunded_lines(
        &self,
        by: &RefundBy,
        order: &Order,
        named: &[SeatIndex],
    ) -> Result<Seats, Rejection> {
        let is_open = |seat: &SeatIndex| order.seats_left.contains(seat) || order.resale_of(*seat).is_some();
        let foreign: SeatList = named.iter().copied().filter(|seat| !is_open(seat)).collect();
        if !foreign.is_empty() {
            return Err(Rejection::SeatNotInOrder(foreign));
        }
        let seats: Seats = if named.is_empty() {
            order
                .seats
                .iter()
                .copied()
                .filter(|seat| is_open(seat) && !self.is_refunding(order, *seat))
                .collect()
        } else {
            named.into()
        };
        self.require_unbound(order, if seats.is_empty() { &order.seats } else { &seats })?;
        let is_bound = |seat: &SeatIndex| {
            order
                .resale_of(*seat)
                .is_some_and(|line| line.stage() == ResaleStage::Listed || matches!(by, RefundBy::Buyer(_)))
        };
        let bound: SeatList = seats.iter().copied().filter(is_bound).collect();
        if bound.is_empty() || self.cancelled_at.is_some() {
            Ok(seats)
        } else {
            Err(Rejection::SeatsListed(bound))
        }
    }

    /// The fee and the reason of a refund, if whoever asks may have it.
    fn fee_and_reason(
        &self,
        now: Timestamp,
        by: &RefundBy,
        (id, order): (OrderId, &Order),
        seats: &[SeatIndex],
        paid_minor: i64,
    ) -> Result<(i64, RefundReason), Rejection> {
        match by {
            RefundBy::Cancellation if self.cancelled_at.is_none() => Err(Rejection::RefundNotAllowed),
            RefundBy::Cancellation => Ok((0, RefundReason::PerformanceCancelled)),
            RefundBy::Admin { fee_minor }
            | RefundBy::Outside { fee_minor }
            | RefundBy::AtProvider { fee_minor }
                if !(0..=paid_minor).contains(fee_minor) =>
            {
                Err(Rejection::InvalidFee { fee_minor: *fee_minor, paid_minor })
            }
            RefundBy::Admin { fee_minor } => Ok((*fee_minor, RefundReason::Admin)),
            RefundBy::AtProvider { fee_minor } if order.settle_by.is_none() => {
                Ok((*fee_minor, RefundReason::PaidByProvider))
            }
            // Of an order that the business settles itself there is no record to look at.
            RefundBy::Outside { fee_minor } | RefundBy::AtProvider { fee_minor } => {
                Ok((*fee_minor, RefundReason::PaidOutside))
            }
            RefundBy::Buyer(_) => {
                self.check_refund_attempts(order)?;
                // Buyers of a cancelled performance get everything back, without a fee or a deadline.
                if self.cancelled_at.is_some() {
                    return Ok((0, RefundReason::PerformanceCancelled));
                }
                let fee_minor = self.policy_fee(now, id, seats, paid_minor)?;
                self.require_qualified_rest(now, (id, order), seats)?;
                Ok((fee_minor, RefundReason::Buyer))
            }
        }
    }

    /// What is kept of what was paid for these seats: by the policy under which the order was begun, or by the present one if that
    /// gives more back. Once the performance has begun, the present one alone counts: who bought when it was to begin later could else
    /// see it, and then have the money back. Nothing is kept in the period of full refunds after a postponement.
    fn policy_fee(
        &self,
        now: Timestamp,
        id: OrderId,
        seats: &[SeatIndex],
        paid_minor: i64,
    ) -> Result<i64, Rejection> {
        let order = self.order(id).ok_or(Rejection::OrderNotFound)?;
        let lines = order.lines.iter().filter(|line| seats.contains(&line.seat));
        let charges = lines.map(|line| line.charge.into_owned()).collect();
        let paid_at = order.paid_at.unwrap_or(order.began_at);
        let returned = ReturnedSeats { charges, paid_minor, paid_at };
        let fee_by =
            |settings: &Settings| settings.refunds.fee_of(now, &returned, settings.refund_step_hours());
        let present = fee_by(self.settings());
        let begins_at = self.terms().and_then(|terms| terms.start_time);
        if begins_at.is_some_and(|begins_at| begins_at <= now) {
            return present;
        }
        if self.full_refunds_until(now, order.began_at).is_some() {
            return Ok(0);
        }
        match (fee_by(self.terms_in_force.promised_to(id)), present) {
            (Ok(promised), Ok(present)) => Ok(promised.min(present)),
            (Ok(promised), Err(_)) => Ok(promised),
            (Err(_), present) => present,
        }
    }

    /// The end of the full refunds that postponements have opened for an order of this time; none if they are not open.
    pub(crate) fn full_refunds_until(&self, now: Timestamp, began_at: Timestamp) -> Option<Timestamp> {
        let later =
            self.settings().former_starts().iter().filter(|former| began_at.0 <= former.changed_at_ms);
        let until = later
            .filter_map(|former| former.postponement.as_ref())
            .map(|it| Timestamp(it.full_refunds_until_ms))
            .max()?;
        Some(self.terms().and_then(|terms| terms.start_time).map_or(until, |start| start.min(until)))
            .filter(|until| now < *until)
    }

    /// The first moment at which [`Self::policy_fee`] refuses an order that it accepts now.
    pub(crate) fn refunds_until(&self, now: Timestamp, id: OrderId, began_at: Timestamp) -> Timestamp {
        let never = Timestamp(u64::MAX);
        let close_of = |Settings { refunds, .. }: &Settings| {
            if refunds.buyers_may_refund { refunds.closes_at.unwrap_or(never) } else { now }
        };
        let promised = close_of(self.terms_in_force.promised_to(id))
            .min(self.terms().and_then(|terms| terms.start_time).unwrap_or(never));
        let by_terms = close_of(self.settings())
            .max(promised)
            .max(self.full_refunds_until(now, began_at).unwrap_or(now));
        if self.cancelled_at.is_some() { never } else { by_terms }
    }

    /// A buyer cannot make an order grow without end by refunds that the provider refuses.
    fn check_refund_attempts(&self, order: &Order) -> Result<(), Rejection> {
        let max = self.settings().limits.payment_attempts_max;
        let is_refused = |id| {
            let refund = self.orders.find_refund(id);
            refund.is_some_and(|refund| {
                matches!(refund.state, RefundState::Failed(_)) && !refund.reason.is_only_booked()
            })
        };
        let refused = order.refunds.iter().filter(|&&id| is_refused(id)).count();
        if refused >= max as usize {
            return Err(Rejection::LimitReached { limit: LimitKind::RefundAttempts, max: u64::from(max) });
        }
        Ok(())
    }

    /// What was paid for some of the seats that an order has left.
    fn paid_for(&self, order: &Order, seats: &[SeatIndex]) -> Result<i64, Rejection> {
        order.paid_for(seats).map_or_else(|| self.share_of_payment(order, seats), Ok)
    }

    /// The same for an order of form 2, which spreads its discount over all seats by their prices:
    ///
    /// ```text
    ///  paid for seats = amount × price of seats ÷ price of the order
    ///  paid for the seats of a refund = paid for the seats left − paid for the seats left after it
    /// ```
    ///
    /// Each step rounds what is paid for the seats that stay, so the refunds add up here as well.
    fn share_of_payment(&self, order: &Order, seats: &[SeatIndex]) -> Result<i64, Rejection> {
        let price_minor = self.price_of(order.hold, &order.seats)?;
        let left_minor = self.price_of(order.hold, &order.seats_left)?;
        let after_minor = left_minor - self.price_of(order.hold, seats)?;
        let paid = |part_minor: i64| portion(order.amount_minor, part_minor, price_minor);
        Ok(paid(left_minor) - paid(after_minor))
    }
}

/// The seats that a buyer gives back.
struct ReturnedSeats {
    charges: Vec<SeatCharge>,
    /// What was paid for them, in minor units.
    paid_minor: i64,
    paid_at: Timestamp,
}

impl RefundPolicy {
    /// What the policy keeps of what was paid for the seats, if it lets buyers refund now.
    fn fee_of(
        &self,
        now: Timestamp,
        returned: &ReturnedSeats,
        step_hours: &BTreeMap<u32, u32>,
    ) -> Result<i64, Rejection> {
        match self.closes_at {
            _ if !self.buyers_may_refund => return Err(Rejection::RefundNotAllowed),
            Some(closed_at) if now >= closed_at => return Err(Rejection::RefundDeadlinePassed { closed_at }),
            _ => {}
        }
        let ReturnedSeats { charges, paid_minor, paid_at } = returned;
        let step = self.schedule.as_ref().and_then(|schedule| schedule.find_step(now, *paid_at, step_hours));
        let fee_minor: i64 = match step {
            Some(step) => charges.iter().map(|charge| step.fee_of(charge)).sum(),
            None => self.fee.of(charges, *paid_minor),
        };
        Ok(fee_minor.min(*paid_minor))
    }
}

impl RefundFee {
    /// What is kept of what was paid for these seats. A seat that cost less than its fee leaves the others theirs, so that it makes no
    /// difference whether seats are given back together or one by one.
    fn of(self, charges: &[SeatCharge], paid_minor: i64) -> i64 {
        match self {
            Self::BasisPoints(points) => {
                portion(paid_minor, i64::from(points), i64::from(Self::BASIS_POINTS_MAX))
            }
            Self::PerSeatMinor(fee) => charges.iter().map(|charge| fee.min(charge.paid_minor())).sum(),
        }
    }
}

impl RefundStep {
    /// What is kept of what was paid for a seat.
    fn fee_of(&self, charge: &SeatCharge) -> i64 {
        let price_minor = charge.price_minor - charge.discount_minor;
        let all = i64::from(RefundFee::BASIS_POINTS_MAX);
        let share = self.basis_points.map(|points| portion(price_minor, i64::from(points), all));
        let lower = share.into_iter().chain(self.per_seat_minor).min().unwrap_or(0);
        let booking_fee_minor = if self.returns_booking_fee { 0 } else { charge.fee_minor };
        lower.min(price_minor) + booking_fee_minor
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn portions_of_the_largest_amounts_do_not_overflow() {
        for (amount, part, whole, expected) in [
            (100, 1, 3, 33),
            (0, 5, 10, 0),
            (0, 0, 0, 0),
            (i64::MAX, i64::MAX, i64::MAX, i64::MAX),
            (i64::MAX, i64::MAX - 1, i64::MAX, i64::MAX - 1),
            (i64::MAX, 10_000, 10_000, i64::MAX),
        ] {
            assert_eq!(portion(amount, part, whole), expected, "{amount} × {part} ÷ {whole}");
        }
    }

    #[test]
    fn a_fee_is_never_more_than_was_paid() {
        let charge = |price_minor| SeatCharge {
            ticket_type: "".into(),
            price_minor,
            fee_minor: 20,
            discount_minor: 10,
        };
        // 910 and 89 were paid.
        let charges = [900, 79].map(charge);
        for (fee, expected) in [
            (RefundFee::BasisPoints(0), 0),
            (RefundFee::BasisPoints(1_000), 99),
            (RefundFee::BasisPoints(10_000), 999),
            (RefundFee::PerSeatMinor(50), 100),
            (RefundFee::PerSeatMinor(400), 489),
            (RefundFee::PerSeatMinor(i64::MAX), 999),
        ] {
            assert_eq!(fee.of(&charges, 999), expected, "{fee:?}");
        }
        let fee = RefundFee::PerSeatMinor(400);
        let one_by_one: i64 = charges.iter().map(|charge| fee.of(std::slice::from_ref(charge), 999)).sum();
        assert_eq!(one_by_one, fee.of(&charges, 999));
    }

    #[test]
    fn the_lower_fee_is_kept_and_never_more_than_was_paid() {
        let charge =
            SeatCharge { ticket_type: "".into(), price_minor: 1_000, fee_minor: 20, discount_minor: 100 };
        for (basis_points, per_seat_minor, returns_booking_fee, expected) in [
            (None, None, true, 0),
            (None, None, false, 20),
            (Some(1_000), None, true, 90),
            (Some(1_000), Some(50), false, 70),
            (Some(1_000), Some(95), true, 90),
            (None, Some(i64::MAX), false, 920),
        ] {
            let step = RefundStep {
                days_after_payment_max: None,
                days_before_start_min: 0,
                basis_points,
                per_seat_minor,
                returns_booking_fee,
            };
            assert_eq!(step.fee_of(&charge), expected, "{step:?}");
        }
    }
}
