//! What a receiver is: where its webhooks go, which changes it wants, and what they are signed with.

use crate::runtime::real_machine::draw_from_system;

use std::ops::RangeInclusive;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use earlybird_engine::Timestamp;
use earlybird_persistence::{ReceiverRow, StoreError};
use earlybird_proto::v1::change::Type;
use serde::{Deserialize, Serialize};

/// The most tries to send a change. With the pauses between them they take three days.
pub const TRIES_MAX: u32 = 300;
/// How secrets begin, by the standard, and how many bytes they have.
const SECRET_PREFIX: &str = "whsec_";
const SECRET_BYTES: RangeInclusive<usize> = 24..=64;

/// A receiver as it is stored.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receiver {
    pub url: String,
    /// The numbers of the types of changes that it wants; all if there is none.
    pub types: Vec<i32>,
    /// After so many tries a change is skipped that it refuses.
    pub tries_max: u32,
    /// As the receiver has it.
    pub secret: String,
    /// Why nothing is sent to it; none while something is.
    pub disabled_reason: Option<String>,
    pub created_at_ms: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub previous_secret: Option<PreviousSecret>,
    /// The subject of the caller who has set it last; empty without authentication.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub put_by: String,
}

/// A replaced secret. It signs requests beside the new one until the receiver has switched.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PreviousSecret {
    pub(super) secret: String,
    pub expires_at: Timestamp,
}

impl Receiver {
    /// # Errors
    /// [`StoreError::Corrupt`].
    pub fn read(row: &ReceiverRow) -> Result<Self, StoreError> {
        serde_json::from_slice(&row.body)
            .map_err(|error| StoreError::Corrupt { what: format!("receiver {}: {error}", row.id) })
    }

    pub(super) fn write(&self) -> Bytes {
        serde_json::to_vec(self).expect("texts and numbers are JSON").into()
    }

    /// One that this release does not know is unspecified, as no change is.
    pub(super) fn types(&self) -> Vec<Type> {
        self.types.iter().map(|kind| Type::try_from(*kind).unwrap_or_default()).collect()
    }
}

/// A secret that nobody can guess.
pub(super) fn new_secret() -> String {
    format!("{SECRET_PREFIX}{}", STANDARD.encode(draw_from_system::<[u8; 32]>()))
}

/// The bytes of a secret; none if it has not the form of one.
pub(super) fn parse_secret(text: &str) -> Option<Vec<u8>> {
    let bytes = STANDARD.decode(text.strip_prefix(SECRET_PREFIX)?).ok()?;
    SECRET_BYTES.contains(&bytes.len()).then_some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_has_enough_bytes() {
        assert!(parse_secret(&new_secret()).is_some_and(|bytes| bytes.len() == 32));
        assert!(new_secret() != new_secret());
        let written = |bytes: usize| format!("whsec_{}", STANDARD.encode(vec![7; bytes]));
        for (secret, is_one) in [
            (written(24), true),
            (written(64), true),
            (written(23), false),
            (written(65), false),
            (STANDARD.encode([7; 32]), false),
            ("whsec_!".to_owned(), false),
        ] {
            assert_eq!(parse_secret(&secret).is_some(), is_one, "{secret}");
        }
    }
}
