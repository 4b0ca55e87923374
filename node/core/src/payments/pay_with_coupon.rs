//! Begins a payment with a coupon. The coupon is reserved in the store first, and given back if the payment does not begin.
//!
//! ```text
//!  PayHold ──► lock the hold ──► reserve the coupon ──► BeginPayment with the discount ──durable──► the order has the coupon
//!                   │ same request answered before          │ rejected, or the order has ended: give the coupon back
//!                   └──────────────► BeginPayment           └ outcome unknown: left to the order, or to the expiry job
//! ```
//!
//! Invariant (I14): the hold stays locked from the reservation to the shard's answer. Otherwise a request that is rejected
//! could give back the coupon of another one that is just being accepted.

use earlybird_engine::{Action, Answer, Command, CouponUse, HoldId, OrderId, OrderStateName, OrderView};
use earlybird_engine::{Rejection, RequestStamp, ReservedCoupon, Ticket};
use earlybird_persistence as store;
use earlybird_persistence::{BuyerId, CouponId, HoldToken, MailboxLimit};
use tokio::time::Instant;

use super::Payments;
use crate::coupons::{CouponError, price_seats};
use crate::sale::reply::{Failure, Reply};
use crate::sale::shard::Shard;

/// The coupon of a payment.
pub struct ChosenCoupon {
    pub id: CouponId,
    /// The ids whose coupons the payer may use; none for those of the hold's buyer.
    pub owners: Option<Vec<BuyerId>>,
    pub mailbox: Option<MailboxLimit>,
}

impl From<CouponId> for ChosenCoupon {
    fn from(id: CouponId) -> Self {
        Self { id, owners: None, mailbox: None }
    }
}

impl Payments {
    /// Begins a payment with a coupon.
    ///
    /// # Errors
    /// Why the coupon cannot be used; then nothing was changed. The shard's own errors are in the reply.
    pub async fn pay_with_coupon(
        &self,
        shard: &Shard,
        mut command: Command,
        chosen: ChosenCoupon,
        expires_at: Instant,
    ) -> Result<Reply, CouponError> {
        let (buyer, hold, tickets, reserved_coupon) = match &mut command.action {
            Action::BeginPayment { buyer, hold, tickets, coupon, .. }
            | Action::BeginOutsidePayment { buyer, hold, tickets, coupon, .. } => {
                (buyer, hold, &tickets.tickets, coupon)
            }
            Action::SellHold(sale) => (&mut sale.buyer, &mut sale.hold, &sale.tickets, &mut sale.coupon),
            // Other actions have no price, so the coupon is ignored.
            _ => return Ok(shard.submit_and_wait(command, Some(expires_at)).await),
        };
        let (request, hold, buyer) = (command.request, *hold, BuyerId::from(&*buyer.0));
        let coupon = chosen.id;
        let token = HoldToken { performance: shard.performance().id.clone(), hold: store::HoldId(hold.0) };
        // 1. Lock the hold, and reserve the coupon for it. The time-out covers both, since the store may not answer.
        let reserving = async {
            let hold_lock = self.coupons.lock_hold(&token).await;
            let bought = (hold, &**tickets);
            let reserved = self.reserve_coupon(shard, request, bought, &buyer, &chosen, &token).await?;
            Ok::<_, CouponError>((reserved, hold_lock))
        };
        let Ok(reserved) = tokio::time::timeout_at(expires_at, reserving).await else {
            return Ok(Err(Failure::DeadlineExceeded));
        };
        let (reserved, _hold_lock) = reserved?;
        let reserved = match reserved {
            Ok(reserved) => reserved,
            Err(order) => {
                return Ok(Err(shard.refuse_durably(Rejection::PaymentInProgress(order), expires_at).await));
            }
        };
        // 2. Have the shard begin the payment for the price less the discount.
        self.clock.machine().pass_failpoint("coupon-reserved");
        let is_reserved = reserved.is_some();
        *reserved_coupon = Some(Box::new(reserved.unwrap_or_else(|| ReservedCoupon {
            applied: CouponUse { coupon: coupon.to_string().into(), discount_minor: 0 },
            categories: Box::default(),
            seats_max: 0,
            waives_booking_fee: false,
            spend_min_minor: 0,
        })));
        let reply = shard.submit_and_wait(command, Some(expires_at)).await;
        // 3. Give the coupon back if the payment did not begin. Only then is the hold unlocked.
        if is_reserved && is_left_over(shard, coupon, &reply) {
            self.coupons.give_back_coupon(coupon, &token).await;
        }
        Ok(reply)
    }

    /// Reserves the coupon for the hold, and returns it with its discount. Returns none, and reserves nothing, where the shard
    /// answers: the hold is gone or another buyer's, it has no such tickets, or the same request was answered before (I8).
    /// If the hold is being paid, returns that order: the payment could end before the shard decides.
    async fn reserve_coupon(
        &self,
        shard: &Shard,
        request: Option<RequestStamp>,
        (hold, tickets): (HoldId, &[Ticket]),
        buyer: &BuyerId,
        chosen: &ChosenCoupon,
        token: &HoldToken,
    ) -> Result<Result<Option<ReservedCoupon>, OrderId>, CouponError> {
        let info = shard.performance();
        let price = shard.read_state(|state| {
            if request.is_some_and(|stamp| state.has_answered(stamp.id)) {
                return None;
            }
            let view = state.hold(hold).filter(|view| *view.buyer.0 == *buyer.as_str())?;
            let charges = state.price_tickets(hold, view.seats, tickets).ok()?;
            Some(view.order.map_or_else(|| Ok(price_seats(info, view.seats, &charges)), Err))
        });
        let Some(Ok(price)) = price else { return Ok(price.transpose().map(|_| None)) };
        let (owners, mailbox) =
            (chosen.owners.as_deref().unwrap_or(std::slice::from_ref(buyer)), chosen.mailbox.as_ref());
        Ok(Ok(Some(
            self.coupons.reserve_coupon(chosen.id, owners, mailbox, token, &price, self.clock.now()).await?,
        )))
    }
}

/// Whether it is certain that no order uses the reserved coupon, so that it can be given back.
fn is_left_over(shard: &Shard, coupon: CouponId, reply: &Reply) -> bool {
    let order_is = |order: &OrderId, is_so: &dyn Fn(&OrderView<'_>) -> bool| {
        shard.read_state(|state| state.order(*order).is_some_and(|order| is_so(&order)))
    };
    match reply {
        // A repeated request: its order was decided before, has ended, and gave the coupon back. This reservation came later.
        Ok(Answer::PaymentBegun { order, .. }) => order_is(order, &|order| {
            matches!(order.state, OrderStateName::Declined | OrderStateName::Refunded)
        }),
        // Another request for the hold was accepted. Its order uses the coupon only if it named the same one.
        Err(Failure::Rejected(Rejection::PaymentInProgress(order))) => {
            order_is(order, &|order| order.coupon.is_none_or(|other| *other.coupon != *coupon.to_string()))
        }
        Ok(_) => false,
        Err(failure) => failure.has_changed_nothing(),
    }
}
