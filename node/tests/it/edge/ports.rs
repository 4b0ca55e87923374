//! What the two ports serve besides the API: health, reflection, gRPC-Web, metrics, probes.

use earlybird_proto::v1;
use prost::Message;
use tokio_stream::StreamExt;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;
use tonic_reflection::pb::v1::ServerReflectionRequest;
use tonic_reflection::pb::v1::server_reflection_client::ServerReflectionClient;
use tonic_reflection::pb::v1::server_reflection_request::MessageRequest;
use tonic_reflection::pb::v1::server_reflection_response::MessageResponse;

use super::{CLUB, catalog, import};
use crate::support::{Options, Server, exchange};

const SERVICES: [&str; 5] = [
    "earlybird.v1.Admin",
    "earlybird.v1.Catalog",
    "earlybird.v1.Orders",
    "earlybird.v1.Seating",
    "earlybird.v1.Waitlist",
];

#[tokio::test]
async fn every_service_is_healthy_and_described() {
    let server = Server::start().await;
    let mut health = HealthClient::new(server.channel());
    for service in SERVICES.into_iter().chain([""]) {
        let answer =
            health.check(HealthCheckRequest { service: service.into() }).await.expect("a known service");
        assert_eq!(answer.into_inner().status(), ServingStatus::Serving);
    }

    let mut reflection = ServerReflectionClient::new(server.channel());
    let ask = |request| ServerReflectionRequest { host: String::new(), message_request: Some(request) };
    let questions = tokio_stream::iter([
        ask(MessageRequest::ListServices(String::new())),
        ask(MessageRequest::FileContainingSymbol("earlybird.v1.Seating".into())),
        // What the reason of an error is in.
        ask(MessageRequest::FileContainingSymbol("google.rpc.ErrorInfo".into())),
    ]);
    let mut answers = reflection.server_reflection_info(questions).await.expect("reflection").into_inner();
    let mut next = async || answers.next().await.expect("an answer").expect("an answer").message_response;
    let Some(MessageResponse::ListServicesResponse(list)) = next().await else { panic!("no list") };
    let names: Vec<String> = list.service.into_iter().map(|service| service.name).collect();
    assert!(SERVICES.iter().all(|service| names.iter().any(|name| name == service)), "{names:?}");
    for _ in 0..2 {
        assert!(matches!(next().await, Some(MessageResponse::FileDescriptorResponse(_))));
    }
}

#[tokio::test]
async fn the_http_port_serves_metrics_and_probes() {
    let server = Server::start().await;
    catalog(&server).import_venue(import("club", CLUB)).await.expect("a good plan");
    assert_eq!(server.get("/healthz").await, (200, "ok\n".into()));
    assert_eq!(server.get("/readyz").await, (200, "ready\n".into()));
    let (status, metrics) = server.get("/metrics").await;
    assert_eq!(status, 200);
    for line in [
        "earlybird_build_info{version=",
        "# HELP earlybird_connections",
        "# TYPE earlybird_connections gauge",
    ] {
        assert!(metrics.contains(line), "{line} is not in {metrics}");
    }
    // Whoever scrapes must be able to look up every metric.
    for name in metrics.lines().filter_map(|line| line.strip_prefix("# TYPE ")) {
        let name = name.split(' ').next().expect("a name");
        assert!(metrics.contains(&format!("# HELP {name} ")), "{name} is not described");
    }
    assert_eq!(server.get("/nothing").await.0, 404);
}

#[tokio::test]
async fn a_browser_calls_by_grpc_web_over_http_1() {
    let server = Server::start().await;
    catalog(&server).import_venue(import("club", CLUB)).await.expect("a good plan");
    let message = v1::GetVenueRequest { name: "venues/club".into() }.encode_to_vec();
    let call = |message: &[u8]| {
        let mut body = vec![0];
        body.extend((message.len() as u32).to_be_bytes());
        body.extend(message);
        let head = format!(
            "POST /earlybird.v1.Catalog/GetVenue HTTP/1.1\r\nhost: {}\r\ncontent-type: application/grpc-web+proto\r\n\
             x-grpc-web: 1\r\nconnection: close\r\ncontent-length: {}\r\n\r\n",
            server.grpc(),
            body.len()
        );
        [head.into_bytes(), body].concat()
    };
    let (status, headers, body) = exchange(server.grpc(), &call(&message)).await;
    assert_eq!(status, 200);
    assert!(headers.contains("content-type: application/grpc-web+proto"), "{headers}");
    let text = String::from_utf8_lossy(&body).into_owned();
    assert!(text.contains("venues/club") && text.contains("grpc-status:0"), "{text}");

    let missing = v1::GetVenueRequest { name: "venues/none".into() }.encode_to_vec();
    let (status, headers, body) = exchange(server.grpc(), &call(&missing)).await;
    let told =
        format!("{headers}{}", String::from_utf8_lossy(&body)).replace("grpc-status: ", "grpc-status:");
    assert!(status == 200 && told.contains("grpc-status:5"), "{told}");
}

/// A page from elsewhere may have its own name lead to this machine.
#[tokio::test]
async fn a_browser_must_call_this_machine_by_its_name() {
    let server = Server::start().await;
    let port = server.grpc().rsplit(':').next().expect("a port");
    let call = async |host: &str| {
        let head = format!(
            "POST /earlybird.v1.Catalog/ListVenues HTTP/1.1\r\nhost: {host}\r\ncontent-type: application/grpc-web+proto\r\n\
             connection: close\r\ncontent-length: 5\r\n\r\n"
        );
        let (_, headers, body) = exchange(server.grpc(), &[head.as_bytes(), &[0; 5]].concat()).await;
        let told =
            format!("{headers}{}", String::from_utf8_lossy(&body)).replace("grpc-status: ", "grpc-status:");
        !told.contains("grpc-status:7")
    };
    for (host, is_served) in [
        (server.grpc().to_owned(), true),
        (format!("localhost:{port}"), true),
        (format!("[::1]:{port}"), true),
        (format!("evil.example:{port}"), false),
        (format!("localhost.evil.example:{port}"), false),
        (format!("192.0.2.1:{port}"), false),
        (String::new(), false),
    ] {
        assert_eq!(call(&host).await, is_served, "{host:?}");
    }
}

/// A proxy's clients would be trusted as the users of this machine are.
#[tokio::test]
async fn without_tokens_every_port_refuses_proxies() {
    for is_insecure in [false, true] {
        let options = Options::default()
            .with("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0")
            .with("EARLYBIRD_CONSOLE__LISTEN", "127.0.0.1:0")
            .with("EARLYBIRD_AUTH__ALLOW_INSECURE", &is_insecure.to_string());
        let server = Server::start_with(options).await;
        let call = "POST /earlybird.v1.Catalog/ListVenues";
        for (address, request, is_closed) in [
            (server.grpc(), call, !is_insecure),
            (server.console(), call, true),
            (server.console(), "GET /metrics", true),
            (server.browsers(), "GET /scanner/", !is_insecure),
            (server.http(), "GET /metrics", !is_insecure),
        ] {
            for (version, header, is_proxy) in [
                ("1.1", "accept: */*", false),
                ("1.1", "X-Forwarded-For: 192.0.2.1", true),
                ("1.1", "x-forwarded-proto: https", true),
                ("1.1", "forwarded: for=192.0.2.1", true),
                ("1.1", "x-real-ip: 192.0.2.1", true),
                ("1.1", "via: 1.1 proxy", true),
                ("1.0", "accept: */*", true),
            ] {
                let sent = format!(
                    "{request} HTTP/{version}\r\nhost: {address}\r\n{header}\r\nconnection: close\r\n\
                     content-type: application/json\r\ncontent-length: 2\r\n\r\n{{}}"
                );
                let (status, _, body) = exchange(address, sent.as_bytes()).await;
                let is_refused = is_proxy && is_closed;
                assert_eq!(status, if is_refused { 403 } else { 200 }, "{sent}");
                assert_eq!(String::from_utf8_lossy(&body).contains("set auth.enabled"), is_refused, "{sent}");
            }
        }
        let mut forwarded = tonic::Request::new(v1::ListVenuesRequest::default());
        forwarded.metadata_mut().insert("x-forwarded-for", "192.0.2.1".parse().expect("a header"));
        let refusal = catalog(&server).list_venues(forwarded).await.err();
        assert_eq!(
            refusal.map(|status| status.code()),
            (!is_insecure).then_some(tonic::Code::PermissionDenied)
        );
    }
}
