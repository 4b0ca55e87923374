//! Late capture: the provider captured the money after the order was declined. The order gets its seats if they are to be had and
//! its buyer would still buy them; otherwise all of the money is refunded.
//!
//! ```text
//!  order with a coupon ──► try to reserve it again ─┐
//!  order without a coupon ──────────────────────────┴─► CaptureLate: can the order have its seats, and its coupon if it had one?
//!                                                          ├─ yes ──► the order is paid
//!                                                          └─ no ───► a refund begins; settlement.rs pays it back
//! ```
//!
//! With a coupon the captured amount is the price less the discount. So the sale needs the coupon again: if another order has
//! used it since, one discount would be given twice. That would break I14; `ARCHITECTURE.md` lists the invariants.

use std::sync::Arc;

use earlybird_engine::{Action, Command, OrderId, OrderStateName, OrderView, Receipt, Rejection, State};
use earlybird_persistence::{BuyerId, CouponId, HoldId, HoldToken, PerformanceId};

use super::Payments;
use super::bill::read_bill;
use super::journal::JournalOutcome;
use super::provider_answer::{ChargeAnswer, ProviderAnswer};
use super::tasks::TaskGuard;
use crate::contacts::TicketHolder;
use crate::sale::shard::Shard;

/// The coupon that an order was priced with, and the hold that it is reserved for.
struct OrderCoupon {
    coupon: CouponId,
    buyer: BuyerId,
    token: HoldToken,
}

impl Payments {
    /// Sells a declined order after all, or begins its refund. One journal entry decides which.
    pub(super) async fn run_late_capture(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        guard: &TaskGuard,
    ) {
        let look = |state: &State| {
            guard.remember_start(state);
            read_bill(performance, state, order, OrderStateName::Declined)
        };
        let mut backoff = self.provider_backoff();
        let receipt = loop {
            // The order is read before every question: another node may have settled it meanwhile.
            let Ok(Some(bill)) = self.read_state(performance, look).await else {
                // If it was forgotten meanwhile, a review gives its money back.
                if let Ok(Some(_)) = self.read_forgotten_bill(performance, order).await {
                    self.retry_store(|| self.leave_to_owner(performance, order)).await;
                }
                return;
            };
            match self.ask_about_charge(&bill.charge).await {
                Ok(ProviderAnswer::Definite(ChargeAnswer::Captured(receipt))) => break receipt,
                Ok(ProviderAnswer::Definite(_)) => return,
                // The webhook that told of the money may be gone, so nobody else would ask again soon.
                Ok(ProviderAnswer::Open | ProviderAnswer::NotFound) | Err(_) => {}
            }
            guard.wait_for_news(backoff.next_pause()).await;
        };
        self.capture_late(performance, order, "", &receipt).await;
    }

    /// Has the engine decide what becomes of the money of a declined order. `by` is the caller who tells of it; empty for the provider.
    pub(super) async fn capture_late(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        by: &str,
        receipt: &Receipt,
    ) -> JournalOutcome {
        let look = |shard: &Arc<Shard>| {
            let starts_at = shard.start_time();
            shard.read_state(|state| Some((read_order_coupon(performance, &state.order(order)?), starts_at)))
        };
        let (priced_with, starts_at) = match self.read_shard(performance, look).await {
            Ok(Some(read)) => read,
            Ok(None) => return JournalOutcome::Rejected(Rejection::OrderNotFound),
            Err(why) => return JournalOutcome::OutOfReach(why),
        };
        let capture = |has_coupon| {
            let receipt = receipt.clone();
            let action = Action::CaptureLate { order, has_coupon, starts_at, receipt };
            Command { by: by.into(), ..action.into() }
        };
        match priced_with {
            Some(priced_with) => self.capture_with_coupon(performance, order, &priced_with, capture).await,
            None => self.write_to_journal(performance, capture(false)).await,
        }
    }

    async fn capture_with_coupon(
        &self,
        performance: &PerformanceId,
        order: OrderId,
        priced_with: &OrderCoupon,
        capture: impl Fn(bool) -> Command,
    ) -> JournalOutcome {
        let OrderCoupon { coupon, buyer, token } = priced_with;
        // 1. Lock the hold, so that no `PayHold` reserves or gives back its coupon meanwhile.
        let _hold_lock = self.coupons.lock_hold(token).await;
        // 2. Reserve the coupon for the order's hold, as when it was paid.
        let holder =
            TicketHolder::of_hold(performance, earlybird_engine::HoldId(token.hold.0), buyer.as_str());
        let checkout = self.retry_store(|| self.contacts.read_own_row(&holder)).await;
        let owners = Vec::from_iter(
            checkout.and_then(|row| row.payer).map(|payer| payer.id).into_iter().chain([buyer.clone()]),
        );
        let has_coupon = self.retry_store(|| self.coupons.reserve_again(*coupon, &owners, token)).await;
        self.clock.machine().pass_failpoint("late-reserved");
        // 3. Let the engine decide between sale and refund, knowing whether the coupon is there.
        let written = self.write_to_journal(performance, capture(has_coupon)).await;
        self.clock.machine().pass_failpoint("late-noted");
        // 4. Give the coupon back if the order was not sold. If another node owns the performance now, it may be using the
        //    reservation: the expiry job gives it back in time.
        if !has_coupon || matches!(written, JournalOutcome::OutOfReach(_)) {
            return written;
        }
        let is_sold = |state: &State| state.order(order).map(|order| order.state == OrderStateName::Paid);
        if self.read_state(performance, is_sold).await == Ok(Some(false)) {
            self.coupons.give_back_coupon(*coupon, token).await;
        }
        written
    }
}

fn read_order_coupon(performance: &PerformanceId, order: &OrderView<'_>) -> Option<OrderCoupon> {
    Some(OrderCoupon {
        coupon: CouponId::parse(&order.coupon?.coupon)?,
        buyer: BuyerId::from(&*order.buyer.0),
        token: HoldToken { performance: performance.clone(), hold: HoldId(order.hold.0) },
    })
}

#[cfg(test)]
#[path = "late_capture_tests.rs"]
mod tests;
