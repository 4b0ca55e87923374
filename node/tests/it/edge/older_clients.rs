//! Behaviour that clients of release 557500f rely on.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use earlybird_proto::v1;
use earlybird_proto::v1::admin_client::AdminClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use prost::Message as _;

use super::tokens::{options_with_tokens, token, with};
use super::{CLUB, catalog, import, performance, request_id};
use crate::support::{Server, path_of_program, provider, run};

/// Sends one command in a session of its own.
async fn send(server: &Server, token: &str, command: Command) -> Reply {
    let commands = tokio_stream::once(v1::SessionRequest { tag: 7, timeout_ms: 0, command: Some(command) });
    let mut replies = SeatingClient::new(server.channel())
        .session(with(token, commands))
        .await
        .expect("a reply")
        .into_inner();
    let reply = replies.message().await.expect("no error").expect("a reply");
    assert_eq!((reply.tag, replies.message().await.expect("a reply")), (7, None));
    reply.result.expect("a reply")
}

#[tokio::test]
async fn administrator_refund_in_a_session_is_recorded() {
    let provider = provider(1.0).await;
    let (options, _secret) = options_with_tokens();
    let server = Server::start_with(options.paying_through(&provider)).await;
    let (ops, alice) = (token("ops", "admin"), token("alice", "buyer"));
    catalog(&server).import_venue(with(&ops, import("club", CLUB))).await.unwrap();
    catalog(&server).create_performance(with(&ops, performance("night"))).await.unwrap();
    let hold = v1::HoldSeatsRequest {
        performance: "performances/night".into(),
        buyer_id: "alice".into(),
        seats: vec![0, 1],
        request_id: request_id(),
        ..Default::default()
    };
    let Reply::Hold(hold) = send(&server, &alice, Command::HoldSeats(hold)).await else { panic!("no hold") };
    let pay = v1::PayHoldRequest {
        hold: hold.name,
        buyer_id: "alice".into(),
        amount_minor: hold.amount_minor,
        payment_key: "key".into(),
        request_id: request_id(),
        ..Default::default()
    };
    let Reply::Order(order) = send(&server, &alice, Command::PayHold(pay)).await else { panic!("no order") };
    let refund = |seats| {
        let (name, request_id) = (order.name.clone(), request_id());
        Command::RefundOrder(v1::RefundOrderRequest { name, seats, request_id, ..Default::default() })
    };

    let Reply::Error(denied) = send(&server, &alice, refund(vec![])).await else { panic!("a buyer may not") };
    assert_eq!(denied.reason, "PERMISSION_DENIED");
    let Reply::Error(refused) = send(&server, &ops, refund(vec![5, 6])).await else { panic!("other seats") };
    assert_eq!(refused.seats, [5, 6], "{refused:?}");
    let Reply::Order(refunded) = send(&server, &ops, refund(vec![])).await else { panic!("no refund") };
    assert_eq!(refunded.state(), v1::order::State::Refunded);

    let list = with(&ops, v1::ListAdminCallsRequest { page_size: 2, page_token: String::new() });
    let calls = AdminClient::new(server.channel()).list_admin_calls(list).await.unwrap().into_inner().calls;
    let calls: Vec<_> =
        calls.iter().map(|call| [&*call.caller, &*call.method, &*call.request, &*call.outcome]).collect();
    assert_eq!(
        calls,
        [
            ["ops", "Orders/RefundOrder", "name: performances/night/orders/1", "OK"],
            ["ops", "Orders/RefundOrder", "name: performances/night/orders/1, seats: 5 6", &refused.reason],
        ]
    );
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

#[tokio::test]
async fn demo_runs_rush_or_says_where_to_get_it() {
    let help = run(&["demo", "--help"]).await;
    assert!(help.status.success() && String::from_utf8_lossy(&help.stdout).contains("--buyers"), "{help:?}");

    // Beside the program, because a hard link cannot cross file systems.
    let folder = tempfile::tempdir_in(path_of_program("earlybird").parent().unwrap()).unwrap();
    let alone = folder.path().join("earlybird");
    std::fs::hard_link(path_of_program("earlybird"), &alone).unwrap();
    let output = tokio::process::Command::new(alone)
        .args(["demo", "--buyers", "9"])
        .env("PATH", "")
        .output()
        .await
        .unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(
        String::from_utf8_lossy(&output.stderr).contains("install or build the package rush"),
        "{output:?}"
    );
}

#[tokio::test]
async fn version_names_the_release_and_its_formats() {
    let said = String::from_utf8(run(&["--version"]).await.stdout).unwrap();
    let (release, formats) = said.split_once('\n').unwrap();
    assert_eq!(release, concat!("earlybird ", env!("CARGO_PKG_VERSION")));
    let newest = earlybird_engine::Form::NEWEST.number();
    assert!(
        formats.starts_with(&format!("reads formats 2 to {newest}; writes format {newest}")),
        "{formats}"
    );
}
