//! The fields of an encoded message, read without decoding it.

use prost::DecodeError;
use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};

const VARINT: u8 = WireType::Varint as u8;
const LENGTH_DELIMITED: u8 = WireType::LengthDelimited as u8;

/// What a field holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Value<'m> {
    /// A number that is neither fixed nor floating.
    Varint(u64),
    /// A text, bytes, or a message.
    Bytes(&'m [u8]),
    /// Anything else, which is not looked at.
    Other,
}

/// The fields of a message by their numbers, in the order in which they were written. Of one that is there twice, the last
/// counts. After an error it is over.
pub struct Fields<'m>(pub &'m [u8]);

impl<'m> Fields<'m> {
    /// What the last field of this number and kind holds, in a message that can be read to its end.
    pub fn bytes(self, number: u32) -> Option<&'m [u8]> {
        let mut found = None;
        for field in self {
            if let (tag, Value::Bytes(value)) = field.ok()?
                && tag == number
            {
                found = Some(value);
            }
        }
        found
    }

    /// Reads a field whose key and length have one byte each, or whose number has up to three. Most fields of a command are that short.
    #[inline(always)]
    fn read_short(&mut self) -> Option<(u32, Value<'m>)> {
        let [key @ 0x08..0x80, first, ref rest @ ..] = *self.0 else { return None };
        let bits = |byte: u8| u64::from(byte & 0x7f);
        let value;
        (value, self.0) = match (key & 7, first, rest) {
            (LENGTH_DELIMITED, ..0x80, _) => {
                rest.split_at_checked(first.into()).map(|(bytes, rest)| (Value::Bytes(bytes), rest))?
            }
            (VARINT, ..0x80, _) => (Value::Varint(first.into()), rest),
            (VARINT, _, [second @ ..0x80, rest @ ..]) => {
                (Value::Varint(bits(first) | bits(*second) << 7), rest)
            }
            (VARINT, _, [second, third @ ..0x80, rest @ ..]) => {
                (Value::Varint(bits(first) | bits(*second) << 7 | bits(*third) << 14), rest)
            }
            _ => return None,
        };
        Some((u32::from(key >> 3), value))
    }

    fn read(&mut self) -> Result<(u32, Value<'m>), DecodeError> {
        let message = &mut self.0;
        let (number, wire_type) = decode_key(message)?;
        let value = match wire_type {
            WireType::Varint => Value::Varint(decode_varint(message)?),
            WireType::LengthDelimited => {
                let before = *message;
                let length = decode_varint(message)?;
                match usize::try_from(length).ok().and_then(|length| message.split_at_checked(length)) {
                    Some((value, rest)) => {
                        *message = rest;
                        Value::Bytes(value)
                    }
                    None => {
                        // It says how it is too short.
                        *message = before;
                        skip_field(wire_type, number, message, DecodeContext::default())?;
                        Value::Other
                    }
                }
            }
            _ => {
                skip_field(wire_type, number, message, DecodeContext::default())?;
                Value::Other
            }
        };
        Ok((number, value))
    }
}

impl<'m> Iterator for Fields<'m> {
    type Item = Result<(u32, Value<'m>), DecodeError>;

    #[inline(always)]
    fn next(&mut self) -> Option<Self::Item> {
        if self.0.is_empty() {
            return None;
        }
        if let Some(field) = self.read_short() {
            return Some(Ok(field));
        }
        let field = self.read();
        if field.is_err() {
            self.0 = &[];
        }
        Some(field)
    }
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::v1;

    #[test]
    fn fields_are_read_in_their_order() {
        let request = v1::SessionRequest { tag: 300, timeout_ms: 7, command: None };
        let mut message = request.encode_to_vec();
        message.extend([0x3d, 1, 2, 3, 4]);
        prost::encoding::string::encode(2, &"ann".to_owned(), &mut message);
        let fields: Result<Vec<_>, _> = Fields(&message).collect();
        let expected = vec![
            (1, Value::Varint(300)),
            (2, Value::Varint(7)),
            (7, Value::Other),
            (2, Value::Bytes(b"ann")),
        ];
        assert_eq!(fields.expect("it is whole"), expected);
        assert_eq!(Fields(&message).bytes(2), Some(&b"ann"[..]));
        assert_eq!(Fields(&message).bytes(1), None, "of another kind");
    }

    #[test]
    fn numbers_of_every_length_are_read() {
        for tag in (0..64).flat_map(|shift| [1 << shift, u64::MAX >> shift, 0x9e37_79b9_7f4a_7c15 >> shift]) {
            let message = v1::SessionRequest { tag, timeout_ms: 7, command: None }.encode_to_vec();
            let fields: Result<Vec<_>, _> = Fields(&message).collect();
            assert_eq!(fields.unwrap(), [(1, Value::Varint(tag)), (2, Value::Varint(7))]);
        }
    }

    #[test]
    fn what_is_broken_ends_with_an_error() {
        for broken in
            [&b"\x0a\x05ann"[..], b"\x0a", b"\x08\xff", b"\x00", b"\x0a\xff\xff\xff\xff\xff\xff\xff\xff\x7f"]
        {
            let fields: Vec<_> = Fields(broken).collect();
            assert!(matches!(fields.as_slice(), [Err(_)]), "{broken:?}: {fields:?}");
            assert_eq!(Fields(broken).bytes(1), None);
        }
    }
}
