//! Forwards unary calls about a performance or a waiting room to the node that owns it. A client may call any node.
//!
//! ```text
//!  call ──► {performance} ──► bucket ──► owner in the view ──┬─ this node ──► served here
//!                                             ▲              ├─ a peer ─────► forwarded, and its response returned
//!                                             │              └─ none ──┐
//!                                             └── wait for a new view ◄┴── also after NOT_OWNER, DRAINING, OWNER_LOST or no response
//! ```
//!
//! A node never forwards what was forwarded to it: it serves the call or refuses it with `NOT_OWNER`, and the first
//! node tries again. That is safe, since each mutation has a `request_id` (I8). If no owner has replied after
//! `OWNER_WAIT_MAX`, the error is `OWNER_LOST` if a node may have executed the call, and `NOT_OWNER` otherwise.
//! Sessions and watches last longer than an owner, so they find theirs themselves.

use std::convert::Infallible;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use earlybird_cluster::bucket_of;
use earlybird_core::cluster::{Cluster, FORWARDED, OWNER_WAIT_MAX, has_not_connected};
use earlybird_core::runtime::traces::{Part, Span};
use earlybird_persistence::Bucket;
use earlybird_proto::fields::Fields;
use earlybird_proto::methods::{RoutingField, find_method};
use http::header::TE;
use http::request::Parts;
use http::{HeaderValue, Request, Response};
use http_body_util::{BodyExt as _, Full, Limited};
use tokio::time::Instant;
use tonic::body::Body;
use tonic::{Code, Status};
use tower::{Service, ServiceExt as _};

use crate::api::errors::{Problem, Reason, denies_execution, find_status, is_owner_change, reason_of};
use crate::api::wire::names;

pub(crate) struct Router {
    cluster: Arc<Cluster>,
    body_bytes_max: usize,
}

impl Router {
    pub(crate) fn new(cluster: Arc<Cluster>, body_bytes_max: usize) -> Self {
        Self { cluster, body_bytes_max }
    }

    /// The field that names the performance; none if the call is served by this node in any case.
    fn performance_field(&self, request: &Request<Body>) -> Option<RoutingField> {
        if !self.cluster.has_peers() || request.headers().contains_key(FORWARDED) {
            return None;
        }
        find_method(request.uri().path())?.routing_field
    }

    async fn route_call<S>(
        self: Arc<Self>,
        inner: S,
        request: Request<Body>,
        field: RoutingField,
    ) -> Response<Body>
    where
        S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + Clone,
    {
        // 1. Read the whole body: it names the performance, and may have to be sent more than once.
        let (parts, body) = request.into_parts();
        let body = match Limited::new(body, self.body_bytes_max).collect().await {
            Ok(body) => body.to_bytes(),
            Err(error) => {
                let too_long = |error| Status::out_of_range(format!("the request cannot be read: {error}"));
                return error.downcast::<Status>().map_or_else(too_long, |status| *status).into_http();
            }
        };
        // The service of this node refuses a request without a valid name, with the right error.
        let Some(bucket) = routed_id_of(&body, field).and_then(|id| Bucket::new(bucket_of(&id))) else {
            return serve_here(inner, rebuild_request(&parts, &body)).await;
        };
        let deadline = Instant::now() + OWNER_WAIT_MAX;
        let mut views = self.cluster.subscribe_views();
        let mut may_be_executed = false;
        loop {
            // 2. Send it to the owner in the current view. There is none for a moment when a node has died.
            let owner = views.borrow_and_update().owner(bucket).and_then(|owner| owner.node.clone());
            let response = match owner {
                Some(node) if node.id == *self.cluster.node() => {
                    Some(serve_here(inner.clone(), rebuild_request(&parts, &body)).await)
                }
                Some(node) => match self.forward_call(&node.address, rebuild_request(&parts, &body)).await {
                    Ok(response) => Some(response),
                    Err(NoReply { may_have_arrived }) => {
                        may_be_executed |= may_have_arrived;
                        None
                    }
                },
                None => None,
            };
            // 3. Any response counts, also an error, unless it says that the node is not, or no longer, the owner.
            let doubtful = response.as_ref().filter(|response| may_be_executed || is_unavailable(response));
            let reason = doubtful.and_then(read_reason).unwrap_or_default();
            let is_lost = reason == Reason::OwnerLost;
            may_be_executed |= is_lost;
            let refusal = match response {
                refusal if is_lost || is_owner_change(&reason) => refusal,
                Some(_) if may_be_executed && denies_execution(&reason) => {
                    return Status::from(Problem::owner_lost()).into_http();
                }
                Some(response) => return response,
                None => None,
            };
            // 4. Wait for a new view, or a moment for the same owner.
            tracing::debug!(%bucket, may_be_executed, "a call waits for its owner");
            self.cluster.wait_for_owner_change(&mut views).await;
            if Instant::now() >= deadline {
                // 5. Give up. If a node that did not reply may have executed the call, a later refusal by another node
                //    does not mean that nothing was done.
                let refusal = refusal.filter(|_| !may_be_executed);
                let problem = if may_be_executed { Problem::owner_lost } else { Problem::between_owners };
                return refusal.unwrap_or_else(|| Status::from(problem()).into_http());
            }
        }
    }

    /// Sends a call to another node, and returns its response.
    async fn forward_call(
        &self,
        address: &str,
        mut request: Request<Body>,
    ) -> Result<Response<Body>, NoReply> {
        request.headers_mut().insert(FORWARDED, HeaderValue::from_static("1"));
        // gRPC requires it, and a call that came as JSON lacks it.
        request.headers_mut().insert(TE, HeaderValue::from_static("trailers"));
        metrics::counter!("earlybird_calls_forwarded_total").increment(1);
        let channel = self.cluster.peer_channel(address).map_err(|_| NoReply { may_have_arrived: false })?;
        let span = Span::begin(Part::Forward);
        span.pass_on(request.headers_mut());
        channel.oneshot(request).await.map_err(|error| {
            span.fail();
            tracing::debug!(address, %error, "cannot reach the owner");
            NoReply { may_have_arrived: !has_not_connected(&error) }
        })
    }
}

/// Another node did not reply.
struct NoReply {
    /// Whether the call may have reached it, and been executed.
    may_have_arrived: bool,
}

async fn serve_here<S>(inner: S, request: Request<Body>) -> Response<Body>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible>,
{
    let Ok(response) = inner.oneshot(request).await;
    response
}

fn rebuild_request(parts: &Parts, body: &Bytes) -> Request<Body> {
    Request::from_parts(parts.clone(), Body::new(Full::new(body.clone())))
}

/// Every change of owner has this code, so the details of a rejected hold need no decoding.
fn is_unavailable(response: &Response<Body>) -> bool {
    let code = response.headers().get(Status::GRPC_STATUS);
    code.is_some_and(|code| Code::from_bytes(code.as_bytes()) == Code::Unavailable)
}

/// The reason of a response that is an error.
fn read_reason(response: &Response<Body>) -> Option<String> {
    reason_of(&*find_status(response)?)
}

/// Reads the `{performance}` or `{room}` from a field of an encoded request; none when it has no valid one. Both kinds of id
/// give a bucket in the same way.
fn routed_id_of(frame: &[u8], field: RoutingField) -> Option<String> {
    // A gRPC frame begins with a byte that says whether the message is compressed, and four bytes with its length.
    let (&[0, _, _, _, _], message) = frame.split_first_chunk::<5>()? else { return None };
    let named = Fields(message).bytes(field.number)?;
    let name = if field.is_performance { Fields(named).bytes(1)? } else { named };
    let name = std::str::from_utf8(name).ok()?;
    names::performance_in(name).or_else(|| names::waiting_room_in(name)).map(str::to_owned)
}

/// A service behind a [`Router`].
#[derive(Clone)]
pub(crate) struct Routed<S> {
    pub(crate) router: Arc<Router>,
    pub(crate) inner: S,
}

impl<S> Service<Request<Body>> for Routed<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + Clone + Send + 'static,
    S::Future: Send,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = RoutedCall<S::Future>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        match self.router.performance_field(&request) {
            None => RoutedCall::ThisNode { inner: self.inner.call(request) },
            Some(field) => {
                let routed = Arc::clone(&self.router).route_call(self.inner.clone(), request, field);
                RoutedCall::AnyNode { routed: Box::pin(routed) }
            }
        }
    }
}

pin_project_lite::pin_project! {
    /// A call that the service of this node serves, or that is routed first.
    #[project = RoutedCallProjection]
    pub(crate) enum RoutedCall<F> {
        ThisNode { #[pin] inner: F },
        AnyNode { routed: Pin<Box<dyn Future<Output = Response<Body>> + Send>> },
    }
}

impl<F> Future for RoutedCall<F>
where
    F: Future<Output = Result<Response<Body>, Infallible>>,
{
    type Output = Result<Response<Body>, Infallible>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        match self.project() {
            RoutedCallProjection::ThisNode { inner } => inner.poll(context),
            RoutedCallProjection::AnyNode { routed } => {
                Poll::Ready(Ok(ready!(routed.as_mut().poll(context))))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1;

    use super::*;

    fn frame(message: &impl prost::Message) -> Vec<u8> {
        let body = message.encode_to_vec();
        let mut frame = vec![0];
        frame.extend((body.len() as u32).to_be_bytes());
        frame.extend(body);
        frame
    }

    #[test]
    fn calls_about_a_performance_name_it() {
        let field = |path: &str| find_method(path).unwrap().routing_field.unwrap();
        let hold = v1::HoldSeatsRequest {
            request_id: "performances/decoy".into(),
            performance: "performances/carmen".into(),
            seats: vec![1, 2],
            ..v1::HoldSeatsRequest::default()
        };
        let found = routed_id_of(&frame(&hold), field("/earlybird.v1.Seating/HoldSeats"));
        assert_eq!(found.as_deref(), Some("carmen"));
        let order = v1::GetOrderRequest { name: "performances/aida/orders/7".into(), with_actions: false };
        let found = routed_id_of(&frame(&order), field("/earlybird.v1.Orders/GetOrder"));
        assert_eq!(found.as_deref(), Some("aida"));
        let performance = v1::Performance { name: "performances/tosca".into(), ..Default::default() };
        let update = v1::UpdatePerformanceRequest { performance: Some(performance), ..Default::default() };
        let found = routed_id_of(&frame(&update), field("/earlybird.v1.Admin/UpdatePerformance"));
        assert_eq!(found.as_deref(), Some("tosca"));
        for served_anywhere in [
            "/earlybird.v1.Seating/Session",
            "/earlybird.v1.Seating/WatchSeatMap",
            "/earlybird.v1.Waitlist/WatchOffers",
            "/earlybird.v1.Catalog/ListPerformances",
        ] {
            assert!(find_method(served_anywhere).unwrap().routing_field.is_none());
        }
    }

    #[test]
    fn calls_about_a_waiting_room_go_to_its_bucket() {
        let field = find_method("/earlybird.v1.WaitingRooms/TakeTurn").unwrap().routing_field.unwrap();
        let (name, performance) = ("waitingRooms/lobby".into(), "performances/carmen".into());
        let turn = v1::TakeTurnRequest { name, buyer_id: "ann".into(), performance };
        let bucket = routed_id_of(&frame(&turn), field).and_then(|id| Bucket::new(bucket_of(&id)));
        assert_eq!(bucket, Some(earlybird_core::waiting_rooms::bucket_of_room("lobby")));
    }

    #[test]
    fn what_cannot_be_read_is_left_to_the_service() {
        let hold = v1::HoldSeatsRequest { performance: "performances/".into(), ..Default::default() };
        let mut compressed = frame(&hold);
        compressed[0] = 1;
        let cut =
            &frame(&v1::HoldSeatsRequest { performance: "performances/x".into(), ..Default::default() })[..9];
        for nonsense in [&frame(&hold)[..], &compressed[..], cut, b"", b"\0\0\0\0\x02\xff\xff"] {
            for is_performance in [false, true] {
                let field = RoutingField { number: 1, is_performance };
                assert_eq!(routed_id_of(nonsense, field), None, "{nonsense:?}");
            }
        }
    }
}
