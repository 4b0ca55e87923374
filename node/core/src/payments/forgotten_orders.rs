//! Orders that were declined long ago are no longer in memory. They are compared with the provider's record by their rows, and money that
//! is found for one goes back as a wrong amount does: nobody expects its seats any more.

use earlybird_engine::OrderId;
use earlybird_persistence::{self as store, PerformanceId, StoreError};

use super::bill::Bill;
use super::compare::OrderFacts;
use super::find_order::read_all_facts;
use super::journal::OutOfReach;
use super::reference::{payment_name, read_route};
use super::{Charge, Payments};

impl Payments {
    /// What a forgotten order was to be charged; none for any other.
    pub(super) async fn read_forgotten_bill(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<Bill>, OutOfReach> {
        if self.read_state(performance, |state| state.has_forgotten(order).then_some(())).await?.is_none() {
            return Ok(None);
        }
        let row = self.read_unless_damaged(|| self.store.order(performance, store::OrderId(order.0))).await?;
        Ok(row.map(|row| {
            let (amount_minor, currency) = (row.amount_minor, row.currency.to_string());
            let charge = Charge {
                payment: payment_name(&row),
                route: read_route(&row),
                amount_minor,
                currency,
                idempotency_key: String::new(),
            };
            Bill { order, charge }
        }))
    }

    /// The orders that have the payment of a forgotten one; none for any other.
    pub(super) async fn read_forgotten_facts(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Vec<(OrderId, OrderFacts)>, OutOfReach> {
        let Some(bill) = self.read_forgotten_bill(performance, order).await? else { return Ok(Vec::new()) };
        Ok(read_all_facts(&self.read_unless_damaged(|| self.read_rows_of(&bill.charge.payment)).await?))
    }

    /// Reads until the store answers. A damaged row stays damaged.
    async fn read_unless_damaged<T, F>(&self, read: impl Fn() -> F) -> Result<T, OutOfReach>
    where
        F: Future<Output = Result<T, StoreError>>,
    {
        let read_once = || async {
            match read().await {
                Err(StoreError::Corrupt { .. }) => Ok(Err(OutOfReach::Unreadable)),
                rows => rows.map(Ok),
            }
        };
        self.retry_store(read_once).await
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use std::time::Duration;

    use earlybird_engine::{Action, HoldId, Millis, Rejection, Timestamp};
    use toss_sim::ledger::Ledger;

    use super::*;
    use crate::node::Node;
    use crate::node::node_tests::{House, command, held, hold, pay, provider};
    use crate::payments::compare::DifferenceKind;
    use crate::payments::{PaymentOutcome, Window};
    use crate::sale::old_orders::forget_old_orders;
    use crate::sale::reply::Failure;
    use crate::sale::shard::Shard;

    /// The provider says no, and takes the money all the same.
    const LATE_KEY: &str = "sim.done-REJECT_CARD_PAYMENT.1";

    /// Order 1 is declined and given up, order 2 is paid, and a day passes. Returns the hour in which that happened.
    async fn decline_long_ago(node: &Node, shard: &Arc<Shard>, key: &str) -> Window {
        let began_at = node.clock.now();
        let buy = async |number: u8, buyer: &str, key: &str| {
            let hold = held(shard.submit_and_wait(hold(number, buyer, number.into()), None).await);
            shard
                .submit_and_wait(pay(number + 10, buyer, hold, key), None)
                .await
                .expect("the payment begins");
            (hold, node.payments.settle_payment(shard, OrderId(number.into())).await)
        };
        let (hold, outcome) = buy(1, "ann", key).await;
        assert!(matches!(outcome, PaymentOutcome::Declined { .. }), "{outcome:?}");
        let release = Action::ReleaseHold { buyer: "ann".into(), hold };
        shard.submit_and_wait(command(20, release), None).await.expect("it lives");
        assert_eq!(buy(2, "ben", "key").await.1, PaymentOutcome::Paid);
        node.clock.advance(Duration::from_secs(25 * 3_600));
        forget_old_orders(&node.directory).await;
        Window { from: Timestamp(began_at.0 - 60_000), to: began_at.plus(Millis(3_600_000)) }
    }

    async fn read_difference(node: &Node, key: &str) -> Option<Box<str>> {
        node.store.difference(key).await.expect("the store answers").map(|difference| difference.kind)
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn money_that_is_found_for_a_forgotten_order_goes_back() {
        let (simulator, config) = provider().await;
        let house = House::new();
        let (node, shard) = house.start(&config).await;
        let window = decline_long_ago(&node, &shard, LATE_KEY).await;
        assert!(shard.read_state(|state| state.has_forgotten(OrderId(1))));
        let answer = shard.submit_and_wait(pay(11, "ann", HoldId(1), LATE_KEY), None).await;
        assert_eq!(
            answer,
            Err(Failure::Rejected(Rejection::HoldNotFound)),
            "no answer names the order any more"
        );

        let summary =
            node.reconciliation.reconcile_window(window, false, &|_| {}).await.expect("it is compared");
        let kinds: Vec<_> = summary.findings.iter().map(|finding| finding.difference.kind).collect();
        assert_eq!(kinds, [DifferenceKind::CapturedOtherwise]);
        let summary =
            node.reconciliation.reconcile_window(window, true, &|_| {}).await.expect("it is compared");
        assert_eq!((summary.repaired, summary.left), (1, 0), "{summary:?}");
        assert_eq!(simulator.provider().read(Ledger::totals).refunded_amount, 1_000);
        assert_eq!(read_difference(&node, LATE_KEY).await, None);

        let report = node.audit_performance(&shard.performance().id).await.expect("it is audited");
        assert!(report.clean, "{report:?}");
        let before = shard.read_state(|state| state.snapshot());
        node.drain().await;
        let (node, shard) = house.start(&config).await;
        assert!(before == shard.read_state(|state| state.snapshot()), "I12");
        node.drain().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn money_that_the_provider_does_not_give_back_stays_a_difference() {
        let (simulator, config) = provider().await;
        let house = House::new();
        let (node, shard) = house.start(&config).await;
        let key = "sim.done-REJECT_CARD_PAYMENT.cancel-NOT_CANCELABLE_PAYMENT.1";
        let window = decline_long_ago(&node, &shard, key).await;
        node.reconciliation.reconcile_window(window, true, &|_| {}).await.expect("it is compared");
        assert_eq!(read_difference(&node, key).await.as_deref(), Some("CAPTURED_OTHERWISE"));

        // The provider refuses only once.
        node.reconciliation.review_differences(node.clock.now()).await.expect("the store answers");
        assert_eq!(simulator.provider().read(Ledger::totals).refunded_amount, 1_000);
        assert_eq!(read_difference(&node, key).await, None);
        node.drain().await;
    }
}
