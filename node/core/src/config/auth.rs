//! `[auth]`: who may call.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use url::{Host, Url};

use super::check::Checks;
use super::names::NameList;
use super::value::{duration, text};
use super::{ClientAuth, Config};

/// The keys of `[auth.role_names]` that are roles.
pub const ROLE_NAMES: [&str; 4] = ["buyer", "bff", "cashier", "admin"];
/// The key of `[auth.role_names]` whose names open all organisers to a token.
const HOUSE: &str = "house";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AuthConfig {
    pub enabled: bool,
    #[serde(with = "text")]
    pub issuer: String,
    pub audience: NameList,
    pub hs256_secret_file: Option<PathBuf>,
    pub jwks_file: Option<PathBuf>,
    pub jwks_url: Option<String>,
    pub discovery: bool,
    #[serde(with = "duration")]
    pub key_refresh_every: Duration,
    #[serde(with = "duration")]
    pub key_refresh_pause: Duration,
    #[serde(with = "text")]
    pub subject_claim: String,
    #[serde(with = "text")]
    pub audience_claim: String,
    pub role_claims: NameList,
    pub organiser_claims: NameList,
    #[serde(with = "duration")]
    pub leeway: Duration,
    #[serde(with = "duration")]
    pub stream_grace: Duration,
    pub allow_insecure: bool,
    /// For each of our roles and for the house, the provider's names that grant it. It is empty only for tokens that
    /// were made for this node. Each role is then granted by its own name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub role_names: BTreeMap<String, NameList>,
}

impl Default for AuthConfig {
    fn default() -> Self {
        Self {
            enabled: false,
            issuer: String::new(),
            audience: NameList::default(),
            hs256_secret_file: None,
            jwks_file: None,
            jwks_url: None,
            discovery: false,
            key_refresh_every: Duration::from_secs(300),
            key_refresh_pause: Duration::from_secs(5),
            subject_claim: "sub".to_owned(),
            audience_claim: "aud".to_owned(),
            role_claims: "roles".into(),
            organiser_claims: NameList::from_iter(["organiser", "organizer"]),
            leeway: Duration::from_secs(10),
            stream_grace: Duration::from_secs(300),
            allow_insecure: false,
            role_names: BTreeMap::new(),
        }
    }
}

impl AuthConfig {
    /// Whether the node fetches public keys from the issuer.
    #[must_use]
    pub fn fetches_keys(&self) -> bool {
        self.enabled && (self.discovery || self.jwks_url.is_some())
    }

    /// Whether any setting for JWTs is made. Without one, the node accepts only its own API keys.
    #[must_use]
    pub fn accepts_jwts(&self) -> bool {
        let has_file = self.hs256_secret_file.is_some() || self.jwks_file.is_some();
        has_file || self.fetches_keys() || !self.issuer.is_empty() || !self.audience.is_empty()
    }

    /// Whether a token with these names in its role claims may be for all organisers.
    #[must_use]
    pub fn grants_house(&self, names: &[&str]) -> bool {
        let of_house = self.role_names.get(HOUSE);
        self.role_names.is_empty()
            || of_house.is_some_and(|house| names.iter().any(|name| house.contains(name)))
    }

    /// Whether tokens may come from a provider that serves other applications too, where `admin` means something else.
    /// A secret with the default claims is that of a backend which signs tokens for this node.
    fn has_provider(&self) -> bool {
        let default = Self::default();
        self.jwks_file.is_some()
            || self.fetches_keys()
            || self.role_claims != default.role_claims
            || self.organiser_claims != default.organiser_claims
    }

    pub(super) fn check(&self, config: &Config, checks: &mut Checks) {
        checks.require_duration_ms("auth.leeway", self.leeway, 0, 300_000);
        checks.require_duration_ms("auth.stream_grace", self.stream_grace, 0, 3_600_000);
        self.check_key_source(checks);
        self.check_claims(checks);
        if self.enabled && self.accepts_jwts() {
            if self.has_provider() && self.role_names.is_empty() {
                checks.add_fault(
                    "auth.role_names",
                    "is needed with an identity provider: list the provider's names that grant buyer, bff, cashier \
                     and admin, and under house those that are for all organisers",
                );
            }
            if self.issuer.is_empty() {
                checks.add_fault("auth.issuer", "is needed when auth.enabled is true");
            }
            if self.audience.is_empty() {
                checks.add_fault("auth.audience", "is needed when auth.enabled is true");
            }
            if self.hs256_secret_file.is_none() && self.jwks_file.is_none() && !self.fetches_keys() {
                checks.add_fault(
                    "auth.enabled",
                    "needs auth.discovery, auth.jwks_url, auth.jwks_file or auth.hs256_secret_file",
                );
            }
        } else if !self.enabled && !self.allow_insecure && !config.grpc.listen.ip().is_loopback() {
            // A certificate lets its owner in, and says nothing about what they may do.
            let danger = if config.tls.client_auth == ClientAuth::Required {
                "any client with a certificate may call every method, including refunds"
            } else {
                "callers are not authenticated"
            };
            checks.add_fault(
                "grpc.listen",
                format!(
                    "{} can be reached from other machines, and {danger}: set auth.enabled, or accept that with \
                     auth.allow_insecure = true (--insecure)",
                    config.grpc.listen
                ),
            );
        }
    }

    fn check_key_source(&self, checks: &mut Checks) {
        checks.require_duration_s("auth.key_refresh_every", self.key_refresh_every, 1, 86_400);
        checks.require_duration_ms("auth.key_refresh_pause", self.key_refresh_pause, 100, 30_000);
        if let Some(Err(why)) = self.jwks_url.as_deref().map(parse_key_url) {
            checks.add_fault("auth.jwks_url", why);
        }
        if self.discovery && self.jwks_url.is_some() {
            checks.add_fault("auth.discovery", "cannot be combined with auth.jwks_url; set one of them");
        } else if self.discovery
            && !self.issuer.is_empty()
            && let Err(why) = parse_key_url(&self.issuer)
        {
            checks.add_fault("auth.issuer", format!("with auth.discovery, it {why}"));
        }
    }

    fn check_claims(&self, checks: &mut Checks) {
        for (key, is_empty) in [
            ("auth.subject_claim", self.subject_claim.is_empty()),
            ("auth.audience_claim", self.audience_claim.is_empty()),
            ("auth.role_claims", self.role_claims.is_empty()),
            ("auth.organiser_claims", self.organiser_claims.is_empty()),
        ] {
            if is_empty {
                checks.add_fault(key, "must name a claim");
            }
        }
        for (key, claims) in
            [("auth.role_claims", &self.role_claims), ("auth.organiser_claims", &self.organiser_claims)]
        {
            if claims.iter().any(|claim| claim.contains(',')) {
                checks.add_fault(key, r#"a claim has no comma; write several claims as ["a", "b"]"#);
            }
        }
        for role in
            self.role_names.keys().filter(|role| !ROLE_NAMES.contains(&role.as_str()) && *role != HOUSE)
        {
            let message = format!("is not a role: {} and {HOUSE} are accepted", ROLE_NAMES.join(", "));
            checks.add_fault(format!("auth.role_names.{role}"), message);
        }
    }
}

/// Parses a URL that keys are fetched from. Without TLS, an attacker on the network could supply the keys.
///
/// # Errors
/// The end of a sentence that begins with the name of the URL.
pub fn parse_key_url(text: &str) -> Result<Url, String> {
    let url = Url::parse(text).map_err(|error| format!("is not a URL: {error}"))?;
    if !url.username().is_empty() || url.password().is_some() {
        return Err("must not contain a user name or password".to_owned());
    }
    let is_loopback = match url.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.is_loopback(),
        None => false,
    };
    match url.scheme() {
        "https" => Ok(url),
        "http" if is_loopback => Ok(url),
        _ => Err("must begin with https://, or with http:// for a loopback address".to_owned()),
    }
}
