//! The box office and customer service.

use earlybird_proto::v1;

use super::buyer::Credentials;
use super::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::model::wire_time;
use crate::world::DAY_MS;

#[derive(Clone, Copy, Debug)]
enum CounterChore {
    Sell,
    GiveAway,
    MoveBuyer,
    CorrectChannel,
    RefundAsAdmin,
    BookRefund,
    Settle,
    EndRefund,
    NameAccount,
    CancelDeposit,
    ListOrders,
}

impl Client {
    pub(super) async fn serve_counter(&self) -> Step {
        use CounterChore::*;
        let chores = [
            (Sell, 20),
            (GiveAway, 10),
            (MoveBuyer, 12),
            (CorrectChannel, 4),
            (RefundAsAdmin, 16),
            (BookRefund, 10),
            (Settle, 8),
            (EndRefund, 4),
            (NameAccount, 10),
            (CancelDeposit, 3),
            (ListOrders, 5),
        ];
        let (chore, order) =
            (self.dice.pick_habit(&chores).ok_or(Gone)?, || self.recall(|board| &board.orders));
        match chore {
            Sell => self.sell_at_counter().await?,
            GiveAway => self.give_away().await?,
            MoveBuyer => drop(self.exchange(&order()?, "", &Credentials::default()).await?),
            CorrectChannel => self.correct_channel(order()?.name).await?,
            RefundAsAdmin => drop(self.refund(&order()?, "").await?),
            BookRefund => self.book_refund(&order()?).await?,
            Settle => {
                let order =
                    self.obtain(v1::GetOrderRequest { name: order()?.name, with_actions: false }).await?;
                drop(if order.refunds.is_empty() {
                    self.settle_payment(&order).await?
                } else {
                    self.settle_refund(&order).await?
                });
            }
            NameAccount => self.name_account().await?,
            EndRefund => {
                let refunding = message!(ListOrdersRequest {
                    parent: self.target(),
                    states: vec![v1::order::State::Refunding.into()]
                });
                let order = self.obtain(refunding).await?.orders.pop().map_or_else(order, Ok)?;
                self.insist(v1::EndRefundRequest { name: order.name, reason: "stuck".into() }).await?.ok();
            }
            CancelDeposit => drop(
                self.insist(message!(CancelDepositRequest {
                    name: order()?.name,
                    request_id: self.dice.uuid()
                }))
                .await?,
            ),
            ListOrders => self.list_orders().await?,
        }
        Ok(())
    }

    async fn sell_at_counter(&self) -> Step {
        let (first, performance, request_id) = (self.draw_listed_seat(), self.target(), self.dice.uuid());
        let (buyer_id, allotment) = (
            self.dice.pick(&[self.dice.pick(&self.sale.buyers), "walk-in".into()]),
            self.draw_allotment(first),
        );
        let (seats, (category, zone)) = (self.draw_seats(first), self.draw_filter(first));
        let hold = match self.dice.below(10) {
            0..2 => self.recall(|board| &board.holds)?,
            2..5 => {
                self.obtain(message!(HoldBestAvailableRequest {
                    performance,
                    buyer_id,
                    count: 2,
                    category,
                    zone,
                    request_id,
                    allotment,
                    box_office: true
                }))
                .await?
            }
            5..7 => {
                let expire_time =
                    wire_time(self.now_ms() + self.dice.pick(&[700, 4_000, 9_000, 15 * DAY_MS]));
                self.obtain(message!(CreateLongHoldRequest {
                    performance,
                    buyer_id,
                    seats,
                    allotment,
                    expire_time,
                    request_id
                }))
                .await?
            }
            _ => {
                self.obtain(message!(HoldSeatsRequest {
                    performance,
                    buyer_id,
                    seats,
                    request_id,
                    allotment,
                    box_office: true
                }))
                .await?
            }
        };
        self.think().await?;
        let (v1::QuotePriceRequest { hold, buyer_id, coupon, tickets, .. }, amount_minor) =
            self.choose_tickets(&hold, &hold.buyer_id, &Credentials::default()).await?;
        let channel =
            self.dice.pick(&[v1::SalesChannel::BoxOfficeCash, v1::SalesChannel::BoxOfficeCard]).into();
        let (reference, request_id) = (self.dice.text(&["", "A-1"]), self.dice.uuid());
        let sold = self.insist(v1::SellHoldRequest {
            hold,
            buyer_id,
            amount_minor,
            channel,
            tickets,
            coupon,
            reference,
            request_id,
            contact: None,
        });
        match sold.await? {
            Ok(order) if self.dice.roll(0.2) => self.correct_channel(order.name).await,
            _ => Ok(()),
        }
    }

    async fn correct_channel(&self, name: String) -> Step {
        let channel =
            self.dice.pick(&[v1::SalesChannel::BoxOfficeCash, v1::SalesChannel::BoxOfficeCard]).into();
        let (reason, request_id) = (self.dice.text(&["", "wrong button"]), self.dice.uuid());
        self.insist(v1::CorrectChannelRequest { name, channel, reason, request_id }).await.map(drop)
    }

    /// For a refund that the house has begun, and that waits for an account.
    async fn name_account(&self) -> Step {
        let refunding = message!(ListOrdersRequest {
            parent: self.target(),
            states: vec![v1::order::State::Refunding.into()]
        });
        let waits = |order: &v1::Order| {
            order.refunds.iter().any(|refund| refund.state() == v1::refund::State::AwaitingAccount)
        };
        let order = self.obtain(refunding).await?.orders.into_iter().find(waits).ok_or(Gone)?;
        let draft = self.draw_refund(&order, &self.dice.text(&["", &order.buyer_id]));
        self.insist(v1::RefundOrderRequest { seats: Vec::new(), fee_minor: None, ..draft }).await.map(drop)
    }

    async fn give_away(&self) -> Step {
        let first = self.draw_seat(&self.dice);
        let (buyer_id, allotment) = (self.dice.pick(&self.sale.buyers), self.draw_allotment(first));
        let mut gift = message!(IssueComplimentaryRequest {
            performance: self.target(),
            buyer_id,
            allotment,
            note: "press".into(),
            request_id: self.dice.uuid()
        });
        if self.dice.roll(0.5) {
            gift.seats = self.draw_seats(first);
        } else {
            (gift.count, (gift.category, gift.zone)) = (1 + self.dice.below(3), self.draw_filter(first));
        }
        self.insist(gift).await.map(drop)
    }

    /// Books money that went back in cash or in the provider's console. The latter is sometimes untrue.
    async fn book_refund(&self, order: &v1::Order) -> Step {
        let is_by_provider = self.dice.roll(0.6);
        let refund = v1::RefundOrderRequest {
            paid_outside: !is_by_provider,
            paid_by_provider: is_by_provider,
            refund_account: None,
            ..self.draw_refund(order, "")
        };
        let quote = v1::QuoteRefundRequest {
            name: order.name.clone(),
            buyer_id: String::new(),
            seats: refund.seats.clone(),
            fee_minor: refund.fee_minor,
        };
        let quote = self.obtain(quote).await?;
        // A lost dispute takes the fee too.
        let amount_minor = self.dice.pick(&[quote.amount_minor, quote.amount_minor, quote.paid_minor]);
        if is_by_provider && amount_minor > 0 && self.dice.roll(0.8) {
            self.told.lock().refunded_by_hand.push(order.payment_key.clone());
            self.cancel_in_console(&order.payment_key, amount_minor).await;
            self.think().await?;
        }
        self.insist(refund).await.map(drop)
    }
}
