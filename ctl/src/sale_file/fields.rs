//! Puts the values of a table into a message of the API, and reports each value that does not fit its field.

use earlybird_proto::reflection::DESCRIPTORS;
use jiff::tz::TimeZone;
use jiff::{Span, Timestamp};
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, ReflectMessage as _, Value};

use super::faults::{FOUND_MAX, Origin};
use super::seat_selections::{SEATS_NEEDED, is_selected_by_name, read_selection};
use super::times::{TIME_NEEDED, read_span_from_start, read_time};
use super::tree::{Content, Tree};
use super::values::{DURATION, TIMESTAMP};
use crate::failure::Failure;

/// Fields of a venue, a performance or a show that the server sets.
const SET_BY_SERVER: [&str; 15] = [
    "name",
    "relative_times",
    "former_starts",
    "capacity",
    "categories",
    "zones",
    "areas",
    "create_time",
    "payment_order_id_prefix",
    "cancellation",
    "pause",
    "etag",
    "import_report",
    "shows",
    "summary",
];

/// Fields that a file must state, by message. The API cannot tell a missing number from 0.
const REQUIRED: [(&str, &str); 4] =
    [("Price", "amount_minor"), ("TaxRate", "basis_points"), ("PlanPoint", "x"), ("PlanPoint", "y")];

/// The only time that a file can remove, by `"none"`.
const DRAW_TIME: &str = "earlybird.v1.WaitingRoom.draw_time";

/// A value that cannot be used.
#[derive(Debug)]
pub(super) struct WrongField {
    /// Such as `prices[0].amount_minor`.
    pub(super) path: String,
    pub(super) origin: Origin,
    /// None if the cause has been reported elsewhere.
    pub(super) message: Option<String>,
}

/// What a table states.
#[derive(Debug)]
pub(super) struct ReadFields {
    /// A wrong value is left out, and a wrong item of a list keeps its place with a default.
    pub(super) message: DynamicMessage,
    /// The times such as `30m before start`, by their paths. They are not set in `message`.
    pub(super) spans_from_start: Vec<(String, Span)>,
    pub(super) wrong: Vec<WrongField>,
}

/// `own_keys` are the keys of this table that are not fields; they are named beside the fields in an error.
pub(super) fn read_fields(
    table: &Tree,
    own_keys: &[&str],
    zone: &TimeZone,
    message: MessageDescriptor,
) -> ReadFields {
    let mut reader =
        FieldReader { section: table, own_keys, zone, spans_from_start: Vec::new(), wrong: Vec::new() };
    let mut message = DynamicMessage::new(message);
    reader.merge(table, "", &mut message);
    ReadFields { message, spans_from_start: reader.spans_from_start, wrong: reader.wrong }
}

pub(super) fn find_message(name: &str) -> Result<MessageDescriptor, Failure> {
    let message = DESCRIPTORS.get_message_by_name(&format!("earlybird.v1.{name}"));
    message.ok_or_else(|| Failure::failed(format!("the API has no message {name}")))
}

/// Whether a file can state this field of the message with this name.
pub(crate) fn is_writable(message: &str, field: &str) -> bool {
    let unwritable: &[&str] = match message {
        "Venue" | "Performance" | "Show" => &SET_BY_SERVER,
        "Campaign" => &["name", "issued", "orders", "create_time", "update_time", "etag"],
        "CreateAccessCodesRequest" => &["parent", "count", "request_id"],
        // A pause is the operator's, so a file cannot undo it.
        "WaitingRoom" => &["name", "performances", "paused", "etag"],
        "Ballot" => &["name", "status"],
        "StandingArea" => &["first_seat"],
        _ => &[],
    };
    !unwritable.contains(&field)
}

/// Reads a day with its time. The error is none if it has been reported already.
pub(super) fn read_fixed_time(tree: &Tree, zone: &TimeZone) -> Result<Timestamp, Option<String>> {
    match &tree.content {
        Content::Time(text) | Content::Text(text) => read_time(text, zone).map_err(Some),
        Content::Reported => Err(None),
        _ => Err(Some(TIME_NEEDED.to_owned())),
    }
}

/// A file can state a tax rate as people write it.
fn set_tax_percent(table: &Tree, percent: &Tree, rate: &mut DynamicMessage) -> Result<(), &'static str> {
    let text = match &percent.content {
        Content::Integer(number) => number.to_string(),
        Content::Float(number) => number.to_string(),
        _ => percent.text().unwrap_or_default().to_owned(),
    };
    let scaled = earlybird_text::decimals::parse_percent(&text, 3)
        .ok_or("percent must be 0 to 100 with at most three decimals, such as 8.875")?;
    for (field, value) in [("basis_points", scaled / 10), ("basis_point_tenths", scaled % 10)] {
        if table.get(field).is_some() {
            return Err("percent and basis points exclude each other; remove one of them");
        }
        rate.set_field_by_name(field, Value::U32(value));
    }
    Ok(())
}

struct FieldReader<'a> {
    section: &'a Tree,
    own_keys: &'a [&'a str],
    zone: &'a TimeZone,
    spans_from_start: Vec<(String, Span)>,
    wrong: Vec<WrongField>,
}

impl FieldReader<'_> {
    fn refuse(&mut self, path: &str, tree: &Tree, message: Option<String>) {
        let message = message.filter(|_| !tree.is_reported());
        self.wrong.push(WrongField { path: path.to_owned(), origin: tree.origin.clone(), message });
    }

    fn merge(&mut self, table: &Tree, outer: &str, message: &mut DynamicMessage) {
        let descriptor = message.descriptor();
        let is_tax_rate = descriptor.name() == "TaxRate";
        let own_keys = if outer.is_empty() {
            self.own_keys
        } else if is_tax_rate {
            &["percent"][..]
        } else {
            &[]
        };
        let is_writable = |field: &FieldDescriptor| is_writable(descriptor.name(), field.name());
        let path_of = |key: &str| if outer.is_empty() { key.to_owned() } else { format!("{outer}.{key}") };
        for (key, tree) in table.entries().iter().filter(|(key, _)| !own_keys.contains(&key.as_str())) {
            if self.wrong.len() >= FOUND_MAX {
                return;
            }
            let path = path_of(key);
            let Some(field) = descriptor.get_field_by_name(key).filter(is_writable) else {
                let known: Vec<FieldDescriptor> = descriptor.fields().filter(is_writable).collect();
                let known: Vec<&str> =
                    known.iter().map(FieldDescriptor::name).chain(own_keys.iter().copied()).collect();
                let message = Some(format!("there is no field `{key}` here: {}", known.join(", ")));
                self.wrong.push(WrongField { path, origin: tree.origin.clone(), message });
                continue;
            };
            if let Some(other) = find_rival(&field, table) {
                let message = format!("{} and {key} exclude each other; remove one of them", other.name());
                self.refuse(&path, tree, Some(message));
                continue;
            }
            if field.full_name() == DRAW_TIME
                && tree.text().is_some_and(|text| text.trim().eq_ignore_ascii_case("none"))
            {
                continue;
            }
            if let Some(value) = self.read_field(tree, &path, &field)
                && message.try_set_field(&field, value).is_err()
            {
                self.refuse(&path, tree, Some(format!("{key} cannot be set in a file")));
            }
        }
        if let Some(percent) = table.get("percent").filter(|_| is_tax_rate) {
            if let Err(cause) = set_tax_percent(table, percent, message) {
                self.refuse(&path_of("percent"), percent, Some(cause.to_owned()));
            }
            return;
        }
        for (_, key) in
            REQUIRED.iter().filter(|(name, key)| *name == descriptor.name() && table.get(key).is_none())
        {
            self.refuse(
                &path_of(key),
                table,
                Some(format!("{key} is missing; write {key} = 0 if it is meant to be 0")),
            );
        }
    }

    fn read_field(&mut self, tree: &Tree, path: &str, field: &FieldDescriptor) -> Option<Value> {
        if is_selected_by_name(field) {
            self.check_selections(tree, path);
            return None;
        }
        let kind = field.kind();
        if !field.is_list() {
            return self.read_value(tree, path, &kind);
        }
        let Content::List(items) = &tree.content else {
            let example = match kind {
                Kind::Message(_) => "[{ … }, { … }]",
                Kind::String => "[\"a\", \"b\"]",
                _ => "[1, 2]",
            };
            self.refuse(path, tree, Some(format!("a list is needed, such as {} = {example}", field.name())));
            return None;
        };
        let mut values = Vec::new();
        for (index, item) in items.iter().enumerate() {
            if self.wrong.len() >= FOUND_MAX {
                break;
            }
            let value = self.read_value(item, &format!("{path}[{index}]"), &kind);
            values.push(value.unwrap_or_else(|| Value::default_value(&kind)));
        }
        Some(Value::List(values))
    }

    /// Only the venue's seats turn these names into indexes, so the field stays empty here.
    fn check_selections(&mut self, list: &Tree, path: &str) {
        if list.items().is_empty() {
            self.refuse(path, list, Some(SEATS_NEEDED.to_owned()));
        }
        for (index, item) in list.items().iter().enumerate() {
            if let Err(cause) = read_selection(item) {
                self.refuse(&format!("{path}[{index}]"), item, Some(cause));
            }
        }
    }

    /// None for a wrong value, and for a time that follows the start.
    fn read_value(&mut self, tree: &Tree, path: &str, kind: &Kind) -> Option<Value> {
        let value = match (kind, &tree.content) {
            (Kind::String, Content::Text(text)) => Some(Value::String(text.clone())),
            (Kind::Bool, Content::Bool(value)) => Some(Value::Bool(*value)),
            (Kind::Int32, Content::Integer(number)) => (*number).try_into().ok().map(Value::I32),
            (Kind::Int64, Content::Integer(number)) => Some(Value::I64(*number)),
            (Kind::Uint32, Content::Integer(number)) => (*number).try_into().ok().map(Value::U32),
            (Kind::Uint64, Content::Integer(number)) => (*number).try_into().ok().map(Value::U64),
            (Kind::Double, Content::Integer(number)) => Some(Value::F64(*number as f64)),
            (Kind::Double, Content::Float(number)) if number.is_finite() => Some(Value::F64(*number)),
            (Kind::Enum(names), Content::Text(name)) => {
                let value = names.get_value_by_name(&name.trim().to_ascii_uppercase());
                value.map(|value| Value::EnumNumber(value.number()))
            }
            (Kind::Message(message), _) if message.full_name() == TIMESTAMP => {
                let time = self
                    .read_timestamp(tree, path)
                    .map_err(|cause| self.refuse(path, tree, cause))
                    .ok()??;
                Some(two_parts(message, time.as_second(), time.subsec_nanosecond()))
            }
            (Kind::Message(message), _) if message.full_name() == DURATION => {
                tree.text().and_then(read_duration).map(|(seconds, nanos)| two_parts(message, seconds, nanos))
            }
            (Kind::Message(message), Content::Table(_)) => {
                let mut inner = DynamicMessage::new(message.clone());
                self.merge(tree, path, &mut inner);
                Some(Value::Message(inner))
            }
            _ => None,
        };
        if value.is_none() {
            let is_quoted_number = !matches!(kind, Kind::Message(_) | Kind::Enum(_) | Kind::Bool)
                && tree.text().is_some_and(|text| text.parse::<i64>().is_ok());
            let advice = if is_quoted_number { "; remove the quotes" } else { "" };
            self.refuse(path, tree, Some(describe_accepted(kind, path) + advice));
        }
        value
    }

    fn read_timestamp(&mut self, tree: &Tree, path: &str) -> Result<Option<Timestamp>, Option<String>> {
        let Some(span) = tree.text().filter(|_| path != "start_time").and_then(read_span_from_start) else {
            return read_fixed_time(tree, self.zone).map(Some);
        };
        let span = span?;
        let start = self
            .section
            .get("start_time")
            .ok_or_else(|| "a time relative to the start needs a start_time".to_owned())?;
        // A wrong start has an error of its own.
        let start = read_fixed_time(start, self.zone).map_err(|_| None)?;
        let time = start.to_zoned_datetime(self.zone.clone()).checked_add(span);
        time.map_err(|_| "the time is out of range".to_owned())?;
        self.spans_from_start.push((path.to_owned(), span));
        Ok(None)
    }
}

/// An earlier field of the same `oneof` that the table states as well. The later field would silently replace it.
fn find_rival(field: &FieldDescriptor, table: &Tree) -> Option<FieldDescriptor> {
    let choice = field.containing_oneof()?;
    choice.fields().find(|other| other.number() < field.number() && table.get(other.name()).is_some())
}

fn read_duration(text: &str) -> Option<(i64, i32)> {
    let span = humantime::parse_duration(text).ok()?;
    Some((span.as_secs().try_into().ok()?, span.subsec_nanos().try_into().ok()?))
}

/// A time or a duration: both have seconds and nanoseconds. A node keeps whole milliseconds.
fn two_parts(message: &MessageDescriptor, seconds: i64, nanos: i32) -> Value {
    let mut value = DynamicMessage::new(message.clone());
    value.set_field_by_number(1, Value::I64(seconds));
    value.set_field_by_number(2, Value::I32(nanos - nanos % 1_000_000));
    Value::Message(value)
}

/// Describes the values that a field of this kind accepts.
fn describe_accepted(kind: &Kind, path: &str) -> String {
    let accepted = match kind {
        Kind::String => "a text such as \"Carmen\"",
        Kind::Bool => "true or false",
        Kind::Double => "a number such as 1.5",
        Kind::Enum(names) => {
            let names: Vec<String> = names.values().skip(1).map(|value| value.name().to_owned()).collect();
            return format!("one of \"{}\" is needed", names.join("\", \""));
        }
        Kind::Message(message) if message.full_name() == DURATION => "a time such as \"10m\" or \"3days\"",
        Kind::Message(_) => "a table such as { … }",
        _ if path.ends_with("_minor") => {
            "a whole number of minor units, such as 90000 won or 2550 for 25.50 dollars,"
        }
        _ if path.contains("tax_rates") => {
            "a whole number of basis points, such as 1900 for 19%, or percent = 8.875,"
        }
        Kind::Uint32 | Kind::Uint64 => "a whole number of 0 or more",
        _ => "a whole number",
    };
    format!("{accepted} is needed")
}
