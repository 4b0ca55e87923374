//! Verifies the tokens of callers.

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use earlybird_core::config::AuthConfig;
use earlybird_core::runtime::clock::{Clock, millis};
use earlybird_engine::Timestamp;
use http::HeaderMap;
use http::header::AUTHORIZATION;
use parking_lot::Mutex;
use quick_cache::sync::Cache;
use ring::digest::{SHA256, digest};
use tokio::signal::unix::Signal;
use tonic::Status;

use super::claims::{Claims, malformed, read_claims};
use super::issuer_client::IssuerClient;
use super::jwt::Jwt;
use super::key_refresh::KeyRefresh;
use super::keys::{KeyError, TokenKeys};
use super::signature::{PUBLIC_KEY_ALGORITHMS, use_ring};
use super::{Caller, FailedChecks, TokenLife, unauthenticated};
use crate::api::errors::{Problem, Reason};
use crate::net::reload::follow_files;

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
    /// By how much the issuer's clock may differ.
    leeway_ms: u64,
    current: ArcSwap<KnownTokens>,
    /// Held while `current` is replaced, because the files and the issuer change independently.
    replacing: Mutex<()>,
    refresh: KeyRefresh,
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

impl std::fmt::Debug for Verifier {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Verifier").field("keys", &self.current.load().keys).finish_non_exhaustive()
    }
}

impl Verifier {
    #[must_use]
    pub fn new(config: &AuthConfig, keys: TokenKeys, clock: Arc<Clock>) -> Self {
        use_ring();
        Self {
            config: config.clone(),
            clock,
            leeway_ms: millis(config.leeway),
            current: ArcSwap::from_pointee(KnownTokens::new(keys)),
            replacing: Mutex::default(),
            refresh: KeyRefresh::new(config),
        }
    }

    /// Follows the key files until the process ends.
    pub(crate) async fn watch_files(self: Arc<Self>, hangups: Signal) {
        let reload = || {
            let verifier = Arc::clone(&self);
            let machine = Arc::clone(verifier.clock.machine());
            async move { Ok(machine.run_blocking(async move { verifier.reload_keys() }).await??) }
        };
        follow_files("keys for tokens", hangups, reload).await;
    }

    fn reload_keys(&self) -> Result<(), KeyError> {
        let read = TokenKeys::read(&self.config)?;
        self.replace_keys(|before| TokenKeys { from_issuer: before.from_issuer.clone(), ..read });
        Ok(())
    }

    /// Follows the issuer's keys until the process ends. A failed fetch leaves the keys as they are.
    pub(crate) async fn watch_issuer(self: Arc<Self>, issuer: IssuerClient) {
        let fetch = || async {
            let Some(from_issuer) = issuer.fetch_keys().await else { return false };
            self.replace_keys(|before| TokenKeys { from_issuer, ..before.clone() });
            true
        };
        let has_keys = !self.current.load().keys.from_issuer.is_empty();
        self.refresh.run(has_keys, fetch).await;
    }

    fn replace_keys(&self, change: impl FnOnce(&TokenKeys) -> TokenKeys) {
        let _replacing = self.replacing.lock();
        let before = self.current.load_full();
        let keys = change(&before.keys);
        if keys != before.keys {
            // What the old keys have verified is forgotten: a token is verified again, or refused.
            let now = Arc::new(KnownTokens::new(keys.take_over_from(&before.keys)));
            self.current.store(Arc::clone(&now));
            before.keys.end_streams_without(&now.keys);
            tracing::info!(keys = ?now.keys, "read new keys for tokens");
        }
    }

    /// If the issuer may have a new key for the token of a call, returns a future to await before the token is verified.
    /// The future fails with `OVERLOADED` if the keys cannot be fetched.
    pub(crate) fn wait_for_key(
        self: &Arc<Self>,
        headers: &HeaderMap,
    ) -> Option<impl Future<Output = Result<(), Problem>> + Send + use<>> {
        if !self.config.fetches_keys() {
            return None;
        }
        let header = Jwt::parse(bearer_token(headers).ok()?)?.header;
        if !PUBLIC_KEY_ALGORITHMS.contains(&header.alg) || self.current.load().keys.has_key_for(&header) {
            return None;
        }
        let verifier = Arc::clone(self);
        Some(async move {
            verifier.refresh.wait_for_key(|| verifier.current.load().keys.has_key_for(&header)).await
        })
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
        let jwt = Jwt::parse(token).ok_or_else(malformed)?;
        let key = keys.find(&jwt.header).find(|key| jwt.is_signed_by(&key.decoding)).ok_or_else(|| {
            unauthenticated(if keys.has_key_for(&jwt.header) {
                "the token's signature is wrong"
            } else if keys.public_for(jwt.header.alg).next().is_some() {
                "the token's kid is not known"
            } else {
                "the token's algorithm is not accepted"
            })
        })?;
        let Claims { subject, roles, organiser, allotments, not_before, expires_at } =
            read_claims(&jwt.decode_claims().ok_or_else(malformed)?, &self.config)?;
        let grace_ms = self.leeway_ms + millis(self.config.stream_grace);
        let life = TokenLife {
            streams_until: Timestamp(expires_at.0.saturating_add(grace_ms)),
            key_removed: key.removed.clone(),
        };
        Ok(VerifiedToken {
            caller: Caller {
                token: Some(Arc::new(life)),
                ..Caller::of_token(subject, roles, organiser, allotments)
            },
            not_before,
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

#[cfg(test)]
mod tests {
    use jsonwebtoken::DecodingKey;
    use serde_json::json;
    use tonic::Code;

    use super::super::key_set::TokenKey;
    use super::*;
    use crate::api::auth::tests::{bearer, sign_hs256};

    #[test]
    fn a_token_is_verified_once_and_its_times_at_each_call() {
        let key = TokenKey::new(DecodingKey::from_secret(&[7; 32]));
        let keys = TokenKeys { hs256: Some(key), ..TokenKeys::default() };
        let no_keys = TokenKeys::default;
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
        let verifier = Verifier::new(&config, TokenKeys { hs256: Some(key), ..TokenKeys::default() }, clock);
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
