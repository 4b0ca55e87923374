//! Orders whose payment waits for the buyer's action: showing the action, and `CancelPayment`.

use std::time::Duration;

use earlybird_core::sale::shard::Shard;
use earlybird_engine::OrderId;
use earlybird_proto::v1;
use secrecy::ExposeSecret as _;
use tokio::time::{timeout, timeout_at};
use tonic::Request;

use super::order::read_durable_order;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::time::wire_time;
use crate::api::wire::{deadline, names};

/// How long `GetOrder` waits for the provider. After that it returns what is known.
const REFRESH_MAX: Duration = Duration::from_secs(3);

impl Api {
    /// Reads an order again, with the action that it waits for.
    pub(super) async fn read_order_with_action(
        &self,
        shard: &Shard,
        order: OrderId,
    ) -> Result<v1::Order, Problem> {
        // Before the order is read: an action that ends in between then finds the order settled, or about to be.
        let action = self.node.payments.find_action(shard, order);
        let mut message = self.order_now(shard, order).await?;
        message.next_action =
            action.filter(|_| message.state() == v1::order::State::Paying).map(|(action, deadline)| {
                v1::NextAction {
                    client_secret: action.client_secret.expose_secret().to_owned(),
                    redirect_url: action.redirect_url.expose_secret().to_owned(),
                    deadline: Some(wire_time(deadline)),
                }
            });
        Ok(message)
    }

    /// Asks the provider about an order that may wait for an action, if the caller may complete that. Returns the order as it is then.
    pub(super) async fn refresh_order(
        &self,
        caller: &Caller,
        shard: &Shard,
        id: OrderId,
        order: v1::Order,
    ) -> Result<v1::Order, Problem> {
        let may_wait = order.state() == v1::order::State::Paying && !order.payment_intent.is_empty();
        if !may_wait || caller.may_act_for(&order.buyer_id).is_err() {
            return Ok(order);
        }
        let _ = timeout(REFRESH_MAX, self.node.payments.wait_for_payment(shard, id)).await;
        self.read_order_with_action(shard, id).await
    }

    pub(super) async fn cancel_payment(
        &self,
        caller: &Caller,
        request: Request<v1::CancelPaymentRequest>,
    ) -> Result<v1::Order, Problem> {
        let expires_at = deadline::of_call(request.metadata(), self.config.request_timeout);
        let (performance, id) = names::order("name", &request.get_ref().name)?;
        caller.may_see(performance)?;
        let shard = self.find_shard(performance).await?;
        let order = read_durable_order(&self.node, &shard, id).await?;
        caller.may_act_for(&order.buyer_id)?;
        if matches!(order.state(), v1::order::State::Paying | v1::order::State::AwaitingDeposit)
            && let Ok(Err(rejection)) =
                timeout_at(expires_at, self.node.payments.cancel_payment(&shard, id)).await
        {
            return Err(Problem::from_rejection(rejection, &shard.performance().name));
        }
        self.order_now(&shard, id).await.map_err(Problem::after_execution)
    }
}
