//! Lets in the calls of pages that have a session, to the methods that are for browsers, and the calls of scanners.

use std::convert::Infallible;
use std::future::{Ready, ready};
use std::sync::Arc;
use std::task::{Context, Poll};

use earlybird_core::runtime::traces::{self, TraceContext};
use earlybird_proto::methods::find_method;
use futures::future::Either;
use http::{Request, Response};
use tonic::Status;
use tonic::body::Body;
use tower::Service;

use crate::api::auth::BrowserSessions;
use crate::api::errors::{Problem, Reason};
use crate::api::pipeline::Calls;
use crate::api::viewers::Viewers;

#[derive(Clone)]
pub(super) struct Entrance {
    pub(super) sessions: Arc<BrowserSessions>,
    pub(super) calls: Calls,
    pub(super) viewers: Arc<Viewers>,
}

impl Entrance {
    /// Puts the caller into the extensions of a call, where the gate finds it.
    fn admit_page(&self, request: &mut Request<Body>) -> Result<(), Status> {
        if let Some(scanner) = self.calls.gate.find_scanner(request)? {
            request.extensions_mut().insert(scanner);
            return Ok(());
        }
        let Some(method) = find_method(request.uri().path()).filter(|method| method.is_for_browsers) else {
            return Err(Problem::new(Reason::PermissionDenied, "browsers cannot call this method").into());
        };
        if method.is_stream {
            request.extensions_mut().insert(Arc::clone(&self.viewers));
        }
        let caller = self.sessions.authenticate(request.headers())?;
        request.extensions_mut().insert(caller);
        Ok(())
    }
}

impl Service<Request<Body>> for Entrance {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future =
        Either<<Calls as Service<Request<Body>>>::Future, Ready<Result<Response<Body>, Infallible>>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.calls.poll_ready(context)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        match self.admit_page(&mut request) {
            Ok(()) => Either::Left(self.calls.call(request)),
            Err(status) => {
                let _traced = traces::enter(Some(TraceContext::of_call(request.headers())));
                self.calls.count_refusal(&status, request.uri().path());
                Either::Right(ready(Ok(status.into_http())))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::methods::{METHODS, Role};

    #[test]
    fn browsers_call_what_buyers_may_and_nothing_more() {
        for method in METHODS.iter().filter(|method| method.is_for_browsers) {
            assert_eq!(method.access.role, Role::Buyer, "{}", method.name);
        }
    }
}
