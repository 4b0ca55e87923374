//! Describes calls and answers, for the history and for violations.

use std::fmt::{self, Display, Formatter};

use bytes::Bytes;
use earlybird_proto::reflection::DESCRIPTORS;
use prost::Message;
use prost_reflect::{DynamicMessage, MessageDescriptor, MethodDescriptor};
use serde_json::Value;

use crate::told::{Attempt, Call, Outcome};
use crate::world::Moment;

/// These fields have keys, salts or signatures in them, which differ between two processes with one seed.
const UNSEEDED_FIELDS: [&str; 14] = [
    "accessCode",
    "accessCodes",
    "browserProof",
    "browserProofs",
    "code",
    "codes",
    "cursor",
    "linkSecrets",
    "nextPageToken",
    "pageToken",
    "pairingLink",
    "publicKey",
    "sessionToken",
    "token",
];
const MESSAGE_CHARS_MAX: usize = 700;

/// For example `kim's Seating/HoldSeats {seats:[3]} at node-0 from 1.200 s to 1.250 s got {name:…}`. It is formatted only if shown.
pub(crate) fn describe_attempt(call: &Call, attempt: &Attempt) -> impl Display {
    fmt::from_fn(move |f: &mut Formatter<'_>| {
        let (sent, ended) = (describe_moment(attempt.sent), describe_moment(attempt.ended));
        write!(f, "{} at node-{} from {sent} to {ended} got ", describe_call(call), attempt.node)?;
        match &attempt.outcome {
            Outcome::Replied(messages) => {
                let last = messages.last().cloned().unwrap_or_default();
                f.write_str(&describe_bytes(find_method(call).output(), last))
            }
            Outcome::Refused(failure) | Outcome::Unknown(failure) => {
                write!(f, "{} {:?} ({})", failure.reason.as_str_name(), failure.metadata, failure.message)
            }
        }
    })
}

pub(crate) fn describe_call(call: &Call) -> String {
    let request = describe_bytes(find_method(call).input(), call.request.encode());
    format!("{}'s {} {request}", call.client, call.request.method())
}

/// The fields in which two messages of the API differ.
pub(crate) fn describe_difference<M: Message>(expected: &M, told: &M) -> String {
    let name = std::any::type_name::<M>().rsplit("::").next().unwrap_or_default();
    let descriptor =
        DESCRIPTORS.get_message_by_name(&format!("earlybird.v1.{name}")).expect("the API has the message");
    let [expected, told] =
        [expected, told].map(|message| to_json(descriptor.clone(), message.encode_to_vec().into()));
    let mut differences = Vec::new();
    list_differences(name, &expected, &told, &mut differences);
    differences.truncate(4);
    differences.join(", ")
}

fn list_differences(path: &str, expected: &Value, told: &Value, differences: &mut Vec<String>) {
    match (expected, told) {
        _ if expected == told => {}
        (Value::Object(one), Value::Object(other)) => {
            for key in one.keys().chain(other.keys().filter(|key| !one.contains_key(*key))) {
                list_differences(&format!("{path}.{key}"), &expected[key], &told[key], differences);
            }
        }
        (Value::Array(one), Value::Array(other)) => {
            for index in 0..one.len().max(other.len()) {
                list_differences(&format!("{path}[{index}]"), &expected[index], &told[index], differences);
            }
        }
        _ => differences.push(format!("{path} is {} instead of {}", shorten(told), shorten(expected))),
    }
}

fn find_method(call: &Call) -> MethodDescriptor {
    let (service, name) = call.request.method().split_once('/').expect("a method has a service");
    let service = DESCRIPTORS.get_service_by_name(&format!("earlybird.v1.{service}"));
    service
        .and_then(|service| service.methods().find(|method| method.name() == name))
        .expect("the API has the method")
}

fn describe_bytes(descriptor: MessageDescriptor, bytes: Bytes) -> String {
    shorten(&to_json(descriptor, bytes))
}

/// It works on another thread, because each hash map that a thread creates changes the order in its later ones.
fn to_json(descriptor: MessageDescriptor, bytes: Bytes) -> Value {
    let convert = || serde_json::to_value(DynamicMessage::decode(descriptor, bytes).ok()?).ok();
    let mut json = std::thread::scope(|scope| scope.spawn(convert).join().ok()?).unwrap_or_default();
    remove_unseeded(&mut json);
    json
}

fn remove_unseeded(json: &mut Value) {
    match json {
        Value::Object(fields) => {
            for (_, value) in fields.iter_mut().filter(|(key, _)| UNSEEDED_FIELDS.contains(&key.as_str())) {
                *value = "…".into();
            }
            fields.sort_keys();
            fields.values_mut().for_each(remove_unseeded);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_unseeded),
        _ => {}
    }
}

fn shorten(json: &Value) -> String {
    let text = json.to_string().replace('"', "").replace("performances/", "").replace("2027-01-15T", "");
    text.chars().take(MESSAGE_CHARS_MAX).collect()
}

fn describe_moment(moment: Moment) -> String {
    format!("{}.{:03} s", moment.ms / 1_000, moment.ms % 1_000)
}
