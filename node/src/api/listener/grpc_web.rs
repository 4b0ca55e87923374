//! gRPC-Web in binary and in text mode, in front of the gate.
//!
//! `tonic-web` translates the protocol, but this file encodes responses in Base64. `tonic-web` would drop each binary
//! frame once it has encoded it, and the frame is what counts as a client's unread memory.

use std::convert::{Infallible, identity};
use std::task::{Context, Poll};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use futures::TryFutureExt as _;
use futures::future::MapOk;
use http::header::{ACCEPT, CONTENT_TYPE};
use http::{HeaderName, HeaderValue, Request, Response};
use http_body_util::BodyExt as _;
use tonic::body::Body;
use tonic_web::{GrpcWebLayer, GrpcWebService};
use tower::{Layer as _, Service};

const WEB: &str = "application/grpc-web";
const WEB_TEXT: &str = "application/grpc-web-text";
const WEB_TEXT_PROTO: &str = "application/grpc-web-text+proto";

/// Marks a request whose response is sent in Base64.
#[derive(Clone, Copy)]
pub(crate) struct TextResponse;

#[derive(Clone)]
pub(crate) struct GrpcWeb<S>(GrpcWebService<S>);

impl<S> GrpcWeb<S> {
    pub(crate) fn new(calls: S) -> Self {
        Self(GrpcWebLayer::new().layer(calls))
    }
}

type Finish = fn(Response<Body>) -> Response<Body>;

impl<S> Service<Request<Body>> for GrpcWeb<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible>,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = MapOk<<GrpcWebService<S> as Service<Request<Body>>>::Future, Finish>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Service::<Request<Body>>::poll_ready(&mut self.0, context)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        let starts_with = |name: HeaderName, start: &str| {
            request.headers().get(name).is_some_and(|value| value.as_bytes().starts_with(start.as_bytes()))
        };
        let mut finish: Finish = identity;
        if starts_with(ACCEPT, WEB_TEXT) && starts_with(CONTENT_TYPE, WEB) {
            request.headers_mut().remove(ACCEPT);
            request.extensions_mut().insert(TextResponse);
            finish = encode_as_text;
        }
        self.0.call(request).map_ok(finish)
    }
}

fn encode_as_text(mut response: Response<Body>) -> Response<Body> {
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(WEB_TEXT_PROTO));
    let encode =
        |binary: Bytes| Bytes::from_owner(TextFrame { text: STANDARD.encode(&binary), _binary: binary });
    response.map(|body| Body::new(body.map_frame(move |frame| frame.map_data(encode))))
}

/// A frame in Base64. It keeps the binary frame, and so its share of the memory budget, until it has been sent.
#[derive(derive_more::AsRef)]
struct TextFrame {
    #[as_ref([u8])]
    text: String,
    _binary: Bytes,
}
