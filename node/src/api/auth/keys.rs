//! The keys that verify tokens.

use std::path::{Path, PathBuf};

use earlybird_core::config::AuthConfig;
use earlybird_text::encoding::decode_text;
use jsonwebtoken::{Algorithm, DecodingKey};

use super::issuer_client::IssuerClient;
use super::jwt::JwtHeader;
use super::key_refresh::fetch_retries;
use super::key_set::{PublicKey, TokenKey, parse_key_set};

/// The shortest secret: as long as the hash (RFC 7518, section 3.2).
const SECRET_BYTES_MIN: usize = 32;

#[derive(Debug, thiserror::Error)]
pub enum KeyError {
    #[error("{key}: cannot read {}: {source}", file.display())]
    Unreadable {
        /// The configuration key that names the file.
        key: &'static str,
        file: PathBuf,
        source: std::io::Error,
    },
    /// The file was read, but it holds no usable key.
    #[error("{key}: {}: {what}", file.display())]
    Unusable {
        /// The configuration key that names the file.
        key: &'static str,
        file: PathBuf,
        what: String,
    },
}

/// Each algorithm has its own key. Otherwise a forger could sign with the public RS256 key as if it were the HS256 secret.
#[derive(Clone, Default, PartialEq)]
pub struct TokenKeys {
    pub(super) hs256: Option<TokenKey>,
    pub(super) from_file: Vec<PublicKey>,
    /// The result of the last successful fetch.
    pub(super) from_issuer: Vec<PublicKey>,
}

impl std::fmt::Debug for TokenKeys {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let ids: Vec<&str> = self.public().map(|key| key.id.as_deref().unwrap_or_default()).collect();
        formatter
            .debug_struct("TokenKeys")
            .field("hs256", &self.hs256.is_some())
            .field("public", &ids)
            .finish()
    }
}

impl TokenKeys {
    /// Reads the configured key files.
    ///
    /// # Errors
    /// A key file cannot be read or used.
    pub fn read(config: &AuthConfig) -> Result<Self, KeyError> {
        let secret = config.hs256_secret_file.as_ref();
        let hs256 = secret.map(|file| read_secret("auth.hs256_secret_file", file)).transpose()?;
        let keys = config.jwks_file.as_ref();
        let from_file =
            keys.map(|file| read_key_set("auth.jwks_file", file)).transpose()?.unwrap_or_default();
        Ok(Self { hs256: hs256.map(TokenKey::new), from_file, from_issuer: Vec::new() })
    }

    /// Adds the issuer's keys at the start of a node. Without a key from a file, this waits until the issuer responds:
    /// a node without keys would take over performances and refuse all their calls.
    pub(crate) async fn add_issuer_keys(&mut self, issuer: &IssuerClient) {
        let mut retries = fetch_retries();
        loop {
            self.from_issuer = issuer.fetch_keys().await.unwrap_or_default();
            if self.all().next().is_some() {
                return;
            }
            tracing::warn!("the node cannot start without keys for tokens; waiting for the issuer");
            retries.wait().await;
        }
    }

    /// The keys that may have signed a token. A token without a `kid` fits a key without one, or the only key for its
    /// algorithm.
    pub(super) fn find<'keys>(&'keys self, header: &JwtHeader) -> impl Iterator<Item = &'keys TokenKey> {
        let secret = self.hs256.iter().filter(move |_| header.alg == Algorithm::HS256);
        let fits_any_id = header.kid.is_none() && self.public_for(header.alg).count() == 1;
        let public = self.public_for(header.alg).filter(move |key| fits_any_id || key.id == header.kid);
        secret.chain(public.map(|public| &public.key))
    }

    pub(super) fn has_key_for(&self, header: &JwtHeader) -> bool {
        self.find(header).next().is_some()
    }

    pub(super) fn public_for(&self, algorithm: Algorithm) -> impl Iterator<Item = &PublicKey> {
        self.public().filter(move |key| key.algorithms.contains(&algorithm))
    }

    fn public(&self) -> impl Iterator<Item = &PublicKey> {
        self.from_file.iter().chain(&self.from_issuer)
    }

    fn all(&self) -> impl Iterator<Item = &TokenKey> {
        self.hs256.iter().chain(self.public().map(|public| &public.key))
    }

    /// Takes over the cancellation tokens of the keys that `before` has, too. So only the streams of removed keys end.
    pub(super) fn take_over_from(mut self, before: &Self) -> Self {
        let public = self.from_file.iter_mut().chain(&mut self.from_issuer).map(|public| &mut public.key);
        for key in self.hs256.iter_mut().chain(public) {
            if let Some(known) = before.all().find(|known| **known == *key) {
                key.removed = known.removed.clone();
            }
        }
        self
    }

    /// Ends the streams of keys that `now` no longer has.
    pub(super) fn end_streams_without(&self, now: &Self) {
        for key in self.all().filter(|key| !now.all().any(|other| other == *key)) {
            key.removed.cancel();
        }
    }
}

fn read_key_set(key: &'static str, file: &Path) -> Result<Vec<PublicKey>, KeyError> {
    let unusable = |what: String| KeyError::Unusable { key, file: file.to_owned(), what };
    let bytes = read_file(key, file)?;
    let text = decode_text(&bytes).map_err(|error| unusable(error.to_string()))?;
    parse_key_set(&text).map_err(unusable)
}

/// Reads the secret of HS256 tokens.
fn read_secret(key: &'static str, file: &Path) -> Result<DecodingKey, KeyError> {
    let mut secret = read_file(key, file)?;
    while secret.last().is_some_and(|byte| matches!(byte, b'\n' | b'\r')) {
        secret.pop();
    }
    if secret.len() < SECRET_BYTES_MIN {
        let what = format!("the secret has {} bytes; at least {SECRET_BYTES_MIN} are needed", secret.len());
        return Err(KeyError::Unusable { key, file: file.to_owned(), what });
    }
    DecodingKey::from_secret(&secret).map_err(|error| KeyError::Unusable {
        key,
        file: file.to_owned(),
        what: error.to_string(),
    })
}

fn read_file(key: &'static str, file: &Path) -> Result<Vec<u8>, KeyError> {
    std::fs::read(file).map_err(|source| KeyError::Unreadable { key, file: file.to_owned(), source })
}
