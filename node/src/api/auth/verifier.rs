//! Verifies the tokens of callers.

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use earlybird_engine::Timestamp;
use earlybird_proto::names::is_organiser;
use http::HeaderMap;
use http::header::AUTHORIZATION;
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::{Algorithm, Validation, decode, decode_header};
use quick_cache::sync::Cache;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Deserializer};
use tokio::signal::unix::Signal;
use tokio::task::spawn_blocking;
use tonic::Status;

use super::keys::{KeyError, TokenKeys};
use super::signature::use_ring;
use super::{Caller, FailedChecks, Role, TokenLife, permission_denied, unauthenticated};
use crate::api::errors::{Problem, Reason};
use crate::config::AuthConfig;
use crate::runtime::clock::{Clock, millis};
use crate::runtime::reload::follow_files;

/// The longest token, in bytes.
const TOKEN_BYTES_MAX: usize = 8 * 1024;
/// Verified tokens that are remembered: some hundred bytes each.
const REMEMBERED_MAX: usize = 100_000;
/// When a call may be repeated whose token was not looked at.
const RETRY_AFTER: Duration = Duration::from_millis(100);

/// Verifies tokens with the configured keys, issuer and audience.
pub struct Verifier {
    config: AuthConfig,
    clock: Arc<Clock>,
    /// What tokens of each algorithm must have, besides the right times.
    hs256: Validation,
    rs256: Validation,
    /// By how much the issuer's clock may differ.
    leeway_ms: u64,
    current: ArcSwap<KnownTokens>,
}

/// The keys in use, and what they have verified.
struct KnownTokens {
    keys: TokenKeys,
    /// The tokens whose signature was verified, by their SHA-256. Whoever makes calls makes many with one token.
    verified: Cache<[u8; 32], VerifiedToken>,
}

impl KnownTokens {
    fn new(keys: TokenKeys) -> Self {
        Self { keys, verified: Cache::new(REMEMBERED_MAX) }
    }
}

/// What a token says, once its signature was verified.
#[derive(Clone)]
struct VerifiedToken {
    caller: Caller,
    not_before: Timestamp,
    expires_at: Timestamp,
}

#[derive(Deserialize)]
struct Claims {
    sub: String,
    #[serde(default)]
    roles: Roles,
    /// Seconds since 1970, with a fraction if the issuer likes. That there is one is checked with the other claims.
    #[serde(default)]
    exp: f64,
    nbf: Option<f64>,
    /// The one organiser that the token is for. None if the claim is not there: one without a value is an error of whoever signs, and would
    /// open what is of all organisers.
    #[serde(default, alias = "organizer", deserialize_with = "required_text")]
    organiser: Option<String>,
}

fn required_text<'de, D: Deserializer<'de>>(claim: D) -> Result<Option<String>, D::Error> {
    String::deserialize(claim).map(Some)
}

/// `"roles": ["bff"]`, or `"roles": "bff"`.
#[derive(Deserialize)]
#[serde(untagged)]
enum Roles {
    Many(Vec<String>),
    One(String),
}

impl Default for Roles {
    fn default() -> Self {
        Self::Many(Vec::new())
    }
}

impl std::fmt::Debug for Verifier {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Verifier").field("keys", &self.current.load().keys).finish_non_exhaustive()
    }
}

impl Verifier {
    #[must_use]
    pub fn new(config: &AuthConfig, keys: TokenKeys, clock: Arc<Clock>) -> Self {
        use_ring();
        let validation = |algorithm| {
            let mut validation = Validation::new(algorithm);
            validation.set_issuer(&[&config.issuer]);
            validation.set_audience(&[&config.audience]);
            validation.set_required_spec_claims(&["exp", "iss", "aud", "sub"]);
            // The times are checked at each call, by the store's clock.
            validation.validate_exp = false;
            validation
        };
        Self {
            config: config.clone(),
            clock,
            hs256: validation(Algorithm::HS256),
            rs256: validation(Algorithm::RS256),
            leeway_ms: millis(config.leeway),
            current: ArcSwap::from_pointee(KnownTokens::new(keys)),
        }
    }

    /// Follows the key files until the process ends.
    pub(crate) async fn watch_files(self: Arc<Self>, hangups: Signal) {
        let reload = || {
            let verifier = Arc::clone(&self);
            async move { Ok(spawn_blocking(move || verifier.reload_keys()).await??) }
        };
        follow_files("keys for tokens", hangups, reload).await;
    }

    fn reload_keys(&self) -> Result<(), KeyError> {
        let keys = TokenKeys::read(&self.config)?;
        let before = self.current.load_full();
        if keys != before.keys {
            // What the old keys have verified is forgotten: a token is verified again, or refused.
            let now = Arc::new(KnownTokens::new(keys.take_over_from(&before.keys)));
            self.current.store(Arc::clone(&now));
            before.keys.end_streams_without(&now.keys);
            tracing::info!("read new keys for tokens");
        }
        Ok(())
    }

    /// Verifies the token in the headers of a call, and returns its caller. `checks` are those of the call's connection.
    ///
    /// # Errors
    /// `UNAUTHENTICATED` without a valid token, `PERMISSION_DENIED` when the token gives no role, `OVERLOADED` when the connection had
    /// too many wrong ones.
    pub fn authenticate(&self, headers: &HeaderMap, checks: &FailedChecks) -> Result<Caller, Status> {
        let token = self.find_token(headers, checks)?;
        if self.clock.store_time().0 > token.expires_at.0.saturating_add(self.leeway_ms) {
            return Err(unauthenticated("the token has expired"));
        }
        Ok(token.caller)
    }

    /// Verifies the token of a call that another node forwards. The token may have expired since that node verified it, because
    /// a session can outlive its token.
    ///
    /// # Errors
    /// As [`Verifier::authenticate`], but for a token that has expired.
    pub fn authenticate_forwarded(&self, headers: &HeaderMap) -> Result<Caller, Status> {
        // That node has counted the wrong ones of its client.
        let token = self.find_token(headers, &FailedChecks::default())?;
        Ok(Caller { token: None, ..token.caller })
    }

    /// The token of a call, which may have expired.
    fn find_token(&self, headers: &HeaderMap, checks: &FailedChecks) -> Result<VerifiedToken, Status> {
        let token = bearer_token(headers)?;
        let mut hash = [0; 32];
        hash.copy_from_slice(digest(&SHA256, token.as_bytes()).as_ref());
        let known = self.current.load();
        let token = match known.verified.get(&hash) {
            Some(remembered) => remembered,
            None if checks.are_too_many() => {
                // A good token may be among them, where a proxy has one connection for many buyers.
                let message =
                    "too many invalid tokens on this connection; it is closed, so open a new connection";
                return Err(Problem::new(Reason::Overloaded, message).retry_after(RETRY_AFTER).into());
            }
            None => {
                let verified = self.verify_token(token, &known.keys);
                checks.count_check(verified.is_ok());
                let verified = verified?;
                known.verified.insert(hash, verified.clone());
                verified
            }
        };
        if token.not_before.0 > self.clock.store_time().0.saturating_add(self.leeway_ms) {
            return Err(unauthenticated("the token is not valid yet"));
        }
        Ok(token)
    }

    /// Verifies everything about a token but its times.
    fn verify_token(&self, token: &str, keys: &TokenKeys) -> Result<VerifiedToken, Status> {
        let header = decode_header(token).map_err(|error| unauthenticated(token_fault(error.kind())))?;
        let (key, validation) = match (header.alg, &keys.hs256, &keys.rs256) {
            (Algorithm::HS256, Some(key), _) => (key, &self.hs256),
            (Algorithm::RS256, _, Some(keys)) => {
                let key =
                    keys.find(header.kid).ok_or_else(|| unauthenticated("the token's kid is not known"))?;
                (key, &self.rs256)
            }
            _ => return Err(unauthenticated("the token's algorithm is not accepted")),
        };
        let decoded = decode::<Claims>(token, &key.decoding, validation);
        let claims = decoded.map_err(|error| unauthenticated(token_fault(error.kind())))?.claims;
        let names = match claims.roles {
            Roles::Many(names) => names,
            Roles::One(name) => vec![name],
        };
        let roles: Vec<Role> = names.iter().filter_map(|name| parse_role(name)).collect();
        if roles.is_empty() {
            return Err(permission_denied("the token's roles hold none of buyer, bff, cashier and admin"));
        }
        if claims.organiser.as_deref().is_some_and(|organiser| !is_organiser(organiser)) {
            return Err(permission_denied("the token's organiser is not a valid organiser name"));
        }
        let expires_at = timestamp(claims.exp);
        let grace_ms = self.leeway_ms + millis(self.config.stream_grace);
        let life = TokenLife {
            streams_until: Timestamp(expires_at.0.saturating_add(grace_ms)),
            key_removed: key.removed.clone(),
        };
        Ok(VerifiedToken {
            caller: Caller {
                token: Some(Arc::new(life)),
                ..Caller::with_organiser(claims.sub, roles, claims.organiser)
            },
            not_before: timestamp(claims.nbf.unwrap_or_default()),
            expires_at,
        })
    }
}

pub(super) fn bearer_token(headers: &HeaderMap) -> Result<&str, Status> {
    let header = headers.get(AUTHORIZATION).ok_or_else(|| unauthenticated("no authorization header"))?;
    let text = header.to_str().unwrap_or_default();
    let (scheme, token) = text.split_once(' ').unwrap_or((text, ""));
    if !scheme.eq_ignore_ascii_case("bearer") || token.is_empty() || token.len() > TOKEN_BYTES_MAX {
        return Err(unauthenticated("the authorization header must be: Bearer <token>"));
    }
    Ok(token)
}

/// A time in seconds, as tokens have them. Those before 1970 become 1970, and those that are too late the end of time.
fn timestamp(seconds: f64) -> Timestamp {
    Timestamp((seconds * 1000.0) as u64)
}

fn parse_role(name: &str) -> Option<Role> {
    match name {
        "buyer" => Some(Role::Buyer),
        "bff" => Some(Role::Bff),
        "cashier" => Some(Role::Cashier),
        "admin" => Some(Role::Admin),
        _ => None,
    }
}

/// The message for the caller. It helps with honest mistakes, and says nothing about the keys.
fn token_fault(kind: &ErrorKind) -> &'static str {
    match kind {
        ErrorKind::InvalidIssuer => "the token has another issuer",
        ErrorKind::InvalidAudience => "the token is for another audience",
        ErrorKind::InvalidSignature => "the token's signature is wrong",
        ErrorKind::MissingRequiredClaim(_) => "the token lacks one of exp, iss, aud and sub",
        ErrorKind::InvalidAlgorithm | ErrorKind::InvalidAlgorithmName => {
            "the token's algorithm is not accepted"
        }
        _ => "the token is malformed",
    }
}

#[cfg(test)]
mod tests {
    use jsonwebtoken::DecodingKey;
    use serde_json::json;
    use tonic::Code;

    use super::super::keys::TokenKey;
    use super::*;
    use crate::api::auth::tests::{bearer, sign_hs256};

    #[test]
    fn a_token_is_verified_once_and_its_times_at_each_call() {
        let key = TokenKey::new(DecodingKey::from_secret(&[7; 32]));
        let keys = TokenKeys { hs256: Some(key), rs256: None };
        let no_keys = || TokenKeys { hs256: None, rs256: None };
        let clock = Arc::new(Clock::unsynchronised());
        let config = AuthConfig { issuer: "login".into(), audience: "seats".into(), ..AuthConfig::default() };
        let verifier = Verifier::new(&config, keys, Arc::clone(&clock));
        let token = |expires_at_s: u64| {
            let claims =
                json!({"sub": "ann", "iss": "login", "aud": "seats", "exp": expires_at_s, "roles": "buyer"});
            bearer(&sign_hs256(&json!({"alg": "HS256"}), &claims, &[7; 32]))
        };
        let now_s = clock.now().0 / 1000;
        let (used, expired, unused) = (token(now_s + 60), token(0), token(now_s + 61));
        let checks = FailedChecks::default();
        // As after a step of the store's clock: deadlines follow it for hours, tokens at once.
        clock.advance(Duration::from_secs(3_600));
        verifier.authenticate(&used, &checks).unwrap();
        verifier.authenticate_forwarded(&expired).unwrap();
        // Without the key, only what was remembered can be answered.
        let known = Arc::into_inner(verifier.current.swap(Arc::new(KnownTokens::new(no_keys()))));
        let verified = known.expect("nobody else has it").verified;
        verifier.current.store(Arc::new(KnownTokens { keys: no_keys(), verified }));
        verifier.authenticate(&used, &checks).unwrap().may_act_for("ann").unwrap();
        let refusal = |headers| verifier.authenticate(headers, &checks).unwrap_err().message().to_owned();
        assert_eq!(refusal(&expired), "the token has expired");
        assert_eq!(refusal(&unused), "the token's algorithm is not accepted");
    }

    #[test]
    fn who_sends_wrong_tokens_without_end_is_not_listened_to() {
        let key = TokenKey::new(DecodingKey::from_secret(&[7; 32]));
        let config = AuthConfig { issuer: "login".into(), audience: "seats".into(), ..AuthConfig::default() };
        let clock = Arc::new(Clock::unsynchronised());
        let in_a_minute_s = clock.now().0 / 1000 + 60;
        let verifier = Verifier::new(&config, TokenKeys { hs256: Some(key), rs256: None }, clock);
        let token = |subject: u32, secret: u8| {
            let claims = json!({"sub": subject.to_string(), "iss": "login", "aud": "seats", "exp": in_a_minute_s, "roles": "buyer"});
            bearer(&sign_hs256(&json!({"alg": "HS256"}), &claims, &[secret; 32]))
        };
        // Those of many honest buyers, and as many that are wrong.
        let checks = FailedChecks::default();
        for subject in 0..100 {
            verifier.authenticate(&token(subject, 7), &checks).unwrap();
            verifier.authenticate(&token(subject, 8), &checks).unwrap_err();
        }
        // A token that is known pays for none.
        for subject in 0..100 {
            assert_eq!(checks.are_too_many(), subject >= 31);
            let refusal = verifier.authenticate(&token(subject, 8), &checks).unwrap_err().code();
            assert_eq!(refusal, if subject < 31 { Code::Unauthenticated } else { Code::ResourceExhausted });
            verifier.authenticate(&token(0, 7), &checks).unwrap();
        }
        assert!(verifier.authenticate(&token(100, 7), &checks).is_err());
        verifier.authenticate(&token(100, 7), &FailedChecks::default()).unwrap();
    }
}
