//! The stored bytes of catalog records: a version, a postcard body, and for some a protobuf extension.
//!
//! The body is positional, so a new field goes into the extension. That does not change the version.

use std::convert::Infallible;

use earlybird_engine::{ExtensionError, decode_extension};
use postcard::{DeserializerError, SerializerError, UnexpectedEnd};
use prost::Message;
use serde::{Deserialize, Serialize};

/// Why a stored venue or performance cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum BodyError {
    /// Written by a newer version of the program, or not by it at all.
    #[error("version {0:?} is not known")]
    Version(Option<u8>),
    /// The bytes do not fit the type.
    #[error("cannot be decoded: {0:?}")]
    Decode(#[from] DeserializerError<UnexpectedEnd, Infallible>),
    /// The value has no form in postcard.
    #[error("cannot be encoded: {0:?}")]
    Encode(#[from] SerializerError<Infallible, Infallible>),
    /// Bytes are left over.
    #[error("{0} bytes follow the end")]
    Trailing(usize),
    /// The extension is damaged, or has an unknown field.
    #[error(transparent)]
    Extension(#[from] ExtensionError),
    /// The parts contradict each other.
    #[error("{0}")]
    Contradiction(&'static str),
}

/// `value` in postcard, after one byte that says the version.
pub(super) fn encode_body(version: u8, value: &impl Serialize) -> Result<Vec<u8>, BodyError> {
    Ok(postcard::to_vec(&(version, value))?)
}

/// The reverse of [`encode_body`].
pub(crate) fn decode_body<'de, T: Deserialize<'de>>(version: u8, bytes: &'de [u8]) -> Result<T, BodyError> {
    match bytes.split_first() {
        Some((first, rest)) if *first == version => {
            let (value, left) = postcard::take_from_bytes(rest)?;
            if left.is_empty() { Ok(value) } else { Err(BodyError::Trailing(left.len())) }
        }
        other => Err(BodyError::Version(other.map(|(first, _)| *first))),
    }
}

/// Wraps the extension, so that an empty one differs from none.
#[derive(Message)]
#[prost(skip_debug)]
struct Trailer<T: Message + Default> {
    #[prost(message, optional, boxed, tag = "1")]
    extension: Option<Box<T>>,
}

/// As [`encode_body`], followed by the extension if there is one.
pub(crate) fn encode_extended<T: Message + Default + Clone>(
    version: u8,
    value: &impl Serialize,
    extension: Option<&T>,
) -> Result<Vec<u8>, BodyError> {
    let mut bytes = encode_body(version, value)?;
    bytes.extend(Trailer { extension: extension.cloned().map(Box::new) }.encode_to_vec());
    Ok(bytes)
}

/// The reverse of [`encode_extended`].
pub(crate) fn decode_extended<'de, Body: Deserialize<'de>, T: Message + Default>(
    version: u8,
    bytes: &'de [u8],
) -> Result<(Body, Option<Box<T>>), BodyError> {
    let body = bytes.strip_prefix(&[version]).ok_or(BodyError::Version(bytes.first().copied()))?;
    let (value, trailer) = postcard::take_from_bytes(body)?;
    Ok((value, decode_extension::<Trailer<T>>(trailer)?.extension))
}

#[cfg(test)]
mod tests {
    use earlybird_engine::TermsExtension;

    use super::*;

    #[test]
    fn extension_follows_the_body_and_unknown_tags_are_refused() {
        let decode = decode_extended::<&str, TermsExtension>;
        let plain = encode_extended::<TermsExtension>(1, &"hall", None).unwrap();
        assert_eq!(plain, encode_body(1, &"hall").unwrap());
        assert_eq!(decode(1, &plain).unwrap(), ("hall", None));
        let extended = encode_extended(1, &"hall", Some(&TermsExtension::default())).unwrap();
        assert_eq!(decode(1, &extended).unwrap(), ("hall", Some(Box::default())));
        // The extension has field 2047, with the number 1.
        let newer = [&plain[..], &[1 << 3 | 2, 3, 0xf8, 0x7f, 1]].concat();
        assert!(matches!(decode(1, &newer), Err(BodyError::Extension(ExtensionError::Unknown(_)))));
    }
}
