//! A public resource as it is sent: its encodings, and the headers for caches and other origins.

use std::io::Write as _;

use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use http::header::{
    ACCEPT_ENCODING, ACCESS_CONTROL_ALLOW_ORIGIN, ACCESS_CONTROL_EXPOSE_HEADERS, CACHE_CONTROL,
    CONTENT_ENCODING, CONTENT_TYPE, ETAG, IF_NONE_MATCH, RETRY_AFTER, VARY,
};
use http::{HeaderMap, HeaderValue, Response, StatusCode};
use tonic::{Code, Status};

const COMPRESSED_FROM_BYTES: usize = 1_000;

/// A resource, and the version by which it is known.
#[derive(Clone)]
pub(super) struct Found {
    pub(super) tag: String,
    pub(super) packing: Packing,
    pub(super) body: Bytes,
    pub(super) gzip: Option<Bytes>,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Packing {
    Json,
    Binary,
}

/// None for a short body.
pub(super) fn compress(body: &[u8]) -> Option<Vec<u8>> {
    let mut encoder =
        (body.len() >= COMPRESSED_FROM_BYTES).then(|| GzEncoder::new(Vec::new(), Compression::new(4)))?;
    encoder.write_all(body).and_then(|()| encoder.finish()).ok()
}

pub(super) fn send_found(found: Result<Found, Status>, request: &HeaderMap) -> Response<Bytes> {
    let mut response = found.map_or_else(|status| send_error(&status), |found| send_resource(found, request));
    response.headers_mut().insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    response
}

fn send_resource(Found { tag, packing, body, gzip }: Found, request: &HeaderMap) -> Response<Bytes> {
    let list = |name| {
        request.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default().split(',').map(str::trim)
    };
    let gzip = gzip.filter(|_| list(ACCEPT_ENCODING).any(|coding| coding == "gzip"));
    let mut response = Response::builder()
        .header(CACHE_CONTROL, "public, max-age=1")
        .header(VARY, "accept-encoding")
        .header(ACCESS_CONTROL_EXPOSE_HEADERS, "etag")
        .header(ETAG, format!("{}{tag}", if gzip.is_some() { "W/" } else { "" }));
    let response = if list(IF_NONE_MATCH).any(|known| known.trim_start_matches("W/") == tag) {
        response.status(StatusCode::NOT_MODIFIED).body(Bytes::new())
    } else {
        if gzip.is_some() {
            response = response.header(CONTENT_ENCODING, "gzip");
        }
        let media_type = match packing {
            Packing::Json => "application/json",
            Packing::Binary => "application/octet-stream",
        };
        response.header(CONTENT_TYPE, media_type).body(gzip.unwrap_or(body))
    };
    response.unwrap_or_else(|error| send_error(&Status::internal(error.to_string())))
}

/// An error, with its message as text.
fn send_error(status: &Status) -> Response<Bytes> {
    let code = match status.code() {
        Code::NotFound => StatusCode::NOT_FOUND,
        Code::InvalidArgument => StatusCode::BAD_REQUEST,
        Code::Internal | Code::Unknown => StatusCode::INTERNAL_SERVER_ERROR,
        _ => StatusCode::SERVICE_UNAVAILABLE,
    };
    let mut response = Response::new(Bytes::from(format!("{}\n", status.message())));
    *response.status_mut() = code;
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static("text/plain; charset=utf-8"));
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    if code == StatusCode::SERVICE_UNAVAILABLE {
        response.headers_mut().insert(RETRY_AFTER, HeaderValue::from_static("1"));
    }
    response
}
