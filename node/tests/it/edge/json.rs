//! Unary calls as HTTP and JSON.

use std::io::Write as _;

use flate2::write::GzEncoder;
use reqwest::RequestBuilder;
use serde_json::{Value, json};

use super::tokens::{options_with_tokens, server, token};
use super::{CLUB, catalog, import, performance, request_id};
use crate::support::Server;

async fn on_sale() -> Server {
    let server = Server::start().await;
    catalog(&server).import_venue(import("club", CLUB)).await.expect("a venue");
    catalog(&server).create_performance(performance("night")).await.expect("a performance");
    server
}

async fn send(request: RequestBuilder) -> (u16, Value) {
    let response = request.send().await.expect("a response");
    assert_eq!(response.headers()["content-type"], "application/json");
    (response.status().as_u16(), response.json().await.expect("JSON"))
}

fn hold(buyer: &str, seats: &[u32]) -> String {
    json!({"performance": "performances/night", "buyer_id": buyer, "seats": seats, "requestId": request_id()})
        .to_string()
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(text.as_bytes()).expect("memory");
    encoder.finish().expect("memory")
}

#[tokio::test]
async fn hold_is_made_once_and_rejection_is_readable() {
    let server = on_sale().await;
    let first = hold("김안나", &[0, 1]);
    for _ in 0..2 {
        let (status, made) = send(server.post_json("Seating/HoldSeats", first.clone())).await;
        assert_eq!((status, &made["name"]), (200, &json!("performances/night/holds/1")), "{made}");
        assert_eq!((&made["buyerId"], &made["amountMinor"]), (&json!("김안나"), &json!("20000")));
    }
    let (status, error) = send(server.post_json("Seating/HoldSeats", hold("ben", &[1, 2]))).await;
    assert_eq!((status, &error["code"], &error["reason"]), (409, &json!("aborted"), &json!("SEAT_TAKEN")));
    assert_eq!(error["metadata"], json!({"seats": "1"}));
    assert_eq!(error["details"][0]["type"], "google.rpc.ErrorInfo");
}

#[tokio::test]
async fn bodies_are_read_as_editors_and_clients_write_them() {
    let server = on_sale().await;
    let saved = format!("\u{feff}{}\r\n", hold("ann", &[0]));
    assert_eq!(send(server.post_json("Seating/HoldSeats", saved)).await.0, 200);
    let compressed = server.post_json("Seating/HoldSeats", gzip(&hold("ben", &[1])));
    assert_eq!(
        send(compressed.header("content-encoding", "gzip").header("connect-timeout-ms", "9999999999"))
            .await
            .0,
        200
    );
    let (_, listed) = send(server.post_json("Catalog/ListPerformances", "")).await;
    assert_eq!(listed["performances"][0]["name"], "performances/night");
}

#[tokio::test]
async fn invalid_bodies_name_their_fault() {
    let server = on_sale().await;
    for (method, body, field, cause) in [
        ("Seating/HoldSeats", r#"{"buyer": "ann"}"#, "body", "'buyer'"),
        (
            "Catalog/CreatePerformance",
            r#"{"performance": {"prices": [{"amount": 1}]}}"#,
            "performance.prices[0]",
            "'amount'",
        ),
        ("Seating/HoldSeats", r#"{"seats": [1, -2]}"#, "seats[1]", "the number is out of range"),
        ("Seating/HoldSeats", r#"{"seats": [4294967296]}"#, "seats[0]", "the number is out of range"),
        ("Catalog/UpdateVenue", r#"{"updateMask": "display_name"}"#, "updateMask", "camelCase"),
        ("Orders/BeginPayment", r#"{"settleWithin": "5m"}"#, "settleWithin", "such as \"90s\""),
        ("Seating/HoldSeats", r#"{"seats": [1,"#, "body", "not valid JSON"),
        ("Seating/HoldSeats", "{} {}", "body", "not valid JSON"),
        ("Seating/HoldSeats", "[]", "body", "invalid type"),
    ] {
        let (status, error) = send(server.post_json(method, body)).await;
        assert_eq!((status, &error["reason"]), (400, &json!("INVALID_FIELD")), "{body}: {error}");
        assert!(error["metadata"]["field"].as_str().unwrap().starts_with(field), "{body}: {error}");
        assert!(error["message"].as_str().unwrap().contains(cause), "{body}: {error}");
    }
}

#[tokio::test]
async fn requests_that_are_no_unary_calls_are_explained() {
    let server = Server::start().await;
    let url = format!("http://{}/earlybird.v1.Catalog/ListVenues", server.grpc());
    let client = reqwest::Client::new();
    for (request, expected, cause) in [
        (client.post(&url).header("content-type", "text/plain").body("{}"), 415, "must be application/json"),
        (client.get(&url), 405, "must be POST"),
        (server.post_json("Seating/HoldSeat", "{}"), 404, "no such method"),
        (server.post_json("Seating/WatchSeatMap", "{}"), 415, "is a stream"),
        (server.post_json("Catalog/ListVenues", "{}").header("content-encoding", "br"), 501, "gzip"),
        (
            server.post_json("Catalog/ListVenues", "{}").header("connect-timeout-ms", "1s"),
            400,
            "milliseconds",
        ),
        (
            server.post_json("Catalog/ListVenues", "{}").header("host", "shop.example"),
            403,
            "only local calls",
        ),
    ] {
        let (status, error) = send(request).await;
        assert_eq!(status, expected, "{error}");
        assert!(error["message"].as_str().unwrap().contains(cause), "{error}");
    }
}

#[tokio::test]
async fn tokens_limits_and_the_admin_log_are_those_of_grpc() {
    let server = server().await;
    let (ops, buyer) = (token("ops", "admin"), token("ann", "buyer"));
    let pause = json!({"performance": "performances/night", "requestId": request_id()}).to_string();
    assert_eq!(send(server.post_json("Admin/PauseSale", "no JSON")).await.0, 401);
    assert_eq!(send(server.post_json("Admin/PauseSale", pause.clone()).bearer_auth(&buyer)).await.0, 403);
    assert_eq!(send(server.post_json("Admin/PauseSale", pause).bearer_auth(&ops)).await.0, 404);
    let (_, log) = send(server.post_json("Admin/ListAdminCalls", "{}").bearer_auth(&ops)).await;
    assert!(log["calls"][0].to_string().contains("Admin/PauseSale"), "{log}");

    for (token, bytes) in [(&buyer, 200 * 1024), (&ops, 6 * 1024 * 1024)] {
        let long = server.post_json("Seating/HoldSeats", gzip(&hold(&"x".repeat(bytes), &[0])));
        let (status, error) = send(long.header("content-encoding", "gzip").bearer_auth(token)).await;
        assert_eq!(status, 400);
        assert!(error["message"].as_str().unwrap().contains("too long"), "{error}");
    }
}

#[tokio::test]
async fn content_codings_are_read_as_http_defines_them() {
    let server = Server::start().await;
    for (lines, body, expected) in [
        (&["GZIP"][..], gzip("{}"), 200),
        (&["x-gzip"], gzip("{}"), 200),
        (&["identity, Gzip,"], gzip("{}"), 200),
        (&["identity", "gzip"], gzip("{}"), 200),
        (&["gzip"], Vec::new(), 200),
        (&["Identity"], b"{}".into(), 200),
        (&[""], b"{}".into(), 200),
        (&["gzip"], b"{}".into(), 400),
        (&["gzip, gzip"], gzip("{}"), 501),
        (&["gzip", "br"], gzip("{}"), 501),
    ] {
        let request = server.post_json("Catalog/ListVenues", body);
        let request = lines.iter().fold(request, |request, line| request.header("content-encoding", *line));
        let response = request.send().await.expect("a response");
        let accepted = response.headers().get("accept-encoding").map(|value| value.to_str().expect("text"));
        assert_eq!(
            (response.status().as_u16(), accepted),
            (expected, (expected == 501).then_some("gzip")),
            "{lines:?}"
        );
    }
}

#[tokio::test]
async fn every_port_sends_a_challenge_with_401() {
    let (options, _secret) = options_with_tokens();
    let options = options
        .with("EARLYBIRD_CONSOLE__LISTEN", "127.0.0.1:0")
        .with("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0");
    let (server, client) = (Server::start_with(options).await, reqwest::Client::new());
    let calls = [server.grpc(), server.console(), server.browsers()].map(|address| {
        let url = format!("http://{address}/earlybird.v1.Seating/HoldSeats");
        client.post(url).header("content-type", "application/json").body("{}")
    });
    for request in calls.into_iter().chain([client.get(format!("http://{}/metrics", server.console()))]) {
        let response = request.bearer_auth("wrong").send().await.expect("a response");
        let challenge = response.headers().get("www-authenticate").map(|value| value.to_str().expect("text"));
        let expected = (401, Some("Bearer realm=\"earlybird\""));
        assert_eq!((response.status().as_u16(), challenge), expected, "{}", response.url());
    }
}
