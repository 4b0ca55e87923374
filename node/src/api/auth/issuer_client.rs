//! Fetches the issuer's public keys over HTTP: from `auth.jwks_url`, or by OpenID Connect discovery.

use std::time::Duration;

use anyhow::{Context as _, anyhow, ensure};
use earlybird_core::config::{AuthConfig, parse_key_url};
use earlybird_text::encoding::decode_text;
use http::header::{ACCEPT, USER_AGENT};
use http::{Request, StatusCode};
use http_body_util::{BodyExt as _, Limited};
use hyper_rustls::HttpsConnector;
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use serde::Deserialize;
use tokio::time::timeout;
use tonic::body::Body;
use url::Url;

use super::key_set::{PublicKey, parse_key_set};
use crate::net::https::build_connector;

/// The limit for one fetch, including discovery. Calls with a new key id wait for it.
const FETCH_TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 1 << 20;

pub(crate) struct IssuerClient {
    http: Client<HttpsConnector<HttpConnector>, Body>,
    location: KeyLocation,
}

enum KeyLocation {
    KeySet(Url),
    Discovery { document: Url, issuer: String },
}

#[derive(Deserialize)]
struct DiscoveryDocument {
    issuer: String,
    jwks_uri: String,
}

impl IssuerClient {
    /// None if the node fetches no keys.
    ///
    /// # Errors
    /// The URL is invalid, or the machine's certificate authorities cannot be read.
    pub(crate) fn new(config: &AuthConfig) -> anyhow::Result<Option<Self>> {
        let location = match &config.jwks_url {
            _ if !config.fetches_keys() => return Ok(None),
            Some(url) => {
                KeyLocation::KeySet(parse_key_url(url).map_err(|why| anyhow!("auth.jwks_url {why}"))?)
            }
            None => {
                let document =
                    format!("{}/.well-known/openid-configuration", config.issuer.trim_end_matches('/'));
                let document = parse_key_url(&document).map_err(|why| anyhow!("auth.issuer {why}"))?;
                KeyLocation::Discovery { document, issuer: config.issuer.clone() }
            }
        };
        let (KeyLocation::KeySet(url) | KeyLocation::Discovery { document: url, .. }) = &location;
        let mut tcp = HttpConnector::new();
        tcp.enforce_http(false);
        let connector = build_connector(url.scheme() == "https", tcp)?;
        // Fetches are minutes apart, so no connection is kept.
        let http = Client::builder(TokioExecutor::new()).pool_max_idle_per_host(0).build(connector);
        Ok(Some(Self { http, location }))
    }

    /// Fetches the keys. A failure is logged and counted.
    pub(super) async fn fetch_keys(&self) -> Option<Vec<PublicKey>> {
        let fetched = timeout(FETCH_TIMEOUT, self.fetch_key_set()).await;
        let (KeyLocation::KeySet(url) | KeyLocation::Discovery { document: url, .. }) = &self.location;
        let fetched = fetched.unwrap_or_else(|_| Err(anyhow!("{url}: no response within {FETCH_TIMEOUT:?}")));
        fetched
            .inspect_err(|error| {
                metrics::counter!("earlybird_token_key_fetches_failed_total").increment(1);
                tracing::error!(error = format!("{error:#}"), "cannot fetch the issuer's keys");
            })
            .ok()
    }

    /// Fetches the keys without using them.
    pub(crate) async fn count_keys(&self) -> anyhow::Result<usize> {
        Ok(self.fetch_key_set().await?.len())
    }

    async fn fetch_key_set(&self) -> anyhow::Result<Vec<PublicKey>> {
        let url = match &self.location {
            KeyLocation::KeySet(url) => url.clone(),
            KeyLocation::Discovery { document, issuer } => {
                self.discover_key_url(document, issuer).await.with_context(|| document.to_string())?
            }
        };
        let text = self.fetch_text(&url).await.with_context(|| url.to_string())?;
        parse_key_set(&text).map_err(|why| anyhow!("{url}: {why}"))
    }

    async fn discover_key_url(&self, document: &Url, issuer: &str) -> anyhow::Result<Url> {
        let found: DiscoveryDocument = serde_json::from_str(&self.fetch_text(document).await?)
            .context("not an OpenID Connect discovery document")?;
        // OpenID Connect Discovery 1.0, section 4.3.
        ensure!(found.issuer == issuer, "names the issuer {:?}, but auth.issuer is {issuer:?}", found.issuer);
        let url = parse_key_url(&found.jwks_uri).map_err(|why| anyhow!("jwks_uri {why}"))?;
        ensure!(
            url.scheme() == document.scheme(),
            "jwks_uri must use {}, as the issuer does",
            document.scheme()
        );
        Ok(url)
    }

    async fn fetch_text(&self, url: &Url) -> anyhow::Result<String> {
        let request = Request::get(url.as_str())
            .header(ACCEPT, "application/json, application/jwk-set+json")
            .header(USER_AGENT, concat!("earlybird/", env!("CARGO_PKG_VERSION")))
            .body(Body::empty())?;
        let response = self.http.request(request).await?;
        let status = response.status();
        ensure!(!status.is_redirection(), "the response is {status}, and redirects are not followed");
        ensure!(status == StatusCode::OK, "the response is {status}");
        let body = Limited::new(response.into_body(), RESPONSE_BYTES_MAX).collect().await;
        let body = body.map_err(|error| {
            anyhow!("cannot read a response of at most {RESPONSE_BYTES_MAX} bytes: {error}")
        })?;
        Ok(decode_text(&body.to_bytes()).context("the response is not Unicode text")?.into_owned())
    }
}
