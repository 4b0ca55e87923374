//! Buyers who pass tickets on: by a transfer, by resale, and to the groups that wait.

use earlybird_proto::v1;
use earlybird_proto::v1::scan::{Direction, Ticket, Verdict};

use super::buyer::Credentials;
use super::caller::{Client, Gone, Step};
use crate::methods::message;

#[derive(Clone, Copy, Debug)]
enum TradeChore {
    Buy,
    JoinGroup,
    LeaveGroup,
    PassOn,
    Accept,
    CancelLink,
    Withdraw,
}

impl Client {
    pub(super) async fn trade(&self) -> Step {
        use TradeChore::*;
        let chores = [
            (Buy, 22),
            (JoinGroup, 12),
            (LeaveGroup, 2),
            (PassOn, 45),
            (Accept, 10),
            (CancelLink, 2),
            (Withdraw, 7),
        ];
        let (performance, buyer_id, request_id) = (self.target(), self.name.clone(), self.dice.uuid());
        let (category, count) = (self.dice.pick(&self.sale.hall.venue.categories), 1 + self.dice.below(3));
        let token = || self.recall(|board| &board.links).map(|link| link.token);
        match self.dice.pick_habit(&chores).ok_or(Gone)? {
            Buy => self.buy_listed().await,
            JoinGroup => self
                .insist(message!(JoinWaitlistRequest { performance, buyer_id, category, count, request_id }))
                .await
                .map(drop),
            LeaveGroup => self
                .insist(message!(LeaveWaitlistRequest { performance, buyer_id, category, request_id }))
                .await
                .map(drop),
            PassOn => self.pass_on_tickets().await,
            Accept => self
                .insist(message!(AcceptTransferRequest {
                    performance,
                    token: token()?,
                    buyer_id,
                    request_id
                }))
                .await
                .map(drop),
            CancelLink => self
                .insist(message!(CancelTransferRequest { performance, token: token()?, request_id }))
                .await
                .map(drop),
            Withdraw => {
                let order = self.recall(|board| &board.listings)?;
                let buyer_id = self.dice.text(&["", &order.buyer_id]);
                self.insist(message!(WithdrawFromResaleRequest { name: order.name, buyer_id, request_id }))
                    .await
                    .map(drop)
            }
        }
    }

    /// A seat that was listed lately, or else a popular one.
    pub(super) fn draw_listed_seat(&self) -> u32 {
        let order = self.recall(|board| &board.listings).ok().filter(|_| self.dice.roll(0.7));
        order
            .and_then(|order| self.dice.pick_any(&order.resales))
            .map_or_else(|| self.draw_seat(&self.dice), |line| line.seat)
    }

    async fn buy_listed(&self) -> Step {
        let (performance, buyer_id, request_id) = (self.target(), self.name.clone(), self.dice.uuid());
        let hold = match self.list_holds(None).await?.pop() {
            Some(offer) => offer,
            None if self.dice.roll(0.3) => {
                self.obtain(message!(HoldBestAvailableRequest {
                    performance,
                    buyer_id,
                    count: 2,
                    request_id
                }))
                .await?
            }
            None => {
                self.obtain(message!(HoldSeatsRequest {
                    performance,
                    buyer_id,
                    seats: vec![self.draw_listed_seat()],
                    request_id
                }))
                .await?
            }
        };
        self.pay(&hold, &Credentials::default()).await.map(drop)
    }

    /// Takes a few steps with the tickets of one order, now and then two at once.
    async fn pass_on_tickets(&self) -> Step {
        let mut tickets = self.obtain(message!(ListTicketsRequest { parent: self.target() })).await?.tickets;
        tickets.retain(|ticket| !crate::model::is_alias(&ticket.buyer_id));
        let order = self.dice.pick_any(&tickets).ok_or(Gone)?.order;
        tickets.retain(|ticket| ticket.order == order);
        for _ in 0..self.dice.between(1..=3) {
            futures::future::join_all((0..self.dice.pick(&[1, 1, 2])).map(|_| self.pass_on(&tickets))).await;
        }
        Ok(())
    }

    async fn pass_on(&self, tickets: &[v1::IssuedTicket]) -> Step {
        let ticket = self.dice.pick(tickets);
        let chosen = tickets.iter().filter(|other| other.seat == ticket.seat || self.dice.roll(0.5));
        let seats: Vec<u32> = chosen.map(|ticket| ticket.seat).collect();
        let (name, buyer_id, request_id) = (ticket.order, ticket.buyer_id, self.dice.uuid());
        match self.dice.below(16) {
            0..3 => {
                let buyer_id = self.dice.text(&["", "", &buyer_id]);
                self.insist(message!(RefundOrderRequest {
                    name,
                    buyer_id,
                    seats: vec![ticket.seat],
                    request_id
                }))
                .await
                .map(drop)
            }
            3 => {
                let scan = message!(Scan {
                    id: request_id,
                    ticket: Some(Ticket::Code(ticket.code)),
                    direction: Direction::Entry.into(),
                    offline_verdict: Verdict::Valid.into()
                });
                self.insist(v1::CheckInRequest { performance: self.target(), scans: vec![scan] })
                    .await
                    .map(drop)
            }
            4..12 if ticket.transferred => self
                .insist(v1::ReturnTicketRequest { order: name, buyer_id, seats, request_id })
                .await
                .map(drop),
            4..9 => self
                .insist(message!(TransferTicketRequest { order: name, buyer_id, seats, request_id }))
                .await
                .map(drop),
            _ => {
                let order =
                    self.obtain(v1::GetOrderRequest { name: name.clone(), with_actions: false }).await?;
                let refund_account = self.draw_refund(&order, "").refund_account;
                // The payout under the most usual terms, so that other terms refuse it.
                let charges = order.charges.iter().filter(|charge| seats.contains(&charge.seat));
                let prices = charges.map(|charge| charge.price_minor - charge.discount_minor);
                let usual_minor = prices.map(|price| price - price / 10 - 500).sum();
                let payout_minor = self.dice.roll(0.25).then_some(usual_minor);
                self.insist(message!(ListForResaleRequest {
                    payout_minor,
                    name,
                    buyer_id,
                    seats,
                    refund_account,
                    request_id
                }))
                .await
                .map(drop)
            }
        }
    }
}
