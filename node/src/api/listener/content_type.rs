//! Refuses requests that are no calls, before anything else is looked at.

use http::header::CONTENT_TYPE;
use http::{HeaderMap, Method};
use tonic::Status;

use crate::api::errors::Problem;

/// How the content types of calls begin. A page from anywhere may have its browser send others, without asking the node first.
const GRPC: &[u8] = b"application/grpc";

/// Checks that a request is a call.
///
/// # Errors
/// `INVALID_FIELD` with the name of the header.
pub(super) fn require_call(method: &Method, headers: &HeaderMap) -> Result<(), Status> {
    if headers.get(CONTENT_TYPE).is_none_or(|kind| !kind.as_bytes().starts_with(GRPC)) {
        return Err(Problem::invalid_field("content-type", "must be application/grpc").into());
    }
    // A proxy may repeat a GET, or answer it from its cache.
    if method != Method::POST {
        return Err(Problem::invalid_field(":method", "must be POST").into());
    }
    Ok(())
}
