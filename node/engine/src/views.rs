//! Reading a state. Everything here is cheap, borrows, and changes nothing.

use crate::state::holds::Hold;
use crate::state::orders::{Order, Refund};
use crate::state::seats::Claim;
use crate::state::slots::HoldSlot;
use crate::{
    BuyerId, CouponUse, Exchange, HoldId, Layout, LineTax, OrderId, OrderLines, OrderOrigin, OrderStateName,
    PaymentRoute, Receipt, RefundId, RefundReason, RefundState, ResaleLine,
};
use crate::{
    Counts, Rejection, RequestId, SalePause, SeatIndex, SeatStatus, Sequence, Settings, State, Terms,
    TermsInForce, Timestamp,
};

/// A hold or an offer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HoldView<'s> {
    pub hold: HoldId,
    /// Its owner: nobody if its seats rest, see [`crate::ReturnPolicy`].
    pub buyer: &'s BuyerId,
    pub seats: &'s [SeatIndex],
    /// When it lapses, unless it is being paid. While holds wait, see [`State::hold_time`].
    pub deadline: Timestamp,
    /// When it began.
    pub created_at: Timestamp,
    /// How often it was extended.
    pub extensions: u32,
    /// Whether it was an offer to a waiter.
    pub is_offer: bool,
    /// The order that is paying it: while there is one it cannot lapse.
    pub order: Option<OrderId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OrderView<'s> {
    pub order: OrderId,
    /// Who pays.
    pub buyer: &'s BuyerId,
    /// Its tickets.
    pub lines: OrderLines<'s>,
    /// What was charged, in minor units: the price of the seats less the discount.
    pub amount_minor: i64,
    /// What was paid back, in minor units.
    pub refunded_minor: i64,
    /// What was kept of refunded seats, in minor units.
    pub fees_minor: i64,
    /// Where it stands.
    pub state: OrderStateName,
    /// The tax of its lines; empty if none was recorded.
    pub taxes: &'s [LineTax],
    pub route: PaymentRoute<'s>,
    /// The provider's key for the payment.
    pub payment_key: &'s str,
    /// The shop's own reference, if it gave one.
    pub reference: Option<&'s str>,
    /// None for an online order from the public sale.
    pub origin: Option<&'s OrderOrigin>,
    /// The oldest first.
    pub exchanges: &'s [Exchange],
    /// The lines that are listed or resold, and not refunded yet.
    pub resales: &'s [ResaleLine],
    /// The coupon that was used for it, if one was.
    pub coupon: Option<&'s CouponUse>,
    /// Why the provider declined, if it did.
    pub decline_reason: Option<&'s str>,
    /// By when a virtual account must be, or had to be, paid; none for other ways of paying.
    pub deposit_deadline: Option<Timestamp>,
    /// By when the caller must say, or had to, what became of the money; none where the provider is asked.
    pub settle_by: Option<Timestamp>,
    /// Whether the money was captured after the provider had declined.
    pub captured_late: bool,
    /// The hold that it pays or paid.
    pub hold: HoldId,
    /// When the payment began.
    pub began_at: Timestamp,
    /// When the payment was confirmed.
    pub paid_at: Option<Timestamp>,
    /// What the provider says of the payment; empty until it is confirmed.
    pub receipt: &'s Receipt,
    /// The last entry that changed it.
    pub last_sequence: Sequence,
    /// When that was.
    pub changed_at: Timestamp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RefundView<'s> {
    pub refund: RefundId,
    pub order: OrderId,
    /// The seats that it gives back.
    pub seats: &'s [SeatIndex],
    /// What goes back, in minor units.
    pub amount_minor: i64,
    /// What is kept of what was paid for the seats, in minor units.
    pub fee_minor: i64,
    /// Why.
    pub reason: RefundReason,
    /// Why, in the words of whoever asked; may be empty.
    pub note: &'s str,
    /// Where it stands.
    pub state: &'s RefundState,
    pub began_at: Timestamp,
    /// When the provider's answer was noted.
    pub settled_at: Option<Timestamp>,
}

impl State {
    /// The last entry that was evolved; 0 before the first.
    #[must_use]
    pub fn sequence(&self) -> Sequence {
        self.sequence
    }

    /// Number of seats.
    #[must_use]
    pub fn capacity(&self) -> u32 {
        self.seats.capacity()
    }

    /// The rules of the performance.
    #[must_use]
    pub fn settings(&self) -> &Settings {
        self.terms_in_force.settings()
    }

    /// The seats of the performance.
    #[must_use]
    pub fn layout(&self) -> &Layout {
        &self.layout
    }

    /// Whether something is to happen without a caller: a hold lapses, a rest ends, a payment or refund is settled, an allotment
    /// is released, or a listing ends.
    ///
    /// Without it a performance rests: it leaves the memory, and no start loads it. So all that is to happen by itself counts here.
    /// An admission does not: no entry marks its end, and the snapshot keeps it.
    #[must_use]
    pub fn has_deadlines(&self) -> bool {
        let (holds, _) = self.holds.lengths();
        holds > 0
            || !self.orders.paying().is_empty()
            || !self.orders.pending_refunds().is_empty()
            || self.next_release().is_some()
            || self.next_follow_up(Timestamp(0)).is_some()
    }

    /// From when on [`Action::ForgetRequests`](crate::Action::ForgetRequests) is due; none if few requests are remembered. A performance
    /// that rests earlier has them in its last snapshot for good.
    #[must_use]
    pub fn requests_outdated_at(&self) -> Option<Timestamp> {
        self.requests.outdated_at(&self.settings().limits)
    }

    /// How many seats are in each status.
    #[must_use]
    pub fn counts(&self) -> Counts {
        self.seats.counts(self.count_waiters())
    }

    /// The status of a seat, or none if there is no such seat.
    #[must_use]
    pub fn seat_status(&self, seat: SeatIndex) -> Option<SeatStatus> {
        self.seats.find(seat).map(Claim::status)
    }

    /// The hold or the sale that a seat is claimed by.
    #[must_use]
    pub fn seat_claim(&self, seat: SeatIndex) -> Option<SeatClaim> {
        match self.seats.find(seat)? {
            Claim::Free | Claim::Blocked => None,
            Claim::Held(slot) | Claim::Paying(slot) => Some(SeatClaim::Hold(self.holds.get(slot).id)),
            Claim::Sold(order) => Some(SeatClaim::Order(order.into())),
        }
    }

    /// Whether a request was answered that is still remembered: it is then answered so again (I8).
    #[must_use]
    pub fn has_answered(&self, request: RequestId) -> bool {
        self.requests.find_sent(request).is_some()
    }

    /// A hold that lives, also one that has lapsed and waits for its timer.
    #[must_use]
    pub fn hold(&self, hold: HoldId) -> Option<HoldView<'_>> {
        self.holds.find(hold).map(|hold| self.hold_view(hold))
    }

    /// A hold as its buyer may see it: with the deadline that it has if the sale goes on now; none if that has passed, although its
    /// timer may not have removed the hold yet (I5).
    #[must_use]
    pub fn live_hold<'s>(&self, now: Timestamp, hold: HoldView<'s>) -> Option<HoldView<'s>> {
        let deadline = self.lapses_at(now, hold.deadline);
        (hold.order.is_some() || now < deadline).then_some(HoldView { deadline, ..hold })
    }

    /// When a hold with this deadline lapses, if the sale goes on now.
    #[must_use]
    pub fn lapses_at(&self, now: Timestamp, deadline: Timestamp) -> Timestamp {
        deadline.plus(now.since(self.hold_time(now)))
    }

    /// When something is to happen to a hold by itself: it lapses, or its payment counts as declined. None while the provider is asked.
    #[must_use]
    pub fn due_at(&self, hold: &HoldView<'_>) -> Option<Timestamp> {
        match hold.order {
            Some(order) => self.order(order)?.settle_by,
            None => Some(hold.deadline),
        }
    }

    /// All holds, in no meaningful order: to arm timers at recovery.
    pub fn holds(&self) -> impl Iterator<Item = HoldView<'_>> {
        self.holds.iter().map(|(_, hold)| self.hold_view(hold))
    }

    /// The number of the next hold.
    #[must_use]
    pub fn next_hold(&self) -> HoldId {
        self.holds.next_id()
    }

    /// The holds of a buyer, in no meaningful order.
    pub fn holds_of(&self, buyer: &BuyerId) -> impl Iterator<Item = HoldView<'_>> {
        let slots: &[HoldSlot] = self.buyers.find(buyer).map_or(&[], |buyer| &buyer.holds);
        slots.iter().map(|&slot| self.hold_view(self.holds.get(slot)))
    }

    /// Seats that the buyer has held, being paid or bought.
    #[must_use]
    pub fn claims_of(&self, buyer: &BuyerId) -> u32 {
        self.buyers.find(buyer).map_or(0, |buyer| buyer.claims)
    }

    /// Whether the buyer has something here for which they need their name: a hold, a refund under way or a listing, and a ticket or
    /// a valid admission until the performance `has_begun`. A ticket of a cancelled one is money that is still to be given back.
    #[must_use]
    pub fn has_business(&self, now: Timestamp, buyer: &BuyerId, has_begun: bool) -> bool {
        if !has_begun
            && self.admissions.find(buyer).is_some_and(|one| self.admission_time(now) < one.deadline)
        {
            return true;
        }
        let is_refunded =
            |refund: RefundView<'_>| self.order(refund.order).is_some_and(|order| order.buyer == buyer);
        let is_over = has_begun && self.cancelled_at.is_none();
        self.buyers.find(buyer).is_some_and(|record| {
            !record.holds.is_empty()
                || (record.claims > 0 && !is_over)
                || self.pending_refunds().any(is_refunded)
                || self.orders_of(buyer).any(|order| !order.resales.is_empty())
        })
    }

    /// The orders of a buyer, the last one first.
    pub fn orders_of(&self, buyer: &BuyerId) -> impl Iterator<Item = OrderView<'_>> {
        let last = self.buyers.find(buyer).and_then(|buyer| buyer.last_order);
        self.orders.of_buyer(last).map(|(id, order)| self.order_view(id, order))
    }

    #[must_use]
    pub fn order(&self, order: OrderId) -> Option<OrderView<'_>> {
        self.orders.find(order).map(|record| self.order_view(order, record))
    }

    /// Whether [`crate::Action::CancelDeposit`] was accepted for the order.
    #[must_use]
    pub fn is_deposit_cancelled(&self, order: OrderId) -> bool {
        self.orders.find(order).is_some_and(|order| order.is_deposit_cancelled)
    }

    /// The number of the last order; 0 if there is none.
    #[must_use]
    pub fn last_order(&self) -> OrderId {
        self.orders.last_id()
    }

    /// All orders, by number.
    pub fn orders(&self) -> impl Iterator<Item = OrderView<'_>> {
        self.orders.iter().map(|(id, order)| self.order_view(id, order))
    }

    /// The orders from this number on, by number.
    pub fn orders_from(&self, first: OrderId) -> impl Iterator<Item = OrderView<'_>> {
        self.orders.iter_from(first).map(|(id, order)| self.order_view(id, order))
    }

    /// How many orders have this number or a higher one.
    #[must_use]
    pub fn count_orders_from(&self, first: OrderId) -> usize {
        self.orders.iter_from(first).count()
    }

    /// The orders of a hold, by number, also when the hold is gone.
    pub fn orders_of_hold(&self, hold: HoldId) -> impl Iterator<Item = OrderView<'_>> {
        self.orders.of_hold(hold).map(|(id, order)| self.order_view(id, order))
    }

    /// The orders that are one payment at the provider, by number: those of the order's hold that were sent with its key, and
    /// itself. One that the provider knows nothing of is a payment of its own.
    pub fn orders_of_payment(&self, order: OrderId) -> impl Iterator<Item = OrderView<'_>> {
        let order = self.order(order).into_iter();
        order.flat_map(|order| {
            let is_sent = |one: &OrderView<'_>| one.route.provider().is_some();
            self.orders_of_hold(order.hold).filter(move |twin| {
                let is_same = is_sent(&order) && is_sent(twin) && twin.payment_key == order.payment_key;
                is_same || twin.order == order.order
            })
        })
    }

    /// Whether the money of an order that is being paid goes back, or went back, by an earlier order: its hold was paid with
    /// the same key before, and what was captured then came too late.
    #[must_use]
    pub fn is_payment_returned(&self, order: OrderId) -> bool {
        let is_returned =
            |twin: OrderView<'_>| matches!(twin.state, OrderStateName::Refunding | OrderStateName::Refunded);
        self.order(order).is_some_and(|order| self.hold(order.hold).is_some())
            && self.orders_of_payment(order).any(is_returned)
    }

    /// The orders whose payment the provider has not answered yet, by number.
    pub fn paying_orders(&self) -> impl Iterator<Item = OrderView<'_>> {
        self.orders.paying().iter().filter_map(|&id| self.order(id))
    }

    #[must_use]
    pub fn refund(&self, refund: RefundId) -> Option<RefundView<'_>> {
        self.orders.find_refund(refund).map(|record| refund_view(refund, record))
    }

    /// The refunds of an order, in the order in which they began.
    pub fn refunds_of(&self, order: OrderId) -> impl Iterator<Item = RefundView<'_>> {
        let refunds = self.orders.find(order).map_or(&[][..], |order| &order.refunds);
        refunds.iter().filter_map(|&id| self.refund(id))
    }

    /// The oldest pending refund of an order. Only that one is with the provider.
    #[must_use]
    pub fn pending_refund_of(&self, order: OrderId) -> Option<RefundId> {
        let pending = self.refunds_of(order).find(|refund| *refund.state == RefundState::Pending);
        pending.map(|refund| refund.refund)
    }

    /// When the performance was cancelled; none while it is to take place.
    #[must_use]
    pub fn cancelled_at(&self) -> Option<Timestamp> {
        self.cancelled_at
    }

    /// The terms as they were changed last; none while those of the creation hold.
    #[must_use]
    pub fn terms(&self) -> Option<&Terms> {
        self.terms.as_deref()
    }

    /// The settings that hold now, and the prices that earlier holds keep.
    #[must_use]
    pub fn terms_in_force(&self) -> &TermsInForce {
        &self.terms_in_force
    }

    /// How often the terms were changed.
    #[must_use]
    pub fn terms_revision(&self) -> u64 {
        self.terms.as_ref().map_or(0, |terms| terms.revision)
    }

    /// The interruption of the sale; none while it goes on.
    #[must_use]
    pub fn pause(&self) -> Option<&SalePause> {
        self.pause.as_ref()
    }

    /// Whether the performance was deleted, so that it is shown to nobody.
    #[must_use]
    pub fn is_deleted(&self) -> bool {
        self.is_deleted
    }

    /// The refunds that the provider has not answered yet, by number.
    pub fn pending_refunds(&self) -> impl Iterator<Item = RefundView<'_>> {
        self.orders.pending_refunds().iter().filter_map(|&id| self.refund(id))
    }

    /// Records in the state, which is how large its snapshot is: requests that are remembered, holds, orders, waiters, scans, admissions, and
    /// what buyers did lately.
    #[must_use]
    pub fn records(&self) -> usize {
        let (requests, _) = self.requests.lengths();
        let (holds, _) = self.holds.lengths();
        let track_records = self.track_records.len();
        requests
            + holds
            + self.orders.len()
            + self.count_waiters() as usize
            + track_records
            + self.door.count_scans()
            + self.admissions.len()
    }

    /// The buyer's place in the waitlist of a seat, counted from 1. One machine word is read for every 64 waiters.
    #[must_use]
    pub fn waitlist_position(&self, buyer: &BuyerId, seat: SeatIndex) -> Option<u32> {
        let seat = self.layout.waitlist_of(seat);
        let wait = self.buyers.find(buyer)?.wait_of(seat)?;
        Some(self.waitlists.find(seat)?.position(wait.ticket))
    }

    /// The seats that the buyer waits for, in no meaningful order.
    pub fn waits_of(&self, buyer: &BuyerId) -> impl Iterator<Item = SeatIndex> {
        self.buyers.find(buyer).into_iter().flat_map(|buyer| buyer.waits.iter().map(|wait| wait.seat))
    }

    /// How many wait for a seat, or for its standing area.
    #[must_use]
    pub fn waiter_count(&self, seat: SeatIndex) -> u32 {
        self.waitlists.find(self.layout.waitlist_of(seat)).map_or(0, |waitlist| waitlist.len())
    }

    /// What seats cost together as ordinary tickets, for a hold or for the order that it became, without booking fees and in minor units.
    ///
    /// # Errors
    /// [`Rejection::SeatOutOfRange`] or [`Rejection::AmountOverflow`].
    pub fn price_of(&self, hold: HoldId, seats: &[SeatIndex]) -> Result<i64, Rejection> {
        let settings = self.terms_in_force.settings_of(hold);
        seats.iter().try_fold(0_i64, |sum, &seat| {
            let place = self.layout.seats.get(seat.as_usize());
            let place = place.ok_or(Rejection::SeatOutOfRange { seat, capacity: self.capacity() })?;
            let price = settings.seat_price(seat, place.category, "");
            price.and_then(|price| sum.checked_add(price)).ok_or(Rejection::AmountOverflow)
        })
    }

    fn hold_view<'s>(&'s self, hold: &'s Hold) -> HoldView<'s> {
        HoldView {
            hold: hold.id,
            buyer: &self.buyers.get(hold.buyer).name,
            seats: &hold.seats,
            deadline: hold.deadline,
            created_at: hold.created_at,
            extensions: hold.extensions,
            is_offer: hold.is_offer,
            order: hold.paying.map(Into::into),
        }
    }

    fn order_view<'s>(&'s self, id: OrderId, order: &'s Order) -> OrderView<'s> {
        OrderView {
            order: id,
            buyer: &self.buyers.get(order.buyer).name,
            lines: OrderLines::new(self, order),
            amount_minor: order.amount_minor,
            refunded_minor: order.refunded_minor,
            fees_minor: order.fees_minor,
            state: order.state,
            taxes: order
                .extras
                .as_ref()
                .and_then(|extras| extras.payment.as_ref())
                .map_or(&[], |payment| &payment.taxes),
            route: order.route(),
            payment_key: &order.payment_key,
            reference: order.reference.as_deref(),
            origin: order.origin(),
            exchanges: order.exchanges(),
            resales: order.resales(),
            coupon: order.coupon.as_ref(),
            decline_reason: order.decline_reason.as_deref(),
            deposit_deadline: order.deposit_deadline,
            settle_by: order.settle_by,
            captured_late: order.captured_late,
            hold: order.hold,
            began_at: order.began_at,
            paid_at: order.paid_at,
            receipt: &order.receipt,
            last_sequence: order.last_sequence,
            changed_at: order.changed_at,
        }
    }
}

/// What a seat is claimed by.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeatClaim {
    /// A hold, which may be being paid.
    Hold(HoldId),
    /// A paid order.
    Order(OrderId),
}

fn refund_view(id: RefundId, refund: &Refund) -> RefundView<'_> {
    RefundView {
        refund: id,
        order: refund.order,
        seats: &refund.seats,
        amount_minor: refund.amount_minor,
        fee_minor: refund.fee_minor,
        reason: refund.reason,
        note: &refund.note,
        state: &refund.state,
        began_at: refund.began_at,
        settled_at: refund.settled_at,
    }
}
