//! The answers of the shop, and their headers.

use std::io::Write as _;
use std::sync::{Arc, OnceLock};

use axum::body::Body;
use axum::response::Response;
use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use http::header::{
    ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_ENCODING, CONTENT_TYPE, ETAG, IF_NONE_MATCH,
    LOCATION, VARY,
};
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode};

const PACKED_FROM_BYTES: usize = 1_000;

#[derive(Clone)]
pub(crate) struct Answer {
    status: StatusCode,
    headers: HeaderMap,
    body: Bytes,
    /// Shared by all copies, so that a cached page is packed once.
    packed: Arc<OnceLock<Bytes>>,
}

impl Answer {
    pub(crate) fn new(content_type: &str, body: impl Into<Bytes>) -> Self {
        let answer = Self {
            status: StatusCode::OK,
            headers: HeaderMap::new(),
            body: body.into(),
            packed: Arc::default(),
        };
        answer.with(CONTENT_TYPE, content_type).with(CACHE_CONTROL, "no-store").with(VARY, "accept-encoding")
    }

    pub(crate) fn html(page: String) -> Self {
        Self::new("text/html; charset=utf-8", page)
    }

    pub(crate) fn json(value: &serde_json::Value) -> Self {
        Self::new("application/json", value.to_string())
    }

    pub(crate) fn go_to(location: &str) -> Self {
        Self::html(String::new()).with_status(StatusCode::SEE_OTHER).with(LOCATION, location)
    }

    /// The name must have only letters, digits, hyphens and dots.
    pub(crate) fn with_file_name(self, name: &str) -> Self {
        self.with(CONTENT_DISPOSITION, &format!("attachment; filename=\"{name}\""))
    }

    /// Empty unless it leads to another page.
    pub(crate) fn location(&self) -> &str {
        self.headers.get(LOCATION).and_then(|value| value.to_str().ok()).unwrap_or_default()
    }

    pub(crate) fn body(&self) -> &[u8] {
        &self.body
    }

    pub(crate) fn with_status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }

    /// A value with a line break is left out.
    pub(crate) fn with(mut self, name: HeaderName, value: &str) -> Self {
        if let Ok(value) = HeaderValue::from_bytes(value.as_bytes()) {
            self.headers.insert(name, value);
        }
        self
    }

    pub(crate) fn into_response(mut self, request: &HeaderMap) -> Response {
        let accepts_gzip = request
            .get(ACCEPT_ENCODING)
            .and_then(|value| value.to_str().ok())
            .is_some_and(|names| names.contains("gzip"));
        if self.headers.get(ETAG).is_some_and(|etag| request.get(IF_NONE_MATCH) == Some(etag)) {
            (self.status, self.body) = (StatusCode::NOT_MODIFIED, Bytes::new());
        } else if accepts_gzip && self.body.len() >= PACKED_FROM_BYTES {
            // A buyer's own page is packed for one response only.
            let level = if self.headers[CACHE_CONTROL] == "no-store" {
                Compression::new(2)
            } else {
                Compression::default()
            };
            self.body = self.packed.get_or_init(|| pack(&self.body, level)).clone();
            self = self.with(CONTENT_ENCODING, "gzip");
        }
        let mut response = Response::new(Body::from(self.body));
        (*response.status_mut(), *response.headers_mut()) = (self.status, self.headers);
        response
    }
}

fn pack(body: &[u8], level: Compression) -> Bytes {
    let mut encoder = GzEncoder::new(Vec::new(), level);
    encoder.write_all(body).and_then(|()| encoder.finish()).expect("writing to memory does not fail").into()
}
