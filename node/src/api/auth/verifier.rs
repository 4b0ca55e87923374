//! Verifies the tokens of callers.

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use earlybird_core::config::AuthConfig;
use earlybird_core::runtime::clock::{Clock, millis};
use earlybird_engine::Timestamp;
use earlybird_persistence::{ApiKeyStore, StaffStore};
use futures::future::Either;
use http::HeaderMap;
use http::header::AUTHORIZATION;
use parking_lot::Mutex;
use quick_cache::sync::Cache;
use tokio::signal::unix::Signal;
use tonic::Status;

use super::api_keys::{ApiKeyCache, SECRET_PREFIX, hash_token};
use super::claims::{Claims, malformed, read_claims};
use super::issuer_client::IssuerClient;
use super::jwt::Jwt;
use super::key_refresh::KeyRefresh;
use super::keys::{KeyError, TokenKeys};
use super::signature::{PUBLIC_KEY_ALGORITHMS, use_ring};
use super::staff::{self, StaffCache, StaffTokens};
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
#[derive(derive_more::Debug)]
#[debug("Verifier {{ keys: {:?}, .. }}", current.load().keys)]
pub struct Verifier {
    config: AuthConfig,
    clock: Arc<Clock>,
    /// By how much the issuer's clock may differ.
    leeway_ms: u64,
    current: ArcSwap<KnownTokens>,
    /// Held while `current` is replaced, because the files and the issuer change independently.
    replacing: Mutex<()>,
    refresh: KeyRefresh,
    api_keys: ApiKeyCache,
    staff: Option<StaffCache>,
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
            api_keys: ApiKeyCache::new(),
            staff: None,
        }
    }

    /// Also accepts the tokens of staff accounts.
    #[must_use]
    pub(crate) fn with_staff(self, tokens: StaffTokens) -> Self {
        Self { staff: Some(StaffCache::new(tokens)), ..self }
    }

    /// Follows the staff accounts in the store until the process ends.
    pub(crate) async fn watch_staff(self: Arc<Self>, store: Arc<dyn StaffStore>) {
        if let Some(staff) = &self.staff {
            staff.follow_store(&*store, &self.clock).await;
        }
    }

    /// The accounts, if the token is of one.
    fn staff_for(&self, token: &str) -> Option<&StaffCache> {
        self.staff.as_ref().filter(|_| token.starts_with(staff::TOKEN_PREFIX))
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

    /// Follows the API keys in the store until the process ends.
    pub(crate) async fn watch_api_keys(self: Arc<Self>, store: Arc<dyn ApiKeyStore>) {
        if !self.config.accepts_jwts() && store.api_keys(false).await.is_ok_and(|keys| keys.is_empty()) {
            tracing::warn!(
                "no caller can authenticate: create the first API key with `earlybird keys create`"
            );
        }
        self.api_keys.follow_store(&*store).await;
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

    /// If the issuer or the store may have a new key for the token of a call, returns a future to await before the token is verified.
    /// The future fails with `OVERLOADED` if the keys cannot be fetched.
    pub(crate) fn wait_for_key(
        self: &Arc<Self>,
        headers: &HeaderMap,
    ) -> Option<impl Future<Output = Result<(), Problem>> + Send + use<>> {
        let token = headers.contains_key(AUTHORIZATION).then(|| bearer_token(headers).ok())??;
        let is_unknown = match self.staff_for(token) {
            Some(staff) => staff.lacks_account(token),
            None => token.starts_with(SECRET_PREFIX) && self.api_keys.find_caller(token).is_none(),
        };
        if is_unknown {
            let (verifier, token) = (Arc::clone(self), token.to_owned());
            return Some(Either::Left(async move {
                match verifier.staff_for(&token) {
                    Some(staff) => staff.wait_for_account(&token).await,
                    None => verifier.api_keys.wait_for_key(&token).await,
                }
            }));
        }
        if !self.config.fetches_keys() {
            return None;
        }
        let header = Jwt::parse(token)?.header;
        if !PUBLIC_KEY_ALGORITHMS.contains(&header.alg) || self.current.load().keys.has_key_for(&header) {
            return None;
        }
        let verifier = Arc::clone(self);
        Some(Either::Right(async move {
            verifier.refresh.wait_for_key(|| verifier.current.load().keys.has_key_for(&header)).await
        }))
    }

    /// Verifies the token in the headers of a call, and returns its caller. `checks` are those of the call's connection.
    ///
    /// # Errors
    /// `UNAUTHENTICATED` without a valid token, `PERMISSION_DENIED` when the token gives no role, `OVERLOADED` when the connection had
    /// too many wrong ones.
    pub fn authenticate(&self, headers: &HeaderMap, checks: &FailedChecks) -> Result<Caller, Status> {
        let token = bearer_token(headers)?;
        if token.starts_with(SECRET_PREFIX) {
            return self.authenticate_key(token);
        }
        if let Some(staff) = self.staff_for(token) {
            return staff.authenticate(token, self.clock.store_time());
        }
        let token = self.find_token(token, checks)?;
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
        let token = bearer_token(headers)?;
        if token.starts_with(SECRET_PREFIX) {
            return self.authenticate_key(token);
        }
        if let Some(staff) = self.staff_for(token) {
            return staff.authenticate(token, self.clock.store_time());
        }
        // That node has counted the wrong ones of its client.
        let token = self.find_token(token, &FailedChecks::default())?;
        Ok(Caller { token: None, ..token.caller })
    }

    fn authenticate_key(&self, secret: &str) -> Result<Caller, Status> {
        let caller = self
            .api_keys
            .find_caller(secret)
            .ok_or_else(|| unauthenticated("the API key is not known, or is revoked"))?;
        if caller.token().is_some_and(|life| self.clock.store_time() >= life.streams_until) {
            return Err(unauthenticated("the API key has expired"));
        }
        Ok(caller)
    }

    /// The JWT of a call, which may have expired.
    fn find_token(&self, token: &str, checks: &FailedChecks) -> Result<VerifiedToken, Status> {
        if !self.config.accepts_jwts() {
            return Err(unauthenticated("this node accepts only API keys, which begin with ebk_"));
        }
        let hash = hash_token(token);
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
                ..Caller::of_token(subject, roles, organiser, allotments, None)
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
        let key = TokenKey::new(DecodingKey::from_secret(&[7; 32]).unwrap());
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
        let key = TokenKey::new(DecodingKey::from_secret(&[7; 32]).unwrap());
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
