//! The rules for payments, refunds and exchanges.

use earlybird_proto::v1::order::State;
use earlybird_proto::v1::refund::{Reason as Cause, State as RefundState};
use earlybird_proto::{Reason, v1};

use super::orders::Purchase;
use super::prices::{Checkout, is_for_seat, sum_charges};
use super::rules::Judge;
use super::taxes::find_returned_taxes;
use super::terms::sum_charge;
use super::{Claim, SaleModel, parse_number, to_time};
use crate::methods::Request;

impl SaleModel {
    /// The refund of these seats, or of all that are left. An administrator names the fee; for a buyer it is None.
    pub(crate) fn quote_refund(
        &self,
        order: &Purchase,
        seats: &[u32],
        fee_minor: Option<i64>,
        now: u64,
    ) -> Result<v1::QuoteRefundResponse, Reason> {
        let seats = if seats.is_empty() { order.list_refundable_seats() } else { seats.to_vec() };
        let charges: Vec<&v1::SeatCharge> =
            order.wire.charges.iter().filter(|charge| seats.contains(&charge.seat)).collect();
        let (paid_minor, paid_at) = (
            charges.iter().map(|charge| sum_charge(charge)).sum(),
            to_time(order.wire.pay_time).unwrap_or(now),
        );
        let resale_fee = |charge: &&v1::SeatCharge| {
            Some(sum_charge(charge) - order.find_resale(charge.seat).filter(|line| line.resold)?.payout_minor)
        };
        let resale_fees_minor: i64 = charges.iter().filter_map(resale_fee).sum();
        let fee_minor = match fee_minor {
            Some(fee_minor) if fee_minor + resale_fees_minor > paid_minor => return Err(Reason::InvalidFee),
            Some(fee_minor) => fee_minor,
            None if self.cancelled_at.is_some() || self.terms.refunds_in_full(&order.wire, now) => 0,
            None => {
                // Until the performance begins, a buyer gets the better of the terms at the purchase and the present ones.
                let present = self.terms.find_refund_fee(now, paid_at, &charges);
                let promised = order
                    .terms
                    .find_refund_fee(now, paid_at, &charges)
                    .ok()
                    .filter(|_| now < self.terms.starts_at());
                promised.map_or(present, |promised| Ok(promised.min(present.unwrap_or(promised))))?
            }
        };
        let fee_minor = fee_minor + resale_fees_minor;
        let (amount_minor, currency_code) = (paid_minor - fee_minor, order.wire.currency_code.clone());
        let refund_account_required = order.is_deposit() && amount_minor > 0;
        let is_entered = |seat: &u32| seats.contains(seat) && self.is_ticket_used(order, *seat);
        Ok(v1::QuoteRefundResponse {
            taxes: find_returned_taxes(&order.wire, &seats, fee_minor),
            entered_seats: order.wire.seats_left.iter().copied().filter(is_entered).collect(),
            seats,
            paid_minor,
            fee_minor,
            amount_minor,
            currency_code,
            refund_account_required,
        })
    }

    fn is_ticket_used(&self, order: &Purchase, seat: u32) -> bool {
        let number = parse_number(&order.wire.name);
        self.cancelled_at.is_none()
            && order.find_line(seat).is_some_and(|line| self.has_entered((number, line)))
    }

    /// Whether a wheelchair place is the buyer's for good: paid for, and not being refunded.
    fn has_bought(&self, buyer: &str, place: u32) -> bool {
        let Some(Claim::Order(number)) = self.claims.get(&place) else { return false };
        let order = &self.orders[number];
        order.wire.buyer_id == buyer && !order.is_refunding(place)
    }

    fn must_rest_qualify(&self, order: &Purchase, now: u64) -> bool {
        let was_promised = order.terms.must_rest_qualify() || now >= self.terms.starts_at();
        self.terms.must_rest_qualify() && self.cancelled_at.is_none() && was_promised
    }

    /// Whether the buyer would keep a companion seat without its wheelchair place.
    fn leaves_companion(&self, order: &Purchase, returned: &[u32], now: u64) -> bool {
        let mut kept = self
            .claims
            .keys()
            .filter(|seat| !returned.contains(seat) && self.owner_of(**seat) == Some(&order.wire.buyer_id));
        kept.any(|seat| self.find_needed_place(*seat, now).is_some_and(|place| returned.contains(&place)))
    }

    /// Whether the buyer would keep a discount without the coupon's minimum spend.
    fn leaves_discount(&self, order: &Purchase, returned: &[u32]) -> bool {
        let Some(campaign) = &order.campaign else { return false };
        let counted = order.wire.charges.iter().zip(&order.sold_seats).filter(|(charge, sold)| {
            is_for_seat(campaign, &self.hall.seat(**sold).category)
                && order.wire.seats_left.contains(&charge.seat)
                && !returned.contains(&charge.seat)
                && !order.is_refunding(charge.seat)
        });
        let is_discounted = |charge: &v1::SeatCharge| {
            charge.discount_minor > 0 || campaign.waives_booking_fee && charge.fee_minor == 0
        };
        counted.clone().map(|(charge, _)| charge.price_minor).sum::<i64>() < campaign.spend_min_minor
            && counted.clone().any(|(charge, _)| is_discounted(charge))
    }
}

impl<'m> Judge<'m> {
    pub(super) fn judge_payment(&mut self, sent: &Checkout<'_>) {
        let (model, limits) = (self.model, &self.model.terms.limits);
        let Some(hold) = self.find_usable_hold(sent.hold, sent.buyer) else { return };
        if sent.amount_minor.is_none() && model.hold_time(self.now) >= hold.deadline {
            self.allow(Reason::HoldNotFound);
        }
        let mut charges = match model.price_hold(hold, sent.tickets) {
            Ok(charges) => charges,
            Err(reason) => {
                self.object(reason);
                return;
            }
        };
        let is_counter =
            sent.channel != v1::SalesChannel::Online || sent.amount_minor.is_none() && hold.is_box_office;
        let grade = self.outside.find_grade(sent.buyer, sent.grade, sent.access_code);
        let mut chosen = charges.iter().filter_map(|charge| hold.terms.find_ticket_type(&charge.ticket_type));
        let is_restricted = chosen.any(|known| {
            known.box_office_only() || !known.grades.is_empty() && !known.grades.contains(&grade)
        });
        self.object_if(is_restricted && !is_counter, Reason::TicketTypeRestricted);
        if let Some(campaign) = self.outside.find_campaign(sent.coupon) {
            for reason in model.discount(&mut charges, campaign) {
                self.object(reason);
            }
        }
        let Some(amount_minor) = sent.amount_minor else { return };
        if amount_minor != sum_charges(&charges) {
            self.object(Reason::AmountMismatch).with("expected_minor", sum_charges(&charges)).breaks("I3");
        }
        let orders = || model.orders.values().filter(|order| !order.is_forgotten);
        self.limit(
            "payment_attempts_max",
            orders().filter(|order| order.hold == parse_number(sent.hold)).count() + 1,
            limits.payment_attempts_max(),
        );
        if !hold.is_box_office {
            let count = orders().filter(|order| order.wire.buyer_id == hold.buyer).count() as u32;
            self.object_if(
                count >= limits.payment_attempts_max() * limits.seats_per_buyer_max(),
                Reason::LimitReached,
            );
        }
        if !is_counter && !hold.is_box_office && model.terms.must_rest_qualify() {
            self.check_companions(&hold.seats, |place| model.has_bought(sent.buyer, place));
        }
    }

    /// `buyer` is empty for staff.
    pub(super) fn find_order(&mut self, name: &str, buyer: &str) -> Option<&'m Purchase> {
        let order = self.model.orders.get(&parse_number(name));
        self.object_if(order.is_none(), Reason::OrderNotFound);
        let order = order?;
        if order.is_forgotten {
            self.allow(Reason::OrderNotFound);
        }
        self.object_if(!buyer.is_empty() && order.wire.buyer_id != buyer, Reason::NotHolder);
        Some(order)
    }

    /// Returns whether it knows the method.
    pub(super) fn judge_order(&mut self, request: &Request) -> bool {
        match request {
            Request::GetOrder(sent) => {
                _ = self.object_if(
                    !self.model.orders.contains_key(&parse_number(&sent.name)),
                    Reason::OrderNotFound,
                )
            }
            Request::ListTickets(sent) if sent.parent.contains("/orders/") => {
                let order = self.model.orders.get(&parse_number(&sent.parent));
                let has_received = order
                    .is_some_and(|order| order.recipients.values().any(|holder| *holder == sent.buyer_id));
                self.find_order(&sent.parent, if has_received { "" } else { &sent.buyer_id });
            }
            Request::ListHistory(sent) if sent.parent.contains("/orders/") => {
                _ = self.find_order(&sent.parent, "")
            }
            Request::QuoteRefund(sent) => {
                _ = self.judge_refund(&sent.name, &sent.buyer_id, &sent.seats, sent.fee_minor)
            }
            Request::RefundOrder(sent) => self.judge_refund_order(sent),
            Request::ExchangeSeats(sent) => self.judge_exchange(sent),
            Request::CorrectChannel(sent) => {
                let Some(order) = self.find_order(&sent.name, "") else { return true };
                let is_same = order.wire.channel == sent.channel;
                self.object_if(
                    !order.is_paid_at_counter() || order.wire.refunded_minor > 0 && !is_same,
                    Reason::ChannelFixed,
                );
            }
            Request::CancelDeposit(sent) => {
                let Some(order) = self.find_order(&sent.name, &sent.buyer_id) else { return true };
                let is_cancelled = order.is_deposit_cancelled && order.wire.state() == State::Declined;
                self.object_if(
                    order.wire.state() != State::AwaitingDeposit && !is_cancelled,
                    Reason::OrderState,
                );
            }
            Request::CancelPayment(sent) => {
                let Some(order) = self.find_order(&sent.name, "") else { return true };
                self.object_if(
                    order.is_paying() && order.wire.payment_provider != "stripe",
                    Reason::OrderState,
                );
            }
            Request::SettlePayment(sent) => {
                let Some(order) = self.find_order(&sent.name, "") else { return true };
                let has_money = order.wire.pay_time.is_some() || order.wire.captured_late;
                self.object_if(
                    !order.is_outside() || has_money && sent.outcome() == v1::MoneyOutcome::Refused,
                    Reason::OrderState,
                );
            }
            Request::SettleRefund(sent) => {
                let Some(order) = self.find_order(&sent.name, "") else { return true };
                let refund = order.wire.refunds.iter().find(|refund| refund.number == sent.refund);
                self.object_if(refund.is_none(), Reason::InvalidField);
                self.object_if(
                    !order.is_outside() || refund.is_none_or(|refund| refund.state() != RefundState::Pending),
                    Reason::OrderState,
                );
            }
            Request::EndRefund(sent) => {
                let Some(order) = self.find_order(&sent.name, "") else { return true };
                self.object_if(
                    order.is_outside() || order.find_pending_refund().is_none(),
                    Reason::OrderState,
                );
            }
            _ => return false,
        }
        true
    }

    fn judge_refund_order(&mut self, sent: &v1::RefundOrderRequest) {
        let order = self.model.orders.get(&parse_number(&sent.name));
        // This names the account for a refund that waits for one. Only the provider's answers tell whether it does.
        if sent.refund_account.is_some()
            && sent.seats.is_empty()
            && order.is_some_and(|order| order.is_deposit() && order.find_pending_refund().is_some())
        {
            self.find_order(&sent.name, &sent.buyer_id);
            self.allow(Reason::OrderState);
            if sent.amount_minor.is_some() {
                self.allow(Reason::AmountMismatch);
            }
            return self.allow(Reason::LimitReached);
        }
        let Some(quote) = self.judge_refund(&sent.name, &sent.buyer_id, &sent.seats, sent.fee_minor) else {
            return;
        };
        if sent.amount_minor.is_some_and(|confirmed| confirmed != quote.amount_minor) {
            self.object(Reason::AmountMismatch).with("expected_minor", quote.amount_minor).breaks("I3");
        }
        self.object_if(
            quote.refund_account_required
                && sent.refund_account.is_none()
                && !sent.paid_outside
                && !sent.paid_by_provider,
            Reason::RefundAccountRequired,
        );
    }

    /// Returns the quote, if there is one.
    fn judge_refund(
        &mut self,
        name: &str,
        buyer: &str,
        seats: &[u32],
        fee_minor: Option<i64>,
    ) -> Option<v1::QuoteRefundResponse> {
        let (model, now) = (self.model, self.now);
        let is_busy = model.orders.get(&parse_number(name)).is_some_and(|order| !order.takes_refund());
        self.object_if(is_busy, Reason::OrderState);
        let order = self.find_own_seats(name, buyer, seats)?;
        let returned = &if seats.is_empty() { order.list_refundable_seats() } else { seats.to_vec() };
        self.object_if(returned.is_empty(), Reason::OrderState);
        if model.cancelled_at.is_none() {
            self.object_to_seats(Reason::SeatListed, returned, |seat| {
                order.find_resale(seat).is_some_and(|line| !line.resold || !buyer.is_empty())
            });
            if !buyer.is_empty() {
                self.check_untransferred(order, buyer, returned);
            }
        }
        if !buyer.is_empty() {
            self.check_unused(order, returned);
            let is_sent =
                |refund: &&v1::Refund| !matches!(refund.reason(), Cause::PaidOutside | Cause::PaidByProvider);
            let failed = order
                .wire
                .refunds
                .iter()
                .filter(is_sent)
                .filter(|refund| refund.state() == RefundState::Failed)
                .count();
            self.limit("payment_attempts_max", failed + 1, model.terms.limits.payment_attempts_max());
            self.check_remaining_seats(order, returned);
        }
        let quote = model.quote_refund(order, seats, buyer.is_empty().then(|| fee_minor.unwrap_or(0)), now);
        quote.map_err(|reason| _ = self.object(reason)).ok()
    }

    pub(super) fn check_remaining_seats(&mut self, order: &Purchase, returned: &[u32]) {
        let (model, now) = (self.model, self.now);
        if model.must_rest_qualify(order, now)
            && (model.leaves_companion(order, returned, now) || model.leaves_discount(order, returned))
        {
            self.object(Reason::RefundNotAllowed).with("cause", "REMAINING_SEATS");
        }
    }

    /// The order, if it is paid and has these seats.
    pub(super) fn find_own_seats(&mut self, name: &str, buyer: &str, seats: &[u32]) -> Option<&'m Purchase> {
        self.check_shape(seats);
        let order = self.find_order(name, buyer)?;
        self.object_if(
            !order.is_usable() || seats.iter().any(|seat| order.is_refunding(*seat)),
            Reason::OrderState,
        );
        let foreign = self.object_if(seats.iter().any(|seat| !order.is_open(*seat)), Reason::InvalidSeats);
        (foreign.is_none() && order.is_usable()).then_some(order)
    }

    pub(super) fn check_unused(&mut self, order: &Purchase, seats: &[u32]) {
        let model = self.model;
        let is_used = |seat| model.is_ticket_used(order, seat);
        self.object_to_seats(Reason::TicketUsed, seats, is_used).map(|objection| objection.breaks("I19"));
    }

    fn judge_exchange(&mut self, sent: &v1::ExchangeSeatsRequest) {
        let sent = &super::drop_staying_seats(sent);
        let (model, now, buyer) = (self.model, self.now, &*sent.buyer_id);
        let order = self.find_free_tickets(&sent.name, buyer, &sent.old_seats);
        let (true, Some(order)) = (self.check_shape(&sent.new_seats), order) else { return };
        let pairs = || sent.old_seats.iter().copied().zip(sent.new_seats.iter().copied());
        let is_within = |(old, new): (u32, u32)| {
            !model.allotment_of(new).is_empty() && model.allotment_of(old) == model.allotment_of(new)
        };
        let is_open = |seat| {
            buyer.is_empty()
                || model.allotment_of(seat).is_empty()
                || pairs().any(|pair| pair.1 == seat && is_within(pair))
        };
        self.check_available(&sent.new_seats, is_open);
        self.check_unlisted(&sent.new_seats);
        self.refuse_exchange(
            sent.new_seats.iter().any(|seat| order.wire.seats.contains(seat)),
            "SEAT_REFUNDED",
        );
        if buyer.is_empty() {
            return;
        }
        self.check_unused(order, &sent.old_seats);
        let (made, max) = (
            order.wire.exchanges.iter().filter(|exchange| !exchange.box_office).count(),
            model.terms.wire.exchanges_max,
        );
        self.refuse_exchange(made >= max as usize, if max == 0 { "DISABLED" } else { "LIMIT_REACHED" });
        for (old, new) in pairs() {
            if is_within((old, new)) {
                self.check_allotment_times(model.allotment_of(new));
            } else {
                self.check_phase(&self.outside.find_grade(buyer, &sent.grade, &sent.access_code));
            }
            let ticket_type = order
                .wire
                .charges
                .iter()
                .find(|charge| charge.seat == old)
                .map_or("", |charge| &charge.ticket_type);
            let prices = |seat| ["", ticket_type].map(|name| model.terms.find_price(&model.hall, seat, name));
            self.refuse_exchange(prices(old) != prices(new), "OTHER_PRICE");
        }
        self.check_companions(&sent.new_seats, |place| {
            model.owner_of(place) == Some(buyer) && !sent.old_seats.contains(&place)
        });
        if model.terms.must_rest_qualify() {
            self.check_companions(&sent.new_seats, |place| model.has_bought(buyer, place));
        }
        self.object_if(
            model.must_rest_qualify(order, now) && model.leaves_companion(order, &sent.old_seats, now),
            Reason::SeatBlocked,
        );
        self.check_pace(buyer, &sent.new_seats);
    }

    fn refuse_exchange(&mut self, applies: bool, cause: &str) {
        self.object_if(applies, Reason::ExchangeNotAllowed).map(|objection| objection.with("cause", cause));
    }
}
