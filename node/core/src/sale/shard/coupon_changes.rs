//! Changes of coupons that are written with the entry of their order (I14).

use earlybird_engine::{Event, Millis, OrderStateName, OrderView, State, Timestamp};
use earlybird_persistence as store;
use earlybird_persistence::{CouponChange, CouponId, CouponStep, PerformanceId};
use smallvec::SmallVec;

use crate::runtime::time::to_store;

/// How long a coupon may be used at least when it comes back because the performance was cancelled: its date may have passed
/// meanwhile.
const RETURNED_COUPON_TTL: Millis = Millis(14 * 24 * 3_600_000);

/// The coupon steps that an event of an order causes. An order that was declined and then paid late binds its coupon again.
pub(super) fn coupon_changes(
    performance: &PerformanceId,
    state: &State,
    order: &OrderView<'_>,
    at: Timestamp,
    event: &Event,
) -> SmallVec<CouponChange, 2> {
    let Some(coupon) = order.coupon.and_then(|coupon| CouponId::parse(&coupon.coupon)) else {
        return SmallVec::new();
    };
    let steps: SmallVec<CouponStep, 2> = match event {
        Event::PaymentBegun { .. } => [CouponStep::Bind].into(),
        Event::PaymentConfirmed { .. } => [CouponStep::Redeem].into(),
        Event::LateSold { .. } => [CouponStep::Bind, CouponStep::Redeem].into(),
        Event::PaymentDeclined { .. } => [CouponStep::Release].into(),
        // The coupon has come back before fees are lost.
        Event::Refunded { refund, .. }
            if state.refund(*refund).is_some_and(|refund| refund.fee_minor < 0) =>
        {
            SmallVec::new()
        }
        Event::Refunded { .. } if order.state == OrderStateName::Refunded => {
            let valid_until = to_store(at.plus(RETURNED_COUPON_TTL));
            let is_cancelled = state.cancelled_at().is_some();
            [if is_cancelled { CouponStep::Return { valid_until } } else { CouponStep::Release }].into()
        }
        _ => SmallVec::new(),
    };
    let change = |step| CouponChange {
        performance: performance.clone(),
        order: store::OrderId(order.order.0),
        hold: store::HoldId(order.hold.0),
        coupon,
        step,
    };
    steps.into_iter().map(change).collect()
}
