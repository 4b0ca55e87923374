//! Refunds, from their beginning until the provider has paid or refused them.

use earlybird_engine::{Form, FormerStart, OrderId, OrderStateName, RefundFee, RefundId, RefundReason};
use earlybird_engine::{SeatCharge, SeatIndex, Seats, Settings, Timestamp};

use super::orders::{Order, Refund, RefundProgress};
use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

/// What a fee for each seat cannot be more than.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FeeCap {
    /// What was paid for that seat.
    EachSeat,
    /// What was paid for all seats of the refund together.
    AllSeats,
}

impl Ledger {
    pub(super) fn begin_refund(&mut self, refund: Refund, findings: &mut Findings) {
        let (id, last) = (refund.id, self.refunds.last().map_or(RefundId(0), |last| last.id));
        if !findings.require(Rule::Journal, id > last, || format!("refund {id} follows refund {last}")) {
            return;
        }
        let late = refund.reason == RefundReason::LateCapture;
        let is_lost_fee = self.is_lost_fee(&refund);
        let from = match self.order(refund.order) {
            _ if late => OrderStateName::Declined,
            Some(order) if is_lost_fee => order.state,
            _ => self.find_usable_state(refund.order, &refund.seats),
        };
        let refunding = OrderStateName::Refunding;
        let Some(order) = self.change_order(refund.order, from, refunding, Rule::Money, findings) else {
            return;
        };
        order.captured_late |= late;
        order.pending_refunds += 1;
        order.refunding_seats.extend_from_slice(&refund.seats);
        if is_lost_fee {
            return self.refunds.push(refund);
        }
        let (seats_left, is_gone) =
            (order.seats_left.clone(), self.cancelled || refund.reason == RefundReason::DepositReverted);
        // A seat that is still on sale is refunded only with its whole sale or its whole deposit.
        let is_parted = |&seat: &SeatIndex| {
            self.resales_of(refund.order)
                .iter()
                .any(|&(other, _, is_resold)| other == seat.0 && (is_resold || is_gone))
        };
        let has = refund.seats.iter().all(|seat| seats_left.contains(seat) || is_parted(seat));
        findings.require(Rule::Money, has && late == refund.seats.is_empty(), || {
            format!("refund {id} is of seats that order {} has not", refund.order)
        });
        self.require_terms(&refund, findings);
        if refund.reason == RefundReason::Buyer {
            self.require_untransferred(refund.order, &refund.seats, findings);
            self.require_no_lone_companion(refund.order, &refund.seats, findings);
            self.require_minimum_spend(refund.order, &refund.seats, findings);
        }
        self.end_links(refund.order, &refund.seats);
        self.refunds.push(refund);
    }

    /// Whether a refund gives up fees that its order has kept.
    fn is_lost_fee(&self, refund: &Refund) -> bool {
        let kept_minor = self.order(refund.order).map_or(0, |order| order.fees_minor);
        self.form >= Form::V11
            && refund.reason == RefundReason::PaidByProvider
            && refund.seats.is_empty()
            && (1..=kept_minor).contains(&refund.amount_minor)
            && refund.fee_minor == -refund.amount_minor
    }

    /// Checks that refund and fee add up to the amount that was paid for the seats, and that the fee is right for the
    /// reason.
    fn require_terms(&self, refund: &Refund, findings: &mut Findings) {
        let Refund { id, order, seats, amount_minor, fee_minor, reason, .. } = refund;
        let Some(record) = self.order(*order) else { return };
        let paid_minor = match reason {
            RefundReason::LateCapture => Some(record.amount_minor),
            // The bank has taken the deposit back already.
            RefundReason::DepositReverted => Some(0),
            _ => self.paid_for(record, seats),
        };
        // Releases of form 3 spread a discount over all seats of an order.
        let share_minor = (self.form <= Form::V3).then(|| self.share_of_payment(record, seats)).flatten();
        let given_minor = amount_minor.checked_add(*fee_minor);
        let paid_minor = share_minor.filter(|_| share_minor == given_minor).or(paid_minor);
        let (resale_fees_minor, resold) = self.sum_resale_fees(record, seats);
        let fee = match reason {
            RefundReason::Resale => (resold == seats.len()).then_some(resale_fees_minor),
            RefundReason::Buyer => {
                // What was promised is open to the buyer as well, until the performance begins.
                let has_begun = self.begins_at.is_some_and(|begins_at| begins_at <= self.at);
                let promised = (!has_begun).then_some(&*record.promised);
                let policies = promised.into_iter().chain([&*self.settings]);
                let lowest = |fee_cap| {
                    let fee_by =
                        |policy| self.policy_fee(policy, record, seats, (paid_minor.unwrap_or(0), fee_cap));
                    policies.clone().filter_map(fee_by).min()
                };
                // Releases of form 4 kept the fee of a seat that had cost less from what was paid for the others.
                let of_old = (self.form <= Form::V4).then(|| lowest(FeeCap::AllSeats)).flatten();
                let by_policy = of_old.filter(|fee| fee == fee_minor).or_else(|| lowest(FeeCap::EachSeat));
                if !has_begun && self.has_full_refund(record) { Some(0) } else { by_policy }
            }
            RefundReason::Admin | RefundReason::PaidOutside | RefundReason::PaidByProvider => {
                Some(*fee_minor)
            }
            RefundReason::PerformanceCancelled => self.cancelled.then_some(resale_fees_minor),
            RefundReason::LateCapture | RefundReason::DepositReverted => Some(0),
        };
        let right =
            paid_minor == given_minor && fee == Some(*fee_minor) && *amount_minor >= 0 && *fee_minor >= 0;
        findings.require(Rule::Money, right, || {
            format!(
                "refund {id} gives {amount_minor} back and keeps {fee_minor} of {}, where {fee:?} is to be kept",
                paid_minor.unwrap_or(0)
            )
        });
    }

    /// Whether the period of full refunds is open that a postponement has given an order.
    fn has_full_refund(&self, order: &Order) -> bool {
        let later =
            self.settings.former_starts().iter().filter(|former| former.changed_at_ms >= order.began_at.0);
        later.filter_map(|former| former.postponement.as_ref()).any(|it| it.full_refunds_until_ms > self.at.0)
    }

    /// Checks that the terms of this entry have the postponement, with the entry's time and the new start.
    pub(super) fn require_postponement(&self, former: &FormerStart, findings: &mut Findings) {
        let new_start = former.postponement.as_ref().map(|postponement| Timestamp(postponement.new_start_ms));
        let is_in_terms = self.settings.former_starts().last() == Some(former) && self.begins_at == new_start;
        findings.require(Rule::Journal, is_in_terms && former.changed_at_ms == self.at.0, || {
            format!("the terms do not have the postponement {former:?}")
        });
    }

    /// The fee for a refund that a buyer asks for now; none if the policy does not let them.
    fn policy_fee(
        &self,
        settings: &Settings,
        order: &Order,
        seats: &[SeatIndex],
        (paid_minor, fee_cap): (i64, FeeCap),
    ) -> Option<i64> {
        let policy = &settings.refunds;
        // Releases of form 3 let buyers refund after the start where nothing else was said.
        let is_over = self.form > Form::V3 && policy.closes_at.is_some_and(|closes_at| self.at >= closes_at);
        if is_over || !policy.buyers_may_refund {
            return None;
        }
        let fee = match (self.scheduled_fee(settings, order, seats), policy.fee) {
            (Some(fee), _) => fee,
            (None, RefundFee::BasisPoints(points)) => i128::from(paid_minor) * i128::from(points) / 10_000,
            (None, RefundFee::PerSeatMinor(fee)) if fee_cap == FeeCap::AllSeats => {
                i128::from(fee) * seats.len() as i128
            }
            (None, RefundFee::PerSeatMinor(fee)) => {
                let charges = order.seats.iter().zip(self.charges_of(order));
                let going = charges.filter(|(seat, _)| seats.contains(seat));
                going.map(|(_, charge)| i128::from(fee.min(charge.paid_minor()))).sum()
            }
        };
        i64::try_from(fee.min(i128::from(paid_minor))).ok()
    }

    /// The fee of the first step that fits the day; none if there is no such step.
    fn scheduled_fee(&self, settings: &Settings, order: &Order, seats: &[SeatIndex]) -> Option<i128> {
        let (schedule, paid_at) =
            (settings.refunds.schedule.as_ref()?, order.paid_at.unwrap_or(order.began_at));
        let offsets = &schedule.clock.offsets;
        let day = |at: Timestamp| {
            let offset = offsets.iter().rev().find(|offset| offset.since <= at).or(offsets.first());
            let ahead_ms = 1_000 * i128::from(offset.map_or(0, |offset| offset.seconds));
            (i128::from(at.0) + ahead_ms).div_euclid(24 * 3_600_000)
        };
        let since_payment = day(self.at) - day(paid_at);
        let until_start = (day(schedule.starts_at) - day(self.at)).max(0);
        let hours_begun = self.at.since(paid_at).0.div_ceil(3_600_000);
        let (_, step) = (0..).zip(&schedule.steps).find(|(position, step)| {
            let is_late =
                settings.refund_step_hours().get(position).is_some_and(|max| hours_begun > u64::from(*max));
            let latest = step.days_after_payment_max.map_or(i128::MAX, i128::from);
            !is_late && since_payment <= latest && until_start >= i128::from(step.days_before_start_min)
        })?;
        let fee = |charge: SeatCharge| {
            let price = i128::from(charge.price_minor) - i128::from(charge.discount_minor);
            let share = step.basis_points.map(|points| price * i128::from(points) / 10_000);
            let fees = [share, step.per_seat_minor.map(i128::from)];
            let kept = fees.into_iter().flatten().min().unwrap_or(0).min(price);
            if step.returns_booking_fee { kept } else { kept + i128::from(charge.fee_minor) }
        };
        let charges = order.seats.iter().zip(self.charges_of(order));
        Some(charges.filter(|(seat, _)| seats.contains(seat)).map(|(_, charge)| fee(charge)).sum())
    }

    /// What each seat was sold for. An order of form 2 does not tell: its discount is spread over the seats by their prices, and the first
    /// so many have their share of it, rounded down.
    fn charges_of(&self, order: &Order) -> Vec<SeatCharge> {
        if !order.charges.is_empty() {
            return order.charges.to_vec();
        }
        let price = |seats: &[SeatIndex]| self.price_of(&order.prices, seats).unwrap_or(0);
        let discount = i128::from(order.coupon.as_ref().map_or(0, |coupon| coupon.discount_minor));
        let off = |count: usize| {
            let share = discount * i128::from(price(&order.seats[..count]));
            share.checked_div(i128::from(price(&order.seats))).unwrap_or(0) as i64
        };
        let charge = |(place, seat): (usize, &SeatIndex)| SeatCharge {
            ticket_type: "".into(),
            price_minor: price(&[*seat]),
            fee_minor: 0,
            discount_minor: off(place + 1) - off(place),
        };
        order.seats.iter().enumerate().map(charge).collect()
    }

    /// The amount that was paid for some of the seats that an order has left. The last ones have what is left of the payment.
    fn paid_for(&self, order: &Order, going: &[SeatIndex]) -> Option<i64> {
        if order.charges.is_empty() {
            return self.share_of_payment(order, going);
        }
        let settled = [order.refunded_minor, order.fees_minor, order.reverted_minor];
        let left_minor = settled.iter().try_fold(order.amount_minor, |left, part| left.checked_sub(*part))?;
        if going.len() == order.seats_left.len() + self.resales_of(order.id).len() {
            return Some(left_minor);
        }
        let charges = order.seats.iter().zip(&order.charges).filter(|(seat, _)| going.contains(seat));
        let paid = charges.map(|(_, charge)| charge.paid_minor()).try_fold(0_i64, i64::checked_add);
        paid.map(|paid_minor| paid_minor.min(left_minor))
    }

    /// The amount paid for some seats, as releases of form 3 and older compute it: the share for all seats that are left, less the share for those that
    /// stay. A share is proportional to the price and rounded down, so that all refunds together add up to the payment.
    fn share_of_payment(&self, order: &Order, going: &[SeatIndex]) -> Option<i64> {
        let staying: Seats = order.seats_left.iter().copied().filter(|seat| !going.contains(seat)).collect();
        let price = i128::from(self.price_of(&order.prices, &order.seats)?);
        let share = |seats: &[SeatIndex]| {
            let part = i128::from(order.amount_minor) * i128::from(self.price_of(&order.prices, seats)?);
            i64::try_from(part.checked_div(price).unwrap_or(0)).ok()
        };
        share(&order.seats_left)?.checked_sub(share(&staying)?)
    }

    pub(super) fn complete_refund(&mut self, id: RefundId, order_id: OrderId, findings: &mut Findings) {
        let was_refused = self.refund_mut(id).is_some_and(|refund| refund.outcome == RefundProgress::Failed);
        let Some(refund) = self.settle_refund(id, order_id, RefundProgress::Completed, findings) else {
            return;
        };
        let record = self.order(order_id);
        let is_reverted = refund.reason == RefundReason::DepositReverted;
        let lost = record.filter(|_| is_reverted).and_then(|record| self.paid_for(record, &refund.seats));
        let freed: Seats =
            refund.seats.iter().copied().filter(|&seat| !self.resales.has_line(order_id, seat)).collect();
        let parted = self.resales.refund_lines(order_id, &refund.seats);
        let has_parted = !self.resales_of(order_id).is_empty();
        let from = if was_refused { state_after_refusal(&refund) } else { OrderStateName::Refunding };
        let Some(order) = self.change_order(order_id, from, OrderStateName::Paid, Rule::Money, findings)
        else {
            return;
        };
        order.end_refund(&refund);
        let before = order.seats_left.clone();
        order.seats_left.retain(|seat| !refund.seats.contains(seat));
        order.refunded_minor = order.refunded_minor.saturating_add(refund.amount_minor);
        order.fees_minor = order.fees_minor.saturating_add(refund.fee_minor);
        order.reverted_minor = order.reverted_minor.saturating_add(lost.unwrap_or(0));
        let is_all = order.seats_left.is_empty() && !has_parted;
        if is_all {
            order.state = OrderStateName::Refunded;
        }
        let parts = [order.refunded_minor, order.fees_minor, order.reverted_minor].map(i128::from);
        let (buyer, coupon) = (order.buyer, order.coupon.clone());
        let (settled, charged) = (parts.iter().sum::<i128>(), i128::from(order.amount_minor));
        findings.require(Rule::Money, settled == charged || (settled < charged && !is_all), || {
            format!("order {order_id} was charged {charged}, and {parts:?} are back, kept and reverted")
        });
        if is_all && refund.fee_minor >= 0 {
            self.return_coupon(order_id, coupon.as_ref());
        }
        // An order whose payment was captured too late has no seats.
        if !freed.is_empty() {
            self.seats.transfer_all(&freed, SeatOwner::Order(order_id), SeatOwner::Nobody, findings);
        }
        let returned: Seats = before.into_iter().filter(|seat| refund.seats.contains(seat)).collect();
        self.lower_claims(buyer, parted);
        self.count_returned_seats(buyer, &returned);
        if refund.reason == RefundReason::Buyer {
            self.record_places_given_back(buyer, &returned);
        }
    }

    /// Checks that a refund waits for the account that was given. Nothing else changes.
    pub(super) fn accept_refund_account(&mut self, id: RefundId, order: OrderId, findings: &mut Findings) {
        let is_waiting =
            |refund: &mut Refund| refund.order == order && refund.outcome == RefundProgress::Pending;
        let waits = self.refund_mut(id).is_some_and(is_waiting);
        findings.require(Rule::Money, waits, || format!("refund {id} of order {order} waits for no account"));
        let refunding = OrderStateName::Refunding;
        self.change_order(order, refunding, refunding, Rule::Money, findings);
    }

    pub(super) fn fail_refund(&mut self, id: RefundId, order: OrderId, findings: &mut Findings) {
        if let Some(refund) = self.settle_refund(id, order, RefundProgress::Failed, findings) {
            let to = state_after_refusal(&refund);
            if let Some(order) =
                self.change_order(order, OrderStateName::Refunding, to, Rule::Money, findings)
            {
                order.end_refund(&refund);
            }
        }
    }

    /// Sets the outcome of a refund, which must still be pending. A service of the business may pay what it has refused before.
    fn settle_refund(
        &mut self,
        id: RefundId,
        order: OrderId,
        outcome: RefundProgress,
        findings: &mut Findings,
    ) -> Option<Refund> {
        let at = self.at;
        let is_outside = self.order(order).is_some_and(|order| order.settle_by.is_some());
        let may_pay_refused = is_outside && outcome == RefundProgress::Completed;
        let refund = self.refund_mut(id);
        let is_open = |outcome| match outcome {
            RefundProgress::Pending => true,
            RefundProgress::Failed => may_pay_refused,
            RefundProgress::Completed => false,
        };
        let refund = refund.filter(|refund| refund.order == order && is_open(refund.outcome));
        findings.require(Rule::Money, refund.is_some(), || {
            format!("refund {id} of order {order} is settled, and is not pending")
        });
        let refund = refund?;
        refund.outcome = outcome;
        refund.settled_at = Some(at);
        Some(refund.clone())
    }
}

impl Order {
    fn end_refund(&mut self, refund: &Refund) {
        self.pending_refunds = self.pending_refunds.saturating_sub(1);
        self.refunding_seats.retain(|seat| !refund.seats.contains(seat));
        if self.pending_refunds > 0 {
            self.state = OrderStateName::Refunding;
        }
    }
}

/// What an order is once its refund was refused.
fn state_after_refusal(refund: &Refund) -> OrderStateName {
    match refund.reason {
        RefundReason::LateCapture => OrderStateName::Declined,
        _ => OrderStateName::Paid,
    }
}
