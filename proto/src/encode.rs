//! Appends protobuf fields to a buffer, for replies that are too frequent to be built as messages first.
//!
//! Unlike prost, these functions are inlined, and they write a nested message without measuring it beforehand.

use prost::encoding::WireType;

#[inline(always)]
pub fn push_varint(mut value: u64, buffer: &mut Vec<u8>) {
    while value >= 0x80 {
        buffer.push(value as u8 | 0x80);
        value >>= 7;
    }
    buffer.push(value as u8);
}

/// Writes the key and the length of a text, bytes or a message.
#[inline(always)]
pub fn begin_field(field: u32, bytes: usize, buffer: &mut Vec<u8>) {
    push_varint(u64::from(field << 3 | WireType::LengthDelimited as u32), buffer);
    push_varint(bytes as u64, buffer);
}

/// Writes a number also if it is zero, as an optional field needs.
#[inline(always)]
pub fn put_present_number(field: u32, value: u64, buffer: &mut Vec<u8>) {
    push_varint(u64::from(field << 3), buffer);
    push_varint(value, buffer);
}

/// Writes a number unless it is zero.
#[inline(always)]
pub fn put_number(field: u32, value: u64, buffer: &mut Vec<u8>) {
    if value != 0 {
        put_present_number(field, value, buffer);
    }
}

/// Writes a text unless it is empty.
#[inline(always)]
pub fn put_text(field: u32, text: &str, buffer: &mut Vec<u8>) {
    if !text.is_empty() {
        begin_field(field, text.len(), buffer);
        buffer.extend_from_slice(text.as_bytes());
    }
}

/// Writes a packed list unless it is empty.
#[inline]
pub fn put_numbers(field: u32, numbers: &[u32], buffer: &mut Vec<u8>) {
    if !numbers.is_empty() {
        put_nested(field, buffer, |buffer| {
            numbers.iter().for_each(|&number| push_varint(number.into(), buffer))
        });
    }
}

/// Writes a `Timestamp` or a `Duration`, which have the same fields.
#[inline]
pub fn put_time(field: u32, seconds: i64, nanos: i32, buffer: &mut Vec<u8>) {
    put_nested(field, buffer, |buffer| {
        put_number(1, seconds.cast_unsigned(), buffer);
        put_number(2, i64::from(nanos).cast_unsigned(), buffer);
    });
}

/// Writes a message whose fields `write` appends.
#[inline(always)]
pub fn put_nested<R>(field: u32, buffer: &mut Vec<u8>, write: impl FnOnce(&mut Vec<u8>) -> R) -> R {
    begin_field(field, 0, buffer);
    let start = buffer.len();
    let result = write(buffer);
    match buffer.len() - start {
        length @ ..0x80 => buffer[start - 1] = length as u8,
        length => widen_length(buffer, start - 1, length),
    }
    result
}

/// Replaces the one byte that was left for a length.
fn widen_length(buffer: &mut Vec<u8>, place: usize, mut length: usize) {
    for place in place.. {
        buffer[place] = length as u8 | 0x80;
        length >>= 7;
        buffer.insert(place + 1, length as u8);
        if length < 0x80 {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nested_message_has_the_bytes_that_prost_writes() {
        for length in [0, 1, 127, 128, 16_383, 16_384, 2_097_152] {
            let content = vec![7; length];
            let (mut written, mut expected) = (vec![1], vec![1]);
            put_nested(300, &mut written, |buffer| buffer.extend_from_slice(&content));
            prost::encoding::bytes::encode(300, &content, &mut expected);
            assert!(written == expected, "{length} bytes");
        }
    }
}
