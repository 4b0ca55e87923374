//! `ListSeats` finds seats by their names or their `seat_guid`.

use earlybird_proto::Reason;
use earlybird_proto::v1::ListSeatsRequest;
use tonic::Code;

use super::{catalog, import, reason};
use crate::support::Server;

const ARENA: &str = include_str!("../../../../venues/arena.json");

#[tokio::test]
async fn filters_find_seats_and_page_through_them() {
    let server = Server::start().await;
    catalog(&server).import_venue(import("arena", ARENA)).await.expect("a good plan");
    let list = async |request| catalog(&server).list_seats(request).await.map(tonic::Response::into_inner);
    let any = || ListSeatsRequest { parent: "venues/arena".into(), page_size: 10_000, ..Default::default() };
    let all = list(any()).await.expect("a page");
    assert_eq!((all.seats.len(), all.next_page_token.as_str()), (10_000, ""));

    let seat = &all.seats[7_777];
    let (zone, row, number) = (seat.zone.to_uppercase(), seat.row.clone(), seat.number.clone());
    for request in [
        ListSeatsRequest { guid: seat.guid.clone(), ..any() },
        ListSeatsRequest { label: format!("{zone}/{row}/{number}"), ..any() },
        ListSeatsRequest { zone, row, number, page_size: 1, ..any() },
    ] {
        let page = list(request).await.expect("a page");
        assert_eq!((page.seats, page.next_page_token.as_str()), (vec![seat.clone()], ""));
    }
    let none = list(ListSeatsRequest { guid: "no such seat".into(), ..any() }).await.expect("a page");
    assert_eq!(none, Default::default());

    let mut request = ListSeatsRequest { number: "3".into(), page_size: 40, ..any() };
    let first = list(request.clone()).await.expect("a page");
    let mut found = first.seats;
    request.page_token.clone_from(&first.next_page_token);
    while !request.page_token.is_empty() {
        let page = list(request.clone()).await.expect("a page");
        assert!((1..=40).contains(&page.seats.len()));
        found.extend(page.seats);
        request.page_token = page.next_page_token;
    }
    let expected: Vec<_> = all.seats.iter().filter(|seat| seat.number == "3").cloned().collect();
    assert!(expected.len() > 80);
    assert_eq!(found, expected);

    let page_token = first.next_page_token;
    for (request, field) in [
        (ListSeatsRequest { page_token: page_token.clone(), ..any() }, "page_token"),
        (ListSeatsRequest { row: "3".into(), page_token, ..any() }, "page_token"),
        (ListSeatsRequest { label: "x".repeat(1_001), ..any() }, "label"),
    ] {
        let status = list(request).await.expect_err("a refusal");
        assert_eq!(reason(&status), (Code::InvalidArgument, Reason::InvalidField));
        assert!(status.message().starts_with(field), "{status}");
    }
}
