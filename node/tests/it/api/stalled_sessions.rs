//! Sessions that the server does not read for a while, with clients that send each command in a frame of its own.

use bytes::Bytes;
use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_proto::SESSION;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Message;
use earlybird_proto::v1::{SessionRequest, SessionResponse};
use futures::stream::{self, StreamExt as _};
use http_body_util::StreamBody;
use hyper::body::Frame;
use prost::Message as _;
use tokio::time::timeout;
use tonic::body::Body;
use tonic::codec::Codec as _;
use tonic::transport::Channel;
use tonic::{Status, Streaming};
use tonic_prost::ProstCodec;
use tower::ServiceExt as _;

use super::house::*;

/// More than a session's window takes: 80 bytes each.
const COMMANDS: u64 = 15_000;

/// One command in a frame of its own.
fn frame(tag: u64, command: Command) -> Result<Frame<Bytes>, Status> {
    let message = SessionRequest { tag, timeout_ms: 0, command: Some(command) }.encode_to_vec();
    let length = u32::try_from(message.len()).expect("a short message");
    Ok(Frame::data([&[0], &length.to_be_bytes()[..], &message].concat().into()))
}

/// Opens a session that begins with a command, followed by holds of a seat that is taken.
async fn open_session(channel: Channel, first: Command) -> Streaming<SessionResponse> {
    let holds = (1..=COMMANDS).map(|tag| frame(tag, Command::HoldSeats(hold_request("eve", &[0]))));
    let frames = stream::iter([frame(0, first)]).chain(stream::iter(holds));
    let request = http::Request::post(SESSION.as_str())
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .body(Body::new(StreamBody::new(frames)));
    let response = channel.oneshot(request.expect("a request")).await.expect("a session");
    let (head, body) = response.into_parts();
    let decoder = ProstCodec::<SessionRequest, SessionResponse>::default().decoder();
    Streaming::new_response(decoder, body, head.status, None, None)
}

#[tokio::test]
async fn sessions_that_are_not_read_cut_nothing_off() {
    // With one command in flight at most, a session reads nothing behind a payment that takes seconds.
    let plan = Plan::default().with("EARLYBIRD_GRPC__SESSION_IN_FLIGHT_MAX", "1");
    let house = House::build(plan.with_slow_payments(3_000.0)).await;
    let channel = house.server.channel();
    let mut sessions = Vec::new();
    for (seat, buyer) in (0..).zip(["ann", "ben", "cem"]) {
        let hold = house.hold(buyer, &[seat]).await.expect("a free seat");
        let payment = Command::PayHold(pay_request(&hold, &payment_key()));
        sessions.push(tokio::spawn(open_session(channel.clone(), payment)));
    }
    for session in sessions {
        let mut replies = session.await.expect("no panic");
        for tag in 0..=COMMANDS {
            let reply = timeout(PATIENCE, replies.message()).await.expect("a reply in time");
            let reply = reply.expect("the connection lives").expect("the session goes on");
            assert_eq!(reply.tag, tag);
            assert_eq!(matches!(reply.result, Some(Message::Order(_))), tag == 0, "{reply:?}");
        }
        assert!(replies.message().await.expect("it ends in order").is_none());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_frozen_store_cuts_no_session_off() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let postgres = TempPostgres::start_new().expect("PostgreSQL; `make setup` installs it");
    let mut plan = Plan::default().with("EARLYBIRD_GRPC__SESSION_IN_FLIGHT_MAX", "1");
    plan.server.store = Some(postgres.url());
    let house = House::build(plan).await;
    house.hold("dan", &[0]).await.expect("a free seat");
    postgres.freeze().expect("it stands still");
    let channel = house.server.channel();
    // Each session reads nothing behind a hold that waits for its commit.
    let open = |(seat, buyer)| {
        tokio::spawn(open_session(channel.clone(), Command::HoldSeats(hold_request(buyer, &[seat]))))
    };
    let sessions = [(1, "ann"), (2, "ben"), (3, "cem")].map(open);
    house.until_held(4).await;
    postgres.thaw().expect("it goes on");
    for session in sessions {
        let mut replies = session.await.expect("no panic");
        for tag in 0..=COMMANDS {
            let reply = timeout(PATIENCE, replies.message()).await.expect("a reply in time");
            assert_eq!(reply.expect("the connection lives").expect("the session goes on").tag, tag);
        }
    }
}
