//! Money that goes back: refunds and disputes.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::Account;
use super::intents::{Intent, IntentStatus};
use crate::error::ApiError;
use crate::params::Params;
use crate::script::Script;

pub(super) struct Refund {
    pub(super) id: String,
    pub(super) intent: String,
    pub(super) amount: i64,
    pub(super) created_s: u64,
    pub(super) metadata: BTreeMap<String, String>,
    pub(super) has_failed: bool,
    /// Whether it waits for funds. It has no transaction until then.
    pub(super) is_held: bool,
}

impl Account {
    pub(super) fn create_refund(&mut self, params: &Params) -> Result<Value, ApiError> {
        let id = self.add_refund(
            params.require("payment_intent")?,
            params.get_number("amount")?,
            params.get_map("metadata"),
        )?;
        Ok(self.write_refund(&self.refunds[&id]))
    }

    /// Refunds as a person does in Stripe's dashboard, without metadata. Returns false if that is refused.
    pub fn refund_by_hand(&mut self, intent: &str, amount: i64) -> bool {
        self.add_refund(intent, Some(amount), BTreeMap::new()).is_ok()
    }

    fn add_refund(
        &mut self,
        of: &str,
        amount: Option<i64>,
        metadata: BTreeMap<String, String>,
    ) -> Result<String, ApiError> {
        let intent = self.intents.get(of).ok_or_else(|| ApiError::miss_resource(of, false))?;
        let (left, script) =
            (intent.amount - self.sum_refunded(intent), Script::of_token(intent.find_token()));
        let amount = amount.unwrap_or(left);
        let refusal = match intent.dispute {
            _ if intent.status != IntentStatus::Succeeded || script.has("refund-refused") => {
                Some("charge_not_refundable")
            }
            Some((status, _)) if status != "won" => Some("charge_disputed"),
            _ if left == 0 => Some("charge_already_refunded"),
            _ if amount > left => Some("amount_too_large"),
            // Only a refund to a card waits for funds.
            _ if self.lacks_funds && script.find_method() != "card" => Some("balance_insufficient"),
            _ => (amount == 0).then_some("amount_too_small"),
        };
        if let Some(code) = refusal {
            return Err(ApiError::refuse(code, format!("{amount} of {of} cannot be refunded.")));
        }
        let fails_after = script.find_time("refund-fails").filter(|_| intent.refunds.is_empty());
        let held_for = script.find_time("refund-held");
        let is_held = self.lacks_funds || held_for.is_some();
        let id = self.make_id("re");
        let refund = Refund {
            id: id.clone(),
            intent: of.to_owned(),
            amount,
            created_s: self.now_s,
            metadata,
            has_failed: false,
            is_held,
        };
        self.send_event("refund.created", &self.write_refund(&refund));
        self.refunds.insert(id.clone(), refund);
        self.intents.entry(of.to_owned()).and_modify(|intent| intent.refunds.push(id.clone()));
        if !is_held {
            self.add_transaction("refund", -amount, of, Some(&id));
        }
        if let Some(time) = held_for {
            let id = id.clone();
            self.plan_change(time, move |account| account.pay_held_refund(&id));
        }
        if let Some(time) = fails_after {
            let id = id.clone();
            self.plan_change(time, move |account| account.fail_refund(&id));
        }
        Ok(id)
    }

    /// Pays all refunds that wait for funds.
    pub fn top_up(&mut self) {
        for id in self.refunds.keys().cloned().collect::<Vec<_>>() {
            self.pay_held_refund(&id);
        }
    }

    fn pay_held_refund(&mut self, id: &str) {
        let Some(refund) = self.refunds.get_mut(id).filter(|refund| refund.is_held) else { return };
        refund.is_held = false;
        let (amount, intent) = (refund.amount, refund.intent.clone());
        self.add_transaction("refund", -amount, &intent, Some(id));
        let before = json!({ "status": "pending", "pending_reason": "insufficient_funds" });
        self.send_event_data(
            "refund.updated",
            &json!({ "object": self.write_refund(&self.refunds[id]), "previous_attributes": before }),
        );
    }

    /// The buyer's bank returns a refund. Returns false if there is no such refund, or it has failed already.
    pub fn fail_refund(&mut self, id: &str) -> bool {
        let Some(refund) = self.refunds.get_mut(id).filter(|refund| !refund.has_failed) else { return false };
        refund.has_failed = true;
        let (amount, intent) = (refund.amount, refund.intent.clone());
        if !std::mem::take(&mut refund.is_held) {
            self.add_transaction("refund_failure", amount, &intent, Some(id));
        }
        self.send_event("refund.failed", &self.write_refund(&self.refunds[id]));
        true
    }

    /// Opens a dispute with `needs_response`, or ends it with `won` or `lost`. Returns false if the intent does not allow that.
    pub fn set_dispute(&mut self, id: &str, status: &str) -> bool {
        let Some(intent) = self.intents.get(id).filter(|intent| intent.status == IntentStatus::Succeeded)
        else {
            return false;
        };
        let left = intent.amount - self.sum_refunded(intent);
        let (dispute, event, moved) = match (intent.dispute, status) {
            (None, "needs_response") if left > 0 => {
                (("needs_response", left), "charge.dispute.created", -left)
            }
            (Some(("needs_response", amount)), "won") => (("won", amount), "charge.dispute.closed", amount),
            (Some(("needs_response", amount)), "lost") => (("lost", amount), "charge.dispute.closed", 0),
            _ => return false,
        };
        self.intents.entry(id.to_owned()).and_modify(|intent| intent.dispute = Some(dispute));
        if moved != 0 {
            self.add_transaction("adjustment", moved, id, None);
        }
        self.send_event(event, &self.write_dispute(&self.intents[id]));
        true
    }

    pub(super) fn sum_refunded(&self, intent: &Intent) -> i64 {
        intent
            .refunds
            .iter()
            .map(|id| &self.refunds[id])
            .filter(|refund| !refund.has_failed)
            .map(|refund| refund.amount)
            .sum()
    }
}
