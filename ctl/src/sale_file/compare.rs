//! Tells in which fields two messages differ, in words for people.

use std::collections::{BTreeMap, BTreeSet};

use prost_reflect::prost::Message;
use prost_reflect::{DynamicMessage, FieldDescriptor, ReflectMessage as _, Value};

use super::fields::{find_message, is_writable};
use super::values::Notation;
use crate::failure::Failure;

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

/// The values of a message by their places.
type Texts = BTreeMap<TextPlace, Text>;

/// A field, or a part of a list, which may have no name. What people read is no key: there may be a category called 1.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct TextPlace {
    field: String,
    /// In the canonical notation.
    name: String,
    /// Which part of this name it is, from 1 on; 0 if it is no part of a list.
    count: usize,
}

struct Text {
    /// Decides whether the value has changed.
    canonical: String,
    /// The place, as it is shown.
    label: String,
    shown: String,
}

/// The fields that a file can state, and in which two versions of the message with this name differ. The order of a
/// list counts only if its parts have no names, such as the steps of refunds: the first that fits is taken.
pub(crate) fn compare<T: Message>(
    name: &str,
    [before, after]: [&T; 2],
    notation: &Notation<'_>,
) -> Result<Vec<FieldChange>, Failure> {
    let list_texts = |version: &T| {
        let (mut message, mut texts) = (DynamicMessage::new(find_message(name)?), Texts::new());
        message.transcode_from(version).map_err(Failure::failed)?;
        describe(&message, "", notation, &mut texts);
        Ok::<_, Failure>(texts)
    };
    let (before, after) = (list_texts(before)?, list_texts(after)?);
    let places: BTreeSet<&TextPlace> = before.keys().chain(after.keys()).collect();
    let changes = places.into_iter().filter_map(|place| {
        let texts = [before.get(place), after.get(place)];
        let [old, new] = texts.map(|text| text.map_or("", |text| &text.canonical));
        let field = texts.into_iter().flatten().next().filter(|_| old != new)?.label.clone();
        let [before, after] = texts.map(|text| text.map(|text| text.shown.clone()).unwrap_or_default());
        Some(FieldChange { field, before, after })
    });
    Ok(changes.collect())
}

fn describe(message: &DynamicMessage, outer: &str, notation: &Notation<'_>, texts: &mut Texts) {
    let descriptor = message.descriptor();
    for (field, value) in message.fields().filter(|(field, _)| is_writable(descriptor.name(), field.name())) {
        let path = format!("{outer}{}", field.name());
        match value {
            Value::Message(inner) if notation.write_single_value(inner).is_none() => {
                describe(inner, &format!("{path}."), notation, texts);
            }
            Value::List(items) => describe_list(items, &field, &path, notation, texts),
            value => {
                let text = Text {
                    canonical: Notation::Canonical.write_value(value, &field),
                    label: format!("{outer}{}", notation.write_field_name(&field)),
                    shown: notation.write_value(value, &field),
                };
                texts.insert(TextPlace { field: path, name: String::new(), count: 0 }, text);
            }
        }
    }
}

fn describe_list(
    items: &[Value],
    list: &FieldDescriptor,
    path: &str,
    notation: &Notation<'_>,
    texts: &mut Texts,
) {
    let write = |item| (Notation::Canonical.write_item(item, list), notation.write_item(item, list));
    let mut parts: Vec<((String, String), (String, String))> = items.iter().map(write).collect();
    if parts.iter().any(|((name, _), _)| !name.is_empty()) {
        parts.sort_unstable();
    }
    let mut last = (String::new(), 0);
    for ((name, canonical), (shown_name, shown)) in parts {
        // Several parts may have one name, such as phases of the general sale.
        let count = if last.0 == name { last.1 + 1 } else { 1 };
        last = (name.clone(), count);
        let label = match (shown_name.as_str(), count) {
            ("", _) => format!("{path} {count}"),
            (_, 1) => format!("{path} {shown_name}"),
            _ => format!("{path} {shown_name} {count}"),
        };
        texts.insert(TextPlace { field: path.to_owned(), name, count }, Text { canonical, label, shown });
    }
}
