//! The first numbers that a loaded performance gives to holds, orders and refunds.
//!
//! The payment provider and the shop remember numbers that the database has lost, and a node cannot tell that its
//! database was restored. So only the first owner of a performance counts its holds from 1, and every later one
//! continues from a number that follows from the clock. Order numbers are too short for that: they skip ahead after a
//! promotion of a standby, and booking references have a suffix.

use std::collections::BTreeSet;

use earlybird_engine::{HoldId, OrderId, RefundId, State, Timestamp};
use earlybird_persistence::{Bucket, Epoch, PerformanceId};

use super::Directory;
use crate::catalog::PerformanceInfo;
use crate::sale::reply::Unavailable;
use crate::sale::shard::Shard;

/// The holds that an owner may accept on average, before it reaches the numbers of its successor.
const HOLDS_PER_MILLISECOND: u64 = 1_000;
/// The numbers of orders and refunds that one performance can use between two promotions.
const ORDERS_PER_PROMOTION: u64 = 1_000_000;
/// Order numbers must fit into 32 bits.
const FIRST_ORDER_MAX: u64 = 4_200_000_000;

/// A number above that of every earlier hold. It fits a JavaScript number until the year 2255.
pub(super) fn derive_hold_number(now: Timestamp) -> HoldId {
    HoldId(now.0 * HOLDS_PER_MILLISECOND)
}

/// Also the first number of refunds.
fn compute_first_order(first_number: u64, promotions: u64) -> u64 {
    first_number.saturating_add(promotions.saturating_mul(ORDERS_PER_PROMOTION)).min(FIRST_ORDER_MAX)
}

impl Directory {
    pub(super) fn record_ownership(&self, gained: &BTreeSet<Bucket>) {
        let now = self.parts.clock.now();
        let owned: Vec<_> =
            gained.iter().filter_map(|&bucket| Some((bucket, (self.epoch(bucket)?, now)))).collect();
        self.owned_since.lock().extend(owned);
    }

    /// Whether this run of the node has owned a performance since its creation, so that no other has given out numbers.
    pub(super) fn is_first_owner(&self, info: &PerformanceInfo, epoch: Epoch) -> bool {
        let owned = self.owned_since.lock().get(&info.bucket).copied();
        owned.is_some_and(|(owned_under, since)| owned_under == epoch && since <= info.spec.created_at)
    }

    /// `lost_holds_max` is the most holds that earlier owners can have acknowledged from memory and lost. To skip them
    /// keeps numbers apart even if the clock was set back.
    pub(super) fn skip_used_numbers(
        &self,
        id: &PerformanceId,
        state: &mut State,
        promotions: u64,
        lost_holds_max: u64,
    ) {
        let first_order = compute_first_order(self.parts.config.first_number, promotions);
        state.number_holds_from(HoldId(self.parts.config.first_number));
        state.skip_hold_numbers(lost_holds_max);
        state.number_orders_from(OrderId(first_order));
        state.number_refunds_from(RefundId(first_order));

        // A database that is restored under a running node shows no promotion.
        let mut next_holds = self.next_holds.lock();
        let Some(next) = next_holds.get(id).copied() else { return };
        if state.next_hold() < next {
            state.number_holds_from(next);
        } else {
            next_holds.remove(id);
        }
    }

    /// Keeps the number of the next hold of a shard that may have acknowledged some which the database has lost.
    pub(super) fn remember_next_hold(&self, shard: &Shard) {
        self.next_holds.lock().insert(shard.performance().id.clone(), shard.read_state(State::next_hold));
    }

    /// Loads all active performances again, so that they have the promoted database's entries and new numbers.
    pub(crate) fn reload_after_promotion(&self) {
        let promotions = self.parts.store.promotions();
        tracing::warn!(
            promotions,
            "a standby of the database was promoted; if it was asynchronous, run `earlybird reconcile` to find lost orders"
        );
        if compute_first_order(self.parts.config.first_number, promotions) == FIRST_ORDER_MAX {
            tracing::error!("order numbers cannot skip any further, so those of lost orders may repeat");
        }
        for shard in self.active_shards() {
            shard.close_shard(Unavailable::ShardRestarted);
            self.reload_shard(&shard);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_promotion_raises_the_first_order() {
        assert_eq!([compute_first_order(1, 0), compute_first_order(500, 2)], [1, 2_000_500]);
    }

    #[test]
    fn first_numbers_fit_an_order_slot_and_a_javascript_number() {
        assert!(compute_first_order(4_000_000_000, u64::MAX) + ORDERS_PER_PROMOTION < u64::from(u32::MAX));
        let in_2250 = Timestamp(280 * 366 * 86_400_000);
        assert!(derive_hold_number(in_2250).0 < 1 << 53);
    }
}
