//! Writes and reads the extensions behind the body of a record.

use std::collections::BTreeMap;

use prost::Message;
use prost::encoding::{DecodeContext, decode_key, skip_field};

use crate::{Settings, TermsExtension};

/// Why an extension cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExtensionError {
    /// This program does not know the field with this tag, or a field inside it.
    #[error("field {0} of the extension is unknown, or has an unknown part; a newer earlybird may know it")]
    Unknown(u32),
    #[error("the extension is malformed")]
    Malformed,
}

/// The bytes behind the body of an entry or a snapshot, which can contain several sets of terms.
#[derive(Message)]
#[prost(skip_debug)]
pub(crate) struct Trailer<Own: Message + Default> {
    #[prost(message, optional, boxed, tag = "1")]
    own: Option<Box<Own>>,
    /// By the position of the terms among all terms of the record.
    #[prost(btree_map = "uint32, message", tag = "2")]
    terms: BTreeMap<u32, TermsExtension>,
}

impl<Own: Message + Default + Clone> Trailer<Own> {
    /// Appends a record's extensions to its body. Appends nothing if the record has none.
    pub(crate) fn append<'r>(
        body: &mut Vec<u8>,
        own: Option<&Own>,
        terms: impl Iterator<Item = &'r Settings>,
    ) {
        let terms = (0..)
            .zip(terms)
            .filter_map(|(position, settings)| Some((position, settings.extension.as_deref()?.clone())));
        let trailer = Self { own: own.cloned().map(Box::new), terms: terms.collect() };
        body.extend(trailer.encode_to_vec());
    }

    /// Gives each set of terms its extension. Returns the record's own extension.
    pub(crate) fn read<'r>(
        bytes: &[u8],
        terms: impl Iterator<Item = &'r mut Settings>,
    ) -> Result<Option<Box<Own>>, ExtensionError> {
        let mut trailer: Self = decode_extension(bytes)?;
        for (position, settings) in (0..).zip(terms) {
            settings.extension = trailer.terms.remove(&position).map(Box::new);
        }
        if trailer.terms.is_empty() { Ok(trailer.own) } else { Err(ExtensionError::Malformed) }
    }
}

/// Decodes an extension, and refuses a field that `T` does not have, at any depth. Skipping it, as protobuf does, would
/// replay a different state.
///
/// # Errors
/// [`ExtensionError::Unknown`] or [`ExtensionError::Malformed`].
pub fn decode_extension<T: Message + Default>(bytes: &[u8]) -> Result<T, ExtensionError> {
    let extension = T::decode(bytes).map_err(|_| ExtensionError::Malformed)?;
    // Fields are written in the order of their tags, so only a skipped field makes the bytes differ.
    let known = extension.encode_to_vec();
    let mut rest = bytes;
    while !rest.is_empty() {
        let (tag, wire_type) = decode_key(&mut rest).map_err(|_| ExtensionError::Malformed)?;
        skip_field(wire_type, tag, &mut rest, DecodeContext::default())
            .map_err(|_| ExtensionError::Malformed)?;
        if !known.starts_with(&bytes[..bytes.len() - rest.len()]) {
            return Err(ExtensionError::Unknown(tag));
        }
    }
    Ok(extension)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Clone, PartialEq, Message)]
    struct Older {
        #[prost(uint32, tag = "1")]
        seats: u32,
    }

    #[derive(Clone, PartialEq, Message)]
    struct Newer {
        #[prost(uint32, tag = "1")]
        seats: u32,
        #[prost(string, tag = "2")]
        code: String,
    }

    #[test]
    fn extension_is_read_only_if_every_tag_is_known() {
        let without_code = Newer { seats: 3, code: String::new() };
        assert_eq!(decode_extension(&without_code.encode_to_vec()), Ok(Older { seats: 3 }));
        assert_eq!(decode_extension(&Older { seats: 3 }.encode_to_vec()), Ok(without_code));

        let with_code = Newer { seats: 3, code: "FAN".into() };
        assert_eq!(decode_extension::<Older>(&with_code.encode_to_vec()), Err(ExtensionError::Unknown(2)));
        let mut nested = Vec::new();
        Trailer::append(&mut nested, Some(&with_code), std::iter::empty());
        assert_eq!(Trailer::read(&nested, std::iter::empty()), Ok(Some(Box::new(with_code))));
        assert_eq!(Trailer::<Older>::read(&nested, std::iter::empty()), Err(ExtensionError::Unknown(1)));
        assert_eq!(decode_extension::<Older>(&[8]), Err(ExtensionError::Malformed));
    }
}
