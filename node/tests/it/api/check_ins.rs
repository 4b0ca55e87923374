//! `CheckIns` and `ReissueTicket`: verdicts, conflicts, scanners, and faults.

use std::collections::BTreeSet;

use earlybird_proto::Reason;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::check_ins_client::CheckInsClient;
use earlybird_proto::v1::recorded_scan::Conflict;
use earlybird_proto::v1::scan::{Direction, Ticket, Verdict};
use earlybird_proto::v1::tickets_client::TicketsClient;
use earlybird_proto::v1::{self, RecordedScan, Scan};
use futures::future::join_all;
use tonic::transport::Channel;
use tonic::{Request, Response, Status};

use super::box_office::{audited_report, history, update};
use super::house::*;
use crate::support::Options;

fn client(house: &House) -> CheckInsClient<Channel> {
    CheckInsClient::new(house.server.channel())
}

async fn codes_of(house: &House, order: &v1::Order) -> Vec<String> {
    let request = v1::ListTicketsRequest { parent: order.name.clone(), ..Default::default() };
    let listed = TicketsClient::new(house.server.channel()).list_tickets(request).await.expect("tickets");
    listed.into_inner().tickets.into_iter().map(|ticket| ticket.code).collect()
}

/// Returns the order and its codes, by seat.
async fn buy(house: &House, buyer: &str, seats: &[u32]) -> (v1::Order, Vec<String>) {
    let order = house.pay(&house.hold(buyer, seats).await.expect("free seats")).await.expect("it is paid");
    let codes = codes_of(house, &order).await;
    (order, codes)
}

fn entry(code: &str) -> Scan {
    Scan { id: request_id(), ticket: Some(Ticket::Code(code.into())), ..Default::default() }
}

fn admitted_offline(scan: Scan) -> Scan {
    Scan { offline_verdict: Verdict::Valid.into(), ..scan }
}

async fn check_in(
    house: &House,
    scanner: Option<&v1::Scanner>,
    scans: &[Scan],
) -> Result<Vec<RecordedScan>, Status> {
    let mut request = Request::new(v1::CheckInRequest { performance: NAME.into(), scans: scans.into() });
    if let Some(scanner) = scanner {
        let header = format!("Bearer {}", scanner.token).parse().expect("a header");
        request.metadata_mut().insert("authorization", header);
    }
    Ok(client(house).check_in(request).await?.into_inner().scans)
}

async fn verdicts(house: &House, scanner: Option<&v1::Scanner>, scans: &[Scan]) -> Vec<Verdict> {
    check_in(house, scanner, scans).await.expect("verdicts").iter().map(RecordedScan::verdict).collect()
}

fn new_scanner() -> v1::CreateScannerRequest {
    let scanner = Some(v1::Scanner { display_name: "North door".into(), ..Default::default() });
    v1::CreateScannerRequest { performance: NAME.into(), scanner, ttl: None, request_id: request_id() }
}

async fn create_scanner(house: &House, request: v1::CreateScannerRequest) -> Result<v1::Scanner, Status> {
    client(house).create_scanner(request).await.map(Response::into_inner)
}

async fn status(house: &House) -> v1::DoorStatus {
    let request = v1::GetDoorStatusRequest { performance: NAME.into() };
    client(house).get_door_status(request).await.expect("a status").into_inner()
}

/// All pages, with two scans on each.
async fn list(house: &House, conflicts_only: bool, seat: Option<u32>) -> Vec<RecordedScan> {
    let (mut scans, mut page_token) = (Vec::new(), String::new());
    loop {
        let request =
            v1::ListCheckInsRequest { parent: NAME.into(), conflicts_only, seat, page_size: 2, page_token };
        let page = client(house).list_check_ins(request).await.expect("a page").into_inner();
        scans.extend(page.scans);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            return scans;
        }
    }
}

async fn undo(house: &House, scan_id: &str) -> Result<RecordedScan, Status> {
    let request = v1::UndoCheckInRequest { performance: NAME.into(), scan_id: scan_id.into() };
    client(house).undo_check_in(request).await.map(Response::into_inner)
}

/// A code of a second performance.
async fn foreign_code(house: &House) -> String {
    let mut catalog = CatalogClient::new(house.server.channel());
    let known =
        catalog.get_performance(v1::GetPerformanceRequest { name: NAME.into() }).await.expect("it exists");
    let v1::Performance { display_name, venue, currency_code, prices, phases, .. } = known.into_inner();
    let performance =
        Some(v1::Performance { display_name, venue, currency_code, prices, phases, ..Default::default() });
    let request =
        v1::CreatePerformanceRequest { performance_id: "aida".into(), performance, request_id: request_id() };
    catalog.create_performance(request).await.expect("valid terms");
    let hold =
        v1::HoldSeatsRequest { performance: "performances/aida".into(), ..hold_request("alice", &[0]) };
    let hold = house.seating.clone().hold_seats(hold).await.expect("a free seat").into_inner();
    codes_of(house, &house.pay(&hold).await.expect("it is paid")).await.remove(0)
}

#[tokio::test]
async fn any_text_gets_a_verdict_and_is_recorded() {
    let house = House::open().await;
    let (order, codes) = buy(&house, "alice", &[0, 1]).await;
    house.orders.clone().refund_order(refund(&order, &[1])).await.unwrap();
    let changed = (0..codes[0].len()).map(|index| {
        let mut code = codes[0].clone();
        code.replace_range(index..=index, if &codes[0][index..=index] == "A" { "B" } else { "A" });
        code
    });
    let others =
        ["", "https://example.org/", "입장권\0", &"A".repeat(4_096), &codes[0][1..]].map(str::to_owned);
    let junk: Vec<_> = changed.chain(others).map(|text| entry(&text)).collect();
    assert_eq!(verdicts(&house, None, &junk).await, vec![Verdict::NotATicket; junk.len()]);

    let typed = format!(" {}\r\n", codes[0].to_lowercase());
    let scans = [&foreign_code(&house).await, &codes[1], &typed, &codes[0]].map(|code| entry(code));
    let expected = [Verdict::OtherPerformance, Verdict::Void, Verdict::Valid, Verdict::AlreadyInside];
    assert_eq!(verdicts(&house, None, &scans).await, expected);
    let [again, first] = &list(&house, false, Some(0)).await[..] else { panic!("seat 0 has two scans") };
    assert_eq!((again.entry_time, &*first.seat_label), (first.record_time, "Main, row 1, seat 0"));
    assert_eq!(status(&house).await.scans as usize, junk.len() + scans.len());
    assert!((house.metric("earlybird_scans_total{verdict=\"valid\"}").await - 1.0).abs() < 0.5);
    audited_report(&house).await;
}

#[tokio::test]
async fn one_code_at_many_scanners_at_once_enters_once() {
    let house = House::open().await;
    let (_, codes) = buy(&house, "alice", &[0]).await;
    let scanners = join_all((0..8).map(|_| create_scanner(&house, new_scanner()))).await;
    let scans = scanners
        .iter()
        .map(async |scanner| verdicts(&house, scanner.as_ref().ok(), &[entry(&codes[0])]).await[0]);
    let mut told = join_all(scans).await;
    told.sort_unstable();
    assert_eq!(told, [&[Verdict::Valid][..], &[Verdict::AlreadyInside; 7]].concat());
    let status = status(&house).await;
    assert_eq!((status.tickets, status.inside, status.scanners.len()), (1, 1, 8));
    assert!(
        status
            .scanners
            .iter()
            .all(|scanner| scanner.scans == 1 && scanner.contact_time.is_some() && scanner.token.is_empty())
    );
}

#[tokio::test]
async fn scans_survive_a_kill() {
    check_kill(Plan::default()).await;
}

#[tokio::test]
async fn scans_survive_a_kill_on_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_kill(Plan { server, ..Plan::default() }).await;
    }
}

async fn check_kill(plan: Plan) {
    let house = House::build(plan).await;
    let (_, codes) = buy(&house, "alice", &[0, 1]).await;
    let request = new_scanner();
    let scanner = create_scanner(&house, request.clone()).await.expect("a scanner");
    // The scanner's clock runs backwards, and then out of the calendar.
    let at = |seconds, scan| Scan { scan_time: Some(prost_types::Timestamp { seconds, nanos: 0 }), ..scan };
    let exit = Scan { direction: Direction::Exit.into(), ..entry(&codes[0]) };
    let scans =
        [at(4_000_000_000, entry(&codes[0])), at(1, exit), at(-1, entry(&codes[1])), entry(&codes[1])];
    let mut told = check_in(&house, Some(&scanner), &scans).await.expect("verdicts");

    let house = house.kill_and_restart().await;
    assert_eq!(check_in(&house, Some(&scanner), &scans).await.expect("a retry"), told);
    assert_eq!(create_scanner(&house, request).await.expect("a retry").token, scanner.token);
    told.reverse();
    assert_eq!(list(&house, false, None).await, told);
    let status = status(&house).await;
    assert_eq!((status.inside, status.exited, status.scans), (1, 1, 4));
    audited_report(&house).await;
}

#[tokio::test]
async fn scans_are_uploaded_again_after_a_restored_backup() {
    let mut house = House::open().await;
    let (_, codes) = buy(&house, "alice", &[0, 1]).await;
    let scanner = create_scanner(&house, new_scanner()).await.unwrap();
    let kept = entry(&codes[0]);
    verdicts(&house, Some(&scanner), std::slice::from_ref(&kept)).await;
    let copy = |house: &House, from: &str, to: &str| {
        for suffix in ["", "-wal", "-shm"] {
            let [from, to] = [from, to].map(|name| house.server.file(&format!("{name}{suffix}")));
            drop(std::fs::remove_file(&to));
            assert!(std::fs::copy(from, to).is_ok() || !suffix.is_empty());
        }
    };
    house.server.kill9().await;
    copy(&house, "earlybird.db", "backup.db");
    let mut house = house.restart().await;
    let lost_scanner = create_scanner(&house, new_scanner()).await.unwrap();
    let (_, lost_codes) = buy(&house, "bob", &[2]).await;
    let lost = [entry(&codes[1]), entry(&lost_codes[0])];
    assert_eq!(verdicts(&house, Some(&scanner), &lost).await, [Verdict::Valid; 2]);
    house.server.kill9().await;
    copy(&house, "backup.db", "earlybird.db");

    let house = house.restart().await;
    assert_eq!(status(&house).await.scanners[0].scans, 1);
    // The provider still has the payment of the lost order, so the seat goes to a guest.
    let gift = v1::IssueComplimentaryRequest {
        performance: NAME.into(),
        buyer_id: "carol".into(),
        seats: vec![2],
        request_id: request_id(),
        ..Default::default()
    };
    let order =
        v1::box_office_client::BoxOfficeClient::new(house.server.channel()).issue_complimentary(gift).await;
    let new_codes = codes_of(&house, order.unwrap().get_ref()).await;
    let upload: Vec<_> = [kept].into_iter().chain(lost).map(admitted_offline).collect();
    let uploaded = check_in(&house, Some(&scanner), &upload).await.unwrap();
    let conflicts: Vec<_> = uploaded.iter().map(RecordedScan::conflict).collect();
    assert_eq!(conflicts, [Conflict::Unspecified, Conflict::Unspecified, Conflict::WronglyAdmitted]);
    assert_eq!(
        verdicts(&house, None, &[entry(&codes[1]), entry(&new_codes[0])]).await,
        [Verdict::AlreadyInside, Verdict::Valid]
    );
    assert_eq!(create_scanner(&house, new_scanner()).await.unwrap().number, lost_scanner.number);
    assert_eq!(failure(check_in(&house, Some(&lost_scanner), &[entry("x")]).await).1, Reason::ScannerRevoked);
    audited_report(&house).await;
}

#[tokio::test]
async fn revoked_scanner_gets_no_verdict_and_its_uploads_are_conflicts() {
    let house = House::open().await;
    let (_, codes) = buy(&house, "alice", &[0]).await;
    let scanner = create_scanner(&house, new_scanner()).await.unwrap();
    let by_hand = [Scan { ticket: Some(Ticket::Seat(0)), ..entry("") }];
    assert_eq!(failure(check_in(&house, Some(&scanner), &by_hand).await).1, Reason::PermissionDenied);
    let revoke = async |scanner| {
        client(&house).revoke_scanner(v1::RevokeScannerRequest { performance: NAME.into(), scanner }).await
    };
    for _ in 0..2 {
        assert!(revoke(scanner.number).await.unwrap().into_inner().revoked);
    }
    assert_eq!(failure(revoke(2).await).1, Reason::ScannerNotFound);
    assert_eq!(
        failure(check_in(&house, Some(&scanner), &[entry(&codes[0])]).await).1,
        Reason::ScannerRevoked
    );
    let uploaded = check_in(&house, Some(&scanner), &[admitted_offline(entry(&codes[0]))]).await.unwrap();
    assert_eq!(uploaded[0].conflict(), Conflict::RevokedScanner);
    assert_eq!(verdicts(&house, None, &by_hand).await, [Verdict::Valid]);
    assert_eq!(list(&house, true, None).await, uploaded);
    audited_report(&house).await;
}

#[tokio::test]
async fn history_has_scans_undos_conflicts_and_reissues() {
    let house = House::open().await;
    let (order, codes) = buy(&house, "alice", &[0, 1]).await;
    let (first, copy) = (entry(&codes[0]), entry(&codes[0]));
    let exit = Scan { direction: Direction::Exit.into(), ..entry(&codes[0]) };
    verdicts(&house, None, &[first.clone(), copy.clone(), exit.clone()]).await;
    verdicts(&house, None, &[first.clone(), copy].map(admitted_offline)).await;
    let quote =
        v1::QuoteRefundRequest { name: order.name.clone(), buyer_id: "alice".into(), ..Default::default() };
    assert_eq!(failure(house.orders.clone().quote_refund(quote).await).1, Reason::TicketUsed);
    assert_eq!(failure(house.orders.clone().refund_order(refund(&order, &[0])).await).1, Reason::TicketUsed);
    assert_eq!(failure(undo(&house, &first.id).await).1, Reason::ScanNotUndoable);
    assert_eq!(failure(undo(&house, &request_id()).await).1, Reason::ScanNotFound);
    assert!(undo(&house, &exit.id).await.unwrap().undone);

    let mut tickets = TicketsClient::new(house.server.channel());
    let reissue =
        |seat| v1::ReissueTicketRequest { performance: NAME.into(), seat, request_id: request_id() };
    assert_eq!(failure(tickets.reissue_ticket(reissue(5)).await).1, Reason::TicketNotFound);
    let request = reissue(0);
    let new = tickets.reissue_ticket(request.clone()).await.unwrap().into_inner();
    assert_eq!((tickets.reissue_ticket(request).await.unwrap().get_ref(), &new.order), (&new, &order.name));
    assert_eq!(
        verdicts(&house, None, &[entry(&codes[0]), entry(&new.code)]).await,
        [Verdict::Void, Verdict::Valid]
    );

    let of_seat = history(&house, NAME, Some(0)).await.split_off(3);
    let told: Vec<_> = of_seat.iter().map(|change| (change.r#type(), &*change.buyer_id)).collect();
    let until_reissue = [
        Type::CheckedIn,
        Type::ScanRefused,
        Type::CheckedOut,
        Type::ScanConflict,
        Type::CheckInUndone,
        Type::TicketReissued,
    ];
    let since = [(Type::ScanRefused, ""), (Type::CheckedIn, "alice")];
    assert_eq!(told, [&until_reissue.map(|kind| (kind, "alice"))[..], &since].concat());
    assert!(of_seat.iter().all(|change| change.seat_labels == ["Main, row 1, seat 0"]), "{of_seat:?}");
    let with_order: Vec<_> = of_seat.into_iter().filter(|change| !change.order.is_empty()).collect();
    assert_eq!(history(&house, &order.name, None).await[3..], with_order);
    assert_eq!(history(&house, NAME, Some(1)).await.len(), 3);
    audited_report(&house).await;
}

#[tokio::test]
async fn retries_get_their_first_answer_or_a_refusal() {
    let house = House::open().await;
    let (order, _) = buy(&house, "alice", &[0]).await;
    let pairing = new_scanner();
    let scanner = create_scanner(&house, pairing.clone()).await.unwrap();
    let request = v1::ReissueTicketRequest { performance: NAME.into(), seat: 0, request_id: request_id() };
    let reissue = async |house: &House| {
        TicketsClient::new(house.server.channel())
            .reissue_ticket(request.clone())
            .await
            .map(Response::into_inner)
    };
    let ticket = reissue(&house).await.unwrap();
    assert_eq!(verdicts(&house, Some(&scanner), &[entry(&ticket.code)]).await, [Verdict::Valid]);
    let revoke = v1::RevokeScannerRequest { performance: NAME.into(), scanner: scanner.number };
    client(&house).revoke_scanner(revoke).await.unwrap();
    assert_eq!(reissue(&house).await.unwrap(), ticket);
    assert_eq!(create_scanner(&house, pairing).await.unwrap(), scanner);

    let exchange = v1::ExchangeSeatsRequest {
        name: order.name.clone(),
        old_seats: vec![0],
        new_seats: vec![1],
        request_id: request_id(),
        ..Default::default()
    };
    house.orders.clone().exchange_seats(exchange).await.unwrap();
    buy(&house, "bob", &[0]).await;
    let house = house.kill_and_restart().await;
    assert_eq!(failure(reissue(&house).await).1, Reason::TicketNotFound);
    assert_eq!(failure(house.orders.clone().refund_order(refund(&order, &[1])).await).1, Reason::TicketUsed);
    let status = status(&house).await;
    assert_eq!((status.inside, status.people_inside), (1, 1));
    audited_report(&house).await;
}

#[tokio::test]
async fn prefix_of_a_hardware_scanner_is_ignored() {
    let house = House::open().await;
    let (_, codes) = buy(&house, "alice", &[0]).await;
    let scans =
        ["]Q1", "#", "\u{2}]Q3", "]", "]d2~", "§ "].map(|prefix| entry(&format!("{prefix}{}", codes[0])));
    let expected = [&[Verdict::Valid][..], &[Verdict::AlreadyInside; 5]].concat();
    assert_eq!(verdicts(&house, None, &scans).await, expected);
    assert_eq!(verdicts(&house, None, &["]", "]Q", "]Q1", "]Qé"].map(entry)).await, [Verdict::NotATicket; 4]);
}

#[tokio::test]
async fn passivated_performance_takes_scans_after_its_sale() {
    let house = House::build(Plan::default().with("EARLYBIRD_SHARD__PASSIVATE_AFTER", "2s")).await;
    let (_, codes) = buy(&house, "alice", &[0]).await;
    update(&house, "phases", v1::Performance { phases: vec![general(-3_600, -60)], ..Default::default() })
        .await;
    let first = entry(&codes[0]);
    for (scan, expected) in
        [(first.clone(), Verdict::Valid), (entry(&codes[0]), Verdict::AlreadyInside), (first, Verdict::Valid)]
    {
        // The gauge lags by up to a second, so it must show the performance before it shows none.
        for is_active in [true, false] {
            let is_shown = async || {
                ((house.metric("earlybird_performances_active").await > 0.5) == is_active).then_some(())
            };
            eventually("the gauge follows the performance", is_shown).await;
        }
        assert_eq!(verdicts(&house, None, &[scan]).await, [expected]);
    }
    audited_report(&house).await;
}

#[tokio::test]
async fn bad_input_is_named_and_records_nothing() {
    let house = House::open().await;
    let long = entry(&"A".repeat(4_097));
    for (scans, field) in [
        (vec![], "scans"),
        (vec![entry("x"); 201], "scans"),
        (vec![entry("x"), Scan { id: "7".into(), ..entry("x") }], "scans[1].id"),
        (vec![Scan { ticket: None, ..entry("") }], "scans[0].code"),
        (vec![long.clone()], "scans[0].code"),
        (vec![Scan { direction: 9, ..entry("x") }], "scans[0].direction"),
        (vec![Scan { offline_verdict: 99, ..entry("x") }], "scans[0].offline_verdict"),
        (vec![entry("x"), Scan { ticket: Some(Ticket::Seat(SEATS)), ..entry("") }], "seats"),
    ] {
        let (_, _, details) = failure(check_in(&house, None, &scans).await);
        assert_eq!(details.bad_request().unwrap().field_violations[0].field, field);
    }
    let in_zone =
        |zone: &str| Some(v1::Scanner { zones: vec![zone.into()], ..new_scanner().scanner.unwrap() });
    let too_long = Some(prost_types::Duration { seconds: 32 * 86_400, nanos: 0 });
    for (request, field) in [
        (v1::CreateScannerRequest { scanner: None, ..new_scanner() }, "scanner.display_name"),
        (v1::CreateScannerRequest { scanner: in_zone("Roof"), ..new_scanner() }, "scanner.zones"),
        (v1::CreateScannerRequest { ttl: too_long, ..new_scanner() }, "ttl"),
    ] {
        let (_, _, details) = failure(create_scanner(&house, request).await);
        assert_eq!(details.bad_request().unwrap().field_violations[0].field, field);
    }
    let status = status(&house).await;
    assert_eq!((status.scans, status.scanners.len()), (0, 0));

    let largest: Vec<_> =
        (0..200).map(|_| admitted_offline(Scan { id: request_id(), ..long.clone() })).collect();
    let uploaded = check_in(&house, None, &largest).await.unwrap();
    assert_eq!(uploaded.iter().map(|scan| &scan.id).collect::<BTreeSet<_>>().len(), 200);
}
