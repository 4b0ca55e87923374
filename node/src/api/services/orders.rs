//! The `Orders` service, and the settlement of payments and refunds, which sessions use as well.

use std::sync::Arc;
use std::time::Duration;

use earlybird_core::changes::{seat_numbers, sum_taxes};
use earlybird_core::contacts::OrderRights;
use earlybird_core::payments::{NOT_PAID_BACK, PaymentOutcome, RefundOutcome};
use earlybird_core::sale::shard::{Shard, tax_details};
use earlybird_engine::{OrderId, RefundBy, RefundId, State};
use earlybird_proto::v1;
use tokio::time::Instant;

use super::order;
use super::order_actions::read_actions;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::time::wire_time;
use crate::api::wire::validate::SEATS_NAMED_MAX;
use crate::api::wire::{names, validate};

/// When a client may ask again about a payment whose outcome is unknown: the node asks the provider about once a second.
const PAYMENT_RETRY_DELAY: Duration = Duration::from_secs(1);

fn report_unknown(shard: &Shard, order: OrderId) -> Problem {
    let problem =
        Problem::new(Reason::PaymentUnknown, "the payment provider has not reported the outcome yet");
    problem
        .with_fact("order", names::of_order(&shard.performance().name, order))
        .retry_after(PAYMENT_RETRY_DELAY)
}

impl Api {
    /// Waits until a payment is settled, or until `expires_at`, and returns the order.
    ///
    /// # Errors
    /// `PAYMENT_DECLINED`, `PAYMENT_UNKNOWN` when the provider has not replied in time, or `NOT_OWNER`.
    pub(crate) async fn settle_payment(
        &self,
        shard: &Arc<Shard>,
        order: OrderId,
        expires_at: Instant,
    ) -> Result<v1::Order, Problem> {
        let settling = self.node.payments.settle_payment(shard, order);
        match tokio::time::timeout_at(expires_at, settling).await {
            Ok(PaymentOutcome::Paid | PaymentOutcome::AwaitingDeposit) => self.order_now(shard, order).await,
            Ok(PaymentOutcome::AwaitingAction) => match self.read_order_with_action(shard, order).await? {
                // The action has ended meanwhile. The same request sent again gets the outcome.
                changed if changed.next_action.is_none() => Err(report_unknown(shard, order)),
                waiting => Ok(waiting),
            },
            Ok(PaymentOutcome::Declined { reason }) => {
                let message = format!("the payment was declined: {reason}");
                Err(Problem::new(Reason::PaymentDeclined, message).with_fact("provider_reason", reason))
            }
            Ok(PaymentOutcome::Lost) => Err(Problem::owner_lost()),
            // The next owner settles the payment, and the same request sent there gets the outcome.
            Ok(PaymentOutcome::Unknown) if !self.node.directory.serves_bucket(shard.performance().bucket) => {
                Err(Problem::between_owners())
            }
            // The node goes on to settle the payment. The same request sent again waits for the same settlement.
            Ok(PaymentOutcome::Unknown) | Err(_) => Err(report_unknown(shard, order)),
        }
    }

    /// Waits until a refund is settled, or until `expires_at`, and returns the order. Its state is `REFUNDING` if the
    /// provider has not replied.
    pub(crate) async fn settle_refund(
        &self,
        shard: &Arc<Shard>,
        refund: RefundId,
        order: OrderId,
        expires_at: Instant,
    ) -> Result<v1::Order, Problem> {
        let settling = self.node.payments.settle_refund(shard, refund);
        let reason = match tokio::time::timeout_at(expires_at, settling).await {
            Ok(RefundOutcome::Failed { reason }) => reason,
            Ok(RefundOutcome::Refunded | RefundOutcome::AccountNeeded | RefundOutcome::Unknown) | Err(_) => {
                // The outcome is unknown while a later entry of the order awaits its commit. The durable order has it.
                let order = self.order_now(shard, order).await?;
                let own = order.refunds.iter().find(|listed| listed.number == refund.0);
                match own.filter(|own| own.state() == v1::refund::State::Failed) {
                    Some(failed) => failed.failure.clone(),
                    None => return Ok(order),
                }
            }
        };
        let message = if reason == NOT_PAID_BACK {
            "the provider has not paid this amount back: name the seats and the fee that leave the amount of its refund".to_owned()
        } else {
            format!("the provider refused the refund: {reason}")
        };
        Err(Problem::new(Reason::RefundFailed, message).with_fact("provider_reason", reason))
    }

    /// Reads the order again. The shard may have been restarted while the provider was asked, so it is looked up anew.
    pub(crate) async fn order_now(&self, shard: &Shard, order: OrderId) -> Result<v1::Order, Problem> {
        let current = self.find_shard(shard.performance().id.as_str()).await?;
        // A database failover may have lost the order, and another buyer's order may have its number.
        let start_in = |shard: &Shard| shard.read_state(|state| state.order(order).map(|view| view.began_at));
        if start_in(&current) != start_in(shard) {
            return Err(Problem::owner_lost());
        }
        order::read_durable_order(&self.node, &current, order).await
    }

    pub(super) async fn get_order(
        &self,
        caller: &Caller,
        request: v1::GetOrderRequest,
    ) -> Result<v1::Order, Problem> {
        let (id, order) = names::order("name", &request.name)?;
        caller.may_see(id)?;
        let shard = self.find_shard(id).await?;
        let message = order::read_durable_order(&self.node, &shard, order).await?;
        caller.may_read_orders(&message.buyer_id)?;
        let mut message = self.refresh_order(caller, &shard, order, message).await?;
        if request.with_actions {
            message.actions = read_actions(&shard, order, OrderRights::OF_PAYER);
        }
        Ok(message)
    }

    pub(super) async fn list_orders(
        &self,
        caller: &Caller,
        request: v1::ListOrdersRequest,
    ) -> Result<v1::ListOrdersResponse, Problem> {
        caller.may_read_orders(&request.buyer_id)?;
        self.read_order_page(caller, request).await
    }

    pub(super) async fn quote_resale(
        &self,
        caller: &Caller,
        request: v1::QuoteResaleRequest,
    ) -> Result<v1::QuoteResaleResponse, Problem> {
        let ((id, order), seats) =
            (names::order("name", &request.name)?, validate::seats(&request.seats, SEATS_NAMED_MAX)?);
        let buyer = validate::buyer(request.buyer_id)?;
        caller.may_act_in(id, &buyer.0)?;
        let shard = self.find_shard(id).await?;
        let quote = |state: &State| {
            let is_deposit = state.order(order).is_some_and(|view| view.deposit_deadline.is_some());
            (
                state.quote_resale(shard.now(), &buyer, order, &seats),
                state.settings().resale_closes_at(),
                is_deposit,
            )
        };
        let (listing, closes_at, is_deposit) = self.read_durably(&shard, quote).await?;
        let listing =
            listing.map_err(|rejection| Problem::from_rejection(rejection, &shard.performance().name))?;
        let (payout_minor, lines) =
            (listing.payouts_minor.iter().sum(), listing.seats.iter().zip(&listing.payouts_minor));
        Ok(v1::QuoteResaleResponse {
            seats: lines
                .map(|(&seat, &payout_minor)| v1::ResaleSeat { seat, payout_minor, resold: false })
                .collect(),
            payout_minor,
            currency_code: shard.performance().settings.currency.to_string(),
            close_time: Some(wire_time(closes_at)),
            refund_account_required: is_deposit && payout_minor > 0,
        })
    }

    /// Calculates what a refund would pay back now.
    pub(super) async fn quote_refund(
        &self,
        caller: &Caller,
        request: v1::QuoteRefundRequest,
    ) -> Result<v1::QuoteRefundResponse, Problem> {
        let seats = validate::seats(&request.seats, SEATS_NAMED_MAX)?;
        let (id, order) = names::order("name", &request.name)?;
        let by = validate::refund_by(request.buyer_id, request.fee_minor)?;
        caller.may_see(id)?;
        match &by {
            RefundBy::Buyer(buyer) => caller.may_act_for(&buyer.0)?,
            RefundBy::Admin { .. }
            | RefundBy::Outside { .. }
            | RefundBy::AtProvider { .. }
            | RefundBy::Cancellation => caller.require_admin()?,
        }
        let shard = self.find_shard(id).await?;
        let info = shard.performance();
        let now = shard.now();
        let quote = |state: &State| {
            let (view, quote) = (state.order(order), state.quote_refund(now, &by, order, &seats));
            let taxes = view
                .zip(quote.as_ref().ok())
                .map(|(view, quote)| view.compute_returned_taxes(&quote.seats, quote.fee_minor));
            let is_deposit = view.is_some_and(|view| view.deposit_deadline.is_some());
            (quote, is_deposit, taxes.unwrap_or_default(), state.list_entered_seats(order))
        };
        let (quote, is_deposit, taxes, mut entered) = self.read_durably(&shard, quote).await?;
        let quote = quote.map_err(|rejection| Problem::from_rejection(rejection, &info.name))?;
        entered.retain(|seat| quote.seats.contains(seat));
        Ok(v1::QuoteRefundResponse {
            entered_seats: seat_numbers(&entered),
            seats: seat_numbers(&quote.seats),
            paid_minor: quote.paid_minor,
            fee_minor: quote.fee_minor,
            amount_minor: quote.amount_minor,
            currency_code: info.settings.currency.to_string(),
            refund_account_required: is_deposit && quote.amount_minor > 0,
            taxes: sum_taxes(&tax_details(&taxes)),
        })
    }
}
