//! `SettlePayment` and `SettleRefund`: what the business's own service says of the money that it was to move.

use std::sync::Arc;

use earlybird_core::sale::reply::{Failure, Unavailable};
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{OrderId, RefundId, RequestStamp, State};
use earlybird_proto::v1;
use tokio::time::{Instant, timeout_at};
use tonic::Request;
use xxhash_rust::xxh3::xxh3_64;

use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason};
use crate::api::wire::{deadline, names, validate};

impl Api {
    pub(super) async fn settle_outside_payment(
        &self,
        caller: &Caller,
        request: Request<v1::SettlePaymentRequest>,
    ) -> Result<v1::Order, Problem> {
        caller.require_role(Role::Cashier)?;
        let expires_at = deadline::of_call(request.metadata(), self.config.request_timeout);
        let request = request.into_inner();
        let (id, order) = names::order("name", &request.name)?;
        caller.may_see(id)?;
        let is_paid = has_moved(request.outcome(), &request.reason)?;
        let receipt = validate::receipt(&request.merchant_account, request.receipt_url)?;
        let outcome = if is_paid { Ok(receipt) } else { Err(request.reason.into()) };
        let shard = self.find_shard(id).await?;
        self.read_outside_order(&shard, order, |_| Some(())).await?;
        let by = caller.name_in_journal(None);
        let settling = self.node.payments.settle_outside_payment(&shard, order, by, &outcome);
        self.finish_settling(&shard, order, expires_at, settling).await
    }

    pub(super) async fn settle_outside_refund(
        &self,
        caller: &Caller,
        request: Request<v1::SettleRefundRequest>,
    ) -> Result<v1::Order, Problem> {
        caller.require_role(Role::Cashier)?;
        let expires_at = deadline::of_call(request.metadata(), self.config.request_timeout);
        let request = request.into_inner();
        let (id, order) = names::order("name", &request.name)?;
        caller.may_see(id)?;
        let is_paid = has_moved(request.outcome(), &request.reason)?;
        let stamp = stamp_confirmation(&request)?;
        let outcome = if is_paid { Ok(()) } else { Err(request.reason.into()) };
        let shard = self.find_shard(id).await?;
        let find_refund = |state: &State| {
            let refund = state.refund(RefundId(request.refund)).filter(|refund| refund.order == order);
            refund.map(|refund| refund.refund)
        };
        let refund = self.read_outside_order(&shard, order, find_refund).await?;
        let by = caller.name_in_journal(None);
        let settling = self.node.payments.settle_outside_refund(&shard, refund, by, stamp, &outcome);
        self.finish_settling(&shard, order, expires_at, settling).await
    }

    /// Reads something of an order that a caller may settle; `look` returns none if the order has no such refund.
    async fn read_outside_order<T>(
        &self,
        shard: &Shard,
        order: OrderId,
        look: impl FnOnce(&State) -> Option<T>,
    ) -> Result<T, Problem> {
        let seen = self.read_durably(shard, |state| {
            (state.order(order).map(|view| view.route.provider().is_some()), look(state))
        });
        match seen.await? {
            (None, _) => Err(Problem::new(Reason::OrderNotFound, "no such order")),
            (Some(true), _) => Err(Problem::new(
                Reason::OrderState,
                "the order was paid through the payment provider, so only the provider can settle it",
            )),
            (Some(false), None) => Err(Problem::invalid_field("refund", "the order has no such refund")),
            (Some(false), Some(found)) => Ok(found),
        }
    }

    async fn finish_settling(
        &self,
        shard: &Arc<Shard>,
        order: OrderId,
        expires_at: Instant,
        settling: impl Future<Output = Result<(), Failure>>,
    ) -> Result<v1::Order, Problem> {
        // Whether it was written by then is unknown, so the caller says it again.
        let settled = timeout_at(expires_at, settling).await;
        let settled = settled.unwrap_or(Err(Failure::Unavailable(Unavailable::Store)));
        settled.map_err(|failure| Problem::from_failure(failure, &shard.performance().name))?;
        self.order_now(shard, order).await.map_err(Problem::after_execution)
    }
}

fn stamp_confirmation(request: &v1::SettleRefundRequest) -> Result<Option<RequestStamp>, Problem> {
    if request.confirmation_id.is_empty() {
        return Ok(None);
    }
    let id = validate::request_id(&request.confirmation_id)
        .map_err(|_| Problem::invalid_field("confirmation_id", "must be a UUID, and not the zero UUID"))?;
    let body = format!("{} {} {}", request.name, request.refund, request.outcome);
    Ok(Some(RequestStamp { id, fingerprint: xxh3_64(body.as_bytes()) }))
}

/// Whether the money has moved, as the caller says.
fn has_moved(outcome: v1::MoneyOutcome, reason: &str) -> Result<bool, Problem> {
    validate::reason(reason)?;
    match outcome {
        v1::MoneyOutcome::Moved => Ok(true),
        v1::MoneyOutcome::Refused => Ok(false),
        v1::MoneyOutcome::Unspecified => Err(Problem::invalid_field("outcome", "must be MOVED or REFUSED")),
    }
}
