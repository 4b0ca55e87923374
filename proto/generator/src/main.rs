//! Writes `proto/src/generated/` from the protocol files: `make proto`. The compiler is written in Rust, so protoc need not be installed.
//!
//! What it writes is committed. As a build script it would add the compiler to everybody's first build.

mod handlers;
mod masks;
mod methods;
mod names;
mod requests;
mod unary_calls;

use std::error::Error;
use std::path::{Path, PathBuf};

use prost_types::FileDescriptorSet;
use prost_types::field_descriptor_proto::{Label, Type};
use protox::prost_reflect::DescriptorPool;

use crate::names::in_rust;
use crate::unary_calls::{shorten_client_calls, shorten_unary_calls};

const FILES: [&str; 30] = [
    "catalog",
    "shows",
    "apply_show",
    "seating",
    "waitlist",
    "orders",
    "admin",
    "members",
    "coupons",
    "jobs",
    "payments",
    "cluster",
    "browsers",
    "changes",
    "webhooks",
    "allotments",
    "access_codes",
    "box_office",
    "tickets",
    "check_ins",
    "waiting_rooms",
    "ballots",
    "api_keys",
    "staff",
    "mail",
    "contacts",
    "order_contacts",
    "checkouts",
    "sign_in",
    "reason",
];

/// Each server chooses the codec of these methods, so the server traits lack them (`src/session.rs`).
const SESSIONS: [&str; 2] = ["Session", "BatchSession"];

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/..");
const GENERATED: &str = "src/generated";

fn main() -> Result<(), Box<dyn Error>> {
    generate_code(&Path::new(ROOT).join(GENERATED))
}

fn generate_code(out: &Path) -> Result<(), Box<dyn Error>> {
    let root = Path::new(ROOT).canonicalize()?;
    std::fs::create_dir_all(out)?;
    let files: Vec<PathBuf> =
        FILES.iter().map(|name| root.join(format!("earlybird/v1/{name}.proto"))).collect();

    let mut compiler = protox::Compiler::new([&root])?;
    compiler.include_source_info(true).include_imports(true).open_files(&files)?;
    std::fs::write(out.join("methods.rs"), methods::write_method_table(&compiler.descriptor_pool())?)?;
    std::fs::write(out.join("handlers.rs"), handlers::write_handlers(&compiler.descriptor_pool()))?;
    std::fs::write(out.join("routes.rs"), handlers::write_routes(&compiler.descriptor_pool()))?;
    std::fs::write(out.join("masks.rs"), masks::write_field_copies(&compiler.descriptor_pool()))?;
    std::fs::write(out.join("requests.rs"), requests::write_request_enum(&compiler.descriptor_pool()))?;
    std::fs::write(out.join("rpcs.rs"), requests::write_rpcs(&compiler.descriptor_pool()))?;
    std::fs::write(out.join("earlybird.bin"), compiler.encode_file_descriptor_set())?;
    std::fs::write(out.join("reasons.rs"), codes_of_reasons(&compiler.descriptor_pool())?)?;
    let mut descriptors = compiler.file_descriptor_set();
    let without_comments = compiler.include_source_info(false).encode_file_descriptor_set();
    std::fs::write(out.join("without_comments.bin"), without_comments)?;
    // No request or response uses the types of the option.
    descriptors.file.retain(|file| file.name() != "earlybird/v1/options.proto");
    take_as_bytes(&mut descriptors, "SeatMapDelta", "changes", Label::Optional)?;
    take_as_bytes(&mut descriptors, "SeatMapDelta", "free_seats_changes", Label::Optional)?;
    take_as_bytes(&mut descriptors, "ReadChangesResponse", "changes", Label::Repeated)?;
    let peers = protox::compile([root.join("earlybird/cluster/v1/peer.proto")], [&root])?;
    tonic_prost_build::configure().out_dir(out).compile_fds(peers)?;
    for rewrite in [unbox_methods, shorten_unary_calls, shorten_client_calls] {
        rewrite(&out.join("earlybird.cluster.v1.rs"))?;
    }
    compile_servers(&out.join("servers"), descriptors.clone())?;
    tonic_prost_build::configure()
        .build_server(false)
        .out_dir(out)
        .bytes(".earlybird.v1.SeatMap.states")
        .bytes(".earlybird.v1.SeatMapDelta.changes")
        .bytes(".earlybird.v1.SeatMapDelta.free_seats_changes")
        .bytes(".earlybird.v1.ReadChangesResponse.changes")
        .bytes(".earlybird.v1.ImportVenueRequest.seating_plan")
        // Replies are moved often, and few have an order, which is large.
        .boxed(".earlybird.v1.SessionResponse.result.order")
        // The JSON of `earlybird audit` and of `earlybirdctl audit` has these as they are.
        .type_attribute(".earlybird.v1.AuditCheck", "#[derive(serde::Serialize, serde::Deserialize)]")
        .type_attribute(".earlybird.v1.AuditMoney", "#[derive(serde::Serialize, serde::Deserialize)]")
        .skip_debug(["earlybird.v1.RefundAccount", "earlybird.v1.Receiver"])
        .compile_fds(descriptors)?;
    shorten_client_calls(&out.join("earlybird.v1.rs"))
}

/// Compiles what servers implement.
fn compile_servers(out: &Path, mut descriptors: FileDescriptorSet) -> Result<(), Box<dyn Error>> {
    let mut services = descriptors.file.iter_mut().flat_map(|file| &mut file.service);
    let seating = services.find(|service| service.name() == "Seating").ok_or("there is no Seating")?;
    seating.method.retain(|method| !SESSIONS.contains(&method.name()));
    std::fs::create_dir_all(out)?;
    tonic_prost_build::configure()
        .build_client(false)
        .codec_path("crate::server_codec::ServerCodec")
        .extern_path(".earlybird.v1", "crate::v1")
        .out_dir(out)
        .compile_fds(descriptors)?;
    unbox_methods(&out.join("earlybird.v1.rs"))?;
    shorten_unary_calls(&out.join("earlybird.v1.rs"))
}

/// Rewrites the traits of servers so that a plain `async fn` implements each method. With `async_trait` a call allocates once more, and the
/// compiler proves anew for each method that all of the node is `Send`.
fn unbox_methods(file: &Path) -> Result<(), Box<dyn Error>> {
    let code = std::fs::read_to_string(file)?.replace("    #[async_trait]\n", "");
    // Those of clients are `pub`.
    let mut parts = code.split("  async fn ");
    let mut unboxed = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (method, rest) = part.split_once(';').ok_or("a method has no end")?;
        let (head, output) = method.split_once(" -> ").ok_or("a method returns nothing")?;
        unboxed += &format!("  fn {head} -> impl Future<Output = {output}> + Send;{rest}");
    }
    Ok(std::fs::write(file, unboxed)?)
}

/// Makes a field one of bytes, in the generated code alone: on the wire, packed numbers are the same as one value of bytes, and messages
/// as several. So the server encodes what is new once for all who watch. What clients are told of the API is as written.
fn take_as_bytes(
    descriptors: &mut FileDescriptorSet,
    message: &str,
    field: &str,
    label: Label,
) -> Result<(), Box<dyn Error>> {
    let mut messages = descriptors.file.iter_mut().flat_map(|file| &mut file.message_type);
    let found = messages.find(|found| found.name() == message);
    let found = found.and_then(|found| found.field.iter_mut().find(|found| found.name() == field));
    let found = found.ok_or_else(|| format!("there is no {message}.{field}"))?;
    found.set_type(Type::Bytes);
    found.set_label(label);
    found.type_name = None;
    Ok(())
}

/// Writes down in Rust which gRPC code each reason comes with, as `reason.proto` says.
fn codes_of_reasons(api: &DescriptorPool) -> Result<String, Box<dyn Error>> {
    let reasons = api.get_enum_by_name("earlybird.v1.Reason").ok_or("there is no Reason")?;
    let option = api.get_extension_by_name("earlybird.v1.code").ok_or("there is no option code")?;
    let (mut all, mut codes) = (String::new(), String::new());
    for reason in reasons.values() {
        let name = in_rust(reason.name().trim_start_matches("REASON_"));
        let options = reason.options();
        let code = options.get_extension(&option);
        let code = code.as_str().filter(|code| !code.is_empty());
        let code = in_rust(code.ok_or_else(|| format!("{} has no code", reason.name()))?);
        all += &format!("Self::{name}, ");
        codes += &format!("Self::{name} => ::tonic::Code::{code}, ");
    }
    Ok(format!(
        "impl Reason {{
            /// All of them, each at the place of its number.
            pub const ALL: &[Self] = &[{all}];
            /// The gRPC code that the reason comes with.
            pub const fn code(self) -> ::tonic::Code {{ match self {{ {codes} }} }}
        }}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_committed_code_is_what_the_protocol_files_give() {
        let (fresh, committed) = (tempfile::tempdir().unwrap(), Path::new(ROOT).join(GENERATED));
        generate_code(fresh.path()).unwrap();
        let files = [
            "earlybird.bin",
            "without_comments.bin",
            "earlybird.cluster.v1.rs",
            "earlybird.v1.rs",
            "handlers.rs",
            "masks.rs",
            "methods.rs",
            "reasons.rs",
            "requests.rs",
            "routes.rs",
            "rpcs.rs",
            "servers/earlybird.v1.rs",
        ];
        for file in files {
            let read = |folder: &Path| std::fs::read(folder.join(file)).unwrap();
            assert!(
                read(fresh.path()) == read(&committed),
                "proto/{GENERATED}/{file} is out of date: make proto"
            );
        }
    }
}
