//! Webhooks: the provider reports that a payment changed.
//!
//! ```text
//!  POST ──► parse ──► find its order ──► is that change durable here? ──no──► row in the store ──► 200 ──► review of the order
//!             │ invalid     │ none                │ yes                            │ store down
//!             └─► 4xx       └─► 200               └─► 200                          └─► 503, and the provider sends it again
//! ```
//!
//! Invariants: nothing is done because of what a webhook says; it only makes this node read the provider's record. So
//! repeated, late and reordered webhooks do no harm. The answer is 200 only once the webhook cannot be lost: its row is
//! durable, or the order shows the change already, or a payment of its order is under way. That payment asks the
//! provider again, or stores a row before it writes its outcome.

mod worker;

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use earlybird_engine::{OrderId, OrderStateName};
use earlybird_persistence as store;
use earlybird_persistence::{PaymentStore, PerformanceId, StoreError, WebhookRow};
use http::HeaderMap;
use parking_lot::Mutex;
use strum::{IntoStaticStr, VariantNames};
use subtle::ConstantTimeEq as _;
use tokio::sync::{Notify, Semaphore};
use tokio::time::Instant;

use super::Payments;
use super::provider::webhook::{PaymentHint, ReadWebhook, WebhookFault, WebhookMessage};
use super::tasks::{Task, WakeOutcome};
use crate::config::Gateway;
use crate::runtime::clock::Clock;
use crate::runtime::log_limit::LogLimit;
use crate::runtime::time::to_store;
use crate::runtime::traces::{self, TraceContext};
use crate::sale::directory::Directory;

/// Webhooks whose order is looked for at a time. Anybody can send them, and the store may have one connection for everything.
const LOOKUPS_MAX: usize = 4;

#[derive(Clone, Debug, PartialEq, Eq, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "lowercase")]
pub enum WebhookOutcome {
    /// Its order will be reviewed, or shows the change already.
    Taken,
    /// It waits already, or two others of its order do.
    Repeated,
    /// It is not about an order of this server.
    Ignored,
    Malformed(String),
    /// Its secret or signature is wrong, so it does not come from the provider.
    Forbidden,
    /// The store or the provider does not answer: the provider is to send it again.
    Unavailable,
}

impl WebhookOutcome {
    /// The names in metrics.
    pub const NAMES: &[&str] = Self::VARIANTS;
}

pub struct Webhooks {
    store: Arc<dyn PaymentStore>,
    clock: Arc<Clock>,
    directory: Weak<Directory>,
    payments: Arc<Payments>,
    lookups: Semaphore,
    forbidden_warnings: LogLimit,
    /// Wakes the worker when a row was stored.
    news: Notify,
    /// The orders that are reviewed now, and those whose review has just ended, with the time of its end.
    reviews: Mutex<HashMap<(PerformanceId, store::OrderId), Option<Instant>>>,
}

impl Webhooks {
    pub fn new(
        store: Arc<dyn PaymentStore>,
        clock: Arc<Clock>,
        directory: &Arc<Directory>,
        payments: Arc<Payments>,
    ) -> Arc<Self> {
        let directory = Arc::downgrade(directory);
        let lookups = Semaphore::new(LOOKUPS_MAX);
        let (news, reviews) = (Notify::new(), Mutex::default());
        Arc::new(Self {
            store,
            clock,
            directory,
            payments,
            lookups,
            forbidden_warnings: LogLimit::default(),
            news,
            reviews,
        })
    }

    /// Handles a webhook that has come to the path of a provider.
    pub async fn receive_webhook(
        &self,
        provider: Gateway,
        headers: &HeaderMap,
        body: &[u8],
    ) -> WebhookOutcome {
        let received =
            match self.payments.accounts.read_webhook(provider, headers, body, self.clock.now()).await {
                Ok(webhook) => {
                    let accepted =
                        traces::within(TraceContext::named(&webhook.id), self.accept_webhook(webhook)).await;
                    accepted.unwrap_or_else(|error| {
                        tracing::debug!(%error, "cannot take a webhook");
                        WebhookOutcome::Unavailable
                    })
                }
                Err(WebhookFault::Malformed(what)) => WebhookOutcome::Malformed(what),
                Err(WebhookFault::Forged) => self.refuse_signature(provider),
                Err(WebhookFault::Unavailable) => WebhookOutcome::Unavailable,
            };
        metrics::counter!("earlybird_webhooks_total", "outcome" => <&str>::from(&received)).increment(1);
        received
    }

    /// A deposit's wrong secret is not counted here: it may be that of an earlier account of the same hold.
    fn refuse_signature(&self, provider: Gateway) -> WebhookOutcome {
        metrics::counter!("earlybird_webhook_signatures_refused_total").increment(1);
        if self.forbidden_warnings.is_due() {
            tracing::warn!(
                provider = provider.name(),
                "a webhook has a wrong signature; check the webhook secret and the clock"
            );
        }
        WebhookOutcome::Forbidden
    }

    async fn accept_webhook(
        &self,
        ReadWebhook { id, message }: ReadWebhook,
    ) -> Result<WebhookOutcome, StoreError> {
        let (performance, order, hint) = match message {
            WebhookMessage::Other => return Ok(WebhookOutcome::Ignored),
            WebhookMessage::Payment { payment, hint } => {
                let _turn = self.lookups.acquire().await;
                // An order is durable before the provider hears of its payment, so one that is not found is another shop's.
                match self.payments.find_order(&payment).await? {
                    Some((performance, order)) => (performance, order, hint),
                    None => return Ok(WebhookOutcome::Ignored),
                }
            }
            WebhookMessage::Deposit { order_reference, secret } => {
                let _turn = self.lookups.acquire().await;
                let Some(account) = self.store.latest_deposit_account(&order_reference).await? else {
                    return Ok(WebhookOutcome::Ignored);
                };
                if !bool::from(account.secret.as_bytes().ct_eq(secret.as_bytes())) {
                    return Ok(WebhookOutcome::Forbidden);
                }
                (account.performance, OrderId(account.order.0), PaymentHint::Changed)
            }
        };
        if self.is_settled_already(&performance, order, hint) {
            return Ok(WebhookOutcome::Taken);
        }
        self.keep_webhook(&id, performance, order).await
    }

    /// Whether a webhook needs no review: the order's settlement is asking the provider anyway, or the order shows the change
    /// durably. The provider sends one for every payment and refund, and most of them end here, without a write.
    fn is_settled_already(&self, performance: &PerformanceId, order: OrderId, hint: PaymentHint) -> bool {
        if hint == PaymentHint::Trouble {
            return false;
        }
        // Without a shard here, a task of the performance is about to end, and would not ask the provider any more.
        let Some(shard) =
            self.directory.upgrade().and_then(|directory| directory.active_shard(performance.as_str()))
        else {
            return false;
        };
        // An order whose money is not the provider's may have the hold and the key of another one, which this is about.
        if shard.read_state(|state| state.order(order).is_some_and(|order| order.route.provider().is_none()))
        {
            return false;
        }
        if self.payments.tasks.wake_task(&Task::Payment(performance.clone(), order)) == WakeOutcome::Woken {
            // A payment that is captured at once does not look for news, so the state is read after the wake-up.
            let state = shard.read_state(|state| state.order(order).map(|order| order.state));
            if state == Some(OrderStateName::Paying)
                || (state == Some(OrderStateName::Paid) && hint == PaymentHint::Captured)
            {
                return true;
            }
        }
        if self.payments.awaits_account(performance, order) {
            return false;
        }
        let committed = shard.durable_sequence();
        let state = shard.read_state(|state| {
            let order = state.order(order).filter(|order| order.last_sequence <= committed)?;
            Some((order.state, order.refunded_minor == 0))
        });
        matches!(
            (state, hint),
            (Some((OrderStateName::Paid, true)), PaymentHint::Captured)
                | (
                    Some((OrderStateName::Refunding, _)),
                    PaymentHint::PartlyRefunded | PaymentHint::Cancelled
                )
                | (Some((OrderStateName::Refunded, false)), PaymentHint::Cancelled)
                | (Some((OrderStateName::Declined, _)), PaymentHint::Failed | PaymentHint::Cancelled)
        )
    }

    async fn keep_webhook(
        &self,
        transmission_id: &str,
        performance: PerformanceId,
        order: OrderId,
    ) -> Result<WebhookOutcome, StoreError> {
        let received_at = to_store(self.clock.now());
        let order = store::OrderId(order.0);
        let row = WebhookRow { transmission_id: transmission_id.into(), performance, order, received_at };
        let is_kept = self.store.take_webhook(&row).await?;
        self.news.notify_one();
        Ok(if is_kept { WebhookOutcome::Taken } else { WebhookOutcome::Repeated })
    }
}

impl Payments {
    /// Stores a row for the webhooks that woke a payment after its last question to the provider.
    pub(super) async fn keep_unanswered_webhook(&self, performance: &PerformanceId, order: OrderId) {
        let row = WebhookRow {
            transmission_id: format!("unanswered-{performance}-{order}").into(),
            performance: performance.clone(),
            order: store::OrderId(order.0),
            received_at: to_store(self.clock.now()),
        };
        self.retry_store(|| self.store.take_webhook(&row)).await;
    }
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{Action, BuyerId, HoldId, Millis, Receipt};

    use super::*;
    use crate::config::Config;
    use crate::node::node_tests::{House, command, held, hold, pay, provider};
    use crate::payments::order_reference;

    /// Money that comes late for a declined payment must not be passed over, since its hold was then paid in another way.
    #[tokio::test(flavor = "multi_thread")]
    async fn what_was_paid_outside_settles_nothing_of_the_providers() {
        let (node, shard) = House::new().start(&Config::default()).await;
        let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        let pay = Action::BeginOutsidePayment {
            buyer: BuyerId::from("ann"),
            hold: id,
            tickets: Box::default(),
            amount_minor: 1_000,
            payment_key: "key".into(),
            coupon: None,
            reference: None,
            settle_within: Millis(60_000),
        };
        shard.submit_and_wait(command(2, pay), None).await.expect("the payment begins");
        let paid = Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() };
        shard.submit_and_wait(command(3, paid), None).await.expect("it is paid");
        let is_settled =
            node.webhooks.is_settled_already(&shard.performance().id, OrderId(1), PaymentHint::Captured);
        assert!(!is_settled, "the order says nothing of the provider's money");
        node.drain().await;
    }

    /// A bank can take a deposit back while the task that has booked it still compares the order with the provider.
    #[tokio::test(flavor = "multi_thread")]
    async fn change_after_the_outcome_of_a_running_payment_needs_a_review() {
        let (_simulator, config) = provider().await;
        let house = House::new();
        let (node, shard) = house.start(&config).await;
        let performance = shard.performance().id.clone();
        let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        let (_, running) = node.payments.tasks.join_or_begin(Task::Payment(performance.clone(), OrderId(1)));
        shard.submit_and_wait(pay(2, "ann", id, "key"), None).await.expect("the payment begins");
        assert!(node.webhooks.is_settled_already(&performance, OrderId(1), PaymentHint::Changed));

        let paid = Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() };
        shard.submit_and_wait(command(3, paid), None).await.expect("it is paid");
        assert!(node.webhooks.is_settled_already(&performance, OrderId(1), PaymentHint::Captured));
        assert!(!node.webhooks.is_settled_already(&performance, OrderId(1), PaymentHint::Changed));
        drop(running);
        node.drain().await;
    }

    /// After a crash, nothing else would make the node ask about a declined order.
    #[tokio::test(flavor = "multi_thread")]
    async fn webhook_that_a_payment_has_not_followed_up_is_stored_with_its_outcome() {
        let (_simulator, config) = provider().await;
        let house = House::new();
        let (node, shard) = house.start(&config).await;
        let (performance, order) = (shard.performance().id.clone(), OrderId(1));
        let id = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
        let task = Task::Payment(performance.clone(), order);
        let running = node.payments.tasks.join_or_begin(task.clone()).1.expect("nobody runs it");
        let declined = pay(2, "ann", id, "sim.REJECT_CARD_PAYMENT.1");
        shard.submit_and_wait(declined, None).await.expect("the payment begins");
        assert!(node.webhooks.is_settled_already(&performance, order, PaymentHint::Captured));

        node.payments.run_payment(&performance, order, false, &running).await.expect("it has an outcome");
        let rows = node.payments.store.open_webhooks(None, 2).await.unwrap();
        assert_eq!(rows.iter().map(|row| row.order.0).collect::<Vec<_>>(), [order.0]);
        assert_eq!(node.payments.tasks.wake_task(&task), WakeOutcome::TooLate);
        assert!(!node.webhooks.has_settled_order(&rows[0]).await, "the outcome may not be written yet");
        drop(running);
        assert!(node.webhooks.has_settled_order(&rows[0]).await);
        node.drain().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_few_webhooks_ask_the_store_at_a_time() {
        let house = House::new();
        let (node, _) = house.start(&Config::default()).await;
        let order = order_reference(&"carmen".into(), None, HoldId(1));
        let payment = serde_json::json!({ "paymentKey": "key", "orderId": order, "status": "DONE" });
        for body in [
            serde_json::json!({ "eventType": "PAYMENT_STATUS_CHANGED", "data": payment }),
            serde_json::json!({ "secret": "s", "status": "DONE", "orderId": order }),
        ] {
            let body = body.to_string();
            let others = node.webhooks.lookups.acquire_many(LOOKUPS_MAX as u32).await.unwrap();
            let headers =
                HeaderMap::from_iter([("tosspayments-webhook-transmission-id".parse().unwrap(), 7.into())]);
            let mut received =
                Box::pin(node.webhooks.receive_webhook(Gateway::Toss, &headers, body.as_bytes()));
            let is_free = async {
                for _ in 0..20 {
                    node.store.view().await.unwrap();
                }
            };
            tokio::select! {
                outcome = &mut received => panic!("it has asked for {body}: {outcome:?}"),
                () = is_free => {}
            }
            drop(others);
            assert_eq!(received.await, WebhookOutcome::Ignored);
        }
        node.drain().await;
    }
}
