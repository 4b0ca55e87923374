//! The HTTP client for the provider: sends a request, and sorts the response into done, refused or unknown.

use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, HeaderValue, USER_AGENT};
use http::{Method, Request, Response, StatusCode, Uri};
use http_body_util::{BodyExt as _, Full, Limited};
use secrecy::{ExposeSecret as _, SecretString};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::timeout;
use tonic::body::Body;
use tower::ServiceExt as _;
use url::{Host, Url};

use super::wire::Refusal;
use crate::config::{PaymentsConfig, TossConfig, read_secret};
use crate::runtime::traces::{Part, Span};
use crate::runtime::transport::{Transport, describe_error};

/// Header of the key that makes a retry harmless.
const IDEMPOTENCY_KEY: &str = "idempotency-key";
/// Largest response that is read: a full page of transactions is far smaller.
const ANSWER_BYTES_MAX: usize = 8 << 20;
/// The provider may take 60 seconds to list transactions. The rest is for the network.
const LISTING_TIMEOUT_MIN: Duration = Duration::from_secs(65);
/// Secret keys for tests, which move no money, begin so.
const TEST_KEY_PREFIX: &str = "test_";

/// Sets up the way to the provider at a URL, without sending anything.
pub trait ConnectProvider: Fn(&PaymentsConfig, &Url) -> anyhow::Result<Transport> {}

impl<F: Fn(&PaymentsConfig, &Url) -> anyhow::Result<Transport>> ConnectProvider for F {}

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
    http: Transport,
    base_url: Url,
    authorization: HeaderValue,
    answer_within: Duration,
}

impl Client {
    pub(super) fn new(config: &PaymentsConfig, connect: impl ConnectProvider) -> anyhow::Result<Self> {
        let toss = &config.toss;
        let base_url: Url = toss.base_url.parse().context("payments.toss.base_url")?;
        let secret_key = read_key(toss)?;
        check_address(&base_url, &secret_key)?;
        let http = connect(config, &base_url)?;
        Ok(Self {
            http,
            base_url,
            authorization: build_authorization(&secret_key)?,
            answer_within: toss.read_timeout,
        })
    }

    pub(super) fn has_key_of(&self, other: &Self) -> bool {
        self.authorization == other.authorization
    }

    pub(super) async fn get_resource<T: DeserializeOwned>(&self, path: &[&str]) -> CallOutcome<T> {
        let request = self.build_request(Method::GET, &self.build_url(path));
        self.send_request(request, Bytes::new(), self.answer_within).await
    }

    pub(super) async fn get_listing<T: DeserializeOwned>(
        &self,
        path: &[&str],
        query: &[(&str, &str)],
    ) -> CallOutcome<T> {
        let mut url = self.build_url(path);
        url.query_pairs_mut().extend_pairs(query);
        let answer_within = self.answer_within.max(LISTING_TIMEOUT_MIN);
        self.send_request(self.build_request(Method::GET, &url), Bytes::new(), answer_within).await
    }

    pub(super) async fn post_request<T: DeserializeOwned>(
        &self,
        path: &[&str],
        idempotency_key: &str,
        body: &impl Serialize,
    ) -> CallOutcome<T> {
        let request = self.build_request(Method::POST, &self.build_url(path));
        let request =
            request.header(CONTENT_TYPE, "application/json").header(IDEMPOTENCY_KEY, idempotency_key);
        match serde_json::to_vec(body) {
            Ok(body) => self.send_request(request, body.into(), self.answer_within).await,
            Err(error) => CallOutcome::Silence(format!("nothing was sent: {error}")),
        }
    }

    /// Escapes each segment, since some come from buyers: a `/` in a payment key must not change the path.
    fn build_url(&self, path: &[&str]) -> Url {
        let mut url = self.base_url.clone();
        if let Ok(mut segments) = url.path_segments_mut() {
            segments.pop_if_empty().push("v1").extend(path);
        }
        url
    }

    fn build_request(&self, method: Method, url: &Url) -> http::request::Builder {
        Request::builder()
            .method(method)
            .uri(url.as_str())
            .header(AUTHORIZATION, self.authorization.clone())
            .header(ACCEPT, "application/json")
            .header(USER_AGENT, concat!("earlybird/", env!("CARGO_PKG_VERSION")))
    }

    async fn send_request<T: DeserializeOwned>(
        &self,
        request: http::request::Builder,
        body: Bytes,
        answer_within: Duration,
    ) -> CallOutcome<T> {
        let mut request = match request.body(Body::new(Full::new(body))) {
            Ok(request) => request,
            Err(error) => return CallOutcome::Silence(format!("nothing was sent: {error}")),
        };
        let span = Span::begin(Part::Provider);
        span.pass_on(request.headers_mut());
        let exchange = async {
            let response =
                self.http.clone().oneshot(request).await.map_err(|error| describe_error(&error))?;
            let status = response.status();
            read_body(response).await.map(|body| (status, body))
        };
        let outcome = match timeout(answer_within, exchange).await {
            Ok(Ok((status, body))) => interpret_response(status, &body),
            Ok(Err(why)) => CallOutcome::Silence(why),
            Err(_) => CallOutcome::Silence(format!("no answer within {answer_within:?}")),
        };
        if matches!(outcome, CallOutcome::Silence(_)) {
            span.fail();
        }
        outcome
    }
}

fn read_key(toss: &TossConfig) -> anyhow::Result<SecretString> {
    let Some(path) = &toss.secret_key_file else {
        return Ok(toss.secret_key.clone().unwrap_or_default());
    };
    read_secret(path).with_context(|| format!("payments.toss.secret_key_file {}", path.display()))
}

fn build_authorization(secret_key: &SecretString) -> anyhow::Result<HeaderValue> {
    let key = secret_key.expose_secret();
    let is_key = !key.is_empty() && key.bytes().all(|byte| byte.is_ascii_graphic());
    ensure!(is_key, "payments.toss.secret_key: must have printable ASCII characters alone");
    let credentials = format!("Basic {}", STANDARD.encode(format!("{key}:")));
    let mut authorization = HeaderValue::from_str(&credentials)?;
    authorization.set_sensitive(true);
    Ok(authorization)
}

/// A path must fit behind the address, and a live key must not be sent in the clear.
fn check_address(base_url: &Url, secret_key: &SecretString) -> anyhow::Result<()> {
    let is_this_machine = match base_url.host() {
        Some(Host::Ipv4(address)) => Some(address.is_loopback()),
        Some(Host::Ipv6(address)) => Some(address.is_loopback()),
        Some(Host::Domain(name)) => Some(name == "localhost"),
        None => None,
    };
    let is_server = matches!(base_url.scheme(), "http" | "https") && base_url.as_str().parse::<Uri>().is_ok();
    let Some(is_this_machine) = is_this_machine.filter(|_| is_server) else {
        bail!("payments.toss.base_url: must be the http:// or https:// address of a server");
    };
    let is_test_key = secret_key.expose_secret().starts_with(TEST_KEY_PREFIX);
    ensure!(
        base_url.scheme() == "https" || is_this_machine || is_test_key,
        "payments.toss.base_url: must begin with https://, unless it is this machine or the secret key is a test key"
    );
    Ok(())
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

async fn read_body(response: Response<Body>) -> Result<Bytes, String> {
    let body = Limited::new(response.into_body(), ANSWER_BYTES_MAX).collect().await;
    body.map(http_body_util::Collected::to_bytes).map_err(|error| describe_error(&*error))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn client(base_url: &str, key: &str) -> anyhow::Result<Client> {
        let toss =
            TossConfig { base_url: base_url.into(), secret_key: Some(key.into()), ..TossConfig::default() };
        Client::new(
            &PaymentsConfig { toss, ..PaymentsConfig::default() },
            crate::node::network_for_tests::connect_provider,
        )
    }

    #[test]
    fn a_live_key_is_never_sent_in_the_clear() {
        for (base_url, key, is_fit) in [
            ("https://api.tosspayments.com", "live_sk_1", true),
            ("http://127.0.0.1:8080", "live_sk_1", true),
            ("http://localhost:8080/", "live_sk_1", true),
            ("http://toss-sim:8080", "test_sk_1", true),
            ("http://toss-sim:8080", "live_sk_1", false),
            ("ftp://127.0.0.1", "live_sk_1", false),
            ("data:text", "live_sk_1", false),
        ] {
            let url = base_url.parse().expect("a URL");
            assert_eq!(check_address(&url, &key.into()).is_ok(), is_fit, "{base_url} {key}");
        }
        for key in ["", "live\n"] {
            assert!(client("http://127.0.0.1:1", key).is_err(), "{key:?}");
        }
    }

    #[tokio::test]
    async fn no_key_of_a_buyer_leaves_its_place_in_the_path() {
        let client = client("http://127.0.0.1/base/", "key").expect("a client");
        for (key, shown) in [("a/b?c#d", "a%2Fb%3Fc%23d"), ("열", "%EC%97%B4"), ("%2e%2e", "%252e%252e")] {
            let url = client.build_url(&["payments", key, "cancel"]);
            assert_eq!(url.as_str(), format!("http://127.0.0.1/base/v1/payments/{shown}/cancel"));
        }
    }

    #[test]
    fn the_key_is_not_shown() {
        let toss = TossConfig { secret_key: Some("live_sk_hidden".into()), ..TossConfig::default() };
        let shown = format!("{toss:?}{:?}", build_authorization(&read_key(&toss).expect("a key")));
        assert!(!shown.contains("hidden") && !shown.contains(&STANDARD.encode("live_sk_hidden:")), "{shown}");
    }
}
