//! Orders and refunds, and the changes of their states.

use std::sync::Arc;

use earlybird_engine::{BuyerId, CouponUse, HoldId, OrderId, OrderStateName, RefundId, RefundReason};
use earlybird_engine::{Exchange, Form, LineTax, OrderOrigin, PaymentFacts, ProviderRoute};
use earlybird_engine::{SeatCharge, SeatIndex, SeatPrice, Seats, Sequence, Settings, Timestamp};

use super::Ledger;
use super::buyers::BuyerNumber;
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug)]
pub(super) struct Order {
    pub(super) id: OrderId,
    pub(super) buyer: BuyerNumber,
    pub(super) hold: HoldId,
    pub(super) state: OrderStateName,
    pub(super) seats: Seats,
    /// The seats that were not refunded.
    pub(super) seats_left: Seats,
    pub(super) pending_refunds: u32,
    /// The seats of those refunds.
    pub(super) refunding_seats: Vec<SeatIndex>,
    pub(super) amount_minor: i64,
    /// What each of `seats` is sold for; none from an entry of form 2.
    pub(super) charges: Box<[SeatCharge]>,
    pub(super) refunded_minor: i64,
    /// The fees that were kept of refunds.
    pub(super) fees_minor: i64,
    /// The amount of deposits that the bank took back.
    pub(super) reverted_minor: i64,
    pub(super) payment_key: Box<str>,
    pub(super) reference: Option<Box<str>>,
    pub(super) origin: Option<Box<OrderOrigin>>,
    pub(super) exchanges: Vec<Exchange>,
    pub(super) payment: PaymentFacts,
    pub(super) coupon: Option<CouponUse>,
    pub(super) decline_reason: Option<Box<str>>,
    pub(super) deposit_deadline: Option<Timestamp>,
    pub(super) is_deposit_cancelled: bool,
    pub(super) settle_by: Option<Timestamp>,
    pub(super) captured_late: bool,
    /// Whether the engine has it no more. Nothing can become of it then, and its row stays.
    pub(super) is_forgotten: bool,
    pub(super) began_at: Timestamp,
    pub(super) paid_at: Option<Timestamp>,
    pub(super) changed_at: Timestamp,
    pub(super) changed_by: Sequence,
    /// Those that its hold was made under.
    pub(super) prices: Arc<Settings>,
    /// Those under which the payment began: its buyer was promised their refunds.
    pub(super) promised: Arc<Settings>,
}

#[derive(Clone, Debug)]
pub(super) struct Refund {
    pub(super) id: RefundId,
    pub(super) order: OrderId,
    pub(super) seats: Seats,
    pub(super) amount_minor: i64,
    pub(super) fee_minor: i64,
    pub(super) reason: RefundReason,
    pub(super) outcome: RefundProgress,
    pub(super) began_at: Timestamp,
    pub(super) settled_at: Option<Timestamp>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::audit) enum RefundProgress {
    Pending,
    Completed,
    Failed,
}

/// An order of the ledger, for comparisons.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::audit) struct OrderRecord<'l> {
    pub(in crate::audit) order: OrderId,
    pub(in crate::audit) buyer: &'l BuyerId,
    pub(in crate::audit) hold: HoldId,
    pub(in crate::audit) state: OrderStateName,
    pub(in crate::audit) seats: &'l [SeatIndex],
    pub(in crate::audit) seats_left: &'l [SeatIndex],
    pub(in crate::audit) amount_minor: i64,
    pub(in crate::audit) charges: &'l [SeatCharge],
    pub(in crate::audit) refunded_minor: i64,
    pub(in crate::audit) fees_minor: i64,
    pub(in crate::audit) payment_key: &'l str,
    pub(in crate::audit) reference: Option<&'l str>,
    pub(in crate::audit) origin: Option<&'l OrderOrigin>,
    pub(in crate::audit) exchanges: &'l [Exchange],
    pub(in crate::audit) taxes: &'l [LineTax],
    /// None for the default route.
    pub(in crate::audit) route: Option<&'l ProviderRoute>,
    pub(in crate::audit) coupon: Option<&'l CouponUse>,
    pub(in crate::audit) decline_reason: Option<&'l str>,
    pub(in crate::audit) deposit_deadline: Option<Timestamp>,
    pub(in crate::audit) settle_by: Option<Timestamp>,
    pub(in crate::audit) captured_late: bool,
    pub(in crate::audit) began_at: Timestamp,
    pub(in crate::audit) paid_at: Option<Timestamp>,
    pub(in crate::audit) changed_at: Timestamp,
    pub(in crate::audit) changed_by: Sequence,
}

/// A refund of the ledger, for comparisons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::audit) struct RefundRecord<'l> {
    pub(in crate::audit) refund: RefundId,
    pub(in crate::audit) order: OrderId,
    pub(in crate::audit) seats: &'l [SeatIndex],
    pub(in crate::audit) amount_minor: i64,
    pub(in crate::audit) fee_minor: i64,
    pub(in crate::audit) reason: RefundReason,
    pub(in crate::audit) outcome: RefundProgress,
    pub(in crate::audit) began_at: Timestamp,
    pub(in crate::audit) settled_at: Option<Timestamp>,
}

impl Ledger {
    /// Changes the state of an order, which must be `from`, and marks the order as changed by the current entry.
    pub(super) fn change_order(
        &mut self,
        id: OrderId,
        from: OrderStateName,
        to: OrderStateName,
        rule: Rule,
        findings: &mut Findings,
    ) -> Option<&mut Order> {
        let (at, sequence) = (self.at, Sequence(self.sequence));
        let order = self.order_mut(id);
        let state = order.as_ref().map(|order| order.state);
        findings.require(rule, state == Some(from), || match state {
            Some(state) => format!("order {id} is {state}, where it should be {from} and is to be {to}"),
            None => format!("there is no order {id}"),
        });
        let order = order.filter(|order| order.state == from)?;
        order.state = to;
        order.changed_at = at;
        order.changed_by = sequence;
        Some(order)
    }

    /// The state that an order must have for a step with these seats. From format 11 on, a refund of other seats may be pending.
    pub(super) fn find_usable_state(&self, id: OrderId, seats: &[SeatIndex]) -> OrderStateName {
        let is_unbound = self.order(id).is_some_and(|order| {
            order.pending_refunds > 0 && seats.iter().all(|seat| !order.refunding_seats.contains(seat))
        });
        if is_unbound && self.form >= Form::V11 { OrderStateName::Refunding } else { OrderStateName::Paid }
    }

    /// Marks an order as changed by the current entry, whatever its state.
    pub(super) fn touch_order(&mut self, id: OrderId, findings: &mut Findings) {
        let state = self.order(id).map_or(OrderStateName::Paid, |order| order.state);
        self.change_order(id, state, state, Rule::Journal, findings);
    }

    pub(super) fn order_mut(&mut self, id: OrderId) -> Option<&mut Order> {
        let place = self.orders.binary_search_by_key(&id, |order| order.id).ok()?;
        self.orders.get_mut(place).filter(|order| !order.is_forgotten)
    }

    /// Only orders may go that have never had money, and whose hold is gone.
    pub(super) fn forget_orders(&mut self, ids: &[OrderId], findings: &mut Findings) {
        for &id in ids {
            let is_over = self.order(id).is_some_and(|order| {
                order.state == OrderStateName::Declined
                    && !order.captured_late
                    && !self.holds.contains_key(&order.hold)
            });
            let order = self.order_mut(id).filter(|_| is_over);
            findings.require(Rule::Money, order.is_some(), || {
                format!("order {id} is forgotten before it is over")
            });
            if let Some(order) = order {
                order.is_forgotten = true;
            }
        }
    }

    pub(in crate::audit) fn has_forgotten(&self, id: OrderId) -> bool {
        self.order(id).is_some_and(|order| order.is_forgotten)
    }

    pub(super) fn order(&self, id: OrderId) -> Option<&Order> {
        self.orders.get(self.orders.binary_search_by_key(&id, |order| order.id).ok()?)
    }

    pub(super) fn refund_mut(&mut self, id: RefundId) -> Option<&mut Refund> {
        let place = self.refunds.binary_search_by_key(&id, |refund| refund.id).ok()?;
        self.refunds.get_mut(place)
    }

    /// The price of all seats together as ordinary tickets by these settings; none when a seat does not exist or the sum overflows.
    pub(super) fn price_of(&self, settings: &Settings, seats: &[SeatIndex]) -> Option<i64> {
        seats.iter().try_fold(0_i64, |sum, seat| sum.checked_add(self.ticket_price(settings, *seat, "")?))
    }

    /// The price of a seat as a ticket of this type, without the booking fee; none when it is not sold so. The ordinary ticket has no
    /// name.
    pub(super) fn ticket_price(
        &self,
        settings: &Settings,
        seat: SeatIndex,
        ticket_type: &str,
    ) -> Option<i64> {
        let (mut category, mut own_minor) = (self.layout.seats.get(seat.as_usize())?.category, None);
        match settings.seat_prices.iter().find(|(other, _)| *other == seat) {
            Some((_, SeatPrice::OfCategory(other))) => category = *other,
            Some((_, SeatPrice::Amount(amount_minor))) => own_minor = Some(*amount_minor),
            None => {}
        }
        let category = usize::from(category.0);
        if ticket_type.is_empty() {
            return own_minor.or_else(|| settings.price_minor_by_category.get(category).copied());
        }
        let mut named = settings.ticket_types.iter().filter(|named| *named.name == *ticket_type);
        let price_minor = named.find_map(|named| *named.price_minor_by_category.get(category)?)?;
        Some(own_minor.map_or(price_minor, |own_minor| price_minor.min(own_minor)))
    }

    /// The name of a seat's category; none if there is no such seat.
    pub(in crate::audit) fn category_of(&self, seat: SeatIndex) -> Option<&str> {
        let category = self.layout.seats.get(seat.as_usize())?.category;
        self.layout.categories.get(usize::from(category.0)).map(|name| &**name)
    }

    /// All orders, by number.
    pub(in crate::audit) fn orders(&self) -> impl ExactSizeIterator<Item = OrderRecord<'_>> {
        self.orders.iter().map(|order| OrderRecord {
            order: order.id,
            buyer: &self.buyers.get(order.buyer).name,
            hold: order.hold,
            state: order.state,
            seats: &order.seats,
            seats_left: &order.seats_left,
            amount_minor: order.amount_minor,
            charges: &order.charges,
            refunded_minor: order.refunded_minor,
            fees_minor: order.fees_minor,
            payment_key: &order.payment_key,
            reference: order.reference.as_deref(),
            origin: order.origin.as_deref(),
            exchanges: &order.exchanges,
            taxes: &order.payment.taxes,
            route: order.payment.route.as_ref(),
            coupon: order.coupon.as_ref(),
            decline_reason: order.decline_reason.as_deref(),
            deposit_deadline: order.deposit_deadline,
            settle_by: order.settle_by,
            captured_late: order.captured_late,
            began_at: order.began_at,
            paid_at: order.paid_at,
            changed_at: order.changed_at,
            changed_by: order.changed_by,
        })
    }

    /// All refunds, by number.
    pub(in crate::audit) fn refunds(&self) -> impl ExactSizeIterator<Item = RefundRecord<'_>> {
        self.refunds.iter().map(|refund| RefundRecord {
            refund: refund.id,
            order: refund.order,
            seats: &refund.seats,
            amount_minor: refund.amount_minor,
            fee_minor: refund.fee_minor,
            reason: refund.reason,
            outcome: refund.outcome,
            began_at: refund.began_at,
            settled_at: refund.settled_at,
        })
    }

    pub(super) fn buyer_of_order(&self, id: OrderId) -> Option<BuyerNumber> {
        self.order(id).map(|order| order.buyer)
    }
}
