//! Identity providers: their keys, their claims, and the settings that the manual gives for them.

mod api_keys;
mod claims;
mod customers;
mod issuer;
mod keys;
mod long_subjects;
mod office;
mod providers;
mod revocation;
mod signing;
mod staff;

use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::members_client::MembersClient;
use serde_json::{Value, json};
use tempfile::NamedTempFile;
use tonic::{Code, Request, Status};

use crate::support::{Options, Server};

/// An `exp` in the year 2100.
const FAR_FUTURE_S: u64 = 4_102_444_800;

fn write_file(content: &str) -> NamedTempFile {
    let file = NamedTempFile::new().expect("a file");
    std::fs::write(&file, content).expect("a file");
    file
}

/// Starts a node with this configuration file.
async fn start_node(config: &str, options: Options) -> Server {
    let file = write_file(config);
    Server::start_with(options.with("EARLYBIRD_CONFIG", file.path().to_str().expect("a path"))).await
}

/// Each role is granted by its own name, for all organisers.
const OWN_ROLE_NAMES: &str =
    r#"role_names = { buyer = "buyer", bff = "bff", admin = "admin", house = ["bff", "admin"] }"#;

/// An `[auth]` section for the audience of [`buyer_claims`].
fn auth_section(issuer: &str, more: &str) -> String {
    let role_names = if more.contains("role_names") { "" } else { OWN_ROLE_NAMES };
    format!("[auth]\nenabled = true\nissuer = {issuer:?}\naudience = \"seats\"\n{role_names}\n{more}\n")
}

fn buyer_claims(issuer: &str) -> Value {
    json!({"iss": issuer, "aud": "seats", "sub": "ann", "exp": FAR_FUTURE_S, "roles": ["buyer"]})
}

fn with_token<T>(token: &str, message: T) -> Request<T> {
    let mut request = Request::new(message);
    request.metadata_mut().insert("authorization", format!("Bearer {token}").parse().expect("a header"));
    request
}

/// Makes a call that every valid token may make.
async fn call(server: &Server, token: &str) -> Result<(), Status> {
    let request = with_token(token, v1::ListVenuesRequest::default());
    CatalogClient::new(server.channel()).list_venues(request).await.map(drop)
}

fn is_allowed<T>(result: Result<T, Status>) -> bool {
    result.err().is_none_or(|status| !matches!(status.code(), Code::PermissionDenied | Code::Unauthenticated))
}

async fn acts_for(server: &Server, token: &str, buyer: &str) -> bool {
    let request = with_token(token, v1::GetMemberRequest { member_id: buyer.into() });
    is_allowed(MembersClient::new(server.channel()).get_member(request).await)
}

async fn sees_organiser(server: &Server, token: &str, organiser: &str) -> bool {
    let request = with_token(token, v1::GetVenueRequest { name: format!("venues/{organiser}--club") });
    is_allowed(CatalogClient::new(server.channel()).get_venue(request).await)
}

/// The highest of `buyer`, `bff` and `admin` that a token has, or the message of its refusal.
async fn find_role(server: &Server, token: &str) -> String {
    if let Err(status) = call(server, token).await {
        return status.message().to_owned();
    }
    let import = v1::ImportVenueRequest { venue_id: "blue--club".into(), ..Default::default() };
    if is_allowed(CatalogClient::new(server.channel()).import_venue(with_token(token, import)).await) {
        return "admin".to_owned();
    }
    if acts_for(server, token, "another-buyer").await { "bff" } else { "buyer" }.to_owned()
}
