//! The steps of a review: compares one order with the provider's record of its payment, and records the result. `runner.rs`
//! repairs a difference between these steps.

use std::sync::atomic::Ordering;
use std::time::Duration;

use earlybird_engine::{
    Action, OrderId, OrderStateName, OrderView, RefundReason, RefundState, ResaleStage, State,
};
use earlybird_persistence::PerformanceId;

use super::compare::{Comparison, Difference, DifferenceKind, OrderFacts};
use super::journal::{JournalOutcome, OutOfReach};
use super::reference::payment_name_of;
use super::{BankRefund, GatewayError, Payments, paid_outside, repeated_key};

/// Longest review, so that an order which the provider or the store says nothing about cannot block all others.
pub(super) const REVIEW_MAX: Duration = Duration::from_secs(30);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ReviewOutcome {
    /// The order and the record agree, or there is no such order.
    Agrees,
    /// They differed, and were repaired. The order is the one that the money belongs to, of those with the same payment key.
    Repaired(OrderId, Difference),
    /// They differ still.
    Differs(OrderId, Difference),
}

/// Why a review has no outcome.
#[derive(Debug, derive_more::From)]
pub(super) enum ReviewError {
    /// This node cannot read the performance.
    OutOfReach(OutOfReach),
    /// The provider gave no definite answer.
    #[from]
    Provider(GatewayError),
}

/// An order beside the provider's record of its payment.
pub(super) struct ComparedOrder {
    /// The one that the money belongs to, of those with the same payment key.
    pub(super) order: OrderId,
    /// None if there is no such order.
    pub(super) facts: Option<OrderFacts>,
    pub(super) comparison: Comparison,
    /// Whether the provider has the payment.
    is_found: bool,
    /// Whether the last bank transfer to the buyer has arrived.
    is_bank_refund_completed: bool,
    /// Whether it has paid back more than the order has booked.
    pub(super) has_unbooked_refund: bool,
    /// By how much, unless a dispute is open or a refund is not paid yet.
    unbooked_minor: i64,
    /// Whether the order was read from its row.
    pub(super) is_forgotten: bool,
}

impl Payments {
    /// Compares the provider's record of an order's payment with the order that the money belongs to.
    pub(super) async fn compare_with_provider(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<ComparedOrder, ReviewError> {
        let look = |state: &State| read_order_facts(performance, state, order);
        loop {
            let before = self.read_state(performance, look).await.map_err(ReviewError::OutOfReach)?;
            let compared = self.compare_once(performance, order, before.clone()).await?;
            // A refund may have been made while the call waited for its turn at the provider.
            if !compared.has_unbooked_refund
                || before == self.read_state(performance, look).await.map_err(ReviewError::OutOfReach)?
            {
                return Ok(compared);
            }
        }
    }

    /// `known` is none for an order that the state has forgotten.
    async fn compare_once(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        known: Option<Vec<(OrderId, OrderFacts)>>,
    ) -> Result<ComparedOrder, ReviewError> {
        // The state may be ahead of the journal. That does no harm: a repair is journalled behind the entries that it read.
        let (orders, is_forgotten) = match known {
            Some(orders) => (orders, false),
            None => {
                (self.read_forgotten_facts(performance, order).await.map_err(ReviewError::OutOfReach)?, true)
            }
        };
        let without_payment = ComparedOrder {
            order,
            facts: None,
            comparison: Comparison::Agree,
            is_found: false,
            is_bank_refund_completed: false,
            has_unbooked_refund: false,
            unbooked_minor: 0,
            is_forgotten,
        };
        let Some(routed) = repeated_key::find_routed(&orders) else { return Ok(without_payment) };
        let record = self.call_provider(self.accounts.find_payment(&routed.payment, &routed.route)).await?;
        let Some((order, facts)) = repeated_key::find_owner(orders, record.as_ref()) else {
            return Ok(without_payment);
        };
        let comparison = match facts.compare_with_record(record.as_ref()) {
            // Money for a forgotten order buys no seats: it goes back.
            Comparison::Differ(late) if is_forgotten && late.kind == DifferenceKind::CapturedLate => {
                Comparison::Differ(Difference { kind: DifferenceKind::CapturedOtherwise, ..late })
            }
            comparison => comparison,
        };
        let has_unbooked_refund = record.as_ref().is_some_and(|record| facts.has_unbooked_refund(record));
        let settled = record
            .as_ref()
            .filter(|record| has_unbooked_refund && !record.has_open_dispute() && record.sum_unfunded() == 0);
        Ok(ComparedOrder {
            order,
            unbooked_minor: settled
                .map_or(0, |record| facts.balance_minor().saturating_sub(record.balance_minor)),
            facts: Some(facts),
            comparison,
            is_found: record.is_some(),
            is_bank_refund_completed: record
                .is_some_and(|record| record.bank_refund == BankRefund::Completed),
            has_unbooked_refund,
            is_forgotten,
        })
    }

    /// Books kept fees as lost if the provider has paid them back. That needs no person, unless the money could be for a seat that the
    /// order still has. Returns whether it has booked any.
    pub(super) async fn book_lost_fees(&self, performance: &PerformanceId, compared: &ComparedOrder) -> bool {
        let (order, unbooked_minor) = (compared.order, compared.unbooked_minor);
        let Some(facts) =
            compared.facts.as_ref().filter(|facts| unbooked_minor > 0 && facts.fees_minor >= unbooked_minor)
        else {
            return false;
        };
        let is_fee = |state: &State| {
            let last = state.refunds_of(order).last()?;
            let is_of_booking = last.reason == RefundReason::PaidByProvider
                && *last.state == RefundState::Completed
                && last.fee_minor == unbooked_minor;
            Some(facts.state == OrderStateName::Refunded || is_of_booking)
        };
        let lose = Action::LoseFees { order, kept_minor: facts.fees_minor, lost_minor: unbooked_minor };
        self.read_state(performance, is_fee).await == Ok(Some(true))
            && self.write_to_journal(performance, lose).await == JournalOutcome::Written
    }

    /// Keeps what a review has found out of an order. A difference that the node can repair is left to its next review.
    pub(super) async fn record_comparison(&self, performance: &PerformanceId, compared: &ComparedOrder) {
        let Some(facts) = &compared.facts else { return };
        match &compared.comparison {
            // While a refund is under way nothing is compared.
            Comparison::Agree if facts.state == OrderStateName::Refunding => {}
            // A difference that `changed_account.rs` has listed stays until the payment is settled.
            Comparison::Agree if facts.state == OrderStateName::Paying && !compared.is_found => {}
            // Nearly all orders agree, so the store is only called while there are differences.
            Comparison::Agree if !self.has_differences.load(Ordering::Relaxed) => {}
            // A payment that the provider does not find ends no difference: it may be in another merchant account.
            Comparison::Agree if !compared.is_found => {
                let known = self.retry_store(|| self.store.difference(&facts.payment.payment_key)).await;
                if known.is_some_and(|known| &*known.kind == DifferenceKind::NotCompared.as_str()) {
                    self.forget_difference(&facts.payment).await;
                }
            }
            Comparison::Agree => {
                if !self.is_bank_refund_owed(facts, compared.is_bank_refund_completed).await {
                    self.forget_difference(&facts.payment).await;
                }
            }
            Comparison::Differ(difference) if !difference.kind.is_repairable() => {
                let order = Some((performance.clone(), compared.order));
                if compared.is_found {
                    self.retry_store(|| self.keep_difference(order.clone(), &facts.payment, difference))
                        .await;
                } else {
                    self.retry_store(|| {
                        self.keep_difference_without_record(order.clone(), &facts.payment, difference)
                    })
                    .await;
                }
            }
            Comparison::Differ(_) => {}
        }
    }
}

/// Why the provider has last refused a refund that the house owes, if it has.
fn last_refusal(state: &State, order: &OrderView<'_>) -> Box<str> {
    let is_owed = |reason| match order.state {
        OrderStateName::Declined => reason == RefundReason::LateCapture,
        _ => state.cancelled_at().is_some() || sum_resale_debt(order) > 0,
    };
    let refusals = state.refunds_of(order.order).filter_map(|refund| match refund.state {
        RefundState::Failed(code) if is_owed(refund.reason) => Some(code.clone()),
        _ => None,
    });
    refusals.last().unwrap_or_default()
}

fn sum_resale_debt(order: &OrderView<'_>) -> i64 {
    order.resales.iter().filter(|line| line.stage() == ResaleStage::Owed).map(|line| line.payout_minor).sum()
}

/// Reads all orders of the provider that share hold and payment key with this one. None when there is no such order.
fn read_order_facts(
    performance: &PerformanceId,
    state: &State,
    order: OrderId,
) -> Option<Vec<(OrderId, OrderFacts)>> {
    let facts = |view: OrderView<'_>| OrderFacts {
        payment: payment_name_of(performance, state, &view),
        route: view.route.provider().cloned().unwrap_or_default(),
        state: view.state,
        amount_minor: view.amount_minor,
        refunded_minor: view.refunded_minor,
        outside_minor: paid_outside::sum_in_state(state, view.order),
        fees_minor: view.fees_minor,
        currency: state.settings().currency.to_string(),
        is_deposit: view.deposit_deadline.is_some(),
        is_reverted: state.refunds_of(view.order).any(|it| it.reason == RefundReason::DepositReverted),
        refusal: last_refusal(state, &view),
        resale_debt_minor: if state.cancelled_at().is_none() { sum_resale_debt(&view) } else { 0 },
    };
    let named = state.order(order)?;
    let is_sent =
        |view: &OrderView<'_>| view.route.provider().is_some() && view.payment_key == named.payment_key;
    let sent = state.orders_of_hold(named.hold).filter(is_sent);
    Some(sent.map(|view| (view.order, facts(view))).collect())
}
