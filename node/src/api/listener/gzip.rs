//! Decompresses gzip requests at the gate, so that routing, the admin log and all size limits see plain messages.

use std::io::Read as _;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::{Buf as _, Bytes, BytesMut};
use flate2::bufread::MultiGzDecoder;
use http::{HeaderMap, HeaderName};
use hyper::body::{Body as HttpBody, Frame};
use tonic::Status;
use tonic::body::Body;
use tonic::metadata::MetadataValue;

use crate::api::errors::Problem;

const ENCODING: &str = "grpc-encoding";
pub(super) static GRPC_ENCODING: HeaderName = HeaderName::from_static(ENCODING);
/// The prefix of a gRPC message: a flag for compression, and the length.
const PREFIX_BYTES: usize = 5;
const COMPRESSED: u8 = 1;

/// Removes the `grpc-encoding` header of a request, and returns whether it was `gzip`.
///
/// # Errors
/// `UNIMPLEMENTED` for another compression, with the accepted ones as gRPC prescribes.
pub(super) fn take_gzip_encoding(headers: &mut HeaderMap) -> Result<bool, Status> {
    take_codings(headers, &GRPC_ENCODING).ok_or_else(|| {
        let mut status = Status::unimplemented("grpc-encoding must be gzip or identity");
        status.metadata_mut().insert("grpc-accept-encoding", MetadataValue::from_static("gzip,identity"));
        status
    })
}

/// Removes a header that lists content codings (RFC 9110, section 8.4), and returns whether it names gzip. None if it names another
/// compression, or more than one.
pub(super) fn take_codings(headers: &mut HeaderMap, name: &HeaderName) -> Option<bool> {
    if !headers.contains_key(name) {
        return Some(false);
    }
    let mut is_gzip = false;
    for line in headers.get_all(name) {
        for coding in line.to_str().ok()?.to_ascii_lowercase().split(',') {
            match coding.trim() {
                "" | "identity" => {}
                "gzip" | "x-gzip" if !is_gzip => is_gzip = true,
                _ => return None,
            }
        }
    }
    headers.remove(name);
    Some(is_gzip)
}

/// A request body whose compressed messages are replaced by plain ones.
pub(super) struct Decompressed {
    body: Body,
    /// Received bytes that are not passed on yet.
    buffer: BytesMut,
    message_bytes_max: usize,
}

impl Decompressed {
    pub(super) fn new(body: Body, message_bytes_max: usize) -> Self {
        Self { body, buffer: BytesMut::new(), message_bytes_max }
    }

    /// Takes the first message from the buffer, with its prefix, once it has arrived completely.
    fn take_message(&mut self) -> Result<Option<Bytes>, Status> {
        let Some(&[flag, length @ ..]) = self.buffer.first_chunk::<PREFIX_BYTES>() else { return Ok(None) };
        let length = u32::from_be_bytes(length) as usize;
        // gzip makes incompressible data slightly longer.
        if length > self.message_bytes_max + self.message_bytes_max / 100 + 64 {
            return Err(self.too_long());
        }
        if self.buffer.len() < PREFIX_BYTES + length {
            return Ok(None);
        }
        let mut message = self.buffer.split_to(PREFIX_BYTES + length);
        if flag != COMPRESSED {
            return Ok(Some(message.freeze()));
        }
        message.advance(PREFIX_BYTES);
        self.decompress(&message).map(Some)
    }

    fn decompress(&self, compressed: &[u8]) -> Result<Bytes, Status> {
        let mut plain = vec![0; PREFIX_BYTES];
        if compressed.is_empty() {
            return Ok(plain.into());
        }
        let mut decoder = MultiGzDecoder::new(compressed).take(self.message_bytes_max as u64 + 1);
        let length = decoder.read_to_end(&mut plain).map_err(|error| {
            Problem::invalid_field(ENCODING, format!("the message is not valid gzip: {error}"))
        })?;
        let length = u32::try_from(length).ok().filter(|_| length <= self.message_bytes_max);
        plain[1..PREFIX_BYTES].copy_from_slice(&length.ok_or_else(|| self.too_long())?.to_be_bytes());
        Ok(plain.into())
    }

    /// Has the code with which the transport refuses a plain message of that length.
    fn too_long(&self) -> Status {
        let max = self.message_bytes_max;
        Status::out_of_range(format!("the message is too long: the limit is {max} bytes after decompression"))
    }
}

impl HttpBody for Decompressed {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        loop {
            if let Some(message) = self.take_message()? {
                return Poll::Ready(Some(Ok(Frame::data(message))));
            }
            match ready!(Pin::new(&mut self.body).poll_frame(context)?).map(Frame::into_data) {
                Some(Ok(data)) => self.buffer.extend_from_slice(&data),
                Some(Err(trailers)) => return Poll::Ready(Some(Ok(trailers))),
                None if self.buffer.is_empty() => return Poll::Ready(None),
                None => {
                    self.buffer.clear();
                    return Poll::Ready(Some(Err(Status::internal("the request ends within a message"))));
                }
            }
        }
    }
}
