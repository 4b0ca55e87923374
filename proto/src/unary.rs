//! Serves a unary gRPC call for the generated servers.
//!
//! tonic treats a unary call as two streams of one message, with a buffer and several boxes for each. Nearly every request
//! arrives as one frame, which is decoded where it is. Any other body is left to tonic, so that its errors stay the same.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::{Buf as _, Bytes};
use http::header::CONTENT_TYPE;
use http::{HeaderMap, HeaderValue};
use http_body::Frame;
use http_body_util::BodyExt as _;
use prost::Message;
use tonic::body::Body;
use tonic::codec::{DecodeBuf, Decoder};
use tonic::codegen::{BoxFuture, StdError};
use tonic::metadata::{GRPC_CONTENT_TYPE, MetadataMap};
use tonic::{Request, Response, Status, Streaming};

use crate::decoded_size::check_decoded_size;
use crate::refusal::write_refusal;

/// The prefix of a gRPC message: a flag for compression, and the length.
const PREFIX_BYTES: usize = 5;
/// The default of gRPC libraries.
const MESSAGE_BYTES_MAX: usize = 4 * 1024 * 1024;

type NextFrame = Option<Result<Frame<Bytes>, Status>>;

/// Marks a request whose error is not sent as gRPC. Its response has only the code in the headers, and the [`Status`] in its
/// extensions, which spares encoding the message and the details.
#[derive(Clone, Copy, Debug)]
pub struct StatusAsValue;

/// A method of the service `S`, with encoded messages. All methods share one copy of [`serve`], because they have this one type.
type UnaryMethod<S> =
    for<'s> fn(
        &'s S,
        Request<Bytes>,
    ) -> Pin<Box<dyn Future<Output = Result<http::Response<Body>, Status>> + Send + 's>>;

/// The request must not be compressed, and the response is not.
#[inline(never)]
pub(crate) fn serve<B, S>(
    request: http::Request<B>,
    bytes_max: Option<usize>,
    service: &Arc<S>,
    method: UnaryMethod<S>,
) -> BoxFuture<http::Response<Body>, Infallible>
where
    B: http_body::Body<Data = Bytes, Error: Into<StdError>> + Send + 'static,
    S: Send + Sync + 'static,
{
    let (http::request::Parts { headers, extensions, .. }, body) = request.into_parts();
    let (body, service) = (Body::new(body), Arc::clone(service));
    let refuse = if extensions.get::<StatusAsValue>().is_some() { refuse_with_value } else { write_refusal };
    Box::pin(async move {
        let request = match read_message(body, bytes_max.unwrap_or(MESSAGE_BYTES_MAX)).await {
            Ok(message) => Request::from_parts(MetadataMap::from_headers(headers), extensions, message),
            Err(status) => return Ok(refuse(status)),
        };
        Ok(method(&service, request).await.unwrap_or_else(refuse))
    })
}

pub(crate) fn decode_request<T: Message + Default>(request: Request<Bytes>) -> Result<Request<T>, Status> {
    let (metadata, extensions, message) = request.into_parts();
    check_decoded_size::<T>(&message)?;
    Ok(Request::from_parts(metadata, extensions, decode_message(message)?))
}

pub(crate) fn encode_reply(
    reply: Result<Response<impl Message>, Status>,
) -> Result<http::Response<Body>, Status> {
    let (metadata, message, _) = reply?.into_parts();
    Ok(respond(metadata, encode_message(&message)?))
}

pub(crate) fn decode_message<T: Message + Default>(message: Bytes) -> Result<T, Status> {
    match T::decode(message) {
        Ok(message) => Ok(message),
        Err(error) => Err(report_malformed(&error)),
    }
}

fn report_malformed(error: &prost::DecodeError) -> Status {
    Status::internal(error.to_string())
}

fn encode_message(message: &impl Message) -> Result<Bytes, Status> {
    let mut data = write_prefix(message.encoded_len())?;
    message.encode_raw(&mut data);
    Ok(data.into())
}

/// The buffer has room for a message of this length.
fn write_prefix(length: usize) -> Result<Vec<u8>, Status> {
    let prefix = u32::try_from(length).map_err(|_| Status::resource_exhausted("the response is too long"))?;
    let mut data = Vec::with_capacity(PREFIX_BYTES + length);
    data.push(0);
    data.extend_from_slice(&prefix.to_be_bytes());
    Ok(data)
}

fn refuse_with_value(status: Status) -> http::Response<Body> {
    let mut response = http::Response::new(Body::empty());
    response.headers_mut().insert(Status::GRPC_STATUS, i32::from(status.code()).into());
    response.extensions_mut().insert(status);
    response
}

fn respond(metadata: MetadataMap, data: Bytes) -> http::Response<Body> {
    let mut response = http::Response::new(Body::new(OneMessage { data: Some(data), has_ended: false }));
    *response.headers_mut() = metadata.into_headers();
    response.headers_mut().insert(CONTENT_TYPE, GRPC_CONTENT_TYPE);
    response
}

/// Returns the message without its prefix, once the body has ended.
async fn read_message(mut body: Body, bytes_max: usize) -> Result<Bytes, Status> {
    let first = body.frame().await;
    let data = first.as_ref().and_then(|frame| frame.as_ref().ok()?.data_ref());
    let Some(message) = data.and_then(|data| strip_prefix(data, bytes_max)) else {
        return Box::pin(read_as_stream([first].into(), body, bytes_max)).await;
    };
    match body.frame().await {
        None => Ok(message),
        second => Box::pin(read_as_stream([first, second].into(), body, bytes_max)).await,
    }
}

/// None unless the data is exactly one plain message within the limit.
fn strip_prefix(data: &Bytes, bytes_max: usize) -> Option<Bytes> {
    let (&[0, length @ ..], message) = data.split_first_chunk::<PREFIX_BYTES>()? else { return None };
    let is_whole = u32::from_be_bytes(length) as usize == message.len() && message.len() <= bytes_max;
    is_whole.then(|| data.slice(PREFIX_BYTES..))
}

async fn read_as_stream(read: VecDeque<NextFrame>, rest: Body, bytes_max: usize) -> Result<Bytes, Status> {
    let mut messages = Streaming::new_request(UnreadDecoder, Replayed { read, rest }, None, Some(bytes_max));
    let message = messages.message().await?.ok_or_else(|| Status::internal("Missing request message."))?;
    match messages.message().await? {
        None => Ok(message),
        Some(_) => Err(Status::internal("More than one request message.")),
    }
}

/// A decoder that leaves messages encoded.
#[derive(Clone, Copy, Debug, Default)]
pub struct UnreadDecoder;

impl Decoder for UnreadDecoder {
    type Item = Bytes;
    type Error = Status;

    #[inline]
    fn decode(&mut self, message: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(message.copy_to_bytes(message.remaining())))
    }
}

/// A body with the frames put back that were read from it.
struct Replayed {
    read: VecDeque<NextFrame>,
    rest: Body,
}

impl http_body::Body for Replayed {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<NextFrame> {
        match self.read.pop_front() {
            Some(frame) => Poll::Ready(frame),
            None => Pin::new(&mut self.rest).poll_frame(context),
        }
    }
}

/// The body of a call that has succeeded: its message, then the status `OK`.
struct OneMessage {
    data: Option<Bytes>,
    has_ended: bool,
}

impl http_body::Body for OneMessage {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(mut self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<NextFrame> {
        if let Some(data) = self.data.take() {
            return Poll::Ready(Some(Ok(Frame::data(data))));
        }
        if std::mem::replace(&mut self.has_ended, true) {
            return Poll::Ready(None);
        }
        let trailers = HeaderMap::from_iter([(Status::GRPC_STATUS, HeaderValue::from_static("0"))]);
        Poll::Ready(Some(Ok(Frame::trailers(trailers))))
    }

    fn is_end_stream(&self) -> bool {
        self.has_ended
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;
    use rand::rngs::StdRng;
    use rand::{RngExt as _, SeedableRng as _};
    use tonic::server::Grpc;
    use tonic_prost::ProstCodec;

    use super::*;
    use crate::v1::GetOrderRequest;

    const BYTES_MAX: usize = 24;

    async fn echo(request: Request<GetOrderRequest>) -> Result<Response<GetOrderRequest>, Status> {
        match request.into_inner() {
            message if message.name.len() % 3 == 1 => Err(Status::aborted(message.name)),
            message => Ok(Response::new(message)),
        }
    }

    fn make_request(chunks: &[Vec<u8>], fails: bool) -> http::Request<Body> {
        let frames = chunks.iter().map(|chunk| Some(Ok(Frame::data(chunk.clone().into()))));
        let read = frames.chain(fails.then(|| Some(Err(Status::deadline_exceeded("late"))))).collect();
        http::Request::new(Body::new(Replayed { read, rest: Body::empty() }))
    }

    fn read_response(response: http::Response<Body>) -> (HeaderMap, Option<HeaderMap>, Bytes) {
        let (head, body) = response.into_parts();
        let body = body.collect().now_or_never().unwrap().unwrap();
        (head.headers, body.trailers().cloned(), body.to_bytes())
    }

    #[test]
    fn any_body_gets_the_response_that_tonic_gives() {
        let mut random = StdRng::seed_from_u64(1);
        for _ in 0..5_000 {
            let message = GetOrderRequest {
                name: "n".repeat(random.random_range(0..BYTES_MAX + 4)),
                with_actions: false,
            };
            let mut bytes = encode_message(&message).unwrap().to_vec();
            let place = random.random_range(0..bytes.len());
            let fault = random.random_range(0..8);
            match fault {
                0 => bytes.truncate(place),
                1 => bytes[place] = random.random_range(1..=u8::MAX).max(bytes[place]),
                2 => bytes.extend(bytes.clone()),
                3 => bytes.push(0),
                _ => {}
            }
            // One fault at a time: of a damaged message in a body that then fails, either error is right.
            let (first, second) = bytes.split_at(if random.random() { bytes.len() } else { place });
            let chunks = [first.to_vec(), second.to_vec()];
            let (chunks, fails) = (&chunks[..random.random_range(0..=2)], fault == 4);
            let ours = serve(make_request(chunks, fails), Some(BYTES_MAX), &Arc::new(()), |(), request| {
                Box::pin(async { encode_reply(echo(decode_request(request)?).await) })
            });
            let ours = ours.now_or_never().unwrap().unwrap();
            let mut grpc = Grpc::new(ProstCodec::default()).max_decoding_message_size(BYTES_MAX);
            let tonic =
                grpc.unary(tower::service_fn(echo), make_request(chunks, fails)).now_or_never().unwrap();
            assert_eq!(read_response(ours), read_response(tonic), "{chunks:?}, fails: {fails}");
        }
    }
}
