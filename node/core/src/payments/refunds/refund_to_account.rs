//! Begins a refund to a bank account. The account is stored before the refund is decided, so that no crash leaves a refund
//! without its account.
//!
//! Invariant: an account is stored only for a refund that the engine would accept now, and only until the refund is settled.
//! The hold of the order stays locked from the storing to the shard's answer. A refund that has an account takes no other, since
//! the money may be on its way: it takes one again once the provider has refused the first.

use earlybird_engine::{Action, Command, OrderStateName, RefundBy, Rejection, State, Timestamp};
use earlybird_persistence as store;
use earlybird_persistence::{HoldToken, RefundAccount, StoreError};
use tokio::time::Instant;

use crate::payments::{Payments, resale};
use crate::sale::reply::{Failure, Reply, Unavailable};
use crate::sale::shard::Shard;

impl Payments {
    /// Begins a refund to an account, or gives one an account that it waits for, or lists seats with the account for their payout.
    ///
    /// # Errors
    /// The account cannot be stored. The shard's own errors are in the reply.
    pub async fn refund_to_account(
        &self,
        shard: &Shard,
        command: Command,
        account: RefundAccount,
        expires_at: Instant,
    ) -> Result<Reply, StoreError> {
        let now = shard.now();
        let (Action::BeginRefund { order, .. } | Action::ListForResale { order, .. }) = &command.action
        else {
            // Other actions refund nothing, so the account is ignored.
            return Ok(shard.submit_and_wait(command, Some(expires_at)).await);
        };
        let order = *order;
        let Some(hold) = shard.read_state(|state| state.order(order).map(|view| view.hold)) else {
            return Ok(shard.submit_and_wait(command, Some(expires_at)).await);
        };
        // 1. Lock the order's hold. Of two requests at once only one is accepted, and the other must not replace its account.
        let (performance, row) = (shard.performance().id.clone(), store::OrderId(order.0));
        let token = HoldToken { performance: performance.clone(), hold: store::HoldId(hold.0) };
        let Ok(_hold_lock) = tokio::time::timeout_at(expires_at, self.coupons.lock_hold(&token)).await else {
            return Ok(Err(Failure::DeadlineExceeded));
        };
        // 2. Refuse another account than the one that a refund under way has.
        if shard.read_state(|state| is_for_pending_refund(state, &command.action)) {
            let reading = self.store.refund_account(&performance, row);
            let Ok(kept) = tokio::time::timeout_at(expires_at, reading).await else {
                return Ok(Err(Failure::DeadlineExceeded));
            };
            if kept?.is_some_and(|kept| kept != account) {
                let refusal = Rejection::OrderState(OrderStateName::Refunding);
                return Ok(Err(shard.refuse_durably(refusal, expires_at).await));
            }
        }
        // 3. Store the account, if the refund would be accepted now. Otherwise the shard answers: with the reason, or with
        //    the answer that the same request had before.
        let is_kept = shard.read_state(|state| needs_account(state, now, &command.action));
        if is_kept {
            let keeping = self.store.put_refund_account(&performance, row, &account, shard.owner());
            match tokio::time::timeout_at(expires_at, keeping).await {
                Ok(Ok(true)) => {}
                Ok(Ok(false)) => return Ok(Err(Failure::Unavailable(Unavailable::NotOwner))),
                Ok(Err(error)) => return Err(error),
                Err(_) => return Ok(Err(Failure::DeadlineExceeded)),
            }
            self.clock.machine().pass_failpoint("refund-account-kept");
        }
        // 4. Have the shard decide the refund.
        let reply = shard.submit_and_wait(command, Some(expires_at)).await;
        // 5. Delete the account if it is certain that no refund needs it.
        let is_under_way = |state: &State| resale::needs_account(state, order);
        let is_definite = reply.as_ref().err().is_none_or(Failure::has_changed_nothing);
        if is_kept && is_definite && !shard.read_state(is_under_way) {
            // If this fails, the account of the order's next refund overwrites it.
            drop(self.store.forget_refund_account(&performance, row, &account).await);
        }
        Ok(reply)
    }
}

/// Whether the engine would accept the refund now, or has one pending that may wait for an account. What the provider does not pay back
/// needs none here, and nobody would delete it.
fn needs_account(state: &State, now: Timestamp, action: &Action) -> bool {
    if let Action::ListForResale { buyer, order, seats, .. } = action {
        return state.order(*order).is_some_and(|view| view.deposit_deadline.is_some())
            && state.quote_resale(now, buyer, *order, seats).is_ok();
    }
    let Action::BeginRefund { by, order, seats, .. } = action else { return false };
    state.order(*order).is_some_and(|view| view.route.provider().is_some())
        && (is_for_pending_refund(state, action) || state.quote_refund(now, by, *order, seats).is_ok())
}

/// Whether the account is for a refund that the node has begun by itself.
fn is_for_pending_refund(state: &State, action: &Action) -> bool {
    let Action::BeginRefund { by, order, seats, .. } = action else { return false };
    let is_owner = match by {
        RefundBy::Buyer(buyer) => state.order(*order).is_some_and(|view| view.buyer == buyer),
        RefundBy::Admin { .. } => true,
        RefundBy::Outside { .. } | RefundBy::AtProvider { .. } | RefundBy::Cancellation => false,
    };
    is_owner && seats.is_empty() && state.refund_without_asker(*order).is_some()
}

#[cfg(test)]
#[path = "refund_to_account_tests.rs"]
mod tests;
