//! The tokens of scanners: `scanner.{number}.{creation time}.{performance}.{signature}`.
//!
//! The key is derived from the first ticket key, so every node accepts a token, also after a restart. A token has no expiry of its own: the
//! owner of the performance looks the scanner up in its state.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use earlybird_engine::Timestamp;
use ring::hmac;

use super::keys::TicketKeys;

/// The scanner that a token names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScannerClaims {
    /// The id, without `performances/`.
    pub performance: String,
    pub number: u32,
    /// Tells scanners apart that got the same number before and after a restored backup.
    pub created_at: Timestamp,
}

pub struct ScannerTokens {
    key: hmac::Key,
    /// The address of the browser port, without a final slash.
    public_url: Option<String>,
}

impl ScannerTokens {
    /// The start of every token. A JWT starts with an encoded brace instead.
    pub const PREFIX: &str = "scanner.";

    #[must_use]
    pub fn new(keys: &TicketKeys, public_url: Option<String>) -> Self {
        Self { key: keys.derive_key("scanner tokens"), public_url }
    }

    /// Returns the token of a scanner and its pairing link. The link is empty if the node has no address for browsers.
    #[must_use]
    pub fn issue(&self, scanner: &ScannerClaims) -> (String, String) {
        let ScannerClaims { performance, number, created_at } = scanner;
        let claims = format!("{}{number}.{}.{performance}", Self::PREFIX, created_at.0);
        let token = format!("{claims}.{}", URL_SAFE_NO_PAD.encode(hmac::sign(&self.key, claims.as_bytes())));
        let link = self
            .public_url
            .as_ref()
            .map(|url| format!("{url}/scanner/#performance={performance}&token={token}"));
        (token, link.unwrap_or_default())
    }

    /// The scanner of a token, if a node on this database has signed it.
    #[must_use]
    pub fn verify(&self, token: &str) -> Option<ScannerClaims> {
        let (claims, signature) = token.rsplit_once('.')?;
        hmac::verify(&self.key, claims.as_bytes(), &URL_SAFE_NO_PAD.decode(signature).ok()?).ok()?;
        let (number, rest) = claims.strip_prefix(Self::PREFIX)?.split_once('.')?;
        let (created_ms, performance) = rest.split_once('.')?;
        let (number, created_at) = (number.parse().ok()?, Timestamp(created_ms.parse().ok()?));
        Some(ScannerClaims { performance: performance.into(), number, created_at })
    }
}
