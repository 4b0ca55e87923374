//! Tries random actions on an order. Each must succeed exactly if the order's actions have offered it, and for the amount that they told.

use anyhow::{Context as _, Result, ensure};
use earlybird_proto::v1::mail_message::Kind;
use earlybird_proto::v1::refund_policy::Fee;
use earlybird_proto::{Reason, v1};

use super::{Client, PRICE_MINOR};
use crate::mail_server::address_of;
use crate::methods::{Rpc, message};
use crate::model::{to_time, wire_span};
use crate::world::DAY_MS;

const STEPS: u32 = 8;
const PAYER: &str = "ann";
const REFUND_FEE_MINOR: i64 = 300;
/// After a fee of 10% and 100.
const PAYOUT_MINOR: i64 = PRICE_MINOR * 9 / 10 - 100;

impl Client {
    pub(super) async fn drill_actions(&self) -> Result<()> {
        let (dice, close_before_start) = (&self.dice, wire_span(DAY_MS * 3 / 2));
        let terms = v1::Performance {
            exchanges_max: dice.below(3),
            refund_policy: Some(message!(RefundPolicy {
                buyers_forbidden: dice.roll(0.3),
                fee: Some(Fee::FeePerSeatMinor(REFUND_FEE_MINOR))
            })),
            transfer_policy: dice.roll(0.85).then_some(v1::TransferPolicy { close_before_start }),
            return_policy: Some(v1::ReturnPolicy::default()),
            resale_policy: dice.roll(0.85).then_some(v1::ResalePolicy {
                close_before_start,
                only_when_sold_out: dice.roll(0.15),
                fee_basis_points: 1_000,
                fee_per_seat_minor: 100,
            }),
            ..self.draft_spare_terms(4 + STEPS, self.now_ms() - DAY_MS).await?
        };
        let terms = self.create_spare(terms).await?;
        let name = self.buy_spare(&terms.name, PAYER, vec![0, 1, 2, 3], "").await?.name;
        let (mut exchanges_left, closes_at) =
            (terms.exchanges_max, to_time(terms.start_time).map(|at| at - DAY_MS * 3 / 2));
        for free_seat in 4..4 + STEPS {
            let get = v1::GetOrderRequest { name: name.clone(), with_actions: true };
            let order = self.demand_soon(get, |order| order.state() != v1::order::State::Refunding).await?;
            let actions = order.actions.context("an order has no actions")?;
            ensure!(
                actions.exchanges_left == exchanges_left,
                "{exchanges_left} exchanges are left, but {actions:?}"
            );
            let line = dice.pick(&actions.lines);
            let (name, buyer_id, seats, request_id) =
                (name.clone(), PAYER.to_owned(), vec![line.seat], dice.uuid());
            match dice.below(6) {
                0 => {
                    let refund = message!(RefundOrderRequest { name, buyer_id, seats, request_id });
                    let due = (to_time(terms.start_time), PRICE_MINOR - REFUND_FEE_MINOR);
                    self.try_action(line.refund, due, refund).await?;
                }
                1 => {
                    let exchange = message!(ExchangeSeatsRequest {
                        name,
                        buyer_id,
                        old_seats: seats,
                        new_seats: vec![free_seat],
                        request_id
                    });
                    let done = self
                        .try_action(line.exchange, (to_time(terms.phases[0].close_time), 0), exchange)
                        .await?;
                    exchanges_left -= u32::from(done.is_some());
                }
                2 | 3 => {
                    let recipient_email = if self.sale.profile.has_mail {
                        address_of(&self.draw_spare_id())
                    } else {
                        String::new()
                    };
                    let offer = v1::TransferTicketRequest {
                        order: name,
                        buyer_id,
                        seats,
                        request_id,
                        recipient_email,
                    };
                    let known = self.count_letters();
                    if let Some(link) = self.try_action(line.transfer, (closes_at, 0), offer.clone()).await? {
                        if self.sale.profile.has_mail {
                            self.await_letter(known, Kind::TransferOffered, &offer.recipient_email).await?;
                        }
                        self.follow_link(&terms.name, link).await?;
                    }
                }
                _ => {
                    let quote = v1::QuoteResaleRequest { name, buyer_id, seats };
                    if let Some(told) =
                        self.try_action(line.resale, (closes_at, PAYOUT_MINOR), quote.clone()).await?
                    {
                        ensure!(
                            (to_time(told.close_time), told.payout_minor) == (closes_at, PAYOUT_MINOR),
                            "{told:?}"
                        );
                        self.resell(&terms.name, quote, order.refunded_minor).await?;
                    }
                }
            }
        }
        Ok(())
    }

    /// `due` is the deadline and the amount that an allowed action must have.
    async fn try_action<R: Rpc>(
        &self,
        action: Option<v1::OrderAction>,
        due: (Option<u64>, i64),
        request: R,
    ) -> Result<Option<R::Reply>> {
        let action = action.context("a line lacks an action")?;
        if !action.allowed {
            let reason = Reason::from_str_name(&action.reason).context("a refused action has no reason")?;
            return self.demand_refusal(request, reason).await.map(|_| None);
        }
        ensure!((to_time(action.close_time), action.amount_minor) == due, "{action:?} must have {due:?}");
        self.demand(request).await.map(Some)
    }

    /// Leaves the link open, cancels it, or accepts it.
    async fn follow_link(&self, performance: &str, link: v1::TicketTransfer) -> Result<()> {
        let (performance, token, request_id) = (performance.to_owned(), link.token.clone(), self.dice.uuid());
        let (get, list) = (
            v1::GetTransferRequest { performance: performance.clone(), token: token.clone() },
            v1::ListTransfersRequest { order: link.order.clone() },
        );
        self.demand_such(get.clone(), |told| *told == link).await?;
        self.demand_such(list.clone(), |told| told.transfers.last() == Some(&link)).await?;
        match self.dice.below(3) {
            0 => return Ok(()),
            1 => self.demand(message!(CancelTransferRequest { performance, token, request_id })).await?,
            _ => {
                self.demand(message!(AcceptTransferRequest {
                    performance,
                    token,
                    buyer_id: "bob".into(),
                    request_id
                }))
                .await?
            }
        };
        self.demand_refusal(get, Reason::TransferNotFound).await?;
        self.demand_such(list, |told| !told.transfers.contains(&link)).await.map(drop)
    }

    /// Lists a seat, which another buyer may then buy.
    async fn resell(
        &self,
        performance: &str,
        quote: v1::QuoteResaleRequest,
        refunded_minor: i64,
    ) -> Result<()> {
        let v1::QuoteResaleRequest { name, buyer_id, seats } = quote;
        self.demand(message!(ListForResaleRequest {
            name: name.clone(),
            buyer_id,
            seats: seats.clone(),
            request_id: self.dice.uuid()
        }))
        .await?;
        if self.dice.roll(0.5) {
            self.buy_spare(performance, "cleo", seats, "").await?;
            let get = v1::GetOrderRequest { name, with_actions: false };
            self.demand_soon(get, |order| order.refunded_minor == refunded_minor + PAYOUT_MINOR).await?;
        }
        Ok(())
    }
}
