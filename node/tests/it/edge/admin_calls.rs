//! What administrators change is recorded.

use earlybird_proto::v1;
use earlybird_proto::v1::admin_client::AdminClient;
use earlybird_proto::v1::jobs_client::JobsClient;
use earlybird_proto::v1::orders_client::OrdersClient;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use tonic::Code;
use tonic::metadata::MetadataValue;

use super::tokens::{options_with_tokens, server, token, with};
use super::{CLUB, catalog, import, performance, request_id};
use crate::chaos::eventually;
use crate::support::{Server, provider};

#[tokio::test]
async fn what_administrators_change_can_be_told_afterwards() {
    let server = server().await;
    let (ops, buyer) = (token("ops", "admin"), token("alice", "buyer"));
    let mut catalog = catalog(&server);
    catalog.import_venue(with(&ops, import("club", CLUB))).await.expect("a venue");
    catalog.create_performance(with(&ops, performance("night"))).await.expect("a performance");
    let hold = v1::HoldSeatsRequest {
        performance: "performances/night".into(),
        buyer_id: "alice".into(),
        seats: vec![3],
        request_id: request_id(),
        ..Default::default()
    };
    SeatingClient::new(server.channel()).hold_seats(with(&buyer, hold)).await.expect("a hold");
    let mut admin = AdminClient::new(server.channel());
    let block = |seats| v1::BlockSeatsRequest {
        performance: "performances/night".into(),
        seats,
        request_id: request_id(),
    };
    let mut hidden = with(&token("eve", "admin"), block(vec![1, 2]));
    // What another node sends on is recorded there, but nobody has sent this one on.
    hidden.metadata_mut().insert("earlybird-forwarded", MetadataValue::from_static("1"));
    admin.block_seats(hidden).await.expect("they are free");
    admin.block_seats(with(&ops, block(vec![3]))).await.expect_err("it is held");
    admin.block_seats(with(&buyer, block(vec![4]))).await.expect_err("no administrator");

    let mut told = Vec::new();
    let mut request = v1::ListAdminCallsRequest { page_size: 3, page_token: String::new() };
    loop {
        let page = admin.list_admin_calls(with(&ops, request.clone())).await.expect("a list").into_inner();
        told.extend(page.calls);
        if page.next_page_token.is_empty() {
            break;
        }
        request.page_token = page.next_page_token;
    }
    assert!(told.iter().all(|call| call.address == "127.0.0.1" && call.call_time.is_some()), "{told:?}");
    let told: Vec<[&str; 4]> =
        told.iter().map(|call| [&*call.caller, &*call.method, &*call.request, &*call.outcome]).collect();
    assert_eq!(
        told,
        [
            ["ops", "Admin/BlockSeats", "performance: performances/night, seats: 3", "SEAT_NOT_FREE"],
            ["eve", "Admin/BlockSeats", "performance: performances/night, seats: 1 2", "OK"],
            ["ops", "Catalog/CreatePerformance", "performance_id: night", "OK"],
            ["ops", "Catalog/ImportVenue", "venue_id: club", "OK"],
        ]
    );
}

/// While tokens are not checked, a shop is an administrator as well.
#[tokio::test]
async fn what_a_buyer_gives_back_is_no_administration() {
    let server = Server::start().await;
    let mut orders = OrdersClient::new(server.channel());
    for buyer in ["alice", ""] {
        let refund = v1::RefundOrderRequest {
            name: "performances/night/orders/1".into(),
            buyer_id: buyer.into(),
            request_id: request_id(),
            ..Default::default()
        };
        orders.refund_order(refund).await.expect_err("there is no such order");
    }
    let mut admin = AdminClient::new(server.channel());
    let list = admin.list_admin_calls(v1::ListAdminCallsRequest::default()).await.expect("a list");
    let told: Vec<String> = list.into_inner().calls.into_iter().map(|call| call.request).collect();
    assert_eq!(told, ["name: performances/night/orders/1"]);
}

/// Alice buys two seats, and an administrator gives one of them back and takes others out of the sale.
#[tokio::test]
async fn the_journal_names_callers_for_ever() {
    let provider = provider(1.0).await;
    let (options, _secret) = options_with_tokens();
    let mut server = Server::start_with(options.paying_through(&provider)).await;
    let [ops, eve, alice] =
        [("ops", "admin"), ("eve", "admin"), ("alice", "buyer")].map(|(name, role)| token(name, role));
    let mut catalog = catalog(&server);
    catalog.import_venue(with(&ops, import("club", CLUB))).await.expect("a venue");
    catalog.create_performance(with(&ops, performance("night"))).await.expect("a performance");
    let hold = v1::HoldSeatsRequest {
        performance: "performances/night".into(),
        buyer_id: "alice".into(),
        seats: vec![0, 1],
        request_id: request_id(),
        ..Default::default()
    };
    let hold = SeatingClient::new(server.channel()).hold_seats(with(&alice, hold)).await.expect("a hold");
    let hold = hold.into_inner();
    let pay = v1::PayHoldRequest {
        hold: hold.name,
        buyer_id: "alice".into(),
        amount_minor: hold.amount_minor,
        payment_key: "key".into(),
        request_id: request_id(),
        ..Default::default()
    };
    let mut orders = OrdersClient::new(server.channel());
    let order = orders.pay_hold(with(&alice, pay)).await.expect("it is paid").into_inner();
    let refund = v1::RefundOrderRequest {
        name: order.name,
        seats: vec![1],
        request_id: request_id(),
        ..Default::default()
    };
    orders.refund_order(with(&eve, refund)).await.expect("it is given back");
    let block = v1::BlockSeatsRequest {
        performance: "performances/night".into(),
        seats: vec![5, 6],
        request_id: request_id(),
    };
    let mut admin = AdminClient::new(server.channel());
    admin.block_seats(with(&eve, block)).await.expect("they are free");

    server.kill9().await;
    server.restart().await;
    let audit = v1::AuditPerformanceRequest { name: "performances/night".into() };
    let report = AdminClient::new(server.channel()).audit_performance(with(&ops, audit)).await;
    let report = report.expect("a report").into_inner();
    assert!(report.clean, "{report:?}");
    let caused = ["blocked", "refund_begun"].map(|kind| (kind.to_owned(), 1)).into();
    assert_eq!(report.callers, [v1::AuditCaller { name: "admin:eve".to_owned(), events: caused }]);
}

/// The job does it later, on whichever node.
#[tokio::test]
async fn who_starts_a_cancellation_by_hand_is_named() {
    let server = server().await;
    let [ops, eve] = [("ops", "admin"), ("eve", "admin")].map(|(name, role)| token(name, role));
    let mut catalog = catalog(&server);
    catalog.import_venue(with(&ops, import("club", CLUB))).await.expect("a venue");
    catalog.create_performance(with(&ops, performance("night"))).await.expect("a performance");
    let start = |name: &str, value: &str| v1::StartJobRequest {
        kind: "performance-cancellation".into(),
        arguments: [("performance", "night"), (name, value)]
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .into(),
        request_id: request_id(),
    };
    let mut jobs = JobsClient::new(server.channel());
    jobs.start_job(with(&eve, start("by", "ops"))).await.expect_err("nobody else is named");
    jobs.start_job(with(&eve, start("performance", "night"))).await.expect("it starts");

    let cancellation = eventually("it is cancelled", async || {
        let get = v1::GetPerformanceRequest { name: "performances/night".into() };
        catalog.get_performance(with(&ops, get)).await.expect("it is there").into_inner().cancellation
    });
    assert_eq!(cancellation.await.cancelled_by, "eve");
    let mut admin = AdminClient::new(server.channel());
    let audit = v1::AuditPerformanceRequest { name: "performances/night".into() };
    let report = admin.audit_performance(with(&ops, audit)).await.expect("a report").into_inner();
    let caused = [("performance_cancelled".to_owned(), 1)].into();
    assert_eq!(report.callers, [v1::AuditCaller { name: "admin:eve".to_owned(), events: caused }]);
    let list = v1::ListAdminCallsRequest { page_size: 1, page_token: String::new() };
    let last = admin.list_admin_calls(with(&ops, list)).await.expect("a list").into_inner().calls.remove(0);
    let told = "kind: performance-cancellation, arguments.performance: night";
    assert_eq!([&*last.caller, &*last.method, &*last.request], ["eve", "Jobs/StartJob", told]);
}

#[tokio::test]
async fn who_tries_tokens_leaves_a_trace() {
    let server = server().await;
    let mut catalog = catalog(&server);
    let forged = format!("{}x", token("ops", "admin"));
    for token in ["", "x.y.z", &*forged] {
        let list = with(token, v1::ListVenuesRequest::default());
        assert_eq!(catalog.list_venues(list).await.expect_err("a wrong one").code(), Code::Unauthenticated);
    }
    let (_, metrics) = server.get("/metrics").await;
    let counted = "earlybird_requests_refused_total{reason=\"UNAUTHENTICATED\"} 3";
    assert!(metrics.lines().any(|line| line == counted), "{metrics}");
    let log = server.log();
    let is_told = |line: &&str| {
        ["refused a caller", "127.0.0.1", "Catalog/ListVenues"].iter().all(|part| line.contains(part))
    };
    assert_eq!(log.lines().filter(is_told).count(), 3, "{log}");
}

/// Who tries the numbers of holds and orders is seen, by unary calls and in a session.
#[tokio::test]
async fn who_asks_for_what_is_anothers_leaves_a_trace() {
    let server = server().await;
    let [ops, alice, bob] =
        [("ops", "admin"), ("alice", "buyer"), ("bob", "buyer")].map(|(name, role)| token(name, role));
    let mut catalog = catalog(&server);
    catalog.import_venue(with(&ops, import("club", CLUB))).await.expect("a venue");
    catalog.create_performance(with(&ops, performance("night"))).await.expect("a performance");
    let hold = v1::HoldSeatsRequest {
        performance: "performances/night".into(),
        buyer_id: "alice".into(),
        seats: vec![0],
        request_id: request_id(),
        ..Default::default()
    };
    let mut seating = SeatingClient::new(server.channel());
    let hold = seating.hold_seats(with(&alice, hold)).await.expect("a hold").into_inner();
    let get = v1::GetHoldRequest { name: hold.name.clone(), buyer_id: "bob".into() };
    seating.get_hold(with(&bob, get)).await.expect_err("it is hers");
    let release =
        v1::ReleaseHoldRequest { name: hold.name, buyer_id: "bob".into(), request_id: request_id() };
    let command = Some(v1::session_request::Command::ReleaseHold(release));
    let commands = tokio_stream::iter([v1::SessionRequest { tag: 1, command, ..Default::default() }]);
    let mut session = seating.session(with(&bob, commands)).await.expect("a session").into_inner();
    let reply = session.message().await.expect("it goes on").expect("a reply").result;
    assert!(matches!(reply, Some(v1::session_response::Result::Error(_))), "{reply:?}");

    let (_, metrics) = server.get("/metrics").await;
    let counted = "earlybird_requests_refused_total{reason=\"PERMISSION_DENIED\"} 2";
    assert!(metrics.lines().any(|line| line == counted), "{metrics}");
    let log = server.log();
    let lines = log.lines().filter(|line| line.contains("refused a caller") && line.contains("127.0.0.1"));
    assert_eq!(lines.count(), 2, "{log}");
}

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
