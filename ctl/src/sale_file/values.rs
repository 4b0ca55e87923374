//! Writes the values of a message as texts: to compare them, for programs, or for people.

use std::time::Duration;

use earlybird_text::money::{currency_decimals, format_amount};
use earlybird_text::names::{Matching, comparison_key};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, ReflectMessage as _, Value};

pub(super) const TIMESTAMP: &str = "google.protobuf.Timestamp";
pub(super) const DURATION: &str = "google.protobuf.Duration";
const POINT: &str = "earlybird.v1.PlanPoint";
/// The end of the name of every field that has an amount of money.
const MINOR: &str = "_minor";

pub(crate) enum Notation<'z> {
    /// Two values have the same text if they mean the same to a node, in whatever order and spelling.
    Canonical,
    /// The values of the API, with times on the venue's clocks. The JSON output has these texts.
    Literal(&'z TimeZone),
    /// Amounts are in major units. A time of -1 second stands for the first of `rules`, -2 for the second, and so on.
    Readable { zone: &'z TimeZone, currency: &'z str, rules: &'z [String] },
}

impl Notation<'_> {
    pub(super) fn write_field_name<'f>(&self, field: &'f FieldDescriptor) -> &'f str {
        let name = field.name();
        name.strip_suffix(MINOR).filter(|_| self.currency().is_some()).unwrap_or(name)
    }

    /// The currency in which amounts are written. None leaves them in minor units.
    fn currency(&self) -> Option<&str> {
        match self {
            Self::Readable { currency, .. } => currency_decimals(currency).map(|_| *currency),
            _ => None,
        }
    }

    /// An item of a list: the words by which people know it, which may be none, and the rest of it.
    pub(super) fn write_item(&self, value: &Value, list: &FieldDescriptor) -> (String, String) {
        let Value::Message(message) = value else {
            let text = self.write_value(value, list);
            return (text.clone(), text);
        };
        let (mut names, mut rest) = (Vec::new(), Vec::new());
        // These have a name of their own, so their other texts are values.
        let has_own_name = matches!(message.descriptor().name(), "Allotment" | "TicketType");
        for field in message.descriptor().fields() {
            // An amount of 0 is one, though it looks as if it was not set, unless that can be told.
            let is_amount =
                matches!(field.kind(), Kind::Int64) && !field.is_list() && !field.supports_presence();
            if !message.has_field(&field) && !is_amount {
                continue;
            }
            let (name, text) =
                (self.write_field_name(&field), self.write_value(&message.get_field(&field), &field));
            match field.kind() {
                // A phase that gets a room is still the same phase.
                Kind::String if name == "waiting_room" => rest.push(format!("{name} {text}")),
                Kind::String | Kind::Enum(_) if !has_own_name || field.number() == 1 => names.push(text),
                _ if name == "amount" => rest.push(text),
                _ => rest.push(format!("{name} {text}")),
            }
        }
        (names.join(" "), rest.join(", "))
    }

    pub(super) fn write_value(&self, value: &Value, field: &FieldDescriptor) -> String {
        let is_canonical = matches!(self, Self::Canonical);
        match value {
            Value::Bool(value) => value.to_string(),
            Value::I32(value) => value.to_string(),
            Value::I64(value) => match self.currency().filter(|_| field.name().ends_with(MINOR)) {
                Some(currency) => format!("{} {currency}", format_amount(*value, currency)),
                None => value.to_string(),
            },
            Value::U32(value) => value.to_string(),
            Value::U64(value) => value.to_string(),
            Value::F32(value) => value.to_string(),
            Value::F64(value) => value.to_string(),
            Value::String(grade) if is_canonical && field.name().ends_with("grades") => {
                comparison_key(grade, Matching::Name)
            }
            Value::String(value) => value.clone(),
            Value::EnumNumber(number) => {
                let value = field.kind().as_enum().and_then(|names| names.get_value(*number));
                value.map_or_else(|| number.to_string(), |value| value.name().to_owned())
            }
            Value::List(items) if is_canonical => {
                let mut items: Vec<(String, String)> =
                    items.iter().map(|item| self.write_item(item, field)).collect();
                if items.iter().any(|(name, _)| !name.is_empty()) {
                    items.sort_unstable();
                }
                format!("{items:?}")
            }
            Value::List(items) => {
                let items: Vec<String> = items.iter().map(|item| self.write_value(item, field)).collect();
                items.join(" ")
            }
            Value::Message(message) => self.write_single_value(message).unwrap_or_else(|| {
                let (name, rest) = self.write_item(value, field);
                format!("{name} ({rest})")
            }),
            Value::Bytes(bytes) => format!("{} bytes", bytes.len()),
            Value::Map(map) => format!("{} entries", map.len()),
        }
    }

    /// A time, a duration, or a point in hundredths as a node keeps it; none for another message.
    pub(super) fn write_single_value(&self, message: &DynamicMessage) -> Option<String> {
        match message.descriptor().full_name() {
            TIMESTAMP => Some(self.write_time(read_timestamp(message)?)),
            DURATION => {
                let (seconds, nanos) = read_seconds_and_nanos(message);
                let span = Duration::new(seconds.try_into().ok()?, nanos.try_into().ok()?);
                Some(humantime::format_duration(span).to_string())
            }
            POINT => {
                let [x, y] = [1, 2].map(|number| {
                    let exact = message.get_field_by_number(number).and_then(|value| value.as_f64());
                    // Adding 0 turns -0 into 0.
                    (exact.unwrap_or(0.0) * 100.0).round() / 100.0 + 0.0
                });
                Some(format!("x {x}, y {y}"))
            }
            _ => None,
        }
    }

    fn write_time(&self, time: Timestamp) -> String {
        match self {
            // The venue's clocks show some times twice.
            Self::Canonical => format!("{time:.3}"),
            Self::Literal(zone) => zone.to_datetime(time).to_string(),
            Self::Readable { zone, rules, .. } => {
                if let Some(rule) =
                    usize::try_from(-1 - time.as_second()).ok().and_then(|index| rules.get(index))
                {
                    return rule.clone();
                }
                let local = zone.to_datetime(time).to_string().replace('T', " ");
                local.strip_suffix(":00").unwrap_or(&local).to_owned()
            }
        }
    }
}

fn read_timestamp(message: &DynamicMessage) -> Option<Timestamp> {
    let (seconds, nanos) = read_seconds_and_nanos(message);
    Timestamp::new(seconds, nanos).ok()
}

fn read_seconds_and_nanos(message: &DynamicMessage) -> (i64, i32) {
    let part = |number| message.get_field_by_number(number);
    let seconds = part(1).and_then(|value| value.as_i64()).unwrap_or(0);
    (seconds, part(2).and_then(|value| value.as_i32()).unwrap_or(0))
}
