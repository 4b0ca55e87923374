//! The API keys that this node accepts. It reads all of them every second, so a call needs no store, and an outage of the store
//! locks no caller out.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use data_encoding::BASE32_NOPAD;
use earlybird_core::runtime::time::from_store;
use earlybird_engine::Timestamp;
use earlybird_persistence::{ApiKeyRow, ApiKeyStore};
use earlybird_proto::names::organiser_of;
use ring::digest::{SHA256, digest};
use tokio_util::sync::CancellationToken;

use super::key_refresh::KeyRefresh;
use super::{Caller, Role, TokenLife};
use crate::api::errors::Problem;

/// The start of the subject of a key.
pub(crate) const KEY_PREFIX: &str = "key/";
/// The start of every secret, which secret scanners can match.
pub(super) const SECRET_PREFIX: &str = "ebk_";
const READ_EVERY: Duration = Duration::from_secs(1);
/// The least time between two reads that unknown keys cause.
const READ_PAUSE: Duration = Duration::from_millis(100);

pub(super) struct ApiKeyCache {
    /// The callers of the keys that are not revoked, by the hash of the secret.
    callers: ArcSwap<HashMap<Vec<u8>, Caller>>,
    refresh: KeyRefresh,
}

impl ApiKeyCache {
    pub(super) fn new() -> Self {
        let refresh = KeyRefresh::with_periods(
            READ_EVERY,
            READ_PAUSE,
            "the API key is not known, and the store does not answer; retry later",
        );
        Self { callers: ArcSwap::default(), refresh }
    }

    /// The caller of a key, which may have expired.
    pub(super) fn find_caller(&self, secret: &str) -> Option<Caller> {
        self.callers.load().get(&hash_token(secret)[..]).cloned()
    }

    /// Waits for the next read, so that a key works on every node as soon as it is created.
    pub(super) async fn wait_for_key(&self, secret: &str) -> Result<(), Problem> {
        self.refresh.wait_for_key(|| self.find_caller(secret).is_some()).await
    }

    pub(super) async fn follow_store(&self, store: &dyn ApiKeyStore) {
        let read = || async { store.api_keys(false).await.map(|rows| self.replace_keys(rows)).is_ok() };
        self.refresh.run(false, read).await;
    }

    fn replace_keys(&self, rows: Vec<ApiKeyRow>) {
        let before = self.callers.load_full();
        let keep_or_add = |row: ApiKeyRow| {
            (row.hash.clone(), before.get(&row.hash).cloned().unwrap_or_else(|| caller_of(&row)))
        };
        let now: Arc<HashMap<_, _>> = Arc::new(rows.into_iter().map(keep_or_add).collect());
        self.callers.store(Arc::clone(&now));
        for life in before
            .iter()
            .filter(|(hash, _)| !now.contains_key(*hash))
            .filter_map(|(_, caller)| caller.token())
        {
            life.key_removed.cancel();
        }
    }
}

fn caller_of(row: &ApiKeyRow) -> Caller {
    let (expires_at, organiser) = (row.expires_at.map(from_store), organiser_of(&row.id).map(String::from));
    let streams_until = expires_at.unwrap_or(Timestamp(u64::MAX));
    let roles: Vec<Role> = row.roles.split(' ').filter_map(parse_key_role).collect();
    Caller {
        token: Some(Arc::new(TokenLife { streams_until, key_removed: CancellationToken::new() })),
        ..Caller::of_token(format!("{KEY_PREFIX}{}", row.id), roles, organiser, Vec::new(), expires_at)
    }
}

pub(crate) fn parse_key_role(name: &str) -> Option<Role> {
    match name {
        "bff" => Some(Role::Bff),
        "cashier" => Some(Role::Cashier),
        "admin" => Some(Role::Admin),
        _ => None,
    }
}

pub(crate) fn draw_secret() -> String {
    format!("{SECRET_PREFIX}{}", BASE32_NOPAD.encode(&rand::random::<[u8; 32]>()).to_lowercase())
}

/// A secret has 256 random bits, so a fast hash protects it.
pub(crate) fn hash_token(token: &str) -> [u8; 32] {
    let mut hash = [0; 32];
    hash.copy_from_slice(digest(&SHA256, token.as_bytes()).as_ref());
    hash
}
