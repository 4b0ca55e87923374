//! Makes unary gRPC calls with encoded messages. tonic's own path is generic, so it would be compiled once for each method.

use std::pin::Pin;

use bytes::{BufMut as _, Bytes};
use http::uri::PathAndQuery;
use prost::Message;
use tonic::body::Body;
use tonic::client::{Grpc, GrpcService};
use tonic::codec::{Codec, EncodeBuf, Encoder};
use tonic::codegen::StdError;
use tonic::transport::Channel;
use tonic::{Request, Response, Status};

use crate::methods::Rpc;
use crate::unary::{UnreadDecoder, decode_message};

type EncodedReply = Result<Response<Bytes>, Status>;

/// A codec that takes and returns encoded messages.
#[derive(Clone, Copy, Debug)]
pub struct BytesCodec;

impl Codec for BytesCodec {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = UnreadDecoder;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> UnreadDecoder {
        UnreadDecoder
    }
}

impl Encoder for BytesCodec {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&message);
        Ok(())
    }
}

/// Calls the method that takes this request. The response may have any size.
///
/// # Errors
/// The status of the call.
pub async fn call_unary<R: Rpc>(channel: Channel, request: Request<R>) -> Result<R::Response, Status> {
    let mut grpc = Grpc::new(channel).max_decoding_message_size(usize::MAX);
    decode_reply(send_request(&mut grpc, R::PATH, encode_request(request)).await).map(Response::into_inner)
}

pub(crate) fn encode_request(request: Request<impl Message>) -> Request<Bytes> {
    let (metadata, extensions, message) = request.into_parts();
    Request::from_parts(metadata, extensions, message.encode_to_vec().into())
}

pub(crate) fn send_request<'g, T>(
    grpc: &'g mut Grpc<T>,
    path: &'static str,
    request: Request<Bytes>,
) -> Pin<Box<dyn Future<Output = EncodedReply> + Send + 'g>>
where
    T: GrpcService<Body, Future: Send> + Send,
    T::ResponseBody: http_body::Body<Data = Bytes, Error: Into<StdError> + Send> + Send + 'static,
{
    Box::pin(async move {
        let ready = grpc.ready().await.map_err(Into::<StdError>::into);
        ready.map_err(|error| Status::unknown(format!("Service was not ready: {error}")))?;
        grpc.unary(request, PathAndQuery::from_static(path), BytesCodec).await
    })
}

pub(crate) fn decode_reply<U: Message + Default>(reply: EncodedReply) -> Result<Response<U>, Status> {
    let (metadata, message, extensions) = reply?.into_parts();
    Ok(Response::from_parts(metadata, decode_message(message)?, extensions))
}
