//! Buyer ids that are longer than the engine's limit, as the `sub` of an OpenID Connect token may be.
//!
//! The limit cannot be raised, because in stored data a longer id is the alias of an erased buyer.

use std::borrow::Cow;

use earlybird_engine::BUYER_BYTES_MAX;
use ring::digest::{SHA256, digest};

/// The longest id that a request may name (OpenID Connect Core 1.0, section 2).
pub const LONG_BUYER_BYTES_MAX: usize = 255;

/// The id under which a buyer is stored: the SHA-256 of a long id in hex, and any other id unchanged.
#[must_use]
pub fn stored_buyer_id<'id>(id: impl Into<Cow<'id, str>>) -> Cow<'id, str> {
    let id = id.into();
    if id.len() <= BUYER_BYTES_MAX || id.len() > LONG_BUYER_BYTES_MAX {
        return id;
    }
    digest(&SHA256, id.as_bytes()).as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
}
