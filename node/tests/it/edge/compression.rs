//! Requests that are compressed with gzip.

use earlybird_proto::v1::admin_client::AdminClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::{Reason, v1};
use tonic::Code;
use tonic::codec::CompressionEncoding::Gzip;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;

use super::tokens::{server, token, with};
use super::{CLUB, catalog, import, performance, reason, request_id};
use crate::support::Server;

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
async fn compressed_calls_are_served_and_logged() {
    let server = Server::start().await;
    let mut catalog = catalog(&server).send_compressed(Gzip);
    catalog.import_venue(import("club", CLUB)).await.unwrap();
    catalog.create_performance(performance("night")).await.unwrap();
    let mut health = HealthClient::new(server.channel()).send_compressed(Gzip);
    health.check(HealthCheckRequest::default()).await.unwrap();

    let mut seating = SeatingClient::new(server.channel()).send_compressed(Gzip);
    assert_eq!(seating.hold_seats(hold(0)).await.unwrap().into_inner().seats, [0]);
    let commands = [1, 2].map(|seat| v1::SessionRequest {
        command: Some(v1::session_request::Command::HoldSeats(hold(seat))),
        ..Default::default()
    });
    let mut replies = seating.session(tokio_stream::iter(commands)).await.unwrap().into_inner();
    for _ in 0..2 {
        let reply = replies.message().await.unwrap().unwrap();
        assert!(matches!(reply.result, Some(v1::session_response::Result::Hold(_))), "{reply:?}");
    }

    let calls =
        AdminClient::new(server.channel()).list_admin_calls(v1::ListAdminCallsRequest::default()).await;
    let requests: Vec<_> = calls.unwrap().into_inner().calls.into_iter().map(|call| call.request).collect();
    assert_eq!(requests, ["performance_id: night", "venue_id: club"]);
}

#[tokio::test]
async fn size_limits_apply_after_decompression() {
    let server = server().await;
    let (ops, buyer) = (token("ops", "admin"), token("alice", "buyer"));
    let long_hold = |bytes: usize| v1::HoldSeatsRequest { request_id: "x".repeat(bytes), ..hold(0) };
    let mut seating = SeatingClient::new(server.channel()).send_compressed(Gzip);
    for (token, bytes) in [(&buyer, 129 * 1024), (&ops, 5 * 1024 * 1024)] {
        let refused = seating.hold_seats(with(token, long_hold(bytes))).await.unwrap_err();
        assert_eq!(refused.code(), Code::OutOfRange, "{refused}");
        assert!(refused.message().ends_with("bytes after decompression"), "{refused}");
    }
    let plan = with(&ops, import("huge", vec![b' '; 34 * 1024 * 1024]));
    let refused = catalog(&server).send_compressed(Gzip).import_venue(plan).await.unwrap_err();
    assert_eq!(reason(&refused), (Code::InvalidArgument, Reason::InvalidVenue));
}

#[tokio::test]
async fn wrong_compression_is_named() {
    let server = Server::start().await;
    let url = format!("http://{}/earlybird.v1.Catalog/ListVenues", server.grpc());
    for (encoding, code, accepted) in
        [("gzip", "3", None), ("GZIP", "3", None), ("zstd", "12", Some("gzip,identity"))]
    {
        let request = reqwest::Client::new().post(&url).header("content-type", "application/grpc-web");
        let response =
            request.header("grpc-encoding", encoding).body(&b"\x01\0\0\0\x03abc"[..]).send().await.unwrap();
        let header = |name: &str| response.headers().get(name).map(|value| value.to_str().unwrap());
        assert_eq!((header("grpc-status"), header("grpc-accept-encoding")), (Some(code), accepted));
        assert!(header("grpc-message").unwrap().contains("gzip"));
    }
}
