//! Writes what clients need to know about each request: its method, and the type of its response.

use std::collections::HashSet;

use protox::prost_reflect::{DescriptorPool, MethodDescriptor};

/// Writes the implementations of `Rpc` and `PagedRpc`, which `proto/src/methods.rs` includes.
pub(crate) fn write_rpcs(api: &DescriptorPool) -> String {
    let write = |method: &MethodDescriptor| {
        format!(
            "impl Rpc for v1::{} {{ type Response = v1::{}; const PATH: &'static str = \"/{}/{}\"; }}\n",
            method.input().name(),
            method.output().name(),
            method.parent_service().full_name(),
            method.name()
        ) + &write_paged_rpc(method).unwrap_or_default()
    };
    list_methods(api).iter().map(write).collect()
}

/// `None` unless the method lists one type of message, page by page.
fn write_paged_rpc(method: &MethodDescriptor) -> Option<String> {
    let (request, response) = (method.input(), method.output());
    request.get_field_by_name("page_size").and(response.get_field_by_name("next_page_token"))?;
    let lists: Vec<_> = response.fields().filter(|field| field.is_list()).collect();
    let [list] = lists.as_slice() else { return None };
    let item = list.kind().as_message().filter(|item| item.parent_message().is_none())?.name().to_owned();
    let (request, list) = (request.name(), list.name());
    Some(format!(
        "impl PagedRpc for v1::{request} {{
    type Item = v1::{item};
    fn page_size_mut(&mut self) -> &mut i32 {{ &mut self.page_size }}
    fn page_token_mut(&mut self) -> &mut String {{ &mut self.page_token }}
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) {{ (page.{list}, page.next_page_token) }}
}}
"
    ))
}

/// Writes the enum of all requests, which `tools/sim/src/methods.rs` includes.
pub(crate) fn write_request_enum(api: &DescriptorPool) -> String {
    let [mut variants, mut names, mut ids, mut encodings, mut conversions] = [const { String::new() }; 5];
    for method in list_methods(api) {
        let (service, name, request) = (method.parent_service(), method.name(), method.input());
        let (service, message) = (service.name(), request.name());
        variants += &format!("    {name}(v1::{message}),\n");
        names += &format!("            Self::{name}(_) => \"{service}/{name}\",\n");
        if request.get_field_by_name("request_id").is_some() {
            ids += &format!("            Self::{name}(sent) => Some(&sent.request_id),\n");
        }
        encodings += &format!("            Self::{name}(sent) => sent.encode_to_vec().into(),\n");
        conversions += &format!(
            "impl From<v1::{message}> for Request {{ fn from(sent: v1::{message}) -> Self {{ Self::{name}(sent) }} }}\n"
        );
    }
    format!(
        "#[derive(Clone)]
#[allow(clippy::large_enum_variant, reason = \"requests are shared, not moved\")]
#[allow(clippy::enum_variant_names, reason = \"they are the names of the methods\")]
pub(crate) enum Request {{
{variants}}}

impl Request {{
    /// For example `Seating/HoldSeats`.
    pub(crate) fn method(&self) -> &'static str {{
        match self {{
{names}        }}
    }}

    pub(crate) fn id(&self) -> Option<&str> {{
        match self {{
{ids}            _ => None,
        }}
    }}

    pub(crate) fn encode(&self) -> Bytes {{
        match self {{
{encodings}        }}
    }}
}}

{conversions}"
    )
}

/// One method for each type of request. Of two methods that share a type, the first in the protocol file counts.
fn list_methods(api: &DescriptorPool) -> Vec<MethodDescriptor> {
    let mut seen = HashSet::new();
    let methods = api.services().flat_map(|service| service.methods().collect::<Vec<_>>());
    methods.filter(|method| seen.insert(method.input().full_name().to_owned())).collect()
}
