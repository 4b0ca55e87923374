//! Implements `Masked` for the messages that a request changes by a field mask, and for the messages inside them.

use std::collections::BTreeMap;

use protox::prost_reflect::{DescriptorPool, FieldDescriptor, MessageDescriptor};

pub(crate) fn write_field_copies(api: &DescriptorPool) -> String {
    let has_mask = |message: &MessageDescriptor| {
        ["update_mask", "stated"].iter().any(|mask| message.get_field_by_name(mask).is_some())
    };
    let mut waiting: Vec<_> = api.all_messages().filter(has_mask).flat_map(|it| list_inner(&it)).collect();
    let mut written = BTreeMap::new();
    while let Some(message) = waiting.pop() {
        if written.insert(message.name().to_owned(), write_masked(&message)).is_none() {
            waiting.extend(list_inner(&message));
        }
    }
    written.into_values().collect()
}

fn list_inner(message: &MessageDescriptor) -> Vec<MessageDescriptor> {
    message.fields().filter_map(|field| find_inner(&field)).collect()
}

/// The message of a field whose keys a path can name.
fn find_inner(field: &FieldDescriptor) -> Option<MessageDescriptor> {
    let is_single = !field.is_list() && !field.is_map() && find_oneof(field).is_none();
    let inner = field.kind().as_message().cloned()?;
    (is_single && inner.package_name() == "earlybird.v1").then_some(inner)
}

fn find_oneof(field: &FieldDescriptor) -> Option<String> {
    Some(field.containing_oneof().filter(|oneof| !oneof.is_synthetic())?.name().to_owned())
}

fn write_masked(message: &MessageDescriptor) -> String {
    let (mut paths, mut copies, mut comparisons) = (Vec::new(), String::new(), String::new());
    for field in message.fields() {
        let name = field.name();
        let own = format!("r#{}", find_oneof(&field).unwrap_or_else(|| name.to_owned()));
        paths.push(name.to_owned());
        copies += &format!("            (\"{name}\", None) => self.{own}.clone_from(&from.{own}),\n");
        comparisons += &format!("            (\"{name}\", None) => self.{own} == other.{own},\n");
        if let Some(inner) = find_inner(&field) {
            paths.extend(inner.fields().map(|key| format!("{name}.{}", key.name())));
            let arm = format!("            (\"{name}\", Some(key)) => crate::masked::");
            copies += &format!("{arm}copy_key(&mut self.{own}, from.{own}.as_ref(), key),\n");
            comparisons += &format!("{arm}has_same_key(self.{own}.as_ref(), other.{own}.as_ref(), key),\n");
        }
    }
    format!(
        "impl crate::Masked for {0} {{
    const PATHS: &[&str] = &{paths:?};

    fn copy_field(&mut self, from: &Self, path: &str) {{
        match crate::masked::split_path(path) {{
{copies}            _ => {{}}
        }}
    }}

    fn has_same(&self, other: &Self, path: &str) -> bool {{
        match crate::masked::split_path(path) {{
{comparisons}            _ => true,
        }}
    }}
}}
impl {0} {{
    /// Copies the named fields. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, paths: &[String]) {{
        for path in paths {{
            crate::Masked::copy_field(self, from, path);
        }}
    }}
}}
",
        message.name()
    )
}
