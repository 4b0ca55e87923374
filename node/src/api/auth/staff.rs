//! The tokens of staff accounts. A token is the account's id and an expiry time, signed with a key that all nodes derive. Each node
//! reads the accounts every second, as it reads the API keys, so a removal or a sign-out ends tokens that were issued.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use data_encoding::HEXLOWER;
use earlybird_core::runtime::clock::Clock;
use earlybird_core::runtime::time::{from_store, to_store};
use earlybird_core::tickets::TicketKeys;
use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{StaffRow, StaffStore, UnixMillis};
use earlybird_proto::names::organiser_of;
use parking_lot::Mutex;
use ring::hmac;
use tokio_util::sync::CancellationToken;
use tonic::Status;

use super::api_keys::parse_key_role;
use super::key_refresh::KeyRefresh;
use super::{Caller, TokenLife, unauthenticated};
use crate::api::errors::Problem;

/// The start of an account's name, which is the subject of its tokens.
pub(crate) const STAFF_PREFIX: &str = "staff/";
pub(super) const TOKEN_PREFIX: &str = "ebs_";
const TOKEN_LIFE: Millis = Millis(12 * 3_600_000);
const READ_EVERY: Duration = Duration::from_secs(1);
/// The least time between two reads that unknown accounts cause.
const READ_PAUSE: Duration = Duration::from_millis(100);

pub(crate) struct StaffTokens(hmac::Key);

impl StaffTokens {
    pub(crate) fn new(keys: &TicketKeys) -> Self {
        Self(keys.derive_key("staff tokens"))
    }

    /// A token, and when it expires.
    pub(crate) fn issue(&self, account: &str, now: Timestamp) -> (String, Timestamp) {
        let expires_at = now.plus(TOKEN_LIFE);
        let claims = format!("{TOKEN_PREFIX}{account}.{}", expires_at.0);
        (format!("{claims}.{}", HEXLOWER.encode(hmac::sign(&self.0, claims.as_bytes()).as_ref())), expires_at)
    }

    /// The account and the expiry of a token with a valid signature.
    fn verify<'t>(&self, token: &'t str) -> Option<(&'t str, Timestamp)> {
        let (claims, signature) = token.rsplit_once('.')?;
        hmac::verify(&self.0, claims.as_bytes(), &HEXLOWER.decode(signature.as_bytes()).ok()?).ok()?;
        let (account, expires_ms) = claims.strip_prefix(TOKEN_PREFIX)?.split_once('.')?;
        Some((account, Timestamp(expires_ms.parse().ok()?)))
    }
}

impl Caller {
    /// The account's id and the expiry of a staff token, which together name that token.
    pub(crate) fn staff_token(&self) -> Option<(&str, Timestamp)> {
        Some((self.subject()?.strip_prefix(STAFF_PREFIX)?, self.token()?.streams_until))
    }
}

pub(super) struct StaffCache {
    tokens: StaffTokens,
    /// The accounts that are not removed, by id. The removal cancels the token beside the caller.
    accounts: ArcSwap<HashMap<String, (Caller, CancellationToken)>>,
    /// The tokens that were used or signed out, by account and expiry. A sign-out cancels one of them.
    sessions: Mutex<HashMap<(String, UnixMillis), CancellationToken>>,
    refresh: KeyRefresh,
}

impl StaffCache {
    pub(super) fn new(tokens: StaffTokens) -> Self {
        let failure = "the staff account is not known, and the store does not answer; retry later";
        Self {
            tokens,
            accounts: ArcSwap::default(),
            sessions: Mutex::default(),
            refresh: KeyRefresh::with_periods(READ_EVERY, READ_PAUSE, failure),
        }
    }

    pub(super) fn authenticate(&self, token: &str, now: Timestamp) -> Result<Caller, Status> {
        let (id, expires_at) = self
            .tokens
            .verify(token)
            .ok_or_else(|| unauthenticated("the token is not valid; sign in again"))?;
        if now >= expires_at {
            return Err(unauthenticated("the token has expired; sign in again"));
        }
        let account = self.accounts.load().get(id).cloned();
        let (caller, removed) =
            account
                .filter(|(caller, _)| caller.expires_at().is_none_or(|at| now < at))
                .ok_or_else(|| unauthenticated("the staff account is removed, or has expired"))?;
        let session = (id.to_owned(), to_store(expires_at));
        let key_removed =
            self.sessions.lock().entry(session).or_insert_with(|| removed.child_token()).clone();
        if key_removed.is_cancelled() {
            return Err(unauthenticated("the token is signed out; sign in again"));
        }
        Ok(Caller { token: Some(Arc::new(TokenLife { streams_until: expires_at, key_removed })), ..caller })
    }

    /// Whether a token is for an account that the next read may bring.
    pub(super) fn lacks_account(&self, token: &str) -> bool {
        self.tokens.verify(token).is_some_and(|(id, _)| !self.accounts.load().contains_key(id))
    }

    pub(super) async fn wait_for_account(&self, token: &str) -> Result<(), Problem> {
        self.refresh.wait_for_key(|| !self.lacks_account(token)).await
    }

    pub(super) async fn follow_store(&self, store: &dyn StaffStore, clock: &Clock) {
        let read = || async {
            let now = to_store(clock.store_time());
            let Ok((mut rows, ended)) = futures::try_join!(store.staff(false), store.ended_staff_tokens(now))
            else {
                return false;
            };
            rows.retain(|row| row.is_live(now));
            self.end_sessions(ended, now);
            self.replace_accounts(rows);
            true
        };
        self.refresh.run(false, read).await;
    }

    fn end_sessions(&self, ended: Vec<(String, UnixMillis)>, now: UnixMillis) {
        let mut sessions = self.sessions.lock();
        // A stream ends with its token, so an expired one needs no entry.
        sessions.retain(|(_, expires_at), _| now < *expires_at);
        for session in ended {
            sessions.entry(session).or_default().cancel();
        }
    }

    fn replace_accounts(&self, rows: Vec<StaffRow>) {
        let before = self.accounts.load_full();
        let keep_or_add = |StaffRow { id, role, expires_at, .. }: StaffRow| {
            let account = before.get(&id).cloned().unwrap_or_else(|| {
                let (roles, organiser) =
                    (Vec::from_iter(parse_key_role(&role)), organiser_of(&id).map(String::from));
                (
                    Caller::of_token(
                        format!("{STAFF_PREFIX}{id}"),
                        roles,
                        organiser,
                        Vec::new(),
                        expires_at.map(from_store),
                    ),
                    CancellationToken::new(),
                )
            });
            (id, account)
        };
        let now: Arc<HashMap<_, _>> = Arc::new(rows.into_iter().map(keep_or_add).collect());
        self.accounts.store(Arc::clone(&now));
        before.iter().filter(|(id, _)| !now.contains_key(*id)).for_each(|(_, (_, removed))| removed.cancel());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_works_until_it_expires_or_is_signed_out_or_its_account_ends() {
        let cache = StaffCache::new(StaffTokens(hmac::Key::new(hmac::HMAC_SHA256, b"key")));
        let text = String::new;
        let account = StaffRow {
            id: "blue--ann".into(),
            email: text(),
            display_name: text(),
            role: "cashier".into(),
            created_by: text(),
            created_at: UnixMillis(0),
            expires_at: Some(UnixMillis(TOKEN_LIFE.0 + 5)),
            removed_at: None,
        };
        cache.replace_accounts(vec![account]);
        let (token, expires_at) = cache.tokens.issue("blue--ann", Timestamp(0));
        let caller = cache.authenticate(&token, Timestamp(expires_at.0 - 1)).unwrap();
        assert_eq!((caller.subject(), caller.organiser()), (Some("staff/blue--ann"), Some("blue")));
        assert!(cache.authenticate(&token, expires_at).is_err());
        assert!(cache.authenticate(&token.replace(".4", ".5"), Timestamp(0)).is_err());

        let (other, other_expiry) = cache.tokens.issue("blue--ann", Timestamp(9));
        assert!(cache.authenticate(&other, Timestamp(TOKEN_LIFE.0 + 5)).is_err());
        let streaming = cache.authenticate(&other, Timestamp(9)).unwrap();
        cache.end_sessions(vec![("blue--ann".into(), to_store(other_expiry))], UnixMillis(9));
        assert!(cache.authenticate(&other, Timestamp(9)).is_err());
        assert!(streaming.token().unwrap().key_removed.is_cancelled());
        cache.authenticate(&token, Timestamp(9)).unwrap();

        cache.replace_accounts(Vec::new());
        assert!(cache.authenticate(&token, Timestamp(0)).is_err());
        assert!(caller.token().unwrap().key_removed.is_cancelled());
    }
}
