//! From JSON to the binary form.

use std::fmt;

use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};

use super::shape::{FieldKind, FieldShape, MessageShape};
use crate::encode::{begin_field, push_varint, put_nested, put_present_number};

impl MessageShape {
    /// Appends the binary form of a JSON object. After `None` the buffer may have a part of it.
    pub fn read_json(&self, json: &[u8], buffer: &mut Vec<u8>) -> Option<()> {
        let mut reader = serde_json::Deserializer::from_str(str::from_utf8(json).ok()?);
        reader.deserialize_map(MessageReader { shape: self, buffer }).and_then(|()| reader.end()).ok()
    }
}

/// Ends the reading. Nobody sees the message.
fn give_up<E: Error>() -> E {
    E::custom("unusual")
}

struct MessageReader<'r> {
    shape: &'r MessageShape,
    buffer: &'r mut Vec<u8>,
}

impl<'j> Visitor<'j> for MessageReader<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'j>>(self, mut object: A) -> Result<(), A::Error> {
        let mut seen = 0;
        while let Some(key) = object.next_key::<&str>()? {
            let field = self.shape.fields.iter().find(|field| field.json_name == key || field.name == key);
            let field = field.filter(|field| seen & field.bit == 0).ok_or_else(give_up)?;
            // A seating plan would be scanned twice.
            if matches!(field.kind, FieldKind::Bytes) {
                return Err(give_up());
            }
            seen |= field.bit;
            object.next_value_seed(ValueReader {
                field,
                expects_list: field.is_list,
                buffer: self.buffer,
            })?;
        }
        Ok(())
    }
}

/// Reads the value of a field, or one element of its list.
struct ValueReader<'r> {
    field: &'r FieldShape,
    expects_list: bool,
    buffer: &'r mut Vec<u8>,
}

impl ValueReader<'_> {
    /// `None` is a value that does not fit the field.
    fn put_number<E: Error>(self, number: Option<u64>) -> Result<(), E> {
        match number.filter(|_| !self.expects_list).ok_or_else(give_up)? {
            number if self.field.is_list => push_varint(number, self.buffer),
            0 if self.field.omits_default => {}
            number => put_present_number(self.field.number, number, self.buffer),
        }
        Ok(())
    }

    fn put_integer<E: Error>(self, number: Option<i128>) -> Result<(), E> {
        let fits = |&number: &i128| match self.field.kind {
            FieldKind::Int32 => i32::try_from(number).is_ok(),
            FieldKind::Uint32 => u32::try_from(number).is_ok(),
            FieldKind::Int64 => i64::try_from(number).is_ok(),
            FieldKind::Uint64 => u64::try_from(number).is_ok(),
            _ => false,
        };
        // Protobuf writes a negative number as its two's complement in 64 bits.
        let number = number.filter(fits).map(|number| number as u64);
        self.put_number(number)
    }
}

impl<'j> DeserializeSeed<'j> for ValueReader<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'j>>(self, reader: D) -> Result<(), D::Error> {
        reader.deserialize_any(self)
    }
}

impl<'j> Visitor<'j> for ValueReader<'_> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a value")
    }

    fn visit_bool<E: Error>(self, value: bool) -> Result<(), E> {
        let number = matches!(self.field.kind, FieldKind::Bool).then_some(value.into());
        self.put_number(number)
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<(), E> {
        self.put_integer(Some(value.into()))
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<(), E> {
        self.put_integer(Some(value.into()))
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<(), E> {
        match &self.field.kind {
            FieldKind::Text if !self.expects_list => {
                if !(text.is_empty() && self.field.omits_default) {
                    begin_field(self.field.number, text.len(), self.buffer);
                    self.buffer.extend_from_slice(text.as_bytes());
                }
                Ok(())
            }
            FieldKind::Enum(values) => {
                let value = values.iter().find(|(_, name)| name == text);
                self.put_number(value.map(|&(number, _)| i64::from(number).cast_unsigned()))
            }
            FieldKind::Int64 => self.put_integer(text.parse::<i64>().ok().map(Into::into)),
            FieldKind::Uint64 => self.put_integer(text.parse::<u64>().ok().map(Into::into)),
            _ => Err(give_up()),
        }
    }

    fn visit_seq<A: SeqAccess<'j>>(self, mut list: A) -> Result<(), A::Error> {
        let Self { field, expects_list: true, buffer } = self else { return Err(give_up()) };
        let mut read_elements = |buffer: &mut Vec<u8>| {
            while list.next_element_seed(ValueReader { field, expects_list: false, buffer })?.is_some() {}
            Ok(())
        };
        if field.kind.is_number() {
            put_nested(field.number, buffer, read_elements)
        } else {
            read_elements(buffer)
        }
    }

    fn visit_map<A: MapAccess<'j>>(self, object: A) -> Result<(), A::Error> {
        let (&FieldKind::Message(index), false) = (&self.field.kind, self.expects_list) else {
            return Err(give_up());
        };
        let shape = MessageShape::at(index);
        put_nested(self.field.number, self.buffer, |buffer| MessageReader { shape, buffer }.visit_map(object))
    }
}
