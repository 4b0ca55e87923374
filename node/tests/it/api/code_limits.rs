//! Access codes whose limits count holds and orders (I16).

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use futures::future::join_all;
use tonic::Status;

use super::access_codes::{client, create, hold, import, list, open_presale, redeem, with_code};
use super::cancellation::cancel;
use super::house::*;
use crate::support::Options;

const CODE: &str = "FAN-2027";

fn personal_code(tickets_max: u32) -> v1::CreateAccessCodesRequest {
    v1::CreateAccessCodesRequest { tickets_max, frees_when_unused: Some(true), ..import(&[CODE], 1) }
}

async fn open_with_code(plan: Plan, tickets_max: u32) -> House {
    let house = open_presale(plan).await;
    create(&house, personal_code(tickets_max)).await.expect("a good code");
    house
}

async fn hold_seats(house: &House, buyer: &str, seats: &[u32]) -> Result<v1::Hold, Status> {
    hold(house, v1::HoldSeatsRequest { seats: seats.into(), ..with_code(buyer, 0, CODE) }).await
}

async fn buyers_and_tickets(house: &House) -> (u32, u32) {
    let code = list(house, 0).await.expect("a list").remove(0);
    (code.buyers, code.tickets)
}

/// Adds a date like the first one, with the changes of `edit`, and returns its name.
async fn add_date(house: &House, edit: impl FnOnce(&mut v1::Performance)) -> String {
    let mut catalog = CatalogClient::new(house.server.channel());
    let first = catalog.get_performance(v1::GetPerformanceRequest { name: NAME.into() }).await;
    let v1::Performance { display_name, venue, currency_code, prices, phases, .. } =
        first.expect("it exists").into_inner();
    let mut performance =
        v1::Performance { display_name, venue, currency_code, prices, phases, ..Default::default() };
    edit(&mut performance);
    let request = v1::CreatePerformanceRequest {
        performance_id: "aida".into(),
        performance: Some(performance),
        request_id: request_id(),
    };
    catalog.create_performance(request).await.expect("a second date").into_inner().name
}

#[tokio::test]
async fn only_seats_keep_a_code_bound_on_sqlite() {
    follow_a_purchase(Plan::default()).await;
}

#[tokio::test]
async fn only_seats_keep_a_code_bound_on_postgresql() {
    let Some(server) = Options::on_postgres().await else { return };
    follow_a_purchase(Plan { server, ..Plan::default() }).await;
}

async fn follow_a_purchase(plan: Plan) {
    let house = open_with_code(plan, 3).await;
    redeem(client(&house), "phone", CODE).await.expect("a try");
    assert_eq!(failure(hold_seats(&house, "phone", &[SEATS]).await).1, Reason::InvalidSeats);
    let held = hold_seats(&house, "laptop", &[0]).await.expect("neither has bound it");
    assert_eq!(failure(hold_seats(&house, "ann", &[1]).await).1, Reason::AccessCodeUsed);
    house.seating.clone().release_hold(release_request(&held)).await.expect("a release");

    let held = hold_seats(&house, "ann", &[1, 2, 3]).await.expect("the release has freed it");
    let declined = house.orders.clone().pay_hold(pay_request(&held, "sim.REJECT_CARD_PAYMENT.1")).await;
    assert_eq!(failure(declined).1, Reason::PaymentDeclined);
    assert_eq!(buyers_and_tickets(&house).await, (1, 3), "the hold lives on");
    let order = house.pay(&held).await.expect("it is paid");
    let exchange = v1::ExchangeSeatsRequest {
        name: order.name.clone(),
        old_seats: vec![3],
        new_seats: vec![4],
        request_id: request_id(),
        ..Default::default()
    };
    house.orders.clone().exchange_seats(exchange).await.expect("an exchange");
    let (_, reason, details) = failure(hold_seats(&house, "ann", &[5]).await);
    let facts = &details.error_info().expect("ErrorInfo").metadata;
    assert_eq!((reason, &*facts["limit"], &*facts["max"]), (Reason::LimitReached, "tickets_max", "3"));

    let house = house.kill_and_restart().await;
    for (seats, left) in [(&[4][..], (1, 2)), (&[], (0, 0))] {
        let request = || v1::RefundOrderRequest { buyer_id: String::new(), ..refund(&order, seats) };
        eventually("the refund", async || house.orders.clone().refund_order(request()).await.ok()).await;
        assert_eq!(buyers_and_tickets(&house).await, left);
    }
    let held = hold_seats(&house, "ben", &[6]).await.expect("the refund has freed it");
    house.pay(&held).await.expect("it is paid");
    hold_seats(&house, "ben", &[7, 8]).await.expect("two tickets are left");
    cancel(&house).await;
    let is_free = async || (buyers_and_tickets(&house).await == (0, 0)).then_some(());
    eventually("the cancellation ends the hold and refunds the order", is_free).await;
}

#[tokio::test]
async fn expiry_frees_a_code() {
    let house = open_with_code(Plan::default().with_short_holds(), 0).await;
    let best = v1::HoldBestAvailableRequest {
        performance: NAME.into(),
        buyer_id: "ann".into(),
        count: 2,
        category: "Circle".into(),
        access_code: CODE.into(),
        request_id: request_id(),
        ..Default::default()
    };
    let held = house.seating.clone().hold_best_available(best).await.expect("two seats").into_inner();
    assert!(held.seats.iter().all(|seat| *seat >= SEATS / 2), "{held:?}");
    eventually("the code is free", async || hold_seats(&house, "ben", &[0]).await.ok()).await;
}

#[tokio::test]
async fn burst_over_two_dates_keeps_to_tickets_max() {
    let house = open_with_code(Plan::default(), 4).await;
    let dates = [NAME.to_owned(), add_date(&house, |_| {}).await];
    let request = |seat: u32| v1::HoldSeatsRequest {
        performance: dates[seat as usize % 2].clone(),
        ..with_code("ann", seat, CODE)
    };
    let requests: Vec<_> = (0..8).map(request).collect();
    let burst = async || {
        let results = join_all(requests.iter().map(|request| hold(&house, request.clone()))).await;
        results.into_iter().map(|result| result.ok().map(|hold| hold.name)).collect::<Vec<_>>()
    };
    let first = burst().await;
    assert_eq!(first.iter().flatten().count(), 4);
    assert_eq!(burst().await, first, "retries get their first answers");
    assert_eq!(buyers_and_tickets(&house).await, (1, 4));
}

#[tokio::test]
async fn request_that_is_sent_twice_at_once_counts_once() {
    let house = open_with_code(Plan::default(), 2).await;
    let request = with_code("ann", 0, CODE);
    for held in join_all((0..4).map(|_| hold(&house, request.clone()))).await {
        held.expect("each attempt gets the one answer");
    }
    hold_seats(&house, "ann", &[1]).await.expect("one ticket is left");
}

#[tokio::test]
async fn session_gives_back_the_tickets_of_a_refused_hold() {
    let house = open_with_code(Plan::default(), 2).await;
    let (sender, receiver) = tokio::sync::mpsc::channel(1);
    let commands = tokio_stream::wrappers::ReceiverStream::new(receiver);
    let mut replies = house.seating.clone().session(commands).await.expect("a session").into_inner();
    let steps = [(0, None), (SEATS, Some(Reason::InvalidSeats)), (1, None), (2, Some(Reason::LimitReached))];
    for (seat, refusal) in steps {
        let command = Some(Command::HoldSeats(with_code("ann", seat, CODE)));
        sender
            .send(v1::SessionRequest { tag: seat.into(), timeout_ms: 0, command })
            .await
            .expect("it is open");
        match (replies.message().await.expect("a reply").and_then(|reply| reply.result), refusal) {
            (Some(Reply::Hold(_)), None) => {}
            (Some(Reply::Error(error)), Some(reason)) if error.reason == reason => {}
            other => panic!("seat {seat}: {other:?}"),
        }
    }
}

#[tokio::test]
async fn general_sale_counts_only_orders_whose_ticket_type_needs_the_code() {
    let house = open_with_code(Plan::default(), 1).await;
    let performance = add_date(&house, |date| {
        date.phases = vec![general(-60, 3_600)];
        let (name, prices) = ("fan".to_owned(), date.prices.clone());
        date.ticket_types =
            vec![v1::TicketType { name, prices, grades: vec!["vip".into()], ..Default::default() }];
    })
    .await;
    let pay = async |seat: u32, key: &str| {
        let request =
            v1::HoldSeatsRequest { performance: performance.clone(), ..with_code("ann", seat, CODE) };
        let held = hold(&house, request).await.expect("the hold does not need the code");
        let tickets = vec![v1::Ticket { seat, ticket_type: "fan".into() }];
        let quote = v1::QuotePriceRequest {
            hold: held.name.clone(),
            buyer_id: "ann".into(),
            tickets: tickets.clone(),
            access_code: CODE.into(),
            ..Default::default()
        };
        let quoted = v1::coupons_client::CouponsClient::new(house.server.channel()).quote_price(quote).await;
        assert_eq!(
            quoted.is_ok(),
            seat < 2,
            "a quote tells whether the code has a ticket left, and takes none"
        );
        let request = v1::PayHoldRequest { tickets, access_code: CODE.into(), ..pay_request(&held, key) };
        house.orders.clone().pay_hold(request).await
    };
    assert_eq!(failure(pay(0, "sim.REJECT_CARD_PAYMENT.1").await).1, Reason::PaymentDeclined);
    pay(1, &payment_key()).await.expect("the declined payment does not count");
    assert_eq!(failure(pay(2, &payment_key()).await).1, Reason::LimitReached);
    assert_eq!(buyers_and_tickets(&house).await, (1, 1));
}

#[tokio::test]
async fn waitlist_binds_a_personal_code() {
    let house = open_with_code(Plan::default(), 0).await;
    let vip = v1::HoldSeatsRequest { grade: "vip".into(), ..hold_request("ben", &[0]) };
    hold(&house, vip).await.expect("a free seat");
    let join = |buyer| v1::JoinWaitlistRequest { access_code: CODE.into(), ..join_request(buyer, 0) };
    let for_free_seat = v1::JoinWaitlistRequest { seat: 1, ..join("dan") };
    assert_eq!(failure(house.waitlist.clone().join_waitlist(for_free_seat).await).1, Reason::SeatFree);
    house.waitlist.clone().join_waitlist(join("ann")).await.expect("her code");
    assert_eq!(failure(house.waitlist.clone().join_waitlist(join("cid")).await).1, Reason::AccessCodeUsed);
}

#[tokio::test]
async fn counting_code_does_not_open_the_waitlists_of_a_presale() {
    let house = open_with_code(Plan::default(), 1).await;
    let vip = v1::HoldSeatsRequest { grade: "vip".into(), ..hold_request("ben", &[0]) };
    hold(&house, vip).await.expect("a free seat");
    let join = v1::JoinWaitlistRequest { access_code: CODE.into(), ..join_request("ann", 0) };
    assert_eq!(failure(house.waitlist.clone().join_waitlist(join).await).1, Reason::AccessCodeInvalid);
}
