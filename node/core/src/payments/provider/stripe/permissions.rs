//! Tries each kind of call that the node makes, with requests that cannot succeed or that only read. Stripe checks the key first.

use bytes::Bytes;
use futures::future::try_join_all;
use http::{Method, Response, StatusCode};

use super::wire::ErrorBody;
use super::{STRIPE_VERSION, StripeAccount};
use crate::payments::GatewayError;

/// Each permission, with a call that needs it.
const NEEDED: [(&str, Method, &[&str]); 5] = [
    ("write payment intents", Method::POST, &["payment_intents"]),
    ("write charges and refunds", Method::POST, &["refunds"]),
    ("read confirmation tokens", Method::GET, &["confirmation_tokens", "ctoken_none"]),
    ("read disputes", Method::GET, &["disputes"]),
    ("read balance transactions and their sources", Method::GET, &["balance_transactions"]),
];

impl StripeAccount {
    /// Returns what the key or its account cannot do.
    pub(in crate::payments::provider) async fn try_key(&self) -> Result<Vec<String>, GatewayError> {
        let first = self.send_probe(Method::GET, &["payment_intents", "pi_none"]).await?;
        match first.status() {
            status @ StatusCode::UNAUTHORIZED => return Err(GatewayError::Misconfigured(status.to_string())),
            StatusCode::FORBIDDEN => {}
            _ if describe_error(&first).starts_with("resource_missing") => {}
            status => return Err(GatewayError::from_silence(format!("unexpected status {status}"))),
        }
        let answers = try_join_all(NEEDED.map(|(_, method, path)| self.send_probe(method, path))).await?;
        let refused = NEEDED
            .into_iter()
            .zip(answers)
            .filter(|(_, answer)| matches!(answer.status().as_u16(), 401 | 403));
        let mut faults: Vec<String> = refused
            .map(|((needed, ..), answer)| format!("may not {needed}: {}", describe_error(&answer)))
            .collect();
        // A restricted key need not be able to read the account.
        let account = serde_json::from_slice::<serde_json::Value>(
            self.send_probe(Method::GET, &["account"]).await?.body(),
        );
        if self.is_live && account.is_ok_and(|account| account["charges_enabled"] == false) {
            faults.push("belongs to an account that is not activated for live payments".to_owned());
        }
        Ok(faults)
    }

    async fn send_probe(&self, method: Method, path: &[&str]) -> Result<Response<Bytes>, GatewayError> {
        let query = if path == ["balance_transactions"] { &[("expand[]", "data.source")][..] } else { &[] };
        let request = self.http.build_request(method, path, query).header("stripe-version", STRIPE_VERSION);
        self.http
            .send_request(request, Bytes::new(), self.config.stripe.read_timeout)
            .await
            .map_err(GatewayError::from_silence)
    }
}

fn describe_error(response: &Response<Bytes>) -> String {
    serde_json::from_slice::<ErrorBody>(response.body()).map(|body| body.error.describe()).unwrap_or_default()
}
