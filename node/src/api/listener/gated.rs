//! The services of a connection behind its gate, and the responses on their way back.

use std::borrow::Cow;
use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use earlybird_core::runtime::traces::{self, TraceContext};
use futures::future::BoxFuture;
use http::{Request, Response};
use tonic::body::Body;
use tonic::{Code, Status};
use tower::{Service, ServiceExt as _};

use super::connection::Connection;
use super::gate::{AdmittedCall, Gate};
use super::oversize;
use super::refusals::out_of_memory;
use super::response_body::ResponseBody;
use crate::api::errors::find_status;

/// The services of a connection, behind a [`Gate`].
#[derive(Clone)]
pub(crate) struct Gated<S> {
    pub(crate) gate: Arc<Gate>,
    pub(crate) connection: Arc<Connection>,
    pub(crate) inner: S,
}

impl<S> Gated<S> {
    /// Counts a caller who was turned away before the gate.
    pub(crate) fn count_refusal(&self, refusal: &Status, path: &str) {
        self.gate.refusals.count(refusal.code(), refusal.message(), self.connection.address(), path);
    }
}

impl<S> Service<Request<Body>> for Gated<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + Clone + Send + 'static,
    S::Future: Send,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = GatedCall<S::Future>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let Some(key_fetched) = self.gate.wait_for_key(request.headers()) else {
            return self.admit_call(request);
        };
        let mut gated = self.clone();
        let call = async move {
            if let Err(status) = key_fetched.await {
                return Ok(status.into_http());
            }
            gated.inner.ready().await?;
            gated.admit_call(request).await
        };
        GatedCall::AwaitingKey { call: Box::pin(call) }
    }
}

impl<S: Service<Request<Body>>> Gated<S> {
    fn admit_call(&mut self, mut request: Request<Body>) -> GatedCall<S::Future> {
        let _traced = traces::enter(Some(TraceContext::of_call(request.headers())));
        let is_import = oversize::IMPORTS.contains(&request.uri().path());
        match self.gate.admit_call(&self.connection, &mut request) {
            Ok(call) => {
                let _traced = call.open.span.enter();
                GatedCall::Admitted { inner: self.inner.call(request), is_import, call: Some(call) }
            }
            Err(status) => {
                self.connection.count_refusal();
                GatedCall::Refused { response: Some(status.into_http()) }
            }
        }
    }
}

pin_project_lite::pin_project! {
    #[project = GatedCallProjection]
    pub(crate) enum GatedCall<F> {
        Admitted { #[pin] inner: F, is_import: bool, call: Option<AdmittedCall> },
        Refused { response: Option<Response<Body>> },
        AwaitingKey { call: BoxFuture<'static, Result<Response<Body>, Infallible>> },
    }
}

impl<F> Future for GatedCall<F>
where
    F: Future<Output = Result<Response<Body>, Infallible>>,
{
    type Output = Result<Response<Body>, Infallible>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        match self.project() {
            GatedCallProjection::Admitted { inner, is_import, call } => {
                let _traced = call.as_ref().map(|call| call.open.span.enter());
                let response = ready!(inner.poll(context))?;
                let response = if *is_import { oversize::explain_oversize(response) } else { response };
                // The request is no longer in flight, and the call is open until its response was sent.
                let Some(AdmittedCall { is_forwarded, must_be_answered, open, .. }) = call.take() else {
                    return Poll::Ready(Ok(response));
                };
                open.span.read_code(response.headers());
                if !is_forwarded && let Some(refusal) = denied_status(&response) {
                    open.count_refusal(refusal.code(), refusal.message());
                }
                let (head, body) = response.into_parts();
                let mut body = ResponseBody::new(body, open);
                if !body.encode_first(context, must_be_answered) {
                    return Poll::Ready(Ok(out_of_memory().into_http()));
                }
                Poll::Ready(Ok(Response::from_parts(head, Body::new(body))))
            }
            GatedCallProjection::AwaitingKey { call } => call.as_mut().poll(context),
            // The response is taken once. No executor polls a future again after its end.
            GatedCallProjection::Refused { response } => {
                response.take().map_or(Poll::Pending, |response| Poll::Ready(Ok(response)))
            }
        }
    }
}

/// The status of a call whose caller may not make it, the only one that is counted. Most others are not worth decoding.
fn denied_status(response: &Response<Body>) -> Option<Cow<'_, Status>> {
    let code = response.headers().get(Status::GRPC_STATUS)?;
    (Code::from_bytes(code.as_bytes()) == Code::PermissionDenied).then(|| find_status(response)).flatten()
}
