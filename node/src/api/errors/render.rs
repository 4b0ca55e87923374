//! Writes a problem as a gRPC status, and as an error of a session.

use std::borrow::Cow;
use std::collections::HashMap;

use earlybird_proto::v1::SessionError;
use tonic::Status;

use super::details::{StatusDetails, write_details};
use super::{Detail, Problem};

impl From<Problem> for Status {
    fn from(problem: Problem) -> Self {
        let details = write_details(&problem);
        Self::with_details(problem.reason.code(), problem.message, details.into())
    }
}

/// The status of a call that ended before its first message. A response has it as a value, or else in its headers.
pub(crate) fn find_status<B>(response: &http::Response<B>) -> Option<Cow<'_, Status>> {
    let value = response.extensions().get().map(Cow::Borrowed);
    value.or_else(|| Status::from_header_map(response.headers()).map(Cow::Owned))
}

/// The reason in a status, if the status comes from an earlybird server.
pub(crate) fn reason_of(status: &Status) -> Option<String> {
    StatusDetails::read(status).reason().map(str::to_owned)
}

impl From<Problem> for SessionError {
    fn from(problem: Problem) -> Self {
        Self {
            code: problem.reason.code() as i32,
            reason: problem.reason.as_str_name().to_owned(),
            message: problem.message.into_owned(),
            seats: problem.seats.iter().map(|seat| seat.0).collect(),
            retry_delay_ms: problem.retry_delay.map_or(0, |delay| {
                // Rounded up, so that no client tries again too early.
                u32::try_from(delay.as_nanos().div_ceil(1_000_000)).unwrap_or(u32::MAX)
            }),
            metadata: all_metadata(problem.metadata, problem.detail.as_deref()),
        }
    }
}

/// The metadata of a problem, with the name of an invalid field: an error of a session has no `BadRequest` for it.
pub(super) fn all_metadata(
    metadata: Vec<(&'static str, String)>,
    detail: Option<&Detail>,
) -> HashMap<String, String> {
    let field = match detail {
        Some(Detail::Field { field, .. }) => Some(("field", field.clone().into_owned())),
        _ => None,
    };
    metadata.into_iter().chain(field).map(|(name, value)| (name.to_owned(), value)).collect()
}
