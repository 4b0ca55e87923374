//! The market: a small performance with groups, transfer and resale, whose traders act at once while the faults strike.

use earlybird_proto::v1;
use tokio::task::JoinSet;
use tokio::time::Instant;

use super::Crowd;
use super::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::model::market::MarketTerms;
use crate::model::{to_time, wire_span, wire_time};
use crate::world::DAY_MS;

/// Part of each payment key in the market.
pub(crate) const MARKET_KEY: &str = "market-";
const TRADERS: usize = 5;
const CATEGORY: &str = "Only";
/// The starts of payment keys, for Toss and for Stripe.
const CARDS: [([&str; 2], u32); 7] = [
    (["", ""], 20),
    (["sim.delay-300.", "sim.delay-300."], 4),
    (["sim.REJECT_CARD_PAYMENT.", "sim.decline."], 2),
    (["sim.late-600-REJECT_CARD_PAYMENT.", "sim.pays-cancelled-600."], 2),
    (["sim.cancel-NOT_CANCELABLE_PAYMENT.", "sim.refund-refused."], 2),
    (["sim.cancel-PROVIDER_ERROR-4.", "sim.dispute."], 2),
    (["sim.delay-300.cancel-done-FAILED_INTERNAL_SYSTEM_PROCESSING.", "sim.delay-300.refund-error-done."], 4),
];

impl Crowd {
    /// A third of the runs have one. A failover of the store would excuse too much of what its checks require.
    pub(crate) async fn open_market(&self) -> anyhow::Result<()> {
        let client = self.hire("marketeer", 0);
        let dice = &client.dice;
        if !self.sale.has_newest_format() || self.sale.may_lose_commits || !dice.roll(0.4) {
            return Ok(());
        }
        let (now, seats, seats_per_buyer_max) =
            (client.now_ms(), dice.pick(&[3, 4, 6]), dice.pick(&[3, 4, 6]));
        let (start, closes_in_ms, fee_per_seat_minor) =
            (now + 9 * DAY_MS, dice.pick(&[6_000, 15_000, DAY_MS]), dice.pick(&[0, 500, 500, 20_000]));
        let mut sent = client.draft_spare_terms(seats, now - DAY_MS).await?;
        (sent.start_time, sent.phases[0].close_time, sent.booking_fee_minor) =
            (wire_time(start), wire_time(start), 300);
        sent.limits = Some(message!(Limits {
            seats_per_hold_max: Some(3),
            seats_per_buyer_max: Some(seats_per_buyer_max),
            hold_ttl: wire_span(1_500),
            offer_ttl: wire_span(1_500),
            hold_again_after: wire_span(0),
        }));
        sent.return_policy = Some(message!(ReturnPolicy {
            rest_max: wire_span(dice.pick(&[0, 0, 500])),
            draw: dice.roll(0.3)
        }));
        sent.transfer_policy = Some(v1::TransferPolicy::default());
        sent.resale_policy = Some(message!(ResalePolicy {
            close_before_start: wire_span(start - now - closes_in_ms),
            fee_basis_points: 1_000,
            fee_per_seat_minor
        }));
        let price_minor = sent.prices[0].amount_minor;
        let terms = MarketTerms {
            seats,
            seats_per_buyer_max,
            price_minor,
            booking_fee_minor: sent.booking_fee_minor,
            payout_minor: (price_minor / 10 * 9 - fee_per_seat_minor).max(0),
            resale_closes_at: now + closes_in_ms,
        };
        let name = client.create_spare(sent).await?.name;
        self.told.lock().market = Some((name, terms));
        Ok(())
    }

    pub(super) fn send_traders(&self, end: Instant, tasks: &mut JoinSet<()>) {
        let Some((name, terms)) = self.told.lock().market.clone() else { return };
        for number in 0..TRADERS {
            let (mut trader, name) = (self.hire("trader", 0), name.clone());
            (trader.name, trader.end) = (format!("trader-{number}"), end);
            tasks.spawn(async move {
                while Instant::now() < end {
                    trader.pause(0..=400).await;
                    trader.trade(&name, terms.seats).await.ok();
                }
            });
        }
    }

    /// Shows every code at the door, the oldest first. The model tells whether a void one has passed.
    pub(crate) async fn scan_market_codes(&self) {
        let Some((name, _)) = self.told.lock().market.clone() else { return };
        let (usher, codes) = (self.hire("usher", 0), self.board.lock().market_codes.clone());
        for code in codes {
            usher.scan_code(&name, code).await.ok();
        }
    }
}

impl Client {
    async fn trade(&self, name: &str, seats: u32) -> Step {
        let (performance, buyer_id, request_id) = (name.to_owned(), self.name.clone(), self.dice.uuid());
        let holds = self
            .obtain(v1::ListHoldsRequest { parent: name.into(), buyer_id: self.name.clone() })
            .await?
            .holds;
        if let Some(hold) = holds.first().filter(|_| self.dice.roll(0.85)) {
            return self.pay_in_market(hold).await;
        }
        let (seat, count, category) = (self.dice.below(seats), 1 + self.dice.below(3), CATEGORY.to_owned());
        let link = || {
            self.dice
                .pick_any(&self.board.lock().links.iter().rev().take(3).cloned().collect::<Vec<_>>())
                .ok_or(Gone)
        };
        match self.dice.below(100) {
            0..12 => match self
                .insist(message!(HoldBestAvailableRequest { performance, buyer_id, count, request_id }))
                .await?
            {
                Ok(hold) => self.pay_in_market(&hold).await,
                Err(_) => Ok(()),
            },
            12..24 => self
                .insist(message!(JoinWaitlistRequest { performance, buyer_id, category, count, request_id }))
                .await
                .map(drop),
            24..28 => self
                .insist(message!(JoinWaitlistRequest { performance, buyer_id, seat, request_id }))
                .await
                .map(drop),
            28..30 => self
                .insist(message!(LeaveWaitlistRequest { performance, buyer_id, category, request_id }))
                .await
                .map(drop),
            30..42 => self
                .insist(v1::AcceptTransferRequest {
                    performance,
                    token: link()?.token,
                    buyer_id,
                    request_id,
                    contact: None,
                })
                .await
                .map(drop),
            42..44 => self
                .insist(message!(CancelTransferRequest { performance, token: link()?.token, request_id }))
                .await
                .map(drop),
            44..46 => {
                let code = self.dice.pick_any(&self.board.lock().market_codes).ok_or(Gone)?;
                self.scan_code(name, code).await
            }
            46 if self.dice.has_habit("cancelling the market", 0.1) => self
                .insist(message!(CancelPerformanceRequest { name: performance, reason: "ill".into() }))
                .await
                .map(drop),
            46..54 => {
                let orders = self.obtain(message!(ListOrdersRequest { parent: performance })).await?.orders;
                let selling: Vec<_> = orders.into_iter().filter(|order| !order.resales.is_empty()).collect();
                let order = self.dice.pick_any(&selling).ok_or(Gone)?;
                let buyer_id = if self.dice.roll(0.6) { order.buyer_id } else { String::new() };
                self.insist(message!(WithdrawFromResaleRequest { name: order.name, buyer_id, request_id }))
                    .await
                    .map(drop)
            }
            _ => self.pass_on_tickets(name).await,
        }
    }

    async fn pay_in_market(&self, hold: &v1::Hold) -> Step {
        let card =
            self.dice.pick_habit(&CARDS).unwrap_or_default()[usize::from(self.sale.profile.has_stripe)];
        self.insist(self.draft_payment(hold, &format!("{card}{MARKET_KEY}"))).await.map(drop)
    }

    /// Does two things at once with the same tickets now and then.
    async fn pass_on_tickets(&self, performance: &str) -> Step {
        let tickets = self
            .obtain(message!(ListTicketsRequest { parent: performance.into(), buyer_id: self.name.clone() }))
            .await?
            .tickets;
        for ticket in &tickets {
            let codes = &mut self.board.lock().market_codes;
            codes.extend((!codes.contains(&ticket.code)).then(|| ticket.code.clone()));
        }
        let ticket = self.dice.pick_any(&tickets).ok_or(Gone)?;
        let is_chosen = |other: &&v1::IssuedTicket| {
            other.seat == ticket.seat || other.order == ticket.order && self.dice.roll(0.6)
        };
        let seats: Vec<u32> = tickets.iter().filter(is_chosen).map(|ticket| ticket.seat).collect();
        let steps = (0..self.dice.pick(&[1, 1, 2])).map(|_| self.pass_on(&ticket, seats.clone()));
        futures::future::join_all(steps).await;
        Ok(())
    }

    async fn pass_on(&self, ticket: &v1::IssuedTicket, seats: Vec<u32>) -> Step {
        let (name, buyer_id, request_id) = (ticket.order.clone(), self.name.clone(), self.dice.uuid());
        match self.dice.below(10) {
            0 => self.insist(message!(RefundOrderRequest { name, seats, request_id })).await.map(drop),
            1..8 if ticket.transferred => self
                .insist(v1::ReturnTicketRequest { order: name, buyer_id, seats, request_id })
                .await
                .map(drop),
            1 => self
                .insist(message!(RefundOrderRequest { name, buyer_id, seats, request_id }))
                .await
                .map(drop),
            2..5 => {
                let link = self
                    .obtain(message!(TransferTicketRequest { order: name, buyer_id, seats, request_id }))
                    .await?;
                self.expect(to_time(link.expire_time) > Some(self.now_ms()), || {
                    format!("I24: the link has expired: {link:?}")
                });
                self.board.lock().links.push(link);
                Ok(())
            }
            _ => self
                .insist(message!(ListForResaleRequest { name, buyer_id, seats, request_id }))
                .await
                .map(drop),
        }
    }

    async fn scan_code(&self, performance: &str, code: String) -> Step {
        let scan = message!(Scan {
            id: self.dice.uuid(),
            ticket: Some(v1::scan::Ticket::Code(code)),
            direction: v1::scan::Direction::Entry.into()
        });
        self.insist(v1::CheckInRequest { performance: performance.into(), scans: vec![scan] }).await.map(drop)
    }
}
