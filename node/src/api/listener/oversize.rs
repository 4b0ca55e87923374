//! Rewrites the error for a seating plan that is longer than the transport accepts. The transport refuses it before it
//! is decoded, with a message that names neither the field nor its limit.

use earlybird_core::catalog::PLAN_BYTES_MAX;
use http::Response;
use tonic::body::Body;
use tonic::{Code, Status};

use crate::api::errors::{Problem, Reason};

/// The paths of the calls with a seating plan.
pub(crate) const IMPORTS: [&str; 2] =
    ["/earlybird.v1.Catalog/ImportVenue", "/earlybird.v1.Catalog/PreviewVenue"];

/// Returns the response to an import unchanged, or the API's own error if the plan was too long.
pub(crate) fn explain_oversize(response: Response<Body>) -> Response<Body> {
    // No other error of an import is OUT_OF_RANGE. The status of a request that the transport refuses is in the headers.
    match Status::from_header_map(response.headers()) {
        Some(status) if status.code() == Code::OutOfRange => too_long().into_http(),
        _ => response,
    }
}

fn too_long() -> Status {
    let description =
        format!("the seating plan is too long; at most {PLAN_BYTES_MAX} bytes (32 MiB) are accepted");
    Problem::new(Reason::InvalidVenue, "").with_field("seating_plan", description).into()
}
