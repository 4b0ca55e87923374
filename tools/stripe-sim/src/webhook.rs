//! Signs webhooks.

use std::sync::Arc;

use data_encoding::HEXLOWER;
use provider_sim::WebhookEvent;
use ring::hmac;

/// The value of the header `Stripe-Signature` for a body that is sent at this time.
#[must_use]
pub fn sign_webhook(secret: &str, body: &str, unix_s: u64) -> String {
    let signature = hmac::sign(
        &hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()),
        format!("{unix_s}.{body}").as_bytes(),
    );
    format!("t={unix_s},v1={}", HEXLOWER.encode(signature.as_ref()))
}

/// The secret of an account's webhooks, and the account's clock.
pub(crate) struct WebhookSigner {
    pub(crate) secret: String,
    /// Returns milliseconds since the Unix epoch.
    pub(crate) read_clock: Box<dyn Fn() -> u64 + Send + Sync>,
}

impl WebhookSigner {
    pub(crate) fn read_unix_s(&self) -> u64 {
        (self.read_clock)() / 1_000
    }

    pub(crate) fn sign_now(&self, body: &str) -> String {
        sign_webhook(&self.secret, body, self.read_unix_s())
    }
}

pub(crate) struct SignedEvent {
    pub(crate) body: String,
    pub(crate) signer: Arc<WebhookSigner>,
}

impl WebhookEvent for SignedEvent {
    fn write_body(&self) -> String {
        self.body.clone()
    }

    /// Each attempt is signed anew.
    fn write_headers(&self, _: &str, _: u32) -> Vec<(&'static str, String)> {
        vec![("stripe-signature", self.signer.sign_now(&self.body))]
    }
}
