//! The stored bytes of a room's settings and of a batch of its log: a format version, postcard, and an optional extension.
//!
//! A record without an extension stays in format 9, so that nodes of that format can read it. Those nodes ignore bytes behind
//! the body. A record with an extension therefore starts with 10, which they refuse.

use earlybird_engine::Form;
use prost::Message;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::catalog::{BodyError, decode_body, decode_extended, encode_extended};

const PLAIN: u8 = Form::V9.number();
const EXTENDED: u8 = Form::V10.number();

pub(super) fn encode<T: Message + Default + Clone>(body: &impl Serialize, extension: Option<&T>) -> Vec<u8> {
    let version = if extension.is_some() { EXTENDED } else { PLAIN };
    encode_extended(version, body, extension).expect("a room's records encode into a vector")
}

pub(super) fn decode<Body: DeserializeOwned, T: Message + Default>(
    bytes: &[u8],
) -> Result<(Body, Option<Box<T>>), BodyError> {
    match bytes.first() {
        Some(&PLAIN) => Ok((decode_body(PLAIN, bytes)?, None)),
        _ => decode_extended(EXTENDED, bytes),
    }
}
