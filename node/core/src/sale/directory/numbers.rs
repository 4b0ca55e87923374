//! The first numbers that a loaded performance gives to holds, orders and refunds.
//!
//! The payment provider and the shop remember numbers that the database has lost. Numbers therefore skip ahead after a restore, after
//! a promotion of a standby, and after a crash that can lose holds.

use earlybird_engine::{HoldId, OrderId, RefundId, State};
use earlybird_persistence::PerformanceId;

use super::Directory;
use crate::sale::reply::Unavailable;
use crate::sale::shard::Shard;

/// The numbers that one performance can use between two promotions. With `hold_ack: MEMORY`, each load skips many hold numbers.
const HOLDS_PER_PROMOTION: u64 = 1_000_000_000_000;
const ORDERS_PER_PROMOTION: u64 = 1_000_000;
/// Order numbers must fit into 32 bits.
const FIRST_ORDER_MAX: u64 = 4_200_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct FirstNumbers {
    hold: u64,
    /// Also of refunds.
    order: u64,
}

impl FirstNumbers {
    fn new(first_number: u64, promotions: u64) -> Self {
        let counted = promotions.min(FIRST_ORDER_MAX / ORDERS_PER_PROMOTION);
        Self {
            hold: first_number + counted * HOLDS_PER_PROMOTION,
            order: (first_number + counted * ORDERS_PER_PROMOTION).min(FIRST_ORDER_MAX),
        }
    }
}

impl Directory {
    /// `lost_holds_max` is the most holds that earlier owners can have acknowledged from memory and lost.
    pub(super) fn skip_used_numbers(
        &self,
        id: &PerformanceId,
        state: &mut State,
        promotions: u64,
        lost_holds_max: u64,
    ) {
        let first = FirstNumbers::new(self.parts.config.first_number, promotions);
        state.number_holds_from(HoldId(first.hold));
        state.skip_hold_numbers(lost_holds_max);
        state.number_orders_from(OrderId(first.order));
        state.number_refunds_from(RefundId(first.order));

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
        if FirstNumbers::new(self.parts.config.first_number, promotions).order == FIRST_ORDER_MAX {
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
    fn each_promotion_raises_the_first_numbers() {
        assert_eq!(FirstNumbers::new(1, 0), FirstNumbers { hold: 1, order: 1 });
        assert_eq!(FirstNumbers::new(500, 2), FirstNumbers { hold: 2_000_000_000_500, order: 2_000_500 });
    }

    #[test]
    fn first_numbers_fit_an_order_slot_and_a_javascript_number() {
        let last = FirstNumbers::new(4_000_000_000, u64::MAX);
        assert!(last.order + ORDERS_PER_PROMOTION < u64::from(u32::MAX));
        assert!(last.hold + HOLDS_PER_PROMOTION < 1 << 53);
    }
}
