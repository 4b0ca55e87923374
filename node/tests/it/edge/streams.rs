//! Sessions and watches whose token is over.

use std::path::Path;
use std::time::{SystemTime, UNIX_EPOCH};

use earlybird_proto::Reason;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use earlybird_proto::v1::waitlist_client::WaitlistClient;
use earlybird_proto::v1::{self, SessionRequest, SessionResponse};
use rustix::process::Signal;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Streaming};

use super::tokens::{SECRET, sign, token, with};
use super::{CLUB, catalog, import, performance, reason, request_id};
use crate::chaos::eventually;
use crate::support::{Options, Server, provider};

/// A server that sells a night, asks for tokens signed with the secret in this file, and ends streams as soon as their token
/// has expired.
async fn server(secret: &Path) -> Server {
    server_with(Options::default(), secret).await
}

async fn server_with(options: Options, secret: &Path) -> Server {
    std::fs::write(secret, SECRET).expect("a file");
    let options = options
        .with("EARLYBIRD_AUTH__ENABLED", "true")
        .with("EARLYBIRD_AUTH__ISSUER", "login")
        .with("EARLYBIRD_AUTH__AUDIENCE", "seats")
        .with("EARLYBIRD_AUTH__LEEWAY", "0s")
        .with("EARLYBIRD_AUTH__STREAM_GRACE", "0s")
        .with("EARLYBIRD_AUTH__HS256_SECRET_FILE", secret.to_str().expect("a path"));
    let server = Server::start_with(options).await;
    let admin = token("ops", "admin");
    let mut catalog = catalog(&server);
    catalog.import_venue(with(&admin, import("club", CLUB))).await.expect("a venue");
    catalog.create_performance(with(&admin, performance("night"))).await.expect("a performance");
    server
}

struct Session {
    commands: mpsc::Sender<SessionRequest>,
    replies: Streaming<SessionResponse>,
}

impl Session {
    async fn open(server: &Server, token: &str) -> Self {
        let (commands, sent) = mpsc::channel(8);
        let opened =
            SeatingClient::new(server.channel()).session(with(token, ReceiverStream::new(sent))).await;
        Self { commands, replies: opened.expect("a session").into_inner() }
    }

    /// The hold that a command made, or made before.
    async fn hold(&mut self, request: &v1::HoldSeatsRequest) -> String {
        let command = Some(Command::HoldSeats(request.clone()));
        self.commands
            .send(SessionRequest { tag: 1, command, ..Default::default() })
            .await
            .expect("it is open");
        match self.replies.message().await.expect("a reply").expect("a reply").result {
            Some(Reply::Hold(hold)) => hold.name,
            other => panic!("{other:?}"),
        }
    }
}

async fn ended<T>(mut stream: Streaming<T>) -> (Code, Reason) {
    loop {
        match stream.message().await {
            Ok(Some(_)) => {}
            Ok(None) => panic!("it says why it ends"),
            Err(status) => return reason(&status),
        }
    }
}

#[tokio::test]
async fn streams_end_with_their_token_and_go_on_with_the_next() {
    let secret = tempfile::NamedTempFile::new().expect("a file");
    let server = server(secret.path()).await;
    let now_s = || SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock").as_secs();
    let expires_at_s = now_s() + 3;
    let claims = serde_json::json!({"sub": "web", "iss": "login", "aud": "seats", "exp": expires_at_s, "roles": "bff"});
    let short = sign(&claims);

    let performance = "performances/night".to_owned();
    let watch = v1::WatchSeatMapRequest { performance: performance.clone(), ..Default::default() };
    let map =
        SeatingClient::new(server.channel()).watch_seat_map(with(&short, watch)).await.expect("a watch");
    let watch = v1::WatchOffersRequest {
        performance: performance.clone(),
        buyer_id: "ann".into(),
        ..Default::default()
    };
    let offers =
        WaitlistClient::new(server.channel()).watch_offers(with(&short, watch)).await.expect("a watch");
    let mut session = Session::open(&server, &short).await;
    let request = v1::HoldSeatsRequest {
        performance,
        buyer_id: "ann".into(),
        seats: vec![0],
        request_id: request_id(),
        ..Default::default()
    };
    let hold = session.hold(&request).await;

    let over = (Code::Unauthenticated, Reason::TokenExpired);
    assert_eq!(ended(session.replies).await, over);
    assert!(now_s() >= expires_at_s, "not before the token");
    assert_eq!(ended(map.into_inner()).await, over);
    assert_eq!(ended(offers.into_inner()).await, over);
    let mut session = Session::open(&server, &token("web", "bff")).await;
    assert_eq!(session.hold(&request).await, hold, "what was done is told again");
}

/// A payment is under way when the key of the session's token is taken out.
#[tokio::test]
async fn a_session_that_ends_answers_the_commands_that_it_has() {
    let (secret, provider) = (tempfile::NamedTempFile::new().expect("a file"), provider(2_000.0).await);
    let server = server_with(Options::default().paying_through(&provider), secret.path()).await;
    let web = token("web", "bff");
    let mut session = Session::open(&server, &web).await;
    let hold = |seat| v1::HoldSeatsRequest {
        performance: "performances/night".into(),
        buyer_id: "ann".into(),
        seats: vec![seat],
        request_id: request_id(),
        ..Default::default()
    };
    let pay = v1::PayHoldRequest {
        hold: session.hold(&hold(0)).await,
        buyer_id: "ann".into(),
        amount_minor: 10_000,
        payment_key: "key".into(),
        request_id: request_id(),
        ..Default::default()
    };
    let send = async |tag, command| {
        let request = SessionRequest { tag, command: Some(command), ..Default::default() };
        session.commands.send(request).await.is_ok()
    };
    assert!(send(2, Command::PayHold(pay)).await);
    eventually("the payment begins", async || {
        let get = v1::GetOrderRequest { name: "performances/night/orders/1".into(), with_actions: false };
        OrdersClient::new(server.channel()).get_order(with(&web, get)).await.ok()
    })
    .await;
    std::fs::write(secret.path(), [b'x'; 40]).expect("a file");
    server.signal(Signal::HUP);
    let is_read = async || server.log().contains("read new keys for tokens").then_some(());
    eventually("the key is gone", is_read).await;
    // It takes no more: this one is not answered. The client may have heard of the end already.
    send(3, Command::HoldSeats(hold(1))).await;

    let reply = session.replies.message().await.expect("it answers first").expect("it says why it ends");
    assert!(matches!(reply.result, Some(Reply::Order(order)) if order.state() == v1::order::State::Paid));
    assert_eq!(ended(session.replies).await, (Code::Unauthenticated, Reason::TokenExpired));
}

#[tokio::test]
async fn keys_are_replaced_while_the_node_serves() {
    let secret = tempfile::NamedTempFile::new().expect("a file");
    let server = server(secret.path()).await;
    let old = token("web", "bff");
    let session = Session::open(&server, &old).await;
    let list = async |token: &str| {
        let listed = catalog(&server).list_venues(with(token, v1::ListVenuesRequest::default())).await;
        listed.map(drop).map_err(|status| status.message().to_owned())
    };

    // One that cannot be used changes nothing.
    std::fs::write(secret.path(), "short").expect("a file");
    server.signal(Signal::HUP);
    let refused = async || server.log().contains("cannot use the new keys for tokens").then_some(());
    eventually("it says what is wrong", refused).await;
    list(&old).await.expect("the old key is good");

    std::fs::write(secret.path(), [b'x'; 40]).expect("a file");
    server.signal(Signal::HUP);
    assert_eq!(ended(session.replies).await, (Code::Unauthenticated, Reason::TokenExpired));
    assert_eq!(list(&old).await, Err("the token's signature is wrong".to_owned()));
    std::fs::write(secret.path(), SECRET).expect("a file");
    server.signal(Signal::HUP);
    eventually("the key is back", async || list(&old).await.ok()).await;
}
