//! Turns the response of a unary gRPC call into a Connect response.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use bytes::Bytes;
use earlybird_proto::json::{MessageShape, push_json_text};
use http::header::{CONTENT_TYPE, RETRY_AFTER, X_CONTENT_TYPE_OPTIONS};
use http::{HeaderMap, HeaderValue, Response, StatusCode};
use http_body_util::BodyExt as _;
use prost_reflect::DynamicMessage;
use tonic::body::Body;
use tonic::{Code, Status};

use super::request::{BodyFormat, PREFIX_BYTES};
use crate::api::errors::{StatusDetails, find_status};
use crate::api::listener::challenge::set_status;

/// Enough for a hold, or for its rejection.
const USUAL_JSON_BYTES: usize = 384;

pub(super) async fn translate_response(
    response: Response<Body>,
    shape: &MessageShape,
    format: BodyFormat,
) -> Response<Bytes> {
    if let Some(status) = find_status(&response).filter(|status| status.code() != Code::Ok) {
        return write_error(&status);
    }
    let written =
        read_message(response.into_body()).await.and_then(|message| write_message(message, shape, format));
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

fn write_message(message: Bytes, shape: &MessageShape, format: BodyFormat) -> Result<Bytes, Status> {
    if format == BodyFormat::Protobuf {
        return Ok(message);
    }
    let failed =
        |error: &dyn std::error::Error| Status::internal(format!("the response has no JSON form: {error}"));
    let mut json = Vec::with_capacity(USUAL_JSON_BYTES);
    if shape.write_json(&message, &mut json).is_none() {
        let decoded = DynamicMessage::decode(shape.descriptor.clone(), &message[..]);
        json =
            serde_json::to_vec(&decoded.map_err(|error| failed(&error))?).map_err(|error| failed(&error))?;
    }
    json.push(b'\n');
    Ok(Bytes::from_owner(JsonFrame { json, _binary: message }))
}

/// A response in JSON. It keeps the binary message, and so its share of the memory budget, until it has been sent.
#[derive(derive_more::AsRef)]
struct JsonFrame {
    #[as_ref([u8])]
    json: Vec<u8>,
    _binary: Bytes,
}

/// Writes the error of Connect. Its `details` are in Base64, so their facts are repeated as plain fields, which Connect clients
/// ignore.
pub(crate) fn write_error(status: &Status) -> Response<Bytes> {
    let (code, http_status) = describe_code(status.code());
    let details = StatusDetails::read(status);
    // Rounded up, so that no client tries again too early.
    let delay_ms = details
        .retry_delay
        .map(|delay| u64::try_from(delay.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX));
    let mut json = Vec::with_capacity(USUAL_JSON_BYTES);
    let push_field = |start: &str, text: &str, json: &mut Vec<u8>| {
        json.extend_from_slice(start.as_bytes());
        push_json_text(text, json);
    };
    json.extend_from_slice(br#"{"code":""#);
    json.extend_from_slice(code.as_bytes());
    json.push(b'"');
    if let Some(reason) = details.reason() {
        push_field(r#","reason":"#, reason, &mut json);
    }
    push_field(r#","message":"#, status.message(), &mut json);
    for (place, (name, value)) in details.metadata.iter().enumerate() {
        push_field(if place == 0 { r#","metadata":{"# } else { "," }, name, &mut json);
        push_field(":", value, &mut json);
    }
    json.extend((!details.metadata.is_empty()).then_some(b'}'));
    if let Some(delay_ms) = delay_ms {
        json.extend_from_slice(format!(r#","retryDelayMs":{delay_ms}"#).as_bytes());
    }
    for (place, (type_url, value)) in details.all.iter().enumerate() {
        let start = if place == 0 { r#","details":[{"type":"# } else { r#",{"type":"# };
        push_field(start, type_url.strip_prefix("type.googleapis.com/").unwrap_or(type_url), &mut json);
        json.extend_from_slice(br#","value":""#);
        push_base64(value, &mut json);
        json.extend_from_slice(br#""}"#);
    }
    json.extend((!details.all.is_empty()).then_some(b']'));
    json.extend_from_slice(b"}\n");
    let mut response = respond(BodyFormat::Json, json.into());
    set_status(&mut response, http_status);
    if let Some(delay_ms) = delay_ms {
        response.headers_mut().insert(RETRY_AFTER, delay_ms.div_ceil(1_000).into());
    }
    response
}

fn push_base64(bytes: &[u8], json: &mut Vec<u8>) {
    let start = json.len();
    json.resize(start + (bytes.len() * 4).div_ceil(3), 0);
    STANDARD_NO_PAD.encode_slice(bytes, &mut json[start..]).expect("four characters hold three bytes");
}

fn respond(format: BodyFormat, body: Bytes) -> Response<Bytes> {
    let mut response = Response::new(body);
    response.headers_mut().insert(CONTENT_TYPE, format.header_value());
    response.headers_mut().insert(X_CONTENT_TYPE_OPTIONS, const { HeaderValue::from_static("nosniff") });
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

#[cfg(test)]
#[path = "error_tests.rs"]
mod tests;
