//! Writes the node's implementations of the server traits, which `node/src/api/services/handlers.rs` includes and explains.

use protox::prost_reflect::{DescriptorPool, MethodDescriptor};

use crate::names::in_snake_case;

/// Methods whose handler has another name than the method.
const OTHER_NAMES: [(&str, &str); 2] =
    [("SettlePayment", "settle_outside_payment"), ("SettleRefund", "settle_outside_refund")];

/// Routed methods with a `request_id` that have a handler. All others go straight to `run_mutation`, and must be a `Mutation`.
const WITH_HANDLER: [&str; 15] = [
    "AcceptTransfer",
    "CopyPerformance",
    "CorrectOrderContact",
    "CreateLongHold",
    "CreateScanner",
    "EndCampaign",
    "IssueComplimentary",
    "PostponePerformance",
    "ReleaseAllotment",
    "RevokeCoupon",
    "SellHold",
    "SubmitCheckout",
    "TransferTicket",
    "UpdateCheckout",
    "UpdatePerformance",
];

pub(crate) fn write_handlers(api: &DescriptorPool) -> String {
    let mut code = String::new();
    for service in api.services() {
        let (server, receiver) = find_server(service.name());
        let module = in_snake_case(service.name());
        code += &format!("impl v1::{module}_server::{} for {server} {{\n", service.name());
        for method in service.methods().filter(|method| !crate::SESSIONS.contains(&method.name())) {
            code += &write_method(&method, receiver);
        }
        code += "}\n";
    }
    code
}

/// Writes a function for `node/src/api/grpc_server.rs`. `Seating` and `Productions` have routes of their own there.
pub(crate) fn write_routes(api: &DescriptorPool) -> String {
    let mut code = "fn add_services(api: &mut NamedRoutes, services: &Services, max: usize) {\n".to_owned();
    let is_plain =
        |name: &str| find_server(name).0 == "Services" && !["Seating", "Productions"].contains(&name);
    for service in api.services().filter(|it| is_plain(it.name())) {
        let server = format!(
            "earlybird_proto::v1::{}_server::{}Server",
            in_snake_case(service.name()),
            service.name()
        );
        code += &format!("    api.add({server}::new(services.clone()).max_decoding_message_size(max));\n");
    }
    code + "}\n"
}

/// The type that implements a service, and where it finds its handlers.
fn find_server(service: &str) -> (&'static str, &'static str) {
    match service {
        "Browsers" => ("BrowsersService", "self"),
        "Catalog" | "Shows" => ("CatalogService", "self"),
        _ => ("Services", "self.0"),
    }
}

fn write_method(method: &MethodDescriptor, receiver: &str) -> String {
    let (name, mut stream) = (in_snake_case(method.name()), String::new());
    let [mut request, mut response] =
        [method.input(), method.output()].map(|it| format!("v1::{}", it.name()));
    if method.is_client_streaming() {
        request = format!("tonic::Streaming<{request}>");
    }
    if method.is_server_streaming() {
        response = format!("futures::stream::BoxStream<'static, Result<{response}, Status>>");
        stream = format!("    type {}Stream = {response};\n", method.name());
    }
    let other_name = OTHER_NAMES.iter().find(|(other, _)| *other == method.name());
    let handler = other_name.map_or(name.as_str(), |(_, handler)| handler);
    let body = if is_plain_mutation(method) {
        format!("{receiver}.run_mutation(request).await.map(Response::new)")
    } else {
        format!(
            "Ok(Response::new({receiver}.{handler}(&Caller::of_request(&request), FromRequest::from_request(request)).await?))"
        )
    };
    format!(
        "{stream}    async fn {name}(&self, request: Request<{request}>) -> Result<Response<{response}>, Status> {{\n        {body}\n    }}\n"
    )
}

fn is_plain_mutation(method: &MethodDescriptor) -> bool {
    let options = method.options();
    let rules = options.extensions().find(|(option, _)| option.name() == "rules");
    let rules = rules.and_then(|(_, rules)| rules.as_message());
    rules.is_some_and(|rules| rules.has_field_by_name("route_by"))
        && method.input().get_field_by_name("request_id").is_some()
        && !WITH_HANDLER.contains(&method.name())
}
