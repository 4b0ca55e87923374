//! Calls in, answers or refusals out.

use std::convert::Infallible;
use std::future::{Ready, ready};
use std::net::Ipv4Addr;

use earlybird_core::config::AuthConfig;
use earlybird_core::runtime::clock::Clock;
use http::header::CONTENT_TYPE;
use http::{HeaderValue, Response};
use serde_json::json;
use tonic::Code;
use tonic_types::StatusExt as _;
use tower::{Service as _, ServiceExt as _};

use super::super::connection::Connections;
use super::super::gated::Gated;
use super::*;
use crate::api::auth::TokenKeys;
use crate::api::auth::tests::sign_hs256;

type Answered = Ready<Result<Response<Body>, Infallible>>;
type Empty = tower::util::ServiceFn<fn(Request<Body>) -> Answered>;

/// A gate before a service that answers at once, on a connection of its own.
fn gated(gate: &Arc<Gate>) -> Gated<Empty> {
    let empty: fn(Request<Body>) -> Answered = |_| ready(Ok(Response::new(Body::empty())));
    let place = Arc::new(Connections::new(1, 0)).take(Ipv4Addr::LOCALHOST.into(), 1).unwrap();
    assert!(place.0.admit(Visitor::Client));
    Gated { gate: Arc::clone(gate), connection: Arc::clone(&place.0), inner: tower::service_fn(empty) }
}

/// A gate that takes so many requests at once.
fn gate(verifier: Option<Arc<Verifier>>, key: Option<ClusterKey>, in_flight_max: usize) -> Arc<Gate> {
    let config = GrpcConfig { requests_in_flight_max: in_flight_max, ..GrpcConfig::default() };
    Arc::new(Gate::new(verifier, key, &config))
}

fn call(path: &str) -> Request<Body> {
    let request = Request::post(path).version(Version::HTTP_2);
    request.header(CONTENT_TYPE, "application/grpc").body(Body::empty()).unwrap()
}

#[tokio::test]
async fn a_get_is_no_call() {
    let mut request = call("/grpc.health.v1.Health/Check");
    *request.method_mut() = http::Method::GET;
    let gate = Arc::new(Gate::new(None, None, &GrpcConfig::default()));
    let response = gated(&gate).oneshot(request).await.unwrap();
    assert_eq!(
        Status::from_header_map(response.headers()).map(|status| status.code()),
        Some(Code::InvalidArgument)
    );
}

/// Code and reason of the answer to a call of `path`; none when it was let in.
async fn answer(gate: &Arc<Gate>, path: &str) -> Option<(Code, Reason)> {
    let response = gated(gate).oneshot(call(path)).await.unwrap();
    let status = Status::from_header_map(response.headers())?;
    let details = status.get_error_details();
    assert_eq!(details.retry_info().is_some(), status.code() == Code::ResourceExhausted);
    let reason = Reason::from_str_name(&details.error_info().unwrap().reason);
    Some((status.code(), reason.unwrap()))
}

#[tokio::test]
async fn a_full_node_refuses_at_once_and_takes_again_what_comes_later() {
    let gate = gate(None, None, 1);
    let under_way = gated(&gate).call(call("/earlybird.v1.Orders/PayHold"));
    assert_eq!(gate.in_flight(), 1);
    let refused = answer(&gate, "/earlybird.v1.Seating/HoldSeats").await;
    assert_eq!(refused, Some((Code::ResourceExhausted, Reason::Overloaded)));
    assert_eq!(answer(&gate, "/grpc.health.v1.Health/Check").await, None);
    drop(under_way);
    assert_eq!((gate.in_flight(), answer(&gate, "/earlybird.v1.Seating/HoldSeats").await), (0, None));
}

#[tokio::test]
async fn a_draining_node_refuses_new_calls_and_waits_for_the_others() {
    let gate = gate(None, None, 10);
    let under_way = gated(&gate).call(call("/earlybird.v1.Orders/PayHold"));
    gate.refuse_new_calls();
    let refused = answer(&gate, "/earlybird.v1.Seating/HoldSeats").await;
    assert_eq!(refused, Some((Code::Unavailable, Reason::Draining)));
    assert_eq!(answer(&gate, "/grpc.health.v1.Health/Check").await, None);

    let mut idle = std::pin::pin!(gate.wait_until_idle());
    assert!(futures::poll!(&mut idle).is_pending());
    under_way.await.unwrap();
    idle.await;
}

/// A page from elsewhere may send those that are refused.
#[tokio::test]
async fn calls_have_the_content_type_of_calls() {
    let gate = gate(None, None, 1);
    let sending = async |kind: Option<&'static str>| {
        let mut request = call("/earlybird.v1.Admin/CancelPerformance");
        request.headers_mut().remove(CONTENT_TYPE);
        request.headers_mut().extend(kind.map(|kind| (CONTENT_TYPE, HeaderValue::from_static(kind))));
        let response = gated(&gate).oneshot(request).await.unwrap();
        Status::from_header_map(response.headers()).map(|status| status.code())
    };
    for kind in [None, Some("text/plain"), Some("application/x-www-form-urlencoded")] {
        assert_eq!(sending(kind).await, Some(Code::InvalidArgument), "{kind:?}");
    }
    assert_eq!(sending(Some("application/grpc+proto")).await, None);
}

/// By that the node that decides its commands logs whom it refuses.
#[test]
fn a_forwarded_session_says_where_its_client_is() {
    let clock = Arc::new(Clock::unsynchronised());
    let key = ClusterKey::new(&"a key that all nodes share".into(), "http://here", clock).unwrap();
    let gate = gate(None, Some(key.clone()), 10);
    let place = Arc::new(Connections::new(1, 0)).take(Ipv4Addr::LOCALHOST.into(), 1).unwrap();
    let client_of = |forwarded: &str, is_by_node: bool| {
        let mut request = call("/earlybird.v1.Seating/Session");
        request.headers_mut().insert(FORWARDED, forwarded.parse().unwrap());
        if is_by_node {
            key.sign_request(&mut request, "http://here");
        }
        let _admitted = gate.admit_call(&place.0, &mut request).unwrap();
        request.extensions().get::<Arc<OpenCall>>().unwrap().client_address().unwrap().to_string()
    };
    assert_eq!(client_of("192.0.2.7", true), "192.0.2.7");
    assert_eq!(client_of("1", true), "127.0.0.1", "the node names no client");
    assert_eq!(client_of("192.0.2.7", false), "127.0.0.1", "anybody can say it");
}

#[tokio::test]
async fn who_says_that_a_call_was_sent_on_must_prove_the_key() {
    let secret = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&secret, [7; 64]).unwrap();
    let config = AuthConfig {
        enabled: true,
        issuer: "login".into(),
        audience: "seats".into(),
        hs256_secret_file: Some(secret.path().into()),
        leeway: Duration::ZERO,
        ..AuthConfig::default()
    };
    let expired = json!({"sub": "ann", "iss": "login", "aud": "seats", "exp": 0, "roles": "bff"});
    let token = sign_hs256(&json!({"alg": "HS256"}), &expired, &[7; 64]);
    let clock = Arc::new(Clock::unsynchronised());
    let key = |text: &str| ClusterKey::new(&text.into(), "http://here", Arc::clone(&clock)).unwrap();
    let ours = key("a key that all nodes share");
    let keys = TokenKeys::read(&config).unwrap();
    let verifier = Arc::new(Verifier::new(&config, keys, Arc::clone(&clock)));
    let gate = gate(Some(verifier), Some(ours.clone()), 10);
    let sent_on = async |shown: Option<&ClusterKey>| {
        let mut request = call("/earlybird.v1.Seating/Session");
        request.headers_mut().insert("authorization", format!("Bearer {token}").parse().unwrap());
        request.headers_mut().insert(FORWARDED, "1".parse().unwrap());
        if let Some(key) = shown {
            key.sign_request(&mut request, "http://here");
        }
        let response = gated(&gate).oneshot(request).await.unwrap();
        Status::from_header_map(response.headers()).map(|status| status.message().to_owned())
    };
    assert_eq!(sent_on(Some(&ours)).await, None);
    for shown in [None, Some(key("a key of another cluster"))] {
        assert_eq!(sent_on(shown.as_ref()).await.as_deref(), Some("the token has expired"));
    }
}
