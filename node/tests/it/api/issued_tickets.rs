//! `Tickets` and `GetScannerTable`: codes, keys and the table, also across a kill and a restored backup.

use data_encoding::BASE32_NOPAD;
use earlybird_proto::v1::check_ins_client::CheckInsClient;
use earlybird_proto::v1::scan::Verdict;
use earlybird_proto::v1::tickets_client::TicketsClient;
use earlybird_proto::{Reason, time, v1};
use ring::signature::{ED25519, UnparsedPublicKey};
use tonic::{Response, Status};

use super::box_office::update;
use super::house::*;
use crate::support::Options;

async fn buy(house: &House, buyer: &str, seats: &[u32]) -> v1::Order {
    house.pay(&house.hold(buyer, seats).await.expect("free seats")).await.expect("it is paid")
}

fn of(parent: &str) -> v1::ListTicketsRequest {
    v1::ListTicketsRequest { parent: parent.into(), ..Default::default() }
}

async fn list_page(
    house: &House,
    request: v1::ListTicketsRequest,
) -> Result<v1::ListTicketsResponse, Status> {
    TicketsClient::new(house.server.channel()).list_tickets(request).await.map(Response::into_inner)
}

async fn list(house: &House, request: v1::ListTicketsRequest) -> Vec<v1::IssuedTicket> {
    list_page(house, request).await.expect("a list").tickets
}

fn seats_of(tickets: &[v1::IssuedTicket]) -> Vec<u32> {
    tickets.iter().map(|ticket| ticket.seat).collect()
}

fn issue_ms(ticket: &v1::IssuedTicket) -> u64 {
    time::unix_ms(&ticket.issue_time.expect("an issue time"))
}

async fn keys(house: &House) -> Vec<v1::TicketKey> {
    let listed =
        TicketsClient::new(house.server.channel()).list_ticket_keys(v1::ListTicketKeysRequest {}).await;
    listed.expect("the keys").into_inner().keys
}

async fn rotate(house: &House, seconds: i64, request_id: &str) -> Result<v1::TicketKey, Status> {
    let start_after = Some(prost_types::Duration { seconds, nanos: 0 });
    let request = v1::RotateTicketKeyRequest { start_after, request_id: request_id.into() };
    TicketsClient::new(house.server.channel()).rotate_ticket_key(request).await.map(Response::into_inner)
}

async fn reissue(house: &House, seat: u32) -> v1::IssuedTicket {
    let request = v1::ReissueTicketRequest { performance: NAME.into(), seat, request_id: request_id() };
    TicketsClient::new(house.server.channel()).reissue_ticket(request).await.expect("a ticket").into_inner()
}

async fn table(house: &House, version: &str) -> v1::ScannerTable {
    let request = v1::GetScannerTableRequest {
        performance: NAME.into(),
        version: version.into(),
        with_rows: version.is_empty(),
    };
    CheckInsClient::new(house.server.channel())
        .get_scanner_table(request)
        .await
        .expect("a table")
        .into_inner()
}

async fn enter(house: &House, ticket: &v1::IssuedTicket) -> Verdict {
    let scan = v1::Scan {
        id: request_id(),
        ticket: Some(v1::scan::Ticket::Code(ticket.code.clone())),
        ..Default::default()
    };
    let request = v1::CheckInRequest { performance: NAME.into(), scans: vec![scan] };
    CheckInsClient::new(house.server.channel()).check_in(request).await.expect("a verdict").into_inner().scans
        [0]
    .verdict()
}

/// Checks a code by the description in `tickets.proto`.
fn assert_signed(ticket: &v1::IssuedTicket, key: &v1::TicketKey) {
    let bytes = BASE32_NOPAD.decode(ticket.code.as_bytes()).expect("Base32");
    let hash = ring::digest::digest(&ring::digest::SHA256, NAME.as_bytes());
    let head = [
        &key.number.to_be_bytes()[3..],
        &hash.as_ref()[..8],
        &ticket.seat.to_be_bytes()[1..],
        &issue_ms(ticket).to_be_bytes()[2..],
    ]
    .concat();
    assert_eq!(bytes[..18], head);
    let message = [&b"earlybird ticket"[..], &head].concat();
    UnparsedPublicKey::new(&ED25519, &key.public_key)
        .verify(&message, &bytes[18..])
        .expect("the key's signature");
}

#[tokio::test]
async fn codes_survive_a_kill_and_a_rotation() {
    check_rotation(Plan::default()).await;
}

#[tokio::test]
async fn so_they_do_on_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_rotation(Plan { server, ..Plan::default() }).await;
    }
}

async fn check_rotation(plan: Plan) {
    let house = House::build(plan).await;
    let order = buy(&house, "alice", &[0, 1]).await;
    let before = list(&house, of(NAME)).await;
    assert_eq!(
        (&before[0].order, &*before[0].buyer_id, &*before[0].seat_label),
        (&order.name, "alice", "Main, row 1, seat 0")
    );
    assert_eq!(before[0].issue_time, order.pay_time);
    assert_signed(&before[0], &keys(&house).await[0]);

    let id = request_id();
    let second = rotate(&house, 10, &id).await.expect("a key");
    let house = house.kill_and_restart().await;
    assert_eq!(rotate(&house, 10, &id).await.expect("a retry"), second);
    assert_eq!(keys(&house).await.last(), Some(&second));
    let start_ms = time::unix_ms(&second.start_time.expect("a start"));
    while time::unix_ms(&table(&house, "").await.table_time.expect("a time")) < start_ms {
        tokio::time::sleep(std::time::Duration::from_millis(250)).await;
    }
    assert_eq!(list(&house, of(NAME)).await, before);
    let reissued = reissue(&house, 1).await;
    assert_signed(&reissued, &second);
    for (ticket, verdict) in
        [(&before[0], Verdict::Valid), (&before[1], Verdict::Void), (&reissued, Verdict::Valid)]
    {
        assert_eq!(enter(&house, ticket).await, verdict);
    }
}

#[tokio::test]
async fn tickets_are_listed_by_order_buyer_and_page() {
    let house = House::open().await;
    let (first, _) = (buy(&house, "alice", &[5, 3]).await, buy(&house, "alice", &[1]).await);
    for seat in (0..SEATS).filter(|seat| ![1, 3, 5, 7].contains(seat)) {
        buy(&house, &format!("buyer-{seat}"), &[seat]).await;
    }
    house.hold("bob", &[7]).await.unwrap();
    let of_buyer = |parent, buyer: &str| v1::ListTicketsRequest { buyer_id: buyer.into(), ..of(parent) };
    assert_eq!(seats_of(&list(&house, of(&first.name)).await), [3, 5]);
    assert_eq!(seats_of(&list(&house, of_buyer(NAME, "alice")).await), [1, 3, 5]);
    assert_eq!(list(&house, of_buyer(NAME, "bob")).await, []);
    assert_eq!(list(&house, of_buyer(&first.name, "buyer-0")).await, []);

    house.orders.clone().refund_order(refund(&first, &[3])).await.unwrap();
    let all = list(&house, of(NAME)).await;
    assert_eq!(seats_of(&all), (0..SEATS).filter(|seat| ![3, 7].contains(seat)).collect::<Vec<_>>());
    let (mut paged, mut page_token) = (Vec::new(), String::new());
    loop {
        let page =
            list_page(&house, v1::ListTicketsRequest { page_size: 3, page_token, ..of(NAME) }).await.unwrap();
        paged.extend(page.tickets);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    assert_eq!(paged, all);
    let door_list = list(&house, v1::ListTicketsRequest { without_codes: true, ..of(NAME) }).await;
    assert_eq!(
        door_list,
        all.into_iter().map(|ticket| v1::IssuedTicket { code: String::new(), ..ticket }).collect::<Vec<_>>()
    );
}

#[tokio::test]
async fn bad_input_is_named() {
    let house = House::open().await;
    for (request, reason) in [
        (of(""), Reason::InvalidField),
        (of(&format!("{NAME}/orders/x")), Reason::InvalidField),
        (of(&format!("{NAME}/orders/9")), Reason::OrderNotFound),
        (of("performances/aida"), Reason::PerformanceNotFound),
        (v1::ListTicketsRequest { page_size: -1, ..of(NAME) }, Reason::InvalidField),
        (v1::ListTicketsRequest { page_token: "7".into(), ..of(NAME) }, Reason::InvalidField),
    ] {
        assert_eq!(failure(list_page(&house, request.clone()).await).1, reason, "{request:?}");
    }
    let id = request_id();
    rotate(&house, 7_200, &id).await.unwrap();
    assert_eq!(failure(rotate(&house, 9_000, &id).await).1, Reason::RequestIdReused);
    for (seconds, cause) in
        [(9, "10 seconds"), (-1, "10 seconds"), (31 * 86_400, "30 days"), (3_600, "key 2")]
    {
        let (status, reason, _) = failure(rotate(&house, seconds, &request_id()).await);
        assert!(reason == Reason::InvalidField && status.message().contains(cause), "{status:?}");
    }
    assert_eq!(keys(&house).await.len(), 2);
}

#[tokio::test]
async fn reveal_time_follows_the_terms() {
    let house = House::open().await;
    buy(&house, "alice", &[0]).await;
    let hours = |hours: i64| v1::Performance {
        name: NAME.into(),
        reveal_before_start: Some(prost_types::Duration { seconds: hours * 3_600, nanos: 0 }),
        ..Default::default()
    };
    let change = async |performance| {
        let update_mask = Some(prost_types::FieldMask { paths: vec!["reveal_before_start".into()] });
        let request = v1::UpdatePerformanceRequest {
            performance: Some(performance),
            update_mask,
            request_id: request_id(),
            ..Default::default()
        };
        house.admin.clone().update_performance(request).await.map(Response::into_inner)
    };
    assert_eq!(failure(change(hours(1)).await).1, Reason::InvalidPerformance, "there is no start time");
    let start = from_now(10 * 3_600);
    update(&house, "start_time", v1::Performance { start_time: Some(start), ..Default::default() }).await;
    for wrong in [-1, 366 * 24] {
        assert_eq!(failure(change(hours(wrong)).await).1, Reason::InvalidPerformance);
    }
    assert_eq!(change(hours(1)).await.unwrap().reveal_before_start, hours(1).reveal_before_start);

    let house = house.kill_and_restart().await;
    let reveal_time = list(&house, of(NAME)).await[0].reveal_time.unwrap();
    assert_eq!(time::unix_ms(&start) - time::unix_ms(&reveal_time), 3_600_000);
    update(&house, "reveal_before_start", hours(11)).await;
    assert_eq!(list(&house, of(NAME)).await[0].reveal_time, None);
}

#[tokio::test]
async fn table_lists_the_changes_since_its_version() {
    let house = House::open().await;
    let empty = table(&house, "").await;
    assert_eq!((empty.is_complete, &*empty.seats, &*empty.display_name), (true, &[][..], "Carmen"));
    assert_eq!(empty.keys, keys(&house).await);
    let rows: Vec<_> = empty
        .rows
        .iter()
        .map(|row| (&*row.zone, &*row.row, row.first_seat, row.numbers.len() as u32))
        .collect();
    assert_eq!(rows, [("Main", "1", 0, SEATS / 2), ("Main", "2", SEATS / 2, SEATS / 2)]);

    let order = buy(&house, "alice", &[0, 1, 2, 3]).await;
    let tickets = list(&house, of(NAME)).await;
    assert!(issue_ms(&tickets[0]) >= time::unix_ms(&empty.table_time.unwrap()));
    let sold = table(&house, &empty.version).await;
    assert_eq!((sold.is_complete, &*sold.seats, sold.rows.len()), (false, &[0, 1, 2, 3][..], 0));
    assert_eq!(table(&house, &sold.version).await.seats, [0_u32; 0]);

    assert_eq!(enter(&house, &tickets[0]).await, Verdict::Valid);
    house.orders.clone().refund_order(refund(&order, &[1])).await.unwrap();
    let reissued = reissue(&house, 2).await;
    let changed = table(&house, &sold.version).await;
    assert_eq!((&*changed.seats, &*changed.inside), (&[0, 1, 2][..], &[true, false, false][..]));
    assert_eq!(changed.issue_times_ms, [issue_ms(&tickets[0]), 0, issue_ms(&reissued)]);
    assert_eq!(table(&house, &empty.version).await.seats, [0, 1, 2, 3], "a scanner that has missed polls");

    let house = house.kill_and_restart().await;
    for version in [&changed.version, "-", "nonsense"] {
        let complete = table(&house, version).await;
        assert_eq!((complete.is_complete, &*complete.seats), (true, &[0, 2, 3][..]), "{version}");
        assert_eq!(complete.inside, [true, false, false]);
    }
}

#[tokio::test]
async fn restored_backup_keeps_its_codes_and_voids_those_of_lost_sales() {
    let mut house = House::open().await;
    buy(&house, "alice", &[0]).await;
    house.server.kill9().await;
    let database = house.server.store().trim_start_matches("sqlite://").to_owned();
    let files = ["", "-wal"].map(|suffix| format!("{database}{suffix}"));
    let backup = files.each_ref().map(|file| std::fs::read(file).unwrap_or_default());
    let mut house = house.restart().await;
    buy(&house, "bob", &[1]).await;
    let (before, version) = (list(&house, of(NAME)).await, table(&house, "").await.version);

    house.server.kill9().await;
    for (file, content) in files.iter().zip(backup) {
        std::fs::write(file, content).unwrap();
    }
    house.server.set_variable("EARLYBIRD_SHARD__FIRST_NUMBER", "1000000");
    let house = house.restart().await;
    assert!(table(&house, &version).await.is_complete);
    buy(&house, "carol", &[1]).await;
    let after = list(&house, of(NAME)).await;
    assert_eq!(after[0], before[0]);
    assert_eq!(
        (enter(&house, &before[1]).await, enter(&house, &after[1]).await),
        (Verdict::Void, Verdict::Valid)
    );
}
