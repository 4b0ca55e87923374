//! What clients send and do not read has one budget of memory.

use std::sync::LazyLock;

use bytes::Bytes;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::{Reason, v1};
use futures::stream::{self, StreamExt as _};
use http_body_util::{Full, StreamBody};
use hyper::body::Frame;
use prost::Message as _;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio_stream::wrappers::ReceiverStream;
use tonic::body::Body;
use tonic::transport::Endpoint;
use tonic::{Code, Status};
use tower::ServiceExt as _;

use super::{CLUB, catalog, import, performance, reason, request_id};
use crate::chaos::eventually;
use crate::support::{Options, Server};

const ARENA: &str = include_str!("../../../../venues/arena.json");

const BUDGET_BYTES: usize = 64 * 1024 * 1024;
/// A message of four million bytes, but for its end.
static UNFINISHED: LazyLock<Bytes> =
    LazyLock::new(|| [&[0, 0, 0x3d, 0x09, 0][..], &vec![0; 3_900_000]].concat().into());

fn options() -> Options {
    Options::default()
        .with("EARLYBIRD_GRPC__CLIENT_MEMORY_BYTES_MAX", &BUDGET_BYTES.to_string())
        .with("EARLYBIRD_GRPC__REQUEST_TIMEOUT", "600s")
}

async fn server() -> Server {
    let server = Server::start_with(options()).await;
    catalog(&server).import_venue(import("club", CLUB)).await.expect("a good plan");
    catalog(&server).create_performance(performance("night")).await.expect("all is well");
    server
}

/// What clients have taken, by the metric.
pub(super) async fn taken_bytes(server: &Server) -> usize {
    let (_, metrics) = server.get("/metrics").await;
    let value = metrics.lines().find_map(|line| line.strip_prefix("earlybird_client_memory_bytes "));
    value.and_then(|value| value.parse().ok()).expect("a number")
}

async fn until_taken(server: &Server, is_right: impl Fn(usize) -> bool) {
    eventually("clients have taken so much", async || is_right(taken_bytes(server).await).then_some(()))
        .await;
}

fn request(method: &str, body: Body) -> http::Request<Body> {
    let request = http::Request::post(format!("/earlybird.v1.{method}"))
        .header("content-type", "application/grpc")
        .header("te", "trailers");
    request.body(body).expect("a request")
}

fn hold(seat: u32) -> v1::HoldSeatsRequest {
    v1::HoldSeatsRequest {
        performance: "performances/night".into(),
        buyer_id: "alice".into(),
        seats: vec![seat],
        request_id: request_id(),
        ..Default::default()
    }
}

#[tokio::test]
async fn too_much_is_refused_and_what_was_accepted_goes_on() {
    let server = server().await;
    let (commands, sent) = mpsc::channel(1);
    let session = SeatingClient::new(server.channel()).session(ReceiverStream::new(sent)).await;
    let mut session = session.expect("a session").into_inner();
    let in_session = async |seat| {
        let command = Some(v1::session_request::Command::HoldSeats(hold(seat)));
        commands
            .send(v1::SessionRequest { tag: 1, command, ..Default::default() })
            .await
            .expect("it is open");
    };

    // Requests that never end take all, and those that still arrive then are refused.
    let (channel, mut calls) = (server.channel(), JoinSet::new());
    for _ in 0..20 {
        let channel = channel.clone();
        calls.spawn(async move {
            let start = stream::iter([Ok::<_, Status>(Frame::data(UNFINISHED.clone()))]);
            let body = Body::new(StreamBody::new(start.chain(stream::pending())));
            let response = channel.oneshot(request("Catalog/ListVenues", body)).await.expect("an answer");
            Status::from_header_map(response.headers()).expect("a refusal")
        });
    }
    let refused = calls.join_next().await.expect("a call").expect("it does not panic");
    assert_eq!(reason(&refused), (Code::ResourceExhausted, Reason::Overloaded));
    assert!(taken_bytes(&server).await < BUDGET_BYTES + 1_000_000);
    SeatingClient::new(server.channel()).hold_seats(hold(0)).await.expect("buying goes on");

    in_session(1).await;
    let reply = session.message().await.expect("it goes on").expect("a reply").result;
    assert!(matches!(reply, Some(v1::session_response::Result::Hold(_))), "{reply:?}");

    // The clients vanish.
    drop((calls, channel));
    until_taken(&server, |bytes| bytes < 1_000_000).await;
    catalog(&server).import_venue(import("arena", ARENA)).await.expect("there is room again");
    drop((commands, session));
    until_taken(&server, |bytes| bytes == 0).await;
}

/// Asks for pages of seats and reads none of them. Returns the length of a page, too.
async fn leave_pages_unread(server: &Server) -> (Vec<http::Response<Body>>, usize) {
    leave_pages_unread_as(server, "application/grpc", "*/*").await
}

async fn leave_pages_unread_as(
    server: &Server,
    content_type: &str,
    accept: &str,
) -> (Vec<http::Response<Body>>, usize) {
    catalog(server).import_venue(import("arena", ARENA)).await.expect("a good plan");
    let list =
        v1::ListSeatsRequest { parent: "venues/arena".into(), page_size: 10_000, ..Default::default() };
    let message = list.encode_to_vec();
    let frame = [&[0], &(message.len() as u32).to_be_bytes()[..], &message].concat();
    // Much less than a page is sent before it is read.
    let endpoint = Endpoint::from_shared(format!("http://{}", server.grpc())).expect("an address");
    let channel = endpoint.initial_stream_window_size(65_535).connect_lazy();
    let mut unread = Vec::new();
    for _ in 0..10 {
        let body = Body::new(Full::new(Bytes::from(frame.clone())));
        let mut request = request("Catalog/ListSeats", body);
        request.headers_mut().insert("content-type", content_type.parse().expect("a header"));
        request.headers_mut().insert("accept", accept.parse().expect("a header"));
        unread.push(channel.clone().oneshot(request).await.expect("an answer"));
    }
    let seats = catalog(server).list_seats(list).await.expect("a page").into_inner();
    (unread, seats.encoded_len())
}

#[tokio::test]
async fn what_is_not_read_counts_until_it_is() {
    let server = server().await;
    let (unread, page_bytes) = leave_pages_unread(&server).await;
    until_taken(&server, |bytes| bytes > 9 * page_bytes).await;
    drop(unread);
    until_taken(&server, |bytes| bytes == 0).await;
}

#[tokio::test]
async fn unread_text_response_counts_with_its_base64_copy() {
    let server = server().await;
    let (unread, page_bytes) =
        leave_pages_unread_as(&server, "application/grpc-web+proto", "application/grpc-web-text").await;
    until_taken(&server, |bytes| bytes > 22 * page_bytes).await;
    drop(unread);
    until_taken(&server, |bytes| bytes == 0).await;
}

#[tokio::test]
async fn what_is_never_read_is_given_up() {
    let server = Server::start_with(options().with("EARLYBIRD_GRPC__IDLE_TIMEOUT", "4s")).await;
    let (_unread, page_bytes) = leave_pages_unread(&server).await;
    until_taken(&server, |bytes| bytes > 9 * page_bytes).await;
    until_taken(&server, |bytes| bytes == 0).await;
}
