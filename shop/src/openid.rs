//! OpenID Connect: the authorisation code flow with PKCE.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use bytes::Bytes;
use data_encoding::BASE64URL_NOPAD;
use futures::future::BoxFuture;
use http::StatusCode;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client as HttpClient;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use oauth2::basic::{
    BasicErrorResponse, BasicRevocationErrorResponse, BasicTokenIntrospectionResponse, BasicTokenType,
};
use oauth2::{
    AsyncHttpClient, AuthType, AuthUrl, AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointNotSet,
    EndpointSet, ExtraTokenFields, HttpRequest, HttpResponse, PkceCodeChallenge, PkceCodeVerifier,
    RedirectUrl, Scope, StandardRevocableToken, StandardTokenResponse, TokenResponse as _, TokenUrl,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::cache::Cache;
use crate::cookies::draw_secret;
use crate::node::{Outcome, ShopError};
use crate::settings::{OpenIdSettings, is_loopback, parse_address, read_secret};
use crate::values::now_ms;

const CALL_TIME_MAX: Duration = Duration::from_secs(10);
const METADATA_AGE_MAX: Duration = Duration::from_secs(3_600);
const RESPONSE_BYTES_MAX: usize = 1 << 20;

type OAuthClient = oauth2::Client<
    BasicErrorResponse,
    StandardTokenResponse<IdTokenField, BasicTokenType>,
    BasicTokenIntrospectionResponse,
    StandardRevocableToken,
    BasicRevocationErrorResponse,
    EndpointSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    EndpointSet,
>;

#[derive(Debug, Deserialize, Serialize)]
struct IdTokenField {
    id_token: String,
}

impl ExtraTokenFields for IdTokenField {}

#[derive(Deserialize)]
struct ProviderMetadata {
    issuer: String,
    authorization_endpoint: AuthUrl,
    token_endpoint: TokenUrl,
    userinfo_endpoint: Option<String>,
    scopes_supported: Option<Vec<String>>,
    token_endpoint_auth_methods_supported: Option<Vec<String>>,
    code_challenge_methods_supported: Option<Vec<String>>,
}

impl ProviderMetadata {
    /// Basic is the default of the standard.
    fn takes_secret_in_form(&self) -> bool {
        let methods = self.token_endpoint_auth_methods_supported.as_deref();
        lists(methods, "client_secret_post") && !lists(methods, "client_secret_basic")
    }

    /// Naver has only `profile`.
    fn choose_scope(&self) -> Option<&'static str> {
        let known = self.scopes_supported.as_deref();
        ["email", "profile"].into_iter().find(|scope| known.is_none() || lists(known, scope))
    }
}

fn lists(values: Option<&[String]>, wanted: &str) -> bool {
    values.unwrap_or_default().iter().any(|value| value == wanted)
}

/// The secrets of one sign-in. The buyer's cookie keeps them until the provider's answer.
#[derive(Deserialize, Serialize)]
pub(crate) struct SignInAttempt {
    pub(crate) state: String,
    nonce: String,
    verifier: String,
    pub(crate) next: String,
    pub(crate) provider: String,
    /// Set once the provider has answered. Its code works only once, and the sign-in may need further requests.
    #[serde(default)]
    pub(crate) identity: Option<Identity>,
}

#[derive(Clone, Deserialize, Serialize)]
pub(crate) struct Identity {
    pub(crate) issuer: String,
    pub(crate) subject: String,
    /// Empty unless the provider has verified it.
    pub(crate) email: String,
    /// Whether the address is this user's now. If not, it needs a mailed code before the first sign-in.
    pub(crate) is_vouched: bool,
}

/// Google verifies an outside address only when an account is created, and the mailbox may have changed hands since.
/// It vouches for its own mailboxes: those of Gmail, and those of a Workspace domain, which have the claim `hd`.
fn vouches_for(issuer: &str, email: &str, claims: &Value) -> bool {
    !issuer.trim_end_matches('/').ends_with("/accounts.google.com")
        || claims["hd"].is_string()
        || ["@gmail.com", "@googlemail.com"].iter().any(|domain| email.to_lowercase().ends_with(domain))
}

pub(crate) struct IdentityProvider {
    pub(crate) name: String,
    scopes: Option<Vec<String>>,
    issuer: String,
    client_id: String,
    client_secret: Option<ClientSecret>,
    return_url: RedirectUrl,
    http: HttpClient<HttpsConnector<HttpConnector>, Full<Bytes>>,
    metadata: Cache<ProviderMetadata>,
}

impl IdentityProvider {
    pub(crate) fn new(settings: &OpenIdSettings, shop_url: &str) -> anyhow::Result<Self> {
        let issuer = parse_address("openid.issuer", &settings.issuer)?;
        let is_local = issuer.host_str().is_some_and(is_loopback);
        ensure!(issuer.scheme() == "https" || is_local, "openid.issuer: must begin with https://");
        #[expect(deprecated, reason = "ring is the one library of cryptography that the programs link")]
        let tls = HttpsConnectorBuilder::new()
            .with_provider_and_native_roots(rustls::crypto::ring::default_provider());
        let tls = tls.context("cannot read the certificates that this machine trusts")?;
        let connector = if is_local { tls.https_or_http() } else { tls.https_only() }.enable_http1().build();
        let secret =
            settings.client_secret_file.as_deref().map(|path| read_secret("openid.client_secret_file", path));
        let is_scope = |scope: &String| {
            !scope.is_empty() && scope.bytes().all(|sign| sign.is_ascii_graphic() && sign != b',')
        };
        ensure!(
            settings.scopes.iter().flatten().all(is_scope),
            "openid.scopes: must be a list of single words, such as [\"openid\", \"email\"]"
        );
        Ok(Self {
            name: settings.name.clone(),
            scopes: settings.scopes.clone(),
            issuer: settings.issuer.trim_end_matches('/').to_owned(),
            client_id: settings.client_id.clone(),
            client_secret: secret.transpose()?.map(ClientSecret::new),
            return_url: RedirectUrl::new(format!("{shop_url}/sign-in/openid/return"))?,
            http: HttpClient::builder(TokioExecutor::new()).build(connector),
            metadata: Cache::default(),
        })
    }

    /// Returns the address of the provider's sign-in page.
    pub(crate) async fn begin(&self, next: &str) -> Outcome<(String, SignInAttempt)> {
        let metadata = self.discover().await?;
        let client = self.build_client(&metadata);
        let scopes =
            self.scopes.clone().unwrap_or_else(|| Vec::from_iter(metadata.choose_scope().map(String::from)));
        let ((challenge, verifier), nonce) = (PkceCodeChallenge::new_random_sha256(), draw_secret());
        let request = client
            .authorize_url(CsrfToken::new_random)
            .add_scope(Scope::new("openid".into()))
            .add_scopes(scopes.into_iter().filter(|scope| scope != "openid").map(Scope::new));
        let (url, state) =
            request.add_extra_param("nonce", nonce.clone()).set_pkce_challenge(challenge).url();
        Ok((
            url.into(),
            SignInAttempt {
                state: state.into_secret(),
                nonce,
                verifier: verifier.into_secret(),
                next: next.to_owned(),
                provider: self.name.clone(),
                identity: None,
            },
        ))
    }

    /// The ID token comes straight from the provider over TLS, so its signature need not be checked (OpenID Connect Core, 3.1.3.7).
    pub(crate) async fn complete(&self, attempt: &SignInAttempt, code: &str) -> anyhow::Result<Identity> {
        let metadata = self.discover().await?;
        let client = self.build_client(&metadata);
        let mut request = client
            .exchange_code(AuthorizationCode::new(code.into()))
            .set_pkce_verifier(PkceCodeVerifier::new(attempt.verifier.clone()));
        if metadata.takes_secret_in_form() {
            // Naver needs the state in the token request too.
            request = request.add_extra_param("state", attempt.state.clone());
        }
        let tokens = request.request_async(self).await?;
        // Naver returns no nonce. PKCE also binds the code to this browser, if the provider checks it.
        let mut nonces = vec![attempt.nonce.as_str().into()];
        nonces.extend(
            lists(metadata.code_challenge_methods_supported.as_deref(), "S256").then_some(Value::Null),
        );
        let mut claims =
            read_claims(&tokens.extra_fields().id_token, &metadata.issuer, &self.client_id, &nonces)?;
        let subject = claims["sub"].as_str().context("the ID token has no subject")?.to_owned();
        if (claims["email"].is_null() || claims["email_verified"].is_null())
            && self.may_name_address(&metadata)
            && let Some(address) = &metadata.userinfo_endpoint
            && let Some(info) = self.read_user_info(address, tokens.access_token().secret()).await?
        {
            ensure!(info["sub"] == subject, "the user info is of another subject");
            claims = info;
        }
        let email = claims["email"]
            .as_str()
            .filter(|_| claims["email_verified"] == true || claims["email_verified"] == "true");
        let email = email.unwrap_or_default().to_owned();
        let is_vouched = email.is_empty() || vouches_for(&metadata.issuer, &email, &claims);
        Ok(Identity { issuer: metadata.issuer.clone(), subject, email, is_vouched })
    }

    /// False for a provider without a scope for addresses, such as Naver. A sign-in needs nothing of its user info.
    fn may_name_address(&self, metadata: &ProviderMetadata) -> bool {
        let Some(known) = &metadata.scopes_supported else { return true };
        known.iter().chain(self.scopes.iter().flatten()).any(|scope| scope.contains("email"))
    }

    /// None if the user info is withheld, or has no standard format. An outage fails the sign-in, because an identity that first signs in
    /// without its address never joins that address's account.
    async fn read_user_info(&self, address: &str, token: &str) -> anyhow::Result<Option<Value>> {
        let request = http::Request::get(address).header("authorization", format!("Bearer {token}"));
        let response = self.fetch(request.body(Vec::new())?).await?;
        let is_withheld = matches!(response.status(), StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN);
        ensure!(response.status().is_success() || is_withheld, "the user info answers {}", response.status());
        Ok(serde_json::from_slice::<Value>(response.body()).ok().filter(|info| !info["sub"].is_null()))
    }

    fn build_client(&self, metadata: &ProviderMetadata) -> OAuthClient {
        let mut client = oauth2::Client::new(ClientId::new(self.client_id.clone()))
            .set_redirect_uri(self.return_url.clone());
        if let Some(secret) = &self.client_secret {
            client = client.set_client_secret(secret.clone());
        }
        client
            .set_auth_type(if metadata.takes_secret_in_form() {
                AuthType::RequestBody
            } else {
                AuthType::BasicAuth
            })
            .set_auth_uri(metadata.authorization_endpoint.clone())
            .set_token_uri(metadata.token_endpoint.clone())
    }

    async fn discover(&self) -> Outcome<Arc<ProviderMetadata>> {
        let read = async {
            let json = self
                .fetch_json(http::Request::get(format!("{}/.well-known/openid-configuration", self.issuer)))
                .await?;
            let metadata: ProviderMetadata = serde_json::from_value(json)?;
            ensure!(
                metadata.issuer.trim_end_matches('/') == self.issuer,
                "the provider calls itself {}",
                metadata.issuer
            );
            Ok(metadata)
        };
        self.metadata.get("", METADATA_AGE_MAX, async { read.await.map_err(ShopError::internal) }).await
    }

    async fn fetch_json(&self, request: http::request::Builder) -> anyhow::Result<Value> {
        let response = self.fetch(request.body(Vec::new())?).await?;
        ensure!(response.status().is_success(), "the identity provider answers {}", response.status());
        Ok(serde_json::from_slice(response.body())?)
    }

    async fn fetch(&self, request: HttpRequest) -> anyhow::Result<HttpResponse> {
        let exchange = async {
            let (head, body) =
                self.http.request(request.map(|body| Full::new(body.into()))).await?.into_parts();
            let body =
                Limited::new(body, RESPONSE_BYTES_MAX).collect().await.map_err(anyhow::Error::from_boxed)?;
            Ok(HttpResponse::from_parts(head, body.to_bytes().into()))
        };
        tokio::time::timeout(CALL_TIME_MAX, exchange)
            .await
            .context("the identity provider does not answer")?
    }
}

impl<'c> AsyncHttpClient<'c> for IdentityProvider {
    type Error = ShopError;
    type Future = BoxFuture<'c, Outcome<HttpResponse>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        Box::pin(
            async move { self.fetch(request).await.map(repair_token_response).map_err(ShopError::internal) },
        )
    }
}

/// Naver writes `expires_in` as a string, which the shop does not need, and sends errors with status 200.
fn repair_token_response(mut response: HttpResponse) -> HttpResponse {
    if let Ok(Value::Object(mut fields)) = serde_json::from_slice(response.body()) {
        fields.remove("expires_in");
        if !fields.contains_key("access_token") {
            *response.status_mut() = StatusCode::BAD_REQUEST;
        }
        *response.body_mut() = Value::Object(fields).to_string().into();
    }
    response
}

pub(crate) fn read_claims(
    id_token: &str,
    issuer: &str,
    client_id: &str,
    nonces: &[Value],
) -> anyhow::Result<Value> {
    let body = id_token.split('.').nth(1).context("the ID token is not a JWT")?;
    let claims: Value = serde_json::from_slice(&BASE64URL_NOPAD.decode(body.as_bytes())?)?;
    let audience = &claims["aud"];
    ensure!(claims["iss"] == issuer, "the ID token is of another issuer");
    ensure!(
        audience == client_id
            || audience.as_array().is_some_and(|all| all.iter().any(|one| one == client_id)),
        "the ID token is for another client"
    );
    ensure!(nonces.contains(&claims["nonce"]), "the ID token is of another sign-in");
    ensure!(claims["exp"].as_u64().is_some_and(|end_s| end_s > now_ms() / 1_000), "the ID token has expired");
    Ok(claims)
}
