//! Asks the payment providers whether they accept the node's keys. No money moves.

use futures::future::{BoxFuture, join_all};
use secrecy::ExposeSecret as _;

use super::gateway::{GatewayError, PaymentGateway as _, PaymentName};
use super::http::ConnectProvider;
use super::stripe::StripeAccount;
use super::toss::TossGateway;
use crate::config::{Gateway, PaymentsConfig};

/// A provider's answer to the key of one account.
pub struct KeyProbe {
    pub provider: Gateway,
    /// Empty for the house.
    pub organiser: String,
    pub is_test_key: bool,
    pub lacks_webhook_secret: bool,
    /// For a key that is accepted, what it cannot do, as the ends of sentences.
    pub outcome: Result<Vec<String>, GatewayError>,
}

/// # Errors
/// A key cannot be read or used.
pub async fn probe_keys(
    config: &PaymentsConfig,
    connect: impl ConnectProvider,
) -> anyhow::Result<Vec<KeyProbe>> {
    let mut probes: Vec<BoxFuture<'_, KeyProbe>> = Vec::new();
    for (organiser, key) in config.toss.settings().read_keys()? {
        let gateway = TossGateway::new(config, &key, &connect)?;
        let is_test_key = key.expose_secret().starts_with("test_");
        probes.push(Box::pin(async move {
            let unknown = PaymentName { order_reference: String::new(), payment_key: "none".into() };
            let outcome = gateway.find_payment(&unknown).await.map(|_| Vec::new());
            KeyProbe { provider: Gateway::Toss, organiser, is_test_key, lacks_webhook_secret: false, outcome }
        }));
    }
    for (organiser, key) in config.stripe.settings().read_keys()? {
        let account = StripeAccount::new(config, &organiser, &key, &connect)?;
        let (is_test_key, lacks_webhook_secret) = (!account.is_live, account.webhook_secret.is_none());
        probes.push(Box::pin(async move {
            let outcome = account.try_key().await;
            KeyProbe { provider: Gateway::Stripe, organiser, is_test_key, lacks_webhook_secret, outcome }
        }));
    }
    Ok(join_all(probes).await)
}
