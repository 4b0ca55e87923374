//! Payments and refunds into state.

use std::collections::BTreeSet;

use super::Application;
use crate::state::orders::{Order, Refund};
use crate::state::seats::Claim;
use crate::state::slots::BuyerSlot;
use crate::{
    Answer, CouponUse, Form, HoldId, OrderId, OrderStateName, PaymentIntent, Receipt, RefundId, RefundReason,
    RefundState, ResaleStage, SeatCharge, SeatIndex, Seats, State, Timestamp,
};

impl Application<'_> {
    /// HELD → PAYING.
    pub(super) fn payment_begun(
        &mut self,
        id: OrderId,
        hold_id: HoldId,
        amount_minor: i64,
        payment_key: &str,
        coupon: Option<&CouponUse>,
        charges: &[SeatCharge],
    ) -> Answer {
        let slot = self.hold_slot(hold_id);
        let hold = self.state.holds.get_mut(slot);
        hold.paying = Some(id.into());
        let (buyer, seats) = (hold.buyer, hold.seats.clone());
        self.claim_all(&seats, Claim::Held(slot), Claim::Paying(slot));
        let previous_of_buyer = self.state.buyers.get_mut(buyer).add_order(id);
        let order = Order {
            buyer,
            state: OrderStateName::Paying,
            hold: hold_id,
            next_of_hold: None,
            previous_of_buyer,
            seats,
            seats_left: Seats::new(),
            amount_minor,
            charges: charges.into(),
            refunded_minor: 0,
            fees_minor: 0,
            payment_key: payment_key.into(),
            reference: None,
            extras: None,
            coupon: coupon.cloned(),
            decline_reason: None,
            deposit_deadline: None,
            is_deposit_cancelled: false,
            settle_by: None,
            captured_late: false,
            refunds: Vec::new(),
            accounts_given: 0,
            began_at: self.at,
            paid_at: None,
            receipt: Receipt::default(),
            last_sequence: self.state.sequence,
            changed_at: self.at,
        };
        self.state.orders.push(id, order);
        Answer::PaymentBegun { order: id, amount_minor }
    }

    /// The order stays PAYING until the intent has succeeded or is cancelled.
    pub(super) fn intent_created(&mut self, intent: &PaymentIntent) -> Answer {
        let payment =
            self.change_order(intent.order_id()).extras.as_mut().and_then(|extras| extras.payment.as_mut());
        let route =
            payment.and_then(|payment| payment.route.as_mut()).expect("an intent comes after its route");
        route.intent = Some(intent.clone());
        Answer::Done
    }

    /// The order stays PAYING until the buyer has paid into the account.
    pub(super) fn deposit_awaited(&mut self, id: OrderId, deadline: Timestamp) -> Answer {
        let order = self.change_order(id);
        order.deposit_deadline = Some(deadline);
        let buyer = order.buyer;
        self.state.buyers.get_mut(buyer).unpaid_deposits += 1;
        Answer::Done
    }

    /// The order stays PAYING until the provider has closed the account.
    pub(super) fn deposit_cancelled(&mut self, id: OrderId) -> Answer {
        self.change_order(id).is_deposit_cancelled = true;
        Answer::Done
    }

    /// The order stays PAYING until the caller says what became of the money.
    pub(super) fn settlement_awaited(&mut self, id: OrderId, deadline: Timestamp) -> Answer {
        self.change_order(id).settle_by = Some(deadline);
        Answer::Done
    }

    /// PAYING → SOLD. The buyer's claims stay as many.
    pub(super) fn payment_confirmed(&mut self, id: OrderId, receipt: &Receipt) -> Answer {
        self.state.orders.settle(id, OrderStateName::Paid);
        let (hold_id, seats) = self.record_payment(id, receipt);
        let slot = self.hold_slot(hold_id);
        self.consume_hold(slot);
        self.claim_all(&seats, Claim::Paying(slot), Claim::Sold(id.into()));
        Answer::Done
    }

    /// DECLINED → PAID, from the hold if it lives on, else from FREE.
    pub(super) fn late_sold(&mut self, id: OrderId, receipt: &Receipt) -> Answer {
        let (hold_id, seats) = self.record_payment(id, receipt);
        let order = self.state.orders.get_mut(id);
        order.captured_late = true;
        let buyer = order.buyer;
        let from = match self.state.holds.slot_of(hold_id) {
            Some(slot) => {
                self.consume_hold(slot);
                Claim::Held(slot)
            }
            None => {
                self.state.buyers.get_mut(buyer).claims += seats.len() as u32;
                self.state.sort_lots_of(buyer);
                Claim::Free
            }
        };
        self.claim_all(&seats, from, Claim::Sold(id.into()));
        Answer::Done
    }

    /// Marks an order as paid now. Returns its hold and its seats.
    fn record_payment(&mut self, id: OrderId, receipt: &Receipt) -> (HoldId, Seats) {
        let at = self.at;
        let order = self.change_order(id);
        let unpaid = u32::from(order.has_unpaid_deposit());
        order.state = OrderStateName::Paid;
        order.paid_at = Some(at);
        order.receipt = receipt.clone();
        order.seats_left = order.seats.clone();
        let (buyer, hold, seats) = (order.buyer, order.hold, order.seats.clone());
        self.state.buyers.get_mut(buyer).unpaid_deposits -= unpaid;
        (hold, seats)
    }

    /// PAYING → HELD, and on to FREE when no time was left.
    pub(super) fn payment_declined(&mut self, id: OrderId, reason: &str, freed: bool) -> Answer {
        self.state.orders.settle(id, OrderStateName::Declined);
        let order = self.change_order(id);
        order.decline_reason = Some(reason.into());
        let hold_id = order.hold;
        let slot = self.hold_slot(hold_id);
        let hold = self.state.holds.get_mut(slot);
        hold.paying = None;
        let seats = hold.seats.clone();
        self.claim_all(&seats, Claim::Paying(slot), Claim::Held(slot));
        if freed {
            self.free_hold(slot);
        }
        Answer::Done
    }

    pub(super) fn refund_begun(&mut self, id: RefundId, refund: Refund) -> Answer {
        let (order_id, amount_minor, reason) = (refund.order, refund.amount_minor, refund.reason);
        if self.state.handovers.is_some() {
            self.change_resales(order_id, &refund.seats, |line| {
                if line.stage() == ResaleStage::Sold {
                    line.set_stage(ResaleStage::Owed);
                }
            });
        }
        self.end_links(order_id, &refund.seats);
        self.state.orders.push_refund(id, refund);
        let order = self.change_order(order_id);
        order.state = OrderStateName::Refunding;
        order.captured_late |= reason == RefundReason::LateCapture;
        Answer::RefundBegun { refund: id, order: order_id, amount_minor }
    }

    /// Nothing changes but that the refund can go on, and that this was another attempt.
    pub(super) fn refund_account_given(&mut self, id: RefundId, order: OrderId) -> Answer {
        let is_counted = self.state.form >= Form::V4;
        self.change_order(order).accounts_given += u32::from(is_counted);
        let refund = self.state.orders.find_refund(id).expect("events name refunds that began");
        Answer::RefundBegun { refund: id, order, amount_minor: refund.amount_minor }
    }

    /// SOLD → FREE, for the seats that the refund has. A listed or resold line has no seat to free.
    pub(super) fn complete_refund(&mut self, id: RefundId, order_id: OrderId) -> Answer {
        let refund = self.state.orders.settle_refund(id, self.at, RefundState::Completed);
        let (seats, amount_minor, fee_minor) = (refund.seats.clone(), refund.amount_minor, refund.fee_minor);
        let gives_back = refund.reason == RefundReason::Buyer && self.state.form >= Form::V4;
        let (lines, mut seats) = (seats.len() as u32, seats);
        if let Some(extras) = &mut self.state.orders.get_mut(order_id).extras {
            extras.resales.retain(|line| {
                let place = seats.iter().position(|seat| seat.0 == line.seat);
                place.map(|place| seats.remove(place)).is_none()
            });
        }
        self.end_tickets(&seats);
        let order = self.change_order(order_id);
        order.refunded_minor += amount_minor;
        order.fees_minor += fee_minor;
        order.seats_left.retain(|seat| !seats.contains(seat));
        order.state = if order.seats_left.is_empty() && order.resales().is_empty() {
            OrderStateName::Refunded
        } else {
            OrderStateName::Paid
        };
        let buyer = order.buyer;
        self.keep_refunding(order_id);
        self.claim_all(&seats, Claim::Sold(order_id.into()), Claim::Free);
        self.give_up_claims(buyer, lines);
        if self.state.handovers.is_some() {
            self.follow_order(order_id);
        }
        if gives_back {
            self.bar_seats(buyer, &seats);
        }
        Answer::Done
    }

    /// Keeps a buyer from holding again at once the sold seats that they give back.
    pub(super) fn bar_seats(&mut self, buyer: BuyerSlot, seats: &[SeatIndex]) {
        let (at, limits) = (self.at, self.state.settings().limits_over_time());
        let State { track_records, buyers, .. } = self.state;
        track_records.begin_if_missing(buyers, buyer, at);
        track_records.change(buyers, buyer, |record| record.bar_seats(at, seats, &limits));
    }

    /// The order is what it was before the refund began.
    pub(super) fn refund_failed(&mut self, id: RefundId, order: OrderId, reason: &str) -> Answer {
        let outcome = RefundState::Failed(reason.into());
        let late = self.state.orders.settle_refund(id, self.at, outcome).reason == RefundReason::LateCapture;
        self.change_order(order).state = if late { OrderStateName::Declined } else { OrderStateName::Paid };
        self.keep_refunding(order);
        Answer::Done
    }

    /// An order is being refunded until its last refund is settled.
    fn keep_refunding(&mut self, order: OrderId) {
        if self.state.pending_refund_of(order).is_some() {
            self.change_order(order).state = OrderStateName::Refunding;
        }
    }

    /// The orders go, and with them buyers who have nothing else.
    pub(super) fn forget_orders(&mut self, ids: &[OrderId]) -> Answer {
        let State { orders, buyers, .. } = self.state;
        let buyer_of = |id: &OrderId| orders.find(*id).expect("events name orders that began").buyer;
        let owners: BTreeSet<_> = ids.iter().map(buyer_of).collect();
        for slot in owners {
            let buyer = buyers.get_mut(slot);
            let all: Vec<_> = orders.of_buyer(buyer.last_order).map(|(id, _)| id).collect();
            (buyer.orders, buyer.last_order) = (0, None);
            for id in all.into_iter().rev() {
                if ids.binary_search(&id).is_ok() {
                    orders.remove(id);
                } else {
                    orders.get_mut(id).previous_of_buyer = buyer.add_order(id);
                }
            }
            buyers.forget_unused(slot);
        }
        Answer::Done
    }

    /// Marks an order as changed by this entry, and returns it for the change.
    pub(super) fn change_order(&mut self, id: OrderId) -> &mut Order {
        let (at, sequence) = (self.at, self.state.sequence);
        let order = self.state.orders.get_mut(id);
        order.last_sequence = sequence;
        order.changed_at = at;
        order
    }
}
