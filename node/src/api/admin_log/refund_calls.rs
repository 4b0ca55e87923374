//! Lets an administrator's `Session` make unary calls of `RefundOrder`.
//!
//! A session's commands bypass the admin log. Made as a unary call, an administrator's refund is recorded before it is
//! acknowledged, and also when the client hangs up.

use std::convert::Infallible;
use std::task::{Context, Poll};
use std::time::Duration;

use earlybird_core::cluster::FORWARDED;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::{BATCH_SESSION, SESSION, v1};
use http::{Extensions, Request, Response};
use tonic::Status;
use tonic::body::Body;
use tonic::metadata::MetadataMap;
use tower::Service;
use tower::util::BoxCloneSyncService;

use crate::api::auth::Caller;

/// Calls `RefundOrder` behind the gate, as the caller of a session.
#[derive(Clone)]
pub(crate) struct RefundCalls {
    service: BoxCloneSyncService<Request<Body>, Response<Body>, Infallible>,
    metadata: MetadataMap,
    caller: Option<Caller>,
}

impl RefundCalls {
    pub(crate) async fn refund_order(
        self,
        refund: v1::RefundOrderRequest,
        timeout: Duration,
    ) -> Result<v1::Order, Status> {
        let mut extensions = Extensions::new();
        if let Some(caller) = self.caller {
            extensions.insert(caller);
        }
        let mut request = tonic::Request::from_parts(self.metadata, extensions, refund);
        request.set_timeout(timeout);
        OrdersClient::new(self.service).refund_order(request).await.map(tonic::Response::into_inner)
    }
}

/// Gives each session of an administrator its [`RefundCalls`].
#[derive(Clone)]
pub(crate) struct WithRefundCalls<S>(pub(crate) S);

impl<S> Service<Request<Body>> for WithRefundCalls<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + Clone + Send + Sync + 'static,
    S::Future: Send + 'static,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = S::Future;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.0.poll_ready(context)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        let is_session = [SESSION.path(), BATCH_SESSION.path()].contains(&request.uri().path());
        // A forwarded session has no such refunds, because the node that forwards it makes these calls itself.
        if is_session && !request.headers().contains_key(FORWARDED) {
            let caller = request.extensions().get::<Caller>().cloned();
            if caller.as_ref().is_none_or(|caller| caller.require_admin().is_ok()) {
                let service = BoxCloneSyncService::new(self.0.clone());
                let metadata = MetadataMap::from_headers(request.headers().clone());
                request.extensions_mut().insert(RefundCalls { service, metadata, caller });
            }
        }
        self.0.call(request)
    }
}
