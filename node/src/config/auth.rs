//! `[auth]`: who may call.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::check::Checks;
use super::value::{duration, text};
use super::{ClientAuth, Config};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct AuthConfig {
    pub enabled: bool,
    #[serde(with = "text")]
    pub issuer: String,
    #[serde(with = "text")]
    pub audience: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hs256_secret_file: Option<PathBuf>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jwks_file: Option<PathBuf>,
    #[serde(with = "duration")]
    pub leeway: Duration,
    #[serde(with = "duration")]
    pub stream_grace: Duration,
    pub allow_insecure: bool,
}

impl Default for AuthConfig {
    fn default() -> Self {
        Self {
            enabled: false,
            issuer: String::new(),
            audience: String::new(),
            hs256_secret_file: None,
            jwks_file: None,
            leeway: Duration::from_secs(10),
            stream_grace: Duration::from_secs(300),
            allow_insecure: false,
        }
    }
}

impl AuthConfig {
    pub(super) fn check(&self, config: &Config, checks: &mut Checks) {
        checks.require_duration_ms("auth.leeway", self.leeway, 0, 300_000);
        checks.require_duration_ms("auth.stream_grace", self.stream_grace, 0, 3_600_000);
        if self.enabled {
            if self.issuer.is_empty() {
                checks.add_fault("auth.issuer", "is needed when auth.enabled is true");
            }
            if self.audience.is_empty() {
                checks.add_fault("auth.audience", "is needed when auth.enabled is true");
            }
            if self.hs256_secret_file.is_none() && self.jwks_file.is_none() {
                checks.add_fault("auth.enabled", "needs auth.hs256_secret_file, auth.jwks_file or both");
            }
        } else if !self.allow_insecure && !config.grpc.listen.ip().is_loopback() {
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
}
