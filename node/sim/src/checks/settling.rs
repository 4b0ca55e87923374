//! Once the faults and the buyers are gone, every hold expires and every payment and refund gets an outcome.

use super::journal::SaleJournal;

pub(super) fn find_stuck(journal: &SaleJournal) -> Vec<String> {
    let (state, name) = (journal.last_state(), &journal.name);
    let holds = state
        .holds()
        .filter(|hold| hold.order.is_none())
        .map(|hold| format!("I5: hold {} of {} in {name} never expired", hold.hold, hold.buyer.0));
    let payments = state.paying_orders().map(|order| {
        format!("I3: the payment of order {} of {} in {name} was never settled", order.order, order.buyer.0)
    });
    let refunds = state.pending_refunds().map(|refund| {
        format!("I3: refund {} of order {} in {name} was never settled", refund.refund, refund.order)
    });
    let mut stuck: Vec<String> = holds.chain(payments).chain(refunds).collect();
    // The engine's order may depend on hashes, which differ between two runs of one seed.
    stuck.sort();
    stuck
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::checks::fixture_for_tests::{Scene, assert_one};

    #[test]
    fn open_hold_or_payment_is_stuck() {
        let (mut holding, mut paying) = (Scene::new(), Scene::new());
        assert_eq!(find_stuck(&holding.journal), [""; 0]);
        holding.hold("kim", 1, 3, 100);
        assert_one(&find_stuck(&holding.journal), "never expired");
        paying.begin_payment();
        assert_one(&find_stuck(&paying.journal), "never settled");
    }
}
