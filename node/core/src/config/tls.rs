//! `[tls]`: certificates.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::check::Checks;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct TlsConfig {
    pub cert_file: Option<PathBuf>,
    pub key_file: Option<PathBuf>,
    pub ca_file: Option<PathBuf>,
    pub client_auth: ClientAuth,
    pub allow_plaintext: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ClientAuth {
    #[default]
    Off,
    Optional,
    Required,
}

impl TlsConfig {
    /// The scheme of the address by which the node is reached.
    pub(super) fn scheme(&self) -> &'static str {
        if self.cert_file.is_some() { "https" } else { "http" }
    }

    pub(super) fn check(&self, checks: &mut Checks) {
        if self.cert_file.is_some() != self.key_file.is_some() {
            let missing = if self.key_file.is_none() { "tls.key_file" } else { "tls.cert_file" };
            checks.add_fault(missing, "is needed: tls.cert_file and tls.key_file must be set together");
        }
        if self.client_auth == ClientAuth::Off {
            return;
        }
        if self.cert_file.is_none() {
            checks.add_fault("tls.client_auth", "needs tls.cert_file: client certificates require TLS");
        }
        if self.ca_file.is_none() {
            checks.add_fault("tls.ca_file", "is needed unless tls.client_auth is \"off\"");
        }
    }
}
