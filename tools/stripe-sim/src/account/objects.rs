//! Stripe's JSON for the objects of the account, and for lists of them.

use serde_json::{Value, json};

use super::intents::{Intent, IntentStatus};
use super::refunds::Refund;
use super::{Account, BalanceTransaction};
use crate::error::ApiError;
use crate::params::Params;
use crate::script::Script;

const PAGE_DEFAULT: usize = 10;
const PAGE_MAX: usize = 100;

impl Account {
    pub(super) fn write_intent(&self, intent: &Intent, params: &Params) -> Value {
        let next_action = (intent.status == IntentStatus::RequiresAction).then(|| match &intent.return_url {
            Some(return_url) => {
                let url = format!("http://{}/sim/actions/{}", intent.host, intent.id);
                json!({ "type": "redirect_to_url", "redirect_to_url": { "url": url, "return_url": return_url } })
            }
            None => json!({ "type": "use_stripe_sdk", "use_stripe_sdk": {} }),
        });
        let is_paid = intent.status == IntentStatus::Succeeded;
        let latest_charge = is_paid.then(|| match params.expands("latest_charge") {
            true => self.write_charge(intent, params.expands("latest_charge.refunds")),
            false => name_related("ch", intent).into(),
        });
        json!({
            "id": intent.id, "object": "payment_intent", "amount": intent.amount, "amount_received": if is_paid { intent.amount } else { 0 },
            "currency": intent.currency, "created": intent.created_s, "livemode": self.is_live, "metadata": intent.metadata,
            "status": intent.status.name(), "client_secret": format!("{}_secret_simulated", intent.id), "next_action": next_action,
            "last_payment_error": intent.last_error.as_ref().map(ApiError::write_json), "latest_charge": latest_charge,
            "cancellation_reason": intent.cancellation_reason, "payment_method_types": intent.methods, "description": intent.description,
        })
    }

    fn write_charge(&self, intent: &Intent, with_refunds: bool) -> Value {
        let id = name_related("ch", intent);
        let mut charge = json!({
            "id": id, "object": "charge", "amount": intent.amount, "amount_refunded": self.sum_refunded(intent), "currency": intent.currency,
            "status": "succeeded", "disputed": intent.dispute.is_some(), "metadata": intent.metadata, "payment_intent": intent.id,
            "payment_method_details": { "type": Script::of_token(intent.find_token()).find_method() },
            "receipt_url": format!("https://receipts.stripe-sim.invalid/{id}"), "livemode": self.is_live,
        });
        if with_refunds {
            let refunds = intent.refunds.iter().rev().map(|id| self.write_refund(&self.refunds[id]));
            charge["refunds"] = write_page(refunds, PAGE_DEFAULT, &format!("/v1/charges/{id}/refunds"));
        }
        charge
    }

    pub(super) fn write_refund(&self, refund: &Refund) -> Value {
        let intent = &self.intents[&refund.intent];
        json!({
            "id": refund.id, "object": "refund", "amount": refund.amount, "currency": intent.currency, "created": refund.created_s,
            "metadata": refund.metadata, "payment_intent": intent.id, "charge": name_related("ch", intent),
            "status": if refund.has_failed { "failed" } else if refund.is_held { "pending" } else { "succeeded" },
            "pending_reason": refund.is_held.then_some("insufficient_funds"),
            "failure_reason": refund.has_failed.then_some("expired_or_canceled_card"),
        })
    }

    /// Null if the intent has no dispute.
    pub(super) fn write_dispute(&self, intent: &Intent) -> Value {
        let Some((status, amount)) = intent.dispute else { return Value::Null };
        json!({
            "id": name_related("du", intent), "object": "dispute", "amount": amount, "currency": intent.currency, "status": status,
            "payment_intent": intent.id, "charge": name_related("ch", intent), "metadata": {}, "reason": "fraudulent", "livemode": self.is_live,
        })
    }

    pub(super) fn write_token(&self, id: &str) -> Value {
        json!({ "id": id, "object": "confirmation_token", "payment_intent": self.used_tokens.get(id), "livemode": self.is_live })
    }

    fn write_transaction(&self, transaction: &BalanceTransaction, params: &Params) -> Value {
        let intent = &self.intents[&transaction.intent];
        let mut source = match &transaction.refund {
            Some(refund) => self.write_refund(&self.refunds[refund]),
            None if transaction.kind == "charge" => self.write_charge(intent, false),
            None => self.write_dispute(intent),
        };
        json!({
            "id": transaction.id, "object": "balance_transaction", "type": transaction.kind, "amount": transaction.amount, "fee": 0,
            "net": transaction.amount, "currency": intent.currency, "created": transaction.created_s,
            "source": if params.expands("data.source") { source } else { source["id"].take() },
        })
    }

    pub(super) fn list_refunds(&self, params: &Params) -> Result<Value, ApiError> {
        let is_wanted =
            |refund: &&Refund| is_listed(&refund.id, params) && is_of_intent(&refund.intent, params);
        let refunds = self.refunds.values().rev().filter(is_wanted).map(|refund| self.write_refund(refund));
        Ok(write_page(refunds, read_limit(params)?, "/v1/refunds"))
    }

    pub(super) fn list_disputes(&self, params: &Params) -> Result<Value, ApiError> {
        let is_wanted = |intent: &&Intent| {
            intent.dispute.is_some()
                && is_listed(&name_related("du", intent), params)
                && is_of_intent(&intent.id, params)
        };
        let disputes = self.intents.values().rev().filter(is_wanted).map(|intent| self.write_dispute(intent));
        Ok(write_page(disputes, read_limit(params)?, "/v1/disputes"))
    }

    pub(super) fn list_transactions(&self, params: &Params) -> Result<Value, ApiError> {
        let window = params.get_number("created[gte]")?.unwrap_or(0)
            ..=params.get_number("created[lte]")?.unwrap_or(i64::MAX);
        let is_wanted = |listed: &&BalanceTransaction| {
            is_listed(&listed.id, params) && window.contains(&listed.created_s.cast_signed())
        };
        let transactions = self
            .transactions
            .iter()
            .rev()
            .filter(is_wanted)
            .map(|listed| self.write_transaction(listed, params));
        Ok(write_page(transactions, read_limit(params)?, "/v1/balance_transactions"))
    }
}

/// The id of an intent's charge or dispute.
fn name_related(prefix: &str, intent: &Intent) -> String {
    intent.id.replacen("pi", prefix, 1)
}

/// Lists are newest first, so the objects after a cursor have lower ids.
fn is_listed(id: &str, params: &Params) -> bool {
    params.get("starting_after").is_none_or(|after| id < after)
}

fn is_of_intent(intent: &str, params: &Params) -> bool {
    params.get("payment_intent").is_none_or(|wanted| wanted == intent)
}

fn read_limit(params: &Params) -> Result<usize, ApiError> {
    let limit = params.get_number("limit")?.map_or(PAGE_DEFAULT, |limit| limit as usize);
    Some(limit)
        .filter(|limit| (1..=PAGE_MAX).contains(limit))
        .ok_or_else(|| ApiError::refuse_parameter("parameter_invalid_integer", "limit"))
}

fn write_page(mut objects: impl Iterator<Item = Value>, limit: usize, url: &str) -> Value {
    let data: Vec<Value> = objects.by_ref().take(limit).collect();
    json!({ "object": "list", "data": data, "has_more": objects.next().is_some(), "url": url })
}
