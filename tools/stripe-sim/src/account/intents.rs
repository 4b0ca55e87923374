//! Payment intents, from their creation until they succeed or are cancelled.

use std::collections::BTreeMap;

use super::{Account, ApiRequest, CardFate, is_token};
use crate::error::ApiError;
use crate::params::Params;
use crate::script::Script;

const AMOUNT_MAX: i64 = 99_999_999;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum IntentStatus {
    RequiresPaymentMethod,
    RequiresAction,
    Processing,
    Succeeded,
    Canceled,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ActionEnd {
    Completed,
    Failed,
}

pub(super) struct Intent {
    pub(super) id: String,
    pub(super) amount: i64,
    pub(super) currency: String,
    pub(super) created_s: u64,
    pub(super) metadata: BTreeMap<String, String>,
    pub(super) description: Option<String>,
    pub(super) methods: Vec<String>,
    pub(super) status: IntentStatus,
    pub(super) last_error: Option<ApiError>,
    pub(super) cancellation_reason: Option<String>,
    /// Of the last confirmation, as are the two fields below.
    pub(super) token: Option<String>,
    pub(super) return_url: Option<String>,
    pub(super) host: String,
    /// The oldest first.
    pub(super) refunds: Vec<String>,
    /// The status and the amount.
    pub(super) dispute: Option<(&'static str, i64)>,
}

impl Intent {
    /// Before the confirmation, a value of the metadata may be the token. Empty if there is none.
    pub(super) fn find_token(&self) -> &str {
        self.token
            .as_ref()
            .or_else(|| self.metadata.values().find(|value| is_token(value)))
            .map_or("", String::as_str)
    }

    fn require_open(&self) -> Result<(), ApiError> {
        match self.status {
            IntentStatus::RequiresPaymentMethod | IntentStatus::RequiresAction => Ok(()),
            status => Err(ApiError::refuse(
                "payment_intent_unexpected_state",
                format!("The intent is {}.", status.name()),
            )),
        }
    }
}

impl Account {
    /// Returns its id.
    pub(super) fn create_intent(&mut self, params: &Params) -> Result<String, ApiError> {
        params.require("amount")?;
        let (amount, currency) =
            (params.get_number("amount")?.unwrap_or(0), params.require("currency")?.to_ascii_lowercase());
        if currency.len() != 3 {
            return Err(ApiError::refuse_parameter("parameter_invalid_string", "currency"));
        }
        let is_fraction = matches!(&*currency, "isk" | "ugx") && amount % 100 != 0;
        match amount {
            _ if is_fraction => {
                return Err(ApiError::refuse_parameter("parameter_invalid_integer", "amount"));
            }
            _ if amount < if currency == "gbp" { 30 } else { 50 } => {
                return Err(ApiError::refuse_parameter("amount_too_small", "amount"));
            }
            _ if amount > AMOUNT_MAX => return Err(ApiError::refuse_parameter("amount_too_large", "amount")),
            _ => {}
        }
        let id = self.make_id("pi");
        let intent = Intent {
            id: id.clone(),
            amount,
            currency,
            created_s: self.now_s,
            metadata: params.get_map("metadata"),
            description: params.get("description").map(str::to_owned),
            methods: params.get_list("allowed_payment_method_types"),
            status: IntentStatus::RequiresPaymentMethod,
            last_error: None,
            cancellation_reason: None,
            token: None,
            return_url: None,
            host: String::new(),
            refunds: Vec::new(),
            dispute: None,
        };
        self.intents.insert(id.clone(), intent);
        self.set_status(&id, IntentStatus::RequiresPaymentMethod, "payment_intent.created");
        Ok(id)
    }

    pub(super) fn confirm_intent(&mut self, request: &ApiRequest) -> Result<(), ApiError> {
        let ApiRequest { id, params, .. } = request;
        let (token, return_url) = (params.require("confirmation_token")?, params.get("return_url"));
        let script = Script::of_token(token);
        let intent = self.intents.get_mut(id).ok_or_else(|| ApiError::miss_resource(id, true))?;
        intent.require_open()?;
        if !is_token(token) || script.has("foreign") {
            return Err(ApiError::miss_resource(token, false));
        }
        if script.has("redirect") && return_url.is_none() {
            return Err(ApiError::refuse(
                "payment_intent_redirect_confirmation_without_return_url",
                "The method needs a return_url.",
            ));
        }
        if self.used_tokens.contains_key(token) {
            return Err(ApiError::refuse(
                "payment_intent_invalid_parameter",
                "The confirmation token was used already.",
            ));
        }
        self.used_tokens.insert(token.to_owned(), id.clone());
        (intent.token, intent.return_url, intent.last_error) =
            (Some(token.to_owned()), return_url.map(str::to_owned), None);
        intent.host.clone_from(&request.host);
        self.ask_bank(id.clone(), script, request.card)
    }

    fn ask_bank(&mut self, id: String, script: Script<'_>, card: CardFate) -> Result<(), ApiError> {
        if script.find_time("pays-cancelled").is_some() {
            return Err(ApiError::fail_internally());
        }
        if let Some(time) = script.find_time("processing") {
            self.set_status(&id, IntentStatus::Processing, "payment_intent.processing");
            self.plan_change(time, move |account| account.succeed(&id));
            return Ok(());
        }
        let completes = script.find_time("completes").map(|time| (time, ActionEnd::Completed));
        let scripted = completes.or(script.find_time("fails").map(|time| (time, ActionEnd::Failed)));
        let code =
            ["incorrect_cvc", "expired_card", "insufficient_funds"].into_iter().find(|code| script.has(code));
        let planned = match card {
            _ if scripted.is_some()
                || ["action", "redirect", "completes-at-cancel"].iter().any(|step| script.has(step)) =>
            {
                scripted
            }
            _ if script.has("decline") || code.is_some() || matches!(card, CardFate::Declined) => {
                let error = ApiError::decline_card("card_declined", code.or(Some("generic_decline")));
                self.fail_attempt(&id, error.clone());
                return Err(error);
            }
            CardFate::NeedsAction { completed_after } => {
                completed_after.map(|time| (time, ActionEnd::Completed))
            }
            CardFate::Accepted | CardFate::Declined => {
                self.succeed(&id);
                return Ok(());
            }
        };
        self.set_status(&id, IntentStatus::RequiresAction, "payment_intent.requires_action");
        if let Some((time, end)) = planned {
            self.plan_change(time, move |account| account.end_action(&id, end));
        }
        Ok(())
    }

    pub(super) fn cancel_intent(&mut self, id: &str, params: &Params) -> Result<(), ApiError> {
        let token = self
            .intents
            .get(id)
            .ok_or_else(|| ApiError::miss_resource(id, true))?
            .token
            .clone()
            .unwrap_or_default();
        if Script::of_token(&token).has("completes-at-cancel") {
            self.end_action(id, ActionEnd::Completed);
        }
        if let Some(intent) = self.intents.get_mut(id) {
            intent.require_open()?;
            intent.cancellation_reason = params.get("cancellation_reason").map(str::to_owned);
        }
        self.set_status(id, IntentStatus::Canceled, "payment_intent.canceled");
        if let Some(time) = Script::of_token(&token).find_time("pays-cancelled") {
            let id = id.to_owned();
            self.plan_change(time, move |account| account.succeed(&id));
        }
        Ok(())
    }

    /// The buyer ends an action. Returns false if the intent waits for none.
    pub fn end_action(&mut self, id: &str, end: ActionEnd) -> bool {
        let is_waiting =
            self.intents.get(id).is_some_and(|intent| intent.status == IntentStatus::RequiresAction);
        match end {
            _ if !is_waiting => {}
            ActionEnd::Completed => self.succeed(id),
            ActionEnd::Failed => {
                self.fail_attempt(id, ApiError::decline_card("payment_intent_authentication_failure", None))
            }
        }
        is_waiting
    }

    /// Empty if the intent has none; none if there is no such intent.
    pub(crate) fn find_return_url(&self, id: &str) -> Option<String> {
        Some(self.intents.get(id)?.return_url.clone().unwrap_or_default())
    }

    fn fail_attempt(&mut self, id: &str, error: ApiError) {
        if let Some(intent) = self.intents.get_mut(id) {
            intent.last_error = Some(error);
        }
        self.set_status(id, IntentStatus::RequiresPaymentMethod, "payment_intent.payment_failed");
    }

    fn succeed(&mut self, id: &str) {
        let Some(intent) = self.intents.get(id) else { return };
        let is_disputed = Script::of_token(intent.find_token()).has("dispute");
        self.add_transaction("charge", intent.amount, id, None);
        self.set_status(id, IntentStatus::Succeeded, "payment_intent.succeeded");
        if is_disputed {
            self.set_dispute(id, "needs_response");
        }
    }

    fn set_status(&mut self, id: &str, status: IntentStatus, event: &str) {
        let Some(intent) = self.intents.get_mut(id) else { return };
        intent.status = status;
        self.send_event(event, &self.write_intent(&self.intents[id], &Params::parse(b"")));
    }
}

impl IntentStatus {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::RequiresPaymentMethod => "requires_payment_method",
            Self::RequiresAction => "requires_action",
            Self::Processing => "processing",
            Self::Succeeded => "succeeded",
            Self::Canceled => "canceled",
        }
    }
}
