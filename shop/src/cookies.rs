//! The cookies of a visit, and signed values.

use data_encoding::{BASE64URL_NOPAD, HEXLOWER};
use http::HeaderMap;
use http::header::COOKIE;
use parking_lot::Mutex;
use ring::digest::{SHA256, digest};
use ring::hmac;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::values::now_ms;

pub(crate) const YEAR_S: u64 = 365 * 86_400;

pub(crate) struct Cookies {
    sent: String,
    is_secure: bool,
    changes: Mutex<Vec<(&'static str, String)>>,
}

impl Cookies {
    pub(crate) fn new(headers: &HeaderMap, is_secure: bool) -> Self {
        let lines: Vec<_> =
            headers.get_all(COOKIE).iter().map(|line| String::from_utf8_lossy(line.as_bytes())).collect();
        Self { sent: lines.join(";"), is_secure, changes: Mutex::default() }
    }

    /// The shop's own values have only letters, digits, `-`, `_` and `.`.
    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        let is_own = |value: &&str| {
            !value.is_empty()
                && value.bytes().all(|sign| sign.is_ascii_alphanumeric() || b"-_.".contains(&sign))
        };
        self.sent
            .split(';')
            .filter_map(|cookie| cookie.trim().strip_prefix(name)?.strip_prefix('='))
            .find(is_own)
    }

    pub(crate) fn set(&self, name: &'static str, value: &str, lasts_s: u64) {
        let secure = if self.is_secure { "; Secure" } else { "" };
        let mut changes = self.changes.lock();
        changes.retain(|(changed, _)| *changed != name);
        changes.push((
            name,
            format!("{name}={value}; Path=/; HttpOnly; SameSite=Lax; Max-Age={lasts_s}{secure}"),
        ));
    }

    pub(crate) fn remove(&self, name: &'static str) {
        self.set(name, "", 0);
    }

    pub(crate) fn forget_sent(&mut self) {
        self.sent.clear();
    }

    /// The values of the `Set-Cookie` headers.
    pub(crate) fn take_changes(&self) -> Vec<String> {
        self.changes.lock().drain(..).map(|(_, line)| line).collect()
    }
}

pub(crate) struct Signer(hmac::Key);

impl Signer {
    pub(crate) fn new(secret: &str) -> Self {
        Self(hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes()))
    }

    /// The value can be read by anybody, but is accepted only for this purpose and this long.
    pub(crate) fn sign(&self, purpose: &str, value: &impl Serialize, lasts_s: u64) -> String {
        let json = serde_json::to_vec(&(now_ms() + lasts_s * 1_000, value)).expect("the values are JSON");
        let body = BASE64URL_NOPAD.encode(&json);
        let tag = hmac::sign(&self.0, format!("{purpose} {body}").as_bytes());
        format!("{body}.{}", BASE64URL_NOPAD.encode(tag.as_ref()))
    }

    pub(crate) fn verify<T: DeserializeOwned>(&self, purpose: &str, signed: &str) -> Option<T> {
        let (body, tag) = signed.split_once('.')?;
        hmac::verify(
            &self.0,
            format!("{purpose} {body}").as_bytes(),
            &BASE64URL_NOPAD.decode(tag.as_bytes()).ok()?,
        )
        .ok()?;
        let (expires_at_ms, value): (u64, T) =
            serde_json::from_slice(&BASE64URL_NOPAD.decode(body.as_bytes()).ok()?).ok()?;
        (now_ms() < expires_at_ms).then_some(value)
    }
}

pub(crate) fn hash(text: &str) -> String {
    HEXLOWER.encode(digest(&SHA256, text.as_bytes()).as_ref())
}

/// The same text gives the same UUID, so a form that is sent twice acts once.
pub(crate) fn derive_uuid(text: &str) -> String {
    uuid::Uuid::from_slice(&digest(&SHA256, text.as_bytes()).as_ref()[..16]).expect("16 bytes").to_string()
}

pub(crate) fn draw_secret() -> String {
    uuid::Uuid::new_v4().simple().to_string()
}
