//! The gateway to one Stripe account.
//!
//! | call | request | idempotency key |
//! |---|---|---|
//! | create | `POST /v1/payment_intents` | The payment and the attempt. An intent that is never confirmed does no harm. |
//! | confirm | `POST /v1/payment_intents/{id}/confirm` | The intent. Stripe may still carry out a request that it answered with 500. |
//! | cancel | `POST /v1/payment_intents/{id}/cancel` | None, so that no stored error can keep an intent open. |
//! | refund | `POST /v1/refunds` | The intent and the refund's mark, which is also in its metadata for when the key has expired. |

mod amount;
mod client;
#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
mod lookup;
mod permissions;
mod record;
mod webhook;
mod wire;

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use earlybird_engine::Timestamp;
use earlybird_persistence::PaymentStore;
use earlybird_proto::v1::order::DeclineCause;
use http::HeaderMap;
use secrecy::{ExposeSecret as _, SecretString};
use xxhash_rust::xxh3::xxh3_64;

pub use self::client::STRIPE_VERSION;
use self::client::{CallError, CallKind, StripeClient};
use self::wire::{
    ErrorObject, INSTALLATION, IntentObject, NamedObject, ORDER_REFERENCE, PAYMENT_KEY, REFUND_MARK,
    RefundObject, TokenObject,
};
use super::gateway::{
    AWAITING_FUNDS, CancelState, Cancellation, Charge, DISPUTED, GatewayError, LACKED_FUNDS, LACKS_FUNDS,
    PaymentName, PaymentRecord, TransactionPage, Window,
};
use super::http::{ConnectProvider, Credentials, ProviderHttp};
use super::intents::{IntentGateway, IntentState};
use super::webhook::{ReadWebhook, WebhookFault, WebhookMessage};
use crate::config::{PaymentsConfig, StripeConfig};
use crate::payments::declines::{INVALID_REQUEST, classify_decline};

const TOKEN_PREFIX: &str = "ctoken_";
const EXPAND_CHARGE: (&str, &str) = ("expand[]", "latest_charge.refunds");
/// The type of the error for a key that was used with other parameters.
const KEY_REUSED: &str = "idempotency_error";

/// The checked settings of an account.
pub(super) struct StripeAccount {
    http: ProviderHttp,
    config: PaymentsConfig,
    pub(super) is_live: bool,
    pub(super) webhook_secret: Option<SecretString>,
}

pub(super) struct StripeGateway {
    client: StripeClient,
    /// Its name in receipts.
    account: String,
    config: StripeConfig,
    is_live: bool,
    webhook_secret: Option<SecretString>,
}

impl StripeAccount {
    /// `organiser` is empty for the house.
    pub(super) fn new(
        config: &PaymentsConfig,
        organiser: &str,
        key: &SecretString,
        connect: impl ConnectProvider,
    ) -> anyhow::Result<Self> {
        let key = key.expose_secret();
        let is_live = match key.split('_').collect::<Vec<_>>()[..] {
            ["sk" | "rk", mode @ ("live" | "test"), _, ..] => mode == "live",
            _ => {
                let setting = if organiser.is_empty() {
                    "secret_key".to_owned()
                } else {
                    format!("organiser_key_files.{organiser}")
                };
                anyhow::bail!(
                    "payments.stripe.{setting}: must begin with sk_live_, sk_test_, rk_live_ or rk_test_"
                );
            }
        };
        let credentials = Credentials { authorization: format!("Bearer {key}"), is_test_key: !is_live };
        let http =
            ProviderHttp::new(&config.stripe.settings(), &credentials, config.concurrency_max, connect)?;
        let webhook_secret = config.stripe.read_webhook_secret(organiser)?;
        Ok(Self { http, config: config.clone(), is_live, webhook_secret })
    }

    pub(super) fn start(self, name: &str, store: &Arc<dyn PaymentStore>) -> StripeGateway {
        let Self { http, config, is_live, webhook_secret } = self;
        if webhook_secret.is_none() {
            tracing::warn!(
                account = name,
                "the Stripe account has no webhook secret: only reconciliation finds disputes and failed refunds"
            );
        }
        let client = StripeClient::new(http, &config, name, store);
        StripeGateway { client, account: name.to_owned(), config: config.stripe, is_live, webhook_secret }
    }
}

fn write_amount(amount_minor: i64, currency: &str) -> Result<String, GatewayError> {
    let amount = amount::to_stripe(amount_minor, currency);
    amount.map(|amount| amount.to_string()).ok_or_else(|| GatewayError::Declined("INVALID_AMOUNT".to_owned()))
}

/// The parameters that tie an object to its payment, with the refund's mark if there is one.
fn write_metadata<'p>(payment: &'p PaymentName, mark: Option<&'p str>) -> Vec<(String, &'p str)> {
    let named = [(ORDER_REFERENCE, &*payment.order_reference), (PAYMENT_KEY, &payment.payment_key)];
    named
        .into_iter()
        .chain(mark.map(|mark| (REFUND_MARK, mark)))
        .map(|(key, value)| (format!("metadata[{key}]"), value))
        .collect()
}

impl StripeGateway {
    fn name_installation(&self) -> Option<(String, &str)> {
        let name = self.config.installation.as_str();
        (!name.is_empty()).then(|| (format!("metadata[{INSTALLATION}]"), name))
    }

    /// The reason of a decline. An invalid request is a fault of the set-up, unless its code is about the buyer's attempt.
    fn read_decline(&self, refusal: &ErrorObject) -> String {
        let code = refusal.read_code();
        let is_buyers = refusal.kind != INVALID_REQUEST
            || refusal.decline_code.is_some()
            || code == "amount_too_small"
            || ["payment_intent_", "payment_method_"].iter().any(|start| code.starts_with(start));
        let reason =
            if is_buyers || classify_decline(code) != DeclineCause::Other { code } else { INVALID_REQUEST };
        self.client.key_refusals.report_decline(reason, &refusal.describe());
        reason.to_owned()
    }

    /// The intent of an earlier order with the same hold and token. Its description had another booking reference.
    async fn find_earlier_intent(&self, charge: &Charge, amount: &str) -> Result<String, GatewayError> {
        let token = self
            .client
            .get::<TokenObject>(&["confirmation_tokens", &charge.payment.payment_key], &[])
            .await?;
        let intent = match token.and_then(|token| token.payment_intent) {
            Some(id) => self.get_intent(&id).await?,
            None => None,
        };
        let is_same = |intent: &IntentObject| {
            intent.metadata.read_payment_name().as_ref() == Some(&charge.payment)
                && intent.amount.to_string() == amount
        };
        intent
            .filter(is_same)
            .map(|intent| intent.id)
            .ok_or_else(|| GatewayError::Declined(KEY_REUSED.to_owned()))
    }
}

#[async_trait]
impl IntentGateway for StripeGateway {
    fn action_timeout(&self) -> Duration {
        self.config.action_timeout
    }

    async fn create_intent(
        &self,
        charge: &Charge,
        description: &str,
        attempt: u32,
    ) -> Result<String, GatewayError> {
        let PaymentName { order_reference, payment_key } = &charge.payment;
        if !payment_key.starts_with(TOKEN_PREFIX) {
            let code = "NOT_A_CONFIRMATION_TOKEN";
            self.client.key_refusals.report_decline(code, "the shop has sent a key of another provider");
            return Err(GatewayError::Declined(code.to_owned()));
        }
        let (amount, currency) =
            (write_amount(charge.amount_minor, &charge.currency)?, charge.currency.to_ascii_lowercase());
        let mut metadata = write_metadata(&charge.payment, None);
        metadata.extend(self.name_installation());
        let mut form = vec![("amount", &*amount), ("currency", &currency), ("description", description)];
        form.extend(
            self.config
                .payment_methods
                .iter()
                .map(|method| ("allowed_payment_method_types[]", method.as_str())),
        );
        form.extend(metadata.iter().map(|(name, value)| (name.as_str(), *value)));
        // Without the order's number: orders of one hold with one token are one payment, also after a failover has lost the first.
        let key = format!("create:{order_reference}:{:016x}:{attempt}", xxh3_64(payment_key.as_bytes()));
        match self.client.post::<NamedObject>(CallKind::Create, &["payment_intents"], Some(&key), &form).await
        {
            Ok(reply) => Ok(reply.object.id),
            Err(CallError::Refused(refusal)) if refusal.kind == KEY_REUSED => {
                self.find_earlier_intent(charge, &amount).await
            }
            Err(CallError::Refused(refusal)) => Err(GatewayError::Declined(self.read_decline(&refusal))),
            Err(CallError::Indefinite(error)) => Err(error),
        }
    }

    async fn confirm_intent(&self, intent: &str, charge: &Charge) -> Result<IntentState, GatewayError> {
        let mut form = vec![("confirmation_token", &*charge.payment.payment_key), EXPAND_CHARGE];
        form.extend(Some(("return_url", &*charge.route.return_url)).filter(|(_, url)| !url.is_empty()));
        let (path, key) = (["payment_intents", intent, "confirm"], format!("confirm:{intent}"));
        match self.client.post::<IntentObject>(CallKind::Confirm, &path, Some(&key), &form).await {
            Ok(reply) if reply.is_replayed => {
                self.read_state(self.client.require(&path[..2], &[EXPAND_CHARGE]).await?).await
            }
            Ok(reply) => self.read_state(reply.object).await,
            // Another request has reached the intent first.
            Err(CallError::Refused(refusal))
                if refusal.kind == KEY_REUSED || refusal.read_code() == "payment_intent_unexpected_state" =>
            {
                Err(CallError::Refused(refusal).into())
            }
            Err(CallError::Refused(refusal)) => Ok(IntentState::Failed(self.read_decline(&refusal))),
            Err(CallError::Indefinite(error)) => Err(error),
        }
    }

    async fn read_intent(&self, intent: &str) -> Result<Option<IntentState>, GatewayError> {
        let Some(intent) = self.get_intent(intent).await? else { return Ok(None) };
        self.read_state(intent).await.map(Some)
    }

    async fn cancel_intent(&self, intent: &str) -> Result<(), GatewayError> {
        let (path, form) =
            (["payment_intents", intent, "cancel"], [("cancellation_reason", "abandoned"), EXPAND_CHARGE]);
        match self.client.post::<IntentObject>(CallKind::Undo { can_wait: false }, &path, None, &form).await {
            Ok(reply) if reply.object.status == "canceled" => Ok(()),
            Ok(reply) => Err(GatewayError::from_indefinite_answer(format!(
                "cancelled, and yet {}",
                reply.object.status
            ))),
            Err(CallError::Refused(refusal)) => Err(GatewayError::Declined(refusal.read_code().to_owned())),
            Err(CallError::Indefinite(error)) => Err(error),
        }
    }

    async fn find_payment(
        &self,
        payment: &PaymentName,
        intent: Option<&str>,
    ) -> Result<Option<PaymentRecord>, GatewayError> {
        let intent = match intent {
            Some(intent) => Some(intent.to_owned()),
            None if !payment.payment_key.starts_with(TOKEN_PREFIX) => None,
            None => {
                let token = self
                    .client
                    .get::<TokenObject>(&["confirmation_tokens", &payment.payment_key], &[])
                    .await?;
                token.and_then(|token| token.payment_intent)
            }
        };
        let Some(intent) = intent else { return Ok(None) };
        // A buyer may have sent the token of another shop's payment.
        let intent =
            self.get_intent(&intent).await?.filter(|intent| intent.metadata.read_payment_name().is_some());
        let Some(intent) = intent else { return Ok(None) };
        self.complete_record(intent).await.map(Some)
    }

    async fn refund_payment(&self, cancellation: &Cancellation) -> Result<(), GatewayError> {
        let Cancellation { payment, route, reason, currency, can_wait, .. } = cancellation;
        let intent = match &route.intent {
            Some(intent) => intent.id.clone(),
            None => {
                let token: TokenObject =
                    self.client.require(&["confirmation_tokens", &payment.payment_key], &[]).await?;
                token.payment_intent.ok_or_else(|| GatewayError::Declined("NOT_FOUND_PAYMENT".to_owned()))?
            }
        };
        let amount = cancellation.amount_minor.map(|minor| write_amount(minor, currency)).transpose()?;
        let mut metadata = write_metadata(payment, Some(reason));
        metadata.extend(self.name_installation());
        let mut form = vec![("payment_intent", intent.as_str())];
        form.extend(amount.as_deref().map(|amount| ("amount", amount)));
        form.extend(metadata.iter().map(|(name, value)| (name.as_str(), *value)));
        // Stripe repeats a refusal to its key, so only a definite refusal for lack of funds leads to the next key.
        let key =
            match (format!("refund:{intent}:{}", reason.replace(' ', "-")), cancellation.unfunded_attempts) {
                (first, 0) => first,
                (first, attempts) => format!("{first}:{attempts}"),
            };
        let lack_funds = |is_replayed| {
            GatewayError::Declined(if is_replayed { LACKED_FUNDS } else { LACKS_FUNDS }.to_owned())
        };
        let kind = CallKind::Undo { can_wait: *can_wait };
        let (refund, is_replayed) =
            match self.client.post::<RefundObject>(kind, &["refunds"], Some(&key), &form).await {
                Ok(reply) if reply.is_replayed => {
                    (self.client.require(&["refunds", &reply.object.id], &[]).await?, true)
                }
                Ok(reply) => (reply.object, false),
                Err(CallError::Refused(refusal)) => {
                    return Err(match refusal.read_code() {
                        "resource_missing" | KEY_REUSED => CallError::Refused(refusal).into(),
                        "charge_disputed" | "refund_disputed_payment" => {
                            GatewayError::Declined(DISPUTED.to_owned())
                        }
                        // Stripe holds only refunds to cards until the balance covers them.
                        "balance_insufficient" | "insufficient_funds" => lack_funds(refusal.is_replayed),
                        code => GatewayError::Declined(code.to_owned()),
                    });
                }
                Err(CallError::Indefinite(error)) => return Err(error),
            };
        match record::read_refund_state(&refund) {
            CancelState::Done => Ok(()),
            CancelState::AwaitingFunds => Err(GatewayError::Unknown {
                why: "the refund waits for funds".to_owned(),
                is_answered: true,
                code: AWAITING_FUNDS.to_owned(),
            }),
            CancelState::Failed if refund.failure_reason.as_deref() == Some("insufficient_funds") => {
                Err(lack_funds(is_replayed))
            }
            CancelState::Failed => Err(GatewayError::Declined(record::read_refund_failure(&refund))),
            CancelState::UnderWay => {
                Err(GatewayError::from_indefinite_answer("the refund has not arrived yet"))
            }
        }
    }

    async fn list_transactions(
        &self,
        window: Window,
        after: Option<&str>,
    ) -> Result<TransactionPage, GatewayError> {
        self.list_balance(window, after).await
    }

    async fn read_webhook(
        &self,
        headers: &HeaderMap,
        body: &[u8],
        now: Timestamp,
    ) -> Result<ReadWebhook, WebhookFault> {
        let header =
            headers.get("stripe-signature").and_then(|value| value.to_str().ok()).unwrap_or_default();
        if !self
            .webhook_secret
            .as_ref()
            .is_some_and(|secret| webhook::is_signed(secret.expose_secret(), header, body, now))
        {
            return Err(WebhookFault::Forged);
        }
        let event = webhook::parse_event(body, self.is_live).map_err(WebhookFault::Malformed)?;
        let Some((hint, object)) = event.change else {
            return Ok(ReadWebhook { id: event.id, message: WebhookMessage::Other });
        };
        let payment = self.find_payment_name(&object).await.map_err(|_| WebhookFault::Unavailable)?;
        Ok(ReadWebhook {
            id: event.id,
            message: payment
                .map_or(WebhookMessage::Other, |payment| WebhookMessage::Payment { payment, hint }),
        })
    }
}
