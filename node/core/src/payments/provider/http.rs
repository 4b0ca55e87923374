//! HTTP to one account of a payment provider.

use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use bytes::Bytes;
use http::header::{ACCEPT, AUTHORIZATION, HeaderValue, USER_AGENT};
use http::{Method, Request, Response, Uri};
use http_body_util::{BodyExt as _, Full, Limited};
use tokio::time::timeout;
use tonic::body::Body;
use tower::ServiceExt as _;
use url::{Host, Url};

use crate::config::ProviderSettings;
use crate::runtime::traces::{Part, Span};
use crate::runtime::transport::{Transport, describe_error};

/// Largest response that is read: a full page of transactions is far smaller.
const ANSWER_BYTES_MAX: usize = 8 << 20;

/// The connections to a provider.
#[derive(Clone, Debug)]
pub struct ProviderPool {
    pub url: Url,
    pub connect_timeout: Duration,
    pub idle_connections_max: usize,
}

/// Sets up the way to a provider, without sending anything.
pub trait ConnectProvider: Fn(&ProviderPool) -> anyhow::Result<Transport> {}

impl<F: Fn(&ProviderPool) -> anyhow::Result<Transport>> ConnectProvider for F {}

/// The secret key of an account, as a request carries it.
pub(super) struct Credentials {
    /// The value of the header `Authorization`.
    pub(super) authorization: String,
    /// A test key moves no money, so it may be sent without TLS.
    pub(super) is_test_key: bool,
}

pub(super) struct ProviderHttp {
    transport: Transport,
    base_url: Url,
    authorization: HeaderValue,
}

impl ProviderHttp {
    pub(super) fn new(
        settings: &ProviderSettings<'_>,
        credentials: &Credentials,
        idle_connections_max: usize,
        connect: impl ConnectProvider,
    ) -> anyhow::Result<Self> {
        let setting = settings.name_setting("base_url");
        let url: Url = settings.base_url.parse().context(setting.clone())?;
        check_address(&url, credentials.is_test_key).context(setting)?;
        let mut authorization = HeaderValue::from_str(&credentials.authorization)?;
        authorization.set_sensitive(true);
        let pool = ProviderPool { url, connect_timeout: settings.connect_timeout, idle_connections_max };
        Ok(Self { transport: connect(&pool)?, base_url: pool.url, authorization })
    }

    /// Escapes each segment, since some come from buyers: a `/` in a payment key must not change the path.
    pub(super) fn build_request(
        &self,
        method: Method,
        path: &[&str],
        query: &[(&str, &str)],
    ) -> http::request::Builder {
        let mut url = self.base_url.clone();
        if let Ok(mut segments) = url.path_segments_mut() {
            segments.pop_if_empty().push("v1").extend(path);
        }
        if !query.is_empty() {
            url.query_pairs_mut().extend_pairs(query);
        }
        Request::builder()
            .method(method)
            .uri(url.as_str())
            .header(AUTHORIZATION, self.authorization.clone())
            .header(ACCEPT, "application/json")
            .header(USER_AGENT, concat!("earlybird/", env!("CARGO_PKG_VERSION")))
    }

    /// Returns the whole response, or why there is none.
    pub(super) async fn send_request(
        &self,
        request: http::request::Builder,
        body: Bytes,
        answer_within: Duration,
    ) -> Result<Response<Bytes>, String> {
        let request = request.body(Body::new(Full::new(body)));
        let mut request = request.map_err(|error| format!("nothing was sent: {error}"))?;
        let span = Span::begin(Part::Provider);
        span.pass_on(request.headers_mut());
        let exchange = async {
            let response = self.transport.clone().oneshot(request).await;
            let (head, body) = response.map_err(|error| describe_error(&error))?.into_parts();
            let body = Limited::new(body, ANSWER_BYTES_MAX).collect().await;
            Ok(Response::from_parts(head, body.map_err(|error| describe_error(&*error))?.to_bytes()))
        };
        let response = timeout(answer_within, exchange).await;
        let response = response.unwrap_or_else(|_| Err(format!("no answer within {answer_within:?}")));
        if response.is_err() {
            span.fail();
        }
        response
    }
}

/// A path must fit behind the address, and a live key must not be sent in the clear.
fn check_address(base_url: &Url, is_test_key: bool) -> anyhow::Result<()> {
    let is_this_machine = match base_url.host() {
        Some(Host::Ipv4(address)) => Some(address.is_loopback()),
        Some(Host::Ipv6(address)) => Some(address.is_loopback()),
        Some(Host::Domain(name)) => Some(name == "localhost"),
        None => None,
    };
    let is_server = matches!(base_url.scheme(), "http" | "https") && base_url.as_str().parse::<Uri>().is_ok();
    let Some(is_this_machine) = is_this_machine.filter(|_| is_server) else {
        bail!("must be the http:// or https:// address of a server");
    };
    ensure!(
        base_url.scheme() == "https" || is_this_machine || is_test_key,
        "must begin with https://, unless it is this machine or the secret key is a test key"
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::TossConfig;
    use crate::node::network_for_tests::connect_provider;

    #[test]
    fn a_live_key_is_never_sent_in_the_clear() {
        for (base_url, is_test_key, is_fit) in [
            ("https://api.tosspayments.com", false, true),
            ("http://127.0.0.1:8080", false, true),
            ("http://localhost:8080/", false, true),
            ("http://toss-sim:8080", true, true),
            ("http://toss-sim:8080", false, false),
            ("ftp://127.0.0.1", false, false),
            ("data:text", false, false),
        ] {
            let url = base_url.parse().expect("a URL");
            assert_eq!(check_address(&url, is_test_key).is_ok(), is_fit, "{base_url} {is_test_key}");
        }
    }

    #[tokio::test]
    async fn request_hides_the_secret_key_and_keeps_a_buyers_key_in_its_segment() {
        let toss = TossConfig { base_url: "http://127.0.0.1/base/".into(), ..TossConfig::default() };
        let credentials = Credentials { authorization: "hidden".into(), is_test_key: false };
        let http = ProviderHttp::new(&toss.settings(), &credentials, 1, connect_provider).expect("a client");
        for (key, shown) in [("a/b?c#d", "a%2Fb%3Fc%23d"), ("열", "%EC%97%B4"), ("%2e%2e", "%252e%252e")] {
            let request =
                http.build_request(Method::GET, &["payments", key, "cancel"], &[]).body(()).unwrap();
            assert_eq!(
                request.uri().to_string(),
                format!("http://127.0.0.1/base/v1/payments/{shown}/cancel")
            );
            assert!(!format!("{request:?}").contains("hidden"));
        }
    }
}
