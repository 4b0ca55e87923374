//! Calls whose request never arrives as a whole, and callers who have too many of them.

use bytes::Bytes;
use earlybird_proto::{Reason, v1};
use futures::stream::{self, StreamExt as _};
use http_body_util::{BodyExt as _, StreamBody};
use hyper::body::Frame;
use prost::Message as _;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_stream::wrappers::ReceiverStream;
use tonic::body::Body;
use tonic::transport::Channel;
use tonic::{Code, Status};
use tower::ServiceExt as _;

use super::tokens::{options_with_tokens, organiser_token, server, token, with};
use super::{CLUB, catalog, import, reason};
use crate::chaos::eventually;
use crate::support::{Options, PATIENCE, Server};

const LIST_VENUES: &str = "earlybird.v1.Catalog/ListVenues";

/// Begins a call and sends the first bytes of its request, or none, and nothing more. Returns why it was refused.
pub(super) async fn begin_call(
    channel: Channel,
    method: &str,
    token: Option<&str>,
    start: &'static [u8],
) -> Status {
    let frames = stream::iter((!start.is_empty()).then(|| Frame::data(Bytes::from_static(start))));
    let frames = frames.chain(stream::pending()).map(Ok::<_, Status>);
    let request = http::Request::post(format!("/{method}"))
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .header("authorization", token.map(|token| format!("Bearer {token}")).unwrap_or_default())
        .body(Body::new(StreamBody::new(frames)));
    let answered = timeout(PATIENCE, channel.oneshot(request.expect("a request")));
    let response = answered.await.expect("an answer in time").expect("the connection lives");
    if let Some(status) = Status::from_header_map(response.headers()) {
        return status;
    }
    // A stream that has begun ends with its status.
    let rest = timeout(PATIENCE, response.into_body().collect()).await.expect("it ends in time");
    let trailers = rest.expect("the connection lives").trailers().cloned().expect("trailers");
    Status::from_header_map(&trailers).expect("a status")
}

/// Begins so many calls, and waits until the server has them.
async fn begin_calls(
    server: &Server,
    channel: &Channel,
    token: Option<&str>,
    count: usize,
) -> JoinSet<Status> {
    let before = in_flight(server).await;
    let calls = spawn_calls(channel, token, count);
    until_in_flight(server, before + count).await;
    calls
}

/// Takes a whole share of so many calls. A call is in flight before it has its place in a share, so one more is begun: its refusal
/// shows that the others have theirs.
async fn fill_share(
    server: &Server,
    channel: &Channel,
    token: Option<&str>,
    share: usize,
) -> JoinSet<Status> {
    let before = in_flight(server).await;
    let mut calls = spawn_calls(channel, token, share + 1);
    let refused = calls.join_next().await.expect("a call").expect("it does not panic");
    assert_eq!(reason(&refused), (Code::ResourceExhausted, Reason::Overloaded));
    until_in_flight(server, before + share).await;
    calls
}

fn spawn_calls(channel: &Channel, token: Option<&str>, count: usize) -> JoinSet<Status> {
    let mut calls = JoinSet::new();
    for _ in 0..count {
        let (channel, token) = (channel.clone(), token.map(str::to_owned));
        calls.spawn(async move { begin_call(channel, LIST_VENUES, token.as_deref(), b"").await });
    }
    calls
}

async fn until_in_flight(server: &Server, count: usize) {
    let have_arrived = async || (in_flight(server).await == count).then_some(());
    eventually("the calls have arrived", have_arrived).await;
}

async fn in_flight(server: &Server) -> usize {
    let (_, metrics) = server.get("/metrics").await;
    let value = metrics.lines().find_map(|line| line.strip_prefix("earlybird_requests_in_flight "));
    value.and_then(|value| value.parse().ok()).expect("a number")
}

#[tokio::test]
async fn a_request_that_does_not_arrive_frees_its_place() {
    let options = Options::default()
        .with("EARLYBIRD_GRPC__REQUESTS_IN_FLIGHT_MAX", "8")
        .with("EARLYBIRD_GRPC__REQUEST_TIMEOUT", "2s");
    let server = Server::start_with(options).await;
    let calls = begin_calls(&server, &server.channel(), None, 8).await;
    let mut client = catalog(&server);
    let refused = client.list_venues(v1::ListVenuesRequest::default()).await.expect_err("no place is left");
    assert_eq!(reason(&refused), (Code::ResourceExhausted, Reason::Overloaded));
    for refused in calls.join_all().await {
        assert_eq!(reason(&refused), (Code::DeadlineExceeded, Reason::DeadlineExceeded));
    }
    client.list_venues(v1::ListVenuesRequest::default()).await.expect("there is room again");
}

#[tokio::test]
async fn a_seating_plan_has_more_time_to_arrive() {
    let server = Server::start_with(Options::default().with("EARLYBIRD_GRPC__REQUEST_TIMEOUT", "2s")).await;
    let message = import("club", CLUB).encode_to_vec();
    let mut rest = Bytes::from([&[0], &(message.len() as u32).to_be_bytes()[..], &message].concat());
    let start = rest.split_to(100);
    let (parts, sent) = mpsc::channel(2);
    let frames = ReceiverStream::new(sent).map(|part| Ok::<_, Status>(Frame::data(part)));
    let request = http::Request::post("/earlybird.v1.Catalog/ImportVenue")
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .body(Body::new(StreamBody::new(frames)));
    let importing = tokio::spawn(server.channel().oneshot(request.expect("a request")));
    parts.send(start).await.expect("the call is open");
    eventually("it has begun", async || (in_flight(&server).await == 1).then_some(())).await;

    // One that began later has had its time.
    let refused = begin_call(server.channel(), LIST_VENUES, None, b"").await;
    assert_eq!(reason(&refused), (Code::DeadlineExceeded, Reason::DeadlineExceeded));
    parts.send(rest).await.expect("the call is open");
    drop(parts);
    let response = importing.await.expect("no panic").expect("the connection lives");
    assert_eq!(Status::from_header_map(response.headers()).map(|refusal| reason(&refusal)), None);
    let get = v1::GetVenueRequest { name: "venues/club".into() };
    catalog(&server).get_venue(get).await.expect("it is there");
}

#[tokio::test]
async fn a_buyer_has_a_share_of_the_calls_and_a_frontend_has_all() {
    let server = server().await;
    let [alice, bob, web] =
        [("alice", "buyer"), ("bob", "buyer"), ("web", "bff")].map(|(sub, role)| token(sub, role));
    let list = async |token: &str| {
        let listed = catalog(&server).list_venues(with(token, v1::ListVenuesRequest::default())).await;
        listed.map(drop).map_err(|status| reason(&status))
    };
    let of_alice = fill_share(&server, &server.channel(), Some(&alice), 32).await;
    assert_eq!(list(&alice).await, Err((Code::ResourceExhausted, Reason::Overloaded)));
    // Another token of hers does not help.
    assert_eq!(list(&token("alice", "buyer")).await, Err((Code::ResourceExhausted, Reason::Overloaded)));
    assert_eq!(list(&bob).await, Ok(()));
    let _of_web = begin_calls(&server, &server.channel(), Some(&web), 40).await;
    assert_eq!(list(&web).await, Ok(()));
    drop(of_alice);
    eventually("her calls are over", async || list(&alice).await.ok()).await;
}

#[tokio::test]
async fn an_organiser_has_a_share_of_the_calls() {
    let (options, _secret) = options_with_tokens();
    let server = Server::start_with(options.with("EARLYBIRD_GRPC__REQUESTS_IN_FLIGHT_MAX", "40")).await;
    let list = async |organiser: &str| {
        let request = with(&organiser_token(organiser, "bff"), v1::ListVenuesRequest::default());
        catalog(&server).list_venues(request).await.map(drop).map_err(|status| reason(&status))
    };
    let of_blue = fill_share(&server, &server.channel(), Some(&organiser_token("blue", "admin")), 10).await;
    assert_eq!(list("blue").await, Err((Code::ResourceExhausted, Reason::Overloaded)));
    assert_eq!(list("red").await, Ok(()));
    drop(of_blue);
    eventually("the calls are over", async || list("blue").await.ok()).await;
}

#[tokio::test]
async fn a_connection_has_a_share_of_the_calls() {
    let options = Options::default().with("EARLYBIRD_GRPC__REQUESTS_PER_CONNECTION_MAX", "4");
    let server = Server::start_with(options).await;
    let channel = server.channel();
    let _calls = fill_share(&server, &channel, None, 4).await;
    let refused = begin_call(channel, LIST_VENUES, None, b"").await;
    assert_eq!(reason(&refused), (Code::ResourceExhausted, Reason::Overloaded));
    catalog(&server).list_venues(v1::ListVenuesRequest::default()).await.expect("others have theirs");
}

#[tokio::test]
async fn strangers_cannot_fill_the_memory() {
    // The prefix of a message of four million bytes.
    const LONG: &[u8] = &[0, 0, 0x3d, 0x09, 0];
    let server = server().await;
    let alice = token("alice", "buyer");
    // A stream of reflection ends without a word when it cannot read a request.
    for (method, token, end) in [
        ("grpc.health.v1.Health/Check", None, Code::OutOfRange),
        ("grpc.health.v1.Health/Watch", None, Code::OutOfRange),
        ("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", None, Code::Unauthenticated),
        ("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", Some(&*alice), Code::Ok),
        ("grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", Some(&*alice), Code::Ok),
    ] {
        let ended = begin_call(server.channel(), method, token, LONG).await;
        assert_eq!(ended.code(), end, "{method}: {ended:?}");
    }
}
