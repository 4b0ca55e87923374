//! The interface to a payment provider that charges in two steps: the node creates an intent, stores its id, and then confirms it.

use std::time::Duration;

use async_trait::async_trait;
use earlybird_engine::Timestamp;
use http::HeaderMap;
use secrecy::SecretString;

use super::gateway::{
    Cancellation, Charge, GatewayError, PaymentName, PaymentRecord, TransactionPage, Window,
};
use super::webhook::{ReadWebhook, WebhookFault};

/// A step that the buyer has to complete at the provider. It stays in memory: whoever has the secret can try other cards.
#[derive(Clone, Debug)]
pub struct NextAction {
    pub client_secret: SecretString,
    /// Empty unless the step is on another site. It may contain the secret.
    pub redirect_url: SecretString,
}

#[derive(Debug)]
pub(crate) enum IntentState {
    Unconfirmed,
    NeedsAction(NextAction),
    /// The provider works on it, and may refuse to cancel it.
    Processing,
    /// The attempt has failed, for this reason. Another one can succeed until the intent is cancelled.
    Failed(String),
    /// No money has moved or will.
    Cancelled,
    Succeeded(Box<PaymentRecord>),
}

/// One account of such a provider. It keeps its calls within the account's rate, so a call may wait for minutes.
#[async_trait]
pub(crate) trait IntentGateway: Send + Sync + 'static {
    /// How long a buyer has for a [`NextAction`].
    fn action_timeout(&self) -> Duration;
    /// Returns the id of an intent that moves no money yet. The same payment and `attempt` get the same intent.
    async fn create_intent(
        &self,
        charge: &Charge,
        description: &str,
        attempt: u32,
    ) -> Result<String, GatewayError>;
    /// Has one effect, however often it is called.
    async fn confirm_intent(&self, intent: &str, charge: &Charge) -> Result<IntentState, GatewayError>;
    /// None if the account has no such intent.
    async fn read_intent(&self, intent: &str) -> Result<Option<IntentState>, GatewayError>;
    /// Succeeds only if the intent can move no money any more.
    async fn cancel_intent(&self, intent: &str) -> Result<(), GatewayError>;
    /// Reads the record of a payment. Without an intent's id, it is looked up by the payment key.
    async fn find_payment(
        &self,
        payment: &PaymentName,
        intent: Option<&str>,
    ) -> Result<Option<PaymentRecord>, GatewayError>;
    async fn refund_payment(&self, cancellation: &Cancellation) -> Result<(), GatewayError>;
    /// Lists a page of the window's transactions, beginning behind the one with the key `after`.
    async fn list_transactions(
        &self,
        window: Window,
        after: Option<&str>,
    ) -> Result<TransactionPage, GatewayError>;
    /// Verifies and reads a webhook. One of another account is [`WebhookFault::Forged`].
    async fn read_webhook(
        &self,
        headers: &HeaderMap,
        body: &[u8],
        now: Timestamp,
    ) -> Result<ReadWebhook, WebhookFault>;
}
