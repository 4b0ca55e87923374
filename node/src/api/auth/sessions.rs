//! Sessions of browsers: tokens that nodes sign themselves, each for one buyer, one performance and the pages of one origin.
//!
//! All nodes of a cluster sign with a key that follows from the cluster's, so a browser may call any of them. A node alone makes
//! up a key at its start, and sessions end with it.

use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use earlybird_core::cluster::ClusterKey;
use earlybird_core::runtime::clock::{Clock, millis};
use earlybird_engine::Timestamp;
use http::HeaderMap;
use http::header::ORIGIN;
use ring::hmac;
use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;
use tonic::Status;

use super::verifier::bearer_token;
use super::{Caller, Identity, Role, TokenLife, permission_denied};
use crate::api::errors::Problem;

/// How a token begins. Those of other issuers do not: they begin with an encoded brace.
const PREFIX: &str = "session.";

pub(crate) struct BrowserSessions {
    key: hmac::Key,
    clock: Arc<Clock>,
}

/// For whom and for what a session is.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct SessionClaims {
    pub(crate) buyer: String,
    /// The id, without `performances/`.
    pub(crate) performance: String,
    pub(crate) origin: String,
    expires_at_ms: u64,
}

impl BrowserSessions {
    pub(crate) fn new(cluster: Option<&ClusterKey>, clock: Arc<Clock>) -> Self {
        let secret =
            cluster.map_or_else(rand::random::<[u8; 32]>, |key| key.derive_key("sessions of browsers"));
        Self { key: hmac::Key::new(hmac::HMAC_SHA256, &secret), clock }
    }

    /// Opens a session. Returns its token, and when it expires.
    pub(crate) fn open_session(
        &self,
        buyer: String,
        performance: String,
        origin: String,
        life: Duration,
    ) -> (String, Timestamp) {
        let expires_at = Timestamp(self.clock.store_time().0 + millis(life));
        let claims = SessionClaims { buyer, performance, origin, expires_at_ms: expires_at.0 };
        // Text and a number can always be written.
        let claims = URL_SAFE_NO_PAD.encode(serde_json::to_vec(&claims).unwrap_or_default());
        let signature = URL_SAFE_NO_PAD.encode(hmac::sign(&self.key, claims.as_bytes()));
        (format!("{PREFIX}{claims}.{signature}"), expires_at)
    }

    /// The caller of a page, by the session in its headers.
    ///
    /// # Errors
    /// `UNAUTHENTICATED` without a session, `TOKEN_EXPIRED` when it is over, `PERMISSION_DENIED` for a page of another origin.
    pub(crate) fn authenticate(&self, headers: &HeaderMap) -> Result<Caller, Status> {
        let claims = self.read(bearer_token(headers)?).ok_or_else(Problem::token_expired)?;
        if headers.get(ORIGIN).is_none_or(|origin| origin.as_bytes() != claims.origin.as_bytes()) {
            return Err(permission_denied("the session is for pages of another origin").into());
        }
        let streams_until = Timestamp(claims.expires_at_ms);
        if self.clock.store_time() >= streams_until {
            return Err(Problem::token_expired().into());
        }
        let life = TokenLife { streams_until, key_removed: CancellationToken::new() };
        Ok(Caller { token: Some(Arc::new(life)), ..caller_of(claims) })
    }

    /// The caller of a page whose call another node forwards, which has checked origin and time. None when it has no session.
    pub(crate) fn find_forwarded(&self, headers: &HeaderMap) -> Option<Caller> {
        self.read(bearer_token(headers).ok()?).map(caller_of)
    }

    /// What a token says, if a node has signed it.
    fn read(&self, token: &str) -> Option<SessionClaims> {
        let (claims, signature) = token.strip_prefix(PREFIX)?.split_once('.')?;
        let signature = URL_SAFE_NO_PAD.decode(signature).ok()?;
        hmac::verify(&self.key, claims.as_bytes(), &signature).ok()?;
        serde_json::from_slice(&URL_SAFE_NO_PAD.decode(claims).ok()?).ok()
    }
}

fn caller_of(claims: SessionClaims) -> Caller {
    let SessionClaims { buyer, performance, .. } = claims;
    let identity = Identity {
        subject: buyer,
        roles: vec![Role::Buyer],
        name_in_journal: Box::default(),
        performance: Some(performance),
        organiser: None,
        allotments: Vec::new(),
        scanner: None,
        expires_at: None,
    };
    Caller { identity: Some(Arc::new(identity)), token: None }
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;
    use http::header::AUTHORIZATION;
    use tonic::Code;

    use super::*;
    use crate::api::errors::reason_of;

    const SHOP: &str = "https://shop.example";

    fn sessions(key: Option<&str>) -> BrowserSessions {
        let clock = Arc::new(Clock::unsynchronised());
        let key = key.map(|key| ClusterKey::new(&key.into(), "127.0.0.1:1", Arc::clone(&clock)).unwrap());
        BrowserSessions::new(key.as_ref(), clock)
    }

    fn headers(token: &str, origin: Option<&str>) -> HeaderMap {
        let mut headers = HeaderMap::new();
        headers.insert(AUTHORIZATION, format!("Bearer {token}").parse().unwrap());
        if let Some(origin) = origin {
            headers.insert(ORIGIN, HeaderValue::from_str(origin).unwrap());
        }
        headers
    }

    fn open(sessions: &BrowserSessions, life: Duration) -> String {
        sessions.open_session("ann".into(), "carmen".into(), SHOP.into(), life).0
    }

    /// Else an organiser's frontend could take all of a node, with sessions for buyers that it has made up.
    #[test]
    fn a_session_uses_the_share_of_its_organiser() {
        let sessions = sessions(None);
        for (performance, organiser) in [("blue--carmen", Some("blue")), ("carmen", None)] {
            let (token, _) =
                sessions.open_session("ann".into(), performance.into(), SHOP.into(), Duration::from_secs(60));
            let caller = sessions.authenticate(&headers(&token, Some(SHOP))).unwrap();
            assert_eq!(caller.charged_organiser(), organiser);
        }
    }

    #[test]
    fn a_session_is_for_its_buyer_performance_and_origin() {
        let sessions = sessions(None);
        let token = open(&sessions, Duration::from_secs(60));
        let caller = sessions.authenticate(&headers(&token, Some(SHOP))).unwrap();
        caller.may_act_in("carmen", "ann").unwrap();
        for refused in [
            caller.may_act_in("aida", "ann"),
            caller.may_act_in("carmen", "bob"),
            caller.may_act_for("ann"),
            caller.require_bff(),
        ] {
            assert_eq!(refused.unwrap_err().reason.code(), Code::PermissionDenied);
        }
        for origin in [None, Some("https://elsewhere.example"), Some("null")] {
            let refused = sessions.authenticate(&headers(&token, origin)).unwrap_err();
            assert_eq!(refused.code(), Code::PermissionDenied, "{origin:?}");
        }
    }

    #[test]
    fn what_no_node_has_signed_or_is_too_old_is_no_session() {
        let sessions = sessions(Some("a key of the cluster"));
        let token = open(&sessions, Duration::from_secs(60));
        let (claims, signature) = token.rsplit_once('.').unwrap();
        let other = open(&sessions, Duration::from_secs(61));
        let mixed = format!("{}.{signature}", other.rsplit_once('.').unwrap().0);
        let old = open(&sessions, Duration::ZERO);
        let stranger = open(&self::sessions(Some("a key of another one")), Duration::from_secs(60));
        for token in [&mixed, &old, &stranger, &claims.to_owned(), &"session..".to_owned(), &"x".to_owned()] {
            let refused = sessions.authenticate(&headers(token, Some(SHOP))).unwrap_err();
            assert_eq!(reason_of(&refused).as_deref(), Some("TOKEN_EXPIRED"), "{token}");
        }
    }

    #[test]
    fn each_node_of_a_cluster_takes_what_another_has_signed() {
        let token = open(&sessions(Some("a key of the cluster")), Duration::from_secs(60));
        let other = sessions(Some("a key of the cluster"));
        // It follows a step of the store's clock, which the first was started after.
        other.clock.advance(Duration::from_secs(3_600));
        other.authenticate(&headers(&token, Some(SHOP))).unwrap();
        other.find_forwarded(&headers(&token, None)).unwrap().may_act_in("carmen", "ann").unwrap();
        assert!(sessions(None).authenticate(&headers(&token, Some(SHOP))).is_err());
    }
}
