//! Unary calls as plain HTTP requests, by the Connect protocol (<https://connectrpc.com/docs/protocol>).
//!
//! ```text
//!  POST, JSON or protobuf ──► gRPC headers ──► gate.rs ──► request.rs ──► the pipeline of every call ──► response.rs
//!  anything of gRPC ────────► grpc_web.rs ───► gate.rs ─────────────────► the same pipeline
//! ```
//!
//! The gate translates the body, so a caller is authenticated before its JSON is read, and the JSON counts as its memory.

pub(super) mod request;
pub(super) mod response;

use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use earlybird_proto::StatusAsValue;
use earlybird_proto::json::MethodShape;
use earlybird_proto::methods::find_method;
use futures::future::{BoxFuture, Either};
use http::header::{ACCEPT_ENCODING, ALLOW, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE};
use http::{HeaderMap, HeaderName, HeaderValue, Method, Request, Response, StatusCode};
use http_body_util::Full;
use tonic::Status;
use tonic::body::Body;
use tower::Service;

use self::request::{BodyFormat, ConnectBody};
use self::response::{translate_response, write_error};
use super::connection::Connection;
use super::grpc_web::GrpcWeb;
use super::gzip::{GRPC_ENCODING, take_codings};
use super::unread::count_bytes;
use crate::api::errors::Problem;

const API_PATHS: &str = "/earlybird.v1.";
const GRPC: &str = "application/grpc";
const TIMEOUT: &str = "connect-timeout-ms";
static TIMEOUT_HEADER: HeaderName = HeaderName::from_static(TIMEOUT);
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
                    translate_response(response.await?, method.response, format).await
                }
                Err(refusal) => *refusal,
            };
            Ok(response.map(|body| Body::new(Full::new(count_bytes(body, &connection)))))
        }))
    }
}

/// Gives a request the headers of a gRPC call, and marks its body for the gate. The error is the response to a request that is no call.
fn translate_head(request: &mut Request<Body>) -> Result<(MethodShape, BodyFormat), Box<Response<Bytes>>> {
    let refuse = |http_status: StatusCode, status: Status| {
        let mut response = write_error(&status);
        *response.status_mut() = http_status;
        Box::new(response)
    };
    let method = find_method(request.uri().path());
    let Some((method, shape)) = method.zip(method.and_then(MethodShape::of_method)) else {
        let message = "there is no such method; a path looks like /earlybird.v1.Seating/HoldSeats";
        return Err(refuse(StatusCode::NOT_FOUND, Status::unimplemented(message)));
    };
    if request.method() != Method::POST {
        let problem = Problem::invalid_field(":method", "must be POST");
        let mut refusal = refuse(StatusCode::METHOD_NOT_ALLOWED, problem.into());
        refusal.headers_mut().insert(ALLOW, HeaderValue::from_static("POST"));
        return Err(refusal);
    }
    if method.is_stream {
        let name = method.name.rsplit('/').next().unwrap_or_default();
        let message = format!("{name} is a stream: call it with gRPC, or use an SDK");
        return Err(refuse(StatusCode::UNSUPPORTED_MEDIA_TYPE, Status::unimplemented(message)));
    }
    // A page from anywhere can make a browser send a form or plain text. For these two types the browser asks the node first.
    let Some(format) = BodyFormat::of_headers(request.headers()) else {
        let problem = Problem::invalid_field("content-type", "must be application/json or application/proto");
        return Err(refuse(StatusCode::UNSUPPORTED_MEDIA_TYPE, problem.into()));
    };
    let headers = request.headers_mut();
    translate_timeout(headers).map_err(|status| Box::new(write_error(&status)))?;
    let Some(is_gzip) = take_codings(headers, &CONTENT_ENCODING) else {
        let mut refusal = write_error(&Status::unimplemented("content-encoding must be gzip or identity"));
        refusal.headers_mut().insert(ACCEPT_ENCODING, HeaderValue::from_static("gzip"));
        return Err(Box::new(refusal));
    };
    headers.remove(CONTENT_LENGTH);
    headers.remove(&GRPC_ENCODING);
    headers.insert(CONTENT_TYPE, const { HeaderValue::from_static(GRPC) });
    request.extensions_mut().insert(ConnectBody { message: shape.request, format, is_gzip });
    request.extensions_mut().insert(StatusAsValue);
    Ok((shape, format))
}

fn translate_timeout(headers: &mut HeaderMap) -> Result<(), Status> {
    let Some(timeout) = headers.remove(&TIMEOUT_HEADER) else { return Ok(()) };
    let timeout_ms = timeout.to_str().ok().and_then(|text| text.parse::<u64>().ok());
    let timeout = timeout_ms
        .and_then(|timeout_ms| HeaderValue::try_from(format!("{}m", timeout_ms.min(TIMEOUT_MS_MAX))).ok())
        .ok_or_else(|| Problem::invalid_field(TIMEOUT, "must be a whole number of milliseconds"))?;
    headers.insert("grpc-timeout", timeout);
    Ok(())
}
