//! Keeps the contact of a hold from changing between the check of its mailbox and its payment.
//!
//! ```text
//!  lock the hold ──► store the contact ──► lock the mailbox, count, claim ──► unlock ──► actor decides ──► claim ends
//!                     └ waits until no claim of the hold runs
//! ```
//!
//! A claim stands in for the locks while the actor decides. A session keeps its payments in order, so one that held a
//! lock while it waited could block an earlier one for good.

use earlybird_engine::{HoldId, Rejection, Timestamp};
use earlybird_persistence::{OrderContactRow, StoreError};
use tokio::sync::MutexGuard;

use super::Payments;
use crate::contacts::TicketHolder;
use crate::runtime::time::to_store;
use crate::sale::contact_retention::REVIEW_AFTER;
use crate::sale::shard::Shard;

/// A hold whose contact nobody else stores or checks.
pub struct LockedCheckout<'c> {
    pub(super) payments: &'c Payments,
    pub(super) shard: &'c Shard,
    holder: TicketHolder,
    pub(super) stored: Option<OrderContactRow>,
    _lock: MutexGuard<'c, ()>,
}

/// The deadline of a hold that can be paid.
///
/// # Errors
/// The hold has ended, or is being paid. The latter may not be durable yet.
pub fn read_unpaid_deadline(shard: &Shard, hold: HoldId) -> Result<Timestamp, Rejection> {
    shard.read_state(|state| {
        let live = state
            .hold(hold)
            .and_then(|hold| state.live_hold(shard.now(), hold))
            .ok_or(Rejection::HoldNotFound)?;
        live.order.map_or(Ok(live.deadline), |order| Err(Rejection::PaymentInProgress(order)))
    })
}

impl Payments {
    /// Locks a hold, and reads its contact if it may have one.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn lock_checkout<'c>(
        &'c self,
        shard: &'c Shard,
        hold: HoldId,
        buyer: &str,
    ) -> Result<LockedCheckout<'c>, StoreError> {
        let performance = &shard.performance().id;
        let lock = self.checkout_locks.lock((performance.as_str(), hold.0)).await;
        let holder = TicketHolder::of_hold(performance, hold, buyer);
        let stored =
            if shard.may_have_contact(hold) { self.contacts.read_own_row(&holder).await? } else { None };
        Ok(LockedCheckout { payments: self, shard, holder, stored, _lock: lock })
    }
}

impl LockedCheckout<'_> {
    #[must_use]
    pub fn hold(&self) -> HoldId {
        HoldId(self.holder.key.hold.0)
    }

    #[must_use]
    pub fn stored(&self) -> Option<&OrderContactRow> {
        self.stored.as_ref()
    }

    #[must_use]
    pub fn draft_blank_row(&self) -> OrderContactRow {
        self.holder.draft_blank_row()
    }

    /// The stored row, or a blank one to fill in.
    #[must_use]
    pub fn draft_row(&self) -> OrderContactRow {
        self.stored.clone().unwrap_or_else(|| self.holder.draft_blank_row())
    }

    /// Stores a row from [`Self::draft_row`], unless it says nothing new. The inner error is as in
    /// [`read_unpaid_deadline`].
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn store_row(&mut self, mut row: OrderContactRow) -> Result<Result<(), Rejection>, StoreError> {
        let (clock, hold) = (&self.payments.clock, self.hold());
        row.stamp(self.stored.as_ref().map(|stored| stored.contact.updated_at).unwrap_or_default());
        let is_unchanged = self.stored.as_ref() == Some(&row);
        if !is_unchanged {
            self.shard.wait_for_claims(hold).await;
        }
        let deadline = match read_unpaid_deadline(self.shard, hold) {
            Ok(deadline) if !is_unchanged => deadline,
            outcome => return Ok(outcome.map(drop)),
        };
        row.review_at = Some(to_store(deadline.plus(REVIEW_AFTER)));
        self.shard.mark_contact(hold);
        self.stored = Some(self.payments.contacts.put_own_row(row, clock).await?);
        Ok(Ok(()))
    }
}
