//! Stores the payload of an event as one protobuf message, so that it can gain fields. From format 10 on.

use prost::Message;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::decode_extension;

/// Golden files get the names of the fields.
pub(crate) fn serialize<T: Message + Serialize, S: Serializer>(
    payload: &T,
    to: S,
) -> Result<S::Ok, S::Error> {
    if to.is_human_readable() { payload.serialize(to) } else { to.serialize_bytes(&payload.encode_to_vec()) }
}

pub(crate) fn deserialize<'de, T: Message + Default, D: Deserializer<'de>>(from: D) -> Result<T, D::Error> {
    decode_extension(&Vec::<u8>::deserialize(from)?).map_err(D::Error::custom)
}
