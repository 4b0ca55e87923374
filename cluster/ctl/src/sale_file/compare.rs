//! Tells in which fields two messages differ, in words for people.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::tz::TimeZone;
use prost_reflect::{DynamicMessage, Kind, ReflectMessage as _, Value};

use super::seat_selections::ALLOTTED_SEATS;

pub(super) const TIMESTAMP: &str = "google.protobuf.Timestamp";
pub(super) const DURATION: &str = "google.protobuf.Duration";
const POINT: &str = "earlybird.v1.PlanPoint";

/// A field with another value than before.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FieldChange {
    /// Such as `limits.hold_ttl`, or `prices VIP` for a part of a list.
    pub(crate) field: String,
    /// Empty if it was not there.
    pub(crate) before: String,
    /// Empty if it will not be there.
    pub(crate) after: String,
}

impl FieldChange {
    /// The field of the message itself, such as `limits`.
    pub(crate) fn outer_field(&self) -> &str {
        self.field.split(['.', ' ']).next().unwrap_or_default()
    }
}

/// The values of a message by their places.
type Texts = BTreeMap<TextPlace, String>;

/// A field, or a part of a list, which may have no name. What people read is no key: there may be a category called 1.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct TextPlace {
    field: String,
    name: String,
    /// Which part of this name it is, from 1 on; 0 if it is no part of a list.
    count: usize,
}

impl TextPlace {
    fn describe(&self) -> String {
        let Self { field, name, count } = self;
        match (name.as_str(), *count) {
            (_, 0) => field.clone(),
            ("", _) => format!("{field} {count}"),
            (_, 1) => format!("{field} {name}"),
            _ => format!("{field} {name} {count}"),
        }
    }
}

/// The fields in which two messages of one type differ. The order of a list counts only if its parts have no names, such as the steps of
/// refunds: the first that fits is taken.
pub(super) fn compare(before: &DynamicMessage, after: &DynamicMessage, zone: &TimeZone) -> Vec<FieldChange> {
    let [before, after] = [before, after].map(|message| {
        let mut texts = Texts::new();
        describe(message, "", zone, &mut texts);
        texts
    });
    let places: BTreeSet<&TextPlace> = before.keys().chain(after.keys()).collect();
    let changes = places.into_iter().map(|place| FieldChange {
        field: place.describe(),
        before: before.get(place).cloned().unwrap_or_default(),
        after: after.get(place).cloned().unwrap_or_default(),
    });
    changes.filter(|change| change.before != change.after).collect()
}

fn describe(message: &DynamicMessage, place: &str, zone: &TimeZone, texts: &mut Texts) {
    for (field, value) in message.fields() {
        let place = format!("{place}{}", field.name());
        match value {
            Value::Message(inner) if write_single_value(inner, zone).is_none() => {
                describe(inner, &format!("{place}."), zone, texts);
            }
            Value::List(items) => {
                let parts = items.iter().map(|item| describe_part(item, &field.kind(), zone));
                let mut parts: Vec<(String, String)> = parts.collect();
                if parts.iter().any(|(name, _)| !name.is_empty()) {
                    parts.sort_unstable();
                }
                let mut last = (String::new(), 0);
                for (name, text) in parts {
                    // Several parts may have one name, such as phases of the general sale.
                    let count = if last.0 == name { last.1 + 1 } else { 1 };
                    last = (name.clone(), count);
                    texts.insert(TextPlace { field: place.clone(), name, count }, text);
                }
            }
            value => {
                let place = TextPlace { field: place, name: String::new(), count: 0 };
                texts.insert(place, write_value(value, &field.kind(), zone));
            }
        }
    }
}

/// A part of a list: by which words people know it, and the rest of it.
fn describe_part(value: &Value, kind: &Kind, zone: &TimeZone) -> (String, String) {
    let Value::Message(message) = value else {
        let text = write_value(value, kind, zone);
        return (text.clone(), text);
    };
    let (mut names, mut rest) = (Vec::new(), Vec::new());
    // These have a name of their own, so their other texts are values.
    let has_own_name = matches!(message.descriptor().name(), "Allotment" | "TicketType");
    // `apply` compares allotted seats itself, to show their labels.
    for field in message.descriptor().fields().filter(|field| field.full_name() != ALLOTTED_SEATS) {
        // An amount of 0 is one, though it looks as if it was not set, unless that can be told.
        let is_amount = matches!(field.kind(), Kind::Int64) && !field.is_list() && !field.supports_presence();
        if !message.has_field(&field) && !is_amount {
            continue;
        }
        let text = write_value(&message.get_field(&field), &field.kind(), zone);
        match field.kind() {
            // A phase that gets a room is still the same phase.
            Kind::String if field.name() == "waiting_room" => rest.push(format!("{} {text}", field.name())),
            Kind::String | Kind::Enum(_) if !has_own_name || field.number() == 1 => names.push(text),
            _ => rest.push(format!("{} {text}", field.name())),
        }
    }
    (names.join(" "), rest.join(", "))
}

fn write_value(value: &Value, kind: &Kind, zone: &TimeZone) -> String {
    match value {
        Value::Bool(value) => value.to_string(),
        Value::I32(value) => value.to_string(),
        Value::I64(value) => value.to_string(),
        Value::U32(value) => value.to_string(),
        Value::U64(value) => value.to_string(),
        Value::F32(value) => value.to_string(),
        Value::F64(value) => value.to_string(),
        Value::String(value) => value.clone(),
        Value::EnumNumber(number) => {
            let value = kind.as_enum().and_then(|names| names.get_value(*number));
            value.map_or_else(|| number.to_string(), |value| value.name().to_owned())
        }
        Value::List(items) => {
            let items: Vec<String> = items.iter().map(|item| write_value(item, kind, zone)).collect();
            items.join(" ")
        }
        Value::Message(message) => write_single_value(message, zone).unwrap_or_else(|| {
            let (name, rest) = describe_part(value, kind, zone);
            format!("{name} ({rest})")
        }),
        Value::Bytes(bytes) => format!("{} bytes", bytes.len()),
        Value::Map(map) => format!("{} entries", map.len()),
    }
}

/// A time as the venue's clocks show it, a duration, or a point in hundredths as a node keeps it; none for another message.
fn write_single_value(message: &DynamicMessage, zone: &TimeZone) -> Option<String> {
    let part = |number| message.get_field_by_number(number);
    let seconds = || part(1).and_then(|value| value.as_i64()).unwrap_or(0);
    let nanos = || part(2).and_then(|value| value.as_i32()).unwrap_or(0);
    match message.descriptor().full_name() {
        TIMESTAMP => {
            let time = jiff::Timestamp::new(seconds(), nanos()).ok()?;
            Some(time.to_zoned(zone.clone()).datetime().to_string())
        }
        DURATION => {
            let (seconds, nanos) = (u64::try_from(seconds()).ok()?, u32::try_from(nanos()).ok()?);
            Some(humantime::format_duration(Duration::new(seconds, nanos)).to_string())
        }
        POINT => {
            let [x, y] = [1, 2].map(|number| part(number).and_then(|value| value.as_f64()).unwrap_or(0.0));
            Some(format!("x {}, y {}", (x * 100.0).round() / 100.0, (y * 100.0).round() / 100.0))
        }
        _ => None,
    }
}
