//! Work at the payment provider that a durable entry makes due, and how much of it one organiser may have waiting.

use std::sync::Arc;

use earlybird_engine::{Action, OrderId, RefundBy, RefundId};
use earlybird_persistence::PerformanceId;
use earlybird_proto::names::organiser_of;

use crate::runtime::per_organiser::PerOrganiser;

/// Multiplied by `payments.concurrency_max`, this is how many payments of one organiser may wait; and as many refunds.
const WAITING_PER_CALL_MAX: usize = 8;

/// A payment or refund that has begun and must be settled with the provider.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DueSettlement {
    Payment(OrderId),
    Refund(RefundId),
    /// The virtual account of the order is to be closed.
    CancelledDeposit(OrderId),
    /// The bank account for the order's payout may be needed no more.
    EndedListing(OrderId),
}

/// Counts the payments and refunds of each organiser that wait for the provider. Each has a task, also after its caller has hung up.
/// Refunds are counted apart: those that the provider refuses are tried for a day, and must not stop a sale.
pub(crate) struct DueBacklog {
    waiting_max: usize,
    payments: PerOrganiser<()>,
    refunds: PerOrganiser<()>,
}

/// Counts a settlement in the [`DueBacklog`] until it is dropped.
#[derive(Debug)]
pub(crate) struct CountedDue(Arc<()>);

impl DueBacklog {
    /// For a provider that gets `calls_max` calls at once.
    pub(crate) fn new(calls_max: usize) -> Self {
        let waiting_max = calls_max.saturating_mul(WAITING_PER_CALL_MAX);
        Self { waiting_max, payments: PerOrganiser::default(), refunds: PerOrganiser::default() }
    }

    /// None for a performance of the house.
    pub(crate) fn count_due(&self, performance: &PerformanceId, due: DueSettlement) -> Option<CountedDue> {
        match due {
            DueSettlement::Payment(_) => count_in(&self.payments, performance),
            DueSettlement::Refund(_) => count_in(&self.refunds, performance),
            DueSettlement::CancelledDeposit(_) | DueSettlement::EndedListing(_) => None,
        }
    }

    /// Whether a command would begin a payment or refund of an organiser who has too many. A cancellation goes on at its own pace.
    pub(crate) fn refuses_action(&self, performance: &PerformanceId, action: &Action) -> bool {
        let counts = match action {
            Action::BeginPayment { amount_minor: 1.., .. } => &self.payments,
            Action::BeginRefund { by: RefundBy::Buyer(_) | RefundBy::Admin { .. }, .. } => &self.refunds,
            _ => return false,
        };
        // Two references stand for no settlement: the one in the map, and `counted`.
        count_in(counts, performance)
            .is_some_and(|counted| Arc::strong_count(&counted.0) - 2 >= self.waiting_max)
    }
}

fn count_in(counts: &PerOrganiser<()>, performance: &PerformanceId) -> Option<CountedDue> {
    organiser_of(performance.as_str()).map(|organiser| CountedDue(counts.find_or_make(organiser, || ())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refunds_that_pile_up_stop_only_further_ones_of_their_organiser() {
        let backlog = DueBacklog::new(1);
        let refuses = |performance: &str, by| {
            let (seats, note) = Default::default();
            let refund = Action::BeginRefund {
                by,
                order: OrderId(1),
                seats,
                note,
                to_account: false,
                confirmed_minor: None,
            };
            backlog.refuses_action(&performance.into(), &refund)
        };
        let fill = |performance: &str, due| -> Vec<_> {
            (0..WAITING_PER_CALL_MAX).map(|_| backlog.count_due(&performance.into(), due)).collect()
        };
        let (refund, admin) = (DueSettlement::Refund(RefundId(1)), || RefundBy::Admin { fee_minor: 0 });
        let _others = [fill("aida", refund), fill("red--aida", DueSettlement::Payment(OrderId(1)))];
        let mut waiting = fill("blue--aida", refund);
        assert!(refuses("blue--faust", admin()));
        assert!(!refuses("blue--faust", RefundBy::Cancellation));
        assert!(!refuses("aida", admin()) && !refuses("red--aida", admin()));
        waiting.pop();
        assert!(!refuses("blue--faust", admin()));
    }
}
