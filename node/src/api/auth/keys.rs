//! The keys that verify tokens.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use earlybird_text::encoding::decode_text;
use jsonwebtoken::jwk::{AlgorithmParameters, Jwk, JwkSet, KeyAlgorithm, PublicKeyUse, RSAKeyParameters};
use jsonwebtoken::{DecodingKey, DecodingKeyKind};
use tokio_util::sync::CancellationToken;

use crate::config::AuthConfig;

/// The shortest secret: as long as the hash (RFC 7518, section 3.2).
const SECRET_BYTES_MIN: usize = 32;
/// The shortest modulus of an RSA key (RFC 7518, section 3.3), and the longest that can be used.
const RSA_BITS_MIN: usize = 2048;
const RSA_BITS_MAX: usize = 8192;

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
#[derive(PartialEq)]
pub struct TokenKeys {
    pub(super) hs256: Option<TokenKey>,
    pub(super) rs256: Option<PublicKeys>,
}

pub(super) struct TokenKey {
    pub(super) decoding: DecodingKey,
    /// Cancelled when the key is no longer in its file. The streams of its tokens end then.
    pub(super) removed: CancellationToken,
}

impl TokenKey {
    pub(super) fn new(decoding: DecodingKey) -> Self {
        Self { decoding, removed: CancellationToken::new() }
    }
}

/// Compares the keys alone, not the tokens that cancel their streams.
impl PartialEq for TokenKey {
    fn eq(&self, other: &Self) -> bool {
        use DecodingKeyKind::{RsaModulusExponent, SecretOrDer};
        match (self.decoding.kind(), other.decoding.kind()) {
            (SecretOrDer(ours), SecretOrDer(theirs)) => ours == theirs,
            (RsaModulusExponent { n, e }, RsaModulusExponent { n: their_n, e: their_e }) => {
                (n, e) == (their_n, their_e)
            }
            _ => false,
        }
    }
}

impl std::fmt::Debug for TokenKeys {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (hs256, rs256) = (self.hs256.is_some(), self.rs256.is_some());
        formatter.debug_struct("TokenKeys").field("hs256", &hs256).field("rs256", &rs256).finish()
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
        let rs256 = keys.map(|file| PublicKeys::read("auth.jwks_file", file)).transpose()?;
        Ok(Self { hs256: hs256.map(TokenKey::new), rs256 })
    }

    fn all(&self) -> impl Iterator<Item = &TokenKey> {
        self.hs256.iter().chain(self.rs256.iter().flat_map(|keys| keys.by_id.values()))
    }

    /// Takes over the cancellation tokens of the keys that `before` has, too. So only the streams of removed keys end.
    pub(super) fn take_over_from(mut self, before: &Self) -> Self {
        let public = self.rs256.iter_mut().flat_map(|keys| keys.by_id.values_mut());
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

/// The public keys of a JWK set that verify RS256.
#[derive(PartialEq)]
pub(super) struct PublicKeys {
    /// By `kid`, which a key may lack.
    by_id: HashMap<Option<String>, TokenKey>,
}

impl PublicKeys {
    /// Reads a JWK set, and ignores keys that are not for RS256 signatures.
    fn read(key: &'static str, file: &Path) -> Result<Self, KeyError> {
        let unusable = |what: String| KeyError::Unusable { key, file: file.to_owned(), what };
        let bytes = read_file(key, file)?;
        let text = decode_text(&bytes).map_err(|error| unusable(error.to_string()))?;
        let set: JwkSet =
            serde_json::from_str(&text).map_err(|error| unusable(format!("not a JWK set: {error}")))?;
        let mut by_id = HashMap::new();
        for (jwk, rsa) in set.keys.iter().filter_map(|jwk| Some((jwk, rs256_parameters(jwk)?))) {
            let id = jwk.common.key_id.clone();
            let decoding = public_key(rsa).map_err(|what| unusable(format!("key {id:?}: {what}")))?;
            if by_id.insert(id.clone(), TokenKey::new(decoding)).is_some() {
                return Err(unusable(format!("two keys have the kid {id:?}")));
            }
        }
        if by_id.is_empty() {
            return Err(unusable("holds no RSA key for RS256 signatures".into()));
        }
        Ok(Self { by_id })
    }

    /// The key with the `kid` of a token. A token without one can be verified if there is only one key.
    pub(super) fn find(&self, id: Option<String>) -> Option<&TokenKey> {
        match id {
            None if self.by_id.len() == 1 => self.by_id.values().next(),
            id => self.by_id.get(&id),
        }
    }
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
    Ok(DecodingKey::from_secret(&secret))
}

fn read_file(key: &'static str, file: &Path) -> Result<Vec<u8>, KeyError> {
    std::fs::read(file).map_err(|source| KeyError::Unreadable { key, file: file.to_owned(), source })
}

/// The parameters of a key that verifies RS256 signatures; none for other keys.
fn rs256_parameters(jwk: &Jwk) -> Option<&RSAKeyParameters> {
    let AlgorithmParameters::RSA(parameters) = &jwk.algorithm else { return None };
    let is_for_rs256 = matches!(jwk.common.key_algorithm, None | Some(KeyAlgorithm::RS256));
    let is_for_signatures = matches!(jwk.common.public_key_use, None | Some(PublicKeyUse::Signature));
    (is_for_rs256 && is_for_signatures).then_some(parameters)
}

fn public_key(rsa: &RSAKeyParameters) -> Result<DecodingKey, String> {
    let key = DecodingKey::from_rsa_components(&rsa.n, &rsa.e).map_err(|error| error.to_string())?;
    let DecodingKeyKind::RsaModulusExponent { n, e } = key.kind() else { return Ok(key) };
    // Some issuers write a zero in front of a number that would otherwise look negative.
    let without_zeros =
        |number: &[u8]| number.iter().copied().skip_while(|byte| *byte == 0).collect::<Vec<_>>();
    let (n, e) = (without_zeros(n), without_zeros(e));
    let bits = n.len() * 8 - n.first().map_or(0, |first| first.leading_zeros() as usize);
    if !(RSA_BITS_MIN..=RSA_BITS_MAX).contains(&bits) {
        return Err(format!("has {bits} bits; {RSA_BITS_MIN} to {RSA_BITS_MAX} are accepted"));
    }
    Ok(DecodingKey::from_rsa_raw_components(&n, &e))
}
