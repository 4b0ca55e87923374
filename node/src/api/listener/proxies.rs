//! Recognises and refuses requests that a proxy has forwarded.
//!
//! A node without tokens trusts every caller on its machine. A proxy on that machine would extend the trust to its own
//! clients.

use http::header::CONTENT_TYPE;
use http::{Request, Response, Version};
use http_body_util::Full;
use tonic::Status;
use tonic::body::Body;

use super::connect::response::write_error;
use crate::api::errors::{Problem, Reason};

pub(crate) fn is_from_proxy<B>(request: &Request<B>) -> bool {
    // The plain `proxy_pass` of nginx adds no header, but speaks HTTP/1.0, which no client of the API does.
    request.version() < Version::HTTP_11
        || request.headers().keys().any(|name| is_proxy_header(name.as_str()))
}

fn is_proxy_header(name: &str) -> bool {
    name.starts_with("x-forwarded-") || matches!(name, "forwarded" | "via" | "x-real-ip")
}

/// Answers in the protocol of the request, so that its client shows the cause.
#[cold]
pub(crate) fn refuse_proxy<B>(request: &Request<B>) -> Response<Body> {
    let message =
        "without tokens, this node refuses requests from a proxy and those of HTTP/1.0: set auth.enabled";
    let status = Status::from(Problem::new(Reason::PermissionDenied, message));
    let content_type = request.headers().get(CONTENT_TYPE);
    match content_type.filter(|kind| kind.as_bytes().starts_with(b"application/grpc")) {
        Some(kind) => {
            let mut response = status.into_http();
            response.headers_mut().insert(CONTENT_TYPE, kind.clone());
            response
        }
        None => write_error(&status).map(|body| Body::new(Full::new(body))),
    }
}
