//! `[cluster]`: the node among others.

use std::path::PathBuf;
use std::time::Duration;

use earlybird_persistence::{LEASE_MAX, NewNode};
use serde::{Deserialize, Serialize};
use url::Url;

use super::Config;
use super::check::Checks;
use super::tls::TlsConfig;
use super::value::{duration, text};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ClusterConfig {
    #[serde(with = "text")]
    pub address: String,
    pub weight: u32,
    #[serde(with = "duration")]
    pub lease: Duration,
    pub rebalance: Rebalance,
    pub key_file: Option<PathBuf>,
    /// Replaces `key_file` for the nodes of a simulation. It is no setting: neither a file nor the environment can give it.
    #[serde(skip)]
    pub key: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Rebalance {
    Auto,
    Manual,
}

impl Default for ClusterConfig {
    fn default() -> Self {
        Self {
            address: String::new(),
            weight: 100,
            lease: Duration::from_secs(3),
            rebalance: Rebalance::Auto,
            key_file: None,
            key: None,
        }
    }
}

impl ClusterConfig {
    pub(super) fn check(&self, config: &Config, checks: &mut Checks) {
        checks.require_number("cluster.weight", self.weight as usize, 1, NewNode::WEIGHT_MAX as usize);
        checks.require_duration_ms("cluster.lease", self.lease, 300, LEASE_MAX.as_secs() * 1_000);
        if !self.has_peers() {
            return;
        }
        let is_origin = |url: &Url| {
            matches!(url.scheme(), "http" | "https")
                && url.has_host()
                && url.path() == "/"
                && url.query().is_none()
        };
        match Url::parse(&self.address) {
            Ok(url) if is_origin(&url) => check_scheme(url.scheme(), &config.tls, checks),
            _ => checks.add_fault("cluster.address", "is not an address such as http://node-1.example:50051"),
        }
        if self.key_file.is_none() && self.key.is_none() {
            checks.add_fault(
                "cluster.key_file",
                "is needed with cluster.address: nodes use it to authenticate each other",
            );
        }
        if config.store.url.starts_with("sqlite:") {
            checks.add_fault("cluster.address", "needs PostgreSQL: SQLite supports only one node");
        }
    }

    /// Whether other nodes may share the database. A node alone goes on to answer from memory while the database is away; one
    /// of several must not, since another may be the owner by then.
    pub fn has_peers(&self) -> bool {
        !self.address.is_empty()
    }
}

/// Clients and other nodes must speak TLS if this node does, and plain text if it does not.
fn check_scheme(scheme: &str, tls: &TlsConfig, checks: &mut Checks) {
    match (scheme, tls.scheme()) {
        ("https", "http") => {
            checks.add_fault("cluster.address", "begins with https://, which needs tls.cert_file")
        }
        ("http", "https") => {
            checks.add_fault("cluster.address", "must begin with https://, since tls.cert_file is set");
        }
        ("https", _) if tls.ca_file.is_none() => {
            checks.add_fault(
                "tls.ca_file",
                "is needed with https:// in cluster.address: nodes use it to verify each other's certificates",
            );
        }
        _ => {}
    }
}
