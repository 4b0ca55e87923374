//! Payments, from their beginning until they are confirmed or declined.

use std::sync::Arc;

use earlybird_engine::{ChannelCorrection, PaymentFacts, SalesChannel, Sequence, Timestamp};
use earlybird_engine::{CouponUse, Form, HoldId, OrderId, OrderStateName, SeatCharge, SeatIndex, Seats};

use super::holds::Hold;
use super::orders::Order;
use super::{Ledger, SeatOwner};
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

/// The terms of a payment that begins.
pub(super) struct BegunPayment<'e> {
    pub(super) amount_minor: i64,
    pub(super) payment_key: &'e str,
    pub(super) coupon: Option<&'e CouponUse>,
    /// None in an entry of form 2.
    pub(super) charges: &'e [SeatCharge],
}

impl Ledger {
    /// Gives the reference of an entry to the order that the entry has begun.
    pub(super) fn record_reference(&mut self, reference: String, findings: &mut Findings) {
        let entry = Sequence(self.sequence);
        let begun = self.orders.last_mut().filter(|order| order.changed_by == entry);
        findings.require(Rule::Journal, begun.is_some(), || "a reference has no order".to_owned());
        if let Some(order) = begun {
            order.reference = Some(reference.into());
        }
    }

    /// Only cash and card replace each other, and only while none of the order's money was handed back.
    pub(super) fn correct_channel(&mut self, correction: &ChannelCorrection, findings: &mut Findings) {
        let (id, channel) = (correction.order_id(), correction.channel());
        let state = self.order(id).map_or(OrderStateName::Paid, |order| order.state);
        let Some(order) = self.change_order(id, state, state, Rule::Money, findings) else { return };
        let former = order.origin.as_ref().map_or(SalesChannel::Online, |origin| origin.channel());
        let is_swap = matches!(
            (former, channel),
            (SalesChannel::BoxOfficeCash, SalesChannel::BoxOfficeCard)
                | (SalesChannel::BoxOfficeCard, SalesChannel::BoxOfficeCash)
        );
        findings.require(Rule::Money, is_swap && order.refunded_minor == 0, || {
            format!("order {id} may not change from {former:?} to {channel:?}")
        });
        if let Some(origin) = &mut order.origin {
            origin.set_channel(channel);
        }
    }

    pub(super) fn begin_payment(
        &mut self,
        id: OrderId,
        hold_id: HoldId,
        payment: &BegunPayment<'_>,
        findings: &mut Findings,
    ) {
        let last = self.orders.last().map_or(OrderId(0), |order| order.id);
        let numbered =
            findings.require(Rule::Journal, id > last, || format!("order {id} follows order {last}"));
        let Some(hold) = self.require_usable_hold(hold_id, Rule::PaymentInTime, findings) else { return };
        if !numbered {
            return;
        }
        if !hold.is_box_office
            && self
                .origin
                .as_ref()
                .is_none_or(|origin| origin.channel() == earlybird_engine::SalesChannel::Online)
        {
            self.require_bought_places(hold.buyer, &hold.seats, findings);
        }
        self.require_charge(&hold, payment, findings);
        self.use_coupon(id, payment.coupon, findings);
        self.seats.transfer_all(&hold.seats, SeatOwner::Hold(hold_id), SeatOwner::Payment(hold_id), findings);
        self.orders.push(Order {
            id,
            buyer: hold.buyer,
            hold: hold_id,
            state: OrderStateName::Paying,
            seats: hold.seats.clone(),
            seats_left: Seats::new(),
            amount_minor: payment.amount_minor,
            charges: payment.charges.into(),
            refunded_minor: 0,
            fees_minor: 0,
            reverted_minor: 0,
            payment_key: payment.payment_key.into(),
            reference: None,
            origin: self.origin.clone(),
            exchanges: Vec::new(),
            payment: PaymentFacts::default(),
            coupon: payment.coupon.cloned(),
            decline_reason: None,
            deposit_deadline: None,
            is_deposit_cancelled: false,
            settle_by: None,
            pending_refunds: 0,
            refunding_seats: Vec::new(),
            captured_late: false,
            is_forgotten: false,
            began_at: self.at,
            paid_at: None,
            changed_at: self.at,
            changed_by: Sequence(self.sequence),
            prices: Arc::clone(&hold.settings),
            promised: Arc::clone(&self.settings),
        });
        let max = self.settings.limits.payment_attempts_max;
        if let Some(hold) = self.holds.get_mut(&hold_id) {
            hold.order = Some(id);
            hold.payments += 1;
            findings.require(Rule::Limits, hold.payments <= max, || {
                format!("hold {hold_id} is paid for the {}th time", hold.payments)
            });
        }
    }

    /// Checks that the amount is the price of the tickets with their booking fees, less the discount, which is at most the price.
    fn require_charge(&self, hold: &Hold, payment: &BegunPayment<'_>, findings: &mut Findings) {
        if self.origin.as_ref().is_some_and(|origin| origin.channel() == SalesChannel::Complimentary) {
            self.require_unlisted(&hold.seats, findings);
            let is_free = payment.amount_minor == 0
                && payment.coupon.is_none()
                && payment.charges == vec![SeatCharge::default(); hold.seats.len()];
            findings.require(Rule::Money, is_free, || {
                format!("a complimentary order charges {:?}", payment.charges)
            });
            return;
        }
        let discount_minor = payment.coupon.map_or(0, |coupon| coupon.discount_minor);
        let types = payment.charges.iter().map(|charge| &*charge.ticket_type).chain(std::iter::repeat(""));
        let add = |sum: i64, (seat, ticket_type): (&SeatIndex, &str)| {
            sum.checked_add(self.ticket_price(&hold.settings, *seat, ticket_type)?)
        };
        let price_minor = hold.seats.iter().zip(types).try_fold(0, add).unwrap_or(i64::MIN);
        // `require_charges` checks the fee of each seat. An entry of format 2 has no charges.
        let fees_minor = match payment.charges {
            [] => hold.settings.booking_fee_minor.saturating_mul(hold.seats.len() as i64),
            charges => charges.iter().map(|charge| charge.fee_minor).fold(0, i64::saturating_add),
        };
        let full_minor = price_minor.saturating_add(fees_minor);
        let right = (0..=price_minor).contains(&discount_minor)
            && payment.amount_minor == full_minor - discount_minor;
        findings.require(Rule::Money, right, || {
            let amount_minor = payment.amount_minor;
            format!("{amount_minor} for seats that cost {full_minor} less {discount_minor}")
        });
        if !payment.charges.is_empty() {
            self.require_charges(hold, payment.charges, payment.coupon, findings);
        }
    }

    /// Checks that each seat is charged its price, and that the parts of the discount add up to it.
    fn require_charges(
        &self,
        hold: &Hold,
        charges: &[SeatCharge],
        coupon: Option<&CouponUse>,
        findings: &mut Findings,
    ) {
        let discount_minor = coupon.map_or(0, |coupon| coupon.discount_minor);
        // The journal does not have the terms of a campaign, so from format 9 on any coupon may have waived a fee.
        let may_waive_fees = coupon.is_some() && self.form >= Form::V9;
        let has_right_fee = |charge: &SeatCharge| match hold.settings.ticket_rules(&charge.ticket_type) {
            Some(rules) if rules.waives_booking_fee => charge.fee_minor == 0,
            _ => {
                charge.fee_minor == hold.settings.booking_fee_minor
                    || (may_waive_fees && charge.fee_minor == 0)
            }
        };
        let is_right = |(seat, charge): (&SeatIndex, &SeatCharge)| {
            self.ticket_price(&hold.settings, *seat, &charge.ticket_type) == Some(charge.price_minor)
                && has_right_fee(charge)
                && (0..=charge.price_minor).contains(&charge.discount_minor)
        };
        let spread_minor: i128 = charges.iter().map(|charge| i128::from(charge.discount_minor)).sum();
        let right = charges.len() == hold.seats.len()
            && hold.seats.iter().zip(charges).all(is_right)
            && spread_minor == i128::from(discount_minor);
        findings.require(Rule::Money, right, || {
            format!("seats {:?} with {discount_minor} off are charged {charges:?}", hold.seats)
        });
    }

    pub(super) fn await_deposit(&mut self, id: OrderId, deadline: Timestamp, findings: &mut Findings) {
        let latest = self.settings.deposit_ttl_ms.map(|ttl| self.at.plus(ttl));
        findings.require(Rule::Limits, latest.is_some_and(|latest| deadline <= latest), || {
            format!("order {id} may be paid until {}, and no later than {latest:?}", deadline.0)
        });
        let paying = OrderStateName::Paying;
        if let Some(order) = self.change_order(id, paying, paying, Rule::PaymentInTime, findings) {
            order.deposit_deadline = Some(deadline);
        }
    }

    pub(super) fn cancel_deposit(&mut self, id: OrderId, findings: &mut Findings) {
        let paying = OrderStateName::Paying;
        if let Some(order) = self.change_order(id, paying, paying, Rule::PaymentInTime, findings) {
            let is_awaited = order.deposit_deadline.is_some() && !order.is_deposit_cancelled;
            findings.require(Rule::PaymentInTime, is_awaited, || {
                format!("order {id} is cancelled, and awaits no deposit")
            });
            order.is_deposit_cancelled = true;
        }
    }

    /// The caller says what becomes of the money. The seats are bound for as long as the hold would have lived, or longer.
    pub(super) fn await_settlement(&mut self, id: OrderId, deadline: Timestamp, findings: &mut Findings) {
        let paying = OrderStateName::Paying;
        let Some(order) = self.change_order(id, paying, paying, Rule::PaymentInTime, findings) else {
            return;
        };
        order.settle_by = Some(deadline);
        let hold_id = order.hold;
        let is_bound = self.holds.get(&hold_id).is_none_or(|hold| hold.deadline <= deadline);
        findings.require(Rule::HoldInTime, is_bound, || {
            format!("order {id} is to be settled until {}, before its hold lapses", deadline.0)
        });
    }

    /// Sells the seats of a declined order whose money arrived after all. They come from its hold, or were free if that
    /// has ended.
    pub(super) fn sell_late(&mut self, id: OrderId, findings: &mut Findings) {
        self.require_open(findings);
        let (declined, paid) = (OrderStateName::Declined, OrderStateName::Paid);
        let Some(order) = self.change_order(id, declined, paid, Rule::PaymentInTime, findings) else {
            return;
        };
        order.captured_late = true;
        order.paid_at = Some(order.changed_at);
        order.seats_left = order.seats.clone();
        let (hold_id, buyer, seats, coupon) =
            (order.hold, order.buyer, order.seats.clone(), order.coupon.clone());
        self.use_coupon(id, coupon.as_ref(), findings);
        if self.holds.contains_key(&hold_id) {
            self.require_usable_hold(hold_id, Rule::HoldInTime, findings);
            self.holds.remove(&hold_id);
            self.seats.transfer_all(&seats, SeatOwner::Hold(hold_id), SeatOwner::Order(id), findings);
        } else {
            self.seats.transfer_all(&seats, SeatOwner::Nobody, SeatOwner::Order(id), findings);
            self.claims += seats.len() as u64;
            let record = self.buyers.get_mut(buyer);
            record.claims += seats.len() as u32;
            // Releases of form 3 sold late without a look at the buyer's limit.
            let in_limits =
                self.form <= Form::V3 || record.claims <= self.settings.limits.seats_per_buyer_max;
            findings.require(Rule::Limits, in_limits, || {
                format!(
                    "order {id} is paid late, and its buyer {} has {} seats",
                    record.name.0, record.claims
                )
            });
        }
    }

    pub(super) fn confirm_payment(&mut self, id: OrderId, findings: &mut Findings) {
        let paid = OrderStateName::Paid;
        let Some(order) = self.change_order(id, OrderStateName::Paying, paid, Rule::PaymentInTime, findings)
        else {
            return;
        };
        order.paid_at = Some(order.changed_at);
        let hold_id = order.hold;
        let Some(hold) = self.require_hold(hold_id, findings) else { return };
        self.holds.remove(&hold_id);
        self.seats.transfer_all(&hold.seats, SeatOwner::Payment(hold_id), SeatOwner::Order(id), findings);
        if let Some(order) = self.order_mut(id) {
            order.seats_left = hold.seats;
        }
    }

    pub(super) fn decline_payment(
        &mut self,
        id: OrderId,
        reason: &str,
        freed: bool,
        findings: &mut Findings,
    ) {
        let declined = OrderStateName::Declined;
        let Some(order) =
            self.change_order(id, OrderStateName::Paying, declined, Rule::PaymentInTime, findings)
        else {
            return;
        };
        order.decline_reason = Some(reason.into());
        let (hold_id, coupon, is_cancelled) = (order.hold, order.coupon.clone(), order.is_deposit_cancelled);
        self.return_coupon(id, coupon.as_ref());
        let Some(mut hold) = self.require_hold(hold_id, findings) else { return };
        let is_over = self.hold_time() >= hold.deadline || self.cancelled || is_cancelled;
        findings.require(Rule::HoldInTime, freed == is_over, || {
            format!(
                "the payment of hold {hold_id} is declined, due at {} and freed: {freed}",
                hold.deadline.0
            )
        });
        if freed {
            self.free_hold(hold_id, &hold, findings);
        } else {
            self.seats.transfer_all(
                &hold.seats,
                SeatOwner::Payment(hold_id),
                SeatOwner::Hold(hold_id),
                findings,
            );
            hold.order = None;
            self.holds.insert(hold_id, hold);
        }
    }
}
