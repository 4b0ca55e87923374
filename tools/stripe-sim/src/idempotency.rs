//! Idempotency keys. The first response of a request that has begun is stored, also if it is a 500.

use std::collections::{HashMap, VecDeque};

use http::StatusCode;

use crate::behaviour::KEYS_LAST_MS;
use crate::error::{ApiError, Reply};
use crate::params::Params;

const KEY_BYTES_MAX: usize = 255;

struct UsedKey {
    request: (String, Params),
    /// None while the first request runs.
    reply: Option<Reply>,
    expires_ms: u64,
}

#[derive(Default)]
pub(crate) struct IdempotencyKeys {
    used: HashMap<String, UsedKey>,
    /// With the time at which each may be dropped.
    oldest_first: VecDeque<(u64, String)>,
}

impl IdempotencyKeys {
    /// Claims a key for a request, or returns the response that the request gets instead.
    pub(crate) fn claim(&mut self, key: &str, path: &str, params: &Params, now_ms: u64) -> Result<(), Reply> {
        while let Some((_, old)) = self.oldest_first.pop_front_if(|(until_ms, _)| *until_ms <= now_ms) {
            if self.used.get(&old).is_some_and(|used| used.expires_ms <= now_ms) {
                self.used.remove(&old);
            }
        }
        if key.len() > KEY_BYTES_MAX {
            return Err(ApiError::refuse_request(
                StatusCode::BAD_REQUEST,
                None,
                "The idempotency key is too long.",
            )
            .into());
        }
        let request = (path.to_owned(), params.clone());
        match self.used.get(key).filter(|used| now_ms < used.expires_ms) {
            Some(used) if used.request != request => Err(ApiError::reuse_key().into()),
            Some(UsedKey { reply: Some(reply), .. }) => {
                Err(reply.clone().with_header("idempotent-replayed", "true"))
            }
            Some(_) => Err(ApiError::refuse_request(
                StatusCode::CONFLICT,
                Some("idempotency_key_in_use"),
                "The first request still runs.",
            )
            .into()),
            None => {
                self.used.insert(
                    key.to_owned(),
                    UsedKey { request, reply: None, expires_ms: now_ms + KEYS_LAST_MS },
                );
                self.oldest_first.push_back((now_ms + KEYS_LAST_MS, key.to_owned()));
                Ok(())
            }
        }
    }

    pub(crate) fn store(&mut self, key: &str, reply: &Reply, errors_expire_ms: u64) {
        if let Some(used) = self.used.get_mut(key) {
            used.reply = Some(reply.clone());
            if reply.status.is_server_error() {
                used.expires_ms = errors_expire_ms;
            }
        }
    }

    /// Frees the key of a request that has not begun.
    pub(crate) fn release(&mut self, key: &str) {
        self.used.remove(key);
    }
}
