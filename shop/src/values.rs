//! Messages of the API as values of templates: fields by their proto names, enums as names, times and spans in milliseconds.

use earlybird_proto::reflection::DESCRIPTORS;
use earlybird_proto::time::unix_ms;
use minijinja::Value;
use prost_reflect::{DynamicMessage, Kind, ReflectMessage as _, Value as Field};
use prost_types::Timestamp;

/// `name` is the message's name in `earlybird.v1`.
pub(crate) fn show(name: &str, message: &impl prost::Message) -> Value {
    let descriptor = DESCRIPTORS
        .get_message_by_name(&format!("earlybird.v1.{name}"))
        .expect("the API defines the message");
    show_message(
        &DynamicMessage::decode(descriptor, &*message.encode_to_vec())
            .expect("the name is that of the message"),
    )
}

fn show_message(message: &DynamicMessage) -> Value {
    let descriptor = message.descriptor();
    if descriptor.package_name() == "google.protobuf" {
        let seconds = message.get_field_by_name("seconds").and_then(|field| field.as_i64()).unwrap_or(0);
        let nanos = message.get_field_by_name("nanos").and_then(|field| field.as_i32()).unwrap_or(0);
        return Value::from(seconds.saturating_mul(1_000).saturating_add(i64::from(nanos / 1_000_000)));
    }
    Value::from_pairs(descriptor.fields().map(|field| {
        let is_unset = field.supports_presence() && !message.has_field(&field);
        let value =
            if is_unset { Value::from(()) } else { show_field(&message.get_field(&field), &field.kind()) };
        (field.name().to_owned(), value)
    }))
}

fn show_field(field: &Field, kind: &Kind) -> Value {
    match field {
        Field::Bool(value) => (*value).into(),
        Field::I32(value) => (*value).into(),
        Field::I64(value) => (*value).into(),
        Field::U32(value) => (*value).into(),
        Field::U64(value) => (*value).into(),
        Field::String(value) => value.as_str().into(),
        Field::EnumNumber(number) => kind
            .as_enum()
            .and_then(|names| names.get_value(*number))
            .map(|value| value.name().to_owned())
            .into(),
        Field::Message(message) => show_message(message),
        Field::List(items) => items.iter().map(|item| show_field(item, kind)).collect::<Vec<_>>().into(),
        _ => Value::from(()),
    }
}

pub(crate) fn now_ms() -> u64 {
    jiff::Timestamp::now().as_millisecond().unsigned_abs()
}

pub(crate) fn to_ms(time: Option<Timestamp>) -> Option<u64> {
    time.as_ref().map(unix_ms)
}

pub(crate) fn has_come(time: Option<Timestamp>) -> bool {
    to_ms(time).is_some_and(|ms| ms <= now_ms())
}
