//! `[browsers]`: the port for browsers.

use std::net::SocketAddr;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use url::Url;

use super::check::Checks;
use super::tls::TlsConfig;
use super::value::{duration, optional_address};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct BrowsersConfig {
    #[serde(with = "optional_address", skip_serializing_if = "Option::is_none")]
    pub listen: Option<SocketAddr>,
    pub public_url: Option<String>,
    pub origins: Vec<String>,
    #[serde(with = "duration")]
    pub session_ttl: Duration,
    pub connections_max: usize,
    /// Any number if it is 0.
    pub connections_per_address_max: usize,
    pub seat_map_streams_max: usize,
}

impl Default for BrowsersConfig {
    fn default() -> Self {
        Self {
            listen: None,
            public_url: None,
            origins: Vec::new(),
            session_ttl: Duration::from_secs(600),
            connections_max: 20_000,
            connections_per_address_max: 0,
            seat_map_streams_max: 100,
        }
    }
}

impl BrowsersConfig {
    /// The address at which browsers reach the port, without a final slash.
    pub(crate) fn find_public_url(&self, tls: &TlsConfig) -> Option<String> {
        let configured = self.public_url.as_ref().map(|url| url.trim_end_matches('/').to_owned());
        configured.or_else(|| Some(format!("{}://{}", tls.scheme(), self.listen?)))
    }

    pub(super) fn check(&self, checks: &mut Checks) {
        checks.require_duration_s("browsers.session_ttl", self.session_ttl, 10, 86_400);
        checks.require_number("browsers.connections_max", self.connections_max, 1, 1_000_000);
        checks.require_number(
            "browsers.connections_per_address_max",
            self.connections_per_address_max,
            0,
            1_000_000,
        );
        checks.require_number("browsers.seat_map_streams_max", self.seat_map_streams_max, 0, 1_000_000);
        if let Some(wrong) = self.origins.iter().find(|origin| !is_origin(origin)) {
            checks.add_fault(
                "browsers.origins",
                format!("{wrong:?} is not an origin such as \"https://tickets.example\""),
            );
        }
        if let Some(wrong) = self.public_url.as_ref().filter(|url| !is_origin(url.trim_end_matches('/'))) {
            checks.add_fault(
                "browsers.public_url",
                format!("{wrong:?} is not an address without a path, such as \"https://seats.example\""),
            );
        }
    }
}

/// Whether a browser would send this as the origin of a page: no path, no default port, lower case.
fn is_origin(text: &str) -> bool {
    Url::parse(text).is_ok_and(|url| {
        matches!(url.scheme(), "http" | "https") && url.origin().ascii_serialization() == text
    })
}
