//! From the binary form to JSON.

use std::io::Write as _;

use base64::engine::general_purpose::STANDARD;
use base64::write::EncoderWriter;
use prost::Message as _;
use prost::encoding::decode_varint;
use prost_types::{Duration, Timestamp};

use super::shape::{FieldKind, FieldShape, MessageShape};
use crate::fields::{Fields, Value};

/// The end of the year 9999.
const SECONDS_MAX: i64 = 253_402_300_799;

impl MessageShape {
    /// Appends the JSON of a message whose fields are in the order of their numbers. After `None` the buffer may have a part of it.
    pub fn write_json(&self, message: &[u8], json: &mut Vec<u8>) -> Option<()> {
        let (mut shapes, mut seen) = (self.fields.iter(), 0);
        let mut fields = Fields(message).peekable();
        json.push(b'{');
        while let Some(next) = fields.next() {
            let (number, value) = next.ok()?;
            let field = shapes.find(|field| field.number == number).filter(|field| seen & field.bit == 0)?;
            // prost leaves a default value out, so only other encoders lead here.
            if field.omits_default && matches!(value, Value::Varint(0) | Value::Bytes([])) {
                return None;
            }
            seen |= field.bit;
            json.push(b'"');
            json.extend_from_slice(field.json_name.as_bytes());
            json.extend_from_slice(b"\":");
            if field.is_list {
                json.push(b'[');
                write_elements(field, value, json)?;
                while let Some(next) = fields.next_if(|next| next.as_ref().is_ok_and(|next| next.0 == number))
                {
                    write_elements(field, next.ok()?.1, json)?;
                }
                close_with(b']', json);
            } else {
                write_value(field, value, json)?;
            }
            json.push(b',');
        }
        close_with(b'}', json);
        Some(())
    }
}

/// Appends a text in quotes, with JSON's escapes.
pub fn push_json_text(text: &str, json: &mut Vec<u8>) {
    serde_json::to_writer(json, text).expect("a vector takes any text");
}

/// Ends a list or an object, each of whose elements was followed by a comma.
fn close_with(bracket: u8, json: &mut Vec<u8>) {
    json.pop_if(|last| *last == b',');
    json.push(bracket);
}

fn write_elements(field: &FieldShape, value: Value<'_>, json: &mut Vec<u8>) -> Option<()> {
    let mut write_element = |value| write_value(field, value, json).map(|()| json.push(b','));
    match value {
        Value::Bytes(mut packed @ [_, ..]) if field.kind.is_number() => {
            while !packed.is_empty() {
                write_element(Value::Varint(decode_varint(&mut packed).ok()?))?;
            }
            Some(())
        }
        value => write_element(value),
    }
}

fn write_value(field: &FieldShape, value: Value<'_>, json: &mut Vec<u8>) -> Option<()> {
    match (&field.kind, value) {
        (FieldKind::Text, Value::Bytes(text)) => push_json_text(str::from_utf8(text).ok()?, json),
        (FieldKind::Bytes, Value::Bytes(bytes)) => {
            json.push(b'"');
            // The encoder writes the last bytes when it is dropped.
            EncoderWriter::new(&mut *json, &STANDARD).write_all(bytes).ok()?;
            json.push(b'"');
        }
        (FieldKind::Bool, Value::Varint(0)) => json.extend_from_slice(b"false"),
        (FieldKind::Bool, Value::Varint(1)) => json.extend_from_slice(b"true"),
        (FieldKind::Int32, Value::Varint(number)) => {
            serde_json::to_writer(json, &i32::try_from(number.cast_signed()).ok()?).ok()?;
        }
        (FieldKind::Uint32, Value::Varint(number)) => {
            serde_json::to_writer(json, &u32::try_from(number).ok()?).ok()?
        }
        (FieldKind::Int64, Value::Varint(number)) => write!(json, "\"{}\"", number.cast_signed()).ok()?,
        (FieldKind::Uint64, Value::Varint(number)) => write!(json, "\"{number}\"").ok()?,
        (FieldKind::Enum(values), Value::Varint(number)) => {
            let (_, name) = values.iter().find(|(known, _)| i64::from(*known) == number.cast_signed())?;
            push_json_text(name, json);
        }
        (&FieldKind::Message(index), Value::Bytes(message)) => {
            MessageShape::at(index).write_json(message, json)?
        }
        (FieldKind::Timestamp, Value::Bytes(time)) => write!(json, "\"{}\"", read_time(time)?).ok()?,
        (FieldKind::Duration, Value::Bytes(span)) => {
            let Timestamp { seconds, nanos } = read_time(span)?;
            write!(json, "\"{}\"", Duration { seconds, nanos }).ok()?;
        }
        _ => return None,
    }
    Some(())
}

/// Reads a `Timestamp` or a `Duration`, which have the same fields. None if it is negative or out of range.
fn read_time(message: &[u8]) -> Option<Timestamp> {
    let is_usual = |time: &Timestamp| {
        (0..=SECONDS_MAX).contains(&time.seconds) && (0..1_000_000_000).contains(&time.nanos)
    };
    Timestamp::decode(message).ok().filter(is_usual)
}
