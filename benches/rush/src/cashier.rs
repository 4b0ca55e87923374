//! A payment service of the business, where no payment provider is asked: it begins a payment, moves the money, and says what became of it.
//! After each step it may be killed. The next one remembers nothing, and begins again when the buyer asks again.

use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::{
    BeginPaymentRequest, MoneyOutcome, Order, PayHoldRequest, RefundOrderRequest, SettlePaymentRequest,
    SettleRefundRequest,
};
use tonic::{Response, Status};

use crate::answer::{Answer, Cause};
use crate::command::DECLINED_KEY;
use crate::connect::{Wire, orders, timed};

/// Share of the steps after which it is killed.
const KILLED_SHARE: f64 = 0.05;
/// How long the server waits for it, in seconds.
const SETTLE_WITHIN_S: i64 = 30;

fn may_be_killed() -> Result<(), Status> {
    if rand::random_bool(KILLED_SHARE) {
        return Err(Status::unavailable("the payment service was killed"));
    }
    Ok(())
}

pub(crate) async fn pay(wire: &Wire, request: PayHoldRequest, timeout: Duration) -> Result<Answer, Status> {
    let is_declined = request.payment_key.starts_with(DECLINED_KEY);
    let outcome = if is_declined { MoneyOutcome::Refused } else { MoneyOutcome::Moved };
    let PayHoldRequest {
        hold,
        buyer_id,
        amount_minor,
        payment_key,
        request_id,
        coupon,
        tickets,
        reference,
        grade,
        access_code,
        return_url: _,
    } = request;
    let begin = BeginPaymentRequest {
        hold,
        buyer_id,
        amount_minor,
        payment_key,
        request_id,
        coupon,
        tickets,
        reference,
        grade,
        access_code,
        settle_within: Some(prost_types::Duration { seconds: SETTLE_WITHIN_S, nanos: 0 }),
    };
    let name = orders(wire).begin_payment(timed(begin, timeout)).await?.into_inner().name;
    may_be_killed()?;
    let settle = SettlePaymentRequest { name, outcome: outcome.into(), ..Default::default() };
    let settled = orders(wire).settle_payment(timed(settle, timeout)).await?.into_inner();
    let order = give_back(wire, settled, timeout).await?;
    Ok(match order.state() {
        State::Paid => Answer::of_order(&order),
        // Or it came when the seats were gone, and went back.
        _ => Answer::Refused(Cause::Told(Reason::PaymentDeclined), None),
    })
}

pub(crate) async fn refund(
    wire: &Wire,
    request: RefundOrderRequest,
    timeout: Duration,
) -> Result<Answer, Status> {
    let order = orders(wire).refund_order(timed(request, timeout)).await?.into_inner();
    give_back(wire, order, timeout).await.map(|order| Answer::of_order(&order))
}

/// Pays back what the order is to get.
async fn give_back(wire: &Wire, order: Order, timeout: Duration) -> Result<Order, Status> {
    may_be_killed()?;
    let refund = match order.refunds.last() {
        Some(last) if order.state() == State::Refunding => last.number,
        _ => return Ok(order),
    };
    let outcome = MoneyOutcome::Moved.into();
    let settle = SettleRefundRequest { name: order.name, refund, outcome, ..Default::default() };
    orders(wire).settle_refund(timed(settle, timeout)).await.map(Response::into_inner)
}
