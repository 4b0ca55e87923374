//! Writes the response of a failed gRPC call. In an on-sale nearly all calls fail, so this takes fewer allocations than tonic.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use bytes::Bytes;
use http::header::CONTENT_TYPE;
use http::{HeaderValue, Response};
use tonic::Status;
use tonic::body::Body;
use tonic::metadata::GRPC_CONTENT_TYPE;

const CODES: [&str; 17] =
    ["0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12", "13", "14", "15", "16"];

/// The headers are those of [`Status::into_http`]. The status is not always among the extensions.
pub(crate) fn write_refusal(status: Status) -> Response<Body> {
    let (message, details) = (status.message(), status.details());
    if message.is_empty() || details.is_empty() || !status.metadata().is_empty() {
        return status.into_http();
    }
    let mut texts = Vec::with_capacity(3 * message.len() + 2 * details.len());
    for byte in message.bytes() {
        match byte {
            b'a'..=b'z' | b'A'..=b'Z' | b'&'..=b';' | b'_' => texts.push(byte),
            b' ' => texts.extend_from_slice(b"%20"),
            _ => return status.into_http(),
        }
    }
    let message_bytes = texts.len();
    texts.resize(message_bytes + (4 * details.len()).div_ceil(3), 0);
    STANDARD_NO_PAD.encode_slice(details, &mut texts[message_bytes..]).expect("the length is that of Base64");

    let (mut texts, mut response) = (Bytes::from(texts), Response::new(Body::empty()));
    let to_value = |text: Bytes| HeaderValue::from_maybe_shared(text).expect("the text is printable ASCII");
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, GRPC_CONTENT_TYPE);
    headers.insert(Status::GRPC_STATUS, HeaderValue::from_static(CODES[status.code() as usize]));
    headers.insert(Status::GRPC_MESSAGE, to_value(texts.split_to(message_bytes)));
    headers.insert(Status::GRPC_STATUS_DETAILS, to_value(texts));
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_status_gets_the_headers_that_tonic_gives() {
        for (byte, length) in (0..=u8::MAX).flat_map(|byte| (0..8).map(move |length| (byte, length))) {
            let (code, message) =
                (i32::from(byte % 17).into(), format!("seat {} is taken", char::from(byte)));
            let mut status = Status::with_details(code, message, vec![byte; length].into());
            if length == 7 {
                status.metadata_mut().insert("retry-after", 1.into());
            }
            assert_eq!(write_refusal(status.clone()).headers(), status.into_http::<Body>().headers());
        }
    }
}
