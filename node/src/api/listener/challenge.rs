//! The challenge of an HTTP 401. RFC 9110 requires one, and some clients throw an exception without it.

use http::header::WWW_AUTHENTICATE;
use http::{HeaderValue, Response, StatusCode};

/// RFC 6750 requires at least one parameter.
const CHALLENGE: &str = "Bearer realm=\"earlybird\"";

/// Sets the status of a response, and the challenge if the status is 401.
pub(in crate::api) fn set_status<B>(response: &mut Response<B>, status: StatusCode) {
    *response.status_mut() = status;
    if status == StatusCode::UNAUTHORIZED {
        response.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static(CHALLENGE));
    }
}
