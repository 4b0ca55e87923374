//! The tokens and the page of scanners, and the callers that get the codes of tickets.

use earlybird_proto::v1;
use prost::Message;
use tonic::Code;

use super::tokens::{options_with_tokens, token};
use super::{CLUB, import, performance, request_id};
use crate::support::{Options, Server, call_by_web};

const NIGHT: &str = "performances/night";

async fn call<R: Message + Default>(
    address: &str,
    method: &str,
    request: &impl Message,
    token: &str,
) -> Result<R, Code> {
    let called =
        call_by_web(address, &format!("earlybird.v1.{method}"), &request.encode_to_vec(), Some(token), None)
            .await;
    Ok(R::decode(&*called.messages().await?[0]).expect("a response"))
}

async fn administer<R: Message + Default>(server: &Server, method: &str, request: &impl Message) -> R {
    call(server.grpc(), method, request, &token("ops", "admin")).await.expect(method)
}

/// A server with a browser port and no origins. Ann has seat 1 of a performance whose codes are withheld.
async fn start(options: Options) -> (Server, v1::Order) {
    let server = Server::start_with(options.with("EARLYBIRD_BROWSERS__LISTEN", "127.0.0.1:0")).await;
    administer::<()>(&server, "Catalog/ImportVenue", &import("club", CLUB)).await;
    for id in ["night", "other"] {
        let mut request = performance(id);
        let terms = request.performance.as_mut().expect("terms");
        terms.start_time = terms.phases[0].close_time;
        terms.reveal_before_start = Some(prost_types::Duration { seconds: 60, nanos: 0 });
        administer::<()>(&server, "Catalog/CreatePerformance", &request).await;
    }
    let gift = v1::IssueComplimentaryRequest {
        performance: NIGHT.into(),
        buyer_id: "ann".into(),
        seats: vec![1],
        request_id: request_id(),
        ..Default::default()
    };
    let order = administer(&server, "BoxOffice/IssueComplimentary", &gift).await;
    (server, order)
}

async fn create_scanner(server: &Server) -> v1::Scanner {
    let scanner = Some(v1::Scanner { display_name: "North".into(), ..Default::default() });
    let request =
        v1::CreateScannerRequest { performance: NIGHT.into(), scanner, ttl: None, request_id: request_id() };
    administer(server, "CheckIns/CreateScanner", &request).await
}

async fn get_table(address: &str, performance: &str, token: &str) -> Result<v1::ScannerTable, Code> {
    let request = v1::GetScannerTableRequest { performance: performance.into(), ..Default::default() };
    call(address, "CheckIns/GetScannerTable", &request, token).await
}

#[tokio::test]
async fn scanner_token_opens_three_methods_of_one_performance() {
    let (options, _secret) = options_with_tokens();
    check_scanner_token(options).await;
}

#[tokio::test]
async fn so_it_does_without_authentication() {
    check_scanner_token(Options::default()).await;
}

async fn check_scanner_token(options: Options) {
    let (mut server, _) = start(options).await;
    let v1::Scanner { token, pairing_link, number, .. } = create_scanner(&server).await;
    assert_eq!(
        pairing_link,
        format!("http://{}/scanner/#performance=night&token={token}", server.browsers())
    );
    let scan = |performance: &str| {
        let scan = v1::Scan {
            id: request_id(),
            ticket: Some(v1::scan::Ticket::Code("x".into())),
            ..Default::default()
        };
        v1::CheckInRequest { performance: performance.into(), scans: vec![scan] }
    };
    for address in [server.grpc(), server.browsers()] {
        let table = get_table(address, NIGHT, &token).await.expect("its table");
        assert_eq!(
            (&*table.seats, table.scanner.map(|own| (own.number, own.token))),
            (&[1][..], Some((number, String::new())))
        );
        let scanned: v1::CheckInResponse =
            call(address, "CheckIns/CheckIn", &scan(NIGHT), &token).await.expect("a verdict");
        assert_eq!(scanned.scans[0].scanner, number);

        assert_eq!(get_table(address, "performances/other", &token).await, Err(Code::PermissionDenied));
        let elsewhere = call::<()>(address, "CheckIns/CheckIn", &scan("performances/other"), &token).await;
        assert_eq!(elsewhere, Err(Code::PermissionDenied));
        // Each of these requests has the performance as its first field.
        let request = v1::GetDoorStatusRequest { performance: NIGHT.into() };
        for method in
            ["Tickets/ListTickets", "Tickets/ReissueTicket", "CheckIns/ListCheckIns", "Seating/GetSeatMap"]
        {
            assert_eq!(
                call::<()>(address, method, &request, &token).await,
                Err(Code::PermissionDenied),
                "{method}"
            );
        }
        assert_eq!(get_table(address, NIGHT, &token[..token.len() - 1]).await, Err(Code::Unauthenticated));
    }
    let all = v1::ListTicketsRequest { parent: NIGHT.into(), ..Default::default() };
    let listed: v1::ListTicketsResponse = administer(&server, "Tickets/ListTickets", &all).await;
    let mut entry = scan(NIGHT);
    entry.scans[0].ticket = Some(v1::scan::Ticket::Code(listed.tickets[0].code.clone()));
    call::<()>(server.browsers(), "CheckIns/CheckIn", &entry, &token).await.expect("a verdict");
    let of_seat = v1::ListHistoryRequest { parent: NIGHT.into(), seat: Some(1), ..Default::default() };
    let history: v1::ListHistoryResponse = administer(&server, "Changes/ListHistory", &of_seat).await;
    assert_eq!(history.changes.last().expect("the entry").caused_by, format!("scanner:{number}"));

    let cashier = super::tokens::token("till", "cashier");
    assert_eq!(get_table(server.browsers(), NIGHT, &cashier).await, Err(Code::PermissionDenied));

    server.kill9().await;
    server.restart().await;
    get_table(server.grpc(), NIGHT, &token).await.expect("the token outlives the node");
    let revoke = v1::RevokeScannerRequest { performance: NIGHT.into(), scanner: number };
    administer::<()>(&server, "CheckIns/RevokeScanner", &revoke).await;
    assert_eq!(get_table(server.grpc(), NIGHT, &token).await, Err(Code::PermissionDenied));
    assert!(!server.log().contains(&token));
}

#[tokio::test]
async fn page_is_served_and_linked_under_the_public_url() {
    let (server, _) =
        start(Options::default().with("EARLYBIRD_BROWSERS__PUBLIC_URL", "https://seats.example/")).await;
    assert!(
        create_scanner(&server)
            .await
            .pairing_link
            .starts_with("https://seats.example/scanner/#performance=night&")
    );
    let page = reqwest::get(format!("http://{}/scanner/", server.browsers())).await.unwrap();
    let header = |name: &str| page.headers()[name].to_str().unwrap();
    assert_eq!((page.status().as_u16(), header("cache-control")), (200, "no-cache"));
    assert!(header("content-security-policy").contains("connect-src 'self'"));
    assert!(header("permissions-policy").contains("camera=(self)"));
    assert!(page.text().await.unwrap().contains("scanner.js"));
}

#[tokio::test]
async fn only_the_box_office_gets_codes_before_the_reveal_time() {
    let (options, _secret) = options_with_tokens();
    let (server, order) = start(options).await;
    let has_code = async |subject: &str, role: &str, parent: &str, buyer: &str| {
        let request =
            v1::ListTicketsRequest { parent: parent.into(), buyer_id: buyer.into(), ..Default::default() };
        let page: v1::ListTicketsResponse =
            call(server.grpc(), "Tickets/ListTickets", &request, &token(subject, role)).await?;
        Ok(!page.tickets[0].code.is_empty())
    };
    for (subject, role, parent, buyer, expected) in [
        ("ann", "buyer", NIGHT, "ann", Ok(false)),
        ("ann", "buyer", &*order.name, "", Ok(false)),
        ("ann", "buyer", NIGHT, "", Err(Code::PermissionDenied)),
        ("bob", "buyer", NIGHT, "ann", Err(Code::PermissionDenied)),
        ("bob", "buyer", &*order.name, "", Err(Code::PermissionDenied)),
        ("web", "bff", NIGHT, "", Ok(false)),
        ("till", "cashier", NIGHT, "", Ok(true)),
        ("ops", "admin", NIGHT, "ann", Ok(true)),
    ] {
        assert_eq!(has_code(subject, role, parent, buyer).await, expected, "{subject} {parent} {buyer}");
    }
    let request = v1::UpdatePerformanceRequest {
        performance: Some(v1::Performance { name: NIGHT.into(), ..Default::default() }),
        update_mask: Some(prost_types::FieldMask { paths: vec!["reveal_before_start".into()] }),
        request_id: request_id(),
        ..Default::default()
    };
    administer::<()>(&server, "Admin/UpdatePerformance", &request).await;
    assert_eq!(has_code("ann", "buyer", NIGHT, "ann").await, Ok(true));
}
