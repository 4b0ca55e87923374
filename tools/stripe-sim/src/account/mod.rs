//! The objects of the account, and what each endpoint does to them. There is no clock, chance or network here.

mod books;
mod intents;
mod objects;
mod refunds;

use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::{Value, json};

pub use self::intents::ActionEnd;
use self::intents::Intent;
use self::refunds::Refund;
use crate::error::ApiError;
use crate::params::Params;
use crate::script::Script;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Endpoint {
    CreateIntent,
    ConfirmIntent,
    CancelIntent,
    CreateRefund,
    CreateToken,
    ReadAccount,
    ReadIntent,
    ReadRefund,
    ReadToken,
    ListRefunds,
    ListDisputes,
    ListTransactions,
}

/// The answer of the buyer's bank to a confirmation, unless the token asks for another.
#[derive(Clone, Copy)]
pub(crate) enum CardFate {
    Accepted,
    Declined,
    NeedsAction { completed_after: Option<Duration> },
}

pub(crate) struct ApiRequest {
    pub(crate) endpoint: Endpoint,
    /// The id in the path; empty if it has none.
    pub(crate) id: String,
    pub(crate) path: String,
    pub(crate) params: Params,
    /// The simulator's address, as the caller names it.
    pub(crate) host: String,
    pub(crate) card: CardFate,
}

type PlannedChange = (Duration, Box<dyn FnOnce(&mut Account) + Send>);

/// A change of the account's balance.
struct BalanceTransaction {
    id: String,
    kind: &'static str,
    amount: i64,
    created_s: u64,
    intent: String,
    /// Set for a refund, and for its failure.
    refund: Option<String>,
}

/// Ids grow, so each map has its objects from the oldest to the newest.
#[derive(Default)]
pub struct Account {
    seed: u64,
    is_live: bool,
    objects_made: u64,
    intents: BTreeMap<String, Intent>,
    refunds: BTreeMap<String, Refund>,
    transactions: Vec<BalanceTransaction>,
    /// The intent of each token that was used.
    used_tokens: BTreeMap<String, String>,
    /// The provider sets the time and the faults before each change, and takes the events and the planned changes after it.
    pub(crate) now_s: u64,
    pub(crate) lacks_funds: bool,
    pub(crate) is_inactive: bool,
    pub(crate) events: Vec<String>,
    pub(crate) planned: Vec<PlannedChange>,
}

impl Endpoint {
    /// Its name in counts, in rate limits and in the steps of a token.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::CreateIntent => "create",
            Self::ConfirmIntent => "confirm",
            Self::CancelIntent => "cancel",
            Self::CreateRefund => "refund",
            Self::CreateToken => "create_token",
            Self::ReadAccount => "read_account",
            Self::ReadIntent => "read",
            Self::ReadRefund => "read_refund",
            Self::ReadToken => "read_token",
            Self::ListRefunds => "list_refunds",
            Self::ListDisputes => "list_disputes",
            Self::ListTransactions => "list_transactions",
        }
    }

    pub(crate) fn is_read(self) -> bool {
        !matches!(
            self,
            Self::CreateIntent
                | Self::ConfirmIntent
                | Self::CancelIntent
                | Self::CreateRefund
                | Self::CreateToken
        )
    }

    /// The parameters that are simulated, besides `expand`.
    fn list_parameters(self) -> &'static [&'static str] {
        match self {
            Self::CreateIntent => {
                &["amount", "currency", "description", "metadata", "allowed_payment_method_types"]
            }
            Self::ConfirmIntent => &["confirmation_token", "return_url"],
            Self::CancelIntent => &["cancellation_reason"],
            Self::CreateRefund => &["payment_intent", "amount", "metadata", "reason"],
            Self::CreateToken => &["payment_method"],
            Self::ReadAccount | Self::ReadIntent | Self::ReadRefund | Self::ReadToken => &[],
            Self::ListRefunds | Self::ListDisputes => &["payment_intent", "limit", "starting_after"],
            Self::ListTransactions => &["created", "limit", "starting_after"],
        }
    }
}

impl Account {
    pub(crate) fn new(seed: u64, is_live: bool) -> Self {
        Self { seed, is_live, ..Self::default() }
    }

    pub(crate) fn execute(&mut self, request: &ApiRequest) -> Result<Value, ApiError> {
        let ApiRequest { endpoint, id, params, .. } = request;
        params.allow_only(endpoint.list_parameters())?;
        let missing = || ApiError::miss_resource(id, true);
        let intent = match endpoint {
            Endpoint::CreateIntent => self.create_intent(params)?,
            Endpoint::ConfirmIntent => self.confirm_intent(request).map(|()| id.clone())?,
            Endpoint::CancelIntent => self.cancel_intent(id, params).map(|()| id.clone())?,
            Endpoint::ReadAccount => {
                return Ok(json!({ "object": "account", "charges_enabled": !self.is_inactive }));
            }
            Endpoint::ReadIntent => id.clone(),
            Endpoint::CreateRefund => return self.create_refund(params),
            Endpoint::ReadRefund => {
                return self.refunds.get(id).map(|refund| self.write_refund(refund)).ok_or_else(missing);
            }
            Endpoint::CreateToken => return self.create_token(params.require("payment_method")?),
            Endpoint::ReadToken if is_token(id) => return Ok(self.write_token(id)),
            Endpoint::ReadToken => return Err(missing()),
            Endpoint::ListRefunds => return self.list_refunds(params),
            Endpoint::ListDisputes => return self.list_disputes(params),
            Endpoint::ListTransactions => return self.list_transactions(params),
        };
        self.intents.get(&intent).map(|intent| self.write_intent(intent, params)).ok_or_else(missing)
    }

    /// The token whose steps apply to a request; empty if there is none. Before the confirmation, it may be a value of the metadata.
    pub(crate) fn find_token_of(&self, request: &ApiRequest) -> String {
        let params = &request.params;
        let intent = self.intents.get(params.get("payment_intent").unwrap_or(&request.id));
        let named = params
            .get("confirmation_token")
            .map(str::to_owned)
            .or_else(|| Some(intent?.find_token().to_owned()));
        named
            .or_else(|| params.get_map("metadata").into_values().find(|value| is_token(value)))
            .unwrap_or_default()
    }

    fn create_token(&mut self, payment_method: &str) -> Result<Value, ApiError> {
        self.objects_made += 1;
        let token = Script::name_token(payment_method, self.objects_made);
        Ok(self.write_token(&token.ok_or_else(|| ApiError::miss_resource(payment_method, false))?))
    }

    fn make_id(&mut self, prefix: &str) -> String {
        self.objects_made += 1;
        format!("{prefix}_sim{:x}n{:09}", self.seed, self.objects_made)
    }

    fn send_event(&mut self, kind: &str, object: &Value) {
        self.send_event_data(kind, &json!({ "object": object }));
    }

    fn send_event_data(&mut self, kind: &str, data: &Value) {
        let id = self.make_id("evt");
        let event = json!({
            "id": id, "object": "event", "type": kind, "created": self.now_s, "livemode": self.is_live, "data": data,
        });
        self.events.push(event.to_string());
    }

    fn add_transaction(&mut self, kind: &'static str, amount: i64, intent: &str, refund: Option<&str>) {
        let (id, intent, refund) = (self.make_id("txn"), intent.to_owned(), refund.map(str::to_owned));
        self.transactions.push(BalanceTransaction {
            id,
            kind,
            amount,
            created_s: self.now_s,
            intent,
            refund,
        });
    }

    fn plan_change<T>(&mut self, delay: Duration, act: impl FnOnce(&mut Self) -> T + Send + 'static) {
        self.planned.push((delay, Box::new(move |account| drop(act(account)))));
    }
}

fn is_token(text: &str) -> bool {
    text.starts_with("ctoken_")
}
