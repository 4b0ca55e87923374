//! Connections that are of no use, and more of them than there are places.

use std::net::SocketAddr;
use std::time::Duration;

use earlybird_proto::v1;
use futures::future::join_all;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::timeout;

use super::tokens::options_with_tokens;
use super::{CLUB, catalog, import, performance};
use crate::chaos::eventually;
use crate::support::{Options, PATIENCE, Server};

/// How a client of HTTP/2 begins: the preface, and an empty SETTINGS frame.
const HTTP2_START: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0";
/// The settings of a client that takes headers alone, behind the preface.
const NO_DATA_SETTINGS: &[u8] = b"\0\0\x06\x04\0\0\0\0\0\0\x04\0\0\0\0";
/// The type of a GOAWAY frame, in the fourth byte of nine that each frame begins with.
const GOAWAY: u8 = 7;

/// Connects from this address of the machine, says something, and returns the connection.
async fn connect_from(address: &str, server: &str, said: &[u8]) -> TcpStream {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.bind(SocketAddr::new(address.parse().expect("an address"), 0)).expect("a free port");
    let mut stream = socket.connect(server.parse().expect("an address")).await.expect("it listens");
    stream.write_all(said).await.expect("the connection lives");
    stream
}

pub(super) async fn connect(server: &str, said: &[u8]) -> TcpStream {
    connect_from("127.0.0.1", server, said).await
}

/// What the server says until it closes the connection.
pub(super) async fn read_to_end(stream: &mut TcpStream) -> Vec<u8> {
    let mut told = Vec::new();
    // The end of a connection may also be a reset.
    drop(timeout(PATIENCE, stream.read_to_end(&mut told)).await.expect("it is closed"));
    told
}

/// The types of the frames in what a server of HTTP/2 has said.
fn frame_types(mut said: &[u8]) -> Vec<u8> {
    let mut types = Vec::new();
    while let [a, b, c, kind, _, _, _, _, _, rest @ ..] = said {
        types.push(*kind);
        said = &rest[u32::from_be_bytes([0, *a, *b, *c]) as usize..];
    }
    types
}

async fn open_connections(server: &Server) -> f64 {
    let (_, metrics) = server.get("/metrics").await;
    let value = metrics.lines().find_map(|line| line.strip_prefix("earlybird_connections "));
    value.and_then(|value| value.parse().ok()).expect("a number")
}

/// A connection that has to make room counts until its task has ended, which may be after the new one was served.
async fn until_open_at_most(server: &Server, max: f64) {
    let are_closed = async || (open_connections(server).await <= max).then_some(());
    eventually("those that made room are closed", are_closed).await;
}

async fn calls_get_through(server: &Server) -> bool {
    catalog(server).list_venues(v1::ListVenuesRequest::default()).await.is_ok()
}

#[tokio::test]
async fn a_connection_without_a_call_is_closed() {
    let options = Options::default().with("EARLYBIRD_GRPC__FIRST_CALL_TIMEOUT", "100ms");
    let server = Server::start_with(options).await;
    assert_eq!(read_to_end(&mut connect(server.grpc(), b"").await).await, b"");
    assert_eq!(read_to_end(&mut connect(server.grpc(), b"POST / HT").await).await, b"");
    // On a busy machine the time may be up before the first bytes are sent.
    eventually("a client of HTTP/2 is asked to go", async || {
        let said = read_to_end(&mut connect(server.grpc(), HTTP2_START).await).await;
        frame_types(&said).contains(&GOAWAY).then_some(())
    })
    .await;
}

#[tokio::test]
async fn an_idle_connection_is_closed_and_one_with_a_watch_is_not() {
    let options = Options::default().with("EARLYBIRD_GRPC__IDLE_TIMEOUT", "200ms");
    let server = Server::start_with(options).await;
    let mut idle = catalog(&server);
    idle.import_venue(import("club", CLUB)).await.expect("a good plan");
    idle.create_performance(performance("night")).await.expect("all is well");
    let mut watching = v1::seating_client::SeatingClient::new(server.channel());
    let watch = v1::WatchSeatMapRequest { performance: "performances/night".into(), ..Default::default() };
    let mut seats = watching.watch_seat_map(watch).await.expect("a watch").into_inner();
    seats.message().await.expect("a snapshot").expect("a snapshot");
    let one_is_left = async || (open_connections(&server).await == 1.0).then_some(());
    eventually("the idle connection is closed", one_is_left).await;

    // Its client connects again, and the watch goes on.
    idle.list_venues(v1::ListVenuesRequest::default()).await.expect("a new connection");
    let hold = v1::HoldSeatsRequest {
        performance: "performances/night".into(),
        buyer_id: "alice".into(),
        seats: vec![0],
        request_id: super::request_id(),
        ..Default::default()
    };
    watching.hold_seats(hold).await.expect("a free seat");
    seats.message().await.expect("the watch lives").expect("the watch goes on");
}

#[tokio::test]
async fn silent_connections_keep_nobody_out() {
    let options = Options::default().with("EARLYBIRD_GRPC__CONNECTIONS_MAX", "20");
    let server = Server::start_with(options).await;
    let mut silent = Vec::new();
    for _ in 0..40 {
        silent.push(connect(server.grpc(), HTTP2_START).await);
    }
    assert!(calls_get_through(&server).await);
    until_open_at_most(&server, 20.0).await;
}

/// One caller makes a call on each of many connections, and keeps them.
#[tokio::test]
async fn idle_clients_keep_nobody_out() {
    let options = Options::default().with("EARLYBIRD_GRPC__CONNECTIONS_MAX", "20");
    let server = Server::start_with(options).await;
    let mut idle = Vec::new();
    for _ in 0..40 {
        let mut client = catalog(&server);
        client.list_venues(v1::ListVenuesRequest::default()).await.expect("there is room for one more");
        idle.push(client);
    }
    until_open_at_most(&server, 20.0).await;
}

#[tokio::test]
async fn an_address_has_a_share_of_the_connections() {
    let options = Options::default().with("EARLYBIRD_GRPC__CONNECTIONS_PER_ADDRESS_MAX", "3");
    let server = Server::start_with(options).await;
    let mut from_one = Vec::new();
    for _ in 0..3 {
        from_one.push(connect_from("127.0.0.2", server.grpc(), HTTP2_START).await);
    }
    assert_eq!(read_to_end(&mut connect_from("127.0.0.2", server.grpc(), b"").await).await, b"");
    assert!(calls_get_through(&server).await);
    // A place of theirs is free again.
    drop(from_one);
    eventually("one more is served", async || {
        let mut stream =
            connect_from("127.0.0.2", server.grpc(), b"GET / HTTP/1.1\r\nconnection: close\r\n\r\n").await;
        read_to_end(&mut stream).await.starts_with(b"HTTP/1.1 400").then_some(())
    })
    .await;
}

/// A request without a body, in HTTP/2.
fn request(number: u32, headers: &[(&str, &str)]) -> Vec<u8> {
    let text = |text: &str| [&[text.len() as u8], text.as_bytes()].concat();
    let field = |&(name, value): &(&str, &str)| [vec![0], text(name), text(value)].concat();
    let fields: Vec<u8> = headers.iter().flat_map(field).collect();
    // HEADERS, which end both themselves and the stream.
    let head = [&(fields.len() as u32).to_be_bytes()[1..], &[1, 5], &(2 * number + 1).to_be_bytes()].concat();
    [head, fields].concat()
}

#[tokio::test]
async fn who_keeps_guessing_tokens_is_asked_to_go() {
    let (options, _secret) = options_with_tokens();
    // So that nothing else closes the connection.
    let options = options
        .with("EARLYBIRD_GRPC__FIRST_CALL_TIMEOUT", "600s")
        .with("EARLYBIRD_GRPC__KEEPALIVE_INTERVAL", "600s");
    let server = Server::start_with(options).await;
    let guess = [
        (":method", "POST"),
        (":scheme", "http"),
        (":path", "/earlybird.v1.Catalog/ListVenues"),
        (":authority", "localhost"),
        ("content-type", "application/grpc"),
        ("authorization", "Bearer x.y.z"),
    ];
    let guesses: Vec<u8> = (0..40).flat_map(|number| request(number, &guess)).collect();
    let mut stream = connect(server.grpc(), &[HTTP2_START, &guesses].concat()).await;
    let said = read_to_end(&mut stream).await;
    assert!(frame_types(&said).contains(&GOAWAY), "{said:?}");
}

/// Makes requests and reads nothing until the server closes the connection. The first request may be another.
async fn ask_until_cut_off(address: &str, first: &[(&str, &str)], others: &[(&str, &str)]) {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.set_recv_buffer_size(4096).expect("a small buffer");
    let mut stream = socket.connect(address.parse().expect("an address")).await.expect("it listens");
    let preface = &HTTP2_START[..HTTP2_START.len() - 9];
    let mut said = [preface, NO_DATA_SETTINGS, &request(0, first)].concat();
    let mut numbers = 1..;
    while stream.write_all(&said).await.is_ok() {
        // It is enough for the server, and leaves some of the processor to others.
        tokio::time::sleep(Duration::from_millis(50)).await;
        said = numbers.by_ref().take(500).flat_map(|number| request(number, others)).collect();
    }
}

#[tokio::test]
async fn who_reads_no_answers_is_cut_off() {
    let options = Options::default()
        .with("EARLYBIRD_GRPC__FIRST_CALL_TIMEOUT", "600s")
        .with("EARLYBIRD_GRPC__IDLE_TIMEOUT", "600s")
        .with("EARLYBIRD_GRPC__KEEPALIVE_INTERVAL", "600s")
        // Some thousand answers are in the buffers of the network before the node has to keep one.
        .with("EARLYBIRD_GRPC__STREAMS_PER_CONNECTION_MAX", "1000000")
        .with("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0")
        .with("EARLYBIRD_BROWSERS__ORIGINS", "[\"https://shop.example\"]");
    let server = Server::start_with(options).await;
    let head = |method, path| {
        [(":method", method), (":scheme", "http"), (":path", path), (":authority", "localhost")]
    };
    let refused = head("POST", "/earlybird.v1.Catalog/ListVenues");
    let good = [&refused[..], &[("content-type", "application/grpc")]].concat();
    let page = head("GET", "/");
    for (address, first, others) in
        [(server.grpc(), &good[..], &refused[..]), (server.browsers(), &page[..], &page[..])]
    {
        // A slow machine needs a while for so many answers.
        timeout(PATIENCE * 3, ask_until_cut_off(address, first, others)).await.expect("it is cut off");
    }
}

#[tokio::test]
async fn half_a_header_does_not_hold_the_http_port() {
    let server = Server::start().await;
    assert_eq!(read_to_end(&mut connect(server.http(), b"GET /metrics HT").await).await, b"");
}

#[tokio::test]
async fn half_webhooks_keep_none_of_the_providers_out() {
    let server = Server::start().await;
    let begin = async |_| {
        let head = b"POST /webhooks/toss HTTP/1.1\r\nhost: shop\r\nexpect: 100-continue\r\ncontent-length: 2\r\n\r\n";
        let mut stream = connect(server.http(), head).await;
        // It says so when it has begun to wait for the rest.
        let mut said = [0; b"HTTP/1.1 100 Continue\r\n\r\n".len()];
        stream.read_exact(&mut said).await.expect("it goes on");
        stream
    };
    let unfinished = join_all((0..256).map(begin)).await;
    let whole =
        b"POST /webhooks/toss HTTP/1.1\r\nhost: shop\r\nconnection: close\r\ncontent-length: 2\r\n\r\n{}";
    let said = read_to_end(&mut connect(server.http(), whole).await).await;
    assert!(said.starts_with(b"HTTP/1.1 400 "), "{}", String::from_utf8_lossy(&said));
    drop(unfinished);
}
