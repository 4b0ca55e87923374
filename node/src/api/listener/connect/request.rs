//! Turns the body of a Connect request into one gRPC message.

use std::io::Read as _;

use bytes::{Bytes, BytesMut};
use earlybird_proto::json::MessageShape;
use flate2::bufread::MultiGzDecoder;
use http::header::CONTENT_TYPE;
use http::{HeaderMap, HeaderValue};
use http_body_util::{BodyExt as _, StreamBody};
use hyper::body::Frame;
use prost::Message as _;
use prost_reflect::{DynamicMessage, MessageDescriptor};
use tonic::Status;
use tonic::body::Body;

use crate::api::errors::{Problem, Reason};

/// The prefix of a gRPC message: a flag for compression, and the length.
pub(super) const PREFIX_BYTES: usize = 5;
const JSON: &str = "application/json";
const PROTOBUF: &str = "application/proto";
/// Most requests are shorter. A longer one makes its buffer grow.
const USUAL_MESSAGE_BYTES: usize = 256;
/// The longest explanation of invalid JSON. It can quote the request.
const CAUSE_CHARS_MAX: usize = 300;
/// The general JSON reader takes up to 300 bytes of memory for each value.
const JSON_VALUES_MAX: usize = 500_000;
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();
/// Messages of the JSON reader that do not say what to write instead, and their replacements.
const CLEARER_CAUSES: [(&str, &str); 4] = [
    ("invalid field mask", "expected camelCase names with commas, such as \"displayName,timeZone\","),
    ("failed to parse duration", "expected seconds, such as \"90s\","),
    ("number too small to fit in target type", "the number is out of range"),
    ("number too large to fit in target type", "the number is out of range"),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BodyFormat {
    Json,
    Protobuf,
}

impl BodyFormat {
    pub(super) fn of_headers(headers: &HeaderMap) -> Option<Self> {
        let value = headers.get(CONTENT_TYPE)?;
        if value == JSON {
            return Some(Self::Json);
        }
        let name = value.to_str().ok()?.split(';').next()?.trim();
        let formats = [(JSON, Self::Json), (PROTOBUF, Self::Protobuf)];
        formats.into_iter().find_map(|(known, format)| name.eq_ignore_ascii_case(known).then_some(format))
    }

    pub(super) fn header_value(self) -> HeaderValue {
        match self {
            Self::Json => const { HeaderValue::from_static(JSON) },
            Self::Protobuf => const { HeaderValue::from_static(PROTOBUF) },
        }
    }
}

/// The extension of a request whose body is still in the form of Connect.
#[derive(Clone)]
pub(in crate::api::listener) struct ConnectBody {
    pub(super) message: &'static MessageShape,
    pub(super) format: BodyFormat,
    pub(super) is_gzip: bool,
}

impl ConnectBody {
    pub(in crate::api::listener) fn is_json(&self) -> bool {
        self.format == BodyFormat::Json
    }

    /// A body with the same message in the form of gRPC. It fails if the request is invalid or too long.
    pub(in crate::api::listener) fn translate(self, body: Body, message_bytes_max: usize) -> Body {
        // Base64 makes a seating plan a third longer.
        let bytes_max = match self.format {
            BodyFormat::Json => message_bytes_max.div_ceil(3) * 4,
            BodyFormat::Protobuf => message_bytes_max,
        };
        let message = async move {
            let received = read_body(body, bytes_max).await?;
            // Clients send an empty message without compressing it, whatever the header says.
            let is_compressed = self.is_gzip && !received.is_empty();
            let plain = if is_compressed { decompress(&received, bytes_max)? } else { received };
            self.write_message(&plain).map(Frame::data)
        };
        Body::new(StreamBody::new(futures::stream::once(message)))
    }

    fn write_message(&self, plain: &[u8]) -> Result<Bytes, Status> {
        let mut message = Vec::with_capacity(USUAL_MESSAGE_BYTES);
        message.resize(PREFIX_BYTES, 0);
        match self.format {
            BodyFormat::Json => {
                if self.message.read_json(plain, &mut message).is_none() {
                    message.truncate(PREFIX_BYTES);
                    read_json(self.message.descriptor.clone(), plain)?.encode_raw(&mut message);
                }
            }
            BodyFormat::Protobuf => message.extend_from_slice(plain),
        }
        let length = u32::try_from(message.len() - PREFIX_BYTES).map_err(|_| too_long(u32::MAX as usize))?;
        message[1..PREFIX_BYTES].copy_from_slice(&length.to_be_bytes());
        Ok(message.into())
    }
}

/// A body of one frame is not copied.
async fn read_body(mut body: Body, bytes_max: usize) -> Result<Bytes, Status> {
    let mut received = Bytes::new();
    while let Some(frame) = body.frame().await {
        let Ok(data) = frame?.into_data() else { continue };
        if received.len() + data.len() > bytes_max {
            return Err(too_long(bytes_max));
        }
        if received.is_empty() {
            received = data;
        } else {
            let mut joined = BytesMut::from(received);
            joined.extend_from_slice(&data);
            received = joined.freeze();
        }
    }
    Ok(received)
}

/// Reads protobuf's JSON, and refuses unknown fields. An empty body is an empty message.
fn read_json(descriptor: MessageDescriptor, json: &[u8]) -> Result<DynamicMessage, Problem> {
    let json = json.strip_prefix(BYTE_ORDER_MARK).unwrap_or(json);
    if json.trim_ascii().is_empty() {
        return Ok(DynamicMessage::new(descriptor));
    }
    if json.iter().filter(|byte| matches!(byte, b',' | b'{' | b'[')).count() > JSON_VALUES_MAX {
        return Err(Problem::invalid_field(
            "body",
            "has too many entries for JSON; split it, or send protobuf",
        ));
    }
    let (mut reader, mut track) =
        (serde_json::Deserializer::from_slice(json), serde_path_to_error::Track::new());
    let read = DynamicMessage::deserialize(
        descriptor,
        serde_path_to_error::Deserializer::new(&mut reader, &mut track),
    );
    read.and_then(|message| reader.end().map(|()| message)).map_err(|error| {
        let path = track.path();
        let is_in_field = error.is_data() && path.iter().next().is_some();
        let shorten = |text: String| text.chars().take(CAUSE_CHARS_MAX).collect::<String>();
        let field = if is_in_field { shorten(path.to_string()) } else { "body".to_owned() };
        let cause =
            if error.is_data() { clarify(error.to_string()) } else { format!("is not valid JSON: {error}") };
        Problem::new(Reason::InvalidField, "").with_field(field, shorten(cause))
    })
}

fn clarify(cause: String) -> String {
    let clearer = |(terse, clear): &(&str, &str)| Some(format!("{clear}{}", cause.strip_prefix(*terse)?));
    CLEARER_CAUSES.iter().find_map(clearer).unwrap_or(cause)
}

fn decompress(compressed: &[u8], bytes_max: usize) -> Result<Bytes, Status> {
    let mut plain = Vec::new();
    MultiGzDecoder::new(compressed).take(bytes_max as u64 + 1).read_to_end(&mut plain).map_err(|error| {
        Problem::invalid_field("content-encoding", format!("the body is not valid gzip: {error}"))
    })?;
    if plain.len() > bytes_max { Err(too_long(bytes_max)) } else { Ok(plain.into()) }
}

/// Has the code with which the transport refuses a gRPC message of that length.
fn too_long(bytes_max: usize) -> Status {
    Status::out_of_range(format!("the request is too long: the limit is {bytes_max} bytes"))
}
