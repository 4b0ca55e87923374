//! The checks of the fuzz target `json_calls`: a direct translation must equal that of `prost_reflect`.

use prost::Message as _;
use prost_reflect::DynamicMessage;

use super::MessageShape;

/// Returns whether the JSON was translated directly.
///
/// # Panics
/// If `prost_reflect` refuses it, or reads another message.
pub fn check_reading(shape: &MessageShape, json: &[u8]) -> bool {
    let mut binary = Vec::new();
    let is_direct = shape.read_json(json, &mut binary).is_some();
    if is_direct {
        let shown = String::from_utf8_lossy(json);
        let mut reader = serde_json::Deserializer::from_slice(json);
        let expected = DynamicMessage::deserialize(shape.descriptor.clone(), &mut reader).expect(&shown);
        reader.end().expect(&shown);
        let read = DynamicMessage::decode(shape.descriptor.clone(), &binary[..]).expect(&shown);
        assert_eq!(read.encode_to_vec(), expected.encode_to_vec(), "{shown}");
    }
    is_direct
}

/// Returns whether the message was translated directly.
///
/// # Panics
/// If `prost_reflect` refuses it, or writes other bytes.
pub fn check_writing(shape: &MessageShape, binary: &[u8]) -> bool {
    let mut json = Vec::new();
    let is_direct = shape.write_json(binary, &mut json).is_some();
    if is_direct {
        let decoded = DynamicMessage::decode(shape.descriptor.clone(), binary).expect("a valid message");
        assert_eq!(
            String::from_utf8_lossy(&json),
            serde_json::to_string(&decoded).expect("it has a JSON form")
        );
    }
    is_direct
}

#[cfg(test)]
mod tests {
    use prost_reflect::{Kind, MessageDescriptor, SerializeOptions, Value};
    use rand::rngs::StdRng;
    use rand::seq::IndexedRandom as _;
    use rand::{RngExt as _, SeedableRng as _};

    use super::*;
    use crate::json::MethodShape;
    use crate::methods::{METHODS, find_method};

    const NUMBERS: [i64; 9] = [0, 1, 2, -1, 300, 5_000_000, 1_800_000_000, u32::MAX as i64, i64::MIN];

    fn draw_value(kind: &Kind, depth: u32, random: &mut StdRng) -> Option<Value> {
        let number = *NUMBERS.choose(random)?;
        let text = ["", "ann", "a,", "\"김\"\\\n\u{1}", &"long ".repeat(40)].choose(random)?.to_string();
        Some(match kind {
            Kind::Bool => Value::Bool(random.random()),
            Kind::Int32 => Value::I32(number as i32),
            Kind::Uint32 => Value::U32(number as u32),
            Kind::Int64 => Value::I64(number),
            Kind::Uint64 => Value::U64(number as u64),
            Kind::Double => Value::F64(0.5),
            Kind::String => Value::String(text),
            Kind::Bytes => Value::Bytes(text.into()),
            Kind::Enum(_) => Value::EnumNumber(random.random_range(0..4)),
            Kind::Message(nested) if depth < 3 => Value::Message(draw_message(nested, depth + 1, random)),
            _ => return None,
        })
    }

    fn draw_message(descriptor: &MessageDescriptor, depth: u32, random: &mut StdRng) -> DynamicMessage {
        let mut message = DynamicMessage::new(descriptor.clone());
        for field in descriptor.fields().filter(|field| !field.is_map()) {
            let count = random.random_range(0..if field.is_list() { 4 } else { 2 });
            let mut values: Vec<_> =
                (0..count).filter_map(|_| draw_value(&field.kind(), depth, random)).collect();
            if let Some(value) = if field.is_list() { Some(Value::List(values)) } else { values.pop() } {
                message.set_field(&field, value);
            }
        }
        message
    }

    fn damage(mut bytes: Vec<u8>, random: &mut StdRng) -> Vec<u8> {
        let place = random.random_range(0..=bytes.len());
        match random.random_range(0..3) {
            0 => bytes.insert(place, *b"\"[]{},:-.0 9e\x00\x08\xff".choose(random).unwrap()),
            1 => bytes.extend_from_within(..place),
            _ => drop(bytes.drain(place..bytes.len().min(place + 1))),
        }
        bytes
    }

    #[test]
    fn every_method_is_translated_as_reflection_does() {
        let mut random = StdRng::seed_from_u64(1);
        let (mut read, mut written, mut tried) = (0, 0, 0);
        for method in METHODS {
            let MethodShape { request, response } = MethodShape::of_method(method).unwrap();
            for shape in [request, response].repeat(40) {
                let message = draw_message(&shape.descriptor, 0, &mut random);
                let options = SerializeOptions::new()
                    .use_proto_field_name(random.random())
                    .stringify_64_bit_integers(random.random())
                    .skip_default_fields(random.random());
                let mut json = Vec::new();
                // A time that is out of range has no JSON form, and leaves a text that is cut off.
                drop(message.serialize_with_options(&mut serde_json::Serializer::new(&mut json), &options));
                tried += 1;
                read += u32::from(check_reading(shape, &json));
                written += u32::from(check_writing(shape, &message.encode_to_vec()));
                check_reading(shape, &damage(json, &mut random));
                check_writing(shape, &damage(message.encode_to_vec(), &mut random));
            }
        }
        assert!(read > tried / 2 && written > tried / 2, "{read} read and {written} written of {tried}");
    }

    #[test]
    fn only_usual_spellings_are_read_directly() {
        let shape =
            MethodShape::of_method(find_method("/earlybird.v1.Seating/HoldSeats").unwrap()).unwrap().request;
        assert!(check_reading(shape, br#" {"seats":[0,7], "buyer_id":"a\u00e9", "boxOffice":true} "#));
        for unusual in [
            r#"{"seats":[1],"seats":[2]}"#,
            r#"{"buyerId":"a","buyer_id":""}"#,
            r#"{"seats":1}"#,
            r#"{"seats":[[1]]}"#,
            r#"{"seats":[4294967296]}"#,
            r#"{"seats":[-1]}"#,
            r#"{"seats":[1.0]}"#,
            r#"{"buyerId":null}"#,
            r#"{"buyerId":["a"]}"#,
            r#"{"buyer":"a"}"#,
            "{}{}",
            "[]",
        ] {
            assert!(!check_reading(shape, unusual.as_bytes()), "{unusual}");
        }
    }
}
