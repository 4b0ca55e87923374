//! The HTTP client for the provider: sends a request, and sorts the response into done, refused or unknown.

use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::header::CONTENT_TYPE;
use http::{Method, StatusCode};
use secrecy::{ExposeSecret as _, SecretString};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::wire::Refusal;
use crate::config::PaymentsConfig;
use crate::payments::provider::http::{ConnectProvider, Credentials, ProviderHttp};

/// Header of the key that makes a retry harmless.
const IDEMPOTENCY_KEY: &str = "idempotency-key";
/// The provider may take 60 seconds to list transactions. The rest is for the network.
const LISTING_TIMEOUT_MIN: Duration = Duration::from_secs(65);
/// Secret keys for tests, which move no money, begin so.
const TEST_KEY_PREFIX: &str = "test_";

pub(super) enum CallOutcome<T> {
    Done(T),
    /// The response has an error code, which tells whether the outcome is definite.
    Refused {
        refusal: Refusal,
        /// Whether the provider is known to repeat this response to the same idempotency key.
        is_kept: bool,
    },
    /// No response, or none that can be parsed.
    Silence(String),
}

pub(super) struct Client {
    http: ProviderHttp,
    answer_within: Duration,
}

impl Client {
    pub(super) fn new(
        config: &PaymentsConfig,
        secret_key: &SecretString,
        connect: impl ConnectProvider,
    ) -> anyhow::Result<Self> {
        let key = secret_key.expose_secret();
        let authorization = format!("Basic {}", STANDARD.encode(format!("{key}:")));
        let credentials = Credentials { authorization, is_test_key: key.starts_with(TEST_KEY_PREFIX) };
        let http = ProviderHttp::new(&config.toss.settings(), &credentials, config.concurrency_max, connect)?;
        Ok(Self { http, answer_within: config.toss.read_timeout })
    }

    pub(super) async fn get_resource<T: DeserializeOwned>(&self, path: &[&str]) -> CallOutcome<T> {
        let request = self.http.build_request(Method::GET, path, &[]);
        self.send_request(request, Bytes::new(), self.answer_within).await
    }

    pub(super) async fn get_listing<T: DeserializeOwned>(
        &self,
        path: &[&str],
        query: &[(&str, &str)],
    ) -> CallOutcome<T> {
        let answer_within = self.answer_within.max(LISTING_TIMEOUT_MIN);
        self.send_request(self.http.build_request(Method::GET, path, query), Bytes::new(), answer_within)
            .await
    }

    pub(super) async fn post_request<T: DeserializeOwned>(
        &self,
        path: &[&str],
        idempotency_key: &str,
        body: &impl Serialize,
    ) -> CallOutcome<T> {
        let request = self.http.build_request(Method::POST, path, &[]);
        let request =
            request.header(CONTENT_TYPE, "application/json").header(IDEMPOTENCY_KEY, idempotency_key);
        match serde_json::to_vec(body) {
            Ok(body) => self.send_request(request, body.into(), self.answer_within).await,
            Err(error) => CallOutcome::Silence(format!("nothing was sent: {error}")),
        }
    }

    async fn send_request<T: DeserializeOwned>(
        &self,
        request: http::request::Builder,
        body: Bytes,
        answer_within: Duration,
    ) -> CallOutcome<T> {
        match self.http.send_request(request, body, answer_within).await {
            Ok(response) => interpret_response(response.status(), response.body()),
            Err(why) => CallOutcome::Silence(why),
        }
    }
}

fn interpret_response<T: DeserializeOwned>(status: StatusCode, body: &[u8]) -> CallOutcome<T> {
    if status.is_success() {
        return match serde_json::from_slice(body) {
            Ok(done) => CallOutcome::Done(done),
            Err(error) => {
                CallOutcome::Silence(format!("status {status} with a body that cannot be read: {error}"))
            }
        };
    }
    match serde_json::from_slice::<Refusal>(body) {
        Ok(refusal) => CallOutcome::Refused { refusal, is_kept: status.is_client_error() },
        Err(_) => CallOutcome::Silence(format!("status {status} without an error code")),
    }
}
