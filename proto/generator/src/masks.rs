//! Writes `copy_fields` for the messages that a request changes by an `update_mask`.

use std::collections::BTreeMap;

use protox::prost_reflect::{DescriptorPool, MessageDescriptor};

pub(crate) fn write_field_copies(api: &DescriptorPool) -> String {
    let requests = api.all_messages().filter(|request| request.get_field_by_name("update_mask").is_some());
    let fields: Vec<_> = requests.flat_map(|request| request.fields().collect::<Vec<_>>()).collect();
    let changed = fields.iter().filter_map(|field| field.kind().as_message().cloned());
    let own = changed
        .filter(|message| message.package_name() == "earlybird.v1" && !message.name().ends_with("Request"));
    let copies: BTreeMap<_, _> =
        own.map(|message| (message.name().to_owned(), write_copy(&message))).collect();
    copies.into_values().collect()
}

fn write_copy(message: &MessageDescriptor) -> String {
    let fields =
        message.fields().filter(|field| field.containing_oneof().is_none_or(|oneof| oneof.is_synthetic()));
    let arms: String = fields
        .map(|field| {
            format!("                \"{0}\" => self.r#{0}.clone_from(&from.r#{0}),\n", field.name())
        })
        .collect();
    format!(
        "impl {} {{
    /// Copies the named fields, except those of a `oneof`. The caller checks that each may be changed.
    pub fn copy_fields(&mut self, from: &Self, names: &[String]) {{
        for name in names {{
            match name.as_str() {{
{arms}                _ => {{}}
            }}
        }}
    }}
}}
",
        message.name()
    )
}
