//! Follows the events of orders, and keeps each order as `GetOrder` must show it.

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_engine::{Event, Receipt, RefundReason, Transfer};
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::refund::{Reason as Cause, State as RefundState};
use earlybird_proto::{names, v1};

use super::apply::Applied;
use super::prices::Checkout;
use super::taxes::{find_returned_taxes, sum_taxes};
use super::terms::{SaleTerms, sum_charge};
use super::{Claim, Outside, SaleModel, to_numbers, wire_time};
use crate::methods::{Request, message};

#[derive(Clone)]
pub(crate) struct Purchase {
    pub wire: v1::Order,
    pub hold: u64,
    /// The terms at the start of its payment.
    pub terms: Arc<SaleTerms>,
    pub campaign: Option<v1::Campaign>,
    /// The seat that each line was sold with, before any exchange.
    pub sold_seats: Vec<u32>,
    /// The issue time of each line's latest ticket.
    pub issued_at: Vec<u64>,
    /// Set once it has an intent.
    pub action_deadline: Option<u64>,
    pub is_deposit_cancelled: bool,
    pub accounts_given: u32,
    /// The links that are neither used nor ended.
    pub links: Vec<Transfer>,
    /// The holders of transferred seats.
    pub recipients: BTreeMap<u32, String>,
    /// Whether it has left the product's memory.
    pub is_forgotten: bool,
}

impl Purchase {
    pub(super) fn is_paid_at_counter(&self) -> bool {
        matches!(self.wire.channel(), v1::SalesChannel::BoxOfficeCash | v1::SalesChannel::BoxOfficeCard)
    }

    pub(crate) fn is_paying(&self) -> bool {
        matches!(self.wire.state(), State::Paying | State::AwaitingDeposit)
    }

    pub(crate) fn is_paid(&self) -> bool {
        matches!(self.wire.state(), State::Paid | State::PartiallyRefunded)
    }

    /// Whether its tickets can be used, apart from those that are being refunded.
    pub(crate) fn is_usable(&self) -> bool {
        self.is_paid() || self.wire.state() == State::Refunding && self.wire.pay_time.is_some()
    }

    /// Toss takes one refund of an order at a time.
    pub(crate) fn takes_refund(&self) -> bool {
        self.is_paid() || self.is_usable() && (self.is_outside() || self.action_deadline.is_some())
    }

    pub(crate) fn is_refunding(&self, seat: u32) -> bool {
        self.wire
            .refunds
            .iter()
            .any(|refund| refund.state() == RefundState::Pending && refund.seats.contains(&seat))
    }

    /// Whether the line of a seat still has its money.
    pub(crate) fn is_open(&self, seat: u32) -> bool {
        self.wire.seats_left.contains(&seat) || self.find_resale(seat).is_some()
    }

    pub(crate) fn list_refundable_seats(&self) -> Vec<u32> {
        self.wire
            .seats
            .iter()
            .copied()
            .filter(|seat| self.is_open(*seat) && !self.is_refunding(*seat))
            .collect()
    }

    pub(crate) fn sum_owed(&self) -> i64 {
        let wire = &self.wire;
        if wire.captured_late && wire.pay_time.is_none() {
            return wire.amount_minor - wire.refunded_minor;
        }
        let is_sent = |refund: &&v1::Refund| {
            refund.state() == RefundState::Pending
                && !matches!(refund.reason(), Cause::PaidOutside | Cause::PaidByProvider)
        };
        let debts = self.list_refundable_seats().into_iter().filter_map(|seat| {
            let is_cancelled = wire
                .refunds
                .iter()
                .any(|refund| refund.reason() == Cause::PerformanceCancelled && refund.seats.contains(&seat));
            let paid_minor = sum_charge(wire.charges.get(self.find_line(seat)?)?);
            self.find_resale(seat)
                .filter(|line| line.resold)
                .map(|line| line.payout_minor)
                .or(is_cancelled.then_some(paid_minor))
        });
        wire.refunds.iter().filter(is_sent).map(|refund| refund.amount_minor).chain(debts).sum()
    }

    pub(crate) fn find_resale(&self, seat: u32) -> Option<&v1::ResaleSeat> {
        self.wire.resales.iter().find(|line| line.seat == seat)
    }

    pub(crate) fn holder_of(&self, seat: u32) -> &str {
        self.recipients.get(&seat).unwrap_or(&self.wire.buyer_id)
    }

    pub(super) fn drop_links(&mut self, seats: &[u32]) {
        self.links.retain(|link| link.seats.iter().all(|seat| !seats.contains(seat)));
    }

    /// Whether the shop or the box office moves the money, and not the provider.
    pub(crate) fn is_outside(&self) -> bool {
        self.wire.settle_deadline.is_some() || self.wire.channel() != v1::SalesChannel::Online
    }

    pub(crate) fn is_deposit(&self) -> bool {
        self.wire.deposit_deadline.is_some()
    }

    /// Also true if the money was there before the node first saw the account.
    pub(crate) fn has_virtual_account(&self) -> bool {
        self.wire.payment_key.contains("virtual-account")
    }

    pub(crate) fn find_pending_refund(&self) -> Option<&v1::Refund> {
        self.wire.refunds.iter().find(|refund| refund.state() == RefundState::Pending)
    }

    pub(crate) fn find_line(&self, seat: u32) -> Option<usize> {
        self.wire.seats.iter().position(|own| *own == seat)
    }

    pub(super) fn settle_state(&mut self) {
        self.wire.set_state(match self.wire.seats_left.len() + self.wire.resales.len() {
            _ if self.find_pending_refund().is_some() => State::Refunding,
            0 => State::Refunded,
            left if left < self.wire.seats.len() => State::PartiallyRefunded,
            _ => State::Paid,
        });
    }

    fn end_refund(&mut self, number: u64, at: u64, state: RefundState) -> Applied<&mut v1::Refund> {
        // A shop can pay back after all what it has reported as refused.
        let may_revive = self.is_outside() && state == RefundState::Completed;
        let is_open = |state| state == RefundState::Pending || may_revive && state == RefundState::Failed;
        let mut pending = self.wire.refunds.iter_mut().filter(|refund| is_open(refund.state()));
        let refund = pending
            .find(|refund| refund.number == number)
            .ok_or_else(|| format!("I3: refund {number} is not pending"))?;
        (refund.state, refund.settle_time, refund.failure) = (state.into(), wire_time(at), String::new());
        Ok(refund)
    }
}

impl SaleModel {
    pub(super) fn apply_to_order(
        &mut self,
        outside: &Outside<'_>,
        at: u64,
        event: &Event,
        request: Option<&Request>,
    ) -> Applied {
        match event {
            Event::PaymentBegun { .. } => self.begin_payment(outside, at, event, request)?,
            Event::IntentCreated(intent) => {
                let is_first = |order: &Purchase| order.is_paying() && order.action_deadline.is_none();
                let order = self.change_order(intent.order, at, is_first)?;
                (order.wire.payment_intent, order.action_deadline) =
                    (intent.id.clone(), Some(intent.deadline_ms));
            }
            Event::DepositAwaited { order, deadline } => {
                let wire = &mut self.change_order(order.0, at, Purchase::is_paying)?.wire;
                (wire.state, wire.deposit_deadline) = (State::AwaitingDeposit.into(), wire_time(deadline.0));
            }
            Event::SettlementAwaited { order, deadline } => {
                self.change_order(order.0, at, Purchase::is_paying)?.wire.settle_deadline =
                    wire_time(deadline.0);
            }
            Event::DepositCancelled { order, .. } => {
                self.change_order(order.0, at, Purchase::is_paying)?.is_deposit_cancelled = true
            }
            Event::PaymentConfirmed { order, receipt } => {
                self.change_order(order.0, at, Purchase::is_paying)?;
                self.sell(order.0, at, receipt)?;
            }
            Event::LateSold { order, receipt } => {
                self.change_order(order.0, at, |order| order.wire.state() == State::Declined)?
                    .wire
                    .captured_late = true;
                self.sell(order.0, at, receipt)?;
            }
            Event::PaymentDeclined { order, reason, freed } => {
                let Purchase { wire, hold, .. } = self.change_order(order.0, at, Purchase::is_paying)?;
                (wire.state, wire.decline_reason) = (State::Declined.into(), reason.to_string());
                let hold = *hold;
                self.change_hold(hold)?.order = None;
                if *freed {
                    self.free_hold(hold)?;
                }
            }
            Event::RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note } => {
                let is_late = *reason == RefundReason::LateCapture;
                let fits = |order: &Purchase| {
                    if is_late {
                        order.wire.state() == State::Declined
                    } else {
                        order.takes_refund() || *fee_minor < 0
                    }
                };
                let order = self.change_order(order.0, at, fits)?;
                order.drop_links(&to_numbers(seats));
                let wire = &mut order.wire;
                (wire.state, wire.captured_late) = (State::Refunding.into(), wire.captured_late || is_late);
                let taxes = find_returned_taxes(wire, &to_numbers(seats), *fee_minor);
                wire.refunds.push(message!(Refund {
                    taxes,
                    seats: to_numbers(seats),
                    amount_minor: *amount_minor,
                    fee_minor: *fee_minor,
                    reason: name_cause(*reason).into(),
                    note: note.to_string(),
                    state: RefundState::Pending.into(),
                    create_time: wire_time(at),
                    number: refund.0,
                }));
            }
            Event::RefundAccountGiven { order, .. } => {
                self.change_order(order.0, at, |_| true)?.accounts_given += 1
            }
            Event::Refunded { refund, order } => self.complete_refund(order.0, refund.0, at)?,
            Event::RefundFailed { refund, order, reason } => {
                let order = self.change_order(order.0, at, |_| true)?;
                let refund = order.end_refund(refund.0, at, RefundState::Failed)?;
                (refund.failure, refund.taxes) = (reason.to_string(), Vec::new());
                if order.wire.pay_time.is_some() {
                    order.settle_state()
                } else {
                    order.wire.set_state(State::Declined)
                }
            }
            Event::SeatsExchanged { order, old_seats, new_seats, is_box_office } => {
                let (old_seats, new_seats) = (to_numbers(old_seats), to_numbers(new_seats));
                self.exchange(
                    order.0,
                    at,
                    v1::Exchange {
                        old_seats,
                        new_seats,
                        exchange_time: wire_time(at),
                        box_office: *is_box_office,
                    },
                )?;
            }
            Event::ChannelCorrected(correction) => {
                self.change_order(correction.order, at, Purchase::is_paid_at_counter)?.wire.channel =
                    correction.channel;
            }
            Event::OrdersForgotten { orders } => {
                for order in orders {
                    self.orders.entry(order.0).and_modify(|order| Arc::make_mut(order).is_forgotten = true);
                }
            }
            _ => return Err(format!("the model does not know the event {}", event.kind())),
        }
        Ok(())
    }

    fn begin_payment(
        &mut self,
        outside: &Outside<'_>,
        at: u64,
        event: &Event,
        request: Option<&Request>,
    ) -> Applied {
        let Event::PaymentBegun { order, hold, amount_minor, charges, coupon, .. } = event else {
            return Ok(());
        };
        let live = self.change_hold(hold.0)?;
        if live.order.replace(order.0).is_some() {
            return Err(format!("I1: hold {hold} is paid twice at once"));
        }
        let (live, sent) = (live.clone(), request.and_then(Checkout::of_request).unwrap_or_default());
        let gift = if let Some(Request::IssueComplimentary(gift)) = request { Some(gift) } else { None };
        let describe_charge = |(&seat, charge): (&u32, &earlybird_engine::SeatCharge)| v1::SeatCharge {
            seat,
            category: self.hall.seat(seat).category.clone(),
            ticket_type: charge.ticket_type.to_string(),
            price_minor: charge.price_minor,
            fee_minor: charge.fee_minor,
            discount_minor: charge.discount_minor,
            entry_number: self.hall.entry_number(seat),
            allotment: live.allotment.clone(),
            taxes: Vec::new(),
        };
        let mut charges: Vec<_> = live.seats.iter().zip(charges).map(describe_charge).collect();
        live.terms.add_taxes(&mut charges);
        let payment_provider = match request {
            Some(Request::PayHold(_)) if outside.sale.profile.has_stripe => "stripe",
            Some(Request::PayHold(_)) => "toss",
            _ => "",
        };
        let wire = message!(Order {
            name: names::of_order(self.name(), order),
            buyer_id: live.buyer.clone(),
            seats: live.seats.clone(),
            state: State::Paying.into(),
            amount_minor: *amount_minor,
            currency_code: self.terms.wire.currency_code.clone(),
            create_time: wire_time(at),
            update_time: wire_time(at),
            hold: names::of_hold(self.name(), hold),
            coupon: sent.coupon.to_owned(),
            discount_minor: coupon.as_ref().map_or(0, |coupon| coupon.discount_minor),
            taxes: sum_taxes(&charges),
            charges,
            payment_provider: payment_provider.into(),
            payment_key: sent.payment_key.to_owned(),
            reference: sent.reference.to_owned(),
            channel: if gift.is_some() { v1::SalesChannel::Complimentary } else { sent.channel }.into(),
            note: gift.map(|gift| gift.note.clone()).unwrap_or_default(),
        });
        let purchase = Purchase {
            wire,
            hold: hold.0,
            terms: Arc::clone(&self.terms),
            campaign: outside.find_campaign(sent.coupon).cloned(),
            issued_at: vec![0; live.seats.len()],
            sold_seats: live.seats,
            action_deadline: None,
            is_deposit_cancelled: false,
            accounts_given: 0,
            links: Vec::new(),
            recipients: BTreeMap::new(),
            is_forgotten: false,
        };
        self.orders
            .insert(order.0, Arc::new(purchase))
            .map_or(Ok(()), |_| Err(format!("I3: two orders have the number {order}")))
    }

    /// Fails unless the order's state `fits` the event.
    pub(super) fn change_order(
        &mut self,
        number: u64,
        at: u64,
        fits: impl Fn(&Purchase) -> bool,
    ) -> Applied<&mut Purchase> {
        let order = self
            .orders
            .get_mut(&number)
            .map(Arc::make_mut)
            .ok_or_else(|| format!("I3: there is no order {number}"))?;
        if !fits(order) {
            return Err(format!("I3: order {number} is {}", order.wire.state().as_str_name()));
        }
        order.wire.update_time = wire_time(at);
        Ok(order)
    }

    fn sell(&mut self, number: u64, at: u64, receipt: &Receipt) -> Applied {
        let Purchase { wire, hold, .. } = self.change_order(number, at, |_| true)?;
        (wire.state, wire.pay_time, wire.seats_left) =
            (State::Paid.into(), wire_time(at), wire.seats.clone());
        (wire.merchant_account, wire.receipt_url) =
            (receipt.merchant_account.to_string(), receipt.url.to_string());
        let (seats, hold) = (wire.seats.clone(), *hold);
        let from = self.holds.remove(&hold).map(|_| Claim::Hold(hold));
        self.pass_on(&seats, from, Some(Claim::Order(number)))?;
        (0..seats.len()).for_each(|line| self.issue_ticket(number, line, at));
        Ok(())
    }

    fn complete_refund(&mut self, number: u64, refund: u64, at: u64) -> Applied {
        let order = self.change_order(number, at, |_| true)?;
        let sold = order.wire.clone();
        let refund = order.end_refund(refund, at, RefundState::Completed)?;
        // One that had failed has lost them.
        refund.taxes = find_returned_taxes(&sold, &refund.seats, refund.fee_minor);
        let refund = refund.clone();
        order.wire.refunded_minor += refund.amount_minor;
        order.wire.fees_minor += refund.fee_minor;
        let freed: Vec<u32> =
            refund.seats.iter().copied().filter(|seat| order.find_resale(*seat).is_none()).collect();
        order.wire.seats_left.retain(|seat| !refund.seats.contains(seat));
        order.wire.resales.retain(|line| !refund.seats.contains(&line.seat));
        order.settle_state();
        let buyer = order.wire.buyer_id.clone();
        if refund.reason() == Cause::Buyer {
            self.bar_seats(&buyer, &refund.seats, at);
        }
        self.sellers.retain(|seat, seller| *seller != number || !refund.seats.contains(seat));
        self.pass_on(&freed, Some(Claim::Order(number)), None)
    }

    fn exchange(&mut self, number: u64, at: u64, exchange: v1::Exchange) -> Applied {
        self.pass_on(&exchange.new_seats, None, Some(Claim::Order(number)))?;
        self.pass_on(&exchange.old_seats, Some(Claim::Order(number)), None)?;
        let hall = Arc::clone(&self.hall);
        for (&old, &new) in exchange.old_seats.iter().zip(&exchange.new_seats) {
            let order = self.change_order(number, at, Purchase::is_usable)?;
            let line =
                order.find_line(old).ok_or_else(|| format!("I17: order {number} has no seat {old}"))?;
            order.wire.seats[line] = new;
            order.drop_links(&[old]);
            if let Some(holder) = order.recipients.remove(&old) {
                order.recipients.insert(new, holder);
                order.wire.transferred_seats = order.recipients.keys().copied().collect();
            }
            order.wire.seats_left.iter_mut().filter(|seat| **seat == old).for_each(|seat| *seat = new);
            if let Some(charge) = order.wire.charges.get_mut(line) {
                (charge.seat, charge.category, charge.entry_number) =
                    (new, hall.seat(new).category.clone(), hall.entry_number(new));
            }
            self.issue_ticket(number, line, at);
        }
        if !exchange.box_office {
            self.bar_seats(&self.orders[&number].wire.buyer_id.clone(), &exchange.old_seats, at);
        }
        self.change_order(number, at, Purchase::is_usable)?.wire.exchanges.push(exchange);
        Ok(())
    }
}

pub(crate) fn name_cause(reason: RefundReason) -> Cause {
    match reason {
        RefundReason::Buyer => Cause::Buyer,
        RefundReason::Admin => Cause::Admin,
        RefundReason::PerformanceCancelled => Cause::PerformanceCancelled,
        RefundReason::LateCapture => Cause::LateCapture,
        RefundReason::DepositReverted => Cause::DepositReverted,
        RefundReason::PaidOutside => Cause::PaidOutside,
        RefundReason::PaidByProvider => Cause::PaidByProvider,
        RefundReason::Resale => Cause::Resale,
    }
}
