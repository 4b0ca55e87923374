//! The port for browsers: whom it lets in, to what, and what caches may keep.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use earlybird_proto::v1;
use futures::future::select_all;
use prost::Message;
use reqwest::{Method, Response, StatusCode};
use tonic::Code;

use super::connections::{connect, read_to_end};
use super::memory::taken_bytes;
use super::tokens::{options_with_tokens, token};
use super::{CLUB, catalog, import, performance, request_id};
use crate::chaos::eventually;
use crate::support::{Called, Options, Server, call_by_web};

const SHOP: &str = "https://shop.example";
const NIGHT: &str = "performances/night";

/// A server that asks for tokens, and has a performance and a port for the pages of the shop.
async fn server() -> Server {
    let (options, _secret) = options_with_tokens();
    let server = Server::start_with(for_pages(options)).await;
    let admin = token("ops", "admin");
    for (method, message) in [
        ("Catalog/ImportVenue", import("club", CLUB).encode_to_vec()),
        ("Catalog/CreatePerformance", performance("night").encode_to_vec()),
        ("Catalog/CreatePerformance", performance("other").encode_to_vec()),
    ] {
        let called = server.call(&format!("earlybird.v1.{method}"), &message, Some(&admin)).await;
        called.messages().await.expect(method);
    }
    server
}

fn for_pages(options: Options) -> Options {
    options
        .with("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0")
        .with("EARLYBIRD_BROWSERS__ORIGINS", &format!("[\"{SHOP}\"]"))
}

/// Opens a session for ann, as the shop's backend does.
async fn open_session(server: &Server, origin: &str) -> Result<v1::BrowserSession, Code> {
    let request = v1::CreateBrowserSessionRequest {
        performance: NIGHT.into(),
        buyer_id: "ann".into(),
        origin: origin.into(),
    };
    let shop = token("shop", "bff");
    let method = "earlybird.v1.Browsers/CreateBrowserSession";
    let messages = server.call(method, &request.encode_to_vec(), Some(&shop)).await.messages().await?;
    Ok(v1::BrowserSession::decode(&*messages[0]).expect("a session"))
}

async fn call_from_page(server: &Server, method: &str, message: &impl Message, token: &str) -> Called {
    let method = format!("earlybird.v1.{method}");
    call_by_web(server.browsers(), &method, &message.encode_to_vec(), Some(token), Some(SHOP)).await
}

fn hold(performance: &str, buyer: &str, seat: u32) -> v1::HoldSeatsRequest {
    v1::HoldSeatsRequest {
        performance: performance.into(),
        buyer_id: buyer.into(),
        seats: vec![seat],
        request_id: request_id(),
        ..Default::default()
    }
}

async fn ask(server: &Server, method: Method, path: &str, headers: &[(&str, &str)]) -> Response {
    let url = format!("http://{}{path}", server.browsers());
    let request = reqwest::Client::new().request(method, url);
    let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
    request.send().await.expect("an answer")
}

#[tokio::test]
async fn a_page_acts_for_its_buyer_in_its_performance() {
    let server = server().await;
    let session = open_session(&server, SHOP).await.expect("a session");
    let left = session.remaining.expect("a time").seconds;
    assert!((590..=600).contains(&left), "{left}");

    let held = call_from_page(&server, "Seating/HoldSeats", &hold(NIGHT, "ann", 0), &session.token).await;
    assert_eq!(held.messages().await.map(|messages| messages.len()), Ok(1));
    let holds = v1::ListHoldsRequest { parent: NIGHT.into(), buyer_id: "ann".into() };
    let held = call_from_page(&server, "Seating/ListHolds", &holds, &session.token).await;
    let held =
        v1::ListHoldsResponse::decode(&*held.messages().await.expect("holds")[0]).expect("holds").holds;
    let hold_of_ann = v1::GetHoldRequest { name: held[0].name.clone(), buyer_id: "ann".into() };
    let found = call_from_page(&server, "Seating/GetHold", &hold_of_ann, &session.token).await;
    assert_eq!(found.messages().await.map(|messages| messages.len()), Ok(1));
    for request in [hold(NIGHT, "bob", 1), hold("performances/other", "ann", 1)] {
        let refused = call_from_page(&server, "Seating/HoldSeats", &request, &session.token).await;
        assert_eq!(refused.refusal(), Some(Code::PermissionDenied), "{request:?}");
    }
    // Another page has stolen the token.
    let message = hold(NIGHT, "ann", 1).encode_to_vec();
    for origin in [None, Some("https://elsewhere.example")] {
        let method = "earlybird.v1.Seating/HoldSeats";
        let refused = call_by_web(server.browsers(), method, &message, Some(&session.token), origin).await;
        assert_eq!(refused.refusal(), Some(Code::PermissionDenied), "{origin:?}");
    }
    assert_eq!(open_session(&server, "https://elsewhere.example").await, Err(Code::InvalidArgument));
}

#[tokio::test]
async fn browsers_have_their_own_limit_of_connections() {
    let options = for_pages(Options::default()).with("EARLYBIRD_BROWSERS__CONNECTIONS_MAX", "2");
    // So none is closed for its silence.
    let server = Server::start_with(options.with("EARLYBIRD_GRPC__FIRST_CALL_TIMEOUT", "10m")).await;
    let mut streams = Vec::new();
    for _ in 0..3 {
        streams.push(connect(server.browsers(), b"").await);
    }
    select_all(streams.iter_mut().map(|stream| Box::pin(read_to_end(stream)))).await;
    let mut frontends: Vec<_> = (0..3).map(|_| catalog(&server)).collect();
    for frontend in &mut frontends {
        frontend.list_venues(v1::ListVenuesRequest::default()).await.expect("their port has room");
    }
}

#[tokio::test]
async fn tokens_are_good_at_their_own_port() {
    let server = server().await;
    let session = open_session(&server, SHOP).await.expect("a session").token;
    let (admin, buyer) = (token("ops", "admin"), token("ann", "buyer"));
    for token in [&admin, &buyer, &String::new(), &"session.x.y".to_owned()] {
        let refused = call_from_page(&server, "Seating/HoldSeats", &hold(NIGHT, "ann", 1), token).await;
        assert_eq!(refused.refusal(), Some(Code::Unauthenticated), "{token}");
    }
    let (_, metrics) = server.get("/metrics").await;
    let counted = "earlybird_requests_refused_total{reason=\"UNAUTHENTICATED\"} 4";
    assert!(metrics.contains(counted), "{metrics}");
    let message = hold(NIGHT, "ann", 1).encode_to_vec();
    let refused = server.call("earlybird.v1.Seating/HoldSeats", &message, Some(&session)).await;
    assert_eq!(refused.refusal(), Some(Code::Unauthenticated));
}

#[tokio::test]
async fn nothing_administrative_is_there() {
    let server = server().await;
    let session = open_session(&server, SHOP).await.expect("a session").token;
    for method in [
        "earlybird.v1.Admin/BlockSeats",
        "earlybird.v1.Browsers/CreateBrowserSession",
        "earlybird.v1.Catalog/ImportVenue",
        "earlybird.v1.Cluster/GetCluster",
        "earlybird.v1.Orders/PayHold",
        "earlybird.cluster.Peer/Claim",
        "grpc.health.v1.Health/Check",
        "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
    ] {
        let refused = call_by_web(server.browsers(), method, &[], Some(&session), Some(SHOP)).await;
        assert_eq!(refused.refusal(), Some(Code::PermissionDenied), "{method}");
    }
    for path in ["/metrics", "/healthz", "/readyz", "/", "/v1/performances/night", "/webhooks/toss"] {
        assert_eq!(ask(&server, Method::GET, path, &[]).await.status(), StatusCode::NOT_FOUND, "{path}");
    }
}

#[tokio::test]
async fn browsers_learn_which_pages_may_call() {
    let server = server().await;
    for (origin, is_allowed) in [(SHOP, true), ("https://elsewhere.example", false), ("null", false)] {
        let headers = [
            ("origin", origin),
            ("access-control-request-method", "POST"),
            ("access-control-request-headers", "authorization,content-type,x-grpc-web,x-user-agent"),
        ];
        let answer = ask(&server, Method::OPTIONS, "/earlybird.v1.Seating/HoldSeats", &headers).await;
        let allowed = answer.headers().get("access-control-allow-origin");
        assert_eq!(allowed.is_some_and(|allowed| allowed == origin), is_allowed, "{origin}: {answer:?}");
    }
}

#[tokio::test]
async fn seat_maps_and_venues_are_resources_for_caches() {
    let server = server().await;
    let seats = "/v1/performances/night/seats";
    let read = async |path: &str, known: &str| {
        let answer = ask(&server, Method::GET, path, &[("if-none-match", known)]).await;
        assert_eq!(answer.headers()["cache-control"], "public, max-age=1");
        let tag = answer.headers()["etag"].to_str().expect("text").to_owned();
        (answer.status(), tag, answer.text().await.expect("a body"))
    };
    let (status, before, map) = read(seats, "").await;
    let is_counted = async || (taken_bytes(&server).await == map.len()).then_some(());
    eventually("it counts once as memory of clients, while it is kept for the next", is_counted).await;
    let map: serde_json::Value = serde_json::from_str(&map).expect("JSON");
    assert_eq!((status, &map["performance"]), (StatusCode::OK, &NIGHT.into()));
    assert!(map["states"].as_str().is_some_and(|states| states.bytes().all(|state| state == b'0')));
    assert_eq!(read(seats, &before).await, (StatusCode::NOT_MODIFIED, before.clone(), String::new()));

    let session = open_session(&server, SHOP).await.expect("a session").token;
    let held = call_from_page(&server, "Seating/HoldSeats", &hold(NIGHT, "ann", 2), &session).await;
    held.messages().await.expect("a hold");
    let map = eventually("the held seat on the map", async || {
        let (status, after, map) = read(seats, &before).await;
        assert_eq!(status == StatusCode::NOT_MODIFIED, after == before);
        (status == StatusCode::OK).then_some(map)
    });
    let map = map.await;
    assert!(map.contains("\"states\":\"001000"), "{map}");

    let (status, tag, venue) = read("/v1/venues/club", "").await;
    let venue: serde_json::Value = serde_json::from_str(&venue).expect("JSON");
    let count: usize = venue["rows"]
        .as_array()
        .expect("rows")
        .iter()
        .map(|row| row["x"].as_array().map_or(0, Vec::len))
        .sum();
    let plan: serde_json::Value = serde_json::from_str(CLUB).expect("a plan");
    let rows = plan["zones"].as_array().expect("zones").iter().flat_map(|zone| zone["rows"].as_array());
    let seats: usize = rows.flatten().map(|row| row["seats"].as_array().map_or(0, Vec::len)).sum();
    assert_eq!((status, count), (StatusCode::OK, seats));
    assert_eq!(read("/v1/venues/club", &format!("W/{tag}, \"x\"")).await.0, StatusCode::NOT_MODIFIED);
    let (status, tag, places) = read("/v1/venues/club/places", "").await;
    assert!(status == StatusCode::OK && places.contains("numberings"), "the two forms are kept apart");
    assert_eq!(read("/v1/venues/club/places", &tag).await.0, StatusCode::NOT_MODIFIED);

    for path in
        ["/v1/performances/none/seats", "/v1/venues/none", "/v1/venues/none/places", "/v1/venues/club/rows"]
    {
        let answer = ask(&server, Method::GET, path, &[]).await;
        assert_eq!(
            (answer.status(), &answer.headers()["cache-control"]),
            (StatusCode::NOT_FOUND, &"no-store".parse().unwrap())
        );
    }
}

#[tokio::test]
async fn resources_are_compressed_and_the_same_for_every_origin() {
    let server = server().await;
    let plain = ask(&server, Method::GET, "/v1/venues/club", &[]).await.text().await.expect("a body");
    for origin in [SHOP, "https://other.example"] {
        let answer = ask(
            &server,
            Method::GET,
            "/v1/venues/club",
            &[("origin", origin), ("accept-encoding", "br, gzip")],
        )
        .await;
        assert_eq!(answer.headers()["access-control-allow-origin"], "*");
        assert_eq!(Vec::from_iter(answer.headers().get_all("vary")), ["accept-encoding"]);
        let packed = answer.bytes().await.expect("a body");
        assert_eq!(std::io::read_to_string(flate2::read::GzDecoder::new(&*packed)).expect("gzip"), plain);
    }
}

#[tokio::test]
async fn public_terms_show_no_allotment_and_no_draft() {
    let server = Server::start_with(for_pages(Options::default())).await;
    server
        .call("earlybird.v1.Catalog/ImportVenue", &import("club", CLUB).encode_to_vec(), None)
        .await
        .messages()
        .await
        .expect("a venue");
    for (id, draft) in [("night", false), ("draft", true)] {
        let mut request = performance(id);
        let terms = request.performance.as_mut().expect("terms");
        terms.draft = draft;
        terms.allotments.push(v1::Allotment {
            id: "sponsor".into(),
            seats: vec![1],
            grades: vec!["sponsor".into()],
            ..Default::default()
        });
        server
            .call("earlybird.v1.Catalog/CreatePerformance", &request.encode_to_vec(), None)
            .await
            .messages()
            .await
            .expect(id);
    }
    assert_eq!(
        ask(&server, Method::GET, "/v1/performances/draft/terms", &[]).await.status(),
        StatusCode::NOT_FOUND
    );
    let body =
        ask(&server, Method::GET, "/v1/performances/night/terms", &[]).await.bytes().await.expect("a body");
    assert!(!String::from_utf8_lossy(&body).contains("sponsor"));
    let terms = v1::PublicTerms::decode(body).expect("terms");
    assert_eq!(terms.performance.expect("a performance").allotments, [v1::Allotment::default()]);
    assert_eq!(terms.venue.expect("a venue").name, "venues/club");
}

#[tokio::test]
async fn grpc_web_works_in_text_mode() {
    let server = Server::start().await;
    let venue = catalog(&server).import_venue(import("club", CLUB)).await.unwrap().into_inner();
    let message = v1::GetVenueRequest { name: "venues/club".into() }.encode_to_vec();
    let frame = [&[0], &(message.len() as u32).to_be_bytes()[..], &message].concat();
    let response = reqwest::Client::new()
        .post(format!("http://{}/earlybird.v1.Catalog/GetVenue", server.grpc()))
        .header("content-type", "application/grpc-web-text")
        .header("accept", "application/grpc-web-text")
        .body(STANDARD.encode(frame))
        .send()
        .await
        .unwrap();
    assert_eq!(response.headers()["content-type"], "application/grpc-web-text+proto");
    // Each frame is padded by itself.
    let body: Vec<u8> =
        response.bytes().await.unwrap().chunks(4).flat_map(|group| STANDARD.decode(group).unwrap()).collect();
    let (message, trailers) = body[5..].split_at(u32::from_be_bytes(body[1..5].try_into().unwrap()) as usize);
    let found = v1::Venue::decode(message).unwrap();
    assert_eq!((found.name, found.capacity), (venue.name, venue.capacity));
    assert!(String::from_utf8_lossy(trailers).contains("grpc-status:0"));
}
