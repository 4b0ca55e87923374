//! Paying and refunding: ticket types, coupons, cards that misbehave, deposits and the shop's own payments.

use earlybird_proto::v1::MoneyOutcome;
use earlybird_proto::{Reason, v1};

use super::action::TOKENS;
use super::buyer::Credentials;
use super::caller::{Answered, Client, Gone, Step};
use crate::methods::message;
use crate::model::wire_span;
use crate::set_up::terms::TICKET_TYPES;
use crate::situations::Situation;

/// The provider's simulator reads the start of a payment key. A slow payment is more likely to meet a fault.
const CARDS: [(&str, u32); 14] = [
    ("", 40),
    ("sim.delay-300.", 10),
    ("sim.delay-300.cancel-done-FAILED_INTERNAL_SYSTEM_PROCESSING.", 10),
    ("sim.silent-done.", 5),
    ("sim.virtual-account.", 20),
    ("sim.REJECT_CARD_PAYMENT.", 6),
    ("sim.done-REJECT_CARD_PAYMENT.", 3),
    ("sim.late-600-REJECT_CARD_PAYMENT.", 5),
    ("sim.silent-late-900.", 2),
    ("sim.JPY.", 2),
    ("sim.PROVIDER_ERROR-2.", 2),
    ("sim.cancel-NOT_CANCELABLE_PAYMENT.", 4),
    ("sim.cancel-silent-done.", 3),
    ("sim.cancel-PROVIDER_ERROR-4.", 3),
];

impl Client {
    /// The quote, with the amount that it asks for. A refused choice is sometimes sent all the same.
    pub(super) async fn choose_tickets(
        &self,
        hold: &v1::Hold,
        buyer: &str,
        credentials: &Credentials,
    ) -> Step<(v1::QuotePriceRequest, i64)> {
        let has_types = !self.sale.performances[self.performance].ticket_types.is_empty();
        let typed = if has_types && self.dice.has_habit("ticket types", 0.45) {
            self.dice.pick_some(&hold.seats, 0.7)
        } else {
            Vec::new()
        };
        let draw_type =
            || self.dice.text(&[TICKET_TYPES[0], "Child", TICKET_TYPES[1], TICKET_TYPES[1], TICKET_TYPES[2]]);
        let tickets: Vec<_> =
            typed.into_iter().map(|seat| v1::Ticket { seat, ticket_type: draw_type() }).collect();
        let needs_grade = tickets.iter().any(|ticket| ticket.ticket_type == TICKET_TYPES[1]);
        let access_code = if needs_grade { credentials.access_code.clone() } else { String::new() };
        let coupon = self.find_coupon(buyer).await?;
        let quote = v1::QuotePriceRequest {
            hold: hold.name.clone(),
            buyer_id: buyer.into(),
            coupon,
            tickets,
            grade: credentials.grade.clone(),
            access_code,
        };
        if quote.tickets.is_empty() && quote.coupon.is_empty() {
            return Ok((quote, hold.amount_minor));
        }
        Ok(match self.ask(quote.clone()).await? {
            Ok(price) => (quote, price.payable_minor),
            Err(_) if self.dice.roll(0.3) => (quote, hold.amount_minor),
            Err(_) => (
                message!(QuotePriceRequest { hold: quote.hold, buyer_id: quote.buyer_id }),
                hold.amount_minor,
            ),
        })
    }

    /// One that the buyer has had before, a new one, or rarely another's. Empty for none.
    async fn find_coupon(&self, buyer: &str) -> Step<String> {
        let Some(campaign) = self
            .dice
            .pick_any(&self.sale.campaigns)
            .filter(|_| !self.is_hasty && self.dice.has_habit("coupons", 0.65))
        else {
            return Ok(String::new());
        };
        let is_mixed_up = self.dice.roll(0.04);
        let known: Vec<_> = self
            .board
            .lock()
            .coupons
            .iter()
            .filter(|coupon| is_mixed_up || coupon.member_id == buyer)
            .cloned()
            .collect();
        if let Some(coupon) = self.dice.pick_any(&known).filter(|_| self.dice.roll(0.6)) {
            return Ok(coupon.name);
        }
        let mut claim =
            message!(ClaimCouponRequest { member_id: buyer.into(), request_id: self.dice.uuid() });
        if !campaign.promo_code.is_empty() && self.dice.roll(0.9) {
            claim.promo_code = if self.dice.roll(0.1) {
                "WINTER".into()
            } else {
                campaign.promo_code.to_lowercase().replace('-', " ")
            };
            claim.performance = self.target();
        } else {
            claim.campaign = campaign.name;
        }
        if let Ok(coupon) = self.insist(claim).await? {
            return Ok(coupon.name);
        }
        let listed = self
            .ask(message!(ListCouponsRequest { member_id: buyer.into() }))
            .await?
            .unwrap_or_default()
            .coupons;
        Ok(self.dice.pick_any(&listed).map(|coupon| coupon.name).unwrap_or_default())
    }

    /// Tries again if a payment is declined.
    pub(super) async fn pay(&self, hold: &v1::Hold, credentials: &Credentials) -> Step<Option<v1::Order>> {
        self.open_checkout(hold).await?;
        for _ in 0..3 {
            let (quote, amount_minor) = self.choose_tickets(hold, &self.name, credentials).await?;
            let v1::QuotePriceRequest { hold: name, buyer_id, coupon, tickets, grade, access_code } = quote;
            let (amount_minor, request_id) =
                (amount_minor + i64::from(self.dice.has_habit("wrong amounts", 0.02)), self.dice.uuid());
            let reference = self.dice.text(&["", "", "A-1", "B-2"]);
            let answer = if self.dice.has_habit("own payments", 0.13) {
                let (payment_key, settle_within) =
                    (format!("invoice-{request_id}"), wire_span(self.dice.between(1_000..=2_500)));
                let begin = v1::BeginPaymentRequest {
                    hold: name,
                    buyer_id,
                    amount_minor,
                    payment_key,
                    request_id,
                    coupon,
                    tickets,
                    settle_within,
                    reference,
                    grade,
                    access_code,
                };
                match self.insist(begin).await? {
                    Ok(order) => self.settle_payment(&order).await?,
                    refused => refused,
                }
            } else {
                let card = if self.sale.profile.has_stripe {
                    self.dice.pick_habit(&TOKENS).unwrap_or_default()
                } else if self.is_hasty && self.dice.roll(0.3) {
                    CARDS[3].0
                } else {
                    self.dice.pick_habit(&CARDS).unwrap_or_default()
                };
                let payment_key = self.write_payment_key(card, &request_id);
                let return_url =
                    if card == "sim.redirect." { "https://shop.invalid/back" } else { "" }.to_owned();
                let payment = v1::PayHoldRequest {
                    return_url,
                    hold: name,
                    buyer_id,
                    amount_minor,
                    payment_key,
                    request_id,
                    coupon,
                    tickets,
                    reference,
                    grade,
                    access_code,
                };
                match self.insist(payment).await? {
                    Ok(order) => self.answer_action(order).await?,
                    refused => refused,
                }
            };
            match answer {
                Ok(order) if order.state() != v1::order::State::Declined => {
                    if hold.offer {
                        self.world().count(Situation::OfferPaid);
                    }
                    return Ok(Some(order));
                }
                Err(failure)
                    if matches!(
                        failure.reason,
                        Reason::HoldNotFound | Reason::HoldExpired | Reason::NotHolder
                    ) || self.is_hasty =>
                {
                    break;
                }
                _ => self.think().await?,
            }
        }
        Ok(None)
    }

    /// Reports the outcome of the shop's own payment, often after its deadline.
    pub(super) async fn settle_payment(&self, order: &v1::Order) -> Step<Answered<v1::GetOrderRequest>> {
        self.pause(0..=self.dice.pick(&[300, 300, 4_000])).await;
        let outcome = self.dice.pick(&[MoneyOutcome::Moved, MoneyOutcome::Moved, MoneyOutcome::Refused]);
        let (reason, merchant_account) =
            if outcome == MoneyOutcome::Moved { ("", "till") } else { ("no funds", "") };
        let name = order.name.clone();
        self.insist(message!(SettlePaymentRequest {
            name,
            outcome: outcome.into(),
            reason: reason.into(),
            merchant_account: merchant_account.into()
        }))
        .await
    }

    pub(super) async fn settle_refund(&self, order: &v1::Order) -> Step<Answered<v1::GetOrderRequest>> {
        let outcome = self.dice.pick(&[MoneyOutcome::Moved, MoneyOutcome::Moved, MoneyOutcome::Refused]);
        let (refund, reason) = (
            order.refunds.last().ok_or(Gone)?.number,
            if outcome == MoneyOutcome::Moved { "" } else { "closed account" },
        );
        self.insist(v1::SettleRefundRequest {
            name: order.name.clone(),
            refund,
            outcome: outcome.into(),
            reason: reason.into(),
            confirmation_id: String::new(),
        })
        .await
    }

    /// Some seats, or all that are left. `buyer_id` is empty for an administrator.
    pub(super) fn draw_refund(&self, order: &v1::Order, buyer_id: &str) -> v1::RefundOrderRequest {
        let account = || v1::RefundAccount {
            bank_code: "20".into(),
            account_number: "12345678901".into(),
            holder_name: "Holder".into(),
        };
        message!(RefundOrderRequest {
            name: order.name.clone(),
            buyer_id: buyer_id.into(),
            seats: self
                .dice
                .pick_some(if self.dice.roll(0.1) { &order.seats } else { &order.seats_left }, 0.4),
            reason: self.dice.text(&["", "ill"]),
            request_id: self.dice.uuid(),
            fee_minor: self
                .dice
                .pick(&[None, None, Some(1_000), Some(12_500)])
                .filter(|_| buyer_id.is_empty()),
            refund_account: (order.deposit_deadline.is_some() && self.dice.roll(0.85)).then(account),
        })
    }

    pub(super) async fn refund(
        &self,
        order: &v1::Order,
        buyer_id: &str,
    ) -> Step<Answered<v1::GetOrderRequest>> {
        let mut refund = self.draw_refund(order, buyer_id);
        if !self.is_hasty && self.dice.roll(0.3) {
            let v1::RefundOrderRequest { name, buyer_id, seats, fee_minor, .. } = refund.clone();
            let quote = self.ask(v1::QuoteRefundRequest { name, buyer_id, seats, fee_minor }).await?.ok();
            // Some confirm a page that has been open since other terms applied.
            refund.amount_minor = quote.map(|quote| quote.amount_minor + self.dice.pick(&[0, 0, 0, 500]));
        }
        match self.insist(refund).await? {
            Ok(order) if order.settle_deadline.is_some() && self.dice.roll(0.8) => {
                self.settle_refund(&order).await
            }
            answer => Ok(answer),
        }
    }
}
