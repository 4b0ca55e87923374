//! With `--simulate-payments`, this stands in for a payment service in currencies that Toss Payments does not take. No money moves.
//!
//! `BeginPayment` leaves an order `PAYING`, and `RefundOrder` leaves it `REFUNDING`, until a cashier reports the outcome.

use std::collections::BTreeSet;
use std::time::Duration;

use earlybird_proto::v1::order::State;
use earlybird_proto::v1::{self, MoneyOutcome};
use parking_lot::Mutex;

use crate::catalogue::performance_of;
use crate::node::{NodeClient, Outcome};

const POLL_EVERY: Duration = Duration::from_secs(2);
/// Payment keys choose their outcome as at the provider's simulator.
const DECLINED: &str = "REJECT_CARD_PAYMENT";
const ANSWER_LOST: &str = "silent-done";

pub(crate) struct SimulatedBank {
    node: NodeClient,
    performances: Mutex<BTreeSet<String>>,
}

impl SimulatedBank {
    pub(crate) fn new(node: NodeClient) -> Self {
        Self { node, performances: Mutex::default() }
    }

    /// Polls the order's performance for lost answers, and for refunds that the console or a cancellation began.
    pub(crate) fn watch(&self, order: &v1::Order) {
        if is_own(order) {
            self.performances.lock().insert(performance_of(&order.name).to_owned());
        }
    }

    /// Settles an order that the shop has just changed. After a failure it waits for the next poll.
    pub(crate) async fn settle(&self, order: v1::Order) -> v1::Order {
        self.watch(&order);
        if order.state() == State::Paying && order.payment_key.contains(ANSWER_LOST) {
            return order;
        }
        self.report(&order)
            .await
            .inspect_err(|error| tracing::warn!("cannot settle {}: {error}", order.name))
            .unwrap_or(order)
    }

    pub(crate) async fn poll(&self) {
        loop {
            tokio::time::sleep(POLL_EVERY).await;
            let performances = self.performances.lock().clone();
            for performance in performances {
                if let Err(error) = self.settle_waiting(&performance).await {
                    tracing::warn!("cannot settle the orders of {performance}: {error}");
                    // Polling resumes when one of its orders is opened again.
                    self.performances.lock().remove(&performance);
                }
            }
        }
    }

    async fn settle_waiting(&self, parent: &str) -> Outcome<()> {
        let states = vec![State::Paying.into(), State::Refunding.into()];
        let ask = |page_token| v1::ListOrdersRequest {
            parent: parent.into(),
            states: states.clone(),
            page_size: 1_000,
            page_token,
            ..Default::default()
        };
        for order in self.node.list_all(ask, |page| (page.orders, page.next_page_token)).await? {
            self.report(&order).await?;
        }
        Ok(())
    }

    async fn report(&self, order: &v1::Order) -> Outcome<v1::Order> {
        let (name, moved) = (order.name.clone(), MoneyOutcome::Moved.into());
        let pending = order.refunds.iter().find(|refund| refund.state() == v1::refund::State::Pending);
        match (is_own(order), order.state(), pending) {
            (true, State::Paying, _) => {
                let (outcome, reason) = if order.payment_key.contains(DECLINED) {
                    (MoneyOutcome::Refused.into(), DECLINED)
                } else {
                    (moved, "")
                };
                self.node
                    .call(v1::SettlePaymentRequest {
                        name,
                        outcome,
                        reason: reason.into(),
                        ..Default::default()
                    })
                    .await
            }
            (true, _, Some(refund)) => {
                self.node
                    .call(v1::SettleRefundRequest {
                        name,
                        refund: refund.number,
                        outcome: moved,
                        ..Default::default()
                    })
                    .await
            }
            _ => Ok(order.clone()),
        }
    }
}

/// Orders of the provider, or of a real payment service, are not this bank's.
fn is_own(order: &v1::Order) -> bool {
    order.settle_deadline.is_some() && order.payment_key.starts_with("sim.")
}
