//! The stored bytes of a room's settings and of a batch of its log: a version, postcard, and an optional extension.

use prost::Message;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::catalog::{BodyError, decode_body, decode_extended, encode_extended};

const VERSION: u8 = 10;
/// Records of this version have no extension. They are only read.
const PLAIN_VERSION: u8 = 9;

pub(super) fn encode<T: Message + Default + Clone>(body: &impl Serialize, extension: Option<&T>) -> Vec<u8> {
    encode_extended(VERSION, body, extension).expect("a room's records encode into a vector")
}

pub(super) fn decode<Body: DeserializeOwned, T: Message + Default>(
    bytes: &[u8],
) -> Result<(Body, Option<Box<T>>), BodyError> {
    match bytes.first() {
        Some(&PLAIN_VERSION) => Ok((decode_body(PLAIN_VERSION, bytes)?, None)),
        _ => decode_extended(VERSION, bytes),
    }
}
