//! Has the limits of the payer's mailbox checked before a payment goes to its shard, in a unary call and in a session.

use std::sync::Arc;

use earlybird_core::payments::{GrantedShare, ShareQuery};
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{Action, BuyerId, HoldId, RequestId, is_remembered_by_order};
use earlybird_persistence::CouponId;
use tokio::time::{Instant, timeout_at};

use super::Api;
use super::errors::Problem;
use super::request::CheckedRequest;

/// An online payment of a hold that may have a contact.
pub(super) struct ShareLookup {
    shard: Arc<Shard>,
    buyer: BuyerId,
    hold: HoldId,
    coupon: Option<CouponId>,
    request: RequestId,
}

/// Whether the engine repeats an earlier answer, which no check may replace with a refusal (I8).
pub(super) fn is_answered(checked: &CheckedRequest, shard: &Shard) -> bool {
    shard.read_state(|state| {
        state.has_answered(checked.request_id())
            || is_remembered_by_order(state, checked.stamp(), &checked.action)
    })
}

impl ShareLookup {
    /// None for any other request, and for one that the engine answers whatever the mailbox has.
    #[inline]
    pub(super) fn of_request(checked: &CheckedRequest, shard: &Arc<Shard>) -> Option<Box<Self>> {
        let (Action::BeginPayment { buyer, hold, .. } | Action::BeginOutsidePayment { buyer, hold, .. }) =
            &checked.action
        else {
            return None;
        };
        let is_needed = shard.may_have_contact(*hold)
            && shard.read_state(|state| state.hold(*hold).is_some_and(|held| held.buyer == buyer))
            && !is_answered(checked, shard);
        is_needed.then(|| {
            let (shard, request) = (Arc::clone(shard), checked.request_id());
            Box::new(Self { shard, buyer: buyer.clone(), hold: *hold, coupon: checked.coupon, request })
        })
    }
}

impl Api {
    /// End the claim of the result when the shard has answered.
    ///
    /// # Errors
    /// `LIMIT_REACHED`, `DEADLINE_EXCEEDED` or `STORE_UNAVAILABLE`. The performance was not changed.
    pub(super) async fn claim_share_for_payment(
        &self,
        lookup: &ShareLookup,
        expires_at: Instant,
    ) -> Result<GrantedShare, Problem> {
        let ShareLookup { shard, buyer, hold, coupon, request } = lookup;
        let claim = async {
            let checkout = self.node.payments.lock_checkout(shard, *hold, &buyer.0).await?;
            Ok(checkout
                .claim_share(ShareQuery { coupon: *coupon, ..ShareQuery::default() }, expires_at)
                .await?)
        };
        match timeout_at(expires_at, claim).await.unwrap_or_else(|_| Err(Problem::deadline_exceeded())) {
            // The first attempt was still undecided when this check began.
            Err(_) if shard.read_state(|state| state.has_answered(*request)) => Ok(GrantedShare::default()),
            outcome => outcome,
        }
    }
}
