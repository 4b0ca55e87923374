//! Turns the response of a unary gRPC call into a Connect response.

use std::collections::BTreeMap;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use bytes::Bytes;
use http::header::{CONTENT_TYPE, RETRY_AFTER, X_CONTENT_TYPE_OPTIONS};
use http::{HeaderMap, HeaderValue, Response, StatusCode};
use http_body_util::BodyExt as _;
use prost::Message as _;
use prost_reflect::{DynamicMessage, MessageDescriptor};
use serde::Serialize;
use serde_json::{Value, json};
use tonic::body::Body;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use super::request::{BodyFormat, PREFIX_BYTES};
use crate::api::listener::challenge::set_status;

pub(super) async fn translate_response(
    response: Response<Body>,
    descriptor: MessageDescriptor,
    format: BodyFormat,
) -> Response<Bytes> {
    let (head, body) = response.into_parts();
    let written = match find_error(&head.headers) {
        Some(status) => Err(status),
        None => read_message(body).await.and_then(|message| write_message(message, descriptor, format)),
    };
    written.map_or_else(|status| write_error(&status), |body| respond(format, body))
}

fn find_error(headers: &HeaderMap) -> Option<Status> {
    Status::from_header_map(headers).filter(|status| status.code() != Code::Ok)
}

/// The only message of a response, without its prefix.
async fn read_message(body: Body) -> Result<Bytes, Status> {
    let collected = body.collect().await?;
    if let Some(status) = collected.trailers().and_then(find_error) {
        return Err(status);
    }
    let framed = collected.to_bytes();
    if framed.len() < PREFIX_BYTES {
        return Err(Status::unavailable("the response was cut off"));
    }
    Ok(framed.slice(PREFIX_BYTES..))
}

fn write_message(message: Bytes, descriptor: MessageDescriptor, format: BodyFormat) -> Result<Bytes, Status> {
    if format == BodyFormat::Protobuf {
        return Ok(message);
    }
    let failed =
        |error: &dyn std::error::Error| Status::internal(format!("the response has no JSON form: {error}"));
    let decoded = DynamicMessage::decode(descriptor, &message[..]).map_err(|error| failed(&error))?;
    let mut json = serde_json::to_vec(&decoded).map_err(|error| failed(&error))?;
    json.push(b'\n');
    Ok(Bytes::from_owner(JsonFrame { json, _binary: message }))
}

/// A response in JSON. It keeps the binary message, and so its share of the memory budget, until it has been sent.
struct JsonFrame {
    json: Vec<u8>,
    _binary: Bytes,
}

impl AsRef<[u8]> for JsonFrame {
    fn as_ref(&self) -> &[u8] {
        &self.json
    }
}

/// The error of Connect. Its `details` are in Base64, so their facts are repeated as plain fields, which Connect clients ignore.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ConnectError<'s> {
    code: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<&'s str>,
    message: &'s str,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    metadata: BTreeMap<&'s String, &'s String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    retry_delay_ms: Option<u64>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    details: Vec<Value>,
}

pub(super) fn write_error(status: &Status) -> Response<Bytes> {
    let (code, http_status) = describe_code(status.code());
    let known = status.get_error_details();
    // Rounded up, so that no client tries again too early.
    let delay = known.retry_info().and_then(|info| info.retry_delay);
    let delay_ms = delay.map(|delay| u64::try_from(delay.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX));
    let details = tonic_types::pb::Status::decode(status.details()).unwrap_or_default().details;
    let write_detail = |detail: &prost_types::Any| {
        let value = STANDARD_NO_PAD.encode(&detail.value);
        json!({"type": detail.type_url.rsplit('/').next(), "value": value})
    };
    let error = ConnectError {
        code,
        reason: known.error_info().map(|info| info.reason.as_str()),
        message: status.message(),
        metadata: known.error_info().iter().flat_map(|info| &info.metadata).collect(),
        retry_delay_ms: delay_ms,
        details: details.iter().map(write_detail).collect(),
    };
    let json = serde_json::to_string(&error).expect("an error has only texts and numbers");
    let mut response = respond(BodyFormat::Json, (json + "\n").into());
    set_status(&mut response, http_status);
    if let Some(delay_ms) = delay_ms {
        response.headers_mut().insert(RETRY_AFTER, delay_ms.div_ceil(1_000).into());
    }
    response
}

fn respond(format: BodyFormat, body: Bytes) -> Response<Bytes> {
    let mut response = Response::new(body);
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(format.content_type()));
    response.headers_mut().insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

/// The name and the HTTP status that Connect gives a gRPC code.
fn describe_code(code: Code) -> (&'static str, StatusCode) {
    match code {
        Code::Cancelled => ("canceled", StatusCode::from_u16(499).unwrap_or(StatusCode::REQUEST_TIMEOUT)),
        Code::Ok | Code::Unknown => ("unknown", StatusCode::INTERNAL_SERVER_ERROR),
        Code::InvalidArgument => ("invalid_argument", StatusCode::BAD_REQUEST),
        Code::DeadlineExceeded => ("deadline_exceeded", StatusCode::GATEWAY_TIMEOUT),
        Code::NotFound => ("not_found", StatusCode::NOT_FOUND),
        Code::AlreadyExists => ("already_exists", StatusCode::CONFLICT),
        Code::PermissionDenied => ("permission_denied", StatusCode::FORBIDDEN),
        Code::ResourceExhausted => ("resource_exhausted", StatusCode::TOO_MANY_REQUESTS),
        Code::FailedPrecondition => ("failed_precondition", StatusCode::BAD_REQUEST),
        Code::Aborted => ("aborted", StatusCode::CONFLICT),
        Code::OutOfRange => ("out_of_range", StatusCode::BAD_REQUEST),
        Code::Unimplemented => ("unimplemented", StatusCode::NOT_IMPLEMENTED),
        Code::Internal => ("internal", StatusCode::INTERNAL_SERVER_ERROR),
        Code::Unavailable => ("unavailable", StatusCode::SERVICE_UNAVAILABLE),
        Code::DataLoss => ("data_loss", StatusCode::INTERNAL_SERVER_ERROR),
        Code::Unauthenticated => ("unauthenticated", StatusCode::UNAUTHORIZED),
    }
}
