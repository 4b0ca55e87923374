//! Unary calls as plain HTTP requests, by the Connect protocol (<https://connectrpc.com/docs/protocol>).
//!
//! ```text
//!  POST, JSON or protobuf ──► gRPC headers ──► gate.rs ──► request.rs ──► the pipeline of every call ──► response.rs
//!  anything of gRPC ────────► grpc_web.rs ───► gate.rs ─────────────────► the same pipeline
//! ```
//!
//! The gate translates the body, so a caller is authenticated before its JSON is read, and the JSON counts as its memory.

pub(super) mod request;
mod response;

use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use earlybird_proto::methods::find_method;
use earlybird_proto::reflection::DESCRIPTORS;
use futures::future::{BoxFuture, Either};
use http::header::{ACCEPT_ENCODING, ALLOW, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, TE};
use http::{HeaderMap, HeaderValue, Method, Request, Response, StatusCode};
use http_body_util::Full;
use prost_reflect::MethodDescriptor;
use tonic::Status;
use tonic::body::Body;
use tower::Service;

use self::request::{BodyFormat, ConnectBody};
use self::response::{translate_response, write_error};
use super::connection::Connection;
use super::grpc_web::{GrpcWeb, TextResponse};
use super::gzip::take_codings;
use super::unread::count_bytes;
use crate::api::errors::Problem;

const API_PATHS: &str = "/earlybird.v1.";
const GRPC: &str = "application/grpc";
const TIMEOUT: &str = "connect-timeout-ms";
/// `grpc-timeout` has at most eight digits. This is 27 hours.
const TIMEOUT_MS_MAX: u64 = 99_999_999;

/// Serves Connect, gRPC-Web and gRPC on one connection.
#[derive(Clone)]
pub(crate) struct Protocols<S> {
    calls: S,
    grpc: GrpcWeb<S>,
    connection: Arc<Connection>,
}

impl<S: Clone> Protocols<S> {
    pub(crate) fn new(calls: S, connection: Arc<Connection>) -> Self {
        Self { grpc: GrpcWeb::new(calls.clone()), calls, connection }
    }
}

impl<S> Service<Request<Body>> for Protocols<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible>,
    S::Future: Send + 'static,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = Either<
        <GrpcWeb<S> as Service<Request<Body>>>::Future,
        BoxFuture<'static, Result<Response<Body>, Infallible>>,
    >;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        ready!(self.calls.poll_ready(context))?;
        self.grpc.poll_ready(context)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        let content_type = request.headers().get(CONTENT_TYPE).map_or(&[][..], HeaderValue::as_bytes);
        if content_type.starts_with(GRPC.as_bytes()) || !request.uri().path().starts_with(API_PATHS) {
            return Either::Left(self.grpc.call(request));
        }
        let call =
            translate_head(&mut request).map(|(method, format)| (self.calls.call(request), method, format));
        let connection = Arc::clone(&self.connection);
        Either::Right(Box::pin(async move {
            let response = match call {
                Ok((response, method, format)) => {
                    translate_response(response.await?, method.output(), format).await
                }
                Err(refusal) => *refusal,
            };
            Ok(response.map(|body| Body::new(Full::new(count_bytes(body, &connection)))))
        }))
    }
}

/// Gives a request the headers of a gRPC call, and marks its body for the gate. The error is the response to a request that is no call.
fn translate_head(
    request: &mut Request<Body>,
) -> Result<(MethodDescriptor, BodyFormat), Box<Response<Bytes>>> {
    let refuse = |http_status: StatusCode, status: Status| {
        let mut response = write_error(&status);
        *response.status_mut() = http_status;
        Box::new(response)
    };
    let Some(method) = describe_method(request.uri().path()) else {
        let message = "there is no such method; a path looks like /earlybird.v1.Seating/HoldSeats";
        return Err(refuse(StatusCode::NOT_FOUND, Status::unimplemented(message)));
    };
    if request.method() != Method::POST {
        let problem = Problem::invalid_field(":method", "must be POST");
        let mut refusal = refuse(StatusCode::METHOD_NOT_ALLOWED, problem.into());
        refusal.headers_mut().insert(ALLOW, HeaderValue::from_static("POST"));
        return Err(refusal);
    }
    if method.is_client_streaming() || method.is_server_streaming() {
        let message = format!("{} is a stream: call it with gRPC, or use an SDK", method.name());
        return Err(refuse(StatusCode::UNSUPPORTED_MEDIA_TYPE, Status::unimplemented(message)));
    }
    // A page from anywhere can make a browser send a form or plain text. For these two types the browser asks the node first.
    let Some(format) = BodyFormat::of_headers(request.headers()) else {
        let problem = Problem::invalid_field("content-type", "must be application/json or application/proto");
        return Err(refuse(StatusCode::UNSUPPORTED_MEDIA_TYPE, problem.into()));
    };
    let headers = request.headers_mut();
    translate_timeout(headers).map_err(|status| Box::new(write_error(&status)))?;
    let Some(is_gzip) = take_codings(headers, CONTENT_ENCODING.as_str()) else {
        let mut refusal = write_error(&Status::unimplemented("content-encoding must be gzip or identity"));
        refusal.headers_mut().insert(ACCEPT_ENCODING, HeaderValue::from_static("gzip"));
        return Err(Box::new(refusal));
    };
    headers.remove(CONTENT_LENGTH);
    headers.remove("grpc-encoding");
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(GRPC));
    headers.insert(TE, HeaderValue::from_static("trailers"));
    request.extensions_mut().insert(ConnectBody { message: method.input(), format, is_gzip });
    if format == BodyFormat::Json {
        request.extensions_mut().insert(TextResponse);
    }
    Ok((method, format))
}

fn describe_method(path: &str) -> Option<MethodDescriptor> {
    let (service, name) = find_method(path)?.path.strip_prefix('/')?.split_once('/')?;
    DESCRIPTORS.get_service_by_name(service)?.methods().find(|method| method.name() == name)
}

fn translate_timeout(headers: &mut HeaderMap) -> Result<(), Status> {
    let Some(timeout) = headers.remove(TIMEOUT) else { return Ok(()) };
    let timeout_ms = timeout.to_str().ok().and_then(|text| text.parse::<u64>().ok());
    let timeout = timeout_ms
        .and_then(|timeout_ms| HeaderValue::try_from(format!("{}m", timeout_ms.min(TIMEOUT_MS_MAX))).ok())
        .ok_or_else(|| Problem::invalid_field(TIMEOUT, "must be a whole number of milliseconds"))?;
    headers.insert("grpc-timeout", timeout);
    Ok(())
}
